"""The benchmarks measure what they promise: every checker searches the same states, and a wrong count stops the run."""

import importlib
import re
import runpy
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from attrs import evolve
from support.harness.checkout import Checkout
from support.harness.effort import only_if_thorough
from support.systems import multi_paxos

from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.choice import UNMERGED_STATES
from clusterproof.checker.search.engines.learned import splitting

COMMIT = ("two_phase_commit", {"n": 3}, 288)
DINNER = ("philosophers", {"n": 4}, 322)
CLUSTER = ("mini_cluster", {"rlo": 1, "r": 1, "p": 2, "n": 1, "cap": 1, "maxdown": 1}, 152)
COSTS = re.compile(r"[\d.]+ s, \d+ MiB")


@pytest.fixture
def load(checkout: Checkout, monkeypatch: pytest.MonkeyPatch) -> Iterator[Any]:
    """Return a function that imports a file of benchmarks/ by its name."""
    folder = checkout.root / "benchmarks"
    monkeypatch.syspath_prepend(str(folder))
    before = set(sys.modules)
    yield importlib.import_module
    for name in set(sys.modules) - before:  # these short names must not stay importable for other tests
        if Path(getattr(sys.modules[name], "__file__", None) or "").parent == folder:
            del sys.modules[name]


def small(load: Any, name: str, parameters: dict[str, int], states: int) -> Any:
    """Return a measured specification in a smaller size."""
    large = next(each for each in load("specifications").SPECIFICATIONS if each.name == name)
    return evolve(large, parameters=parameters, states=states)


def written(checkout: Checkout, name: str, function: str = "system") -> Any:
    """Return the function of a file in benchmarks/systems."""
    return runpy.run_path(str(checkout.root / "benchmarks" / "systems" / f"{name}.py"))[function]


@pytest.mark.slow
def test_a_row_says_what_was_not_measured(load: Any, tmp_path: Path) -> None:
    """A cell has the costs of a search, says that its checker is missing, or is empty if there is no such model."""
    table = load("comparison").table(tmp_path, None, [small(load, "bank", {"accounts": 3, "coins": 2}, 28)])
    row = dict(zip(*table, strict=True))

    assert (row["states"], row["Spin"], row["TLC"]) == ("28", "", "not measured")
    assert COSTS.fullmatch(row["clusterproof"])
    assert COSTS.fullmatch(row["plain Python"])


@pytest.mark.slow
def test_a_wrong_count_ends_the_run(load: Any, tmp_path: Path) -> None:
    """A search whose count differs by one state ends the run with an error."""
    off_by_one = evolve(small(load, *COMMIT), states=287)

    with pytest.raises(SystemExit, match=r"clusterproof on .*: 288 states, not 287"):
        list(load("comparison").table(tmp_path, None, [off_by_one]))


@pytest.mark.slow
@pytest.mark.parametrize("case", [CLUSTER, *only_if_thorough(COMMIT, DINNER)], ids=lambda case: case[0])
def test_spin_finds_the_known_states(load: Any, tmp_path: Path, case: Any) -> None:
    """Spin's search of the generated Promela finds the known number of states."""
    if not load("spin").is_installed():
        pytest.skip("needs spin and gcc")
    specification = small(load, *case)

    assert load("spin").searched(specification, tmp_path, 60)[1] == specification.states


@pytest.mark.parametrize(("name", "parameters", "states"), [COMMIT, DINNER, CLUSTER])
def test_tuples_have_the_known_states(load: Any, name: str, parameters: dict[str, int], states: int) -> None:
    """The plain search of a built-in system finds the known number of states."""
    assert load("plain_search").search(getattr(load("tuple_systems"), name)(**parameters))[0] == states


@pytest.mark.parametrize(
    ("name", "parameters"),
    [
        ("bank", {"accounts": 3, "coins": 2}),
        ("shared_log", {"writers": 2, "entries": 3}),
        ("lease_lock", {"workers": 2, "leases": 3, "batch": 2, "restarts": 1}),
    ],
)
def test_systems_agree_with_their_tuples(load: Any, checkout: Checkout, name: str, parameters: Any) -> None:
    """A specification and its plain search have the same numbers of states and steps."""
    result = check_system(written(checkout, name)(**parameters), engine="reference")
    plain = load("plain_search").search(getattr(load("tuple_systems"), name)(**parameters))

    assert (result.states, result.transitions) == plain


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "function", "size", "states"),
    [
        ("filter_lock", "system", 3, 3_120),
        ("backoff", "system", 2, 544),
        ("orders", "system", 2, 392),
        ("versions", "system", 1, 153),
        ("commit", "system", 2, 808),
        ("caches", "system", 2, 614),
        ("ring", "system", 4, 432),
        ("lock", "system", 4, 297),
        ("lock", "refined", 3, 81),
    ],
)
def test_systems_have_the_counts_of_tlc(checkout: Checkout, name: str, function: str, size: int, states: int) -> None:
    """A small instance for each feature of the language is proved, with the number of states that TLC has found."""
    result = check_system(written(checkout, name, function)(size=size), engine="learned")

    assert (result.verdict, result.states) == (Verdict.PROVED, states)


@pytest.mark.slow
def test_declared_symmetry_repeats_no_search(monkeypatch: pytest.MonkeyPatch) -> None:
    """If sets are split, states are not merged, so no first search with a limit has to find out whether to merge."""
    limits, explore = [], splitting.explore
    monkeypatch.setattr(splitting, "explore", lambda *given: limits.append(given[2].bounds.states) or explore(*given))
    declared, off = (check_system(multi_paxos.system(positions=1), symmetry=wanted) for wanted in (None, False))

    assert (declared.verdict, declared.states) == (off.verdict, off.states)
    assert limits
    assert UNMERGED_STATES not in limits


@pytest.mark.slow
def test_a_chart_is_measured(load: Any, checkout: Checkout, tmp_path: Path) -> None:
    """The only chart is both the median and the slowest."""
    _, median, slowest = load("clusters").charts(tmp_path, [checkout.root / "benchmarks" / "web.yaml"])

    assert (median[0], slowest[0]) == ("the median of 1", "the slowest, `web`")
    assert median[1:] == slowest[1:]
    assert float(median[1]) > 0


@pytest.mark.slow
def test_a_refused_command_is_no_measurement(load: Any, tmp_path: Path) -> None:
    """A command that ends with an error stops the run, instead of giving a short time."""
    with pytest.raises(SystemExit, match="ended with exit code 2"):
        load("product").prove(tmp_path, "--no-such-option")


@pytest.mark.slow
def test_whoever_is_too_slow_is_given_up(load: Any, tmp_path: Path) -> None:
    """A process that takes too long is stopped, and the error says after how many seconds."""
    measuring = load("measuring")

    with pytest.raises(measuring.TooSlowError, match=r"over 1 s"):
        measuring.measured([sys.executable, "-c", "while True: pass"], tmp_path, cpu_seconds=1)


def test_memory_is_that_of_the_process(load: Any, tmp_path: Path) -> None:
    """The measured memory is 100 MiB more if the process uses 100 MiB more, and is not that of its parent."""
    idle, large, shell = (
        load("measuring").measured(command, tmp_path).peak_mib
        for command in (
            [sys.executable, "-c", "import time; time.sleep(0.2)"],
            [sys.executable, "-c", "held = bytearray(100 << 20); import time; time.sleep(0.2)"],
            ["sh", "-c", "sleep 0.2; true"],
        )
    )

    assert 90 < large - idle < 110
    assert shell < idle


def test_the_page_has_a_place_for_each_table(load: Any, checkout: Checkout, tmp_path: Path) -> None:
    """A run replaces every figure in the tables of benchmarks/README.md, and the sentence about the machine."""
    names = ["machine", *load("run").tables(tmp_path, None)]
    page = (checkout.root / "benchmarks" / "README.md").read_text()

    filled = load("page").filled(page, {name: f"new {name}" for name in names})

    assert sorted(re.findall(r"^new (\w+)$", filled, re.MULTILINE)) == sorted(names)
    assert not re.search(r"^\|.*(MiB|CPU seconds)", filled, re.MULTILINE)


@pytest.mark.parametrize(
    ("words", "message"),
    [(["chart"], "there is no table chart"), (["specifications", "--tlc", "missing.jar"], "missing.jar")],
)
def test_wrong_arguments_are_refused_at_once(checkout: Checkout, words: list[str], message: str) -> None:
    """An unknown table or a missing file ends the command before it measures anything."""
    command = [sys.executable, str(checkout.root / "benchmarks" / "run.py"), *words]
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=60)

    assert (done.returncode, done.stdout) == (2, "")
    assert message in done.stderr
