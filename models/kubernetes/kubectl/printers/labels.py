"""Labels and label selectors in one line.

Source: staging/src/k8s.io/apimachinery/pkg/labels (FormatLabels, Requirement.String), pkg/apis/meta/v1/helpers.go
(FormatLabelSelector)
"""

from collections.abc import Mapping
from typing import Any

from clusterproof.models.kubernetes.api.rest.selection import selector_text

NONE = "<none>"


def format_labels(labels: Mapping[str, str] | None) -> str:
    """`a=1,b=2` in the order of the keys, or `<none>`."""
    return ",".join(f"{key}={value}" for key, value in sorted((labels or {}).items())) or NONE


def format_label_selector(selector: Mapping[str, Any] | None) -> str:
    """`a=1,b in (x,y),!c` in the order of the keys, or `<none>` for none and for one that selects everything."""
    return selector_text(selector or {}) or NONE
