"""Object metadata.

Source: https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/object-meta/
"""

from clusterproof.models.kubernetes.api import ObjectMeta
from clusterproof.models.kubernetes.api.yaml_nodes import MapNode, Node, ScalarNode
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.names import DNS_LABEL, DNS_SUBDOMAIN, Syntax, read_labels

SERVER_FIELDS = ("generation", "managedFields", "ownerReferences", "resourceVersion", "selfLink", "uid")
"""The metadata that the API server writes. Source: staging/src/k8s.io/apimachinery/pkg/apis/meta/v1/types.go"""
GENERATED = "xxxxx"
"""Stands for the random characters that the API server appends to a generateName."""


def read_metadata(top: Fields, *, syntax: Syntax = DNS_SUBDOMAIN, namespaced: bool = True) -> ObjectMeta:
    """The metadata of an object; an object without a namespace is in `default`."""
    metadata = top.required_fields("metadata", "write metadata with a name")
    name = metadata.text("name", "") or _generated_name(top, metadata)
    metadata.ignore("namespace")  # the API server removes it from a cluster-scoped object
    read = ObjectMeta(
        name=syntax.check(metadata, "name", name),
        namespace=(DNS_LABEL.optional(metadata, "namespace") or "default") if namespaced else "",
        labels=read_labels(metadata, "labels"),
        annotations=metadata.text_map("annotations"),
        finalizers=metadata.texts("finalizers"),
    )
    metadata.close()
    return read


def read_unchecked_metadata(top: Fields, *, namespaced: bool = True) -> ObjectMeta:
    """The metadata of an object that is not modelled. Only a missing name is refused."""
    metadata = top.required_fields("metadata", "write metadata with a name")
    texts = _scalars(metadata.node)
    nested = {name: _scalars(entry.node) for name, entry in metadata.node.entries.items()}
    return ObjectMeta(
        name=texts.get("name") or _generated_name(top, metadata),
        namespace=(texts.get("namespace") or "default") if namespaced else "",
        labels=nested.get("labels", {}),
        annotations=nested.get("annotations", {}),
    )


def _scalars(node: Node) -> dict[str, str]:
    """The entries of a mapping that are neither null nor collections, as they are written."""
    entries = node.entries.items() if isinstance(node, MapNode) else ()
    return {
        name: entry.node.text
        for name, entry in entries
        if isinstance(entry.node, ScalarNode) and entry.node.value is not None
    }


def _generated_name(top: Fields, metadata: Fields) -> str:
    """A name for an object with generateName, such as a hook of Argo CD. Source: names.SimpleNameGenerator"""
    prefix = metadata.text("generateName", "")
    if not prefix:
        metadata.fail("name", "is missing; write the object's name")
    name = name_from(prefix)
    top.document.title = f"{top.text('kind', '')}/{name}"
    return name


def name_from(prefix: str) -> str:
    """The name that stands for those with a generateName."""
    return prefix[: DNS_LABEL.max_length - len(GENERATED)] + GENERATED


def read_template_metadata(template: Fields) -> tuple[dict[str, str], dict[str, str]]:
    """The labels and annotations of a pod template. A name or namespace there has no effect."""
    metadata = template.fields_or_empty("metadata")
    labels = read_labels(metadata, "labels")
    annotations = metadata.text_map("annotations")
    metadata.close()
    return labels, annotations
