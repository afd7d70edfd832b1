"""Every command that takes a specification takes one with processes."""

import json
import re
import runpy
import shutil
from pathlib import Path

import pytest
from support.systems import tellers

from clusterproof import Component, System, require, state
from clusterproof.checker.cli import main
from clusterproof.checker.testing import PropertyFailed, check
from clusterproof.refinement import implements

pytestmark = pytest.mark.slow

TARGET = "tellers.py:system"
BROKEN = (TARGET, "--set", "compare=false", "--property", "no-money-appears")
TRACE = "found/no-money-appears.json"
DEBIT = Path(tellers.__file__).read_text(encoding="utf-8").partition('label("debit")')[0].count("\n") + 1
STEP = f"teller[t0].debit() at tellers.py:{DEBIT}"


@pytest.fixture(autouse=True)
def _in_a_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Run beside a copy of the specification."""
    shutil.copy(tellers.__file__, tmp_path)
    monkeypatch.chdir(tmp_path)


def test_a_counterexample_names_labels_and_lines(capsys: pytest.CaptureFixture[str]) -> None:
    """The terminal, the page, the graph and a replay say where each step begins."""
    assert main(["check", *BROKEN, "--out", "found", "--html", "page.html", "-v"]) == 1
    assert STEP in capsys.readouterr().out
    assert f"debit at tellers.py:{DEBIT}" in Path("page.html").read_text(encoding="utf-8")
    assert f"tellers.py:{DEBIT}" in Path(TRACE).with_suffix(".dot").read_text(encoding="utf-8")

    main(["replay", TRACE, "--target", TARGET])
    assert STEP in capsys.readouterr().out


def test_a_random_counterexample_is_shrunk(capsys: pytest.CaptureFixture[str]) -> None:
    """`explore` leaves out the third teller, which the bug does not need."""
    assert main(["explore", *BROKEN, "--set", "size=3", "--seed", "1", "-v"]) == 1
    assert len(set(re.findall(r"teller\[(t\d)\]\.\w+\(\)", capsys.readouterr().out))) == 2


def test_a_pinned_test_fails_while_the_bug_is_there() -> None:
    """The steps of processes are pinned by their labels."""
    main(["check", *BROKEN, "--out", "found"])
    assert main(["pin", TRACE, "pinned", "--target", TARGET]) == 0

    (written,) = Path().rglob("test_*.py")
    (test,) = (each for name, each in runpy.run_path(str(written.resolve())).items() if name.startswith("test_"))
    with pytest.raises(PropertyFailed, match="there are 4 coins"):
        test()


def test_symmetry_renames_processes() -> None:
    """Interchangeable tellers need fewer states for the same proofs."""
    assert check(tellers.system(3, symmetric=True), engine="learned").states < 2292 / 4


def test_a_search_is_resumed_on_several_cores(capsys: pytest.CaptureFixture[str]) -> None:
    """A checkpoint belongs to the same processes when the file is loaded again."""
    words = ["check", TARGET, "--set", "size=3", "--engine", "learned", "--cores", "2"]

    assert main([*words, "--checkpoint", "saved", "--bound", "states=500"]) == 3
    assert main([*words, "--resume", "saved"]) == 0
    assert "2,292 states" in capsys.readouterr().out


@pytest.mark.parametrize(("last", "code"), [("credit", 0), ("order", 1)])
def test_a_log_names_labels(last: str, code: int) -> None:
    """`validate` finds the hidden steps between two logged ones, and refuses another order."""
    events = [{"action": name, "args": {"me": "t1"}} for name in ("order", last)]
    Path("log.jsonl").write_text("".join(f"{json.dumps(each)}\n" for each in events), encoding="utf-8")

    assert main(["validate", TARGET, "log.jsonl", "--hidden", "read", "--hidden", "debit"]) == code


@state
class Source:
    """The account that the tellers take from."""

    coins: int = 4


owner = Component("owner")


@owner.action
def withdraw(s: Source, both: bool) -> None:
    """One or two coins go."""
    require(s.coins > both)
    s.coins -= 1 + both


def test_processes_implement_actions() -> None:
    """With the comparison the account only shrinks; without it, a late teller puts a coin back."""

    def refined(*, compare: bool) -> System[tellers.Bank]:
        abstract = System(Source(), components=[owner])
        return implements(tellers.system(compare=compare), abstract, lambda s: Source(coins=s.source))

    check(refined(compare=True), properties=["implements-source"])
    with pytest.raises(PropertyFailed, match="implements-source"):
        check(refined(compare=False), properties=["implements-source"])
