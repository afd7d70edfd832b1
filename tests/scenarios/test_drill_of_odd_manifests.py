"""A drill answers for manifests that are odd or large, as long as Kubernetes accepts them."""

import pytest
from support.harness.commands import Ran, run_on

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

LABELS = {"app": "web"}


def drill(kind: str = "Deployment", replicas: int = 2, probe: str = "readinessProbe") -> Ran:
    """Drill the rollout of one workload."""
    pod = {"containers": [{"name": "web", "image": "web:1", probe: {"tcpSocket": {"port": 80}}}]}
    template = {"metadata": {"labels": LABELS}, "spec": pod}
    spec = {"replicas": replicas, "selector": {"matchLabels": LABELS}, "template": template}
    objects = [
        {"apiVersion": "apps/v1", "kind": kind, "spec": spec},
        {"apiVersion": "v1", "kind": "Service", "spec": {"selector": LABELS, "ports": [{"port": 80}]}},
    ]
    return run_on("drill --event rollout", *({**each, "metadata": {"name": "web"}} for each in objects))


def test_a_misspelt_field_is_named_before_the_outage():
    """The missing probe explains the outage, so the warning is on the first screen, and is not repeated."""
    text = drill(probe="readynessProbe").screen

    assert text.count("did you mean readinessProbe?") == 1
    assert text.index("did you mean") < text.index("[no-readiness-probe]")


def test_many_replicas_are_drilled():
    """A drill makes a Deployment smaller, so the limit of a check does not apply."""
    ran = drill(replicas=5000)

    assert ran.code == 0
    assert "no outage" in ran.screen


def test_a_workload_that_stays_too_large_says_why():
    """A StatefulSet is not made smaller, so it gets no answer, and the legend has the reason."""
    ran = drill("StatefulSet", replicas=5000)

    assert ran.code == 3
    assert "error[no-answer]: web (rollout): it has too many pods" in ran.screen
