"""The values of a HelmRelease, merged from its `valuesFrom` and `values`.

Source: fluxcd/pkg, chartutil/values.go
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import reduce
from itertools import takewhile
from typing import Any

from clusterproof.checker.inputs.repository.helm_values import Key, assignments, key_of, merged_values, set_value
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.resources import Resource
from clusterproof.models.kubernetes.manifests.secret_values import SecretValues

_QUOTES = "'\""
_MISSING = object()


def layers_of(inline: Resource, referred: Iterable[tuple[Resource, Resource]], secrets: SecretValues) -> list[Resource]:
    """The values in rising precedence, each with its place. Raises ManifestError.

    referred: each entry of `valuesFrom` with the text that it names.
    """
    own, result = inline.value() if inline.keys() else {}, dict[str, Any]()
    layers, targets = list[Resource](), list[tuple[Key, Resource]]()
    for reference, text in referred:
        if reference.text("targetPath"):
            # As in Flux, the result shares mappings and lists with the inline values, so a target in those beats them.
            result = merged_values(result, own)
            parts: list[Resource] = []
            for key, value in _assignments(reference, text.text()):
                set_value(result, key, value)
                targets.append((key, text))
                parts.append(Resource.of_value(value, text.source))
        else:
            parts = [each for each in text.embedded()[:1] if each.keys()]
            result = reduce(merged_values, (each.value() for each in parts), result)
            layers += parts
        for each in parts if reference.kind == "Secret" else ():
            secrets.inject(each)
    layers.append(inline)
    return [*layers, *_differences(merged_values(result, own), layers, targets)]


def _assignments(reference: Resource, text: str) -> list[tuple[Key, object]]:
    path = reference.text("targetPath")
    is_quoted = text[:1] in ("'", '"') and text[-1] == text[0]
    try:
        if reference.value("literal") is True:
            return [(key_of(path), text)]
        return assignments(f"{path}={text.strip(_QUOTES) if is_quoted else text}", as_strings=is_quoted)
    except ValueError as error:
        message = f"Flux cannot set {path}: {error}; add literal: true, or correct the value"
        raise ManifestError(reference.file, reference.node.line, "targetPath", message) from None


def _differences(result: Any, layers: list[Resource], targets: list[tuple[Key, Resource]]) -> Iterator[Resource]:
    """A layer for each target that has an effect on the result. It has whole lists, because Helm merges none."""
    without: Any = reduce(merged_values, (each.value() for each in layers if each.keys()), {})
    for key, text in targets:
        names = [*takewhile(lambda each: isinstance(each, str), key)]
        value = reduce(_below, names, result)
        if value is not _MISSING and repr(value) != repr(reduce(_below, names, without)):
            layer: dict[str, Any] = {}
            set_value(layer, names, value)
            yield Resource.of_value(layer, text.source)


def _below(values: Any, name: str | int) -> Any:
    return values.get(name, _MISSING) if isinstance(values, dict) else _MISSING
