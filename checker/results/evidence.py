"""The evidence that the stages of a check collect, and the one function that derives a verdict from it.

No stage sets a verdict. It adds what it has seen, so a stage that doubts a proof need not know whether another one has
found a counterexample, or which of the two has run first.
"""

from collections.abc import Sequence
from enum import Enum, auto
from typing import NamedTuple, Self

import attrs

from clusterproof.checker.results.reasons import Reasons, as_reasons, in_one_text
from clusterproof.checker.results.stop_reason import StoppedBy, stopped_by
from clusterproof.checker.results.verdict import Verdict
from clusterproof.data_classes import frozen
from clusterproof.notices import Notice


class Kind(Enum):
    """What a piece of evidence shows."""

    CONTRADICTION = auto()
    """A run, the audit, the kernel or another search disagrees with a search. That is a bug in the checker."""
    FAILURE = auto()
    """The user's code has raised an exception or is impure, or a trace does not replay."""
    COUNTEREXAMPLE = auto()
    """A trace that breaks a claim, or a count or a rule which shows that such a trace exists."""
    WITNESS = auto()
    """Traces that meet all claims of a `reachable` goal."""
    DOUBT_ABOUT_TRACES = auto()
    """The traces rest on a guess, another finding explains them, or the whole system does not repeat them."""
    PROOF = auto()
    """The claims hold in all states."""
    UNREACHABLE = auto()
    """No state meets a goal."""
    NO_CLAIM = auto()
    """The property has made no claim in any state."""
    DOUBT_ABOUT_STATES = auto()
    """The search may have missed states. That matters only to an answer which rests on all of them."""
    GAP = auto()
    """Something that had to be answered was not, so only a counterexample or an error can decide."""
    PASSED_SIMULATIONS = auto()
    """The simulations have passed, and they may answer in place of a search."""
    PASSED_SAMPLES = auto()
    """Random runs have tested the property, and have found no counterexample."""
    UNTESTED = auto()
    """The property was searched, but no step puts it to the test."""
    OUT_OF_SCOPE = auto()
    """The question does not apply, or was not asked."""


class Source(Enum):
    """Where a piece of evidence comes from."""

    SEARCH = auto()
    RANDOM_RUNS = auto()
    SIMULATION = auto()
    AUDIT = auto()
    KERNEL = auto()
    REPLAY = auto()
    MODEL = auto()
    """What the model is known to leave out."""
    INPUT = auto()
    """The specification, the manifests and the request, without any run."""
    DUMP = auto()


class Evidence(NamedTuple):
    """One thing that a stage has seen about a property, or about a cell."""

    kind: Kind
    source: Source
    reasons: Reasons

    @classmethod
    def of(cls, kind: Kind, source: Source, *reasons: str | Notice | None) -> Self:
        """The evidence with those of the reasons that are not empty."""
        return cls(kind, source, as_reasons(reasons))


NO_ANSWER = Evidence.of(Kind.GAP, Source.SEARCH, "it got no answer")

ON_EVERY_STATE = frozenset({Kind.PROOF, Kind.UNREACHABLE, Kind.NO_CLAIM})
"""The answers that a further state could change."""

_PRECEDENCE = {
    Kind.CONTRADICTION: Verdict.ERROR,
    Kind.FAILURE: Verdict.ERROR,
    Kind.DOUBT_ABOUT_TRACES: Verdict.UNDETERMINED,
    Kind.COUNTEREXAMPLE: Verdict.REFUTED,
    Kind.GAP: Verdict.UNDETERMINED,
    Kind.WITNESS: Verdict.PROVED,
    Kind.DOUBT_ABOUT_STATES: Verdict.UNDETERMINED,
    Kind.PROOF: Verdict.PROVED,
    Kind.UNREACHABLE: Verdict.REFUTED,
    Kind.PASSED_SIMULATIONS: None,
    Kind.PASSED_SAMPLES: Verdict.UNDETERMINED,
    Kind.NO_CLAIM: None,
    Kind.UNTESTED: None,
    Kind.OUT_OF_SCOPE: None,
}


def decide(evidence: Sequence[Evidence]) -> Evidence:
    """The evidence for the first row of the table that has any. Of several equal kinds, the earliest speaks."""
    earliest = {each.kind: each for each in reversed(evidence)}
    if ON_EVERY_STATE.isdisjoint(earliest):
        earliest.pop(Kind.DOUBT_ABOUT_STATES, None)
    for kind in _PRECEDENCE:
        if kind in earliest:
            return earliest[kind]
    return NO_ANSWER


@frozen(kw_only=True)
class Judged:
    """A record whose verdict follows from its evidence."""

    evidence: tuple[Evidence, ...] = ()
    deciding: Evidence = attrs.field(init=False, eq=False, repr=False)

    def __attrs_post_init__(self) -> None:
        object.__setattr__(self, "deciding", decide(self.evidence))

    @property
    def verdict(self) -> Verdict | None:
        """None if nothing was checked."""
        return _PRECEDENCE[self.deciding.kind]

    @property
    def reasons(self) -> Reasons:
        """The parts of `reason`."""
        return self.deciding.reasons

    @property
    def reason(self) -> str:
        """The explanation of any verdict except PROVED, or why nothing was checked."""
        return in_one_text(self.reasons)

    def is_stopped_by(self, what: StoppedBy) -> bool:
        """Whether its reason says that this has stopped its search."""
        return what in map(stopped_by, self.reasons)

    @property
    def decided_by(self) -> Kind:
        """The kind of the evidence that has decided."""
        return self.deciding.kind

    def with_evidence(self, kind: Kind, source: Source, *reasons: str | Notice | None) -> Self:
        """The same with one more piece of evidence."""
        return attrs.evolve(self, evidence=(*self.evidence, Evidence.of(kind, source, *reasons)))

    def answered_instead(self, kind: Kind, source: Source, *reasons: str | Notice | None) -> Self:
        """The same for another question, about which the evidence so far says nothing."""
        return attrs.evolve(self, evidence=(Evidence.of(kind, source, *reasons),))

    def explained(self, *reasons: str | Notice | None) -> Self:
        """The same verdict in other words."""
        others = (each for each in self.evidence if each != self.deciding)
        return attrs.evolve(self, evidence=(self.deciding._replace(reasons=as_reasons(reasons)), *others))
