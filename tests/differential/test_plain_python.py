"""Actions mean what the same Python means on plain objects, or stop with an error that names their line."""

import copy
import linecache
import random
import re
from collections.abc import Callable
from typing import Any

import pytest
from differential.alias_programs import program
from differential.plain_python import PlainPython, picture
from hypothesis import HealthCheck, assume, given, settings
from hypothesis import strategies as st
from support.harness.effort import scaled, seeds

import clusterproof
from clusterproof import Claims, Component, Map, SetOf, SpecError, System, Table, always, claim, state
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.choice import ENGINES
from clusterproof.checker.search.engines.learned import splitting
from clusterproof.errors import UserCodeError
from clusterproof.runtime import views
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.drafts import Drafts
from clusterproof.runtime.set_algebra import SetAlgebra

ACTIONS = ("one", "other")


@state
class Coin:
    """A record."""

    x: int


@state
class Purse:
    """A record with a record and a set."""

    coin: Coin
    n: int
    tags: SetOf[int]


@state
class Letter:
    """A message with a record."""

    coin: Coin


@state
class World:
    """Two of most things, so that they can be swapped."""

    a: Coin
    b: Coin
    p: Purse
    q: Purse
    u: SetOf[int]
    v: SetOf[int]
    m: Map[int, Coin]
    t: Table[int, Coin]
    w: Table[int, Coin]
    sent: frozenset[Letter]
    seen: frozenset[int]
    out: int
    steps: int


def system_of(source: str, actions: tuple[str, ...], *properties: Any) -> System[World]:
    """The program as a specification. Its source can be found, so that the checker can rewrite it."""
    names = {
        name: getattr(clusterproof, name) for name in ("Map", "SetOf", "Table", "evolve", "require", "choose", "claim")
    }
    names |= {"Coin": Coin, "Purse": Purse, "Letter": Letter, "World": World, "copy": copy, "__name__": "program"}
    linecache.cache["<program>"] = len(source), None, source.splitlines(keepends=True), "<program>"
    exec(compile(source, "<program>", "exec"), names)
    component = Component("program")
    for name in actions:
        component.action(names[name])
    return System(names["start"](), components=[component], properties=properties)


def agrees(source: str) -> bool:
    """Compare the first steps of a program with the oracle; False if it is refused."""
    compiled, oracle = Compiled(system_of(source, ACTIONS[:1])), PlainPython(source, ACTIONS[:1])
    try:
        steps = compiled.steps(compiled.initial_rows()[0]).steps
    except (SpecError, UserCodeError) as error:
        assert re.search(r"\n  at <program>:\d+$", str(error)), f"{error}\n{source}"  # noqa: PT017
        return False
    found = {picture(compiled.schema.state(step.row)) for step in steps}
    assert found == set(map(picture, oracle.after(oracle.actions[0], oracle.start))), source
    return True


def seeded(count: int) -> list[str]:
    """Some programs with one action."""
    return [program(random.Random(seed).choice, ACTIONS[:1]) for seed in seeds(count)]


@pytest.mark.slow
def test_most_programs_run_and_agree():
    """Errors are the exception: most random programs take the steps that Python takes."""
    programs = seeded(100)

    assert sum(map(agrees, programs)) > 0.8 * len(programs)


@pytest.mark.slow
@settings(
    max_examples=scaled(6), derandomize=True, deadline=None, database=None, suppress_health_check=list(HealthCheck)
)
@given(data=st.data())
def test_every_engine_finds_the_states_of_python(monkeypatch, data):
    """Each engine counts the states of the oracle and proves that there is no other, also with split sets."""
    monkeypatch.setattr(splitting, "MANY_SETS", 0)
    monkeypatch.setattr(splitting, "LARGE_SET", 0)
    source = program(lambda options: data.draw(st.sampled_from(options)), ACTIONS)
    assume(agrees(source))
    expected = PlainPython(source, ACTIONS).states()

    @always
    def is_known(s: World) -> Claims:
        yield claim(picture(s) in expected, "Python reaches this state")

    try:
        results = [check_system(system_of(source, ACTIONS, is_known), engine=engine) for engine in ENGINES]
    except SpecError as error:
        results, refused = [], str(error)
    else:
        refused = "".join(one.properties[0].reason for one in results if one.verdict is Verdict.ERROR)
    assume("\n  at <program>:" not in refused)

    assert [(one.verdict, one.states) for one in results] == [(Verdict.PROVED, len(expected))] * len(ENGINES), source


def names_are_places(monkeypatch: pytest.MonkeyPatch) -> None:
    """A new record overwrites the fields of the old one."""
    assign = Drafts.assign

    def overwrite(drafts: Drafts, node: Any, key: Any, value: Any) -> None:
        if type(value) is Coin and node.shape.kind != "table":
            node.children[key].x = value.x
        else:
            assign(drafts, node, key, value)

    monkeypatch.setattr(Drafts, "assign", overwrite)


def operators_make_new_sets(monkeypatch: pytest.MonkeyPatch) -> None:
    """An operator such as `|=` does not change a set of the state in place."""
    for name in ("and", "or", "sub", "xor"):
        monkeypatch.setattr(views._SetView, f"__i{name}__", getattr(SetAlgebra, f"__{name}__"))


def plain_sets_stay(monkeypatch: pytest.MonkeyPatch) -> None:
    """`team -= s.down` does not change the team in place."""
    monkeypatch.setattr(SetAlgebra, "_reflected", lambda _self, left, combine: combine(left))


@pytest.mark.slow
@pytest.mark.parametrize("plant", [names_are_places, operators_make_new_sets, plain_sets_stay])
def test_the_oracle_finds_planted_defects(monkeypatch, plant: Callable[[pytest.MonkeyPatch], None]):
    """The comparison fails if the language loses Python's meaning."""
    plant(monkeypatch)

    with pytest.raises(AssertionError, match="def one"):
        sum(map(agrees, seeded(150)))
