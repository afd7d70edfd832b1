"""Compares the proof of `service-available` with searches that take steps and write reports in all orders."""

import random
from collections.abc import Iterator

import attrs
from attrs import Factory, define
from support.kubernetes.recovery import TooLargeError, Unstopped, proof_of, systems_of
from support.kubernetes.second_faults import CRASH, LOST, OUTAGE, REBOOT
from support.kubernetes.small_clusters import SmallCluster, cluster_for_services

from clusterproof import System
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.choice import run_learned
from clusterproof.checker.search.engines.termination.depth_first import DepthFirst
from clusterproof.checker.search.engines.termination.random_runs import MissedStartError, RandomRuns
from clusterproof.checker.search.engines.termination.reduced_steps import DeclinedError
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.shared.stopping import Watchdog
from clusterproof.models.kubernetes.property_names import AVAILABLE

ROLLOUT, DRAIN = "rollout", "drain"
EVENTS = {ROLLOUT: "rollout", DRAIN: "drain", CRASH: "container-crash", LOST: "worker-lost", REBOOT: "worker-lost"}
"""The event that begins with each command or fault."""


def system_of(cluster: SmallCluster, start: str, *, outage: bool = True, **asked: object) -> System:
    """Return the system in which the Services are checked under one event, with all workloads in one group."""
    starts = [start, f"{start}-stateful-set", f"{start}-daemon-set"]
    asked = {"events": [EVENTS[start]], "properties": [AVAILABLE]} | asked
    found = next(systems_of(cluster, starts, asked.pop("faults", {OUTAGE: 1} if outage else None), **asked), None)
    if found is None:
        raise DeclinedError("the event does not apply to these workloads")
    return found


def drawn_system(chance: random.Random, *, shares_service: bool) -> tuple[str, System]:
    """Draw a cluster and an event, mostly with an outage, and return their description and their system."""
    start = chance.choice((ROLLOUT, ROLLOUT, ROLLOUT, ROLLOUT, DRAIN, DRAIN, DRAIN, CRASH, LOST, REBOOT))
    cluster, outage = cluster_for_services(chance, start, shares_service=shares_service), chance.random() < 0.85
    description = f"{cluster.workloads} {cluster.settings} under {start}, outage {outage}"
    return description, system_of(cluster, start, outage=outage)


class _AllOrders(Unstopped):
    """The same search without steps that go first, without widened actions, and without forgetting places."""

    def __init__(self, proof: DepthFirst) -> None:
        declared = proof.reduced.declared
        equal = attrs.evolve(declared.equal, forgets_places=False)
        super().__init__(proof.compiled, attrs.evolve(declared, first=[], widened={}, equal=equal), proof.properties)

    def _forget(self) -> None:
        super()._forget()
        self.rows: dict[object, str] = {}

    def _visit(self, row, key):
        self.rows[key] = row
        return super()._visit(row, key)


def mistakes_in_orders(proof: DepthFirst, max_states: int) -> set[str]:
    """Return what the proof lacks of all orders of the steps other than reports. Raises TooLargeError."""
    every = _AllOrders(proof)
    every.run(Watchdog(Options().bounded(states=max_states), []))
    return set(_differences(proof, every))


def _differences(proof: DepthFirst, every: _AllOrders) -> Iterator[str]:
    for key, row in every.rows.items():
        own = proof.reduced.key(row)
        if key in every.rests and every.reduced.is_steady(row) and own not in proof.rests:
            yield "rest"
        # This is stricter than the proof needs, which asks only where a span begins.
        for few, all_of in zip(proof.upholding, every.upholding, strict=True):
            if own in proof.seen and few.most_losses.get(own, -1) < all_of.most_losses.get(key, -1):
                yield "losses"
    if not set(every.suspects) <= set(proof.suspects):
        yield "suspect"
    if not set(every.bad_ends) <= set(proof.bad_ends):
        yield "end"


def verdicts_of(proof: DepthFirst) -> dict[str, Verdict]:
    """Return for each Service whether it answers while time passes. UNDETERMINED: the general engines would decide."""
    found = {each.instance.object_name: Verdict.PROVED for each in proof.upholding}
    for each, runs in proof.suspects.items():
        found[each.object_name] = Verdict.REFUTED if runs.found else Verdict.UNDETERMINED
    return found


def true_verdicts(proof: DepthFirst, max_states: int) -> dict[str, Verdict]:
    """Return the same from a search that also writes endpoints and rules in all orders. Raises TooLargeError."""
    asked = [each.instance for each in proof.upholding]
    answers = run_learned(proof.compiled, asked, Options().bounded(states=max_states)).answers
    if any(each.verdict is Verdict.UNDETERMINED for each in answers):
        raise TooLargeError
    return {each.instance.object_name: each.verdict or Verdict.PROVED for each in answers}


@define
class Comparison:
    """The verdicts of a proof, and its mistakes."""

    verdicts: dict[str, Verdict]
    mistakes: set[str] = Factory(set)


def compared(system: System, max_states: int = 8_000, max_with_reports: int = 300_000) -> Comparison:
    """Compare rests, losses and verdicts, and take the random runs. Raises DeclinedError and TooLargeError."""
    proof = proof_of(system, max_states)
    found = Comparison(verdicts_of(proof), mistakes_in_orders(proof, max_states))
    truth = true_verdicts(proof, max_with_reports)
    if any(verdict not in (truth[name], Verdict.UNDETERMINED) for name, verdict in found.verdicts.items()):
        found.mistakes.add("verdict")
    try:
        RandomRuns(proof, lambda: None).take()
    except DeclinedError, MissedStartError:
        found.mistakes.add("random run")
    return found
