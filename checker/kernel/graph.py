"""The graph of the states that the kernel has visited, with the values of the properties in them."""

import heapq
import random
from collections import deque
from collections.abc import Callable, Hashable, Iterable, Sequence
from contextlib import suppress
from typing import Any, NamedTuple

from attrs import Factory

from clusterproof.checker.kernel.objects import UnknownIdError, exact
from clusterproof.checker.kernel.steps import Call, Semantics, State, Step, is_awaited, order_of_timers, plain_values
from clusterproof.claims import RESPONSES, Property, Whenever
from clusterproof.data_classes import define
from clusterproof.values import Timer

WALK_LENGTH = 200

MAX_URGENT_STATES = 2_000
"""Urgent steps that lead through more states count as endless."""


class Obligation(NamedTuple):
    """A property with its arguments."""

    prop: Property[Any]
    arguments: tuple[Any, ...] = ()


class Move(NamedTuple):
    """A step of a counterexample."""

    call: Call
    seconds: int
    after: Any
    """The user's state after it."""


class Edge(NamedTuple):
    """A step between two nodes."""

    step: Step
    target: Node
    is_early: bool
    """Whether a fault or a slow action happens while nothing is due. A clock that jumps has no such steps."""
    false: dict[Obligation, str]
    """A false claim of each property about steps."""


@define(eq=False)
class Node:
    """A state. It has edges and values once it is visited."""

    state: State
    is_visited: bool = False
    is_open: bool = True
    """Whether some of its steps are unknown: before its visit, beyond the constraint, or after an error."""
    edges: list[Edge] = Factory(list)
    values: dict[Obligation, Any] = Factory(dict)
    """The claims or the `Whenever` of each property about states."""
    error: str = ""
    """The exception that a function raised here, or the call that found no free id."""


class Graph:
    """A growing part of the state graph of a system."""

    def __init__(self, semantics: Semantics, obligations: Sequence[Obligation]) -> None:
        self.semantics, self.obligations = semantics, obligations
        self.starts: dict[Node, None] = {}
        self.visited: list[Node] = []
        self._nodes: dict[Hashable, Node] = {}
        self._images: dict[Hashable, str] = {}
        limit = semantics.system.constraint
        self._constraint = [Obligation(limit, each) for each in semantics.arguments(limit)] if limit else []

    def search(self, has_ended: Callable[[], bool], *, early: bool) -> bool:
        """Visit states breadth-first, and return whether these were all. early: whether to follow early steps."""
        initial = self.semantics.initial_states
        queue = deque(dict.fromkeys(self._start(value) for value in initial if not has_ended()))
        seen = set(queue)
        while queue and not has_ended():
            self._visit(node := queue.popleft())
            new = dict.fromkeys(e.target for e in node.edges if (early or not e.is_early) and e.target not in seen)
            seen.update(new)
            queue.extend(new)
        return not queue and not has_ended()

    def sample(self, runs: int, poll: Callable[[], object]) -> None:
        """Visit the states of seeded random walks, until actions have run this often. Time may pass in long steps."""
        chance, semantics = random.Random(0), self.semantics  # noqa: S311  (a sample, not a secret)
        until, taken = semantics.runs + runs, 0
        while semantics.runs + taken < until:
            node, early = self._start(chance.choice(semantics.initial_states)), chance.random() < 0.5
            for _ in range(WALK_LENGTH):
                poll()
                self._visit(node, leaps=True)
                edges, taken = [edge for edge in node.edges if early or not edge.is_early], taken + 1
                if not edges or semantics.runs + taken >= until:
                    break
                node = chance.choice(edges).target

    def probe_timers(self, has_ended: Callable[[], bool]) -> None:
        """Visit first the states in which a field has a new value for the order of the timers.

        An early step matters only if it changes this order. Random walks would spend their steps on other fields.
        """
        queue = [(False, 0, number, node) for number, node in enumerate(self.starts)]
        seen, known = set(self.starts), set[Hashable]()
        while queue and not has_ended():
            _, unrelated, _, node = heapq.heappop(queue)
            self._visit(node, leaps=True)
            for edge in node.edges:
                if edge.target not in seen:
                    seen.add(edge.target)
                    state = edge.target.state
                    order = order_of_timers(state)
                    others = (each for each in state.fields if not isinstance(each.value, Timer))
                    facts = {(order, each.path, exact(each.value)) for each in others}
                    holds_up_clock = is_awaited(self.semantics.system, node.state, edge.step.call)
                    is_related = holds_up_clock or order != order_of_timers(node.state)
                    heapq.heappush(queue, (facts <= known, unrelated + (not is_related), len(seen), edge.target))
                    known |= facts

    def follow(self, start: Any, moves: Sequence[Move], poll: Callable[[], object]) -> Move | None:
        """Visit the states of a run. Return the first move that is not possible, if any."""
        nodes = [self._start(start)]
        self.semantics.more_leaps = {move.seconds - first for move in moves if move.seconds for first in (0, 1)}
        for move in moves:
            poll()
            found = dict.fromkeys(target for node in nodes for target in self._after(node, move))
            if not found:
                return move
            wanted = plain_values(self.semantics.start(move.after))  # it only tells the choices apart
            nodes = [node for node in found if plain_values(node.state) == wanted] or list(found)
        for node in nodes:
            self._visit(node, leaps=True)
        return None

    def follow_awaited(self, state: State) -> list[Node] | None:
        """Visit the states to which the steps that hold up the clock lead. None if some of them stay unknown.

        It drops all other edges, so it needs a graph of its own.
        """
        nodes, system = [self._node(state)], self.semantics.system
        seen = set(nodes)
        for node in nodes:  # it grows during the iteration
            self._visit(node)
            if node.is_open or len(nodes) > MAX_URGENT_STATES:
                return None
            node.edges = [e for e in node.edges if not e.step.is_idle and is_awaited(system, node.state, e.step.call)]
            new = dict.fromkeys(edge.target for edge in node.edges if edge.target not in seen)
            seen.update(new)
            nodes.extend(new)
        return nodes

    def _after(self, node: Node, move: Move) -> list[Node]:
        """The states to which a move leads. The clock reaches its state in several steps."""
        self._visit(node, leaps=True)
        if not move.seconds:
            return [edge.target for edge in node.edges if edge.step.call.info == move.call.info]
        left = move.seconds
        while ticks := [edge for edge in node.edges if 0 < edge.step.seconds <= left]:
            node, left = ticks[-1].target, left - ticks[-1].step.seconds
            self._visit(node, leaps=True)
        return [] if left else [node]

    def _start(self, value: Any) -> Node:
        node = self._node(self.semantics.start(value))
        self.starts[node] = None
        return node

    def _node(self, state: State) -> Node:
        return self._nodes.setdefault((self.semantics.key(state), state.is_quiet), Node(state))

    def _visit(self, node: Node, *, leaps: bool = False) -> None:
        """Evaluate the properties in a state, and take its steps. leaps: as for `Semantics.steps`."""
        if node.is_visited:
            return
        node.is_visited = True
        self.visited.append(node)
        try:
            node.values = {each: self._value(each, node.state) for each in self.obligations if each.prop.kind != "step"}
            if all(made.holds for each in self._constraint for made in value_of(each, node.state)):
                steps, without_id = self.semantics.steps(node.state, leaps=leaps)
                node.edges, node.is_open = [self._edge(node, step) for step in steps], bool(without_id)
                node.error = next((f"{text_of(call)} finds no free id" for call in without_id), "")
        except Exception as error:  # noqa: BLE001  (the user's code may raise anything)
            node.error = f"a function raises {type(error).__name__}: {error}"

    def _value(self, obligation: Obligation, state: State, step: Step | None = None) -> Any:
        """Like `value_of`. The properties of a refinement share what its mapping returns for a copy."""
        if (through := obligation.prop.through) is None:
            return value_of(obligation, state, step)
        copies = [state.copy] if step is None else [state.copy, step.after.copy]
        for copy in copies:
            if (through.mapping, copy) not in self._images:
                self._images[through.mapping, copy] = copy.run(through.mapping.function).row
        return [*through.claims(*(self._images[through.mapping, copy] for copy in copies))]

    def _edge(self, node: Node, step: Step) -> Edge:
        false: dict[Obligation, str] = {}
        for each in self.obligations:
            prop = each.prop if each.prop.kind == "step" else each.prop.kept_by
            for made in () if prop is None else self._value(Obligation(prop, each.arguments), node.state, step):
                false |= {} if made.holds else {each: made.says}
        is_early = (
            node.state.is_quiet
            and step.call.action is not None
            and not is_awaited(self.semantics.system, node.state, step.call)
        )
        return Edge(step, node if step.is_idle else self._node(step.after), is_early, false)


def value_of(obligation: Obligation, state: State, step: Step | None = None) -> Any:
    """The claims that a property makes about a state or a step from it, or its `Whenever`."""
    prop, arguments = obligation
    if step is not None:
        arguments = (step.after.copy.root, *prop.with_step_info(arguments, step.call.info))

    def evaluate(root: Any) -> Any:
        if prop.kind in RESPONSES:
            with suppress(UnknownIdError):
                return prop.function(root, *arguments)
            return Whenever(given=False, then=False)
        claims = []
        with suppress(UnknownIdError):  # it is about a member of an Enum or a Literal that a collection leaves out
            claims += prop.function(root, *arguments)
        return claims

    return state.copy.run(evaluate)


def text_of(call: Call) -> str:
    """A call, as traces show it."""
    if call.action is None:
        return f"{call.arguments[0].lstrip('.')} runs out" if call.arguments else "time passes"
    return f"{call.action}({', '.join(str(getattr(each, 'name', each)) for each in call.arguments)})"


def paths_from(starts: Iterable[Node], allows: Callable[[Edge], bool]) -> dict[Node, tuple[Node, Edge] | None]:
    """The visited nodes that allowed edges lead to, the nearest first, each with the last step of a shortest path."""
    found: dict[Node, tuple[Node, Edge] | None] = dict.fromkeys(node for node in starts if node.is_visited)
    queue = deque(found)
    while queue:
        node = queue.popleft()
        for edge in node.edges:
            if edge.target not in found and edge.target.is_visited and allows(edge):
                found[edge.target] = node, edge
                queue.append(edge.target)
    return found


def path_to(node: Node, paths: dict[Node, tuple[Node, Edge] | None]) -> tuple[Node, list[Step]]:
    """The first node of a shortest path, and its steps. paths: the result of `paths_from`."""
    steps: list[Step] = []
    while (last := paths[node]) is not None:
        node, steps = last[0], [last[1].step, *steps]
    return node, steps
