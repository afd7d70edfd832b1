"""Objects as the API server prints them for kubectl: `Accept: application/json;as=Table`.

Source: https://kubernetes.io/docs/reference/using-api/api-concepts/#receiving-resources-as-tables
"""

from collections.abc import Iterable, Mapping
from typing import Any

from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_server.resources import Resource
from clusterproof.models.kubernetes.kubectl.printers.table import ApiObject, Options

GROUP_VERSION = "meta.k8s.io/v1"


def table(
    resource: Resource, objects: Iterable[ApiObject], instant: Instant, revision: str, query: Mapping[str, str]
) -> dict[str, Any]:
    """A Table with all columns. includeObject in the query says how much of each object it contains."""
    included = query.get("includeObject", "Metadata")
    options = Options(now=instant.now, wide=True, version=instant.cluster.scope.kubernetes_version)
    columns = [
        {
            "name": column.name,
            "type": "string",
            "format": "name" if column.name == "Name" else "",
            "description": "",
            "priority": int(column.wide),
        }
        for column in resource.printer.columns(options)
    ]
    return {
        "kind": "Table",
        "apiVersion": GROUP_VERSION,
        "metadata": {"resourceVersion": revision},
        "columnDefinitions": columns,
        "rows": [
            {"cells": [*map(str, resource.printer.cells(one, options))], **_included(one, included)} for one in objects
        ],
    }


def _included(one: ApiObject, included: str) -> dict[str, Any]:
    if included == "None":
        return {}
    if included == "Object":
        return {"object": one}
    return {"object": {"kind": "PartialObjectMetadata", "apiVersion": GROUP_VERSION, "metadata": one["metadata"]}}
