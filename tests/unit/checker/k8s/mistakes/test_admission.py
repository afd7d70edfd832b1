"""Webhooks that nothing answers, Jobs that are refused and tiny limits: each fails only if its harm is certain."""

import pytest
from support.kubernetes.builder import (
    Object,
    cron_job,
    job,
    limit_range,
    quota,
    read,
    requests,
    scaled_object,
    service,
    thing,
    webhook,
    with_metadata,
    workload,
)

from clusterproof.checker.k8s.mistakes.of_manifests import mistakes_in
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.request.request import Request
from clusterproof.models.kubernetes.manifests.managed_cluster import managed_topology

WEB = workload("web", {"ports": [{"containerPort": 80}]})
ON_443 = {"clientConfig": {"service": {"namespace": "default", "name": "web"}}}
TWO_PORTS = service(ports=[{"name": "http", "port": 80}, {"name": "https", "port": 443, "targetPort": "https"}])
EXTERNAL = thing("Service", "web", spec={"type": "ExternalName", "externalName": "example.com"})
NEEDS_CPU = quota({"requests.cpu": "4"})
GREEDY = job(container={"resources": {"limits": {"cpu": "2"}}})
MUTATION = webhook("elsewhere") | {"kind": "MutatingWebhookConfiguration"}
RESTRICTED = with_metadata(thing("Namespace", "default"), labels={"pod-security.kubernetes.io/enforce": "restricted"})
TINY = {"resources": {"limits": {"memory": "512m"}}}
TARGET = {"targetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}}
VERTICAL = thing("VerticalPodAutoscaler", "web", "autoscaling.k8s.io/v1", spec=TARGET)

WEBHOOKS = {
    "its port": ("", [WEB, service(), webhook()]),
    "a missing port": ("fails", [WEB, service(), webhook(**ON_443)]),
    "a missing port, for another kind": ("fails", [WEB, service(), webhook(resources="widgets", **ON_443)]),
    "a missing port whose failures are ignored": ("warns", [WEB, service(), webhook(failurePolicy="Ignore", **ON_443)]),
    "no rules": ("", [WEB, service(), webhook(rules=[], **ON_443)]),
    "a Service of another release": ("", [WEB, webhook(**ON_443)]),
    "an external name": ("", [WEB, EXTERNAL, webhook(**ON_443)]),
    "a port that leads to no container": ("fails", [WEB, TWO_PORTS, webhook(**ON_443)]),
    "the port beside that one": ("", [WEB, TWO_PORTS, webhook()]),
    "a port that a sidecar may have": ("warns", [WEB, TWO_PORTS, webhook(**ON_443), MUTATION]),
    "no replicas": ("fails", [workload(replicas=0), service(), webhook()]),
    "no replicas until KEDA adds one": ("", [workload(replicas=0), service(), webhook(), scaled_object()]),
}
JOBS = {
    "with requests": ("", [job(container=requests(cpu="1")), NEEDS_CPU]),
    "without requests": ("fails", [job(), NEEDS_CPU]),
    "with default requests": ("", [job(), NEEDS_CPU, limit_range(defaultRequest={"cpu": "1"})]),
    "with a webhook that may add them": ("warns", [job(), NEEDS_CPU, MUTATION]),
    "under a quota with scopes": ("", [job(), quota({"requests.cpu": "4"}, scopes=["Terminating"])]),
    "larger than the quota": ("fails", [job(container=requests(cpu="5")), NEEDS_CPU]),
    "above a LimitRange": ("fails", [GREEDY, limit_range(max={"cpu": "1"})]),
    "within a LimitRange": ("", [GREEDY, limit_range(max={"cpu": "2"})]),
    "against Pod Security": ("fails", [job(), RESTRICTED]),
    "suspended": ("", [job(suspend=True), NEEDS_CPU]),
    "before the installation": (
        "warns",
        [with_metadata(job(), annotations={"helm.sh/hook": "pre-install"}), NEEDS_CPU],
    ),
    "of a CronJob": ("fails", [cron_job(job(), "0 3 * * *"), quota({"count/jobs.batch": 0})]),
    "of a suspended CronJob": ("", [cron_job(job(), "0 3 * * *", suspend=True), NEEDS_CPU]),
}
LIMITS = {
    "mebibytes": ("", [workload("web", {"resources": {"limits": {"memory": "512Mi"}}})]),
    "half a byte": ("fails", [workload("web", TINY)]),
    "without replicas": ("", [workload("web", TINY, replicas=0)]),
    "with a VerticalPodAutoscaler": ("warns", [workload("web", TINY), VERTICAL]),
}
PORTS = {
    "the declared one": ("", [WEB, service()]),
    "another one": ("warns", [WEB, service(ports=[{"port": 80, "targetPort": 8080}])]),
}
BY_CODE = {"dead-webhook": WEBHOOKS, "refused-job": JOBS, "tiny-limit": LIMITS, "other-port": PORTS}


@pytest.mark.parametrize(
    ("code", "effect", "objects"),
    [pytest.param(code, *each, id=f"{code}: {name}") for code, own in BY_CODE.items() for name, each in own.items()],
)
def test_only_certain_harm_fails(code: str, effect: str, objects: list[Object]) -> None:
    """A doubt makes it a warning, and the mended version has no such mistake."""
    inputs = Inputs(applied=(read(*objects),), topology=managed_topology(2))

    found = [each for each in mistakes_in(inputs, Request()) if each.code == code]

    assert "".join(each.consequence.value for each in found) == effect
    assert all(each.fix and each.line for each in found)
