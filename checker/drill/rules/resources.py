"""Rules on what pods use while they run. The drill simulates only what they request."""

from collections.abc import Iterator
from contextlib import suppress

from clusterproof.checker.drill.model.notes import Note, note_on
from clusterproof.checker.drill.plan.scalers import scalers
from clusterproof.checker.drill.plan.selecting import selects
from clusterproof.checker.drill.rules.rule import Facts, assumption, mistake
from clusterproof.checker.inputs.clusters.dependencies.dependency import service_name
from clusterproof.checker.inputs.clusters.dependencies.infrastructure import DNS_SERVICES
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.quantity import memory_bytes
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import at, items_of
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of, workloads_of

DISK = "ephemeral-storage"
MIN_LIMIT = 2**12
"""One page of memory or block of a disk, in bytes. A lower limit comes from a missing unit, or from m for Mi."""
LARGE_VOLUME = 2**30


@mistake(
    "A limit within which no pod runs",
    {
        "memory": "The pods of {0} are killed again and again, because their limit of memory is {limit} B.",
        DISK: "The pods of {0} are evicted again and again, because their limit of ephemeral-storage is {limit} B.",
    },
    "Write an amount such as 512Mi.",
)
def tiny_limit(facts: Facts) -> Iterator[Note]:
    """A limit of 0 means none for memory, but not for the disk.

    Source: pkg/kubelet/eviction/eviction_manager.go (podEphemeralStorageLimitEviction)
    """
    for workload in workloads_of(facts.manifests):
        limits = [each.limits for each in template_of(workload).spec.containers]
        disk = [each[DISK] for each in limits if DISK in each]
        found = [("memory", each["memory"]) for each in limits if each.get("memory")]
        for resource, limit in (*found, *([(DISK, sum(disk))] if disk else ())):
            if limit < MIN_LIMIT:
                yield note_on(workload, case=resource, limit=limit)
                break


@assumption(
    "No disk fills up",
    "No disk fills up. The emptyDir of {0} may outgrow the request for ephemeral-storage; sizeLimit reserves nothing, "
    "and a full worker evicts pods.",
)
def large_empty_dir(facts: Facts) -> Iterator[Note]:
    """The workloads that expect a large emptyDir on the node's disk, and do not request it."""
    written = {each.source: each for each in facts.manifests.written}
    for workload in workloads_of(facts.manifests):
        requested = sum(each.requests.get(DISK, 0) for each in template_of(workload).spec.containers)
        path = "spec.volumes" if isinstance(workload, api.Pod) else "spec.template.spec.volumes"
        for volume in items_of(written[workload.source].value(path) if workload.source in written else None):
            size, medium = at(volume, "emptyDir", "sizeLimit"), at(volume, "emptyDir", "medium")
            with suppress(ValueError):
                if size and not medium and memory_bytes(str(size)) > max(requested, LARGE_VOLUME):
                    yield note_on(workload)


@assumption(
    "A workload with a high priority is not scaled up",
    "{0} is not scaled up. On full workers, its new pods would preempt those with a lower priority: {lower}.",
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
