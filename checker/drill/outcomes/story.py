"""The story of an outage in a few lines: what was done to the cluster, what followed, and when it was over."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from clusterproof.checker.drill.model.outcome import FOREVER, Grade, Line, Outcome
from clusterproof.checker.drill.simulate.subjects import Subject
from clusterproof.checker.drill.simulate.timeline import DOWN, FAILING, Span
from clusterproof.checker.drill.simulate.world import Run, World
from clusterproof.checker.inputs.clusters.workloads import bare_name, owners_of
from clusterproof.checker.search.simulator.simulator import Taken
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.state.names import pod_name

MAX_LINES = 5

LONG_SECONDS = 60
LATE_PROBE = "a readiness probe succeeds for the first time"
"""The clause for a pod that became ready at least LONG_SECONDS after its start."""

Clause = tuple[str, str]
"""The texts for one step, where {0} is its node or pod, and for {n} steps."""

_STOPPED = "an old pod is stopped", "{n} old pods are stopped"
_NOTICED, _EVICTED, _PREEMPTED = "node-lifecycle.mark_unreachable", "kubectl.evict", "scheduler.preempt"
_KILLED = "kubelet.kill_unhealthy_container"
_DELETED = "user.delete_pod"
_FORCED = "the drain has waited too long and deletes its pod", "the drain has waited too long and deletes {n} pods"
_STARTS = ("kubelet.start_container", "kubelet.restart_container")
_READY = ("application.listen", "kubelet.become_ready")
_FOLLOWS: Mapping[str, Clause] = {
    _NOTICED: ("the cluster notices that {0} is gone", "the cluster notices that {n} workers are gone"),
    _EVICTED: ("its pod is evicted", "its {n} pods are evicted"),
    _PREEMPTED: ("{0} needs the room and has a higher priority", "pods with a higher priority need the room"),
    "dependency.go_away": ("{0}, which it needs, stops answering", "{n} Services that it needs stop answering"),
    "dependency.come": ("{0} answers again", "{n} Services that it needs answer again"),
    _KILLED: ("a failed probe restarts its container", "failed probes restart its containers"),
    "taint-eviction.delete": ("its pod is deleted", "its {n} pods are deleted"),
    "replicaset-controller.delete_pod": _STOPPED,
    "statefulset-controller.delete_pod": _STOPPED,
    "daemonset-controller.delete_pod": _STOPPED,
    "kubelet.restart_container": ("it is started again", "{n} containers are started again"),
    "kubelet.start_container": ("a new pod starts", "{n} new pods start"),
}
"""The clauses for the reactions of the cluster that explain an outage."""


@frozen(kw_only=True)
class Moment:
    """The steps that concern a subject at one instant."""

    seconds: int
    """The time since the run began."""
    text: str
    """The line of the story; empty if the story leaves the instant out."""
    steps: Sequence[Taken]

    @property
    def ready(self) -> int:
        """The number of pods that become ready."""
        return len({step.arguments[-1] for step in self.steps if str(step.action) in _READY})


def story_of(run: Run, subject: Subject, outcome: Outcome, world: World) -> tuple[Line, ...]:
    """The story of the longest outage of a subject in a run."""
    described = [each for each in moments(run, subject, outcome, world) if each.text]
    lines = [Line(each.seconds - described[0].seconds, each.text) for each in described]
    return tuple(_shortened(lines, _edges(subject, outcome)[0]))


def moments(run: Run, subject: Subject, outcome: Outcome, world: World) -> list[Moment]:
    """Every instant that concerns a subject, until its outage is over or the event is stuck."""
    span, (begins, ends) = _span(run, subject, outcome), _edges(subject, outcome)
    instants: dict[int, list[Taken]] = {span.begins: []}
    instants |= {} if span.ends == FOREVER else {int(span.ends): []}
    last = span.begins if outcome.fails_with and span.ends == FOREVER else span.ends  # a crash loop never ends
    for step in _first_kill_only(_steps_about(run, subject, span, world, outcome.fails_with)):
        if step.time - run.began <= last:
            instants.setdefault(step.time - run.began, []).append(step)
    clauses = {str(step.action): (step.says, step.says_of_many or step.says) for step in run.script if step.says}
    clauses |= {_DELETED: _FORCED} if any(step.forces for step in run.script) else {}
    found: list[Moment] = []
    for seconds, steps in sorted(instants.items()):
        parts = [*_clauses(steps, {**_FOLLOWS, **clauses}), *([begins] if seconds == span.begins else [])]
        if seconds == span.ends and ends:
            parts += [LATE_PROBE, ends] if _waited_for_probe(found, steps, seconds) else [ends]
        found.append(Moment(seconds=seconds, text=", ".join(parts), steps=steps))
    return found


def _span(run: Run, subject: Subject, outcome: Outcome) -> Span:
    if outcome.grade is Grade.UNFINISHED:
        stuck = [run.stuck[name].seconds for name in subject.workloads if name in run.stuck]
        seconds = min(stuck, default=run.history[-1].time - run.began)
        return Span(seconds, seconds)
    return run.timeline(subject).longest(FAILING if outcome.grade is Grade.SOME else DOWN)


def _edges(subject: Subject, outcome: Outcome) -> tuple[str, str]:
    """The clauses for the first and the last instant of an outage."""
    name = subject.short_name
    if outcome.grade is Grade.UNFINISHED:
        return "nothing more happens", ""
    if outcome.grade is Grade.SOME:
        return f"some requests to {name} fail", f"every request to {name} is answered again"
    if subject.takes_requests:
        return f"{name} stops answering", f"{name} answers again"
    if subject.needed > 1:
        return f"{name} loses its quorum", f"{name} has its quorum again"
    return f"no pod of {name} runs", f"{name} runs again"


def _steps_about(run: Run, subject: Subject, span: Span, world: World, needed: Sequence[str]) -> list[Taken]:
    """The steps of a run that concern the pods of a subject, their nodes, or these Services, in order."""
    about, history = run.steps_about, run.history
    pods, scope = world.pods_behind(subject), world.sim.scope
    owners = [owner for name in subject.workloads if name in world.pods_of for owner in owners_of(scope, name)]
    own = {number for name in (*pods, *owners, *needed) for number in about.get(name, ())}
    drained = {history[number].arguments[0] for number in own if str(history[number].action) == _EVICTED}
    nodes = drained or {run.pod_nodes[p] for p in pods if p in run.pod_nodes}
    done = {step.action for step in run.script}
    if run.event.strikes in ("worker", "zone"):
        nodes = {argument for step in run.script for argument in step.arguments}
    workloads = (name.partition("/")[2] for name in subject.workloads)
    on_nodes = (number for n in (None, *nodes, *workloads) for number in about.get(n, ()))
    found = {n for n in own if str(history[n].action) != _PREEMPTED}
    found |= {n for n in on_nodes if history[n].action in done or str(history[n].action) == _NOTICED}
    if world.sim.scope.preempting_pods:
        then = (n for n, step in enumerate(history) if step.time - run.began == span.begins and n not in own)
        found |= {n for n in then if str(history[n].action) == _PREEMPTED}
    return [history[number] for number in sorted(found)]


def _first_kill_only(steps: Sequence[Taken]) -> list[Taken]:
    """Drop the later steps by which a probe kills a container, after its preStop hook or in a crash loop."""
    first = next((step.time for step in steps if str(step.action) == _KILLED), 0)
    return [step for step in steps if str(step.action) != _KILLED or step.time == first]


def _waited_for_probe(before: Sequence[Moment], steps: Sequence[Taken], seconds: int) -> bool:
    """Whether the outage ends when a probe succeeds, long after the last container started."""
    started = [each.seconds for each in before if any(str(step.action) in _STARTS for step in each.steps)]
    ready = any(str(step.action) == "kubelet.become_ready" for step in steps)
    return ready and bool(started) and seconds - started[-1] >= LONG_SECONDS


def _clauses(steps: Sequence[Taken], clauses: Mapping[str, Clause]) -> Iterator[str]:
    """The clauses for the steps of an instant, one for each action that has one."""
    about: dict[str, list[str]] = {}
    for step in steps:
        if str(step.action) in clauses:
            about.setdefault(str(step.action), []).append(_name(step))
    yield from (clauses[action][len(names) > 1].format(names[0], n=len(names)) for action, names in about.items())


def _name(step: Taken) -> str:
    """The pod or node that a step is about. A machine loses its domain, unless its name is an IP address."""
    if not step.arguments or step.action is None:
        return ""
    name = str(step.arguments[-1])
    if [*step.action.parameters][-1] == "p":
        return pod_name(step.arguments[-1])
    if [*step.action.parameters][-1] == "target":
        return bare_name(name)
    host = name.partition(".")[0]
    return name if host.isdecimal() else host


def _shortened(lines: Sequence[Line], kept: str) -> Sequence[Line]:
    """Keep at most MAX_LINES lines: the first, the last, and those around the beginning of the outage."""
    if len(lines) <= MAX_LINES:
        return lines
    begin = next((n for n, line in enumerate(lines) if kept in line.text), 0)
    first = min(max(begin - 1, 1), len(lines) - MAX_LINES + 1)
    return [lines[0], *lines[first : first + MAX_LINES - 2], lines[-1]]
