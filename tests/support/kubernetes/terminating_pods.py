"""Clusters in which pods are deleted, and the states in which they rest, with and without letting pods stop last."""

import random
import re
from collections import Counter
from typing import Any

import attrs
from support.kubernetes.clusters import WORKER, WORKER2, deployment, disruption_budget, service, small_system
from support.kubernetes.variety import PROBE

from clusterproof import System
from clusterproof.checker.check.selection import instances_of
from clusterproof.checker.search.engines.choice import run_learned
from clusterproof.checker.search.engines.partial_order.proving import promised_last, prove
from clusterproof.checker.search.shared.options import Options
from clusterproof.models.kubernetes.late_termination import LATE_TERMINATION, is_listed
from clusterproof.properties.catalogue import CATALOGUE
from clusterproof.runtime.compiled import Compiled

PRE_STOP = "lifecycle: {preStop: {sleep: {seconds: 5}}}"
NO_GRACE = "terminationGracePeriodSeconds: 0"
LISTED = [judged for parts in CATALOGUE.values() for judged in parts if is_listed(judged)]

POD = re.compile(r"\[web-[a-z]\]")

DRAIN = {"drains": (WORKER,), "actions": {"drain": 1}}
ROLLOUT = {"rollouts": 1, "actions": {"rollout": 1}}
DRAIN_AND_ROLLOUT = DRAIN | ROLLOUT | {"actions": {"drain": 1, "rollout": 1}}


def cluster(*documents: str, **options: Any) -> System[Any]:
    """Return a system with two workers and the listed properties."""
    return small_system(*documents, **{"workers": 2, "mapped": False, "properties": LISTED, **options})


def rolling(surge: int, unavailable: int) -> str:
    """Return the strategy of a rolling update."""
    return f"{{type: RollingUpdate, rollingUpdate: {{maxSurge: {surge}, maxUnavailable: {unavailable}}}}}"


def cluster_of_seed(seed: int) -> System[Any]:
    """Return a small cluster that meets all conditions."""
    chance = random.Random(seed)
    replicas, commands = chance.choice(
        [
            (1, DRAIN_AND_ROLLOUT),
            (1, {"drains": (WORKER, WORKER2), "actions": {"drain": 2}}),
            (1, {"scales": (1, 2), "actions": {"scale": 2}}),
            (1, ROLLOUT | {"actions": {"rollout": 1, "cordon": 1}}),
            (2, DRAIN),
            (2, ROLLOUT),
            (1, DRAIN | {"scales": (0,), "actions": {"drain": 1, "scale": 1}}),
            (4, {"scales": (1,), "actions": {"scale": 1}}),
        ]
    )
    hook, spec = chance.choice([(PRE_STOP, ""), (PRE_STOP, ""), ("", ""), ("", ""), ("", NO_GRACE)])
    web = deployment(
        replicas,
        strategy=rolling(*chance.choice([(1, 0), (0, 1), (1, 1)])),
        min_ready_seconds=chance.choice([0, 0, 5]),
        container=", ".join(filter(None, (chance.choice([PROBE, PROBE, ""]), hook))),
        spec=spec,
    )
    limit = chance.choice(["maxUnavailable: 1", "minAvailable: 1", "minAvailable: 50%", "maxUnavailable: 100%"])
    policy = chance.choice(["", ", unhealthyPodEvictionPolicy: AlwaysAllow"])
    traffic = chance.choice(["", "", "publishNotReadyAddresses: true", "externalTrafficPolicy: Local"])
    documents = web, service(traffic), disruption_budget(limit + policy)
    names = 4 if replicas == 1 else 2
    return cluster(*documents, pods_per_replica=names, startup_seconds=chance.choice([0, 5]), **commands)


def obstacles(system: System[Any]) -> list[str]:
    """Return why pods may not stop last in a proof of all properties of a system."""
    compiled, told = Compiled(system), list[str]()
    last = promised_last(compiled, instances_of(compiled, system.properties), told.extend)
    assert last == (() if told else LATE_TERMINATION.actions)
    return [
        line.removeprefix("kubelet.hear_deletion, kubelet.stop_container: not independent, because ") for line in told
    ]


@attrs.frozen
class Seen:
    """What a search shows, without the names of pods: where time passes, where runs end, and the verdicts."""

    pauses: frozenset[object]
    ends: frozenset[object]
    verdicts: frozenset[object]
    states: int = attrs.field(eq=False)


def seen_in(system: System[Any], *, last: bool) -> Seen:
    """Search a system while reports are written last; last: whether pods stop last, whatever the conditions say."""
    compiled, runs = Compiled(attrs.evolve(system, alike={})), []

    def engine(*arguments):
        runs.append(run_learned(*arguments))
        return runs[-1]

    prove(
        compiled,
        instances_of(compiled, system.properties),
        Options(),
        engine,
        last=LATE_TERMINATION.actions if last else (),
    )
    run = runs[0]
    assert run.pauses is not None, run.exhausted
    assert run.ends is not None
    return Seen(
        pauses=frozenset(_without_names(compiled, row) for row in run.pauses),
        ends=frozenset(_without_names(compiled, row) for row in run.ends),
        verdicts=frozenset((each.instance.prop, each.verdict) for each in run.answers if each.verdict is not None),
        states=run.states,
    )


def _without_names(compiled: Compiled, row: str) -> object:
    """Return the same for states that differ only in the names of their pods."""
    fields: dict[str, list[object]] = {}
    for slot in compiled.schema.slots:
        pod = POD.search(slot.path)
        fields.setdefault(pod[0] if pod else "", []).append(compiled.schema.value_at(row, slot.number))
    return tuple(fields.pop("")), frozenset(Counter(map(tuple, fields.values())).items())
