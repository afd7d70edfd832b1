"""Reports for GitHub Actions: annotations on the lines of manifests, and the summary of the step."""

import json
import sys
from pathlib import Path

import pytest
from attrs import evolve

from clusterproof.checker.cli import main
from clusterproof.checker.reports.conclusion.answers import Answer, alerts
from clusterproof.checker.reports.conclusion.gaps import Gap
from clusterproof.checker.reports.files.github import MAX_BYTES, annotation_lines, summary
from clusterproof.checker.reports.report_files import Report
from clusterproof.checker.reports.terminal.workflow_log import guarded_log

LOST = Answer(
    name="worker-lost",
    about="Service/web",
    state="finding",
    text="web is down for 6m when a node is lost",
    rule="second-pod",
    cause="cart has 1 replica",
    change="run two pods",
    file="k8s/a,b.yaml",
    line=7,
    seconds=360,
)
CART = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: cart}
spec:
  replicas: 1
  selector: {matchLabels: {app: cart}}
  template:
    metadata: {labels: {app: cart}}
    spec: {containers: [{name: cart, image: cart, readinessProbe: {tcpSocket: {port: 80}}}]}
---
apiVersion: v1
kind: Service
metadata: {name: cart}
spec: {selector: {app: cart}, ports: [{port: 80}]}
"""


@pytest.fixture
def repository(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return a repository with a manifest, and change to the folder of the manifest."""
    (tmp_path / ".git").mkdir()
    (tmp_path / "k8s").mkdir()
    (tmp_path / "k8s" / "cart.yaml").write_text(CART)
    monkeypatch.chdir(tmp_path / "k8s")
    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    monkeypatch.setenv("GITHUB_STEP_SUMMARY", str(tmp_path / "summary.md"))
    for name in ("SERVER_URL", "REPOSITORY", "SHA"):
        monkeypatch.delenv(f"GITHUB_{name}", raising=False)
    return tmp_path


@pytest.mark.slow
def test_a_finding_is_shown_on_its_line(repository: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """An annotation has the path from the root of the repository, and the line of the field to change."""
    (repository / "summary.md").write_text("from another step\n")

    code = main(["drill", "-f", "cart.yaml", "--event", "container-crash", "--twice", "all"])
    captured = capsys.readouterr()

    assert code == 1
    assert captured.err == (
        "::error file=k8s/cart.yaml,line=5,title=cart has 1 replica::container-crash: down for 10s "
        "(with fix: stays up). Affects Service/cart. "
        "Fix: Run two pods.\n"
    )
    text = (repository / "summary.md").read_text()
    assert text.startswith("from another step\n### clusterproof drill: 1 finding\n")
    assert "| k8s/cart.yaml:5 | cart has 1 replica: cart is down for 10s when a container crashes | Run two" in text
    assert "error[single-replica]: cart has 1 replica" in text


@pytest.mark.slow
def test_json_for_a_program_is_no_report(repository: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """With `--json -`, no annotations and no summary are written, because another program reads the findings."""
    assert main(["drill", "-f", "cart.yaml", "--event", "container-crash", "--json", "-"]) == 1
    assert capsys.readouterr().err == ""
    assert not (repository / "summary.md").exists()


@pytest.mark.slow
def test_elsewhere_github_is_told_nothing(
    repository: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """Without GITHUB_ACTIONS, no annotations and no summary are written."""
    monkeypatch.delenv("GITHUB_ACTIONS")

    assert main(["drill", "-f", "cart.yaml", "--event", "container-crash"]) == 1
    assert capsys.readouterr().err == ""
    assert not (repository / "summary.md").exists()


@pytest.mark.parametrize("line", ["accept: [nothing]", "bounds: {states: many}", "scope: {workers: x}"])
def test_a_wrong_check_file_is_shown_on_its_line(
    line: str, repository: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """The place reaches the annotation from the reader, and from the code that uses a value later."""
    (repository / "k8s" / "clusterproof.yaml").write_text(f"manifests: [cart.yaml]\n{line}\n")

    assert main(["drill"]) == 2
    assert capsys.readouterr().err.splitlines()[1].startswith("::error file=k8s/clusterproof.yaml,line=2::")


def test_wrong_input_is_shown_on_its_line(repository: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """A mistake in a manifest is also shown as an annotation on its line."""
    path = repository / "k8s" / "cart.yaml"
    path.write_text(path.read_text().replace("replicas: 1", "replicas: -1"))

    assert main(["drill", "-f", "cart.yaml"]) == 2
    first, second = capsys.readouterr().err.splitlines()
    assert first.startswith("clusterproof: cart.yaml:5: spec.replicas: ")
    assert second == f"::error file=k8s/cart.yaml,line=5::{first.removeprefix('clusterproof: ')}"


def test_names_stay_text() -> None:
    """A name with special characters stays text in annotations and in Markdown."""
    strange = evolve(LOST, text="50%\n::error::x", cause="a,b:c", change="<img> | [x](y)")
    (line,) = annotation_lines(alerts([strange]), [])

    assert line == ("::error file=k8s/a%2Cb.yaml,line=7,title=a%2Cb%3Ac::50%25\\n::error::x. Fix: <img> | [x](y)")
    assert "<img>" not in summary(Report(command="drill", result=None, answers=[strange]))


def test_only_so_many_annotations_are_written() -> None:
    """The ten worst findings are written as annotations, because GitHub shows only ten, and a notice has the number of
    others.
    """
    found = alerts(evolve(LOST, line=number, seconds=number) for number in range(1, 13))
    lines = list(annotation_lines(found, []))

    assert len(lines) == 11
    assert "line=12," in lines[0]
    assert lines[-1] == "::notice::2 more findings are in the summary of this step"


def test_what_is_missing_is_told() -> None:
    """Checks without an answer are one warning, a refused object is an error, and the summary does not look clean."""
    unknown = Answer(name="rollout", about="Service/web", state="no answer", text="too many states")
    refused = Gap(kind="refused", text="no selector", file="db.yaml", line=3)
    report = Report(command="drill", result=None, answers=[unknown, unknown], gaps=[refused])

    assert list(annotation_lines([], report.missing)) == [
        "::error file=db.yaml,line=3,title=Refused::no selector",
        "::warning title=No answer::2 checks without an answer, such as rollout[Service/web]: too many states",
    ]
    heading, _, first, *_ = summary(report).splitlines()
    assert ("no answer" in heading, first) == (True, "- no selector")


@pytest.mark.slow
@pytest.mark.parametrize("more", [(), ("--json", "-"), ("--junit", "-"), ("--nodes", "##[error]")])
def test_users_text_is_no_command(repository: Path, capsys: pytest.CaptureFixture[str], more: tuple[str, ...]) -> None:
    """Users' text reaches the log in no form that the runner obeys, and JSON keeps its value."""
    (repository / "k8s" / "cart.yaml").rename("##[group]x.yaml")
    reason = "##[error]" + " ::add-mask::cart" * 20

    main(["drill", "-f", ".", "--event", "container-crash", "--accept", f"any<=1h because {reason}", *more])
    out, err = capsys.readouterr()

    assert "##\\u005b" in out + err
    assert "##[" not in out + err
    assert [line for line in (out + err).splitlines() if line.lstrip().startswith("::add-mask")] == []
    assert "--json" not in more or json.loads(out)["findings"][0]["accepted"] == f"accepted: {reason}"


@pytest.mark.usefixtures("repository")
def test_a_command_in_pieces_is_none_either(capsys: pytest.CaptureFixture[str]) -> None:
    """Text that is printed letter by letter, as a user's own system may do, stays text."""
    with guarded_log():
        for letter in "a::b\r  ::x::\nsome ##[y]":
            sys.stdout.write(letter)

    assert capsys.readouterr().out == "a::b\r  :\\u003ax::\nsome ##\\u005by]"


def test_a_summary_is_never_too_long() -> None:
    """A report that is too long for a GitHub summary (1 MiB) is replaced by a line that points to the log."""
    text = summary(Report(command="check", result=None, answers=[LOST], text="x" * MAX_BYTES))

    assert "the log has it" in text
    assert len(text) < 1000
