"""Finds the values that their key calls a password. They are masked even if they are numbers or known words."""

import re
from collections.abc import Collection, Iterator

from clusterproof.models.kubernetes.manifests.masking.known_words import HOST_KEY

_WORD = r"pass(?:word|wd|phrase)s?|(?:require|master)(?:pass|auth)|basic.?auth|secret.?key"
_ENDING = r"(?<![cs]gi_)(?<!grpc_)pass|pwd|psw|psk|secret|token|key|salt|credentials?|(?<![a-z])(?:pw|pin)"
"""nginx names hosts with keys such as `fastcgi_pass`."""
_KEY = re.compile(rf"(?:{_ENDING})\Z|{_WORD}", re.IGNORECASE)

_NAME = r"(?<![\w.-])(?P<key>[\w.-]{1,100})"
_VALUE = r"""(?:\\?"([^"\n]{1,500}?)\\?"|'([^'\n]{1,500})'|([^\s"'`;&,)}<]{1,500}))"""
_PLACES = (
    rf"""{_NAME}(?=(?:\\?["'])?[ \t]*(?:=>?|:-|:[ \t]+[|>][+-]?\s|:(?=[ \t"'\\])|>)[ \t]*{_VALUE})""",  # a=b, <a>b
    rf"""\bname["']?[:=][ \t]*["']?{_NAME}["']?,?\s+["']?value["']?[:=][ \t]*{_VALUE}""",
    rf"(?<![\w-])(?=-|\w{{0,50}}(?i:{_WORD})\s)(?!--no-){_NAME}(?=[ \t]+(?!-){_VALUE})",  # --a b, password b
    r""":([^\s/@"',:]{1,200})@""",  # in a URL
    rf"""(?<!\S)(?:-u|--user)[ =]?["']?[\w.@-]{{1,100}}:{_VALUE}""",
    rf"(?<![\w-])(?:redis|valkey)-cli(?= )[^\n;|&]{{0,200}}? -a {_VALUE}",
    rf"(?<![\w:.-])(?:mysql|maria)[\w-]{{0,20}}(?= )[^\n;|&]{{0,200}}? -p{_VALUE}",
    rf"(?<![\w:.-])(?<!-h )(?<!host )(?:mongo(?:sh|dump|restore)?|sshpass)(?= )[^\n;|&]{{0,200}}? -p ?{_VALUE}",
)
_PATTERNS = tuple(map(re.compile, _PLACES))


def is_password(key: str, value: str, names: Collection[str]) -> bool:
    """Whether the key of a setting says so. names: those in the manifests, as a hook names the Secret that it fills.

    >>> [is_password(each, "db", {"db"}) for each in ("DB_PASSWORD", "--apiKey", "TOKEN_URL", "proxy_pass", "--secret")]
    [True, True, False, False, False]
    """
    return bool(_KEY.search(key)) and not HOST_KEY.search(key) and not (key == "--secret" and value in names)


def passwords_in(text: str, names: Collection[str]) -> Iterator[tuple[int, int]]:
    """The start and the end of each password in a text. A value that a shell computes is none."""
    for match in (match for pattern in _PATTERNS for match in pattern.finditer(text)):
        assert match.lastindex is not None
        key, value = match.groupdict().get("key"), match[match.lastindex]
        if not value.startswith("$") and (key is None or is_password(key, value, names)):
            yield match.span(match.lastindex)
