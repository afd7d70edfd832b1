"""What may add containers or labels to new pods, so that they differ from their template."""

from collections.abc import Iterator, Mapping

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.decisions.admission.pod_creation import PodOrigin
from clusterproof.models.kubernetes.decisions.webhooks import CREATE, Attributes, may_call_hook

_WEBHOOKS = "MutatingWebhookConfiguration"
_REFUSALS = ("false", "disabled")
"""The values with which a label or an annotation turns an injection off."""


def injection_marks(manifests: api.Manifests, namespace: str, template: api.PodTemplate) -> Mapping[str, str]:
    """The labels and annotations of a template and of its namespace that look as if they were about an injection."""
    around = (each.metadata for each in manifests.namespaces if each.metadata.name == namespace)
    marks = [mark for each in around for mark in (*each.labels.items(), *each.annotations.items())]
    marks += (*template.labels.items(), *template.annotations.items())
    return {key: value for key, value in marks if "inject" in key or "sidecar" in key}


def requested_injections(marks: Mapping[str, str]) -> Iterator[str]:
    """The keys that ask for an injection. The others only set a sidecar up, if there is one."""
    return (key for key, value in marks.items() if "inject" in key and value.lower() not in _REFUSALS)


def is_mutation(written: WrittenObject) -> bool:
    """Whether an object is a mutating webhook or policy for pods, or a rule of Kyverno or Gatekeeper for that."""
    group = written.key[0]
    if written.kind.startswith("Mutating"):
        return "'pods'" in repr([written.value("webhooks"), written.value("spec.matchConstraints")])
    if group == "kyverno.io":
        return "'mutate'" in repr(written.value("spec.rules"))
    return group == "mutations.gatekeeper.sh"


def injectors_of(origin: PodOrigin, manifests: api.Manifests) -> Iterator[str]:
    """What may add containers to the pods of a workload. No manifest says whether it does, nor how large they are."""
    namespace = origin.owner.namespace
    manifest = next((each for each in manifests.namespaces if each.metadata.name == namespace), None)
    sent = Attributes(CREATE, namespace, manifest, origin.template.labels)
    for each in manifests.webhook_configurations:
        if each.kind == _WEBHOOKS and any(may_call_hook(webhook, sent) is not False for webhook in each.webhooks):
            yield str(Ref.to(each))
    for key in requested_injections(injection_marks(manifests, namespace, origin.template)):
        yield f"the webhook behind {key}"
    yield from (str(Ref.to(each)) for each in manifests.written if each.kind != _WEBHOOKS and is_mutation(each))
