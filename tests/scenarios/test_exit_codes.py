"""Each command gives each of its exit codes, as docs/reference/verdicts.md lists them.

Scripts read nothing but this number, so these tests stay quick whatever they take. They look only at commands.
"""

import shutil
import sys
from contextlib import chdir
from pathlib import Path
from socketserver import BaseServer
from unittest.mock import Mock

import pytest
from support.harness.commands import run_command, run_on
from support.kubernetes import dumps
from support.kubernetes.builder import app, as_text, budget, node, service, thing, workload
from support.kubernetes.full_nodes import asking

from clusterproof.checker.cli.arguments import COMMANDS

SPECIFICATION = """
from clusterproof import Claims, Component, System, always, claim, require, state

@state
class Stairs:
    step: int = 0

walker = Component("walker")

@walker.action
def climb(s: Stairs) -> None:
    require(s.step < 3)
    s.step += 1

@always
def on_the_stairs(s: Stairs) -> Claims:
    yield claim(s.step <= 3, "the walker is on the stairs")

@always
def near_the_ground(s: Stairs) -> Claims:
    yield claim(s.step < 2, "the walker is near the ground")

@always
def silent(s: Stairs) -> Claims:
    yield from ()

@always(needs=["fall"])
def unhurt(s: Stairs) -> Claims:
    yield claim(s.step >= 0, "the walker is not in the cellar")

@always
def raises(s: Stairs) -> Claims:
    yield claim(1 // s.step >= 0, "the step is a divisor")

def having(*properties):
    return System(Stairs(), components=[walker], properties=properties)

sound, flawed, empty = having(on_the_stairs), having(on_the_stairs, near_the_ground), having(unhurt)
vacuous = having(on_the_stairs, silent)
warned, raising = having(on_the_stairs, unhurt), having(near_the_ground, raises)
"""
CLIMB = '{"action": "climb"}\n'
WEB = workload(replicas=1)
ONE_POD = (*dumps.NODES, *dumps.workload("web", 1), dumps.pod("web-a", "n1"))
TWO_PODS = (*dumps.NODES, *dumps.workload("web"), dumps.pod("web-a", "n1"), dumps.pod("web-b", "n2"))
FILES = {
    "stairs.py": SPECIFICATION,
    "two.jsonl": CLIMB * 2,
    "four.jsonl": CLIMB * 4,
    "damaged.json": "{",
    "k8s/web.yaml": as_text(WEB, service()),
    "pair.yaml": app(replicas=2),
    "budget.yaml": as_text(budget(minAvailable=1)),
    "mistake.yaml": as_text(WEB, service(selector={"app": "wbe"})),
    "invalid.yaml": as_text(workload("api", replicas=-1)),
    "placeholder.yaml": as_text(workload("api", replicas="${REPLICAS}")),
    "nothing.yaml": as_text(thing("ConfigMap", "notes")),
    "one-pod.yaml": as_text(*ONE_POD, dumps.budget("web", minAvailable=1)),
    "two-pods.yaml": as_text(*TWO_PODS, dumps.budget("web", minAvailable=1)),
    "no-budgets.yaml": as_text(*TWO_PODS),
}
TRACE = "trace.json"

PROVE = "prove --cores=1 --try-fixes=off"
CHECK = "check --cores=1 --try-fixes=off"
EXPLORE = "explore --cores=1 --try-fixes=off --examples=1 --seed=1 --database=none"
DRILL = "drill --cores=1 --placements=0"
CRASH = "--event=container-crash"

EXIT_CODES = {
    f"{PROVE} stairs.py:sound": 0,
    f"{PROVE} {CRASH} mistake.yaml": 1,
    f"{PROVE} nothing.yaml": 2,
    f"{PROVE} {CRASH} k8s --bound=states=1": 3,
    f"{PROVE} stairs.py:raising": 4,
    f"{CHECK} stairs.py:sound": 0,
    f"{CHECK} stairs.py:sound --strict": 0,
    f"{CHECK} stairs.py:warned": 0,
    f"{CHECK} stairs.py:warned --strict": 3,
    f"{CHECK} stairs.py:flawed": 1,
    f"{CHECK} stairs.py:flawed --strict": 1,
    f"{CHECK} stairs.py:flawed --accept=near-the-ground": 0,
    f"{CHECK} stairs.py:empty": 2,
    f"{CHECK} stairs.py:vacuous": 3,
    f"{CHECK} stairs.py:missing": 2,
    f"{CHECK} stairs.py:sound --bound=states=2": 3,
    f"{CHECK} stairs.py:raising": 4,
    f"{CHECK} {CRASH} -f k8s --strict": 0,
    f"{CHECK} {CRASH} -f mistake.yaml": 1,
    f"{CHECK} --event=upgrade -f k8s -f budget.yaml -f invalid.yaml": 1,
    f"{CHECK} {CRASH} -f k8s -f invalid.yaml": 2,
    f"{CHECK} {CRASH} -f nothing.yaml": 2,
    f"{CHECK} {CRASH} -f k8s --bound=states=1": 3,
    f"{EXPLORE} stairs.py:sound": 0,
    f"{EXPLORE} stairs.py:flawed": 1,
    f"{EXPLORE} stairs.py:missing": 2,
    f"{EXPLORE} stairs.py:raising": 4,
    f"{EXPLORE} {CRASH} -f k8s": 0,
    f"{EXPLORE} {CRASH} -f mistake.yaml": 1,
    f"{EXPLORE} {CRASH} -f k8s -f invalid.yaml": 2,
    f"{DRILL} {CRASH} -f pair.yaml --strict": 0,
    f"{DRILL} {CRASH} -f pair.yaml -f placeholder.yaml": 0,
    f"{DRILL} {CRASH} -f pair.yaml -f placeholder.yaml --strict": 3,
    f"{DRILL} {CRASH} -f k8s": 1,
    f"{DRILL} {CRASH} -f k8s -f invalid.yaml": 2,
    f"{DRILL} -f two-pods.yaml --drain=n1": 0,
    f"{DRILL} -f one-pod.yaml --drain=n1": 1,
    f"{DRILL} -f two-pods.yaml --drain=n9": 2,
    f"{DRILL} -f no-budgets.yaml --drain=n1": 3,
    "validate stairs.py:sound two.jsonl": 0,
    "validate stairs.py:sound four.jsonl": 1,
    "validate stairs.py:flawed two.jsonl": 1,
    "validate stairs.py:sound damaged.json": 2,
    "validate stairs.py:sound two.jsonl --bound=states=1": 3,
    "comment --check=no-news.json": 0,
    "comment --check=missing.json": 1,
    "comment --check=damaged.json": 2,
    "init k8s --print": 0,
    "init missing": 2,
    "needs -f k8s": 0,
    "needs -f damaged.json": 2,
    f"replay {TRACE}": 0,
    "replay damaged.json": 2,
    "graph stairs.py:sound": 0,
    "graph damaged.json": 2,
    f"pin {TRACE} pinned": 0,
    "pin damaged.json pinned": 2,
    f"kubectl {TRACE} get deployment web": 0,
    f"kubectl {TRACE} get deployment api": 1,
    "kubectl damaged.json get pods": 2,
    f"serve {TRACE}": 0,
    "serve damaged.json": 2,
    "explorer stairs.py:sound": 0,
    "explorer stairs.py:missing": 2,
    "story -f k8s": 0,
    "story -f damaged.json": 2,
    "footprint stairs.py:sound": 0,
    "footprint stairs.py:missing": 2,
    "list": 0,
    "list --unknown": 2,
    "schema": 0,
    "schema --unknown": 2,
    "completion bash": 0,
    "completion unknown": 2,
}
PASSING = {line.split()[0]: line for line, code in EXIT_CODES.items() if code == 0}


@pytest.fixture(scope="module")
def inputs(tmp_path_factory):
    """Return a folder with the files, the trace of a blocked drain, and the news of a change that does no harm."""
    folder = tmp_path_factory.mktemp("inputs")
    with chdir(folder):
        Path("k8s").mkdir()
        for name, text in FILES.items():
            Path(name).write_text(text)
        assert run_command(*f"{CHECK} -f k8s -f budget.yaml --event=upgrade --out=.".split()).code == 1
        next(Path().glob("drain-is-not-blocked*.json")).rename(TRACE)
        assert run_command(*f"{CHECK} {CRASH} -f k8s --from k8s --news=no-news.json".split()).code == 0
    return folder


@pytest.fixture(autouse=True)
def _among_the_inputs(inputs, in_empty_folder, monkeypatch):
    """Work in a copy of that folder, and press Ctrl-C as soon as a server runs."""
    shutil.copytree(inputs, ".", dirs_exist_ok=True)
    monkeypatch.setattr(sys, "path", [*sys.path])
    monkeypatch.setattr(BaseServer, "serve_forever", Mock(side_effect=KeyboardInterrupt))
    yield
    sys.modules.pop("stairs", None)


@pytest.mark.parametrize("line", EXIT_CODES)
def test_the_exit_code(line):
    """A command exits with the documented code for its input."""
    assert run_command(*line.split()).code == EXIT_CODES[line]


def test_each_command_has_its_lines():
    """A new command needs a line that passes, and one with wrong input."""
    assert {line.split()[0] for line, code in EXIT_CODES.items() if code == 2} == PASSING.keys() == COMMANDS.keys()


@pytest.mark.parametrize("command", COMMANDS)
def test_a_command_that_does_not_end_does_not_pass(command, monkeypatch):
    """An internal error gives 4, and Ctrl-C gives 3."""
    failing = Mock(side_effect=[ZeroDivisionError, KeyboardInterrupt])
    monkeypatch.setattr(f"clusterproof.checker.cli.{COMMANDS[command]}.run", failing)

    assert [run_command(*PASSING[command].split()).code for _ in range(2)] == [4, 3]


@pytest.mark.parametrize(("option", "code"), [("", 0), ("--strict", 3)])
def test_strict_counts_a_caveat(option, code):
    """A proof that relies on a new node from an autoscaler passes, except with --strict."""
    pool = [node(name, {"karpenter.sh/nodepool": "main"}, {"cpu": 2}) for name in ("n1", "n2")]

    ran = run_on(f"check --event=worker-lost {option}", asking("web", replicas=2), nodes=pool)

    assert (ran.cell()["shown"], ran.code, ran.data["exit_code"]) == ("PROVED, but", code, code)
