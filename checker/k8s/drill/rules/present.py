"""Rules on what is wrong right now in a real cluster. Their notes come first, with counts and ages."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any

from clusterproof.checker.k8s.cluster.nodes.shared_servers import shared_servers
from clusterproof.checker.k8s.cluster.nodes.workers import workers_of
from clusterproof.checker.k8s.cluster.present.health import CRASHING, why_unready
from clusterproof.checker.k8s.cluster.present.owners import pods_without_workload
from clusterproof.checker.k8s.cluster.present.record import Present, RealWorkload
from clusterproof.checker.k8s.drill.model.outcome import DAY, HOUR, WEEK, Grade, ServiceResult
from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.mistakes.notes import WHOLE_CLUSTER, Basis, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import assumption, error, unchecked, warning
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.status import NOT_READY, ContainerStatus, PodStatus
from clusterproof.models.kubernetes.setup.workloads import full_name

MANY_RESTARTS = 3
KILLED_FOR_MEMORY = "OOMKilled"
MAX_MESSAGE = 110

_WHY = "[[ ({why})]][[, for {age:age}]]"
_SPARE = "{0} {0:has|each have} {healthy:#healthy pod} of {wanted}" + _WHY + "."


@warning(
    "A Service is down right now",
    "{0} {0:is|are} down now, with {healthy} of {wanted:#pod} ready" + _WHY + ".",
    comes_first=True,
)
def down_now(facts: Facts) -> Iterator[Note]:
    """The row of the Service fails the run, unless its pods have just started."""
    for row, data in _lacking_pods(facts):
        if data["healthy"] < row.needed:
            yield note_on(row.name, **data)


@warning(
    "A node is down, under pressure or cordoned",
    {
        NOT_READY: "{0} {0:is|are} NotReady[[, for {age:age}]].",
        "pressure": "{0} {0:has|have} {conditions}[[, for {age:age}]], so no new pod goes there.",
        "cordoned": "{0} {0:is|are} cordoned.",
    },
    comes_first=True,
)
def node_problem(facts: Facts) -> Iterator[Note]:
    """Pods on a node that is down count as not ready."""
    present, workers = facts.present, set(workers_of(facts.nodes))
    for node in facts.nodes if present.is_exact else ():
        status, subject = present.status.nodes.get(node.name), (Ref("Node", node.name),)
        if status is not None and status.problems:
            data = {"conditions": tuple(status.problems), "age": _age(present, status.problems.values())}
            yield Note(objects=subject, case=NOT_READY if NOT_READY in status.problems else "pressure", data=data)
        elif node.unschedulable and node.name in workers and present.status.pods:
            yield Note(objects=subject, case="cordoned")


@warning(
    "A Service has fewer healthy pods than it wants",
    {
        "": _SPARE,
        Grade.DOWN.value: _SPARE + " If {node} is lost, it is down for {seconds:duration}.",
        Grade.NEVER.value: _SPARE + " If {node} is lost, it stays down.",
    },
    comes_first=True,
)
def pods_not_ready(facts: Facts) -> Iterator[Note]:
    """With what follows, if the healthy pods that are left share one node."""
    found = []
    for row, data in _lacking_pods(facts):
        nodes = {pod.node for each in _real(facts, row) for pod in each.pods if pod.name in each.healthy}
        lost, only = row.outcomes.get("worker-lost"), facts.present.only_nodes
        case = lost.grade.value if lost and lost.seconds and len(nodes) == 1 and (nodes <= only or not only) else ""
        if data["healthy"] >= row.needed:
            more = {"node": nodes.pop(), "seconds": lost.seconds} if lost and case else {}
            found.append(Note(objects=(Ref.named(row.name),), case=case, data=data | more))
    return iter(sorted(found, key=lambda note: (not note.case, note.data["healthy"])))


def _real(facts: Facts, row: ServiceResult) -> list[RealWorkload]:
    present = facts.present
    return [present.workloads[name] for name in row.workloads if present.is_exact and name in present.workloads]


def _lacking_pods(facts: Facts) -> Iterator[tuple[ServiceResult, dict[str, Any]]]:
    for row in facts.services:
        real = _real(facts, row)
        if missing := sum(each.missing for each in real):
            wanted = sum(each.wanted or len(each.pods) or row.pods or 0 for each in real)
            pods = [pod for each in real for pod in each.pods if pod.name not in each.healthy]
            reasons = [why_unready(pod, facts.present.dead_nodes) for pod in pods]
            why = max(reasons, key=reasons.count, default="")
            alike = (pod for pod, reason in zip(pods, reasons, strict=True) if reason == why and not pod.is_ready)
            age = _age(facts.present, (pod.ready_time or pod.start_time for pod in alike))
            yield row, {"healthy": max(wanted - missing, 0), "wanted": wanted, "why": why, "age": age}


def _age(present: Present, times: Iterable[int | None]) -> int:
    """The seconds since the latest of some times; 0 if none is known."""
    return max(present.taken - max((each for each in times if each is not None), default=present.taken), 0)


@warning(
    "Containers were killed for memory",
    "In {pods:#pod} of {0}, {container} was OOMKilled[[ at its limit of {limit:bytes}]] "
    "({restarts:#restart}[[, the last {age:age} ago]]).",
    "Raise the limit, or find the leak.",
    comes_first=True,
)
def killed_for_memory(facts: Facts) -> Iterator[Note]:
    """One kill counts for a day, if the date of the state is known. Repeated ones count for a week."""
    present = facts.present

    def counts(_: PodStatus, container: ContainerStatus) -> bool:
        age, is_repeated = _age(present, [container.exit_time]), container.restarts >= MANY_RESTARTS
        is_recent = age <= WEEK if is_repeated else age <= DAY and present.is_dated and bool(container.exit_time)
        return container.exit_reason == KILLED_FOR_MEMORY and (is_recent or container.waiting == CRASHING)

    return _of_containers(facts, counts)


@warning(
    "Containers restart again and again",
    "In {pods:#pod} of {0}, {container} restarts again and again ({restarts:#restart}[[, the last {age:age} ago]]).",
    "kubectl logs --previous and kubectl describe pod say why.",
    comes_first=True,
)
def restarts(facts: Facts) -> Iterator[Note]:
    """At least daily. A container that has since run three times as long as it used to has recovered."""

    def counts(pod: PodStatus, container: ContainerStatus) -> bool:
        if container.restarts < MANY_RESTARTS or container.exit_reason == KILLED_FOR_MEMORY:
            return False
        last = container.exit_time or container.start_time
        is_init = bool(pod.resources) and container.name not in pod.resources
        if container.waiting == CRASHING or last is None:
            return container.waiting == CRASHING or not is_init
        period = HOUR * 8 if pod.start_time is None else (last - pod.start_time) / container.restarts
        return not is_init and period <= DAY and _age(facts.present, [last]) <= max(HOUR, 3 * period)

    return _of_containers(facts, counts)


def _of_containers(facts: Facts, counts: Callable[[PodStatus, ContainerStatus], bool]) -> Iterator[Note]:
    """A note for each workload, on its container with the most restarts that count."""
    for name, real in _workloads(facts):
        found = [(pod, each) for pod in real.all_pods if pod.is_active for each in pod.containers if counts(pod, each)]
        if found:
            pod, worst = max(found, key=lambda each: each[1].restarts)
            same = [each for _, each in found if each.name == worst.name]
            yield note_on(
                name,
                container=worst.name,
                pods=len(same),
                restarts=sum(each.restarts for each in same),
                age=_age(facts.present, (each.exit_time for each in same)),
                limit=pod.resources[worst.name].memory_limit if worst.name in pod.resources else None,
            )


def _workloads(facts: Facts) -> Iterable[tuple[str, RealWorkload]]:
    return facts.present.workloads.items() if facts.present.is_exact else ()


@warning(
    "A kubelet has evicted pods",
    "{pods:#pod} of {0} {pods:was|were} evicted[[, the last {age:age} ago]][[: {message}]].",
    comes_first=True,
)
def evicted_pods(facts: Facts) -> Iterator[Note]:
    """An evicted pod stays until somebody deletes it, so a single one counts only for a week."""
    for name, real in _workloads(facts):
        pods = [each for each in real.all_pods if each.phase == "Failed" and each.reason == "Evicted"]
        age = _age(facts.present, map(_last_time, pods))
        if len(pods) > 1 or (pods and age <= WEEK):
            last = max(pods, key=lambda each: _last_time(each) or 0)
            yield note_on(name, pods=len(pods), age=age, message=first_sentence(last.message))


def _last_time(pod: PodStatus) -> int | None:
    times = (pod.start_time, pod.ready_time, *(each.exit_time for each in pod.containers))
    return max(filter(None, times), default=None)


def first_sentence(message: str) -> str:
    """The first sentence of a message of Kubernetes."""
    return message.strip().partition(". ")[0].removesuffix(".")[:MAX_MESSAGE]


@warning(
    "A rollout is under way, or new pods do not start",
    {
        "under way": "A rollout of {0} is under way.",
        "stuck": "The rollout of {0} is stuck[[ ({why})]].",
        "all": "New pods of {0} do not start[[ ({why})]], so a pod that is lost does not come back.",
    },
    comes_first=True,
)
def rollout_now(facts: Facts) -> Iterator[Note]:
    """Old and new pods count alike. A StatefulSet or DaemonSet may keep old pods on purpose."""
    for name, real in _workloads(facts):
        subject, pods = Ref.named(name), [each for each in real.all_pods if each.is_active]
        counted = facts.present.status.workloads.get((subject.kind, subject.namespace, subject.name))
        why = _first_reason([each for each in pods if each.name not in real.healthy], facts.present)
        if real.cannot_start == "all":
            yield note_on(subject, case="all", why=why)
        elif real.cannot_start or (counted is not None and counted.is_past_deadline):
            yield note_on(subject, case="stuck", why=why)
        elif subject.kind == "Deployment" and len({each.revision for each in pods}) > 1:
            yield note_on(subject, case="under way")


def _first_reason(pods: Sequence[PodStatus], present: Present) -> str:
    return next(filter(None, (why_unready(each, present.dead_nodes) for each in pods)), "")


@warning(
    "A part of a status cannot be read",
    "{field} {mistake}. It is ignored[[, like {more:#more damaged field}]], so the cluster may be worse off.",
    comes_first=True,
)
def damaged_status(facts: Facts) -> Iterator[Note]:
    """Only the first, because a damaged dump may have thousands."""
    damaged = facts.present.status.damaged
    for source, field, mistake in damaged[:1]:
        yield Note(
            objects=WHOLE_CLUSTER, source=source, data={"field": field, "mistake": mistake, "more": len(damaged) - 1}
        )


@assumption(
    "The date that the answers assume",
    "[[The state is that of {taken:time}.]][[ Certificates are judged on {today:date} (--now).]]",
)
def date(facts: Facts) -> Iterator[Note]:
    """Ages count up to the time of the state."""
    present, status = facts.present, facts.present.status
    taken = present.taken if present.is_exact and status.latest_time is not None else 0
    if taken or status.certificates:
        yield Note(objects=WHOLE_CLUSTER, data={"taken": taken, "today": present.date if status.certificates else 0})


@assumption(
    "A start-up time comes from real pods",
    "The pods of {0} took {seconds:duration} from getting a node to being ready.",
)
def observed_startup(facts: Facts) -> Iterator[Note]:
    """Of pods that never restarted."""
    for name, real in _workloads(facts):
        if real.startup_seconds and real.spec.startup_seconds is None:
            yield note_on(name, seconds=real.startup_seconds)


@unchecked(
    "the present state of pods",
    {
        "healthy": "The present state of pods and nodes, because of --healthy.",
        "no pods": "The pods of {0}, which the dump does not list. Add pods to kubectl get.",
    },
)
def present_state(facts: Facts) -> Iterator[Note]:
    """A workload of a real cluster is never taken to be healthy in silence."""
    present = facts.present
    if not present.is_exact:
        yield from [Note(objects=WHOLE_CLUSTER, case="healthy", origin=Basis.DECLARED)] if facts.request.drill else ()
        return
    stored = {each.source for each in facts.manifests.written if each.is_stored}
    for workload in facts.workloads:
        if workload.source in stored and not present.workloads[full_name(workload)].all_pods:
            yield note_on(workload, case="no pods")


@unchecked(
    "the real nodes (add them)",
    {
        "": "Where the pods are now, because their nodes are unknown. Add nodes to kubectl get, or pass --nodes.",
        "names": "The size, zones, labels and taints of the nodes, and nodes without pods: only the pods name theirs. "
        "Add nodes to kubectl get, or pass --nodes.",
    },
)
def present_placement(facts: Facts) -> Iterator[Note]:
    """Failing pods count all the same."""
    known = {node.name for node in facts.nodes}
    if any(not known.issuperset(each.nodes) for each in facts.present.workloads.values()):
        yield Note(objects=WHOLE_CLUSTER, origin=Basis.ASSUMED)
    elif facts.present.has_placement and not facts.cluster.labels_known:
        yield Note(objects=WHOLE_CLUSTER, case="names", origin=Basis.ASSUMED)


@unchecked(
    "PodDisruptionBudgets (the dump has none)",
    "PodDisruptionBudgets, because the dump has none. "
    "kubectl get all leaves them out, and cluster-info dump also StatefulSets.",
)
def missing_budgets(facts: Facts) -> Iterator[Note]:
    """Only `--live` knows that there are none."""
    is_known = facts.present.status.inventory.is_complete("PodDisruptionBudget", facts.request.namespace)
    is_known |= facts.present.status.inventory.is_recorded
    if facts.present.has_placement and not (is_known or facts.manifests.pod_disruption_budgets):
        yield Note(objects=WHOLE_CLUSTER)


@warning(
    "The version of Kubernetes is not modelled",
    "Kubernetes {real} is drilled as {nearest}, the nearest version that is modelled.",
    comes_first=True,
)
def other_version(facts: Facts) -> Iterator[Note]:
    """The newest kubelet counts."""
    topology = facts.cluster.topology
    if real := topology.unmodelled_version:
        yield Note(objects=WHOLE_CLUSTER, data={"real": real, "nearest": topology.kubernetes_version})


@unchecked(
    "other namespaces (drop -n)",
    "The Services and PodDisruptionBudgets outside of {namespace}, which may go down or block the drain. Leave -n out.",
)
def other_namespaces(facts: Facts) -> Iterator[Note]:
    """A drain evicts the pods of all namespaces."""
    if facts.present.only_nodes and facts.request.namespace:
        yield Note(objects=WHOLE_CLUSTER, data={"namespace": facts.request.namespace})


@unchecked(
    "the other workloads of --nodes (use -f)",
    "The other workloads in the file of the nodes, whose pods only take capacity. Give that file with -f.",
)
def other_workloads(facts: Facts) -> Iterator[Note]:
    """They may take the free capacity first, or block a drain."""
    beside_nodes = facts.manifests.selection.beside_nodes
    pods = pods_without_workload(facts.manifests) if beside_nodes else ()
    if any(Ref("Pod", each.name, each.namespace) in beside_nodes for each in pods):
        yield Note(objects=WHOLE_CLUSTER)


@unchecked(
    "the loss of a needed server",
    "The loss of {nodes}, because the control plane may not work without such a node.",
)
def needed_server(facts: Facts) -> Iterator[Note]:
    """These nodes take pods, but no event loses them."""
    if needed := tuple(each.name for each in shared_servers(facts.nodes) if not each.can_be_lost):
        yield Note(objects=WHOLE_CLUSTER, data={"nodes": needed})


@error(
    "Something in the file of the nodes hinders a workload or a drain",
    "{text}",
    "Resolve this first. To simulate it, give that file with -f.",
    comes_first=True,
)
def hindered_now(facts: Facts) -> Iterator[Note]:
    """The simulation has neither these workloads nor their budgets."""
    is_drained = any(each.name == "drain" for each in facts.events)
    for each in facts.hindrances if facts.present.is_exact else ():
        if not each.only_drains or (is_drained and any(map(facts.present.is_asked_about, each.nodes))):
            yield note_on(Ref.named(each.about), text=each.text)
