"""Masks the words of free texts. Spaces and punctuation stay, so that a script or a URL keeps its structure."""

import re
from collections.abc import Callable, Collection
from functools import lru_cache
from operator import itemgetter

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.manifests.masking import known_words
from clusterproof.models.kubernetes.manifests.masking.passwords import is_password, passwords_in

WORD = re.compile(r"\w[\w-]*(?:[!#%+^~]+\w[\w-]*)*")
_PIECE = re.compile(
    "|".join((*(f"(?i:{each.pattern})" for each in known_words.OPTIONS_WITH_VALUES), f"(?P<word>{WORD.pattern})"))
)
_NUMBER = re.compile(r"(?<!@)(?<![A-Za-z]\.)[0-9]{1,5}(?:-[0-9]{1,5}|[smh]|[KMGT]i)?(?![\w!#+^~-])")
"""A port, a range of ports, a count, a duration or an amount. The end of `Summer.2024` or `Admin@123` is none."""
_SHORT_OPTION = re.compile(r"(?<=-)(?<![\w-]-)(?:[A-Za-z]{1,4}|[pPn][0-9]{1,5})(?![\w!#%+^~-])")
_OF_A_NAME = re.compile(r"-[0-9]{1,2}\Z|-\Z")
"""What follows the name in that of a StatefulSet's pod, or in a name that a variable completes."""
_LINK = "_SERVICE_HOST"


@frozen(eq=False)
class TextMask:
    """Masks the texts of one file."""

    mask_of: Callable[[str], str]
    names: Collection[str]
    """The words of the names in the manifests, which the file shows anyway."""

    def of_setting(self, key: str, text: str, before: str = "") -> str:
        """A masked value. key: the name of its variable, field or entry. before: the words before it in a command."""
        value = text.strip()
        is_one_line = len(value.splitlines()) == 1  # a file that is called `credentials` may also have hosts
        if len(text) > known_words.MAX_TEXT_LENGTH or (is_one_line and is_password(key, value, self.names)):
            return self.mask_of(value)
        found = sorted(passwords_in(before + text, self.names))
        passwords = [(max(start - len(before), 0), end - len(before)) for start, end in found if end > len(before)]
        if not passwords and WORD.search(text) and not any(map(self._is_read, _PIECE.finditer(text))):
            rest = value.lstrip("-")  # nothing in it is read, and its punctuation may be that of a password
            return value.removesuffix(rest) + self.mask_of(rest)
        parts, done = list[str](), 0
        for start, end in passwords:
            if end > done:
                parts.append(_PIECE.sub(self._piece, text[done:start]))
                parts.append(re.sub(r"\S+", lambda word: self.mask_of(word[0]), text[max(start, done) : end]))
                done = end
        return "".join((*parts, _PIECE.sub(self._piece, text[done:])))

    def _piece(self, piece: re.Match[str]) -> str:
        if self._stays(piece):
            return piece[0]
        return "_".join((self.mask_of(piece[0]), *_parts_read(piece[0])))

    def _is_read(self, piece: re.Match[str]) -> bool:
        return self._stays(piece) or bool(_parts_read(piece[0]))

    def _stays(self, piece: re.Match[str]) -> bool:
        word = piece["word"]
        if word is None or any(each.match(piece.string, piece.start()) for each in (_NUMBER, _SHORT_OPTION)):
            return True
        service = word.removesuffix(_LINK).lower().replace("_", "-") if word.endswith(_LINK) else word
        return is_known(word) or service in self.names or _OF_A_NAME.sub("", word) in self.names


@lru_cache(maxsize=2**14)
def is_known(word: str) -> bool:
    """Whether a guess reads the whole word."""
    return any(each.fullmatch(word) for each in known_words.WHOLE_WORDS) or word in _parts_read(word)


@lru_cache(maxsize=2**14)
def _parts_read(word: str) -> tuple[str, ...]:
    found = (match.span() for each in known_words.PARTS_OF_WORDS for match in each.finditer(word))
    return tuple(word[start:end] for start, end in sorted(found, key=itemgetter(1)))  # an ending stays at the end
