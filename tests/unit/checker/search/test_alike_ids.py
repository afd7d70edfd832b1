"""Ids of Maps that a system calls alike: the answers are those of a search that merges nothing."""

import random
from collections import Counter
from typing import Any, NewType

import pytest
from support.harness.effort import seeds

from clusterproof import (
    Bounds,
    Claims,
    Component,
    Map,
    SetOf,
    SpecError,
    System,
    Whenever,
    always,
    claim,
    eventually_always,
    leads_to,
    reachable,
    require,
    state,
    step,
    weak,
)
from clusterproof.checker.check import check_system
from clusterproof.checker.check.empty_proofs import is_unexercised
from clusterproof.checker.results.verdict import Verdict

Host = NewType("Host", str)
HOSTS = tuple(Host(f"h{number}") for number in range(4))


@state
class Worker:
    """A worker with some load."""

    load: int = 0
    up: bool = True


@state
class Fleet:
    """Workers, of whom some are spare, and one may lead."""

    hosts: Map[Host, Worker]
    ready: SetOf[Host]
    spare: Map[Host, bool]
    leader: Host | None = None
    broken: bool = False


def answers(system: System[Any], **options: Any) -> dict[tuple[str, str], object]:
    """Return the verdict for every property and object, with the length of the shortest trace to a state or step."""
    found = {}
    for one in check_system(system, **options).properties:
        holds = (one.verdict in {None, Verdict.PROVED} or is_unexercised(one)) and one.kind != "reachable"
        lengths = {len(trace.steps) for trace in one.traces if one.kind in {"always", "step"}}
        found[one.name, one.object_name] = "holds" if holds else (one.verdict, min(lengths, default=0))
    return found


# ---------------------------------------------------------------- conditions on several ids


def _by_name(f: Any) -> bool:
    return (f.hosts["h0"].load, f.hosts["h1"].load, f.hosts["h2"].load) == (1, 2, 3)


def _by_place(f: Any) -> bool:
    return [worker.load for worker in f.hosts.values()] == [1, 2, 3]


def _by_number(f: Any) -> bool:
    return all(f.hosts[f"h{number}"].load == number + 1 for number in range(3))


@pytest.mark.slow
@pytest.mark.parametrize("judged", [True, False], ids=["property", "action"])
@pytest.mark.parametrize("wrong", [_by_name, _by_place, _by_number])
def test_who_is_in_which_state(wrong, judged):
    """A function that wants each of several ids to be in one state is noticed, although this state is not kept."""
    component = Component("fleet")

    @component.action
    def load(f: Fleet, h: Host) -> None:
        """A worker gets more to do."""
        require(f.hosts[h].load < 3)
        f.hosts[h].load += 1

    @component.action
    def break_down(f: Fleet) -> None:
        """The fleet breaks down in one state."""
        require(not judged and wrong(f))
        f.broken = True

    @always
    def works(f: Fleet) -> Claims:
        """The fleet works in every state."""
        yield claim(not f.broken and not (judged and wrong(f)), "it works")

    ids = HOSTS[:3]
    start = Fleet(hosts=Map({h: Worker() for h in ids}), ready=SetOf(ids), spare=Map(dict.fromkeys(ids, True)))
    system = System(start, components=[component], properties=[works], alike={Host: [ids]})

    assert answers(system, engine="learned") == {("works", ""): (Verdict.REFUTED, 6 if judged else 7)}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("wanted", "declared", "judged"),
    [
        ([1, 2, 0, 0, 1, 2], False, True),
        ([1, 2, 0, 0, 1, 2], False, False),
        ([1, 2, 0, 0, 1, 2], True, True),
        ([1, 2, 0, 0, 1, 2, 2], False, True),
        ([1, 2, 0, 0, 1, 2, 2], False, False),
    ],
)
def test_who_of_many_is_in_which_state(wanted, declared, judged):
    """This is so for six ids, too, and for seven, which have too many names to try all."""
    component, ids = Component("fleet"), [Host(f"h{number}") for number, _ in enumerate(wanted)]

    @component.action
    def load(f: Fleet, h: Host) -> None:
        """A worker gets more to do."""
        require(f.hosts[h].load < max(wanted))
        f.hosts[h].load += 1

    @component.action
    def break_down(f: Fleet) -> None:
        """The fleet breaks down in one state."""
        require(not judged and [worker.load for worker in f.hosts.values()] == wanted)
        f.broken = True

    @always
    def works(f: Fleet) -> Claims:
        """The fleet works in every state."""
        yield claim(not f.broken and not (judged and [w.load for w in f.hosts.values()] == wanted), "it works")

    start = Fleet(hosts=Map({h: Worker() for h in ids}), ready=SetOf(ids), spare=Map(dict.fromkeys(ids, True)))
    who = {"symmetric": [Host]} if declared else {"alike": {Host: [ids]}}
    system = System(start, components=[component], properties=[works], **who)

    assert answers(system, engine="learned") == {("works", ""): (Verdict.REFUTED, sum(wanted) + (not judged))}


# ---------------------------------------------------------------- random systems

GUARDS = {
    "up": lambda f, a, _b: f.hosts[a].up,
    "other is down": lambda f, _a, b: not f.hosts[b].up,
    "free": lambda f, a, _b: f.hosts[a].load == 0,
    "ready": lambda f, a, _b: a in f.ready,
    "leads": lambda f, a, _b: f.leader == a,
    "nobody leads": lambda f, _a, _b: f.leader is None,
    "all are up": lambda f, _a, _b: all(worker.up for worker in f.hosts.values()),
    "spare": lambda f, a, _b: a in f.spare and f.spare[a],
}

UNFAIR = {
    "a name": lambda _f, a, _b: a == "h1",
    "an order": lambda _f, a, b: a < b,
    "the first one": lambda f, a, _b: next(h for h in f.hosts if f.hosts[h].up or h == a) == a,
    "the state of one": lambda f, _a, _b: f.hosts["h2"].load == 1,
}


def _lead(f: Any, a: Host, _b: Host) -> None:
    f.leader = a


def _resign(f: Any, _a: Host, _b: Host) -> None:
    f.leader = None


def _work(f: Any, a: Host, _b: Host) -> None:
    f.hosts[a].load = 1 - f.hosts[a].load


def _crash(f: Any, _a: Host, b: Host) -> None:
    f.hosts[b].up = False


def _start(f: Any, a: Host, _b: Host) -> None:
    f.hosts[a].up = True


def _get_ready(f: Any, a: Host, _b: Host) -> None:
    f.ready.add(a)


def _use(f: Any, a: Host, _b: Host) -> None:
    require(a in f.spare)
    f.spare[a] = False


EFFECTS = (_lead, _resign, _work, _crash, _start, _get_ready, _use)


@always
def leaders_are_up(f: Fleet, h: Host) -> Claims:
    """A property of one id, if it leads."""
    if f.leader == h:
        yield claim(f.hosts[h].up, "the leader is up", h)


@always
def never_both(f: Fleet, a: Host, b: Host) -> Claims:
    """A property of two ids."""
    yield claim(a == b or not (f.hosts[a].load and b in f.ready), "not both", a, b)


@always
def the_last_is_free(f: Fleet) -> Claims:
    """A property that distinguishes ids."""
    yield claim([*f.hosts.values()][-1].load == 0, "the last one is free")


@step
def stays_ready(before: Fleet, after: Fleet, h: Host) -> Claims:
    """A property of one id in some steps."""
    if before.leader == h:
        yield claim(after.hosts[h].load == before.hosts[h].load, "no new work for the leader", h)


@reachable
def may_lead(f: Fleet, h: Host) -> Claims:
    """Each worker may lead while it has work."""
    yield claim(f.leader == h and f.hosts[h].load == 1, "it leads and works", h)


@eventually_always
def is_up_in_the_end(f: Fleet, h: Host) -> Claims:
    """In the end a worker is up."""
    yield claim(f.hosts[h].up, "it is up", h)


@leads_to
def finishes(f: Fleet, h: Host) -> Whenever:
    """Work is finished."""
    return Whenever(given=f.hosts[h].load == 1, then=f.hosts[h].load == 0)


PROPERTIES = (
    leaders_are_up, never_both, the_last_is_free, stays_ready, may_lead, is_up_in_the_end, finishes,
)  # fmt: skip


def _rule(number: int, guards: list[Any], effects: list[Any]) -> Any:
    def act(f: Fleet, a: Host, b: Host) -> None:
        require(a != b)
        for guard in guards:
            require(guard(f, a, b))
        for effect in effects:
            effect(f, a, b)

    act.__name__ = f"rule{number}"
    return act


def fleet(chance: random.Random) -> System[Fleet]:
    """Return a random system; some treat ids differently, in actions or at the beginning."""
    component, ids = Component("fleet"), HOSTS[: chance.choice([3, 4])]
    for number in range(3):
        guards = [GUARDS[name] for name in chance.sample(sorted(GUARDS), chance.choice([0, 1, 2]))]
        if number == 0 and chance.random() < 0.3:
            guards.append(UNFAIR[chance.choice(sorted(UNFAIR))])
        component.action(fair=chance.choice([None, weak]))(_rule(number, guards, chance.sample(EFFECTS, 2)))
    equal = chance.random() < 0.5
    workers = {h: Worker(load=0 if equal else chance.choice([0, 1])) for h in ids}
    spare = ids if equal else chance.sample(ids, 2)
    start = Fleet(hosts=Map(workers), ready=SetOf(ids), spare=Map({h: True for h in ids if h in spare}))
    mixed = chance.sample(ids, len(ids))
    return System(
        start,
        components=[component],
        properties=chance.sample(PROPERTIES, 3),
        domains={Host: ids},
        alike={Host: chance.choice([[ids], [mixed], [mixed[:2], mixed[2:]]])},
    )


@pytest.mark.slow
@pytest.mark.usefixtures("pure_functions")
def test_random_fleets():
    """Answers are the same with and without merging, also if ids that are called alike are not."""
    seen = Counter[object]()
    for seed in seeds(40):
        system = fleet(random.Random(seed))
        expected = answers(system, engine="reference", symmetry=False, bounds=Bounds(states=400))
        if (Verdict.UNDETERMINED, 0) in expected.values():
            seen["too large"] += 1
            continue
        found = answers(system, engine="learned", symmetry=True)
        assert found == expected
        seen["compared"] += 1
    assert seen["compared"] > seen.total() / 2


@pytest.mark.parametrize(
    ("alike", "message"),
    [
        ([(HOSTS[0], HOSTS[1])], "needs the type of the ids"),
        ({Host: HOSTS}, "Host needs a list of groups"),
        ({Host: [HOSTS, HOSTS[:2]]}, "Host has 'h0' twice"),
    ],
)
def test_wrong_groups(alike, message):
    """What cannot be meant is an error that says what to write."""
    with pytest.raises(SpecError, match=message):
        System(None, alike=alike)
