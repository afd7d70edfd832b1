"""Notices when an action changes an object of an ordinary class in the state.

A slot holds such an object as one value, which all states share. So `s.lease.token += 1` would be no step.
"""

from typing import Any

from attrs import Factory

from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.runtime.records import CONTAINERS, contents_of, everything_in, is_ordinary
from clusterproof.runtime.source_lines import at, first_line


@define(eq=False)
class ForeignObjects:
    """Watches the mutable values of a schema."""

    watched: dict[int, dict[str, tuple[str, Any, list[Any]]]] = Factory(dict)
    """For each slot and character: the path, the value and its original content."""
    _refused: SpecError | None = None
    """The first error. It is raised from then on, because the shared value is corrupt."""

    def watch(self, slot: int, character: str, path: str, value: Any) -> None:
        """Remember what a new value of a slot contains, if that can change."""
        if content := _content(value):
            self.watched.setdefault(slot, {})[character] = path, value, content

    def refuse_changes(self, row: str, who: str, function: Any) -> None:
        """Raise SpecError if a function has changed a value of a row."""
        for slot, values in self.watched.items():
            if self._refused is None and row[slot] in values:
                path, value, content = values[row[slot]]
                if _content(value) != content:
                    self._refused = SpecError(
                        f"{who} changes an object in {path}, but its class is no state class.\n"
                        f"  write @state above the class, or assign a new object{at(first_line(function))}"
                    )
        if self._refused is not None:
            raise self._refused


def _content(value: Any) -> list[list[Any]]:
    """The parts of everything in a value that can change."""
    return [[*contents_of(each)] for each in everything_in(value) if _can_change(type(each))]


def _can_change(cls: Any) -> bool:
    return issubclass(cls, CONTAINERS) or (is_ordinary(cls) and cls.__setattr__ is object.__setattr__)
