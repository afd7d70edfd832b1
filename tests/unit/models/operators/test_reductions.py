"""Each reduction of the operator model is compared with its absence."""

import re

import attrs
import pytest
from support.harness.effort import only_if_full
from support.operators.checking import answers, new

from clusterproof.checker.check.restriction import Restriction
from clusterproof.models.operators.examples import systems
from clusterproof.models.operators.history import operator_model
from clusterproof.models.operators.oracle.comparable_state import comparable_state
from clusterproof.models.operators.steps.environment import is_at_rest
from clusterproof.operators import delete, edit
from clusterproof.runtime.compiled import Compiled

pytestmark = pytest.mark.slow

DEPLOY = """
        def deploy(name):
            pod = {"metadata": {"labels": {"app": name}}, "spec": {"containers": [{"name": "a", "image": "a"}]}}
            spec = {"selector": {"matchLabels": {"app": name}}, "template": pod}
            body = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name}, "spec": spec}
            kopf.append_owner_reference(body)
            child = pykube.Deployment(api, body)
            child.exists() or child.create()

        def note(**seen):
            fields = {"metadata": {"generateName": "seen-"}, "data": {"seen": repr(seen)}}
            pykube.ConfigMap(api, {"apiVersion": "v1", "kind": "ConfigMap", **fields}).create()
"""

OBSERVERS = {  # each records what it has seen, so that a lost order of steps is a lost end
    "lists pods": """
        @kopf.on.create("things")
        def create(**_):
            deploy("a")
            deploy("b")
            note(pods=len(pykube.Pod.objects(api).filter(selector={"app": "a"})))

        @kopf.on.update("pods", labels={"app": "other"})
        def never(**_):
            pass

        @kopf.timer("things", interval=5)
        def idle(**_):
            pass
    """,
    "hears of pods": """
        @kopf.on.create("things")
        def create(**_):
            deploy("a")
            ensure("last")

        @kopf.on.event("pods")
        def heard(type, **_):
            if type == "ADDED":
                note(is_last_there="last" in maps())
    """,
}


def ends(system, *, postpones=False, merges=True, is_calm=False):
    """The ends of all runs, and the number of states."""
    model, compiled = operator_model(system), Compiled(system)
    model.reduces_orders = merges
    start = Restriction(compiled, {}).switched_on("is_calm") if is_calm else Restriction(compiled, {})
    rows = [*(start.reduced() if postpones else start).system().initial_rows()]
    seen = {*rows}
    for row in rows:
        following = {step.row for step in compiled.steps(row).steps} - seen
        seen |= following
        rows += following
    worlds = (compiled.schema.state(row).packed.world for row in rows)
    texts = ((repr(comparable_state(model, w)), w.done) for w in worlds if is_at_rest(model, w))
    return {(re.sub(r"'uid': '[^']*'", "", text), done) for text, done in texts}, len(rows)


@pytest.mark.parametrize("name", ["counted_pods", "kopf_pod", "kopf_site"])
def test_merged_steps_lose_no_end(name):
    """With every step possible at every moment, the operator converges to the same states."""
    (merged, fewer), (plain, more) = (ends(getattr(systems, name)(), merges=each) for each in (True, False))

    assert merged == plain
    assert fewer < more


@pytest.mark.parametrize("name", OBSERVERS)
def test_postponed_steps_lose_no_end(kopf_system, name):
    """A search that postpones steps finds all the ends, in fewer states."""
    system = kopf_system(DEPLOY + OBSERVERS[name], [new(), delete("Thing/x")], faults={})
    (postponed, fewest), (merged, fewer), (plain, most) = (
        ends(system, postpones=True),
        ends(system),
        ends(system, merges=False),
    )

    assert postponed == merged == plain
    assert len(plain) > 4
    assert fewest < fewer < most


NAMESPACE = """
        @kopf.on.create("things")
        def create(**_):
            pykube.Namespace(api, {"metadata": {"name": "n"}}).create()
            for name in "abc":
                pykube.ConfigMap(api, {"metadata": {"name": name, "namespace": "n"}}).create()

        @kopf.on.delete("things")
        def remove(**_):
            pykube.Namespace(api, {"metadata": {"name": "n"}}).delete()
"""
LOOKS = {  # each sees the deletion of the namespace in another way
    "never": "",
    "at its objects": '            note(left=[each.name for each in pykube.ConfigMap.objects(api, namespace="n")])',
    "at its end": '            note(is_there=pykube.Namespace(api, {"metadata": {"name": "n"}}).exists())',
}


@pytest.mark.parametrize("is_calm", [False, True])
@pytest.mark.parametrize("name", LOOKS)
def test_deletion_of_many_objects_is_taken_in_one_order_only_if_nobody_looks(kopf_system, name, is_calm):
    """The end of a namespace needs all those steps together."""
    system = kopf_system(DEPLOY + NAMESPACE + LOOKS[name], [new(), delete("Thing/x")], faults={})
    (postponed, fewer), (plain, more) = (
        ends(system, postpones=True, is_calm=is_calm),
        ends(system, merges=False, is_calm=is_calm),
    )

    assert postponed == plain
    assert fewer < more


RACES = {  # each is wrong only if a step comes early, although no call names the objects that the step changes
    "a pod comes back before its template changes": """
        def workload(image):
            pod = {"metadata": {"labels": {"app": "a"}}, "spec": {"containers": [{"name": "a", "image": image}]}}
            spec = {"selector": {"matchLabels": {"app": "a"}}, "template": pod, "updateStrategy": {"type": "OnDelete"}}
            return pykube.StatefulSet(api, {"metadata": {"name": "a"}, "spec": spec})

        @kopf.on.create("things")
        def create(**_):
            workload("old").create()
            while not pykube.Pod.objects(api).get_or_none(name="a-0"):
                time.sleep(1)
            pykube.Pod(api, {"metadata": {"name": "a-0"}}).delete()
            workload("new").patch({"spec": workload("new").obj["spec"]})
    """,
    "the garbage collector frees a port": """
        def service(name, **metadata):
            spec = {"type": "NodePort", "ports": [{"port": 80, "nodePort": 30080}]}
            return pykube.Service(api, {"metadata": {"name": name, **metadata}, "spec": spec})

        @kopf.on.create("things", errors=kopf.ErrorsMode.IGNORED)
        def create(**_):
            gone = {"apiVersion": "v1", "kind": "ConfigMap", "name": "gone", "uid": "0"}
            service("old", ownerReferences=[gone]).create()
            service("new").create()
    """,
    "a new pod holds up the deletion of a claim": """
        @kopf.on.create("things")
        def create(**_):
            spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
            claim = pykube.PersistentVolumeClaim(api, {"metadata": {"name": "data"}, "spec": spec})
            claim.create()
            claim.delete()
            volumes = [{"name": "a", "persistentVolumeClaim": {"claimName": "data"}}]
            pod = {"nodeName": "n", "containers": [{"name": "a", "image": "a"}], "volumes": volumes}
            pykube.Pod(api, {"metadata": {"name": "backup"}, "spec": pod}).create()
            note(is_saved=claim.exists())
    """,
    "a pod starts before its ConfigMap changes": """
        @kopf.on.create("things")
        def create(**_):
            for name in "ab":
                ensure(name, size=1)
                container = {"name": "a", "image": "a", "envFrom": [{"configMapRef": {"name": name}}]}
                pykube.Pod(api, {"metadata": {"name": name}, "spec": {"containers": [container]}}).create()
                ensure(name, size=2)
    """,
    "a workload without pods starts before its ConfigMap changes": """
        @kopf.on.create("things")
        def create(**_):
            for name in "ab":
                ensure(name, size=1)
                container = {"name": "a", "image": "a", "envFrom": [{"configMapRef": {"name": name}}]}
                pod = {"metadata": {"labels": {"app": name}}, "spec": {"containers": [container]}}
                spec = {"selector": {"matchLabels": {"app": name}}, "template": pod}
                pykube.Deployment(api, {"metadata": {"name": name}, "spec": spec}).create()
                ensure(name, size=2)
    """,
    "a pod gets its node before its claim is deleted": """
        @kopf.on.create("things")
        def create(**_):
            spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
            claim = pykube.PersistentVolumeClaim(api, {"metadata": {"name": "data"}, "spec": spec})
            claim.create()
            volumes = [{"name": "a", "persistentVolumeClaim": {"claimName": "data"}}]
            pod = {"containers": [{"name": "a", "image": "a"}], "volumes": volumes}
            pykube.Pod(api, {"metadata": {"name": "a"}, "spec": pod}).create()
            claim.delete()
    """,
    "an owner goes before a child that does not block it": """
        @kopf.on.create("things")
        def create(**_):
            made = []
            for name in "abcd":
                blocks = {"blockOwnerDeletion": name == "d", "apiVersion": "v1", "kind": "ConfigMap"}
                owners = [blocks | {"name": each.name, "uid": each.metadata["uid"]} for each in made[-1:]]
                metadata = {"name": name, "ownerReferences": owners, "finalizers": ["a.io/keep"] * (name == "d")}
                made.append(pykube.ConfigMap(api, {"metadata": metadata}))
                made[-1].create()
            made[0].delete(propagation_policy="Foreground")
    """,
    "a filter of labels reads a variable": """
        wanted = set()

        @kopf.on.create("things")
        def create(**_):
            deploy("a")
            deploy("b")
            wanted.update("ab")

        @kopf.on.event("pods", labels={"app": lambda value, **_: value in wanted})
        def heard(name, **_):
            maps() or note(first=name)
    """,
}


@pytest.mark.parametrize("name", RACES)
def test_steps_that_matter_indirectly_are_not_postponed(kopf_system, name):
    """A step may matter through what it reads, a shared pool, or a filter."""
    system = kopf_system("\n        import time" + DEPLOY + RACES[name], [new()], faults={}, workers=1)
    (postponed, _), (plain, _) = ends(system, postpones=True), ends(system, merges=False)

    assert postponed == plain
    assert len(plain) > 2


def test_a_loop_that_postpones_a_step_forever_is_not_reported(kopf_system):
    """In the trace of a handler that triggers itself forever after a crash, the Deployment has become ready."""
    source = """
        @kopf.on.event("things")
        def flip(type, status, patch, **_):
            deploy("a") if type != "MODIFIED" else None
            if type is None or "on" in status:
                patch.status["on"] = not status.get("on")
    """
    system = kopf_system(DEPLOY + source, [new()], workers=1)
    system = attrs.evolve(system, properties=system.properties[:1])

    (trace,) = answers(system)["comes-to-rest"].traces
    assert "Deployment/a becomes ready" in [step.line for step in trace.steps]


@pytest.mark.parametrize(
    ("data", "is_followed"),
    [
        ('size=spec["size"]', True),
        *only_if_full(
            ("copy=json.dumps(dict(meta))", True), ("digest=zlib.crc32(json.dumps(dict(meta)).encode())", False)
        ),
        ('digest=spec["size"] > 2 and zlib.crc32(json.dumps(dict(meta)).encode())', False),
    ],
)
def test_fewer_replays_miss_no_use_of_versions(kopf_system, data, is_followed):
    """Code that does not name resourceVersion may still hash it, also in a later call from the same line."""
    source = f"""
        import json, zlib

        @kopf.on.create("things")
        @kopf.on.update("things")
        def handle(name, spec, meta, **_):
            ensure(name, {data})
    """
    for reduces in (True, False):
        system = kopf_system(source, [new(), edit("Thing/x", spec={"size": 2}), edit("Thing/x", spec={"size": 3})])
        operator_model(system).reduces_orders = reduces
        operator_model(system).forget_runs()
        reasons = [each.reason for each in answers(system).values()]

        assert any("hashes resourceVersions" in each for each in reasons) != is_followed
