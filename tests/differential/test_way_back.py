"""The step after which there is no way back agrees with its definition, on small random graphs."""

import random
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import accumulate, combinations
from typing import Any

import pytest
from attrs import evolve, frozen
from support.harness.effort import scaled

from clusterproof import (
    Claims,
    Component,
    System,
    Whenever,
    again_and_again,
    always_eventually,
    choose,
    claim,
    eventually_always,
    leads_to,
    require,
    state,
    unbounded,
)
from clusterproof.checker.check.complete import check_system
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.search.replay import recovering
from clusterproof.fairness import Fairness

NODES = range(6)
Moves = Mapping[int, Sequence[int]]


@state
class Token:
    """The node of a graph at which a run is."""

    at: int = 0


@frozen(kw_only=True)
class Board:
    """A graph: the moves of each action with its fairness, those of a fault, and where the claims are true."""

    actions: Sequence[tuple[Moves, Fairness | None]]
    fault: Moves
    good: Collection[int]
    given: Collection[int]

    def after(self, node: int) -> set[int]:
        """The nodes to which an action leads."""
        return {there for moves, _ in self.actions for there in moves.get(node, ())}

    def is_pending(self, was_pending: bool, node: int) -> bool:
        """Whether `given` waits for `then` after a run has come to a node."""
        return (was_pending or node in self.given) and node not in self.good


def drawn_board(rng: random.Random) -> Board:
    """Most moves lead onward, so that a run cannot always return."""

    def moves() -> Moves:
        onward = {node: [each for each in NODES if each > node or rng.random() < 0.3] for node in NODES}
        targets = {
            node: {*rng.choices(some, k=rng.choice([1, 1, 2]))} - {node} for node, some in onward.items() if some
        }
        return {node: sorted(some) for node, some in targets.items() if some and rng.random() < 0.45}

    actions = [(moves(), rng.choice([None, Fairness.WEAK, Fairness.WEAK, Fairness.STRONG])) for _ in range(3)]
    return Board(actions=actions, fault=moves(), good=rng.sample(NODES, 3), given=rng.sample(NODES, 3))


def _action(name: str, moves: Moves) -> Any:
    def move(s: Token) -> None:
        require(s.at in moves)
        s.at = choose(moves[s.at])

    move.__name__ = name
    return move


def system_of(board: Board) -> System[Token]:
    """The system with one property of each kind."""
    player = Component("player")
    for number, (moves, fairness) in enumerate(board.actions):
        player.action(fair=fairness)(_action(f"move{number}", moves))
    slip = player.fault(_action("slip", board.fault))

    def is_good(s: Token) -> Claims:
        yield claim(s.at in board.good, "it is good")

    def answers(s: Token) -> Whenever:
        return Whenever(given=s.at in board.given, then=s.at in board.good)

    kinds = [eventually_always(is_good), always_eventually(is_good), leads_to(answers), again_and_again(answers)]
    properties = [evolve(each, called=each.kind) for each in kinds]
    return System(Token(), components=[player], properties=properties, budgets={slip: unbounded})


def fair_ends(board: Board) -> Iterator[set[int]]:
    """Each set of nodes that a fair run without faults can visit for ever."""
    for nodes in (set(some) for size in NODES for some in combinations(NODES, size + 1)):
        reached = {node: {node} for node in nodes}
        for _ in nodes:
            reached = {node: some.union(*map(board.after, some)) & nodes for node, some in reached.items()}
        starved = (
            (all if fairness is Fairness.WEAK else any)(node in moves for node in nodes)
            for moves, fairness in board.actions
            if fairness and not any(nodes.intersection(moves.get(node, ())) for node in nodes)
        )
        if all(some == nodes for some in reached.values()) and not any(starved):
            yield nodes


def recovers(board: Board, kind: str, start: tuple[int, bool]) -> bool:
    """Whether a fair run without faults satisfies the property. start: the node, and whether `given` waits."""
    reached = {start}
    for _ in range(2 * len(NODES)):
        reached |= {(there, board.is_pending(waits, there)) for node, waits in reached for there in board.after(node)}

    def is_satisfied(end: set[int], waits: bool) -> bool:
        is_met, is_asked = not end.isdisjoint(board.good), not end.isdisjoint(board.given)
        return {
            "eventually_always": end.issubset(board.good),
            "always_eventually": is_met,
            "again_and_again": is_met or not is_asked,
            "leads_to": is_met or not (is_asked or waits),
        }[kind]

    return any(is_satisfied(end, waits) for end in fair_ends(board) for node, waits in reached if node in end)


def expected_step(board: Board, trace: Trace) -> int | str:
    """The step to mark, or why there is none."""
    nodes = [each["at"] for each in trace.states]
    waits = [*accumulate(nodes, board.is_pending, initial=False)][1:]
    hopeful = [at for at, start in enumerate(zip(nodes, waits, strict=True)) if recovers(board, trace.kind, start)]
    if not hopeful:
        return "lost from the start"
    return (
        "a way out"
        if hopeful[-1] >= (len(trace.steps) if trace.loop_from is None else trace.loop_from)
        else hopeful[-1] + 1
    )


@pytest.mark.usefixtures("pure_functions")
@pytest.mark.parametrize("first_look", [1, recovering.FIRST_LOOK])
def test_the_mark_is_that_of_the_definition(first_look: int, monkeypatch: pytest.MonkeyPatch) -> None:
    """For each kind of property, just the traces with such a step are marked, also if loops are sought early."""
    monkeypatch.setattr(recovering, "FIRST_LOOK", first_look)
    seen: Counter[tuple[str, str]] = Counter()
    for seed in range(scaled(160)):
        board = drawn_board(random.Random(f"{first_look} {seed}"))
        for trace in check_system(system_of(board), engine="reference", audit=False).traces:
            expected = expected_step(board, trace)
            marked = trace.no_way_back and trace.no_way_back.step
            assert marked == (expected if isinstance(expected, int) else None), (seed, trace.kind, board)
            seen[trace.kind, "marked" if marked else str(expected)] += 1
    assert len(seen) == 3 * len(recovering.KINDS), seen
