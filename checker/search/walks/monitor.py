"""Evaluates properties on the states and steps of random walks.

The properties of an object are evaluated only once for states (or steps) that agree in all slots that they read.
"""

from collections.abc import Collection, Iterable, Sequence

from attrs import Factory, field

from clusterproof.checker.search.shared.answers import statement_of
from clusterproof.checker.search.shared.fixed_claims import may_claim_more
from clusterproof.checker.search.shared.memo import Projection
from clusterproof.checker.search.shared.monitor import LIVENESS, NO_DEADLOCK, NO_DEADLOCK_CLAIM, JudgeFunction
from clusterproof.claims import RESPONSES, Kind, StepInfo
from clusterproof.data_classes import define, frozen
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.groups import grouped
from clusterproof.runtime.built_in import is_built_in
from clusterproof.runtime.evaluation import Judgement
from clusterproof.runtime.instances import PropertyInstance, Step

_NO_INSTANCES: set[int] = set()


@frozen(kw_only=True)
class Violation:
    """A claim that is false (for `reachable`: true) in the current state or step of a walk."""

    instance: PropertyInstance
    says: str
    """The text of the claim; empty if the property raised an exception."""


def watches_given(instance: PropertyInstance) -> bool:
    """Whether walks evaluate a response in every state until `given` is true. Only then has it made its claim.

    Built-in responses wait for faults that most scopes leave out, so they would only slow the walks down.
    """
    return instance.prop.kind in RESPONSES and not is_built_in(instance.prop.function)


@define(eq=False)
class PropertyStatus:
    """The results so far for one property instance."""

    instance: PropertyInstance
    claims: set[str] = Factory(set)
    """The texts of the claims that the property has made."""
    broken: set[str] = Factory(set)
    """The claims that were false (for `reachable`: true)."""
    error: Exception | None = None
    kind: Kind = field(init=False)

    def __attrs_post_init__(self) -> None:
        self.kind = self.instance.prop.kind
        if self.instance.prop is NO_DEADLOCK:
            self.claims.add(NO_DEADLOCK_CLAIM)

    @property
    def settled(self) -> bool:
        """Whether more walks can show nothing new."""
        if self.instance.is_incidental:
            return True
        if self.error is not None or self.kind in LIVENESS:
            return self.error is not None or bool(self.broken)
        if may_claim_more(self.instance.prop, len(self.claims)):
            return False
        return bool(self.claims) and self.claims == self.broken

    def note_ending(self) -> None:
        """Record that a liveness property was judged at the end of a walk."""
        if not self.claims and (self.broken or not watches_given(self.instance)):
            self.claims.add(statement_of(self.instance))

    def add(self, judgement: Judgement) -> list[Violation]:
        """Record the claims about a state or step, and return the new violations."""
        found: list[Violation] = []
        if self.kind in RESPONSES and judgement.given:
            self.claims.add(statement_of(self.instance))
        wanted = self.kind == "reachable"
        for made, _ in judgement.claims:
            self.claims.add(made.says)
            if made.holds is wanted and made.says not in self.broken:
                self.broken.add(made.says)
                found.append(Violation(instance=self.instance, says=made.says))
        return found


@define(eq=False)
class _Group:
    """The properties about one object, with a cache of the states or steps that they were evaluated on."""

    statuses: list[PropertyStatus]
    seen: Projection = Factory(Projection)
    """The slots that the properties have read."""
    known: dict[object, set[int]] = Factory(dict)
    """The evaluated keys of `seen`. For steps, each has the instances that took it, or -1 if that does not matter."""
    takers: set[int] = Factory(set)
    """The entry of `known` for the last step."""
    wants_step: bool = field(init=False)

    def __attrs_post_init__(self) -> None:
        self.wants_step = any(status.instance.prop.wants_step for status in self.statuses)


@define(eq=False)
class WalkMonitor:
    """Holds the status of all properties, and evaluates those about states and steps during walks."""

    statuses: Sequence[PropertyStatus]
    judge: JudgeFunction
    """Evaluates a property on a row or a step."""
    slots: int
    """The length of a row."""
    of_states: list[_Group] = field(init=False)
    of_steps: list[_Group] = field(init=False)
    _readers: dict[int, set[int]] = field(init=False, factory=dict)
    """The groups in `of_states` that read each slot."""
    slots_read: set[int] = field(init=False, factory=set)
    """The slots of a state that the properties are known to read."""
    _step_readers: dict[int, set[int]] = field(init=False, factory=dict)
    """The groups in `of_steps` that read each slot."""
    _stale: set[int] = field(init=False, factory=set)
    """The groups that must look up the next step. For the others, nothing that they read has changed."""
    _wanting_step: set[int] = field(init=False)

    def __attrs_post_init__(self) -> None:
        of_states = [
            each
            for each in self.statuses
            if (each.kind in ("always", "reachable") and each.instance.prop is not NO_DEADLOCK)
            or watches_given(each.instance)
        ]
        self.of_states = _grouped(of_states)
        self.of_steps = _grouped([each for each in self.statuses if each.kind == "step"])
        self._wanting_step = {number for number, group in enumerate(self.of_steps) if group.wants_step}

    def open_endings(self) -> list[PropertyStatus]:
        """The liveness properties that have neither a counterexample nor an error."""
        return [each for each in self.statuses if each.kind in LIVENESS and not each.broken and each.error is None]

    def check_state(self, row: str, changed: Collection[int] | None) -> list[Violation]:
        """Evaluate the properties on a state.

        changed: the slots in which it may differ from a state that was evaluated before; None if there is no such
        state.
        """
        if changed is None:
            numbers: Iterable[int] = range(len(self.of_states))
        else:
            numbers = sorted(_readers_of(changed, self._readers))
        found: list[Violation] = []
        for number in numbers:
            group = self.of_states[number]
            if group.seen.of(row) not in group.known:
                reads = self._evaluate(group, found, row)
                self._widen(group, reads, number, self._readers)
                group.known[group.seen.of(row)] = _NO_INSTANCES
        return found

    def begin_walk(self) -> None:
        """Record that the next step may begin in any state."""
        self._stale = set(range(len(self.of_steps)))

    def note_change(self, changed: Iterable[int]) -> None:
        """Record the slots that the next step may change, whether that step is evaluated or not."""
        self._stale |= _readers_of(changed, self._step_readers)

    def check_step(self, before: str, step: Step, changed: Collection[int]) -> list[Violation]:
        """Evaluate the step properties on a step. Call `note_change` first."""
        found: list[Violation] = []
        both, stale = before + step.raw, self._stale
        for number in sorted(stale | self._wanting_step):
            group = self.of_steps[number]
            if number in stale:
                group.takers = group.known.setdefault(group.seen.of(both), set())
            by = step.instance.number if group.wants_step else -1
            if by not in group.takers:
                info = step.instance.info if group.wants_step else None
                reads = self._evaluate(group, found, before, step.raw, info)
                if self._widen(group, reads, number, self._step_readers):
                    group.takers = group.known[group.seen.of(both)] = set()
                group.takers.add(by)
        self._stale = _readers_of(changed, self._step_readers)
        return found

    def _widen(self, group: _Group, reads: set[int], number: int, readers: dict[int, set[int]]) -> bool:
        """Record the slots that a group has read. Returns whether some are new, which clears its cache."""
        new = reads - group.seen.slots
        for slot in new:
            readers.setdefault(slot % self.slots, set()).add(number)
            self.slots_read.add(slot % self.slots)
        if new:
            group.seen.widen(new)
            group.known.clear()
        return bool(new)

    def _evaluate(
        self, group: _Group, found: list[Violation], row: str, after: str = "", by: StepInfo | None = None
    ) -> set[int]:
        """Evaluate the properties of a group, add new violations to `found`, and return the slots that they read."""
        reads: set[int] = set()
        for status in group.statuses:
            if status.error is not None or (status.claims and status.kind in RESPONSES):
                continue
            try:
                judgement = self.judge(status.instance, row, after, by)
            except (UserCodeError, ImpureError) as error:
                status.error = error
                found.append(Violation(instance=status.instance, says=""))
                continue
            reads.update(judgement.reads)
            found += status.add(judgement)
        return reads


def _readers_of(slots: Iterable[int], readers: dict[int, set[int]]) -> set[int]:
    return set[int]().union(*filter(None, map(readers.get, slots)))


def _grouped(statuses: Iterable[PropertyStatus]) -> list[_Group]:
    """Group the properties by object. Those that read the acting instance are separate, as they see every step."""
    by_object = grouped(((each.instance.arguments[-1:], each.instance.prop.wants_step), each) for each in statuses)
    return [_Group(of_object) for of_object in by_object.values()]
