"""The pod that a controller makes of a template, and what the API server says to it.

Quotas, the answers of webhooks and the deletion of a namespace depend on the moment, so callers add these.
Source: pkg/controller/controller_utils.go (GetPodFromTemplate), pkg/kubeapiserver/options/plugins.go
"""

from collections.abc import Iterator, Sequence

from attrs import evolve

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Labels, PodSpec, PodTemplate, Source
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import REVISION_LABELS
from clusterproof.models.kubernetes.api.starts import Gate, PodRefusal, Unjudged
from clusterproof.models.kubernetes.api.storage import PersistentVolumeClaim
from clusterproof.models.kubernetes.decisions import limit_range, pod_security_admission
from clusterproof.models.kubernetes.decisions.admission import object_gates, priority, runtime_class
from clusterproof.models.kubernetes.decisions.admission.default_tolerations import default_toleration_seconds
from clusterproof.models.kubernetes.decisions.admission.pod_validation import invalid_in_pod
from clusterproof.models.kubernetes.decisions.admission.surroundings import Surroundings
from clusterproof.models.kubernetes.decisions.daemonset import add_or_update_daemon_pod_tolerations
from clusterproof.models.kubernetes.decisions.statefulset import claims_of_pod, identity_labels

MAX_LABEL_LENGTH = 63
SHORT_HASH, LONG_HASH = 8, 10
"""The hash of a revision has a letter for each decimal digit of 32 bits. One in 400 has fewer than eight."""
MAX_SET_NAME = MAX_LABEL_LENGTH - LONG_HASH - 1


@frozen
class PodOrigin:
    """A workload or a bare pod, as far as it decides what a new pod looks like."""

    owner: Ref
    template: PodTemplate
    source: Source
    claim_templates: Sequence[PersistentVolumeClaim] = ()
    ordinal: int = 0


@frozen(kw_only=True)
class NewPod:
    """A pod as the API server would store it."""

    labels: Labels
    """The hash of its revision, and the name of a CronJob's Job, are placeholders."""
    spec: PodSpec
    claims: tuple[PersistentVolumeClaim, ...]
    """Those of its claims that are known."""
    refusals: tuple[PodRefusal, ...]
    gates: tuple[Unjudged, ...]


def create_pod(origin: PodOrigin, around: Surroundings) -> NewPod:
    """Make a pod as its controller does, and admit it."""
    labels, spec = _from_template(origin)
    spec = default_toleration_seconds(with_defaults(spec, origin.owner.namespace, around))
    claims = tuple(_known_claims(origin, spec, around))
    return NewPod(
        labels=labels,
        spec=spec,
        claims=claims,
        refusals=tuple(_refusals(origin, labels, spec, around)),
        gates=tuple(dict.fromkeys(_gates(origin, labels, claims, around))),
    )


def with_classes(spec: PodSpec, around: Surroundings) -> PodSpec:
    """A spec with what its PriorityClass and its RuntimeClass add."""
    return runtime_class.with_runtime_class(
        priority.with_priority(spec, around.priority_classes), around.runtime_classes
    )


def with_defaults(spec: PodSpec, namespace: str, around: Surroundings) -> PodSpec:
    """A spec with all that other objects add to it. A second call changes nothing."""
    for each in around.limit_ranges.get(namespace, ()):
        spec = limit_range.merge_pod_resource_requirements(spec, each.items)
    return with_classes(spec, around)


def _from_template(origin: PodOrigin) -> tuple[Labels, PodSpec]:
    owner, spec = origin.owner, origin.template.spec
    labels = dict(origin.template.labels)
    revision = "x" * LONG_HASH
    if owner.kind == "DaemonSet":
        spec = add_or_update_daemon_pod_tolerations(spec)
    if owner.kind == "StatefulSet":
        revision = f"{owner.name}-{revision}"
        labels.update(identity_labels(owner.name, origin.ordinal))
        spec = evolve(spec, claims=tuple(dict.fromkeys((*spec.claims, *_own_claims(origin)))))
    if owner.kind in ("Job", "CronJob"):
        labels.update(dict.fromkeys(("job-name", "batch.kubernetes.io/job-name"), owner.name))
    if owner.kind in REVISION_LABELS:
        labels.setdefault(REVISION_LABELS[owner.kind], revision)
    return labels, spec


def _own_claims(origin: PodOrigin) -> dict[str, PersistentVolumeClaim]:
    """The claims that a StatefulSet makes for this pod, each with its template."""
    names = claims_of_pod(origin.claim_templates, f"{origin.owner.name}-{origin.ordinal}")
    return dict(zip(names, origin.claim_templates, strict=True))


def _known_claims(origin: PodOrigin, spec: PodSpec, around: Surroundings) -> Iterator[PersistentVolumeClaim]:
    made = _own_claims(origin)
    for name in spec.claims:
        if claim := around.claims.get(Ref("PersistentVolumeClaim", name, origin.owner.namespace)):
            yield claim
        elif name in made:
            yield evolve(made[name], metadata=evolve(made[name].metadata, name=name, namespace=origin.owner.namespace))


def _room_for_hash(origin: PodOrigin) -> int:
    """The label of a StatefulSet's revision begins with its name. The copy of a real pod has a label that fits.

    Source: pkg/controller/history/controller_history.go (ControllerRevisionName)
    """
    if origin.owner.kind != "StatefulSet" or REVISION_LABELS["StatefulSet"] in origin.template.labels:
        return MAX_LABEL_LENGTH
    return MAX_LABEL_LENGTH - len(origin.owner.name) - 1


def _refusals(origin: PodOrigin, labels: Labels, spec: PodSpec, around: Surroundings) -> Iterator[PodRefusal]:
    owner, version = origin.owner, around.kubernetes_version
    invalid = [*spec.stated.invalid, *runtime_class.conflicts(spec, around.runtime_classes)]
    invalid += priority.conflicts(spec, around.priority_classes)
    if version:
        invalid += map(str, invalid_in_pod(spec, labels, version))
    if _room_for_hash(origin) < SHORT_HASH:
        advice = f"write at most {MAX_SET_NAME} characters"
        invalid.append(f"metadata.name is too long for the label controller-revision-hash; {advice}")
    yield from priority.refusals(spec, around.priority_classes)
    yield from (PodRefusal(owner, why, origin.source) for why in invalid)
    for each in around.limit_ranges.get(owner.namespace, ()):
        violations = (*limit_range.pod_validate_limits(spec, each.items), *limit_range.ratio_violations(spec, each))
        yield from (PodRefusal(Ref.to(each), why, each.source) for why in dict.fromkeys(violations))
    namespace = around.namespaces.get(owner.namespace)
    if namespace and version and (why := pod_security_admission.refusal(spec, namespace.metadata.labels, version)):
        yield PodRefusal(Ref.to(namespace), why, namespace.source)


def _gates(
    origin: PodOrigin, labels: Labels, claims: Sequence[PersistentVolumeClaim], around: Surroundings
) -> Iterator[Unjudged]:
    namespace, spec = origin.owner.namespace, origin.template.spec
    if SHORT_HASH <= _room_for_hash(origin) < LONG_HASH:
        yield Unjudged(Gate.VALIDATION, f"most revisions fail it, as the name exceeds {MAX_SET_NAME} characters")
    yield from priority.gates(spec, around.priority_classes)
    yield from object_gates.of_policies(namespace, labels, around)
    yield from object_gates.of_service_account(namespace, spec, around)
    yield from object_gates.of_kind("ReplicationController", around)
    for claim in claims:
        yield from object_gates.of_claim(namespace, claim, around)
    yield from spec.stated.gates
