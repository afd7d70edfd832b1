"""The evictions of the user's own steps: which pods a step has evicted, and which budget refuses one for ever."""

from collections.abc import Iterator, Mapping, Sequence
from itertools import islice

import attrs

from clusterproof.checker.results.trace import Change, TraceStep
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.data_classes import frozen
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.models.kubernetes.components.disruption_controller import wanted_status
from clusterproof.models.kubernetes.components.evictions import refusing_budgets
from clusterproof.models.kubernetes.components.own_evictions import Eviction, collecting_evictions
from clusterproof.models.kubernetes.explain.budget_refusals import why_no_eviction
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import BudgetId, PodId
from clusterproof.runtime.branches import ByLabel
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance
from clusterproof.runtime.schema import patch
from clusterproof.runtime.single_steps import evaluate_branches
from clusterproof.wording import series, some_of

MAX_PODS = 3


def _requests(compiled: Compiled, path: Path, at: int) -> list[Eviction]:
    """The evictions that a step has asked for. at: the row after the step."""
    step, label = path.steps[at - 1]
    if not step.is_own:
        return []
    with collecting_evictions() as asked:
        evaluate_branches(compiled, path.rows[at - 1], step, ByLabel(label))
    return [each for each in asked if ", ".join(each.choices) == label]


def evicted_pods(compiled: Compiled, path: Path, at: int) -> list[PodId]:
    """The pods that an own step has evicted, unless it has then deleted them by force. at: the row after the step."""
    return _evicted(compiled, _requests(compiled, path, at), path.rows[at])


def _evicted(compiled: Compiled, asked: Sequence[Eviction], after: str) -> list[PodId]:
    accepted = [each for each in asked if each.is_accepted]
    if not accepted:
        return []
    pods = compiled.schema.state(after).pods
    gone = (e.pod for e in accepted if (pods[e.pod].deleting if e.pod in pods else e.is_removed))
    return [*dict.fromkeys(gone)]


def with_evictions(step: TraceStep, compiled: Compiled, path: Path, at: int) -> TraceStep:
    """The step with a first line for each eviction and each refusal, which its changed fields do not show."""
    asked = _requests(compiled, path, at)
    texts = [f"evicts Pod/{p}" for p in _evicted(compiled, asked, path.rows[at])]
    refused = (each for each in asked if not each.is_accepted)
    texts += (f"may not evict Pod/{each.pod}, because of {_named(each.budgets)}" for each in refused)
    lines = (Change(object_name=text, path="", before="", after="") for text in dict.fromkeys(texts))
    return attrs.evolve(step, changes=(*lines, *step.changes))


def _named(budgets: Sequence[BudgetId]) -> str:
    return series(f"PodDisruptionBudget/{b}" for b in budgets)


@frozen(kw_only=True)
class LastingRefusal:
    """An own action asks to evict some pods, and the same budgets refuse that in every state of a run's end."""

    step: Instance
    pods: Sequence[PodId]
    budgets: tuple[BudgetId, ...]
    reason: str
    """Why the only budget refuses, as words that follow "the budget"; empty unless one reason always holds."""

    def sentence(self, who: str, names: Mapping[PodId, str]) -> str:
        """The refusal in words. names: what a picture calls the pods."""
        pods = some_of([names.get(p, f"Pod/{p}") for p in self.pods], MAX_PODS)
        start = f"In the end, {who} cannot evict {pods}, because {_named(self.budgets)}"
        if len(self.budgets) > 1:
            return f"{start} overlap. A pod with more than one PodDisruptionBudget cannot be evicted."
        return f"{start} refuses." + (f" The budget {self.reason}." if self.reason else "")


def lasting_refusals(compiled: Compiled, rows: Sequence[str]) -> Iterator[LastingRefusal]:
    """The refusals in the rows among which a run stays for ever. Of actions with the same one, the first is named."""
    own = [each for each in compiled.instances if each.is_own and not each.fault]
    states = [*map(compiled.schema.state, rows)] if own else []
    if not (states and isinstance(states[0], Cluster) and states[0].scope.budgets):
        return
    found: dict[tuple[BudgetId, ...], tuple[Instance, list[PodId]]] = {}
    for step in own:
        for p in _refused_pods(compiled, step, rows):
            answers = {refusing_budgets(c, p) if p in c.pods else () for c in states}
            if len(answers) == 1 and (budgets := answers.pop()):
                first, pods = found.setdefault(budgets, (step, []))
                if first.action is step.action and first.lane == step.lane and p not in pods:
                    pods.append(p)
    for budgets, (step, pods) in found.items():
        reasons = {_reason(c, budgets[0]) for c in states}
        yield LastingRefusal(step=step, pods=pods, budgets=budgets, reason=reasons.pop() if len(reasons) == 1 else "")
    if not found:
        yield from islice(filter(None, (_refusal_within(compiled, step, rows) for step in own)), 1)


def _refusal_within(compiled: Compiled, step: Instance, rows: Sequence[str]) -> LastingRefusal | None:
    """The refusal of an action that is possible in none of the rows, because it uses up a budget within its step."""
    answers = {_late_refusal(compiled, step, row) for row in rows}
    if len(answers) > 1 or (answer := answers.pop()) is None:
        return None
    reason = "allows fewer evictions than this step asks for, and a false require undoes the whole step"
    return LastingRefusal(step=step, pods=answer[:1], budgets=answer[1:], reason=reason)


def _late_refusal(compiled: Compiled, step: Instance, row: str) -> tuple[PodId, BudgetId] | None:
    """A pod that its budget would let go alone, if the action is possible only with a budget that allows more."""
    asked, is_possible = _attempt(compiled, step, row)
    c = compiled.schema.state(row)
    refused = (each for each in asked if not each.is_accepted and each.pod in c.pods)
    late = next((each for each in refused if not refusing_budgets(c, each.pod)), None)
    if late is None or is_possible:
        return None
    b = late.budgets[0]
    (slot,) = (each.number for each in compiled.schema.slots if each.path == f"budgets[{b}].disruptions_allowed")
    _, is_mended = _attempt(compiled, step, patch(row, ((slot, compiled.schema.encode(slot, len(c.pods))),)))
    return (late.pod, b) if is_mended else None


def _refused_pods(compiled: Compiled, step: Instance, rows: Sequence[str]) -> list[PodId]:
    """The pods whose eviction an action asks for in some of the rows, in vain."""
    asked = (each for row in rows for each in _attempt(compiled, step, row)[0])
    return [*dict.fromkeys(each.pod for each in asked if not each.is_accepted)]


def _attempt(compiled: Compiled, step: Instance, row: str) -> tuple[list[Eviction], bool]:
    """The evictions that an action asks for in a row, and whether it has an outcome there."""
    assert step.action is not None
    with collecting_evictions() as asked:
        try:
            evaluation = compiled.evaluator.run_action(step.action, step.arguments, row, str(step), step.budget_slot)
        except SpecError, UserCodeError:  # a random run need not have tried this action here
            return asked, False
    return asked, bool(evaluation.outcomes)


def _reason(c: Cluster, b: BudgetId) -> str:
    """Empty if the controller has not computed the status, whose numbers then explain nothing."""
    budget = c.budgets[b]
    if not budget.observed or wanted_status(c, b) is None:
        return ""
    return why_no_eviction(
        c.scope.budgets[b], healthy=budget.current_healthy, needed=budget.desired_healthy, expected=budget.expected_pods
    )
