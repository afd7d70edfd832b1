"""Guesses which parts of a setting, a command or a file are credentials.

Dependencies are guessed from the same texts, so hosts, ports and references to variables are never among these parts.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from enum import Enum, auto
from functools import lru_cache

from clusterproof.models.kubernetes.api.masks import NUMBERED_MASK

Span = tuple[int, int]
"""The start and the end of a part of a text."""


class Hint(Enum):
    """What the name of a setting says about its value."""

    NONE = auto()
    WEAK = auto()
    """As in AUTH or TOKEN_API, which may also be an address."""
    STRONG = auto()
    """As in DB_PASSWORD."""


_WORD_OF_NAME = re.compile(r"[A-Z]+(?![a-z])|[A-Z]?[a-z]+")
_CREDENTIAL = re.compile(
    r"\w*(?:password|passwd|passphrase|secret|token|credential)"
    r"|\w*(?:api|app|access|private|secret|master|account|encryption|signing|license)key"
    r"|(?:require|root|db|pg|admin|user|store|key)?(?:pass|pwd)|passwords|credentials|creds|pw|salt|cookie|masterauth"
    r"|authorization|sig|signature|psk|psw"
)
_MAY_BE_CREDENTIAL = re.compile(r"auth|secrets|keys|keystore|jwt|hmac|pat")
_DESCRIBES = re.compile(
    r"(?:host(?:name)?|addr(?:ess)?|server|endpoint|broker|backend|upstream|seed|node|ur[il]|svc|service|port|domain"
    r"|file|path|dir|name|namespace|user|username|enabled?|disabled?|type|mode|method|provider|ttl|timeout|length|size"
    r"|header|issuer|ref|stdin|policy|plugin|encryption)e?s?"
)
"""The last words of names that say where or how a credential is used. They include those that name a host."""
_NO_CREDENTIAL = re.compile(
    r"(?:no|use|ask|skip|allow|enable|disable) .*|.*(?:proxy|grpc|cgi|wsgi|memcached) pass|key"
    r"|.*(?:public|topology|label|annotation|taint|sort|partition|routing|primary|cache) key"
)
"""Switches, the directives with which nginx names a host, and the keys that unlock nothing."""

_SWITCH = re.compile(r"true|false|yes|no|on|off|none|null|bearer|basic|[01]|[|>][+-]?|[\[\]{}]*|\*+", re.IGNORECASE)
_PATH = re.compile(r"(?:\.{0,2}/[a-z0-9_.-]+){2,}/?")
_ADDRESS = re.compile(r"[0-9]{1,5}[a-z]{0,2}|[a-z0-9.-]+:[0-9]{1,5}(?:[/,]\S*)?|[a-z0-9-]+(?:\.[a-z0-9-]+)+")
_URL = re.compile(r"[a-z][a-z0-9+.:-]{0,30}://(?:\S{1,500}@)?[^\s/?]*/?")
_REFERENCE = re.compile(r"\$\([\w.-]+\)|\$\{[^{}\s]{1,200}\}|\{\{[^{}]{1,200}\}\}|(?<![\w$])\$[A-Z_][A-Z0-9_]*\b")
_COMPUTED = re.compile(r"\\?[\"']?(?:\$[({A-Za-z_]|\$[0-9]\Z|`|\{\{|%[({])")
"""Matches the beginning of a value that a shell or a template fills in."""

_NAME = r"(?<![\w.-])(?P<name>[\w.-]{2,100})"
_VALUE = (
    r"""(?:\\?"(?P<double>[^"\n]{0,5000}?)\\?"|'(?P<single>[^'\n]{0,5000})'"""
    r"""|(?P<bare>(?:[^\s"'`;&,)}]|[;&,)}](?![;&,)}]*(?:[\s"']|\Z)|[\w.-]+(?: \w+){0,3}=)){1,1000}+))"""
)
"""A value in quotes, or a word up to the punctuation that ends it or begins the next setting."""
_NAMED = tuple(
    re.compile(each, re.MULTILINE)
    for each in (
        rf"""{_NAME}(?=(?:=(?!=)|[ \t]+=>?[ \t]+|\\?["'][ \t]*(?::|=>?)[ \t]*|:[ \t]+|:-){_VALUE})""",
        rf"""^[ \t-]*{_NAME}(?::|[ \t]+=)[ \t]+(?P<line>[^\s"'\[{{#][^\n#,;]*)$""",
        rf"(?<![\w-])(?=-){_NAME}(?=[ \t]+(?![-<>|&]){_VALUE})",
        rf"^[ \t]*{_NAME}[ \t]+{_VALUE};?[ \t]*$",
        rf"^(?P<indent>[ \t]*){_NAME}:[ \t]+[|>][+-]?(?P<line>(?:\n(?P=indent)[ \t]+.*)+)",
        rf"""\bname["']?[:=][ \t]*["']?{_NAME}["']?,?\s+["']?value["']?[:=][ \t]*{_VALUE}""",
        rf"<{_NAME}>(?P<line>[^<>]+)</",
    )
)
"""`a=b` and `a: b`, a line of settings, `--a b`, the line `a b`, a block of YAML, a name with a value, and XML."""

_SHORT_OPTIONS = {
    r"(?:redis|valkey)-cli": "-a",
    r"mongo\w*|sshpass|login": "-p",
    r"sqlcmd": "-P",
    r"ldap\w+": "-w",
}
"""The programs that take a password after a short option."""
_UNNAMED = tuple(
    map(
        re.compile,
        (
            rf"({NUMBERED_MASK.pattern})",
            r"""://[^\s/:@"']{0,200}:(?![0-9]{1,5}[/?,"\s])((?:(?!://)[^\s"]){1,500}?)@(?![^\s/,?"]{0,500}@)""",
            r"""://(?!git@)([^\s/:@"']{1,500})@""",
            r"""(?<![\w/:.-])(?!jdbc:)[\w.-]{1,100}:(?![0-9]+[,@]|//)([^\s"',]{1,200})@(?!sha256:)[\w(\[$]""",
            r"jdbc:oracle:\w+:\w+/([^\s@]{1,200})@",
            r"""(?<!\S)(?:-u ?|--user[ =])["']?[^\s:"']{1,100}:(?![0-9]+\b)([^\s"']+)""",
            r"""\b(?:mysql|mariadb)[^\n;|&]{0,500}?\s-p["']?([^\s"';]+)""",
            *(rf"\b(?:{a})\s(?:[^\n;|&]{{0,500}}?\s)?{b}[ \t]+{_VALUE}" for a, b in _SHORT_OPTIONS.items()),
            r"(?i)\b(?:identified (?:with \w+ )?by|password) +'([^'\n]+)'",
            r"(?m)^[\w.*-]+:(?:[0-9]+|\*):[\w*-]+:[\w*-]+:(\S+)$",  # .pgpass
            r"\b(?:Bearer|Basic) +((?=[a-z]*[A-Z0-9._+/=-])(?![A-Z][a-z]+\b)[\w.~+/=-]{6,})",
            r"""(?i)\bauthorization: *\w+ +([^\s"']+)""",
            r"PRIVATE KEY(?: BLOCK)?-----([^-]+)",
            r"(\$(?:2[aby]|apr1|[156]|argon2\w+)\$[\w./$=,+]{20,})",  # the hash of a password
            r"(?:hooks\.slack\.com/services/|discord(?:app)?\.com/api/webhooks/)([\w/-]+)",
            r"\b((?:gh[opsu]_|github_pat_|glpat-|xox[abp]-|[sr]k_live_|AKIA|AIza|eyJ)[\w.-]{16,})",  # well-known tokens
        ),
    )
)
"""The credentials that their form or their place gives away. The last group that has matched is the credential."""


@lru_cache(maxsize=4096)
def hint_of(name: str) -> Hint:
    """What the name of a variable, an option or a key says.

    >>> [hint_of(each).name for each in ("DB_PASSWORD", "--apiKey", "SECRET_KEY_BASE", "TOKEN_URL", "proxy_pass")]
    ['STRONG', 'STRONG', 'WEAK', 'NONE', 'NONE']
    """
    words = [each.lower() for each in _WORD_OF_NAME.findall(name)]
    if not words or _DESCRIBES.fullmatch(words[-1]) or _NO_CREDENTIAL.fullmatch(" ".join(words)):
        return Hint.NONE
    if words[-1] == "key" or _CREDENTIAL.fullmatch(words[-1]):
        return Hint.STRONG
    is_mentioned = any(_CREDENTIAL.fullmatch(each) or _MAY_BE_CREDENTIAL.fullmatch(each) for each in words)
    return Hint.WEAK if is_mentioned else Hint.NONE


def in_setting(name: str, value: str, objects: Collection[str]) -> list[Span]:
    """The credentials in the value of a variable, a header or an entry. objects: the names of all objects."""
    inner = [*_in_text(value, objects)]
    is_file = len(value.split()) > 1 or name == ".pgpass"  # one that is called `credentials` may also have hosts
    return inner if inner and is_file else [*inner, *_in_value(name, value, 0, objects)]


def in_argument(earlier: Sequence[str], word: str, objects: Collection[str]) -> list[Span]:
    """The credentials in one word of a command. earlier: the words before it, from the program on."""
    option, equals, value = word.partition("=")
    if equals and re.fullmatch(r"--?[\w.-]+", option):
        shift = len(option) + 1
        return [(start + shift, end + shift) for start, end in in_setting(option, value, objects)]
    before = earlier[-1] if earlier and not word.startswith("-") else ""
    programs = [each.rpartition("/")[2] for each in earlier]
    if any(before == short and re.fullmatch(name, each) for name, short in _SHORT_OPTIONS.items() for each in programs):
        return in_setting("password", word, objects)
    if before in ("-u", "--user") and (login := re.fullmatch(r"[^\s:]+:(?![0-9]+\Z)(\S+)", word)):
        return [*_literal(login[1], login.start(1))]
    if word.startswith("-p") and any(each.startswith(("mysql", "mariadb")) for each in programs):
        return [*_literal(word[2:], 2)]
    takes_one = re.fullmatch(r"--?[\w.-]+", before) and hint_of(before) is Hint.STRONG
    return in_setting(before if takes_one else "", word, objects)


def _in_text(text: str, objects: Collection[str]) -> Iterator[Span]:
    for match in (match for pattern in _NAMED for match in pattern.finditer(text)):
        value, start = _found(match)
        has_sign = text[match.end("name") : start].strip(" \t\"'")  # without one, it may be a switch or prose
        if (has_sign or hint_of(match["name"]) is Hint.STRONG) and not _COMPUTED.match(value):
            yield from _in_value(match["name"], value, start, objects)
    for match in (match for pattern in _UNNAMED for match in pattern.finditer(text)):
        value, start = _found(match)
        if not _COMPUTED.match(value) or value.startswith(("$apr1$", "$argon2")):
            yield from _literal(value, start)


def _found(match: re.Match[str]) -> tuple[str, int]:
    assert match.lastindex is not None
    return match[match.lastindex], match.start(match.lastindex)


def _in_value(name: str, value: str, start: int, objects: Collection[str]) -> Iterator[Span]:
    """The value, if its name makes it a credential. start: its position in the text."""
    hint, word = hint_of(name), value.strip()
    if hint is Hint.NONE or _SWITCH.fullmatch(word) or _PATH.fullmatch(word):
        return
    if name == "PWD" and word.startswith("/"):  # the folder of a shell; in a connection string, it is the password
        return
    if hint is Hint.WEAK and (word in objects or _ADDRESS.fullmatch(word) or _URL.match(word) or len(word.split()) > 1):
        return
    if name.lower().endswith("secret") and word in objects:  # the command of a hook names the Secret that it fills
        return
    host = _URL.match(value)
    skipped = host.end() if host else 0
    yield from _literal(value[skipped:], start + skipped)


def _literal(value: str, start: int) -> Iterator[Span]:
    """The words of a value, without its references to variables."""
    blanked = _REFERENCE.sub(lambda match: " " * len(match[0]), value)
    has_reference = blanked != value
    for word in re.finditer(r"\S+", blanked):
        if word[0].strip("*") and (not has_reference or re.search(r"\w", word[0])):
            yield start + word.start(), start + word.end()
