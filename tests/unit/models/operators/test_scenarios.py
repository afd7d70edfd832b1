"""What the steps of a scenario mean, and what a check says about one that it can follow only in part."""

import sys

import pytest
from support.operators.checking import Thing, answers, happened, new, system_of

from clusterproof.checker.cli import main
from clusterproof.checker.request.subject import Preparation
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.operators import apply, delete, edit

SOURCE = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a", "namespace": "default"}}


@pytest.mark.slow
@pytest.mark.parametrize("is_applied", [True, False])
def test_copy_in_another_namespace_is_left_behind(is_applied):
    """The copy has the name of the deleted object, so it once counted as that object."""

    def reconcile(api, name, namespace):
        if namespace == "default" and api.find("ConfigMap", name):
            api.apply({"kind": "ConfigMap", "metadata": {"name": name, "namespace": "kube-public"}})

    user, existing = ([apply(SOURCE)], []) if is_applied else ([], [SOURCE])
    system = system_of(reconcile, [*user, delete("ConfigMap/a")], existing=existing, faults={})

    assert "ConfigMap/kube-public/a is left behind" in happened(system, "deletion-completes")


@pytest.mark.slow
def test_child_in_an_older_version_is_collected():
    """The model cannot convert an autoscaler of v1 to v2."""
    spec = {"maxReplicas": 2, "scaleTargetRef": {"kind": "Deployment", "name": "a"}}

    def reconcile(api, name):
        child = {"apiVersion": "autoscaling/v1", "kind": "HorizontalPodAutoscaler", "metadata": {"name": name}}
        if thing := api.find("Thing", name):
            api.apply(child | {"spec": spec}, owner=thing)

    assert answers(system_of(reconcile, [new(), delete("Thing/x")], faults={})) == {}


@pytest.mark.slow
def test_work_under_a_deleted_policy_is_no_history(kopf_system):
    """An edit that has no effect after that deletion is still found."""
    source = """
        @kopf.on.create("rules")
        def accept(**_):
            pass

        @kopf.on.create("things")
        def create(name, spec, **_):
            rules = pykube.object_factory(api, "example.com/v1", "Rule").objects(api)
            ensure(name, size=spec["size"], rules=len(rules))
    """
    rule = apply({**Thing, "kind": "Rule", "metadata": {"name": "r"}})
    steps, grow = [rule, new(), delete("Rule/r")], edit("Thing/x", spec={"size": 2})

    assert "history-does-not-matter" not in answers(kopf_system(source, steps, faults={}))
    assert ".data.size" in happened(kopf_system(source, [*steps, grow], faults={}), "history-does-not-matter")


@pytest.mark.slow
@pytest.mark.parametrize("kind", ['pykube.object_factory(api, "example.com/v1", "Thing")', "pykube.ConfigMap"])
def test_work_that_expires_before_every_rest_is_not_proved(kopf_system, kind):
    """Every end is empty, so it would hide that a crash leaves the handler failing for an hour."""
    source = """
        @kopf.on.create("things")
        def create(name, **_):
            body = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}}
            kopf.adopt(body)
            pykube.ConfigMap(api, body).create()

        @kopf.timer("things", interval=60)
        def expire(meta, **_):
            age = datetime.datetime.now(datetime.UTC) - datetime.datetime.fromisoformat(meta["creationTimestamp"])
            if age.total_seconds() > 3600:
                for each in KIND.objects(api):
                    each.delete()
    """.replace("KIND", kind)

    assert 'write without=["expire"]' in answers(kopf_system(source, [new()]))["comes-to-rest"].reason
    assert "already exists" in happened(kopf_system(source, [new()], without=["expire"]), "comes-to-rest")


@pytest.mark.slow
def test_bug_before_the_step_that_cannot_be_followed_is_found(kopf_system):
    """The bug lies deeper than the first states of a search with all faults."""
    source = """
        import subprocess

        @kopf.on.create("things")
        def create(name, **_):
            for number in range(6):
                ensure(f"{name}-{number}")
            if name not in maps():
                ensure(name)
                ensure("last")

        @kopf.on.update("things")
        def update(**_):
            subprocess.run(["helm"], check=True)
    """
    system = kopf_system(source, [new(), edit("Thing/x", spec={"size": 2})], faults=None)

    assert "ConfigMap/last is missing" in happened(system, "same-end")
    assert "program:helm" in answers(system)["comes-to-rest"].reason


@pytest.mark.slow
def test_operator_for_an_old_kopf_is_told_so(kopf_system):
    """The advice to install a version that is then refused would lead nowhere."""
    handler = '@kopf.on.create("things")\ndef create(event, **_):\n    ensure("a")'
    with pytest.raises(UserCodeError, match="a part that this one lacks"):
        kopf_system(f"import kopf.utilities\n{handler}", [new()])

    assert "a part that this one lacks" in answers(kopf_system(handler, [new()]))["same-end"].reason


def test_bound_ends_the_first_runs(tmp_path, monkeypatch, capsys):
    """They come before any search, and may take minutes."""
    (tmp_path / "slow_scenario.py").write_text(
        "from support.operators.checking import new, system_of\n"
        "system = system_of(lambda api, name: api.find('Thing', name) and None, [new()])"
    )
    monkeypatch.setattr(Preparation, "seconds", 61)
    monkeypatch.setattr("sys.path", [*sys.path])

    assert main(["check", f"{tmp_path}/slow_scenario.py:system", "--bound", "seconds=60"]) == 3
    assert "ended before the system was built" in capsys.readouterr().err


MARKS = """
    @kopf.on.create("things")
    @kopf.on.update("things")
    def mark(spec, **_):
        pykube.ConfigMap(api, {"metadata": {"name": "a"}}).patch({"data": {f"seen{spec['size']}": "yes"}})
"""
MARKED = SOURCE | {"data": {"other": "1"}}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("step", "name"),
    [(delete("Thing/x"), "deletion-completes"), (edit("Thing/x", spec={"size": 2}), "history-does-not-matter")],
)
def test_field_that_may_stay_is_still_compared(kopf_system, step, name):
    """The proposed line ends the alarm, but a fault that skips the write is found."""
    swallows = MARKS.replace("pykube.ConfigMap", "with __import__('contextlib').suppress(Exception): pykube.ConfigMap")
    arguments = {"existing": MARKED, "faults": {"lose-request": 1}}
    alarm = answers(kopf_system(swallows, [new(), step], **arguments))[name]
    assert 'may_stay=["ConfigMap/a.data.seen1"]' in alarm.traces[0].why.change[0]

    assert [*answers(kopf_system(swallows, [new(), step], may_stay="ConfigMap/a.data.seen*", **arguments))] == [
        "same-end"
    ]


@pytest.mark.slow
def test_operator_whose_whole_work_is_ignored_is_not_proved(kopf_system):
    """Nothing would be compared."""
    system = kopf_system(MARKS, [new(), delete("Thing/x")], existing=MARKED, ignore=["ConfigMap/a.data"])

    assert "is in ignore=" in answers(system)["same-end"].reason


@pytest.mark.slow
def test_pods_of_a_restarted_deployment_are_no_history(kopf_system):
    """Their names come from the template, which has the time of the restart, while other pods still count."""
    source = """
        TEMPLATE = {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "a", "image": "a"}]}}
        WEB = {"metadata": {"name": "web"}, "spec": {"selector": {"matchLabels": {"a": "b"}}, "template": TEMPLATE}}

        @kopf.on.create("things")
        def create(spec, **_):
            len(pykube.Pod.objects(api))
            pykube.Deployment(api, WEB).create()
            pykube.Pod(api, {"metadata": {"name": f"web-{spec['size']}"}, "spec": TEMPLATE["spec"]}).create()

        @kopf.on.update("things")
        def restart(**_):
            annotations = {"restartedAt": datetime.datetime.now(datetime.UTC).isoformat()}
            pykube.Deployment(api, WEB).patch({"spec": {"template": {"metadata": {"annotations": annotations}}}})
    """
    system = kopf_system(source, [new(), edit("Thing/x", spec={"size": 2})], faults={})

    assert [each.split()[0] for each in sorted(happened(system, "history-does-not-matter").splitlines())] == [
        "Pod/web-1",
        "Pod/web-2",
    ]


@pytest.mark.slow
@pytest.mark.parametrize("selector", ['"things"', '"example.com", "v1", "settings"'])
def test_made_up_kind_gets_the_plural_that_the_operator_uses(kopf_system, selector):
    """By the usual rule it would be settingses."""
    source = f"""
        @kopf.on.create({selector})
        def create(name, **_):
            api.raise_for_status(api.get(version="example.com/v1", namespace="default", url="settings/s"))
            ensure(name)
    """
    settings = apply({**Thing, "kind": "Settings", "metadata": {"name": "s"}})

    assert answers(kopf_system(source, [settings, new()], faults={})) == {}


def test_short_name_of_several_existing_objects_is_refused():
    """Either one may be meant."""
    twins = [SOURCE, SOURCE | {"metadata": {"name": "a", "namespace": "other"}}]
    with pytest.raises(SpecError, match="several namespaces"):
        system_of(lambda name: None, [delete("ConfigMap/a")], existing=twins)


@pytest.mark.slow
def test_ignored_leaf_leaves_no_work_behind(kopf_system):
    """An empty status is no change."""
    source = '@kopf.on.create("things")\ndef create(patch, **_):\n    patch.status["phase"] = "Ready"'

    assert "is in ignore=" in answers(kopf_system(source, [new()], ignore=["Thing/*.status.phase"]))["same-end"].reason


@pytest.mark.slow
@pytest.mark.parametrize("owner", [SOURCE, {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "a"}}])
def test_existing_child_keeps_its_existing_owner(owner):
    """The uid in its reference comes from another cluster."""
    reference = {"apiVersion": "v1", "kind": owner["kind"], "name": "a", "uid": "1"}
    child = SOURCE | {"metadata": {"name": "child", "ownerReferences": [reference]}}

    def has_the_child(objects):
        return "ConfigMap/child" in objects

    system = system_of(
        lambda api, name: api.apply({"kind": "Secret", "metadata": {"name": name}}) and None,
        [new()],
        existing=[child, owner],
        invariants=[has_the_child],
    )

    assert answers(system) == {}


@pytest.mark.slow
def test_emptied_list_is_no_leftover(kopf_system):
    """It was absent before."""
    source = """
        def write(users):
            kind = pykube.object_factory(api, "example.com/v1", "Rule")
            kind(api, {"metadata": {"name": "r"}}).patch({"users": users})

        kopf.on.create("things")(lambda name, **_: write([name]))
        kopf.on.delete("things")(lambda **_: write([]))
    """
    rule = {**Thing, "kind": "Rule", "metadata": {"name": "r"}}

    assert "deletion-completes" not in answers(
        kopf_system(source, [new(), delete("Thing/x")], existing=rule, faults={})
    )


@pytest.mark.slow
def test_empty_bucket_is_a_leftover():
    """It is an entry of its own."""

    class Store:
        def __init__(self):
            self.buckets = {}

        def ensure(self):
            self.buckets["b"] = {}

    def reconcile(api, store, name):
        if api.find("Thing", name):
            store.ensure()

    system = system_of(reconcile, [new(), delete("Thing/x")], outside={"store": Store}, faults={})

    assert "buckets.b is left behind" in happened(system, "deletion-completes")


@pytest.mark.slow
def test_user_may_delete_what_the_operator_has_deleted_already():
    """Either of them may come first."""

    def reconcile(api, name):
        if api.find("Thing", name):
            api.apply({"kind": "ConfigMap", "metadata": {"name": "a"}})
            api.delete("Thing", name)

    assert "comes-to-rest" not in answers(system_of(reconcile, [new(), delete("Thing/x")], faults={}))


@pytest.mark.slow
def test_object_of_a_startup_handler_is_no_work(kopf_system):
    """The handler for the user's object always fails, so the other properties would be empty."""
    source = """
        @kopf.on.startup()
        def start(**_):
            maps() or pykube.ConfigMap(api, {"metadata": {"name": "shared"}}).create()

        @kopf.on.create("things")
        def create(spec, **_):
            ensure(spec["misspelt"])
    """

    assert "makes nothing" in answers(kopf_system(source, [new()], faults={}))["same-end"].reason


def test_service_gets_plain_arguments_beside_an_object():
    """Only the object becomes a text."""

    class Store:
        def __init__(self):
            self.size = 0

        def put(self, spec, _logger):
            self.size = spec["size"]

    def reconcile(api, store, name):
        store.put(api.get("Thing", name)["spec"], Store)

    assert answers(system_of(reconcile, [new()], outside={"store": Store}, faults={})) == {}


@pytest.mark.slow
def test_further_kind_needs_no_whole_definition():
    """The error for an unknown kind shows the short form."""
    kind = {"apiVersion": "cert-manager.io/v1", "kind": "Certificate"}

    def reconcile(api, name):
        api.apply(kind | {"metadata": {"name": name}}, owner=api.get("Thing", name))

    with pytest.raises(SpecError, match=r'write only crds=\[{"apiVersion": "GROUP/VERSION", "kind": "Certificate"}\]'):
        system_of(reconcile, [new()], owns=["Certificate"])
    assert answers(system_of(reconcile, [new()], owns=["Certificate"], crds=kind)) == {}
