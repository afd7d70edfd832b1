"""Answers `kubectl get` in a state.

Source: staging/src/k8s.io/kubectl/pkg/cmd/get/get.go
"""

import json
from collections.abc import Sequence
from typing import Any

from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_server.resources import Resource
from clusterproof.models.kubernetes.kubectl.client.client import Client, KubectlOutput
from clusterproof.models.kubernetes.kubectl.client.request import KubectlError, Request, Wanted
from clusterproof.models.kubernetes.kubectl.jsonpath.evaluate import TemplateError
from clusterproof.models.kubernetes.kubectl.printers.table import ApiObject, Options, lay_out
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_text

_Found = Sequence[tuple[Resource, Sequence[ApiObject]]]
"""The objects that were found, for each kind that has some."""


def get(instant: Instant, request: Request) -> KubectlOutput:
    """The answer of kubectl in a state."""
    client = Client(
        instant=instant,
        namespace=request.namespace,
        verbosity=request.verbosity,
        as_table=request.output in ("", "wide"),
    )
    try:
        kinds = client.discover(request.words)
    except KubectlError as error:
        return client.fail(str(error), error.code)
    found = [(kind.resource, objects) for kind in kinds if (objects := client.find(kind))]
    if not found and request.output in ("", "wide", "name"):
        client.report_nothing_found(request.namespace if any(kind.resource.namespaced for kind in kinds) else None)
    try:
        return client.answer(_printed(instant, request, kinds, found))
    except TemplateError as error:
        why = f'error executing jsonpath "{request.template_text}": Error executing template: {error}.'
        return client.fail(f"error: {why}")


def _printed(instant: Instant, request: Request, kinds: Sequence[Wanted], found: _Found) -> str:
    if request.output in ("json", "yaml", "jsonpath"):
        objects = [one for _, each in found for one in each]
        by_name = sum(len(kind.names) for kind in kinds)
        if by_name and not objects:
            return ""
        listed = {"apiVersion": "v1", "items": objects, "kind": "List", "metadata": {"resourceVersion": ""}}
        write = {"json": as_json, "yaml": as_yaml, "jsonpath": request.template}[request.output]
        return write(objects[0] if by_name == 1 else listed)
    if request.output == "name":
        return "".join(f"{kind.qualified_singular}/{one['metadata']['name']}\n" for kind, each in found for one in each)
    options = Options(now=instant.now, wide=request.output == "wide", version=instant.cluster.scope.kubernetes_version)
    tables, with_namespace = [], False
    for resource, each in found:
        with_namespace |= request.namespace is None and resource.namespaced  # from then on, as kubectl does
        rows = _rows(resource, each, options, with_namespace=with_namespace, with_kind=len(kinds) > 1)
        tables.append("".join(f"{line}\n" for line in lay_out(rows if request.headers else rows[1:])))
    return ("\n" if request.headers else "").join(tables)


# ---------------------------------------------------------------- tables, YAML and JSON
# Source: staging/src/k8s.io/cli-runtime/pkg/printers
def _rows(
    resource: Resource, objects: Sequence[ApiObject], options: Options, *, with_namespace: bool, with_kind: bool
) -> list[list[str | int]]:
    """The headings and rows of a table. with_kind: names are `pod/web-a`, as where several kinds are shown."""
    rows: list[list[str | int]] = [[*(["NAMESPACE"] if with_namespace else []), *resource.printer.headings(options)]]
    place = next((n for n, c in enumerate(resource.printer.columns(options)) if c.name == "Name"), None)
    for each in objects:
        cells = resource.printer.cells(each, options)
        if with_kind and place is not None and place < len(cells):
            cells[place] = f"{resource.qualified_singular}/{cells[place]}"
        rows.append([*([each["metadata"].get("namespace", "")] if with_namespace else []), *cells])
    return rows


def as_json(value: Any) -> str:
    """JSON with kubectl's indentation and order. Characters that are not printable are escaped."""
    text = json.dumps(value, indent=4, sort_keys=True, ensure_ascii=False) + "\n"
    return "".join(letter if letter.isprintable() or letter == "\n" else json.dumps(letter)[1:-1] for letter in text)


def as_yaml(value: Any) -> str:
    """YAML in kubectl's order and style."""
    return yaml_text(value, sort_keys=True)
