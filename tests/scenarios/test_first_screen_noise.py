"""The first screen of a check leaves out what is false for the user's objects, and what nobody can act on."""

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import RECREATE, disk, mounts, scaled_object, thing, with_metadata, workload

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]


def screen(words: str, *objects) -> str:
    """Return the screen of a check that must pass."""
    ran = run_on(f"check {words}", *objects)
    assert ran.code == 0
    return ran.screen


@pytest.mark.parametrize("fields", [{"kind": "StatefulSet"}, {"pod": mounts("data"), "strategy": RECREATE}])
def test_only_a_workload_that_may_have_pods_may_wait(fields):
    """A scaler may give it pods, although it has none."""
    words, others = "--event=worker-lost -v", (disk(), workload("other"))
    scaler = scaled_object(scaleTargetRef={"name": "web", "kind": fields.get("kind", "Deployment")}, maxReplicaCount=1)

    assert "may wait" not in screen(words, workload(replicas=0, **fields), *others)
    assert "may wait" in screen(words, workload(replicas=1, **fields), *others)
    assert "may wait" in screen(words, workload(replicas=0, **fields), scaler, *others)


@pytest.mark.parametrize(("account", "is_listed"), [("default", False), ("web", True)])
def test_each_namespace_has_its_default_service_account(account, is_listed):
    """Any other is in no manifest."""
    web = with_metadata(workload(pod={"serviceAccountName": account}), namespace="shop")

    assert (f"ServiceAccount/shop/{account}" in screen("--event=rollout -v", web)) == is_listed


@pytest.mark.parametrize("words", ["--event=rollout", ""])
def test_namespaces_do_not_displace_other_assumptions(words):
    """Only -v says that they exist from the beginning."""
    objects = [*(thing("Namespace", name) for name in "abc"), workload(pod={"serviceAccountName": "web"})]

    brief = screen(words, *objects)

    assert "from the beginning" not in brief
    assert "ServiceAccount/web" in brief
    assert "from the beginning" in screen(f"{words} -v", *objects)
