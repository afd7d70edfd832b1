"""Drawn controllers with own fields get the same verdicts with all reductions as from the plain reference engine."""

from collections import Counter
from collections.abc import Callable
from enum import Enum
from typing import Any, Literal, NamedTuple

import pytest
from hypothesis import strategies as st
from support.harness.effort import for_drawn
from support.kubernetes.builder import workload

from clusterproof import (
    Claims,
    Component,
    Map,
    SetOf,
    Table,
    Timer,
    always,
    claim,
    eventually_always,
    require,
    state,
    weak,
)
from clusterproof.testing import (
    Cluster,
    NodeId,
    PodId,
    Verdict,
    api_answers,
    check_system,
    delete_pod,
    pod_runs,
    system_from,
    workers_of,
)

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::clusterproof.testing.SpecWarning")]


class Mood(Enum):
    """A value without ids."""

    CALM = "calm"
    ALERT = "alert"


@state
class Note:
    """A record with an id."""

    node: NodeId | None = None


@state
class Mine(Cluster):
    """A field of each kind."""

    turn: int = 0
    mood: Mood = Mood.CALM
    ttl: Timer = Timer()
    node: NodeId | None = None
    pod: PodId | None = None
    note: Note = Note()
    queue: tuple[PodId, ...] = ()
    seen: frozenset[NodeId] = frozenset()
    done: SetOf[NodeId]
    marked: SetOf[PodId]
    stage: Map[NodeId, Literal["idle", "busy"]]
    victims: Map[NodeId, PodId | None]
    peers: Table[NodeId, Note]
    homes: Table[PodId, Note]


Step = Callable[[Mine, NodeId, PodId], Any]


class Field(NamedTuple):
    """How an action notes a worker and a pod in a field, and whether the field has that note."""

    write: Step
    has: Step


FIELDS = {
    "Enum": Field(lambda c, n, p: setattr(c, "mood", Mood.ALERT), lambda c, n, p: c.mood is Mood.ALERT),
    "Timer": Field(lambda c, n, p: setattr(c, "ttl", Timer(30)), lambda c, n, p: c.ttl.due()),
    "NodeId": Field(lambda c, n, p: setattr(c, "node", n), lambda c, n, p: c.node == n),
    "PodId": Field(lambda c, n, p: setattr(c, "pod", p), lambda c, n, p: c.pod == p),
    "record": Field(lambda c, n, p: setattr(c.note, "node", n), lambda c, n, p: c.note.node == n),
    "tuple": Field(lambda c, n, p: setattr(c, "queue", (*c.queue, p)), lambda c, n, p: c.queue[-1:] == (p,)),
    "frozenset": Field(lambda c, n, p: setattr(c, "seen", c.seen | {n}), lambda c, n, p: n in c.seen),
    "SetOf nodes": Field(lambda c, n, p: c.done.add(n), lambda c, n, p: n in c.done),
    "SetOf pods": Field(lambda c, n, p: c.marked.add(p), lambda c, n, p: p in c.marked),
    "Map": Field(lambda c, n, p: c.stage.__setitem__(n, "busy"), lambda c, n, p: c.stage[n] == "busy"),
    "Map to pods": Field(lambda c, n, p: c.victims.__setitem__(n, p), lambda c, n, p: c.victims[n] == p),
    "Table of nodes": Field(lambda c, n, p: c.peers.__setitem__(n, Note(node=n)), lambda c, n, p: n in c.peers),
    "Table of pods": Field(
        lambda c, n, p: c.homes.__setitem__(p, Note(node=n)), lambda c, n, p: p in c.homes and c.homes[p].node == n
    ),
}
CONDITIONS: dict[str, Step] = {
    "any": lambda c, n, p: True,
    "its node": lambda c, n, p: c.pods[p].node == n,
    "another node": lambda c, n, p: c.pods[p].node != n,
    "the last worker": lambda c, n, p: n == workers_of(c)[-1],
    "the first pod": lambda c, n, p: p == min(c.pods),
    "cordoned": lambda c, n, p: c.nodes[n].unschedulable,
    "starting": lambda c, n, p: not pod_runs(c, p),
    "unbound": lambda c, n, p: c.pods[p].node is None,
    "outage": lambda c, n, p: not api_answers(c),
}
EFFECTS: dict[str, Step] = {
    "none": lambda c, n, p: None,
    "delete": lambda c, n, p: delete_pod(c, p, force=True),
    "cordon": lambda c, n, p: setattr(c.nodes[n], "unschedulable", True),
}
FIRST_CONDITIONS = list(CONDITIONS)[:5]


class Drawn(NamedTuple):
    """A first step writes some fields. A second one reads the first of these, and writes others."""

    noted: list[str]
    first: str
    first_effect: str
    is_noted: bool
    second: str
    second_effect: str
    others: list[str]
    claimed: list[str]
    workers: int
    has_outage: bool


KINDS = st.lists(st.sampled_from(list(FIELDS)), min_size=2, max_size=3, unique=True)
DRAWN = st.builds(
    Drawn,
    noted=KINDS,
    first=st.sampled_from(FIRST_CONDITIONS),
    first_effect=st.sampled_from(list(EFFECTS)),
    is_noted=st.booleans(),
    second=st.sampled_from(list(CONDITIONS)),
    second_effect=st.sampled_from(["none", "cordon"]),
    others=KINDS,
    claimed=st.lists(st.sampled_from(list(CONDITIONS)), min_size=3, max_size=3, unique=True),
    workers=st.sampled_from([2, 3]),
    has_outage=st.booleans(),
)


def controller(drawn: Drawn) -> Component:
    own = Component("own", fair=weak, urgent=False)
    first, second = CONDITIONS[drawn.first], CONDITIONS[drawn.second]
    noting = (*(FIELDS[each].write for each in drawn.noted), EFFECTS[drawn.first_effect])
    reacting = (*(FIELDS[each].write for each in drawn.others), EFFECTS[drawn.second_effect])
    has, is_noted = FIELDS[drawn.noted[0]].has, drawn.is_noted

    @own.action
    def note(c: Mine, n: NodeId, p: PodId) -> None:
        require(c.turn == 0 and n in workers_of(c) and p in c.pods and first(c, n, p))
        c.turn = 1
        for each in noting:
            each(c, n, p)

    @own.action
    def react(c: Mine, n: NodeId, p: PodId) -> None:
        require(c.turn == 1 and n in workers_of(c) and p in c.pods and has(c, n, p) == is_noted and second(c, n, p))
        c.turn = 2
        for each in reacting:
            each(c, n, p)

    return own


def never(name: str, has: Step, condition: Step) -> Any:
    def apart(c: Mine) -> Claims:
        pairs = ((n, p) for n in workers_of(c) for p in c.pods)
        yield claim(not any(has(c, n, p) and condition(c, n, p) for n, p in pairs), "they are apart")

    apart.__name__ = name
    return always(apart)


@eventually_always
def reacts(c: Mine) -> Claims:
    """The second step happens."""
    yield claim(c.turn == 2, "it has reacted")


@always
def ends(c: Mine) -> Claims:
    """There are only two steps, so that no search ends at a counterexample."""
    yield claim(c.turn <= 2, "there is no third step")


def checked(drawn: Drawn, *, reductions: bool, **options: Any) -> tuple[dict[str, Verdict], int]:
    """Return the verdicts, and the number of states in the largest search."""
    pairs = [(FIELDS[kind].has, CONDITIONS[each]) for kind in (*drawn.noted, *drawn.others) for each in drawn.claimed]
    system = system_from(
        manifests=[workload(replicas=1)],
        settings={"workers": drawn.workers},
        faults={"crash-container": 0, "stop-control-plane": int(drawn.has_outage and drawn.workers == 2)},
        components=[controller(drawn)],
        properties=[reacts, ends, *(never(f"apart_{number}", *each) for number, each in enumerate(pairs))],
        reductions=reductions,
    )
    result = check_system(system, reductions=reductions, **options)
    return {each.name: each.verdict for each in result.properties}, max(each.states for each in result.explorations)


def test_reductions_change_no_verdict() -> None:
    """Drawn steps write and read each kind of field, and some of them tell equal workers or pods apart."""
    seen = Counter[object]()

    @for_drawn(32, DRAWN, fixed_seed=47)
    def compare(drawn: Drawn) -> None:
        plain, all_states = checked(drawn, reductions=False, engine="reference")
        reduced, states = checked(drawn, reductions=True, engine="learned", symmetry=True)
        assert reduced == plain
        seen.update([*plain.values(), *drawn.noted, *drawn.others, drawn.first, drawn.second])
        seen["merged"] += states < all_states

    compare()
    wanted = (Verdict.PROVED, Verdict.REFUTED, *FIELDS, "the last worker", "the first pod", "merged")
    assert [each for each in wanted if not seen[each]] == []
