"""Strongly connected components, and those in which a fair run can stay forever."""

from collections.abc import Iterable
from weakref import WeakKeyDictionary

from clusterproof.checker.search.graphs.fairness import FairnessConstraints, labels_taken
from clusterproof.checker.search.graphs.graph import Graph, StateSet

# Every property needs the components of the same graph; they are searched again only if the graph has grown.
_known: WeakKeyDictionary[Graph, tuple[int, list[list[int]]]] = WeakKeyDictionary()


def nontrivial_components(graph: Graph) -> list[list[int]]:
    """The strongly connected components with at least two states, over all expanded states.

    They are worth showing even if every property holds: an unexpected cycle is often a modelling error.
    """
    expanded, components = _known.get(graph, (-1, []))
    if expanded != graph.expanded:
        components = cycles_within(graph, range(graph.expanded))
        _known[graph] = graph.expanded, components
    return components


def fair_components(
    graph: Graph, constraints: FairnessConstraints, allowed: StateSet, wanted: StateSet
) -> list[set[int]]:
    """Sets of at least two states in which a fair run can stay forever, visiting all of them, including a wanted one.

    The run stays within the allowed states. Whether a label is enabled depends on all edges, also on those that lead
    out. If a fair run stays in allowed states and takes steps forever, one of these sets contains its recurring states.

    Weak fairness needs no recursion: a label that is always enabled and never taken in a component is so in every
    subset, too. A violation of strong fairness can be avoided by removing the states in which the label is enabled.

    Source: O. Lichtenstein, A. Pnueli, "Checking that finite state concurrent programs satisfy their linear
    specification", POPL 1985.
    """
    components = nontrivial_components(graph)
    candidates = [state for component in components for state in component]
    kept = [state for state in candidates if allowed[state]]
    if len(kept) < len(candidates):
        components = cycles_within(graph, kept)
    fair: list[set[int]] = []
    while components:
        remaining: list[int] = []
        for component in components:
            if not any(wanted[state] for state in component):
                continue
            states = set(component)
            weak, strong = constraints.broken(map(graph.enabled, component), labels_taken(graph, states))
            if weak:
                continue
            if strong:
                remaining += [state for state in component if not graph.enabled(state) & strong]
            else:
                fair.append(states)
        components = cycles_within(graph, remaining)
    return fair


def cycles_within(graph: Graph, states: Iterable[int]) -> list[list[int]]:
    """The strongly connected components with at least two states of the sub-graph of the given expanded states.

    Tarjan's algorithm without recursion. `low` is 0 for an unseen state, the smallest reachable number for an open one,
    and `closed` for one that is finished or outside the sub-graph, so that one comparison is enough. Source: R. Tarjan,
    "Depth-first search and linear graph algorithms", SIAM J. Comput. 1 (1972).
    """
    states = list(states)
    offsets, targets = graph.offsets, graph.targets
    closed = len(states) + 1
    low = [closed] * graph.states
    for state in states:
        low[state] = 0
    components: list[list[int]] = []
    seen = 0
    for root in states:
        if low[root]:
            continue
        seen += 1
        low[root] = seen
        open_states, path = [root], [(root, seen, offsets[root])]
        while path:
            state, number, first = path.pop()
            least = low[state]
            for edge in range(first, offsets[state + 1]):
                reached = low[targets[edge]]
                if not reached:
                    # Go down. On return the same edge is read again and passes on what was found below.
                    low[state] = least
                    path.append((state, number, edge))
                    seen += 1
                    child = targets[edge]
                    low[child] = seen
                    open_states.append(child)
                    path.append((child, seen, offsets[child]))
                    break
                if reached < least:  # noqa: PLR1730, min() would double the time of the whole search
                    least = reached
            else:
                low[state] = least
                if least == number:
                    component = _close(state, open_states, low, closed)
                    if len(component) > 1:
                        components.append(component)
    return components


def _close(root: int, open_states: list[int], low: list[int], closed: int) -> list[int]:
    """Remove the finished component of the root from the open states."""
    component = []
    while True:
        state = open_states.pop()
        low[state] = closed
        component.append(state)
        if state == root:
            return component
