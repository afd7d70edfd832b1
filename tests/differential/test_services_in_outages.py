"""The proof of `service-available` has the rests, the losses and the verdicts of searches in all orders."""

import random
from collections import Counter
from contextlib import suppress

import attrs
import pytest
from hypothesis import strategies as st
from support.harness.effort import for_drawn, minimum, only_if_full
from support.kubernetes import builder
from support.kubernetes.recovery import TooLargeError, proof_of
from support.kubernetes.second_faults import CRASH, LOST, REBOOT
from support.kubernetes.services_in_outages import (
    DRAIN,
    ROLLOUT,
    compared,
    drawn_system,
    mistakes_in_orders,
    system_of,
    verdicts_of,
)
from support.kubernetes.small_clusters import small

from clusterproof import Claims, StepInfo, claim, step
from clusterproof.checker.check import check_system
from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines import choice
from clusterproof.checker.search.engines.termination import engine
from clusterproof.checker.search.engines.termination.reduced_steps import DeclinedError
from clusterproof.models.kubernetes.components.endpoints import is_answered
from clusterproof.models.kubernetes.property_names import AVAILABLE
from clusterproof.models.kubernetes.recovery.answering_services import is_routed_to, upholds
from clusterproof.models.kubernetes.recovery.second_faults import control_plane_runs
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import ServiceId

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("shares_service", [*only_if_full(False), True])
def test_drawn_clusters_get_the_verdicts_of_all_orders(shares_service):
    """The comparison finds no mistake, and many clusters are compared completely."""
    counts = Counter()

    @for_drawn(24, st.randoms(use_true_random=True))
    def compare(chance: random.Random) -> None:
        with suppress(DeclinedError, TooLargeError):
            description, system = drawn_system(chance, shares_service=shares_service)
            found = compared(system, 4_000, 100_000)
            assert not found.mistakes, description
            counts.update(found.verdicts.values())

    compare()
    assert counts[Verdict.PROVED] + counts[Verdict.REFUTED] >= minimum(8)


@pytest.mark.parametrize(
    ("described", "start", "verdict"),
    [
        ("deployment 2 pause", ROLLOUT, Verdict.PROVED),
        ("deployment 2", ROLLOUT, Verdict.PROVED),  # without preStop, the other pod still answers
        ("deployment 2 pause recreate", ROLLOUT, Verdict.REFUTED),
        ("deployment 2 pause no-probe", ROLLOUT, Verdict.REFUTED),
        ("deployment 1 pause", ROLLOUT, Verdict.REFUTED),
        ("deployment 2 pause no-surge", ROLLOUT, Verdict.REFUTED),
        ("deployment 2 both", ROLLOUT, Verdict.REFUTED),  # the ReplicaSet would not choose each victim of the search
        ("deployment 2 pause surge", ROLLOUT, Verdict.REFUTED),
        ("deployment 2 pause budget", DRAIN, Verdict.REFUTED),
        ("deployment 2 pause budget apart", DRAIN, Verdict.PROVED),
        ("deployment 1", CRASH, Verdict.REFUTED),
        ("deployment 2", CRASH, Verdict.PROVED),
        ("deployment 2", LOST, Verdict.REFUTED),
        ("deployment 2 apart", LOST, Verdict.PROVED),
    ],
)
def test_a_flawed_cluster_is_refuted_and_its_mended_twin_proved(described, start, verdict):
    """The engine alone gives the verdict, and a counterexample is a run of the unreduced system."""
    assert verdicts_of(proof_of(system_of(small(described, workers=2), start))) == {"Service/one": verdict}


@pytest.mark.parametrize(
    ("described", "workers", "start"),
    [
        ("deployment 2 min-ready pause both", 1, ROLLOUT),
        *only_if_full(
            ("ordered 3 pause two-at-once", 1, ROLLOUT),
            ("daemon 2 surge pause", 2, ROLLOUT),
            ("deployment 2 budget min-ready pause", 2, DRAIN),
        ),
    ],
)
def test_larger_clusters_lose_no_rest(described, workers, start):
    """Several timers run at once, and their reports would be too many to write in all orders."""
    assert not mistakes_in_orders(proof_of(system_of(small(described, workers=workers), start)), 60_000)


@step
def ready_pods_keep_their_routes(before: Cluster, after: Cluster, by: StepInfo, s: ServiceId) -> Claims:
    """The law on which the proof rests: see docs/adr/recovery.md."""
    for p in (each for each in before.scope.pods_of_service[s] if upholds(before, s, each)):
        if by.component == "clock" and control_plane_runs(before):
            yield claim(is_routed_to(before, s, p), "time passes only after a ready pod has its routes", p)
        if is_routed_to(before, s, p):
            yield claim(is_answered(before, s), "a ready pod with routes answers for its Service", p)
            yield claim(not upholds(after, s, p) or is_routed_to(after, s, p), "a ready pod keeps its routes", p)


@pytest.mark.parametrize(
    ("described", "workers", "start"),
    [
        ("deployment 1 pause", 1, ROLLOUT),
        ("deployment 2 no-probe", 1, CRASH),
        ("deployment 1 pause", 2, DRAIN),
        *only_if_full(
            ("ordered 2 pause", 1, ROLLOUT),
            ("deployment 1 pause published", 1, ROLLOUT),
            ("deployment 1 pause headless", 1, ROLLOUT),
            ("daemon 2", 2, REBOOT),
            ("deployment 2 apart", 2, LOST),
        ),
    ],
)
def test_ready_pods_keep_their_routes(described, workers, start):
    """A search without any reduction proves the law of the model that the proof assumes."""
    system = attrs.evolve(
        system_of(small(described, workers=workers), start), properties=[ready_pods_keep_their_routes]
    )
    result = check_system(system, reductions=False)

    assert [each.verdict for each in result.properties] == [Verdict.PROVED]


def test_a_proof_names_its_law():
    """The law is among the reductions if the count of pods has used it, which a rollout alone does not."""
    with_outage, alone = (check_system(system_of(small("deployment 2"), ROLLOUT, outage=e)) for e in (True, False))

    assert (with_outage.verdict, with_outage.engine) == (alone.verdict, alone.engine) == (Verdict.PROVED, engine.NAME)
    assert Reduction.LASTING_ROUTES in set(with_outage.reductions) - set(alone.reductions)


def test_a_stale_route_is_a_counterexample_that_replays(monkeypatch):
    """The trace comes from this engine, and its outage strikes before the endpoints are written."""
    monkeypatch.setattr(choice, "_with_shortest_traces", lambda run, *_: run)
    result = check_system(system_of(small("deployment 2 pause no-surge", workers=2), ROLLOUT))
    (trace,) = (trace for each in result.properties for trace in each.traces)
    names = [each.action for each in trace.steps]
    outage = names.index("stop-control-plane")
    deletion = max(number for number, name in enumerate(names[:outage]) if name == "delete_pod")

    assert (result.verdict, result.engine) == (Verdict.REFUTED, engine.NAME)
    assert "program_rules" in names[:deletion]
    assert "program_rules" not in names[deletion:]


def test_the_search_can_stop_at_its_first_counterexample(monkeypatch):
    """A run with stale reports counts as soon as it is found."""
    monkeypatch.setattr(choice, "_with_shortest_traces", lambda run, *_: run)
    system = system_of(small("deployment 2 pause no-surge", workers=2), ROLLOUT)
    first, whole = check_system(system, stop_at_first=True), proof_of(system)

    assert (first.verdict, first.engine) == (Verdict.REFUTED, engine.NAME)
    assert first.states < len(whole.seen)


def test_a_service_without_pods_keeps_the_proof():
    """It never answers, so it neither claims anything nor loses a pod."""
    outside = builder.thing("Service", "outside", spec={"type": "ExternalName", "externalName": "example.com"})
    proof = proof_of(system_of(small("deployment 2", more=(outside,), workers=1), ROLLOUT))

    assert {each.instance.object_name for each in proof.upholding} == {"Service/one", "Service/outside"}
    assert not proof.suspects


def test_recovery_is_proved_beside_the_service():
    """The ends of runs are those of all orders, so they decide whether the replicas converge."""
    system = system_of(small("deployment 2 pause", workers=1), ROLLOUT, properties=[AVAILABLE, "replicas-converge"])
    result = check_system(system)

    assert (result.verdict, result.engine) == (Verdict.PROVED, engine.NAME)
    assert {each.name for each in result.properties} == {AVAILABLE, "replicas-converge"}
    assert not mistakes_in_orders(proof_of(system), 20_000)
