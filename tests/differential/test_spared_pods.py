"""The excuses for single pods cover all that Kubernetes itself cannot do after a loss.

Only a test with own actions gets these narrow excuses. Here, clusters without any get them, and keep their verdicts.
"""

from random import Random

import attrs
import pytest
from support.harness.effort import all_if_full, seeds
from support.strategies.clusters.drawing import crossed_from

from clusterproof.properties import jobs, spared_pods
from clusterproof.properties.lost_workers import is_another_worker_away

pytestmark = pytest.mark.slow

LOSSES = [("worker-lost",), ("worker-lost",), ("rollout", "--fault=crash-node=1")]


@pytest.mark.parametrize("seed", all_if_full(seeds(24), always=range(2)))
def test_the_built_in_components_need_no_wider_excuse(seed, tmp_path, monkeypatch):
    """A drawn cluster has the same refuted workloads with the narrow excuses as with the wide ones."""
    chance = Random(seed)
    event, *options = chance.choice(LOSSES)
    asked = attrs.evolve(crossed_from(chance).asked, event=event)

    def refuted():
        cells = asked.cells(tmp_path, *options, max_states=3_000)
        return {name for name, each in cells.items() if each["verdict"] == "REFUTED"}

    wide = refuted()
    for module in (jobs, spared_pods):
        monkeypatch.setattr(module, "excuses_only_pods", lambda c: not is_another_worker_away(c))

    assert refuted() == wide, str(asked)
