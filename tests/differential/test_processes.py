"""A process does what its coroutine does when Python runs it, on random programs."""

from __future__ import annotations

import random
import re
import textwrap
import types
from itertools import count
from typing import TYPE_CHECKING, Any

import attrs
import pytest
from support.harness.cuts import cutting_early
from support.harness.effort import scaled
from support.systems.processes import module_with

from clusterproof import Bounds, System, process
from clusterproof.checker.check import check_system

if TYPE_CHECKING:
    from collections.abc import Generator, Sequence
    from pathlib import Path

IDS = (0, 1)
TURNS = 30
START = ("a: int = 1", "b: int = 2 + me", "i: int = 0", "j: int = 0", "t: tuple[int, ...] = ()")


class Program:
    """Writes the body of a random process. What it computes ends up in `s.log`."""

    def __init__(self, seed: int) -> None:
        self._draw, self._numbers = random.Random(seed), count()

    def text(self) -> str:
        """Return the statements."""
        return "\n".join([*START, self._label(), *(self._statement(3, in_loop=False) for _ in range(3))])

    def _value(self) -> str:
        first = self._draw.choice([*"abij", "s.x", "sum(t)", "sum(a for a in (b, 1))", "(lambda b: a + b)(1)"])
        return f"({first} + {self._draw.choice(['a', 'b', 's.x', 'me', '1', '2'])}) % 5"

    def _test(self) -> str:
        plain = f"{self._value()} < {self._draw.randint(1, 4)}"
        assigning = f"({self._draw.choice('ab')} := {self._value()})"
        others = [f"{plain} and {assigning}", f"{assigning} or {plain}", f"({assigning} if {plain} else 1)"]
        return self._draw.choice([plain] * 9 + others + [f"0 < s.x < {assigning}"])

    def _label(self) -> str:
        return f"await label('l{next(self._numbers)}')"

    def _block(self, depth: int, *, in_loop: bool, first: Sequence[str] = ()) -> str:
        statements = (self._statement(depth - 1, in_loop=in_loop) for _ in range(self._draw.randint(1, 3)))
        return textwrap.indent("\n".join([*first, *statements]), "    ")

    def _statement(self, depth: int, *, in_loop: bool) -> str:
        draw, name = self._draw, self._draw.choice(["a", "b", "s.x"])
        if depth > 0 and draw.random() < 0.45:
            return self._compound(depth, in_loop=in_loop)
        if draw.random() < 0.3:
            return self._label()
        leave = draw.choice(["return", *["break", "continue"] * 3 * in_loop])
        return draw.choice(
            [
                *[f"{name} = {self._value()}", f"s.log = (s.log * 7 + {self._value()}) % 1009"] * 3,
                *[f"if {self._test()}: {leave}"] * (1 + 2 * in_loop),
                f"a, b = b, {self._value()}",
                f"{draw.choice('ab')} ^= 1",
                f"t = (*t, {self._value()})[-2:]",
                f"{self._label()}\n" * in_loop + f"{name} = choose([0, 3])",  # loops would multiply the outcomes
                f"require({self._value()} + {self._value()} > 0)",
                f"with suppress(ZeroDivisionError):\n    {name} = 4 // ({self._value()})",
                f"try:\n    a = 4 // ({self._value()})\nexcept ZeroDivisionError:\n    {draw.choice(['b = a', leave])}",
            ]
        )

    def _compound(self, depth: int, *, in_loop: bool) -> str:
        draw, kind = self._draw, self._draw.choice(["if", "if", "while", "for", "match"])
        if kind == "match":
            last = draw.choice(["1", "_", "b", f"a if {self._test()}"])
            cases = (f"case {each}:\n{self._block(depth, in_loop=in_loop)}" for each in ("0", last))
            return f"match {self._value()}:\n" + textwrap.indent("\n".join(cases), "    ")
        ranges = [f"i in range({self._value()})", f"j in reversed(range({self._value()}))", "i in t"]
        head = {
            "if": self._test(),
            "while": draw.choice([self._test(), "True"]),
            "for": draw.choice([*ranges, "i, j in [(a, 1), (2, s.x)]"]),
        }[kind]
        first = [f"s.x = {self._value()}"] * (draw.random() < 0.5) + [self._label()] if kind == "while" else []
        orelse = f"\nelse:\n{self._block(depth, in_loop=in_loop)}" if draw.random() < 0.4 else ""
        return f"{kind} {head}:\n{self._block(depth, in_loop=in_loop or kind != 'if', first=first)}{orelse}"


class BlockedError(Exception):
    """A coroutine has met a false `require`."""


def as_plain_python(module: Any, choices: list[int]) -> Any:
    """Return the coroutine function, with labels that suspend it, and with these results of `choose`."""

    @types.coroutine
    def label(name: str) -> Generator[str, None, None]:
        yield name

    def require(condition: bool) -> None:
        if not condition:
            raise BlockedError

    names = {"label": label, "require": require, "choose": lambda _: choices.pop(0)}
    return types.FunctionType(module.p.__code__, {**vars(module), **names})


def next_label(coroutine: Any) -> str:
    """Run a coroutine to its next label."""
    try:
        return str(coroutine.send(None))
    except StopIteration:
        return "done"


def compare_one_run(module: Any, made: Any, draw: random.Random) -> None:
    """Take turns at random, in the actions and in the coroutines, and compare after each."""
    (s,) = System(module.World(), components=[made]).initial_states
    plain, choices = types.SimpleNamespace(x=0, log=0), list[int]()
    running = [as_plain_python(module, choices)(plain, me) for me in IDS]
    places = [next_label(each) for each in running]
    for _ in range(TURNS):
        assert ([made.at(s, me) for me in IDS], s.x, s.log, choices) == (places, plain.x, plain.log, [])
        if places == ["done", "done"]:
            return
        me = draw.choice([me for me in IDS if places[me] != "done"])
        outcomes = made.steps[places[me]].outcomes(s, me)
        if not outcomes:
            choices += [0] * 1000
            with pytest.raises(BlockedError):
                next_label(running[me])
            return
        chosen, s = draw.choice(sorted(outcomes.items()))
        choices += map(int, re.findall(r"\d", chosen))
        places[me] = next_label(running[me])


@pytest.mark.parametrize("seed", range(scaled(60)))
def test_steps_are_those_of_the_coroutine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, seed: int) -> None:
    """Two processes stand at the same labels as their coroutines, wait where these do, and leave the same state."""
    monkeypatch.setattr("clusterproof.runtime.purity_check.MAX_VARIED", 0)  # it would repeat every step
    module = module_with(tmp_path, Program(seed).text(), "s: World, me: int")
    made = process(ids=IDS)(module.p)

    for run in range(2):
        compare_one_run(module, made, random.Random(run))


@pytest.mark.parametrize("seed", range(scaled(6)))
def test_the_engines_find_the_same_states(tmp_path: Path, seed: int) -> None:
    """The learned engine, which cuts the generated functions into statements, counts as the reference engine does."""
    module = module_with(tmp_path, Program(seed).text(), "s: World, me: int")
    system = System(module.World(), components=[process(ids=IDS)(module.p)], properties=[module.anything])
    bounded = attrs.evolve(system, bounds=Bounds(depth=5))

    with cutting_early():
        learned = check_system(bounded, engine="learned")

    assert learned.states == check_system(bounded, engine="reference").states > 1
