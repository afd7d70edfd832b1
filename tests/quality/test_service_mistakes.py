"""Mistakes in the proof of `service-available` are found, and the proof hides no bug of a built-in component."""

import attrs
import pytest
from support.harness.effort import all_if_full
from support.kubernetes import builder
from support.kubernetes.recovery import proof_of
from support.kubernetes.second_faults import CRASH, KILL, LOST, OUTAGE, PARTITION, REBOOT
from support.kubernetes.services_in_outages import DRAIN, ROLLOUT, compared, system_of, verdicts_of
from support.kubernetes.small_clusters import small

from clusterproof import Bounds, Component
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.termination import engine
from clusterproof.checker.search.engines.termination.reduced_steps import DeclinedError, ReducedSteps
from clusterproof.checker.search.engines.termination.upholding import Upholding
from clusterproof.models.kubernetes.components import endpointslice_controller, faults, kube_proxy, kubelet
from clusterproof.models.kubernetes.property_names import AVAILABLE, SURVIVE
from clusterproof.models.kubernetes.recovery import answering_services
from clusterproof.models.kubernetes.recovery.answering_services import early_steps, upheld
from clusterproof.models.kubernetes.state import Cluster, EndpointCondition
from clusterproof.testing import built_in, plant, system_from

pytestmark = pytest.mark.slow

ONE_POD, TWO_PODS = small("deployment 1", workers=1), small("deployment 2", workers=1)
TWO_TIMERS = small("deployment 1 pause both", workers=1)
BESIDE_A_DEAF_POD = small(
    more=(
        builder.workload("one", builder.ports(80, name="http"), labels={"part": "all"}),
        builder.workload("two", builder.ports(81, name="other"), labels={"part": "all"}),
        builder.service("all", {"part": "all"}, ports=[{"port": 80, "targetPort": "http"}]),
    ),
    workers=1,
)


def redeclared(**changes):
    """Return the mistake of a changed declaration."""
    return answering_services, "upheld", lambda *given: attrs.evolve(upheld(*given), **changes)


def also_early(*actions):
    """Return the mistake of further actions that go first before and during the outage."""
    return answering_services, "early_steps", lambda event: {*early_steps(event), *actions}


def going_first(*, while_steady, in_ways=False, sound=ReducedSteps.may_go_first):
    """Return the mistake of any set going first before the outage, or during it."""

    def may_go_first(self, row, steps=()):
        is_wrong = self.is_after_event(row) and self.is_steady(row) == while_steady
        return sound(self, row, steps) or (is_wrong and (in_ways or bool(steps)))

    return ReducedSteps, "may_go_first", may_go_first


def loses_more_than_all(self, row, key, reported_in):
    """Take as many pods as losses for a proof."""
    return self.most_losses.get(key, -1) > len(self._reported(self.objects_in(row), reported_in))


def is_ready_endpoint(c, s, p):
    """Do not ask whether the pod answers."""
    return endpointslice_controller.wanted_condition(c, s, p) is EndpointCondition.READY and p in c.containers


MISTAKES = {
    "no losses are counted": ((Upholding, "may_lose_all", lambda *_, **__: False), ONE_POD, ROLLOUT, "verdict"),
    "the last pod may be lost": ((Upholding, "may_lose_all", loses_more_than_all), ONE_POD, ROLLOUT, "verdict"),
    "a repair takes no time": (redeclared(repairs=()), ONE_POD, ROLLOUT, "verdict"),
    "each ready endpoint answers": (redeclared(upholds=is_ready_endpoint), BESIDE_A_DEAF_POD, ROLLOUT, "verdict"),
    "a container starts early": (also_early(kubelet.start_container), TWO_TIMERS, ROLLOUT, "rest"),
    "a kubelet hears early": (also_early(kubelet.hear_deletion), small("deployment 1 pause", workers=2), DRAIN, "rest"),
    "all go first before the outage": (going_first(while_steady=True), TWO_TIMERS, ROLLOUT, "rest"),
    "all go first in the outage": (going_first(while_steady=False), small("daemon 1", workers=2), REBOOT, "rest"),
}


@pytest.mark.parametrize(
    "name",
    all_if_full(
        MISTAKES, always=["the last pod may be lost", "a container starts early", "all go first in the outage"]
    ),
)
def test_a_planted_mistake_is_found(name, monkeypatch):
    """The comparison passes on the input, and fails once the mistake is planted."""
    mistake, cluster, start, kind = MISTAKES[name]
    assert not compared(system_of(cluster, start), 20_000).mistakes
    monkeypatch.setattr(*mistake)
    assert kind in compared(system_of(cluster, start), 20_000).mistakes


def test_rests_that_are_not_judged_are_found(monkeypatch):
    """Without an outage, only a rest shows that Recreate leaves no pod."""
    system = system_of(small("deployment 1 recreate", workers=1), ROLLOUT, outage=False)
    assert not compared(system).mistakes
    monkeypatch.setattr(Upholding, "holds_at_rest", lambda *_: True)
    assert compared(system).mistakes == {"verdict", "random run"}


def test_the_steps_of_a_pod_form_no_way_before_a_claim(monkeypatch):
    """Only the ends of a way are counted, so the search declines if a mistake lets that happen."""
    monkeypatch.setattr(*going_first(while_steady=True, in_ways=True))
    with pytest.raises(DeclinedError, match="a way may hide"):
        proof_of(system_of(TWO_TIMERS, ROLLOUT))


def test_a_terminating_pod_does_not_count(monkeypatch):
    """It still answers, but the rules leave it out, which the test of the premise notices."""
    monkeypatch.setattr(*redeclared(upholds=lambda c, s, p: answering_services.answers(c, p, s)))
    with pytest.raises(DeclinedError, match="reports may lack"):
        proof_of(system_of(small("deployment 1 pause", workers=1), ROLLOUT))


@pytest.mark.parametrize(
    ("action", "start"),
    [(kubelet.report_status, DRAIN), (kubelet.finish_deletion, DRAIN), (kubelet.restart_container, CRASH)],
    ids=str,
)
def test_a_precaution_keeps_steps(action, start, monkeypatch):
    """No input is known that loses a rest if these go first, so only the number of steps shows the conditions."""
    cluster = small("deployment 2 no-probe" if start == CRASH else "deployment 1", workers=2)
    steps = proof_of(system_of(cluster, start)).transitions
    monkeypatch.setattr(*also_early(action, kubelet.report_status if start == CRASH else action))
    assert proof_of(system_of(cluster, start)).transitions < steps


# ---------------------------------------------------------------- what the proof declines


def beside(**spec):
    """Return two pods with a second Service that has further fields."""
    return small("deployment 2 apart", more=(builder.service("other", {"app": "one"}, **spec),), workers=2)


@pytest.mark.parametrize(
    ("cluster", "why"),
    [
        (beside(internalTrafficPolicy="Local"), "Service/other has a Local"),
        (beside(type="NodePort", externalTrafficPolicy="Local"), "Service/other has a Local"),
        (beside(ports=[{"port": 80, "targetPort": "missing"}]), "Service/other does not answer"),
        (small("deployment 1 api"), "notices an outage"),
        (small("deployment 1 lock"), "compete for a lock"),
        (small("parallel 1 disk"), "PersistentVolumeClaim"),
        (small("deployment 1", more=(builder.quota({"pods": 2}),)), "quota"),
        (small("deployment 1 deadline"), "deadline"),
    ],
    ids=lambda each: each if isinstance(each, str) else "",
)
def test_a_cluster_with_an_obstacle_is_declined(cluster, why):
    """The reason names the fact."""
    with pytest.raises(DeclinedError, match=why):
        proof_of(system_of(cluster, ROLLOUT))


def system_with(budgets, properties=(AVAILABLE,), described="deployment 1 no-probe", **more):
    """Return the system of a plain check of one pod under some faults."""
    cluster, budgets = small(described, workers=2), {OUTAGE: 0, CRASH: 0} | budgets
    return system_from(
        manifests=cluster.text(), settings=cluster.settings, faults=budgets, properties=properties, **more
    )


@pytest.mark.parametrize(
    ("budgets", "properties", "why"),
    [
        ({PARTITION: 1, OUTAGE: 1}, [AVAILABLE], "does not cover the fault partition-node"),
        ({LOST: 1, KILL: 1}, [AVAILABLE], "crash-node together with kill-process"),
        ({LOST: 1, OUTAGE: {"budget": 1, "heals": False}}, [AVAILABLE], "before its reports"),
        ({LOST: 1, OUTAGE: 1}, [AVAILABLE, SURVIVE], f"property {SURVIVE}"),
        ({LOST: 1, OUTAGE: 1}, [AVAILABLE, "endpoints-eventually-right"], "property endpoints-eventually-right"),
    ],
)
def test_other_questions_are_declined(budgets, properties, why):
    """The argument covers one outage that ends, and no other property of steps or endpoints."""
    with pytest.raises(DeclinedError, match=why):
        proof_of(system_with(budgets, properties))


def test_a_pod_that_may_run_on_the_control_plane_is_declined():
    """The outage would stop it."""
    with pytest.raises(DeclinedError, match="stop with the control plane"):
        proof_of(system_with({LOST: 1, OUTAGE: 1}, described="deployment 1 tolerant"))


def test_a_node_that_is_cut_off_is_noticed_without_its_obstacle(monkeypatch):
    """Its rules stay stale while time passes, which each rest tests."""
    monkeypatch.setattr(answering_services, "EVENTS", (faults.partition_node,))
    with pytest.raises(DeclinedError, match="stale while time passes"):
        proof_of(system_with({PARTITION: 1, OUTAGE: 1}))


def test_a_delayed_step_is_declined():
    """Time could pass before a creation, so a rest may lack pods that the proof counts on."""
    system = system_of(small("deployment 1", workers=2), DRAIN, outage=False)
    with pytest.raises(DeclinedError, match="may be delayed"):
        proof_of(attrs.evolve(system, delayed=[built_in("scheduler.bind")]))


def test_own_and_replaced_actions_keep_the_general_engines():
    """The argument covers only the built-in actions, even if a replacement does the same."""
    own = Component("own")

    @own.action
    def idle(c: Cluster) -> None:
        """Nothing changes."""

    def same(cluster, node, service):
        built_in("kube-proxy.program_rules").function(cluster, node, service)

    plain, extended = system_with({LOST: 1, OUTAGE: 1}), system_with({LOST: 1, OUTAGE: 1}, components=[own])

    assert verdicts_of(proof_of(plain))
    for system in (extended, plant(plain, replace={"kube-proxy.program_rules": same})):
        assert check_system(system, bounds=Bounds(states=100)).engine != engine.NAME


# ---------------------------------------------------------------- bugs in built-in components


def is_in_outage(c):
    """Return whether the control plane is down."""
    return not all(c.machines[each].up for each in c.scope.control_planes)


def stops_in_an_outage(sound, c, n, p):
    """Let a kubelet stop any container while the control plane is down."""
    if is_in_outage(c) and p in c.containers and c.containers[p].node == n:
        del c.containers[p]
    else:
        sound(c, n, p)


def stops_neighbours_in_an_outage(sound, c, n, p):
    """Let a kubelet stop all containers of its node together with one."""
    sound(c, n, p)
    if is_in_outage(c):
        for other in [q for q, each in c.containers.items() if each.node == n]:
            del c.containers[other]


def flushes_rules(sound, c):
    """Let all nodes lose their rules together with the control plane."""
    sound(c)
    for n in c.scope.nodes:
        kube_proxy.wipe(c, n)


def one_endpoint(sound, c, n, s):
    """Let kube-proxy route to one pod only."""
    return set(sorted(sound(c, n, s))[:1])


def none_while_one_terminates(sound, c, n, s):
    """Let kube-proxy drop all rules while an endpoint terminates."""
    conditions = [each.condition.conditions for each in c.services[s].endpoints.values()]
    return set() if any(each.terminating for each in conditions) else sound(c, n, s)


def flushes_before_it_fills(sound, c, n, s):
    """Let kube-proxy drop three rules in one step, and write the new ones in the next."""
    wanted, rules = sound(c, n, s), set(c.proxies[n].rules[s])
    return set() if len(rules) == 3 and rules != wanted else wanted


@pytest.fixture
def write_bug():
    """Return a function that writes a bug into a built-in function, so that the system still counts as built in."""
    replaced = []

    def write(owner, name, bug):
        sound, put = getattr(owner, name), setattr if owner is kube_proxy else object.__setattr__

        def wrong(*arguments):
            return bug(sound, *arguments)

        wrong.__annotations__, wrong.__wrapped__, wrong.__name__ = sound.__annotations__, sound, sound.__name__
        put(owner, name, wrong)
        replaced.append(lambda: put(owner, name, sound))

    yield write
    for restore in replaced:
        restore()


@pytest.mark.parametrize("bug", [stops_in_an_outage, stops_neighbours_in_an_outage])
def test_a_bug_of_the_kubelet_is_refuted(bug, write_bug):
    """The count sees the lost pods, without the audit."""
    write_bug(kubelet.stop_container, "function", bug)
    proof = proof_of(system_of(small("deployment 2 pause", workers=1), ROLLOUT))

    assert verdicts_of(proof) == {"Service/one": Verdict.REFUTED}


@pytest.mark.parametrize(
    "bug",
    [
        (faults.stop_control_plane, "function", flushes_rules),
        (kube_proxy, "wanted_rules", none_while_one_terminates),
        (kube_proxy, "wanted_rules", one_endpoint),
    ],
    ids=lambda each: each[-1].__name__,
)
def test_a_bug_in_the_rules_breaks_the_premise(bug, write_bug, monkeypatch):
    """The search declines without the audit, the general engines refute, and only the test of the premise sees it."""
    write_bug(*bug)
    system = system_of(TWO_PODS, ROLLOUT)
    with pytest.raises(DeclinedError, match="reports may lack"):
        proof_of(system)
    assert check_system(system, stop_at_first=True).verdict is Verdict.REFUTED
    if bug[-1] is not one_endpoint:  # this bug already shows in the rules with which the run begins
        monkeypatch.setattr(Upholding, "_require_lasting_reports", lambda *_: None)
        assert not proof_of(system).suspects


def test_rules_that_depend_on_earlier_ones_are_declined(write_bug):
    """The search never has three rules in a row, so it must notice that kube-proxy reads them."""
    write_bug(kube_proxy, "wanted_rules", flushes_before_it_fills)
    system = system_of(TWO_PODS, ROLLOUT)
    with pytest.raises(DeclinedError, match="depends on what it has written before"):
        proof_of(system)
    assert check_system(system, stop_at_first=True).verdict is Verdict.REFUTED
