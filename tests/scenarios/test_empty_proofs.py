"""A check that has not tested a fault or a `given` does not pass, at any door."""

import pytest
from support.kubernetes.builder import workload

from clusterproof import Claims, Component, System, Whenever, always, claim, evolve, leads_to, require, state, weak
from clusterproof.checker.results.verdict import Verdict
from clusterproof.networks import Bag, Network
from clusterproof.testing import Cluster, PropertyFailed, check, check_system, explore, system_from


@state
class Note:
    """A message."""

    sender: int
    to: int


@state
class Store:
    """A store with one write."""

    written: bool = False
    durable: bool = False
    sent: Bag[Note] = frozenset()


@always
def is_in_order(s: Store) -> Claims:
    """This holds in all systems here."""
    yield claim(s.written or not s.durable, "only what is written is durable")


def response(*, is_tested: bool, **options):
    """Return a property whose `given` is true after the write, or never."""

    @leads_to(**options)
    def is_flushed(s: Store) -> Whenever:
        return Whenever(given=s.written and not s.durable if is_tested else s.durable and not s.written, then=s.durable)

    return is_flushed


def store(*properties, can_crash=True, crashes=1):
    """Return a store whose crash loses a write that is not durable yet."""
    disk = Component("disk", fair=weak)

    @disk.action
    def write(s: Store) -> None:
        s.written, s.durable = True, s.written

    @disk.action
    def never(s: Store) -> None:
        require(s.durable and not s.written)
        s.written = True

    @disk.fault
    def crash(s: Store) -> None:
        require(can_crash and not s.durable)
        s.written = False

    return System(Store(), components=[disk], properties=[is_in_order, *properties], budgets={crash: crashes})


def test_an_idle_fault_voids_the_proofs():
    """An idle action does not, and neither does a fault with the budget 0."""
    (idle,) = check_system(store(can_crash=False)).properties
    assert idle.verdict is Verdict.UNDETERMINED
    assert "The fault crash never changes the state" in idle.reason
    for healthy in (store(), store(can_crash=False, crashes=0)):
        result = check_system(healthy)
        assert (result.verdict, result.never_fired) == (Verdict.PROVED, ("disk.never",))


def test_an_idle_fault_of_a_network_fails_a_test():
    """The user has written its budget, but nothing is ever sent."""
    network, system = Network("sent", loses=True), store()
    budgets = {**system.budgets, network.lose: 1}
    with pytest.raises(PropertyFailed, match="The fault lose never changes the state"):
        check(evolve(system, components=[*system.components, network], budgets=budgets))


def test_a_given_that_is_never_true_is_undetermined():
    """The reason names the keyword that passes it, also if the property is named."""
    result = check_system(store(response(is_tested=False)))
    assert [each.verdict for each in result.properties] == [Verdict.PROVED, Verdict.UNDETERMINED]
    assert "@leads_to(allow_vacuous=True)" in result.properties[1].reason
    assert not any("was not checked" in each for each in result.warnings)
    assert check_system(store(response(is_tested=True))).exit_code() == 0
    assert (
        check_system(store(response(is_tested=False, allow_vacuous=True)), properties=["is-flushed"]).exit_code() == 0
    )


def test_a_budget_of_0_may_switch_a_given_off():
    """The property is then only skipped, unless it is named."""
    variant = store(response(is_tested=False), crashes=0)
    assert [each.name for each in check_system(variant).not_checked] == ["is-flushed"]
    assert check_system(variant).exit_code() == 0
    assert check_system(variant, properties=["is-flushed"]).exit_code() == 3


@pytest.mark.slow
def test_explore_fails_for_a_named_property_that_no_run_tests():
    """It passes if some run tests the property, or if the property may be vacuous."""
    options = {"properties": ["is-flushed"], "seed": 0, "examples": 5, "database": None}
    with pytest.raises(PropertyFailed, match="`given` was never true in these runs"):
        explore(store(response(is_tested=False)), **options)
    explore(store(response(is_tested=True)), **options)
    explore(store(response(is_tested=False, allow_vacuous=True)), **options)


@pytest.mark.slow
@pytest.mark.parametrize(("pods", "verdict"), [(0, Verdict.PROVED), (9, Verdict.UNDETERMINED)])
def test_an_idle_fault_voids_the_cells_of_events(pods, verdict):
    """The cluster never has more than nine pods."""

    @state
    class Own(Cluster):
        has_failed: bool = False

    cloud = Component("cloud")

    @cloud.fault
    def fail(c: Own) -> None:
        require(len(c.pods) > pods)
        c.has_failed = True

    system = system_from(manifests=workload("web", replicas=1), events=["rollout"], components=[cloud])
    assert {each.verdict for each in check_system(system).cells} == {verdict}


@pytest.mark.slow
@pytest.mark.parametrize(("inits", "verdict"), [(["setup"], Verdict.PROVED), ([], Verdict.UNDETERMINED)])
def test_a_named_fault_needs_an_object(inits, verdict):
    """Without an init container, none can fail."""
    web = workload("web", replicas=1, pod={"initContainers": [{"name": each, "image": "app"} for each in inits]})
    system = system_from(manifests=web, events=["rollout"], faults={"fail-init-container": 1})
    assert check_system(system).verdict is verdict


@pytest.mark.slow
def test_the_default_faults_of_a_cluster_excuse_no_given():
    """Most faults of a cluster have the budget 0, but not because the user has said so."""

    @leads_to
    def shrinks(c: Cluster) -> Whenever:
        return Whenever(given=len(c.pods) > 9, then=not c.pods)

    properties = ["no-double-binding", shrinks]
    system = system_from(manifests=workload("web", replicas=1), faults={"crash-container": 1}, properties=properties)
    with pytest.raises(PropertyFailed, match="allow_vacuous"):
        check(system)
