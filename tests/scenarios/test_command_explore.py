"""`clusterproof explore`: what it finds, what it reports about its coverage, and what it remembers."""

import sys
import time
from pathlib import Path
from typing import Any

import pytest
from support.harness.commands import run_command
from support.harness.effort import only_if_thorough
from support.harness.shared_folders import MANIFESTS

from clusterproof.checker.cli import main

SHORT = ("--seed", "1", "--examples", "20", "--steps", "30")
STORE = '''
"""A store with shelves, of which one too many can be emptied."""
from typing import NewType

from clusterproof import Claims, Component, Map, System, always, claim, require, state

ShelfId = NewType("ShelfId", int)


@state
class Store:
    full: Map[ShelfId, bool]


clerk = Component("clerk")


@clerk.action
def empty(store: Store, shelf: ShelfId) -> None:
    """A shelf is sold out."""
    require(store.full[shelf])
    store.full[shelf] = False


@clerk.action
def fill(store: Store, shelf: ShelfId) -> None:
    """A shelf is filled."""
    require(not store.full[shelf])
    store.full[shelf] = True


@always
def three_are_full(store: Store) -> Claims:
    """Not so."""
    yield claim(sum(not full for full in store.full.values()) < 3, "fewer than three are empty")


def system(n: int = 2) -> System[Store]:
    return System(
        Store(full=Map((ShelfId(number), True) for number in range(n))),
        components=[clerk],
        properties=[three_are_full],
        name="store",
    )
'''


@pytest.fixture(autouse=True)
def _in_a_directory_of_its_own(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Run in a separate directory, because the command writes a database and other files."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(sys, "path", list(sys.path))
    Path("store.py").write_text(STORE, encoding="utf-8")


EXPLORE = ("explore", "--json=run.json")


@pytest.mark.slow
def test_the_mini_cluster_is_covered(capsys: pytest.CaptureFixture[str]) -> None:
    """Without a counterexample the report shows the coverage and says that
    nothing is proved, and the exit code is 0.
    """
    code = main(["explore", "mini-cluster", *SHORT, "-v"])
    text = capsys.readouterr().out

    assert code == 0
    for expected in ("more exist (Chao's lower bound)", "actions taken", "claims judged", "--seed 1 repeats"):
        assert expected in text
    assert "no counterexample was found" in text
    assert "PROVED" not in text


@pytest.mark.slow
def test_the_json_says_what_was_covered() -> None:
    """The JSON contains the whole coverage that the report shows."""
    data = run_command(*EXPLORE, "mini-cluster", *SHORT).data
    coverage = data["coverage"]

    assert (data["engine"], coverage["seed"], coverage["profile"], coverage["examples"]) == ("explore", 1, "dev", 20)
    assert coverage["states_seen"] == data["states"] > 1000
    assert coverage["states_at_least"] >= coverage["states_seen"]
    assert 0 < coverage["actions"]["taken"] <= coverage["actions"]["of"]
    assert 0 < coverage["new_share_of_last_walks"] <= 1


@pytest.mark.slow
def test_a_seed_repeats_a_run() -> None:
    """Two runs with the same seed have the same result, except for times and memory."""
    runs = []
    for _ in range(2):
        data = run_command(*EXPLORE, "mini-cluster", *SHORT, "--database", "none").data
        for timed in ("seconds", "steps_per_second"):
            data["coverage"].pop(timed)
        runs.append({key: value for key, value in data.items() if key not in ("seconds", "peak_mib")})

    assert runs[0] == runs[1]


@pytest.mark.slow
def test_a_range_is_explored_and_the_smallest_scope_shown(capsys: pytest.CaptureFixture[str]) -> None:
    """In a range of settings, the counterexample with the smallest setting is shown, and its trace replays."""
    ran = run_command(*EXPLORE, "store.py:system", "--set", "n=2..5", *SHORT, "--out", "out")

    assert ran.code == 1
    assert [trace["#meta"]["run"]["request"]["settings"] for trace in traces(ran.data)] == [{"n": "3"}]
    assert main(["replay", "out/three-are-full.json", "--target", "store.py:system"]) == 0
    assert "3 steps repeated" in capsys.readouterr().out


def traces(data: dict[str, Any]) -> list[dict[str, Any]]:
    """Return the traces of a run."""
    return [one["trace"] for one in data["properties"] if one["trace"]]


@pytest.mark.slow
def test_a_check_file_may_have_ranges(capsys: pytest.CaptureFixture[str]) -> None:
    """`explore` draws from a range in a check file; `check` refuses the range and names its line."""
    Path("check.yaml").write_text("target: philosophers\nscope:\n  'n': 2..3\n", encoding="utf-8")
    ran = run_command(*EXPLORE, "check.yaml", *SHORT)
    refused = main(["check", "check.yaml"])

    assert (ran.code, ran.data["coverage"]["scopes"]) == (0, ["n=2", "n=3"])
    assert refused == 2
    assert "check.yaml:3" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("words", "named"),
    [
        (["--steps", "0"], "--steps 0: write a whole number from 1"),
        (["--seed", "x"], "--seed x: write a whole number from 0"),
        (["--examples", "1e3"], "--examples 1e3"),
        (["--show", "9" * 30], "--show 999"),
        (["--profile", "fast"], "--profile"),
        (["--bound", "seconds=unbounded"], "--bound seconds=unbounded"),
        (["--set", "n=4..2"], "write the smaller number first"),
        (["--set", "n=1..99"], "contains more than 64 numbers"),
        (["--set", "size=1..2"], "no setting 'size'"),
        (["--database", "store.py"], "--database store.py: this is not a folder"),
        (["--property", "nonsense"], "nonsense"),
    ],
    ids=lambda value: " ".join(value)[:30] if isinstance(value, list) else "",
)
def test_bad_options_are_one_line(words: list[str], named: str, capsys: pytest.CaptureFixture[str]) -> None:
    """Invalid options are refused with exit code 2 and one line that names the option."""
    code = main(["explore", "philosophers", *words])
    error = capsys.readouterr().err

    assert code == 2
    assert named in error
    assert len(error.splitlines()) <= 2
    assert "Traceback" not in error


@pytest.mark.slow
def test_a_second_run_tries_what_the_first_one_found() -> None:
    """A second run repeats the stored counterexample without a new search; --database none searches again."""
    words = ("store.py:system", "--set", "n=3", *SHORT, "--stop-at-first")
    first, second, without = (
        run_command(*EXPLORE, *words),
        run_command(*EXPLORE, *words),
        run_command(*EXPLORE, *words, "--database", "none"),
    )

    assert [each.data["coverage"]["remembered"] for each in (first, second, without)] == [0, 1, 0]
    assert [each.code for each in (first, second, without)] == [1, 1, 1]
    assert (second.data["coverage"]["walks"], without.data["coverage"]["walks"] > 0) == (0, True)
    assert Path(".hypothesis/examples").is_dir()


def test_without_a_database_nothing_is_written() -> None:
    """--database none leaves no directory behind."""
    run_command(*EXPLORE, "store.py:system", "--set", "n=3", *SHORT, "--database", "none")

    assert not Path(".hypothesis").exists()


@pytest.mark.slow
def test_runs_are_shown(capsys: pytest.CaptureFixture[str]) -> None:
    """--show 3 prints three runs without a violation, and calls none of them the shortest."""
    main(["explore", "philosophers", "--set", "n=2", *SHORT, "--show", "3"])
    text = capsys.readouterr().out

    assert text.count("RUN that breaks nothing") == 3
    assert "shortest" not in text


@pytest.mark.slow
def test_a_cluster_loses_its_worker() -> None:
    """In the built-in example, `explore` finds that a lost worker breaks the entry point, in one step."""
    ran = run_command(
        *EXPLORE,
        "hello-server",
        "--fault",
        "crash-node=1",
        "--property",
        "entry-point-reachable",
        *SHORT,
        "--stop-at-first",
    )

    assert ran.code == 1
    assert min(len(trace["states"]) for trace in traces(ran.data)) == 2


@MANIFESTS.needed
@pytest.mark.parametrize("project", ["online-boutique", *only_if_thorough("guestbook", "kube-prometheus")])
@pytest.mark.slow
def test_large_manifests_are_explored_in_time(project: str) -> None:
    """Real manifests of any size give a result soon after the bound on seconds."""
    began = time.monotonic()
    ran = run_command(
        *EXPLORE, "-f", str(MANIFESTS.path / project), "--bound", "seconds=20", "--examples", "3", "--seed", "1"
    )

    assert time.monotonic() - began < 60
    assert ran.code in (0, 1)
    assert ran.data["coverage"]["steps"] > 100
