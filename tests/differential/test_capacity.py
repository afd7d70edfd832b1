"""The answer about the capacity of a dump agrees with simulations of the whole cluster."""

import pytest
from differential.capacity_comparison import (
    FALSE_FIT,
    FALSE_SUM,
    NOT_STRANDED,
    PREEMPTION,
    STRANDED,
    SUM,
    UNANSWERED,
    Comparison,
)
from hypothesis import Phase, given, note, seed
from hypothesis import strategies as st
from support.harness.effort import fixed, for_drawn, only_if_full
from support.kubernetes.builder import as_text
from support.strategies.clusters.drawing import busy_dump
from support.strategies.clusters.running import Running

from clusterproof.checker.k8s.recovery.capacity import losses, moving
from clusterproof.checker.results.capacity import Fit

pytestmark = pytest.mark.slow

DUMPS = 40
UNSHRUNK = {"phases": [Phase.generate], "report_multiple_bugs": False}  # a smaller seed gives no smaller dump
ORDERS = st.randoms(use_true_random=True).map(lambda chance: chance.sample(range(1, 1000), 4))


def agreement(comparison, only=""):
    """Return a function that fails for a dump with a mistake. only: a part of its text."""

    def agrees(cluster, orders):
        note(f"# --event {cluster.event}\n{as_text(*Running.of(cluster).dump())}")
        mistake = next((each for each in comparison.mistakes(cluster, orders) if only in each), "")
        assert not mistake, mistake

    return agrees


def test_no_run_contradicts_the_count(tmp_path):
    """Proved fits and sums hold in every run, a run strands each surely stranded workload, and all results occur."""
    comparison = Comparison(tmp_path)

    for_drawn(DUMPS, busy_dump(), ORDERS, **UNSHRUNK)(agreement(comparison))()

    seen = comparison.seen
    print(dict(seen))  # noqa: T201  (pytest -s shows the counts of a long run)
    assert all(seen[each.value] for each in Fit)
    assert all(seen[each] for each in (SUM, STRANDED, PREEMPTION, "worker-lost", "zone-lost", "upgrade"))
    assert seen[UNANSWERED] < sum(seen[each.value] for each in Fit) / 20


def _all_that_move(counted):
    return {each.pods.name for each in counted.removal.moving if counted.bad_orders}


@pytest.mark.parametrize(
    ("owner", "name", "defect", "mistake"),
    [
        pytest.param(losses, "has_room_beside", lambda *_: True, FALSE_FIT, id="one order is taken for all"),
        *only_if_full(
            pytest.param(moving.Removal, "is_replaced", lambda *_: True, FALSE_SUM, id="a lost StatefulSet moves"),
            pytest.param(
                losses.CountedLoss, "surely_stranded", property(_all_that_move), NOT_STRANDED, id="all strand"
            ),
        ),
    ],
)
def test_a_planted_defect_is_noticed(tmp_path, monkeypatch, owner, name, defect, mistake):
    """Each relation fails for a defect in the count."""
    monkeypatch.setattr(owner, name, defect)
    agrees = agreement(Comparison(tmp_path), only=mistake)

    @seed(0)
    @fixed(DUMPS, **UNSHRUNK)
    @given(busy_dump(), ORDERS)
    def compare(cluster, orders):
        agrees(cluster, orders)

    with pytest.raises(AssertionError, match=mistake):
        compare()
