"""The manifest that runs a check with KubeRay."""

import pytest
import yaml

from clusterproof.checker.cli import main
from clusterproof.checker.cli.arguments import parse


def test_the_job_names_the_head(checkout):
    """The command line accepts the command of the Job, whose address is the Service that KubeRay makes."""
    cluster, _, job = yaml.safe_load_all((checkout.root / "docs/kuberay.yaml").read_text())
    _, *words = job["spec"]["template"]["spec"]["containers"][0]["command"]

    assert parse(words).ray == f"ray://{cluster['metadata']['name']}-head-svc:10001"


@pytest.mark.slow
def test_the_workers_pass_the_drill(checkout, tmp_path):
    """No event of a drill stops all workers, if a Deployment keeps their pods running in place of KubeRay."""
    cluster, budget, _ = yaml.safe_load_all((checkout.root / "docs/kuberay.yaml").read_text())
    (group,) = cluster["spec"]["workerGroupSpecs"]
    spec = {"replicas": group["replicas"], "template": group["template"], "selector": budget["spec"]["selector"]}
    spec["strategy"] = {"type": "Recreate"}  # KubeRay has no rolling update, and no release to drill
    workers = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "workers"}, "spec": spec}
    (tmp_path / "workers.yaml").write_text(yaml.safe_dump_all([workers, budget]))

    assert main(["drill", "-f", str(tmp_path / "workers.yaml"), "--accept", "bad-release<=for good"]) == 0
