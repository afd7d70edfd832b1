"""A real API server accepts the steps of a fix in their order, from each tool, and refuses the fix without them."""

import json
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from observed.control_plane import ControlPlane
from support.kubernetes.builder import apart, read, spread, workload

from clusterproof.checker.k8s.cluster.facts.targets import CheckedTargets
from clusterproof.checker.repository.fixes.edits import edits_json
from clusterproof.models.kubernetes.explain.catalogue.rollouts import stop_first
from clusterproof.models.kubernetes.explain.catalogue.spread import over_workers, share_workers
from clusterproof.models.kubernetes.explain.catalogue.starts import start_in_parallel
from clusterproof.models.kubernetes.explain.catalogue.waits import release_lock_first
from clusterproof.models.kubernetes.manifests.patches import merged

pytestmark = pytest.mark.slow

Apply = Callable[[Any], bool]


@pytest.fixture(params=["client-side", "server-side", "helm"])
def tool(request: pytest.FixtureRequest) -> str:
    """Return a way to apply manifests."""
    if request.param == "helm":
        version = shutil.which("helm") and subprocess.check_output(["helm", "version", "--short"], text=True)
        if not version or version.startswith("v3"):
            pytest.skip("needs Helm 4")
    return request.param


@pytest.fixture
def apply(api_server: ControlPlane, tool: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Apply:
    """Return a function that applies an object, and says whether it is accepted."""
    for name in ("CACHE", "CONFIG", "DATA"):
        monkeypatch.setenv(f"HELM_{name}_HOME", str(tmp_path / "helm"))
    (tmp_path / "chart/templates").mkdir(parents=True)
    (tmp_path / "chart/Chart.yaml").write_text("apiVersion: v2\nname: chart\nversion: 1.0.0\n")

    def run(manifest: Any) -> bool:
        if tool != "helm":
            flag = f"--server-side={tool == 'server-side'}"
            return not api_server.kubectl("apply", flag, "-f", "-", text=json.dumps(manifest), check=False).returncode
        (tmp_path / "chart/templates/all.yaml").write_text(json.dumps(manifest))
        words = ["upgrade", "--install", manifest["metadata"]["name"], "chart", f"--kubeconfig={api_server.kubeconfig}"]
        return not subprocess.run(["helm", *words], cwd=tmp_path, capture_output=True, check=False).returncode

    return run


def fix_for(make: Any, manifest: Any) -> Any:
    """Return a fix of the catalogue for a workload."""
    return make(CheckedTargets([read(manifest)], ())(f"{manifest['kind']}/{manifest['metadata']['name']}"))


@pytest.mark.parametrize(
    ("make", "kind", "words", "first"),
    [
        (
            stop_first,
            "Deployment",
            (
                "set maxSurge to 0 and maxUnavailable to 1, apply that, "
                "and then use the strategy Recreate without rollingUpdate"
            ),
            {"strategy": {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}},
        ),
        (
            release_lock_first,
            "StatefulSet",
            "set rollingUpdate.partition to 0, apply that, and then use the strategy OnDelete",
            {"updateStrategy": {"rollingUpdate": {"partition": 0}}},
        ),
    ],
)
def test_a_strategy_takes_two_steps(apply: Apply, tool: str, make: Any, kind: str, words: str, first: Any) -> None:
    """After the first step, the fix is accepted, and has no steps any more."""
    old = workload(f"steps-{kind.lower()}-{tool}", kind=kind, replicas=1)
    between, fix = merged(old, {"spec": first}), fix_for(make, old)
    new = merged(between, fix.patches[0])

    assert (words in fix.what_to_do, fix.first_patch["spec"]) == (True, first)
    assert apply(old)
    assert tool == "client-side" or not apply(new)
    assert [apply(between), apply(new)] == [True, True]
    assert not fix_for(make, between).steps


def test_an_immutable_field_takes_a_new_object(apply: Apply, tool: str, api_server: ControlPlane) -> None:
    """The StatefulSet is deleted without its pods, and the next release creates it again."""
    name = f"steps-anew-{tool}"
    old = workload(name, kind="StatefulSet", replicas=3)
    fix = fix_for(start_in_parallel, old)
    new = merged(old, fix.patches[0])

    assert "kubectl delete --cascade=orphan, which keeps its pods, and then apply the change" in fix.what_to_do
    assert [apply(old), apply(new)] == [True, False]
    api_server.kubectl("delete", "statefulset", name, "--cascade=orphan", "--wait=false")
    # No garbage collector runs here, which would release the pods and then remove its finalizer.
    api_server.kubectl("patch", "statefulset", name, "--type=merge", "-p", '{"metadata": {"finalizers": null}}')
    assert apply(new)
    assert api_server.kubectl("get", "sts", name, "-o=jsonpath={.spec.podManagementPolicy}").stdout == "Parallel"


@pytest.mark.parametrize(
    ("name", "make", "fields"),
    [
        ("recreate", stop_first, {"replicas": 1}),
        ("share", share_workers, {"replicas": 2, "pod": apart("edit-share")}),
        ("soft", over_workers, {"replicas": 2, "pod": spread("edit-soft", whenUnsatisfiable="ScheduleAnyway")}),
    ],
)
def test_an_edit_gives_what_was_tried(api_server: ControlPlane, name: str, make: Any, fields: Any) -> None:
    """The patch of the JSON turns the stored object into the one that the fixed manifest creates."""
    old = workload(f"edit-{name}", **fields)
    fix = fix_for(make, old)
    (edit,) = edits_json([fix], read(old).written, ())
    new = json.dumps(merged(old, fix.patches[0]))
    tried = api_server.kubectl("create", "--dry-run=server", "-o=json", "-f", "-", text=new)

    api_server.kubectl("create", "-f", "-", text=json.dumps(old))
    words = edit["kind"], edit["name"], "--type", edit["type"], "-p", json.dumps(edit["patch"])
    stored = api_server.kubectl("patch", *words, "-o=json")

    assert json.loads(stored.stdout)["spec"] == json.loads(tried.stdout)["spec"]
