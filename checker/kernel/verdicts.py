"""Decides every kind of property on a graph. An incomplete graph can show violations, but not their absence."""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator
from typing import Any, NamedTuple

from clusterproof.checker.kernel.graph import Edge, Graph, Node, Obligation, path_to, paths_from
from clusterproof.checker.kernel.steps import Call, Semantics, Step, is_awaited, is_waiting, untouched_timers
from clusterproof.claims import RESPONSES
from clusterproof.fairness import Fairness

MANY_STATES = 100
"""If a sample has this many states from which it has seen no time pass, a warning is worth the risk."""


class Violation(NamedTuple):
    """A run that shows something wrong."""

    says: str
    steps: list[Step]
    end: Node | None = None
    loop: list[Call] | None = None
    """For liveness, the calls that repeat forever after the steps; empty if nothing more happens."""
    tour: tuple[Step, ...] = ()
    """Those calls as the steps of a fair loop."""


class Promise(NamedTuple):
    """A fairness condition: one of these calls is taken."""

    fairness: Fairness
    calls: frozenset[Call]


class Verdicts:
    """The violations in a graph. early: whether its runs may have early steps."""

    def __init__(self, graph: Graph, *, early: bool) -> None:
        self.graph, self.early = graph, early
        self.paths = paths_from(graph.starts, self._allows)
        self._awaited = Graph(graph.semantics, ())

    def _allows(self, edge: Edge) -> bool:
        return self.early or not edge.is_early

    def _at(self, node: Node, says: str, *more: Step) -> Violation:
        return Violation(says, [*path_to(node, self.paths)[1], *more], node)

    def error(self) -> Violation | None:
        """The nearest state in which a function raises an exception, or finds no free id."""
        return next((self._at(node, node.error) for node in self.paths if node.error), None)

    def deadlock(self) -> Violation | None:
        """The nearest state without a step. A fault is no way out, because it need never happen."""
        stuck = (node for node in self.paths if not node.is_open and not any(map(_makes_progress, node.edges)))
        may_end = self.graph.semantics.system.may_end
        return next((self._at(node, "no step is possible") for node in stuck if not node.state.copy.run(may_end)), None)

    def timelock(self) -> Violation | None:
        """The nearest state from which urgent steps go on forever, so that a running timer can never run out.

        A sample is certain of that only if it knows all later states. Otherwise it needs a cycle among many states.
        """
        if not self.graph.semantics.timed:
            return None
        for node in self._locked(unknown_is_free=True):
            cycle = next(_components(paths_from([node], _makes_progress), _makes_progress))
            return self._at(node, "it stands still")._replace(loop=_calls_within(cycle, _makes_progress))
        locked = self._locked(unknown_is_free=False)
        for cycle in _components(locked if len(locked) >= MANY_STATES else (), _makes_progress):
            if len(cycle) > 1:
                found = self._at(locked[0], "it seems to stand still")
                return found._replace(loop=_calls_within(cycle, _makes_progress))
        return None

    def _locked(self, *, unknown_is_free: bool) -> list[Node]:
        """The states with a running timer from which no known steps lead to a tick, the nearest first."""
        sources: dict[Node, list[Node]] = {}
        free = [n for n in self.paths if n.is_open or not is_waiting(n.state) or any(e.step.seconds for e in n.edges)]
        for node in self.paths:
            for edge in filter(_makes_progress, node.edges):
                sources.setdefault(edge.target, []).append(node)
        free += [node for node in sources if node not in self.paths and (unknown_is_free or node.is_visited)]
        for node in free:
            free += sources.pop(node, ())
        locked = self.paths.keys() - free
        return [node for node in self.paths if node in locked]

    def missed_goal(self, goal: Obligation) -> Violation | None:
        """A claim of a `@reachable` property that no state meets. It counts only if the graph is complete."""
        met: dict[tuple[str, int], bool] = {}
        for node in self.paths:
            texts = Counter[str]()
            for made in node.values.get(goal, ()):
                texts[made.says] += 1  # each of several claims with one text has to be reached
                met[made.says, texts[made.says]] = made.holds or met.get((made.says, texts[made.says]), False)
        missed = [says for (says, _), is_met in met.items() if not is_met] if met else ["it makes a claim"]
        return next((Violation(f"in no state is it true that {says}", []) for says in missed), None)

    def violation(self, obligation: Obligation) -> Violation | None:
        """A run that violates a property of any kind except `@reachable`."""
        if obligation.prop.kind not in ("always", "step"):
            return self._endless_violation(obligation)
        for node in self.paths:
            for made in node.values.get(obligation, ()):
                if not made.holds:
                    return self._at(node, f"it is false that {made.says}")
            for edge in filter(self._allows, node.edges):
                if obligation in edge.false:
                    return self._at(node, f"it is false that {edge.false[obligation]}", edge.step)
        return None

    # ---------------------------------------------------------------- liveness
    def _endless_violation(self, obligation: Obligation) -> Violation | None:
        """A fair run that stays in one set of states from some moment on, and visits another again and again."""
        prop = obligation.prop
        values = {node: node.values[obligation] for node in self.paths if not node.is_open}
        if prop.kind in RESPONSES:
            stays = [node for node, value in values.items() if not value.then]
            visits = [node for node in stays if values[node].given]
        else:
            visits = [node for node, claims in values.items() if not all(made.holds for made in claims)]
            stays = list(values) if prop.kind == "eventually_always" or prop.strong else visits
        waiting = set(stays)
        since = paths_from(visits, lambda edge: self._allows(edge) and edge.target in waiting)
        if prop.kind == "leads_to":  # `given` has to be true only once
            stays = visits = list(since)

        def allows(edge: Edge) -> bool:  # a run breaks the promise of an abstract system if no step keeps it
            return self._allows(edge) and not edge.step.is_idle and (prop.kept_by is None or obligation in edge.false)

        calls = {edge.step.call for node in stays for edge in node.edges}
        promises = _promises(self.graph.semantics, {e for e in calls if str(e.action) not in prop.without_fairness})
        wanted = set(visits)
        for cycle, takes in self._cycles_in_time(stays, allows, promises):
            for node in filter(wanted.__contains__, cycle):
                first, more = path_to(node, since)
                found = self._at(first, "it does not hold in the end", *more)
                return found._replace(end=node, loop=_calls_within(cycle, takes), tour=_tour(node, cycle, takes))
        return None

    def _cycles_in_time(
        self, nodes: Iterable[Node], allows: Callable[[Edge], bool], promises: list[Promise]
    ) -> Iterator[tuple[list[Node], Callable[[Edge], bool]]]:
        """The fair cycles, each with the edges that a run may repeat there.

        While a timer runs that no step of a cycle touches, no time passes. A step that could wait cannot repeat then.
        """
        semantics = self.graph.semantics
        for cycle in _fair_cycles(nodes, allows, promises):
            inside = set(cycle)
            edges = [(node, edge) for node in cycle for edge in node.edges if edge.target in inside and allows(edge)]
            untouched = (untouched_timers(node.state, edge.step.after) for node, edge in edges)
            if not (semantics.timed and not semantics.system.delayed and edges and set.intersection(*untouched)):
                yield cycle, allows
                continue
            takes = _among(edge for node, edge in edges if not self._could_wait(node, edge.target))
            yield from ((part, takes) for part in _fair_cycles(cycle, takes, promises))

    def _could_wait(self, node: Node, target: Node) -> bool:
        """Whether only slow steps lead to a target, and every fair run of the awaited steps frees the clock."""
        semantics = self.graph.semantics
        for call in (edge.step.call for edge in node.edges if edge.target is target):
            if call.action is None or call.action.fault or is_awaited(semantics.system, node.state, call):
                return False
        reached = self._awaited.follow_awaited(node.state)
        if reached is None:
            return False
        busy = [each for each in reached if each.edges]
        promises = _promises(semantics, {edge.step.call for each in busy for edge in each.edges})
        return not any(_fair_cycles(busy, lambda _: True, promises))


def _among(edges: Iterable[Edge]) -> Callable[[Edge], bool]:
    identities = set(map(id, edges))
    return lambda edge: id(edge) in identities


def _makes_progress(edge: Edge) -> bool:
    action = edge.step.call.action
    return not edge.step.is_idle and not (action is not None and action.fault)


def _promises(semantics: Semantics, calls: Collection[Call]) -> list[Promise]:
    """The fairness conditions about these calls.

    The clock is strongly fair, unless urgent steps are delayed. Without a clock, each timer is weakly fair.
    """
    of_time = Fairness.STRONG if semantics.timed and not semantics.system.delayed else Fairness.WEAK
    own = {call: of_time if call.action is None else call.action.fairness for call in calls}
    found = [Promise(fairness, frozenset({call})) for call, fairness in own.items() if fairness is not None]
    for promise in semantics.system.fair:
        groups: dict[Any, set[Call]] = {}
        for call in calls:
            if call.action is not None and call.action in promise.actions:
                typed = zip(call.arguments, call.action.parameters.values(), strict=True)
                groups.setdefault(next((value for value, of in typed if of is promise.each), None), set()).add(call)
        found += [Promise(promise.fairness, frozenset(group)) for group in groups.values()]
    return found


def _fair_cycles(
    nodes: Iterable[Node], allows: Callable[[Edge], bool], promises: list[Promise]
) -> Iterator[list[Node]]:
    """The sets of nodes in which a fair run can stay forever. A single node counts, because a run may stop.

    Source: Emerson and Lei, "Modalities for model checking: branching time logic strikes back".
    """
    for component in _components(nodes, allows):
        taken = _calls_within(component, allows)
        possible = {node: {edge.step.call for edge in node.edges if not edge.step.is_idle} for node in component}
        unkept = [promise for promise in promises if promise.calls.isdisjoint(taken)]
        if any(all(promise.calls & calls for calls in possible.values()) for promise in unkept):
            continue
        starved = {call for promise in unkept if promise.fairness is Fairness.STRONG for call in promise.calls}
        rest = [node for node in component if starved.isdisjoint(possible[node])]
        yield from [rest] if len(rest) == len(component) else _fair_cycles(rest, allows, promises)


def _calls_within(nodes: Collection[Node], allows: Callable[[Edge], bool]) -> list[Call]:
    inside = set(nodes)
    return list(
        {edge.step.call: None for node in nodes for edge in node.edges if edge.target in inside and allows(edge)}
    )


def _tour(start: Node, nodes: Collection[Node], allows: Callable[[Edge], bool]) -> tuple[Step, ...]:
    """A loop through all nodes of a strongly connected component, which takes each call and touches each timer."""
    inside = set(nodes)

    def stays(edge: Edge) -> bool:
        return edge.target in inside and allows(edge)

    steps: list[Step] = []
    taken: set[Call] = set()
    here, untouched = start, untouched_timers(start.state, start.state)
    for node in paths_from([start], stays):
        for number, edge in enumerate(filter(stays, node.edges)):
            touched = untouched - untouched_timers(node.state, edge.step.after)
            if number == 0 or edge.step.call not in taken or touched:
                untouched -= touched
                steps += [*path_to(node, paths_from([here], stays))[1], edge.step]
                taken.add(edge.step.call)
                here = edge.target
    return (*steps, *path_to(start, paths_from([here], stays))[1])


def _components(nodes: Iterable[Node], allows: Callable[[Edge], bool]) -> Iterator[list[Node]]:
    """The strongly connected components, by Kosaraju's algorithm. No edge leaves the first one."""
    sources: dict[Node, list[Node]] = {node: [] for node in nodes}
    targets = {node: [e.target for e in node.edges if e.target in sources and allows(e)] for node in sources}
    for node, following in targets.items():
        for target in following:
            sources[target].append(node)
    seen: set[Node] = set()
    finished = [each for node in sources for each in _depth_first(node, sources, seen)]
    seen = set()
    return filter(None, (_depth_first(node, targets, seen) for node in reversed(finished)))


def _depth_first(start: Node, neighbours: dict[Node, list[Node]], seen: set[Node]) -> list[Node]:
    """The unseen nodes that a node leads to, each after all that it leads to."""
    finished, stack = [], [] if start in seen else [(start, iter(neighbours[start]))]
    seen.add(start)
    while stack:
        following = next((each for each in stack[-1][1] if each not in seen), None)
        if following is None:
            finished.append(stack.pop()[0])
        else:
            seen.add(following)
            stack.append((following, iter(neighbours[following])))
    return finished
