"""Rules on Services that never answer. They are not in the table, because the drill shows these causes as outages."""

from collections.abc import Iterator, Sequence
from functools import partial

from attrs import evolve

from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import service_name
from clusterproof.checker.k8s.cluster.facts.injections import injection_marks, is_mutation
from clusterproof.checker.k8s.cluster.facts.permissions import account_of, accounts_with, allows, pods_may_create
from clusterproof.checker.k8s.cluster.facts.ports import is_side_port
from clusterproof.checker.k8s.cluster.selecting import (
    ready_pods,
    selected,
    services_by_workload,
    services_without_workload,
)
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex
from clusterproof.checker.k8s.mistakes.notes import Basis, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import ManifestFacts, error
from clusterproof.checker.results.codes import CODES
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import REVISION_LABELS, matches_labels, selects_a_leader
from clusterproof.models.kubernetes.api.topology import REGION, ZONE
from clusterproof.models.kubernetes.api.versions import has
from clusterproof.models.kubernetes.decisions.service_ports import Target, targets
from clusterproof.models.kubernetes.manifests.pod_specs import pod_origins
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    kind_of,
    template_of,
    workloads_of,
)


def wrong_selectors(manifests: api.Manifests, version: str) -> Iterator[tuple[api.Service, Workload]]:
    """The Services that select no workload by mistake, each with the workload of the same name.

    It counts as a mistake if that workload has no Service, or has another value for a label of the selector. Other
    Services without a workload may lead to pods that something else makes, and an operator may set more
    labels than are known. The hash of a template is unknown, too.
    """
    idle, services = set(services_without_workload(manifests)), services_by_workload(manifests)
    workloads = {
        name_of(workload): workload
        for workload in workloads_of(manifests)
        if (kind_of(workload), workload.metadata.namespace, workload.metadata.name) not in manifests.made
    }
    for service in manifests.services:
        workload = workloads.get(name_of(service))
        if workload is None or service_name(service) not in idle or selects_a_leader(service.selector or ()):
            continue
        labels, wanted = template_of(workload).labels, without_node_labels(service, version)
        if matches_labels(wanted, labels):  # a StatefulSet without replicas has no pod to select
            continue
        if REVISION_LABELS.get(kind_of(workload)) in wanted or ready_pods(service, manifests.status.pods):
            continue
        if not services[full_name(workload)] or any(labels.get(key, value) != value for key, value in wanted.items()):
            yield service, workload


_OF_CONTROLLERS = (*REVISION_LABELS.values(), "job-name", "batch.kubernetes.io/job-name")
"""The labels that controllers add to their pods."""
_SERVICE_NAME = "kubernetes.io/service-name"
_SELECTS = "It selects {wanted}, but the pods of {1:kind} have {labels}"


@error(
    CODES["wrong-selector"].summary,
    {
        "": "{0:kind} selects no pod, so it never answers. " + _SELECTS + ".",
        "open": "{0:kind} selects no pod of the manifests. " + _SELECTS + ". It answers only if something else makes "
        "or labels its pods.",
        "alone": "{0:kind} selects no pod of the manifests, because none has {wanted}. It answers only if its pods "
        "come from elsewhere.",
    },
    CODES["wrong-selector"].remedy,
)
def wrong_selector(facts: ManifestFacts) -> Iterator[Note]:
    """Without a workload of its name, a Service may be meant for the pods of another release."""
    manifests = facts.manifests
    meant = {Ref.to(service): workload for service, workload in wrong_selectors(manifests, facts.kubernetes_version)}
    for service in _without_pods(manifests, facts.kubernetes_version):
        ref, selector = Ref.to(service), without_node_labels(service, facts.kubernetes_version)
        note = partial(note_on, ref, source=_place(manifests, service, "spec.selector"))
        absence = facts.absence_in(ref.namespace)
        if workload := meant.get(ref):
            labels = template_of(workload).labels
            wrong = [key for key in selector if labels.get(key) != selector[key]]
            # A mutation is expected to add a label, but not to replace one that the template has.
            may_be_added = labels.keys().isdisjoint(wrong) and may_change_new_pods(manifests)
            is_open = _may_mean_other_pods(service, facts) or may_be_added or may_label_pods(manifests, workload)
            found = note(
                Ref.to(workload),
                case="open" if is_open else "",
                wanted=tuple(f"{key}={selector[key]}" for key in wrong),
                labels=tuple(f"{key}={labels[key]}" if key in labels else f"no label {key}" for key in wrong),
            )
            yield evolve(found, only_warns=is_open)
        elif absence is Basis.READ and not _has_operator(manifests, ref.namespace):
            wanted = ",".join(f"{key}={value}" for key, value in selector.items())
            yield evolve(note(case="alone", wanted=wanted), only_warns=True)


def _may_mean_other_pods(service: api.Service, facts: ManifestFacts) -> bool:
    """Whether a Service may not be meant for the workload of its name. An unrelated object does not excuse it."""
    words = [service.metadata.name, *(service.selector or {}).values()]
    near = (each for each in facts.coverage.parts if each.reaches(service.metadata.namespace))
    is_related = any(not part.ref.name or f"-{part.ref.name}-" in f"-{each}-" for part in near for each in words)
    return is_related or any(each.has_alternatives for each in facts.coverage.folders)


def _without_pods(manifests: api.Manifests, version: str) -> Iterator[api.Service]:
    """The Services that select none of the pods in their namespace, not even those of a Job.

    Those that select a label which pods get only when they run are left out, and those with written endpoints.
    """
    idle = set(services_without_workload(manifests)) - with_written_endpoints(manifests)
    labels = grouped((each.owner.namespace, each.template.labels) for each in pod_origins(manifests))
    for service in (each for each in manifests.services if service_name(each) in idle):
        selector, near = without_node_labels(service, version), labels.get(service.metadata.namespace, [])
        is_dynamic = any(map(is_set_at_run_time, selector))
        has_pods = any(matches_labels(selector, each) for each in near) or ready_pods(service, manifests.status.pods)
        if near and not is_dynamic and not has_pods:  # a namespace without any pod is filled by other manifests
            yield service


def with_written_endpoints(manifests: api.Manifests) -> set[str]:
    """The full names of the Services that have an EndpointSlice in the manifests."""
    slices = (each.metadata for each in manifests.written if each.kind == "EndpointSlice")
    return {str(Ref("Service", each.labels.get(_SERVICE_NAME, ""), each.namespace)) for each in slices}


def is_set_at_run_time(key: str) -> bool:
    """Whether pods may get a label from their controller, or as a leader."""
    return key in _OF_CONTROLLERS or selects_a_leader([key])


def without_node_labels(service: api.Service, version: str) -> api.Labels:
    """Its selector, without the labels that pods get from their node. Source: plugin/pkg/admission/podtopologylabels"""
    selector = service.selector or {}
    copied = [key for key in (ZONE, REGION) if key in selector and has(version, "PodTopologyLabelsAdmission")]
    return {key: value for key, value in selector.items() if key not in copied}


def _has_operator(manifests: api.Manifests, namespace: str) -> bool:
    """Whether an operator may make further pods in a namespace, or set more labels than are known."""
    is_known = any(each.metadata.namespace == namespace for each in manifests.made.values())
    return is_known or pods_may_make_pods(manifests)


def pods_may_make_pods(manifests: api.Manifests) -> bool:
    """Whether some pods have the right to create pods or workloads."""
    resources = ("pods", "deployments", "statefulsets", "daemonsets")
    return any(pods_may_create([manifests], each) for each in resources)


def may_label_pods(manifests: api.Manifests, workload: Workload) -> bool:
    """Whether the pods of a workload may change their own labels, as some do to mark a leader."""
    account = account_of(template_of(workload).spec, workload.metadata.namespace)
    patching = accounts_with(manifests.written, partial(allows, verbs=("patch", "update"), resource="pods"))
    return any(each.name == account.name for each in patching)  # either namespace may be unwritten


_NO_PORT = "no container of {workloads:kind} has a port named {names}"


@error(
    CODES["never-answers"].summary,
    {
        "": "{0:kind} never answers, because " + _NO_PORT + ".",
        "open": "{0:kind} answers only through an injected sidecar or other pods, because " + _NO_PORT + ".",
        "some": "{0:kind} does not answer on port {ports}, because " + _NO_PORT + ".",
    },
    "Set targetPort to the name or the number of a container port that has the same protocol.",
)
def never_answers(facts: ManifestFacts) -> Iterator[Note]:
    """Only a name is certain to lead nowhere: a container may listen on a number that it does not declare.

    The clients of a headless Service connect to any port of the pods. An operator may add ports to its pods.
    """
    manifests = facts.manifests
    index = WorkloadIndex(workloads_of(manifests))
    made = {Ref.to(each) for each in manifests.written if each.made_by}
    for service in manifests.services:
        behind = selected(service, index)
        if not behind or service.cluster_ip == "None":
            continue
        running = {port.name for pod in ready_pods(service, manifests.status.pods) for port in pod.ports}
        dead = [each for each in dead_ports(service, behind) if each.target_port not in running]
        if not made.isdisjoint(map(Ref.to, (service, *behind))) or not dead:
            continue
        if len(dead) < len(service.ports):  # charts leave a port for metrics when its exporter is switched off
            case, dead = "some", [each for each in dead if not is_side_port(each)]
        else:
            is_open = facts.absence_in(service.metadata.namespace) is Basis.ASSUMED or all(map(is_side_port, dead))
            case = "open" if is_open or any(may_get_sidecar(manifests, each) for each in behind) else ""
        if dead:
            note = note_on(
                Ref.to(service),
                source=_place(manifests, service, "spec.ports"),
                case=case,
                workloads=tuple(map(Ref.to, behind)),
                ports=tuple(each.port for each in dead),
                names=tuple(each.target_port for each in dead),
            )
            yield evolve(note, only_warns=bool(case))  # each case leaves a way for some requests to be answered


def dead_ports(service: api.Service, behind: Sequence[Workload]) -> list[api.ServicePort]:
    """The ports of a Service whose name none of its workloads has."""
    results = [targets(service, template_of(each).spec, ()) for each in behind]
    return [port for n, port in enumerate(service.ports) if all(each[n] is Target.ABSENT for each in results)]


def may_get_sidecar(manifests: api.Manifests, workload: Workload) -> bool:
    """Whether a label or an annotation asks for an injection, or a webhook of the manifests may change pods."""
    marks = injection_marks(manifests, workload.metadata.namespace, template_of(workload))
    return bool(marks) or may_change_new_pods(manifests)


def may_change_new_pods(manifests: api.Manifests) -> bool:
    """Whether a webhook or a policy of the manifests may mutate pods."""
    return any(map(is_mutation, manifests.written))


def _place(manifests: api.Manifests, service: api.Service, path: str) -> api.Source:
    found = (each.place(path) for each in manifests.written if Ref.to(each) == Ref.to(service))
    return next(found, service.source)
