"""The trace of a check that could not read everything becomes a test, which never passes for what it cannot read."""

import runpy
from contextlib import chdir
from pathlib import Path

import pytest
from support.harness.commands import run_command
from support.harness.effort import all_if_full
from unit.checker.repository.repositories import budget, flux, workload, write

from clusterproof.checker.request.errors import UsageError
from clusterproof.testing import PropertyFailed

pytestmark = pytest.mark.slow


def pinned(files):
    """Return the test for the blocked drain in a repository with some further files."""
    write({"k8s/web.yaml": workload("web", 2), "k8s/budget.yaml": budget(2), "clusterproof.yaml": "sources: [k8s]"})
    write(files)
    assert run_command("check", "--event", "upgrade", "--cores=1", "--try-fixes=off", "--out", "traces").code == 1
    trace = str(min(Path("traces").glob("drain-is-not-blocked*.json")))
    assert run_command("replay", trace).code == run_command("pin", trace, "tests").code == 0
    (file,) = Path("tests").resolve().glob("*.py")
    return next(each for name, each in runpy.run_path(str(file)).items() if name.startswith("test_"))


UNREADABLE = {
    "object": {"k8s/old.yaml": workload("old", "many")},
    "namesake": {"k8s/old.yaml": budget(2, "v1beta1")},
    "file": {"k8s/old.yaml": "apiVersion: v1\nkind: ["},
    "template": {"k8s/old.yaml": workload("{{ name }}")},
    "kustomization": {"clusterproof.yaml": "sources: [k8s, base]", "base/kustomization.yaml": "resources: [gone.yaml]"},
    "remote chart": {"clusterproof.yaml": "sources: [k8s, {chart: db, repository: 'http://127.0.0.1:1'}]"},
    "command": {"clusterproof.yaml": "sources: [k8s, {command: 'false'}]"},
}


@pytest.mark.parametrize("name", all_if_full(UNREADABLE, always=["object"]))
def test_it_fails_for_the_flaw_and_passes_once_mended(name):
    """It runs from any folder, and a budget that can no longer be read is no fix."""
    test = pinned(UNREADABLE[name])

    with pytest.raises(PropertyFailed, match=r"forbids\s+the\s+eviction"):
        test()
    write({"k8s/budget.yaml": budget(2, "v1beta1")})
    with pytest.raises(UsageError, match=r"budget\.yaml"):
        test()
    write({"k8s/budget.yaml": budget(1)})
    with chdir("k8s"):
        test()


def test_a_known_error_excuses_no_namesake():
    """After the unread copy is gone, the same mistake in the real budget is still no fix."""
    test = pinned({"k8s/old.yaml": budget(2, "v1beta1")})
    Path("k8s/old.yaml").unlink()

    with pytest.raises(PropertyFailed, match=r"forbids\s+the\s+eviction"):
        test()
    write({"k8s/budget.yaml": budget(2, "v1beta1")})
    with pytest.raises(UsageError, match=r"budget\.yaml"):
        test()


def test_a_unit_that_stops_rendering_is_no_fix():
    """Without its budget, which Flux deploys by itself, the drain would pass."""
    units = {"apps/kustomization.yaml": "resources: [budget.yaml]", "apps/budget.yaml": budget(2)}
    test = pinned(units | {"k8s/budget.yaml": flux("budgets", "apps")})

    write({"apps/kustomization.yaml": "resources: [budget.yaml, gone.yaml]"})
    with pytest.raises(UsageError, match="Kustomization budgets"):
        test()
    write(units | {"apps/budget.yaml": budget(1)})
    test()
