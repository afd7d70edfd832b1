"""Lists the ways in which an event can strike a quiet cluster, and marks those that may give a new outcome."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

import attrs

from clusterproof.checker.k8s.cluster.nodes.workers import workers_of
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex
from clusterproof.checker.k8s.drill.simulate.world import World
from clusterproof.checker.k8s.events.catalogue import Event
from clusterproof.checker.k8s.events.script import Script, Site
from clusterproof.checker.k8s.events.scripts.nodes import repair
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.components import kubectl
from clusterproof.models.kubernetes.components.faults import APPLICATION, SIDECARS
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of
from clusterproof.models.kubernetes.state import Cluster, ContainerState
from clusterproof.models.kubernetes.state.names import NodeId, PodId

PodNodes = Mapping[PodId, NodeId | None]


@frozen(kw_only=True)
class Strike:
    """One way in which an event happens."""

    script: Script
    exposed: frozenset[str] = frozenset()
    """The subjects that lose too many pods, although these could have been apart."""
    is_repetition: bool = False
    """Whether it takes only pods of DaemonSets, and an earlier strike takes as many of each."""
    is_part: bool = False
    """Whether it rolls out only one workload, so that no other workload frees capacity for it."""


def strikes_of(event: Event, world: World, pod_nodes: PodNodes) -> list[Strike]:
    """Every way in which an event can happen to the cluster now."""
    if world.cluster.present.only_nodes and event.release != "none":
        return []  # the question is about the pods where they are now
    pods = {name: [p for p in own if p in pod_nodes] for name, own in world.pods_of.items()}
    site = attrs.evolve(world.cluster.site, pods=pods)
    scripts = event.scripts(site)
    if event.strikes == "all":
        own = () if event.release == "none" else _released_alone(event, world, site)
        return [*(Strike(script=script) for script in scripts), *(Strike(script=each, is_part=True) for each in own)]
    if event.strikes == "pod":
        return [Strike(script=_on_pods(script, each)) for script in scripts for each in _rounds(world)]
    if event.strikes == "worker":
        struck = site.struck(workers_of(site.nodes))
        repairs = {n: repair(site, n) for n in struck if event.is_repaired(site)}
        scripts = [(*_on(script, n), *repairs.get(n, ())) for script in scripts for n in struck]
    strikes = list(_on_nodes(scripts, world, pod_nodes))
    return [*strikes, *_with_followers_last(strikes, world, pod_nodes)]


def _with_followers_last(strikes: Sequence[Strike], world: World, pod_nodes: PodNodes) -> Iterator[Strike]:
    """If capacity is short, repeat the strikes that hit pods with a required affinity, in the worst order.

    The pods that they follow are placed first, then all other pods may fill those nodes, and the followers come last.
    Few random orders are like that.
    """
    workloads = world.cluster.site.workloads
    terms = [(each, term) for each in workloads for term in template_of(each).spec.required_pod_affinity]
    if not terms or not world.cluster.competes_for_capacity:
        return
    index, followers = WorkloadIndex(workloads), {full_name(each) for each, _ in terms}
    turns = {full_name(other): -1 for each, term in terms for other in index.matched_by(each, term)}
    turns |= dict.fromkeys(followers, 1)
    nodes = {pod_nodes.get(p) for name in followers for p in world.pods_of.get(name, ())}
    for strike in strikes:
        if any(not nodes.isdisjoint(step.arguments) for step in strike.script):
            first = attrs.evolve(strike.script[0], arrival=lambda p: turns.get(world.workload_of.get(p, ""), 0))
            yield attrs.evolve(strike, script=(first, *strike.script[1:]))


def _released_alone(event: Event, world: World, site: Site) -> Iterator[Script]:
    """The scripts that release one workload, where that may do more harm: others probe it, or keep it from a node.

    In a joint release, the bad release of another workload can also hold up one that no readiness probe would stop, by
    taking its place or blocking its start.
    """
    numbers, cluster = world.documents[event.release], world.cluster
    workloads = {full_name(each): each for each in site.workloads}
    for number in numbers if len(numbers) > 1 else ():
        name = str(world.sim.scope.documents[number].workload)
        is_rival = cluster.competes_for_capacity or name in cluster.neighbours
        if event.release == "good":
            may_differ = is_rival or name in world.needs.probed
        else:
            is_probed = any(each.readiness_probe for each in template_of(workloads[name]).spec.containers)
            may_differ = not is_probed and (is_rival or world.needs.may_wait(name))
        for script in event.scripts(attrs.evolve(site, workloads=[workloads[name]])) if may_differ else ():
            yield tuple(attrs.evolve(step, only=number) if step.action is kubectl.apply else step for step in script)


def _on(script: Script, target: str) -> Script:
    return tuple(step.on(target) if step.action.parameters and not step.arguments else step for step in script)


def _on_pods(script: Script, pods: list[tuple[PodId, str]]) -> Script:
    return tuple(attrs.evolve(step, choice=choice) for p, choice in pods for step in _on(script, p))


def _rounds(world: World) -> list[list[tuple[PodId, str]]]:
    """Choose one pod of each kind and the container that crashes, in rounds that hit each Service at most once.

    The pods of a workload are of one kind if the same Services select them. A pod does not crash together with a
    Service that it needs, because that would be two faults.
    """
    c = world.state
    services = grouped((p, str(s)) for s, pods in c.scope.pods_of_service.items() for p in pods)
    for a, address in c.scope.traffic.addresses.items():
        for p in (p for s in address.services for p in c.scope.pods_of_service[s] if len(address.services) > 1):
            services[p].append(a)
    rounds: list[tuple[list[tuple[PodId, str]], set[str], set[str]]] = []
    for name, pods in world.pods_of.items():
        kinds = {(name, *services.get(p, ())): p for p in reversed(pods) if _runs(c, p)}
        needed = {each.removeprefix("Service/") for each in world.needs.of(name)}
        for affected, p in kinds.items():
            for choice in (APPLICATION, SIDECARS) if p in c.scope.sidecar_pods else (APPLICATION,):
                apart = (each for each in rounds if each[1].isdisjoint((*affected, *needed)))
                free = next((each for each in apart if each[2].isdisjoint(affected)), None)
                if free is None:
                    rounds.append(free := ([], set(), set()))
                free[0].append((p, choice))
                free[1].update(affected)
                free[2].update(needed)
    return [pods for pods, _, _ in rounds]


def _runs(c: Cluster, p: PodId) -> bool:
    return p in c.containers and c.containers[p].state is ContainerState.RUNNING


def _on_nodes(scripts: list[Script], world: World, pod_nodes: PodNodes) -> Iterator[Strike]:
    on: dict[object, list[PodId]] = grouped((n, p) for p, n in pod_nodes.items())
    c, seen = world.state, set[object]()
    groups = _groups(world, pod_nodes)
    single = {name for name, each in world.subjects.items() if each.pods is not None and each.pods <= each.needed}
    for script in scripts:
        nodes = dict.fromkeys(argument for step in script for argument in step.arguments)
        pods = [p for n in nodes for p in on.get(n, ())]
        lost = Counter(group for p in pods for group in groups.get(p, ()))
        kinds = (world.workload_of.get(p, p) if c.scope.is_daemon_pod(c.pods[p].owner) else p for p in pods)
        taken = tuple(sorted(kinds))
        exposed = frozenset(group.subject for group, count in lost.items() if count > group.spare)
        exposed |= world.needs.asking(exposed) - single  # these go down with their own pod anyway
        yield Strike(script=script, exposed=exposed, is_repetition=taken in seen)
        seen.add(taken)


@frozen(eq=False)
class _Group:
    """Some pods of a subject, and the number of them that it can lose."""

    subject: str
    spare: int


def _groups(world: World, pod_nodes: PodNodes) -> Mapping[PodId, list[_Group]]:
    """The groups of each pod. Each workload is a group, because it may be the only one that answers some port."""
    found: dict[PodId, list[_Group]] = {}
    for subject in world.subjects.values():
        own = [[p for p in world.pods_of.get(name, ()) if pod_nodes.get(p)] for name in subject.workloads]
        for pods in (*own, *([[p for each in own for p in each]] if len(own) > 1 else ())):
            if len(pods) > subject.needed:
                group = _Group(subject.name, len(pods) - subject.needed)
                for p in pods:
                    found.setdefault(p, []).append(group)
    return found
