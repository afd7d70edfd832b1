"""Results reach their files, replace no input and no other result, and say when they are incomplete."""

import json
import os
import signal
from collections.abc import Callable
from pathlib import Path
from typing import Any
from xml.etree import ElementTree as ET

import pytest
from support.kubernetes import builder

from clusterproof.checker.atomic_files import write_together
from clusterproof.checker.k8s.drill.outcomes.player import Player

Command = Callable[..., Any]

OPERATED = "{apiVersion: grafana.integreatly.org/v1beta1, kind: Grafana, metadata: {name: login}, spec: {}}"
DRILL = ("drill", "--event=container-crash", "--cores=1")
GOOD = ("check", "bridge.py:good")
ALL_FILES = ("--json=r.json", "--junit=r.xml", "--sarif=r.sarif", "--html=r.html")
STOPPED = '''

@always
def stopped(bridge: Bridge) -> Claims:
    """Sends Ctrl-C."""
    if any(bridge.crossing.values()):
        raise KeyboardInterrupt
    yield claim(True, "nothing")


interrupted = system(2, stopped)
'''


def application(name: str, pods: int) -> str:
    """Return a Deployment with its Service."""
    return builder.app(name, {"name": "main", "image": "main"}, replicas=pods) + "\n---\n"


@pytest.fixture
def project(bridge: Path) -> dict[Path, bytes]:
    """Write inputs of all kinds, and return their contents."""
    Path("k8s").mkdir()
    Path("k8s/cart.yaml").write_text(application("cart", 1))
    Path("k8s/settings.json").write_text("{}")
    Path("nodes").write_text("{}")
    Path("old.json").write_text('{"exit_code": 0, "findings": []}')
    Path("check.yaml").write_text("manifests: k8s")
    Path("link").symlink_to("k8s/cart.yaml")
    return contents()


def contents() -> dict[Path, bytes]:
    """Return every file below the current folder."""
    return {path: path.read_bytes() for path in Path().rglob("*") if path.is_file()}


@pytest.mark.parametrize(
    ("words", "says"),
    [
        ("drill -f k8s/cart.yaml --json k8s/../k8s/cart.yaml", "is an input"),
        ("drill -f k8s --html link", "is an input"),
        ("drill k8s --json k8s/settings.json", "is an input"),
        ("drill -f k8s --nodes nodes --junit nodes", "is an input"),
        ("drill -f k8s --baseline old.json --json old.json", "is an input"),
        ("check check.yaml --sarif check.yaml", "is an input"),
        ("explore check.yaml --json k8s/cart.yaml", "is an input"),
        ("check bridge.py:good --json bridge.py", "is an input"),
        ("drill -f k8s --json out --junit ./out", "--junit and --json both write to out"),
        ("drill -f k8s --json - --html -", "both write to standard output"),
        ("check -f k8s --out out --json out", "--out and --json both write to out"),
        ("drill -f k8s --write-fixes out --json out/kustomization.yaml", "--write-fixes writes the YAML files"),
        ("drill -f k8s --write-fixes -", "write the name of a folder"),
        ("drill -f k8s --json k8s", "this is a folder"),
        ("drill -f k8s --json nodes/out.json", "nodes is not a folder"),
    ],
)
def test_a_wrong_place_is_refused(project: dict[Path, bytes], command: Command, words: str, says: str) -> None:
    """A result that would destroy something, or has no place, is refused before any work."""
    ran = command(*words.split())

    assert (ran.code, ran.out, len(ran.err.splitlines())) == (2, "", 1)
    assert says in ran.err
    assert contents() == project


@pytest.mark.slow
@pytest.mark.usefixtures("project")
def test_an_earlier_result_is_replaced(command: Command) -> None:
    """Folders are made, and a second run replaces the result of the first one, also among the inputs."""
    words = (*DRILL, "-f", "k8s", "--json", "k8s/reports/drill.json")
    codes = [command(*words).code, command(*words, "--accept=any<=1h").code]

    assert codes == [1, 0]
    assert json.loads(Path("k8s/reports/drill.json").read_text())["exit_code"] == 0


@pytest.mark.slow
@pytest.mark.usefixtures("bridge")
def test_a_trace_leaves_its_name_to_another_result(command: Command) -> None:
    """If --json names the file that a trace would get, the trace gets another one."""
    command("check", "bridge.py:system", "--property=calm", "--out=out", "--json=out/calm.json")

    assert "exit_code" in json.loads(Path("out/calm.json").read_text())
    assert "#meta" in json.loads(Path("out/calm-2.json").read_text())


@pytest.mark.parametrize(("kind", "start"), [("json", "{"), ("sarif", "{"), ("junit", "<?xml"), ("html", "<!doctype")])
@pytest.mark.usefixtures("bridge")
def test_every_format_goes_to_standard_output(command: Command, kind: str, start: str) -> None:
    """With `-`, standard output has the file and nothing else."""
    ran = command(*GOOD, f"--{kind}", "-")

    assert (ran.code, ran.out[: len(start)], Path("-").exists()) == (0, start, False)


@pytest.mark.skipif(not Path("/dev/full").exists(), reason="this system has no /dev/full")
@pytest.mark.usefixtures("bridge")
def test_a_lost_result_fails_the_run(command: Command) -> None:
    """If the disk is full for one file, the others are written, and the exit code is 2 in them and on the screen."""
    ran = command(*GOOD, "--junit=/dev/full", "--json=r.json")

    assert (ran.code, json.loads(Path("r.json").read_text())["exit_code"]) == (2, 2)
    assert ran.out.startswith("PROVED")
    assert [line[:12] for line in ran.out.splitlines() if "exit code" in line] == ["exit code 2:"]


@pytest.mark.slow
@pytest.mark.skipif(not Path("/dev/full").exists(), reason="this system has no /dev/full")
def test_a_lost_result_of_a_cluster_names_one_exit_code(command: Command) -> None:
    """The short last line of a passing cluster is replaced, too."""
    ran = command("prove", "hello-server", "--event=container-crash", "--cores=1", "--junit=/dev/full")

    assert [line[:12] for line in ran.out.splitlines() if "exit code" in line] == ["exit code 2:"]


@pytest.mark.usefixtures("bridge")
def test_files_that_belong_together_appear_together() -> None:
    """If one of several files cannot be written, none is."""
    before = contents()
    with pytest.raises(OSError, match=r"bridge\.py"):
        write_together({Path("bridge.py/first.yaml"): "", Path("last.yaml"): ""})

    assert contents() == before


@pytest.mark.slow
def test_a_file_name_need_not_be_utf_8(command: Command, monkeypatch: pytest.MonkeyPatch) -> None:
    """A manifest with a Latin-1 name appears in every kind of result."""
    name = os.fsdecode(b"caf\xe9.yaml")
    try:
        Path(name).write_text(application("cart", 1))
    except OSError:
        pytest.skip("this file system takes only UTF-8")
    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    monkeypatch.setenv("GITHUB_STEP_SUMMARY", "summary.md")

    assert command(*DRILL, "-f", name, *ALL_FILES).code == 1
    assert json.loads(Path("r.json").read_text())["findings"][0]["file"] == name
    assert '"caf%E9.yaml"' in Path("r.sarif").read_text()
    assert all("udce9.yaml" in Path(file).read_text("utf-8") for file in ("r.xml", "r.html", "summary.md"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("more", "options", "code", "case"),
    [
        (OPERATED, (), 0, "left-out[Grafana/login]']/skipped"),
        (OPERATED, ("--strict",), 3, "left-out[Grafana/login]']/error"),
        (application("db", -1), (), 2, "refused[Deployment/db]']/error"),
        ("", ("--event=zone-lost", "--workers=2", "--zones=1"), 2, "no-answer']/error"),
    ],
)
def test_an_incomplete_drill_says_so_in_every_file(
    command: Command, monkeypatch: pytest.MonkeyPatch, more: str, options: tuple[str, ...], code: int, case: str
) -> None:
    """If there is no outage, but something was not drilled, no file looks like a clean run."""
    Path("app.yaml").write_text(application("web", 2) + more)
    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    monkeypatch.setenv("GITHUB_STEP_SUMMARY", "summary.md")

    assert command(*(DRILL if more else ["drill"]), "-f", "app.yaml", *ALL_FILES, *options).code == code
    (run,) = json.loads(Path("r.sarif").read_text())["runs"]
    notified = [each["message"]["text"] for each in run["invocations"][0]["toolExecutionNotifications"]]
    assert notified == json.loads(Path("r.json").read_text())["incomplete"] != []
    assert ET.parse("r.xml").find(f".//testcase[@name='{case}") is not None
    assert '"headline":"Incomplete. ' in Path("r.html").read_text("utf-8")
    assert ("no answer" if code else "incomplete") in Path("summary.md").read_text().splitlines()[0]


@pytest.mark.slow
def test_what_was_not_drilled_is_not_gone(command: Command) -> None:
    """A finding of the baseline does not count as gone when its workload is refused."""
    Path("app.yaml").write_text(application("web", 1) + application("db", 1))
    command(*DRILL, "-f", "app.yaml", "--json=old.json")
    Path("app.yaml").write_text(application("web", 2) + application("db", -1))
    changes = command(*DRILL, "-f", "app.yaml", "--baseline=old.json").out.partition("\n\n")[0]

    assert ("fixed   web has 1 replica" in changes, "db" in changes) == (True, False)


def interrupt_second_simulation(monkeypatch: pytest.MonkeyPatch, sent: signal.Signals) -> None:
    """Let a signal arrive after the first simulation of a drill."""
    left = iter([Player.play])

    def only_one(*given: Any) -> Any:
        for play in left:
            return play(*given)
        return signal.raise_signal(sent)

    monkeypatch.setattr(Player, "play", only_one)


def assert_marked_as_interrupted() -> None:
    """Assert that no file of a run looks complete."""
    data, (run,) = json.loads(Path("r.json").read_text()), json.loads(Path("r.sarif").read_text())["runs"]
    assert (data["interrupted"], data["exit_code"], bool(data["incomplete"])) == (True, 3, True)
    assert run["invocations"][0]["executionSuccessful"] is False
    assert ET.parse("r.xml").find(".//testcase[@name='interrupted']/error") is not None
    assert '"headline":"Interrupted. ' in Path("r.html").read_text("utf-8")


@pytest.mark.slow
@pytest.mark.parametrize("sent", [signal.SIGINT, signal.SIGTERM])
def test_an_interrupted_drill_says_so_in_every_file(
    sent: signal.Signals, command: Command, monkeypatch: pytest.MonkeyPatch
) -> None:
    """After Ctrl-C or SIGTERM between two simulations without an outage, no file looks like a clean run."""
    Path("two.yaml").write_text(application("web", 2) + application("api", 3))
    interrupt_second_simulation(monkeypatch, sent)

    assert (
        command(*DRILL, "--event=worker-lost", "--event=rollout", "--cores=1", "-f", "two.yaml", *ALL_FILES).code == 3
    )
    assert_marked_as_interrupted()


@pytest.mark.slow
@pytest.mark.parametrize("sent", [signal.SIGINT, signal.SIGTERM, None])
def test_only_a_complete_run_replaces_a_baseline(
    sent: signal.Signals | None, command: Command, monkeypatch: pytest.MonkeyPatch
) -> None:
    """After Ctrl-C or SIGTERM, the JSON stays as it was, and a line says so."""
    Path("web.yaml").write_text(application("web", 1))
    words = *DRILL, "--event=worker-lost", "--event=rollout", "--cores=1", "-f=web.yaml", "--json=r.json"
    command(*words)
    before = Path("r.json").read_text()
    Path("web.yaml").write_text(application("api", 1) + application("db", 2))
    if sent:
        interrupt_second_simulation(monkeypatch, sent)

    ran = command(*words)

    assert (Path("r.json").read_text() == before) == ("r.json stays as it was" in ran.err) == bool(sent)
    assert ran.code != 0


@pytest.mark.slow
def test_an_interrupted_check_keeps_a_baseline(bridge: Path, command: Command) -> None:
    """The other files are no baselines, so they are replaced, and do not look complete."""
    bridge.write_text(bridge.read_text() + STOPPED)
    for name in ("r.json", "r.xml"):
        Path(name).write_text('{"exit_code": 1}')

    assert command("check", "bridge.py:interrupted", *ALL_FILES).code == 3
    assert [Path(name).read_text() == '{"exit_code": 1}' for name in ("r.json", "r.xml")] == [True, False]


@pytest.mark.slow
def test_an_interrupted_check_says_so_in_every_file(bridge: Path, command: Command) -> None:
    """After Ctrl-C a check fails and marks its files, even if UNDETERMINED is allowed."""
    bridge.write_text(bridge.read_text() + STOPPED)
    Path("check.yaml").write_text("undetermined: allow")

    assert command("check", "check.yaml", "--target=bridge.py:interrupted", *ALL_FILES).code == 3
    assert_marked_as_interrupted()
