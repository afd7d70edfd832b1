"""What a check makes of ResourceQuotas.

A quota counts real pods, which may be larger or more than the manifests say. What a dump shows of their size goes into
the model, and the rest is a limit. A check of events leaves out a quota that no event reaches, so that the
quota joins no workloads.
"""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence

import attrs

from clusterproof.checker.k8s.cluster.facts.injections import injectors_of
from clusterproof.checker.k8s.cluster.present.owners import own_and_other_pods
from clusterproof.checker.k8s.cluster.present.successors import Successor
from clusterproof.checker.k8s.cluster.quota_reach import STORED_PODS, CountedPods, harmless_quotas
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.request.request import RECOVERY, UNREACHABLE_QUOTAS, Request
from clusterproof.groups import grouped
from clusterproof.limits import Limit
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import ResourceQuota
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.decisions.admission.pod_creation import PodOrigin, with_defaults
from clusterproof.models.kubernetes.decisions.admission.surroundings import Surroundings
from clusterproof.models.kubernetes.decisions.resource_quota import COUNTED_KINDS, pod_compute_usage
from clusterproof.models.kubernetes.limit_kinds import ModelLimitKind
from clusterproof.models.kubernetes.manifests.pod_specs import pod_origins, with_pod_specs
from clusterproof.models.kubernetes.setup.constants.dropped_quotas import is_about_claims
from clusterproof.notices import Notice, Place, ShortForm
from clusterproof.wording import counted, some_of

_COUNTS = frozenset({"pods", STORED_PODS, *COUNTED_KINDS.values()})
"""The keys for which the size of a pod does not matter."""


def request_about_quotas(request: Request, inputs: Inputs, *, has_single_events: bool) -> Request:
    """The request with the setting that leaves unreachable quotas out, where that is sound and the user allows it.

    The request of a trace does not show whether its faults came from one event, so it keeps this setting.
    """
    is_wanted = not request.is_on(UNREACHABLE_QUOTAS) and request.reductions
    settings = {key: value for key, value in request.settings.items() if key != UNREACHABLE_QUOTAS}
    if is_wanted and has_single_events and inputs.applied[0].resource_quotas:
        settings[UNREACHABLE_QUOTAS] = "off"
    return attrs.evolve(request, settings=settings)


def with_counted_quotas(inputs: Inputs, request: Request) -> Inputs:
    """The inputs of a whole cluster, with what its quotas count and without those that nothing reaches."""
    limited = {each.metadata.namespace for each in inputs.applied[0].resource_quotas if each.hard}
    if not limited:
        return inputs
    dumped = _counted_pods(inputs, limited)
    inputs = _with_dumped_sizes(inputs, dumped)
    unreachable, delaying, tight = harmless_quotas(inputs, dumped, request)
    limits = _limits(inputs.applied[0], dumped, unreachable)
    inputs = attrs.evolve(inputs, invented=(*inputs.invented, *limits))
    # The reach of a quota is only known for one event, and `quotas-are-kept` is a default property without events.
    if not request.is_on(RECOVERY) or request.is_on(UNREACHABLE_QUOTAS, default=True) or len(inputs.applied) > 1:
        return inputs
    inputs = attrs.evolve(
        inputs, delaying_quotas=frozenset(map(Ref.to, delaying)), tight_quotas=frozenset(map(Ref.to, tight))
    )
    why = "is left out, because all pods of its namespace and their replacements fit within it"
    return _without(inputs, {Ref.to(each) for each in unreachable}, why)


def without_delaying_quotas(inputs: Inputs) -> Inputs:
    """The inputs for a search in which delays stand for these quotas."""
    why = "holds all replicas of its namespace, so some proofs let it delay new pods for any time"
    return _without(inputs, inputs.delaying_quotas, why)


def _without(inputs: Inputs, quotas: Collection[Ref], why: str) -> Inputs:
    """The inputs in which the model does not enforce some quotas."""
    (manifests,) = inputs.applied
    kept = tuple(_unenforced(each) if Ref.to(each) in quotas else each for each in manifests.resource_quotas)
    lines = (Notice(f"{each} {why}.", place=Place.WITHOUT_TABLE) for each in sorted(map(str, quotas)))
    applied = (attrs.evolve(manifests, resource_quotas=kept),)
    return attrs.evolve(inputs, applied=applied, assumed=(*inputs.assumed, *lines))


def _unenforced(quota: ResourceQuota) -> ResourceQuota:
    """Only the keys that the model never enforces stay, such as those on storage: see `dropped_quotas.py`."""
    of_claims = {key: amount for key, amount in quota.hard.items() if is_about_claims(key)}
    return attrs.evolve(quota, hard={}, other_resources={**of_claims, **quota.other_resources})


# ---------------------------------------------------------------- what a dump shows


def _counted_pods(inputs: Inputs, namespaces: Collection[str]) -> CountedPods:
    manifests = inputs.applied[0]
    pods = [each for each in manifests.status.pods if each.namespace in namespaces]
    own, others = own_and_other_pods(manifests, pods, only_active=True)
    return CountedPods(of_workload=own, others=others)


def _with_dumped_sizes(inputs: Inputs, dumped: CountedPods) -> Inputs:
    """Whatever has made the running pods larger than their template is assumed to do so again."""
    around = Surroundings(inputs.applied)
    keys = grouped((e.metadata.namespace, key) for e in inputs.applied[0].resource_quotas for key in e.hard)
    larger: dict[str, None] = {}

    def sized(spec: api.PodSpec, origin: PodOrigin) -> api.PodSpec:
        if not (pods := dumped.of_workload.get(str(origin.owner))):
            return spec
        admitted, largest = with_defaults(spec, origin.owner.namespace, around), Counter[str]()
        # The template may have grown since a pod was made.
        successors = (Successor.of(admitted, [pod]).with_containers(admitted) for pod in pods)
        for each in (*(pod.spec for pod in pods), *successors):
            largest |= Counter(pod_compute_usage(each))
        written = pod_compute_usage(admitted)
        if usage := {key: largest[key] for key in keys[origin.owner.namespace] if largest[key] > written.get(key, 0)}:
            larger[str(origin.owner)] = None
        return attrs.evolve(spec, dumped_usage=usage)

    applied = tuple(with_pod_specs(each, sized) for each in inputs.applied)
    why = "are larger than their template. For quotas, new pods are assumed to be just as large."
    short = ShortForm("new pods of {names} as large as the running ones", tuple(larger))
    lines = [Notice(f"The running pods of {some_of(larger)} {why}", short)] if larger else []
    return attrs.evolve(inputs, applied=applied, assumed=(*inputs.assumed, *lines))


# ---------------------------------------------------------------- what remains unknown


def _limits(manifests: api.Manifests, dumped: CountedPods, unreachable: Sequence[ResourceQuota]) -> Iterator[Limit]:
    """A limit on each workload whose quota may count more than the model knows. Any pod may take its room."""
    origins = grouped((each.owner.namespace, each) for each in pod_origins(manifests))
    for quota in manifests.resource_quotas:
        namespace = quota.metadata.namespace
        near, reasons = origins.get(namespace, []), list[str]()
        if not all(key in _COUNTS or is_about_claims(key) for key in quota.hard):
            injectors = (name for each in near for name in injectors_of(each, manifests))
            if injector := next(injectors, None):
                reasons.append(f"{injector} may add containers to the pods of its namespace")
        # The pods of Jobs end, and those of the manifests' Jobs are in the model.
        others = [e for e in dumped.others if e.namespace == namespace and e.is_active and e.runs_permanently]
        if others and quota.hard and quota not in unreachable:
            reasons.append(
                f"the quota also counts {counted(len(others), 'pod')} of other owners, such as {others[0].name}"
            )
        for reason in reasons:
            detail = f"stay within {Ref.to(quota)}, although {reason}"
            yield from (Limit(ModelLimitKind.UNMODELLED_PROGRAM, str(each.owner), detail) for each in near)
