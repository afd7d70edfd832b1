"""Records the differences that comparisons have excused, so that a proof can name what it does not cover."""

from collections.abc import Iterable, Iterator
from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.models.operators.oracle.patterns import Difference, Pattern, compared
from clusterproof.notices import Notice, Place

_ON_THE_FIRST_SCREEN = 3


@define(eq=False)
class BlindSpots:
    """The places at which an operator's worlds were not fully compared."""

    _places: set[str] = field(factory=set)

    def note(self, path: tuple[str, ...], what: str) -> None:
        """Record a place, and what was not compared there."""
        self._places.add(f"{location(path)} ({what})")

    def excuse(self, differing: Iterable[Difference], why: str) -> None:
        """Record differences that do not count."""
        for each in differing:
            self.note(each.path, why)

    def differences(self, pattern: Pattern, actual: Any, *, only_if_equal: bool = False) -> list[Difference]:
        """The places where data does not match a pattern. Those where it only seems to match are recorded."""
        found = compared(pattern, actual)
        differing = [each for each in found if not each.excuse]
        for each in () if differing and only_if_equal else found:
            if each.excuse:
                self.note(each.path, each.excuse)
        return differing

    def assumptions(self) -> Iterator[Notice]:
        """One line for the first screen, and one for each place that it has no room for."""
        places = sorted(self._places)
        first, others = places[:_ON_THE_FIRST_SCREEN], places[_ON_THE_FIRST_SCREEN:]
        if first:
            yield Notice(f"not compared: {'; '.join(first)}" + f"; and {len(others)} more" * bool(others))
        yield from (Notice(f"not compared: {each}", place=Place.DETAILS) for each in others)


def location(path: tuple[str, ...]) -> str:
    """An object and the path in it."""
    first, *inside = path
    fields = "".join(f".{each}" if each else "[]" for each in inside).removesuffix("[]")
    return f"{first} {fields}".strip()
