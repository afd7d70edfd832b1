"""One law: an input that fails still fails after changes that cannot mend it.

Each change edits a copy of a flaw in place, and returns whether it applies to that flaw.
"""

import json
from collections.abc import Callable, Iterable
from functools import partial
from itertools import product
from random import Random

import pytest
from attrs import Factory, define
from support.harness.commands import Ran, run_on
from support.harness.effort import all_if_full, seeds
from support.kubernetes.builder import Object, cron_job, service, thing, with_metadata, workload
from support.kubernetes.flaws import FLAWS, OF_SERVICES, OF_TEMPLATES, worker

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]


@define
class Case:
    """A flaw, and what changes have made of its input."""

    flaw: str
    objects: list[Object]
    nodes: list[Object]
    options: list[str] = Factory(list)

    def of_kind(self, kind: str) -> list[Object]:
        """Return the objects of a kind in the namespace of the flaw."""
        return [each for each in self.objects if each["kind"] == kind and "namespace" not in each["metadata"]]

    def proved(self) -> Ran:
        """Run `prove` under the event of the flaw."""
        return run_on(["prove", f"--event={FLAWS[self.flaw].event}", *self.options], *self.objects, nodes=self.nodes)


def with_uids(case: Case) -> bool:
    """Make each object look like an export."""
    for number, each in enumerate(case.objects):
        each["metadata"]["uid"] = f"00000000-0000-4000-8000-{number:012}"
    return True


def with_others(objects: list[Object], case: Case) -> bool:
    """Add objects in another namespace."""
    case.objects += [with_metadata(each, namespace="other") for each in objects]
    return True


def with_larger_maximum(more: int, case: Case) -> bool:
    """Let the autoscaler go further."""
    autoscalers = case.of_kind("HorizontalPodAutoscaler")
    for each in autoscalers:
        each["spec"]["maxReplicas"] += more
    return bool(autoscalers)


def with_idle_node(node: Object, case: Case) -> bool:
    """Add a node that takes no pod to the given ones."""
    if case.nodes:
        case.nodes.append(node)
    return bool(case.nodes)


def without_small_node(case: Case) -> bool:
    """Remove a node on which no pod fits."""
    small = [each for each in case.nodes if each["metadata"]["name"] == "small"]
    case.nodes = [each for each in case.nodes if each not in small]
    return bool(small)


def in_reverse(case: Case) -> bool:
    """Reverse the order of the objects."""
    case.objects.reverse()
    case.nodes.reverse()
    return True


def renamed(case: Case) -> bool:
    """Rename the workloads wherever a value or a word of a command names them."""
    text = json.dumps(case.objects)
    for (old, new), around in product((("web", "admin-cache"), ("api", "zeta")), '" '):
        text = text.replace(around + old + around, around + new + around)
    case.objects = json.loads(text)
    return True


def with_renamed_service(case: Case) -> bool:
    """Rename a flawed Service to which nothing refers."""
    services = case.of_kind("Service") if case.flaw in OF_SERVICES and not case.of_kind("Ingress") else []
    for each in services:
        each["metadata"]["name"] += "-svc"
    return bool(services)


def with_idle_fault(case: Case) -> bool:
    """Name a fault that never strikes."""
    case.options.append("--fault=partition-node=0")
    return True


def _flawed_deployment(case: Case) -> Object | None:
    return next((each for each in case.of_kind("Deployment") if '"web:1"' in json.dumps(each)), None)


def as_rollout(case: Case) -> bool:
    """Turn the flawed Deployment into an Argo Rollout with the same strategy."""
    if (web := _flawed_deployment(case)) is None:
        return False
    kind = {"apiVersion": "argoproj.io/v1alpha1", "kind": "Rollout"}
    web |= kind
    web["spec"]["strategy"] = {"canary": web["spec"].get("strategy", {}).get("rollingUpdate", {})}
    for each in case.of_kind("HorizontalPodAutoscaler"):
        each["spec"]["scaleTargetRef"] |= kind
    return True


def as_kind(kind: str, case: Case) -> bool:
    """Move a flawed template into another kind of object. A DaemonSet that selects no node rightly has no pods."""
    web = _flawed_deployment(case)
    if web is None or case.flaw not in OF_TEMPLATES or (kind, case.flaw) == ("DaemonSet", "no-such-pool"):
        return False
    web["kind"], template = kind, web["spec"]["template"]
    if kind == "DaemonSet":
        del web["spec"]["replicas"]
    elif kind == "Pod":
        web |= {"apiVersion": "v1", "spec": template["spec"]}
    elif kind in ("Job", "CronJob"):
        template["spec"]["restartPolicy"] = "OnFailure"
        web |= {"apiVersion": "batch/v1", "spec": {"template": template}}
        if kind == "CronJob":
            web["spec"] = cron_job(web, "0 * * * *")["spec"]
    if kind in ("Pod", "Job", "CronJob"):  # something has to be left that must recover
        case.objects.append(workload("sound"))
    return True


TAINTS = [{"key": "gpu", "effect": "NoSchedule"}]
FARM = thing("Farm", "farm", "example.com/v1", spec={"replicas": 1, "image": "farm:1"})
KINDS = ("StatefulSet", "DaemonSet", "ReplicaSet", "Job", "CronJob", "Pod")
CHANGES: dict[str, Callable[[Case], bool]] = {
    "uid": with_uids,
    "workload-elsewhere": partial(with_others, [workload("shop"), service("shop")]),
    "custom-object-elsewhere": partial(with_others, [FARM]),
    "max+1": partial(with_larger_maximum, 1),
    "max+50": partial(with_larger_maximum, 50),
    "tainted-node": partial(with_idle_node, worker("idle-1", taints=TAINTS)),
    "cordoned-node": partial(with_idle_node, worker("idle-2", unschedulable=True)),
    "tainted-pool": partial(with_idle_node, worker("idle-3", {"karpenter.sh/nodepool": "gpu"}, taints=TAINTS)),
    "without-small-node": without_small_node,
    "reversed": in_reverse,
    "renamed": renamed,
    "renamed-service": with_renamed_service,
    "idle-fault": with_idle_fault,
    "as-Rollout": as_rollout,
    **{f"as-{kind}": partial(as_kind, kind) for kind in KINDS},
}

_NEVER_RUNS = "A maximum that the nodes cannot hold is common, such as the 100 of `helm create`, so it is a caveat."
_BARE_POD = "A pod without a controller need not recover, and may be meant to wait for a node."
EXCEPTIONS = {
    ("apart-at-max", "max+1"): _NEVER_RUNS,
    ("apart-at-max", "max+50"): _NEVER_RUNS,
    ("wrong-selector", "renamed-service"): "Without the name of a workload, a Service may be for an operator's pods.",
    ("unknown-field", "uid"): "The cluster that has stored the object may be newer than the schema.",
    ("unknown-field", "as-Rollout"): "The schema of a custom kind is not read, and may prune or keep the field.",
    ("too-large", "as-Pod"): _BARE_POD,
    ("no-such-pool", "as-Pod"): _BARE_POD,
}
"""The flaws that pass after a change, each with the reason why that is right."""

ONCE_BROKEN = [
    ("quota-at-max", "max+1"),
    ("quota-at-max", "max+50"),
    ("apart-at-max", "tainted-pool"),
    ("small-pool", "without-small-node"),
    ("quoted-number", "uid"),
    ("quoted-number", "as-Rollout"),
    *product(("closed-port", "missing-key", "tiny-limit"), ("as-Job", "as-CronJob", "as-Pod")),
]


def changed(flaw: str, changes: Iterable[str] = ()) -> Case | None:
    """Return a copy of a flaw after some changes; None if one of them does not apply."""
    _, objects, nodes = json.loads(json.dumps(FLAWS[flaw]))
    case = Case(flaw, objects, nodes)
    return case if all(CHANGES[each](case) for each in changes) else None


PAIRS = [(flaw, name) for flaw, name in product(FLAWS, CHANGES) if changed(flaw, [name])]
LAWFUL = [each for each in PAIRS if each not in EXCEPTIONS]


def exit_code(flaw: str, *changes: str) -> int:
    """Return that of `prove` after some changes."""
    case = changed(flaw, changes)
    assert case is not None
    return case.proved().code


@pytest.mark.parametrize("flaw", FLAWS)
def test_each_flaw_is_refuted(flaw: str) -> None:
    """Otherwise the law would say nothing about it."""
    assert exit_code(flaw) == 1


@pytest.mark.parametrize(("flaw", "change"), all_if_full(LAWFUL, always=ONCE_BROKEN))
def test_a_flaw_fails_after_one_change(flaw: str, change: str) -> None:
    """It may lose its answer, but a usage error would mean that the change has broken the input."""
    assert exit_code(flaw, change) in (1, 3)


@pytest.mark.parametrize("seed", seeds(160))
def test_a_flaw_fails_after_several_changes(seed: int) -> None:
    """Two exemptions may each be harmless alone."""
    random = Random(seed)
    flaw, changes = random.choice([*FLAWS]), list[str]()
    names = [name for own, name in LAWFUL if own == flaw]
    for name in random.sample(names, 3):
        if changed(flaw, [*changes, name]):
            changes.append(name)

    assert exit_code(flaw, *changes) in (1, 3), (flaw, changes)


@pytest.mark.parametrize(("flaw", "change"), EXCEPTIONS)
def test_each_exception_is_still_needed(flaw: str, change: str) -> None:
    """Remove one that no longer breaks the law, so that the law guards it."""
    assert exit_code(flaw, change) == 0
