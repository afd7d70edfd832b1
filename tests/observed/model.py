"""Plays the script of a recording with the model: ways in which the model's cluster may go."""

from collections.abc import Iterator, Sequence
from typing import Any

import attrs
from observed.recording import Counts, Recording

from clusterproof.checker.k8s.events.script import EventStep
from clusterproof.checker.k8s.simulator.simulated_cluster import SimulatedCluster
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.topology import NodeSpec, Topology
from clusterproof.models.kubernetes.check_scope import FaultBudget, Scope
from clusterproof.models.kubernetes.cluster import COMPONENTS
from clusterproof.models.kubernetes.manifests import load_manifests
from clusterproof.models.kubernetes.setup.workloads import FIELDS, template_of, with_template
from clusterproof.models.kubernetes.state import Cluster, ConditionStatus, DrainState, PodPhase
from clusterproof.models.kubernetes.state.names import NodeId, ServiceId
from clusterproof.models.kubernetes.state.user_actions import UserActions

SEEDS = 100
REBOOT_SECONDS = 120
MODEL = {action.name: action for component in COMPONENTS for action in component.actions if not action.urgent}
ACTIONS = {
    "lose": "crash_node",
    "boot": "start_node",
    "reboot": "reboot_node",
    "cut": "partition_node",
    "join": "mend_link",
    "release": "apply",
    "crash": "crash_container",
    "away": "stop_control_plane",
    "demand": "change_demand",
}
"""The words of a script that the model calls otherwise."""
STARTUP_SECONDS = 11
"""The played kubelets need a second to start a container, which listens 10 seconds later."""


def courses(recording: Recording) -> Iterator[list[tuple[int, Counts]]]:
    """Ways in which the model's cluster may go, one for each seed: from when on there is how much."""
    applied, script = list(_applied(recording)), tuple(_script(recording.script))
    nodes = _nodes(recording.workers)
    scope = _scope(recording, tuple(NodeId(each.name) for each in nodes), releases=len(applied) - 1)
    topology = Topology(name="observed", nodes=nodes, is_managed=True, kubernetes_version="1.34")
    sim = SimulatedCluster(applied, topology, scope, eager=())
    sim.watch("counts", counts)
    sim.settle()
    empty = sim.mark()
    for seed in range(SEEDS):
        sim.undo(empty)
        sim.seed = seed
        sim.do("apply")
        sim.run()
        began, before, changes = sim.now, sim.watched("counts"), len(sim.changes)
        _play(sim, script, began + recording.seconds)
        yield list({0: before, **{each.time - began: each.value for each in sim.changes[changes:]}}.items())


def _play(sim: SimulatedCluster, script: Sequence[EventStep], end: int) -> None:
    for step in script:
        sim.run(until=sim.now + step.after_seconds)
        while not ((step.when is None or step.when(sim.state)) and sim.do(step.action, *step.arguments)):
            if not sim.advance(end):
                return
            sim.settle()
    sim.run(until=end)


def _scope(recording: Recording, workers: tuple[NodeId, ...], releases: int) -> Scope:
    """What the script needs, and nothing else."""
    count = len(workers)
    faults = {
        "crash-node": count,
        "reboot-node": count,
        "partition-node": 1,
        "crash-container": 1,
        "stop-control-plane": 1,
    }
    demands = tuple(int(each.split()[1]) for each in recording.script if each.startswith("demand"))
    given_up = {"delete_node", "taint_out_of_service"}.intersection(recording.script)
    actions = {"drain": count, "uncordon": count, "apply": releases, "change-demand": len(demands)}
    actions |= {each.replace("_", "-"): 1 for each in given_up}
    return Scope(
        start="apply",
        scheduler="highest-score",
        startup_seconds=STARTUP_SECONDS,
        default_faults=False,
        faults={name: FaultBudget(budget=budget) for name, budget in faults.items()},
        actions={name: budget for name, budget in actions.items() if budget},
        user_actions=UserActions(
            drains=workers, targets=dict.fromkeys(given_up, workers), demands={("Deployment", "web"): demands}
        ),
    )


def _nodes(workers: Sequence[int]) -> tuple[NodeSpec, ...]:
    zones = [zone for zone, size in enumerate(workers, 1) for _ in range(size)]
    return tuple(
        NodeSpec(
            name=f"worker-{number}",
            labels={"kubernetes.io/hostname": f"worker-{number}", "topology.kubernetes.io/zone": f"zone-{zone}"},
            allocatable={"cpu": 4000, "memory": 8 * 2**30, "pods": 110},
        )
        for number, zone in enumerate(zones, 1)
    )


def _applied(recording: Recording) -> Iterator[api.Manifests]:
    """The manifests at first, and after each deed that changes them."""
    now, release = _read(recording.manifests), ""
    yield now
    for deed in recording.script:
        if deed == "apply":
            now = _read(recording.later)
        elif deed.startswith("release"):
            release = deed.partition(" ")[2]
        else:
            continue
        yield _released(now, release) if release else now


def _read(text: str) -> api.Manifests:
    return load_manifests(["web.yaml"], texts={"web.yaml": text})


def _released(manifests: api.Manifests, release: str) -> api.Manifests:
    def released(workload: Any) -> Any:
        template = template_of(workload)
        spec = attrs.evolve(template.spec, listens=release != "bad")
        return with_template(workload, attrs.evolve(template, annotations={"release": release}, spec=spec))

    return attrs.evolve(manifests, **{name: tuple(map(released, getattr(manifests, name))) for name in FIELDS})


def _script(lines: Sequence[str]) -> Iterator[EventStep]:
    """The same as actions of the model."""
    waited, drained = 0, False
    for line in lines:
        what, _, argument = line.partition(" ")
        if what == "wait":
            waited = int(argument)
            continue
        action = ACTIONS.get(what, what)
        if what == "lose" and "boot" in lines:
            action = "reboot_node"
        arguments = (NodeId(f"worker-{argument}"),) if argument.isdigit() and what not in ("away", "demand") else ()
        if what == "demand":
            arguments = ("web", int(argument))
        when = _all_ready if what == "uncordon" else _is_drained if drained else None
        yield EventStep(action=MODEL[action], arguments=arguments, after_seconds=waited, when=when)
        if what == "reboot":
            yield EventStep(action=MODEL["start_node"], after_seconds=REBOOT_SECONDS)
        if what == "away":
            yield EventStep(action=MODEL["start_control_plane"], after_seconds=int(argument))
        waited, drained = 0, what == "drain"


def _is_drained(cluster: Cluster) -> bool:
    return all(state in (DrainState.DONE, DrainState.NONE) for state in cluster.drains.values())


def _all_ready(cluster: Cluster) -> bool:
    return all(node.ready is ConditionStatus.TRUE for node in cluster.nodes.values())


def counts(cluster: Cluster) -> Counts:
    """The same of a state of the model."""
    pods = [pod for p in cluster.pods if (pod := cluster.pods[p]).phase not in (PodPhase.SUCCEEDED, PodPhase.FAILED)]
    ready = sum(each.condition.conditions.ready for each in cluster.services[ServiceId("web")].endpoints.values())
    staying = [each for each in pods if not each.deleting]
    cordoned = [each for each in staying if each.node is not None and cluster.nodes[each.node].unschedulable]
    return ready, len(staying), sum(each.deleting for each in pods), len(cordoned)
