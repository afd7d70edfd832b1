"""A workload that admission refuses does not exist, and that is no proof of what it should do."""

from pathlib import Path
from typing import Any

import pytest
from support.kubernetes.clusters import (
    cron_job,
    daemon_set,
    deployment,
    job,
    limit_range,
    pod,
    quota,
    replica_set,
    service,
    small_system,
    stateful_set,
    webhook,
)

from clusterproof.checker.answering.resolving import resolve
from clusterproof.checker.check import check_system
from clusterproof.checker.request.request import Request
from clusterproof.checker.results.verdict import Verdict
from clusterproof.notices import Place


def refuted(name: str, *documents: str, **options: Any) -> set[str]:
    """Return the objects for which a property is refuted."""
    found = check_system(small_system(*documents, properties=[name], **options)).properties
    return {one.object_name for one in found if one.verdict is Verdict.REFUTED}


@pytest.mark.slow
@pytest.mark.parametrize("start", ["deployed", "apply"])
@pytest.mark.parametrize(
    ("document", "counted", "name", "refused"),
    [
        (deployment(), "deployments.apps", "replicas-converge", "Deployment/web"),
        (replica_set(), "replicasets.apps", "replicas-converge", "ReplicaSet/solo"),
        (stateful_set(1), "statefulsets.apps", "replicas-converge", "StatefulSet/db"),
        (daemon_set(), "daemonsets.apps", "replicas-converge", "DaemonSet/agent"),
        (job(), "jobs.batch", "replicas-converge", "Job/pi"),
        (job(), "jobs.batch", "jobs-finish", "Job/pi"),
    ],
    ids=["Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "Job converges", "Job finishes"],
)
def test_what_a_quota_refuses_is_named(document: str, counted: str, name: str, refused: str, start: str) -> None:
    """The property of a workload that a quota refuses is refuted for this workload."""
    assert refuted(name, quota(f"count/{counted}: '0'"), document, start=start) == {refused}


@pytest.mark.parametrize("start", ["deployed", "apply"])
@pytest.mark.parametrize(
    ("limit", "refused"),
    [
        (quota("pods: '0'"), {"Pod/bare"}),
        (limit_range("type: Container, max: {cpu: '1'}"), {"Pod/bare"}),
        (limit_range("type: Container, max: {cpu: '2'}"), set()),
    ],
    ids=["quota", "LimitRange", "admitted"],
)
def test_a_refused_pod_is_named(limit: str, refused: set[str], start: str) -> None:
    """A pod without an owner that admission refuses is refuted, like a workload."""
    large = pod().replace("image: web", "image: web, resources: {limits: {cpu: '2'}}")

    assert refuted("replicas-converge", limit, large, start=start) == refused


@pytest.mark.slow
def test_what_a_webhook_refuses_does_not_run() -> None:
    """A CronJob that is sent while no webhook answers never runs."""
    assert refuted("cron-jobs-run", service(), webhook(resources="cronjobs"), cron_job(), start="apply") == {
        "CronJob/tick"
    }


def test_a_webhook_that_never_answers_is_created() -> None:
    """The deployed cluster waits for a webhook to answer, but does not leave it out if it never does."""
    assert refuted("webhooks-answer", service(), webhook()) == {"ValidatingWebhookConfiguration/policy"}


@pytest.mark.slow
def test_an_outage_of_the_control_plane_is_no_refusal() -> None:
    """kubectl tells its user that it got no answer, so what is missing for that reason refutes nothing."""
    options = {"start": "apply", "faults": {"stop-control-plane": 1}}

    assert not refuted("replicas-converge", quota("count/deployments.apps: '1'"), deployment(), **options)


def test_the_report_names_what_is_missing_whatever_is_checked(tmp_path: Path) -> None:
    """A check of a property that a missing workload cannot break still warns that it is missing."""
    (tmp_path / "web.yaml").write_text("\n---\n".join([quota("count/deployments.apps: '0'"), deployment()]))
    subject = resolve(Request(manifests=(str(tmp_path / "web.yaml"),), properties=("node-capacity",)))

    assert (
        "Deployment/web may not exist, because admission control refuses it when kubectl applies it."
        in subject.told(Place.WARNING)
    )
