"""Controllers that evict get the same verdicts with all reductions and from the unreduced reference engine."""

from typing import Any

import pytest
from support.harness.effort import only_if_full, only_if_thorough
from support.kubernetes.builder import bare_pod, budget, workload

from clusterproof import Bounds, Claims, always, claim, eventually_always, label, process, require, weak
from clusterproof.models.kubernetes.components import apiserver
from clusterproof.testing import Cluster, PodId, PropertyFailed, check, delete_pod, evict_pod, system_from

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::clusterproof.testing.SpecWarning")]

QUIET = {"crash-container": 0, "stop-control-plane": 0}
SURROUNDINGS: dict[str, dict[str, Any]] = {
    "quiet": {"faults": QUIET},
    "outage": {"faults": QUIET | {"stop-control-plane": 1}},
    "crash": {"faults": QUIET | {"crash-container": 1}},
    "drain": {"faults": QUIET, "actions": [{"drain": "kind-worker"}]},
    "event of an outage": {"events": "control-plane-away"},
    "event of a crash": {"events": "container-crash"},
    "event of a drain": {"events": "upgrade"},
}
PAIR = bare_pod("a", app="web"), bare_pod("b", app="web")
"""Nothing replaces these pods, which keeps the searches small."""


def staying(c: Cluster) -> list[PodId]:
    return [p for p in c.pods if not c.pods[p].deleting]


@always
def one_stays(c: Cluster) -> Claims:
    """Not all pods are removed."""
    yield claim(bool(staying(c)), "a pod stays")


@eventually_always
def none_stays(c: Cluster) -> Claims:
    """All pods are removed."""
    yield claim(not staying(c), "no pod stays")


def for_each_pod(remove: Any) -> Any:
    """Return a process that treats each of the first pods once."""

    @process(fair=weak)
    async def remover(c: Cluster) -> None:
        await label("list")
        listed: tuple[PodId, ...] = tuple(c.pods)
        while listed:
            await label("remove")
            remove(c, listed[0])
            listed = listed[1:]

    return remover


def cluster(remove: Any, prop: Any, *manifests: Any) -> dict[str, Any]:
    return {"manifests": manifests, "components": [for_each_pod(remove)], "properties": [prop]}


def evict_or_delete(c: Cluster, p: PodId) -> None:
    if not evict_pod(c, p):
        delete_pod(c, p)


def forcing(is_mended: bool) -> dict[str, Any]:
    """The flawed controller deletes a pod whose eviction is refused."""
    return cluster(evict_pod if is_mended else evict_or_delete, one_stays, *PAIR, budget(minAvailable=1))


def shared_budget(is_mended: bool) -> dict[str, Any]:
    """The flawed budget over two Deployments lets both pods go at once."""
    both = (workload(name, labels={"tier": "front"}) for name in ("shop", "web"))
    return cluster(evict_pod, one_stays, *both, budget(selector={"tier": "front"}, minAvailable=int(is_mended)))


def two_budgets(is_mended: bool) -> dict[str, Any]:
    """Each budget allows the eviction, but the API server refuses it if both select the pod."""
    budgets = budget(minAvailable=0), budget("other", {"app": "db" if is_mended else "web"}, minAvailable=0)
    return cluster(lambda c, p: require(evict_pod(c, p)), none_stays, PAIR[0], *budgets)


def unready_pod(is_mended: bool) -> dict[str, Any]:
    """The budget lacks a healthy pod, so only the policy AlwaysAllow lets its pod go after a crash."""
    policy = "IfHealthyBudget" if is_mended else "AlwaysAllow"
    lacking = budget(minAvailable=2, unhealthyPodEvictionPolicy=policy)
    return cluster(lambda c, p: require(evict_pod(c, p)), one_stays, PAIR[0], lacking)


def counting(is_mended: bool) -> dict[str, Any]:
    """The flawed controller counts the pods itself. The budget learns of its deletion too late to refuse a drain."""

    def delete_if_spare(c: Cluster, p: PodId) -> None:
        if len(staying(c)) > 1:
            delete_pod(c, p)

    return cluster(evict_pod if is_mended else delete_if_spare, one_stays, *PAIR, budget(minAvailable=1))


def is_proved(asked: dict[str, Any], out: Any, *, reductions: bool = True, **options: Any) -> bool:
    """Return whether a check proves everything. Otherwise it must have written a counterexample."""
    system = system_from(**asked, reductions=reductions)
    try:
        check(system, out=out, reductions=reductions, bounds=Bounds(states=50_000), **options)
    except PropertyFailed:
        if not any(out.glob("*.json")):
            raise
        return False
    return True


def verdicts(asked: dict[str, Any], out: Any) -> list[bool]:
    return [
        is_proved(asked, out / "usual"),
        is_proved(asked, out / "merged", engine="learned", symmetry=True),
        is_proved(asked, out / "plain", engine="reference", reductions=False),
    ]


@pytest.mark.parametrize("is_mended", [False, True])
@pytest.mark.parametrize(
    ("controller", "surroundings"),
    [
        (forcing, "outage"),
        *only_if_full((two_budgets, "event of an outage")),
        (unready_pod, "crash"),
        *only_if_full((counting, "drain")),
        (counting, "event of a drain"),
        *only_if_thorough(
            (forcing, "quiet"),
            (forcing, "drain"),
            (forcing, "event of an outage"),
            (two_budgets, "quiet"),
            (two_budgets, "outage"),
            (unready_pod, "event of a crash"),
            (shared_budget, "quiet"),
        ),
    ],
)
def test_reductions_hide_no_flaw(controller, surroundings, is_mended, tmp_path):
    """The reduced searches and the unreduced reference engine refute the flaw, and prove its fix."""
    assert verdicts(controller(is_mended) | SURROUNDINGS[surroundings], tmp_path) == [is_mended] * 3


def test_a_deletion_that_is_left_to_the_drain_is_noticed(tmp_path, monkeypatch):
    """With this planted mistake, the flawed controller is proved, so the comparison above fails."""
    delete = apiserver.delete_pod

    def leave_to_the_drain(c: Cluster, p: PodId, *, asks_webhooks: bool = True) -> None:
        if asks_webhooks:
            delete(c, p)
        else:
            c.pods[p].evicting = True

    monkeypatch.setattr(apiserver, "delete_pod", leave_to_the_drain)

    assert is_proved(forcing(is_mended=False) | SURROUNDINGS["outage"], tmp_path)
