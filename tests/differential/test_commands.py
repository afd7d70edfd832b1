"""All commands get the same manifests, nodes and event. If one shows a failure, no other gives a plain yes.

The question is whether Service/web keeps answering while the event runs to its end. Random walks and the drain of one
real placement cannot say yes to it, but their failures count.
"""

import json
import random
import re
from collections.abc import Sequence
from enum import Enum, auto
from pathlib import Path
from typing import Any

import pytest
from support.harness.commands import Ran, run_command
from support.harness.effort import all_if_full, only_if_full, seeds
from support.kubernetes.builder import (
    NO_PROBE,
    QUEUE,
    READY,
    RECREATE,
    Object,
    apart,
    app,
    as_text,
    autoscaler,
    bare_pod,
    budget,
    cron_job,
    default_class,
    disk,
    env,
    ingress,
    job,
    mounts,
    node,
    ports,
    postgres,
    probe,
    quota,
    requests,
    said,
    scaled_object,
    service,
    spread,
    thing,
    webhook,
    with_metadata,
    workload,
)
from support.kubernetes.drills import drill_cells
from support.kubernetes.texts import load_document_texts

from clusterproof.checker.answering.resolving import resolve
from clusterproof.checker.check.complete import check_system
from clusterproof.checker.k8s.cluster.facts.argo_rollouts import ROLLOUTS
from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import find_dependencies
from clusterproof.checker.k8s.cluster.facts.finding import facts_in
from clusterproof.checker.k8s.cluster.facts.record import FactKind
from clusterproof.checker.request.request import Request

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

Objects = Sequence[Object | str]
"""The first is the workload `web`."""

NODES = [node(name, size={"cpu": 4, "memory": "8Gi", "pods": 20}) for name in ("n1", "n2", "n3")]
CRASH, ROLLOUT, DRAIN, LOSS = EVENTS = "container-crash", "rollout", "upgrade", "worker-lost"


class Answer(Enum):
    """What a command says."""

    YES = auto()
    NO = auto()
    STUCK = auto()
    """The event does not end well. Overlaps ask only about outages."""
    LIMITED = auto()
    """A yes that names what it leaves out."""
    NONE = auto()


def web(container: Object | None = None, pod: Object | None = None, **fields: Any) -> Object:
    """Return two pods on different nodes, which outlast every event unless a fact says otherwise."""
    return workload("web", container, pod=apart() | (pod or {}), replicas=2, **fields)


IN_PLACE = {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}
SIDECAR = {"containers": [{"name": "web", "image": "web:1"}, {"name": "proxy", "image": "envoy:1", **READY}]}
STORED_AT_ZERO = with_metadata(autoscaler(0, 2, metrics=[QUEUE]), uid="1")
"""The API server has accepted it, so the default version of Kubernetes does not refuse it."""
ARGO_ROLLOUT = workload("cart", strategy={"canary": {}}) | {"apiVersion": "argoproj.io/v1alpha1", "kind": "Rollout"}
OTHER_SCALER = thing("Scaler", "web", "example.com/v1", spec={"scaleTargetRef": {"name": "web"}})

EXAMPLES: dict[FactKind, tuple[str, Objects, Answer]] = {
    FactKind.QUORUM: (DRAIN, [web(kind="StatefulSet", marks=said(quorum="2")), service()], Answer.NONE),
    FactKind.LEADER: (CRASH, [web(kind="StatefulSet"), service(marks=said(leader="true"))], Answer.NONE),
    FactKind.AUTOSCALER: (CRASH, [web(requests(cpu="100m")), service(), autoscaler(1, 2)], Answer.LIMITED),
    FactKind.SCALED_OBJECT: (CRASH, [web(), service(), scaled_object(minReplicaCount=1)], Answer.NONE),
    FactKind.NO_MINIMUM: (CRASH, [web(), service(), STORED_AT_ZERO], Answer.LIMITED),
    FactKind.OPEN_COUNT: (CRASH, [web(), service(), OTHER_SCALER], Answer.LIMITED),
    FactKind.UNDECLARED_PORT: (CRASH, [web(ports(8080) | probe("readiness", "true")), service()], Answer.NO),
    FactKind.SIDECAR_PROBE: (ROLLOUT, [web(pod=SIDECAR), service()], Answer.LIMITED),
    FactKind.HOOK: (ROLLOUT, [web(marks={"helm.sh/hook": "pre-upgrade"}), service()], Answer.LIMITED),
    FactKind.NEED_OF_REQUESTS: (CRASH, [web(marks=said(needs="cart")), service(), app("cart")], Answer.LIMITED),
    FactKind.NEED_OF_PODS: (
        LOSS,
        [web(probe("readiness", "curl", "http://cart")), service(), app("cart")],
        Answer.LIMITED,
    ),
    FactKind.PROGRAM: (CRASH, [web(pod={"schedulerName": "other"}), service()], Answer.LIMITED),
    FactKind.GATE: (CRASH, [web(pod={"hostUsers": False}), service()], Answer.LIMITED),
    FactKind.UNENFORCED_QUOTA: (CRASH, [web(), service(), quota({"pods": 1}, scopes=["BestEffort"])], Answer.NONE),
    FactKind.UNASKED_ADMISSION: (
        DRAIN,
        [web(), service(), budget(), app("cart", replicas=0), webhook("cart", "pods/eviction")],
        Answer.LIMITED,
    ),
    FactKind.DROPPED_WEBHOOK: (CRASH, [web(), service(), webhook("elsewhere")], Answer.LIMITED),
    FactKind.OTHER_OWNER: (DRAIN, [web(), service(), budget(), ARGO_ROLLOUT], Answer.LIMITED),
    FactKind.TINY_LIMIT: (CRASH, [web({"resources": {"limits": {"memory": "512m"}}}), service()], Answer.NONE),
    FactKind.MISSING_OBJECT: (
        CRASH,
        [web(pod={"serviceAccountName": "shop-web"}, labels={"release": "shop"}), service()],
        Answer.LIMITED,
    ),
    FactKind.REGISTRY: (CRASH, [web({"image": "shop.example.com/web:1"}), service(), ingress()], Answer.LIMITED),
}
"""For each kind, an event for which it matters, manifests, and the answer of `check`."""


def write_check_file(objects: Objects, keys: Object) -> None:
    """Write check.yaml with these further keys, and the files that it names."""
    Path("app.yaml").write_text(as_text(*objects))
    Path("nodes.yaml").write_text(as_text(*NODES))
    Path("check.yaml").write_text(json.dumps({"manifests": ["app.yaml"], "nodes": "nodes.yaml", **keys}))


def run(command: str, objects: Objects, keys: Object) -> Ran:
    """Run a command on a check file with these further keys."""
    write_check_file(objects, keys)
    name, *options = command.split()
    ran = run_command(name, "check.yaml", *options, "--cores=1", "--json=out.json")
    assert ran.code in (0, 1, 3)
    return ran


def keys_for(objects: Objects, event: str) -> Object:
    """Return the keys of a check file that ask the question for an event."""
    faults = {"stop-control-plane": 0, "crash-container": int(event == CRASH), "crash-node": int(event == LOSS)}
    actions = {ROLLOUT: [{"rollout": f"{objects[0]['kind'].lower()}/web"}], DRAIN: [{"drain": "n1"}]}
    ends = {ROLLOUT: ["replicas-converge"], DRAIN: ["drain-is-not-blocked"]}
    return {
        "faults": faults,
        "actions": actions.get(event, []),
        "properties": ["service-available", *ends.get(event, [])],
    }


def fails_in_usual_placements(objects: Objects, event: str) -> bool:
    """Return whether `web` fails where the scheduler's scores put it. No command takes that setting."""
    settings = {"placement": "usual", "start": "sampled"}
    write_check_file(objects, {**keys_for(objects, event), "scope": settings})
    result = check_system(resolve(Request(target="check.yaml")).system)
    return any(not each.object_name.endswith("/cart") for each in result.traces)


def searched(command: str, objects: Objects, event: str) -> Answer:
    """Return the answer of `check` or `explore`."""
    data = run(f"{command} --try-fixes=off", objects, keys_for(objects, event)).data
    own = [each for each in data["properties"] if not each["object"].endswith("/cart")]
    verdicts = {each["verdict"] for each in own}
    if verdicts == {"PROVED"}:
        return Answer.LIMITED if any("limits" in each for each in own) else Answer.YES
    if any(each["verdict"] == "REFUTED" and each["name"] == "service-available" for each in own):
        return Answer.NO
    return Answer.STUCK if "REFUTED" in verdicts else Answer.NONE


def recovered(objects: Objects, event: str) -> Answer:
    """Return the answer of `check --event`, which asks only whether the event ends well."""
    data = run(f"check --event={event} --try-fixes=off", objects, {}).data
    if data["exit_code"]:
        return Answer.STUCK if data["exit_code"] == 1 else Answer.NONE
    return Answer.LIMITED if any("limits" in each for each in data["properties"]) else Answer.YES


def drilled(objects: Objects, event: str) -> Answer:
    """Return the answer of the drill."""
    found = drill_cells(event, *objects, nodes=NODES)
    if found.rows["web"]["broken"] or found.cell()["outcome"] in ("down", "never"):
        return Answer.NO
    if found.cell()["stuck"]:
        return Answer.STUCK
    if found.cell()["outcome"] not in ("ok", "some"):
        return Answer.NONE
    asks = any(
        each["severity"] == "question" or each["rule"] == "unmodelled-program" for each in found.data["warnings"]
    )
    return Answer.LIMITED if asks or found.rows["web"]["lacks"] else Answer.YES


def with_pods(objects: Objects, nodes: Sequence[str]) -> Objects:
    """Return a dump in which `web` has a pod on each of these nodes."""
    spec, is_set = objects[0]["spec"], objects[0]["kind"] == "StatefulSet"
    owner = {"kind": "StatefulSet", "name": "web"} if is_set else {"kind": "ReplicaSet", "name": "web-abc"}
    owners = [{"apiVersion": "apps/v1", "uid": "1", "controller": True, **owner}]
    ready = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}
    pods = (
        thing("Pod", f"web-{n}", spec=spec["template"]["spec"] | {"nodeName": name}, status=ready)
        for n, name in enumerate(nodes)
    )
    owned = (
        with_metadata(each, labels={"app": "web", "pod-template-hash": "abc"}, ownerReferences=owners) for each in pods
    )
    return [*objects, *owned]


def refuted_placement() -> list[str]:
    """Return the nodes of the pods of `web` at the start of the last search's counterexample; none without one."""
    properties = json.loads(Path("out.json").read_text())["properties"]
    start = next((each["trace"]["states"][0] for each in properties if each["verdict"] == "REFUTED"), {})
    return [name for field, name in start.items() if re.fullmatch(r"pods\[web-.*\]\.node", field)]


def drained(objects: Objects) -> Answer:
    """Return the answer of `drill --drain`, with one pod on each of the first nodes."""
    nodes = [f"n{n + 1}" for n in range(objects[0]["spec"]["replicas"])]
    data = run("drill --drain=n1", with_pods(objects, nodes), {}).data
    return Answer.STUCK if data["exit_code"] == 1 else Answer.NONE


def overlapped(objects: Objects) -> Answer:
    """Return the answer of `explore --overlaps`. What survives every pair of events survives each one."""
    options = "--try-fixes=off --examples=1 --seed=1 --database=none --bound seconds=600"
    ran = run(f"explore --overlaps {options}", objects, {})
    if not re.search(r"(?i)survived:? (Service/)?web", ran.screen):
        return Answer.NONE
    return Answer.LIMITED if ran.data["overlaps"].get("limits") else Answer.YES


def agreeing_answers(objects: Objects, event: str) -> dict[str, Answer]:
    """Return the answer of each command, and fail if they contradict each other."""
    checked = searched("check", objects, event)
    placement = refuted_placement()
    answers = {
        "check": checked,
        "explore": searched("explore --examples=5 --seed=1 --database=none", objects, event),
        "drill": drilled(objects, event),
        "drain": drained(objects) if event == DRAIN else Answer.NONE,
    }
    if answers["drill"] is Answer.YES and len({*placement}) < len(placement):
        # The drill follows the scheduler's scores, which keep replicas apart, unless a dump shows them together.
        assert not fails_in_usual_placements(objects, event)
        objects = with_pods(objects, placement)
        answers["drill"] = drilled(objects, event)
    if answers["drill"] is Answer.STUCK:
        answers["recovery"] = recovered(objects, event)
    if Answer.NO in answers.values():
        answers["overlaps"] = overlapped(objects)
    if {Answer.NO, Answer.STUCK}.intersection(answers.values()):
        assert Answer.YES not in answers.values(), f"{event}: {answers}\n{as_text(*objects)}"
    return answers


KINDS_OF_EVERY_RUN = [
    FactKind.QUORUM,
    FactKind.AUTOSCALER,
    FactKind.UNDECLARED_PORT,
    FactKind.HOOK,
    FactKind.NEED_OF_PODS,
    FactKind.UNASKED_ADMISSION,
]
"""They have each event and each answer."""


def test_every_kind_of_fact_has_an_example() -> None:
    """A new kind needs its example at once, although only a full run tries all examples."""
    assert EXAMPLES.keys() == set(FactKind)


@pytest.mark.parametrize("kind", all_if_full(FactKind, always=KINDS_OF_EVERY_RUN), ids=lambda kind: kind.name)
def test_every_kind_of_fact_reaches_every_command(kind: FactKind) -> None:
    """Each kind has an example, on which the commands agree, and which limits or decides the check."""
    event, objects, expected = EXAMPLES[kind]
    manifests = load_document_texts([("web.yaml", as_text(*objects))], custom=ROLLOUTS)

    assert kind in {each.kind for each in facts_in(manifests, find_dependencies(manifests, Request()))}
    assert agreeing_answers(objects, event)["check"] is expected


def test_unknown_pods_put_a_caveat_on_a_drain_under_a_budget() -> None:
    """They are no fact about a workload, but their reach concerns the check as one would."""
    unknown = thing("Queue", "jobs", "example.com/v1", spec={"replicas": 2, "image": "queue:1"})

    assert agreeing_answers([web(), service(), budget(), unknown], DRAIN)["check"] is Answer.LIMITED


@pytest.mark.parametrize("event", EVENTS)
def test_without_facts_the_yes_is_plain(event: str) -> None:
    """The workload of the examples passes by itself, so it is the facts that make the difference."""
    answers = agreeing_answers([web(), service(), budget()], event)

    assert (answers["check"], answers["drill"]) == (Answer.YES, Answer.YES)


def test_overlaps_can_say_yes() -> None:
    """Three pods that keep apart survive, so this file still understands that report."""
    assert overlapped([workload(replicas=3, pod=apart(), strategy=IN_PLACE), service(), budget()]) is Answer.YES


@pytest.mark.parametrize(("port", "expected"), [("8080", Answer.LIMITED), ("80", Answer.YES)])
def test_overlaps_name_another_port(port: str, expected: Answer) -> None:
    """A check refutes a Service that leads past the variable PORT."""
    three = workload("web", env(PORT=port), replicas=3, pod=apart(), strategy=IN_PLACE)

    assert overlapped([three, service(), budget()]) is expected


@pytest.mark.parametrize(("priority", "expected"), [(1, Answer.LIMITED), (0, Answer.YES)])
def test_overlaps_name_a_neighbour_that_may_preempt(priority: int, expected: Answer) -> None:
    """It never moves in their simulation."""
    three = workload("web", requests(cpu=2), replicas=3, pod=apart(), strategy=IN_PLACE)
    neighbour = workload("cart", requests(cpu=2), pod={"priorityClassName": "own"})
    own = thing("PriorityClass", "own", "scheduling.k8s.io/v1", value=priority)

    assert overlapped([three, service(), budget(), neighbour, own]) is expected


@pytest.mark.parametrize(
    "command", ["check", *only_if_full("explore --event=upgrade", "explore --overlaps"), "drill --event=upgrade"]
)
def test_every_screen_names_what_is_not_simulated(command: str) -> None:
    """These are the pods of an unknown operator, and the limits on attached volumes."""
    drivers = [{"name": "ebs.csi.aws.com", "nodeID": "a", "allocatable": {"count": 1}}]
    limits = (thing("CSINode", f"n{n}", "storage.k8s.io/v1", spec={"drivers": drivers}) for n in (1, 2, 3))
    database = web(kind="StatefulSet", volumeClaimTemplates=[disk()])
    objects = [database, service(), default_class(), *limits, thing("Keycloak", "login", "k8s.keycloak.org/v2alpha1")]
    if command.startswith("explore"):
        command += " --examples=1 --seed=1 --database=none --try-fixes=off"

    screen = run(command, objects, {}).screen

    assert ("Keycloak" in screen, "attached volumes" in screen) == (True, True), screen


@pytest.mark.parametrize(("resource", "is_named"), [("pods/eviction", True), ("configmaps", False)])
def test_a_policy_on_evictions_limits_a_drain(resource: str, is_named: bool) -> None:
    """One on other requests does not."""
    version, rules = "admissionregistration.k8s.io/v1", webhook(resources=resource)["webhooks"][0]["rules"]
    spec = {"matchConstraints": {"resourceRules": rules}, "validations": [{"expression": "false"}]}
    bound = {"policyName": "freeze", "validationActions": ["Deny"]}
    policy = thing("ValidatingAdmissionPolicy", "freeze", version, spec=spec)
    binding = thing("ValidatingAdmissionPolicyBinding", "freeze", version, spec=bound)

    for command in ("check", "drill"):
        screen = run(f"{command} --event=upgrade", [web(), service(), budget(), policy, binding], {}).screen
        assert ("freeze is assumed to allow evictions" in screen) == is_named, screen


@pytest.mark.parametrize(("key", "expected"), [("count/pods", Answer.STUCK), ("pods", Answer.YES)])
def test_a_finished_pod_fills_only_the_count_of_objects(key: str, expected: Answer) -> None:
    """A check counts as `--drain` does, so a rollout finds no room beside the pod of a Job."""
    on_one_node = {"nodeSelector": {"kubernetes.io/hostname": "n1"}}

    assert recovered([workload(pod=on_one_node), job(pod=on_one_node), quota({key: 2})], ROLLOUT) is expected


def test_a_drain_invents_no_pod_of_a_job() -> None:
    """A finished pod breaks the budget only while it exists."""
    objects = [web(), service(), budget(), cron_job(job("report", app="web"), "0 3 * * *")]
    owner = {"apiVersion": "batch/v1", "kind": "Job", "name": "report-1", "uid": "2", "controller": True}
    finished = bare_pod("report-1-a", app="web", nodeName="n3") | {"status": {"phase": "Succeeded"}}

    assert drained(objects) is Answer.NONE
    assert drained([*objects, with_metadata(finished, ownerReferences=[owner])]) is Answer.STUCK


def test_a_check_keeps_a_ban_beside_an_unknown_name() -> None:
    """The other name is that of an operator's workload."""
    screen = run(
        "check --fault=crash-container=1 --try-fixes=off",
        [workload(), service(), postgres(2)],
        {"drill": {"once": ["db", "web"]}},
    ).screen

    assert "may run only once" in screen, screen


def test_refused_pods_survive_nothing() -> None:
    """The same pods never exist if they contradict their PriorityClass."""
    refused = workload(replicas=3, pod=apart() | {"priorityClassName": "high", "priority": 1}, strategy=IN_PLACE)
    high = thing("PriorityClass", "high", "scheduling.k8s.io/v1", value=2)

    assert agreeing_answers([refused, service(), budget(), high], CRASH)["drill"] is Answer.NO


@pytest.mark.parametrize(
    ("objects", "expected"),
    [
        ([workload(kind="StatefulSet", replicas=3, marks=said(quorum="2")), service()], Answer.LIMITED),
        ([workload(kind="StatefulSet", replicas=3, marks=said(quorum="3")), service()], Answer.NONE),
        ([web({"image": "etcd:3"}, kind="StatefulSet"), service()], Answer.LIMITED),
        ([web(kind="StatefulSet"), service(), service("cart", {"app": "web"}, said(leader="true"))], Answer.YES),
        ([workload(), service(), scaled_object(minReplicaCount=2)], Answer.YES),
    ],
    ids=["a spare member", "no spare member", "a guess", "another Service", "enough pods"],
)
def test_only_a_declared_fact_that_matters_voids_a_proof(objects: Objects, expected: Answer) -> None:
    """A proof for one crash stands if the fact is guessed, leaves a pod to spare, or is about another object."""
    assert searched("check", objects, CRASH) is expected


@pytest.mark.parametrize(
    ("objects", "event"),
    [
        pytest.param(
            [workload(replicas=1, pod=mounts("data")), service(), disk(), default_class()], ROLLOUT, id="a disk"
        ),
        *only_if_full(
            pytest.param(
                [web(), service(), scaled_object(minReplicaCount=1), budget(minAvailable=1)], DRAIN, id="a ScaledObject"
            )
        ),
        pytest.param(
            [web(requests(cpu="100m")), service(), autoscaler(1, 2), budget(minAvailable=1)], DRAIN, id="an HPA"
        ),
    ],
)
def test_no_command_says_yes_to_an_event_that_never_ends(objects: Objects, event: str) -> None:
    """Storage and scalers also decide whether a rollout or a drain ends."""
    assert agreeing_answers(objects, event)["drill"] is Answer.STUCK


@pytest.mark.parametrize("event", [*only_if_full(DRAIN), LOSS])
def test_the_drill_confirms_an_outage_in_an_unusual_placement(event):
    """Two replicas that may share a node go down in the check, and in a drill from that placement."""
    answers = agreeing_answers([workload(replicas=2), service()], event)

    assert (answers["check"], answers["drill"]) == (Answer.NO, Answer.NO)


def random_objects(draw: random.Random) -> Objects:
    """Return a workload with some of the fields and neighbours that decide whether it outlasts an event."""
    fields = draw.choice(
        [{}, {}, {"strategy": RECREATE}, {"kind": "StatefulSet"}, {"kind": "StatefulSet", "marks": said(quorum="2")}]
    )
    container = draw.choice([{}, {}, NO_PROBE, requests(cpu=3), ports(80, hostPort=80)])
    pod = draw.choice(
        [{}, apart(), apart(), spread(), mounts("data"), {"nodeSelector": {"kubernetes.io/hostname": "n1"}}]
    )
    others = draw.choice([[], [budget()], [budget(minAvailable=2)], [quota({"pods": 2})], [scaled_object()]])
    marks = draw.choice([{}, {}, {}, said(leader="true")])
    first = workload("web", container, pod=pod, replicas=draw.choice([1, 2, 2, 2]), **fields)
    return [first, service(marks=marks), disk(), default_class(), *others]


@pytest.mark.parametrize("seed", seeds(12))
def test_commands_agree_on_random_manifests(seed: int) -> None:
    """No command says yes beside another's no, and some command has an answer."""
    answers = agreeing_answers(random_objects(random.Random(seed)), EVENTS[seed % len(EVENTS)])

    assert set(answers.values()) != {Answer.NONE}
