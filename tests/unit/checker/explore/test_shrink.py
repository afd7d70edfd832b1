"""Shortening a counterexample for readers: fewer steps, fewer faults, fewer changes of lane, and the first objects."""

import time
from typing import Any, NewType

import pytest
from support.systems.deep_bugs import CODE, noisy_lock
from support.systems.small import all_is_done, retry, shop
from unit.checker.explore.contexts import context_of, example_of, line_of, text_of

from clusterproof import Claims, Component, Map, System, always, choose, claim, require, state, unbounded
from clusterproof.checker.search.walks.candidates import try_steps
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.other_objects import renamed_examples
from clusterproof.checker.search.walks.shorten import shortened
from clusterproof.checker.search.walks.shrink import for_any_object, shrunk, size_of

ClerkId = NewType("ClerkId", str)


@state
class Office:
    """An office in which clerks have papers."""

    papers: Map[ClerkId, int]
    wet: bool = False
    closed: bool = False
    lamp: bool = False
    picked: ClerkId | None = None


clerk = Component("clerk", each=ClerkId)
nature = Component("nature")
house = Component("house")


@clerk.action
def stamp(office: Office, c: ClerkId) -> None:
    """Add a paper, up to three."""
    require(office.papers[c] < 3)
    office.papers[c] = office.papers[c] + 1


@nature.fault
def blow(office: Office, c: ClerkId) -> None:
    """The wind brings a paper."""
    require(office.papers[c] == 0)
    office.papers[c] = 1


@nature.fault
def flood(office: Office) -> None:
    """Make the office wet."""
    office.wet = True


@house.action
def switch(office: Office) -> None:
    """Switch the lamp, which does not matter."""
    office.lamp = not office.lamp


@house.action
def close(office: Office) -> None:
    """Close the wet office if the first clerk has a paper."""
    require(office.wet and office.papers[ClerkId("a")] >= 1)
    office.closed = True


@house.action
def pick(office: Office) -> None:
    """Pick somebody with a paper."""
    office.picked = choose([c for c, n in office.papers.items() if n], label="who")


@house.action
def explode(office: Office) -> None:
    """Raise an exception if the lamp is on."""
    require(office.lamp)
    raise ValueError("the lamp")


@always
def two_papers(office: Office) -> Claims:
    """Nobody has two papers."""
    yield claim(all(n < 2 for n in office.papers.values()), "nobody has two papers")


@always
def two_and_one(office: Office) -> Claims:
    """The first clerk does not have two papers while the second has one."""
    yield claim(not (office.papers[ClerkId("a")] == 2 and office.papers[ClerkId("b")] == 1), "not two and one")


@always
def open_office(office: Office) -> Claims:
    """The office is open."""
    yield claim(not office.closed, "it is open")


@always
def nobody_is_picked(office: Office) -> Claims:
    """Nobody is picked."""
    yield claim(office.picked is None, "nobody is picked")


def office(judged: Any, *, explodes: bool = False) -> WalkContext:
    """Return the walk context of an office with three clerks and one property."""
    start = Office(papers=Map((ClerkId(c), 0) for c in "abc"))
    budgets = {blow: unbounded, flood: unbounded} | ({} if explodes else {explode: 0})
    return context_of(System(start, components=[clerk, nature, house], properties=[judged], budgets=budgets))


def shrink(judged: Any, steps: str, says: str, **options: Any) -> str:
    """Return the shortened counterexample, without a search for other paths."""
    context = office(judged, **options)
    return text_of(shrunk(context, example_of(context, steps, says), time.monotonic() + 10, max_states=0))


def test_steps_that_do_not_matter_are_left_out():
    """Steps that do not matter are removed, until every remaining step is needed."""
    steps = "house.switch() clerk[a].stamp() clerk[b].stamp() house.switch() house.switch() clerk[a].stamp()"

    assert shrink(two_papers, steps, "nobody has two papers") == "clerk[a].stamp() clerk[a].stamp()"
    steps = "clerk[a].stamp() house.switch() clerk[a].stamp()"

    assert shrink(two_papers, steps, "nobody has two papers") == "clerk[a].stamp() clerk[a].stamp()"


@pytest.mark.parametrize("opened", [4, 5, 6, 7])
def test_a_step_astray_and_the_way_back_go_together(opened):
    """Two neighbouring steps that can only be removed together are removed."""
    context = context_of(noisy_lock())
    astray = (*CODE[:opened], 0, CODE[opened - 1], *CODE[opened:])
    example = example_of(context, " ".join(f"room.turn({button})" for button in astray), "not all bolts are open")
    found = shrunk(context, example, time.monotonic() + 10, max_states=0)

    assert text_of(found) == " ".join(f"room.turn({button})" for button in CODE)


def test_of_two_ways_the_one_with_fewer_faults_is_left():
    """If either a fault or another step can be removed, the fault is removed; a necessary fault stays."""
    steps = "nature.flood() nature.blow(a) clerk[a].stamp() house.close()"

    assert shrink(open_office, steps, "it is open") == "nature.flood() clerk[a].stamp() house.close()"


def test_a_fault_gives_way_to_a_step_that_does_the_same():
    """A fault is replaced by an action with the same effect."""
    steps = "nature.blow(a) clerk[a].stamp()"

    assert shrink(two_papers, steps, "nobody has two papers") == "clerk[a].stamp() clerk[a].stamp()"


def test_steps_of_one_lane_come_together():
    """Of equally many steps, those with fewer changes of lane are preferred."""
    steps = "clerk[a].stamp() clerk[b].stamp() clerk[a].stamp()"
    expected = "clerk[a].stamp() clerk[a].stamp() clerk[b].stamp()"

    assert shrink(two_and_one, steps, "not two and one") == expected


def test_objects_that_come_first_are_named():
    """The first of several equal objects is named, in arguments and in choices."""
    assert shrink(two_papers, "clerk[c].stamp() " * 2, "nobody has two papers") == "clerk[a].stamp() clerk[a].stamp()"
    steps = "clerk[c].stamp() house.pick()->who=c"

    assert shrink(nobody_is_picked, steps, "nobody is picked") == "clerk[a].stamp() house.pick()->who=a"


@always
def own_papers(office: Office, c: ClerkId) -> Claims:
    """The first clerk may have two papers, and the others none."""
    yield claim(office.papers[c] < (3 if c == "a" else 1), "few papers")


def test_another_object_may_need_fewer_steps():
    """Steps are removed if the same claim is then false for another object, and only on request."""
    context = office(own_papers)
    example = example_of(context, "clerk[a].stamp() clerk[a].stamp() clerk[c].stamp() clerk[a].stamp()", "few papers")
    other = for_any_object(context, example, time.monotonic() + 10)

    assert (other.instance.arguments, text_of(other)) == (("c",), "clerk[c].stamp()")
    assert text_of(shrunk(context, example, time.monotonic() + 10)) == "clerk[a].stamp() " * 2 + "clerk[a].stamp()"


def test_a_way_on_which_a_function_raises_is_none():
    """Shortening continues if an attempt runs into an exception."""
    context = office(two_papers, explodes=True)
    example = example_of(context, "clerk[b].stamp() clerk[c].stamp() clerk[c].stamp()", "nobody has two papers")

    assert text_of(shrunk(context, example, time.monotonic() + 10)) == "clerk[a].stamp() clerk[a].stamp()"


def test_without_time_nothing_is_shrunk():
    """After the deadline or Ctrl-C, the counterexample stays as it is."""
    context = office(two_papers)
    example = example_of(context, "house.switch() clerk[a].stamp() clerk[a].stamp()", "nobody has two papers")
    over, later = time.monotonic() - 1, time.monotonic() + 10

    assert len(shrunk(context, example, over).path.steps) <= 3
    assert len(shrunk(context, example, later, [True], max_states=0).path.steps) <= 3


def test_sizes_are_compared_in_the_order_of_what_matters():
    """Fewer faults matter most, then fewer steps, fewer changes of lane, and earlier objects."""
    context = office(two_papers)
    says = "nobody has two papers"
    best_last = [
        "nature.blow(a) clerk[a].stamp()",
        "clerk[a].stamp() clerk[b].stamp() clerk[a].stamp()",
        "clerk[b].stamp() clerk[b].stamp()",
        "clerk[a].stamp() clerk[a].stamp()",
    ]
    sizes = [size_of(example_of(context, steps, says)) for steps in best_last]

    assert sizes == sorted(sizes, reverse=True)


# ---------------------------------------------------------------- attempts


def test_steps_that_are_not_possible_are_left_out():
    """An attempt skips impossible steps, and ends with the step that violates the claim."""
    context = office(open_office)
    example = example_of(context, "nature.flood() clerk[a].stamp() house.close()", "it is open")
    flood_, stamp_, close_ = example.path.steps

    assert text_of(try_steps(context, example, [close_, flood_, stamp_, close_, stamp_])) == line_of(example.path.steps)
    assert text_of(try_steps(context, example, [flood_, close_])) == "none"
    assert text_of(try_steps(context, example, [])) == "none"


def test_every_exchange_of_two_objects_is_offered():
    """Each object in a counterexample is exchanged for each earlier one."""
    context = office(two_papers)
    example = example_of(context, "clerk[b].stamp() clerk[c].stamp() clerk[c].stamp()", "nobody has two papers")
    offered = [line_of(steps) for steps in renamed_examples(context.compiled, example)]

    assert offered == [
        "clerk[b].stamp() clerk[a].stamp() clerk[a].stamp()",
        "clerk[c].stamp() clerk[b].stamp() clerk[b].stamp()",
        "clerk[a].stamp() clerk[c].stamp() clerk[c].stamp()",
    ]


# ---------------------------------------------------------------- searching for a shorter way

counter = Component("counter")


@state
class Count:
    """A number."""

    value: int = 0


@counter.action
def more(n: Count) -> None:
    """Add one."""
    n.value = n.value + 1


@counter.action
def double(n: Count) -> None:
    """Double the number."""
    require(n.value < 100)
    n.value = 2 * n.value


@always
def not_eight(n: Count) -> Claims:
    """The number is not eight."""
    yield claim(n.value != 8, "not eight")


@pytest.mark.parametrize(("max_states", "expected"), [(10_000, 4), (0, 8)])
def test_a_shorter_way_may_take_other_steps(max_states, expected):
    """Breadth-first search finds a shorter path with other steps, if it may visit enough states."""
    context = context_of(System(Count(), components=[counter], properties=[not_eight]))
    example = example_of(context, "counter.more() " * 8, "not eight")
    found = shortened(context, example, time.monotonic() + 10, max_states)

    assert len((found or example).path.steps) == expected
    assert len(shrunk(context, example, time.monotonic() + 10, max_states=max_states).path.steps) == expected


def test_a_nearer_rest_is_as_good():
    """A run that stops may be replaced by one that stops earlier and violates the same property."""
    context = context_of(shop(all_is_done, jobs=2, without=[retry]))
    far = "worker[j0].start() machine.crash() machine.recover() worker[j1].start() worker[j1].finish()"
    example = example_of(context, far)
    found = shortened(context, example, time.monotonic() + 10, 10_000)

    assert text_of(found) == "worker[j0].start() worker[j1].start() machine.crash() machine.recover()"


def test_there_is_nothing_shorter_than_the_shortest():
    """For a shortest counterexample, the search finds nothing shorter."""
    context = context_of(System(Count(), components=[counter], properties=[not_eight]))
    example = example_of(context, "counter.more() counter.double() counter.double() counter.double()", "not eight")

    assert shortened(context, example, time.monotonic() + 10, 10_000) is None


@state
class Till:
    """The last ticket, whether it was served, and whether a served one was ever called again."""

    ticket: int = 0
    is_served: bool = True
    is_rude: bool = False


def test_a_later_step_may_choose_otherwise():
    """Steps are removed although the choice of a later step has another label without them."""
    till = Component("till")

    @till.action
    def draw(s: Till) -> None:
        s.ticket, s.is_served = s.ticket + 1, False

    @till.action
    def call(s: Till) -> None:
        require(choose([s.ticket]) > 0)
        s.is_rude, s.is_served = s.is_served, True

    @always
    def is_polite(s: Till) -> Claims:
        yield claim(not s.is_rude, "polite")

    context = context_of(System(Till(), components=[till], properties=[is_polite]))
    example = example_of(context, "till.draw() " * 3 + "till.call()->3 " * 2, "polite")
    found = shrunk(context, example, time.monotonic() + 10, max_states=0)

    assert text_of(found) == "till.draw() till.call()->1 till.call()->1"
