"""What the successor of a running pod has beyond its template.

Admission and controllers have added these things to the running pods, and are assumed to add them again.
"""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from functools import reduce
from operator import or_
from typing import Any

import attrs

from clusterproof.checker.k8s.cluster.present.owners import pods_by_workload
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.selectors import REVISION_LABELS
from clusterproof.models.kubernetes.api.status import PodStatus
from clusterproof.models.kubernetes.components.initialization import long_running
from clusterproof.models.kubernetes.decisions.admission.default_tolerations import (
    is_for_extended_resource,
    without_default_tolerations,
)
from clusterproof.models.kubernetes.decisions.scheduling.node_ports import host_ports
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_requests
from clusterproof.models.kubernetes.decisions.statefulset import identity_labels
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    template_of,
    with_each_workload,
    with_template,
    workloads_of,
)

CONTROLLER_LABELS = frozenset((*REVISION_LABELS.values(), *identity_labels("", 0)))
"""A built-in controller adds these to the labels of its template."""


@frozen(kw_only=True)
class Successor:
    """The difference between some pods and their template. It also applies to the template after a fix."""

    added: api.PodSpec = attrs.Factory(api.PodSpec)
    """The containers, tolerations and scheduling rules that only the pods have, and their priority."""
    requests: Mapping[str, int] = attrs.Factory(dict)
    """The most that any of the pods requests."""

    @classmethod
    def of(cls, template: api.PodSpec, pods: Sequence[PodStatus]) -> Successor:
        """A rule counts only if all pods have it, because a rollout in progress may remove it."""
        if not pods:
            return cls()
        specs = [*map(with_general_rules, pods)]

        def only_in_pods(field: str) -> tuple[Any, ...]:
            common = shared(getattr(each, field) for each in specs)
            return tuple(each for each in common if each not in getattr(template, field))

        selector = shared(each.node_selector.items() for each in specs)
        affinities = shared([each.required_node_affinity] for each in specs)
        of_its_class = (each for each in specs if template.priority_class_name in ("", each.priority_class_name))
        with_priority = next((each for each in of_its_class if each.priority), template)
        added = attrs.evolve(
            _injected_containers(template, specs[0]),
            tolerations=only_in_pods("tolerations"),
            node_selector={key: value for key, value in selector if key not in template.node_selector},
            required_node_affinity=next((each for each in affinities if each != template.required_node_affinity), None),
            required_pod_affinity=only_in_pods("required_pod_affinity"),
            required_pod_anti_affinity=only_in_pods("required_pod_anti_affinity"),
            topology_spread_constraints=only_in_pods("topology_spread_constraints"),
            priority=with_priority.priority,
            preemption_policy=with_priority.preemption_policy,
        )
        return cls(added=added, requests=reduce(or_, (Counter(each.requests) for each in pods)))

    def with_containers(self, spec: api.PodSpec) -> api.PodSpec:
        """A spec with the injected containers, for admission and quotas."""
        return attrs.evolve(
            spec,
            containers=(*spec.containers, *self.added.containers),
            init_containers=(*self.added.init_containers, *spec.init_containers),
        )

    def with_sidecars_as_overhead(self, spec: api.PodSpec) -> api.PodSpec:
        """A spec with the requests of the injected sidecars, for a model. Their probes are unknown."""
        overhead = sum((Counter(each.requests) for each in long_running(self.added)), Counter(spec.overhead))
        return attrs.evolve(spec, overhead=dict(overhead))

    def at_real_size(self, spec: api.PodSpec) -> api.PodSpec:
        """A spec that requests as much as the largest pod, which a VerticalPodAutoscaler may have resized."""
        raised = Counter(self.requests) - Counter(pod_requests(spec))
        return attrs.evolve(spec, overhead=dict(Counter(spec.overhead) + raised))

    def with_tolerations(self, spec: api.PodSpec) -> api.PodSpec:
        """A spec with the added tolerations, apart from the default ones, which every model adds by itself."""
        added = without_default_tolerations(self.added).tolerations
        return attrs.evolve(spec, tolerations=(*spec.tolerations, *added))

    def with_priority(self, spec: api.PodSpec) -> api.PodSpec:
        """A spec with the priority of the pods, unless it has one."""
        if spec.priority or not self.added.priority:
            return spec
        return attrs.evolve(spec, priority=self.added.priority, preemption_policy=self.added.preemption_policy)

    def with_node_rules(self, spec: api.PodSpec) -> api.PodSpec:
        """A spec with the added node selector, and with the node affinity of the pods unless it has one."""
        return attrs.evolve(
            spec,
            node_selector={**self.added.node_selector, **spec.node_selector},
            required_node_affinity=spec.required_node_affinity or self.added.required_node_affinity,
        )

    def with_all_rules(self, spec: api.PodSpec) -> api.PodSpec:
        """A spec with every rule of the pods. That is right only if these pods were made from this very spec."""
        added = self.added
        return attrs.evolve(
            self.with_node_rules(spec),
            required_node_affinity=added.required_node_affinity or spec.required_node_affinity,
            required_pod_affinity=(*spec.required_pod_affinity, *added.required_pod_affinity),
            required_pod_anti_affinity=(*spec.required_pod_anti_affinity, *added.required_pod_anti_affinity),
            topology_spread_constraints=(*spec.topology_spread_constraints, *hard_constraints(added)),
        )


def _injected_containers(template: api.PodSpec, pod: api.PodSpec) -> api.PodSpec:
    """A spec with the containers that only the pod has."""
    written = {each.name for each in (*template.containers, *template.init_containers)}
    if written.isdisjoint(each.name for each in pod.containers):  # as for the assumed workload of an operator
        return api.PodSpec()
    return api.PodSpec(
        containers=tuple(each for each in pod.containers if each.name not in written),
        init_containers=tuple(each for each in pod.init_containers if each.name not in written),
    )


def with_general_rules(pod: PodStatus) -> api.PodSpec:
    """The spec of a pod without what ties its rules to its own node or revision.

    Source: pkg/controller/daemon/util/daemonset_util.go (ReplaceDaemonSetPodNodeNameNodeAffinity)
    """
    spec = pod.spec
    return attrs.evolve(
        spec,
        required_node_affinity=None if pod.workload[0] == "DaemonSet" else spec.required_node_affinity,
        required_pod_affinity=tuple(map(_without_merged_keys, spec.required_pod_affinity)),
        required_pod_anti_affinity=tuple(map(_without_merged_keys, spec.required_pod_anti_affinity)),
        topology_spread_constraints=tuple(map(_without_merged_keys, spec.topology_spread_constraints)),
    )


def rules_about_pods(spec: api.PodSpec) -> list[object]:
    """The scheduling rules of a pod that read other pods."""
    together = (("affinity", each) for each in spec.required_pod_affinity)
    return [*together, *spec.required_pod_anti_affinity, *hard_constraints(spec), *host_ports(spec)]


def _without_merged_keys[Rule: (api.PodAffinityTerm, api.TopologySpreadConstraint)](rule: Rule) -> Rule:
    """The API server copies the values of matchLabelKeys into the selector of a pod's rule.

    Source: pkg/registry/core/pod/strategy.go (mutatePodAffinity, mutateTopologySpreadConstraints)
    """
    keys = {*rule.match_label_keys}
    if isinstance(rule, api.PodAffinityTerm):
        keys.update(rule.mismatch_label_keys)
    if not keys or rule.label_selector is None:
        return rule
    written = tuple(each for each in rule.label_selector.match_expressions if each.key not in keys)
    return attrs.evolve(rule, label_selector=attrs.evolve(rule.label_selector, match_expressions=written))


def certain_tolerations(template: api.PodSpec, successor: api.PodSpec) -> tuple[api.Toleration, ...]:
    """The tolerations of a successor that its template or built-in admission explains. The others are a guess."""
    written, requests = template.tolerations, pod_requests(successor)
    return tuple(each for each in successor.tolerations if each in written or is_for_extended_resource(each, requests))


def shared[Item](groups: Iterable[Iterable[Item]]) -> list[Item]:
    """The items that all groups have; none without a group."""
    lists = [[*each] for each in groups]
    return [item for first in lists[:1] for item in first if all(item in each for each in lists)]


def with_injections(manifests: api.Manifests) -> api.Manifests:
    """Add to each template the labels and ports that all its ready pods have, and that a Service or a budget asks for.

    A webhook or an operator has added them, and is assumed to do so again.
    """
    pods = pods_by_workload([*workloads_of(manifests)], manifests)
    selectors = [each.selector or {} for each in manifests.services]
    selectors += [each.selector.match_labels for each in manifests.pod_disruption_budgets if each.selector]
    keys = {key for each in selectors for key in each} - identity_labels("", 0).keys()
    targets = {port.target_port or port.port for each in manifests.services for port in each.ports}

    def changed(workload: Workload) -> Workload:
        template, ready = template_of(workload), [each for each in pods.get(full_name(workload), ()) if each.is_ready]
        labels = {key: value for key, value in shared(each.labels.items() for each in ready) if key in keys}
        first, *others = containers = template.spec.containers
        known = {port.container_port for each in (*containers, *template.spec.init_containers) for port in each.ports}
        new = (each for each in shared(pod.ports for pod in ready) if each.container_port not in known)
        ports = (each for each in new if each.name in targets or (known and each.container_port in targets))
        spec = attrs.evolve(template.spec, containers=(attrs.evolve(first, ports=(*first.ports, *ports)), *others))
        return with_template(workload, attrs.evolve(template, labels={**labels, **template.labels}, spec=spec))

    return with_each_workload(manifests, changed) if pods else manifests
