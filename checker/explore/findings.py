"""The findings of a random search: the first counterexample to each claim."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from attrs import field

from clusterproof.checker.searching.answers import Counterexample
from clusterproof.checker.searching.search import Path
from clusterproof.checker.walks.judges import Opinion
from clusterproof.checker.walks.terrain import Terrain
from clusterproof.data_classes import define
from clusterproof.instances import PropertyInstance

Key = tuple[str, str, str, str]
"""Identifies a property and its object in all scopes: name, object, kind, and description."""


def key_of(about: PropertyInstance) -> Key:
    """The key for a property and object."""
    judged = about.judged
    return judged.name, about.object_name, judged.kind, judged.doc


@define(eq=False)
class Finding:
    """A counterexample (or a witness of `reachable`), and its scope. kept: its form in the database."""

    terrain: Terrain
    scope: int
    example: Counterexample
    kept: bytes | None = None


@define(eq=False)
class Findings:
    """Findings by property, object and claim. A claim that is false in one scope is ignored in the others."""

    _found: dict[Key, dict[str, Finding]] = field(init=False, factory=dict)
    _opinions: dict[Key, list[Opinion]] = field(init=False, factory=dict)
    _raised: dict[Key, Path] = field(init=False, factory=dict)

    def expect(self, terrain: Terrain) -> None:
        """Add the properties of a system."""
        for opinion in terrain.judges.opinions:
            key = key_of(opinion.about)
            self._opinions.setdefault(key, []).append(opinion)
            opinion.broken.update(self._found.get(key, {}))

    def add(self, terrain: Terrain, scope: int, examples: Sequence[Counterexample]) -> list[Finding]:
        """Add the findings of a run, and return the new ones. Only the first counterexample to a claim is kept."""
        new: list[Finding] = []
        for example in examples:
            key = key_of(example.about)
            if not example.says:  # the property itself raised an exception, which its opinion contains
                self._raised.setdefault(key, example.path)
                continue
            if example.says not in self._found.setdefault(key, {}):
                new.append(Finding(terrain, scope, example))
                self._found[key][example.says] = new[-1]
            for opinion in self._opinions.get(key, ()):
                opinion.broken.add(example.says)
        return new

    def of(self, key: Key) -> list[Finding]:
        """The findings for a property and object, the shortest first."""
        return sorted(self._found.get(key, {}).values(), key=lambda finding: len(finding.example.path.steps))

    def way_to_error(self, key: Key) -> Path:
        """After which steps a property raised an exception."""
        return self._raised[key]

    def opinions(self) -> Iterator[tuple[Key, list[Opinion]]]:
        """Every property and object, with what is known from each scope."""
        return iter(self._opinions.items())

    def all(self) -> Iterator[Finding]:
        """All findings."""
        return (finding for claims in self._found.values() for finding in claims.values())

    @property
    def nothing_is_left(self) -> bool:
        """Whether more runs cannot show anything new."""
        return bool(self._opinions) and all(
            any(opinion.settled for opinion in opinions) for opinions in self._opinions.values()
        )
