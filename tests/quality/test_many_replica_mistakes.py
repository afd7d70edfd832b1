"""A mistake in any condition of settled rollouts, sweeps and races is found, on the input beside it."""

from collections.abc import Callable
from types import SimpleNamespace

import attrs
import pytest
from support.harness.effort import all_if_full
from support.kubernetes.in_one_go import compared, compared_cluster
from support.kubernetes.recovery import proof_of, systems_of
from support.kubernetes.small_clusters import SmallCluster, small

from clusterproof import Component, Map, System, choose, claim, eventually_always, require, state, weak
from clusterproof.checker.search.engines.termination import sweeps
from clusterproof.checker.search.engines.termination.ways import OrdersOfSet
from clusterproof.checker.search.symmetry.state_keys import StateKeys
from clusterproof.models.kubernetes.components import kubectl
from clusterproof.models.kubernetes.recovery import first_steps, settled_rollouts
from clusterproof.models.kubernetes.recovery.first_steps import Conditions
from clusterproof.models.kubernetes.state.names import NodeId, PodId
from clusterproof.termination import EqualStates, FirstSteps, Termination

REBOOT = "reboot-node"


def system_of(cluster: SmallCluster, start: str = "rollout") -> System:
    """Return the first system in which this fault or command may happen."""
    return next(systems_of(cluster, [start]))


def always(*_: object) -> bool:
    """Leave a condition out."""
    return True


def without_the_first_end(members, outcomes=sweeps._outcomes):
    """Let no object take the first end."""
    return [*outcomes(members)][1:]


def without_mixed_shares(members):
    """Let all objects take the same end."""
    first, *others = members[0]
    return [[members[0][first]], *([ends[effect] for ends in members] for effect in others)]


# ---------------------------------------------------------------- in clusters

IN_CLUSTERS = {
    "the first sync renews a deadline in any order": (
        (settled_rollouts, "_renews_in_any_order", always),
        "rollout",
        small("deployment 1 deadline both", workers=1),
    ),
    "a spread does not miss a deleted pod": (
        (Conditions, "may_delete_early", always),
        "rollout",
        small("deployment 4 spread both no-probe", workers=3),
    ),
    "no pod of a race is evicted": (
        (sweeps, "_outcomes", without_the_first_end),
        REBOOT,
        small("deployment 2", workers=2),
    ),
    "the pods of a race are saved alike": (
        (sweeps, "_outcomes", without_mixed_shares),
        REBOOT,
        small("deployment 2 pause", workers=2),
    ),
    "the pods of a StatefulSet are equal": (
        (StateKeys, "state_of", always),
        REBOOT,
        small("parallel 3", workers=2),
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    all_if_full(IN_CLUSTERS, always=["the pods of a StatefulSet are equal"]),
)
def test_a_mistake_loses_a_rest_of_a_cluster(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """The comparison passes on the input, and fails once the mistake is planted."""
    mistake, start, cluster = IN_CLUSTERS[name]
    assert compared_cluster(system_of(cluster, start), 8_000).differences == []
    monkeypatch.setattr(*mistake)
    assert compared_cluster(system_of(cluster, start), 8_000).differences


PRECAUTIONS = {
    "a required affinity": ((Conditions, "may_delete_early", always), "deployment 2 both beside-any"),
    "a lock": ((first_steps, "may_settle", always), "deployment 2 both lock"),
    "a need": ((first_steps, "may_settle", always), "deployment 2 both api"),
    "a short history": ((settled_rollouts, "_keeps_its_history", always), "deployment 2 both no-history"),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", PRECAUTIONS)
def test_a_precaution_keeps_the_orders_of_a_rollout(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """No input is known that loses a resting state without these conditions, so only the number of states shows it."""
    mistake, workload = PRECAUTIONS[name]
    states = len(proof_of(system_of(small(workload, workers=1))).seen)
    monkeypatch.setattr(*mistake)
    assert len(proof_of(system_of(small(workload, workers=1))).seen) < states


@pytest.mark.parametrize(
    ("sizes", "is_settled"),
    [([(2, 2), (1, 2)], True), ([(2, 3)], False), ([(3, 2)], False), ([(1, 2), (1, 2), (1, 2)], False)],
    ids=["rolling", "scaled meanwhile", "too large", "two old ReplicaSets"],
)
def test_only_a_plain_rollout_is_settled(sizes: list[tuple[int, int]], is_settled: bool) -> None:
    """No proof meets a sync that scales in proportion or chooses among old ReplicaSets, so these are written."""
    start = system_of(small("deployment 2", workers=1)).initial_states[0]
    ((d, _),), ((r, replica_set),) = start.deployments.items(), start.replica_sets.items()
    names = [r, *(f"old-{n}" for n in range(len(sizes) - 1))]
    sets = {
        name: attrs.evolve(replica_set, replicas=replicas, desired_annotation=desired)
        for name, (replicas, desired) in zip(names, sizes, strict=True)
    }
    scope = SimpleNamespace(replica_sets_of=lambda _: names, replica_set_of=start.scope.replica_set_of)
    cluster = SimpleNamespace(scope=scope, deployments=start.deployments, replica_sets=sets)
    assert settled_rollouts._only_rolls(cluster, d) is is_settled


@pytest.mark.parametrize("needs", [{"has_second": True}, {"has_second": False, "counts_pods": True}])
def test_a_search_that_needs_the_states_between_rests_keeps_them(needs: dict[str, bool]) -> None:
    """A second fault may strike in each of these states, and the losses of a Service are counted there."""
    scope = system_of(small("deployment 2")).initial_states[0].scope

    def skips_states(**options: bool) -> bool:
        declared = [*first_steps.first_steps(scope, kubectl.rollout, **options)]
        return any(each.in_one_go or "settled" in getattr(each.when, "__name__", "") for each in declared)

    assert skips_states(has_second=False)
    assert not skips_states(**needs)


# ---------------------------------------------------------------- in the engine

PODS = (PodId("a"), PodId("b"), PodId("c"))


@state
class Race:
    """Three equal pods, which each go to an end. Kubernetes has no pods whose ways depend on each other like these."""

    has_begun: bool = False
    ends: Map[PodId, int] = Map(dict.fromkeys(PODS, 0))
    last: int = 0


def racing(end_of: Callable[[Race], int], *, per_instance: bool = False) -> tuple[System, list[FirstSteps]]:
    """Return a system whose pods move in one go, and its declarations without that."""
    pod, fault = Component("pod", fair=weak), Component("fault")

    @fault.action(urgent=False)
    def strike(s: Race) -> None:
        s.has_begun = True

    @pod.action
    def finish(s: Race, p: PodId) -> None:
        require(s.has_begun and not s.ends[p])
        s.ends[p] = end_of(s)

    @eventually_always
    def all_finish(s: Race):
        yield claim(not s.has_begun or all(s.ends.values()), "each pod has an end")

    plain = FirstSteps(actions=(finish,), each=None if per_instance else PodId, reason="the pods are equal")
    declared = Termination(
        first=[attrs.evolve(plain, in_one_go=True)],
        in_any_order=[strike],
        equal=EqualStates(object_type=PodId, place_type=NodeId, region_type=None, classes={PodId: [PODS]}),
    )
    parts = {"components": [pod, fault], "properties": [all_finish], "budgets": {strike: 1}}
    return System(initial=Race(), termination=lambda *_: declared, **parts), [plain]


def one_of_three(_s: Race) -> int:
    """Depend on no other pod."""
    return choose([1, 2, 3])


def by_rank(s: Race) -> int:
    """Have one end, which depends on the pods that have finished."""
    return 1 + sum(map(bool, s.ends.values()))


def by_rank_or_not(s: Race) -> int:
    """Have two ends, which depend on the pods that have finished."""
    return by_rank(s) + choose([0, 10])


def noting_the_last(s: Race) -> int:
    """Write something that all pods share."""
    s.last = choose([1, 2])
    return s.last


def all_from_the_start(_self, row, sets):
    """Begin each way of a sweep in the row in which the sweep begins."""
    orders = [each for one in sets if (each := one.orders_from(row))]
    return sweeps._way(row, [each.ends[0] for each in orders]), []


def only_the_first_end(self, characters, orders_from=OrdersOfSet.orders_from):
    """Sweep over a set that has several ends."""
    orders = orders_from(self, characters)
    return orders and orders._replace(ends=orders.ends[:1])


IN_THE_ENGINE = {
    "a way of a sweep does not see those before it": ((sweeps.Sweeps, "_sweep", all_from_the_start), by_rank),
    "a sweep takes one of several ends": ((OrdersOfSet, "orders_from", only_the_first_end), one_of_three),
    "no object takes the first end": ((sweeps, "_outcomes", without_the_first_end), one_of_three),
    "all objects take the same end": ((sweeps, "_outcomes", without_mixed_shares), one_of_three),
    "racing objects do not read each other": ((sweeps, "_are_independent", always), by_rank_or_not),
}


@pytest.mark.parametrize("name", IN_THE_ENGINE)
def test_a_mistake_of_the_engine_loses_a_rest(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """The comparison passes on the system, and fails once the mistake is planted."""
    mistake, end_of = IN_THE_ENGINE[name]
    assert compared(*racing(end_of), 1_000).differences == []
    monkeypatch.setattr(*mistake)
    assert compared(*racing(end_of), 1_000).differences


def test_racing_objects_may_not_write_anything_shared(monkeypatch: pytest.MonkeyPatch) -> None:
    """Two conditions exclude that, and a rest is lost once both are left out."""
    effect_on = StateKeys.effect_on
    monkeypatch.setattr(sweeps, "_are_independent", always)
    assert compared(*racing(noting_the_last), 1_000).differences == []

    def effect_on_its_own(keys, name, writes):
        return effect_on(keys, name, [each for each in writes if effect_on(keys, name, [each]) is not None])

    monkeypatch.setattr(StateKeys, "effect_on", effect_on_its_own)
    assert compared(*racing(noting_the_last), 1_000).differences


def follows_one_by_one(system: tuple[System, list[FirstSteps]]) -> bool:
    """Return whether the search sees the same states as one without sweeps."""
    found = compared(*system, 1_000)
    assert found.differences == []
    return found.saved_states == 0


def test_a_race_needs_each_of_its_conditions(monkeypatch: pytest.MonkeyPatch) -> None:
    """Objects move one by one if they write something shared, have no sets of their own, or have too many shares."""
    assert not follows_one_by_one(racing(lambda _: choose([1, 2])))
    assert follows_one_by_one(racing(noting_the_last))
    assert follows_one_by_one(racing(lambda _: choose([1, 2]), per_instance=True))
    monkeypatch.setattr(sweeps, "MAX_SHARES", 0)
    assert follows_one_by_one(racing(lambda _: choose([1, 2])))
