"""The simulated cluster: all applications on all nodes, and everything else that takes capacity there."""

from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property
from graphlib import CycleError, TopologicalSorter
from typing import Any

import attrs
from attrs import Factory

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, Purpose, service_name
from clusterproof.checker.k8s.cluster.facts.dependencies.modelled import with_needs
from clusterproof.checker.k8s.cluster.facts.quotas import counted_namespaces
from clusterproof.checker.k8s.cluster.facts.related_objects import selected_jobs
from clusterproof.checker.k8s.cluster.facts.storage import disk_users
from clusterproof.checker.k8s.cluster.invented import Invented
from clusterproof.checker.k8s.cluster.nodes.assumed_labels import without_labels
from clusterproof.checker.k8s.cluster.nodes.node_pools import Pools
from clusterproof.checker.k8s.cluster.present.record import Present
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex
from clusterproof.checker.k8s.drill.model.outcome import ServiceResult
from clusterproof.checker.k8s.drill.model.story import Cut, Defect, Reason, Why
from clusterproof.checker.k8s.drill.plan.failing_starts import failing_starts
from clusterproof.checker.k8s.drill.plan.present import existing_pods, with_present_pods
from clusterproof.checker.k8s.drill.plan.shape import shape_of
from clusterproof.checker.k8s.drill.plan.shrinking import with_fewer_pods
from clusterproof.checker.k8s.drill.simulate.calls import Calls
from clusterproof.checker.k8s.drill.simulate.capacity import has_ample_capacity
from clusterproof.checker.k8s.drill.simulate.subjects import all_subjects
from clusterproof.checker.k8s.drill.simulate.versions import versions_of, with_missing
from clusterproof.checker.k8s.events.catalogue import BY_NAME, Release
from clusterproof.checker.k8s.events.script import Site, Transition
from clusterproof.checker.k8s.events.scripts.nodes import drainable
from clusterproof.checker.k8s.events.scripts.workloads import released_replicas, sizes
from clusterproof.checker.k8s.simulator.simulated_cluster import FixedPod
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import ResourceQuota, WebhookConfiguration
from clusterproof.models.kubernetes.api.jobs import Job
from clusterproof.models.kubernetes.api.needs import Need
from clusterproof.models.kubernetes.api.pods import REPLACED_ONCE, REPLACED_TWICE
from clusterproof.models.kubernetes.api.traffic import Traffic
from clusterproof.models.kubernetes.check_scope import FAULTS, USER_ACTIONS, FaultBudget, Scope
from clusterproof.models.kubernetes.setup.constants.admission import can_refuse
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.selected_pods import selects
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    only_workloads,
    replicas_of,
    template_of,
    with_pod_spec,
    with_template,
)
from clusterproof.models.kubernetes.state.names import ServiceId, WorkloadId
from clusterproof.models.kubernetes.state.user_actions import UserActions

RELEASED = "clusterproof/release"
"""The annotation that makes a template a new one."""


@frozen(kw_only=True, eq=False, slots=False)
class DrilledCluster:
    """The input of a simulation. It is sent to other processes."""

    applications: tuple[Application, ...]
    topology: api.Topology
    startup_seconds: int = 10
    """The time from the start of a container until it listens."""
    startup_given: bool = False
    """Whether the user gave `startup_seconds`. Otherwise containers are assumed to start before a probe kills them."""
    rest: api.Manifests = Factory(api.Manifests)
    """Objects without a row that use or limit capacity: load generators, running Jobs, quotas and LimitRanges."""
    background: tuple[FixedPod, ...] = ()
    """The pods of other applications, which never move."""
    present: Present = Factory(Present)
    """The state of the real cluster; empty unless a dump shows it."""
    labels_known: bool = True
    """Whether the nodes have their real labels. Otherwise they are assumed to have the labels that pods ask for."""
    unknown_labels: frozenset[str] = frozenset()
    """The node labels whose values are unknown. Every worker is assumed to have the value that a pod asks for."""
    invented: Invented = Factory(Invented)
    """The facts that get their most harmless value."""
    needs: Mapping[str, tuple[Need, ...]] = Factory(dict)
    """The needs of each workload's probes and start. A Service that is not in the cluster is assumed to answer."""
    traffic: Traffic | None = None
    """The delays of proxies and load balancers. The addresses come from the applications."""
    pools: Pools = Factory(dict)
    """The workers whose way of replacement is known."""
    dependencies: Sequence[Dependency] = ()
    """The Services that the requests to each workload need, certainly or by a guess."""
    unsimulated: Sequence[ServiceResult] = ()
    """The rows that are known without a simulation, because they have too many pods or select none."""
    cuts: Sequence[Cut] = ()
    transition: Transition | None = None
    """For the event `change`, the version with which the cluster begins."""
    spare_names: int = 0
    """The further pod names for each replica, which a run gets once it has run out of them."""
    tries_remedies: bool = False
    """Whether the user may delete any Node."""

    def with_applications(self, applications: Iterable[Application]) -> DrilledCluster:
        """The same cluster with changed applications."""
        return attrs.evolve(self, applications=tuple(applications))

    def shape(self, application: Application, *, has_sizes: bool) -> object:
        """A value that is equal for applications with the same outcomes. has_sizes: whether their requests count."""
        names = [*map(full_name, application.workloads)]
        real = [self.present.workloads.get(name) for name in names]
        state = [each and (each.missing, each.failing, each.cannot_start, each.startup_seconds) for each in real]
        failing = [cut.why for cut in self.all_cuts if cut.client in names]
        needs = [[(each.effect, each.pods) for each in self.needs.get(name, ())] for name in names]
        blocked = [each in self.present.blocked_budgets for each in application.manifests.pod_disruption_budgets]
        return shape_of(application, has_sizes=has_sizes), repr((state, failing, needs, blocked))

    @cached_property
    def has_ample_capacity(self) -> bool:
        """Whether the nodes are so large that no pod ever waits for capacity."""
        is_limited = any(node.allocatable for node in self.topology.nodes)
        if self.background and is_limited:
            return False
        if self.present.may_run_out_of_memory and not self.present.has_placement:
            return False
        return not is_limited or has_ample_capacity(self._merged(self.applications), self.topology.nodes)

    @cached_property
    def simulated(self) -> tuple[Application, ...]:
        """The applications, with fewer pods where their number changes nothing."""
        if not self.has_ample_capacity:
            return self.applications
        nodes, has_quotas = self.topology.nodes, bool(self.rest.resource_quotas)
        counted = counted_namespaces(self._merged(self.applications), nodes) if has_quotas else ()
        return tuple(
            each if self.present.counts_pods(map(full_name, each.workloads)) else with_fewer_pods(each, counted)
            for each in self.applications
        )

    @cached_property
    def manifests(self) -> api.Manifests:
        """All objects that are simulated."""
        nodes = {node.name for node in self.topology.nodes}
        pods = tuple(pod for each in self.simulated for pod in existing_pods(each, self.present, nodes))
        merged = attrs.evolve(self._merged(self.simulated), existing_pods=pods)
        return with_missing(with_needs(merged, self.needs), self.unstartable)

    @cached_property
    def finished_jobs(self) -> tuple[Job, ...]:
        """The Jobs whose finished pod a budget selects. They run before everything else."""
        jobs = {name_of(job): job for each in self.applications for job in each.manifests.jobs}
        budgets = [budget for each in self.applications for budget in each.manifests.pod_disruption_budgets]
        running = set(map(name_of, self.rest.jobs))
        staying = [job for name, job in jobs.items() if name not in running and job.ttl_seconds_after_finished is None]
        return selected_jobs(staying, budgets if staying else ())

    @cached_property
    def calls(self) -> Calls:
        """The Services and proxies that the requests to each subject pass."""
        return Calls([*self.unsimulated, *all_subjects(self.applications)], self.dependencies)

    @cached_property
    def failing_starts(self) -> Sequence[Cut]:
        """The cuts of the workloads whose manifests show that their pods never start."""
        seconds = self.startup_seconds if self.startup_given else None
        return [cut for each in self.applications for cut in failing_starts(each, seconds)]

    @cached_property
    def all_cuts(self) -> Sequence[Cut]:
        """All cuts. A LimitRange makes none for running pods: it stops only new ones, which the simulation shows."""
        runs = self.present.runs
        own = (e for e in self.failing_starts if e.why.kind is not Why.OUTSIDE_LIMIT_RANGE or not runs(e.client))
        return [*self.cuts, *own]

    @cached_property
    def unstartable(self) -> Mapping[str, Cut]:
        """The workloads whose pods run, although no new one can start."""
        starts = (each for each in self.all_cuts if each.purpose is Purpose.START)
        runs = self.present.runs
        return {e.client: e for e in starts if self.transition or e.why.kind is Why.DELETED or runs(e.client)}

    @cached_property
    def defects(self) -> Mapping[str, Defect]:
        """The subjects of which the manifests show that some or all pods never work."""
        dead = (row for row in self.unsimulated if row.broken)
        found = {row.name: Defect(True, Reason(Why.DIAGNOSED)) for row in dead}
        cuts = [e for e in self.all_cuts if e.purpose is not Purpose.START or e.client not in self.unstartable]
        for subject in all_subjects(self.applications) if cuts else ():
            own = [each for each in cuts if subject.takes_requests or each.purpose is not Purpose.REQUESTS]
            on_the_way = {each.service: each for each in own if each.client == subject.name and subject.services}
            behind = {each.client: each for each in own if each.client in subject.workloads}
            is_down = len(behind) == len(subject.workloads) or "" in on_the_way
            is_down |= 0 < len(on_the_way) == len(subject.services)
            for cut in (*on_the_way.values(), *behind.values()):
                if is_down or cut.purpose is Purpose.START:
                    found[subject.name] = Defect(is_down, cut.why)
        return found

    @cached_property
    def dead(self) -> Sequence[str]:
        """The subjects of which the manifests show that they never answer."""
        return [name for name, each in self.defects.items() if each.is_down]

    @cached_property
    def site(self) -> Site:
        """The facts that scripts depend on."""
        return Site(
            transition=self.transition,
            nodes=self.topology.nodes,
            pools=self.pools,
            present=self.present,
            workloads=[each for application in self.simulated for each in application.workloads],
            scalers={name: each for one in self.simulated for name, each in one.scalers.items()},
            may_deadlock=bool(self.manifests.webhook_configurations) or _has_cycle(self.needs, self.applications),
        )

    @cached_property
    def competes_for_capacity(self) -> bool:
        """Whether the nodes or a quota may be too small for some pod."""
        return not self.has_ample_capacity or any(each.manifests.resource_quotas for each in self.applications)

    @cached_property
    def is_coupled(self) -> bool:
        """Whether a workload can go down although it keeps a pod, or stay down because of where others are."""
        workloads = [each for application in self.applications for each in application.workloads]
        services = {ServiceId(name_of(each)): each for each in self.manifests.services}
        configurations = self.manifests.webhook_configurations
        return (
            self.competes_for_capacity
            or bool(self.background)
            or any(sum(replicas_of(each) or 2 for each in users) > 1 for users in disk_users(workloads, self.manifests))
            or any(can_refuse(webhook, services) for each in configurations for webhook in each.webhooks)
            or bool(self.neighbours)
        )

    @cached_property
    def neighbours(self) -> set[str]:
        """The workloads that share a host port or a required scheduling rule with another one."""
        index = WorkloadIndex(each for application in self.applications for each in application.workloads)
        return {full_name(index.workloads[number]) for number, near in enumerate(index.neighbours()) if near - {number}}

    @cached_property
    def pods(self) -> int:
        """The approximate number of simulated pods."""
        sizes = (replicas_of(each) for application in self.simulated for each in application.workloads)
        return sum(len(self.topology.nodes) if size is None else size for size in sizes)

    def batches(self) -> tuple[list[api.Manifests], dict[Release | int, api.Manifests]]:
        """Return the batches of manifests that deploy the cluster, in order, and the releases that events may apply."""
        everything, waves = versions_of(self.manifests, self.transition) if self.transition else (self.manifests, [])
        first = api.Manifests(resource_quotas=everything.resource_quotas, jobs=self.finished_jobs)
        last = api.Manifests(webhook_configurations=everything.webhook_configurations)  # once their pods answer
        between = attrs.evolve(everything, resource_quotas=(), webhook_configurations=())
        deployed = [each for each in (first, between, last) if each != api.Manifests()]
        if self.transition:  # each `apply` sends the next wave
            return deployed or [between], {"good": api.Manifests(), **dict(enumerate(waves))}
        own = {name for one in self.applications for name in map(full_name, one.workloads) if name not in one.makers}
        site = attrs.evolve(self.site, workloads=[each for each in self.site.workloads if full_name(each) in own])
        kinds: tuple[Release, ...] = () if self.present.only_nodes else ("good", "bad")
        return deployed, {**{each: _released(everything, site, each) for each in kinds}, "none": self._before_rollouts}

    @property
    def _before_rollouts(self) -> api.Manifests:
        """The Deployments whose rollout is under way, with the template of their old pods. No event applies them."""

        def old(workload: Workload) -> Workload | None:
            real = self.present.workloads.get(full_name(workload))
            template = attrs.evolve(template_of(workload), annotations={RELEASED: "old"})
            return with_template(workload, template) if real and real.old else None

        return only_workloads(self.manifests, old)

    def _merged(self, applications: Sequence[Application]) -> api.Manifests:
        parts = [*(each.manifests for each in applications), self.rest]
        found: dict[str, Any] = {}
        for name in attrs.fields_dict(api.Manifests):
            if isinstance(getattr(self.rest, name), tuple):
                found[name] = tuple({id(each): each for part in parts for each in getattr(part, name)}.values())
        found["jobs"] = self.rest.jobs
        found["webhook_configurations"] = _joined(found["webhook_configurations"])
        if self.rest.resource_quotas:
            found["resource_quotas"] = tuple(_raised(quota, applications) for quota in self.rest.resource_quotas)
        if not self.labels_known:  # nobody knows in which assumed zone a volume is made, so it is where its pod fits
            found["storage_classes"] = tuple(attrs.evolve(each, waits=True) for each in found["storage_classes"])
        found["persistent_volume_claims"] += self.invented.shared_claims
        merged = with_present_pods(api.Manifests(**found), self.present, self.startup_seconds * self.startup_given)
        return without_labels(merged, self.unknown_labels | self.invented.labels)


def _has_cycle(needs: Mapping[str, tuple[Need, ...]], applications: Sequence[Application]) -> bool:
    """Whether a workload needs itself, directly or through others. Otherwise all start, one after the other."""
    graph = {name: [need.target for need in own] for name, own in needs.items()}
    for one in applications if needs else ():
        for service in one.manifests.services:
            graph[service_name(service)] = [full_name(each) for each in one.workloads if selects(service, each)]
    try:
        TopologicalSorter(graph).prepare()
    except CycleError:
        return True
    return False


def _pods_per_replica(cluster: DrilledCluster) -> int:
    """How many pod names a Deployment gets for each replica. More names slow the simulation down.

    A rollout that waits for a disk keeps an old and a new pod, and a lost zone replaces both.
    """
    users = (each for same in disk_users(cluster.site.workloads, cluster.manifests) for each in same)
    may_wait = any(isinstance(each, api.Deployment) and each.strategy != "Recreate" for each in users)
    return (REPLACED_TWICE if may_wait else REPLACED_ONCE) + cluster.spare_names


def _joined(parts: Iterable[WebhookConfiguration]) -> tuple[WebhookConfiguration, ...]:
    """Merge the parts of each webhook configuration, because an application has only the webhooks that it serves."""
    found: dict[tuple[str, str], WebhookConfiguration] = {}
    for part in parts:
        earlier = found.get((part.kind, part.metadata.name))
        webhooks = (*(earlier.webhooks if earlier else ()), *part.webhooks)
        found[part.kind, part.metadata.name] = attrs.evolve(part, webhooks=webhooks)
    return tuple(found.values())


def _raised(quota: ResourceQuota, applications: Sequence[Application]) -> ResourceQuota:
    """Raise a quota by the amounts that the fixes of all applications add to it."""
    own = [each for one in applications for each in one.as_written.resource_quotas if each.metadata == quota.metadata]
    hard = {name: amount + sum(each.hard[name] - amount for each in own) for name, amount in quota.hard.items()}
    return attrs.evolve(quota, hard=hard)


def _released(manifests: api.Manifests, site: Site, release: Release) -> api.Manifests:
    """A new release of the workloads of a site, except for those that Argo Rollouts releases."""
    names = set(map(full_name, site.workloads))

    def released(workload: Any) -> Workload | None:
        if full_name(workload) not in names or isinstance(workload, api.Rollout | api.Pod):
            return None
        if (replicas := released_replicas(site, workload)) is not None:
            workload = attrs.evolve(workload, replicas=replicas)
        template = attrs.evolve(workload.template, annotations={**workload.template.annotations, RELEASED: release})
        return with_pod_spec(with_template(workload, template), listens=release == "good")

    return only_workloads(manifests, released)


def scope_of(cluster: DrilledCluster, new_nodes: Sequence[api.NodeSpec] = ()) -> Scope:
    """The scope that allows exactly the faults and user actions which the scripts of all events need.

    new_nodes: the machines that replace workers, if the simulation has them.
    """
    nodes = cluster.topology.nodes
    steps = (step for event in BY_NAME.values() for script in event.scripts(cluster.site) for step in script)
    names = dict.fromkeys(step.action.name.replace("_", "-") for step in steps)
    names |= {"exhaust-memory": None} if cluster.present.may_run_out_of_memory else {}
    lacking = filter(cluster.present.is_failing, map(full_name, cluster.site.workloads))
    failing = (each for each in lacking if not cluster.present.is_starting(each))
    replaced = tuple(node.name for node in (*nodes, *new_nodes)) if new_nodes else ()
    deletable = tuple(node.name for node in (*nodes, *new_nodes)) if cluster.tries_remedies else replaced
    deletable += cluster.transition.added_nodes if cluster.transition else ()
    names |= {"delete-node": None} if deletable else {}
    targets = {"delete_node": deletable, "exclude_from_balancers": replaced}
    # `Calls` adds the outages of a proxy to its addresses, so that the fixes of applications need no proxy.
    backends = tuple(attrs.evolve(b, controller="") for each in cluster.applications for b in each.backends)
    return Scope(
        traffic=cluster.traffic and attrs.evolve(cluster.traffic, backends=backends),
        start="apply",
        scheduler="highest-score",
        startup_seconds=cluster.startup_seconds,
        default_faults=False,
        failing_workloads=tuple(map(WorkloadId, failing)),
        faults={name: FaultBudget() for name in names if name in FAULTS},
        actions={name: 1 for name in names if name in USER_ACTIONS},
        user_actions=UserActions(
            drains=tuple(drainable(cluster.site)),
            scales=sizes(cluster.site),
            targets=targets,
            pods_per_replica=_pods_per_replica(cluster),
        ),
    )
