"""Actions that choose among the members of a set are learned in parts: the same states and steps as in one piece."""

from contextlib import suppress
from typing import Any, NewType

import attrs
import pytest
from hypothesis import given
from hypothesis import strategies as st
from support.harness.effort import repeated

from clusterproof import Claims, Component, SetOf, System, Table, always, choose, claim, require, state, weak
from clusterproof.checker.check.selection import instances_of, selected
from clusterproof.checker.search.engines.choice import ENGINES
from clusterproof.checker.search.engines.learned import splitting
from clusterproof.checker.search.engines.learned.learning.division import Division
from clusterproof.checker.search.shared.options import Options
from clusterproof.runtime.action_parts import uses_fixed_values
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.split_system import SplitSystem

Key = NewType("Key", int)
Name = NewType("Name", str)
Plan = NewType("Plan", tuple[int, int, int, int])
KEYS = tuple(map(Key, range(4)))
SEEN: list[int] = []


@state
class Thing:
    """An object of a pool."""


@state
class Desk:
    """Two sets, a number and a small pool."""

    some: SetOf[Key] = SetOf(KEYS, KEYS[:2])
    more: SetOf[Key] = SetOf(KEYS, KEYS[1:])
    number: int = 0
    things: Table[Name, Thing] = Table((Name("t1"), Name("t2")))


workers = Component("workers", fair=weak)


@workers.action
def act(s: Desk, plan: Plan) -> None:
    """Choose in one of several ways, before or after other choices, and change what was chosen."""
    way, guard, change, other = plan
    require(guard == 0 or s.number != guard)
    if other == 1:
        s.number = choose((0, 1))
    if other == 2:
        s.things.add(Thing())
    if way == 0:
        chosen = choose(k for k in s.some if k not in s.more)
    elif way == 1:
        chosen = choose(s.some)
    elif way == 2 and s.number:
        chosen = choose(k for k in s.more if k != s.number)
    elif way == 3:
        chosen = choose(k for k in s.some for _ in s.more)
    elif way == 4:
        chosen = Key((choose(s.some) + choose(k for k in s.more if k)) % 4)
    elif way == 6:
        chosen = choose(k for k in s.some if k == 0 or require(s.number < 2))
    elif way == 7:
        chosen = choose(choose((k, Key(0))) for k in s.some if k != s.number)
    elif way == 8:
        chosen = choose(k for k in s.some if s.more.discard(k) is None)
    elif way == 9:
        chosen = KEYS[0]
        with suppress(BaseException):
            chosen = choose(k for k in s.some if k in s.more)
    elif way == 11:
        seen: set[int] = set()
        chosen = choose(k for k in s.some if k % 2 not in seen and not seen.add(k % 2))
    elif way == 12:
        known: list[int] = []

        def is_first(k: int) -> bool:
            known.append(k % 2)
            return known.count(k % 2) == 1

        chosen = choose(k for k in s.some if is_first(k))
    elif way == 13:
        try:
            chosen = choose(k for k in s.some if 1 / (k - 1))
        except ZeroDivisionError:
            chosen = KEYS[3]
    else:
        chosen = choose(KEYS[1:3])
    if change == 0:
        s.some.discard(chosen)
    elif change == 1:
        s.more ^= {chosen}
    else:
        s.some.add(Key((chosen + 1) % 4))
        s.number = int(chosen) % 3


@always
def some_are_left(s: Desk) -> Claims:
    """Refuted by some plans."""
    yield claim(len(s.some) + len(s.more) > 1, "something is left")


plans = st.tuples(st.integers(0, 13), st.integers(0, 2), st.integers(0, 2), st.integers(0, 2))


@pytest.fixture(autouse=True)
def _with_small_sets_split(monkeypatch):
    monkeypatch.setattr(splitting, "MANY_IDS", len(KEYS))


def facts(engine: str, compiled: Compiled) -> Any:
    """What a search counted and found."""
    run = ENGINES[engine](compiled, instances_of(compiled, selected(compiled.system, None)), Options(symmetry=False))
    levels = [(level.states, level.transitions, level.stuttering) for level in run.levels][: run.depth + 1]
    verdicts = [(answer.verdict, len(answer.counterexamples)) for answer in run.answers]
    return (
        run.states,
        run.transitions,
        run.stuttering,
        levels,
        verdicts,
        set(run.exhausted),
        {str(i) for i in run.fired},
    )


@repeated(40)
@given(chosen=st.lists(plans, min_size=1, max_size=3, unique=True))
def test_parts_do_what_the_whole_does(chosen):
    """The learned engine, with actions in parts, agrees with the reference engine in everything that it counts."""
    system = System(Desk(), components=[workers], properties=[some_are_left], domains={Plan: chosen})
    system = attrs.evolve(system, deadlock="forbidden")

    assert facts("learned", Compiled(system)) == facts("reference", Compiled(system))


@pytest.mark.parametrize("way", [11, 12, 13])
@pytest.mark.parametrize("change", [0, 1, 2])
def test_options_that_depend_on_other_members_stay_together(way, change):
    """An action is not divided if an option depends on which members came before it, or if one member ends the list."""
    system = System(
        Desk(some=SetOf(KEYS, KEYS)),
        components=[workers],
        properties=[some_are_left],
        domains={Plan: [(way, 0, change, 0)]},
    )

    assert facts("learned", Compiled(system)) == facts("reference", Compiled(system))


@pytest.mark.parametrize(("way", "parts"), [(0, 4), (1, 4), (3, 4), (4, 4), (5, 1), (8, 1)])
def test_only_choices_among_members_are_divided(way, parts):
    """Other choices stay in one piece, and so do options that need a choice or a change of their own."""
    compiled = Compiled(System(Desk(), components=[workers], domains={Plan: [(way, 0, 0, 0)]}))
    divided = Division.of(SplitSystem(compiled.system, compiled, {}), Options())

    assert len(divided.parts(compiled.instances[0])) == parts


def test_an_assignment_to_a_slice_is_a_memory():
    """A condition that assigns to a slice may treat a member differently after others."""

    def is_first(member):
        SEEN[len(SEEN) :] = [member]
        return len(SEEN) == 1

    assert not uses_fixed_values(is_first)
