"""The pictures in the story of a drill."""

from __future__ import annotations

from functools import cache

import attrs
from support.kubernetes.drills import drilled, drilled_together

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult
from clusterproof.checker.drill.model.outcome import Scene
from clusterproof.checker.drill.plan.grouping import applications
from clusterproof.checker.drill.report.story import action_text, line_text
from clusterproof.models.kubernetes.explain.picture import PictureItem
from clusterproof.models.kubernetes.manifests.load import load_document_texts
from clusterproof.models.kubernetes.manifests.managed_cluster import managed_topology

MANIFESTS = """
apiVersion: apps/v1
kind: Deployment
metadata: {name: NAME}
spec:
  selector: {matchLabels: {app: NAME}}
  template:
    metadata: {labels: {app: NAME}}
    spec: {containers: [{name: web, image: "web:1"}]}
---
apiVersion: v1
kind: Service
metadata: {name: NAME}
spec: {selector: {app: NAME}, ports: [{port: 80}]}
"""


@cache
def result(*, with_scenes: bool = True) -> ApplicationResult:
    """Return the effect of a lost worker on a Service with one pod."""
    [application] = applications(load_document_texts([("web.yaml", MANIFESTS.replace("NAME", "web"))]))
    return drilled(application, managed_topology(2), ("worker-lost",), has_scenes=with_scenes)


def scenes(found: ApplicationResult) -> tuple[Scene, ...]:
    """Return the scenes of the only outage."""
    return found.rows[0].outcomes["worker-lost"].scenes


def pods(scene: Scene) -> list[PictureItem]:
    """Return all pods in a scene."""
    return [pod for node in scene.picture["Nodes"] for pod in node.inside]


def test_scenes_show_the_outage() -> None:
    """The scenes begin with a healthy cluster, show a dead pod that kubectl lists as Running, and end with its
    replacement.
    """
    before, lost, *_, last = scenes(result())

    assert (line_text(before), [pod.really for pod in pods(before)]) == ("before", ["runs"])
    assert (lost.struck, [(pod.really, pod.reported) for pod in pods(lost)]) == (True, [("dead", "1/1 Running")])
    assert lost.picture["Services"][0].really == "every request fails"
    assert last.seconds == 360
    assert last.picture["Services"][0].really == "every request is answered"


def test_scenes_agree_with_the_story() -> None:
    """Each line of the story has a scene at the same time."""
    outcome = result().rows[0].outcomes["worker-lost"]

    assert {(line.seconds, line.clauses) for line in outcome.story} <= {(s.seconds, s.clauses) for s in outcome.scenes}


def test_scenes_are_made_when_asked_for() -> None:
    """Without scenes, the results are the same."""
    bare = result(with_scenes=False)

    assert scenes(bare) == ()
    assert attrs.evolve(result().rows[0].outcomes["worker-lost"], scenes=()) == bare.rows[0].outcomes["worker-lost"]


def test_scenes_show_only_the_own_pods() -> None:
    """The pictures of an outage leave out the other applications of the cluster."""
    text = "---".join(MANIFESTS.replace("NAME", name) for name in ("web", "db"))
    both = applications(load_document_texts([("a.yaml", text)]))

    told = scenes(drilled_together(both, managed_topology(2), ("worker-lost",), has_scenes=True)[1])

    assert [pod.name for pod in pods(told[0])] == ["db-a"]
    assert [each.name for each in (*told[0].picture["Services"], *told[0].picture["Workloads"])] == ["db", "db"]


def test_scenes_of_a_stuck_upgrade_show_what_the_answer_says() -> None:
    """The scenes of a blocked upgrade show the drain of the node that the result names."""
    budget = """
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {minAvailable: 1, selector: {matchLabels: {app: web}}}
"""
    [application] = applications(load_document_texts([("web.yaml", MANIFESTS.replace("NAME", "web") + budget)]))
    outcome = drilled(application, managed_topology(3), ("upgrade",), has_scenes=True).rows[0].outcomes["upgrade"]

    [drained] = [node for node in outcome.scenes[-1].picture["Nodes"] if "SchedulingDisabled" in node.reported]
    assert f"kubectl drain {drained.name} waits" in action_text(outcome)
    assert [pod.name for pod in drained.inside] == ["web-a"]


def test_scenes_without_a_quorum() -> None:
    """While fewer pods run than a quorum needs, the Service of a StatefulSet does not answer in the picture either."""
    database = MANIFESTS.replace("NAME", "db").replace("kind: Deployment", "kind: StatefulSet")
    database = database.replace("{name: db}", "{name: db, annotations: {clusterproof/quorum: majority}}", 1)
    [application] = applications(
        load_document_texts([("db.yaml", database.replace("  selector: {m", "  replicas: 3\n  selector: {m"))])
    )
    outcome = (
        drilled(application, managed_topology(1), ("worker-lost",), has_scenes=True).rows[0].outcomes["worker-lost"]
    )

    assert outcome.scenes[1].picture["Services"][0].really == "no quorum"
