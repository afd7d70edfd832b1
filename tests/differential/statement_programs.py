"""Writes random functions whose statements share lists, closures and iterators, with branches, loops and exceptions."""

import random
import textwrap
from string import Formatter

from differential.alias_programs import PRELUDE

NUMBERS = [
    "a",
    "b",
    "s.out",
    "s.a.x",
    "coin.x",
    "s.m[a % 3].x",
    "len(s.u)",
    "len(s.seen)",
    "sum(items)",
    "{key}",
    "get()",
]
TESTS = ["{int} % 2 == 0", "{int} < {int}", "{key} in s.u", "a in team", "{test} and {test}"]
READING = [
    "a = {int} % 4",
    "b += {int} % 3",
    "a, b = b % 5, a",
    "coin = s.m[{int} % 3]",
    "coin = Coin(x={int} % 5)",
    "items = [{int}, {key}]",
    "items.append({int} % 3)",
    "other = items",
    "other.append({key})",
    "team.add({int} % 3)",
    "team = set(s.u)",
    "get = lambda: a",
    "get = lambda k=b: k",
    "later = (s.m[k].x + a for k in IDS)\n{simple}\nb += sum(later) % 3",
    "a = sum(a + b for b in range(2)) % 4",
    "b = (c := {int}) % 3 + c % 2",
    "del b\nif {test}:\n    b = 1\ntry:\n    b += 1\nexcept NameError:\n    b = 0",
    "try:\n    a = 6 // ({int} % 3) % 4\nexcept ZeroDivisionError as error:\n    b = len(error.args)",
    "flag = [1, True, 1.0][{int} % 3]\na = len(str(flag))",
]
NESTING = [
    "if {test}:\n{block}",
    "if {test}:\n{block}\nelse:\n{block}",
    "if {test}:\n{block}\n    return",
    "for k in range({int} % 3):\n{block}\n    if {test}:\n        break",
    "match {int} % 3, coin:\n    case 0, _:\n    {{inner}}\n    case a, Coin(x=b) if {test}:\n    {{inner}}",
]
ACTING = [
    "s.out = {int} % 5",
    "s.a.x = {int} % 3",
    "s.m[{int} % 3].x = {int} % 3",
    "s.m[{key}] = Coin(x={int} % 3)",
    "s.u.add({int} % 3)",
    "s.u.discard({key})",
    "s.seen |= {{{int} % 3}}",
    "a = choose(range({int} % 3 + 1))",
    "b = choose(s.seen) + choose((0, 1))",
    "require({test})",
    "require({test} and {test})",
]
CLAIMING = ["yield claim({test}, 'first')", "yield from (claim({test}, 'second') for _ in range(a % 2))"]

BEGINNING = "a, b, coin, items, other, team = 0, 1, s.a, [], [], set()\nget = {get}"


class Writer:
    """Writes the statements of one function."""

    def __init__(self, draw: random.Random, own: list[str]) -> None:
        self._draw, self._simple, self._depth = draw, [*READING, *own, *own], 0

    def function(self, head: str, end: str) -> str:
        """The source of a function. Half of them have no closure at first, so that they are cut from the start."""
        first = BEGINNING.format(get=self._draw.choice(["lambda: 1", "int"]))
        statements = [self._statement() for _ in range(self._draw.randrange(3, 8))]
        if self._draw.random() < 0.7:
            first = first.partition("\n")[0]
            statements = [each.replace("get()", "2") for each in statements]
        return f"{head}\n{textwrap.indent(chr(10).join([first, *statements, end]), '    ')}\n"

    def _statement(self) -> str:
        is_nested = self._depth < 2 and self._draw.random() < 0.3
        self._depth += 1
        text = self._filled(self._draw.choice(NESTING if is_nested else self._simple))
        while "    {inner}" in text:
            text = text.replace("    {inner}", textwrap.indent(self._part("block"), "    "), 1)
        self._depth -= 1
        return text

    def _filled(self, template: str) -> str:
        return "".join(text + (self._part(name) if name else "") for text, name, _, _ in Formatter().parse(template))

    def _part(self, kind: str) -> str:
        if kind == "block":
            return textwrap.indent("\n".join(self._statement() for _ in range(self._draw.randrange(1, 3))), "    ")
        options = {"key": "012", "int": NUMBERS, "test": TESTS, "simple": self._simple}[kind]
        return self._filled(self._draw.choice(options))


def program(seed: int) -> str:
    """The source of `start()`, the actions `one` and `other`, and the property `holds`."""
    draw, total = random.Random(seed), "(a + b + coin.x + sum(items) + len(other) + len(team))"
    actions = [
        Writer(draw, ACTING).function(f"def {name}(s: World):", f"s.steps = (s.steps + 1 + {total} % 3) % 4")
        for name in ("one", "other")
    ]
    holds = Writer(draw, CLAIMING).function("def holds(s: World):", f"yield claim({total} % 7 != 3, 'last')")
    return "\n".join([PRELUDE, *actions, holds])
