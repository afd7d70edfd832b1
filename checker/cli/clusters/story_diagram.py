"""The story as pictures: a sequence diagram of the four stages, and a trace."""

from collections.abc import Iterator, Sequence
from typing import Any

import attrs

from clusterproof.checker.cli.clusters.kubectl_lines import apply_lines
from clusterproof.checker.cli.clusters.story_run import StoryRun, StoryStep
from clusterproof.checker.render.mermaid import API_SERVER, SequenceDiagram
from clusterproof.checker.results.trace import Message, Trace
from clusterproof.checker.search.replay.building import build_trace
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path as Execution
from clusterproof.claims import Claims, Property, claim
from clusterproof.runtime.instances import PropertyInstance, text_of
from clusterproof.wording import counted

CREATE_REPLICA_SET = "deployment-controller.create_new_replica_set"
CREATE_POD = {
    "replicaset-controller.create_pod",
    "statefulset-controller.create_pod",
    "daemonset-controller.create_pod",
}
CONTAINERS_START = ("kubelet.start_container", "kubelet.finish_init_container")
ETCD, RUNTIME = "etcd", "container runtime"
STAGES = {
    "scheduler.bind": ["2 the scheduler picks a node"],
    "kubelet.start_container": [
        "3 the kubelet of that node notices: that is mine",
        "4 it asks the container runtime to start the containers",
    ],
}
"""The notes above the first arrows of a step."""
DRAWN = {
    "kubectl.apply_document",
    CREATE_REPLICA_SET,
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
    for lane in ("kubectl", API_SERVER, ETCD):
        diagram.lane(lane)
    diagram.note_over_all(["1 kubectl applies, the apiserver stores in etcd"])
    pods = 0
    documents = {id(step): document for step, document in applied_documents(steps, story)}
    for step in steps:
        pods += step.name in CREATE_POD
        document = documents.get(id(step))
        if document or step.name == CREATE_REPLICA_SET or (step.name in CREATE_POD and pods == 1):
            for arrow in _arrows(step, document):
                diagram.message(*arrow)
    first = next((step.instance.arguments[0] for step in steps if step.name == "scheduler.bind"), None)
    for step in steps:
        if step.instance.arguments and step.instance.arguments[-1] == first:
            _add_pod_step(diagram, step)
    if pods > 1:
        diagram.note_over_all([f"the same for {counted(pods - 1, 'more pod')}"])
    return str(diagram)


def _arrows(step: StoryStep, document: Any = None) -> Iterator[tuple[str, str, Sequence[str]]]:
    """The requests of a step, each with its sender, its receiver and its lines. document: what the step applies."""
    lane, pod = step.instance.lane, "".join(map(text_of, step.instance.arguments[-1:]))
    if document:
        yield "kubectl", API_SERVER, apply_lines(document.kind, document.name)[-1:]
        yield API_SERVER, ETCD, [f"{document.kind}/{document.name}"]
    elif step.name in (CREATE_REPLICA_SET, *CREATE_POD):
        made = next((c.object_name for c in step.changes if c.before is None and not c.path), "")
        kind = "Pod" if step.name in CREATE_POD else "ReplicaSet"
        yield lane, API_SERVER, [f"creates {kind} {made.partition('/')[2]}"]
        yield API_SERVER, ETCD, [made]
    elif step.name == "scheduler.bind":
        yield lane, API_SERVER, [f"bind {pod}", step.label]
        yield API_SERVER, ETCD, [f"Pod/{pod} .spec.nodeName"]
    elif step.name == "kubelet.start_container":
        yield API_SERVER, lane, [f"watch: Pod/{pod} is bound to this node"]
        yield lane, RUNTIME, [f"start the container of {pod}"]
    elif step.name == "kubelet.finish_init_container":
        yield lane, RUNTIME, [f"an init container of {pod} is done, start what comes next"]


def _add_pod_step(diagram: SequenceDiagram, step: StoryStep) -> None:
    stages = iter(STAGES.get(step.name, ()))
    for arrow in _arrows(step):
        if stage := next(stages, ""):
            diagram.note_over_all([stage])
        diagram.message(*arrow)
    if step.name == "kubelet.become_ready":
        diagram.note(step.instance.lane, [f"+{step.at_seconds}s {text_of(step.instance.arguments[-1])} is ready"])


def story_trace(story: StoryRun, deployed: int) -> Trace:
    """The run as a trace, without steps that only pass on information."""
    steps = story.steps[:deployed]
    about: Property[Any] = Property(kind="reachable", function=_everything_runs, called="from-apply-to-running")
    path = Execution(steps=tuple(story.rows.steps[:deployed]), rows=tuple(story.rows.rows[: deployed + 1]))
    found = Counterexample(instance=PropertyInstance(prop=about), says="every pod has come up", path=path)
    trace = build_trace(story.compiled, found)
    documents = {id(step): document for step, document in applied_documents(steps, story)}
    without_clock = [step for step in steps if step.instance is not story.compiled.clock]
    drawn, messages = [], []
    for shown, step in zip(trace.steps, without_clock, strict=False):  # the clock is shown only at the end
        if step.name in DRAWN:
            drawn.append(attrs.evolve(shown, changes=step.changes, process=shown.lane))
            at = len(drawn)
            for sender, to, lines in _arrows(step, documents.get(id(step))):
                messages.append(
                    Message(text=lines[0], sender=sender, to=to, field="", sent=at, ended=at, fate="received")
                )
    trace = attrs.evolve(trace, steps=tuple(drawn), messages=tuple(messages))
    return attrs.evolve(trace, states=(), why=None, initial=("an empty cluster",))


def _everything_runs(_state: object) -> Claims:
    """Every pod runs."""
    yield claim(True, "every pod has come up")
