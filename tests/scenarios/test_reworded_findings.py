"""Stored files still match after the words of a finding have changed."""

from pathlib import Path

import pytest
from support.kubernetes.builder import app

from clusterproof.checker.cli import main
from clusterproof.checker.reports.conclusion.answers import Answer
from clusterproof.checker.reports.conclusion.baseline import in_cells


def drain(text: str, **fields) -> Answer:
    return Answer(name="drain-is-not-blocked", state="finding", text=text, **fields)


@pytest.mark.parametrize(
    ("text", "is_same"),
    [
        ("The drain of worker-1 does not start, because kubectl requires --force", True),
        ("The drain of worker-1 does not start, because kubectl requires --delete-emptydir-data", False),
        ("The drain of worker-1 waits forever, because PodDisruptionBudget/web forbids the eviction", False),
    ],
)
def test_a_drain_in_a_baseline_without_cells(text: str, is_same: bool) -> None:
    """It is the finding of a cell only if both name the same flags and budgets."""
    old = drain("kubectl refused to drain worker-1 without --force", about="Node/worker-1")
    new = drain(text, about="Deployment/web", after="drain", objects=("Deployment/web", "Node/worker-1"))

    assert (new.key in in_cells({old.key: old}, None, [new])) == is_same


@pytest.mark.slow
def test_a_trace_with_an_earlier_text_of_its_claim(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """It replays, although the docstring of its property is the same."""
    monkeypatch.chdir(tmp_path)
    Path("app.yaml").write_text(app())
    words = "check -f app.yaml --property service-available --stop-at-first --cores 1 --try-fixes off --out found"
    assert main(words.split()) == 1
    path = min(Path("found").glob("*.json"))
    before, found, after = path.read_text().partition("connections to the Service are answered")
    path.write_text(f"{before}the Service answers{after}")

    assert found
    assert main(["replay", str(path)]) == 0
