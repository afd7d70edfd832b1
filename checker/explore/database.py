"""Stores counterexamples in Hypothesis' example database, so that the next search tries them first.

The names of the steps are stored, so a counterexample survives changes of the system. It is deleted if its steps are no
longer possible, or violate nothing.
"""

import json
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from hypothesis.database import ExampleDatabase

from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.walks.candidates import stem_of
from clusterproof.data_classes import define, frozen

VERSION = 1
MAX_BYTES = 1 << 20
"""The size limit of an entry. A longer one was not written by this module."""


@frozen(kw_only=True)
class StoredCounterexample:
    """A counterexample, with its steps as names."""

    settings: Mapping[str, str]
    """The settings of its scope."""
    start: int
    """The number of its initial state."""
    says: str
    steps: tuple[tuple[str, str], ...]
    """The instance of each step, and the label of its choices."""
    stem: int
    """The number of steps before the loop; without a loop, the number of all steps."""

    @classmethod
    def of(cls, example: Counterexample, settings: Mapping[str, str], start: int) -> StoredCounterexample:
        """The stored form of a counterexample."""
        steps = tuple((str(instance), label) for instance, label in example.path.steps)
        return cls(settings=settings, start=start, says=example.says, steps=steps, stem=len(stem_of(example)))

    def to_bytes(self) -> bytes:
        """The entry for the database."""
        fields = [VERSION, dict(self.settings), self.start, self.says, [list(step) for step in self.steps], self.stem]
        return json.dumps(fields).encode()

    @classmethod
    def from_bytes(cls, data: bytes) -> StoredCounterexample | None:
        """Read the output of `to_bytes`; None for anything else, because a database may contain other entries."""
        try:
            fields: Any = json.loads(data) if len(data) <= MAX_BYTES else None
            version, settings, start, says, steps, stem = fields
        except ValueError, TypeError, RecursionError:
            return None
        well_formed = (
            version == VERSION
            and type(start) is int
            and type(stem) is int
            and isinstance(says, str)
            and isinstance(settings, dict)
            and isinstance(steps, list)
            and all(isinstance(s, list) and len(s) == 2 and all(isinstance(t, str) for t in s) for s in steps)
        )
        if not well_formed or not 0 <= stem <= len(steps) or start < 0:
            return None
        taken = tuple((name, label) for name, label in steps)
        return cls(settings=settings, start=start, says=says, steps=taken, stem=stem)


@define(eq=False)
class CounterexampleStore:
    """The entries of the database for one system."""

    database: ExampleDatabase
    system: str

    def recall(self, property_name: str, object_name: str) -> Iterator[tuple[bytes, StoredCounterexample]]:
        """The stored counterexamples for a property and object, in a fixed order.

        An entry that cannot be read stays in the database, because another release may have written it.
        """
        for data in sorted(self.database.fetch(self._key(property_name, object_name))):
            if (stored := StoredCounterexample.from_bytes(data)) is not None:
                yield data, stored

    def keep(self, example: Counterexample, settings: Mapping[str, str], start: int) -> bytes:
        """Store a counterexample, and return its stored form."""
        data = StoredCounterexample.of(example, settings, start).to_bytes()
        self.database.save(self._key(*example.instance.key), data)
        return data

    def forget(self, property_name: str, object_name: str, data: bytes) -> None:
        """Delete an entry."""
        self.database.delete(self._key(property_name, object_name), data)

    def _key(self, property_name: str, object_name: str) -> bytes:
        return f"clusterproof\0{self.system}\0{property_name}\0{object_name}".encode()


class DatabaseSection(ExampleDatabase):
    """A part of a database, so that a search which passes deletes no entry of another with the same key."""

    def __init__(self, whole: ExampleDatabase, prefix: bytes) -> None:
        super().__init__()
        self._whole, self._prefix = whole, prefix

    def fetch(self, key: bytes) -> Iterable[bytes]:
        """Its own entries, and those of no section, which the command line writes."""
        return sorted({*self._whole.fetch(self._prefix + key), *self._whole.fetch(key)})

    def save(self, key: bytes, value: bytes) -> None:
        """Store an entry in this section."""
        self._whole.save(self._prefix + key, value)

    def delete(self, key: bytes, value: bytes) -> None:
        """Delete an entry, if it is in this section."""
        self._whole.delete(self._prefix + key, value)
