"""The syntax of names and labels.

Source: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/ and
staging/src/k8s.io/apimachinery/pkg/util/validation/validation.go
"""

import re

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.name_patterns import KEY, LABEL, SUBDOMAIN, VALUE
from clusterproof.models.kubernetes.manifests.errors import quoted
from clusterproof.models.kubernetes.manifests.fields import Fields


@frozen
class Syntax:
    """The rules for one kind of name."""

    pattern: str
    max_length: int
    advice: str
    """The end of the error message, which says what to write."""

    def __call__(self, name: str) -> bool:
        """Whether a name has this syntax."""
        return len(name) <= self.max_length and re.fullmatch(self.pattern, name, re.ASCII) is not None

    def check(self, fields: Fields, field: str, name: str) -> str:
        """The name in a field. Raises ManifestError if it does not have this syntax."""
        if not self(name):
            fields.fail(field, f"{quoted(name)} is not {self.advice}")
        return name

    def required(self, fields: Fields, field: str, hint: str) -> str:
        """The name in a field that must exist."""
        return self.check(fields, field, fields.required_text(field, hint))

    def optional(self, fields: Fields, field: str) -> str:
        """The name in a field; empty if there is none."""
        name = fields.text(field, "")
        return name and self.check(fields, field, name)


DNS_LABEL = Syntax(LABEL, 63, "a valid name; write at most 63 lower-case letters, digits and dashes")
DNS_SUBDOMAIN = Syntax(SUBDOMAIN, 253, "a valid name; write lower-case letters, digits and dashes")
SERVICE_NAME = Syntax(
    rf"(?=[a-z]){LABEL}", 63, "a valid name; write at most 63 lower-case letters, digits and dashes, a letter first"
)
PATH_SEGMENT = Syntax(r"(?!\.\.?$)[^/%]+", 1000, "a valid name; write one without / and %")
PORT_NAME = Syntax(rf"(?=.*[a-z])(?!.*--){LABEL}", 15, "a port name; write at most 15 lower-case letters and digits")
LABEL_KEY = Syntax(
    KEY,
    317,
    "a label key; write letters, digits, - _ . (app.kubernetes.io/name)",
)
LABEL_VALUE = Syntax(VALUE, 63, "a label value; write at most 63 letters, digits, - _ .")
DATA_KEY = Syntax(r"(?!\.$|\.\.)[-._a-zA-Z0-9]+", 253, "a key; write letters, digits, - _ .")


def read_labels(parent: Fields, name: str) -> dict[str, str]:
    """A mapping of labels, without those that are null: kubectl apply drops them."""
    fields = parent.fields_or_empty(name)
    return {
        LABEL_KEY.check(parent, name, key): LABEL_VALUE.check(parent, name, fields.text(key, ""))
        for key in fields.names()
    }
