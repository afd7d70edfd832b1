"""Checks that try their fixes. Each file of fixes/ has a claim, a command, the manifests and the advice.

After an intended change, `--rewrite-snapshots` writes the advice again; read the diff.
"""

import json
import re
import shlex
from pathlib import Path
from types import SimpleNamespace

import attrs
import pytest
from support.kubernetes.clusters import deployment, service

from clusterproof.checker import work_clock
from clusterproof.checker.answering import check_trials
from clusterproof.checker.cli import main
from clusterproof.checker.k8s.recovery import planning
from clusterproof.checker.reports.conclusion.expected import ExpectedFindings
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.stop_reason import seconds_bound
from clusterproof.checker.running.trials import fix_trials

pytestmark = pytest.mark.slow

FILES = sorted(Path(__file__).with_name("fixes").glob("*.txt"))
MANIFESTS, ADVICE = "\n== manifests\n", "\n== advice\n"
COMMON = ("-f", "k8s.yaml", "--cores=1")
CRASH = ("check", *COMMON, "--fault=crash-container=1")
HEADINGS = ("error[", "-->", "fix", "no fix", "tried", "trial", "untried", "exit code")


@pytest.fixture(autouse=True)
def _one_pod(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("k8s.yaml").write_text(f"{deployment(1)}\n---\n{service()}")


def advice_on(screen: str) -> str:
    """Return the errors of a first screen with their edits and their advice, and the exit code."""
    without_columns = re.sub(r"\n.*(?=\n  Deployment/)", "", screen)
    rows = re.split(r"\n(?! {9}|[ \d]{5} [-+|] )", without_columns)
    return "".join(f"{row}\n" for row in rows if row.strip().startswith(HEADINGS))


@pytest.mark.parametrize("path", FILES, ids=lambda path: path.stem)
def test_advice(path: Path, capsys: pytest.CaptureFixture[str], request: pytest.FixtureRequest) -> None:
    """The check of a file gives the advice in it."""
    given, _, expected = path.read_text().partition(ADVICE)
    head, _, manifests = given.partition(MANIFESTS)
    Path("k8s.yaml").write_text(manifests)

    main([*shlex.split(head.rpartition("$ clusterproof ")[2]), *COMMON])

    advice = advice_on(capsys.readouterr().out)
    if request.config.getoption("--rewrite-snapshots"):
        path.write_text(f"{given.rstrip()}\n{ADVICE}{advice}")
    else:
        assert advice == expected


@pytest.mark.parametrize("error", [KeyboardInterrupt, RuntimeError])
def test_a_trial_that_fails_changes_no_verdict(error: type[BaseException], monkeypatch: pytest.MonkeyPatch) -> None:
    """After Ctrl-C or a bug in a trial, the finding is reported, and its fix is not tried."""

    def fail(*_: object) -> None:
        raise error

    monkeypatch.setattr(planning, "patched_inputs", fail)

    assert main([*CRASH, "--json=out.json"]) == 1
    assert '"effect": "not tried"' in json.dumps(json.loads(Path("out.json").read_text()))


@pytest.mark.parametrize(("seconds", "effect"), [(30, "proved"), (400, "not tried")])
def test_a_trial_after_a_search_that_ran_out_of_time(
    seconds: int, effect: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A search may stop at its share of the time long before the check's bound, and then leaves time for a trial."""
    now, original = [0.0], fix_trials.with_trials

    def after_a_late_search(trials: check_trials.Trials, expected: ExpectedFindings) -> CheckResult:
        late = attrs.evolve(trials.first.explorations[0], cut=seconds_bound(seconds), first_look=False)
        trials.first = attrs.evolve(trials.first, explorations=(late,))
        now[0] += seconds
        return original(trials, expected)

    monkeypatch.setattr(work_clock, "time", SimpleNamespace(monotonic=lambda: now[0]))
    monkeypatch.setattr(fix_trials, "with_trials", after_a_late_search)
    main([*CRASH, "--json=out.json"])

    assert f'"effect": "{effect}"' in json.dumps(json.loads(Path("out.json").read_text()))


def test_files_have_the_trial() -> None:
    """JUnit and stored traces say what the screen says."""
    main([*CRASH, "--junit=out.xml", "--out=traces"])

    assert "With this change, service-available is PROVED" in Path("out.xml").read_text()
    assert any('"proved"' in each.read_text() for each in Path("traces").glob("*.json"))
