"""The findings of a random search: the first counterexample to each claim."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from attrs import field

from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.monitor import PropertyStatus
from clusterproof.data_classes import define
from clusterproof.runtime.instances import PropertyInstance

Key = tuple[str, str, str, str]
"""Identifies a property and its object in all scopes: name, object, kind, and description."""


def key_of(instance: PropertyInstance) -> Key:
    """The key for a property and object."""
    prop = instance.prop
    return prop.name, instance.object_name, prop.kind, prop.doc


@define(eq=False)
class Finding:
    """A counterexample (or a witness of `reachable`), and its scope."""

    context: WalkContext
    scope: int
    example: Counterexample
    kept: bytes | None = None
    """Its entry in the database; None if it is not stored."""


@define(eq=False)
class Findings:
    """Findings by property, object and claim. A claim that is false in one scope is ignored in the others."""

    errors: dict[Key, str] = field(init=False, factory=dict)
    """The exception of each property that raised one, with the steps before it."""
    _found: dict[Key, dict[str, Finding]] = field(init=False, factory=dict)
    statuses: dict[Key, list[PropertyStatus]] = field(init=False, factory=dict)
    """The status of each property instance in each scope."""
    _of_scopes: dict[int, list[PropertyStatus]] = field(init=False, factory=dict)

    def expect(self, scope: int, property_instances: Sequence[PropertyInstance]) -> None:
        """Add the properties of a scope."""
        self._of_scopes[scope] = [PropertyStatus(instance) for instance in property_instances]
        for status in self._of_scopes[scope]:
            key = key_of(status.instance)
            self.statuses.setdefault(key, []).append(status)
            status.broken.update(self._found.get(key, {}))

    def note_claims(self, scope: int, number: int, claims: Iterable[str]) -> None:
        """Add claims that a property of a scope has made."""
        self._of_scopes[scope][number].claims.update(claims)

    def has(self, key: Key, says: str) -> bool:
        """Whether a claim has a counterexample."""
        return says in self._found.get(key, ())

    def add(self, finding: Finding) -> bool:
        """Add a finding, and return whether it is new. Only the first counterexample to a claim is kept."""
        key, says = key_of(finding.example.instance), finding.example.says
        for status in self.statuses.get(key, ()):
            status.broken.add(says)
        return self._found.setdefault(key, {}).setdefault(says, finding) is finding

    def of(self, key: Key) -> list[Finding]:
        """The findings for a property and object, the shortest first."""
        return sorted(self._found.get(key, {}).values(), key=lambda finding: len(finding.example.path.steps))

    def all(self) -> Iterator[Finding]:
        """All findings."""
        return (finding for claims in self._found.values() for finding in claims.values())

    @property
    def nothing_is_left(self) -> bool:
        """Whether more walks cannot show anything new."""
        return bool(self.statuses) and all(
            key in self.errors or any(status.settled for status in statuses) for key, statuses in self.statuses.items()
        )
