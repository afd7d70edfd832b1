"""The test oracle. It tracks all states that explain the answers so far, so the code may be nondeterministic."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Any, NamedTuple

from attrs import field

from clusterproof.checker.conformance.comparison import Comparison, FreshIds, IdPair, real_id, without_id, without_none
from clusterproof.checker.conformance.driver import DriverError
from clusterproof.checker.conformance.moves import Move
from clusterproof.checker.conformance.session import CallResult
from clusterproof.components import Action
from clusterproof.data_classes import define, frozen
from clusterproof.stepping import Call, Machine, State, Step

MAX_STATES = 2_000
"""The limit on states that are possible at once. With more, the answers of the code reveal too little."""


class Explanation(NamedTuple):
    """A state that the code may be in, with the mapping between its ids and those of the code."""

    state: State[Any]
    ids: frozenset[IdPair] = frozenset()


Explanations = tuple[Explanation, ...]


@frozen
class OracleResult:
    """The result of checking an answer or an observation."""

    after: Explanations
    """The explanations that remain; empty if the specification does not allow it."""
    steps: tuple[Step[Any], ...] = ()
    """The steps that match the answer."""
    differences: tuple[str, ...] = ()


@define(eq=False, kw_only=True)
class Oracle:
    """The specification's side of a test. `conforms` explains the settings."""

    machine: Machine[Any]
    hidden: Sequence[Call]
    may_refuse: frozenset[Action[Any]]
    preconditions: frozenset[Action[Any]]
    fresh_ids: FreshIds
    can_refuse: bool
    """Whether the driver recognises refusals."""
    bounded: dict[Call, None] = field(init=False, factory=dict)
    """The hidden calls that a budget or a full pool has blocked."""
    urgent: dict[str, None] = field(init=False, factory=dict)
    """The actions of the driver that have kept time from passing."""

    def initial(self) -> Explanations:
        """The explanations before the first call."""
        return self._with_hidden(map(Explanation, self.machine.initial))

    # ---------------------------------------------------------------- which calls are made
    def can_check(self, now: Explanations, move: Move) -> bool:
        """Whether the specification says how the code must answer."""
        call = move.call
        if call is None:
            return not move.seconds or bool(self._later(now, move.seconds))
        return all(self.is_specified(each.state, call) for each in now) and self.arguments(now, move) is not None

    def is_specified(self, state: State[Any], call: Call) -> bool:
        """Whether a call is possible in a state or must be refused there, and no bound of the check interferes."""
        must_refuse = self.can_refuse and not call.instance.fault and call.action not in self.preconditions
        return not self.machine.is_bounded(state, call) and (must_refuse or bool(self.machine.take(state, call)))

    def states_after(self, state: State[Any], call: Call) -> list[State[Any]]:
        """The states that may follow a call, whatever its answer."""
        found = [step.after for step in self.machine.take(state, call)]
        found += [state] if not found or call.action in self.may_refuse else []
        return [each.state for each in self._with_hidden(map(Explanation, found))]

    def may_accept(self, now: Explanations, move: Move) -> bool:
        """Whether the code may accept a call."""
        return move.call is None or any(self.machine.take(each.state, move.call) for each in now)

    def arguments(self, now: Explanations, move: Move) -> list[Any] | None:
        """The arguments for the driver; None if one is an id that the code has not returned yet."""
        if move.call is None or move.call.action is None:
            return [move.seconds] if move.seconds else []
        arguments = list(move.call.args.values())
        for number, kind in enumerate(map(without_none, move.call.action.parameters.values())):
            if kind in self.fresh_ids and arguments[number] is not None:
                real = {real_id(each.ids, kind, arguments[number]) for each in now}
                if len(real) > 1 or None in real:
                    return None
                arguments[number] = real.pop()
        return arguments

    def seconds_to_timer(self, now: Explanations) -> int:
        """The time until the next timer may be due; 0 if none is running."""
        jumps = (step.seconds for each in now for step in self.machine.take(each.state, self.machine.clock))
        return min(jumps, default=0)

    # ---------------------------------------------------------------- what answers mean
    def check_answer(self, now: Explanations, move: Move, answer: CallResult) -> OracleResult:
        """Check an answer against the explanations before the call."""
        call = move.call
        if answer.kind not in ("returned", "refused"):
            return OracleResult(())
        if call is None or call.action is None:
            if isinstance(answer.value, BaseException):  # only the results of these methods do not count
                return OracleResult(())
            return OracleResult(self._later(now, move.seconds) if move.seconds else now)
        if answer.kind == "refused":
            free = call.action in self.may_refuse
            return OracleResult(
                self._with_hidden(each for each in now if free or not self.machine.take(each.state, call))
            )
        fitting: list[tuple[Explanation, Step[Any]]] = []
        differences: list[str] = []
        for each in now:
            for step in self.machine.take(each.state, call):
                comparison = Comparison(self.fresh_ids, self._ids_after(step, each.ids))
                hint = call.action.result_type
                found = [*comparison.differences(step.result, answer.value, hint, "the result")] if hint else []
                differences += found[:1]
                if not found:
                    fitting.append((Explanation(step.after, comparison.pairs), step))
        after = self._with_hidden(explanation for explanation, _ in fitting)
        return OracleResult(after, tuple(step for _, step in fitting), tuple(dict.fromkeys(differences)))

    def check_state(self, now: Explanations, fields: Any) -> OracleResult:
        """The explanations that have the fields which the driver has observed."""
        if not isinstance(fields, (dict, type(self.machine.system.initial_states[0]))):
            raise DriverError(f"observe() returned {fields!r}.\n  return a dict with some fields of the state")
        fitting, differences = [], []
        for each in now:
            comparison = Comparison(self.fresh_ids, each.ids, partial=True)
            if found := "; ".join(comparison.differences(each.state.value, fields, Any, "")):
                differences.append(found)
            else:
                fitting.append(Explanation(each.state, comparison.pairs))
        return OracleResult(self._with_hidden(fitting), (), tuple(dict.fromkeys(differences)))

    def _with_hidden(self, explanations: Iterable[Explanation]) -> Explanations:
        """The explanations, and all that are reachable from them by hidden steps."""
        found = list(dict.fromkeys(explanations))
        known = set(found)
        for each in found:  # it grows during the iteration
            for call in self.hidden:
                if not call.instance.fault and self.machine.is_bounded(each.state, call):
                    self.bounded[call] = None
                for step in self.machine.take(each.state, call):
                    if (after := Explanation(step.after, self._ids_after(step, each.ids))) not in known:
                        known.add(after)
                        found.append(after)
            if len(found) > MAX_STATES:
                message = f"more than {MAX_STATES} states explain the answers, so they cannot be judged.\n"
                raise DriverError(message + "  hide fewer actions, give them budgets, or let observe() return more")
        return tuple(found)

    def _later(self, now: Explanations, seconds: int) -> Explanations:
        """The explanations after some seconds; none if the driver may have to take an urgent step before."""
        waiting = {seconds: list(now)}
        while waiting and (left := max(waiting)):
            for each in self._with_hidden(waiting.pop(left)):
                # A hidden step that is not urgent may start a timer in any second.
                lazy = any(not call.instance.urgent and self.machine.take(each.state, call) for call in self.hidden)
                step = self.machine.wait(each.state, 1 if lazy else left)
                if step is not None:
                    waiting.setdefault(left - step.seconds, []).append(each._replace(state=step.after))
                elif set(awaited := self.machine.awaited(each.state)).isdisjoint(self.hidden):
                    self.urgent |= dict.fromkeys(str(call.action) for call in awaited)
                    return ()
        return self._with_hidden(waiting.get(0, ()))

    def _ids_after(self, step: Step[Any], ids: frozenset[IdPair]) -> frozenset[IdPair]:
        for kind, identity in _created(step) if ids else ():
            ids = without_id(ids, kind, identity)
        return ids


def _created(step: Step[Any]) -> Iterator[tuple[Any, Any]]:
    """The type and the id of each object that a step adds to a Table. Tables reuse their ids."""
    schema = step.after.tables.compiled.schema
    for table in (shape for shape in schema.root.walk() if shape.kind == "table"):
        for identity, entry in table.children.items():
            if schema.value_at(step.after.row, entry.slot) and not schema.value_at(step.before.row, entry.slot):
                yield table.key_type, identity
