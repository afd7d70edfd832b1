"""Gives assumed nodes the labels that pods and their volumes require."""

from collections.abc import Collection, Iterator, Sequence

import attrs

from clusterproof.checker.k8s.cluster.nodes.workers import workers_of
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.topology import HOSTNAME, REGION, ZONE
from clusterproof.models.kubernetes.decisions.scheduling.node_affinity import is_well_formed, term_matches
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints
from clusterproof.models.kubernetes.decisions.scheduling.volume_zone import TOPOLOGY_LABELS, volume_topologies
from clusterproof.models.kubernetes.manifests.names import LABEL_KEY
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    replicas_of,
    template_of,
    with_each_workload,
    with_pod_spec,
    workloads_of,
)

LabelRequirement = tuple[str, tuple[str, ...]]
"""The key of a node label and its allowed values."""

MIN_DOMAINS = 2
"""A topology key gets at least this many values, so that pods can spread."""


def with_wanted_labels(topology: api.Topology, manifests: api.Manifests) -> api.Topology:
    """Add the labels that pods require to the workers, for example the label of a node pool."""
    wanted: dict[str, dict[str, None]] = {}
    for key, values in wanted_labels(manifests):
        wanted.setdefault(key, {}).update(dict.fromkeys(values))
    workers = _workers(topology)
    for key, domains in _topology_keys(manifests):
        if LABEL_KEY(key) and key not in wanted and not any(key in node.labels for node in workers):
            name = key.rpartition("/")[2]
            wanted[key] = dict.fromkeys(f"{name}-{number}" for number in range(1, min(domains, len(workers)) + 1))
    labelled = tuple(workers)
    for key, found in sorted(wanted.items(), key=lambda each: each[0] not in (HOSTNAME, ZONE)):
        if key not in (HOSTNAME, ZONE):  # values are dealt out in turn, so each one then reaches every zone
            labelled = tuple(sorted(labelled, key=lambda node: node.labels.get(ZONE, "")))
        labelled = _with_label(labelled, key, list(found))
    changed = {node.name: node for node in labelled}
    return attrs.evolve(topology, nodes=tuple(changed.get(node.name, node) for node in topology.nodes))


def in_one_region(topology: api.Topology, manifests: api.Manifests) -> api.Topology:
    """Give all nodes the same region, as a cloud does, if a rule needs that label and no pod asks for several."""
    specs = [spec for spec, _ in pod_counts(manifests)]
    spreads = (each for spec in specs for each in hard_constraints(spec) if each.topology_key == REGION)
    asks_for_several = any((each.min_domains or 0) > 1 for each in spreads)
    if asks_for_several or not any(REGION in topology_keys_of(spec) for spec in specs):
        return topology
    nodes = (attrs.evolve(node, labels={REGION: "region-1", **node.labels}) for node in topology.nodes)
    return attrs.evolve(topology, nodes=tuple(nodes))


def topology_keys_of(spec: api.PodSpec) -> list[str]:
    """The keys of the node labels by which a pod must be near others, or apart from them."""
    rules = (*spec.required_pod_affinity, *spec.required_pod_anti_affinity)
    return [*(each.topology_key for each in rules), *(each.topology_key for each in hard_constraints(spec))]


def with_wanted_names(topology: api.Topology, manifests: api.Manifests) -> api.Topology:
    """Give the last workers the names that pods have as their nodeName."""
    wanted = dict.fromkeys(spec.node_name for spec, _ in pod_counts(manifests) if spec.node_name)
    free = (node.name for node in reversed(topology.nodes) if node.role == "worker" and node.name not in wanted)
    new = dict(zip(free, (name for name in wanted if all(name != each.name for each in topology.nodes)), strict=False))
    nodes = (
        attrs.evolve(node, name=name, labels={**node.labels, HOSTNAME: name}) if (name := new.get(node.name)) else node
        for node in topology.nodes
    )
    return attrs.evolve(topology, nodes=tuple(nodes))


def contested_labels(manifests: api.Manifests) -> frozenset[str]:
    """The label keys for which workloads require different values. These mark node pools of unknown size."""
    wanted: dict[str, set[frozenset[str]]] = {}
    for spec, _ in pod_counts(manifests):
        for key, values in pod_requirements(spec):
            wanted.setdefault(key, set()).add(frozenset(values))
    return frozenset(key for key, found in wanted.items() if len(found) > 1 and key not in (HOSTNAME, ZONE))


def shunned_labels(topology: api.Topology, manifests: api.Manifests) -> Iterator[str]:
    """The keys of assumed labels that keep a pod off every worker. The real cluster may have workers without them."""
    workers = _workers(topology)
    for spec, _ in pod_counts(manifests):
        terms, own = spec.required_node_affinity or (), {HOSTNAME, ZONE, *dict(pod_requirements(spec))}
        if not any(term_matches(term, node) for term in terms for node in workers):
            found = (each for term in terms for each in term.match_expressions if is_well_formed(each))
            yield from (e.key for e in found if e.operator in ("NotIn", "DoesNotExist") and e.key not in own)


def usual_labels(plain: api.Topology, labelled: api.Topology) -> set[str]:
    """The keys that real nodes have, too: those of a plain cluster, unless workers were given other values for them."""
    before, after = ({label for node in _workers(each) for label in node.labels.items()} for each in (plain, labelled))
    return {key for node in plain.nodes for key in node.labels} - {key for key, _ in after - before}


def _workers(topology: api.Topology) -> list[api.NodeSpec]:
    names = set(workers_of(topology.nodes))
    return [node for node in topology.nodes if node.name in names]


def asked_keys(spec: api.PodSpec) -> set[str]:
    """The keys of the node labels that a pod requires or prefers."""
    terms = (*(spec.required_node_affinity or ()), *(each.preference for each in spec.preferred_node_affinity))
    return {*spec.node_selector, *(each.key for term in terms for each in term.match_expressions)}


def without_labels(manifests: api.Manifests, keys: Collection[str]) -> api.Manifests:
    """Remove the requirements and preferences on these node labels from all workloads."""

    def term_without(term: api.NodeSelectorTerm) -> api.NodeSelectorTerm:
        return attrs.evolve(term, match_expressions=tuple(e for e in term.match_expressions if e.key not in keys))

    def indifferent(workload: Workload) -> Workload:
        spec = template_of(workload).spec
        before = spec.required_node_affinity
        terms = None if before is None else tuple(map(term_without, before))
        if terms != before and not all(each.match_expressions or each.match_fields for each in terms or ()):
            terms = None  # a term that asked for nothing else is met by every node
        selector = {key: value for key, value in spec.node_selector.items() if key not in keys}
        preferred = tuple(e for e in spec.preferred_node_affinity if term_without(e.preference) == e.preference)
        return with_pod_spec(
            workload, node_selector=selector, required_node_affinity=terms, preferred_node_affinity=preferred
        )

    return with_each_workload(manifests, indifferent) if keys else manifests


def pod_requirements(spec: api.PodSpec) -> Iterator[LabelRequirement]:
    """The labels that a pod requires of its node."""
    yield from ((key, (value,)) for key, value in spec.node_selector.items())
    yield from _term_requirements(spec.required_node_affinity)


def pod_counts(manifests: api.Manifests) -> Iterator[tuple[api.PodSpec, int]]:
    """The pod spec of each workload and Job, with the most pods that one node may have to run."""
    yield from ((template_of(each).spec, replicas_of(each) or 1) for each in workloads_of(manifests))
    jobs = (*manifests.jobs, *(each.job for each in manifests.cron_jobs))
    yield from ((each.template.spec, each.parallelism) for each in jobs)


def _topology_keys(manifests: api.Manifests) -> Iterator[tuple[str, int]]:
    """The topology keys of hard spread constraints and pod affinity, each with the number of domains it needs."""
    for spec, _ in pod_counts(manifests):
        yield from ((each.topology_key, max(each.min_domains or 0, MIN_DOMAINS)) for each in hard_constraints(spec))
        yield from ((each.topology_key, MIN_DOMAINS) for each in spec.required_pod_affinity)


def wanted_labels(manifests: api.Manifests) -> Iterator[LabelRequirement]:
    """The labels without which some pod or its volume fits on no node."""
    for spec, _ in pod_counts(manifests):
        yield from pod_requirements(spec)
    claims = any(spec.claims for spec, _ in pod_counts(manifests))
    if claims or any(each.volume_claim_templates for each in manifests.stateful_sets):
        for volume in manifests.persistent_volumes:
            yield from _term_requirements(volume.nodes)
            yield from ((TOPOLOGY_LABELS[key], values) for key, values in volume_topologies(volume))
        for storage_class in manifests.storage_classes:
            yield from _term_requirements(storage_class.allowed_nodes)


def _term_requirements(terms: Sequence[api.NodeSelectorTerm] | None) -> Iterator[LabelRequirement]:
    """The requirements of the first term that can match. Terms are alternatives, so one is enough."""
    possible = (each for each in terms or () if each.match_expressions or each.match_fields)
    first = next((each for each in possible if all(map(is_well_formed, each.match_expressions))), None)
    for requirement in first.match_expressions if first else ():
        if requirement.operator in ("In", "Exists"):
            yield requirement.key, requirement.values or ("",)
        elif requirement.operator in ("Gt", "Lt"):
            bound = int(requirement.values[0])
            yield requirement.key, (str(bound + (1 if requirement.operator == "Gt" else -1)),)


def _with_label(nodes: Sequence[api.NodeSpec], key: str, wanted: Sequence[str]) -> tuple[api.NodeSpec, ...]:
    """Give the nodes the wanted values of a label.

    Existing values are renamed if there are enough of them, so zones and host names stay distinct.
    """
    present = list(dict.fromkeys(node.labels[key] for node in nodes if key in node.labels))
    missing = [value for value in wanted if value not in present]
    if not missing:
        return tuple(nodes)
    free = [value for value in present if value not in wanted]
    if len(missing) > len(free):
        values = [wanted[number % len(wanted)] for number in range(len(nodes))]
    else:
        renamed = dict(zip(free, missing, strict=False))
        values = [renamed.get(node.labels.get(key, ""), node.labels.get(key, "")) for node in nodes]
    return tuple(
        attrs.evolve(node, labels={**node.labels, key: value}) for node, value in zip(nodes, values, strict=True)
    )
