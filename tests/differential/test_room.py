"""On described nodes, the cells agree with a search of the whole cluster."""

from __future__ import annotations

import os

import pytest
from differential.room_comparison import Argument, Comparison
from hypothesis import Phase, given, note, seed
from support.harness.effort import repeated
from support.strategies.clusters.drawing import tight_cluster

CLUSTERS = int(os.environ.get("ROOM_CLUSTERS", "40"))
SEED = int(os.environ.get("ROOM_SEED", "0"))


@pytest.mark.usefixtures("without_scenarios")
def test_no_cell_contradicts_the_whole_cluster(tmp_path):
    """Each proof holds from the placements that it claims, each finding is real, and each argument is compared."""
    comparison = Comparison(tmp_path)

    @seed(SEED)
    @repeated(CLUSTERS, phases=[Phase.generate])  # a smaller seed gives no smaller cluster
    @given(tight_cluster())
    def agrees(cluster):
        note(str(cluster))
        assert not comparison.wrong_cells(cluster)

    agrees()

    print(comparison)  # noqa: T201  (pytest -s shows the counts of a long run)
    assert all(comparison.compared[each] for each in Argument if each is not Argument.NOT_NEEDED)
    assert comparison.unanswered.total() < comparison.compared.total() / 4
    assert 0 < comparison.undetermined < comparison.compared.total() / 3
    assert comparison.replayed
