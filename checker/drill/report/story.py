"""The words for stories, obstacles, remedies and excuses. {0} is the first object that a record is about."""

from collections.abc import Iterator, Mapping
from functools import partial

from clusterproof.checker.drill.model.events import BY_NAME
from clusterproof.checker.drill.model.outcome import Grade, Outcome
from clusterproof.checker.drill.model.proposals import ProposedFix
from clusterproof.checker.drill.model.story import Clause, Happening, Line, Premise, Reason, Why
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.explain.diagnosis.references import selector_advice
from clusterproof.models.kubernetes.explain.diagnosis.workloads import change
from clusterproof.system import Diagnosis

CLAUSES: Mapping[Happening, str] = {
    Happening.AFTER_EVENT: "after {a} {0}",
    Happening.NEEDS: "{0} needs {1} ({evidence})",
    Happening.WHICH_NEEDS: "which needs {1} ({evidence})",
    Happening.THROUGH_PROXY: "its requests pass the proxy {0}",
    Happening.BEFORE: "before",
    Happening.NODE_LOST: "{0} is lost",
    Happening.NODE_REBOOTS: "{0} reboots",
    Happening.NODE_BACK: "{0} is back",
    Happening.NODE_DRAINED: "{0} is drained",
    Happening.NODE_EXCLUDED: "{0} is taken out of load balancers",
    Happening.NODE_SHUT_DOWN: "{0} is shut down",
    Happening.CONTROL_PLANE_STOPS: "the control plane stops",
    Happening.CONTROL_PLANE_BACK: "the control plane is back",
    Happening.REGISTRY_STOPS: "the registry stops answering",
    Happening.REGISTRY_BACK: "the registry is back",
    Happening.IMAGES_BREAK: "new pods no longer start",
    Happening.RELEASED: "a new release is rolled out",
    Happening.RECREATED: "the release deletes the workload to create it anew",
    Happening.CHANGE_APPLIED: "the change is applied",
    Happening.PRUNED: "the old workload is deleted",
    Happening.SCALED_DOWN: "its autoscaler removes a pod",
    Happening.CONTAINER_CRASHES: "a container of {0} crashes",
    Happening.POD_LOST: "its pod is lost",
    Happening.POD_FORCED: "the drain has waited too long and deletes its pod",
    Happening.NODE_NOTICED: "the cluster notices that {0} is gone",
    Happening.POD_EVICTED: "its pod is evicted",
    Happening.POD_OUT_OF_MEMORY: "its worker runs out of memory and evicts its pod",
    Happening.POD_PREEMPTS: "{0} has a higher priority and preempts it",
    Happening.POD_DELETED: "its pod is deleted",
    Happening.POD_STOPPED: "an old pod is stopped",
    Happening.POD_STARTS: "a new pod starts",
    Happening.POD_READY: "a pod is ready",
    Happening.CONTAINER_KILLED: "a failed probe restarts its container",
    Happening.CONTAINER_RESTARTS: "it is started again",
    Happening.LATE_PROBE: "a readiness probe succeeds for the first time",
    Happening.NEED_GOES: "{0}, which it needs, stops answering",
    Happening.NEED_BACK: "{0} answers again",
    Happening.OTHER_REACTION: "the cluster reacts",
    Happening.STOPS_ANSWERING: "{0} stops answering",
    Happening.ANSWERS_AGAIN: "{0} answers again",
    Happening.SOME_FAIL: "some requests to {0} fail",
    Happening.ALL_ANSWERED: "every request to {0} is answered again",
    Happening.QUORUM_LOST: "{0} loses its quorum",
    Happening.QUORUM_BACK: "{0} has its quorum again",
    Happening.STOPS_RUNNING: "no pod of {0} runs",
    Happening.RUNS_AGAIN: "{0} runs again",
    Happening.STANDSTILL: "nothing more happens",
}
_PLURALS: Mapping[Happening, str] = {
    Happening.NODE_LOST: "{n} workers are lost",
    Happening.NODE_DRAINED: "{n} workers are drained",
    Happening.NODE_EXCLUDED: "the old workers are taken out of load balancers",
    Happening.POD_LOST: "its {n} pods are lost",
    Happening.POD_FORCED: "the drain has waited too long and deletes {n} pods",
    Happening.NODE_NOTICED: "the cluster notices that {n} workers are gone",
    Happening.POD_EVICTED: "its {n} pods are evicted",
    Happening.POD_PREEMPTS: "pods with a higher priority preempt it",
    Happening.POD_DELETED: "its {n} pods are deleted",
    Happening.POD_STOPPED: "{n} old pods are stopped",
    Happening.POD_STARTS: "{n} new pods start",
    Happening.POD_READY: "{n} pods are ready",
    Happening.CONTAINER_KILLED: "failed probes restart its containers",
    Happening.CONTAINER_RESTARTS: "{n} containers are started again",
    Happening.NEED_GOES: "{n} Services that it needs stop answering",
    Happening.NEED_BACK: "{n} Services that it needs answer again",
}

REASONS: Mapping[Why, str] = {
    Why.BUDGET_BLOCKS: "the PodDisruptionBudget {0} forbids an eviction",
    Why.DRAIN_WAITS: "the pods of {0} never leave their worker",
    Why.NO_NODE: "a new pod fits no node",
    Why.PENDING: "a new pod stays Pending",
    Why.PENDING_WITHOUT_NODE: "if you delete the Node, a new pod stays Pending",
    Why.POD_REFUSED: "the API server refuses a new pod",
    Why.NOT_MOUNTED: "a new pod cannot mount its volume",
    Why.FAILING_NOW: "pods of {0} are not ready, and nothing shows that new ones would be",
    Why.DIAGNOSED: "its pods do not answer",
    Why.WRONG_SELECTOR: "it selects no pod, because {full[1]} does not have the labels {data[0]}",
    Why.KILLED_WHILE_STARTING: (
        "the {data[0]} of {0} kills the container after {data[1]} seconds, "
        "but it listens only {data[2]} seconds after its start"
    ),
    Why.OUTSIDE_LIMIT_RANGE: "LimitRange/{0} refuses new pods: {data[0]}",
    Why.NEEDS_BROKEN: "it needs {0}, which never answers ({evidence})",
    Why.PROXY_BROKEN: "its proxy {0} never answers",
    Why.BLOCKED: "the NetworkPolicy {0} blocks the connection to {1}",
    Why.DELETED: "it needs {0}, which is missing after the change",
    Why.EXPIRED: "clients refuse the expired certificate in the Secret {0}",
    Why.INTERRUPTED: "the drill was interrupted",
    Why.TOO_LARGE: "it has too many pods to be simulated",
    Why.OUT_OF_NAMES: "a workload needs more pods at once than the model has names for",
    Why.RESTLESS: "the cluster does not converge",
    Why.HELD_UP: "another workload keeps the event from going on",
    Why.EARLIER_STUCK: "the {0} does not end",
    Why.LACKS_PODS: "its pods do not all run where this event was tried",
    Why.UNAVOIDABLE: "only an outage that does not end counts for this event",
    Why.SAME_AS: "this counts as the finding of {0}",
    Why.UNTRIED_TOGETHER: "does it help in the whole cluster, too? The drill was interrupted before it could try that.",
    Why.NO_GAIN_TOGETHER: "does it help together with the other changes? The drill could not confirm that.",
    Why.NO_ANSWER_TOGETHER: (
        "does it help in the whole cluster, too? With all changes together, {0} has no answer ({data[0]})."
    ),
    Why.WORSE_TOGETHER: "do you have the capacity for it? With all changes together, {0} gets worse ({data[0]}).",
    Why.ACT: "act",
    Why.ROLL_BACK: "roll the release back",
    Why.ROLL_BACK_AND_DELETE: "roll the release back and delete its broken pods",
    Why.REPAIR_RELEASE: "repair the release",
    Why.DELETE_NODE: "delete the Node",
    Why.CREATE_POD: "create the pod again",
    Why.DELETE_WEBHOOK: "delete the webhook configurations",
    Why.RETURN_WORKER: "bring the worker back",
    Why.RETURN_WORKERS: "bring the workers back",
    Why.DELETE_PODS: "delete the pods that are not ready",
}
_WITH_QUOTE: Mapping[Why, str] = {
    Why.NOT_MOUNTED: "a new pod never starts: {}",
    Why.PENDING: "a new pod stays Pending: {}",
    Why.PENDING_WITHOUT_NODE: "if you delete the Node, a new pod stays Pending: {}",
}
"""The words around what the model says. For the other reasons, it replaces the drill's own words."""
_PREMISES: Mapping[Premise | None, str] = {
    Premise.DISK: " (assuming a network disk)",
    Premise.NO_OTHERS: " (assuming that the cluster has no other nodes, volumes or pods)",
}
_SHARE_VOLUME = (
    "keep the pods that share the volume on one worker with a required podAffinity, "
    "or use a volume that several nodes can mount at a time (ReadWriteMany)"
)


def line_text(line: Line) -> str:
    """The text of a line of a story, or of a scene."""
    return ", ".join(
        _filled((each.count > 1 and _PLURALS.get(each.kind)) or CLAUSES[each.kind], each, each.count)
        for each in line.clauses
    )


def reason_text(reason: Reason | None) -> str:
    """The words for a reason; empty for None. A remedy follows "until you"."""
    if reason is None:
        return ""
    if reason.quoted.happened:
        return _WITH_QUOTE.get(reason.kind, "{}").format(reason.quoted.happened[0])
    return _filled(REASONS[reason.kind], reason)


def assuming(*reasons: Reason | None) -> str:
    """The words that follow a claim if one of its reasons rests on an assumption; else empty."""
    return max((_PREMISES.get(each.premise, "") for each in reasons if each), default="")


def action_text(outcome: Outcome) -> str:
    """The reason for the grade of an outcome or, if it has none, what the user has to do; empty without either."""
    if outcome.grade in (Grade.UNFINISHED, Grade.NO_ANSWER):
        return reason_text(outcome.stuck.why if outcome.stuck else outcome.unknown)
    obstacle = reason_text(outcome.remedy and outcome.remedy.obstacle).rstrip(".")
    return reason_text(outcome.remedy) + f" ({obstacle})" * bool(obstacle)


def diagnosis_of(reason: Reason) -> Diagnosis:
    """Everything that is known about a subject that does not work before any event."""
    first, *others = reason.quoted.happened or (reason_text(reason),)
    often = "in {} of {} placements, ".format(*reason.placements) if reason.placements else ""
    first = first.rstrip(".") + assuming(reason) if assuming(reason) else first
    return Diagnosis(happened=(often + first, *others), change=(*reason.quoted.change, *_advice(reason)))


def _advice(reason: Reason) -> Iterator[str]:
    """The change against a defect that the drill has found itself."""
    placed = partial(change, str(reason.source), "".join(map(str, reason.about[:1])))
    match reason.kind, reason.data:
        case Why.NOT_MOUNTED, _:
            yield _SHARE_VOLUME
        case Why.EXPIRED, _:
            yield _filled("renew the certificate in the Secret {0}", reason)
        case Why.OUTSIDE_LIMIT_RANGE, _:
            yield placed("change its amounts, or write requests and limits that it allows into the containers")
        case Why.KILLED_WHILE_STARTING, ("startupProbe", *_, threshold):
            yield placed(f"set failureThreshold: {threshold} in the startupProbe")
        case Why.KILLED_WHILE_STARTING, (*_, threshold):
            yield placed(f"add a startupProbe like the livenessProbe, with failureThreshold: {threshold}")
        case Why.WRONG_SELECTOR, (_, labels):
            yield placed(selector_advice(labels))


def question_of(fix: ProposedFix) -> str:
    """What the user has to answer before making a fix; empty if it is safe."""
    return fix.question or reason_text(fix.doubt)


def _filled(words: str, record: Clause | Reason, count: int = 1) -> str:
    names = [*map(_name, record.about)]
    article = "an" if names and names[0].startswith(tuple("aeiou")) else "a"
    data = [*map(_value, record.data)] if isinstance(record, Reason) else []
    evidence = record.evidence and record.evidence.why
    return words.format(*names, full=record.about, data=data, a=article, n=count, evidence=evidence)


def _value(value: object) -> object:
    if isinstance(value, Mapping):
        return ", ".join(f"{key}={each}" for key, each in value.items())
    return " ".join(BY_NAME[value.name].heading) if isinstance(value, Ref) else value


def _name(about: Ref) -> str:
    """The name of an object. A machine loses its domain, unless its name is an IP address."""
    host = about.name.partition(".")[0]
    return host if about.kind == "Node" and not host.isdecimal() else about.name
