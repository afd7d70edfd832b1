"""The assumed clusters are those of the table in docs/reference/configuration.md."""

import pytest
from support.kubernetes.builder import apart, as_text, workload

from clusterproof.checker.k8s.cluster.inputs import read_inputs
from clusterproof.checker.k8s.cluster.nodes.workers import workers_of
from clusterproof.checker.k8s.cluster.presets import with_enough_workers, with_events_preset
from clusterproof.checker.k8s.drill.planning import drilled_inputs
from clusterproof.checker.request.request import Request


@pytest.mark.parametrize(("replicas", "workers"), [(1, [2, 2, 4]), (5, [5, 6, 6])])
def test_each_preset_has_its_workers(replicas, workers):
    """Pods that keep apart add workers to the presets check, events and drill, and only the first has no spare."""
    request = Request(manifests=("app",), texts={"app": as_text(workload(replicas=replicas, pod=apart()))})
    inputs = read_inputs(request)

    found = with_enough_workers(inputs, request)[0], with_events_preset(inputs, request), drilled_inputs(request)

    assert [len(workers_of(each.topology.nodes)) for each in found] == workers
    assert [each.topology.is_managed for each in found] == [False, True, True]
