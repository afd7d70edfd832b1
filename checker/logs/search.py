"""Searches for an execution that explains a log.

Nodes are grouped by the number of lines that they explain. Depth-first search finds one explanation soon, but has to
drop old alternatives. Breadth-first search drops nothing that it needs, so it can show that there is no explanation.
"""

from collections import deque
from collections.abc import Collection, Hashable, Iterable

from attrs import field

from clusterproof.checker.logs.nodes import Node
from clusterproof.checker.logs.orders import Moment
from clusterproof.checker.logs.successors import Successors
from clusterproof.data_classes import define, frozen
from clusterproof.stepping import BrokenClaim

WINDOW = 1_000
"""The number of recent lines for which a search keeps its alternatives and its steps."""
MAX_NEAREST = 200


@frozen(kw_only=True)
class Limits:
    """The limits at which a search gives up."""

    states: float = 100_000
    """The number of states that it may hold. It may visit as many, and as many again for every 1,000 lines."""
    steps: float = 1_000
    """The maximum number of hidden steps between two lines."""


@define(eq=False)
class _Level:
    """The nodes that explain equally many lines."""

    seen: set[Hashable] = field(factory=set)
    fresh: deque[Node] = field(factory=deque)
    """The nodes that are not expanded yet."""
    tried: deque[Node] = field(factory=deque)
    """The nodes that were expanded only with the calls of the log."""


@define(eq=False, kw_only=True)
class Search:
    """One search for an explanation."""

    successors: Successors
    limits: Limits
    kept: Collection[str]
    """The names of the properties that no step may violate."""
    depth_first: bool
    found: Node | None = field(init=False, default=None)
    """The last node of an explanation."""
    nearest: list[Node] = field(init=False, factory=list)
    """The nodes that came furthest."""
    reach: tuple[Moment, int, bool, int] = field(init=False, default=((-float("inf"), 0), 0, False, 0))
    """The sort key of these nodes; a greater one is further in the log."""
    cut: set[str] = field(init=False, factory=set)
    """The limits that pruned the search: "states", "steps" or "pool"."""
    broken: dict[str, tuple[int, BrokenClaim]] = field(init=False, factory=dict)
    """For each property that pruned an execution, its latest violation: the number of explained lines, and the claim.
    """
    visited: int = field(init=False, default=0)
    _levels: deque[_Level] = field(init=False, factory=deque)
    _lowest: int = field(init=False, default=0)
    _current: int = field(init=False, default=0)
    _furthest: int = field(init=False, default=0)
    _held: int = field(init=False, default=0)

    def run(self, starts: Iterable[Node]) -> None:
        """Search until an explanation is found, no node is left, or the limit of states is reached."""
        self._add(starts)
        while self.found is None and (level := self._next_level()) is not None:
            if self._held > self.limits.states or self.visited > self.limits.states * (1 + self._furthest / 1_000):
                self.cut.add("states")
                break
            if level.fresh:
                node = level.fresh.popleft()
                self._note_reach(node)
                if self.successors.may_be_unlogged(node):
                    level.tried.append(node)
                self._add(self.successors.logged(node))
            else:
                self._add(self.successors.unlogged(level.tried.popleft()))
        if self.successors.full_pool:
            self.cut.add("pool")
        self._levels.clear()

    def _add(self, nodes: Iterable[Node]) -> None:
        for node in nodes:
            if node.lines - self._lowest == len(self._levels):
                self._levels.append(_Level())
            level, key = self._levels[node.lines - self._lowest], node.key
            if key in level.seen or self._breaks(node):
                continue
            if node.depth > self.limits.steps:
                self.cut.add("steps")
                continue
            self.visited += 1
            if not node.position.calls:
                self.found = node
                return
            level.seen.add(key)
            level.fresh.append(node)
            self._held += 1
            self._current = max(self._current, node.lines)

    def _breaks(self, node: Node) -> bool:
        machine = self.successors.machine
        if not self.kept or (node.step is None and node.parent is not None):
            return False
        claims = machine.broken(node.state) if node.step is None else machine.broken_by(node.step)
        claims = [each for each in claims if each.property_name in self.kept]
        for claim in claims:
            known = self.broken.get(claim.property_name)
            if known is None or known[0] < node.lines:
                self.broken[claim.property_name] = node.lines, claim
        return bool(claims)

    def _next_level(self) -> _Level | None:
        levels = self._levels
        if self._current > self._furthest:
            self._furthest = self._current
            self._forget_old()
        while levels and not (levels[0].fresh or levels[0].tried):
            self._drop_lowest()
        if not levels or not self.depth_first:
            return levels[0] if levels else None
        while not ((level := levels[self._current - self._lowest]).fresh or level.tried):
            self._current -= 1
        return level

    def _drop_lowest(self) -> None:
        self._held -= len(self._levels.popleft().seen)
        self._lowest += 1

    def _forget_old(self) -> None:
        """Keep the memory bounded: drop old alternatives, and the oldest steps of the path to each node."""
        while self.depth_first and self._lowest < self._furthest:
            if self._lowest >= self._furthest - WINDOW and self._held <= self.limits.states / 2:
                break
            if self._levels[0].fresh or self._levels[0].tried:
                self.cut.add("states")
            self._drop_lowest()
        if self._furthest % WINDOW == 0:
            passed: set[Node] = set()
            for node in [node for level in self._levels for node in (*level.fresh, *level.tried)]:
                while node not in passed and node.parent is not None:
                    passed.add(node)
                    if node.lines < self._furthest - WINDOW:
                        node.parent = None
                    else:
                        node = node.parent  # noqa: PLW2901  (it walks back)

    def _note_reach(self, node: Node) -> None:
        entry = node.position.calls[0]
        reach = entry.ends, entry.event.line, self.successors.clock.has_begun(node, entry), node.lines
        if reach > self.reach:
            self.reach, self.nearest = reach, []
        if reach == self.reach:
            if len(self.nearest) == MAX_NEAREST:
                self.nearest.pop()  # the last one stays: it has waited longest
            self.nearest.append(node)
