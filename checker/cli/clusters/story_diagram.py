"""The story as pictures: a sequence diagram of the four stages, and a trace."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

import attrs

from clusterproof.checker.cli.clusters.kubectl_lines import apply_lines
from clusterproof.checker.cli.clusters.story_run import StoryRun, StoryStep
from clusterproof.checker.render.mermaid import API_SERVER, SequenceDiagram
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.search.replay.building import build_trace
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path as Execution
from clusterproof.claims import Claims, Property, claim
from clusterproof.runtime.instances import PropertyInstance, text_of
from clusterproof.wording import counted

CREATE_POD = {
    "replicaset-controller.create_pod",
    "statefulset-controller.create_pod",
    "daemonset-controller.create_pod",
}
CONTAINERS_START = ("kubelet.start_container", "kubelet.finish_init_container")
DRAWN = {
    "kubectl.apply_document",
    "deployment-controller.create_new_replica_set",
    *CREATE_POD,
    "scheduler.bind",
    *CONTAINERS_START,
    "kubelet.become_ready",
}


def applied_documents(steps: Sequence[StoryStep], story: StoryRun) -> Iterator[tuple[StoryStep, Any]]:
    """The documents that kubectl has applied, each with its step; without refused ones."""
    documents = iter(story.state.scope.documents)
    for step in steps:
        if step.name in ("kubectl.apply_document", "kubectl.skip_document"):
            document = next(documents)
            if step.name == "kubectl.apply_document":
                yield step, document


def story_diagram(steps: Sequence[StoryStep], story: StoryRun) -> str:
    """A Mermaid sequence diagram of the four stages; one pod stands for all."""
    diagram = SequenceDiagram()
    for lane in ("kubectl", API_SERVER, "etcd"):
        diagram.lane(lane)
    diagram.note_over_all(["1 kubectl applies, the apiserver stores in etcd"])
    pods = 0
    documents = {id(step): document for step, document in applied_documents(steps, story)}
    for step in steps:
        if document := documents.get(id(step)):
            diagram.message("kubectl", API_SERVER, apply_lines(document.kind, document.name)[-1:])
            diagram.message(API_SERVER, "etcd", [f"{document.kind}/{document.name}"])
        elif step.name == "deployment-controller.create_new_replica_set":
            _write_through(diagram, step, "creates ReplicaSet")
        elif step.name in CREATE_POD:
            pods += 1
            if pods == 1:
                _write_through(diagram, step, "creates Pod")
    first = next((step.instance.arguments[0] for step in steps if step.name == "scheduler.bind"), None)
    for step in steps:
        if step.instance.arguments and step.instance.arguments[-1] == first:
            _add_pod_step(diagram, step)
    if pods > 1:
        diagram.note_over_all([f"the same for {counted(pods - 1, 'more pod')}"])
    return str(diagram)


def _write_through(diagram: SequenceDiagram, step: StoryStep, what: str) -> None:
    made = next((c.object_name for c in step.changes if c.before is None and not c.path), "")
    diagram.message(step.instance.lane, API_SERVER, [f"{what} {made.partition('/')[2]}"])
    diagram.message(API_SERVER, "etcd", [made])


def _add_pod_step(diagram: SequenceDiagram, step: StoryStep) -> None:
    pod = text_of(step.instance.arguments[-1])
    if step.name == "scheduler.bind":
        diagram.note_over_all(["2 the scheduler picks a node"])
        diagram.message("scheduler", API_SERVER, [f"bind {pod}", step.label])
        diagram.message(API_SERVER, "etcd", [f"Pod/{pod} .spec.nodeName"])
    elif step.name == "kubelet.start_container":
        lane = step.instance.lane
        diagram.note_over_all(["3 the kubelet of that node notices: that is mine"])
        diagram.message(API_SERVER, lane, [f"watch: Pod/{pod} is bound to this node"])
        diagram.note_over_all(["4 it asks the container runtime to start the containers"])
        diagram.message(lane, "container runtime", [f"start the container of {pod}"])
    elif step.name == "kubelet.finish_init_container":
        diagram.message(
            step.instance.lane, "container runtime", [f"an init container of {pod} is done, start what comes next"]
        )
    elif step.name == "kubelet.become_ready":
        diagram.note(step.instance.lane, [f"+{step.at_seconds}s {pod} is ready"])


def story_trace(story: StoryRun, deployed: int) -> Trace:
    """The run as a trace, without steps that only pass on information."""
    steps = story.steps[:deployed]
    about: Property[Any] = Property(kind="reachable", function=_everything_runs, called="from-apply-to-running")
    path = Execution(steps=tuple(story.rows.steps[:deployed]), rows=tuple(story.rows.rows[: deployed + 1]))
    found = Counterexample(instance=PropertyInstance(prop=about), says="every pod has come up", path=path)
    trace = build_trace(story.compiled, found)
    changes_of_steps = [step.changes for step in steps if step.instance is not story.compiled.clock]
    drawn = tuple(
        attrs.evolve(step, changes=changes)
        for step, changes in zip(trace.steps, changes_of_steps, strict=False)  # the clock is shown only at the end
        if f"{step.component}.{step.action}" in DRAWN
    )
    return attrs.evolve(trace, steps=drawn, states=(), shortest=False, why=None, initial=("an empty cluster",))


def _everything_runs(_state: object) -> Claims:
    """Every pod runs."""
    yield claim(True, "every pod has come up")
