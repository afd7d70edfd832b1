"""The tests and the workflow of a user of 0.11.0 keep working, beyond the examples of its manual."""

import shutil

import pytest
from released.as_a_user import QUICK, clusterproof, commands_of, commit, posted_by, quick_check
from released.pytest_runs import outcomes_of

pytestmark = [pytest.mark.slow, pytest.mark.as_shipped]


@pytest.fixture(autouse=True)
def _in_its_folder(enter):
    enter("0.11.0")


def test_the_tests_of_a_user_pass():
    """They use the public fields of a cluster, and the functions that this release has added."""
    assert [*outcomes_of("tests/programs").values()] == ["passed", "passed"]


def test_a_deadlock_can_be_allowed():
    """Without that argument, the same processes fail."""
    assert [quick_check(f"programs/locks.py:{name}").code for name in ("system", "allowed")] == [1, 0]


def test_the_written_workflow_covers_every_environment(monkeypatch):
    """Its one command finds a new flaw in the second environment, and its last step runs as it is."""
    (command,) = commands_of("workflow.yml")
    monkeypatch.chdir("initialised")
    commit()
    shutil.copy("../manifests/budget.yaml", "k8s/staging")
    commit()

    assert clusterproof(f"{command} {QUICK} --from HEAD~1 --comment ../a.md --news ../a.news").code == 1
    posted = posted_by("../workflow.yml", NEWS="a.news")
    assert "eviction-refused" in posted
    assert "staging" in posted
