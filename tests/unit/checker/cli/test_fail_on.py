"""`drill --fail-on breakage` fails only for what needs no fault."""

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from support.kubernetes.builder import as_text, service
from support.kubernetes.changes import workload

pytestmark = pytest.mark.slow

QUICK = ("--placements", "0", "--cores", "1", "--workers", "2")
BREAKAGE = ("--fail-on", "breakage")
FILES = {
    "two.yaml": [workload(), service()],
    "one.yaml": [workload(replicas=1), service()],
    "dead.yaml": [workload(replicas=1), service("web", {"app": "web", "tier": "a"})],
    "misspelt.yaml": [workload(pod={"nodeSelektor": {"a": "b"}}), service()],
}


@pytest.fixture
def drill(here: Path, command: Callable[..., Any]) -> Callable[..., Any]:
    """Return a function that drills in a folder with the files."""
    for name, objects in FILES.items():
        (here / name).write_text(as_text(*objects))
    (here / "check.yaml").write_text("manifests: one.yaml\ndrill: {fail_on: breakage}\n")
    return lambda *words: command("drill", *QUICK, *words)


@pytest.mark.parametrize(
    ("words", "code"),
    [
        ("-f one.yaml --fail-on breakage --event worker-lost", 1),
        ("-f one.yaml --fail-on breakage --node worker-1 --placements 5", 1),
        ("-f dead.yaml --fail-on breakage", 1),
        ("-f dead.yaml --from one.yaml --fail-on breakage", 1),
        ("-f misspelt.yaml --from two.yaml --fail-on breakage", 1),
        ("-f one.yaml --from two.yaml --fail-on breakage", 0),
        ("-f one.yaml --from two.yaml --fail-on breakage --event container-crash", 1),
        ("check.yaml", 0),
        ("check.yaml --fail-on outages", 1),
    ],
)
def test_what_fails(drill: Callable[..., Any], words: str, code: int) -> None:
    """Breakage fails, and so does a fault that the user asks about; the option overrides the check file."""
    assert drill(*words.split()).code == code


def test_a_weakness_is_no_error_in_any_file(
    drill: Callable[..., Any], here: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Every report has the outage, and none marks it as a failure."""
    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    files = ("--json", "a.json", "--junit", "a.xml", "--sarif", "a.sarif", "--comment", "a.md")
    ran = drill("-f", "one.yaml", *BREAKAGE, *files)
    data, sarif = (json.loads((here / name).read_text()) for name in ("a.json", "a.sarif"))

    assert (ran.code, "(--fail-on breakage)" in ran.out) == (0, True)
    assert ("::warning" in ran.err, "::error" in ran.err) == (True, False)
    assert {each["weakness"] for each in data["findings"]} == {True}
    assert {each["level"] for each in sarif["runs"][0]["results"]} == {"warning"}
    assert 'failures="0"' in (here / "a.xml").read_text()
    assert "**warning" in (here / "a.md").read_text()


def test_another_word_is_refused(drill: Callable[..., Any], here: Path) -> None:
    """The error names the line and the two words."""
    (here / "check.yaml").write_text("manifests: one.yaml\ndrill: {fail_on: never}\n")
    ran = drill("check.yaml")

    assert (ran.code, "check.yaml:2" in ran.err, "outages or breakage" in ran.err) == (2, True, True)
