"""What a check finds out about a service that the scenario calls "anything"."""

import contextlib
import textwrap

import pytest
from support.harness.effort import only_if_full
from support.harness.notices import texts
from support.operators.checking import answers, happened, new, system_of, visible_answers

from clusterproof.checker.check import check_system
from clusterproof.operators import delete, edit

pytestmark = pytest.mark.slow

ARRIVE = "outside-calls-arrive"
START = """
    import asyncio, contextlib, json, sqlite3, subprocess, time, requests

    def connect():
        raise NotImplementedError
"""
OUTSIDE = {"connect": "anything", "program:helm": "anything", "https://db.example.com": "anything"}


@pytest.fixture
def system(kopf_system):
    def made(body, user=None, handler='on.create("things")', **arguments):
        source = f"@kopf.{handler}\ndef handle(name, spec, **_):\n" + textwrap.indent(textwrap.dedent(body), "    ")
        return kopf_system(textwrap.dedent(START) + source, user or [new()], **{"outside": OUTSIDE, **arguments})

    return made


def verdicts(system):
    return {each.name: each.verdict.name for each in check_system(system).properties}


CALLS = [
    'connect().cursor().execute(f"CREATE USER {name}")',
    'subprocess.run(["helm", "install", name], check=True)',
    'requests.post("https://db.example.com/users", json={"name": name}).raise_for_status()',
]


@pytest.mark.parametrize("call", CALLS)
def test_write_that_a_crash_skips_is_found(system, call):
    """The child is taken as a sign that the service has got its call."""
    skips = f"if name not in maps():\n    ensure(name)\n    {call}"

    assert "at operator.py:" in happened(system(skips), ARRIVE)
    assert visible_answers(system(f"ensure(name)\n{call}")) == {}


@pytest.mark.parametrize("call", CALLS)
def test_swallowed_failure_of_a_write_is_found(system, call):
    """The handler succeeds, so kopf never repeats it."""
    swallows = f"ensure(name)\nwith contextlib.suppress(Exception):\n    {call}"

    assert "never arrives" in happened(system(swallows, faults={"lose-request": 1}), ARRIVE)
    assert visible_answers(system(swallows, faults={"lose-reply": 1})) == {}


@pytest.mark.parametrize("method", ["grant", "update", "replace"])
def test_skipped_call_is_found_whatever_its_name(system, method):
    """A client may have a method that dicts or texts have, too."""
    body = f"client = connect()\nif name not in maps():\n    ensure(name)\n    result = client.{method}(name)"

    assert f"client.{method}" in happened(system(body), ARRIVE)


def test_writes_from_one_line_are_told_apart(system):
    """A later call with other arguments does not make up for a lost one."""
    body = """
        for user in ("a", "b"):
            with contextlib.suppress(TimeoutError):
                connect().add(user)
    """

    assert "connect().add" in happened(system(body, faults={"lose-request": 1}), ARRIVE)


def test_random_arguments_may_differ_in_a_repetition(system):
    """The second attempt has another password and another time."""
    body = "import secrets\nconnect().add(name, secrets.token_hex(), int(time.time()))\nensure(name)"

    assert verdicts(system(body, faults={"crash": 1, "lose-request": 1}))[ARRIVE] == "PROVED"


def test_write_that_may_be_lost_can_be_ignored(system):
    """The name is that of the trace."""
    body = "with contextlib.suppress(Exception):\n    connect().notify(name)\nconnect().add(name)\nensure(name)"

    assert visible_answers(system(body, faults={"lose-request": 1}, ignore=["connect().notify"])) == {}


def test_question_with_a_fallback_is_no_write(system):
    """A call whose result the code reads never fails."""
    body = """
        ensure(name)
        exists = subprocess.run(["helm", "status", name]).returncode == 0
        subprocess.run(["helm", "upgrade" if exists else "install", name], check=True)
    """

    assert visible_answers(system(body, faults={"lose-request": 1})) == {}


def test_user_who_does_not_wait_is_owed_nothing(system):
    """The operator need not send a size that it has never seen."""
    user = [new(), edit("Thing/x", spec={"size": 2}), edit("Thing/x", spec={"size": 3}), delete("Thing/x")]

    assert verdicts(system('connect().resize(spec["size"])', user, 'on.update("things")'))[ARRIVE] == "PROVED"


def test_write_about_an_unready_workload_is_not_owed(system):
    """Without a fault, the claim may be bound before the operator looks."""
    body = """
        spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
        claim = pykube.PersistentVolumeClaim(api, {"metadata": {"name": name}, "spec": spec})
        claim.create()
        claim.reload()
        if claim.obj["status"]["phase"] == "Pending":
            connect().warn(name)
        connect().add(name)
    """

    assert verdicts(system(body, faults={}))[ARRIVE] == "PROVED"


def test_only_the_writes_are_proved_if_all_work_is_outside(system):
    """The other properties compare states, and that of the service is unknown."""
    found = verdicts(system("connect().add(name)"))

    assert found.pop(ARRIVE) == "PROVED"
    assert {*found.values()} == {"UNDETERMINED"}


def test_trace_shows_no_arguments_of_a_function(system):
    """They may come from a Secret."""
    result = answers(system("if name not in maps():\n    ensure(name)\n    connect().login('hunter2')"))[ARRIVE]

    assert "hunter2" not in repr(result.traces[0].why)


@pytest.mark.parametrize(
    "condition",
    [
        "connect().status() == 'ready'",
        "connect().free() < 5",
        "not connect().is_locked()",
        "any(each['name'] == name for each in connect().list())",
        "requests.get('https://db.example.com/health').json().get('status') == 'ok'",
        "[each['id'] for each in json.loads(subprocess.check_output(['helm', 'list']))]",
        "subprocess.run(['helm', 'status', name]).returncode",
        "json.loads(connect().read()).get('ok', False)",
    ],
)
@pytest.mark.parametrize("otherwise", ["raise kopf.TemporaryError('not yet')", "return"])
def test_guesses_lead_to_the_work(system, condition, otherwise):
    """The bug behind the condition is found, and the verdict names the guess."""
    body = f"""
        if not ({condition}):
            {otherwise}
        pykube.ConfigMap(api, {{"metadata": {{"generateName": "a-"}}}}).create()
    """
    made = system(body)

    assert "ConfigMap/a-" in happened(made, "same-end")
    assert any("are guesses" in each for each in texts(made.assumptions))


@pytest.mark.parametrize(
    "loop",
    ["while connect().state() != 'up':\n    time.sleep(1)", "page = connect()\nwhile page:\n    page = page.next"],
)
def test_loop_on_an_invented_answer_ends(system, loop):
    """Polling and paging would never end with the usual results."""
    assert visible_answers(system(f"{loop}\nensure(name)")) == {}


def test_guess_does_not_hide_a_missing_stand_in(system):
    """The other branch would avoid the program."""
    body = "ensure(name)\nif connect().is_new():\n    subprocess.run(['psql'])"

    assert "program:psql" in answers(system(body))["same-end"].reason


@pytest.mark.parametrize(
    ("first", "second"),
    [
        ("connect().send(b'a')", "connect().send(b'b')"),
        ("connect().commit()", "connect().commit()"),
        *only_if_full(
            ("subprocess.run(['helm'], input=b'a', check=True)", "subprocess.run(['helm'], input=b'b', check=True)"),
            ("connect().run('CREATE')", "connect().run('INSERT', kopf_uid())"),
        ),
        (
            "requests.post(f'{URL}/login').raise_for_status()",
            "requests.post(f'{URL}/things/{kopf_uid()}').raise_for_status()",
        ),
        *only_if_full(("pass", "(lambda: connect().add(name))()")),
    ],
)
def test_no_call_stands_for_another(system, first, second):
    """The failure of the second call is swallowed, and the first one arrives."""
    body = f"""
        URL, kopf_uid = "https://db.example.com", lambda: _["uid"]
        {first}
        with contextlib.suppress(CAUGHT):
            {second}
        ensure(name)
    """
    faults = {"lose-request": 1}

    assert "in a fault-free run it does" in happened(system(body.replace("CAUGHT", "Exception"), faults=faults), ARRIVE)
    assert visible_answers(system(body.replace("CAUGHT", "KeyError"), faults=faults | {"crash": 1})) == {}


@pytest.mark.parametrize("call", ["asyncio.to_thread(client.add, name)", "asyncio.wait_for(client.add(name), 5)"])
def test_call_through_asyncio_can_be_lost(kopf_system, call):
    """The wrapper passes the result on, and the handler drops it."""
    source = f"""
    @kopf.on.create("things")
    async def create(name, **_):
        client = connect()
        with contextlib.suppress(Exception):
            await {call}
    """
    made = kopf_system(START + source, [new()], outside=OUTSIDE, faults={"lose-request": 1})

    assert "never arrives" in happened(made, ARRIVE)


def test_skipped_assignment_is_found(system):
    """A client may look like a dict."""
    body = "store = connect()\nif name not in maps():\n    ensure(name)\n    store[name] = 1"

    assert "store[key]" in happened(system(body), ARRIVE)


def test_lost_call_of_a_database_raises_its_own_error(system):
    """Operators catch that, and not TimeoutError."""
    body = "with contextlib.suppress(sqlite3.Error):\n    sqlite3.connect('db').execute('INSERT')"
    made = system(body, outside={"sqlite3.connect": "anything"}, faults={"lose-request": 1})

    assert "never arrives" in happened(made, ARRIVE)


def test_call_may_arrive_through_another_variable(system):
    """The code that recovers has its own client."""
    body = """
        client = again = connect()
        if name in maps():
            again.add(name)
        else:
            ensure(name)
            client.add(name)
    """

    assert visible_answers(system(body)) == {}


def test_guess_does_not_avoid_work_because_of_a_logged_error(system):
    """The branch with the bug also logs an exception that has nothing to do with the answer."""
    body = """
        ensure(name)
        if connect().supports_tls():
            pykube.ConfigMap(api, {"metadata": {"generateName": "tls-"}}).create()
            try:
                pykube.Secret(api, {"metadata": {"name": "old"}}).reload()
            except pykube.PyKubeError:
                _["logger"].exception("no old key")
    """

    assert "ConfigMap/tls-" in happened(system(body), "same-end")


@pytest.mark.parametrize("fields", ['"stringData": connect().keys()', '"immutable": connect().a, "type": connect().b'])
def test_invented_value_gets_the_type_of_its_field(system, fields):
    """The API server wants a map or a truth value there."""
    body = f'pykube.Secret(api, {{"metadata": {{"name": name}}, {fields}}}).create()'

    assert visible_answers(system(body, faults={})) == {}


def test_status_code_is_guessed(system):
    """Some services answer a POST with 201."""
    body = "assert requests.post('https://db.example.com/users').status_code == 201\nensure(name)"

    assert visible_answers(system(body, faults={})) == {}


def test_client_in_a_variable_may_be_anything(kopf_system):
    """It is not called first."""
    source = """
        cloud = object()

        @kopf.on.create("things")
        def create(name, **_):
            if name not in maps():
                ensure(name)
                cloud.buckets.add(name)
    """

    assert "cloud.buckets.add" in happened(kopf_system(source, [new()], outside={"cloud": "anything"}), ARRIVE)


def test_operator_that_only_reads_and_changes_nothing_is_not_proved(system):
    """The invented answer has led it past its work."""
    found = verdicts(
        system("requests.get('https://db.example.com/users')", outside={"https://db.example.com": "anything"})
    )

    assert {*found.values()} == {"UNDETERMINED"}


def test_call_for_one_object_does_not_pay_for_another(system):
    """The arguments are no plain data, so the calls look alike."""
    body = "if name not in maps():\n    ensure(name)\n    connect().add(object())"
    existing = [new(name).manifests for name in "ab"]

    assert "add at" in happened(system(body, [edit("Thing/a", spec={"size": 2})], existing=existing), ARRIVE)


def test_arguments_may_change_in_a_retry(system):
    """The body then has kopf's record of the failure."""
    body = "connect().add(dict(_['body']), attempt=_['retry'])\nensure(name)"

    assert visible_answers(system(body, faults={"lose-request": 1})) == {}


def test_error_before_any_answer_is_a_finding(system):
    """No stand-in can have caused it."""
    made = system("for each in spec.get('zones'):\n    connect().add(each)", outside={"connect": "anything"}, faults={})

    assert "TypeError" in happened(made, "comes-to-rest")


def test_loop_that_reads_an_invented_answer_is_no_finding(system):
    """The real registry would have the image after the first build."""
    body = """
        if not requests.get("https://db.example.com/tags").text.count(name):
            ensure(name, builds=time.time_ns() % 2**60, status=str(__import__("uuid").uuid4()))
    """

    assert (
        "may wait for another answer"
        in answers(system(body, handler='timer("things", interval=1)'))["comes-to-rest"].reason
    )


def test_lacking_await_is_not_blamed_on_an_answer(system):
    """No answer makes a coroutine."""
    assert "coroutine" in happened(system('connect().execute("a")\nensure(asyncio.sleep(0)["name"])'), "comes-to-rest")


def test_function_that_uses_a_client_is_not_proposed_for_replacement(kopf_system):
    """Its requests come after the error, and a stand-in would hide them."""
    source = """
        import sqlite3

        def store(name, rows):
            pykube.ConfigMap(api, {"metadata": {"name": name}, "data": {"a": [*range(1)][len(rows)]}}).create()

        @kopf.on.create("things")
        def create(name, **_):
            store(name, sqlite3.connect("a").fetchall())
    """
    reason = answers(kopf_system(source, [new()], outside={"sqlite3.connect": "anything"}))["same-end"].reason

    assert "after the empty answer" in reason
    assert "store" not in reason


def test_guesses_go_on_until_the_cluster_shows_the_work(system):
    """The branch that only writes a log to the service would leave the child unchecked."""
    body = """
        db = connect()
        if db.query("count") >= 1:
            db.execute("log the refusal")
        else:
            ensure(name)
    """

    assert visible_answers(system(body)) == {}


def test_function_that_only_raises_is_not_proposed_for_replacement(kopf_system):
    """Without it, the mistake in the scenario would pass."""
    source = """
        import sqlite3

        def validate(spec):
            if "image" not in spec:
                raise ValueError("no image")

        @kopf.on.create("things")
        def create(name, spec, **_):
            sqlite3.connect("a")
            validate(spec)
            ensure(name)
    """
    reason = answers(kopf_system(source, [new()], outside={"sqlite3.connect": "anything"}))["same-end"].reason

    assert "no image" in reason
    assert "validate" not in reason


@pytest.mark.parametrize("is_method", [True, False])
@pytest.mark.parametrize(("swallowed", "verdict"), [(TimeoutError, "REFUTED"), (KeyError, "PROVED")])
def test_parameter_may_be_a_client_or_a_function(is_method, swallowed, verdict):
    """The calls of a parameter work, and must arrive like those of a global variable."""

    def reconcile(cloud, name):
        with contextlib.suppress(swallowed):
            if is_method:
                cloud.buckets.create(name)
            else:
                cloud(name)

    found = verdicts(system_of(reconcile, [new()], outside={"cloud": "anything"}, faults={"lose-request": 1}))

    assert found.pop(ARRIVE) == verdict
    assert "REFUTED" not in found.values()
