"""A system as Hypothesis' RuleBasedStateMachine, with one rule per action and a check after every step.

    Shop = to_state_machine(shop.system)
    TestShop = Shop.TestCase
    TestShop.settings = settings(TestShop.settings, max_examples=500)

A failure prints the steps as lines of Python. `explore` is much faster for long searches; use this class if you need
Hypothesis' own settings, profiles, database and reports.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any, ClassVar

import attrs
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, invariant, precondition, rule

from clusterproof.checker.check.selection import instances_of, out_of_scope, selected
from clusterproof.checker.render.text import trace_text
from clusterproof.checker.search.replay.building import build_trace
from clusterproof.checker.search.replay.replay import ReplayError, step_text, steps_written
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.shared.memo import Memo, remember
from clusterproof.checker.search.shared.monitor import NO_DEADLOCK, NO_DEADLOCK_CLAIM
from clusterproof.checker.search.walks.context import MAX_RUNS_IN_WALKS
from clusterproof.checker.testing.failures import WIDTH, PropertyFailed
from clusterproof.errors import SpecError
from clusterproof.runtime.branches import ByIndices
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance, Step, Steps
from clusterproof.runtime.ranges import simplest_index, size_of
from clusterproof.runtime.single_steps import evaluate_branches, steps_labelled
from clusterproof.system import System

CHECKED = ("always", "step")
"""The kinds of properties that a finite run can break."""


def to_state_machine(system: System[Any]) -> type[SystemStateMachine]:
    """Return a subclass of Hypothesis' RuleBasedStateMachine that takes random steps of a system.

        TestShop = to_state_machine(system).TestCase

    Its rules are called `component_action`, take the text of a step as in traces, and choose only possible steps. It
    checks `@always` and `@step` properties and deadlocks; its attribute `not_checked` names the other properties.
    On a cluster it misses most of what `explore` finds.

    Extend its settings, which keep Hypothesis from complaining about runs without a possible action:

        TestShop.settings = settings(TestShop.settings, max_examples=20)

    Raises:
        SpecError: if the system has nothing that can be checked in this way.
    """
    compiled = Compiled(system, max_runs=MAX_RUNS_IN_WALKS)
    memo = remember(compiled)
    property_instances = [
        a for a in instances_of(compiled, selected(system, None)) if out_of_scope(compiled, a) is None
    ]
    by_kind = {
        kind: [a for a in property_instances if a.prop.kind == kind and a.prop is not NO_DEADLOCK] for kind in CHECKED
    }
    not_checked = dict.fromkeys(a.prop.name for a in property_instances if a.prop.kind not in CHECKED)
    if not any(by_kind.values()) and system.deadlock != "forbidden":
        raise SpecError(f"no property of kind always or step: {', '.join(not_checked) or 'none at all'}.\n  use check")
    name = _class_name(system.name)
    rows = compiled.initial_rows()
    members: dict[str, Any] = {
        "__doc__": f"The steps of {system.name or 'a system'}, taken at random.",
        "compiled": compiled,
        "memo": memo,
        "starts": rows,
        "state_properties": by_kind["always"],
        "step_properties": by_kind["step"],
        "not_checked": tuple(not_checked),
        **_rules(compiled),
    }
    if len(rows) > 1:
        members["start_in"] = initialize(number=st.sampled_from(range(len(rows))))(start_in)
    return type(name, (SystemStateMachine,), members)


class SystemStateMachine(RuleBasedStateMachine):
    """The base of the generated classes: it keeps the steps so far, and checks the properties."""

    compiled: ClassVar[Compiled]
    memo: ClassVar[Memo]
    starts: ClassVar[list[str]]
    state_properties: ClassVar[list[PropertyInstance]]
    step_properties: ClassVar[list[PropertyInstance]]
    not_checked: ClassVar[tuple[str, ...]]
    """The names of the properties that no finite run can break."""

    def __init__(self) -> None:
        super().__init__()
        self.path = Path(steps=(), rows=(self.starts[0],))
        self._cached: tuple[str, Steps] | None = None

    @property
    def row(self) -> str:
        """The current state, as a row."""
        return self.path.rows[-1]

    def _steps(self) -> Steps:
        if self._cached is None or self._cached[0] != self.row:
            self._cached = self.row, self.compiled.steps(self.row)
        return self._cached[1]

    def possible(self, key: tuple[str, str] | None = None) -> list[Step]:
        """The steps that are possible now, of one action (component, name) or of all; a sample for a wide range."""
        steps = self._steps().steps
        return steps if key is None else [step for step in steps if _key(step) == key]

    def take(self, text: str) -> None:
        """Take the named step. Raises ReplayError if it is not possible, PropertyFailed if it breaks a property."""
        __tracebackhide__ = True
        (step_name,) = steps_written(self.compiled, [text])
        taken = next(iter(steps_labelled(self.compiled, self.row, *step_name)), None)
        if taken is None:
            raise ReplayError(f"{text} is not enabled")
        before = self.row
        self.path = self.path.then((taken.instance, taken.label), taken.row)
        for instance in self.step_properties:
            info = taken.instance.info if instance.prop.wants_step else None
            self._require_claims(instance, self.memo.judge(instance, before, taken.raw, info).claims)

    @invariant()
    def properties_hold(self) -> None:
        """Check every property about states."""
        __tracebackhide__ = True
        for instance in self.state_properties:
            self._require_claims(instance, self.memo.judge(instance, self.row).claims)

    @invariant()
    def is_no_deadlock(self) -> None:
        """Check that more than faults can happen, if deadlocks are forbidden."""
        __tracebackhide__ = True
        if self.compiled.system.deadlock == "forbidden" and self.compiled.is_deadlock(self.row, self._steps()):
            self._fail(PropertyInstance(prop=NO_DEADLOCK), NO_DEADLOCK_CLAIM)

    @precondition(lambda self: not self.possible())
    @rule()
    def nothing_happens(self) -> None:
        """Without a possible step, the state lasts forever."""

    def _require_claims(self, instance: PropertyInstance, claims: Any) -> None:
        __tracebackhide__ = True
        broken = next((made for made, _ in claims if not made.holds), None)
        if broken is not None:
            self._fail(instance, broken.says)

    def _fail(self, instance: PropertyInstance, says: str) -> None:
        __tracebackhide__ = True
        trace = build_trace(self.compiled, Counterexample(instance=instance, says=says, path=self.path))
        trace = attrs.evolve(trace, shortest=False)
        name = type(self).__name__
        line = f"{name} = to_state_machine(system), then the lines that begin with `state`"
        raise PropertyFailed("\n" + trace_text(trace, line, WIDTH))


def start_in(self: SystemStateMachine, number: int) -> None:
    """Choose the initial state."""
    self.path = Path(steps=(), rows=(self.starts[number],))


# ---------------------------------------------------------------- rules


def _rules(compiled: Compiled) -> dict[str, Any]:
    """A rule for each action, and one for the clock if there is one."""
    instances = [*compiled.instances, *([compiled.clock] if compiled.evaluator.timed else [])]
    rules: dict[str, Any] = {}
    for key in dict.fromkeys((instance.component, instance.name) for instance in instances):
        name = _identifier("_".join(key))
        while name in rules or hasattr(SystemStateMachine, name) or name == "start_in":
            name += "_"
        rules[name] = _rule(key, name)
    return rules


def _rule(key: tuple[str, str], name: str) -> Any:
    def take(self: SystemStateMachine, step: str) -> None:
        __tracebackhide__ = True
        self.take(step)

    take.__name__, take.__qualname__ = name, name
    drawn: Callable[[SystemStateMachine], st.SearchStrategy[str]] = lambda machine: _step_texts(machine, key)  # noqa: E731
    return precondition(lambda self: bool(self.possible(key)))(rule(step=st.runner().flatmap(drawn))(take))


@st.composite
def _step_texts(draw: st.DrawFn, machine: SystemStateMachine, key: tuple[str, str]) -> str:
    """A possible step of an action. If the steps are a sample, Hypothesis draws other numbers for one of them."""
    compiled, row = machine.compiled, machine.row
    step = draw(st.sampled_from(machine.possible(key)))
    instance, label = step.instance, step.label
    if instance is not compiled.clock and machine.memo.evaluate(row, instance).is_partial:
        indices = [each.option if each.numbers is None else draw(_indices(each.numbers)) for each in step.choices]
        for outcome in evaluate_branches(compiled, row, instance, ByIndices(indices)).outcomes:
            if steps_labelled(compiled, row, instance, outcome.label):
                label = outcome.label
    return step_text(instance, label)


def _indices(numbers: range) -> st.SearchStrategy[int]:
    """The indices of a range, which shrink towards its simplest number."""
    simplest = simplest_index(numbers)
    return st.integers(-simplest, size_of(numbers) - 1 - simplest).map(lambda distance: simplest + distance)


def _key(step: Step) -> tuple[str, str]:
    return step.instance.component, step.instance.name


def _identifier(text: str) -> str:
    name = re.sub(r"\W", "_", text)
    return name if name.isidentifier() else f"_{name}"


def _class_name(system_name: str) -> str:
    words = re.findall(r"[A-Za-z0-9]+", system_name)
    return _identifier("".join(word[0].upper() + word[1:] for word in words) + "StateMachine")
