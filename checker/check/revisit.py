"""Calls the functions of a system again in the states of an earlier search, as long as each is of interest."""

from collections.abc import Callable, Iterable, Sequence
from types import FunctionType
from typing import Any

from attrs import field

from clusterproof.checker.interrupts import deferred_interrupts
from clusterproof.checker.search.shared.memo import Memo, remember
from clusterproof.checker.search.shared.monitor import NO_DEADLOCK
from clusterproof.data_classes import define
from clusterproof.runtime.built_in import is_built_in
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance
from clusterproof.runtime.user_code import user_functions


@define(eq=False)
class Revisit:
    """The actions and properties that may still reach a function of interest."""

    compiled: Compiled
    properties: Sequence[PropertyInstance]
    is_open: Callable[[FunctionType], bool]
    """Whether the calls of a user's function are of interest. Once it is false, it stays so."""
    max_calls: int
    _memo: Memo = field(init=False)
    _open: list[FunctionType] = field(init=False)
    _reached: dict[object, frozenset[FunctionType]] = field(init=False, factory=dict)
    """For the function of each action, component and property: the user's functions that it may call."""

    def __attrs_post_init__(self) -> None:
        self._memo = remember(self.compiled)
        self.compiled.judge_with = self._memo.judge
        self.properties = [each for each in self.properties if each.prop is not NO_DEADLOCK]
        self._open = user_functions(self.compiled.system.functions)
        methods = [each for each in self._open if "." in each.__qualname__.rpartition("<locals>.")[2]]
        for root in self.compiled.system.functions:  # a method may come with any value of the state
            self._reached[root] = frozenset(self._open if is_built_in(root) else user_functions([root, *methods]))

    def visit(self, rows: Iterable[str]) -> bool:
        """Call the functions in some states. Return False if a limit or Ctrl-C has left out a call of interest."""
        calls, roots = -1, set[object]()
        with deferred_interrupts() as interrupted:
            for row in rows:
                if calls < self._memo.calls:
                    calls, self._open = self._memo.calls, [*filter(self.is_open, self._open)]
                    roots = {root for root, reached in self._reached.items() if not reached.isdisjoint(self._open)}
                if not roots:
                    break
                if interrupted or calls >= self.max_calls:
                    return False
                self._call(row, roots)
        return True

    def _call(self, row: str, roots: set[Any]) -> None:
        """Make those calls of a search in one state that begin with one of these functions."""
        compiled, memo = self.compiled, self._memo
        wanted = [each for each in self.properties if each.prop.function in roots]
        of_steps = [each for each in wanted if each.prop.kind == "step"]
        for instance in (each for each in wanted if each.prop.kind != "step"):
            memo.judge(instance, row)
        if of_steps:
            for step in compiled.steps(row).steps:
                for instance in of_steps:
                    memo.judge(instance, row, step.raw, step.instance.info if instance.prop.wants_step else None)
        elif not compiled.is_beyond(row):
            for each in compiled.instances:
                if each.action and (each.action.function in roots or each.action.component.runs_when in roots):
                    memo.evaluate(row, each)
