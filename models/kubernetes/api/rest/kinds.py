"""The kinds that an API server serves: the built-in ones, and those of custom resource definitions."""

from collections.abc import Iterator, Mapping
from functools import cache, cached_property

from attrs import Factory, field

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.rest.errors import NotModelledError
from clusterproof.models.kubernetes.api.rest.schemas import Schema, built_in, built_in_schema
from clusterproof.models.kubernetes.api.rest.values import Body, Json, value_at

_VERBS = ("delete", "deletecollection", "get", "list", "patch", "create", "update", "watch")
_NOT_MODELLED = ("admission", "apiextensions", "apiregistration", "auth", "certificates", "flowcontrol", "resource")
_TYPE_AND_METADATA = {
    "apiVersion": {"type": "string"},
    "kind": {"type": "string"},
    "metadata": {"ref": "meta.v1.ObjectMeta"},
}


class CrdError(ValueError):
    """A CustomResourceDefinition that an API server would refuse."""


@frozen(kw_only=True, eq=False, slots=False)
class Kind:
    """A kind in one version of its API."""

    group: str
    version: str
    kind: str
    plural: str
    namespaced: bool
    subresources: frozenset[str]
    discovery: tuple[Body, ...] = field(repr=False)
    """The entries in the discovery list: that of the kind, then those of its subresources."""
    definition: Mapping[str, Json] = field(default=Factory(dict), repr=False)
    """The entry of `spec.versions` in its CustomResourceDefinition; empty for a built-in kind."""
    stored_version: str = ""
    """The version in which the objects of a custom kind are stored."""
    has_conversion_webhook: bool = False

    @property
    def is_custom(self) -> bool:
        """Whether a CustomResourceDefinition defines it."""
        return bool(self.definition)

    @cached_property
    def api_version(self) -> str:
        """The apiVersion of its objects."""
        return f"{self.group}/{self.version}" if self.group else self.version

    @cached_property
    def resource(self) -> str:
        """The plural and the group: secrets, deployments.apps."""
        return f"{self.plural}.{self.group}" if self.group else self.plural

    @property
    def qualified(self) -> str:
        """The kind and the group: Secret, Deployment.apps."""
        return f"{self.kind}.{self.group}" if self.group else self.kind

    @cached_property
    def schema(self) -> Schema:
        """The schema of its objects. Raises NotModelledError for the built-in kinds that are not modelled."""
        if self.is_custom:
            written = self.definition["schema"]["openAPIV3Schema"]
            return Schema({**written, "properties": (written.get("properties") or {}) | _TYPE_AND_METADATA})
        if not self.is_modelled:
            raise NotModelledError(f"objects of the kind {self.kind} are not modelled")
        return self.recorded_schema

    @property
    def is_modelled(self) -> bool:
        """Whether the defaults and the rules for names of a built-in kind are known, beside its schema."""
        return not self.group.startswith(_NOT_MODELLED)

    @property
    def recorded_schema(self) -> Schema:
        """The schema of any built-in kind."""
        return built_in_schema(f"{self.group.partition('.')[0] or 'core'}.{self.version}.{self.kind}")

    def path(self, namespace: str = "", name: str = "", subresource: str = "") -> str:
        """The path of the collection, of an object, or of a subresource."""
        place = f"namespaces/{namespace}" if namespace and self.namespaced else ""
        parts = ("apis" if self.group else "api", self.api_version, place, self.plural, name, subresource)
        return "".join(f"/{part}" for part in parts if part)


@cache
def built_in_kinds() -> tuple[Kind, ...]:
    """The kinds of Kubernetes itself. The preferred version of a group comes first."""
    return tuple(
        _kind(api_version, [each for each in entries if each["name"].partition("/")[0] == entry["name"]])
        for api_version, entries in built_in()["resources"].items()
        for entry in entries
        if "/" not in entry["name"]
    )


@cache
def served_kinds() -> Mapping[tuple[str, str], Kind]:
    """The built-in kinds by apiVersion and kind."""
    return {(each.api_version, each.kind): each for each in built_in_kinds()}


def _kind(api_version: str, entries: list[Body], **custom: Json) -> Kind:
    group, _, version = api_version.rpartition("/")
    return Kind(
        group=group,
        version=version,
        kind=entries[0]["kind"],
        plural=entries[0]["name"],
        namespaced=entries[0]["namespaced"],
        subresources=frozenset(each["name"].partition("/")[2] for each in entries[1:]),
        discovery=tuple(entries),
        **custom,
    )


def custom_kinds(crd: Body) -> Iterator[Kind]:
    """The served versions of a CustomResourceDefinition, the stored one first. Raises CrdError."""
    _check_definition(crd)
    spec = crd["spec"]
    versions = sorted(spec["versions"], key=lambda each: not each.get("storage"))
    for version in versions:
        if version.get("served"):
            yield _kind(
                f"{spec['group']}/{version['name']}",
                list(_discovery_entries(spec, version)),
                definition=version,
                stored_version=versions[0]["name"],
                has_conversion_webhook=value_at(spec, "conversion.strategy") == "Webhook",
            )


def _discovery_entries(spec: Body, version: Body) -> Iterator[Body]:
    names = spec["names"]
    entry = {"name": names["plural"], "namespaced": spec["scope"] == "Namespaced", "kind": names["kind"]}
    optional = {name: names[name] for name in ("shortNames", "categories") if names.get(name)}
    yield entry | optional | {"singularName": names.get("singular") or names["kind"].lower(), "verbs": list(_VERBS)}
    scale = {"group": "autoscaling", "version": "v1", "kind": "Scale"}
    for name, own in (("status", {}), ("scale", scale)):
        if value_at(version, f"subresources.{name}") is not None:
            verbs = ["get", "patch", "update"]
            yield entry | {"name": f"{names['plural']}/{name}", "singularName": "", "verbs": verbs} | own


def _check_definition(crd: Body) -> None:
    def need(holds: object, path: str, advice: str) -> None:
        if not holds:
            raise CrdError(f"CustomResourceDefinition/{value_at(crd, 'metadata.name')}: {path}: {advice}")

    is_current = crd.get("apiVersion") == "apiextensions.k8s.io/v1"
    need(is_current, "apiVersion", "write apiextensions.k8s.io/v1; Kubernetes 1.22 removed the older version")
    for path in ("spec.group", "spec.names.kind", "spec.names.plural"):
        need(isinstance(value_at(crd, path), str), path, "is missing; write a name")
    need(value_at(crd, "spec.scope") in ("Namespaced", "Cluster"), "spec.scope", "write Namespaced or Cluster")
    versions = value_at(crd, "spec.versions")
    need(isinstance(versions, list), "spec.versions", "is missing; write a list of versions")
    for index, version in enumerate(versions):
        need(isinstance(value_at(version, "name"), str), f"spec.versions[{index}].name", "is missing; write v1")
        has_schema = isinstance(value_at(version, "schema.openAPIV3Schema"), dict)
        advice = "is missing; write at least {type: object, x-kubernetes-preserve-unknown-fields: true}"
        need(has_schema, f"spec.versions[{index}].schema.openAPIV3Schema", advice)
    stored = [each for each in versions if each.get("storage")]
    need(len(stored) == 1, "spec.versions", "write storage: true at exactly one version")
