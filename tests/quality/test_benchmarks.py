"""The benchmarks measure what they promise: every program searches the same models, and a wrong count stops the run."""

from __future__ import annotations

import csv
import importlib
import runpy
import subprocess
import sys
from pathlib import Path
from types import ModuleType
from typing import Any

import pytest
from support.harness.checkout import Checkout
from support.harness.effort import only_if_thorough

from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.choice import UNMERGED_STATES
from clusterproof.checker.search.engines.learned import splitting

TINY = ("2PC3", "XXS", "Phil4")


@pytest.fixture
def load(checkout: Checkout, monkeypatch: pytest.MonkeyPatch) -> Any:
    """Return a function that imports a file of benchmarks/ by its name."""
    folder = checkout.root / "benchmarks"
    monkeypatch.syspath_prepend(str(folder))
    before = set(sys.modules)

    def loaded(name: str) -> ModuleType:
        return importlib.import_module(name)

    yield loaded
    for name in set(sys.modules) - before:  # these short names must not stay importable for other tests
        if Path(getattr(sys.modules[name], "__file__", None) or "").parent == folder:
            del sys.modules[name]


def side_by_side(checkout: Checkout, out: Path, *peers: str) -> list[dict[str, str]]:
    """Return the rows of a run on the smallest models; the run fails if a count is wrong."""
    program = str(checkout.root / "benchmarks" / "side_by_side.py")
    words = ["--models", ",".join(TINY), "--peers", ",".join(peers), "--out", str(out)]
    done = subprocess.run([sys.executable, program, *words], capture_output=True, text=True, check=False, timeout=300)
    assert done.returncode == 0, done.stdout + done.stderr
    with (out / "side_by_side.csv").open(newline="") as file:
        return list(csv.DictReader(file))


def assert_all_measured(rows: list[dict[str, str]], *peers: str) -> None:
    """Assert that every program was measured on every one of the smallest models."""
    assert [(row["model"], row["peer"], row["note"]) for row in rows] == [
        (model, peer, "") for model in TINY for peer in peers
    ]
    assert all(float(row["cpu_seconds"]) > 0 and float(row["peak_mib"]) > 0 for row in rows)


def test_python_peers_agree(checkout: Checkout, tmp_path: Path) -> None:
    """The reference engine and the plain search on tuples find the known counts."""
    assert_all_measured(side_by_side(checkout, tmp_path, "plain", "reference"), "plain", "reference")


@pytest.mark.parametrize(
    ("model", "search"),
    [("2PC3", "spin-bfs"), ("XXS", "spin-dfs"), *only_if_thorough(("XXS", "spin-bfs"), ("Phil4", "spin-bfs"))],
)
def test_spin_agrees(load: Any, tmp_path: Path, model: str, search: str) -> None:
    """Spin's two searches of the generated Promela find the known counts."""
    if load("spin").why_unavailable():
        pytest.skip(f"needs Spin and a compiler, and there is {load('spin').why_unavailable()}")
    bench = load("side_by_side").Bench(seconds=60, repeat=1, slow=False, scratch=tmp_path)

    assert bench.run(search, load("anchors").ANCHORS[model]).cpu_seconds > 0


def test_minicheck_agrees(checkout: Checkout, tmp_path: Path) -> None:
    """minicheck finds the known counts with the same functions on tuples."""
    pytest.importorskip("minicheck", reason="needs minicheck, which `pip install '.[bench]'` brings")

    assert_all_measured(side_by_side(checkout, tmp_path, "minicheck"), "minicheck")


def test_a_peer_that_is_missing_gets_a_row(load: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A program that cannot run gets a row that says why, without numbers."""
    bench = load("side_by_side").Bench(seconds=60, repeat=2, slow=False, scratch=tmp_path)
    missing = load("attrs").evolve(load("peers").PEERS["plain"], why_unavailable=lambda: "not there")
    monkeypatch.setitem(load("peers").PEERS, "plain", missing)

    (row,) = bench.rows(load("anchors").ANCHORS["2PC3"], ["plain"])

    assert (row.note, row.cpu_seconds) == ("not there", None)


@pytest.mark.parametrize(("states", "generated"), [(287, 1_145), (288, 1_146)])
def test_a_wrong_count_ends_the_run(
    load: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, states: int, generated: int
) -> None:
    """A search whose count differs by one state or one step ends the run with an error."""
    off_by_one = load("counts").Counts(states=states, generated=generated)
    peers = load("peers").PEERS
    monkeypatch.setitem(peers, "plain", load("attrs").evolve(peers["plain"], counted=lambda *_: off_by_one))
    bench = load("side_by_side").Bench(seconds=60, repeat=1, slow=False, scratch=tmp_path)

    with pytest.raises(SystemExit, match=r"plain Python on 2PC3: (287 states, not 288|1,146 generated steps)"):
        bench.run("plain", load("anchors").ANCHORS["2PC3"])


def test_whoever_is_too_slow_is_given_up(load: Any) -> None:
    """A process that takes too long is stopped, and the error says after how many seconds."""
    measuring = load("measuring")

    with pytest.raises(measuring.TooSlowError, match=r"over 0.2 s"):
        measuring.measured([sys.executable, "-c", "while True: pass"], seconds=0.2)


def test_memory_is_that_of_the_process(load: Any) -> None:
    """The measured memory is that of the process itself: 100 MiB more if it uses 100 MiB more, and not that of its
    parent.
    """
    measuring = load("measuring")
    small, large, shell = (
        measuring.measured(command, seconds=60).peak_mib
        for command in (
            [sys.executable, "-c", "import time; time.sleep(0.2)"],
            [sys.executable, "-c", "held = bytearray(100 << 20); import time; time.sleep(0.2)"],
            ["sh", "-c", "sleep 0.2; true"],
        )
    )

    assert 90 < large - small < 110
    assert shell < small


def test_growth_is_measured(load: Any) -> None:
    """A check of the built-in cluster becomes a row with its CPU seconds, its memory and no open answer."""
    row = load("growth").checked("replicas", 1, "check", ["--set=deployment/hello-server.replicas=1"])

    assert (row.curve, row.value, row.undetermined) == ("replicas", 1, 0)
    assert row.cpu_seconds > 0
    assert row.peak_mib > 10


def test_the_drawn_workloads_are_no_copies(load: Any) -> None:
    """Apart from their names, the applications of the platform differ, and each is the same in every run."""
    draw = load("varied_platform").varied_application
    shapes = {repr(draw(number)).replace(f"app{number}", "app") for number in range(120)}

    assert len(shapes) == 120
    assert draw(7) == draw(7)


@pytest.mark.slow
def test_two_builds_check_a_platform(checkout: Checkout) -> None:
    """A row of the platforms names the options of both builds, proves the drawn workloads, and gives a ratio."""
    before = str(Path(sys.executable).with_name("clusterproof"))
    words = ["--rows", "workloads", "--workloads", "2", "--before", before]
    program = str(checkout.root / "benchmarks" / "platforms.py")
    done = subprocess.run([sys.executable, program, *words], capture_output=True, text=True, check=True, timeout=600)

    assert done.stdout.count("check -f 2-workloads --event all --cores 1\n    exit code 0") == 2
    assert done.stdout.count("MiB; 10 PROVED\n") == 2
    assert done.stdout.count("CPU time, beside the other build: ") == 2


@pytest.mark.slow
def test_builds_keep_their_reports(checkout: Checkout, load: Any, tmp_path: Path) -> None:
    """A build has the same cells as itself, and can be stopped at its first cell."""
    program, dump = Path(sys.executable).with_name("clusterproof"), checkout.root / "benchmarks" / "web.yaml"

    assert load("builds").compare(dump, "worker-lost", [program], tmp_path)
    assert len([*tmp_path.glob("web-?.json")]) == 2
    assert load("builds").until_the_first_cell(program, dump).exit_code == 0


@pytest.mark.slow
def test_builds_compare_prove_on_charts(checkout: Checkout, load: Any, tmp_path: Path) -> None:
    """Each build keeps its report, and a build has the same cells as itself."""
    program, chart = Path(sys.executable).with_name("clusterproof"), checkout.root / "benchmarks" / "web.yaml"

    assert load("builds").compare_charts([chart], [program], tmp_path)
    assert len([*tmp_path.glob("web-?.json")]) == 2


@pytest.mark.slow
def test_a_cell_of_a_service_has_its_limit(checkout: Checkout, load: Any) -> None:
    """A cell counts as decided only if its command ends in time."""
    services, chart = load("services"), checkout.root / "benchmarks" / "web.yaml"
    words = ("prove", str(chart), "--event=container-crash", "--try-fixes=off")

    assert services.verdict_of(services.PROGRAM, 100, *words) == "PROVED"
    assert services.verdict_of(services.PROGRAM, 0.001, *words) == ""


def test_page_shows_the_kept_numbers(checkout: Checkout, load: Any) -> None:
    """The tables in benchmarks/README.md show the numbers in benchmarks/results."""
    page, text = load("page"), (checkout.root / "benchmarks" / "README.md").read_text()

    assert text.count("<!-- end of ") == len(list((checkout.root / "benchmarks" / "results").glob("*.csv")))
    assert page.with_tables(text) == text


@pytest.mark.parametrize(
    ("name", "parameters"),
    [
        ("bank", {"accounts": 3, "coins": 2}),
        ("shared_log", {"writers": 2, "entries": 3}),
        ("lease_lock", {"workers": 2, "leases": 3, "batch": 2, "restarts": 1}),
    ],
)
def test_hard_models_agree_with_their_tuples(load: Any, checkout: Checkout, name: str, parameters: Any) -> None:
    """A specification and its plain search have the same numbers of states and steps."""
    make = runpy.run_path(str(checkout.root / "benchmarks" / "hard_models" / f"{name}.py"))["system"]
    result = check_system(make(**parameters), engine="reference")
    plain = load("plain_search").search(getattr(load("tuple_systems"), name)(**parameters))

    assert (result.states, result.transitions) == plain


@pytest.mark.slow
def test_declared_symmetry_repeats_no_search(checkout: Checkout, monkeypatch: pytest.MonkeyPatch) -> None:
    """If sets are split, states are not merged, so no first search with a limit has to find out whether to merge."""
    make = runpy.run_path(str(checkout.root / "benchmarks" / "hard_models" / "multi_paxos.py"))["system"]
    limits, explore = [], splitting.explore
    monkeypatch.setattr(splitting, "explore", lambda *given: limits.append(given[2].bounds.states) or explore(*given))
    declared, off = (check_system(make(positions=1), symmetry=wanted) for wanted in (None, False))

    assert (declared.verdict, declared.states) == (off.verdict, off.states)
    assert limits
    assert UNMERGED_STATES not in limits


@pytest.mark.slow
def test_the_ladder_has_the_counts_of_tlc(load: Any, checkout: Checkout) -> None:
    """The small instance of each rung is proved, with the number of states that TLC has found."""
    for rung in load("ladder").RUNGS.values():
        make = runpy.run_path(str(checkout.root / "benchmarks" / "rungs" / f"{rung.model}.py"))[rung.function]
        size, states = rung.small
        result = check_system(make(size=size), engine="learned")

        assert (result.verdict, result.states) == (Verdict.PROVED, states), rung.model
