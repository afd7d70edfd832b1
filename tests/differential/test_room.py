"""On described nodes, the cells agree with a search of the whole cluster."""

from collections import Counter

import pytest
from differential.room_comparison import Argument, Comparison
from differential.whole_cluster import Oracle, Start
from hypothesis import Phase, note
from support.harness.effort import for_drawn
from support.kubernetes.tight_clusters import PENDING
from support.strategies.clusters.drawing import tight_cluster
from support.strategies.clusters.parts import App, DrawnCluster, Form, Health, Node, Owner

from clusterproof.checker.results.verdict import Verdict


@pytest.mark.usefixtures("without_scenarios")
def test_no_cell_contradicts_the_whole_cluster(tmp_path):
    """Each proof holds from the placements that it claims, each finding is real, and each argument is compared."""
    comparison = Comparison(tmp_path)

    @for_drawn(40, tight_cluster(), phases=[Phase.generate])  # a smaller seed gives no smaller cluster
    def agrees(cluster):
        note(str(cluster))
        assert not comparison.wrong_cells(cluster)

    agrees()

    print(comparison)  # noqa: T201  (pytest -s shows the counts of a long run)
    assert all(comparison.compared[each] for each in Argument if each is not Argument.NOT_NEEDED)
    assert comparison.unanswered.total() < comparison.compared.total() / 4
    assert 0 < comparison.undetermined < comparison.compared.total() / 3
    assert comparison.replayed


@pytest.mark.slow
@pytest.mark.parametrize(("taken", "verdict"), [(2, Verdict.REFUTED), (1, Verdict.PROVED)])
def test_the_whole_cluster_begins_on_the_twin_of_a_cordoned_node(tmp_path, taken, verdict):
    """A pod on the second node recovers only if the third has room, because the first is cordoned."""
    nodes = [Node(f"n{n}", zone, size=Counter(cpu=2, memory=9, pods=9)) for n, zone in enumerate("abc", 1)]
    nodes[0].health = Health.CORDONED
    web = App("web", "Deployment", 1, Counter(cpu=1), {})
    other = App("other", "Deployment", 1, Counter(cpu=taken), {}, Owner.OPERATOR, pinned_to="n3", homes=["n3"])
    cluster = DrawnCluster("worker-lost", Form.DUMPED_NODES, [web, other], nodes)

    assert Oracle(cluster, tmp_path).verdict(web.row, Start.SHOWN) is verdict


@pytest.mark.slow
@pytest.mark.parametrize(("cpu", "verdict"), [(1, Verdict.REFUTED), (2, Verdict.PROVED)])
def test_the_whole_cluster_begins_with_a_pod_that_a_cordon_keeps_waiting(tmp_path, cpu, verdict):
    """Beside a pod that fits only the cordoned node, a rollout ends if the open node has room for its surge."""
    nodes = [Node(name, "a", size=Counter(cpu=size, memory=9, pods=9)) for name, size in (("n1", 6), ("n2", cpu))]
    nodes[0].health = Health.CORDONED
    web = App("web", "Deployment", 1, Counter(cpu=1), {}, homes=["n2"])
    mail = App("mail", "Deployment", 2, Counter(cpu=3), {}, homes=["n1", PENDING])
    cluster = DrawnCluster("rollout", Form.DUMP, [web, mail], nodes)

    assert Oracle(cluster, tmp_path).verdict(web.row, Start.SHOWN) is verdict
