"""The label selector and the field selector of a query.

Source: staging/src/k8s.io/apimachinery/pkg/labels/selector.go and pkg/fields/selector.go
"""

import re
from collections.abc import Callable, Mapping

from clusterproof.models.kubernetes.api import Requirement
from clusterproof.models.kubernetes.api.name_patterns import KEY, VALUE
from clusterproof.models.kubernetes.api.rest.errors import NotModelledError, bad_request
from clusterproof.models.kubernetes.api.rest.kinds import Kind
from clusterproof.models.kubernetes.api.rest.values import Json, text_of, value_at
from clusterproof.models.kubernetes.api.selectors import requirement_matches

Selects = Callable[[Mapping[str, Json]], bool]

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
        *("involvedObject.resourceVersion", "reason", "reportingComponent", "source", "type"),
    ),
    "jobs.batch": ("status.successful",),
    "nodes": ("spec.unschedulable",),
    "namespaces": ("status.phase",),
    "pods": (
        *("spec.nodeName", "spec.restartPolicy", "spec.schedulerName", "spec.serviceAccountName"),
        *("spec.hostNetwork", "status.phase", "status.podIP", "status.nominatedNodeName"),
    ),
    "secrets": ("type",),
    "services": ("spec.clusterIP", "spec.type"),
}
"""The selectable fields besides name and namespace, by resource. Source: ToSelectableFields in pkg/registry"""

_STORED_AS = {"source": ("source.component", "reportingComponent"), "status.successful": ("status.succeeded",)}
"""The fields that have another name in the object. The first that is set counts."""
_ZEROS = {"spec.hostNetwork": "false", "spec.unschedulable": "false", "status.successful": "0"}
_NOT_MODELLED = {
    "events.events.k8s.io": r".*",
    "pods": r"spec\.host|status\.podIPs",
    "replicationcontrollers": r"status\.replicas",
}
"""The other fields that a real server may accept, by resource."""


def selection_of(kind: Kind, labels: str, fields: str) -> Selects:
    """The test for the objects that two selectors select. Raises StatusError and NotModelledError."""
    requirements = [_requirement(term) for term in re.split(r",(?![^()]*\))", labels)] if labels.strip() else []
    comparisons = [_comparison(term, kind) for term in fields.split(",") if term]

    def selects(body: Mapping[str, Json]) -> bool:
        given = body["metadata"].get("labels") or {}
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
        syntax = r"\d+" if operator in ("Gt", "Lt") else VALUE
        if re.fullmatch(KEY, key, re.ASCII) and all(re.fullmatch(syntax, each, re.ASCII) for each in values):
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
        if kind.resource in _NOT_MODELLED and re.fullmatch(_NOT_MODELLED[kind.resource], found[1]):
            raise NotModelledError(f"the field selector {found[1]} is not modelled")
        raise bad_request(f"field label not supported: {found[1]}")
    return found[1], found[2] != "!=", found[3]


def _field_text(body: Mapping[str, Json], path: str) -> str:
    values = (value_at(body, each) for each in _STORED_AS.get(path, (path,)))
    value = next((each for each in values if each not in (None, "")), _ZEROS.get(path, ""))
    return value if isinstance(value, str) else text_of(value)


def selector_text(selector: Mapping[str, Json]) -> str:
    """A label selector as a query writes it, in the order of the keys. Source: Requirement.String

    >>> selector_text({"matchLabels": {"b": "1"}, "matchExpressions": [{"key": "a", "operator": "DoesNotExist"}]})
    '!a,b=1'
    """
    terms = [(key, f"{key}={value}") for key, value in (selector.get("matchLabels") or {}).items()]
    for each in selector.get("matchExpressions") or ():
        key, values = each["key"], ",".join(sorted(each.get("values") or ()))
        plain = {"Exists": key, "DoesNotExist": f"!{key}"}.get(each["operator"])
        terms.append((key, plain or f"{key} {each['operator'].lower()} ({values})"))
    return ",".join(text for _, text in sorted(terms))
