"""Disruption budgets, and how evictions use them."""

import pytest

from clusterproof.models.kubernetes.decisions import disruption
from clusterproof.models.kubernetes.decisions.disruption import BudgetStatus, CoveredPod, NoScaleError, sync_pdb
from clusterproof.models.kubernetes.decisions.eviction import BudgetView, EvictionDecision, Handling, OnConflict, evict


def ready_pods(count: int, controller: str | None = "web") -> list[CoveredPod]:
    """Return ready pods of one controller."""
    return [CoveredPod(name=f"p{index}", ready=True, controller=controller) for index in range(count)]


def test_percentages_round_up_on_both_sides() -> None:
    """Percentages of maxUnavailable and minAvailable are rounded up: 30% of 7 is 3, and 28% of 11 is 4."""
    assert disruption.get_expected_pod_count(None, "30%", 5, 7) == (7, 4)
    assert disruption.get_expected_pod_count("28%", None, 5, 11) == (11, 4)


def test_an_integer_minimum_counts_the_pods_that_are_there() -> None:
    """With an integer minAvailable, the existing pods count, so it also covers pods without a controller."""
    assert BudgetStatus(disruptions_allowed=1, current_healthy=3, desired_healthy=2, expected_pods=3) == sync_pdb(
        2, None, ready_pods(3, controller=None), {}, {}
    )


def test_a_budget_without_limits_allows_nothing() -> None:
    """A budget without minAvailable and maxUnavailable allows no disruption."""
    assert sync_pdb(None, None, ready_pods(3), {"web": 3}, {}).disruptions_allowed == 0


def test_a_controller_without_scale_is_an_error() -> None:
    """If the number of replicas of a controller is unknown, a percentage is an error and no disruption is allowed."""
    with pytest.raises(NoScaleError, match="has no scale subresource"):
        sync_pdb("50%", None, ready_pods(1, controller="daemon"), {"web": 3}, {})


def test_each_controller_counts_once() -> None:
    """The replicas of a controller count once, even if several of its pods are covered."""
    pods = [*ready_pods(2), CoveredPod(name="x", ready=True, controller="api"), CoveredPod(name="y", ready=True)]

    assert disruption.get_expected_scale(pods, {"web": 3, "api": 2, "other": 9}) == 5


def test_granted_evictions_count_as_gone_for_two_minutes() -> None:
    """A pod with a granted eviction does not count as healthy for two minutes; if it still exists then, it counts
    again.
    """
    pods = ready_pods(3)

    assert sync_pdb(1, None, pods, {}, {"p0": 0.0}, now_seconds=119).current_healthy == 2
    assert sync_pdb(1, None, pods, {}, {"p0": 0.0}, now_seconds=121).current_healthy == 3
    assert sync_pdb(1, None, pods, {}, {"p0": 0.0}, now_seconds=121).disrupted_pods == {}


@pytest.mark.parametrize(
    ("phase", "deleting", "on_conflict"),
    [
        ("Pending", False, OnConflict.RETRY),
        ("Failed", False, OnConflict.IMPOSSIBLE),
        ("Running", True, OnConflict.IMPOSSIBLE),
    ],
)
def test_pods_that_disrupt_nothing_are_deleted_directly(phase: str, deleting: bool, on_conflict: OnConflict) -> None:
    """Pending, finished and terminating pods can be evicted without a budget check, even with several budgets."""
    expected = EvictionDecision(outcome=Handling.DELETE, on_conflict=on_conflict)

    assert expected == evict(phase, True, deleting, [BudgetView(), BudgetView()])


def test_without_a_budget_every_pod_may_be_evicted_and_with_two_none() -> None:
    """Without a budget every pod can be evicted, and several budgets for one pod are an internal error."""
    assert Handling.DELETE is evict("Running", True, False, []).outcome
    assert evict("Running", True, False, [BudgetView(), BudgetView()]).code == 500


def test_a_healthy_pod_is_charged() -> None:
    """The eviction of a ready pod uses one disruption, or is refused with 429 if there is none."""
    assert Handling.DECREMENT_AND_DELETE is evict("Running", True, False, [BudgetView(disruptions_allowed=1)]).outcome
    assert evict("Running", True, False, [BudgetView()]).code == 429


def test_an_unhealthy_pod_goes_free_when_the_budget_is_met_or_does_not_care() -> None:
    """An unhealthy pod can be evicted for free if enough others are healthy, or always with the policy AlwaysAllow."""
    met = BudgetView(current_healthy=2, desired_healthy=2)
    missed = BudgetView(current_healthy=1, desired_healthy=2)
    always = BudgetView(current_healthy=1, desired_healthy=2, unhealthy_pod_eviction_policy="AlwaysAllow")

    assert OnConflict.TOO_MANY_REQUESTS is evict("Running", False, False, [met]).on_conflict
    assert evict("Running", False, False, [missed]).code == 429
    assert Handling.DELETE is evict("Running", False, False, [always]).outcome
    assert evict("Running", True, False, [always]).code == 429


def test_a_budget_that_is_behind_or_overdrawn_refuses() -> None:
    """An eviction is refused while the status is old, has a negative number, or lists too many disrupted pods."""
    assert evict("Running", True, False, [BudgetView(disruptions_allowed=1, observed=False)]).retry_after_seconds == 10
    assert evict("Running", True, False, [BudgetView(disruptions_allowed=-1)]).code == 403
    assert evict("Running", True, False, [BudgetView(disruptions_allowed=1, disrupted_pods=2001)]).code == 403
