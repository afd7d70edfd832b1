"""Files for continuous integration: the workflows of docs/ci, the action, and the pre-commit hook."""

from __future__ import annotations

import os
import re
import shlex
import subprocess
import sys
from pathlib import Path
from typing import Any

import check_jsonschema
import pytest
import yaml
from click.testing import CliRunner
from support.harness.checkout import Checkout

from clusterproof.checker.cli.arguments import parse
from clusterproof.models.kubernetes.manifests import load_manifests

# check-jsonschema contains these schemas, so no network is needed.
SCHEMAS = {
    "docs/ci/clusterproof.yml": "vendor.github-workflows",
    "docs/ci/code-scanning.yml": "vendor.github-workflows",
    "docs/ci/new-findings.yml": "vendor.github-workflows",
    "docs/ci/nightly.yml": "vendor.github-workflows",
    "docs/ci/parts.yml": "vendor.github-workflows",
    "docs/ci/gitlab.yml": "vendor.gitlab-ci",
    "docs/ci/gitlab-comment.yml": "vendor.gitlab-ci",
    "docs/ci/gitlab-parts.yml": "vendor.gitlab-ci",
    "action.yml": "vendor.github-actions",
}
WORKFLOWS = [name for name, schema in SCHEMAS.items() if schema == "vendor.github-workflows"]
USED = {"actions/checkout", "actions/cache/restore", "actions/cache/save", "actions/upload-artifact"}


def complaints(path: Path, schema: str) -> str:
    """Return the errors that a schema finds in a file; empty if the file is valid."""
    done = CliRunner().invoke(check_jsonschema.main, ["--builtin-schema", schema, str(path)], catch_exceptions=False)
    return "" if done.exit_code == 0 else done.output


def steps(path: Path) -> list[dict[str, Any]]:
    """Return the steps of all jobs in a workflow."""
    return [step for job in yaml.safe_load(path.read_text())["jobs"].values() for step in job["steps"]]


@pytest.mark.parametrize("name", SCHEMAS)
def test_it_is_valid(checkout: Checkout, name: str) -> None:
    """The schemas of GitHub and GitLab accept the file."""
    assert complaints(checkout.root / name, SCHEMAS[name]) == ""


@pytest.mark.parametrize(("right", "wrong"), [("runs-on:", "run-on:"), ("contents: read", "contents: some")])
def test_a_mistake_is_seen(checkout: Checkout, tmp_path: Path, right: str, wrong: str) -> None:
    """The schema rejects a workflow with a mistake."""
    path = tmp_path / "clusterproof.yml"
    path.write_text((checkout.root / WORKFLOWS[0]).read_text().replace(right, wrong))

    assert complaints(path, SCHEMAS[WORKFLOWS[0]]) != ""


def test_the_page_has_them_all(checkout: Checkout) -> None:
    """docs/ci.md links to each file, or shows it in full."""
    page = (checkout.root / "docs" / "ci.md").read_text()
    files = sorted((checkout.root / "docs" / "ci").iterdir())
    unlinked = [path for path in files if f"](ci/{path.name})" not in page]

    assert [path.name for path in unlinked if f"```yaml file={path.name}\n{path.read_text()}```\n" not in page] == []


def test_commands_exist(checkout: Checkout) -> None:
    """The command line accepts every command in the workflows."""
    given = [step.get("with", {}) for name in WORKFLOWS for step in steps(checkout.root / name)]
    found = [each["args"].replace("${{ matrix.part }}", "1/4") for each in given if "args" in each]

    assert [parse(shlex.split(words)).command for words in found] == ["drill", "drill", "explore", "check", "check"]


def test_the_options_for_the_action_exist(checkout: Checkout) -> None:
    """The command line accepts the options that docs/ci.md proposes for `args`."""
    line = re.search(r"^Add `--.*", (checkout.root / "docs" / "ci.md").read_text(), re.MULTILINE)[0]
    options = parse(shlex.split(f"drill -f . {' '.join(re.findall('`(--[^`]+)`', line))}"))

    assert (options.environment, options.values, options.fetch, options.strict) == (
        "staging",
        ["values-prod.yaml"],
        True,
        True,
    )


def test_several_machines_check_every_part(checkout: Checkout, tmp_path: Path) -> None:
    """The jobs of GitHub, GitLab and Kubernetes check all parts, and each job another one."""
    folder = checkout.root / "docs" / "ci"
    github = yaml.safe_load((folder / "parts.yml").read_text())["jobs"]["check"]["strategy"]["matrix"]["part"]
    gitlab = yaml.safe_load((folder / "gitlab-parts.yml").read_text())["clusterproof"]
    (job,) = load_manifests([folder / "kubernetes-job.yaml"]).jobs
    container = yaml.safe_load((folder / "kubernetes-job.yaml").read_text())["spec"]["template"]["spec"]["containers"][
        0
    ]
    counted_from_1 = [{"CI_NODE_INDEX": f"{n}", "CI_NODE_TOTAL": f"{gitlab['parallel']}"} for n in range(1, 5)]
    counted_from_0 = [{"JOB_COMPLETION_INDEX": f"{n}"} for n in range(job.completions)]

    assert github == ["1/4", "2/4", "3/4", "4/4"]
    assert [part_in(gitlab["script"][-1], each, tmp_path) for each in counted_from_1] == github
    assert [part_in(container["args"][0], each, tmp_path) for each in counted_from_0] == github


def part_in(command: str, variables: dict[str, str], folder: Path) -> str:
    """Return the part that a shell asks for with these variables; `clusterproof` only prints its arguments."""
    (folder / "clusterproof").write_text('#!/bin/sh\nprintf "%s\\n" "$@"\n')
    (folder / "clusterproof").chmod(0o755)
    environment = {"PATH": f"{folder}:{os.environ['PATH']}", **variables}
    done = subprocess.run(["sh", "-c", command], env=environment, capture_output=True, text=True, check=True)
    return str(parse(done.stdout.splitlines()).part)


def test_little_else_is_used(checkout: Checkout) -> None:
    """The workflows use only this repository's action and GitHub's own actions, each with its major version."""
    used = {step["uses"] for name in WORKFLOWS for step in steps(checkout.root / name) if "uses" in step}
    foreign = {each.partition("@")[0] for each in used} - USED

    assert foreign == {"OWNER/clusterproof", "github/codeql-action/upload-sarif"}


@pytest.mark.parametrize(
    ("args", "says"),
    [
        ('drill --accept "no such event<=1s" --accept a;ls', "there is no event or property 'no such event'"),
        ('drill --accept "', "::error::args: No closing quotation"),
        ("auto", "it failed: consent was given"),
    ],
)
def test_the_action_runs_what_it_is_given(checkout: Checkout, tmp_path: Path, args: str, says: str) -> None:
    """The action splits `args` as a shell does, imports nothing from the repository, and keeps the exit code."""
    action = yaml.safe_load((checkout.root / "action.yml").read_text())
    programs = tmp_path / "clusterproof" / "bin"
    programs.mkdir(parents=True)
    (programs / "python").write_text(f'#!/bin/sh\nexec "{sys.executable}" "$@"\n')
    (programs / "python").chmod(0o755)
    for name in ("attrs", "shlex", "yaml"):
        (tmp_path / f"{name}.py").write_text("raise SystemExit(9)")
    environment = {**os.environ, "RUNNER_TEMP": str(tmp_path), "ARGS": args, "RUN_COMMANDS": "true"}
    if args == "auto":
        (tmp_path / "clusterproof.yaml").write_text("sources: [{command: echo consent was given >&2; false}]")
    words = ["bash", "-e", "-c", action["runs"]["steps"][-1]["run"]]
    done = subprocess.run(words, env=environment, cwd=tmp_path, capture_output=True, text=True, check=False, timeout=60)

    assert (done.returncode, done.stdout) == (2, "")
    assert says in done.stderr


@pytest.mark.slow
def test_the_action_compares_a_shallow_checkout(checkout: Checkout, tmp_path: Path) -> None:
    """The action fetches the base branch, compares with the common ancestor, and writes the comment as the summary."""
    *_, fetch, run = yaml.safe_load((checkout.root / "action.yml").read_text())["runs"]["steps"]
    (tmp_path / "clusterproof" / "bin").mkdir(parents=True)
    (tmp_path / "clusterproof" / "bin" / "python").write_text(f'#!/bin/sh\nexec "{sys.executable}" "$@"\n')
    (tmp_path / "clusterproof" / "bin" / "python").chmod(0o755)
    script = f"""
        commit() {{ git add -A; git -c user.name=a -c user.email=a@example.com commit -qm a; }}
        add() {{ echo "{{apiVersion: v1, kind: ConfigMap, metadata: {{name: $1}}}}" > "$1.yaml"; commit; }}
        git init -qb main origin; cd origin; add first
        git checkout -qb topic; add mine; git checkout -q main; add later
        git clone -q --depth 1 -b topic "file://$PWD" ../work; cd ../work
        {fetch["run"]}
        export BASE="$(sed -n s/revision=//p "$GITHUB_OUTPUT")" COMMENT="$(sed -n s/comment=//p "$GITHUB_OUTPUT")"
        {run["run"]}"""
    files = {name: str(tmp_path / name) for name in ("GITHUB_OUTPUT", "GITHUB_STEP_SUMMARY")}
    given = {"RUNNER_TEMP": str(tmp_path), "ARGS": "auto", "GITHUB_BASE_REF": "main", "GITHUB_ACTIONS": "true"}
    subprocess.run(["bash", "-e", "-c", script], env={**os.environ, **files, **given}, cwd=tmp_path, check=True)
    comment = (tmp_path / "clusterproof-comment.md").read_text()

    assert comment == "**No new finding.** Objects since origin/main: 1 added, applied by kubectl.\n"
    assert (tmp_path / "GITHUB_STEP_SUMMARY").read_text() == comment + "\n"


def test_the_hook_runs_a_command_that_exists(checkout: Checkout) -> None:
    """The pre-commit hook runs a command that exists."""
    (hook,) = yaml.safe_load((checkout.root / ".pre-commit-hooks.yaml").read_text())

    assert parse([*shlex.split(hook["entry"])[1:], *hook["args"]]).command == "drill"
