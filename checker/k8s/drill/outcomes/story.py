"""The story of an outage in a few lines: what was done to the cluster, what followed, and when it was over."""

from collections.abc import Iterator, Mapping, Sequence

from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency
from clusterproof.checker.k8s.drill.model.outcome import FOREVER, Outcome
from clusterproof.checker.k8s.drill.model.story import EVENT, Clause, Line
from clusterproof.checker.k8s.drill.outcomes.facts import Fact, RunOutcomes
from clusterproof.checker.k8s.drill.simulate.calls import Call
from clusterproof.checker.k8s.drill.simulate.subjects import Subject
from clusterproof.checker.k8s.drill.simulate.timeline import Span
from clusterproof.checker.k8s.drill.simulate.world import Run, World
from clusterproof.checker.k8s.events.script import Phrase
from clusterproof.checker.search.simulator.records import Taken
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.setup.workloads import owners_of
from clusterproof.models.kubernetes.state.names import pod_name

MAX_LINES = 5
LONG_SECONDS = 60
"""A story mentions the readiness probe of a pod that became ready this long after its start."""

_NOTICED, _EVICTED, _PREEMPTED = "node-lifecycle.mark_unreachable", "kubectl.evict", "scheduler.preempt"
_KILLED = "kubelet.kill_unhealthy_container"
_TAINT_EVICTED = "taint-eviction.delete"
_REFUSED = Phrase("a webhook refuses the deletion of its pod", "a webhook refuses the deletion of its {n} pods")
_STARTS = ("kubelet.start_container", "kubelet.restart_container")
_READY = ("application.listen", "kubelet.become_ready")
_STOPPED = Phrase("an old pod is stopped", "{n} old pods are stopped")
_REACTIONS: Mapping[str, Phrase] = {
    _NOTICED: Phrase("the cluster notices that {0} is gone", "the cluster notices that {n} nodes are gone"),
    _EVICTED: Phrase("its pod is evicted", "its {n} pods are evicted"),
    "eviction-manager.evict_pod": Phrase("its node runs out of memory and evicts its pod"),
    _PREEMPTED: Phrase("{0} has a higher priority and preempts it", "pods with a higher priority preempt it"),
    _KILLED: Phrase("a failed probe restarts its container", "failed probes restart its containers"),
    "dependency.go_away": Phrase("{0}, which it needs, stops answering", "{n} Services that it needs stop answering"),
    "dependency.come": Phrase("{0} answers again", "{n} Services that it needs answer again"),
    _TAINT_EVICTED: Phrase("its pod is deleted", "its {n} pods are deleted"),
    "replicaset-controller.delete_pod": _STOPPED,
    "statefulset-controller.delete_pod": _STOPPED,
    "daemonset-controller.delete_pod": _STOPPED,
    "kubelet.restart_container": Phrase("it is started again", "{n} containers are started again"),
    "kubelet.start_container": Phrase("a new pod starts", "{n} new pods start"),
}
"""The actions of the cluster that explain an outage."""
_NO_ANSWERS = Phrase("{0} stops answering"), Phrase("{0} answers again")
_NO_QUORUM = Phrase("{0} loses its quorum"), Phrase("{0} has its quorum again")
_NO_PODS = Phrase("no pod of {0} runs"), Phrase("{0} runs again")
_BEGINNINGS = _NO_ANSWERS[0], _NO_QUORUM[0], _NO_PODS[0]
_FORCED = Phrase(
    "the drain has waited too long and deletes its pod", "the drain has waited too long and deletes {n} pods"
)


@frozen
class Moment(Line):
    """The steps that concern a subject at one instant, in seconds since the run began. It may have no clauses."""

    steps: Sequence[Taken]

    @property
    def ready(self) -> int:
        """The number of pods that become ready."""
        return len({step.arguments[-1] for step in self.steps if str(step.action) in _READY})


def story_of(found: RunOutcomes, name: str, fact: Fact, outcome: Outcome, earlier: str = "") -> tuple[Line, ...]:
    """The story of the longest outage of a subject in a run. earlier: the event that has moved the pods before."""
    stretches, calls = found.stretches(name, fact, outcome), found.world.cluster.calls
    told = [each for each in moments(found, stretches, outcome) if each.clauses]
    lines = [Line(each.seconds - told[0].seconds, each.clauses) for each in told]
    if earlier:
        lines[0] = Line(0, (Clause(Phrase("after {a} {0}"), (Ref(EVENT, earlier),)), *lines[0].clauses))
    others = dict.fromkeys(other for other, _ in stretches if other != name)
    return *(line for other in others for line in _way(calls.of[name][other])), *_shortened(lines)


def _way(call: Call) -> Iterator[Line]:
    """The lines that say why a subject needs another one."""
    if call.proxy:
        yield Line(0, (Clause(Phrase("its requests pass the proxy {0}"), (Ref.named(call.proxy),)),))
    if call.path:
        yield Line(0, tuple(_need(each, "which" if number else "{0}") for number, each in enumerate(call.path)))


def _need(need: Dependency, who: str) -> Clause:
    about = Ref.named(need.workload), Ref.named(need.service)
    return Clause(Phrase(who + " needs {1} ({evidence})"), about, evidence=need)


def moments(found: RunOutcomes, stretches: Sequence[tuple[str, Span]], outcome: Outcome) -> list[Moment]:
    """Every instant that concerns the stretches of an outage, until it is over or the event is stuck."""
    run, world, numbers = found.run, found.world, set[int]()
    edges: dict[int, list[Clause]] = {}
    for name, span in (each for each in stretches if each[0] in world.subjects):
        subject, needed = world.subjects[name], found.own[name].fails_with
        for seconds, phrase in zip((span.begins, span.ends), _edges(subject, outcome), strict=False):
            if seconds != FOREVER:
                edges.setdefault(int(seconds), []).append(Clause(phrase, (subject.ref,)))
        last = span.begins if needed and span.ends == FOREVER else span.ends  # a crash loop never ends
        numbers |= {
            n for n in _steps_about(run, subject, span, world, needed) if run.history[n].time - run.began <= last
        }
    instants: dict[int, list[Taken]] = {seconds: [] for seconds in edges}
    for step in _first_kill_only([run.history[number] for number in sorted(numbers)]):
        instants.setdefault(step.time - run.began, []).append(step)
    phrases = {**_REACTIONS, **{str(step.action): step.tells for step in run.script if step.tells}}
    phrases |= {"user.delete_pod": _FORCED} if any(step.forces for step in run.script) else {}
    told: list[Moment] = []
    for seconds, steps in sorted(instants.items()):
        is_late = seconds == stretches[-1][1].ends and not outcome.stuck and _waited_for_probe(told, steps, seconds)
        late = [Clause(Phrase("a readiness probe succeeds for the first time"))] if is_late else []
        told.append(Moment(seconds, (*_clauses(steps, phrases, world), *late, *edges.get(seconds, ())), steps))
    return told


def _edges(subject: Subject, outcome: Outcome) -> tuple[Phrase, ...]:
    """What happens at the first and the last instant of an outage."""
    if outcome.seconds:
        return _NO_ANSWERS if subject.takes_requests else _NO_QUORUM if subject.needed > 1 else _NO_PODS
    if outcome.stuck:
        return (Phrase("nothing more happens"),)
    return Phrase("some requests to {0} fail"), Phrase("every request to {0} is answered again")


def _steps_about(run: Run, subject: Subject, span: Span, world: World, needed: Sequence[str]) -> set[int]:
    """The positions of the steps that concern the pods of a subject, their nodes, or these Services."""
    about, history = run.steps_about, run.history
    pods, scope = world.pods_behind(subject.workloads), world.sim.scope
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
    return found


def _first_kill_only(steps: Sequence[Taken]) -> list[Taken]:
    """Drop the later steps by which a probe kills a container, after its preStop hook or in a crash loop."""
    first = next((step.time for step in steps if str(step.action) == _KILLED), 0)
    return [step for step in steps if str(step.action) != _KILLED or step.time == first]


def _waited_for_probe(before: Sequence[Moment], steps: Sequence[Taken], seconds: int) -> bool:
    """Whether the outage ends when a probe succeeds, long after the last container started."""
    started = [each.seconds for each in before if any(str(step.action) in _STARTS for step in each.steps)]
    ready = any(str(step.action) == "kubelet.become_ready" for step in steps)
    return ready and bool(started) and seconds - started[-1] >= LONG_SECONDS


def _clauses(steps: Sequence[Taken], phrases: Mapping[str, Phrase], world: World) -> Iterator[Clause]:
    """The clauses for the steps of an instant, one for each action that has a phrase."""
    told = (step for step in steps if str(step.action) in phrases)
    alike = grouped(((str(step.action), _is_refused(step)), step) for step in told)
    for (action, is_refused), same in alike.items():
        yield Clause(_REFUSED if is_refused else phrases[action], _about(same[0], world), len(same))


def _is_refused(step: Taken) -> bool:
    """A taint eviction has a label only if a webhook refuses it."""
    return str(step.action) == _TAINT_EVICTED and bool(step.label)


def _about(step: Taken, world: World) -> tuple[Ref, ...]:
    """The node, Service or workload that a step is about. The names of pods are invented, so they say no more."""
    if not step.arguments or step.action is None:
        return ()
    parameter, name = [*step.action.parameters][-1], step.arguments[-1]
    if parameter == "p":
        return (Ref.named(world.workload_of[name]) if name in world.workload_of else Ref("Pod", pod_name(name)),)
    return (Ref.named(name),) if parameter == "target" else (Ref("Node", name),) if parameter == "n" else ()


def _shortened(lines: Sequence[Line]) -> Sequence[Line]:
    """Keep at most MAX_LINES lines: the first, the last, and those around the beginning of the outage."""
    if len(lines) <= MAX_LINES:
        return lines
    begin = next((n for n, line in enumerate(lines) if any(each.phrase in _BEGINNINGS for each in line.clauses)), 0)
    first = min(max(begin - 1, 1), len(lines) - MAX_LINES + 1)
    return [lines[0], *lines[first : first + MAX_LINES - 2], lines[-1]]
