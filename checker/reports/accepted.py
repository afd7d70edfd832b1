"""An entry that accepts findings. `acceptance.py` reads such entries, and applies them."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from datetime import date
from math import inf

from clusterproof.checker.reports.answers import Answer
from clusterproof.data_classes import frozen

ANNOTATION = "clusterproof/accept"
ANY = "any"
"""Stands for every event of a drill, and for no property."""
FOR_GOOD = "for good"


@frozen(kw_only=True)
class DrillNames:
    """What an entry may name besides properties."""

    events: Collection[str]
    rules: Collection[str]


@frozen(kw_only=True)
class Accepted:
    """An entry that accepts findings."""

    name: str
    """The event or the property."""
    about: str = ""
    """The object or the Service; empty for all."""
    seconds: float = inf
    """How long an outage may last."""
    until: date | None = None
    """The last day on which the entry is valid."""
    reason: str = ""

    def covers(self, answer: Answer) -> bool:
        """Whether this entry accepts the finding, apart from its date."""
        is_named = bool(answer.event) if self.name == ANY else self.name == answer.name
        return is_named and (not self.about or self.about in _names(answer.objects)) and answer.seconds <= self.seconds

    def __str__(self) -> str:
        """The note that reports show beside the finding."""
        until = f" until {self.until}" if self.until else ""
        return f"accepted{until}{f': {self.reason}' if self.reason else ''}"


def _names(objects: Collection[str]) -> set[str]:
    """The names of some objects, with and without kind and namespace. The path of an address is not a name."""
    return {*objects, *(each.rpartition("/")[2] for each in objects if each[:1].isupper())}


def unknown_objects(accepted: Iterable[Accepted], objects: Collection[str]) -> list[str]:
    """The names in accepted findings that mean none of some objects."""
    known = _names(objects)
    return [*dict.fromkeys(each.about for each in accepted if each.about and each.about not in known)]
