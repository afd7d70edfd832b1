"""Evaluates the properties on an execution so far (runtime monitoring)."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from typing import Literal, get_args

from attrs import evolve, field

from clusterproof.checker.cli.explorer.visits import Visit, path_of
from clusterproof.checker.reports.files.trace_story import is_cluster
from clusterproof.checker.search.replay.replay import ReplayError
from clusterproof.checker.search.replay.violation import require_violation
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.endless_runs import starved_by
from clusterproof.checker.search.shared.memo import Memo
from clusterproof.checker.search.shared.monitor import LIVENESS, NO_DEADLOCK, is_pending
from clusterproof.data_classes import define, frozen
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.runtime.instances import PropertyInstance, Step, text_of

State = Literal["error", "broken", "breaks later", "reached", "not yet", "true now", "holds"]
ORDER: tuple[State, ...] = get_args(State)

ClaimResults = tuple[tuple[bool, str, tuple[str, ...]], ...]
"""Claims: whether each holds, what it says, and the objects to blame."""


@frozen(kw_only=True)
class PropertyStatus:
    """The status of a property after some steps."""

    instance: PropertyInstance
    state: State
    says: str = ""
    """The claim that is false; for a `reachable` property, the one that is true."""
    blamed: tuple[str, ...] = ()
    """The objects of that claim."""
    at: int = 0
    """The number of steps after which the status was first reached."""
    found: Counterexample | None = None
    """The execution up to that step."""


@define(eq=False)
class StatusMonitor:
    """Evaluates properties on executions. Results for states and steps are cached."""

    memo: Memo
    properties: Sequence[PropertyInstance]
    _known: dict[tuple[int, str, Step | None], ClaimResults] = field(init=False, factory=dict)

    def of(self, visits: Sequence[Visit], later: Sequence[Visit] = ()) -> list[PropertyStatus]:
        """The properties that say something about the execution, the broken ones first.

        Parts with the same name and object are one property, which has the worst of their states.
        later: the rest of the execution, if the user has gone back.
        """
        found = []
        for number, instance in enumerate(self.properties):
            status = self._status(number, visits)
            if later and (status is None or status.state not in ("error", "broken")):
                final = self._status(number, [*visits, *later])
                if final is not None and final.state == "broken":
                    status = PropertyStatus(instance=instance, state="breaks later", says=final.says, at=final.at)
            found.append(status)
        worst: dict[tuple[str, str], PropertyStatus] = {}
        for each in sorted(filter(None, found), key=lambda one: ORDER.index(one.state)):
            worst.setdefault(each.instance.key, each)
        return [*worst.values()]

    def _status(self, number: int, visits: Sequence[Visit]) -> PropertyStatus | None:
        instance = self.properties[number]
        try:
            if instance.prop.kind in LIVENESS or instance.prop is NO_DEADLOCK:
                return self._liveness(instance, visits)
            return self._safety(number, instance, visits)
        except (SpecError, UserCodeError) as error:
            return PropertyStatus(instance=instance, state="error", says=str(error))

    def _safety(self, number: int, instance: PropertyInstance, visits: Sequence[Visit]) -> PropertyStatus | None:
        """A property of states or of steps: the first claim that is broken, or reached, decides."""
        wanted = instance.prop.kind == "reachable"
        said = [self._claims_at(number, instance, visits, at) for at in range(len(visits))]
        for at, claims in enumerate(said):
            for holds, says, blamed in claims:
                if holds is wanted:
                    found = Counterexample(instance=instance, says=says, path=path_of(visits[: at + 1]))
                    state: State = "reached" if wanted else "broken"
                    return PropertyStatus(instance=instance, state=state, says=says, blamed=blamed, at=at, found=found)
        return PropertyStatus(instance=instance, state="not yet" if wanted else "holds") if any(said) else None

    def _claims_at(self, number: int, instance: PropertyInstance, visits: Sequence[Visit], at: int) -> ClaimResults:
        """The claims about a state, or about the step that led there."""
        visit, row, step = visits[at], visits[at].row, None
        if instance.prop.kind == "step":
            if visit.step is None:
                return ()
            row, step = visits[at - 1].row, visit.step
        key = number, row, step
        if key not in self._known:
            info = step.instance.info if step is not None and instance.prop.wants_step else None
            judgement = self.memo.judge(instance, row, "" if step is None else step.raw, info)
            self._known[key] = tuple(
                (made.holds, made.says, tuple(map(text_of, made.about))) for made, _ in judgement.claims
            )
        return self._known[key]

    def _liveness(self, instance: PropertyInstance, visits: Sequence[Visit]) -> PropertyStatus | None:
        """Evaluate liveness or deadlock. It is broken if stopping here, or repeating a loop, is a violation."""
        found = self._endless(instance, visits)
        if found is None and instance.is_incidental:  # the default rule for deadlocks can only refute
            return None
        endless = visits[-1:] if found is None or found.loop_from is None else visits[found.loop_from :]
        judgements = [self.memo.judge(instance, each.row) for each in endless]
        claims = [made for each in judgements for made, _ in each.claims]
        false = next((made for made in claims if not made.holds), None)
        says = false.says if false else next((made.says for made in claims), instance.prop.doc)
        blamed = tuple(map(text_of, false.about)) if false else ()
        if found is not None:
            found = evolve(found, says=says)
            return PropertyStatus(
                instance=instance, state="broken", says=says, blamed=blamed, at=len(visits) - 1, found=found
            )
        response = judgements[-1].response
        if response is None and not claims:
            return None
        if false or (response is not None and is_pending(self.memo.judge(instance, each.row) for each in visits)):
            return PropertyStatus(instance=instance, state="not yet", says=says, blamed=blamed)
        return PropertyStatus(instance=instance, state="holds" if instance.prop is NO_DEADLOCK else "true now")

    def _endless(self, instance: PropertyInstance, visits: Sequence[Visit]) -> Counterexample | None:
        """The execution as a counterexample that ends here, or that returns to an earlier visit of this state."""
        compiled, path = self.memo.compiled, path_of(visits)
        faults = [at for at, (taken, _) in enumerate(path.steps, start=1) if taken.fault]
        first = faults[-1] if faults and is_cluster(compiled.system) else 0  # it only has to recover after the last one
        for loop_from in (None, *(at for at in range(first, len(path.steps)) if path.rows[at] == path.rows[-1])):
            stutters = loop_from is None and instance.prop is not NO_DEADLOCK
            found = Counterexample(instance=instance, says="", path=path, loop_from=loop_from, stutters=stutters)
            with suppress(ReplayError):
                require_violation(compiled, found)
                return found if loop_from is None else evolve(found, starved=starved_by(compiled, found))
        return None
