"""Reconcile functions: what is refuted, what is proved, and what gets no verdict because it cannot be followed."""

import functools
import itertools
import random
import secrets
import socket
import subprocess
import threading
import time
import uuid
from datetime import UTC, datetime

import pytest
import requests
from kubernetes import client
from support.harness.notices import texts
from support.operators.checking import Thing, answers, happened, new, system_of

from clusterproof import Bounds, SpecError
from clusterproof.checker.check import check_system
from clusterproof.deadlines import Overdue, deadline, stop_if_overdue
from clusterproof.models.operators.history import operator_model
from clusterproof.models.operators.oracle.ends import Ends
from clusterproof.operators import AlreadyExists, ApiError, apply, delete, edit, wait

CRASH, NO_FAULTS = {"crash": 1}, {}
GROWS = [new(size=1), edit("Thing/x", spec={"size": 2})]
CREATED = set()
METRICS = {}
CALLS = itertools.count()


def config_map(name, **data):
    return {"kind": "ConfigMap", "metadata": {"name": name}, "data": {key: str(each) for key, each in data.items()}}


def secret(name):
    return {"kind": "Secret", "metadata": {"name": name}, "stringData": {"password": secrets.token_urlsafe(12)}}


def for_things(function):
    """Call a function only with a thing that exists."""

    def reconcile(api, name):
        thing = api.find("Thing", name)
        return thing and function(api, thing)

    return reconcile


# ---------------------------------------------------------------- bugs


def only_creates(api, thing):
    if not api.find("ConfigMap", "x"):
        api.create(config_map("x", size=thing["spec"]["size"]), owner=thing)


def writes_the_time(api, thing):
    api.patch_status("Thing", "x", {"checked": datetime.now(UTC).isoformat()})


def always_creates(api, thing):
    api.create(config_map("x"), owner=thing)


def forgets_the_owner(api, _thing):
    api.apply(config_map("x"))


def keeps_its_finalizer(api, thing):
    if "finalizers" not in thing["metadata"]:
        api.patch("Thing", "x", {"metadata": {"finalizers": ["example.com/x"]}})


def draws_a_new_password(api, thing):
    api.apply(secret("x"), owner=thing)


def remembers_in_a_global(api, thing):
    if thing["metadata"]["uid"] not in CREATED:
        api.create(config_map(f"x-{uuid.uuid4().hex[:8]}"), owner=thing)
        CREATED.add(thing["metadata"]["uid"])


def swallows_everything(api, thing):
    try:  # noqa: SIM105
        api.apply(config_map("x"), owner=thing)
    except:  # noqa: E722
        pass


def copies_a_password(api, thing):
    made = secret("first")
    for name in ("first", "second"):
        if not api.find("Secret", name):
            api.create({**made, "metadata": {"name": name}}, owner=thing)


def spoils_it_later(api, thing):
    age = datetime.now(UTC) - datetime.fromisoformat(thing["metadata"]["creationTimestamp"])
    if age.total_seconds() > 3600:
        raise ValueError("expired")
    return 60


@pytest.mark.slow
@pytest.mark.parametrize(
    ("function", "user", "faults", "refuted", "says"),
    [
        (only_creates, GROWS, NO_FAULTS, "history-does-not-matter", 'ConfigMap/x .data.size is "1"'),
        (writes_the_time, [new()], CRASH, "comes-to-rest", "in a loop of 3 reconciles"),
        (always_creates, [new()], CRASH, "comes-to-rest", "AlreadyExists (409) at test_reconcile_functions.py:"),
        (always_creates, [*GROWS, delete("Thing/x")], NO_FAULTS, "comes-to-rest", "AlreadyExists (409)"),
        (keeps_its_finalizer, [new(), delete("Thing/x"), new()], NO_FAULTS, "deletion-completes", "example.com/x"),
        (forgets_the_owner, [new(), delete("Thing/x")], NO_FAULTS, "deletion-completes", "ConfigMap/x is left behind"),
        (keeps_its_finalizer, [new(), delete("Thing/x")], NO_FAULTS, "deletion-completes", "finalizer example.com/x"),
        (draws_a_new_password, [new()], CRASH, "no-data-is-lost", "Secret/x gets new random data"),
        (remembers_in_a_global, [new()], CRASH, "same-end", "exists; a fault-free run does not have it"),
        (swallows_everything, [new()], {"lose-request": 1}, "same-end", "ConfigMap/x is missing"),
        (copies_a_password, [new()], CRASH, "same-end", "Secret/second .data.password differs from Secret/first"),
        (spoils_it_later, [new()], NO_FAULTS, "comes-to-rest", "ValueError: expired"),
    ],
)
def test_bugs_are_refuted(function, user, faults, refuted, says):
    """Each kind of bug breaks its property, and the answer says what is wrong."""
    assert says in happened(system_of(for_things(function), user, faults=faults), refuted)


# ---------------------------------------------------------------- no false alarms


def keeps_a_random_password(api, thing):
    if not api.find("Secret", "x"):
        api.create(secret("x"), owner=thing)
    password = api.get("Secret", "x")["data"]["password"]
    api.apply(config_map("x", settings=f"size={thing['spec']['size']} password={password}"), owner=thing)


def notes_transitions(api, thing):
    generation = thing["metadata"]["generation"]
    if thing.get("status", {}).get("observedGeneration") != generation:
        times = {
            "since": datetime.now(UTC).isoformat(),
            "epoch": time.time(),
            "day": time.strftime("%d %b %Y %X"),
        }
        api.patch_status("Thing", "x", {"observedGeneration": generation, **times})


def generates_a_name(api, thing):
    if not api.list("ConfigMap"):
        api.create({"kind": "ConfigMap", "metadata": {"generateName": "x-"}}, owner=thing)
    return 300


def polls_its_deployment(api, thing):
    pods = {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "a", "image": "a"}]}}
    spec = {"replicas": thing["spec"]["size"], "selector": {"matchLabels": {"a": "b"}}, "template": pods}
    api.apply({"kind": "Deployment", "metadata": {"name": "x"}, "spec": spec}, owner=thing)
    deadline = time.monotonic() + 300
    while sum(pod["status"]["phase"] == "Running" for pod in api.list("Pod")) != spec["replicas"]:
        if time.monotonic() > deadline:
            raise TimeoutError
        time.sleep(1)


def retries_in_a_bare_except(api, thing):
    while True:
        try:
            return api.apply(config_map("x"), owner=thing) and None
        except:  # noqa: E722
            continue


def cleans_up_in_finally(api, thing):
    try:
        api.apply(config_map("x", size=thing["spec"]["size"]), owner=thing)
    finally:
        api.patch_status("Thing", "x", {"seen": True})


def waits_a_minute(api, thing):
    if time.time() - datetime.fromisoformat(thing["metadata"]["creationTimestamp"]).timestamp() < 60:
        return 10
    api.apply(config_map("x"), owner=thing)
    return None


def caches_in_a_global(api, thing):
    if thing["metadata"]["uid"] not in CREATED:
        api.apply(config_map("x"), owner=thing)
        CREATED.add(thing["metadata"]["uid"])


def drops_a_secret_on_request(api, thing):
    if thing["spec"]["size"] == 1 and not api.find("Secret", "x"):
        api.create(secret("x"), owner=thing)
    elif thing["spec"]["size"] == 2 and api.find("Secret", "x"):
        api.delete("Secret", "x")


@pytest.mark.slow
@pytest.mark.parametrize(
    "function",
    [
        keeps_a_random_password,
        notes_transitions,
        generates_a_name,
        retries_in_a_bare_except,
        cleans_up_in_finally,
        waits_a_minute,
        caches_in_a_global,
        drops_a_secret_on_request,
    ],
)
def test_correct_operators_are_proved(function):
    """Passwords, times, generated names, polling, deadlines and global variables cause no false alarm."""
    system = system_of(for_things(function), [*GROWS, delete("Thing/x")], faults={"crash": 1, "lose-reply": 1})

    assert answers(system) == {}
    assert not CREATED


@pytest.mark.slow
def test_polling_ends_when_the_workload_is_ready():
    """An operator that sleeps until the pods of its Deployment run comes to rest."""
    assert answers(system_of(for_things(polls_its_deployment), [new()], faults=CRASH)) == {}


@pytest.mark.slow
def test_waiting_for_the_user_is_no_endless_retry():
    """An operator may fail until the user creates what it needs."""
    needs = for_things(lambda api, thing: api.apply(config_map("x", **api.get("ConfigMap", "a")["data"]), owner=thing))

    assert answers(system_of(needs, [new(), apply({"apiVersion": "v1", **config_map("a", b=1)})])) == {}


def waits_for_an_address(api, thing):
    api.apply({"kind": "Service", "metadata": {"name": "x"}, "spec": {"ports": [{"port": 80}]}}, owner=thing)
    began = time.time()
    while not api.get("Service", "x")["status"]["loadBalancer"]:
        time.sleep(60)
        if time.time() > began + 200:
            raise TimeoutError


@pytest.mark.slow
@pytest.mark.parametrize(
    ("function", "says"),
    [
        (
            lambda api, _: api.get("Secret", "login"),
            "waits for Secret/login, which the scenario never creates",
        ),
        (lambda api, _: api.list("Node", "")[0], 'existing=[{"apiVersion": "v1", "kind": "Node"'),
        (lambda api, _: api.create({"kind": "Secret", "metadata": {"name": "a", "namespace": "n"}}), "Namespace/n"),
        (waits_for_an_address, 'edit("Service/x", status='),
    ],
)
def test_waiting_for_what_the_scenario_lacks_is_no_finding(function, says):
    """Nothing is refuted and nothing is proved, and the reason says what to add."""
    found = answers(system_of(for_things(function), [new(), delete("Thing/x")]))

    assert [each.verdict.name for each in found.values()] == ["UNDETERMINED"] * 6
    assert says in found["comes-to-rest"].reason


def test_comparison_runs_stop_at_the_time_limit():
    """An interrupted run leaves no result behind that a later search would use."""
    model = operator_model(system_of(for_things(forgets_the_owner), GROWS))
    run, answers_of_the_clock = Ends(model).reference_run, iter([False, False, False, True])
    with deadline(lambda: next(answers_of_the_clock)), pytest.raises(Overdue):
        run.rest_after(2)

    assert run.rest_after(2) == Ends(model).reference_run.rest_after(2)


def test_property_that_runs_out_of_time_is_not_proved(monkeypatch):
    """The check ends at its bound, although a comparison would never end."""
    system = system_of(for_things(forgets_the_owner), GROWS, faults=NO_FAULTS)
    monkeypatch.setattr(Ends, "differences", lambda *_: [*iter(stop_if_overdue, "never")])

    result = check_system(system, properties=["same-end"], bounds=Bounds(seconds=0.1))

    assert result.properties[0].verdict.name == "UNDETERMINED"


@pytest.mark.slow
def test_time_passes_when_the_user_waits():
    """With `wait`, a branch that depends on the age of an object is reached."""
    reconcile = for_things(lambda api, thing: spoils_it_later(api, thing) and None)

    assert answers(system_of(reconcile, GROWS)) == {}
    assert "expired" in happened(system_of(reconcile, [GROWS[0], wait(7200), GROWS[1]]), "comes-to-rest")


@pytest.mark.slow
def test_ignored_things_are_not_judged():
    """What is left on purpose can be excluded, and the verdict says so."""
    system = system_of(for_things(forgets_the_owner), [new(), delete("Thing/x")], ignore=["ConfigMap"])

    assert answers(system) == {}
    assert "ignored: ConfigMap" in texts(system.assumptions)


@pytest.mark.slow
def test_counter_for_metrics_can_be_ignored():
    """A global that grows with each periodic reconcile is no endless write, and can be left out of the state."""

    def reconcile(name, /, api):
        api.find("Thing", name)
        METRICS[name] = METRICS.get(name, 0) + 1
        return 60

    counted = answers(system_of(reconcile, [new()]))["comes-to-rest"]

    assert (counted.verdict.name, "write ignore=[" in counted.reason) == ("UNDETERMINED", True)
    assert answers(system_of(reconcile, [new()], ignore=["METRICS"])) == {}


# ---------------------------------------------------------------- no verdict


def orders_versions(api, thing):
    made = api.apply(config_map("x"), owner=thing)
    is_newer = int(made["metadata"]["resourceVersion"]) > int(thing["metadata"]["resourceVersion"])
    api.apply(config_map("y", newer=is_newer), owner=thing)


def throws_a_coin(api, thing):
    if random.random() > 0.001:
        api.apply(config_map("x"), owner=thing)


def counts_with_an_iterator(api, thing):
    api.apply(config_map("x", number=next(CALLS)), owner=thing)


def hides_a_thread(_api, _thing):
    try:  # noqa: SIM105
        threading.Thread(target=print).start()
    except BaseException:  # noqa: BLE001
        pass


def polls_forever(api, _thing):
    while not api.find("ConfigMap", "never"):
        time.sleep(1)


@functools.cache
def settings(api):
    return api.find("ConfigMap", "settings")


BY_NAME = {"settings": settings}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("function", "verdict", "says"),
    [
        (orders_versions, "UNDETERMINED", "orders or hashes resourceVersions"),
        (throws_a_coin, "UNDETERMINED", "decides by chance"),
        (counts_with_an_iterator, "UNDETERMINED", "something else each time"),
        (hides_a_thread, "UNDETERMINED", "starts a thread"),
        (lambda *_: subprocess.run(["true"], check=True), "UNDETERMINED", "starts a program"),
        (polls_forever, "UNDETERMINED", "more than 200 calls"),
        (lambda api, _: BY_NAME["settings"](api), "UNDETERMINED", "functools.cache"),
        (lambda *_: requests.get("http://127.0.0.1:1/a", timeout=1), "ERROR", 'outside={"http://127.0.0.1:1"'),
        (lambda *_: socket.create_connection(("127.0.0.1", 1)), "ERROR", "only HTTP is modelled"),
        (lambda *_: client.CoreV1Api().connect_get_namespaced_pod_proxy("a", "default"), "ERROR", "not modelled"),
    ],
)
def test_what_cannot_be_followed_is_not_proved(function, verdict, says):
    """No property is proved for code that the model cannot follow, and the reason names it."""
    found = answers(system_of(for_things(function), [new()], faults=NO_FAULTS))

    assert len(found) == 6
    assert {each.verdict.name for each in found.values()} == {verdict}
    assert says in found["same-end"].reason


# ---------------------------------------------------------------- services, workers, arguments

cloud = None


class Cloud:
    """Gives out numbers."""

    def __init__(self):
        self.machines, self.last = {}, 0

    def start(self, name):
        self.last += 1
        self.machines[self.last] = name
        return self.last

    def find(self, name):
        return next(number for number, each in self.machines.items() if each == name)


def starts_a_machine(api, name):
    try:
        number = cloud.find(name)
    except StopIteration:
        number = cloud.start(name)
    api.patch_status("Thing", name, {"machine": number})


@pytest.mark.slow
def test_service_replaces_a_global_and_its_numbers_are_arbitrary():
    """Calls of a global go to the service, its exceptions arrive, and the order of its ids is no difference."""

    def one_machine_each(objects, outside):
        assert len(outside["cloud"]["machines"]) <= len(objects)

    system = system_of(starts_a_machine, [new("a"), new("b")], outside={"cloud": Cloud}, invariants=[one_machine_each])

    assert answers(system) == {}
    assert cloud is None


@pytest.mark.slow
def test_operator_in_a_package_with_a_late_import(tmp_path):
    """Relative and late imports work, a late module's variables are memory, and a dotted name can be a service."""
    files = {
        "__init__.py": "",
        "late.py": "STARTED = []",
        "main.py": "import json\n\ndef reconcile(name):\n    from . import late\n    if not late.STARTED:\n"
        "        late.STARTED.append(json.loads('x').start(json.dumps(name)))\n",
    }
    (tmp_path / "machines").mkdir()
    for name, text in files.items():
        (tmp_path / "machines" / name).write_text(text)

    def system(faults):
        return system_of(tmp_path / "machines/main.py", GROWS, outside={"json.loads": Cloud}, faults=faults)

    assert answers(system(NO_FAULTS)) == {}
    assert "json.loads .machines.2 exists" in happened(system(CRASH), "same-end")


@pytest.mark.slow
def test_workers_overlap():
    """Two workers find a race between objects that one worker does not have."""

    def reconcile(api, name):
        if not api.find("ConfigMap", "shared"):
            try:
                api.create(config_map("shared"))
            except AlreadyExists:
                api.patch_status("Thing", name, {"failed": True})

    systems = [system_of(reconcile, [new("a"), new("b")], workers=count, faults=NO_FAULTS) for count in (1, 2)]

    assert [[*answers(each)] for each in systems] == [[], ["same-end"]]


@pytest.mark.slow
def test_lost_calls_time_out():
    """A lost reply raises an error although the object was created."""

    def reconcile(api, name):
        try:
            api.create(config_map(name))
        except ApiError as error:
            api.patch_status("Thing", name, {str(error.status): True})

    def never_both(objects):
        return not ("ConfigMap/x" in objects and [*objects["Thing/x"].get("status", ())] == ["504"])

    assert "never-both" in answers(system_of(reconcile, [new()], faults={"lose-reply": 1}, invariants=[never_both]))


@pytest.mark.parametrize(
    ("arguments", "says"),
    [
        ({"user": [new(), delete("Thing/y")]}, "there are: ConfigMap/x, Thing/x"),
        ({"user": [new(), edit("x", spec={})]}, 'write "Kind/name"'),
        ({"user": [new(), delete("Thong/x")]}, "there is no kind Thong"),
        ({"user": [new(), new("Not a name")]}, "the API server refuses the user's step"),
        ({"user": [Thing]}, "user is no list of steps"),
        ({"user": [apply("missing.yaml")]}, "there is no missing.yaml"),
        ({"user": [new()], "faults": {"fire": 1}}, "write some of crash, lose-request"),
        ({"user": [new()], "outside": {"nobody": Cloud}}, "no global variable or parameter nobody"),
    ],
)
def test_mistakes_say_what_to_write(arguments, says):
    """A wrong argument is refused before anything is searched."""
    with pytest.raises(SpecError, match=says):
        system_of(for_things(only_creates), **arguments)
