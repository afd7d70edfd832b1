"""A pod keeps the ConfigMaps and Secrets with which it started."""

import secrets

import pytest
from support.operators.checking import answers, happened, new, system_of

from clusterproof.checker.check import check_system
from clusterproof.operators import edit

pytestmark = pytest.mark.slow

GROWS = [new(), edit("Thing/x", spec={"size": 2})]
CONTAINER = {"name": "c", "image": "c"}
VOLUMES = [{"name": "v", "configMap": {"name": "x"}}]
USES = {
    "variable": {"containers": [CONTAINER | {"envFrom": [{"configMapRef": {"name": "x"}}]}]},
    "volume": {"containers": [CONTAINER | {"volumeMounts": [{"name": "v", "mountPath": "/a"}]}], "volumes": VOLUMES},
    "subPath": {
        "containers": [CONTAINER | {"volumeMounts": [{"name": "v", "mountPath": "/a", "subPath": "size"}]}],
        "volumes": VOLUMES,
    },
}


def configure(api, thing):
    """Write the ConfigMap, and return whether it has changed."""
    old, data = api.find("ConfigMap", "x"), {"size": str(thing["spec"]["size"])}
    api.apply({"kind": "ConfigMap", "metadata": {"name": "x"}, "data": data}, owner=thing)
    return bool(old) and old["data"] != data


def deploy(api, thing, use, replicas=1, **annotations):
    template = {"metadata": {"labels": {"a": "b"}, "annotations": annotations}, "spec": USES[use]}
    spec = {"selector": {"matchLabels": {"a": "b"}}, "template": template, "replicas": replicas}
    api.apply({"kind": "Deployment", "metadata": {"name": "x"}, "spec": spec}, owner=thing)


def restarts_at_a_change(use):
    def reconcile(api, name):
        thing = api.get("Thing", name)
        if configure(api, thing) and api.find("Pod", name):
            api.delete("Pod", name)
        if not api.find("Pod", name):
            api.create({"kind": "Pod", "metadata": {"name": name}, "spec": USES[use]}, owner=thing)

    return reconcile


@pytest.mark.parametrize("use", ["variable", "volume"])
def test_crash_before_the_restart_leaves_the_old_configuration(use):
    """The objects are those of a fault-free run, and the way out that the message names works."""

    def system(**arguments):
        return system_of(restarts_at_a_change(use), GROWS, owns=["Pod"], **{"faults": {"crash": 1}} | arguments)

    (trace,) = answers(system())["same-end"].traces

    assert trace.why.happened[0].startswith("Pod/x still runs with an earlier ConfigMap/x")
    assert 'ignore=["*.oldConfiguration"]' in trace.why.change[0]
    assert answers(system(ignore=["*.oldConfiguration"])) == {}
    assert answers(system(faults={})) == {}


@pytest.mark.parametrize("is_configured_first", [True, False])
def test_hash_in_the_template_helps_if_the_config_map_comes_first(is_configured_first):
    """Otherwise the new pod may start between the two writes."""

    def reconcile(api, name):
        thing = api.get("Thing", name)
        if is_configured_first:
            configure(api, thing)
        deploy(api, thing, "variable", size=str(thing["spec"]["size"]))
        configure(api, thing)

    assert [*answers(system_of(reconcile, GROWS, faults={"crash": 1}))] == ["same-end"] * (not is_configured_first)


@pytest.mark.parametrize("use", USES)
def test_edit_without_a_restart_fails_unless_the_kubelet_updates_the_files(use):
    """Whether a program reads its files again is unknown, so the proof names that, also for a new pod that is early."""

    def reconcile(api, name):
        thing = api.get("Thing", name)
        deploy(api, thing, use, replicas=thing["spec"]["size"])
        configure(api, thing)

    system = system_of(reconcile, GROWS, faults={"crash": 1})
    if use == "volume":
        result = check_system(system)
        assert result.exit_code() == 0
        assert any(".oldConfiguration.ConfigMap/x (after an edit)" in each for each in result.assumptions)
    else:
        assert "still runs with an earlier ConfigMap/x" in happened(system, "history-does-not-matter")


@pytest.mark.parametrize(("key", "refuted"), [("size", ["history-does-not-matter"]), ("port", [])])
def test_only_the_keys_and_containers_that_are_concerned_count(key, refuted):
    """The new image of a sidecar does not restart the container that has read the key."""
    variable = {"name": "A", "valueFrom": {"configMapKeyRef": {"name": "x", "key": key}}}

    def reconcile(api, name):
        thing = api.get("Thing", name)
        size = str(thing["spec"]["size"])
        api.apply({"kind": "ConfigMap", "metadata": {"name": name}, "data": {"size": size, "port": "80"}}, owner=thing)
        containers = [CONTAINER | {"env": [variable]}, {"name": "sidecar", "image": f"sidecar:{size}"}]
        api.apply({"kind": "Pod", "metadata": {"name": name}, "spec": {"containers": containers}}, owner=thing)

    assert [*answers(system_of(reconcile, GROWS, faults={}))] == refuted


@pytest.mark.parametrize("watches", [[], ["Pod"]])
def test_data_that_only_a_fault_changes_is_noticed_with_and_without_pods(watches):
    """After a crash, the operator draws a second token."""

    def reconcile(api, name):
        thing = api.get("Thing", name)
        if "status" not in thing:
            api.apply({"kind": "ConfigMap", "metadata": {"name": name}, "data": {"token": secrets.token_hex()}})
            deploy(api, thing, "variable")
            api.patch_status("Thing", name, {"done": True})

    system = system_of(reconcile, [new()], watches=watches, faults={"crash": 1})

    assert "still runs with an earlier ConfigMap/x" in happened(system, "same-end")


def test_workload_that_is_never_restarted_excuses_no_other():
    """Both mount the same ConfigMap."""

    def reconcile(api, name):
        restarts_at_a_change("volume")(api, name)
        api.apply({"kind": "Pod", "metadata": {"name": "reloading"}, "spec": USES["volume"]})

    system = system_of(reconcile, GROWS, owns=["Pod"], faults={"crash": 1})

    assert happened(system, "same-end").startswith("Pod/x still runs")
