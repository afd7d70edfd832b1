"""Functions that treat interchangeable ids differently are found when they are evaluated."""

from typing import NewType

import pytest
from support.strategies.symmetric_systems import reach
from support.systems.from_actions import Id, Plant, SomeId, Thing, planted

from clusterproof import (
    Claims,
    Component,
    Map,
    SetOf,
    SpecError,
    StepInfo,
    System,
    Table,
    Whenever,
    always,
    claim,
    cover,
    leads_to,
    require,
    state,
    step,
)
from clusterproof.checker.search.engines.learned.orbits.classes import Classes, IdClass, SymmetryLost, find_classes
from clusterproof.checker.search.engines.learned.orbits.symmetry_check import SymmetryCheck
from clusterproof.models import mini_cluster
from clusterproof.runtime.compiled import Compiled

Worker = NewType("Worker", str)


@state
class Crew:
    """Which workers are up, and which one leads."""

    up: Map[Worker, bool]
    tired: SetOf[Worker]
    leader: Worker | None = None


def crew(action, *properties):
    """Return a system with three interchangeable workers, and one action besides waking up."""
    component = Component("crew")

    @component.action
    def wake(c: Crew, w: Worker) -> None:
        """A worker wakes up."""
        c.up[w] = True

    component.action(action)
    workers = [Worker(name) for name in ("ann", "bob", "cy")]
    start = Crew(up=Map((w, False) for w in workers), tired=SetOf(workers))
    return Compiled(System(start, components=[component], properties=properties, symmetric=[Worker]))


def watch_everything(compiled, classes=None):
    """Check all evaluations in all states."""
    watch = SymmetryCheck(compiled, classes or find_classes(compiled))
    evaluations = []
    compiled.observe = lambda row, who, found: evaluations.append((row, who, found))
    reach(compiled)
    for row, who, found in evaluations:
        watch.check(row, who, found)
    return watch, evaluations


def elect(c: Crew, w: Worker) -> None:
    """Any worker who is up may become the leader."""
    require(c.up[w])
    c.leader = w


def compare(c: Crew, w: Worker) -> None:
    """Replace a leader whose name comes later."""
    require(c.up[w])
    if c.leader is None or w < c.leader:
        c.leader = w


def pick_the_largest(c: Crew) -> None:
    """Make the last worker by name the leader, of those who are up."""
    awake = [w for w, up in c.up.items() if up]
    c.leader = max(awake, default=None)


def stop_at_the_first(c: Crew) -> None:
    """Change every worker who is read before the first one who is up."""

    def look(w: Worker) -> bool:
        c.tired.add(w)
        return c.up[w]

    any(look(w) for w in c.up)


def cover_one(c: Crew, w: Worker) -> None:
    """Reach a mark for only one worker."""
    require(c.up[w])
    c.leader = w
    if w == "bob":
        cover("bob leads")


@pytest.mark.slow
def test_what_is_symmetric_passes():
    """Actions that treat all ids alike are accepted in every state."""
    _, evaluations = watch_everything(crew(elect))
    assert len(evaluations) > 6
    watch_everything(Compiled(mini_cluster.system(p=2)))


@pytest.mark.parametrize("action", [compare, pick_the_largest, stop_at_the_first, cover_one])
def test_declared_symmetry_that_is_none_is_an_error(action):
    """If ids are declared symmetric, an action that compares them, takes the largest, or treats one differently is an
    error.
    """
    with pytest.raises(
        SpecError, match=rf"crew\.{action.__name__}\(\w*\) treats ids differently that are declared symmetric"
    ):
        watch_everything(crew(action))


def test_watching_is_seen_by_nobody():
    """Observers do not see evaluations of renamed rows, which may be unreachable."""
    compiled = crew(elect)
    watch = SymmetryCheck(compiled, find_classes(compiled))
    seen = []
    compiled.observe = lambda row, _who, _found: seen.append(row)

    watch.check(compiled.initial_rows()[0], compiled.instances[0])

    assert seen == []
    assert compiled.observe is not None


IDS = tuple(Id(name) for name in "abc")


def take(p: Plant) -> None:
    """Take an id from the pool."""
    if len(p.things) < len(p.things.ids):
        p.things.add(Thing())


def take_twice(p: Plant) -> None:
    """Count the objects whose ids come first by name."""
    require(p.other < 2 and "b" in p.things and "a" not in p.things)
    p.other += 1


def lose(p: Plant, i: Id) -> None:
    """Delete an object."""
    require(i in p.things)
    del p.things[i]


def test_pools_that_are_told_apart_lose_their_symmetry():
    """If ids were found to be interchangeable but are not, they are no longer merged, without an error for the user."""
    compiled = Compiled(planted([take, take_twice, lose], start=Plant(things=Table(IDS), marked=SetOf(IDS))))
    wrong = Classes(of=(IdClass(hint=Id, ids=IDS, declared=False, pooled=True),))

    with pytest.raises(SymmetryLost, match=r"take_twice\(\) treats Ids of one pool differently") as lost:
        watch_everything(compiled, wrong)
    assert lost.value.hints == {Id}


@pytest.mark.slow
def test_a_deadline_for_a_free_id_is_noticed():
    """If a free id has a running deadline, free ids are not interchangeable, which is noticed."""

    def greet(p: Plant, i: Id) -> None:
        require(i not in p.things)
        p.third = 1

    def visit(p: Plant, i: Id) -> None:
        require(i in p.things)
        p.third = 1

    start = Plant(things=Table(IDS), marked=SetOf(IDS))
    watch_everything(Compiled(planted([take, lose, (visit, {"within_seconds": 5})], start=start)))
    with pytest.raises(SymmetryLost, match="has a deadline, although a may be free"):
        watch_everything(Compiled(planted([take, lose, (greet, {"within_seconds": 5})], start=start)))

    def greet_some(p: Plant, i: SomeId) -> None:
        greet(p, i)

    some = planted([take, lose, (greet_some, {"within_seconds": 5})], start=start, domains={SomeId: IDS})
    with pytest.raises(SymmetryLost, match="has a deadline, although a may be free"):
        watch_everything(Compiled(some))


# ---------------------------------------------------------------- properties


@always
def the_leader_is_up(c: Crew) -> Claims:
    """Names the current leader in its claim."""
    for w, up in c.up.items():
        yield claim(up or c.leader != w, "who leads is up", w)


@always
def ann_never_leads(c: Crew) -> Claims:
    """Names one worker in its code."""
    yield claim(c.leader != "ann", "ann does not lead")


@always
def says_who(c: Crew, w: Worker) -> Claims:
    """Has the name of a worker in the text of its claim, so that the claims differ."""
    yield claim(c.leader != w, f"{w} does not lead", w)


@always
def never_leads(c: Crew, w: Worker) -> Claims:
    """A property of each worker."""
    yield claim(c.leader != w, "it does not lead", w)


@step
def leads_by_election(before: Crew, after: Crew, by: StepInfo) -> Claims:
    """Reads which action was taken."""
    if before.leader != after.leader:
        yield claim(by.arguments == (after.leader,), "who is elected leads", after.leader)


@step
def by_ann(before: Crew, after: Crew, by: StepInfo) -> Claims:
    """Reads whether one certain worker took the step."""
    yield claim(by.arguments != ("ann",) or before.leader == after.leader, "ann changes no leader")


@leads_to
def wakes_to_lead(c: Crew, w: Worker) -> Whenever:
    """A leads_to property of each worker."""
    return Whenever(given=c.up[w], then=c.leader == w)


@pytest.mark.parametrize(
    ("prop", "apart"),
    [
        (the_leader_is_up, set()),
        (ann_never_leads, {Worker}),
        (says_who, {Worker}),
        (never_leads, set()),
        (leads_by_election, set()),
        (by_ann, {Worker}),
        (wakes_to_lead, set()),
    ],
    ids=lambda value: getattr(value, "name", None),
)
def test_properties_that_tell_ids_apart_are_known(prop, apart):
    """A property says the same about renamed objects, or it reports the types by which states must not be merged."""
    compiled = crew(elect, prop)
    rows = reach(compiled).rows
    watch = SymmetryCheck(compiled, find_classes(compiled))

    found = set()
    for row in rows:
        for about in compiled.property_instances(prop):
            if prop.kind == "step":
                for taken in compiled.steps(row).steps:
                    found |= watch.check_property(about, row, taken.raw, taken.instance)[0]
            else:
                found |= watch.check_property(about, row)[0]
    assert found == apart
