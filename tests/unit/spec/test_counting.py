"""`count`, `total` and `matching`: their results, what they record, and functions that they refuse."""

import functools
from collections.abc import Callable
from typing import Any

import pytest
from support.systems.language import HOUSE, A, B, C, Color, House, Id, Lamp, footprint, reads

from clusterproof import Component, Map, SetOf, SpecError, choose, cover, require, state
from clusterproof.runtime.evaluation import Evaluation, Evaluator
from clusterproof.runtime.folds import BEGIN, Folds
from clusterproof.runtime.schema import Schema

SEEN: list[Id] = []
SIZES = {"small": 0}


@state
class Boxes:
    """What is in each box."""

    boxes: Map[int | str, SetOf[str]]


def is_big(i: Id, c: House) -> bool:
    """Return whether a lamp is big."""
    return c.lamps[i].size > 1


def size_of(i: Id, c: House) -> int:
    """Return the size of a lamp."""
    return c.lamps[i].size


def is_colored(i: Id, c: House, color: Color) -> bool:
    """Return whether a lamp has this color and the door is open."""
    return c.door and c.lamps[i].color is color


def evaluated(function: Callable[..., Any], start: House = HOUSE) -> tuple[Schema, Evaluation]:
    """Return the evaluation of an action that is made from the function."""
    schema = Schema(start)
    action = Component("tester").action(function)
    return schema, Evaluator(schema).run_action(action, (), schema.row(start), "tester.act()")


def folded(function: Callable[..., Any], start: House = HOUSE) -> tuple[Schema, Folds]:
    """Return the schema, and the folds (counts and totals) of the action."""
    schema, evaluation = evaluated(function, start)
    assert evaluation.folds is not None
    return schema, evaluation.folds


def paths(schema: Schema, slots: tuple[int, ...]) -> list[str]:
    """Return the paths of slots."""
    return [schema.slots[slot].path for slot in slots]


def test_values():
    """Outside of an evaluation, `count`, `total` and `matching` give the same results as a loop, also for some ids
    only.
    """
    assert HOUSE.lamps.count(is_big, HOUSE) == 1
    assert HOUSE.lamps.matching(is_big, HOUSE) == (B,)
    assert HOUSE.lamps.count(is_big, HOUSE, among=(A, C)) == 0
    assert HOUSE.rooms.matching(lambda i, c: c.rooms[i] > 1, HOUSE) == (B, C)
    assert HOUSE.lit.count(lambda i: i != A) == 1
    assert HOUSE.rooms.total(lambda i, c: c.rooms[i] - 2, HOUSE) == sum(size - 2 for size in HOUSE.rooms.values())
    assert HOUSE.lamps.total(size_of, HOUSE) == sum(lamp.size for lamp in HOUSE.lamps.values())
    assert HOUSE.lamps.total(size_of, HOUSE, among=(A, C)) == HOUSE.lamps[A].size
    assert HOUSE.lit.total(lambda _, each: each, -(10**30)) == -2 * 10**30
    assert HOUSE.lamps.matching(is_colored, HOUSE, Color.RED) == (A, B)


def test_views():
    """Inside an action, `count`, `total` and `matching` give the same results."""

    def act(c: House) -> None:
        c.notes = (
            c.lamps.count(is_big, c),
            c.rooms.matching(lambda i, h: h.rooms[i] > 1, c),
            c.lit.count(lambda _: True),
            c.rooms.total(lambda i, h: h.rooms[i], c),
        )

    assert footprint(act).writes == {"notes": (1, (B, C), 2, sum(HOUSE.rooms.values()))}


def test_everything_looked_at_is_read():
    """The footprint contains everything that was read for each id, including whether the object exists."""
    assert reads(lambda c: c.lamps.count(is_big, c)) == [
        "lamps[a]",
        "lamps[a].size",
        "lamps[b]",
        "lamps[b].size",
        "lamps[c]",
    ]


def test_what_comes_after_rests_on_the_result():
    """Later reads depend only on the result of a count, and slots that are read again afterwards are recorded
    separately.
    """

    def act(c: House) -> None:
        require(c.door)
        if c.lamps.count(is_big, c) == 1:
            c.owner = c.lamps[B].room

    schema, folds = folded(act)
    slots, joins = zip(*folds.trail(), strict=True)
    assert paths(schema, folds.exact) == ["door", "lamps[b]", "lamps[b].room"]
    assert [len(each) for each in slots] == [1, 2, 2, 1, 2]
    assert paths(schema, (*slots[-2], *slots[-1])) == ["lamps[c]", "lamps[b]", "lamps[b].room"]
    assert joins == (BEGIN, (1, 0), (2, 1), (3, 1), None)


def test_totals_rest_on_the_sum_so_far():
    """A total records the sum after each id, to which missing objects add nothing."""

    def act(c: House) -> None:
        require(c.lamps.total(size_of, c) == 2)

    _, joins = zip(*folded(act)[1].trail(), strict=True)
    sizes = [lamp.size for lamp in HOUSE.lamps.values()]
    assert joins == (BEGIN, (1, sizes[0]), (2, sum(sizes)), (3, sum(sizes)), None)


def test_what_was_read_before_is_not_read_again():
    """A slot that was read before a count is not recorded again in it."""

    def act(c: House) -> None:
        require(c.door)
        require(c.lamps.count(is_colored, c, Color.RED) == 2)

    schema, folds = folded(act)
    assert "door" not in paths(schema, tuple(slot for slots, _ in folds.trail() for slot in slots))[1:]
    assert all(schema.slots[part.slots[1]].path == "door" for part in folds.each[0].parts[:2])


def test_the_branches_of_a_choice_fold_once():
    """A count before a choice is evaluated once, and one after it for each option."""

    def before(c: House) -> None:
        c.notes = c.lamps.count(is_big, c) + choose(range(3))

    def after(c: House) -> None:
        option = choose(range(3))
        c.notes = c.lamps.count(is_big, c) + option

    assert len(folded(before)[1].each) == 1
    assert len(folded(after)[1].each) == 3
    notes = [footprint(act).outcomes for act in (before, after)]
    assert notes[0] == notes[1] == [(str(n), {"notes": n + 1}) for n in range(3)]


def test_the_component_counts_for_itself():
    """A count in `runs_when` is recorded separately from those in the action."""
    tester = Component("tester", runs_when=lambda c: c.lamps.count(is_big, c) == 1)

    @tester.action
    def act(c: House) -> None:
        c.notes = choose((c.lamps.count(is_colored, c, Color.RED), c.lamps.count(is_colored, c, Color.BLUE)))

    schema = Schema(HOUSE)
    evaluation = Evaluator(schema).run_action(act, (), schema.row(HOUSE), "tester.act()")
    assert [outcome.label for outcome in evaluation.outcomes] == ["2", "0"]


def test_what_was_counted_is_no_soft_read():
    """A slot that was counted is not a soft read, because its value matters."""

    def act(c: House) -> None:
        require(c.lamps.count(lambda i, h: h.lamps[i].room == A, c) == 1)
        c.lamps.add(Lamp())

    schema, evaluation = evaluated(act)
    assert {"lamps[a].room", "lamps[b].room"} <= set(paths(schema, evaluation.reads))
    assert not {"lamps[a].room", "lamps[b].room"} & set(paths(schema, tuple(evaluation.soft_reads)))


def test_inside_of_another_one():
    """A count inside another count is recorded as part of the read for one id."""

    def neighbours(i: Id, c: House) -> bool:
        return c.lamps.count(is_big, c) > 0 and i != C

    def act(c: House) -> None:
        require(c.rooms.count(neighbours, c) == 2)

    _, folds = folded(act)
    assert len(folds.each) == 1
    assert len(folds.each[0].parts) == 3


def test_ended_by_an_exception():
    """If a function ends with an exception during a count, its reads for this id are recorded one by one."""

    def picky(i: Id, c: House) -> bool:
        return require(c.rooms[i] < 2)

    def act(c: House) -> None:
        try:
            c.rooms.count(picky, c)
        except BaseException:  # noqa: BLE001  (a function of the user's may do this)
            c.notes = "ended"

    schema, folds = folded(act)
    assert not folds.each[0].complete
    assert paths(schema, folds.exact) == ["rooms[b]"]
    assert len(folds.each[0].parts) == 1


def remembers_globally(i: Id, _c: House) -> bool:
    """Remember what it reads in a global collection."""
    SEEN.append(i)
    return True


def assigns_globally(i: Id, _c: House) -> bool:
    """Remember what it reads in a global variable."""
    global LAST  # noqa: PLW0603  (that is what is refused)
    LAST = i
    return True


def with_memory(i: Id, _c: House, seen: list[Id] = []) -> bool:  # noqa: B006  (that is what is refused)
    """Remember what it reads in an argument."""
    return not seen.append(i)


def assigns(i: Id, c: House) -> bool:
    """Change the state."""
    c.lamps[i].size = 3
    return True


def guesses(i: Id, c: House) -> bool:
    """Return no answer."""
    return c.lamps[i].size  # type: ignore[return-value]


def weighs(_i: Id, c: House) -> float:
    """Return a number that is not whole."""
    return c.lamps[A].size / 2


def chooses(_i: Id, _c: House) -> bool:
    """Make a choice."""
    return choose((True, False))


def marks(_i: Id, _c: House) -> bool:
    """Reach a mark."""
    cover("seen")
    return True


class Sized:
    """A class with a method."""

    def is_it(self, _i: Id) -> bool:
        """Return an answer; as a method, it could remember something."""
        return True


def closed(c: House, seen: list[Id]) -> int:
    """Count with a lambda that remembers."""
    return c.lamps.count(lambda i, _: not seen.append(i), c)


ESCAPES: dict[str, tuple[Callable[[House], object], str]] = {
    "a closure": (lambda c: closed(c, []), r"uses seen of the function around it"),
    "a global list": (lambda c: c.lamps.count(remembers_globally, c), r"uses the global SEEN, a list"),
    "a global dict": (lambda c: c.lamps.count(lambda _, h: SIZES["small"] == h.hall.size, c), r"uses the global SIZES"),
    "a global variable": (lambda c: c.lamps.count(assigns_globally, c), r"assigns to the global LAST"),
    "a default": (lambda c: c.lamps.count(with_memory, c), r"has a default value that is a list"),
    "a partial": (lambda c: c.lamps.count(functools.partial(is_big, c=c)), r"a partial might remember what it saw"),
    "a method": (lambda c: c.lamps.count(Sized().is_it), r"a method might remember what it saw"),
    "a list": (lambda c: c.lamps.count(lambda i, seen: not seen.append(i), []), r"a list might change"),
    "a list in a tuple": (
        lambda c: c.lamps.count(lambda i, seen: not seen[0].append(i), ([],)),
        r"a tuple might change",
    ),
    "an object": (lambda c: c.lamps.count(lambda i, _: i == A, Sized()), r"a Sized might change"),
    "a part of the state": (
        lambda c: c.lamps.count(lambda i, lamps: i in lamps, c.lamps),
        r"a place in the state might",
    ),
    "a write": (lambda c: c.lamps.count(assigns, c), r"assigns to the state inside count\(\)"),
    "a choice": (lambda c: c.lamps.count(chooses, c), r"choose\(\) inside count\(\)"),
    "a mark": (lambda c: c.lamps.matching(marks, c), r"cover\('seen'\) inside matching\(\)"),
    "no answer": (lambda c: c.lamps.count(guesses, c), r"guesses returned 0 for 'a': count needs True or False"),
    "half an answer": (lambda c: c.lamps.total(weighs, c), r"weighs returned 0.0 for 'a': total needs a whole number"),  # type: ignore[arg-type]
    "yes and no": (lambda c: c.lamps.total(is_big, c), r"is_big returned False for 'a': total needs a number"),
    "a total that closes": (lambda c: c.lamps.total(lambda i: len(str(c)) + len(i)), r"uses c of the function around"),
    "a set of ids": (lambda c: c.lamps.count(is_big, c, among={A}), r"the order of a set changes"),
    "objects": (lambda c: c.lamps.count(is_big, c, among=c.lamps.values()), r"a place in the state is not an id"),
}


@pytest.mark.parametrize("escape", ESCAPES)
def test_what_might_escape(escape):
    """A function for `count` or `total` that could leak more than its result is refused with what to write instead."""
    look, says = ESCAPES[escape]
    with pytest.raises(SpecError, match=says) as raised:
        footprint(lambda c: require(look(c) is not None))
    assert "\n  " in str(raised.value)


def test_a_map_of_states():
    """A plain state is accepted as an argument, so that tests can call the same functions as actions."""
    lamps = Map({A: Lamp(size=2), B: Lamp()})
    assert lamps.count(lambda _, lamp: lamp.size == 2, Lamp(size=2)) == 2


@pytest.mark.usefixtures("with_side_effects")
def test_collections_that_are_written_alike():
    """What was counted in one set is not taken for another one whose id looks the same."""
    boxes = Boxes(boxes=Map({1: SetOf(["ball"], ["ball"]), "1": SetOf(["ball"])}))
    schema = Schema(boxes)
    counted = set()

    def act(s: Boxes) -> None:
        counted.add((len(s.boxes[1]), len(s.boxes["1"])))

    Evaluator(schema).run_action(Component("tester").action(act), (), schema.row(boxes), "tester.act()")
    assert counted == {(1, 0)}
