"""What stands between an unknown operator and its first verdict."""

import json
import os
import textwrap

import pytest
from support.harness.notices import texts
from support.operators.checking import answers, new, system_of, visible_answers

from clusterproof.checker.check import single_faults
from clusterproof.errors import UserCodeError
from clusterproof.operators import apply, delete, edit

MAKES_A_CHILD = 'api.apply({"kind": "ConfigMap", "metadata": {"name": name}})'


@pytest.fixture
def system(tmp_path):
    def made(source, user=None, **arguments):
        (tmp_path / "tool.py").write_text("import json, os, subprocess\n" + textwrap.dedent(source))
        return system_of(tmp_path / "tool.py", user or [new()], **{"faults": {}, **arguments})

    return made


@pytest.mark.slow
def test_one_message_names_all_that_is_missing(system):
    """Trial runs follow the advice, up to the function that cannot use an invented answer."""
    source = f"""
        PORT, ZONE = int(os.environ["THING_PORT"]), os.environ["THING_ZONE"]

        def version():
            return float(subprocess.check_output(["helm", "version"]))

        def reconcile(api, name):
            version()
            {MAKES_A_CHILD}
    """
    with pytest.raises(UserCodeError, match=r'(?s)THING_PORT.*THING_ZONE.*program:helm.*"tool.version": "anything"'):
        system(source)

    assert "THING_PORT" not in os.environ


def test_removed_version_of_definitions_is_read(system):
    """Many repositories still have one."""
    spec = {"group": "example.com", "version": "v1", "names": {"kind": "Thing", "plural": "things"}}
    crd = {"apiVersion": "apiextensions.k8s.io/v1beta1", "kind": "CustomResourceDefinition", "spec": spec}
    source = f"def reconcile(api, name): {MAKES_A_CHILD}"

    assert answers(system(source, crds=crd | {"metadata": {"name": "things.example.com"}})) == {}


@pytest.mark.parametrize("module", ["work", "parts.work"])
def test_file_with_a_relative_import_is_loaded(system, tmp_path, module):
    """Its folder need not be a package."""
    (tmp_path / "parts").mkdir()
    (tmp_path / f"{module.replace('.', '/')}.py").write_text(f"def reconcile(api, name): {MAKES_A_CHILD}")

    assert answers(system(f"from .{module} import reconcile")) == {}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("work", "says"),
    [
        ("raise kopf.PermanentError('no size')", "only an error branch"),
        ("client.CustomObjectsApi().get_namespaced_custom_object('a.io', 'v1', 'default', 'routes', 'r')", '"Route"'),
    ],
)
def test_operator_that_only_fails_is_not_proved(system, work, says):
    """None of its real work would be checked."""
    source = f"""
        import kopf
        from kubernetes import client

        @kopf.on.create("things")
        def create(logger, **_):
            try:
                {work}
            except client.ApiException:
                logger.exception("no route")
    """
    result = answers(system(source))["same-end"]

    assert result.verdict.name == "UNDETERMINED"
    assert says in result.reason


@pytest.mark.slow
def test_empty_input_proves_nothing(system):
    """The printed line for a missing object has only its name."""
    source = f"""
        def reconcile(api, name):
            if api.get("Secret", "login").get("data"):
                {MAKES_A_CHILD}
    """
    login = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "login"}}

    assert "which is empty" in answers(system(source, existing=[login]))["same-end"].reason
    assert answers(system(source, existing=[login | {"stringData": {"a": "b"}}])) == {}


def test_claim_waits_for_its_provisioner(system):
    """Otherwise the code that makes the volume would never run."""
    source = """
        PROVISIONER = "example.com/disks"

        def reconcile(api, name):
            assert api.get("PersistentVolumeClaim", name)["status"]["phase"] == "Pending"
    """
    disks = {"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "provisioner": "example.com/disks"}
    spec = {"storageClassName": "a", "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
    claim = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "c"}, "spec": spec}

    assert answers(system(source, [apply(claim)], existing=disks | {"metadata": {"name": "a"}})) == {}


@pytest.mark.slow
def test_calm_runs_show_a_bug_of_a_large_system(system, monkeypatch):
    """Their trace is one of the whole system."""
    monkeypatch.setattr(single_faults, "_MANY_STATES", 0)
    source = """
        def reconcile(api, name):
            if "status" not in api.get("Thing", name):
                api.create({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"generateName": "a-"}})
                api.patch_status("Thing", name, {"done": True})
    """
    found = answers(system(source, [new(), edit("Thing/x", spec={"size": 2})], faults={"crash": 1}))

    assert found["same-end"].verdict.name == "REFUTED"


@pytest.mark.slow
@pytest.mark.parametrize("name", ['"generateName": "a-"', '"name": name'])
def test_calm_runs_change_no_verdict(system, monkeypatch, name):
    """A complete check has the same verdicts with and without them, for a faulty operator and a sound one."""
    source = f"""
        from contextlib import suppress
        from clusterproof.operators import AlreadyExists

        def reconcile(api, name):
            thing = api.find("Thing", name)
            if thing and "status" not in thing:
                with suppress(AlreadyExists):
                    api.create({{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {{{name}}}}}, owner=thing)
                api.patch_status("Thing", name, {{"done": True}})
    """
    user, verdicts = [new(), edit("Thing/x", spec={"size": 2}), delete("Thing/x")], []
    for many_states in (0, 10**9):
        monkeypatch.setattr(single_faults, "_MANY_STATES", many_states)
        found = answers(system(source, user, faults={"crash": 1, "lose-reply": 1}))
        verdicts.append({key: each.verdict.name for key, each in found.items()})

    assert verdicts[0] == verdicts[1]
    assert ("same-end" in verdicts[0]) == ("generateName" in name)


@pytest.mark.slow
@pytest.mark.parametrize(
    "key",
    [
        "rsa.generate_private_key(65537, 2048)",
        "ec.generate_private_key(ec.SECP256R1())",
        "Ed25519PrivateKey.generate()",
    ],
)
def test_private_keys_are_random_values(system, key):
    """A key that is made once is proved, and one that is made again after a crash is lost data."""
    source = f"""
        from cryptography.hazmat.primitives.asymmetric import ec, rsa
        from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
        from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

        def reconcile(api, name):
            if (thing := api.find("Thing", name)) and not (KEEPS and api.find("Secret", name)):
                text = {key}.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()).decode()
                api.apply({{"kind": "Secret", "metadata": {{"name": name}}, "stringData": {{"k": text}}}}, owner=thing)
    """

    assert answers(system(source.replace("KEEPS", "True"), faults={"crash": 1})) == {}
    assert "no-data-is-lost" in answers(system(source.replace("KEEPS", "False"), faults={"crash": 1}))


def test_keys_of_a_missing_secret_are_guessed(system):
    """They come from the function that reads it."""
    source = f"""
        def reconcile(api, name):
            login = api.get("Secret", "login")
            login["data"]["user"], login["data"].get("password")
            {MAKES_A_CHILD}
    """

    assert '"stringData": {"user": "1", "password": "1"}' in answers(system(source))["same-end"].reason


@pytest.mark.slow
def test_made_up_kind_gets_the_scope_that_the_operator_uses(kopf_system):
    """Otherwise its requests without a namespace would get 404."""
    source = """
        from kubernetes import client

        @kopf.on.create("things")
        def create(name, **_):
            client.CustomObjectsApi().get_cluster_custom_object("example.com", "v1", "things", name)
            pykube.ConfigMap(api, {"metadata": {"name": name}}).create()
    """

    assert answers(kopf_system(source, [new()], faults={})) == {}


@pytest.mark.slow
def test_kopf_may_run_in_a_thread(kopf_system):
    """The thread is the operator itself, and no background task."""
    source = """
        import asyncio, threading

        @kopf.on.create("things")
        def create(name, memo, **_):
            ensure(name, zone=memo["zone"])

        def serve():
            asyncio.run(kopf.operator(memo={"zone": "a"}))

        if __name__ == "__main__":
            threading.Thread(target=serve).start()
    """

    assert answers(kopf_system(source, [new()])) == {}


@pytest.mark.slow
def test_class_that_a_client_makes_may_be_kept(kopf_system):
    """No module holds the class that pykube makes for a custom kind."""
    source = """
        classes = {}

        @kopf.on.create("things")
        def create(name, **_):
            classes.setdefault("thing", pykube.object_factory(api, "example.com/v1", "Thing"))
            ensure(name)
    """

    assert answers(kopf_system(source, [new()])) == {}


@pytest.mark.slow
def test_user_may_act_before_the_first_listing_is_handled(kopf_system):
    """That is a fault-free run, too."""
    source = """
        @kopf.on.create("things")
        def create(name, **_):
            ensure(name, sees_a_second="second" in maps())
    """
    second = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "second"}}

    assert "same-end" not in answers(kopf_system(source, [apply(second)], existing=new().manifests, faults={}))


@pytest.mark.slow
def test_pods_have_addresses_and_accounts_have_tokens(kopf_system):
    """Operators wait for both."""
    source = """
        import time
        from kubernetes import client

        @kopf.on.create("things")
        def create(name, **_):
            core = client.CoreV1Api()
            core.create_namespaced_pod(
                "default", {"metadata": {"name": name}, "spec": {"containers": [{"name": "a", "image": "a"}]}}
            )
            while not core.read_namespaced_pod(name, "default").status.host_ip:
                time.sleep(1)
            ensure(name, token=core.create_namespaced_service_account_token("a", "default", {"spec": {}}).status.token)
    """

    assert answers(kopf_system(source, [new()], faults={})) == {}


def test_boto3_gets_one_line_of_advice(system):
    """Most of its services answer with XML, so a stand-in for the URL would not help."""
    source = "def reconcile(api, name): raise RuntimeError('NoRegionError: You must specify a region.')"

    assert '"boto3.client": "anything"' in answers(system(source))["same-end"].reason


@pytest.mark.slow
def test_proposal_that_does_not_help_is_dropped(system):
    """The function that gets the answer is replaced first, and then the one that stumbles over it."""
    source = f"""
        import requests

        def fetch():
            return requests.get("https://a.example.com").text

        def parse(text):
            return int(text, 16)

        def reconcile(api, name):
            parse(fetch())
            {MAKES_A_CHILD}
    """
    reason = answers(system(source))["same-end"].reason

    assert 'parse": "anything"' in reason
    assert "next obstacle" not in reason


@pytest.mark.slow
def test_operator_that_finds_nothing_to_do_is_not_proved(system):
    """The proposed object is valid, and has the labels that the operator selects."""
    source = f"""
        def reconcile(api, name):
            if api.list("Deployment", labels={{"tier": "web"}}):
                {MAKES_A_CHILD}
    """
    reason = answers(system(source))["same-end"].reason
    existing = json.JSONDecoder().raw_decode(reason.partition("existing=")[2])[0]

    assert answers(system(source, existing=existing)) == {}


@pytest.mark.slow
def test_failed_discovery_in_a_warning_is_not_proved(kopf_system):
    """The operator would do its work with the kind of another operator."""
    source = """
        from kubernetes import client, dynamic

        @kopf.on.create("things")
        def create(logger, **_):
            try:
                dynamic.DynamicClient(client.ApiClient()).resources.get(api_version="a.io/v1", kind="Route")
            except Exception:
                logger.warning("no routes")
    """

    assert '"kind": "Route"' in answers(kopf_system(source, [new()]))["same-end"].reason


@pytest.mark.slow
def test_several_files_and_a_late_import(tmp_path):
    """kopf runs a list of files, and a stand-in may name a module that a handler imports."""
    start = "import kopf, pykube\napi = pykube.HTTPClient(pykube.KubeConfig.from_env())\n"
    (tmp_path / "cloud.py").write_text("def connect(): raise NotImplementedError")
    (tmp_path / "one.py").write_text(f"{start}@kopf.on.create('things')\ndef a(**_):\n import cloud\n cloud.connect()")
    creates = "pykube.ConfigMap(api, {'metadata': {'generateName': 'a-'}}).create()"
    (tmp_path / "two.py").write_text(f"{start}@kopf.on.create('things')\ndef b(**_): {creates}")
    files = [tmp_path / "one.py", tmp_path / "two.py"]

    assert {
        *visible_answers(system_of(files, [new()], outside={"cloud.connect": "anything"}, faults={"crash": 1}))
    } == {"same-end"}


@pytest.mark.slow
def test_crashing_pod_stays_so_and_has_a_log(kopf_system):
    """Operators that heal pods would otherwise never see one."""
    source = """
        @kopf.timer("pods", interval=5, idle=5)
        def heal(name, status, **_):
            if any(each["restartCount"] for each in status.get("containerStatuses", ())):
                ensure("report", log=pykube.Pod(api, {"metadata": {"name": name}}).logs(tail_lines=5))
    """
    container = {"name": "a", "image": "a"}
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"}, "spec": {"containers": [container]}}
    crashes = edit("Pod/p", status={"containerStatuses": [container | {"ready": False, "restartCount": 5}]})
    assumptions = texts(kopf_system(source, [apply(pod), crashes]).assumptions)

    assert "the fault-free run is right, which makes ConfigMap/report" in assumptions


@pytest.mark.slow
def test_object_may_expire_before_the_next_step(kopf_system):
    """A faster user still finds it."""
    source = """
        @kopf.timer("things", interval=60)
        def expire(name, meta, **_):
            born = datetime.datetime.fromisoformat(meta["creationTimestamp"])
            if datetime.datetime.now(datetime.UTC) - born > datetime.timedelta(hours=1):
                pykube.object_factory(api, "example.com/v1", "Thing")(api, {"metadata": {"name": name}}).delete()
    """

    assert answers(kopf_system(source, [new(), edit("Thing/x", spec={"size": 2})], faults={})) == {}


def test_system_namespace_may_be_given(system):
    """It exists already, and gets the labels."""
    source = f"""
        def reconcile(api, name):
            assert api.get("Namespace", "default")["metadata"]["labels"]["team"] == "a"
            {MAKES_A_CHILD}
    """
    default = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "default", "labels": {"team": "a"}}}

    assert answers(system(source, existing=default)) == {}


@pytest.mark.slow
def test_time_of_a_restart_is_no_history(system):
    """`kubectl rollout restart` leaves the same annotation."""
    source = """
        import datetime

        def reconcile(api, name):
            size, old = api.get("Thing", name)["spec"]["size"], api.find("Deployment", name)
            pod = {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "a", "image": "a"}]}}
            spec = {"replicas": size, "selector": {"matchLabels": {"a": "b"}}, "template": pod}
            if old and old["spec"]["replicas"] != size:
                pod["metadata"]["annotations"] = {"restarted": VALUE}
            if not old or old["spec"]["replicas"] != size:
                api.apply({"kind": "Deployment", "metadata": {"name": name}, "spec": spec})
    """
    user, history = [new(), edit("Thing/x", spec={"size": 2})], "history-does-not-matter"

    assert history not in answers(system(source.replace("VALUE", "f'{datetime.datetime.now():%Y%m%d%H%M%S}'"), user))
    assert history in answers(system(source.replace("VALUE", "'2031-04-05T00:00:00Z'"), user))


@pytest.mark.slow
def test_secrets_of_the_scenario_are_in_no_result(system):
    """The operator copies one into a long text, an argument of a program and an error."""
    source = """
        import base64

        def reconcile(api, name):
            encoded = api.get("Secret", "login")["data"]["password"]
            password = base64.b64decode(encoded).decode()
            if not api.find("ConfigMap", name):
                api.apply({"kind": "ConfigMap", "metadata": {"name": name}, "data": {"url": "none"}})
                subprocess.run(["helm", encoded], check=True)
                api.patch("ConfigMap", name, {"data": {"url": f"db://{password}"}})
                raise ValueError(password)
    """
    login = {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": "login"},
        "stringData": {"password": "hunter2" * 20},
    }
    made = system(source, existing=login, outside={"program:helm": lambda: (0, "ok")}, faults={"crash": 1})
    (trace,) = answers(made)["same-end"].traces
    text = repr((trace.why, [step.line for step in trace.steps], texts(made.assumptions)))

    assert "db://<secret 1>" in text
    assert "hunter2" not in text


def test_file_may_have_the_name_of_its_package(tmp_path):
    """Its folder is on sys.path, too."""
    (package := tmp_path / "keeper").mkdir()
    (package / "__init__.py").touch()
    (package / "work.py").write_text(f"def reconcile(api, name): {MAKES_A_CHILD}")
    (package / "keeper.py").write_text("from keeper.work import reconcile")

    assert answers(system_of(package / "keeper.py", [new()], faults={})) == {}


def test_wait_for_a_pipe_ends(system):
    """Its deadline is on the clock of the model."""
    source = f"""
        import multiprocessing

        def reconcile(api, name):
            ours, theirs = multiprocessing.Pipe()
            assert not ours.poll(60)
            {MAKES_A_CHILD}
    """

    assert answers(system(source)) == {}
