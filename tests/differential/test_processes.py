"""A process does what its coroutine does when Python runs it, on random programs."""

import inspect
import random
import re
import textwrap
import types
from itertools import count
from typing import TYPE_CHECKING, Any

import attrs
import pytest
from support.harness.cuts import cutting_early
from support.harness.effort import seeds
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
        self._procedures: list[str] = []
        self._calls_left = 0
        self._is_procedure = False

    def module(self, folder: Path, procedures: int) -> Any:
        """Return a module with the process `p`, and procedures whose variables have the same names."""
        below = ""
        for number in range(procedures):
            self._is_procedure = True
            statements = (self._statement(2, in_loop=False) for _ in range(2))
            turn = self._draw.choice(["pass", self._label()])
            search = f"for j in range(3):\n    if {self._value()} == j: return j\n    {turn}"
            body = textwrap.indent("\n".join([*START[2:], *statements, search, f"return {self._value()}"]), "    ")
            below += f"async def f{number}(s: World, me: int, a: int, b: int = 3) -> int:\n{body}\n"
            self._procedures.append(f"f{number}")
            self._calls_left = 1
        self._is_procedure = False
        self._calls_left *= 3
        return module_with(folder, self.text(), "s: World, me: int", below)

    def _call(self) -> str:
        self._calls_left -= 1
        value = self._value()
        arguments = self._draw.choice([value, "b, a", f"b=(a := {value}), a=a", "me"])
        return f"await {self._draw.choice(self._procedures)}(s, {self._draw.choice(['me', 'me', 'b'])}, {arguments})"

    def _calling_value(self) -> str:
        """Return a value with calls in it, while the function may have more."""
        if self._calls_left <= 0:
            return self._value()
        forms = ["CALL", "CALL", "(CALL + s.x) % 5", "(CALL + CALL) % 5", "s.x and CALL", "CALL or a or CALL"]
        forms += ["CALL if s.x < 2 else b", "max(i, CALL)", "await f0(s, me, CALL)", "(b := CALL)"]
        return "(" + re.sub("CALL", lambda _: self._call(), self._draw.choice(forms)) + ")"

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
        if self._calls_left > 0 and draw.random() < 0.5:
            forms = [f"{name} = VALUE", "s.log = (VALUE + s.log * 7) % 1009", "if VALUE < 2: s.x = a"]
            forms += [f"while VALUE > 1:\n    {self._label()}\n    if a: continue\n    break\nelse:\n    s.x = 4"]
            forms += ["if a == 1: return VALUE"] if self._is_procedure else []
            return draw.choice(forms).replace("VALUE", self._calling_value())
        returns = [f"return {self._value()}"] * 3 if self._is_procedure else ["return"]
        leave = draw.choice([*returns, *["break", "continue"] * 3 * in_loop])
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
    def label(name: str) -> Generator[str]:
        yield name

    def require(condition: bool) -> None:
        if not condition:
            raise BlockedError

    names = {**vars(module), "label": label, "require": require, "choose": lambda _: choices.pop(0)}
    for name, function in inspect.getmembers(module, inspect.iscoroutinefunction):
        names[name] = types.FunctionType(function.__code__, names, name, function.__defaults__)
    return names["p"]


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


@pytest.mark.parametrize("seed", seeds(60))
def test_steps_are_those_of_the_coroutine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, seed: int) -> None:
    """Two processes stand at the same labels as their coroutines, wait where these do, and leave the same state."""
    monkeypatch.setattr("clusterproof.runtime.purity_check.MAX_REPEATED", 0)  # it would repeat every step
    module = Program(seed).module(tmp_path, procedures=seed % 3)
    made = process(ids=IDS)(module.p)

    for run in range(2):
        compare_one_run(module, made, random.Random(run))


@pytest.mark.parametrize("seed", seeds(5))
def test_the_engines_find_the_same_states(tmp_path: Path, seed: int) -> None:
    """The learned engine, which cuts the generated functions into statements, counts as the reference engine does."""
    module = Program(seed).module(tmp_path, procedures=seed % 2)
    system = System(module.World(), components=[process(ids=IDS)(module.p)], properties=[module.anything])
    bounded = attrs.evolve(system, bounds=Bounds(depth=5))

    with cutting_early():
        learned = check_system(bounded, engine="learned")

    assert learned.states == check_system(bounded, engine="reference").states > 1
