"""Label selectors: which objects they select.

A null selector picks nothing, an empty one picks everything.
Source: staging/src/k8s.io/apimachinery/pkg/labels/selector.go, pkg/apis/meta/v1/helpers.go (LabelSelectorAsSelector)
"""

import re
from collections.abc import Iterable

from clusterproof.models.kubernetes.api import Labels, LabelSelector, Requirement

REVISION_LABELS = {
    "Deployment": "pod-template-hash",
    "Rollout": "rollouts-pod-template-hash",
    "StatefulSet": "controller-revision-hash",
    "DaemonSet": "controller-revision-hash",
}
"""The label that the controller of each kind adds to its pods. No manifest shows its value."""
_LEADER_KEY = re.compile(r"(?:^|[./_-])(?:active|leader|master|primary|role|state)$", re.IGNORECASE)


def selects_a_leader(keys: Iterable[str]) -> bool:
    """Whether one of these label keys marks a leader. Programs such as Patroni set it, so no manifest has it."""
    return any(map(_LEADER_KEY.search, keys))


def matches(selector: LabelSelector | None, labels: Labels) -> bool:
    """Whether the selector picks an object with these labels: every label and every expression must hold.

    Source: apimachinery/pkg/apis/meta/v1/helpers.go, LabelSelectorAsSelector (nil: nothing, empty: everything)
    """
    if selector is None:
        return False
    return matches_labels(selector.match_labels, labels) and all(
        requirement_matches(requirement, labels) for requirement in selector.match_expressions
    )


def matches_labels(wanted: Labels, labels: Labels) -> bool:
    """Whether every wanted label is present with the wanted value (a Service's or node's plain selector).

    Source: apimachinery/pkg/labels/selector.go, SelectorFromSet
    """
    return all(key in labels and labels[key] == value for key, value in wanted.items())


def requirement_matches(requirement: Requirement, labels: Labels) -> bool:
    """Whether one expression holds for these labels.

    NotIn holds when the label is absent. Gt and Lt, which only node selectors may use, compare integers and do not
    hold when either side is not one.
    Source: apimachinery/pkg/labels/selector.go, Requirement.Matches

    Raises ValueError for an unknown operator.
    """
    present = requirement.key in labels
    match requirement.operator:
        case "In":
            return present and labels[requirement.key] in requirement.values
        case "NotIn":
            return not present or labels[requirement.key] not in requirement.values
        case "Exists":
            return present
        case "DoesNotExist":
            return not present
        case "Gt" | "Lt":
            return present and _integer_comparison_holds(requirement, labels[requirement.key])
    raise ValueError(
        f"{requirement.operator!r} is not a selector operator: write In, NotIn, Exists, DoesNotExist, Gt or Lt"
    )


def _integer_comparison_holds(requirement: Requirement, label_value: str) -> bool:
    if len(requirement.values) != 1:
        return False
    actual, bound = parse_int64(label_value), parse_int64(requirement.values[0])
    if actual is None or bound is None:
        return False
    return actual > bound if requirement.operator == "Gt" else actual < bound


def parse_int64(text: str) -> int | None:
    """Parse like Go's strconv.ParseInt(text, 10, 64): an optional sign and ASCII digits, in range; otherwise None."""
    digits = text[1:] if text[:1] in ("+", "-") else text
    if not (digits.isascii() and digits.isdigit() and len(digits) < 100):
        return None
    value = int(text)
    return value if -(2**63) <= value < 2**63 else None
