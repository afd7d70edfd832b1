"""Workloads and triggers give an operator no more progress than a real cluster does."""

import pytest
from support.operators.checking import answers, happened, new, system_of

from clusterproof.operators import delete, edit

pytestmark = pytest.mark.slow

RELEASE = [new(image="v1"), edit("Thing/x", spec={"image": "v2"})]
ON_DELETE = {"updateStrategy": {"type": "OnDelete"}}
PARTITION = {"updateStrategy": {"rollingUpdate": {"partition": 1}}}


def workload(kind, thing, **spec):
    containers = [{"name": "c", "image": thing["spec"]["image"]}]
    template = {"metadata": {"labels": {"app": "x"}}, "spec": {"containers": containers}}
    common = {"selector": {"matchLabels": {"app": "x"}}, "template": template}
    replicas = {} if kind == "DaemonSet" else {"replicas": thing["spec"].get("replicas", 2)}
    return {"kind": kind, "metadata": {"name": "x"}, "spec": common | replicas | spec}


def applies(kind, **spec):
    """An operator that only applies a workload, with the further fields in the thing's `extra`."""

    def reconcile(api, name):
        thing = api.get("Thing", name)
        api.apply(workload(kind, thing, **spec, **thing["spec"].get("extra", {})), owner=thing)

    return reconcile


def images(objects):
    return [each["spec"]["containers"][0]["image"] for title, each in objects.items() if title.startswith("Pod/")]


def seen_states(reconcile, user, kind):
    """The pods' images and the workload's status in every state where that status is current."""
    seen = []

    def record(objects):
        found = objects.get(f"{kind}/x")
        if found and found.get("status", {}).get("observedGeneration") == found["metadata"]["generation"] == len(user):
            seen.append((images(objects), found["status"]))
        return True

    answers(system_of(reconcile, user, faults={}, invariants=[record]))
    return seen


@pytest.mark.parametrize(
    ("kind", "spec", "hangs"),
    [
        ("StatefulSet", {}, False),
        ("StatefulSet", ON_DELETE, True),
        ("StatefulSet", PARTITION, True),
        ("DaemonSet", ON_DELETE, True),
        ("Deployment", {"paused": True}, True),
    ],
)
def test_waiting_for_an_update_that_never_comes(kind, spec, hangs):
    """An operator that never reads pods still waits in vain for an update that the workload holds back."""

    def reconcile(api, name):
        thing = api.get("Thing", name)
        found = api.apply(workload(kind, thing, **spec), owner=thing)
        status = found.get("status", {})
        updated = status.get("updatedReplicas") or status.get("updatedNumberScheduled")
        if updated != found["spec"].get("replicas", 1):
            raise RuntimeError("not rolled out")

    system = system_of(reconcile, RELEASE, owns=[kind], faults={})
    assert "not rolled out" in happened(system, "comes-to-rest") if hangs else answers(system) == {}


def test_operator_that_deletes_old_pods_is_proved():
    """With OnDelete, a deleted pod comes back with the new template."""

    def reconcile(api, name):
        thing = api.get("Thing", name)
        api.apply(workload("StatefulSet", thing, **ON_DELETE), owner=thing)
        for pod in api.list("Pod"):
            if pod["spec"]["containers"][0]["image"] != thing["spec"]["image"]:
                api.delete("Pod", pod["metadata"]["name"], uid=pod["metadata"]["uid"])

    assert answers(system_of(reconcile, RELEASE, owns=["StatefulSet"], faults={"crash": 1})) == {}


@pytest.mark.parametrize(
    ("kind", "extra", "expected", "updated"),
    [
        ("StatefulSet", ON_DELETE, ["v1", "v1", "v2"], 1),
        ("StatefulSet", {"updateStrategy": {"rollingUpdate": {"partition": 3}}}, ["v1", "v1", "v1"], None),
        ("StatefulSet", PARTITION, ["v1", "v2", "v2"], 2),
        ("Deployment", {"paused": True}, ["v1", "v1", "v1"], None),
        ("ReplicaSet", {}, ["v1", "v1", "v2"], None),
    ],
)
def test_pods_after_a_release_with_one_more_replica(kind, extra, expected, updated):
    """Old pods stay, and a further pod gets the template that the real controller gives it."""
    first = ON_DELETE if extra == ON_DELETE else {}
    user = [new(image="v1", extra=first), edit("Thing/x", spec={"image": "v2", "replicas": 3, "extra": extra})]
    seen = [(sorted(pods), status.get("updatedReplicas")) for pods, status in seen_states(applies(kind), user, kind)]
    assert (expected, updated) in seen


def test_resumed_deployment_becomes_available():
    """A Deployment that was created paused has no pods until it is resumed."""
    user = [new(image="v1", extra={"paused": True}), edit("Thing/x", spec={"extra": {"paused": False}})]
    for steps, expected in ((user[:1], ([], ["False", "Unknown"])), (user, (["v1", "v1"], ["True", "True"]))):
        seen = seen_states(applies("Deployment"), steps, "Deployment")
        assert seen
        assert all((pods, [each["status"] for each in status["conditions"]]) == expected for pods, status in seen)


def test_lost_template_prevents_a_proof():
    """The model does not guess the pod that comes back below a partition, if no other pod has its template."""
    user = [*RELEASE, delete("Pod/x-0")]
    found = answers(system_of(applies("StatefulSet", **PARTITION), user, faults={}))
    assert "an earlier template" in found["comes-to-rest"].reason


def test_job_without_parallelism_does_not_complete():
    """A Job that may run no pod never succeeds."""
    pod = {"containers": [{"name": "c", "image": "v1"}], "restartPolicy": "Never"}

    def reconcile(api, name):
        job = api.apply(
            {"kind": "Job", "metadata": {"name": name}, "spec": {"parallelism": 0, "template": {"spec": pod}}}
        )
        assert job["status"].get("succeeded"), "not done"

    assert "not done" in happened(system_of(reconcile, [new()], faults={}), "comes-to-rest")


def test_new_stateful_set_adopts_orphans():
    """A StatefulSet counts and updates the pods that its predecessor has left."""
    spec = {"containers": [{"name": "c", "image": "v0"}]}
    orphan = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "x-0", "labels": {"app": "x"}}, "spec": spec}
    counts = set()

    def ready_means_updated(objects):
        status = objects.get("StatefulSet/x", {}).get("status", {})
        counts.add(status.get("updatedReplicas"))
        return status.get("updatedReplicas") != 2 or (status["readyReplicas"], images(objects)) == (2, ["v1", "v1"])

    arguments = {"existing": orphan, "invariants": [ready_means_updated], "faults": {}}
    assert answers(system_of(applies("StatefulSet"), RELEASE[:1], **arguments)) == {}
    assert 2 in counts


def test_invariant_sees_pods_that_the_operator_never_reads():
    """An invariant about pods is not proved merely because the model has left them out."""
    system = system_of(applies("Deployment"), RELEASE[:1], invariants=[lambda each: len(images(each)) < 2], faults={})
    assert [*answers(system)] == ["lambda"]


@pytest.mark.parametrize(
    ("reference", "triggers"),
    [({"controller": True}, True), ({}, False), ({"controller": True, "apiVersion": "other.example/v1"}, False)],
)
def test_owns_follows_only_the_controller(reference, triggers):
    """A child calls the function for its controller, and for no other owner."""

    def reconcile(api, name):
        thing = api.get("Thing", name)
        owner = {"apiVersion": thing["apiVersion"], "kind": "Thing", "name": name, "uid": thing["metadata"]["uid"]}
        metadata = {"name": name, "ownerReferences": [owner | reference]}
        api.apply({"kind": "ConfigMap", "metadata": metadata, "data": {"a": "right"}})

    user = [new(), edit("ConfigMap/x", data={"a": "wrong"})]
    assert (answers(system_of(reconcile, user, owns=["ConfigMap"], faults={"crash": 1})) == {}) == triggers


@pytest.mark.parametrize(("result", "again"), [(5, True), (-5, False), ({"requeue_after": -5}, False)])
def test_negative_delay_is_no_requeue(result, again):
    """As in controller-runtime, a deadline that has passed asks for no further call."""

    def reconcile(api, name):
        thing = api.get("Thing", name)
        api.apply({"kind": "ConfigMap", "metadata": {"name": name}, "data": {"a": "right"}}, owner=thing)
        return result

    user = [new(), edit("ConfigMap/x", data={"a": "wrong"})]
    assert (answers(system_of(reconcile, user, faults={"crash": 1})) == {}) == again


def test_deployment_counts_its_rollouts():
    """The annotation with the revision is there for the operator, and is no difference between runs."""
    seen = set()

    def reconcile(api, name):
        thing = api.get("Thing", name)
        api.apply(workload("Deployment", thing), owner=thing)

    def note_revision(objects):
        annotations = objects.get("Deployment/x", {}).get("metadata", {}).get("annotations", {})
        seen.add(annotations.get("deployment.kubernetes.io/revision"))
        return True

    user = [*RELEASE, edit("Thing/x", spec={"replicas": 1})]
    assert answers(system_of(reconcile, user, faults={}, invariants=[note_revision], ignore=["Pod", "seen"])) == {}
    assert seen == {None, "1", "2"}


def test_conflict_with_a_new_observed_generation_is_retried():
    """A stale spec scales the workload down, and its controller only notes that before the operator scales it up."""

    def reconcile(api, name):
        thing = api.get("Thing", name)
        found = api.find("StatefulSet", name) or api.create(workload("StatefulSet", thing), owner=thing)
        if found["spec"]["replicas"] != thing["spec"]["replicas"]:
            api.update(found | {"spec": found["spec"] | {"replicas": thing["spec"]["replicas"]}})

    user = [new(image="v1", replicas=1), edit("Thing/x", spec={"replicas": 2})]

    assert answers(system_of(reconcile, user, cached=True, faults={"stale-restart": 1})) == {}
