"""CustomResourceDefinitions and the objects of their kind.

Source: https://kubernetes.io/docs/reference/kubernetes-api/extend-resources/custom-resource-definition-v1/ and
staging/src/k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/validation/validation.go
"""

from pathlib import Path

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import CustomResource, Source
from clusterproof.models.kubernetes.api.rest.custom_validation import unchecked_fields
from clusterproof.models.kubernetes.api.rest.kinds import served_kinds
from clusterproof.models.kubernetes.api.rest.schemas import Schema
from clusterproof.models.kubernetes.custom.schema_values import read_schema, read_value
from clusterproof.models.kubernetes.manifests.document import Document
from clusterproof.models.kubernetes.manifests.errors import ManifestError, quoted
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.files import read_text
from clusterproof.models.kubernetes.manifests.lists import text_at
from clusterproof.models.kubernetes.manifests.metadata import read_metadata
from clusterproof.models.kubernetes.manifests.yaml_tree import parse_documents

API_VERSION = "apiextensions.k8s.io/v1"
KIND = "CustomResourceDefinition"
_MAX_NOTES = 3


@frozen(kw_only=True)
class CustomResourceDefinition:
    """A custom kind."""

    group: str
    version: str
    kind: str
    plural: str
    namespaced: bool
    spec: Schema
    """The schema of the spec in the storage version."""
    status: Schema
    """The schema of the status in the storage version."""
    source: Source
    not_modelled: tuple[str, ...] = ()

    @property
    def api_version(self) -> str:
        """The apiVersion of its objects."""
        return f"{self.group}/{self.version}"

    def read(self, top: Fields) -> CustomResource:
        """An object of this kind, checked against its schema. Raises ManifestError if it is invalid."""
        top.document.strict = True  # the controller would never see a misspelt field
        metadata = read_metadata(top, namespaced=self.namespaced)
        if metadata.finalizers:
            advice = "check this operator with clusterproof.operators.operator_system, which models them"
            top.required_fields("metadata", "").fail("finalizers", f"are not modelled for a CustomController; {advice}")
        spec = read_value(top, "spec", self.spec)
        top.close()
        return CustomResource(kind=self.kind, metadata=metadata, spec=spec, source=top.source)


def load_crd(path: str | Path) -> CustomResourceDefinition:
    """The only CustomResourceDefinition in a file.

    Raises ManifestError if the file cannot be read, or does not contain exactly one supported definition.
    """
    return read_crd(read_text(Path(path)), str(path))


def read_crd(text: str, file: str) -> CustomResourceDefinition:
    """The only CustomResourceDefinition in a text. file: its name in errors."""
    found = parse_documents(text, file)
    document = Document(file, KIND, strict=True, schema=served_kinds()[API_VERSION, KIND].recorded_schema)
    definitions = [each for each in found if text_at(each, "kind") == KIND] or found
    if len(definitions) != 1:
        raise ManifestError(file, 1, "file", f"holds {len(found)} documents; write one {KIND}")
    return _read_definition(Fields.of(definitions[0], "", document))


def _read_definition(top: Fields) -> CustomResourceDefinition:
    kind = top.required_text("kind", f"write kind: {KIND}")
    if kind != KIND:
        top.fail("kind", f"{quoted(kind)} is no {KIND}; name the file that holds it")
    if top.required_text("apiVersion", f"write apiVersion: {API_VERSION}") != API_VERSION:
        top.fail("apiVersion", f"write apiVersion: {API_VERSION}")
    metadata = read_metadata(top, namespaced=False)
    spec = top.required_fields("spec", "write the spec with group, names, scope and versions")
    group = spec.required_text("group", "write the API group, for example example.com")
    names = spec.required_fields("names", "write kind and plural")
    plural = names.required_text("plural", "write the plural, in lower case")
    own_kind = names.required_text("kind", "write the kind, for example Otofu")
    names.ignore("singular", "shortNames", "listKind", "categories")
    names.close()
    if metadata.name != f"{plural}.{group}":
        top.required_fields("metadata", "").fail("name", f"must be {plural}.{group}: spec.names.plural and spec.group")
    scope = spec.required_choice("scope", ("Namespaced", "Cluster"), "Namespaced or Cluster")
    version, schema = _read_stored_version(spec)
    spec.close()
    top.close()
    return CustomResourceDefinition(
        group=group,
        version=version,
        kind=own_kind,
        plural=plural,
        namespaced=scope == "Namespaced",
        spec=schema.fields.get("spec") or Schema({"type": "object", "preserve-unknown-fields": schema.keeps_unknown}),
        status=schema.fields.get("status") or Schema({"type": "object"}),
        source=top.source,
        not_modelled=_summarised([each.text for each in top.document.notes()]),
    )


def _summarised(notes: list[str]) -> tuple[str, ...]:
    """The first few notes. A generated CRD has hundreds of restrictions, and every verdict lists these notes."""
    if len(notes) <= _MAX_NOTES:
        return tuple(notes)
    return *notes[:_MAX_NOTES], f"{len(notes) - _MAX_NOTES} more parts of this definition are not modelled."


def _read_stored_version(spec: Fields) -> tuple[str, Schema]:
    """The name and the schema of the version with `storage: true`; the others are reported."""
    stored: tuple[str, Schema] | None = None
    for version in spec.items("versions"):
        name = version.required_text("name", "write the version, for example v1")
        version.boolean("served", default=False)
        if not version.boolean("storage", default=False):
            version.note("name", "is not the stored version and is not modelled")
            continue
        if stored is not None:
            version.fail("storage", "exactly one version is stored; write storage: false here")
        schema = version.required_fields("schema", "write the schema")
        stored = name, read_schema(schema.required_fields("openAPIV3Schema", "write the schema"))
        for path in unchecked_fields(stored[1]):
            schema.note("openAPIV3Schema", f"has a rule or format for {path} that is not modelled")
        schema.close()
        version.ignore("subresources", "additionalPrinterColumns", "deprecated", "deprecationWarning")
        version.close()
    if stored is None:
        spec.fail("versions", "no version is stored; write storage: true at one")
    return stored
