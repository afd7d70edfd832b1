"""What the comparisons with fault-free runs allow, and the bugs that must not pass for that."""

import pytest
from support.operators.checking import answers, happened, new

from clusterproof.operators import apply, delete, edit, wait

pytestmark = pytest.mark.slow


def test_custom_kind_does_not_hide_its_namesake(kopf_system):
    """The ConfigMap that the operator makes for a custom one keeps its first size."""
    source = """
        @kopf.on.create("example.com", "v1", "configmaps")
        def create(name, spec, **_):
            ensure(name, size=spec["size"])
    """
    custom = {"apiVersion": "example.com/v1", "kind": "ConfigMap", "metadata": {"name": "x"}, "spec": {"size": 1}}
    user = [apply(custom), edit("ConfigMap.example.com/x", spec={"size": 2})]

    assert "ConfigMap/x .data.size" in happened(kopf_system(source, user), "history-does-not-matter")


def test_handlers_that_change_nothing_are_not_proved(kopf_system):
    """kopf ignores the exceptions of on.event."""
    source = """
        @kopf.on.event("things")
        def hear(spec, **_):
            ensure("a", port=spec["port"])
    """

    assert "KeyError: 'port'" in answers(kopf_system(source, [new()]))["same-end"].reason


@pytest.mark.parametrize(
    ("entries", "is_left"), [("{}", False), ("{name: 'gone'}", True), ("{f'{name}_port': '1'}", True)]
)
def test_shared_object_may_stay_without_the_deleted_name(kopf_system, entries, is_left):
    """The first thing makes the index, and the last one empties it."""
    source = f"""
        def write(data):
            index = pykube.ConfigMap(api, {{"metadata": {{"name": "index"}}, "data": data}})
            index.patch({{"data": {{"x": None, **data}}}}) if index.exists() else index.create()

        @kopf.on.create("things")
        def create(name, **_):
            write({{name: "here"}})

        @kopf.on.delete("things")
        def remove(name, **_):
            write({entries})
    """

    assert ("deletion-completes" in answers(kopf_system(source, [new(), delete("Thing/x")], faults={}))) == is_left


def test_deletion_that_harms_a_living_object_is_found(kopf_system):
    """The other thing still needs the shared object."""
    source = """
        common = pykube.ConfigMap(api, {"metadata": {"name": "common"}})

        @kopf.on.create("things")
        def create(**_):
            common.exists() or pykube.ConfigMap(api, {"metadata": {"name": "common"}}).create()

        @kopf.on.delete("things")
        def remove(**_):
            common.delete()
    """
    system = kopf_system(source, [new("a"), new("b"), delete("Thing/a")], faults={}, workers=1)

    assert "ConfigMap/common is missing" in happened(system, "history-does-not-matter")


def test_thread_of_a_pool_lacks_the_context_of_the_handler(kopf_system):
    """kopf finds the owner in a context variable."""
    source = """
        from concurrent.futures import ThreadPoolExecutor

        @kopf.on.create("things")
        def create(name, **_):
            ThreadPoolExecutor().submit(ensure, name).result()
    """

    assert "LookupError" in happened(kopf_system(source, [new()], faults={}), "comes-to-rest")


@pytest.mark.parametrize("between", [[], [wait(60)]])
def test_edit_of_a_child_does_not_excuse_a_later_edit(kopf_system, between):
    """The user must wait for the child, but the operator still has to follow the new size."""
    source = """
        @kopf.on.create("things")
        def create(name, spec, **_):
            ensure(name, size=spec["size"])
    """
    user = [new(), edit("ConfigMap/x", metadata={"labels": {"a": "b"}}), *between, edit("Thing/x", spec={"size": 2})]

    assert ".data.size" in happened(kopf_system(source, user, faults={}), "history-does-not-matter")


@pytest.mark.parametrize("is_existing", [False, True])
def test_hasty_user_does_not_excuse_a_lost_update(kopf_system, is_existing):
    """If the operator sees the creation and the edit as one, it writes no status either."""
    source = """
        import contextlib

        @kopf.on.create("things")
        def create(**_):
            pass

        @kopf.on.update("things")
        def update(patch, **_):
            with contextlib.suppress(Exception):
                patch.status["maps"] = len(maps())
    """
    existing = [{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "c"}}, *[new().manifests] * is_existing]
    user = [*[new()] * (not is_existing), edit("Thing/x", spec={"size": 2})]
    system = kopf_system(source, user, existing=existing, faults={"lose-request": 1})

    assert "Thing/x .status" in happened(system, "same-end")


@pytest.mark.parametrize(("change", "may_wait"), [({"status": {"ip": "a"}}, True), ({"spec": {"ip": "a"}}, False)])
def test_handler_may_wait_for_the_status_of_its_object(kopf_system, change, may_wait):
    """A step that sets a status stands in for another controller, such as that of a load balancer."""
    source = """
        @kopf.on.create("things")
        def create(name, spec, status, **_):
            if "ip" not in {**spec, **status}:
                raise kopf.TemporaryError("no address yet")
            ensure(name)
    """

    assert (
        "comes-to-rest" not in answers(kopf_system(source, [new(), edit("Thing/x", **change)], faults={}))
    ) == may_wait


@pytest.mark.parametrize(("child", "is_left"), [("report", False), ("x-login", True)])
def test_child_of_a_living_owner_may_stay(kopf_system, child, is_left):
    """It stays on purpose, unless it is named after the deleted object."""
    source = f"""
        @kopf.on.create("things")
        def create(**_):
            body = {{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {{"name": "{child}"}}}}
            kopf.append_owner_reference(body, pykube.ConfigMap.objects(api).get(name="parent").obj)
            pykube.ConfigMap(api, body).create()
    """
    parent = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "parent"}}
    system = kopf_system(source, [new(), delete("Thing/x")], existing=parent, faults={})

    assert ("deletion-completes" in answers(system)) == is_left


def test_user_may_end_a_pod_before_it_is_ready(kopf_system):
    """Its status then lacks what the kubelet would have written."""
    source = """
        @kopf.on.create("things")
        def create(name, **_):
            spec = {"restartPolicy": "Never", "containers": [{"name": "a", "image": "a"}]}
            pykube.Pod(api, {"metadata": {"name": name}, "spec": spec}).create()
    """

    assert answers(kopf_system(source, [new(), edit("Pod/x", status={"phase": "Succeeded"})], faults={})) == {}
