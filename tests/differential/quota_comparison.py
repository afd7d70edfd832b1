"""Draws two workloads under a quota, and compares the searches of the parts with the joined search."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from random import Random
from typing import NamedTuple

import attrs
import pytest
import yaml
from support.harness.commands import run_on
from support.kubernetes.builder import Object, node, quota, requests
from support.kubernetes.small_clusters import OF_SPECS, small

from clusterproof import System
from clusterproof.checker.check.obligations import Obligations
from clusterproof.checker.k8s.recovery import proving
from clusterproof.checker.k8s.recovery.caveats.delaying_quotas import divided_under_quotas
from clusterproof.checker.k8s.recovery.searches.event_search import EventSearch
from clusterproof.checker.search.engines.termination import engine
from clusterproof.checker.search.engines.termination.engine import declarations
from clusterproof.checker.search.engines.termination.reduced_steps import DeclinedError, FieldIsRead, ReducedSteps
from clusterproof.models.kubernetes.components import preemption
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance
from clusterproof.termination import Termination

JOINED = "--set unreachable_quotas=on"
ROOMY_QUOTA, TIGHT_QUOTA, PRIORITIES, FULL_NODES = "roomy quota", "tight quota", "priorities", "full nodes"
"""What a cluster is drawn for. Each has its own part of the argument."""
MAX_STATES = 8_000

# ---------------------------------------------------------------- the clusters

_WORDS = ("pause", "pause", "startup", "budget", "half", "pinned", "impatient", "tolerant", "init", "port", "lock")
_EVENTS = {
    ROOMY_QUOTA: ("upgrade", "worker-lost", "rollout", "container-crash"),
    TIGHT_QUOTA: (*["upgrade"] * 6, *["worker-lost"] * 3, "container-crash"),
    PRIORITIES: (*["upgrade"] * 8, *["rollout"] * 5, "container-crash", "worker-lost"),
    FULL_NODES: (*["upgrade"] * 4, "worker-lost", "rollout", "rollout"),
}


def drawn_input(chance: Random, aim: str) -> tuple[str, list[Object]]:
    """Draw the options and the objects for two workloads, under a quota and on nodes that may just hold them."""
    has_priorities = aim == PRIORITIES or (aim == FULL_NODES and chance.random() < 0.15)
    event = chance.choice(_EVENTS[aim])
    sizes = chance.choice([[1, 1]] * (12 if has_priorities or event == "worker-lost" else 2) + [[2, 1]])
    kinds = [chance.choice(("deployment", "deployment", "ordered", "parallel")) for _ in sizes]
    is_plain = has_priorities or sum(sizes) > 2  # these multiply the states of the joined search
    pairs = [*zip(kinds, sizes, strict=True)]
    words = [" ".join([kind, str(size), *_drawn_words(chance, kind, is_plain=is_plain)]) for kind, size in pairs]
    objects = [*yaml.safe_load_all(small(*words).text())]
    specs = [each["spec"]["template"]["spec"] for each in objects if "template" in each["spec"]]
    for spec in specs:
        for container in (*spec["containers"], *spec.get("initContainers", ())):
            container.update(requests(cpu="900m"))
    if has_priorities:
        chance.choice(specs)["priorityClassName"] = "system-cluster-critical"
    is_tight = aim == TIGHT_QUOTA or (aim != ROOMY_QUOTA and event != "rollout" and chance.random() < 0.4)
    rollout = max(size if kind == "deployment" else 0 for kind, size in pairs)
    pods = sum(sizes) + (0 if is_tight else rollout) - (chance.random() < 0.05)
    objects.append(quota(chance.choice([{"pods": pods}] * 6 + [{"requests.cpu": pods}] * 3 + [{"count/pods": pods}])))
    if aim == FULL_NODES or chance.random() < 0.25:
        cores = [sum(sizes) - 1, chance.choice((1, sum(sizes) - 1))] if aim == FULL_NODES else [sum(sizes) + 1] * 2
        objects += (node(f"worker-{n}", size={"cpu": cpu, "memory": "8Gi"}) for n, cpu in enumerate(cores, 1))
        return event, objects
    return f"{event} --workers 2" if is_plain or chance.random() < 0.7 else event, objects


def _drawn_words(chance: Random, kind: str, *, is_plain: bool) -> list[str]:
    words = chance.sample((*_WORDS, "spread", *OF_SPECS[kind]), chance.randrange(3))
    return [*words, "no-probe"] if chance.random() < (0.7 if is_plain else 0.3) else words


# ---------------------------------------------------------------- resting states and ends


class Rest(NamedTuple):
    """How the pods of one workload rest."""

    workload: str
    is_end: bool
    pods: tuple[str, ...]


def _declared(compiled: Compiled, properties: Sequence[PropertyInstance]) -> Termination:
    """Let the engine `termination` search a system with priorities, in all orders and with all places.

    The general engines need over 100,000 states for two pods, because they also write the fields that nobody reads.
    """
    if not compiled.system.initial_states[0].scope.preempting_pods:
        return declarations(compiled, properties)
    others = (each for each in compiled.instances if each.action not in (preemption.nominate, preemption.preempt))
    declared = declarations(compiled.with_instances(others), properties)
    return attrs.evolve(declared, first=(), equal=attrs.evolve(declared.equal, forgets_places=False))


def rests_of(system: System) -> set[Rest]:
    """Return how each workload may rest. Raises DeclinedError, also if there are too many states."""
    compiled = Compiled(system)
    reduced = ReducedSteps(compiled, _declared(compiled, Obligations.of(compiled, None).open))
    while True:
        reduced.begin()
        with suppress(FieldIsRead):
            return {*_reached_rests(reduced)}


def _reached_rests(reduced: ReducedSteps) -> Iterator[Rest]:
    rows, keys = [*reduced.compiled.initial_rows()], set()
    while rows:
        if (key := reduced.key(row := rows.pop())) in keys:
            continue
        keys.add(key)
        if len(keys) > MAX_STATES:
            raise DeclinedError("there are too many states")
        steps = reduced.steps(row)
        rows += (each.row for each in steps)
        if not any(each.instance.urgent for each in steps):
            is_end = all(each.instance.fairness is None for each in steps)
            yield from _rests_in(reduced.compiled.schema.state(row), is_end=is_end)


def _rests_in(c: Cluster, *, is_end: bool) -> Iterator[Rest]:
    """A part has no drain that another one blocks, so it only rests in such an end. `drains.py` answers for that."""
    nodes = {n: (c.machines[n].up, c.nodes[n].unschedulable) for n in c.nodes}
    for pool in pod_pools(c.scope):
        own = [c.pods[p] for p in pool.pods if p in c.pods]
        pods = tuple(sorted(repr((nodes.get(each.node), each.ready, each.deleting)) for each in own))
        yield Rest(pool.name, False, pods)
        if is_end and not any(each.awaited for p, each in c.pods.items() if p not in pool.pods):
            yield Rest(pool.name, True, pods)


# ---------------------------------------------------------------- the comparison


class Compared(NamedTuple):
    """The outcome for one cluster."""

    outcome: str
    """One of `undivided`, `incomplete`, `equal` and `different`."""
    detail: object = None


def _reasons_of(search: EventSearch) -> set[str]:
    """Return what the argument has to cover for the search of a part."""
    group, room = search.group.under_quota, search.plan.room
    found = {
        TIGHT_QUOTA: group.inputs.tight_quotas,
        PRIORITIES: group.constants.preempting_pods,
        FULL_NODES: room is not None and room.settle(group.workloads, search.question).may_wait,
    }
    return {reason for reason, applies in found.items() if applies} or {ROOMY_QUOTA}


def _checked(options: str, objects: list[Object], aim: str = "") -> tuple[list[str], dict[EventSearch, System]]:
    """Return the words of the cells, and the system of each search. There is none unless a part has the aim."""
    systems, check = {}, EventSearch._checked

    def noting(search, *arguments):
        subject, result = check(search, *arguments)
        if search.has_uncordon and subject.request == search.request:
            systems[search] = subject.system
        return subject, result

    def only_with_the_aim(searches):
        found = divided_under_quotas(searches)
        has_aim = not aim or any(aim in _reasons_of(each) for each in found if each.group.under_quota)
        return found if has_aim else [attrs.evolve(each, is_decided=True) for each in found]

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(EventSearch, "_checked", noting)
        patch.setattr(engine, "declarations", _declared)
        patch.setattr(proving, "divided_under_quotas", only_with_the_aim)
        cells = run_on(f"check --bound states={MAX_STATES} --event {options}", *objects).data["cells"]
    return [each["shown"] for each in cells], systems


def compared(options: str, objects: list[Object], aim: str) -> Compared:
    """Compare the cells, and how each workload rests and ends. The caller blinds the simulations."""
    apart, own = _checked(options, objects, aim)
    if not (parts := {search: system for search, system in own.items() if search.group.under_quota}):
        return Compared("undivided")
    together, joined = _checked(f"{options} {JOINED}", objects)
    if any(whole not in (part, "UNDETERMINED") for part, whole in zip(apart, together, strict=True)):
        return Compared("different", (apart, together))
    if "UNDETERMINED" in together:
        return Compared("incomplete", (apart, together))
    try:
        missing = _missing_rests(parts, joined)
    except DeclinedError as error:
        return Compared("incomplete", str(error))
    return Compared("different", missing) if missing else Compared("equal", together)


def _missing_rests(parts: dict[EventSearch, System], joined: dict[EventSearch, System]) -> set[Rest]:
    """Return the rests of the joined searches that a part lacks.

    The joined model is the whole cluster, so it has each real wait. Late bindings would only add unreal ones.
    """
    whole = {search.question: attrs.evolve(system, delayed=()) for search, system in joined.items()}
    of_joined = {question: rests_of(whole[question]) for question in {each.question for each in parts}}
    missing = set()
    for search, system in parts.items():
        missing |= {e for e in of_joined[search.question] if e.workload in search.group.workloads} - rests_of(system)
    return missing
