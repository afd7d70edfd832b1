"""What objects say about their namespace: which others they need beside them, and which they cannot stand beside."""

from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property

from clusterproof.checker.repository.variants import WORKLOADS
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import LabelSelector, Requirement
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.api.written import canonical, plain
from clusterproof.models.kubernetes.decisions.pod_security_admission import ENFORCE
from clusterproof.models.kubernetes.manifests.resources import Resource, leaves, with_text

Name = tuple[str, str]
"""The kind and the name of an object."""

CLAIM = "PersistentVolumeClaim"
FOR_ALL_PODS = ("LimitRange", "ResourceQuota")
AFFINITY = ("spec", "template", "spec", "affinity", "podAffinity", "requiredDuringSchedulingIgnoredDuringExecution")
_OPERATORS = ("In", "NotIn", "Exists", "DoesNotExist")
_ANY_WORKLOAD = "workload"
_REFERENCES: Mapping[tuple[str, ...], str] = {
    ("backendRefs", "name"): "Service",
    ("configMap", "name"): "ConfigMap",
    ("configMapKeyRef", "name"): "ConfigMap",
    ("configMapRef", "name"): "ConfigMap",
    ("persistentVolumeClaim", "claimName"): CLAIM,
    ("scaleTargetRef", "name"): _ANY_WORKLOAD,
    ("secret", "secretName"): "Secret",
    ("secretKeyRef", "name"): "Secret",
    ("secretRef", "name"): "Secret",
    ("service", "name"): "Service",
    ("spec", "serviceAccountName"): "ServiceAccount",
}
"""The kind that a field names, by the end of its path."""


@frozen(eq=False, slots=False)
class Group:
    """The objects of one unit that are in one namespace."""

    objects: Sequence[Resource]

    @cached_property
    def names(self) -> set[Name]:
        """Its objects. Workloads of different kinds count as namesakes."""
        return {(_ANY_WORKLOAD if e.kind in WORKLOADS else e.kind, e.name) for e in self.objects if e.name}

    @cached_property
    def pods(self) -> list[Mapping[str, str]]:
        """The labels of the pods of each workload."""
        return [texts_of(e.part("spec", "template", "metadata", "labels")) for e in self.objects if e.kind in WORKLOADS]

    @cached_property
    def selectors(self) -> list[LabelSelector]:
        """The pods that its Services, budgets, policies, quotas and affinities are about."""
        return [selector for each in self.objects for selector in _selectors(each)]

    @cached_property
    def missing(self) -> set[Name]:
        """The objects that it names, and does not have."""
        fields = ((path[-2:], node.text) for each in self.objects for path, node, _ in leaves(each.node))
        return {(_REFERENCES[path], text) for path, text in fields if path in _REFERENCES} - self.names

    @cached_property
    def idle_selectors(self) -> list[LabelSelector]:
        """The selectors that ask for labels which none of its own pods has."""
        return [each for each in self.selectors if each != LabelSelector() and not self.has_pods_for(each)]

    def has_pods_for(self, selector: LabelSelector) -> bool:
        """Whether a selector matches one of its workloads."""
        return any(matches(selector, each) for each in self.pods)

    def has_claim(self, name: str) -> bool:
        """Whether it has a PersistentVolumeClaim, or a StatefulSet that makes it."""
        made = (f"{e.name}-{each.name}" for each in self.objects for e in each.items("spec", "volumeClaimTemplates"))
        return (CLAIM, name) in self.names or name.rpartition("-")[0] in made

    def needs(self, other: Group) -> bool:
        """Whether it names or selects something that only the other group has."""
        return not self.missing.isdisjoint(other.names) or any(map(other.has_pods_for, self.idle_selectors))

    def captures(self, other: Group) -> bool:
        """Whether what it has for its own pods would also apply to those of the other group."""
        return any(other.has_pods_for(each) and self.has_pods_for(each) for each in self.selectors)


def are_tied(one: Group, other: Group) -> bool:
    """Whether two groups seem to be meant for one namespace."""
    return one.needs(other) or other.needs(one)


def collide(one: Group, other: Group) -> bool:
    """Whether the names or the labels of two groups would be confused in one namespace."""
    return not one.names.isdisjoint(other.names) or one.captures(other) or other.captures(one)


def contradict(one: Group, other: Group) -> list[Resource]:
    """The objects that two applications describe differently under one name, as the other one has them.

    Groups that share a workload are one application, and so have none.
    """
    if any(kind == _ANY_WORKLOAD for kind, _ in one.names & other.names):
        return []
    own = {(each.group, each.kind, each.name): each for each in one.objects}
    pairs = ((own.get((each.group, each.kind, each.name)), each) for each in other.objects if each.name)
    return [theirs for mine, theirs in pairs if mine is not None and _content(mine) != _content(theirs)]


def _content(resource: Resource) -> str:
    return canonical(plain(with_text(resource.node, ("metadata", "namespace"), "")))


def restricted_namespace(resource: Resource) -> str:
    """The namespace in which an object may refuse any pod; empty if it names none."""
    if resource.kind == "Namespace" and resource.text("metadata", "labels", ENFORCE) not in ("", "privileged"):
        return resource.name
    return resource.namespace if resource.kind in FOR_ALL_PODS else ""


def reserved_claim(resource: Resource) -> tuple[str, str]:
    """The namespace and the name of the claim for which a PersistentVolume is reserved. The name is empty for none."""
    name = resource.text("spec", "claimRef", "name") if resource.kind == "PersistentVolume" else ""
    return resource.text("spec", "claimRef", "namespace") or "default", name


def label_selector(written: Resource) -> LabelSelector:
    """A selector that has not been validated yet."""
    expressions = (
        Requirement(key=e.text("key"), operator=e.value("operator"), values=tuple(v.text() for v in e.items("values")))
        for e in written.items("matchExpressions")
        if e.text("operator") in _OPERATORS
    )
    return LabelSelector(match_labels=texts_of(written.part("matchLabels")), match_expressions=tuple(expressions))


def _selectors(resource: Resource) -> Iterator[LabelSelector]:
    if resource.kind == "Service" and resource.keys("spec", "selector"):
        yield LabelSelector(match_labels=texts_of(resource.part("spec", "selector")))
    elif resource.kind == "PodDisruptionBudget":
        yield label_selector(resource.part("spec", "selector"))
    elif resource.kind == "NetworkPolicy":
        yield label_selector(resource.part("spec", "podSelector"))
    elif resource.kind in FOR_ALL_PODS:
        yield LabelSelector()
    for term in resource.items(*AFFINITY):
        if {"namespaces", "namespaceSelector"}.isdisjoint(term.keys()):
            yield label_selector(term.part("labelSelector"))


def texts_of(mapping: Resource) -> dict[str, str]:
    """A map of labels that has not been validated yet."""
    keys = mapping.keys()
    return {key: mapping.text(key) for key in keys}
