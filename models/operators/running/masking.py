"""Keeps the values of the scenario's Secrets out of the output, wherever the operator has copied them."""

import base64
import json
from collections.abc import Iterable, Iterator
from contextlib import suppress
from itertools import groupby

from attrs import field

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api.rest.values import Body

_MIN_LENGTH = 6
"""Shorter values, such as "1" or "admin", are in many texts by accident."""

_PIECE = 12
"""A message may have only a part of a value. Parts of this length are hidden."""


@define(eq=False)
class Masks:
    """The secret values of one scenario."""

    _numbers: dict[str, int] = field(factory=dict)
    """For each piece of a value, the number of that value."""

    def add(self, secrets: Iterable[Body], public: str) -> None:
        """Hide the values of Secrets or of patches for them. public: a text whose parts need not be hidden."""
        values = dict.fromkeys(value for each in secrets for value in _values_in(each) if len(value) >= _MIN_LENGTH)
        for number, value in enumerate(values, 1):
            for text in _spellings(value):
                size = min(len(text), _PIECE)
                for piece in (text[at : at + size] for at in range(len(text) - size + 1)):
                    if piece not in public:
                        self._numbers.setdefault(piece, number)

    def masked(self, text: str) -> str:
        """A text with a placeholder such as <secret 1> for each value."""
        if not self._numbers:
            return text
        owners = [0] * len(text)
        for size in range(_MIN_LENGTH, _PIECE + 1):
            for at in range(len(text) - size + 1):
                if number := self._numbers.get(text[at : at + size]):
                    owners[at : at + size] = [number] * size
        parts: list[str] = []
        for is_hidden, run in groupby(zip(text, owners, strict=True), key=lambda each: each[1] > 0):
            letters, numbers = zip(*run, strict=True)
            parts.append(f"<secret {max(numbers)}>" if is_hidden else "".join(letters))
        return "".join(parts)


def _spellings(value: str) -> Iterator[str]:
    """A value, also as in JSON, and what base64 makes of it alone and inside a longer text, such as `user:password`."""
    yield value
    yield from (json.dumps(value, ensure_ascii=each)[1:-1] for each in (True, False))
    yield base64.b64encode(value.encode()).decode()
    for start in range(3):
        part = value.encode()[start:]
        yield base64.b64encode(part[: len(part) // 3 * 3]).decode()


def _values_in(secret: Body) -> Iterator[str]:
    plain, encoded = (each if isinstance(each, dict) else {} for each in map(secret.get, ("stringData", "data")))
    yield from map(str, plain.values())
    for each in encoded.values():
        with suppress(ValueError):  # the API server refuses it later
            yield base64.b64decode(str(each)).decode("latin-1")
