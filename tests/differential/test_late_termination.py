"""Proofs in which pods stop last, compared with those in which they stop at any moment."""

from unittest import mock

import attrs
import pytest
from support.harness.effort import all_if_full, seeds
from support.kubernetes.clusters import WORKER, WORKER2, deployment, disruption_budget, service
from support.kubernetes.terminating_pods import (
    DRAIN,
    DRAIN_AND_ROLLOUT,
    PRE_STOP,
    ROLLOUT,
    cluster,
    cluster_of_seed,
    obstacles,
    rolling,
    seen_in,
)
from support.kubernetes.variety import PROBE

from clusterproof import Bounds
from clusterproof.checker.check import check_system
from clusterproof.checker.results.stop_reason import INTERRUPTED
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines import choice
from clusterproof.checker.search.engines.partial_order import refutations
from clusterproof.checker.search.shared.memory import no_memory
from clusterproof.models.kubernetes.check_scope import FaultBudget

STARTUP = "startupProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 5}"
AT_ONCE = rolling(0, 1)
UP_AND_DOWN = {"workers": 1, "scales": (1, 2), "actions": {"scale": 2}}


@pytest.mark.parametrize("seed", all_if_full(seeds(3), always=[0]))
def test_random_clusters(seed):
    """Where the conditions hold, time passes and runs end in the same states, and properties get the same verdicts."""
    system = cluster_of_seed(seed)

    assert obstacles(system) == []
    assert seen_in(system, last=True) == seen_in(system, last=False)


def test_fewer_states():
    """Three pods that are deleted together need less than a fifth of the states."""
    system = cluster(deployment(3), service(), scales=(0,), actions={"scale": 1})

    assert seen_in(system, last=True).states < seen_in(system, last=False).states / 5


TRAPS = {
    "an outage begins when a container has stopped": lambda: cluster(
        deployment(), service(), faults={"stop-control-plane": FaultBudget(heals=False)}, **DRAIN
    ),
    "a pod returns to a node that is uncordoned after its drain": lambda: cluster(
        deployment(), service(), drains=(WORKER,), actions={"drain": 1, "uncordon": 1}
    ),
    "a pod takes the room of one that is gone": lambda: cluster(
        deployment(strategy=AT_ONCE), service(), pods=1, **ROLLOUT
    ),
    "a startup probe ends when the kubelet hears": lambda: cluster(
        deployment(container=f"{STARTUP}, {PRE_STOP}"), service(), **UP_AND_DOWN
    ),
}


@pytest.mark.parametrize("trap", TRAPS)
def test_traps(trap):
    """These clusters would lose states in which time passes or runs end, so their pods do not stop last."""
    system = TRAPS[trap]()
    system = attrs.evolve(system, initial=system.initial_states[0])
    last, every = seen_in(system, last=True), seen_in(system, last=False)

    assert (every.pauses | every.ends) - (last.pauses | last.ends)
    assert obstacles(system)


def outage():
    """Return a cluster whose only pod is replaced without a second one."""
    return cluster(
        deployment(strategy=AT_ONCE, container=PROBE),
        service(),
        properties=["service-available", "node-capacity"],
        **ROLLOUT,
    )


def refutation(system, **options):
    """Return the trace of the outage, after making sure that the other properties hold."""
    result = check_system(system, **options)
    (refuted,) = (each for each in result.properties if each.verdict not in (Verdict.PROVED, None))
    assert (refuted.name, refuted.verdict) == ("service-available", Verdict.REFUTED)
    return refuted.traces[0]


@pytest.fixture
def _no_system_is_small(monkeypatch):
    monkeypatch.setattr(choice, "SMALL_STATES", 5)


@pytest.mark.usefixtures("_no_system_is_small")
def test_counterexamples_of_small_systems():
    """What a small proof sees broken gets the shortest counterexample."""
    trace = refutation(outage())

    assert trace.shortest
    assert len(trace.steps) == len(refutation(outage(), orders="all").steps)


@pytest.mark.usefixtures("_no_system_is_small")
def test_counterexamples_of_large_proofs(monkeypatch):
    """What a large proof sees broken is refuted without a search in all orders."""
    monkeypatch.setattr(choice, "LARGE_IF_LAST", 0)
    with mock.patch.object(choice, "run_learned", wraps=choice.run_learned) as engine:
        trace = refutation(outage())

    assert not trace.shortest
    assert all(call.args[2].find_ends for call in engine.call_args_list)
    assert len(trace.steps) == len(refutation(outage(), orders="all").steps)


@pytest.mark.usefixtures("_no_system_is_small")
def test_counterexamples_beyond_a_limit(monkeypatch):
    """If the search in all orders ends before the counterexample, that of the proof is shown."""
    engine = choice.run_learned

    def bounded(compiled, property_instances, options):
        return engine(
            compiled,
            property_instances,
            options if options.find_ends else attrs.evolve(options, bounds=Bounds(states=10)),
        )

    monkeypatch.setattr(choice, "run_learned", bounded)

    assert not refutation(outage()).shortest


@pytest.mark.usefixtures("_no_system_is_small")
def test_runs_that_end_badly(monkeypatch):
    """A large proof also refutes that replicas converge, with a run after which nothing happens."""
    monkeypatch.setattr(choice, "LARGE_IF_LAST", 0)
    drains = {"drains": (WORKER, WORKER2), "actions": {"drain": 2}}
    system = cluster(deployment(), service(), properties=["replicas-converge"], **drains)
    (result,), (shortest,) = (check_system(system, orders=orders).properties for orders in ("auto", "all"))

    assert result.verdict is Verdict.REFUTED
    assert not result.traces[0].shortest
    assert len(result.traces[0].steps) == len(shortest.traces[0].steps)


@pytest.mark.usefixtures("_no_system_is_small")
@pytest.mark.parametrize("error", [KeyboardInterrupt, MemoryError])
def test_a_finished_proof_is_kept(error, monkeypatch):
    """What is proved stays so if Ctrl-C or a lack of memory ends the work on a counterexample."""
    monkeypatch.setattr(choice, "LARGE_IF_LAST", 0)
    monkeypatch.setattr(refutations, "replayed_refutation", mock.Mock(side_effect=error))
    result = check_system(outage())

    assert {each.verdict for each in result.properties if each.name == "node-capacity"} == {Verdict.PROVED}
    assert (INTERRUPTED if error is KeyboardInterrupt else no_memory()) in [each.cut for each in result.explorations]


@pytest.mark.usefixtures("_no_system_is_small")
def test_other_answers_beside_a_blocked_drain(monkeypatch):
    """A blocked drain of one node does not send other nodes or other properties to a search in all orders."""
    monkeypatch.setattr(choice, "LARGE_IF_LAST", 0)
    system = cluster(deployment(container=PROBE), service(), disruption_budget("minAvailable: 2"), **DRAIN_AND_ROLLOUT)
    with mock.patch.object(choice, "run_learned", wraps=choice.run_learned) as engine:
        result = check_system(system)

    assert all(call.args[2].find_ends for call in engine.call_args_list)
    assert verdicts(result) == verdicts(check_system(system, orders="all"))
    assert ("drain-is-not-blocked", Verdict.REFUTED) in verdicts(result)


def verdicts(result):
    """Return the verdicts of a check, whichever objects they are about."""
    return {(each.name, each.verdict) for each in result.properties if each.verdict is not None}
