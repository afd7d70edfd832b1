"""`clusterproof kubectl` on traces and clusters, from the command line to the exit code."""

import json
import shutil
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

import pytest
from support.harness.commands import Ran, run_command

WEB = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "web:1"}]}
"""
KIND = "kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\nnodes:\n- role: control-plane\n- role: worker\n"
OUTAGE = """\
manifests: [web.yaml]
scope: {start: apply}
faults: {stop-control-plane: {budget: 1, heals: false}}
properties: [replicas-converge]
"""
CALM = ("--fault", "stop-control-plane=0", "--fault", "crash-container=0")
LOST = ("-f", "web.yaml", "--cluster", "kind.yaml", "--fault", "crash-node=1", *CALM, "--property", "replicas-converge")
TRACE = "replicas-converge-Deployment-web.json"
REFUSED = "The connection to the server 127.0.0.1:6443 was refused - did you specify the right host or port?\n"


def rows_of(ran: Ran) -> list[list[str]]:
    """Return the words of each line except the first."""
    return [line.split() for line in ran.out.splitlines()[1:]]


@pytest.fixture(scope="module")
def checked(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return a directory with the traces of a lost worker, timed and untimed, and of an outage."""
    directory = tmp_path_factory.mktemp("checked")
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir(directory)
        for name, text in (("web.yaml", WEB), ("kind.yaml", KIND), ("outage.yaml", OUTAGE)):
            Path(name).write_text(text)
        assert run_command("check", *LOST, "--out", "lost", "--json", "lost.json").code == 1
        # From deployed pods, a simulation with a clock would find the flaw first.
        assert run_command("check", *LOST, "--timing", "untimed", "--start", "apply", "--out", "untimed").code == 1
        assert run_command("check", "outage.yaml", "--stop-at-first", "--out", "outage").code == 1
    return directory


@pytest.fixture
def kubectl(checked: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Callable[..., Ran]]:
    """Return a function that runs the command in the directory of the traces."""
    monkeypatch.chdir(checked)
    yield partial(run_command, "kubectl")
    for left in checked.glob("written*"):
        left.unlink()


# ---------------------------------------------------------------- traces


@pytest.mark.slow
def test_a_trace_is_read_after_any_step(kubectl: Callable[..., Ran]) -> None:
    """kubectl shows the state after any step: first no change, then a node that
    is not ready, then a replacement pod.
    """
    seen = {step: rows_of(kubectl(f"lost/{TRACE}@{step}", "get", "nodes", "kind-worker"))[0][1] for step in (0, 1, 2)}
    last = kubectl(f"lost/{TRACE}", "get", "pods")

    assert seen == {0: "Ready", 1: "Ready", 2: "NotReady"}
    assert rows_of(last) == [["web-a", "1/1", "Terminating", "0", "5m50s"], ["web-b", "0/1", "Pending", "0", "0s"]]
    assert (last.code, last.err) == (0, "")
    assert kubectl(f"lost/{TRACE}@12", "get", "pods") == last


@pytest.mark.slow
def test_an_untimed_trace_has_no_ages(kubectl: Callable[..., Ran]) -> None:
    """In an untimed trace, ages are unknown."""
    assert {row[-1] for row in rows_of(kubectl(f"untimed/{TRACE}", "get", "pods"))} == {"<unknown>"}


@pytest.mark.slow
def test_a_result_with_one_trace_is_a_trace(kubectl: Callable[..., Ran]) -> None:
    """A result that --json has written is read like a trace that --out has written, if it contains one trace."""
    assert kubectl("lost.json@2", "get", "all") == kubectl(f"lost/{TRACE}@2", "get", "all")


@pytest.mark.slow
def test_the_outage_is_refused(kubectl: Callable[..., Ran]) -> None:
    """While the control plane is down, kubectl fails with its real error; one step earlier it answers."""
    assert kubectl(f"outage/{TRACE}", "get", "pods") == Ran(1, "", REFUSED)
    assert kubectl(f"outage/{TRACE}", "rollout", "status", "deploy/web") == Ran(1, "", REFUSED)
    assert rows_of(kubectl(f"outage/{TRACE}@1", "get", "deploy")) == [["web", "0/1", "0", "0", "0s"]]


@pytest.mark.slow
def test_a_trace_is_read_from_elsewhere(
    kubectl: Callable[..., Ran], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A trace finds its manifests from any directory."""
    here = Path.cwd()
    monkeypatch.chdir(tmp_path)

    assert rows_of(kubectl(str(here / "lost" / TRACE), "get", "po", "web-b"))[0][2] == "Pending"


# ---------------------------------------------------------------- clusters


@pytest.mark.slow
def test_a_cluster_is_read_as_it_was_deployed(kubectl: Callable[..., Ran]) -> None:
    """Manifests, a check file, or the built-in example are shown in their deployed state, wherever the check begins."""
    assert rows_of(kubectl("web.yaml", "get", "deploy")) == [["web", "1/1", "1", "1", "0s"]]
    assert rows_of(kubectl("outage.yaml", "get", "deploy")) == [["web", "1/1", "1", "1", "0s"]]
    assert rows_of(kubectl("--timing", "untimed", "web.yaml", "get", "deploy"))[0][-1] == "<unknown>"
    assert [row[0] for row in rows_of(kubectl("-f", "web.yaml", "--cluster", "kind.yaml", "get", "no"))] == [
        "kind-control-plane",
        "kind-worker",
    ]
    assert len(rows_of(kubectl("get", "pods"))) == len(rows_of(kubectl("hello-server", "get", "pods"))) == 3


@pytest.mark.slow
def test_objects_of_custom_kinds_are_read(kubectl: Callable[..., Ran]) -> None:
    """Objects of custom kinds are shown by any of their names, together with the
    objects that their controller created.
    """
    assert kubectl("otofu", "get", "otofus").out == "NAME   AGE\ntofu   0s\n"
    assert kubectl("otofu", "get", "otofu.example.com/tofu", "-o", "jsonpath={.spec.size} {.status.ready}").out == "1 1"
    owner = "jsonpath={.items[0].metadata.ownerReferences[0]['apiVersion','kind','name']}"
    assert kubectl("otofu", "get", "pods", "-o", owner).out == "example.com/v1 Otofu tofu"
    assert "/apis/example.com/v1/namespaces/default/otofus?limit=500" in kubectl("otofu", "get", "otofu", "-v=6").err
    assert kubectl("hello-server", "get", "otofus").err == 'error: the server doesn\'t have a resource type "otofus"\n'
    assert rows_of(kubectl("application", "get", "deploy")) == [["web", "1/1", "1", "1", "0s"]]
    assert '"selfHeal": true' in kubectl("application", "get", "application", "-o", "json").out


@pytest.mark.slow
def test_flags_may_stand_anywhere(kubectl: Callable[..., Ran]) -> None:
    """Flags of kubectl may be before, between and after names, followed by a space, an equals sign or nothing."""
    wide = kubectl("hello-server", "get", "-o", "wide", "pods", "hello-server-a")

    assert wide.out.count("10.244.0.2") == 1
    assert kubectl("hello-server", "get", "pods", "-owide", "hello-server-a") == wide
    assert kubectl("hello-server", "get", "pods", "hello-server-a", "--output=wide", "-n=default") == wide
    assert kubectl("hello-server", "-o", "wide", "get", "pods", "hello-server-a") == wide
    assert "200 OK" in kubectl("hello-server", "get", "pods", "-v=6").err
    assert kubectl("hello-server", "get", "pods", "--v", "6", "-A").err.startswith(
        "GET https://127.0.0.1:6443/api/v1/pods"
    )


@pytest.mark.slow
def test_help_names_the_flags(kubectl: Callable[..., Ran]) -> None:
    """--help works before and after the target."""
    assert "jsonpath=TEMPLATE" in kubectl("hello-server", "get", "--help").out
    assert "TRACE[@STEP]|TARGET get ..." in kubectl("--help").out


def test_json_is_json(kubectl: Callable[..., Ran]) -> None:
    """The output of -o json is valid JSON."""
    assert json.loads(kubectl("hello-server", "get", "svc", "-o", "json").out)["items"][0]["kind"] == "Service"


@pytest.mark.slow
def test_names_do_not_reach_the_terminal_raw(kubectl: Callable[..., Ran]) -> None:
    """Control characters in the user's data are shown as escapes, except tabs and line breaks."""
    settings = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: c}\ndata: {a: "\\e[31m\\n\\tb"}\n'
    Path("written.yaml").write_text(f"{WEB}---\n{settings}")

    shown = kubectl("written.yaml", "get", "cm", "-o", "jsonpath={.items[0].data.a}").out
    assert shown == "\\x1b[31m\n\tb"
    assert "\x1b" not in kubectl("written.yaml", "get", "cm", "-o", "yaml").out


@pytest.mark.slow
def test_a_directory_may_have_an_at_sign(kubectl: Callable[..., Ran]) -> None:
    """A file whose name contains an at sign is read as a whole name, and not as a file and a step."""
    Path("web.yaml@2").write_text(WEB.replace("name: web}", "name: other}"))

    assert kubectl("web.yaml@2", "get", "deploy", "-o", "name").out == "deployment.apps/other\n"
    Path("web.yaml@2").unlink()


# ---------------------------------------------------------------- what makes no sense


@pytest.mark.slow
@pytest.mark.parametrize(
    ("words", "line"),
    [
        ([], "the kubectl command is missing; write for example clusterproof kubectl trace.json get pods"),
        (["web.yaml"], "the kubectl command is missing; write for example clusterproof kubectl trace.json get pods"),
        (["web.yaml", "describe", "pods"], "there is no kubectl command 'describe'; there are: get, rollout"),
        (["web.yaml", "gte", "pods"], "there is no kubectl command 'gte'; did you mean get?"),
        (
            ["web.yaml", "rollout", "undo", "deploy/web"],
            "a trace cannot be changed; write rollout undo deploy/web --dry-run=server",
        ),
        (
            ["web.yaml", "rollout", "history", "deploy/web"],
            "only status and undo of kubectl rollout work here; write for example rollout status deploy/web",
        ),
        (
            ["web.yaml", "rollout", "undo", "deploy/web", "--dry-run=server", "--to-revision=x"],
            "--to-revision x: write a number, 0 or more",
        ),
        (
            ["web.yaml", "get", "pods", "--watch"],
            "unrecognized arguments: --watch; see clusterproof kubectl [TRACE[@STEP]|TARGET] --help",
        ),
        (["web.yaml", "get", "pods", "-v", "debug"], "-v debug: write a level from 0 to 10"),
        (["web.yaml", "get", "pods", "-v", "99"], "-v 99: write a level from 0 to 10"),
        (
            [f"lost/{TRACE}@13", "get", "pods"],
            f"lost/{TRACE}@13: there is no step '13'; write a number from 0, the start, to 12",
        ),
        (
            [f"lost/{TRACE}@-1", "get", "pods"],
            f"lost/{TRACE}@-1: there is no step '-1'; write a number from 0, the start, to 12",
        ),
        (
            [f"lost/{TRACE}@two", "get", "pods"],
            f"lost/{TRACE}@two: there is no step 'two'; write a number from 0, the start, to 12",
        ),
        (["web.yaml@1", "get", "pods"], "web.yaml is not a trace and has no step '1'; leave @1 out"),
        (["@1", "get", "pods"], "there is no model '@1'; there are: shop, hello-server"),
        (
            ["philosophers", "get", "pods"],
            "philosophers is not a Kubernetes cluster, so kubectl does not work here; try",
        ),
        (["nothing.json", "get", "pods"], "no such file or directory: 'nothing.json'; check the path"),
        (["nobody", "get", "pods"], "there is no model 'nobody'; there are: shop, hello-server"),
        (["--fault", "crash-nod=1", "get", "pods"], "there is no fault 'crash-nod'; did you mean crash-node?"),
    ],
)
def test_what_makes_no_sense_is_one_line(kubectl: Callable[..., Ran], words: list[str], line: str) -> None:
    """Wrong words are refused with exit code 2 and one line that says what to write instead."""
    ran = kubectl(*words)

    assert (ran.code, ran.out) == (2, "")
    assert ran.err.startswith(f"clusterproof: {line}")
    assert ran.err.count("\n") == 1


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "line"),
    [
        ("[]", "written.json:1: document: must be a mapping, not a list"),
        ('{"#meta": 5}', "written.json: the trace: '#meta' should be an object, not 5"),
        ('{"exit_code": 0}', "written.json: is not a result of check --json"),
        ('{"exit_code": 0, "properties": []}', "written.json: contains 0 traces, but one is needed;"),
        (
            '{"exit_code": 0, "properties": [{"trace": {}}, 5]}',
            "written.json: is not a result of check --json",
        ),
        ('{"exit_code": 0, "properties": [{"trace": {"a": 1}}]}', "written.json: the trace: '#meta' is missing"),
        ('{"exit_code": ', "written.json: is not a result of check --json"),
        ('{"exit_code": ' + "[" * 100_000, "written.json: is not a result of check --json"),
    ],
)
def test_what_is_no_trace_is_one_line(kubectl: Callable[..., Ran], text: str, line: str) -> None:
    """A file that is not a valid trace is refused in one line with exit code 2."""
    Path("written.json").write_text(text)
    ran = kubectl("written.json", "get", "pods")

    assert (ran.code, ran.out) == (2, "")
    assert ran.err.startswith(f"clusterproof: {line}")
    assert ran.err.count("\n") == 1


@pytest.mark.slow
def test_a_trace_of_another_system_is_refused(kubectl: Callable[..., Ran]) -> None:
    """A trace that does not fit its system any more is refused, and nothing is shown."""
    shutil.copy("lost.json", "written.json")
    changed = Path("written.json").read_text().replace('"crash_node(kind-worker)', '"crash_node(kind-worker9)')
    Path("written.json").write_text(changed.replace("fault.crash_node(kind-worker)", "fault.crash_node(other)"))

    ran = kubectl("written.json", "get", "pods")
    assert (ran.code, ran.out) == (2, "")
    assert "step 1, fault.crash_node(other), is not an action of this system" in ran.err
