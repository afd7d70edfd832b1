"""Replaces `${VARIABLE}` in objects, as Flux does after a build.

Source: https://fluxcd.io/flux/components/kustomize/kustomizations/#post-build-variable-substitution
"""

from __future__ import annotations

import re
from collections.abc import Mapping

from attrs import evolve

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.resources import Resource, with_lines_of, with_scalars
from clusterproof.models.kubernetes.manifests.yaml_tree import Node, ScalarNode, parse_documents

_DISABLED = "kustomize.toolkit.fluxcd.io/substitute"
_VARIABLE = re.compile(r"\$\$(?={)|\${(\w+)(?:(:?[=-])([^${}]*))?}")
"""An escaped dollar sign, or a name with an optional default. Other functions on strings are left as they are."""


@frozen
class Variables:
    """The values of variables."""

    values: Mapping[str, str]
    complete: bool = True
    """Whether all sources of variables could be read. An encrypted Secret cannot."""

    def substituted(self, resource: Resource) -> Resource:
        """An object with its variables replaced. An unknown variable without a default stays, unless `complete`."""
        if "disabled" in (resource.text("metadata", each, _DISABLED) for each in ("labels", "annotations")):
            return resource
        return evolve(resource, node=with_scalars(resource.node, self._scalar))

    def _scalar(self, node: ScalarNode) -> Node:
        """A scalar with its variables replaced. Flux replaces text, so a bare variable can become a number."""
        text = _VARIABLE.sub(self._value, node.text)
        if text == node.text:
            return node
        if node.text.startswith("${") and "\n" not in text:
            try:
                documents = parse_documents(text, "")
            except ManifestError:
                documents = (ScalarNode(text, text, node.line),)
            return with_lines_of(documents[0], None, node.line) if documents else ScalarNode(None, "", node.line)
        return ScalarNode(text, text, node.line)

    def _value(self, found: re.Match[str]) -> str:
        name, operator, default = found.groups()
        if name is None:
            return "$"
        if self.values.get(name) or (name in self.values and not operator):
            return self.values[name]
        return default if operator else "" if self.complete else found[0]
