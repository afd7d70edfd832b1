"""A check beyond recovery also begins where a dump shows the pods, although no first deployment puts them there."""

from pathlib import Path

import pytest
from support.harness.commands import run_command, run_on
from support.kubernetes.builder import apart, service, spread, with_metadata
from support.kubernetes.tight_clusters import container, pod_of, running, sized, worker, workers

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

NO_FAULTS = "--fault=crash-container=0 --fault=stop-control-plane=0"
AVAILABLE = f"--property=service-available {NO_FAULTS}"
LOST = f"{AVAILABLE} --fault=crash-node"
ONE_CLOSED = worker("n1", 4000, taints=[{"key": "retired", "effect": "NoSchedule"}]), worker("n2", 4000)


def spread_web(*nodes):
    """Return a dump in which the pods of a workload with a spread constraint are on these nodes."""
    return [*workers(4000, 4000, 4000), *running("web", 100, *nodes, pod=spread()), service()]


@pytest.mark.parametrize(("second", "code"), [("n1", 1), ("n2", 0)])
@pytest.mark.parametrize("command", ["check", "explore --seed=1 --examples=10 --database=none"])
def test_replicas_share_a_node_in_spite_of_their_spread(command, second, code):
    """The Service goes down with the node that has both pods, and the trace replays."""
    other = running("api", 100, "n3")

    assert run_on(f"{command} {LOST} --out=traces", *spread_web("n1", second), *other).code == code
    assert {run_command("replay", str(each)).code for each in Path("traces").glob("*.json")} == ({0} if code else set())


@pytest.mark.parametrize(("home", "code"), [("n1", 1), ("n2", 0)])
@pytest.mark.parametrize("timing", ["timed", "untimed"])
def test_a_pod_still_runs_on_a_tainted_node(timing, home, code):
    """A drain evicts the only pod from a node that takes no new ones."""
    words = f"check {AVAILABLE} --drain=n1 --timing={timing}"

    assert run_on(words, *ONE_CLOSED, *running("web", 100, home), service()).code == code


def test_a_placement_of_the_scheduler_costs_no_states():
    """A dump that a first deployment can give is searched like its manifests."""
    dump = spread_web("n2", "n3")
    without_pods = [sized("web", 100, 2, pod=spread()), service()]

    counts = [run_on(f"check {LOST}", *without_pods, nodes=each).data["states"] for each in (dump, dump[:3])]

    assert counts[0] == counts[1]


def test_a_new_rule_is_not_blamed_for_old_pods():
    """A manifest that keeps the replicas apart has no answer beside their old placement, and no counterexample."""
    dump = [*workers(4000, 4000, 4000), *running("web", 100, "n1", "n1")]

    assert run_on(f"check {LOST}", sized("web", 100, 2, pod=apart()), service(), nodes=dump).code == 3


@pytest.mark.parametrize(("second", "code"), [("n1", 3), ("n2", 0)])
def test_a_placement_that_the_model_cannot_hold_is_not_proved(second, code):
    """Two pods on a node that cannot hold two of the larger one get neither a proof nor a counterexample."""
    web = sized("web", 300, 2)
    pods = pod_of(web, "n1"), pod_of(web, second, 1, containers=[container("web", 600)])
    words = f"check {LOST} --property=node-capacity --set=room=shared"  # on nodes of its own, web would have no limits

    assert run_on(words, *workers(1000, 1000, 1000), web, *pods, service()).code == code


@pytest.mark.parametrize(("selected", "code"), [("web-0", 1), ("web-1", 0)])
@pytest.mark.parametrize("namespace", ["default", "shop"])
def test_each_ordinal_is_on_its_own_node(namespace, selected, code):
    """A drain takes down the Service of the ordinal that runs on that node, and of no other."""
    web = running("web", 100, "n1", "n2", kind="StatefulSet", namespace=namespace)
    one = with_metadata(service(selector={"statefulset.kubernetes.io/pod-name": selected}), namespace=namespace)

    assert run_on(f"check {AVAILABLE} --drain=n1", *ONE_CLOSED, *web, one).code == code


@pytest.mark.parametrize(("first", "code"), [("n1", 3), ("n2", 0)])
def test_the_pod_that_stays_may_be_on_a_closed_node(first, code):
    """A manifest with fewer replicas is not proved to keep the pod that a drain spares."""
    dump = [*ONE_CLOSED, *running("web", 100, first, "n2")]

    assert run_on(f"check {AVAILABLE} --drain=n1", sized("web", 100), service(), nodes=dump).code == code


@pytest.mark.parametrize(("replicas", "code"), [(2, 3), (3, 0)])
def test_the_pods_that_stay_may_share_a_node(replicas, code):
    """A scale-down ignores spread constraints, so a manifest with fewer replicas is not proved to keep them apart."""
    dump = [*workers(4000, 4000), *running("web", 100, "n1", "n1", "n2", pod=spread())]

    assert run_on(f"check {LOST}", sized("web", 100, replicas, pod=spread()), service(), nodes=dump).code == code


@pytest.mark.parametrize("words", ["--fault=crash-node", "--event=worker-lost --property=service-available"])
def test_surplus_pods_keep_no_service_up(words):
    """A manifest with one replica is refuted although the dump still shows two, and the trace replays."""
    dump = [*workers(4000, 4000, 4000), *running("web", 100, "n1", "n2", pod=apart())]

    assert run_on(f"check {words} --out=traces", sized("web", 100, pod=apart()), service(), nodes=dump).code == 1
    assert {run_command("replay", str(each)).code for each in Path("traces").glob("*.json")} == {0}
