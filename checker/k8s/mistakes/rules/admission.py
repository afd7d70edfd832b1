"""Rules on admission that no event shows: a webhook that nothing answers, and a Job whose pods are refused."""

from collections.abc import Iterator, Sequence

from attrs import evolve

from clusterproof.checker.k8s.cluster.facts.named_objects import pods_in
from clusterproof.checker.k8s.cluster.facts.scalers import scalers
from clusterproof.checker.k8s.cluster.selecting import ready_pods, selected
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex
from clusterproof.checker.k8s.mistakes.notes import Basis, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import ManifestFacts, error
from clusterproof.checker.k8s.mistakes.rules.services import (
    dead_ports,
    may_change_new_pods,
    may_get_sidecar,
    pods_may_make_pods,
    with_written_endpoints,
)
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.jobs import CronJob, Job
from clusterproof.models.kubernetes.api.refs import PART, Ref
from clusterproof.models.kubernetes.api.starts import PodRefusal
from clusterproof.models.kubernetes.decisions import resource_quota
from clusterproof.models.kubernetes.decisions.admission.pod_creation import PodOrigin, create_pod
from clusterproof.models.kubernetes.decisions.admission.surroundings import Surroundings
from clusterproof.models.kubernetes.manifests.hooks import Operation, is_created
from clusterproof.models.kubernetes.manifests.pod_specs import pod_origins
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, identity_of, replicas_of, workloads_of

_CALLS = "The webhook {1} of {0:kind} calls port {port} of {2:kind}, "
_EFFECT = (
    "[[ The API server refuses {refused}.]][[ Its failures are ignored, so it checks none of {ignored}.]]"
    "[[ That holds unless {doubt}.]]"
)
_MATCHING = "the requests that it matches"


@error(
    "A webhook never answers",
    {
        "port": _CALLS + "which has only {ports}." + _EFFECT,
        "name": _CALLS + "but no container of {workloads:kind} has a port named {name}." + _EFFECT,
        "idle": _CALLS + "but {workloads:kind} {workloads:has|have} no replicas." + _EFFECT,
    },
    {
        "port": "Set clientConfig.service.port to a port of the Service, and not of its pods. The default is 443.",
        "name": "Set targetPort to the name or the number of a container port.",
        "idle": "Run a replica, or remove the webhook.",
    },
)
def dead_webhook(facts: ManifestFacts) -> Iterator[Note]:
    """Events show that only if the webhook guards a workload of the manifests. One without rules is never called.

    Source: staging/src/k8s.io/apiserver/pkg/util/proxy/proxy.go (findServicePort)
    """
    manifests = facts.manifests
    made = {Ref.to(each) for each in manifests.written if each.made_by}  # only their main ports are known
    services = {
        (each.metadata.namespace, each.metadata.name): each
        for each in manifests.services
        if each.type != "ExternalName" and Ref.to(each) not in made
    }
    hooks = [(one, each) for one in manifests.webhook_configurations for each in one.webhooks if each.rules]
    index = WorkloadIndex(workloads_of(manifests) if hooks else ())
    for configuration, webhook in hooks:
        if webhook.service is None or (service := services.get(webhook.service)) is None:
            continue
        about = note_on(configuration, Ref(PART, webhook.name), Ref.to(service), port=webhook.port)
        if note := _without_answer(about, service, selected(service, index), facts):
            is_ignored = webhook.failure_policy == "Ignore"
            data = {**note.data, "ignored" if is_ignored else "refused": _MATCHING}
            yield evolve(note, data=data, only_warns=is_ignored or "doubt" in data)


def _without_answer(note: Note, service: api.Service, behind: Sequence[Workload], facts: ManifestFacts) -> Note | None:
    """The note on a webhook with the reason why its port of a Service leads nowhere; None if it may lead to a pod."""
    manifests, port = facts.manifests, note.data["port"]
    if all(each.port != port for each in service.ports):
        ports = tuple(dict.fromkeys(each.port for each in service.ports)) or "no ports"
        return evolve(note, case="port", data={**note.data, "ports": ports})
    has_others = str(Ref.to(service)) in with_written_endpoints(manifests) or ready_pods(service, manifests.status.pods)
    if not behind or has_others or any(identity_of(each) in manifests.made for each in behind):
        return None
    data = {**note.data, "workloads": tuple(map(Ref.to, behind))}
    if facts.absence_in(service.metadata.namespace) is Basis.ASSUMED:
        data["doubt"] = "something that was not read runs other pods for it"
    dead = dead_ports(service, behind)
    # If all ports are dead, `never-answers` says so.
    if len(dead) < len(service.ports) and (own := next((each for each in dead if each.port == port), None)):
        if any(may_get_sidecar(manifests, each) for each in behind):
            data["doubt"] = "an injected sidecar has that port"
        return evolve(note, case="name", data={**data, "name": own.target_port})
    if all(replicas_of(each) == 0 and full_name(each) not in scalers(manifests) for each in behind):
        if pods_may_make_pods(manifests):
            data["doubt"] = "an operator starts its pods"
        return evolve(note, case="idle", data=data)
    return None


_ADMIT = "Change {0:kind} so that it is admitted, or change {1:kind}."
_NEVER_RUNS = "{0:kind} never runs, because {1:kind} refuses it: {why}."


@error(
    "A Job never gets a pod",
    {
        "": _NEVER_RUNS,
        "invalid": "{0:kind} never runs, because the API server refuses its pods: {why}.",
        "open": _NEVER_RUNS + " That holds unless a webhook, an exemption or something that was not read prevents it.",
    },
    {"": _ADMIT, "open": _ADMIT, "invalid": "Correct its pod template."},
)
def refused_job(facts: ManifestFacts) -> Iterator[Note]:
    """A Job need not recover from events, so no search asks whether it gets a pod. The same goes for a CronJob."""
    manifests = facts.manifests
    around = Surroundings([manifests], facts.kubernetes_version)
    stored = {Ref.to(each) for each in manifests.written if each.is_stored or each.made_by}
    owners: dict[Ref, Job | CronJob] = {Ref.to(each): each for each in manifests.cron_jobs}
    # The Job of a dump may have run before the rules changed.
    owners |= {Ref.to(each): each for each in manifests.jobs if Ref.to(each) not in stored}
    origins = {each.owner: each for each in pod_origins(manifests)}
    for ref, _, _ in pods_in(manifests):
        owner = owners.get(ref)
        if owner is None or (refusal := next(_refusals(origins[ref], manifests, around), None)) is None:
            continue
        note = note_on(owner, refusal.by, why=refusal.why.rstrip("."))
        # A hook of the first installation alone may run before the object exists that would refuse it.
        is_open = ref in stored or not is_created(owner.metadata.annotations, Operation.UPGRADE)
        is_open = is_open or may_change_new_pods(manifests) or facts.absence_in(ref.namespace) is Basis.ASSUMED
        if refusal.by == ref:
            yield evolve(note, objects=(ref,), case="invalid", only_warns=ref in stored)
        else:
            yield evolve(note, case="open" if is_open else "", only_warns=is_open)


def _refusals(origin: PodOrigin, manifests: api.Manifests, around: Surroundings) -> Iterator[PodRefusal]:
    """Why a Job or its pod is refused even in an empty namespace. Source: plugin/pkg/admission/resourcequota"""
    pod = create_pod(origin, around)
    yield from pod.refusals
    usage = {**resource_quota.pod_compute_usage(pod.spec), resource_quota.COUNTED_KINDS["Job"]: 1}
    for quota in manifests.resource_quotas:
        if quota.metadata.namespace == origin.owner.namespace and not quota.scoped:
            if missing := resource_quota.constraints(quota.hard, pod.spec):
                yield PodRefusal(Ref.to(quota), f"its containers must specify {', '.join(missing)}", quota.source)
            if over := resource_quota.exceeded(quota.hard, {}, usage):
                yield PodRefusal(Ref.to(quota), f"it alone exceeds the limit of {', '.join(over)}", quota.source)
