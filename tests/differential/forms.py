"""Other forms of the facts in a dump that fails. Each yields the questions of which at least one must fail, too."""

from collections.abc import Iterator

from attrs import evolve, frozen
from support.harness.commands import Ran
from support.kubernetes.builder import Object, thing, with_metadata
from support.kubernetes.tight_clusters import Asked

from clusterproof.models.kubernetes.api.refs import Ref

_WORKLOADS = ("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Rollout", "Job", "CronJob")
_K3S_SERVER = {"node-role.kubernetes.io/control-plane": "true", "node.kubernetes.io/instance-type": "k3s"}
_CODES = ("pods-not-ready", "node-problem", "rollout-now", "eviction-refused", "unschedulable")
_NO_FAULTS = ("--fault=crash-container=0", "--fault=stop-control-plane=0")


@frozen
class Failing:
    """A dump, and the run that has failed on it."""

    asked: Asked
    ran: Ran

    @property
    def workloads(self) -> list[Ref]:
        """The rows that fail. After a finding, the others are UNDETERMINED only because the check has stopped."""
        failed = "REFUTED" if self.ran.code == 1 else "UNDETERMINED"
        return [Ref.named(name) for (name, _), word in self.ran.shown.items() if word == failed]

    def with_options(self, *options: str) -> Asked:
        """Return the same question with further options."""
        return evolve(self.asked, options=[*self.asked.options, *options])


def _ref(item: Object) -> Ref:
    return Ref(item["kind"], item["metadata"]["name"], item["metadata"].get("namespace") or "default")


def in_the_file_of_nodes(failing: Failing) -> Iterator[Asked]:
    """Give only the workloads with -f."""
    objects = failing.asked.objects
    if workloads := [each for each in objects if each["kind"] in _WORKLOADS]:
        yield evolve(failing.asked, objects=workloads, nodes=objects)


def with_an_unknown_owner(failing: Failing) -> Iterator[Asked]:
    """Let an operator make the pods of a failing Deployment."""
    ref = next((each for each in failing.workloads if each.kind == "Deployment"), None)
    if ref is None:
        return
    owner = {"apiVersion": "example.com/v1", "kind": "Widget", "name": ref.name, "uid": "1", "controller": True}

    def is_its_pod(item: Object) -> bool:
        owners = [each["name"].rpartition("-")[0] for each in item["metadata"].get("ownerReferences", ())]
        return item["kind"] == "Pod" and _ref(item).namespace == ref.namespace and ref.name in owners

    others = [each for each in failing.asked.objects if _ref(each) != ref]
    if any(map(is_its_pod, others)):
        objects = [with_metadata(each, ownerReferences=[owner]) if is_its_pod(each) else each for each in others]
        yield evolve(failing.asked, objects=objects)


def in_its_namespace(failing: Failing) -> Iterator[Asked]:
    """Select the namespace of a failing workload. Objects that name none would move there."""
    for ref in failing.workloads[:1]:
        objects = [with_metadata(each, namespace=_ref(each).namespace) for each in failing.asked.objects]
        yield evolve(failing.with_options(f"--namespace={ref.namespace}"), objects=objects)


def with_an_unrelated_object(failing: Failing) -> Iterator[Asked]:
    """Add an object of an unknown kind, which may reach any namespace."""
    yield evolve(failing.asked, objects=[*failing.asked.objects, thing("Gadget", "other", "example.com/v1", spec={})])


def with_a_fault(failing: Failing) -> Iterator[Asked]:
    """Let a container crash, too."""
    yield failing.with_options("--fault=crash-container=1")


def with_unrelated_codes_accepted(failing: Failing) -> Iterator[Asked]:
    """Accept the codes that the report does not name. What is broken now has several codes, and shows one."""
    is_broken = bool(failing.ran.data.get("broken_now"))
    unrelated = [each for each in _CODES if each not in failing.ran.json_text]
    if is_broken:
        unrelated = [each for each in unrelated if each not in ("pods-not-ready", "eviction-refused")]
    yield failing.with_options(*(f"--accept={each}" for each in unrelated))


def through_named_drains(failing: Failing) -> Iterator[Asked]:
    """Ask for the drain of each node, in a check without events."""
    if any(each["name"] == "drain-is-not-blocked" for each in failing.ran.data["findings"]):
        for node in (each for each in failing.asked.objects if each["kind"] == "Node"):
            options = f"--drain={_ref(node).name}", "--property=drain-is-not-blocked", *_NO_FAULTS
            yield evolve(failing.with_options(*options), event="")


def through_named_drains_with_dependencies(failing: Failing) -> Iterator[Asked]:
    """Ask for the same drains, and let the search follow dependencies."""
    return (evolve(each, options=[*each.options, "--set=dependencies=on"]) for each in through_named_drains(failing))


def on_k3s_servers(failing: Failing) -> Iterator[Asked]:
    """Label all nodes as servers that share an external database."""

    def labelled(item: Object) -> Object:
        return with_metadata(item, labels=item["metadata"].get("labels", {}) | _K3S_SERVER)

    yield evolve(failing.asked, objects=[labelled(e) if e["kind"] == "Node" else e for e in failing.asked.objects])


FORMS = (
    in_the_file_of_nodes,
    with_an_unknown_owner,
    in_its_namespace,
    with_an_unrelated_object,
    with_a_fault,
    with_unrelated_codes_accepted,
    through_named_drains,
    through_named_drains_with_dependencies,
    on_k3s_servers,
)
