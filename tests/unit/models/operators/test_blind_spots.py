"""A proof names what it has not compared or tested, and a refusal says what to write."""

import pytest
from support.operators.checking import answers, happened, new

from clusterproof.checker.check import check_system
from clusterproof.checker.testing import check
from clusterproof.errors import SpecError
from clusterproof.notices import Place, texts_at
from clusterproof.operators import delete, edit

pytestmark = pytest.mark.slow

HANDLER = '@kopf.on.create("things")\n@kopf.on.update("things")\ndef handle(name, spec, patch, **_):\n    '
RESIZE = [new(), edit("Thing/x", spec={"size": 2})]
SHARED = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "shared"}, "data": {"list": "admin"}}
APPENDS = """shared = pykube.ConfigMap.objects(api).get(name="shared")
    shared.patch({"data": {"list": shared.obj["data"]["list"] + ENTRY}})"""


def not_compared(system):
    lines = texts_at(check_system(system).notices, Place.ASSUMED)
    return next((each for each in lines if each.startswith("not compared")), "")


def once(kind, fields):
    body = f'{{"apiVersion": "v1", "kind": "{kind}", "metadata": {{"name": name}}, {fields}}}'
    return f"{HANDLER}child = pykube.{kind}(api, {body})\n    child.exists() or child.create()"


@pytest.mark.parametrize(
    ("source", "place"),
    [
        (
            once(
                "Pod",
                '"spec": {"containers": [{"name": "a", "image": "a", "args": ["a", "b"][::3 - 2 * spec["size"]]}]}',
            ),
            "Pod/x .spec.containers[].args (the order)",
        ),
        (
            once("Service", '"spec": {"type": "NodePort", "ports": [{"port": 80, "nodePort": 30000 + spec["size"]}]}'),
            "Service/x (its nodePort)",
        ),
        (
            once("ConfigMap", '"metadata": {"name": name, "annotations": {"a": \'"retries": %d\' % spec["size"]}}'),
            "ConfigMap/x .metadata.annotations.a (taken for kopf's progress)",
        ),
        (f"{HANDLER}ensure(name)\n    patch.status[f's{{spec[\"size\"]}}'] = 1", "Thing/x .status.s1 (after an edit)"),
        (
            once("ConfigMap", '"data": {"seen": _["meta"]["resourceVersion"]}'),
            "ConfigMap/x (a resourceVersion that it records)",
        ),
        (
            f"{HANDLER.replace('create', 'resume')}ensure(name)\n    return 1",
            "Thing/x .status.handle (the result of a handler)",
        ),
    ],
)
def test_excused_difference_is_named(kopf_system, source, place):
    """Each of these operators keeps something of the first spec."""
    assert place in not_compared(kopf_system(source, RESIZE, faults={}))


def test_random_part_that_swallows_more_is_named(kopf_system):
    """After a crash, the list has a second token, while a password of the usual length is no blind spot."""
    source = "import secrets\n" + HANDLER + APPENDS.replace("ENTRY", "' ' + secrets.token_hex(8)")
    password = "import secrets\n" + once("ConfigMap", '"data": {"a": secrets.token_hex(8)}')

    assert "ConfigMap/shared .data.list (a value" in not_compared(kopf_system(source, [new()], existing=SHARED))
    assert not_compared(kopf_system(password, [new()])) == ""


def test_entry_of_a_deleted_object_in_a_status_is_named(kopf_system):
    """A status may record history."""
    registry = {"apiVersion": "example.com/v1", "kind": "Registry", "metadata": {"name": "all"}}
    write = 'api.patch(version="example.com/v1", namespace="default", url="registries/all/status", '
    write += 'json={"status": {name: 1}}, headers={"Content-Type": "application/merge-patch+json"}).raise_for_status()'
    system = kopf_system(HANDLER + write, [new(), delete("Thing/x")], existing=registry, faults={})

    assert "Registry/all .status (after a deletion)" in not_compared(system)


def test_changed_value_is_a_leftover(kopf_system):
    """`may_stay` accepts it."""
    source, user = HANDLER + APPENDS.replace("ENTRY", "' ' + name"), [new(), delete("Thing/x")]
    arguments = {"existing": SHARED, "faults": {}}

    assert '.data.list is "admin x"' in happened(kopf_system(source, user, **arguments), "deletion-completes")
    assert answers(kopf_system(source, user, may_stay=["ConfigMap/shared.data.list"], **arguments)) == {}


def test_write_to_anything_allows_no_proof_about_the_state(kopf_system):
    """One visible object beside the call is not enough, but a function as the stand-in is."""
    source = f"def make_bucket(): ...\n{HANDLER}make_bucket()\n    ensure(name)"
    user = [new(), delete("Thing/x")]
    found = answers(kopf_system(source, user, outside={"make_bucket": "anything"}, faults={}))

    assert found["deletion-completes"].verdict.name == "UNDETERMINED"
    assert "outside-calls-arrive" not in found
    assert answers(kopf_system(source, user, outside={"make_bucket": lambda: None}, faults={})) == {}


@pytest.mark.parametrize(
    "code",
    [
        "if not _['retry']: make_bucket(); ensure(name); raise kopf.TemporaryError('later')",
        "try: ensure(name)\n    except Exception: make_bucket(); raise",
    ],
    ids=["in a task that fails", "after a fault"],
)
def test_any_write_to_anything_allows_no_proof(kopf_system, code):
    """No task that succeeds makes the call."""
    source, user = f"def make_bucket(): ...\n{HANDLER}{code}\n    ensure(name)", [new(), delete("Thing/x")]
    found = answers(kopf_system(source, user, outside={"make_bucket": "anything"}, faults={"lose-request": 1}))

    assert 'leaves behind "anything"' in found["deletion-completes"].reason


def test_property_that_no_step_tests_is_not_proved(kopf_system):
    """It fails a run only if it is asked for by name."""
    system = kopf_system(f"{HANDLER}ensure(name)", [new()])
    untested = {each.name for each in check_system(system).not_checked}

    assert untested == {"deletion-completes", "history-does-not-matter", "no-data-is-lost"}
    assert check_system(system).exit_code() == 0
    assert check_system(system, properties=["deletion-completes"]).exit_code() == 3
    assert [
        each.name for each in check(kopf_system(f"{HANDLER}ensure(name)", [*RESIZE, delete("Thing/x")])).not_checked
    ] == ["no-data-is-lost"]


@pytest.mark.parametrize(
    ("code", "advice"),
    [
        ("import threading; threading.Timer(1, print).start()", "write a ThreadPoolExecutor"),
        ("import os; os._exit(1)", "write that part as a function of its own"),
        ("import configparser; c = configparser.ConfigParser(); c.read('a.ini'); c['a']", 'write files={"a.ini": '),
    ],
)
def test_refusal_says_what_to_write(kopf_system, code, advice):
    """A file that the operator has looked for in vain is named, even if the error does not name it."""
    found = answers(kopf_system(f"{HANDLER}{code}\n    ensure(name)", [new()], faults={}))["comes-to-rest"]

    assert found.verdict.name == "UNDETERMINED"
    assert advice in found.reason


def test_file_that_is_meant_to_be_missing_hides_no_bug(kopf_system):
    """The error then is the operator's own."""
    source = f"{HANDLER}import os; os.path.exists('a.ini'); ensure(name); spec['misspelt']"

    assert "KeyError" in happened(
        kopf_system(source, [new()], faults={}, files={"a.ini": "<scratch>"}), "comes-to-rest"
    )


def test_missing_file_does_not_excuse_a_misspelt_name(kopf_system):
    """No file could mend it."""
    source = f"{HANDLER}import os; os.path.exists('a.ini'); ensure(name); misspelt"

    assert "NameError" in happened(kopf_system(source, [new()], faults={}), "comes-to-rest")


def test_all_missing_files_are_named_at_once(kopf_system):
    """A search for settings tries many places."""
    source = f"{HANDLER}import os; os.path.exists('a.ini'); os.path.exists('b.ini'); spec['misspelt']"
    found = answers(kopf_system(source, [new()], faults={}))["comes-to-rest"]

    assert 'files={"a.ini": "<scratch>", "b.ini": "<scratch>"}' in found.reason


def test_missing_file_does_not_hide_an_invented_answer(kopf_system):
    """That answer is the likelier cause, and the check may try another."""
    source = "import os, subprocess; os.path.exists('.env')\n"
    source += "if 'v3' not in subprocess.check_output(['helm', 'version'], text=True): raise RuntimeError('too old')\n"

    with pytest.raises(SpecError, match="after the empty answer of program:helm"):
        kopf_system(f"{source}{HANDLER}ensure(name)", [new()], outside={"program:helm": "anything"})


def test_history_alone_names_the_ends_that_it_leaves_to_another_property(kopf_system):
    """Whoever asks only for this property does not see the other one fail."""
    source = HANDLER.replace('@kopf.on.update("things")\n', "") + APPENDS.replace("ENTRY", "' ' + name")
    system = kopf_system(source, [*RESIZE, delete("Thing/x")], existing=SHARED, faults={})
    lines = check(system, properties=["history-does-not-matter"]).assumptions

    assert any("ConfigMap/shared (the effects of edits, where another property fails)" in each for each in lines)


def test_syntax_error_says_what_to_write(kopf_system):
    """The operator may be written for a newer Python."""
    with pytest.raises(Exception, match="if it needs a newer Python"):
        kopf_system("def broken(:", [new()])
