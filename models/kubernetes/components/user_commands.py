"""The commands of the user: for each its name in check files, and the steps of the model.

Check files, `clusterproof list`, the scope of a check and its reports use USER_COMMANDS.
"""

from collections.abc import Callable, Mapping

from attrs import Factory

from clusterproof import Action
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.components import (
    autoscaler_controller,
    kubectl,
    kubectl_jobs,
    kubectl_nodes,
    kubectl_sets,
    lost_disks,
    namespace_controller,
    pod_gc,
)
from clusterproof.models.kubernetes.components.command_parameters import (
    CASCADE,
    CPU,
    ONLY_IF_DOWN,
    REPLICAS,
    TO_REVISION,
    Parameter,
)
from clusterproof.models.kubernetes.components.effects import Absence, Effects, Reach
from clusterproof.models.kubernetes.manifests.limits import MAX_ROLLOUTS

API_KINDS = ("Deployment", "StatefulSet", "DaemonSet", "Job", "Pod")
"""The API kinds that commands apply to. Their objects are written as KIND/NAME."""

MANIFESTS = "manifests"
NODE = "node"
WORKER = "worker"
CONTROL_PLANE_NODE = "control-plane node"
NAMESPACE = "namespace to delete"
SCALED = "workload with a HorizontalPodAutoscaler"
"""Other targets of commands."""


@frozen
class Step:
    """The action of the model for a command and a kind of object."""

    kind: str
    action: Action[...]
    parameter: Parameter | None = None
    limits: tuple[str, ...] = ("targets",)
    """The fields of `UserActions` that list the objects and values for which it is allowed."""
    then: tuple[Action[...], ...] = ()
    """The actions of components that can only happen after this command."""

    @property
    def name(self) -> str:
        """The model's action, as reports write it."""
        return self.action.name.replace("_", "-")


@frozen
class Command:
    """A command that the user may give."""

    name: str
    """Its name in check files."""
    example: str
    does: str
    """Its description: a sentence without a subject."""
    steps: tuple[Step, ...]
    """If a kind has several steps, the first is for a command without parameters."""
    any_object: bool = False
    """Whether the name of the object is optional."""
    refuses: Callable[[str, int], str] = lambda _name, _times: ""
    """Returns the error for an object's name and the command's budget; empty if the budget is allowed."""
    effects: Effects = Factory(Effects)
    """What it does as the start of an event."""

    @property
    def parameters(self) -> tuple[Parameter, ...]:
        """All parameters of its steps."""
        parameters = (step.parameter for step in self.steps)
        return tuple({each.name: each for each in parameters if each is not None}.values())


def _many_rollouts(name: str, times: int) -> str:
    """Each rollout needs another pod template."""
    if times <= MAX_ROLLOUTS:
        return ""
    return f"{name} is rolled out {times} times, and at most {MAX_ROLLOUTS} can be checked; write a smaller budget"


USER_COMMANDS: tuple[Command, ...] = (
    Command(
        "apply",
        "{apply: second.yaml}",
        "applies more manifests, or changed ones",
        (Step(MANIFESTS, kubectl.apply, limits=(), then=(kubectl.apply_document, kubectl.skip_document)),),
    ),
    Command("cordon", "{cordon: NODE}", "keeps new pods off a node", (Step(NODE, kubectl.cordon),), any_object=True),
    Command(
        "delete",
        "{delete: deployment/NAME, cascade: orphan}",
        "deletes a Deployment, StatefulSet, DaemonSet, Job or pod; only Deployments have cascade",
        (
            Step("Deployment", kubectl.delete_deployment, CASCADE, ("targets", "cascades")),
            Step("StatefulSet", kubectl_sets.delete_stateful_set),
            Step("DaemonSet", kubectl_sets.delete_daemon_set),
            Step("Job", kubectl_jobs.delete_job),
            Step("Pod", kubectl.delete_pod),
        ),
    ),
    Command(
        "delete_namespace",
        "{delete_namespace: NAME}",
        "deletes a namespace with everything in it",
        (Step(NAMESPACE, namespace_controller.delete_namespace),),
    ),
    Command(
        "delete_node",
        "{delete_node: NODE, only_if_down: true}",
        "deletes a Node; with only_if_down only while its machine is down",
        (
            Step(
                WORKER,
                kubectl_nodes.delete_node,
                ONLY_IF_DOWN,
                then=(pod_gc.quarantine, pod_gc.end_quarantine, pod_gc.delete_orphaned_pod),
            ),
        ),
    ),
    Command(
        "demand",
        "{demand: deployment/NAME, cpu: [500m, 2]}",
        "changes the CPU that an autoscaled workload uses",
        (Step(SCALED, autoscaler_controller.change_demand, CPU, ("demands",)),),
    ),
    Command(
        "drain",
        "{drain: NODE}",
        "evicts the pods of a node and keeps new ones off it",
        (
            Step(
                NODE,
                kubectl.drain,
                limits=("drains",),
                then=(kubectl.evict, kubectl.delete_evicted, kubectl.finish_drain, kubectl.abort_drain),
            ),
        ),
        effects=Effects(Reach.ONE_WORKER, Absence.DRAINED),
    ),
    Command(
        "exclude_from_balancers",
        "{exclude_from_balancers: NODE}",
        "labels a node so that load balancers leave it out",
        (Step(WORKER, kubectl_nodes.exclude_from_balancers),),
    ),
    Command(
        "replace_member",
        "{replace_member: NODE}",
        "replaces an etcd member that has lost its disk",
        (Step(CONTROL_PLANE_NODE, lost_disks.replace_member),),
        any_object=True,
    ),
    Command(
        "rollout",
        "{rollout: deployment/NAME}",
        "changes the pod template of a Deployment, StatefulSet or DaemonSet",
        (
            Step("Deployment", kubectl.rollout, limits=("rollouts",)),
            Step("StatefulSet", kubectl_sets.rollout_stateful_set, limits=("stateful_set_rollouts",)),
            Step("DaemonSet", kubectl_sets.rollout_daemon_set, limits=("daemon_set_rollouts",)),
        ),
        refuses=_many_rollouts,
        effects=Effects(Reach.ONE_WORKLOAD),
    ),
    Command(
        "rollout_undo",
        "{rollout_undo: deployment/NAME, to_revision: 1}",
        "returns a Deployment, StatefulSet or DaemonSet to an earlier revision; only Deployments have to_revision",
        (
            Step("Deployment", kubectl.rollout_undo),
            Step("Deployment", kubectl.rollout_undo_to_revision, TO_REVISION, ("undo_revisions",)),
            Step("StatefulSet", kubectl_sets.rollout_undo_stateful_set),
            Step("DaemonSet", kubectl_sets.rollout_undo_daemon_set),
        ),
    ),
    Command(
        "scale",
        "{scale: deployment/NAME, replicas: 2..4}",
        "scales a Deployment or StatefulSet",
        (
            Step("Deployment", kubectl.scale, REPLICAS, ("scales",), (kubectl.update_scale, kubectl.abort_scale)),
            Step("StatefulSet", kubectl_sets.scale_stateful_set, REPLICAS, ("stateful_set_scales",)),
        ),
    ),
    Command(
        "taint_out_of_service",
        "{taint_out_of_service: NODE, only_if_down: true}",
        "says that a node is lost, so that its pods are replaced",
        (Step(WORKER, kubectl_nodes.taint_out_of_service, ONLY_IF_DOWN, then=(pod_gc.delete_pod_out_of_service,)),),
    ),
    Command(
        "uncordon",
        "{uncordon: NODE}",
        "lets new pods onto a node again",
        (Step(NODE, kubectl.uncordon),),
        any_object=True,
    ),
    Command(
        "untaint_out_of_service",
        "{untaint_out_of_service: NODE}",
        "takes a node back into service",
        (Step(WORKER, kubectl_nodes.untaint_out_of_service),),
    ),
)

COMMANDS: Mapping[str, Command] = {command.name: command for command in USER_COMMANDS}
"""The commands by their name in check files."""

PARAMETERS: Mapping[str, tuple[Command, ...]] = {
    name: tuple(command for command in USER_COMMANDS if name in {each.name for each in command.parameters})
    for name in (each.name for command in USER_COMMANDS for each in command.parameters)
}
"""The commands that take a parameter, by its name in check files."""

STEPS: Mapping[str, Step] = {step.name: step for command in USER_COMMANDS for step in command.steps}
"""The steps by the name of the model's action."""
