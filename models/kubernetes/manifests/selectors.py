"""Label selectors, and the expressions that they share with node selectors.

Source: https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/label-selector/ and
staging/src/k8s.io/apimachinery/pkg/apis/meta/v1/validation/validation.go
"""

from clusterproof.models.kubernetes.api import Labels, LabelSelector, Requirement
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.manifests.fields import Fields, did_you_mean
from clusterproof.models.kubernetes.manifests.names import LABEL_KEY, LABEL_VALUE, Syntax, read_labels

LABEL_OPERATORS = ("In", "NotIn", "Exists", "DoesNotExist")
NODE_OPERATORS = (*LABEL_OPERATORS, "Gt", "Lt")

_FIELDS = ("matchLabels", "matchExpressions")


def read_label_selector(parent: Fields, name: str) -> LabelSelector | None:
    """A label selector, or None if it is missing."""
    fields = parent.fields(name)
    if fields is None:
        return None
    match_labels = read_labels(fields, "matchLabels")
    match_expressions = tuple(
        read_requirement(expression, LABEL_OPERATORS) for expression in fields.items("matchExpressions")
    )
    fields.close()
    return LabelSelector(match_labels=match_labels, match_expressions=match_expressions)


def read_requirement(fields: Fields, operators: tuple[str, ...], syntax: Syntax | None = LABEL_VALUE) -> Requirement:
    """One expression; In and NotIn need values, Exists and DoesNotExist forbid them, Gt and Lt take one.

    syntax: the rules for the values; None where the API server accepts any value.
    """
    key = LABEL_KEY.required(fields, "key", "write the label's key")
    operator = fields.required_choice("operator", operators)
    values = fields.texts("values")
    if operator in ("In", "NotIn") and not values:
        fields.fail("values", f"{operator} needs at least one value; write values: [...]")
    if operator in ("Exists", "DoesNotExist") and values:
        fields.fail("values", f"{operator} takes no values; remove them")
    if operator in ("Gt", "Lt") and len(values) != 1:
        fields.fail("values", f'{operator} takes one integer; write values: ["4"]')
    if syntax is not None and operator in ("In", "NotIn"):
        values = tuple(syntax.check(fields, "values", value) for value in values)
    fields.close()
    return Requirement(key=key, operator=operator, values=values)


def read_workload_selector(spec: Fields, template_labels: Labels) -> LabelSelector:
    """The selector of a workload, which must exist, not be empty, and match the template's labels.

    Source: pkg/apis/apps/validation/validation.go (ValidateDeploymentSpec, ValidatePodTemplateSpecForReplicaSet)
    """
    selector = read_label_selector(spec, "selector")
    if selector is None:
        spec.fail("selector", "is missing; write matchLabels that the template's labels match (render patches first)")
    if not selector.match_labels and not selector.match_expressions:
        fields = spec.fields_or_empty("selector")
        for name in fields.names():
            if name not in _FIELDS:
                hint = did_you_mean(name, _FIELDS) or "; labels of this selector stand under matchLabels"
                fields.fail(name, f"Kubernetes has no such field here{hint}")
        spec.fail("selector", "is empty; write matchLabels that the template's labels match")
    refuse_other_labels(spec, selector, template_labels)
    return selector


def refuse_other_labels(spec: Fields, selector: LabelSelector, template_labels: Labels) -> None:
    """Refuse a selector that does not select the pods of its own template."""
    if not matches(selector, template_labels):
        labels = ", ".join(f"{key}={value}" for key, value in template_labels.items()) or "none"
        spec.fail("selector", f"does not match the labels of the template ({labels}); write the same labels in both")
