"""Operators on kopf: retries, timers, memos, indices and startup handlers go through kopf's own logic."""

import pytest
from support.harness.notices import texts
from support.operators.checking import answers, happened, new

from clusterproof import SpecError
from clusterproof.checker.check.assumptions import assumptions_of
from clusterproof.checker.testing import PropertyFailed, assert_fixed
from clusterproof.models.operators.history import operator_model
from clusterproof.models.operators.oracle.oracle import Oracle
from clusterproof.notices import Place, texts_at
from clusterproof.operators import delete, edit, wait
from clusterproof.runtime.compiled import Compiled

pytestmark = pytest.mark.slow

LIFE = [new(), edit("Thing/x", spec={"size": 2}), delete("Thing/x")]


CORRECT = {
    "create, update, resume and delete": """
        @kopf.on.create("things")
        @kopf.on.update("things")
        @kopf.on.resume("things")
        def sync(name, spec, **_):
            ensure(name, size=spec["size"])

        @kopf.on.delete("things")
        async def farewell(body, **_):
            kopf.info(body, reason="Deleted", message="bye")
    """,
    "one handler waits for another": """
        @kopf.on.create("things")
        def first(**_):
            if "b" not in maps():
                raise kopf.TemporaryError("no b", delay=5)

        @kopf.on.create("things")
        def second(retry, **_):
            if retry < 2:
                raise kopf.TemporaryError("not yet", delay=5)
            ensure("b")
    """,
    "a heartbeat in memory": """
        @kopf.timer("things", interval=60)
        def beat(name, memo, **_):
            memo.checked = datetime.datetime.now(datetime.UTC)
            ensure(name)
    """,
    "a heartbeat": """
        @kopf.timer("things", interval=60, initial_delay=5)
        def beat(patch, **_):
            patch.status["checked"] = datetime.datetime.now(datetime.UTC).isoformat()
    """,
    "a startup handler that reads, and an index": """
        @kopf.on.startup()
        def start(memo, **_):
            memo.prefix = "of-" if maps() is not None else None

        @kopf.index("things")
        def sizes(name, spec, **_):
            return {name: spec["size"]}

        @kopf.on.create("things")
        @kopf.on.update("things")
        @kopf.on.resume("things")
        def sync(name, memo, sizes, **_):
            ensure(memo.prefix + name, size=[*sizes[name]][0])
    """,
}


@pytest.mark.parametrize("name", CORRECT)
def test_correct_handlers_are_proved(kopf_system, name):
    """kopf's retries, timers and bookkeeping cause no false alarm."""
    assert answers(kopf_system(CORRECT[name], LIFE)) == {}


def test_crash_clears_the_memo(kopf_system):
    """What a handler has put into its object's memo is there for the next one, unless the process crashes."""
    source = """
        @kopf.on.create("things")
        def remember(memo, **_):
            memo.seen = True
            ensure("a")

        @kopf.on.update("things")
        def recall(memo, **_):
            memo.seen
    """

    assert answers(kopf_system(source, LIFE[:2], faults={})) == {}
    assert "recall raises AttributeError" in happened(kopf_system(source, LIFE[:2]), "comes-to-rest")


def test_objects_are_handled_at_the_same_time(kopf_system):
    """The handlers of two objects overlap, as in kopf, unless its settings allow only one worker."""
    source = """
        @kopf.on.create("things")
        def number(name, **_):
            if name not in maps():
                ensure(name, number=len(maps()))
    """
    serial = """
        @kopf.on.startup()
        def configure(settings, **_):
            settings.queueing.worker_limit = 1
    """

    assert [*answers(kopf_system(source, [new("a"), new("b")], faults={}))] == ["same-end"]
    assert answers(kopf_system(source + serial, [new("a"), new("b")], faults={})) == {}


@pytest.mark.parametrize(("place", "verdicts"), [("TAKEN", {"UNDETERMINED"}), ("memo", set())])
def test_global_that_two_objects_share_prevents_a_proof(kopf_system, place, verdicts):
    """kopf could interleave their handlers, which the model cannot follow; an object's own memo is no such case."""
    source = f"""
        TAKEN = {{}}

        @kopf.on.create("things")
        def take(name, memo, **_):
            ensure(name)
            {place}[name] = True
    """

    found = answers(kopf_system(source, [new("a"), new("b")], faults={}))

    assert {each.verdict.name for each in found.values()} == verdicts


def test_limited_retries_give_up(kopf_system):
    """With `retries=1`, one lost request ends a handler for good."""
    source = """
        @kopf.on.create("things", retries=1)
        def once(name, **_):
            ensure(name)
    """

    assert "ConfigMap/x is missing" in happened(kopf_system(source, [new()], faults={"lose-request": 1}), "same-end")


def test_limited_retries_can_end_before_a_workload_is_ready(kopf_system):
    """A handler that waits for a pod gives up if the pod is slow."""
    source = """
        @kopf.on.create("things", retries=2)
        def wait(name, **_):
            spec = {"containers": [{"name": "a", "image": "a"}]}
            pod = pykube.Pod(api, {"metadata": {"name": name, "namespace": "default"}, "spec": spec})
            pod.reload() if pod.exists() else pod.create()
            if not pod.ready:
                raise kopf.TemporaryError("not ready", delay=5)
            ensure(name)
    """

    assert "ConfigMap/x is missing" in happened(kopf_system(source, [new()], faults={}), "same-end")


def test_finalizer_survives_a_lost_reply(kopf_system):
    """What kopf does after a lost reply to its own finalizer is an assumption, and no finding about the operator."""
    system = kopf_system(CORRECT["create, update, resume and delete"], [new()], faults={"lose-reply": 1})

    assert answers(system) == {}
    assert any("adds its finalizer" in each for each in texts(system.assumptions))


def test_timer_without_an_interval_repairs_nothing(kopf_system):
    """It fires once after an edit of its object, and not again when a child is deleted."""
    source = """
        @kopf.timer("things", idle=10, {})
        def repair(name, **_):
            ensure(name)
    """

    def ends(interval):
        system = kopf_system(source.format(interval), [new(), delete("ConfigMap/x")], faults={})
        return [each.name for each in Oracle(operator_model(system)).reference_run.rest_after(2).objects]

    assert (ends(""), ends("interval=60")) == (["x"], ["x", "x"])


def test_error_without_any_fault_is_on_the_first_screen(kopf_system):
    """An exception that kopf ignores, or that the handler only logs, is named beside the verdict."""
    source = """
        @kopf.on.event("things")
        def typo(spec, **_):
            spec["szie"]

        @kopf.on.create("things")
        def hides(name, logger, **_):
            try:
                ensure(name, size=1 / 0)
            except Exception:
                logger.exception("failed")
    """
    shown = texts_at(assumptions_of(Compiled(kopf_system(source, [new()]))), Place.ASSUMED)

    assert "typo raises KeyError: 'szie' at operator.py:" in shown[0]
    assert "it logs ZeroDivisionError" in shown[1]


def test_only_real_results_are_left_out_of_the_comparison(kopf_system):
    """A field of the status that merely has the name of a handler is compared."""
    source = """
        @kopf.on.event("things")
        def phase(name, patch, **_):
            if name not in maps():
                ensure(name)
                patch.status["phase"] = "Ready"

        @kopf.on.resume("things")
        def resumed(**_):
            return "again"
    """
    found = happened(kopf_system(source, [new()]), "same-end")

    assert ".status.phase is missing" in found
    assert "resumed" not in found


@pytest.mark.parametrize(
    ("lock", "between", "refuted"),
    [
        ("threading.Lock()", "pass", []),
        ("threading.Lock()", "LOCKS['all'].release(); LOCKS['all'].acquire()", ["same-end"]),
        ("threading.Semaphore(2)", "pass", ["same-end"]),
    ],
)
def test_lock_excludes_only_what_it_holds(kopf_system, lock, between, refuted):
    """A race stays if the lock admits two, or is released between the read and the write."""
    source = f"""
        import collections, threading
        LOCKS = collections.defaultdict(lambda: {lock})

        @kopf.on.create("things")
        def number(name, **_):
            with LOCKS["all"]:
                count = len(maps())
                {between}
                ensure(name, number=count)
    """

    assert [*answers(kopf_system(source, [new("a"), new("b")], faults={}))] == refuted


def test_operator_that_starts_kopf_itself(kopf_system):
    """The main program and the login handlers run, and kopf gets their registry and memo."""
    source = """
        registry, PREFIX = kopf.OperatorRegistry(), None

        @kopf.on.login(registry=registry)
        def log_in(**arguments):
            global PREFIX
            PREFIX = "a-"
            return kopf.login_with_service_account(**arguments)

        @kopf.on.create("things", registry=registry)
        def create(memo, **_):
            ensure(PREFIX + memo.name)

        async def sweep():
            maps()

        async def main():
            await asyncio.gather(sweep(), kopf.operator(registry=registry, memo=kopf.Memo(name="b")))

        if __name__ == "__main__":
            import asyncio
            asyncio.run(main())
            raise SystemExit
    """
    system = kopf_system(source, [new()])

    assert answers(system) == {}
    assert any("makes ConfigMap/a-b" in each for each in texts(system.assumptions))
    assert [*operator_model(system).operator.tasks] == ["sweep"]


def test_counters_are_named(kopf_system):
    """The line in the message makes the search finite."""
    source = """
        CALLS, METRICS, SEEN = 0, {"rounds": 0}, set()

        @kopf.timer("things", interval=5)
        def count(name, memo, **_):
            memo.loops = memo.get("loops", 0) + 1
            global CALLS
            CALLS += 1
            METRICS["rounds"] += 1
            SEEN.add(name)
            ensure(name)
    """

    assert 'ignore=["CALLS", "METRICS", "loops"]' in answers(kopf_system(source, [new()]))["same-end"].reason
    assert answers(kopf_system(source, [new()], ignore=["CALLS", "METRICS", "loops"])) == {}


def test_timer_that_counts_in_the_status_is_no_finding(kopf_system):
    """The line in the message holds the counter constant, and the rest is checked."""
    source = """
        @kopf.timer("things", interval=5)
        def count(name, spec, status, patch, **_):
            patch.status["rounds"] = status.get("rounds", 0) + 1
            ensure(name, size=spec["size"])
    """
    found = answers(kopf_system(source, [new()]))

    assert {each.verdict.name for each in found.values()} == {"UNDETERMINED"}
    assert 'ignore=["Thing/x.status.rounds"]' in found["comes-to-rest"].reason
    assert answers(kopf_system(source, [new()], ignore=["Thing/x.status.rounds"])) == {}


def test_kind_that_the_operator_lists_first_is_made_up(kopf_system):
    """Without a definition, the list would fail forever."""
    source = """
        class Route(pykube.objects.NamespacedAPIObject):
            version, endpoint, kind = "other.example.com/v1", "routes", "Route"

        @kopf.on.create("things")
        def create(name, **_):
            if not len(Route.objects(api)):
                Route(api, {"apiVersion": Route.version, "kind": "Route", "metadata": {"name": name}}).create()
    """
    system = kopf_system(source, [new()])

    assert answers(system) == {}
    assert any("makes Route/x" in each for each in texts(system.assumptions))


def test_steps_stored_with_one_worker_stay_possible(kopf_system):
    """These steps of version a6c2c98a, which gave an operator with a lock only one worker, still show its bug."""
    source = """
        import threading
        lock = threading.Lock()

        def child(name):
            return pykube.ConfigMap(api, {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}})

        @kopf.on.create("things")
        def create(name, **_):
            with lock:
                if not child(name).exists():
                    child(name).create()
                    child(name + "-2").create()

        @kopf.timer("things", interval=10)
        def look(name, **_):
            with lock:
                child(name).exists()
    """
    steps = [
        "user.act() -> apply Thing/a",
        "operator.begin(first) -> added Thing/a",
        "operator.call(first) -> patch Thing/a",
        "operator.begin(first) -> modified Thing/a",
        "operator.call(first) -> get ConfigMap/a",
        "operator.call(first) -> create ConfigMap/a",
        "operator.crash()",
        "operator.begin(first) -> listed Thing/a",
        "operator.call(first) -> get ConfigMap/a",
        "operator.call(first) -> patch Thing/a",
        "operator.begin(first) -> timer look Thing/a",
        "operator.call(first) -> get ConfigMap/a",
    ]

    with pytest.raises(PropertyFailed, match="ConfigMap/a-2 is missing"):
        assert_fixed(kopf_system(source, [new("a"), new("b")]), steps, property_name="same-end")


def test_deleted_input_is_no_fault_of_the_operator(kopf_system):
    """The child of a living object stays, and a handler may wait until the user brings the input back."""
    source = """
        @kopf.on.create("things")
        def copy(name, **_):
            if "input" not in maps():
                raise kopf.TemporaryError("no input")
            ensure(name)
    """
    existing = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "input"}}

    assert answers(kopf_system(source, [new(), delete("ConfigMap/input")], existing=existing)) == {}


def test_handler_of_an_input_may_rebuild_a_secret(kopf_system):
    """The Secret still belongs to the object for which it was made first."""
    source = """
        import secrets

        def secret():
            return pykube.Secret(api, {"metadata": {"name": "store"}, "stringData": {"key": secrets.token_hex()}})

        @kopf.on.create("things")
        def make(**_):
            secret().exists() or secret().create()

        @kopf.on.update("configmaps")
        def rebuild(**_):
            if secret().exists():
                secret().delete()
                secret().create()
    """
    existing = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "input"}}
    system = kopf_system(
        source, [new(), edit("ConfigMap/input", data={"a": "b"})], existing=existing, faults={}, workers=1
    )

    assert "no-data-is-lost" not in answers(system)


def test_expiry_is_no_history(kopf_system):
    """What an operator deletes at a deadline stays deleted, although a short-lived object would not have done that."""
    source = """
        @kopf.timer("things", interval=60, idle=1)
        def expire(meta, **_):
            age = datetime.datetime.now(datetime.UTC) - datetime.datetime.fromisoformat(meta["creationTimestamp"])
            if age.total_seconds() > 600 and maps():
                pykube.ConfigMap.objects(api).get(name="leased").delete()
    """
    existing = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "leased"}}
    system = kopf_system(source, [new(), wait(3600), delete("Thing/x")], existing=existing, faults={})

    assert answers(system) == {}


# ---------------------------------------------------------------- the start, daemons and background tasks


def test_exception_of_a_startup_handler_is_shown(kopf_system):
    """kopf would retry it forever."""
    source = """
        import os

        @kopf.on.startup()
        def configure(**_):
            os.environ["THING_ZONE"]
    """ + CORRECT["a heartbeat"]

    with pytest.raises(SpecError, match=r"a startup handler raises KeyError: 'THING_ZONE' at operator.py:\d+"):
        kopf_system(source, [new()])


def test_operator_defines_its_kinds(kopf_system):
    """A definition that the start-up writes replaces the made-up one, and a child of an unknown kind gets one."""
    source = """
        @kopf.on.startup()
        def define(**_):
            schema = {"type": "object", "properties": {"spec": {"type": "object"}}}
            version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}
            names = {"kind": "Thing", "plural": "things"}
            spec = {"group": "example.com", "scope": "Namespaced", "names": names, "versions": [version]}
            crd = {"metadata": {"name": "things.example.com"}, "spec": spec}
            for _ in range(2):
                url = "customresourcedefinitions/things.example.com"
                api.put(version="apiextensions.k8s.io/v1", url=url, json=crd).raise_for_status()

        @kopf.on.create("things")
        def monitor(name, **_):
            body = {"apiVersion": "other.example.org/v1", "kind": "Monitor", "metadata": {"name": name}}
            api.post(version=body["apiVersion"], namespace="default", url="monitors", json=body).raise_for_status()
    """
    system = kopf_system(source, [new()], faults={})
    assumed = "\n".join(texts(system.assumptions))

    assert answers(system) == {}
    assert "does not set spec.size" in assumed
    assert "monitors.other.example.org has a made-up CRD" in assumed


@pytest.mark.parametrize("version", ["1.36.2", "1.46.0"])
def test_other_versions_of_kopf_are_refused(kopf_system, monkeypatch, version):
    """One line says which versions work."""
    monkeypatch.setattr("importlib.metadata.version", lambda _name: version)

    with pytest.raises(SpecError, match=rf"^kopf {version} is not supported, only 1.37 to 1.45: pip install .*$"):
        kopf_system(CORRECT["a heartbeat"], [new()])
