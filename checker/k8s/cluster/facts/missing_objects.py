"""Finds the objects that pods need, and that should have come with them.

Most objects that no manifest has are brought by the user, and are taken to exist. One that is named after the pod's own
release is probably meant to be part of it, unless something there may create it. A Secret whose name ends that
of another one may have been renamed. That is only a guess, so it limits no proof.
"""

import re
from collections.abc import Iterator, Sequence
from functools import cached_property

from clusterproof.checker.k8s.cluster.facts.named_objects import named_by, needed_by, pods_in
from clusterproof.checker.k8s.cluster.facts.permissions import account_of, pods_may_create
from clusterproof.checker.k8s.cluster.facts.reach import UnknownPart, unknown_parts
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import Manifests, PodSpec, Source
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.status import Identity
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.manifests.filled_keys import keys_written_by, targets_of
from clusterproof.models.kubernetes.manifests.pod_specs import pod_origins

_RELEASE_LABELS = ("app.kubernetes.io/instance", "release")
_WITHOUT_OBJECTS = ("Monitor", "Rule", "Route", "Policy", "VirtualService")
"""The endings of custom kinds that charts name after the release, too, but for which nothing creates an object."""
_GENERIC = re.compile(r"auth|ca|certs?|config|creds|credentials?|env|keys?|password|secrets?|tls|token")
"""The words with which the names of unrelated Secrets end, too."""


@frozen(kw_only=True)
class MissingObject:
    """An object without which the pods of a workload do not start."""

    user: Ref
    missing: Ref
    source: Source
    namespace: str = ""
    """If the object exists, and one of the two lacks its namespace: the one with which they would meet."""


@frozen(kw_only=True)
class RenamedSecret:
    """A Secret that pods need and no manifest has, beside one that has its name after a prefix."""

    user: Ref
    missing: Ref
    source: Source
    longer: Ref


def missing_objects(applied: Sequence[Manifests]) -> Iterator[MissingObject]:
    """The missing objects of the workloads in some manifests, which are applied one after the other."""
    supply = _Supply(applied)
    for manifests in applied:
        labels = {each.owner: each.template.labels for each in pod_origins(manifests)}
        for user, source, _, ref in supply.absent(manifests):
            written = supply.written[user]
            own = {**written.metadata.labels, **labels[user]}
            releases = tuple(f"{own[key]}-" for key in _RELEASE_LABELS if own.get(key))
            namespace = supply.shared_namespace(written, ref)
            if (namespace or f"{ref.name}-".startswith(releases)) and not supply.may_create(ref):
                yield MissingObject(user=user, missing=ref, source=source, namespace=namespace)


def renamed_secrets(manifests: Manifests) -> Iterator[RenamedSecret]:
    """The Secrets that seem to have got a prefix, while pods still ask for the old name."""
    supply = _Supply([manifests])
    for user, source, spec, ref in supply.absent(manifests):
        if ref.kind == "Secret" and not all(map(_GENERIC.fullmatch, ref.name.split("-"))):
            needed = {each.key for each in spec.required_keys if (each.kind, each.name) == (ref.kind, ref.name)}
            fitting = (each for each, keys in supply.secrets.items() if keys is None or needed <= keys)
            longer = [
                each for each in fitting if each.namespace == ref.namespace and each.name.endswith(f"-{ref.name}")
            ]
            if len(longer) == 1 and not supply.may_create(ref):  # an ending that several share is a convention
                yield RenamedSecret(user=user, missing=ref, source=source, longer=longer[0])


def explained_objects(applied: Sequence[Manifests]) -> frozenset[str]:
    """The objects that pods need and no manifest has, if the input shows their origin, or a warning names them."""
    supply = _Supply(applied)
    pods = [(each.owner, each.template.spec) for manifests in applied for each in pod_origins(manifests)]
    absent = {ref for owner, spec in pods for ref in named_by(spec, owner.namespace) if ref not in supply.written}
    running = {pod.workload_ref for each in applied for pod in each.status.pods if pod.is_active}
    running -= {ref for ref, each in supply.written.items() if not each.is_stored}  # it may name a new account
    # Admission refuses a pod without its account. Source: plugin/pkg/admission/serviceaccount
    accounts = (account_of(spec, owner.namespace) for owner, spec in pods if owner in running)
    warned = (each.missing for each in missing_objects(applied))
    return frozenset(map(str, (*filter(supply.has_maker, absent), *accounts, *warned)))


@frozen(slots=False, eq=False)
class _Supply:
    """The objects that some manifests have, or may bring about."""

    applied: Sequence[Manifests]

    @cached_property
    def written(self) -> dict[Ref, WrittenObject]:
        return {Ref.to(each): each for manifests in self.applied for each in manifests.written}

    @cached_property
    def secrets(self) -> dict[Ref, frozenset[str] | None]:
        """The Secrets that are written or ordered from a controller, each with its keys if they are known."""
        makers = (each for each in self.written.values() if each.kind.endswith("Secret"))
        made = {Ref(kind, name, space): keys_written_by(e) for e in makers for kind, space, name in targets_of(e)}
        return {Ref.to(each): each.keys or None for one in self.applied for each in one.secrets} | made

    def absent(self, manifests: Manifests) -> Iterator[tuple[Ref, Source, PodSpec, Ref]]:
        """Each object that creates pods, with its place, their spec, and an object that they need and nothing has."""
        for user, source, spec in pods_in(manifests):
            written = self.written.get(user)
            if written is None or written.is_stored or written.made_by:  # dumps and operators have more than is read
                continue
            for ref in needed_by(spec, written):
                if ref not in self.written and not ref.kind.endswith("Class"):
                    yield user, source, spec, ref

    def shared_namespace(self, user: WrittenObject, missing: Ref) -> str:
        """The namespace in which an object and its user would meet, if only one of them names it; otherwise empty."""
        for namesake in self._by_name.get((missing.kind, missing.name), ()):
            for one, other in ((user, namesake), (namesake, user)):
                if one.metadata.namespace == "default" and not one.value("metadata.namespace"):
                    return other.metadata.namespace
        return ""

    def may_create(self, ref: Ref) -> bool:
        """Whether an unread source, a controller or a pod may create an object."""
        is_reached = any(each.reaches(ref.namespace) for each in self._unread_parts)
        if is_reached or any(_may_be_encrypted(ref, each) for each in self.applied):
            return True
        is_asked_for = any(_asks_for(each, ref) for each in self.written.values())
        return is_asked_for or pods_may_create(self.applied, f"{ref.kind.lower()}s")

    def has_maker(self, ref: Ref) -> bool:
        """Whether an object is encrypted, or one beside it makes it. A mere right to create it is not enough."""
        if any(ref.name in each.encrypted for each in self.applied):
            return ref.kind in ("ConfigMap", "Secret")
        return (ref.kind, ref.namespace, ref.name) in self._targets or any(
            each.metadata.namespace == ref.namespace and _asks_for(each, ref) for each in self._known_makers
        )

    @cached_property
    def _targets(self) -> set[Identity]:
        """What the objects are known to write."""
        return {target for each in self.written.values() for target in targets_of(each)}

    @cached_property
    def _known_makers(self) -> list[WrittenObject]:
        """The objects of known operators, and those that ask for a certificate. Any other name may match by chance."""
        operated = {Ref.to(each) for one in self.applied for each in one.made.values() if not each.is_unknown}
        return [
            each
            for ref, each in self.written.items()
            if ref in operated or any(key.endswith(("issuer", "secret-name")) for key in each.metadata.annotations)
        ]

    @cached_property
    def _unread_parts(self) -> list[UnknownPart]:
        return [each for manifests in self.applied for each in unknown_parts(manifests) if not each.is_read]

    @cached_property
    def _by_name(self) -> dict[tuple[str, str], list[WrittenObject]]:
        return grouped(((ref.kind, ref.name), each) for ref, each in self.written.items())


def _asks_for(written: WrittenObject, ref: Ref) -> bool:
    """Whether an object may make a controller create another one.

    Operators name their objects after a custom object, or as one of its fields says. Other controllers follow an
    annotation, or fill the Secret that an Ingress serves.
    """
    if (ref.kind, ref.namespace, ref.name) in targets_of(written):
        return True
    if any(value == ref.name for key, value in written.metadata.annotations.items() if ref.kind.lower() in key.lower()):
        return True
    if written.kind == "Ingress":
        return repr(ref.name) in repr(written.value("spec.tls"))
    group = written.key[0]
    if "." not in group or group.endswith(".k8s.io") or written.kind.endswith(_WITHOUT_OBJECTS):
        return False
    return written.metadata.name in ref.name or repr(ref.name) in repr(written.value("spec"))


def _may_be_encrypted(ref: Ref, manifests: Manifests) -> bool:
    """By default, SOPS also encrypts the kind and the name."""
    return any(name == ref.name or name.startswith("ENC[") for name in manifests.encrypted)
