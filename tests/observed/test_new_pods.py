"""`create_pod` refuses the pods that a real API server refuses, and stores the others as it does.

With ALL_EDGES=1 in the environment, the pods of all templates of `edge_manifests.py` are compared, not a sample.
"""

import os
import time
from collections.abc import Iterator
from http import HTTPStatus

import pytest
from observed.control_plane import ControlPlane
from observed.dry_run import Answer, dry_run
from observed.edge_manifests import Json, edges
from support.harness.effort import skip_unless_full
from support.kubernetes.builder import as_text, read, thing, with_metadata
from support.kubernetes.starts import CLASSES, REFUSED

from clusterproof.models.kubernetes.api import PodSpec
from clusterproof.models.kubernetes.decisions.admission.pod_creation import NewPod, create_pod
from clusterproof.models.kubernetes.decisions.admission.surroundings import Surroundings
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_requests
from clusterproof.models.kubernetes.manifests.pod_specs import pod_origins

pytestmark = pytest.mark.slow

MISSING_OBJECTS = ("no PriorityClass with name", "error looking up service account", 'pod rejected: RuntimeClass "')
"""An object that is not among the manifests is assumed to exist."""


def ours(workload: Json, *others: Json) -> NewPod:
    """Return the first pod of a workload."""
    manifests = read(workload, *others)
    (origin,) = pod_origins(manifests)
    return create_pod(origin, Surroundings([manifests], "1.34"))


def theirs(api_server: ControlPlane, stored: Json, namespace: str) -> Answer:
    """Send the first pod of a stored workload, as its controller would."""
    name, template = stored["metadata"]["name"], stored["spec"]["template"]
    given = {key: template["metadata"].get(key) for key in ("annotations", "finalizers")}
    labels, spec = dict(template["metadata"].get("labels", {})), dict(template["spec"])
    if stored["kind"] == "Deployment":
        labels["pod-template-hash"] = "5d8f7c9b64"
    if stored["kind"] == "StatefulSet":
        labels["controller-revision-hash"] = f"{name}-5d8f7c9b64"
        claims = [each["metadata"].get("name") for each in stored["spec"].get("volumeClaimTemplates", ())]
        made = [{"name": e, "persistentVolumeClaim": {"claimName": f"{e}-{name}-0"}} for e in dict.fromkeys(claims)]
        spec["volumes"] = [*made, *(each for each in spec.get("volumes", ()) if each.get("name") not in claims)]
        spec |= {"hostname": f"{name}-0", "subdomain": stored["spec"].get("serviceName")}
    pod = with_metadata(thing("Pod", f"{name}-0", spec=spec), namespace=namespace, labels=labels, **given)
    return dry_run(api_server, pod)


def new_namespace(api_server: ControlPlane, name: str, *objects: Json) -> str:
    """Create a namespace that can have pods."""
    for each in (thing("Namespace", name), thing("ServiceAccount", "default"), *objects):
        api_server.create(each, name)
    return name


@pytest.fixture(scope="module")
def classes(api_server: ControlPlane) -> Iterator[list[Json]]:
    """Create the classes, and delete them afterwards, because they belong to no namespace."""
    api_server.kubectl("create", "--filename=-", text=as_text("", *CLASSES))
    time.sleep(1)  # admission reads them from a cache
    yield CLASSES
    api_server.kubectl("delete", "--filename=-", text=as_text("", *CLASSES))


def additions(spec: PodSpec) -> object:
    """Return what admission may change."""
    return spec.priority, spec.preemption_policy, spec.node_selector, set(spec.tolerations), pod_requests(spec)


@pytest.mark.parametrize("words", REFUSED)
def test_each_refusal_is_real(api_server: ControlPlane, classes: list[Json], words: str) -> None:
    """The server accepts both workloads, but only the pod of the right one, and adds the same to it."""
    make, *values = REFUSED[words]
    (wrong, *others), (right, *_) = map(make, values)
    namespace = new_namespace(api_server, f"new-pods-{[*REFUSED].index(words)}", *others)

    refused, admitted = (theirs(api_server, dry_run(api_server, each).body, namespace) for each in (wrong, right))

    assert refused.status in (HTTPStatus.FORBIDDEN, HTTPStatus.UNPROCESSABLE_ENTITY)
    assert words in ours(wrong, *others, *classes).refusals[0].why
    made = ours(right, *others, *classes)
    assert (admitted.accepted, made.refusals) == (True, ())
    assert additions(made.spec) == additions(read(admitted.body).pods[0].spec)


def disagreement(made: NewPod, seed: NewPod, answer: Answer) -> str:
    """Return how `create_pod` differs from the API server; empty if they agree, or if the change has a gate."""
    if answer.accepted:
        return "".join(each.why for each in made.refusals)
    is_assumed = any(each in answer.body["message"] for each in MISSING_OBJECTS)
    return "" if made.refusals or set(made.gates) - set(seed.gates) or is_assumed else answer.body["message"]


@skip_unless_full()  # in every run, the other tests and test_pod_validation.py compare refusals
def test_pods_of_odd_templates(api_server: ControlPlane) -> None:
    """Where the server accepts a template with one odd field, it refuses the pod only for a refusal or at a gate."""
    namespace = new_namespace(api_server, "odd-pods")
    odd = [each for each in edges(api_server) if "template" in each.seed.get("spec", ())]
    found, admitted = {}, 0
    for edge in odd if os.environ.get("ALL_EDGES") else odd[::11]:
        if (stored := dry_run(api_server, edge.manifest)).accepted:
            answer = theirs(api_server, stored.body, namespace)
            found[edge.change] = disagreement(ours(edge.manifest), ours(edge.seed), answer)
            admitted += answer.accepted

    assert {change: how for change, how in found.items() if how} == {}
    assert admitted > 0.9 * len(found) > 200
