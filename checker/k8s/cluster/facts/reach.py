"""The unknown objects and the unread parts of an input, and the namespaces that each can affect.

An Application, a HelmRelease or a Kustomization reaches its destination, and any namespace that its values name. There,
a Service without pods only warns, and a proof gets a caveat if it waits for a Service, or has a quota, a budget or a
scheduling rule that may count the unknown pods. On nodes of a given size, so does each proof that needs a new pod,
unless a dump shows those pods. A part on which no answer depends is only named.
"""

from collections.abc import Collection, Iterable, Iterator

from attrs import evolve

from clusterproof.checker.k8s.cluster.facts.other_owners import fields_with_other_pods, other_owners
from clusterproof.checker.request.request import Request
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.manifests.operator_kinds.table import table_of
from clusterproof.models.kubernetes.manifests.resources import Resource
from clusterproof.models.kubernetes.manifests.target_namespaces import target_namespaces

_CLUSTER_SCOPED = {("nvidia.com", "ClusterPolicy")}
"""Those of the known kinds with pods that have no namespace. A renderer may give them one all the same."""


@frozen(kw_only=True)
class UnknownPart:
    """Something that is deployed, and whose objects or pods the manifests lack."""

    ref: Ref
    destinations: frozenset[str]
    """The namespaces that it deploys into; empty if they are unknown."""
    has_pods: bool = False
    """Whether it is expected to have pods, for which nothing in the model stands. Only then does it limit proofs."""
    is_read: bool = False
    """Whether it is an object of the manifests. Reports list the other parts as omissions."""
    is_counted: bool = False
    """Whether a dump shows its pods, so that the capacity which they take is known."""
    managed: tuple[Ref, ...] = ()
    """The workloads that it refers to, as an Argo Rollout that is not modelled does with `workloadRef`."""

    @property
    def name(self) -> str:
        """Its name in reports. That of a chart or a folder may be a path."""
        return str(self.ref) if self.is_read else f"{self.ref.kind} {self.ref.name}"

    def reaches(self, namespace: str) -> bool:
        """Whether it can affect the Services, routes, budgets and quotas of a namespace."""
        return not self.destinations or namespace in self.destinations


def unknown_parts(manifests: Manifests, declared: Collection[tuple[str, str]] = ()) -> list[UnknownPart]:
    """All unknown parts with their reach. Both the limits of proofs and the rules on mistakes rest on this.

    declared: the group and the kind of what the user has described with `--kinds`.
    """
    partly_known = (
        UnknownPart(ref=each.owner, destinations=frozenset([each.owner.namespace]), is_read=True)
        for each in fields_with_other_pods(manifests)  # the workloads of their objects have a limit of their own
    )
    parts = (*map(_unread_part, manifests.omitted), *_unknown_objects(manifests, declared), *partly_known)
    return [_beside_made_up(each, manifests.made_up_namespaces) for each in parts]


def _beside_made_up(part: UnknownPart, made_up: frozenset[str]) -> UnknownPart:
    """A made-up namespace may stand for any real one."""
    is_known = bool(part.destinations) and part.destinations.isdisjoint(made_up)
    return evolve(part, destinations=part.destinations | made_up if is_known else frozenset())


def parts_with_pods(applied: Iterable[Manifests], request: Request) -> list[UnknownPart]:
    """The unknown parts that can limit the proofs of a check."""
    declared = table_of(request.drill.kinds) if request.drill and request.drill.kinds else ()
    found = (each for manifests in applied for each in unknown_parts(manifests, declared))
    return [*dict.fromkeys(each for each in found if each.has_pods)]


def _unread_part(omission: Omission) -> UnknownPart:
    """An invalid object fails the run by itself, and the gaps of a dump have their own limits."""
    is_of_a_dump = not omission.name or omission.reason is Reason.NOT_GIVEN
    return UnknownPart(
        ref=Ref(omission.kind, omission.name),
        destinations=frozenset([omission.namespace]) if omission.namespace else omission.destinations,
        has_pods=omission.is_unread and not (omission.is_placed or is_of_a_dump),
    )


def _unknown_objects(manifests: Manifests, declared: Collection[tuple[str, str]]) -> Iterator[UnknownPart]:
    owners = [*other_owners(manifests, declared)]
    if not owners:
        return
    written = {(each.api_version, Ref.to(each)): each for each in manifests.written}
    cluster_scoped = {*_CLUSTER_SCOPED, *_cluster_scoped_kinds(manifests)}
    dumped = {each.namespace for each in manifests.status.pods}
    for other, has_pods in owners:
        part = UnknownPart(ref=Ref.to(other), destinations=frozenset(), has_pods=has_pods, is_read=True)
        found = written.get((other.api_version, part.ref))
        yield part if found is None or found.key[:2] in cluster_scoped else _with_its_reach(part, found, dumped)


def _with_its_reach(part: UnknownPart, written: WrittenObject, dumped: Collection[str]) -> UnknownPart:
    """dumped: the namespaces of which a dump shows pods."""
    resource, namespace = Resource(written.node, written.source.file), part.ref.namespace
    is_known = bool(resource.namespace) or namespace != "default"  # -n may have given it
    destinations = target_namespaces(resource, namespace if is_known else "")
    fields = (resource.part("spec", key) for key in resource.keys("spec"))
    return evolve(
        part,
        destinations=destinations,
        is_counted=written.is_stored and not destinations.isdisjoint(dumped),
        managed=tuple(Ref(each.kind, each.text("name"), namespace) for each in fields if each.kind),
    )


def _cluster_scoped_kinds(manifests: Manifests) -> Iterator[tuple[str, str]]:
    for each in manifests.written:
        if each.kind == "CustomResourceDefinition" and each.value("spec.scope") == "Cluster":
            yield str(each.value("spec.group")), str(each.value("spec.names.kind"))
