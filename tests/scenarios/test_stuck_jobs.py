"""A Job need not recover from events, but it fails the default question if its pod can never get a node."""

import pytest
from support.harness.commands import run_on
from support.harness.effort import all_if_full
from support.kubernetes.builder import claim, mounts, workload
from support.kubernetes.full_nodes import nodes

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]


def job(cpu="100m", **pod):
    container = {"name": "import", "image": "import:1", "resources": {"requests": {"cpu": cpu}}}
    spec = {"template": {"spec": {"restartPolicy": "Never", "containers": [container], **pod}}}
    return {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "import"}, "spec": spec}


def nightly(one, **fields):
    spec = {"schedule": "0 3 * * *", "jobTemplate": {"spec": one["spec"]}, **fields}
    return one | {"kind": "CronJob", "spec": spec}


PAIRS = {
    "too large": ([job(cpu=500), *nodes(2)], [job(), *nodes(2)]),
    "no such node": ([job(nodeSelector={"disk": "ssd"}), *nodes(2)], [job(nodeSelector={"disk": "ssd"})]),
    "no volume": ([job(**mounts("data")), claim("data", storageClassName="")], [job(**mounts("data")), claim("data")]),
    "a CronJob": ([nightly(job(cpu=500)), *nodes(2)], [nightly(job(cpu=500), suspend=True), *nodes(2)]),
}
"""The objects with a flaw, and those without it."""


@pytest.mark.parametrize("name", all_if_full(PAIRS, always=["too large"]))
def test_a_job_without_a_node_fails(name):
    """The workload beside it keeps its proofs, and the mended version passes."""
    flawed, mended = (run_on("prove", workload(), *objects) for objects in PAIRS[name])

    assert (flawed.code, mended.code) == (1, 0)
    assert ("error", "jobs-finish") in flawed.diagnostics
    assert {e["verdict"] for e in flawed.data["cells"] if e["workload"] == "Deployment/web"} == {"PROVED"}
