"""The patches of the fixes make the application that was tried."""

import json
import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest
from support.kubernetes.builder import as_text, budget, job, read
from support.kubernetes.fix_cases import HELPED, NOT_HELPED, web

from clusterproof.checker.k8s.cluster.facts.applications import applications
from clusterproof.checker.k8s.drill.fixes.patching import patched
from clusterproof.checker.k8s.drill.fixes.rules import FIX_RULES, RULES_BY_NAME
from clusterproof.checker.k8s.drill.plan.shape import shape_of
from clusterproof.models.kubernetes.setup.workloads import full_name


def test_every_kind_of_fix_is_tried() -> None:
    """Each kind has manifests that it helps and some that it does not; a few have scenarios of their own."""
    elsewhere = {"readiness-gate", "more-instances", "no-hook", "parallel-start", "pull-policy", "memory-request"}

    assert {*HELPED} == {*" ".join(NOT_HELPED).split()} == {each.name for each in FIX_RULES} - elsewhere


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("kustomize"), reason="needs kustomize on the PATH")
@pytest.mark.parametrize("name", HELPED)
def test_kustomize_makes_what_was_tried(name: str, tmp_path: Path) -> None:
    """The real kustomize turns the manifests and the patches of a fix into the application that was drilled."""
    *_, objects = HELPED[name]
    [application] = applications(read(*objects))
    workload = full_name(application.workloads[0])
    fix = RULES_BY_NAME[name].fix_for(application, workload)
    patches = [{"patch": json.dumps(each)} for each in fix.patches]
    (tmp_path / "web.yaml").write_text(as_text(*objects, *fix.resources))
    (tmp_path / "kustomization.yaml").write_text(json.dumps({"resources": ["web.yaml"], "patches": patches}))

    built = subprocess.check_output(["kustomize", "build", tmp_path], text=True)

    assert shape_of(*applications(read(built))) == shape_of(patched(application, workload, fix))


@pytest.mark.parametrize("budgets", [[], [budget(minAvailable=2)], [budget(maxUnavailable=1)]])
def test_a_budget_leaves_out_the_pods_of_jobs(budgets: list[Any]) -> None:
    """A budget with maxUnavailable that selects the finished pod of a Job would allow no eviction at all."""
    [application] = applications(read(web(), *budgets, job(app="web")))

    tried = patched(application, "Deployment/web", RULES_BY_NAME["budget"].fix_for(application, "Deployment/web"))

    [new] = tried.manifests.pod_disruption_budgets
    assert (new.min_available, new.max_unavailable) == (None, 1)
    assert [(each.key, each.operator) for each in new.selector.match_expressions] == [("job-name", "DoesNotExist")]
