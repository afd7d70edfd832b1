"""Evaluates properties during a search, and records the nearest violation of each claim."""

from collections.abc import Callable, Iterable, Sequence
from typing import Any

from attrs import Factory, field

from clusterproof.checker.search.shared.breadth_first import Path, Search, SearchState
from clusterproof.checker.search.shared.fixed_claims import may_claim_more
from clusterproof.checker.search.shared.memo import Projection
from clusterproof.claims import RESPONSES, Claims, Kind, Property, StepInfo, claim
from clusterproof.data_classes import define, frozen
from clusterproof.deadlines import Overdue
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.groups import grouped
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Judgement
from clusterproof.runtime.instances import PropertyInstance, Step
from clusterproof.runtime.value_limit import TooManyValuesError

LIVENESS: frozenset[Kind] = RESPONSES | {"eventually_always", "always_eventually", "promise"}

JudgeFunction = Callable[..., Judgement]
NO_DEADLOCK_CLAIM = "some step is possible"


def no_deadlock(_state: object) -> Claims:
    """Some step is always possible."""
    yield claim(True, NO_DEADLOCK_CLAIM)


NO_DEADLOCK: Property[Any] = Property(kind="always", function=no_deadlock)
"""The property for `System.deadlock`. The search checks it, because a state does not show its enabled steps."""


def needs_every_state(compiled: Compiled, property_instances: Iterable[PropertyInstance]) -> bool:
    """Whether some of the properties rule out partial-order reduction and symmetry reduction.

    These reductions do not preserve `again_and_again`, the fairness of an abstract system, or fairness for a group of
    actions.
    """
    kinds = {instance.prop.kind for instance in property_instances}
    return not kinds.isdisjoint({"again_and_again", "promise"}) or (
        bool(compiled.groups) and not kinds.isdisjoint(LIVENESS)
    )


def is_pending(path: Iterable[Judgement]) -> bool:
    """Whether `given` has been true on a path, and `then` not since."""
    pending = False
    for judgement in path:
        pending = (pending or judgement.given) and not judgement.good
    return pending


@frozen(kw_only=True)
class Location:
    """The state, or the step from it, where a claim was false (for `reachable`: true)."""

    distance: tuple[int, int, int]
    """The sort key: the length of the path, then its number of faults, then the number of the state."""
    state: int
    step: Step | None = None

    def path(self, search: SearchState) -> Path:
        """The shortest path to this location."""
        path = search.path(self.state)
        return path if self.step is None else path.then((self.step.instance, self.step.label), self.step.row)


def _state_location(search: Search, state: int) -> Location:
    return Location(distance=(search.depth_of(state), search.faults[state], state), state=state)


def _step_location(search: Search, source: int, step: Step) -> Location:
    distance = (search.depth_of(source) + 1, search.faults[source] + step.instance.fault, source)
    return Location(distance=distance, state=source, step=step)


@define(eq=False)
class Finding:
    """The results so far for one property instance."""

    instance: PropertyInstance
    claims: set[str] = Factory(set)
    """The texts of the claims that the property has made."""
    locations: dict[str, Location] = Factory(dict)
    """The nearest location where each claim was false (for `reachable`: true)."""
    good: bytearray = Factory(bytearray)
    """For liveness: whether the condition holds in each state; for a `Whenever`, its `then`. The learned engine stores
    this itself.
    """
    given: bytearray = Factory(bytearray)
    """For a `Whenever`: whether `given` holds in each state. The learned engine records here only that it held
    somewhere.
    """
    error: Exception | None = None
    error_location: Location | None = None
    has_discarded_loop: bool = False
    """Whether a loop breaks it, but does not count because it stalls a timer."""
    wants_step: bool = field(init=False)

    def __attrs_post_init__(self) -> None:
        self.wants_step = self.kind == "step" and self.instance.prop.wants_step

    @property
    def kind(self) -> Kind:
        """The kind of the property."""
        return self.instance.prop.kind

    @property
    def vacuous(self) -> bool:
        """Whether it never made a claim, or `given` was never true."""
        return not any(self.given) if self.kind in RESPONSES else not self.claims

    @property
    def settled(self) -> bool:
        """Whether more states can change neither the verdict nor the broken claims."""
        if self.error is not None or self.instance.is_incidental:
            return True
        if self.kind in LIVENESS or may_claim_more(self.instance.prop, len(self.claims)):
            return False
        return bool(self.claims) and self.claims == self.locations.keys()

    def note_discarded_loop(self) -> None:
        """Set `has_discarded_loop`."""
        self.has_discarded_loop = True

    def note(self, says: str, location: Location) -> None:
        """Keep the nearest location for a claim."""
        known = self.locations.get(says)
        if known is None or location.distance < known.distance:
            self.locations[says] = location


@define(eq=False)
class _StepGroup:
    """The step properties about one object, with a cache of the steps that satisfy them all."""

    findings: list[Finding]
    seen: Projection = Factory(Projection)
    """The slots that the properties have read."""
    passed: set[tuple[object, StepInfo | None]] = Factory(set)
    """The projections of steps that satisfy all the properties."""
    wants_step: bool = field(init=False)

    def __attrs_post_init__(self) -> None:
        self.wants_step = any(finding.wants_step for finding in self.findings)


@define(eq=False)
class Monitor:
    """Evaluates the properties on every state and step of a search."""

    findings: Sequence[Finding]
    judge: JudgeFunction
    always_graph: bool = False
    """Whether to record the graph even without a liveness property."""
    remember: bool = True
    """Whether to skip steps that equal an earlier one in all slots that the properties read."""
    wants_steps: bool = field(init=False)
    wants_graph: bool = field(init=False)
    _groups: list[_StepGroup] = field(init=False)
    refuted: bool = field(init=False, default=False)
    """Whether a claim was broken."""

    def __attrs_post_init__(self) -> None:
        self.wants_steps = any(finding.kind == "step" for finding in self.findings)
        by_object = grouped((each.instance.arguments[-1:], each) for each in self.findings if each.kind == "step")
        self._groups = [_StepGroup(findings) for findings in by_object.values()]
        self.wants_graph = self.always_graph or any(finding.kind in LIVENESS for finding in self.findings)

    @property
    def decided(self) -> bool:
        """Whether more states would change nothing."""
        return bool(self.findings) and all(finding.settled for finding in self.findings)

    def on_states(self, search: Search, states: range) -> None:
        """Evaluate the properties on all states at one depth. Raises TooManyValuesError at the end."""
        too_many = None
        for finding in self.findings:
            if finding.kind == "step" or finding.error is not None:
                continue
            check_state = self._liveness if finding.kind in LIVENESS else self._safety
            for state in states:
                try:
                    check_state(finding, search, state)
                except Overdue:  # the search is cut before it expands this state, so it proves nothing
                    self._skip(finding)
                except TooManyValuesError as error:  # the same
                    self._skip(finding)
                    too_many = error
                except (UserCodeError, ImpureError) as error:
                    finding.error = error
                    finding.error_location = _state_location(search, state)
                    break
        if too_many is not None:
            raise too_many

    def on_step(self, search: Search, source: int, step: Step) -> None:
        """Evaluate the step properties on one step."""
        both = search.rows[source] + step.raw
        for group in self._groups:
            info = step.instance.info if group.wants_step else None
            key = (group.seen.of(both), info)
            if key in group.passed:
                continue
            judgements = [self._check_step(finding, search, source, step) for finding in group.findings]
            if self.remember and all(judgement is not None and judgement.holds for judgement in judgements):
                if group.seen.widen(slot for judgement in judgements if judgement for slot in judgement.reads):
                    group.passed.clear()
                group.passed.add((group.seen.of(both), info))

    def _check_step(self, finding: Finding, search: Search, source: int, step: Step) -> Judgement | None:
        if finding.error is not None:
            return None
        info = step.instance.info if finding.wants_step else None
        try:
            judgement = self.judge(finding.instance, search.rows[source], step.raw, info)
        except (UserCodeError, ImpureError) as error:
            finding.error, finding.error_location = error, _step_location(search, source, step)
            return None
        for made, _ in judgement.claims:
            finding.claims.add(made.says)
            if not made.holds:
                self._note(finding, made.says, _step_location(search, source, step))
        return judgement

    def _note(self, finding: Finding, says: str, location: Location) -> None:
        self.refuted = self.refuted or finding.kind != "reachable"
        finding.note(says, location)

    def on_deadlock(self, search: Search, state: int) -> None:
        """Record a state without steps, if that is forbidden."""
        for finding in self.findings:
            if finding.instance.prop is NO_DEADLOCK:
                self._note(finding, NO_DEADLOCK_CLAIM, _state_location(search, state))

    def _safety(self, finding: Finding, search: Search, state: int) -> None:
        if finding.instance.prop is NO_DEADLOCK:
            finding.claims.add(NO_DEADLOCK_CLAIM)
            return
        row = search.rows[state]
        if not row:
            return
        wanted = finding.kind == "reachable"
        for made, _ in self.judge(finding.instance, row).claims:
            finding.claims.add(made.says)
            if made.holds is wanted:
                self._note(finding, made.says, _state_location(search, state))

    def _skip(self, finding: Finding) -> None:
        """An unknown state counts as good: it refutes nothing."""
        if finding.kind in LIVENESS:
            finding.good.append(True)
            finding.given.append(False)

    def _liveness(self, finding: Finding, search: Search, state: int) -> None:
        row = search.rows[state]
        if not row:
            self._skip(finding)
            return
        judgement = self.judge(finding.instance, row)
        finding.claims.update(made.says for made, _ in judgement.claims)
        finding.good.append(judgement.good)
        finding.given.append(judgement.given)
