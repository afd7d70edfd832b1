"""What a command loads: no slow library that it does not need, and nothing of Kubernetes for a specification."""

import subprocess
import sys
from pathlib import Path

import pytest

SLOW_TO_IMPORT = {"graphviz", "hypothesis", "numba", "numpy", "pytest"}
OF_KUBERNETES = {"clusterproof.checker.k8s", "clusterproof.checker.repository", "clusterproof.models.kubernetes"}
COUNTER = """
from clusterproof import Component, System, always, claim, require, state

@state
class Counter:
    value: int = 0

counting = Component("counting")

@counting.action
def add(counter: Counter):
    require(counter.value < 3)
    counter.value += 1

@always
def stays_small(counter: Counter):
    yield claim(counter.value < 2, "it is below 2")

system = System(Counter(), components=[counting], properties=[stays_small])
"""


def loaded_by(program: str, folder: Path) -> set[str]:
    """Return the modules that a new process has loaded after a program, which must end without an error."""
    listing = "import pathlib, sys; pathlib.Path('loaded').write_text(' '.join(sys.modules))"
    command = [sys.executable, "-c", f"{program}\n{listing}"]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, ""), done.stdout
    return set((folder / "loaded").read_text().split())


def command_program(line: str, code: int) -> str:
    """Return a program that runs a command line, and expects an exit code."""
    return f"from clusterproof.checker.cli import main\nassert main({line.split()!r}) == {code}"


@pytest.mark.parametrize(
    "module",
    [
        "clusterproof",
        "clusterproof.checker",
        "clusterproof.checker.cli",
        "clusterproof.models",
        "clusterproof.properties",
    ],
)
def test_start_is_quick(module: str, tmp_path: Path) -> None:
    """Importing a package or the command line loads no library that is slow to load."""
    assert loaded_by(f"import {module}", tmp_path) & SLOW_TO_IMPORT == set()


@pytest.mark.slow
def test_small_checks_load_little(tmp_path: Path) -> None:
    """A check of a small system loads neither the Kubernetes model nor what only long checks and other inputs need."""
    unneeded = SLOW_TO_IMPORT | OF_KUBERNETES | {"multiprocessing", "yaml"}

    assert loaded_by(command_program("check two-phase-commit", 0), tmp_path) & unneeded == set()


@pytest.mark.slow
@pytest.mark.parametrize("command", ["check", "explore --seed 1 --examples 2"])
@pytest.mark.parametrize(
    ("words", "code"),
    [
        ("two-phase-commit", 0),
        ("counter.py:system -v --out found --json r.json --html r.html --sarif r.sarif --junit r.xml", 1),
        ("counter.py:system --accept stays-small", 0),
    ],
)
def test_specifications_load_nothing_of_kubernetes(command: str, words: str, code: int, tmp_path: Path) -> None:
    """Neither command needs the application or the model for a specification, whatever happens to a finding."""
    (tmp_path / "counter.py").write_text(COUNTER)

    assert loaded_by(command_program(f"{command} {words}", code), tmp_path) & OF_KUBERNETES == set()


@pytest.mark.slow
def test_a_property_may_have_the_name_of_an_event(tmp_path: Path) -> None:
    """`--accept rollout` means the property of a specification, which knows nothing of the events of a cluster."""
    (tmp_path / "counter.py").write_text(COUNTER.replace("stays_small", "rollout"))

    assert loaded_by(command_program("check counter.py:system --accept rollout", 0), tmp_path) & OF_KUBERNETES == set()
    loaded_by(command_program("check counter.py:system --accept rollout<=60s", 0), tmp_path)  # as 0.8 asked for


@pytest.mark.slow
@pytest.mark.parametrize("function", ["check", "explore"])
def test_tests_of_specifications_load_nothing_of_kubernetes(function: str, tmp_path: Path) -> None:
    """The same holds for the functions that tests call."""
    (tmp_path / "counter.py").write_text(COUNTER)
    program = f"""
import counter, pytest
from clusterproof.testing import PropertyFailed, {function}
with pytest.raises(PropertyFailed):
    {function}(counter.system, out="found")
"""

    assert loaded_by(program, tmp_path) & OF_KUBERNETES == set()


@pytest.mark.slow
def test_a_cluster_loads_kubernetes(tmp_path: Path) -> None:
    """The names that the other tests look for are those of real packages."""
    assert loaded_by(command_program("needs hello-server", 0), tmp_path) >= OF_KUBERNETES
