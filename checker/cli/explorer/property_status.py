"""Evaluates the properties on an execution so far (runtime monitoring)."""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from typing import Literal, get_args

from attrs import evolve, field

from clusterproof.checker.cli.explorer.visits import Visit, path_of, waits_in
from clusterproof.checker.reports.files.trace_story import is_cluster
from clusterproof.checker.search.replay.building import RUN
from clusterproof.checker.search.replay.replay import ReplayError
from clusterproof.checker.search.replay.violation import require_violation
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.endless_runs import starved_by
from clusterproof.checker.search.shared.memo import Memo
from clusterproof.checker.search.shared.monitor import LIVENESS, NO_DEADLOCK, is_pending
from clusterproof.data_classes import define, frozen
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.runtime.evaluation import Judgement
from clusterproof.runtime.instances import PropertyInstance, text_of

State = Literal["error", "broken", "breaks later", "reached", "not yet", "true now", "holds"]
ORDER: tuple[State, ...] = get_args(State)

FAILED: tuple[State, ...] = ("error", "broken")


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
    """The number of the step after which the status was first reached."""
    found: Counterexample | None = None
    """The execution up to that step, if it has decided the property. No later step changes the status then."""


@define(eq=False)
class StatusMonitor:
    """Evaluates properties on executions. The status of each is kept for every visit."""

    memo: Memo
    properties: Sequence[PropertyInstance]
    _known: dict[tuple[PropertyInstance, Visit], PropertyStatus | None] = field(init=False, factory=dict)

    def of(self, visits: Sequence[Visit], later: Sequence[Visit] = ()) -> list[PropertyStatus]:
        """The properties that say something about the execution, the broken ones first.

        Parts with the same name and object are one property, which has the worst of their states.
        later: the rest of the execution, if the user has gone back.
        """
        found = [self._exception(visits, later)]
        for instance in self.properties:
            status = self._status(instance, visits)
            final = self._status(instance, [*visits, *later]) if later else status
            if final is not None and final is not status and final.state in FAILED:
                status = PropertyStatus(instance=instance, state="breaks later", says=final.says, at=final.at)
            found.append(status)
        worst: dict[tuple[str, str], PropertyStatus] = {}
        for each in sorted(filter(None, found), key=lambda one: ORDER.index(one.state)):
            worst.setdefault(each.instance.key, each)
        return [*worst.values()]

    def _exception(self, visits: Sequence[Visit], later: Sequence[Visit]) -> PropertyStatus | None:
        """The status for the exception with which an execution ends."""
        if (error := (later or visits)[-1].raised) is None:
            return None
        instance = PropertyInstance(prop=evolve(RUN, called="exception"), object_name=error.line)
        return self._decided(instance, "breaks later" if later else "error", str(error), [*visits, *later])

    def _decided(self, instance: PropertyInstance, state: State, says: str, visits: Sequence[Visit]) -> PropertyStatus:
        waits = waits_in(visits, self.memo.compiled)
        found = Counterexample(instance=instance, says=says, path=path_of(visits), waits=waits)
        return PropertyStatus(instance=instance, state=state, says=says, at=visits[-1].number, found=found)

    def _status(self, instance: PropertyInstance, visits: Sequence[Visit]) -> PropertyStatus | None:
        status = None
        for length, visit in enumerate(visits, start=1):
            if (instance, visit) not in self._known:
                self._known[instance, visit] = self._after(instance, visits[:length], status)
            status = self._known[instance, visit]
            if status is not None and (status.found or status.state == "error"):
                return status
        return self._undecided(instance, visits) if _is_about_endless_runs(instance) else status

    def _after(
        self, instance: PropertyInstance, visits: Sequence[Visit], before: PropertyStatus | None
    ) -> PropertyStatus | None:
        """The status after the last step, if no earlier one has decided it."""
        try:
            if _is_about_endless_runs(instance):
                return self._liveness(instance, visits)
            return self._safety(instance, visits) or before
        except UserCodeError as error:
            return self._decided(instance, "error", str(error), visits)
        except SpecError as error:
            return PropertyStatus(instance=instance, state="error", says=str(error), at=visits[-1].number)

    def _safety(self, instance: PropertyInstance, visits: Sequence[Visit]) -> PropertyStatus | None:
        """Evaluate the claims about the last state, or about the step that led there."""
        step, wanted = visits[-1].step, instance.prop.kind == "reachable"
        if instance.prop.kind != "step":
            claims = self.memo.judge(instance, visits[-1].row).claims
        elif step is not None:
            info = step.instance.info if instance.prop.wants_step else None
            claims = self.memo.judge(instance, visits[-2].row, step.raw, info).claims
        else:
            return None
        for made, _ in claims:
            if made.holds is wanted:
                status = self._decided(instance, "reached" if wanted else "broken", made.says, visits)
                return evolve(status, blamed=tuple(map(text_of, made.about)))
        return PropertyStatus(instance=instance, state="not yet" if wanted else "holds") if claims else None

    def _liveness(self, instance: PropertyInstance, visits: Sequence[Visit]) -> PropertyStatus | None:
        """The broken status of liveness or deadlock, if stopping here, or repeating a loop, is a violation."""
        self.memo.judge(instance, visits[-1].row)  # it may raise an exception in any state
        if visits[-1].raised or (found := self._endless(instance, visits)) is None:
            return None
        endless = visits[-1:] if found.loop_from is None else visits[found.loop_from :]
        says, blamed = _claim_in(instance, (self.memo.judge(instance, each.row) for each in endless))
        found = evolve(found, says=says, waits=waits_in(visits, self.memo.compiled))
        at = visits[-1].number
        return PropertyStatus(instance=instance, state="broken", says=says, blamed=blamed, at=at, found=found)

    def _undecided(self, instance: PropertyInstance, visits: Sequence[Visit]) -> PropertyStatus | None:
        """The status of liveness or deadlock after steps that have not broken it."""
        now = self.memo.judge(instance, visits[-1].row)
        if instance.is_incidental or (now.response is None and not now.claims):  # the default rule can only refute
            return None
        judgements = (self.memo.judge(instance, each.row) for each in visits)
        if not all(made.holds for made, _ in now.claims) or (now.response is not None and is_pending(judgements)):
            says, blamed = _claim_in(instance, [now])
            return PropertyStatus(instance=instance, state="not yet", says=says, blamed=blamed)
        return PropertyStatus(instance=instance, state="holds" if instance.prop is NO_DEADLOCK else "true now")

    def _endless(self, instance: PropertyInstance, visits: Sequence[Visit]) -> Counterexample | None:
        """The execution as a counterexample that ends here, or that returns to an earlier visit of this state."""
        compiled, here = self.memo.compiled, visits[-1]
        # A fair step rules out an end here. That is seen much faster than by judging the whole run again.
        promised = (step.instance for step in here.steps.steps if step.row != here.row)
        must_go_on = not instance.prop.without_fairness and any(each.fairness and not each.fault for each in promised)
        for loop_from in self._loops(visits) if must_go_on else (None, *self._loops(visits)):
            stutters = loop_from is None and instance.prop is not NO_DEADLOCK
            path = path_of(visits)
            found = Counterexample(instance=instance, says="", path=path, loop_from=loop_from, stutters=stutters)
            with suppress(ReplayError):
                require_violation(compiled, found)
                return found if loop_from is None else evolve(found, starved=starved_by(compiled, found))
        return None

    def _loops(self, visits: Sequence[Visit]) -> list[int]:
        """The earlier visits of the last state. A cluster only has to recover after its last fault."""
        same = [at for at, each in enumerate(visits[:-1]) if each.row == visits[-1].row]
        if not (same and is_cluster(self.memo.compiled.system)):
            return same
        first = max((at for at, each in enumerate(visits) if each.step and each.step.instance.fault), default=0)
        return [at for at in same if at >= first]


def _is_about_endless_runs(instance: PropertyInstance) -> bool:
    return instance.prop.kind in LIVENESS or instance.prop is NO_DEADLOCK


def _claim_in(instance: PropertyInstance, judgements: Iterable[Judgement]) -> tuple[str, tuple[str, ...]]:
    """The text and the objects of the first false claim, or else a text for the property."""
    claims = [made for each in judgements for made, _ in each.claims]
    if false := next((made for made in claims if not made.holds), None):
        return false.says, tuple(map(text_of, false.about))
    return claims[0].says if claims else instance.prop.doc, ()
