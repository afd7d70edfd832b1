"""A proof under two faults has the ends, the verdicts and the steps of containers of a search in all orders."""

import random
from collections import Counter
from contextlib import suppress

import pytest
from hypothesis import strategies as st
from support.harness.effort import for_drawn, minimum
from support.kubernetes.builder import as_text, workload
from support.kubernetes.recovery import TooLargeError, proof_of
from support.kubernetes.second_faults import (
    CRASH,
    INVARIANTS,
    KILL,
    LOST,
    OUTAGE,
    PARTITION,
    REBOOT,
    compared,
    drawn_system,
    system_under,
)
from support.kubernetes.small_clusters import small

from clusterproof import Bounds, Component
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines import choice
from clusterproof.checker.search.engines.termination import engine
from clusterproof.checker.search.engines.termination.reduced_steps import DeclinedError
from clusterproof.models.kubernetes.property_names import SURVIVE
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.testing import built_in, plant, system_from

pytestmark = pytest.mark.slow

ONE_POD = small("deployment 1 no-probe", workers=2)


def test_drawn_clusters_lose_no_end():
    """The comparison finds no mistake, and many clusters are compared completely."""
    counts = Counter()

    @for_drawn(40, st.randoms(use_true_random=True))
    def compare(chance: random.Random) -> None:
        description, system = drawn_system(chance)
        with suppress(DeclinedError, TooLargeError):
            found = compared(proof_of(system), 5_000)
            assert found.mistakes == {}, description
            counts.update(complete=1, container_steps=found.container_steps)

    compare()
    assert counts["complete"] >= minimum(10)
    assert counts["container_steps"] >= minimum(10)


@pytest.mark.parametrize(
    ("described", "faults"),
    [("deployment 1", (REBOOT, OUTAGE)), ("parallel 1 pinned", (PARTITION, KILL)), ("deployment 2", (LOST, CRASH))],
)
def test_aimed_clusters_lose_no_end(described, faults):
    """Every fault is compared in every run, also where the drawn clusters are too large."""
    assert compared(proof_of(system_under(small(described, workers=2), *faults)), 20_000).mistakes == {}


@pytest.mark.parametrize("has_shortest_traces", [False, True])
@pytest.mark.parametrize(("described", "verdict"), [("deployment 1", Verdict.PROVED), ("parallel 1", Verdict.REFUTED)])
def test_each_object_gets_the_verdict_of_all_orders(described, verdict, has_shortest_traces, monkeypatch):
    """An id that no pod ever gets has no verdict, and the trace of a bad end replays."""
    if not has_shortest_traces:
        monkeypatch.setattr(choice, "_with_shortest_traces", lambda run, *_: run)
    system = system_under(small(described, workers=2), LOST, OUTAGE)
    reduced, whole = check_system(system), check_system(system, reductions=False)

    assert reduced.verdict is verdict
    assert {e.key: e.verdict for e in reduced.properties} == {e.key: e.verdict for e in whole.properties}


def test_a_spare_id_is_not_proved():
    """The successor of the pod finds no worker, so only one id of the pool ever gets a container."""
    result = check_system(system_under(small("deployment 1", workers=1), LOST, OUTAGE))
    of_pods = [each.verdict for each in result.properties if each.key[1].startswith("Pod/")]

    assert (of_pods.count(Verdict.PROVED), set(of_pods)) == (1, {Verdict.PROVED, None})


def test_a_property_of_one_pod_is_refuted_by_the_general_engines(monkeypatch):
    """No equal or spare id stays undetermined if a container cannot read its variables behind a broken link."""
    monkeypatch.setattr(choice, "_with_shortest_traces", lambda run, *_: run)
    container, pod = {"envFrom": [{"configMapRef": {"name": "words"}}]}, {"tolerations": [{"operator": "Exists"}]}
    words = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "words"}}
    manifests = as_text(workload("web", container, pod=pod), words)
    faults = {OUTAGE: 0, CRASH: 1, PARTITION: {"budget": 1, "heals": False}}
    system = system_from(manifests=manifests, settings={"workers": 2}, faults=faults, properties=[SURVIVE])

    assert {each.verdict for each in check_system(system).properties} == {Verdict.REFUTED, None}


def test_own_and_replaced_actions_keep_the_general_engines():
    """The arguments cover only the built-in actions, even if a replacement does the same."""
    own = Component("own")

    @own.action
    def idle(c: Cluster) -> None:
        """Nothing changes."""

    def same(cluster, node, pod):
        built_in("kubelet.stop_container").function(cluster, node, pod)

    plain = system_under(ONE_POD, LOST, OUTAGE)
    arguments = {"faults": {LOST: 1, CRASH: 0}, "properties": INVARIANTS, "settings": ONE_POD.settings}
    extended = system_from(manifests=ONE_POD.text(), components=[own], **arguments)

    assert check_system(plain).engine == engine.NAME
    for system in (extended, plant(plain, replace={"kubelet.stop_container": same})):
        assert check_system(system, bounds=Bounds(states=100)).engine != engine.NAME


@pytest.mark.parametrize(
    ("faults", "why"),
    [
        ({LOST: 1, OUTAGE: {"budget": 1, "heals": False}}, "before its reports"),
        ({LOST: 1, "ignore-sigterm": 1}, "does not cover"),
        ({LOST: 1, OUTAGE: 2}, "each happen once"),
    ],
)
def test_other_faults_are_declined(faults, why):
    """The arguments cover one outage that ends, one killed process or one crash."""
    budgets = {OUTAGE: 0, CRASH: 0} | faults
    system = system_from(manifests=ONE_POD.text(), settings=ONE_POD.settings, faults=budgets, properties=INVARIANTS)
    with pytest.raises(DeclinedError, match=why):
        proof_of(system)
