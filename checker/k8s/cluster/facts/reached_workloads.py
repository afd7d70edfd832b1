"""Which answers depend on an unknown part: those about the workloads that use something within its reach."""

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import cached_property

from clusterproof.checker.k8s.cluster.facts.dependencies.declarations import LOCK, QUORUM
from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, Origin, Purpose, service_name
from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import Dependencies, find_dependencies
from clusterproof.checker.k8s.cluster.facts.dependencies.hosts import Hosts
from clusterproof.checker.k8s.cluster.facts.named_objects import named_by, pods_in
from clusterproof.checker.k8s.cluster.facts.reach import UnknownPart
from clusterproof.checker.k8s.cluster.facts.record import Stake
from clusterproof.checker.k8s.cluster.selecting import selected
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex
from clusterproof.checker.request.request import Request
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import API_SERVER
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of, workloads_of

_NO_SERVICES = ("localhost", "kubernetes", QUORUM, LOCK)
_IMPLICIT = (Origin.DNS, Origin.WEBHOOK)
"""Nearly all pods have these needs. They pass on a doubt only if it concerns the server itself."""


@frozen(kw_only=True, slots=False, eq=False)
class ReachedWorkloads:
    """What the workloads of a cluster use, which is found once for all unknown parts."""

    manifests: api.Manifests
    request: Request
    parts: Sequence[UnknownPart]

    def stakes(self, part: UnknownPart, *, makes_new_pods: bool) -> dict[str, Stake]:
        """The answers that a part can change, by the workload or the Service that they are about.

        makes_new_pods: whether the question lets pods be created and scheduled. A restarted container keeps its place.
        """
        services = (each for each in self.manifests.services if part.reaches(each.metadata.namespace))
        found = dict.fromkeys(map(service_name, services), Stake.SERVICES | Stake.COUNTS)
        found |= {str(each): Stake.DRAINS for each in self._with_budgets if part.reaches(each.namespace)}
        users = {workload for workload, used in self._used if _may_supply(part, used)}
        users.update(map(str, part.managed))
        if makes_new_pods:
            users.update(self._rivals(part))
        return found | dict.fromkeys(self._with_their_clients(users, makes_new_pods=makes_new_pods), Stake.ALL)

    @cached_property
    def _dependencies(self) -> Dependencies:
        namespaces = {each.metadata.namespace for each in self.manifests.written}
        hosts = _OpenHosts(self.manifests.services, namespaces, self.parts)
        return find_dependencies(self.manifests, self.request, hosts=hosts)

    @cached_property
    def _used(self) -> list[tuple[str, Ref]]:
        """Each workload with the objects that it needs, or names although nothing known stands behind them."""
        served = {API_SERVER, *(each for own in self._dependencies.services_of.values() for each in own)}
        calls = (each for each in self._dependencies.edges if each.service not in served or _is_own_wait(each))
        found = [(each.workload, Ref.named(each.service)) for each in calls]
        written = set(map(Ref.to, self.manifests.written))
        for user, _, spec in pods_in(self.manifests):
            found += ((str(user), each) for each in named_by(spec, user.namespace) if each not in written)
        return found

    @cached_property
    def _with_budgets(self) -> list[Ref]:
        """A budget may count unknown pods, too."""
        index = WorkloadIndex(workloads_of(self.manifests))
        return [Ref.to(each) for budget in self.manifests.pod_disruption_budgets for each in selected(budget, index)]

    @cached_property
    def _namespaces_with_quotas(self) -> set[str]:
        return {each.metadata.namespace for each in self.manifests.written if each.kind == "ResourceQuota"}

    def _rivals(self, part: UnknownPart) -> Iterator[str]:
        """The workloads whose new pods share a quota with those of a part, or are placed with regard to them."""
        for workload in workloads_of(self.manifests):
            namespace = workload.metadata.namespace
            shares_a_quota = (
                namespace in self._namespaces_with_quotas and part.reaches(namespace) and not part.is_counted
            )
            if shares_a_quota or _may_notice(part, template_of(workload), namespace):
                yield full_name(workload)

    def _with_their_clients(self, workloads: Iterable[str], *, makes_new_pods: bool) -> list[str]:
        found = sorted(workloads)
        known = set(found)
        for server in found:  # the list grows meanwhile
            for service in self._dependencies.services_of.get(server, ()):
                needs = (e for e in self._needs.get(service, ()) if makes_new_pods or e.origin is not Origin.WEBHOOK)
                new = sorted({each.workload for each in needs} - known)
                known.update(new)
                found.extend(new)
        return found

    @cached_property
    def _needs(self) -> dict[str, list[Dependency]]:
        return grouped((each.service, each) for each in self._dependencies.edges if each.is_certain)


def _is_own_wait(need: Dependency) -> bool:
    is_wait = need.is_certain and need.purpose is not Purpose.REQUESTS
    return is_wait and need.origin not in _IMPLICIT and need.service != API_SERVER


def _may_supply(part: UnknownPart, used: Ref) -> bool:
    """Operators and charts name their objects after the part. Other missing Secrets are taken to be the user's own."""
    is_named_after_it = _is_named_after(part, used.name)
    if part.reaches(used.namespace):
        return used.kind == "Service" or is_named_after_it
    # `default` stands for any namespace that is not written down.
    return is_named_after_it and "default" in (used.namespace, *part.destinations)


def _is_named_after(part: UnknownPart, name: str) -> bool:
    return f"-{part.ref.name}-" in f"-{name}-"


def _may_notice(part: UnknownPart, template: api.PodTemplate, namespace: str) -> bool:
    """Whether a required rule of a pod is about other pods than its own, in a namespace that a part reaches."""
    for term in (*template.spec.required_pod_affinity, *template.spec.required_pod_anti_affinity):
        is_near = term.namespace_selector is not None or any(map(part.reaches, term.namespaces or [namespace]))
        if is_near and not _is_about_own_pods(term.label_selector, template.labels):
            return True
    spreads = hard_constraints(template.spec)
    return part.reaches(namespace) and not all(_is_about_own_pods(e.label_selector, template.labels) for e in spreads)


def _is_about_own_pods(selector: api.LabelSelector | None, labels: api.Labels) -> bool:
    """Whether a selector asks for exactly the values that a pod has itself. A missing selector matches nothing."""
    if selector is None:
        return True
    is_exact = any(each.operator == "In" and len(each.values) == 1 for each in selector.match_expressions)
    return (is_exact or bool(selector.match_labels)) and matches(selector, labels)


class _OpenHosts(Hosts):
    """Takes every name that a Service could have for a Service, because an unknown part may bring it."""

    def __init__(
        self, services: Iterable[api.Service], namespaces: Collection[str], parts: Sequence[UnknownPart]
    ) -> None:
        super().__init__(services)
        self._namespaces = {*namespaces}.union(*(each.destinations for each in parts))
        self._parts = parts

    def _matches(self, text: str, namespace: str) -> Iterator[tuple[re.Match[str], api.Service]]:
        for match, service in super()._matches(text, namespace):
            is_scheme, is_folder = text.startswith("://", match.end()), text.endswith("file:///", 0, match.start())
            if not (is_scheme or is_folder):
                yield match, service

    def _resolved(self, host: str, namespace: str) -> api.Service | None:
        if known := super()._resolved(host, namespace):
            return known
        labels = host.rstrip(".").split(".")
        if "svc" in labels[2:]:
            name, namespace = labels[: labels.index("svc", 2)][-2:]
        elif len(labels) in (2, 3) and labels[-1] in self._namespaces:
            name, namespace = labels[-2:]
        elif len(labels) == 1 or (len(labels) == 2 and labels[0].rpartition("-")[2].isdecimal()):
            name = labels[-1]
        elif len(labels) == 2 and any(_is_named_after(each, labels[0]) for each in self._parts):
            name, namespace = labels
        else:
            return None
        if name in _NO_SERVICES or not name[:1].isalpha():
            return None
        return api.Service(metadata=api.ObjectMeta(name=name, namespace=namespace), source=api.Source("", 0))
