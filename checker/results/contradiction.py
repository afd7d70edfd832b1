"""Something that a dump shows, and that the first state of the model lacks."""

from collections.abc import Iterable
from typing import Any, Self

import attrs

from clusterproof.checker.results.event_names import stored_event
from clusterproof.checker.results.evidence import Kind
from clusterproof.data_classes import frozen
from clusterproof.wording import some_of


@frozen(kw_only=True)
class Contradiction:
    """One thing that is broken now. No proof that it concerns stands."""

    codes: tuple[str, ...]
    """The codes under which a drill reports it. Reports show the first, and `--accept` takes any."""
    about: str
    """The workload, the budget or the node."""
    text: str
    """Whole sentences."""
    workloads: tuple[str, ...] = ()
    """The workloads whose proofs it concerns."""
    explains_start: bool = False
    """Whether the failing pods have the template of the model, so that a failure without any event is no news."""
    missing: tuple[str, ...] = ()
    """The objects of which its text says that they do not exist."""
    only_drains: bool = False
    """Whether it concerns only the events that drain a node."""
    nodes: frozenset[str] = frozenset()
    """The nodes whose drain it holds up; empty if they are unknown."""
    own_evidence: Kind | None = None
    """What it shows about its own object, if the cells of these workloads do not say all."""
    events: tuple[str, ...] = ()
    """The events of a check that it concerns."""

    def concerns(self, about: str, event: str) -> bool:
        """Whether it concerns a cell or, without an event, the verdict on an object."""
        if event:
            return about in self.workloads and event in self.events
        return about == self.about or (about in self.workloads and not self.only_drains)

    def needed_by(self, clients: Iterable[str]) -> Self:
        """The same, which also concerns some workloads that need its pods."""
        others = sorted({*clients}.difference(self.workloads))
        if not others:
            return self
        text = f"{self.text} These pods are needed by {some_of(others)}."
        return attrs.evolve(self, workloads=(*self.workloads, *others), text=text)

    def to_json(self) -> dict[str, Any]:
        """As JSON."""
        return {
            "code": self.codes[0],
            "object": self.about,
            "text": self.text,
            "workloads": [*self.workloads],
            "events": [*map(stored_event, self.events)],
        }
