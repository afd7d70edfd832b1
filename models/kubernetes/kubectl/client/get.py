"""Answers `kubectl get` in a state.

Source: staging/src/k8s.io/kubectl/pkg/cmd/get/get.go
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_server.resources import Resource, served_by
from clusterproof.models.kubernetes.kubectl.client import messages
from clusterproof.models.kubernetes.kubectl.client.client import Client, KubectlOutput
from clusterproof.models.kubernetes.kubectl.client.request import KubectlError, Request, Wanted, wanted
from clusterproof.models.kubernetes.kubectl.jsonpath.evaluate import execute
from clusterproof.models.kubernetes.kubectl.jsonpath.template import TemplateError
from clusterproof.models.kubernetes.kubectl.printers.table import ApiObject, Options, lay_out
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_text


@frozen(kw_only=True)
class _Found:
    """The objects of a kind that were found."""

    resource: Resource
    objects: Sequence[ApiObject]


def get(instant: Instant, request: Request) -> KubectlOutput:
    """The answer of kubectl in a state."""
    client = Client(
        instant=instant,
        namespace=request.namespace,
        verbosity=request.verbosity,
        as_table=request.output in ("", "wide"),
    )
    if refusal := client.refusal():  # first of all, because the server knows the kinds
        return client.fail(refusal)
    try:
        kinds = wanted(request.words, served_by(instant.cluster))
    except KubectlError as error:
        return client.fail(str(error), error.code)
    found = [each for each in (_find(client, kind) for kind in kinds) if each.objects]
    if not found and not client.failed and request.output in ("", "wide", "name"):
        namespaced = any(kind.resource.namespaced for kind in kinds)
        client.stderr.append(messages.no_resources(request.namespace if namespaced else None))
    try:
        return client.answer(_printed(instant, request, kinds, found))
    except TemplateError as error:
        why = f'error executing jsonpath "{request.template_text}": Error executing template: {error}.'
        return client.fail(f"error: {why}")


def _find(client: Client, kind: Wanted) -> _Found:
    """GET each object by its name, else the list."""
    if not kind.names:
        return _Found(resource=kind.resource, objects=client.list_all(kind.resource))
    named = [client.get(kind.resource, name) for name in kind.names]
    return _Found(resource=kind.resource, objects=[one for one in named if one is not None])


def _printed(instant: Instant, request: Request, kinds: Sequence[Wanted], found: Sequence[_Found]) -> str:
    objects = [one for each in found for one in each.objects]
    if request.output in ("json", "yaml", "jsonpath"):
        by_name = sum(len(kind.names) for kind in kinds)
        if by_name and not objects:
            return ""
        return _written(request, objects[0] if by_name == 1 else as_list(objects))
    if request.output == "name":
        names = [
            f"{each.resource.qualified_singular}/{one['metadata']['name']}" for each in found for one in each.objects
        ]
        return "".join(f"{name}\n" for name in names)
    tables, with_namespace = [], False
    for each in found:
        with_namespace |= request.namespace is None and each.resource.namespaced  # from then on, as kubectl does
        lines = _table(instant, request, each, several=len(kinds) > 1, with_namespace=with_namespace)
        tables.append("".join(f"{line}\n" for line in lines))
    return ("\n" if request.headers else "").join(tables)


def _written(request: Request, value: Any) -> str:
    if request.output == "json":
        return as_json(value)
    return as_yaml(value) if request.output == "yaml" else execute(request.template, value)


def _table(instant: Instant, request: Request, each: _Found, *, several: bool, with_namespace: bool) -> list[str]:
    options = Options(now=instant.now, wide=request.output == "wide", version=instant.cluster.scope.kubernetes_version)
    return table(
        each.resource,
        each.objects,
        options,
        with_namespace=with_namespace,
        with_kind=several,
        headers=request.headers,
    )


# ---------------------------------------------------------------- tables, YAML, JSON and names
# Source: staging/src/k8s.io/cli-runtime/pkg/printers
def table(
    resource: Resource,
    objects: Sequence[ApiObject],
    options: Options,
    *,
    with_namespace: bool = False,
    with_kind: bool = False,
    headers: bool = True,
) -> list[str]:
    """The lines of a table. with_kind: names are `pod/web-a`, as where several kinds are shown."""
    rows: list[list[str | int]] = []
    if headers:
        rows.append([*(["NAMESPACE"] if with_namespace else []), *resource.printer.headings(options)])
    place = next((n for n, c in enumerate(resource.printer.columns(options)) if c.name == "Name"), None)
    for each in objects:
        cells = resource.printer.cells(each, options)
        if with_kind and place is not None and place < len(cells):
            cells[place] = f"{resource.qualified_singular}/{cells[place]}"
        rows.append([*([each["metadata"].get("namespace", "")] if with_namespace else []), *cells])
    return lay_out(rows) if rows else []


def as_list(objects: Sequence[ApiObject]) -> dict[str, Any]:
    """Objects as the List that kubectl makes of them."""
    return {"apiVersion": "v1", "items": list(objects), "kind": "List", "metadata": {"resourceVersion": ""}}


def as_json(value: Any) -> str:
    """JSON with kubectl's indentation and order. Characters that are not printable are escaped."""
    text = json.dumps(value, indent=4, sort_keys=True, ensure_ascii=False) + "\n"
    return "".join(letter if letter.isprintable() or letter == "\n" else json.dumps(letter)[1:-1] for letter in text)


def as_yaml(value: Any) -> str:
    """YAML in kubectl's order and style."""
    return yaml_text(value, sort_keys=True)
