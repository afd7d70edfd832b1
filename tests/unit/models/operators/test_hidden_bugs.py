"""Bugs that a comparison of ends, or a re-run of the code, could overlook. Each has a twin that is right."""

import functools
import secrets
import time
from datetime import datetime

import pytest
import requests
from support.operators.checking import Thing, answers, happened, new, system_of

from clusterproof import SpecError
from clusterproof.checker.check.assumptions import assumptions_of
from clusterproof.notices import Place, texts_at
from clusterproof.operators import apply, delete, edit
from clusterproof.runtime.compiled import Compiled

CRASH = {"crash": 1}
BUSY = set()


def config_map(name, **data):
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": data}


class Payments:
    """Takes money once for each key."""

    def __init__(self):
        self.charges, self._keys = 0, set()

    def post(self, headers):
        key = headers.get("Idempotency-Key")
        self.charges += key not in self._keys
        self._keys |= {key} - {None}
        return 201, {}


@pytest.mark.slow
def test_number_in_a_service_is_compared():
    """A counter that makes no ids is a fact, so a second charge shows, and a header can prevent it."""

    def system(header):
        def reconcile(api, name):
            if "status" not in api.get("Thing", name):
                requests.post("https://pay.example.com", headers={header: name}, timeout=1).raise_for_status()
                api.patch_status("Thing", name, {"paid": True})

        return system_of(reconcile, [new()], outside={"https://pay.example.com": Payments})

    assert ".charges is 2; a fault-free run has 1" in happened(system("X-Name"), "same-end")
    assert answers(system("Idempotency-Key")) == {}


@pytest.mark.slow
def test_generated_name_must_agree_with_its_mention():
    """A status that names another object than the one that exists is a difference."""

    def reconcile(api, name):
        thing = api.get("Thing", name)
        if not api.find("Secret", "done"):
            for old in api.list("ConfigMap"):
                api.delete("ConfigMap", old["metadata"]["name"])
            made = api.create({"kind": "ConfigMap", "metadata": {"generateName": "x-"}})
            if "status" not in thing:
                api.patch_status("Thing", name, {"child": made["metadata"]["name"]})
            api.apply(config_map("index", child=thing.get("status", {}).get("child", made["metadata"]["name"])))
            api.create({"kind": "Secret", "metadata": {"name": "done"}})

    assert "ConfigMap/index .data.child" in happened(system_of(reconcile, [new()], faults=CRASH), "same-end")


@pytest.mark.slow
@pytest.mark.parametrize("exists", [False, True])
def test_entry_in_a_shared_object_is_left_behind(exists):
    """What stays in another object counts, also if the deleted object was there from the start."""

    def system(cleans_up):
        def reconcile(api, name):
            if api.find("Thing", name):
                api.patch("ConfigMap", "routes", {"data": {name: "here"}})
            elif cleans_up:
                api.patch("ConfigMap", "routes", {"data": {name: None}})

        existing = [config_map("routes", other="there"), *[{**Thing, "metadata": {"name": "x"}}] * exists]
        return system_of(reconcile, [*[new()] * (not exists), delete("Thing/x")], existing=existing, faults={})

    assert "ConfigMap/routes .data.x is left behind" in happened(system(cleans_up=False), "deletion-completes")
    assert answers(system(cleans_up=True)) == {}


@pytest.mark.slow
def test_history_of_an_existing_object():
    """An edit of an object that was there from the start is compared with a new object, too."""

    def reconcile(api, name):
        if not api.find("ConfigMap", name):
            api.create(config_map(name, size=api.get("Thing", name)["spec"]["size"]))

    existing = {**Thing, "metadata": {"name": "x"}, "spec": {"size": "1"}}
    system = system_of(reconcile, [edit("Thing/x", spec={"size": "2"})], existing=existing, faults={})

    assert '.data.size is "1"' in happened(system, "history-does-not-matter")


@pytest.mark.slow
def test_what_follows_from_a_filled_child_is_no_drift():
    """The user fills a child in place of another controller, and the operator then goes on."""

    def reconcile(api, name):
        token = api.find("ConfigMap", "token") or api.create(config_map("token"))
        api.apply(config_map(name, state="ready" if token.get("data") else "pending"))

    user = [new(), edit("ConfigMap/token", data={"token": "t"})]

    assert answers(system_of(reconcile, user, watches=["ConfigMap"], faults={})) == {}


@pytest.mark.slow
def test_an_object_of_another_controller_is_an_input():
    """A value that was copied from its status may stay after it is deleted."""

    def reconcile(api, name):
        if image := (api.find("Thing", name) or {}).get("status", {}).get("image"):
            api.patch("ConfigMap", "app", {"data": {"image": image}})

    user = [new(), edit("Thing/x", status={"image": "2"}), delete("Thing/x")]

    assert "history-does-not-matter" not in answers(
        system_of(reconcile, user, existing=config_map("app", image="1"), faults={})
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("step", "refuted"),
    [
        (edit("ConfigMap/x", metadata={"labels": {"team": "a"}}), []),
        (delete("Thing/x", cascade="orphan"), []),
        (edit("ConfigMap/x", data={"size": "7"}), ["history-does-not-matter"]),
    ],
)
def test_what_the_user_does_to_a_child(step, refuted):
    """What the user adds or orphans may stay, but what the operator has set must be repaired."""

    def reconcile(api, name):
        thing = api.find("Thing", name)
        if thing and not api.find("ConfigMap", name):
            api.create(config_map(name, size="1"), owner=thing)

    assert [*answers(system_of(reconcile, [new(), step], faults={}))] == refuted


@pytest.mark.slow
def test_port_that_a_deleted_object_pushed_aside_is_no_leftover():
    """The second object keeps the second port after the first one has gone."""

    def reconcile(api, name):
        ports = api.get("ConfigMap", "ports").get("data", {})
        if not api.find("Thing", name):
            api.patch("ConfigMap", "ports", {"data": {port: None for port in ports if ports[port] == name}})
        elif name not in ports.values():
            api.patch("ConfigMap", "ports", {"data": {min({"80", "81"} - {*ports}): name}})

    user, existing = [new("a"), new("b"), delete("Thing/a")], config_map("ports", other="")

    assert "deletion-completes" not in answers(system_of(reconcile, user, existing=existing, faults={}))


@functools.lru_cache
def size_of(api, name):
    return str(api.get("Thing", name)["spec"]["size"])


class Tokens:
    """Has a cached method."""

    @staticmethod
    @functools.cache
    def token():
        return secrets.token_hex()


@pytest.mark.slow
def test_cached_function_remembers_until_a_crash():
    """`functools.cache` keeps an old answer across reconciles, and loses a random one in a crash."""

    def stale(api, name):
        api.apply(config_map(name, size=size_of(api, name)))

    def draws(api, name):
        api.apply({"kind": "Secret", "metadata": {"name": name}, "stringData": {"token": Tokens.token()}})

    grows = [new(), edit("Thing/x", spec={"size": 2})]

    assert '.data.size is "1"' in happened(system_of(stale, grows, faults={}), "history-does-not-matter")
    assert answers(system_of(draws, grows, faults={})) == {}
    assert [*answers(system_of(draws, [new()], faults=CRASH))] == ["no-data-is-lost"]


@pytest.mark.slow
def test_random_value_from_the_import_prevents_a_proof_with_crashes(tmp_path):
    """A restart would draw it again, so the user has to say that it does not matter."""
    file = tmp_path / "instance.py"
    file.write_text("import uuid\nME = str(uuid.uuid4())\ndef reconcile(api, name):\n    api.find('Thing', name)\n")

    assert 'ignore=["ME"]' in answers(system_of(file, [new()], faults=CRASH))["same-end"].reason
    assert answers(system_of(file, [new()], faults=CRASH, ignore=["ME"])) == {}


@pytest.mark.slow
def test_flag_that_another_worker_could_see_prevents_a_proof():
    """A global that is set only during a reconcile matters as soon as reconciles overlap."""

    def reconcile(api, name):
        if not BUSY:
            BUSY.add(name)
            api.apply(config_map(name))
            BUSY.clear()

    found = answers(system_of(reconcile, [new("a"), new("b")], workers=2, faults={}))

    assert "write workers=1" in found["same-end"].reason


@pytest.mark.slow
def test_long_work_is_no_loop():
    """An operator that counts to 200 is slow, but it is not said never to rest."""

    def reconcile(api, name):
        count = api.get("Thing", name).get("status", {}).get("count", 0)
        api.patch_status("Thing", name, {"count": min(count + 1, 200)})

    found = answers(system_of(reconcile, [new()]))

    assert [found[name].verdict.name for name in ("comes-to-rest-soon", "comes-to-rest")] == ["REFUTED", "UNDETERMINED"]


def test_operator_without_calls_is_refused():
    """Nothing is proved about a scenario that does not reach the operator's work."""
    with pytest.raises(SpecError, match="makes no call"):
        system_of(lambda name: name == "another", [new()])


@pytest.mark.slow
@pytest.mark.parametrize("keeps", [True, False])
def test_scale_down_excuses_only_the_secrets_that_it_removes(keeps):
    """An edit that asks for fewer Secrets does not allow the operator to recreate the remaining ones."""

    def reconcile(api, name):
        thing = api.get("Thing", name)
        size, present = thing["spec"]["size"], [each["metadata"]["name"] for each in api.list("Secret")]
        if len(present) > size:
            for old in present[size * keeps :]:
                api.delete("Secret", old)
        for number in range(size):
            if not api.find("Secret", f"user-{number}"):
                content = {"metadata": {"name": f"user-{number}"}, "stringData": {"key": secrets.token_hex()}}
                api.create({"kind": "Secret", **content}, owner=thing)

    user = [new(size=2), *(edit("Thing/x", spec={"size": size}) for size in (1, 2))]
    assert [*answers(system_of(reconcile, user, faults={}))] == ["no-data-is-lost"] * (not keeps)


@pytest.mark.slow
@pytest.mark.parametrize(("value", "refuted"), [(str, []), (secrets.token_hex, ["no-data-is-lost"])])
def test_secret_that_can_be_rebuilt_may_be_deleted(value, refuted):
    """A Secret that holds only what the spec says is no data, but one with a password is."""

    def reconcile(api, name):
        thing, old = api.get("Thing", name), api.find("Secret", name)
        labels = {"size": str(thing["spec"]["size"])}
        if old and old["metadata"]["labels"] != labels:
            old = api.delete("Secret", name)
        if not old:
            data = {"key": value(8 * thing["spec"]["size"])}
            api.create(
                {"kind": "Secret", "metadata": {"name": name, "labels": labels}, "stringData": data}, owner=thing
            )

    assert [*answers(system_of(reconcile, [new(), edit("Thing/x", spec={"size": 2})], faults={}))] == refuted


@pytest.mark.slow
def test_secret_may_follow_its_input():
    """A key store with a new password is no loss if the user has changed the certificate in it."""

    def reconcile(api, name):
        certificate, old = api.get("ConfigMap", "input")["data"], api.find("Secret", name)
        if old and old["metadata"]["labels"] != certificate:
            old = api.delete("Secret", name)
        if not old:
            content = {"metadata": {"name": name, "labels": certificate}, "stringData": {"key": secrets.token_hex()}}
            api.create({"kind": "Secret", **content}, owner=api.get("Thing", name))

    user, existing = [new(), edit("ConfigMap/input", data={"crt": "b"})], config_map("input", crt="a")
    assert answers(system_of(reconcile, user, existing=existing, watches=["ConfigMap"], faults={})) == {}


def test_existing_object_keeps_its_status():
    """The status of another controller's object is part of the scenario."""
    kafka = {"apiVersion": "other.example.org/v1", "kind": "Kafka", "metadata": {"name": "x"}, "status": {"port": 1}}

    def reconcile(api, name):
        api.get("Kafka", name)["status"]

    assert answers(system_of(reconcile, [new()], existing=kafka, faults={})) == {}


@pytest.mark.slow
def test_deadline_behind_endless_ones_is_reached():
    """An operator that always waits for its next refresh gets a verdict, which covers a much later expiry."""

    def reconcile(api, name):
        thing, now = api.get("Thing", name), time.time()
        assert now - datetime.fromisoformat(thing["metadata"]["creationTimestamp"]).timestamp() < 86_400, "expired"
        if now > thing.get("status", {}).get("refreshed", 0) + 60:
            api.patch_status("Thing", name, {"refreshed": now})
        return 10

    assert "expired" in happened(system_of(reconcile, [new()], faults={}), "comes-to-rest")


@pytest.mark.slow
@pytest.mark.parametrize("draw", [secrets.token_hex, secrets.token_urlsafe])
def test_each_random_part_of_a_text_is_compared(draw):
    """The password in a URL must be the server's, although the URL has a random user, too."""

    def system(reads_back):
        def reconcile(api, name):
            password = draw()
            if server := api.find("ConfigMap", "server"):
                password = server["data"]["value"] if reads_back else password
            else:
                api.create(config_map("server", value=password))
            if not api.find("ConfigMap", "client"):
                api.create(config_map("client", value=f"db://{draw(6)}:{password}@{name}"))

        return system_of(reconcile, [new()], faults=CRASH)

    assert "differs from ConfigMap/client .data.value" in happened(system(reads_back=False), "same-end")
    assert answers(system(reads_back=True)) == {}


def test_label_is_left_behind():
    """A label on another object counts like any entry."""

    def reconcile(api, name):
        if api.find("Thing", name):
            api.patch("ConfigMap", "shared", {"metadata": {"labels": {name: "used"}}})

    system = system_of(reconcile, [new(), delete("Thing/x")], existing=config_map("shared"), faults={})
    assert "ConfigMap/shared .metadata.labels" in happened(system, "deletion-completes")


def in_namespace(namespace):
    return apply({**Thing, "metadata": {"name": "x", "namespace": namespace}})


@pytest.mark.slow
def test_copy_in_the_default_namespace_is_compared():
    """An object in `default` is not mistaken for the one with its name in the scenario's namespace."""

    def reconcile(api, name):
        if not api.find("ConfigMap", name):
            api.create(config_map(name))
            api.create({"kind": "ConfigMap", "metadata": {"name": name, "namespace": "default"}})

    system = system_of(reconcile, [in_namespace("shop")], faults=CRASH)
    assert "ConfigMap/default/x is missing" in happened(system, "same-end")


@pytest.mark.slow
def test_same_name_in_another_namespace_is_no_leftover():
    """Deleting one of two objects with the same name says nothing about the other."""

    def reconcile(api, name):
        if thing := api.find("Thing", name):
            api.apply(config_map(name), owner=thing)

    user = [in_namespace("a"), in_namespace("b"), delete("Thing/a/x")]
    assert answers(system_of(reconcile, user, faults={})) == {}
    with pytest.raises(SpecError, match='write "Thing/a/x"'):
        system_of(reconcile, [*user[:2], delete("Thing/x")])


def test_invariant_that_returns_a_generator_is_an_error():
    """A generator is true whatever it would yield, so it must not prove an invariant."""

    def no_objects(objects):
        yield not objects

    system = system_of(lambda api, name: api.find("Thing", name), [new()], invariants=[no_objects], faults={})
    assert "use all(" in answers(system)["no-objects"].reason


@pytest.mark.parametrize("result", [(False, "why"), [True, False], {}.keys])
def test_invariant_that_returns_conditions_in_a_wrapper_is_an_error(result):
    """A pair, a list of conditions and a method that was not called are true, and must not prove an invariant."""
    system = system_of(lambda api, name: api.find("Thing", name), [new()], invariants=[lambda _: result], faults={})
    assert "return True or False" in answers(system)["lambda"].reason


def test_misspelled_field_is_named_on_the_first_screen():
    """An edit of a field that the schema lacks changes nothing, so the verdict says so."""
    user = [apply(config_map("c")), new(), edit("ConfigMap/c", dta={"a": "b"})]
    system = system_of(lambda api, name: api.find("Thing", name), user)
    assert texts_at(assumptions_of(Compiled(system)), Place.ASSUMED) == [
        "it is right that the operator changes only the objects for which it is called",
        "the step `edit ConfigMap/c` does not set dta: the schema has no such field",
    ]


@pytest.mark.slow
def test_manifests_with_many_objects():
    """Each applied object is a step, and the schedules to compare with do not grow with all their subsets."""
    user = [apply([config_map(f"c{number}") for number in range(32)]), new()]
    assert answers(system_of(lambda api, name: api.find("Thing", name), user, faults={})) == {}
