"""The label selector and the field selector of a query.

Source: staging/src/k8s.io/apimachinery/pkg/labels/selector.go and pkg/fields/selector.go
"""

from __future__ import annotations

import re
from collections.abc import Callable

from clusterproof.models.kubernetes.api import Requirement
from clusterproof.models.kubernetes.decisions.selectors import requirement_matches
from clusterproof.models.kubernetes.manifests.names import LABEL_KEY, LABEL_VALUE
from clusterproof.models.operators.api_server.errors import NotModelledError, bad_request
from clusterproof.models.operators.api_server.kinds import Kind
from clusterproof.models.operators.api_server.messages import Request
from clusterproof.models.operators.api_server.values import Body, text_of, value_at

_WORD = r"[^\s!=<>(),]"
_LABEL_TERM = re.compile(
    rf"\s*(?:!\s*(?P<absent>{_WORD}+)|(?P<key>{_WORD}+)"
    rf"(?:\s*(?P<sign>==|!=|[=<>])\s*(?P<value>{_WORD}*)|\s+(?P<word>in|notin)\s*\((?P<values>[^()]*)\))?)\s*"
)
_OPERATORS = {"=": "In", "==": "In", "in": "In", "!=": "NotIn", "notin": "NotIn", ">": "Gt", "<": "Lt", None: "Exists"}
_FIELD_TERM = re.compile(r"(.*?)(!=|==|=)([^=\\]*)")

_SELECTABLE = {
    "events": (
        *(f"involvedObject.{name}" for name in ("kind", "namespace", "name", "uid", "apiVersion", "fieldPath")),
        *("reason", "reportingComponent", "type"),
    ),
    "namespaces": ("status.phase",),
    "pods": (
        *("spec.nodeName", "spec.restartPolicy", "spec.schedulerName", "spec.serviceAccountName"),
        *("status.phase", "status.podIP", "status.nominatedNodeName"),
    ),
    "secrets": ("type",),
    "services": ("spec.clusterIP", "spec.type"),
}
"""The selectable fields besides name and namespace, by resource. Source: ToSelectableFields in pkg/registry"""

_WITH_COMPUTED_FIELDS = ("events", "events.events.k8s.io", "jobs.batch", "nodes", "pods", "replicationcontrollers")


def selection_of(request: Request, kind: Kind) -> Callable[[Body], bool]:
    """The test for the objects that a request selects. Raises StatusError and NotModelledError."""
    labels, fields = request.parameter("labelSelector"), request.parameter("fieldSelector")
    requirements = [_requirement(term) for term in re.split(r",(?![^()]*\))", labels)] if labels.strip() else []
    comparisons = [_comparison(term, kind) for term in fields.split(",") if term]

    def selects(body: Body) -> bool:
        given = body["metadata"].get("labels", {})
        return all(requirement_matches(each, given) for each in requirements) and all(
            (_field_text(body, path) == value) is equal for path, equal, value in comparisons
        )

    return selects


def _requirement(term: str) -> Requirement:
    found = _LABEL_TERM.fullmatch(term)
    if found is not None:
        key = found["absent"] or found["key"]
        operator = "DoesNotExist" if found["absent"] else _OPERATORS[found["sign"] or found["word"]]
        written = found["value"] if found["sign"] else found["values"]
        values = () if written is None else tuple(each.strip() for each in written.split(","))
        if LABEL_KEY(key) and all(map(str.isdigit if operator in ("Gt", "Lt") else LABEL_VALUE, values)):
            return Requirement(key=key, operator=operator, values=values)
    raise bad_request(f"unable to parse requirement: {term}")


def _comparison(term: str, kind: Kind) -> tuple[str, bool, str]:
    if "\\" in term:
        raise NotModelledError("escapes in a field selector are not modelled")
    found = _FIELD_TERM.fullmatch(term)
    if found is None:
        raise bad_request(f"invalid selector: '{term}'; can't understand '{term}'")
    declared = (each["jsonPath"].removeprefix(".") for each in kind.definition.get("selectableFields") or ())
    if found[1] not in ("metadata.name", "metadata.namespace", *_SELECTABLE.get(kind.resource, ()), *declared):
        if kind.resource in _WITH_COMPUTED_FIELDS:
            raise NotModelledError(f"the field selector {found[1]} is not modelled")
        raise bad_request(f"field label not supported: {found[1]}")
    return found[1], found[2] != "!=", found[3]


def _field_text(body: Body, path: str) -> str:
    value = value_at(body, path)
    return value if isinstance(value, str) else "" if value is None else text_of(value)
