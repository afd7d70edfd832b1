"""Label and field selectors in requests, such as `app=web,tier!=test` and `spec.nodeName=worker`.

Source: staging/src/k8s.io/apimachinery/pkg/labels/selector.go (Parse), pkg/fields/selector.go (ParseSelector)
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any

from clusterproof.models.kubernetes.api import Requirement
from clusterproof.models.kubernetes.decisions.selectors import requirement_matches
from clusterproof.models.kubernetes.kubectl.api_server.errors import bad_request
from clusterproof.models.kubernetes.kubectl.printers.table import ApiObject

Selects = Callable[[ApiObject], bool]

_KEY = r"[\w./-]+"
_LABEL_TERM = re.compile(
    rf"""\s*(?:
        !\s*(?P<absent>{_KEY})
        | (?P<key>{_KEY}) (?:
            \s*(?P<operator>==?|!=|[<>])\s*(?P<value>[\w.-]*)
            | \s+(?P<set>in|notin)\s*\((?P<values>[\w.,\s-]*)\)
        )?
    )\s*(?:,|$)""",
    re.VERBOSE | re.ASCII,
)
_OPERATORS = {"=": "In", "==": "In", "!=": "NotIn", ">": "Gt", "<": "Lt", "in": "In", "notin": "NotIn", None: "Exists"}
_FIELD_TERM = re.compile(r"(?P<field>[\w.]+)(?P<operator>==?|!=)(?P<value>[^,]*)", re.ASCII)

FIELDS: Mapping[str, frozenset[str]] = {
    "Event": frozenset(
        (
            *(f"involvedObject.{field}" for field in ("apiVersion", "fieldPath", "kind", "name", "namespace", "uid")),
            *("involvedObject.resourceVersion", "reason", "reportingComponent", "source", "type"),
        )
    ),
    "Job": frozenset({"status.successful"}),
    "Namespace": frozenset({"status.phase"}),
    "Node": frozenset({"spec.unschedulable"}),
    "Pod": frozenset(
        (
            *("spec.nodeName", "spec.restartPolicy", "spec.schedulerName", "spec.serviceAccountName"),
            *("spec.hostNetwork", "status.phase", "status.podIP", "status.nominatedNodeName"),
        )
    ),
    "ReplicaSet": frozenset({"status.replicas"}),
    "Service": frozenset({"spec.clusterIP", "spec.type"}),
}
"""The fields that a kind can be selected by, apart from its name and namespace. Source: pkg/apis/*/v1/conversion.go"""
_STORED_AS = {"source": "source.component", "status.successful": "status.succeeded"}
_FALSE_IF_MISSING = ("spec.hostNetwork", "spec.unschedulable")


def label_selector(text: str) -> Selects:
    """A predicate for a label selector. Raises ApiError."""
    requirements, at = [], 0
    while at < len(text):
        term = _LABEL_TERM.match(text, at)
        if term is None:
            raise bad_request(f"unable to parse requirement: {text[at:]!r}")
        requirements.append(_requirement(term))
        at = term.end()
    return lambda one: all(requirement_matches(each, one["metadata"].get("labels") or {}) for each in requirements)


def _requirement(term: re.Match[str]) -> Requirement:
    if term["absent"]:
        return Requirement(key=term["absent"], operator="DoesNotExist")
    operator = term["operator"] or term["set"]
    values = term["values"].split(",") if term["set"] else [term["value"] or ""]
    return Requirement(key=term["key"], operator=_OPERATORS[operator], values=tuple(map(str.strip, values)))


def field_selector(text: str, kind: str) -> Selects:
    """A predicate for a field selector. Raises ApiError for fields that the API server does not support."""
    wanted = []
    for part in filter(None, text.split(",")):
        term = _FIELD_TERM.fullmatch(part)
        if term is None:
            raise bad_request(f"invalid selector: {part!r}; can't understand {part!r}")
        if term["field"] not in ("metadata.name", "metadata.namespace", *FIELDS.get(kind, ())):
            raise bad_request(f"field label not supported: {term['field']}")
        wanted.append((term["field"], term["value"], term["operator"] != "!="))
    return lambda one: all((_value(one, field) == value) is equal for field, value, equal in wanted)


def _value(one: ApiObject, field: str) -> str:
    """A field as text; empty if it is missing."""
    found: Any = one
    for name in _STORED_AS.get(field, field).split("."):
        found = (found or {}).get(name)
    if found is None:
        return "false" if field in _FALSE_IF_MISSING else ""
    return str(found).lower() if isinstance(found, bool) else str(found)
