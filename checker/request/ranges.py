"""Ranges in settings: `workers=1..3` stands for three scopes."""

import itertools
import math
import re
from collections.abc import Iterator

import attrs

from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import Request

MAX_SCOPES = 64
_RANGE = re.compile(r"([0-9]{1,9})\.\.([0-9]{1,9})", re.ASCII)


def scopes_of(request: Request) -> list[Request]:
    """The requests for a request with ranges, the smallest first. Raises UsageError if there are too many."""
    ranges = {key: _values(request, key, text) for key, text in request.settings.items()}
    count = math.prod(map(len, ranges.values()))
    if count > MAX_SCOPES:
        raise UsageError(f"the ranges give {count:,} combinations, more than {MAX_SCOPES}; write smaller ranges")
    drawn = sorted(itertools.product(*ranges.values()), key=_size)
    return [attrs.evolve(request, settings=dict(zip(ranges, values, strict=True))) for values in drawn]


def _values(request: Request, key: str, text: str) -> list[str]:
    match = _RANGE.fullmatch(text)
    if match is None:
        return [text]
    low, high = int(match[1]), int(match[2])
    place = request.place_of_setting(key)
    if low > high:
        raise UsageError.at(place, f"{text!r}: write the smaller number first")
    if high - low >= MAX_SCOPES:
        raise UsageError.at(place, f"{text!r} contains more than {MAX_SCOPES} numbers; write a smaller range")
    return [str(number) for number in range(low, high + 1)]


def _size(values: tuple[str, ...]) -> int:
    return sum(int(value) for value in values if value.isdecimal())


def differing(scopes: list[Request]) -> Iterator[dict[str, str]]:
    """For each scope, the settings that differ between the scopes."""
    keys = [key for key in scopes[0].settings if len({scope.settings[key] for scope in scopes}) > 1]
    return ({key: scope.settings[key] for key in keys} for scope in scopes)


def refuse_ranges(request: Request) -> None:
    """Raise UsageError for a range in a command that takes only one scope."""
    for key, text in request.settings.items():
        if _RANGE.fullmatch(text):
            place = request.place_of_setting(key)
            raise UsageError.at(place, "use one number; ranges work only with clusterproof explore")
