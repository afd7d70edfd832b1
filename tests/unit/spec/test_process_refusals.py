"""What cannot be translated into steps with certainty is refused, with its line and what to write."""

from pathlib import Path

import pytest
from support.systems.processes import FIRST_LINE, module_with

from clusterproof import SpecError, System, process

A, B = "await label('a')\n", "await label('b')\n"

# The body, a part of the message, and the line within the body; -1 is that of the definition.
REFUSED = [
    ("try:\n    await label('a')\nexcept KeyError:\n    pass", "inside `try` or `with`", 0),
    ("with suppress():\n    await label('a')", "inside `try` or `with`", 0),
    (A + "try:\n    return\nfinally:\n    s.x = 1", "no `finally`", 1),
    (A + "await labelled()", "only a label or a procedure can be awaited", 1),
    (A + "await (s.x == 1)", "require", 1),
    (A + "label('b')", "without await", 1),
    (A + "clusterproof.label('b')", "without await", 1),
    (A + "y = await label('b')", "inside an expression", 1),
    (A + "await label(f'b{s.x}')", "constant text", 1),
    (A + "await label('b', last=True)", "no such option", 1),
    (A + "await label('b', fair=True)", "is no promise", 1),
    (A + "await label('b', within_seconds=s.x)", "before the process runs", 1),
    (A + A, f"is in line {FIRST_LINE} already", 1),
    ("await label('done')", "when it has ended", 0),
    ("s.x = 1", "no label", -1),
    (A + "yield 1", "does not yield", 1),
    (A + "def f(): pass", "no definitions", 1),
    (A + "async with other: pass", "async with", 1),
    (A + "global y", "global y", 1),
    (A + "return 3", "no result", 1),
    (A + "s = World()", "parameter s is assigned", 1),
    (A + "match 1:\n    case s: pass", "parameter s is assigned", 2),
    (A + "y = 1\ndel y", "y is deleted", 2),
    (A + "s.x = len([1 for n in (1, 2) if (y := n)])", "`:=` is inside", 1),
    (A + "while s.x == 0:\n    pass", "forever", 1),
    (A + "while True:\n    s.x = 1", "forever", 1),
    (A + "while True:\n    if s.x: await label('b')", "forever", 1),
    (A + "y = 0\nwhile not y:\n    y = s.x", "10,000 times", 2),
    ("y: float = random.random()\n" + A + "s.x = y", "only gives its variables fixed values", 0),
    ("y = 1\n" + A + "s.x = y", "needs a type", 0),
    ("y: int = 1\n" + A + "y: str = ''", "two types", 2),
    ("y: Unknown = 1\n" + A + "s.x = y", "before the process runs", 0),
    ("at: int = 1\n" + A + "s.x = at", "cannot be called `at`", 0),
    ("y: Serial = 0\n" + A + "s.x = y", "y: HeldSerial", 0),
    ("y: list[int] = []\n" + A + "s.x = len(y)", "a tuple or a frozenset", 0),
    ("y: 'list[int]' = []\n" + A + "s.x = len(y)", "a tuple or a frozenset", 0),
    ("y: typing.Any = iter((1, 2))\n" + A + "s.x = next(y)", "fixed values", 1),
    (A + "y: typing.Any = iter((1, 2))\n" + B + "s.x = next(y)", "holds a tuple_iterator", 2),
    (A + "if s.x: y: int = 1\n" + B + "s.x = y", "may have no value", 1),
    (A + "y: int\ns.x and (y := 1)\n" + B + "s.x = y", "may have no value", 2),
    (A + "match s.x:\n    case y: pass\n" + B + "s.x = y", "needs a type", 2),
    (A + "for y, z in [(1, 2)]:\n    " + B, "y: YourType in a line above", 1),
    (A + "for y in (1, 2):\n    " + B + "    s.x = y", "YourType` in a line above", 1),
    (A + "for s.x in range(2):\n    " + B, "plain variables", 1),
    (A + "y: str\nfor y in s.members:\n    " + B, "may change its items", 2),
    (A + "y: int\nfor y in s.counts.values():\n    " + B, "may change its items", 2),
    (A + "y: int\nfor y in (n for n in range(2) if s.x):\n    " + B, "may change its items", 2),
    (A + "y: str\nfor y in {'a', 'b'}:\n    " + B, "sorted", 2),
    ("y: int = s.x\n" + A, "before the first label", 0),
    ("while s.x < 3:\n    " + A, "before the first label", 0),
    ("y: int = choose([1, 2])\n" + A, "before the first label", 0),
    ("require(False)\n" + A, "before the first label", 0),
    (A + "box: Box = s.box\n" + B + "s.x = box.n", "part of the state", 2),
    (A + "boxes: tuple[Box] = (s.box,)\n" + B + "s.x = boxes[0].n", "part of the state", 2),
    (A + "y: frozenset[str] = s.members\n" + B + "s.x = len(y)", "part of the state", 2),
    (A + "p.restart(s)", "cannot restart itself", 1),
    (A + "for each in [p]: each.restart(s)", "cannot restart itself", 1),
    (A + "y: int\nfor y in __import__('itertools').repeat(1):\n    " + B, "may change its items", 2),
    (A + "y: Box = Box()\ns.box = y\n" + B + "s.box.n = 1\ns.x = y.n", "its later changes", 3),
    ("y: tuple[Box] = (Box(),)\n" + A + "s.box = y[0]\n" + B + "s.x = y[0].n", "its later changes", 3),
]


def first_step(folder: Path, body: str) -> object:
    """Make a process, and take its step `a`."""
    module = module_with(folder, body)
    module.p = process(module.p)
    return module.p.steps["a"].outcomes(System(module.World(), components=[module.p]).initial_states[0])


@pytest.mark.parametrize(("body", "says", "line"), REFUSED)
def test_a_refusal_names_the_line(tmp_path: Path, body: str, says: str, line: int) -> None:
    """The message says what is wrong, then what to write, then where."""
    with pytest.raises(SpecError) as raised:
        first_step(tmp_path, body)

    _, _, place = str(raised.value).splitlines()
    assert says in str(raised.value)
    assert place.endswith(f".py:{FIRST_LINE + line}")


def test_a_label_in_another_function_is_refused(tmp_path: Path) -> None:
    """A function that a process calls has no labels."""
    with pytest.raises(SpecError, match="outside a process"):
        first_step(tmp_path, A + "labelled()")


@pytest.mark.parametrize(
    ("parameters", "ids", "says"),
    [
        ("s", None, "takes the state"),
        ("s: World, *, me: int", [0], "takes the state"),
        ("s: World, me: int", None, "if, and only if"),
        ("s: World", [0], "if, and only if"),
        ("s: World, me: int", 2, "a list or a range"),
        ("s: World, me: str", {"a", "b"}, "a list or a range"),
        ("s: World, me: int", [1, 1], "twice"),
        ("s: World, me: int", [], "at least one id"),
    ],
)
def test_parameters_fit_the_ids(tmp_path: Path, parameters: str, ids: object, says: str) -> None:
    """A process takes the state, and an id exactly if it has a list of different ones."""
    with pytest.raises(SpecError, match=says):
        process(ids=ids)(module_with(tmp_path, A, parameters).p)


def test_a_plain_function_is_no_process() -> None:
    """The message asks for `async def`."""
    with pytest.raises(SpecError, match="write async def"):
        process(lambda _: None)
