"""The objects that pods name, and without which they do not start."""

from collections.abc import Iterable, Iterator

from clusterproof.checker.k8s.cluster.facts.storage import CLAIM
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import Manifests, PodSpec, Source, StatefulSet
from clusterproof.models.kubernetes.api.jobs import CronJob, Job
from clusterproof.models.kubernetes.api.omissions import Omission
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import WrittenObject, at, items_of
from clusterproof.models.kubernetes.decisions.statefulset import claims_of_pod
from clusterproof.models.kubernetes.manifests.stored import MADE_IN_EACH_NAMESPACE
from clusterproof.models.kubernetes.setup.workloads import Workload, replicas_of, template_of, workloads_of


def pods_in(manifests: Manifests) -> Iterator[tuple[Ref, Source, PodSpec]]:
    """The objects that create pods, unless they are scaled to zero or suspended.

    A rule about pod templates reads them here, so that a mistake counts in every kind of object.
    """
    for workload in workloads_of(manifests):
        if replicas_of(workload) != 0:
            yield Ref.to(workload), workload.source, template_of(workload).spec
    jobs: list[tuple[Job | CronJob, Job]] = [(each, each.job) for each in manifests.cron_jobs if not each.suspend]
    for owner, job in (*jobs, *((each, each) for each in manifests.jobs)):
        if job.parallelism and job.completions != 0 and not job.suspend:
            yield Ref.to(owner), owner.source, job.template.spec


def named_by(spec: PodSpec, namespace: str) -> list[Ref]:
    """The objects without which a pod does not start."""
    containers = (*spec.init_containers, *spec.containers)
    config_maps = (*spec.config_map_volumes, *(name for each in containers for name in each.config_map_env_from))
    found = [("ConfigMap", name) for name in config_maps] + [(each.kind, each.name) for each in spec.required_keys]
    found += [(CLAIM, name) for name in spec.claims] + [("PriorityClass", spec.priority_class_name)]
    found += [(kind, name) for kind, _, name in (each.partition("/") for each in spec.required_objects)]
    named = (each for each in dict.fromkeys(found) if each not in MADE_IN_EACH_NAMESPACE)
    return [Ref(kind, name, "default" if kind.endswith("Class") else namespace) for kind, name in named]


def users_of(unread: Omission, applied: Iterable[Manifests]) -> set[str]:
    """The workloads whose pods name an object; none if its kind can affect other pods, too."""
    if unread.kind not in (CLAIM, "ConfigMap", "Secret"):
        return set()
    ref, users = Ref(unread.kind, unread.name, unread.namespace or "default"), set()
    for each in (workload for manifests in applied for workload in workloads_of(manifests)):
        if _is_claim_of_a_pod(ref, each) or ref in named_by(template_of(each).spec, each.metadata.namespace):
            users.add(str(Ref.to(each)))
    return users


def _is_claim_of_a_pod(ref: Ref, workload: Workload) -> bool:
    """Whether a StatefulSet would give this name to a claim of one of its pods."""
    if not isinstance(workload, StatefulSet) or (ref.kind, ref.namespace) != (CLAIM, workload.metadata.namespace):
        return False
    pod = f"{workload.metadata.name}-{ref.name.rpartition('-')[2]}"
    return ref.name in claims_of_pod(workload.volume_claim_templates, pod)


def needed_by(spec: PodSpec, owner: WrittenObject) -> list[Ref]:
    """The same without the ConfigMaps and Secrets of volumes that no container mounts, which the kubelet skips.

    Source: pkg/kubelet/volumemanager/populator/desired_state_of_world_populator.go (processPodVolumes)
    """
    paths = "spec.jobTemplate.spec.template.spec", "spec.template.spec", "spec"
    written = next(filter(None, map(owner.value, paths)), None)
    containers = [each for key in ("initContainers", "containers") for each in items_of(at(written, key))]
    mounts = {at(mount, "name") for each in containers for mount in items_of(at(each, "volumeMounts"))}
    volumes = grouped((at(each, "name") in mounts, each) for each in items_of(at(written, "volumes")))
    variables = [(at(each, "env"), at(each, "envFrom")) for each in containers]
    unused, used = repr(volumes.get(False)), repr([volumes.get(True), variables])

    def is_skipped(ref: Ref) -> bool:
        return ref.kind in ("ConfigMap", "Secret") and repr(ref.name) in unused and repr(ref.name) not in used

    return [each for each in named_by(spec, owner.metadata.namespace) if not is_skipped(each)]
