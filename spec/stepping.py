"""Takes the steps of a system one after the other, by the checker's own rules for timers, urgency and budgets."""

from collections.abc import Iterable, Iterator
from functools import cached_property
from typing import Any

from attrs import asdict, evolve, field

from clusterproof.claims import StepInfo
from clusterproof.components import Action, unbounded
from clusterproof.data_classes import frozen
from clusterproof.errors import SpecError
from clusterproof.refusals import Refusal, refusals_of
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, PropertyInstance
from clusterproof.runtime.machine_states import State, ValueTables
from clusterproof.runtime.outcomes import ActionOutcome
from clusterproof.system import BrokenClaim, System

__all__ = ["BrokenClaim", "Call", "Machine", "Refusal", "State", "Step"]


@frozen(eq=False)
class Call:
    """An action with its arguments, as `Machine.calls` and `Machine.call` return it. The clock's call has no action."""

    instance: Instance = field(repr=False)
    args: dict[str, Any]
    """The arguments, by the names of the parameters."""

    @property
    def action(self) -> Action[Any] | None:
        """The action; None for the clock."""
        return self.instance.action

    @property
    def name(self) -> str:
        """The name of the action, without its component."""
        return self.instance.name

    def __str__(self) -> str:
        return str(self.instance)

    def __repr__(self) -> str:
        return f"<call {self}>"


@frozen(kw_only=True, eq=False)
class Step[S]:
    """One outcome of a call, or a jump of the clock, as `Machine.steps` and `Machine.take` return it.

    It has `action`, `args`, `choices` and `result`, and the states `before` and `after`.
    """

    call: Call
    before: State[S] = field(repr=False)
    after: State[S]
    raw: State[S] = field(repr=False)
    """`after`, before its serial numbers are renumbered."""
    label: str = ""
    """The choices and the result, as traces show them."""
    result: Any = None
    """The return value of the action."""
    marks: tuple[str, ...] = ()
    """The marks that `cover` recorded."""
    seconds: int = 0
    """The length of the clock's jump; 0 for an action."""

    @property
    def action(self) -> Action[Any] | None:
        """The action; None for the clock."""
        return self.call.action

    @property
    def args(self) -> dict[str, Any]:
        """The arguments, by the names of the parameters."""
        return self.call.args

    @property
    def choices(self) -> str:
        """The choices without the result, e.g. "node=n1"."""
        if self.action is None or not self.action.has_result:
            return self.label
        chosen, _, number = self.label.rpartition(f"result={self.result}")
        return chosen.removesuffix(", ") + number

    def __str__(self) -> str:
        return f"{self.call} -> {self.label}" if self.label else str(self.call)


class Machine[S]:
    """Takes the steps of a system one at a time, by the rules of a check. Use it from one thread at a time.

        machine = Machine(system)
        for step in machine.steps(machine.initial[0]):
            print(step, step.after.value)

    `initial` has the first states. A state can be hashed, and its `value` is an object of your state class.

    Nothing happens unless you take its step. In a cluster, `user.scale` only starts kubectl, and the further step
    `kubectl.update_scale` writes. To let a state settle, take the `awaited` calls, and `wait` while there is none.

    Args:
        system: the system.
        constraint: False ignores the system's constraint, for runs that are longer than checked ones.
        budgets: False makes every budget unbounded, except for 0.
    """

    def __init__(self, system: System[S], *, constraint: bool = True, budgets: bool = True) -> None:
        self._constraint = system.constraint
        if not constraint:
            system = evolve(system, constraint=None)
        if not budgets:
            # A copy of a cluster refuses larger budgets for the sake of its proofs, but a machine proves nothing.
            lifted = {action: limit and unbounded for action, limit in system.budgets.items()}
            system = System(**{**asdict(system, recurse=False), "budgets": lifted})
        self.system = system
        self._tables = ValueTables(system)
        self._calls = tuple(_call_of(instance) for instance in self._compiled.instances)
        self.clock = Call(self._compiled.clock, {})
        """The call that lets time pass."""
        self.initial: tuple[State[S], ...] = tuple(State(self._tables, row) for row in self._compiled.initial_rows())
        """The initial states."""

    def calls(self) -> tuple[Call, ...]:
        """Return all actions with all their arguments, whether they are possible or not."""
        return self._calls

    def call(self, action: Action[Any] | str, /, **args: Any) -> Call:
        """Return the call of an action with these arguments. Raises SpecError unless there is exactly one.

        The action may also be given as "name" or "component.name".
        """
        named = [each for each in self._calls if action in (each.action, each.name, str(each.action))]
        found = [each for each in named if each.args == args]
        if len(found) != 1:
            known = ", ".join(dict.fromkeys(map(str, named or (each.action for each in self._calls))))
            raise SpecError(f"{action} with {args} is {'ambiguous' if found else 'unknown'}.\n  there are: {known}")
        return found[0]

    def steps(self, state: State[S]) -> list[Step[S]]:
        """Return every possible step, including those that change nothing, and the clock's jump to the next timer."""
        row = self._tables.begin(state)
        if self._compiled.is_beyond(row):
            return []
        changing = self._compiled.steps(row).steps
        in_turn = {each.instance.number for each in changing}
        found = [step for call in self._calls for step in self._outcomes(state, call)]
        found = [step for step in found if step.call.instance.number in in_turn or step.raw is state]
        if self.clock.instance.number in in_turn:
            found.append(self._jump(state, changing[-1].label, changing[-1].row))
        return found

    def take(self, state: State[S], call: Call) -> list[Step[S]]:
        """Return the steps of one call, one for each outcome; none if the call is not possible."""
        if call is self.clock or call.instance.last:  # these depend on what else is possible
            return [step for step in self.steps(state) if step.call is call]
        row = self._tables.begin(state)
        return [] if self._compiled.is_beyond(row) else list(self._outcomes(state, call))

    def wait(self, state: State[S], seconds: int) -> Step[S] | None:
        """Return the step that lets time pass; None if an urgent step must happen first, or beyond the constraint.

        The clock stops early when a timer or a deadline is due: `seconds` of the step says how much time has passed.
        """
        if seconds < 1 or seconds != int(seconds):
            raise SpecError(f"wait({seconds!r}): write whole seconds, 1 or more")
        if self.awaited(state) or self._compiled.is_beyond(row := state.row):
            return None
        later = self._compiled.advance_clock(row, seconds) if self.system.is_timed else None
        return self._jump(state, *(later or (f"+{seconds}s", row)))

    def awaited(self, state: State[S]) -> list[Call]:
        """Return the calls that the clock waits for: possible ones that are urgent, or whose deadline has come."""
        row, compiled = self._tables.begin(state), self._compiled
        urgent = (i for i in compiled.instances if i.urgent or compiled.is_overdue(row, i))
        awaited = (i for i in urgent if compiled.holds_up_clock(row, i, compiled.evaluate(row, i)))
        return [self._calls[each.number] for each in awaited] if self.system.is_timed else []

    def why_not(self, state: State[S], call: Call) -> list[Refusal]:
        """Return the reasons why a call is not possible, such as a false `require`; empty if it is possible."""
        if self.take(state, call):
            return []
        row, compiled = state.row, self._compiled
        if compiled.is_beyond(row):
            return [Refusal(cause="constraint", says="the state is beyond the constraint")]
        if call.action is None or any(self._outcomes(state, call)):
            first = ", ".join(str(each) for each in self.awaited(state) if each is not call)
            return [Refusal(cause="last", says=f"{first} must happen first" if first else "no timer is running")]
        down = Refusal(cause="component", says=f"{call.instance.lane} does not run")
        return refusals_of(compiled, row, call.instance) or [down]

    def is_bounded(self, state: State[S], call: Call) -> bool:
        """Whether a spent budget or an exhausted pool removes outcomes of a call that a real system would have."""
        row, instance = self._tables.begin(state), call.instance
        if instance.budget_slot >= 0 and self._compiled.schema.value_at(row, instance.budget_slot) == 0:
            return True
        return call.action is not None and bool(self._compiled.evaluate(row, instance).exhausted)

    def is_beyond(self, state: State[S]) -> bool:
        """Whether a state violates the system's constraint, even if this machine ignores it."""
        row = self._tables.begin(state)
        return not all(self._compiled.judge(instance, row).holds for instance in self._constraint_instances)

    @cached_property
    def _constraint_instances(self) -> list[PropertyInstance]:
        return [] if self._constraint is None else self._compiled.property_instances(self._constraint)

    def broken(self, state: State[S]) -> list[BrokenClaim]:
        """Return the claims of `@always` properties that are false in a state."""
        row = self._tables.begin(state)
        return [claim for instance in self._safety_instances["always"] for claim in self._false(instance, row)]

    def broken_by(self, step: Step[S]) -> list[BrokenClaim]:
        """Return the false claims of `@step` properties, and those of `@always` properties after the step."""
        found: list[BrokenClaim] = []
        if self._safety_instances["step"] and step.raw != step.before:  # as in a check, where this is no step
            before, after = self._tables.begin(step.before), step.raw.row
            for instance in self._safety_instances["step"]:
                found += self._false(
                    instance, before, after, step.call.instance.info if instance.prop.wants_step else None
                )
        return found + self.broken(step.after)

    @cached_property
    def _safety_instances(self) -> dict[str, list[PropertyInstance]]:
        applying = [each for each in self.system.properties if self.system.is_timed or not each.timed_only]
        return {
            kind: [one for prop in applying if prop.kind == kind for one in self._compiled.property_instances(prop)]
            for kind in ("always", "step")
        }

    def _false(
        self, instance: PropertyInstance, row: str, after: str | None = None, info: StepInfo | None = None
    ) -> Iterable[BrokenClaim]:
        if self._compiled.judge(instance, row, after, info).holds:
            return ()
        claims = (made for made, _ in self._compiled.explained(instance, row, after, info).claims if not made.holds)
        name = instance.prop.name
        return [BrokenClaim(property_name=name, says=c.says, about=(*instance.arguments, *c.about)) for c in claims]

    @property
    def _compiled(self) -> Compiled:
        return self._tables.compiled

    def _outcomes(self, state: State[S], call: Call) -> Iterator[Step[S]]:
        instance = self._compiled.instances[call.instance.number]
        for outcome in self._compiled.evaluate(state.row, instance).outcomes:
            yield self._step(state, call, instance, outcome)

    def _step(self, state: State[S], call: Call, instance: Instance, outcome: ActionOutcome) -> Step[S]:
        made = self._compiled.step(state.row, instance, outcome)
        after = state if made is None else State(self._tables, made.row)
        raw = after if made is None or made.raw == made.row else State(self._tables, made.raw)
        label, result = outcome.label, outcome.result
        return Step(call=call, before=state, after=after, raw=raw, label=label, result=result, marks=outcome.marks)

    def _jump(self, state: State[S], label: str, row: str) -> Step[S]:
        after: State[S] = State(self._tables, row)
        return Step(call=self.clock, before=state, after=after, raw=after, label=label, seconds=int(label[1:-1]))


def _call_of(instance: Instance) -> Call:
    names = instance.action.parameters if instance.action else {}
    return Call(instance, dict(zip(names, instance.arguments, strict=True)))
