"""Each recipe of the manual, taken from its file, fails for README's flawed manifest and passes for its fix."""

import re
import shlex
import sys
from collections.abc import Callable
from pathlib import Path

import pytest
import yaml
from support.harness.checkout import Checkout
from support.harness.effort import all_if_full
from support.harness.runner import shell, stub
from support.kubernetes.builder import app

pytestmark = pytest.mark.slow

FIX = "maxSurge: 1\n      maxUnavailable: 0", "maxSurge: 0\n      maxUnavailable: 1"
HISTORY = """
    cd repository; git init -q; git remote add origin .; git add .
    git -c user.name=a -c user.email=a@example.com commit -qm start
"""
Recipe = Callable[[str], str]
"""Makes a shell script of the text of a file."""


def python_test(name: str) -> Recipe:
    """Return the recipe that runs one test of a file."""
    pytest_ = shlex.join([sys.executable, "-m", "pytest", f"test_it.py::{name}"])
    return lambda text: f"printf %s {shlex.quote(text)} > test_it.py; {pytest_}"


def github_job(name: str, further: str = "") -> Recipe:
    """Return the recipe that runs the last command of a job. further: options that keep it short."""

    def script(text: str) -> str:
        *_, step = (each for each in yaml.safe_load(text)["jobs"][name]["steps"] if "OWNER" in each.get("uses", ""))
        return f"clusterproof {step['with']['args']} {further}"

    return script


def gitlab_job(text: str) -> str:
    """Return the script without its installation."""
    _, *lines = yaml.safe_load(text)["clusterproof"]["script"]
    return "\n".join(["CI_MERGE_REQUEST_DIFF_BASE_SHA=$(git rev-parse HEAD)", *lines])


def command(pattern: str) -> Recipe:
    """Return the recipe that runs the first arguments that match, which may be a list in YAML."""
    return lambda text: "clusterproof " + re.findall(pattern, text)[0].replace(",", "").replace("/manifests", "k8s")


RECIPES = {
    "proof in pytest": ("examples/application/test_manifests.py", python_test("test_recovery")),
    "random search in pytest": ("examples/application/test_manifests.py", python_test("test_several_events")),
    "pull request": ("guides/check-pull-requests.md", command(r"clusterproof (prove --from HEAD.*)")),
    "nightly check": ("ci/nightly.yml", github_job("check")),
    "random search on GitHub": ("ci/nightly.yml", github_job("explore", "--examples 5")),
    "GitLab": ("ci/gitlab-comment.yml", gitlab_job),
    "pre-commit": ("../.pre-commit-hooks.yaml", command(r"args: \[(prove, .*)\]")),
    "container": ("guides/check-pull-requests.md", command(r"docker run .* clusterproof (.*)")),
    "KubeRay": ("kuberay.yaml", command(r"command: \[clusterproof, (.*), --ray")),
}


@pytest.mark.parametrize("name", all_if_full(RECIPES, always=("proof in pytest", "pull request")))
def test_a_recipe_tells_the_flaw_from_its_fix(checkout: Checkout, tmp_path: Path, name: str) -> None:
    """The DaemonSet is new, so applying it works, and only an event shows that it can never be updated."""
    file, recipe = RECIPES[name]
    script = "cd repository\n" + recipe((checkout.root / "docs" / file).read_text())
    flawed = (checkout.root / "docs/examples/rollout/edge.yaml").read_text()
    manifests = tmp_path / "repository" / "k8s"
    manifests.mkdir(parents=True)
    (manifests / "all.yaml").write_text(app())
    (manifests.parent / "clusterproof.yaml").write_text("sources: [k8s]")
    (manifests.parent / "specs").mkdir()
    (manifests.parent / "specs/lock.py").write_text("from clusterproof.models.philosophers import system")
    stub(tmp_path, "bin/curl", "")
    shell(HISTORY, tmp_path).check_returncode()

    for text, code in ((flawed, 1), (flawed.replace(*FIX), 0)):
        (manifests / "all.yaml").write_text(text)
        done = shell(script, tmp_path, TMPDIR=str(tmp_path))
        assert (done.returncode, "REFUTED" in done.stdout) == (code, bool(code)), done.stdout + done.stderr
