"""The line of a manifest that a patch changes."""

import pytest
from attrs import evolve
from support.kubernetes.texts import load_document_texts

from clusterproof.models.kubernetes.api import Source

WEB = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: proxy
        image: proxy
      - name: web
        image: web
"""


@pytest.mark.parametrize(
    ("spec", "line"),
    [
        ({"replicas": 2}, 5),
        ({"strategy": {"type": "Recreate"}}, 4),
        ({"template": {"spec": {"containers": [{"name": "web", "image": "new"}]}}}, 14),
        ({"template": {"spec": {"containers": [{"name": "web", "readinessProbe": {}}]}}}, 13),
        ({"template": {"spec": {"containers": [{"name": "other", "image": "new"}]}}}, 10),
    ],
)
def test_a_change_has_the_line_of_its_field(spec: dict[str, object], line: int) -> None:
    """A patch is reported at the line of the field that it changes, or of the field that would contain it."""
    (written,) = load_document_texts([("web.yaml", WEB)]).written

    assert written.places_of_change({"kind": "Deployment", "spec": spec})[0].line == line


def test_a_deleted_object_has_its_own_line() -> None:
    """A patch that deletes an object is reported at the line of the object."""
    (written,) = load_document_texts([("web.yaml", WEB)]).written

    assert written.places_of_change({"kind": "Deployment", "$patch": "delete"})[0] == written.source


def test_a_new_item_does_not_belong_to_the_key_of_another_item() -> None:
    """A list is changed in the overlay that replaces it, and not at a key that one of its items uses."""
    [written] = load_document_texts([("web.yaml", WEB)]).written
    change = {"spec": {"template": {"spec": {"tolerations": [{"key": "a", "value": "b"}]}}}}
    field = ("spec", "template", "spec", "tolerations", "value")

    for setter, file in ((Source("patch.yaml", 1), "patch.yaml"), (Source("values.yaml", 1, "arch"), "web.yaml")):
        assert evolve(written, setters={field: setter}).places_of_change(change)[0].file == file
