"""A test's own functions keep symmetry reduction if they ignore the names and the order of pods, and only then."""

import re
from contextlib import suppress
from functools import cache

import attrs
import pytest
from support.kubernetes.builder import workload

from clusterproof import Bounds, Component, always, choose, claim, label, process, require, weak
from clusterproof.checker.check import complete
from clusterproof.checker.k8s.recovery import proving
from clusterproof.checker.search.engines.learned.orbits.classes import IdClass
from clusterproof.checker.search.engines.learned.orbits.hidden_names import Call, HiddenNames
from clusterproof.checker.search.engines.learned.orbits.relevant_renamings import RelevantRenamings
from clusterproof.runtime.compiled import Compiled
from clusterproof.testing import (
    Cluster,
    NodeId,
    PodId,
    PropertyFailed,
    Verdict,
    about,
    check,
    check_system,
    delete_pod,
    pods_of,
    stop_node,
    system_from,
)

pytestmark = pytest.mark.slow

WEB = "Deployment/web"
ONE, OTHER = "kind-worker", "kind-worker2"


def cluster(prop, *components, replicas=2, workers=2, faults=None):
    """Return a cluster with one Deployment, and without the default faults."""
    return system_from(
        manifests=workload("web", replicas=replicas),
        properties=[prop],
        components=components,
        faults={"crash-container": 0, "stop-control-plane": 0, **(faults or {})},
        settings={"workers": workers},
    )


def fault(change):
    """Return a component whose fault calls a function."""
    cloud = Component("cloud")

    @cloud.fault
    def strike(c: Cluster):
        change(c)

    return cloud


def invariant(condition):
    """Return the property that a function of the cluster is always true."""

    @always
    def holds(c: Cluster):
        yield claim(bool(condition(c)), "the condition holds")

    return holds


def web(c):
    """Return the pods."""
    return pods_of(c, WEB)


def lose_worker(c):
    """Do what crash-node does."""
    stop_node(c, choose(n for n in c.nodes if "worker" in n))


def delete_any(c):
    """Delete any one pod."""
    delete_pod(c, choose(web(c)))


def delete_first(c):
    """Delete the pod with the first name."""
    delete_pod(c, web(c)[0])


def swallows_the_refusal(c):
    """Read a name, and catch everything."""
    with suppress(BaseException):
        return web(c)[0].endswith("z")
    return False


def catches_the_type_error(c):
    """Read the names in compiled code, which does not tell the tokens."""
    try:
        return "g" in "".join(web(c))
    except TypeError:
        return False


@cache
def three_pods():
    """Return a system with one state, in which the first two pods are on one worker and the third is on the other."""
    system = cluster("replicas-converge", fault(lose_worker), replicas=3)
    (state,) = [c for c in system.initial_states if [pod.node for pod in c.pods.values()] == [ONE, ONE, OTHER]]
    return attrs.evolve(system, initial=[state], components=[], budgets={})


def needs_no_names(change):
    """Return whether the test with hidden names accepts a fault, without the help of any sampled renaming."""
    cloud = fault(change)
    compiled = Compiled(attrs.evolve(three_pods(), components=[cloud], budgets={cloud.actions[0]: 1}))
    pool = IdClass(hint=PodId, ids=compiled.schema.universes[PodId], declared=False, pooled=True)
    call = Call(compiled.instances[0], compiled.initial_rows()[0])
    hidden = HiddenNames(compiled, RelevantRenamings(compiled, (pool,)))
    return hidden.commutes(call, call.run(compiled.evaluator), bool, {})


HARMLESS = {
    "stops a node": lose_worker,
    "chooses": delete_any,
    "drains": lambda c: [delete_pod(c, pod=p, force=True) for p in web(c) if c.pods[p].node == ONE],
    "loops over all pods": lambda c: [delete_pod(c, p) for p, pod in c.pods.items() if pod.node == ONE],
    "counts": lambda c: require(len(web(c)) == len(c.pods)),
    "compares": lambda c: require(any(p != q and c.pods[p].node == c.pods[q].node for p in web(c) for q in web(c))),
}
FLAWED = {
    "first": delete_first,
    "first of equal pods": lambda c: delete_pod(c, next(p for p in web(c) if c.pods[p].node == ONE)),
    "first of all pods": lambda c: delete_pod(c, next(iter(c.pods))),
    "one order": lambda c: require([c.pods[p].node for p in web(c)] == [ONE, OTHER, ONE]),
    "order after a helper": lambda c: (stop_node(c, OTHER), require(web(c)[1] in c.containers)),
    "smallest": lambda c: delete_pod(c, min(web(c))),
    "names": lambda c: require(web(c) == ("web-b", "web-e", "web-g")),
    "set of names": lambda c: require(any(p in {"web-e", "web-g"} for p in web(c))),
    "letters": lambda c: require([p[-1] for p in web(c)] == [*"beg"]),
    "formats": lambda c: require("g" in f"{web(c)}"),
    "joins": lambda c: require("g" in "".join(web(c))),
    "pattern": lambda c: require(any(re.search("g", p) for p in web(c))),
    "name for a helper": lambda c: delete_pod(c, "web-g"),
    "name after a helper": lambda c: (stop_node(c, ONE), require("web-a" in c.containers)),
    "name from the scope": lambda c: require(c.scope.all_pods[6] in c.pods),
    "catches": lambda c: require(catches_the_type_error(c)),
    "exact type": lambda c: require(any(type(p) is str and "g" in p for p in web(c))),
    "swallows": lambda c: require(swallows_the_refusal(c)),
}


@pytest.mark.parametrize("name", HARMLESS | FLAWED)
def test_names_and_orders_are_noticed(name):
    """A function is refused even if the name or the order makes no difference in this state."""
    assert needs_no_names((HARMLESS | FLAWED)[name]) == (name in HARMLESS)


@process(fair=weak)
async def remembering(c: Cluster):
    """Choose a pod, and delete it later."""
    await label("pick")
    victim: PodId = choose(web(c))
    await label("delete")
    require(victim in web(c))
    delete_pod(c, victim)


@about(WEB)
@always
def not_all_on_the_other(state):
    """The second worker never has three pods."""
    yield claim(sum(pod.node.endswith("2") for pod in state.pods) < 3, "it has fewer")


def deleting(c):
    """Return whether each pod is terminating."""
    return [c.pods[p].deleting for p in web(c)]


FEW = invariant(lambda c: deleting(c).count(False) <= 2)
SEARCHES = {
    "ignores names": (fault(delete_any), FEW, Verdict.PROVED, set()),
    "process": (remembering, FEW, Verdict.PROVED, set()),
    "ignores names, and fails": (fault(delete_any), invariant(lambda c: len(web(c)) < 3), Verdict.REFUTED, set()),
    "first pod": (fault(delete_first), invariant(lambda c: not any(deleting(c)[1:])), Verdict.PROVED, {PodId}),
    "order": (fault(delete_any), invariant(lambda c: deleting(c) != [False, True, False]), Verdict.REFUTED, {PodId}),
    "letters": (fault(delete_any), invariant(lambda c: "".join(web(c))[4::5] != "ac"), Verdict.REFUTED, {PodId}),
    "last node": (fault(lambda c: stop_node(c, max(c.nodes))), FEW, Verdict.PROVED, {NodeId}),
    "name of a node": (fault(delete_any), not_all_on_the_other, Verdict.REFUTED, {NodeId}),
}


@pytest.mark.parametrize("name", SEARCHES)
def test_merging_changes_no_verdict(name, monkeypatch):
    """The verdict is that of the search without symmetry, and only the ids that are told apart stay unmerged."""
    monkeypatch.setattr(proving, "played_alone", lambda *_: ())  # a simulated counterexample would spare the search
    component, prop, verdict, told_apart = SEARCHES[name]
    system = cluster(prop, component)
    merged, plain = (check_system(system, engine="learned", symmetry=on, audit=False) for on in (True, False))
    last = merged.explorations[-1]

    assert merged.verdict is plain.verdict is verdict
    assert {hint for hint in (NodeId, PodId) if hint.__name__ not in last.symmetry} == told_apart
    assert {hint for _, hint in last.told_apart} == {hint.__name__ for hint in told_apart}


def test_an_own_fault_costs_as_much_as_its_twin():
    """With three replicas on three workers, the last search keeps as many states as that of crash-node.

    Both are searched as one system, because the plan gives crash-node an engine that own faults cannot have.
    """
    own = cluster("replicas-converge", fault(lose_worker), replicas=3, workers=3)
    twin = cluster("replicas-converge", replicas=3, workers=3, faults={"crash-node": 1})
    found, expected = (complete.check_system(each, audit=False).explorations[-1].states for each in (own, twin))

    assert found == expected


@pytest.mark.parametrize(("change", "is_named"), [(delete_first, True), (delete_any, False)])
def test_a_bound_names_the_function_that_has_cost_the_symmetry(change, is_named):
    """The failure of an unfinished search names the fault only if it tells pods apart."""
    with pytest.raises(PropertyFailed, match="UNDETERMINED") as failure:
        check(cluster(FEW, fault(change)), engine="learned", bounds=Bounds(states=50))

    assert ("cloud.strike" in str(failure.value)) == is_named
