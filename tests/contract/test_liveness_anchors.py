"""Whether a deletion ends in the mini cluster: the answer depends on fairness."""

import attrs
import pytest

from clusterproof import Component, System, Whenever, leads_to, strong, unbounded, weak
from clusterproof.checker.results.verdict import Verdict
from clusterproof.fairness import Fairness
from clusterproof.models import mini_cluster
from clusterproof.models.mini_cluster import Cluster, Phase, PodId

pytestmark = pytest.mark.slow

ALWAYS_WEAK = ("start_control_plane", "recover_node")


@leads_to
def a_deletion_ends(c: Cluster) -> Whenever:
    """The first pod does not stay terminating."""
    pod = c.pods.get(PodId("pod-0"))
    terminating = pod is not None and pod.phase is Phase.TERMINATING
    return Whenever(given=terminating, then=not terminating)


def promised(system: System[Cluster], fairness: Fairness) -> System[Cluster]:
    """Return the same system, with this fairness for all actions except those of the user and faults."""
    components, budgets = [], {}
    for given in system.components:
        component = Component(given.name, runs_when=given.runs_when)
        components.append(component)
        for action in given.actions:
            if action.fault:
                budgets[component.fault(action.function)] = unbounded
                continue
            fair = weak if action.name in ALWAYS_WEAK else fairness
            component.action(fair=None if given.name == "user" else fair)(action.function)
    return attrs.evolve(system, components=components, budgets=budgets, properties=[a_deletion_ends])


@pytest.mark.parametrize("fairness", [weak, strong], ids=lambda fairness: fairness.value)
@pytest.mark.parametrize("nodes_down", [0, 1])
def test_whether_a_deletion_ends(check, nodes_down, fairness):
    """A deletion is sure to end only with strong fairness, and only if nodes cannot crash again and again."""
    result = check(promised(mini_cluster.system(p=2, maxdown=nodes_down), fairness))
    proved = nodes_down == 0 and fairness is strong

    assert result.properties[0].verdict is (Verdict.PROVED if proved else Verdict.REFUTED)
    assert result.exhaustive


def test_the_published_counts(check):
    """The proof for three pods and no crashing node has the known numbers of states and steps."""
    result = check(promised(mini_cluster.system(maxdown=0), strong))

    assert (result.verdict, result.states, result.transitions) == (Verdict.PROVED, 29_816, 144_224)
