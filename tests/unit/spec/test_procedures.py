"""A procedure keeps its meaning, its labels and its lines in the process that calls it."""

from pathlib import Path
from typing import Any

import pytest
from support.systems.processes import FIRST_LINE, module_with

from clusterproof import SpecError, System, label, process, state
from clusterproof.checker.testing import check
from clusterproof.errors import UserCodeError

A = "await label('a')\n"
ADD = "async def add(s, n: int = 5) -> int:\n await label('add')\n s.x += n\n return s.x\n"


def last_state(made: Any, first: Any) -> Any:
    """Return the state in which a process without choices ends."""
    (s,) = System(first, components=[made]).initial_states
    while made.at(s) != "done":
        (s,) = made.steps[made.at(s)].outcomes(s).values()
    return s


def test_all_calls_share_the_action_of_a_label(tmp_path: Path) -> None:
    """A budget counts the steps of all calls, and a restart cannot tell which call is meant."""
    module = module_with(tmp_path, "await add(s)\nawait add(s, n=1)\nawait add(s, 2)", below=ADD)
    made = process(module.p)
    system = System(module.World(), components=[made], properties=[module.anything], budgets={made.steps["add"]: 2})

    assert last_state(made, module.World()).x == 8
    assert check(system).states == 3
    with pytest.raises(SpecError, match="in several places"):
        made.restart(system.initial_states[0], at="add")


def test_a_procedure_keeps_the_globals_and_lines_of_its_file(tmp_path: Path) -> None:
    """Names of the caller hide nothing, a later assignment counts, and an error names the right file."""
    library = module_with(tmp_path, A + "s.x = max(require({0: 0}.get(0)), 12 // N)", below="N = 1")
    imports = f"import {library.__name__} as library\nN = 2\nmax = min"
    module = module_with(tmp_path, "await library.p(s)", below=imports)
    made = process(module.p)

    library.N = 3
    assert last_state(made, module.World()).x == 4
    library.N = 0
    with pytest.raises(UserCodeError, match=f"at {library.__name__}.py:{FIRST_LINE + 1}$"):
        last_state(made, module.World())


@state
class Digits:
    """What closures have written."""

    text: str = ""


def test_procedures_keep_their_closures() -> None:
    """Two procedures from one factory share a label, but not the factory's variables."""

    def writer(digit: str) -> Any:
        async def write(whole: Digits) -> None:
            await label("write")
            whole.text = "".join(whole.text + s for s in [digit])

        return write

    one, two, digit = writer("1"), writer("2"), "3"

    @process
    async def typist(s: Digits) -> None:
        await one(s)
        await two(s)
        s.text += digit

    assert last_state(typist, Digits()).text == "123"


def test_a_replaced_procedure_is_refused(tmp_path: Path) -> None:
    """Python would call the new one."""
    module = module_with(tmp_path, "await add(s)", below=ADD)
    made = process(module.p)
    module.add = module.other

    with pytest.raises(SpecError, match="add was replaced"):
        last_state(made, module.World())


@pytest.mark.parametrize(
    ("body", "below", "says"),
    [
        ("await f(s)", "async def f(s): await g(s)\nasync def g(s): await f(s)", r"recursive \(f -> g -> f\)"),
        ("add(s)", ADD, "without await"),
        ("add = other\nawait add(s)", ADD, "only a label or a procedure"),
        ("await asyncio.sleep(1)", "import asyncio", "only a label or a procedure"),
        ("await add(s, 1, 2)", ADD, "too many"),
        ("await add(*[s])", ADD, r"no \*"),
        ("s.x += await add(s)", ADD, "computed before"),
        ("y = 1\ns.x = y + await add(s, y := 2)", ADD, "computed before"),
        ("s.x = sum([await add(s) for _ in 'ab'])", ADD, "line of its own"),
        ("s.x = 1 < 0 < await add(s)", ADD, "line of its own"),
        ("match 1:\n case 1 if await add(s): pass", ADD, "line of its own"),
        ("with suppress(): await add(s)", ADD, "inside `try` or `with`"),
        ("await label('add')\nawait add(s)", ADD, "already"),
        ("await add(s)", ADD.replace("n: int", "n"), "n of add is used after a label, so it needs a type"),
        ("await f(s.box)", "async def f(box: Box):\n await label('b')\n box.n = 1", "part of the state"),
        ("g = await f(1)\nawait f(2)\ns.x = g()", "async def f(n): return lambda: n", "returns a function"),
        (
            "g = []\nawait f(g, 1)\nawait f(g, 2)\ns.x = g[0]()",
            "async def f(out, n): out.append(lambda: n)",
            "returns a function",
        ),
    ],
)
def test_what_inlining_would_change_is_refused(tmp_path: Path, body: str, below: str, says: str) -> None:
    """The message says why, and names a line."""
    module = module_with(tmp_path, A + body, below=below)

    with pytest.raises(SpecError, match=rf"(?s){says}.*\n  at program\d+\.py:\d\d$"):
        last_state(process(module.p), module.World())


@pytest.mark.filterwarnings("ignore:coroutine .* was never awaited")
@pytest.mark.parametrize(
    ("body", "below"),
    [("HANDLERS[s.x](s)", "HANDLERS = [add]"), ("if not added(s): s.x = 1", "def added(s): return add(s)")],
)
def test_a_procedure_that_is_called_indirectly_needs_await_too(tmp_path: Path, body: str, below: str) -> None:
    """Its code would never run, and its result would count as true."""
    module = module_with(tmp_path, A + body, below=ADD + below)
    system = System(module.World(), components=[process(module.p)], properties=[module.anything])

    with pytest.raises(SpecError, match=r"(?s)add\(\) without await.*\n  at program\d+\.py:\d\d$"):
        check(system)
