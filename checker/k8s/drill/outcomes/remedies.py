"""Finds what ends a permanent outage: its run is played again, and continued with one remedy after the other.

A row gets the first remedy after which it answers again, or has all its pods back. If none helps, it keeps `ACT`.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial

import attrs

from clusterproof.checker.k8s.drill.model.outcome import Origin, ServiceResult
from clusterproof.checker.k8s.drill.model.story import ACT, Reason, Why
from clusterproof.checker.k8s.drill.outcomes.facts import with_premise
from clusterproof.checker.k8s.drill.outcomes.player import Player
from clusterproof.checker.k8s.drill.simulate.calls import Share
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.drill.simulate.obstacles import why_down, why_unscheduled
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.k8s.drill.simulate.strikes import strikes_of
from clusterproof.checker.k8s.drill.simulate.world import World
from clusterproof.checker.k8s.events.catalogue import BY_NAME, Event
from clusterproof.checker.k8s.events.script import EventStep, Script
from clusterproof.checker.search.simulator import LimitError
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.components import faults, images, kubectl, kubectl_nodes
from clusterproof.models.kubernetes.components.endpoints import Availability
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId

Act = Callable[[World], None]
"""Something that the user does. It ends when the cluster is quiet again."""


@frozen
class _Goal:
    """The state in which one cell is repaired."""

    name: str
    called: tuple[str, ...]
    """The subjects that its requests pass, which have to answer, too."""
    lacks_pods: bool
    """Whether it answers anyway, so that the goal is to have all pods back."""


def with_remedies(
    cluster: DrilledCluster, rows: Mapping[str, ServiceResult], runner: Runner, *, is_brief: bool
) -> dict[str, ServiceResult]:
    """Replace `ACT` by the remedies that work. Each run is played again once, for all its rows.

    is_brief: whether only the first screen is shown. Beside a permanent outage, it has no room for the remedy of a
        Service that merely lacks a pod.
    """

    def goals(row: ServiceResult) -> Iterator[tuple[str, Origin, _Goal]]:
        called = tuple(cluster.calls.certain(row.name, Share.ALL)) if row.without_calls else ()
        for event, each in row.outcomes.items():
            if each.remedy == ACT and each.origin is not None and row.broken is None:
                yield event, each.origin, _Goal(row.name, called, each.lacks_pods)

    runs = grouped(
        (origin, goal) for row in rows.values() for part in (row, row.own) for _, origin, goal in goals(part)
    )
    with_outages = [origin for origin, own in runs.items() if not all(each.lacks_pods for each in own)]
    origins = sorted(with_outages if is_brief and with_outages else runs, key=repr)
    player = Player(attrs.evolve(cluster, tries_remedies=True))
    alike = grouped((_beginning(player, each), (each, [*dict.fromkeys(runs[each])])) for each in origins)
    found: dict[Origin, dict[_Goal, Reason]] = {}
    for _, remedies in runner.results(partial(_tried_in_turn, player), [*alike.values()], "remedies"):
        found |= remedies

    def repaired(row: ServiceResult) -> ServiceResult:
        remedies = {event: found.get(origin, {}).get(goal, ACT) for event, origin, goal in goals(row)}
        outcomes = {event: attrs.evolve(row.outcomes[event], remedy=each) for event, each in remedies.items()}
        own = row.without_calls and repaired(row.without_calls)
        return attrs.evolve(row, outcomes={**row.outcomes, **outcomes}, without_calls=own)

    return {name: repaired(row) for name, row in rows.items()}


def _beginning(player: Player, origin: Origin) -> object:
    """A value that is equal for the runs whose last event strikes the same cluster."""
    return origin.placement, origin.spare_names, origin.path[:-1], player.needs_new_nodes([origin.event])


def _tried_in_turn(player: Player, runs: Sequence[tuple[Origin, Sequence[_Goal]]]) -> dict[Origin, dict[_Goal, Reason]]:
    """The remedies for runs with the same beginning, which is played only once."""
    try:
        world, _ = player.before(runs[0][0])
    except LimitError:
        return {}
    found = {}
    for origin, goals in runs:
        name, number = origin.path[-1]
        script = strikes_of(BY_NAME[name], world, world.pod_nodes())[number].script
        with world.undone():
            found[origin] = _tried(world, BY_NAME[name], script, goals)
    return found


def _tried(world: World, event: Event, script: Script, goals: Sequence[_Goal]) -> dict[_Goal, Reason]:
    """The remedies for the goals of one run; none if it reaches a limit."""
    pods = {each.name: world.subjects[each.name].running(world.state) for each in goals}
    try:
        world.play(event, script, {}).require_end()
    except LimitError:
        return {}

    def failing(goal: _Goal) -> list[str]:
        """The workloads that keep a goal from being reached now."""
        own = world.subjects[goal.name]
        if goal.lacks_pods:
            return [*own.workloads] if own.running(world.state) < pods[goal.name] else []
        needed = (name for workload in own.workloads for name in sorted(world.needs.of(workload)))
        subjects = filter(None, map(world.subjects.get, (goal.name, *goal.called)))
        down = [each for each in subjects if each.availability(world.state) is Availability.NONE_ANSWERED]
        down += [world.subjects[name] for name in needed] if down else []
        return [name for each in down for name in each.workloads]

    down = {goal: names for goal in goals if (names := failing(goal))}
    obstacles = {goal: why_down(world.part(names)) for goal, names in down.items()}
    found: dict[_Goal, Reason] = {}
    for kind, acts in _remedies(event, script, world.state):
        left = [goal for goal in obstacles if goal not in found]
        with world.undone(), suppress(LimitError):
            for act in acts if left else ():
                act(world)
            for goal in left:
                if not (names := failing(goal)):
                    found[goal] = Reason(kind, obstacle=_worth_naming(obstacles[goal], kind))
                elif kind is Why.DELETE_NODE and (pending := why_unscheduled(world.part(names))):
                    # Only now does a StatefulSet create the pod that stays Pending.
                    obstacles[goal] = attrs.evolve(pending, kind=Why.PENDING_WITHOUT_NODE)
    found = {goal: attrs.evolve(ACT, obstacle=each) for goal, each in obstacles.items()} | found
    return {goal: with_premise(each, world, down[goal]) for goal, each in found.items()}


_RETURNS = Why.RETURN_WORKER, Why.RETURN_WORKERS


def _worth_naming(obstacle: Reason | None, remedy: Why) -> Reason | None:
    """Other remedies than the return of a node imply their obstacle. But none says that a webhook has kept a pod."""
    return obstacle if obstacle and (remedy in _RETURNS or obstacle.kind is Why.KEPT_BY_WEBHOOK) else None


def _remedies(event: Event, script: Script, c: Cluster) -> list[tuple[Why, Sequence[Act]]]:
    """The remedies that are possible after a script, the easiest first. A replaced machine cannot come back."""
    is_replaced = event.replaces_nodes or any(step.action is kubectl_nodes.delete_node for step in script)
    crashes = () if is_replaced else (step for step in script if step.action is faults.crash_node)
    lost = [NodeId(str(step.arguments[0])) for step in crashes]
    # A pod with a nodeName would be created for the deleted Node and collected again, without end.
    named = {c.scope.template(p, pod.owner).spec.node_name for p, pod in c.pods.items()}
    deletable = [n for n in lost if n not in named]
    delete_nodes = partial(_take, [EventStep(action=kubectl_nodes.delete_node).on(n) for n in deletable])
    candidates: list[tuple[Why, object, Sequence[Act]]] = [
        (Why.ROLL_BACK, event.release == "bad", [World.apply_again]),
        (Why.ROLL_BACK_AND_DELETE, event.release == "bad", [World.apply_again, _delete_unready_pods]),
        (Why.REPAIR_RELEASE, images.are_broken(c), [partial(_take, [EventStep(action=faults.mend_images)])]),
        (Why.DELETE_NODE, deletable, [delete_nodes]),
        (Why.CREATE_POD, c.scope.bare_pods and event.release == "none", [delete_nodes, World.apply_again]),
        (Why.DELETE_WEBHOOK, len(c.webhook_configurations), [_delete_webhooks]),
        (_RETURNS[len(lost) > 1], lost, [partial(_bring_back, lost)]),
        (Why.DELETE_PODS, True, [_delete_unready_pods]),
    ]
    return [(kind, acts) for kind, is_possible, acts in candidates if is_possible]


def _take(steps: Sequence[EventStep], world: World) -> None:
    world.follow(attrs.evolve(step, is_optional=True) for step in steps)


def _delete_unready_pods(world: World) -> None:
    pods = (p for p, pod in world.state.pods.items() if not pod.ready and p in world.workload_of)
    _take([EventStep(action=kubectl.delete_pod).on(p) for p in pods], world)


def _delete_webhooks(world: World) -> None:
    def delete(c: Cluster) -> None:
        for each in c.webhook_configurations.values():
            each.exists = False

    world.sim.edit(delete)
    world.follow()


def _bring_back(nodes: Sequence[NodeId], world: World) -> None:
    def repair(c: Cluster) -> None:
        for n in nodes:
            c.machines[n].lost = False

    world.sim.edit(repair)
    _take([EventStep(action=faults.start_node).on(n) for n in nodes], world)
