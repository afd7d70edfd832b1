"""A Job is searched only if it may block a drain, and one that is not searched is never called proved."""

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import budget, disk, job, workload

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

SCRATCH = {"volumes": [{"name": "scratch", "ephemeral": {"volumeClaimTemplate": {"spec": disk()["spec"]}}}]}
PINNED = workload(pod={"nodeSelector": {"kubernetes.io/hostname": "worker-1"}})


def backup(**metadata):
    """Return a Job with a caveat about the start of its pod."""
    found = job("backup", pod=SCRATCH)
    found["spec"]["template"]["metadata"] |= metadata
    return found


def drained(*objects):
    """Check the drains of two workers."""
    return run_on("check --event upgrade --set workers=2", *objects)


def test_a_doubt_about_the_start_needs_no_search():
    """Only the Deployment is searched, and neither a cell nor a property proves anything about the Job."""
    run = drained(workload(), backup())

    assert (run.code, len(run.data["explorations"])) == (0, 1)
    assert run.cell("backup", "upgrade")["shown"] == "-"
    assert not any("backup" in each["object"] for each in run.data["properties"])


def test_a_budget_keeps_the_search():
    """The same Job is searched if a budget forbids the eviction of its pod."""
    assert len(drained(workload(), backup(), budget("backup", minAvailable=1)).data["explorations"]) > 1


@pytest.mark.parametrize(("finalizers", "word"), [([], "PROVED"), (["example.com/keep"], "PROVED, but")])
def test_a_finalizer_keeps_the_search(finalizers, word):
    """A pod that waits for the end of the drain gets a caveat only if the Job's pod may stay."""
    run = drained(PINNED, backup(finalizers=finalizers))

    assert run.cell("web", "upgrade")["shown"] == word
    assert (len(run.data["explorations"]) > 1) == bool(finalizers)
