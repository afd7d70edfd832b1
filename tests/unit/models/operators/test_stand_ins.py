"""Programs and functions that `outside` replaces, and the lines that the checker prints for them."""

import re
import textwrap

import pytest
from support.harness.notices import texts
from support.operators.checking import answers, happened, new, system_of, visible_answers

from clusterproof import SpecError


@pytest.fixture
def system(tmp_path):
    def made(source, **arguments):
        (tmp_path / "tool.py").write_text("import asyncio, os, socket, subprocess\n" + textwrap.dedent(source))
        return system_of(tmp_path / "tool.py", [new()], **{"faults": {}, **arguments})

    return made


def pasted(message):
    """The arguments that a message tells the user to write."""
    return eval(f"dict({re.search(r'write (outside=.*})', message)[1]})")


@pytest.mark.slow
@pytest.mark.parametrize(
    "statement",
    [
        "assert subprocess.check_output(['/bin/helm', 'list'], text=True) == ''",
        "subprocess.run('helm install -f -', shell=True, input=b'a: 1', capture_output=True, check=True)",
        "assert os.system('helm list') == 0",
        "await (await asyncio.create_subprocess_exec('helm', stdout=subprocess.PIPE)).communicate()",
        "connect()",
        "await serve()",
        "Db().open()",
    ],
)
def test_printed_line_gives_a_verdict(system, statement):
    """No `except` hides what the model lacks, and the line in the message replaces it."""
    source = f"""
        def connect():
            socket.create_connection(("127.0.0.1", 1))

        class Db:
            def open(self):
                self.__wait()

            def __wait(self):
                asyncio.get_running_loop().add_reader(0, print)

        async def serve():
            asyncio.get_running_loop().add_reader(0, print)

        async def reconcile(api, name):
            try:
                {statement}
            except Exception:
                return
            api.apply({{"kind": "ConfigMap", "metadata": {{"name": name}}}})
    """
    reason = answers(system(source))["same-end"].reason
    replaced = system(source, **pasted(reason))

    assert re.match(r"tool.py:\d+ ", reason)
    assert visible_answers(replaced) == {}
    assert any("makes ConfigMap/x" in each for each in texts(replaced.assumptions))


@pytest.mark.slow
def test_library_function_is_replaced_during_the_import(system):
    """A connection that the module opens does not keep it from being checked."""
    source = """
        from socket import create_connection
        create_connection(("127.0.0.1", 1))

        def reconcile(api, name):
            api.apply({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}})
    """
    with pytest.raises(SpecError, match=r"tool.py:4 connects to 127.0.0.1") as refusal:
        system(source)

    assert visible_answers(system(source, **pasted(str(refusal.value)))) == {}


@pytest.mark.slow
@pytest.mark.parametrize(
    "statements",
    [
        "found = requests.get('http://127.0.0.1:1/a').json()['items'][0]['id'].upper()",
        "found = requests.get('http://127.0.0.1:1/a').json().get('id').upper()",
        "found = str(int(requests.get('http://127.0.0.1:1/a').text or 0))",
        "found = smtplib.SMTP('127.0.0.1', 1).sendmail('a', 'b', 'c')['b']",
        "client = http.client.HTTPConnection('127.0.0.1', 1); client.connect(); found = client.getresponse().reason",
    ],
)
def test_one_line_replaces_a_whole_service(system, statements):
    """The answer has whatever the code takes from it, and can be stored."""
    source = f"""
        import http.client, smtplib, requests

        def reconcile(api, name):
            {statements}
            api.apply({{"kind": "ConfigMap", "metadata": {{"name": name}}, "data": {{"found": found}}}})
    """
    replaced = system(source, **pasted(answers(system(source))["same-end"].reason))

    assert visible_answers(replaced) == {}
    assert any("makes ConfigMap/x" in each for each in texts(replaced.assumptions))


def test_servers_and_thread_pools_need_no_stand_in(system):
    """No port is opened, and the arguments of the checker do not reach the operator."""
    source = """
        import argparse, concurrent.futures, http.server
        argparse.ArgumentParser().parse_args()
        server = http.server.HTTPServer(("127.0.0.1", 0), http.server.BaseHTTPRequestHandler)
        assert server.server_port == 0
        server.serve_forever()

        def reconcile(api, name):
            with concurrent.futures.ThreadPoolExecutor() as pool:
                pool.submit(api.get, "Thing", name).result()
    """

    assert answers(system(source)) == {}


@pytest.mark.slow
def test_operator_may_test_its_connection_and_its_permissions(system):
    """The first page of a list and an access review are answered."""
    source = """
        from kubernetes import client
        assert client.CoreV1Api().list_namespace(limit=1).metadata._continue
        review = {"spec": {"resourceAttributes": {"verb": "*"}}}
        assert client.AuthorizationV1Api().create_self_subject_access_review(review).status.allowed

        def reconcile(api, name):
            api.find("Thing", name)
    """

    assert answers(system(source)) == {}


@pytest.mark.slow
def test_files_and_variables_of_the_container_are_named(system, tmp_path, monkeypatch):
    """What the container would have is no fault of the operator."""
    source = """
        def reconcile(api, name):
            api.get("Thing", name)
            open("/no/such/app/templates/child.yaml").close()
            os.getenv("OPTIONAL", ""), os.getenv("THING_ZONE").lower()
    """
    (tmp_path / "child.yaml").touch()
    files = {"/no/such/app/templates": tmp_path}
    assert 'files={"/no/such/app/templates' in answers(system(source))["comes-to-rest"].reason
    reason = answers(system(source, files=files))["comes-to-rest"].reason
    assert reason.endswith('write os.environ["THING_ZONE"] = "1" before operator_system')
    monkeypatch.setenv("THING_ZONE", "a")

    assert answers(system(source, files=files)) == {}


@pytest.mark.slow
def test_error_after_an_empty_answer_is_no_finding(system):
    """The proposed stand-in knows nothing about the real output, so it must not refute anything."""
    source = """
        import json

        def reconcile(api, name):
            api.find("Thing", name)
            json.loads(subprocess.check_output(["helm", "list"]))
            api.apply({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}})
    """
    result = answers(system(source, outside={"program:helm": lambda args: (0, "")}))["comes-to-rest"]

    assert result.verdict.name == "UNDETERMINED"
    assert visible_answers(system(source, **pasted(result.reason))) == {}


@pytest.mark.parametrize("use", ["__import__('time').strptime(answer, '%Y')", "range(answer.free)"])
def test_caught_error_of_anything_proves_nothing(system, use):
    """Otherwise the operator would be proved on its error branch alone."""
    source = f"""
        def quota():
            raise NotImplementedError

        def reconcile(api, name):
            try:
                answer = quota()
                {use}
                api.create({{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {{"generateName": "a-"}}}})
            except Exception:
                api.find("Thing", name)
    """
    result = answers(system(source, outside={"quota": "anything"}))["same-end"]

    assert result.verdict.name == "UNDETERMINED"
    assert "tool.py:9" in result.reason


def test_work_that_is_all_behind_anything_is_not_proved(system):
    """A second CREATE DATABASE would fail forever after a crash, which a stand-in without state cannot show."""
    source = """
        def reconcile(api, name):
            if api.find("Thing", name):
                subprocess.run(["createdb", name], check=True)
    """
    result = answers(system(source, outside={"program:createdb": "anything"}))["same-end"]

    assert result.verdict.name == "UNDETERMINED"
    assert 'behind "anything": program:createdb' in result.reason


def test_verdict_names_the_branch_that_anything_hides(system):
    """The answer is always true, so the code for a missing bucket never runs."""
    source = """
        def has_bucket():
            raise NotImplementedError

        def reconcile(api, name):
            api.find("Thing", name)
            assert has_bucket()
    """
    assumptions = texts(system(source, outside={"has_bucket": "anything"}).assumptions)

    assert any("one branch" in each and "has_bucket" in each for each in assumptions)


@pytest.mark.slow
def test_missing_kind_of_the_dynamic_client_proves_nothing(system):
    """The operator gives up without the kind, so none of its real work would be checked."""
    source = """
        import logging, sys
        from kubernetes import client, dynamic

        sys.stderr.fileno()

        def reconcile(api, name):
            api.find("Thing", name)
            try:
                dynamic.DynamicClient(client.ApiClient()).resources.get(api_version="a.io/v1", kind="Route")
            except Exception:
                logging.exception("no routes")
    """

    assert "crds=" in answers(system(source))["same-end"].reason


def test_operator_has_a_service_account(system):
    """The file with its namespace exists, so the code takes the branch for a cluster."""
    source = """
        ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount"
        assert os.path.isdir(ACCOUNT)

        def reconcile(api, name):
            api.get("Thing", name, open(f"{ACCOUNT}/namespace").read())
    """

    assert answers(system(source)) == {}


class Helm:
    """Refuses to install a release twice."""

    def __init__(self):
        self.releases = set()

    def run(self, args):
        if args[1] == "install" and args[2] in self.releases:
            return 1, "", "cannot re-use a name"
        self.releases.add(args[2])
        return 0, ""


@pytest.mark.slow
def test_program_with_a_state_can_fail(system):
    """Each run of a class for a program is a step, whose reply may be lost."""
    source = """
        def reconcile(api, name):
            if "status" not in api.get("Thing", name):
                subprocess.run(["helm", "{}", name], check=True)
                api.patch_status("Thing", name, dict(installed=True))
    """
    arguments = {"outside": {"program:helm": Helm}, "faults": {"lose-reply": 1}}

    assert "CalledProcessError" in happened(system(source.format("install"), **arguments), "comes-to-rest")
    assert answers(system(source.format("apply"), **arguments)) == {}


@pytest.mark.parametrize(
    ("call", "says"),
    [("Db().connect(1)", "its stand-in does not take"), ("api.get('Thng', name)", "unknown kind Thng")],
)
def test_mistake_in_a_stand_in_cannot_be_caught(system, call, says):
    """An exception that the real function would not raise never reaches the operator."""
    source = f"""
        class Db:
            def connect(self, port):
                return port

        def reconcile(api, name):
            try:
                {call}
            except Exception:
                api.find("Thing", name)
    """

    assert says in answers(system(source, outside={"tool.Db.connect": lambda: None}))["same-end"].reason
