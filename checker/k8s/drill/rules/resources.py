"""Rules on the memory and the disks that pods use. A limit is never taken for the use, nor a sample for a peak."""

from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from math import ceil

from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import service_name
from clusterproof.checker.k8s.cluster.facts.dependencies.infrastructure import DNS_SERVICES
from clusterproof.checker.k8s.cluster.facts.resource_limits import DISK
from clusterproof.checker.k8s.cluster.facts.scalers import scalers
from clusterproof.checker.k8s.drill.plan.present import memory_use_of
from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.mistakes.notes import WHOLE_CLUSTER, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import assumption, unchecked, warning
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.quantity import memory_bytes
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import at, items_of
from clusterproof.models.kubernetes.decisions.memory import memory_limit
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_requests
from clusterproof.models.kubernetes.explain.catalogue.resources import request_for
from clusterproof.models.kubernetes.setup.selected_pods import selects
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of, workloads_of

LARGE_VOLUME = 2**30
NEAR_LIMIT = 90
"""In percent of the limit."""


@assumption(
    "No disk fills up",
    "No disk fills up. The emptyDir of {0} may outgrow the request for ephemeral-storage; sizeLimit reserves nothing, "
    "and a full node evicts pods.",
)
def large_empty_dir(facts: Facts) -> Iterator[Note]:
    """The workloads that expect a large emptyDir on the node's disk, and do not request it."""
    written = {Ref.to(each): each for each in facts.manifests.written}
    for workload in workloads_of(facts.manifests):
        requested = sum(each.requests.get(DISK, 0) for each in template_of(workload).spec.containers)
        path = "spec.volumes" if isinstance(workload, api.Pod) else "spec.template.spec.volumes"
        for volume in items_of(text.value(path) if (text := written.get(Ref.to(workload))) else None):
            size, medium = at(volume, "emptyDir", "sizeLimit"), at(volume, "emptyDir", "medium")
            with suppress(ValueError):
                if size and not medium and memory_bytes(str(size)) > max(requested, LARGE_VOLUME):
                    yield note_on(workload)


@assumption(
    "A workload with a high priority is not scaled up",
    "{0} is not scaled up. On full nodes, its new pods would preempt those with a lower priority: {lower}.",
)
def preempting_scale_up(facts: Facts) -> Iterator[Note]:
    """The workloads whose further pods would preempt others. DNS usually grows with the number of nodes."""
    manifests = facts.manifests
    specs = {full_name(each): (each, template_of(each).spec) for each in workloads_of(manifests)}
    dns = [each for each in manifests.services if service_name(each) in DNS_SERVICES]
    scaled = {name for name, each in scalers(manifests).items() if each.max_replicas > each.min_replicas}
    scaled |= {full_name(each) for each in manifests.deployments if any(selects(service, each) for service in dns)}
    growing = [specs[name] for name in specs if name in scaled and specs[name][1].preemption_policy != "Never"]
    if growing:
        first, its = max(growing, key=lambda each: each[1].priority)
        if lower := tuple(Ref.to(each) for each, spec in specs.values() if spec.priority < its.priority):
            yield note_on(first, lower=lower)


@warning(
    "A node runs out of memory after an event",
    {
        "": "When {event}, {node} runs out of memory and evicts {0}[[ {times:once|again and again}]], "
        "despite any PodDisruptionBudget: a pod uses {use:bytes} and requests {request:bytes}.",
        "covered": "When {event}, {node} runs out of memory and evicts {0}, despite any PodDisruptionBudget: "
        "other pods use more than they request.",
    },
    {"": "Request {enough:bytes}."},
    comes_first=True,
)
def memory_eviction(facts: Facts) -> Iterator[Note]:
    """For each workload, the first such event in the table."""
    order = [each.name for each in facts.events]
    first = {e.workload: e for e in sorted(facts.evictions, key=lambda each: (-order.index(each.event), each.times))}
    for workload in facts.workloads:
        found, spec = first.get(full_name(workload)), template_of(workload).spec
        if found is not None:
            use, request = memory_use_of(facts.present, workload) or 0, pod_requests(spec).get("memory", 0)
            yield note_on(
                workload,
                case="" if use > request else "covered",
                event=facts.events[order.index(found.event)],
                node=found.node,
                times=found.times > 1 and found.times,
                use=use,
                request=request,
                enough=request_for(use, memory_limit(spec)),
            )


@warning(
    "A container is close to its limit of memory",
    "A container of {0} uses {percent}% of its memory limit, {limit:bytes}.",
)
def near_memory_limit(facts: Facts) -> Iterator[Note]:
    """The fullest container of each workload, the fullest first. The use includes caches."""
    present = facts.present
    shares = [
        (100 * use / limit, name, limit)
        for name, real in present.workloads.items()
        for pod in real.pods
        for container, use in present.status.memory.get((pod.namespace, pod.name), {}).items()
        if present.is_exact and container in pod.resources and (limit := pod.resources[container].memory_limit)
    ]
    fullest = {name: (share, name, limit) for share, name, limit in sorted(shares) if share > NEAR_LIMIT}
    for share, name, limit in sorted(fullest.values(), reverse=True):
        yield note_on(name, percent=round(share), limit=limit)


@assumption("The use of memory is one sample", "The use of memory is one sample, no peak[[; {node} is {full}% full]].")
def memory_headroom(facts: Facts) -> Iterator[Note]:
    """With the fullest worker."""
    present, used = facts.present, Counter[str]()
    if not (present.is_exact and present.status.memory):
        return
    for pod in present.status.pods:
        used[pod.node] += sum(present.status.memory.get((pod.namespace, pod.name), {}).values())
    nodes = facts.nodes if facts.sizes_known else ()
    sizes = {node.name: size for node in nodes if (size := node.allocatable.get("memory"))}
    full, node = max(((ceil(100 * used[name] / size), name) for name, size in sizes.items()), default=(0, ""))
    yield Note(objects=WHOLE_CLUSTER, data={"node": node, "full": full})


@unchecked(
    "memory use",
    "The use of memory[[ of {0}]]. Add PodMetrics to a dump, or set it as in --set deployment/web.memory=2Gi.",
)
def memory_use(facts: Facts) -> Iterator[Note]:
    """The workloads are named only if the use of others is known."""
    workloads = facts.workloads
    unknown = [each for each in workloads if memory_use_of(facts.present, each) is None]
    yield from (
        [Note(objects=WHOLE_CLUSTER)] if len(unknown) == len(workloads) else (note_on(Ref.to(each)) for each in unknown)
    )


@unchecked("disk use", "How full disks and volumes are, which no object of Kubernetes says.")
def disk_use(_: Facts) -> Iterator[Note]:
    """A dump shows only the consequences: nodes under pressure, and evicted pods."""
    yield Note(objects=WHOLE_CLUSTER)
