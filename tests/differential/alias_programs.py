"""Writes random actions in which names hold parts of the state while these are changed, replaced, moved and deleted."""

import textwrap
from collections.abc import Callable, Sequence
from string import Formatter
from typing import Any

PRELUDE = """
IDS = (0, 1, 2)

def start():
    return World(
        a=Coin(x=0), b=Coin(x=1), u=SetOf(IDS, [0]), v=SetOf(IDS, [1, 2]),
        p=Purse(coin=Coin(x=2), n=0, tags=SetOf(IDS, [2])), q=Purse(coin=Coin(x=3), n=1, tags=SetOf(IDS, [])),
        m=Map({k: Coin(x=4 + k) for k in IDS}), t=Table(IDS, {0: Coin(x=7), 1: Coin(x=8)}),
        w=Table(IDS, {2: Coin(x=9)}),
        sent=frozenset(), seen=frozenset({1}), out=0, steps=0,
    )

def bump(coin):
    coin.x = (coin.x + 3) % 10

def renewed(purse, coin):
    old, purse.coin = purse.coin, coin
    return old

def getter(part):
    return lambda: part

def weight(numbers):
    return sum(2**k for k in numbers)

def worth(coins):
    return sum((k + 1) * (coin.x + 1) for k, coin in coins.items())
"""

PLACES = {
    "coin": ["s.a", "s.b", "s.p.coin", "s.m[{key}]", "{purse}.coin", "{map}[{key}]"],
    "purse": ["s.p", "s.q"],
    "set": ["s.u", "s.v", "{purse}.tags"],
    "map": ["s.m"],
    "table": ["s.t", "s.w"],
}
NEW = {
    "coin": ["Coin(x={int})", "copy.copy({coin})", "evolve({coin}, x={key})"],
    "purse": [
        "Purse(coin=Coin(x=5), n=2, tags=SetOf(IDS, [{key}]))",
        "evolve({purse}, n={key})",
        "copy.copy({purse})",
        "copy.deepcopy({purse})",
    ],
    "set": ["set()", "{{{key}, {key}}}", "set({set} | {set})", "set({set} - {{{key}}})", "copy.copy({set})"],
    "map": ["{{k: Coin(x=k) for k in IDS}}", "{{k: s.m[2 - k] for k in IDS}}", "dict({map})", "copy.deepcopy({map})"],
    "table": ["Table(IDS, {{}})", "Table(IDS, {{{key}: Coin(x=6)}})", "Table(IDS, dict({table}.items()))"],
}
AS_NUMBER = {
    "coin": "{}.x",
    "purse": "{0}.n + 2 * {0}.coin.x + weight({0}.tags)",
    "set": "weight({})",
    "map": "worth({})",
    "table": "worth({})",
}
NUMBERS = [
    *("{coin}.x", "{coin}.x", "{purse}.n", "len({set})", "len({table})", "int({coin} == {coin})", "choose((0, 1))"),
    *("int({set} <= {set})", "int(any(m.coin.x == {key} for m in s.sent))", "len(s.seen)"),
]
CHANGES = [
    "{coin}.x = {int}",
    "bump({coin})",
    "{purse}.n = {int}",
    "{set}.add({key})",
    "{set}.discard({key})",
    "{set} {operator}= {set}",
    "same = {set@1}\n{set@1} {operator}= {set}\ns.out += weight(same)",
    "teams = [{set} {operator} {{1}}]\nfor team in teams:\n    team -= {set}\ns.out += weight(teams[0])",
    "{set} {operator}= {{{key}}}",
    "{table}[{key}] = Coin(x={int})",
    "k = {key}\nif k in {table@1}:\n    {new} = {table@1}[k]\n    del {table@1}[k]\n    s.a = s.a if k else {new}",
    "k = {key}\nif k in {table@1}:\n    {table}[{key}] = {table@1}[k]\n    del {table@1}[k]",
    "{new} = renewed({purse}, Coin(x={int}))",
    "for k, {new} in sorted({map}.items()):\n    s.m[(k + 1) % 3] = {new}",
    "pairs = {table}.items()\ns.t = Table(IDS, {{}})\nfor k, each in pairs:\n    bump(each)\n    s.out += each.x",
    "later = (each.x for each in {map}.values())\ns.m = {{k: Coin(x=1) for k in IDS}}\ns.out += sum(later)",
    "team = {{0, 1}}\nsame = team\nteam {operator}= {set}\ns.out += weight(same)",
    "team = {{0, 1}}\nsame = team\nteam {operator}= s.seen\ns.out += weight(same)",
    "s.seen {operator}= frozenset({set})",
    "s.sent |= {{Letter(coin={coin})}}",
    "s.sent |= {{Letter(coin=s.a)}}\ns.a = Coin(x={int})",
    "if s.sent:\n    s.out += choose(m for m in s.sent if m.coin.x != 4).coin.x",
    "require({int} != 3)",
]


class Writer:
    """Writes one action. pick: chooses one of some options."""

    def __init__(self, pick: Callable[[Sequence[Any]], Any]) -> None:
        self._pick = pick
        self._held: list[tuple[str, str]] = []  # the type and the expression of everything that a name holds
        self._known: dict[str, str] = {}

    def action(self, name: str) -> str:
        """The source of an action. In the end it adds up what its names hold."""
        body = ["require(s.steps < 2)", "s.steps += 1"]
        body += [self._statement() for _ in range(self._pick(range(2, 8)))]
        body += [f"s.out = (3 * s.out + {AS_NUMBER[kind].format(held)}) % 101" for kind, held in self._held]
        if self._pick([False, True]):  # then no object is left in two places
            body += [f"s.{field} = copy.deepcopy(s.{field})" for field in "abpquvmtw"]
        return f"def {name}(s: World):\n" + textwrap.indent("\n".join(body), "    ") + "\n"

    def _statement(self) -> str:
        self._known = {}
        kind = self._pick(["coin", "coin", "set", "purse", "map", "table"])
        forms = [self._hold, self._hold, self._replace, self._move, self._change, self._change, self._change]
        return self._pick(forms)(kind)

    def _hold(self, kind: str) -> str:
        value = self._filled(self._pick([f"{{{kind}}}"] * 5 + NEW[kind][:1]))
        name = f"n{len(self._held)}"
        kept, used = self._pick([("{}", "{}"), ("[{}]", "{}[0]"), ("{{1: {}}}", "{}[1]"), ("[getter({})]", "{}[0]()")])
        self._held.append((kind, used.format(name)))
        return f"{name} = {kept.format(value)}"

    def _replace(self, kind: str) -> str:
        return f"{self._place(kind)} = {self._filled(self._pick([*NEW[kind], f'{{{kind}}}']))}"

    def _move(self, kind: str) -> str:
        one, other, new = self._place(kind), self._place(kind), self._filled(NEW[kind][0])
        return self._pick([f"{one}, {other} = {other}, {one}", f"{one} = {other}\n{other} = {new}"])

    def _change(self, _kind: str) -> str:
        template = self._pick(CHANGES)
        name = f"n{len(self._held)}"
        text = self._filled(template.replace("{new}", name))
        if "{new}" not in template:
            return text
        self._held.append(("coin", name))
        return f"{name} = s.b\n{text}"

    def _place(self, kind: str) -> str:
        return self._filled(self._pick(PLACES[kind]))

    def _filled(self, template: str) -> str:
        return "".join(text + (self._part(name) if name else "") for text, name, _, _ in Formatter().parse(template))

    def _part(self, kind: str) -> str:
        """An expression of a type; "table@1" is the same one each time in a statement."""
        if "@" in kind:
            return self._known.setdefault(kind, self._part(kind.partition("@")[0]))
        if kind in ("key", "operator"):
            return self._pick("012" if kind == "key" else "|-&^")
        if kind == "int":
            return self._filled(self._pick(NUMBERS))
        held = [each for of, each in self._held if of == kind and not (kind == "set" and each.endswith("()"))]
        return self._pick(held) if held and self._pick([False, True]) else self._place(kind)


def program(pick: Callable[[Sequence[Any]], Any], actions: Sequence[str]) -> str:
    """The source of `start()`, and of actions with these names."""
    return PRELUDE + "".join("\n" + Writer(pick).action(name) for name in actions)
