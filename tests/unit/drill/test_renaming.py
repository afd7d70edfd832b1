"""What is found out about one application is told of others of the same shape."""

from __future__ import annotations

from collections.abc import Sequence

import pytest
from support.kubernetes.drills import drilled_together

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult
from clusterproof.checker.drill.plan.grouping import applications
from clusterproof.checker.drill.report.story import line_text
from clusterproof.models.kubernetes.manifests.load import load_document_texts
from clusterproof.models.kubernetes.manifests.managed_cluster import managed_topology

WORKLOAD = """\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec:
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec: {{containers: [{{name: {name}, image: {image}}}]}}
---
"""


def drilled(**images: str) -> Sequence[ApplicationResult]:
    """Return what a lost worker does to Deployments with these names and images."""
    text = "".join(WORKLOAD.format(name=name, image=image) for name, image in images.items())
    found = applications(load_document_texts([("all.yaml", text)]))
    return drilled_together(found, managed_topology(3), ("worker-lost",))


def test_data_stores_get_no_second_pod() -> None:
    """Of two Deployments that differ only by their images, the one that runs a data store gets no second pod."""
    web, db = drilled(web="nginx", db="redis")

    assert web.rows[0].outcomes["worker-lost"].seconds == db.rows[0].outcomes["worker-lost"].seconds
    assert "second-pod" in [fix.rule for fix in (*web.fixes, *web.questions)]
    assert "second-pod" not in [fix.rule for fix in (*db.fixes, *db.questions)]


@pytest.mark.parametrize("other", ["worker", "a", "pod"])
def test_names_that_are_words_are_not_replaced(other: str) -> None:
    """The story about a Deployment is the same if another one of the same shape has a name that is a word of it."""
    _, mailer = drilled(**{other: "app", "mailer": "app"})

    begin, *_, end = mailer.rows[0].outcomes["worker-lost"].story
    assert line_text(begin) == "worker-3 is lost, no pod of mailer runs"
    assert line_text(end) == "its pod is deleted, a new pod starts, mailer runs again"


def test_changes_tell_of_the_right_service() -> None:
    """What a change brings is told with the names of the application that it is for."""
    _, mailer = drilled(api="app", mailer="app")

    stories = [line_text(line) for fix in mailer.fixes for effect in fix.effects for line in effect.before.story]
    assert any("mailer" in text for text in stories)
    assert not any("api" in text for text in stories)
