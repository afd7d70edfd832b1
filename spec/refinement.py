"""Refinement: does one specification implement another one?

    checked = implements(system, light, as_light)

`as_light` is the refinement mapping: it maps each state of `system` to a state of the abstract system `light`. Every
step must then be a step of `light` or a stuttering step, and the fairness conditions of `light` must hold.

Source: Abadi and Lamport, "The existence of refinement mappings".
"""

from __future__ import annotations

import copy
from collections.abc import Callable, Iterator
from typing import Any, TypeVar

import attrs
from attrs import field

from clusterproof.claims import Claims, Property, claim
from clusterproof.components import unbounded
from clusterproof.data_classes import define
from clusterproof.errors import SpecError, impure
from clusterproof.fairness import Fairness, FairnessGroup
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.external_inputs import calls_user_code, external_inputs_of, function_behind
from clusterproof.runtime.instances import Instance
from clusterproof.system import System

S = TypeVar("S")
A = TypeVar("A")


def implements(system: System[S], abstract: System[A], seen_as: Callable[[S], A]) -> System[S]:
    """Return `system` with additional properties that hold if it refines `abstract`.

    One property says that every step is a step of the abstract system or leaves its state unchanged. Each fairness
    condition of the abstract system becomes another property.

    Args:
        system: the implementation.
        abstract: the specification. It has no timers, serial numbers, limited budgets or constraint.
        seen_as: the refinement mapping, from a state of `system` to a state of `abstract`.

    Raises:
        SpecError: if an initial state maps to no initial state of `abstract`, or if `abstract` has one of these
        features.
    """
    name = abstract.name or type(abstract.initial_states[0]).__name__.lower()
    if (mapping := function_behind(seen_as)) and (call := external_inputs_of(mapping).nondeterministic):
        raise impure(mapping.__name__, f"calls {call}")
    behaviour = _Behaviour(abstract, seen_as, name)
    for state in system.initial_states:
        start = behaviour.row_of(state)
        if start not in behaviour.compiled.initial_rows():
            message = f"{name}: the first state is seen as {behaviour.text(start)}, which is no first state of it.\n"
            raise SpecError(
                message + f"  change {getattr(seen_as, '__name__', 'the mapping')}, or where one of them starts"
            )
    return attrs.evolve(system, properties=[*system.properties, *behaviour.properties()])


@define(eq=False)
class _Behaviour:
    """Computes the steps of an abstract system from the images of concrete states."""

    abstract: System[Any]
    seen_as: Callable[[Any], Any]
    name: str
    compiled: Compiled = field(init=False)
    _after: dict[str, dict[str, frozenset[int]]] = field(init=False, factory=dict)

    def __attrs_post_init__(self) -> None:
        if self.abstract.has_processes:
            message = f"{self.name}: an abstract system has no processes, because a mapping cannot give their labels.\n"
            raise SpecError(message + "  write its steps as actions")
        limited = any(times is not unbounded and times != 0 for times in self.abstract.budgets.values())
        self.compiled = Compiled(self.abstract)
        roles = {slot.role for slot in self.compiled.schema.slots}
        if limited or self.abstract.constraint is not None or not roles <= {"value", "presence", "member"}:
            message = f"{self.name}: an abstract system has no timers, serial numbers, limited budgets or constraint.\n"
            raise SpecError(message + "  write budgets={fault: unbounded}, and leave out the others")

    def row_of(self, state: Any) -> str:
        """The abstract state of a state, as a row."""
        return self.compiled.schema.row(copy.deepcopy(self.seen_as(state)))

    def text(self, row: str) -> str:
        """An abstract state, for messages."""
        return str(self.compiled.schema.state(row))

    def after(self, row: str) -> dict[str, frozenset[int]]:
        """The abstract successors of a row, each with the numbers of the instances and groups that lead there."""
        if row not in self._after:
            found: dict[str, frozenset[int]] = {}
            steps = self.compiled.steps(row)
            if steps.exhausted:  # which steps are possible is unknown then
                pools = ", ".join(steps.exhausted)
                raise SpecError(f"{self.name}: the pool {pools} ran out of ids.\n  make it larger")
            for step in steps.steps:
                found[step.row] = found.get(step.row, frozenset()) | {*self.compiled.fairness_labels(step.instance)}
            self._after[row] = found
        return self._after[row]

    # ---------------------------------------------------------------- properties
    def properties(self) -> Iterator[Property[Any]]:
        """Yield one property about all steps, and one for each fairness condition of the abstract system."""

        @calls_user_code
        def steps(before: Any, after: Any) -> Claims:
            here, there = self.row_of(before), self.row_of(after)
            fits = here == there or there in self.after(here)
            both = () if fits else (f"{self.name} before: {self.text(here)}", f"{self.name} after: {self.text(there)}")
            yield claim(fits, f"every step is one of {self.name}, or changes nothing there", *both)

        steps.__doc__ = f"Every step is one of {self.name}, or changes nothing there."
        yield Property(kind="step", function=steps, called=f"implements-{self.name}")
        for promised in self.compiled.promised:
            if promised.fairness is not None and promised is not self.compiled.clock:
                yield self._promise(promised, promised.fairness)

    def _promise(self, promised: Instance | FairnessGroup, fairness: Fairness) -> Property[Any]:
        @calls_user_code
        def idle(state: Any) -> Claims:
            here = self.row_of(state)
            possible = any(promised.number in kept for kept in self.after(here).values())
            seen = (f"{self.name}: {self.text(here)}",) if possible else ()
            yield claim(not possible, f"{promised} happens when it is possible in {self.name}", *seen)

        @calls_user_code
        def taken(before: Any, after: Any) -> Claims:
            kept = self.after(self.row_of(before)).get(self.row_of(after), frozenset())
            yield claim(promised.number in kept, f"{promised} happens")

        idle.__doc__ = f"{promised} happens, as {self.name} promises."
        kept_by: Property[Any] = Property(kind="step", function=taken)
        name = f"{self.name}-keeps-{promised}"
        return Property(kind="promise", function=idle, called=name, kept_by=kept_by, strong=fairness is Fairness.STRONG)
