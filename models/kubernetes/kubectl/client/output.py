"""Objects as kubectl prints them: tables, YAML, JSON, names.

Source: staging/src/k8s.io/cli-runtime/pkg/printers
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any

from clusterproof.models.kubernetes.kubectl.api_server.resources import Resource
from clusterproof.models.kubernetes.kubectl.printers.table import ApiObject, Options, lay_out
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_text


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
