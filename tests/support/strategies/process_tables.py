"""Random symmetric systems: interchangeable processes that follow one table of guarded updates, and a shared cell.

A state is (what each process is at, the cell). The cell holds the number of a process, or FREE.
"""

import random
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from itertools import permutations

import numpy as np
from attrs import field, frozen
from support.strategies.compressed_graphs import chunk
from support.strategies.graphs import explore

from clusterproof.checker.search.engines.learned.graphs.compressed_graph import RENAMED, CompressedGraph
from clusterproof.checker.search.graphs.graph import Graph
from clusterproof.fairness import Fairness

FREE = -1
State = tuple[tuple[int, ...], int]
Renaming = tuple[int, ...]


@frozen
class Rule:
    """One row of the table: when a process may act, and what it does.

    cell_is, cell_becomes: "any" or "same", "free", "mine", "other's". others: a place where another process must be, or
    None. first_only: only the first of the processes at `at` that the cell does not hold may act, as with ids from a
    pool.
    """

    at: int
    becomes: int
    cell_is: str
    cell_becomes: str
    others: int | None
    first_only: bool

    def step(self, state: State, process: int) -> State | None:
        """Return the state after the process has acted, or None if it may not act or nothing changes."""
        places, cell = state
        holds = {"any": True, "free": cell == FREE, "mine": cell == process, "other's": cell not in (FREE, process)}
        if places[process] != self.at or not holds[self.cell_is]:
            return None
        free = [other for other, place in enumerate(places) if place == self.at and other != cell]
        if self.first_only and free[:1] != [process]:
            return None
        if self.others is not None and self.others not in places[:process] + places[process + 1 :]:
            return None
        after = {"same": cell, "free": FREE, "mine": process}[self.cell_becomes]
        changed = (*places[:process], self.becomes, *places[process + 1 :]), after
        return None if changed == state else changed


@frozen
class SymmetricSystem:
    """Interchangeable processes, the rules that all of them follow, and the fairness of each rule."""

    processes: int
    rules: tuple[Rule, ...]
    promised: Mapping[int, Fairness]
    initial: tuple[State, ...]

    @classmethod
    def drawn(cls, source: random.Random, *, pools: bool = False) -> SymmetricSystem:
        """Return a random system; pools: whether some actions take the first of the processes at 0."""
        processes, places = source.choice([2, 3, 3]), source.choice([2, 3])
        ways = [(place, (place + 1) % places) for place in range(places)]
        ways += [(source.randrange(places), source.randrange(places)) for _ in range(source.randint(0, 4))]
        rules = tuple(
            Rule(
                at=at,
                becomes=becomes,
                cell_is=source.choice(["any", "any", "any", "free", "mine", "other's"]),
                cell_becomes=source.choice(["same", "same", "free", "mine"]),
                others=source.choice([None, None, None, None, *range(places)]),
                first_only=pools and at == 0 and source.random() < 0.6,
            )
            for at, becomes in ways
        )
        promised = {number: source.choice(list(Fairness)) for number in range(len(rules)) if source.random() < 0.9}
        first = tuple(source.choice([0, 0, source.randrange(places)]) for _ in range(processes)), FREE
        initial = sorted({renamed(first, renaming) for renaming in permutations(range(processes))})
        return cls(processes, rules, promised, tuple(initial) if source.random() < 0.5 else (first,))

    @property
    def fairness(self) -> dict[int, Fairness]:
        """Return the fairness of each label; a label is a rule and the process that follows it."""
        return {
            self.label(number, process): promise
            for number, promise in self.promised.items()
            for process in range(self.processes)
        }

    def label(self, rule: int, process: int) -> int:
        """Return the label of a rule that a process follows."""
        return rule * self.processes + (0 if self.rules[rule].first_only else process)

    def successors(self, state: State) -> list[tuple[int, State]]:
        """Return all steps as (label, next state)."""
        return [
            (self.label(number, process), after)
            for number, rule in enumerate(self.rules)
            for process in range(self.processes)
            if (after := rule.step(state, process)) is not None
        ]

    def states(self) -> list[State]:
        """Return all reachable states, in breadth-first order."""
        found = list(self.initial)
        known = set(found)
        for state in found:  # grows during the loop
            for _, target in self.successors(state):
                if target not in known:
                    known.add(target)
                    found.append(target)
        return found

    def graph(self, states: Iterable[State]) -> Graph:
        """Return the full graph."""
        return explore({state: self.successors(state) for state in states}, self.initial)


def renamed(state: State, renaming: Renaming) -> State:
    """Return the state in which each process has its new name."""
    places, cell = state
    moved = [0] * len(places)
    for process, place in enumerate(places):
        moved[renaming[process]] = place
    return tuple(moved), cell if cell == FREE else renaming[cell]


@frozen(eq=False)
class Quotient:
    """A system reduced by some renamings, together with its full states.

    states: the full states, in breadth-first order. sorted_states: whether the least state of an orbit is stored, or
    the one that is found first.
    """

    system: SymmetricSystem
    states: Sequence[State]
    renamings: Sequence[Renaming]
    sorted_states: bool
    good_state: Callable[[State], bool]
    given_state: Callable[[State], bool]
    commutes: bool = True
    stored: list[State] = field(init=False, factory=list)
    number_of: dict[State, int] = field(init=False, factory=dict)
    unfolded: set[State] = field(init=False, factory=set)

    def explored(self) -> CompressedGraph:
        """Return the reduced graph, explored breadth-first."""
        for state in self.system.initial:
            self._store(state)
        initial_states, edges = len(self.stored), []
        for source, state in enumerate(self.stored):  # grows during the loop
            for label, target in self.system.successors(state):
                number = self._store(target)
                edges.append((source, label + (RENAMED if self.stored[number] != target else 0), number))
        return CompressedGraph.of(
            [chunk(edges)],
            expanded=np.ones(len(self.stored), np.uint8),
            initial_states=initial_states,
            quotient=True,
        )

    def _store(self, state: State) -> int:
        if state not in self.number_of:
            orbit = {renamed(state, renaming) for renaming in self.renamings}
            self.number_of.update(dict.fromkeys(orbit, len(self.stored)))
            self.stored.append(min(orbit) if self.sorted_states else state)
        return self.number_of[state]

    def orbit(self, number: int) -> Iterator[State]:
        """Yield the renamings of a stored state, starting with the state itself."""
        yield from dict.fromkeys(renamed(self.stored[number], renaming) for renaming in self.renamings)

    def reached(self, number: int) -> State:
        """Return the state of the orbit that is found first."""
        return next(state for state in self.states if self.number_of[state] == number)

    def successors(self, state: State) -> Iterable[tuple[int, State]]:
        """Return all steps from a state, and record this state."""
        self.unfolded.add(state)
        return self.system.successors(state)

    def number(self, state: State) -> int:
        """Return the number of the orbit of a state."""
        return self.number_of.get(state, -1)

    def good(self, state: State) -> bool:
        """Return whether the state is good."""
        return self.good_state(state)

    def given(self, state: State) -> bool:
        """Return whether `given` holds in the state."""
        return self.given_state(state)


def renamings_of(processes: int, *, leaving: int | None = None) -> list[Renaming]:
    """Return all renamings, the identity first, or only those that do not rename one process."""
    return [one for one in permutations(range(processes)) if leaving is None or one[leaving] == leaving]


def about_all(source: random.Random) -> Callable[[State], bool]:
    """Return a random property of states that renaming does not change."""
    place, many = source.randrange(3), source.randint(1, 2)
    return source.choice(
        [
            lambda state: all(one == place for one in state[0]),
            lambda state: state[0].count(place) >= many,
            lambda state: state[1] == FREE,
            lambda state: state[1] != FREE and state[0][state[1]] == place,
            lambda state: state[0].count(place) < many,
        ]
    )


def about_one(source: random.Random, process: int) -> Callable[[State], bool]:
    """Return a random property of one process."""
    place = source.randrange(3)
    return source.choice(
        [
            lambda state: state[0][process] == place,
            lambda state: state[0][process] != place,
            lambda state: state[1] == process,
            lambda state: state[1] != process,
            lambda state: state[0][process] == place and state[1] == FREE,
        ]
    )
