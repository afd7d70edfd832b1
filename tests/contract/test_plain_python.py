"""A specification means what plain Python means, or is refused with its line, however it is written and asked."""

import linecache
import runpy
import subprocess
import sys
import textwrap

import pytest
from support.harness.commands import run_command
from support.harness.effort import pairs

from clusterproof import SpecError
from clusterproof.checker.cli.arguments import parse
from clusterproof.checker.cli.explorer.session import Session
from clusterproof.checker.cli.explorer.start import start_of
from clusterproof.checker.results.verdict import Verdict
from clusterproof.runtime.surroundings import purity_assumptions
from clusterproof.testing import check_system, explore_system, to_state_machine

pytestmark = pytest.mark.usefixtures("in_empty_folder")

SPECIFICATION = """\
import collections, dataclasses, datetime, enum, functools, itertools, logging, operator, os, queue, random, time
from types import SimpleNamespace
from clusterproof import *

@state
class Lease:
    holder: str = ""

@state
class Desk:
    n: int = 0
    m: int = 0
    lease: Lease | None = None

VACANT = Lease()
{outside}
clerk = Component("clerk")

@clerk.action
def work(s: Desk) -> None:
    require(s.n < {size})
    s.n += 1
    if s.n == {size} and s.m == {size}:
{inside}

@clerk.action
def rest(s: Desk) -> None:
    require(s.m < {size})
    s.m += 1

@always
def counts(s: Desk):
    yield claim(s.n >= 0, "it is a count")

system = System(Desk(), components=[clerk], properties=[counts])
"""

REFUSED = {
    "a class attribute": ("class Metrics: runs = 0", "Metrics.runs += 1", "changes Metrics.runs"),
    "a global": ("SEEN = False\ndef note():\n    global SEEN\n    SEEN = True", "note()", "changes SEEN"),
    "a list": ("LOG = []", "LOG.append(s.n)", "changes LOG"),
    "a default": ("def note(seen=[]): seen.append(1)", "note()", "changes seen"),
    "a namespace": ("STATS = SimpleNamespace(n=0)", "STATS.n += 1", "changes STATS.n"),
    "a queue": ("JOBS = queue.Queue()", "JOBS.put(1)", "changes JOBS"),
    "an iterator": ("IDS = itertools.count()", "s.lease = Lease(holder=str(next(IDS)))", "may advance IDS"),
    "a generator of numbers": ("LINK = SimpleNamespace(rng=random.Random())", "s.m = int(LINK.rng.random())", "choose"),
    "a partial": ("roll = functools.partial(random.randint, 1, 1)", "s.m = roll()", "random.randint"),
    "a caught clock": ("", "try: time.time()\nexcept Exception: pass", "Timer"),
    "the date": ("", "s.m = min(datetime.datetime.now().year, 0)", "datetime.now"),
    "a key": ("", "s.m = len(min('a', 'b', key=hash))", "hash"),
    "a set": ("", "s.lease = Lease(holder=next(iter({'a', 'b', 'c'})))", "order of a set"),
    "is": ("", "s.m = int(s.lease is VACANT)", "write == or !="),
    "type": ("COST = {Desk: 1}", "s.m = COST.get(type(s), 0)", "isinstance"),
}

ALLOWED = {
    "output": ("log = logging.getLogger('desk')", "log.info('%s', s.n); print(end='')"),
    "a cache": ("@functools.cache\ndef half(n): return n // 2", "s.m = half(s.n)"),
    "a cached property": (
        "class Rules:\n    @functools.cached_property\n    def m(self): return 0\nR = Rules()",
        "R.m",
    ),
    "scratch space": ("STACK = []", "STACK.append(s.n); s.m = STACK.pop()"),
    "unique objects": (
        "MISSING, Kind = object(), enum.Enum('Kind', 'A')",
        "s.m = int(Kind(1) is Kind.A)",
    ),
    "a sentinel": ("MISSING = object()", "s.m = int({}.get(1, MISSING) is MISSING and s.lease is None)"),
    "a constant set": ("", "s.lease = Lease(holder=min({'a', 'b'}))"),
}


def written(outside, inside, size=2):
    """Write a specification whose code runs in its last state, and return its system."""
    text = SPECIFICATION.format(outside=outside, inside=textwrap.indent(inside, " " * 8), size=size)
    with open("desk.py", "w") as file:  # noqa: PTH123
        file.write(text)
    return runpy.run_path(file.name, run_name="the_desk")["system"]


@pytest.fixture(autouse=True)
def _new_source():
    """Each test has another text under the same name."""
    linecache.clearcache()


@pytest.mark.parametrize("way", REFUSED)
def test_it_is_refused_with_its_line(way):
    """The command names the file and the line, and does not blame clusterproof."""
    outside, inside, advice = REFUSED[way]
    written(outside, inside)

    ran = run_command("check", "desk.py:system")

    assert ran.code == 2
    assert advice in ran.said
    assert " at desk.py:" in ran.said


@pytest.mark.slow
@pytest.mark.parametrize("way", REFUSED)
@pytest.mark.parametrize("ask", [lambda system: explore_system(system, seed=0, examples=20), to_state_machine])
def test_random_runs_refuse_it_too(way, ask):
    """The state machine does so before its first run."""
    outside, inside, advice = REFUSED[way]

    with pytest.raises(SpecError, match=advice):
        ask(written(outside, inside, size=1))


@pytest.mark.slow
@pytest.mark.parametrize("way", ["a global", "a list", "a partial", "a set", "is", "type"])
@pytest.mark.parametrize("engine", ["reference", "learned"])
def test_it_is_refused_after_many_states(way, engine):
    """The branch is first taken long after the first evaluations, and in a function that may have been cut."""
    outside, inside, advice = REFUSED[way]

    with pytest.raises(SpecError, match=advice):
        check_system(written(outside, inside, size=100), engine=engine, audit=False)


@pytest.mark.parametrize("way", ["a list", "a partial", "is"])
def test_the_explorer_refuses_it_in_the_state_where_it_runs(way, tmp_path):
    """Its page shows the message of this error."""
    outside, inside, advice = REFUSED[way]
    written(outside, inside, size=1)
    options = parse(["explorer", "desk.py:system"])
    options.began = 0.0
    session = Session(subject=start_of(options).subject, directory=tmp_path)
    rest = next(each for each in session.view((0,), 0)["steps"] if each["action"] == "rest")

    with pytest.raises(SpecError, match=advice):
        session.view((0, rest["number"]), 1)


@pytest.mark.parametrize("outside", ["SEEN = False", ""])
def test_a_refused_change_is_taken_back(outside):
    """Otherwise the next check in the same process would find the flag set, and pass."""
    system = written(f"{outside}\ndef note():\n    global SEEN\n    SEEN = True", "note()")

    for _ in range(2):
        with pytest.raises(SpecError, match="changes SEEN"):
            check_system(system)


@pytest.mark.parametrize("way", ALLOWED)
def test_it_is_allowed(way):
    """Nothing that it leaves behind can change a later result."""
    assert check_system(written(*ALLOWED[way])).verdict is Verdict.PROVED


def test_files_and_the_environment_are_assumptions():
    """They may be constant, and a field of the same name is none of them."""
    system = written("def door(s): return s.open", "s.m = len(os.environ) and door and 0")

    assert purity_assumptions(system.functions) == ("work uses os.environ, which may be different elsewhere",)


def test_a_function_with_an_assertion_is_probed():
    """Pytest compiles it from another syntax tree than that of its source."""
    system = written("", "pass")
    vacant = system.functions[0].__globals__["VACANT"]

    @system.components[0].action
    def vacate(s: type(system.initial)) -> None:
        assert s.n >= 0
        s.m = int(s.lease is vacant)

    with pytest.raises(SpecError, match="write == or !="):
        check_system(system)


TOOLS = {
    "coverage by monitoring": ["-m", "coverage", "run", "--rcfile=monitoring.ini", "--branch"],
    "coverage by tracing": ["-m", "coverage", "run", "--rcfile=tracing.ini", "--branch"],
    "a debugger": ["-m", "pdb", "-c", "break desk.py:23, False", "-c", "continue", "-c", "quit"],
}


@pytest.mark.slow
@pytest.mark.parametrize(("tool", "way"), pairs(TOOLS, ["a partial", "is", "output"]))
def test_it_works_beside_other_tools(tool, way, tmp_path):
    """They watch the same code, and each switches off the events that it has seen."""
    written(*(REFUSED | ALLOWED)[way][:2], size=30)
    (tmp_path / "monitoring.ini").write_text("[run]\ncore = sysmon\n")
    (tmp_path / "tracing.ini").write_text("[run]\ncore = ctrace\n")
    script = "import desk, clusterproof.testing as t\ntry: t.check(desk.system); print('passed')\n"
    (tmp_path / "ask.py").write_text(script + "except desk.SpecError as error: print('refused', error)\n")

    done = subprocess.run(
        [sys.executable, *TOOLS[tool], "ask.py"], input="", capture_output=True, text=True, check=False
    )

    assert ("passed" if way in ALLOWED else REFUSED[way][2]) in done.stdout, done.stdout + done.stderr
    if "coverage" in tool:
        report = [sys.executable, "-m", "coverage", "report", "--include=desk.py", "--show-missing"]
        assert " 100%" in subprocess.run(report, capture_output=True, text=True, check=True).stdout
