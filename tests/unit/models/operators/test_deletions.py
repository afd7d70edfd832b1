"""Needless deletions, pods that terminate, refused writes, and finalizers that the user writes."""

import secrets

import pytest
from support.operators.checking import Thing, answers, happened, new, system_of

from clusterproof.operators import ApiError, apply, delete, edit

pytestmark = pytest.mark.slow

NEEDLESS = "no-needless-deletion"
STALE = {"owns": ["Secret", "ConfigMap"], "cached": True, "faults": {"stale-restart": 1}}
POD = {"containers": [{"name": "c", "image": "c"}]}
DISK = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}


def switches(*values):
    return [new(on=values[0]), *(edit("Thing/x", spec={"on": each}) for each in values[1:])]


def optional_child(kind, *, confirms):
    """An operator whose child exists while the thing is switched on."""

    def reconcile(api, name):
        thing, child = api.get("Thing", name), api.find(kind, name)
        data = {"stringData": {"key": secrets.token_hex()}} if kind == "Secret" else {}
        if thing["spec"]["on"] and not child:
            api.create({"kind": kind, "metadata": {"name": name}, **data}, owner=thing)
        elif child and not thing["spec"]["on"] and not (confirms and api.get("Thing", name, live=True)["spec"]["on"]):
            api.delete(kind, name, uid=child["metadata"]["uid"])

    return reconcile


@pytest.mark.parametrize(
    ("kind", "values", "refuted"),
    [("ConfigMap", (False, True), [NEEDLESS]), ("Secret", (True, False, True), ["no-data-is-lost", NEEDLESS])],
)
def test_deletion_after_a_stale_read_is_needless(kind, values, refuted):
    """It does not help that the object comes back, or that an earlier edit has removed its predecessor."""
    assert [*answers(system_of(optional_child(kind, confirms=False), switches(*values), **STALE))] == refuted
    assert answers(system_of(optional_child(kind, confirms=True), switches(*values), **STALE)) == {}


def test_advice_for_a_rebuilt_object_works():
    """The message names the way out, and only that object may then be deleted."""
    operator = optional_child("ConfigMap", confirms=False)
    (trace,) = answers(system_of(operator, switches(False, True), **STALE))[NEEDLESS].traces

    assert 'may_rebuild=["ConfigMap/x"]' in trace.why.change[0]
    assert answers(system_of(operator, switches(False, True), may_rebuild=["ConfigMap/x"], **STALE)) == {}
    assert NEEDLESS in answers(system_of(operator, switches(False, True), may_rebuild=["ConfigMap/y"], **STALE))


def test_may_rebuild_does_not_allow_the_loss_of_data():
    """That holds for a Secret that the operator deletes, and for a claim that goes with its rebuilt owner."""

    def reconcile(api, name):
        thing = api.get("Thing", name)
        try:
            owner = api.apply({"kind": "ConfigMap", "metadata": {"name": name}}, owner=thing)
        except ApiError:
            api.delete("ConfigMap", name)
            raise
        api.apply({"kind": "PersistentVolumeClaim", "metadata": {"name": name}, "spec": DISK}, owner=owner)

    cascading = system_of(reconcile, [new()], owns=["ConfigMap"], may_rebuild="ConfigMap", faults={"lose-request": 1})
    stale = optional_child("Secret", confirms=False), switches(True, False, True)

    assert "PersistentVolumeClaim/x is deleted" in happened(cascading, "no-data-is-lost")
    assert [*answers(system_of(*stale, may_rebuild=["Secret/x"], **STALE))] == ["no-data-is-lost"]


@pytest.mark.parametrize("confirms", [False, True])
def test_second_replacement_is_needless(confirms):
    """The fault-free run also replaces the child after the edit, but only once."""

    def reconcile(api, name):
        thing, child = api.get("Thing", name, live=confirms), api.find("Lease", name)
        spec = {"holderIdentity": str(thing["spec"]["on"])}
        if child and child["spec"] != spec:
            api.delete("Lease", name)
        if not child or child["spec"] != spec:
            api.create({"kind": "Lease", "metadata": {"name": name}, "spec": spec}, owner=thing)

    assert [*answers(system_of(reconcile, switches(False, True), **STALE))] == [NEEDLESS] * (not confirms)


@pytest.mark.parametrize("is_generated", [True, False])
@pytest.mark.parametrize("kept", [slice(1), slice(-1, None), slice(0)])
def test_objects_whose_names_vary_are_counted(kept, is_generated):
    """Either of two duplicates may go, but not both, and the advice has no random name."""

    def reconcile(api, name):
        copies = api.list("ConfigMap")
        for each in (each for each in copies if len(copies) > 1 and each not in copies[kept]):
            api.delete("ConfigMap", each["metadata"]["name"])
        if not copies:
            metadata = {"generateName": "x-"} if is_generated else {"name": f"x-{secrets.token_hex(3)}"}
            api.create({"kind": "ConfigMap", "metadata": metadata}, owner=api.get("Thing", name))

    found = answers(system_of(reconcile, [new()], owns=["ConfigMap"], faults={"two-leaders": 1}))

    assert (NEEDLESS in found) == (kept == slice(0))
    assert NEEDLESS not in found or 'may_rebuild=["ConfigMap/x-*"]' in found[NEEDLESS].traces[0].why.change[0]


def test_each_object_of_a_deleted_collection_is_judged(kopf_system):
    """The last of them is only temporary."""
    source = """
        from kubernetes import client

        @kopf.on.create("things")
        def create(**_):
            if "temporary" in maps():
                client.CoreV1Api().delete_collection_namespaced_config_map("default")
            ensure("kept")
            ensure("temporary")
            pykube.ConfigMap(api, {"metadata": {"name": "temporary"}}).delete()
    """

    assert happened(kopf_system(source, [new()]), NEEDLESS) == "ConfigMap/kept is deleted; a fault-free run keeps it"


@pytest.mark.parametrize("kind", ["Pod", "StatefulSet"])
def test_claim_outlives_its_terminating_pod(kind):
    """That holds for the pod of a workload, and for one that the operator makes itself."""
    spec = POD | {"volumes": [{"name": "v", "persistentVolumeClaim": {"claimName": "disk"}}]}
    template = {"metadata": {"labels": {"a": "b"}}, "spec": spec}
    spec = spec if kind == "Pod" else {"selector": {"matchLabels": {"a": "b"}}, "template": template}
    terminating = []

    def reconcile(api, name):
        if not api.find(kind, name) and not api.get("Thing", name).get("status"):
            api.apply({"kind": "PersistentVolumeClaim", "metadata": {"name": "disk"}, "spec": DISK})
            api.create({"kind": kind, "metadata": {"name": name}, "spec": spec})
            api.patch_status("Thing", name, {"started": True})
        elif any(each["status"]["phase"] == "Running" for each in api.list("Pod")) and api.find(kind, name):
            api.delete("PersistentVolumeClaim", "disk")
            api.delete(kind, name)

    def pod_has_its_claim(objects):
        pods = [each for each in objects.values() if each["kind"] == "Pod"]
        terminating.extend(each for each in pods if "deletionTimestamp" in each["metadata"])
        return not pods or "PersistentVolumeClaim/disk" in objects

    found = answers(system_of(reconcile, [new()], watches=["Pod"], invariants=[pod_has_its_claim], faults={}))

    assert terminating
    assert found == {}


@pytest.mark.parametrize("code", [403, 422])
def test_refused_write_is_not_always_an_immutable_field(code):
    """The fault is off by default, and an operator that only tries again passes."""

    def operator(replaces):
        def reconcile(api, name):
            try:
                api.apply({"kind": "ConfigMap", "metadata": {"name": name}}, owner=api.get("Thing", name))
            except ApiError as error:
                if replaces and error.status == code:
                    api.delete("ConfigMap", name)
                raise

        return reconcile

    arguments = {"user": switches(False, True), "faults": {"refuse-write": 1}}
    (trace,) = answers(system_of(operator(True), **arguments))[NEEDLESS].traces

    assert any(step.fault and f"apply ConfigMap/x -> {code}" in step.line for step in trace.steps)
    assert answers(system_of(operator(False), **arguments)) == {}
    assert answers(system_of(operator(True), switches(False, True))) == {}


def test_kopf_survives_a_refused_write(kopf_system):
    """It calls the handler again, and its own patches are never refused."""
    source = """
        kopf.on.create("things")(lambda name, **_: ensure(name))
        kopf.on.delete("things")(lambda **_: None)
    """

    assert answers(kopf_system(source, [new(), delete("Thing/x")], faults={"refuse-write": 1})) == {}


def test_user_waits_for_a_finalizer_of_the_manifest():
    """The second `apply` is not left out of the run to which the end is compared."""
    held = apply(Thing | {"metadata": {"name": "x", "finalizers": ["example.com/a"]}})

    def reconcile(api, name):
        thing = api.find("Thing", name)
        if thing and "deletionTimestamp" in thing["metadata"]:
            api.patch("Thing", name, {"metadata": {"finalizers": None}})
        elif thing:
            api.apply({"kind": "ConfigMap", "metadata": {"name": name}}, owner=thing)

    assert answers(system_of(reconcile, [held, delete("Thing/x"), held], faults={})) == {}


@pytest.mark.parametrize("watches", [[], ["Pod"]])
def test_user_may_hold_a_workload_that_is_not_ready(watches):
    """It may be deleted before or after it gets its status and its pods."""
    template = {"metadata": {"labels": {"a": "b"}}, "spec": POD}
    spec = {"selector": {"matchLabels": {"a": "b"}}, "template": template}

    def reconcile(api, name):
        if thing := api.find("Thing", name):
            api.apply({"kind": "StatefulSet", "metadata": {"name": name}, "spec": spec}, owner=thing)

    hold, release = (edit("StatefulSet/x", metadata={"finalizers": each}) for each in (["example.com/a"], None))
    system = system_of(reconcile, [new(), hold, delete("Thing/x"), release], watches=watches, faults={})

    assert "same-end" not in answers(system)
