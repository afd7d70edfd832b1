"""Detects functions that depend on more than the state: it calls each twice, and compares results in equal states.

Every engine that caches calls relies on purity: equal values of the reads must give the same reads and result.
"""

from collections.abc import Callable
from typing import Any

from attrs import Factory

from clusterproof.checker.search.shared.monitor import JudgeFunction
from clusterproof.checker.search.shared.options import Options
from clusterproof.claims import StepInfo
from clusterproof.data_classes import define
from clusterproof.errors import impure
from clusterproof.runtime.evaluation import Evaluation, Judgement
from clusterproof.runtime.instances import Instance, PropertyInstance
from clusterproof.runtime.radix_trees import Trees

EvaluateFunction = Callable[[str, Instance], Evaluation]


def functions_of(
    options: Options, evaluate: EvaluateFunction, judge: JudgeFunction
) -> tuple[EvaluateFunction, JudgeFunction]:
    """Return the functions; with `options.calls_twice`, wrapped so that they raise ImpureError if they are impure."""
    if not options.calls_twice:
        return evaluate, judge
    checked = CheckedFunctions(evaluate, judge)
    return checked.evaluate, checked.judge


@define(eq=False)
class CheckedFunctions:
    """Calls functions twice each time, and compares the results with a decision tree of earlier ones."""

    evaluate_once: EvaluateFunction
    judge_once: JudgeFunction
    _trees: Trees = Factory(Trees)

    def evaluate(self, row: str, instance: Instance) -> Evaluation:
        """Evaluate an instance on a row. Raises ImpureError if it gave another result in an equal state."""
        first, second = self.evaluate_once(row, instance), self.evaluate_once(row, instance)
        self._compare(instance, str(instance), row, first, second)
        return first

    def judge(self, instance: PropertyInstance, row: str, after: str = "", step: StepInfo | None = None) -> Judgement:
        """Evaluate a property. Raises ImpureError if it gave another result in an equal state."""
        first, second = (self.judge_once(instance, row, after or None, step) for _ in range(2))
        self._compare((instance, step), instance.prop.name, row + after, first, second)
        return first

    def _compare(self, key: object, name: str, row: str, first: Any, second: Any) -> None:
        if first != second:
            raise impure(name)
        self._trees.add(key, first.reads, row, first, name)
