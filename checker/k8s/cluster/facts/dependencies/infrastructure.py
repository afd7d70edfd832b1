"""The Services that a workload needs without naming them: DNS, admission webhooks, and a registry in the cluster."""

import re
from collections.abc import Iterable, Iterator, Mapping

from attrs import evolve

from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, Origin, Purpose, service_name
from clusterproof.checker.k8s.cluster.facts.dependencies.hosts import Hosts
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import API_SERVER
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import REVISION_LABELS
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.components.webhooks import REQUESTS
from clusterproof.models.kubernetes.manifests.routes import routes
from clusterproof.models.kubernetes.setup.constants.admission import build_webhooks, labels_of_namespaces
from clusterproof.models.kubernetes.setup.workloads import bare_name, full_name, kind_of, template_of, workloads_of
from clusterproof.models.kubernetes.state.names import ServiceId

DNS_SERVICES = (
    "Service/kube-system/kube-dns",
    "Service/kube-system/coredns",
    "Service/kube-system/rke2-coredns-rke2-coredns",
    "Service/openshift-dns/dns-default",
)


def dns_service(manifests: api.Manifests) -> str:
    """The Service of the cluster's DNS; empty if it is not in the manifests."""
    return next((name for name in map(service_name, manifests.services) if name in DNS_SERVICES), "")


def needs_of_dns(dns: str, calls: Iterable[Dependency], workloads: Mapping[str, WrittenObject]) -> Iterator[Dependency]:
    """The dependencies on cluster DNS. One is certain only if the workload's requests certainly need a Service.

    workloads: all workloads except those that serve DNS.
    """
    clients = {name: each for name, each in workloads.items() if dns and uses_cluster_dns(each)}
    for call in calls:
        if call.service not in (dns, API_SERVER) and call.workload in clients:  # clients get its IP address
            is_certain = call.is_certain and call.purpose is Purpose.REQUESTS
            evidence = f"looks up {bare_name(call.service)}"
            found = evolve(call, service=dns, purpose=Purpose.REQUESTS, origin=Origin.DNS, container="")
            yield evolve(found, is_certain=is_certain, evidence=evidence)
    for name, workload in clients.items():
        yield Dependency(
            workload=name,
            service=dns,
            purpose=Purpose.REQUESTS,
            origin=Origin.DNS,
            is_certain=False,
            evidence="dnsPolicy ClusterFirst",
            source=workload.source,
        )


def uses_cluster_dns(workload: WrittenObject) -> bool:
    """Whether its pods ask the DNS of the cluster. Source: pkg/kubelet/network/dns (getPodDNSType)"""
    spec = "spec" if workload.kind == "Pod" else "spec.template.spec"
    policy = workload.value(f"{spec}.dnsPolicy") or "ClusterFirst"
    return policy == "ClusterFirstWithHostNet" or (
        policy == "ClusterFirst" and not workload.value(f"{spec}.hostNetwork")
    )


def needs_of_webhooks(manifests: api.Manifests) -> Iterator[Dependency]:
    """The dependencies on admission webhooks. A pod cannot be created while a required webhook is down."""
    services = {ServiceId(Ref.to(each).qualified_name): each for each in manifests.services}
    for hook in build_webhooks([manifests], services, labels_of_namespaces([manifests])):
        for workload in workloads_of(manifests):
            revision = {key: "" for kind, key in REVISION_LABELS.items() if kind == kind_of(workload)}
            labels = {**template_of(workload).labels, **revision}
            if hook.is_called(REQUESTS["CREATE", "Pod"], workload.metadata.namespace, labels):
                yield Dependency(
                    workload=full_name(workload),
                    service=f"Service/{hook.service}",
                    purpose=Purpose.START,
                    origin=Origin.WEBHOOK,
                    is_certain=True,
                    evidence=f"webhook {hook.webhook.name}",
                    source=hook.source,
                )


def needs_of_registries(manifests: api.Manifests, hosts: Hosts) -> Iterator[Dependency]:
    """The dependencies on image registries in the cluster. They are guesses, because a node may have the image."""
    service_of_host: dict[str, api.Service] = {}
    for route in routes(manifests.written):
        host, _, path = route.address.partition("/")
        service = hosts.service(route.service, route.namespace)
        # /v2 is a registry's API
        if host and service is not None and (path == "v2" or not (path or host in service_of_host)):
            service_of_host[host] = service
    for workload in workloads_of(manifests):
        spec = template_of(workload).spec
        for container in (*spec.init_containers, *spec.containers):
            registry = re.match(r"([\w-]+(?:\.[\w-]+)+)(?::\d+)?/", container.image)
            host = registry[1] if registry else ""
            service = hosts.service(host, "") if ".svc" in host else service_of_host.get(host)
            if service is not None:
                yield Dependency(
                    workload=full_name(workload),
                    service=service_name(service),
                    purpose=Purpose.START,
                    origin=Origin.REGISTRY,
                    is_certain=False,
                    evidence=f"image from {host}",
                    source=workload.source,
                )
