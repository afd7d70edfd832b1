"""`kubectl rollout status --watch=false`: the progress of a rollout, and `undo --dry-run=server`.

Source: staging/src/k8s.io/kubectl/pkg/polymorphichelpers/rollout_status.go, pkg/cmd/rollout/rollout_status.go
"""

from collections.abc import Callable, Mapping, Sequence

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.refs import qualified
from clusterproof.models.kubernetes.components.kubectl import rollback
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.client.client import Client, KubectlOutput
from clusterproof.models.kubernetes.kubectl.client.request import KubectlError
from clusterproof.models.kubernetes.kubectl.printers.table import ApiObject
from clusterproof.models.kubernetes.state.names import DeploymentId

ROLLING_UPDATE = "RollingUpdate"
ONLY_ROLLING_UPDATES = f"rollout status is only available for {ROLLING_UPDATE} strategy type"


@frozen(kw_only=True)
class RolloutStatus:
    """The message, whether the rollout is finished, and the error if this cannot be known."""

    message: str = ""
    done: bool = False
    error: str = ""


Viewer = Callable[[ApiObject], RolloutStatus]


def rollout_status(instant: Instant, words: Sequence[str], *, namespace: str, verbosity: int = 0) -> KubectlOutput:
    """The answer of kubectl in a state. words: `deployment/web`, or `deployment web`."""
    client = Client(instant=instant, namespace=namespace, verbosity=verbosity)
    return answer_for_each(client, words, VIEWERS, "status viewer has been implemented for {}")


def answer_for_each(
    client: Client, words: Sequence[str], viewers: Mapping[str, Viewer], no_viewer: str
) -> KubectlOutput:
    """The answer for each named object, up to the first error. no_viewer: the message for an unsupported kind."""
    if not words:
        return client.fail("error: required resource not specified")
    try:
        kinds = client.discover(words)
    except KubectlError as error:
        return client.fail(str(error), error.code)
    lines = []
    for kind in kinds:
        viewer = viewers.get(kind.resource.singular)
        for each in client.find(kind):
            if viewer is None:
                return client.fail(f"error: no {no_viewer.format(kind.resource.kind)}")
            status = viewer(each)
            if status.error:
                return client.fail(f"error: {status.error}")
            lines.append(status.message)
    if not lines:
        client.report_nothing_found(client.namespace)
    return client.answer("".join(lines))


def _status(workload: ApiObject) -> ApiObject:
    """The status; empty until a controller has written one."""
    return workload.get("status") or {}


def _is_observed(workload: ApiObject) -> bool:
    return (workload["metadata"].get("generation") or 0) <= (_status(workload).get("observedGeneration") or 0)


def deployment_status(deployment: ApiObject) -> RolloutStatus:
    """Source: DeploymentStatusViewer.Status"""
    name, status = deployment["metadata"]["name"], _status(deployment)
    if not _is_observed(deployment):
        return RolloutStatus(message="Waiting for deployment spec update to be observed...\n")
    progressing = [c.get("reason") for c in status.get("conditions") or () if c["type"] == "Progressing"]
    if "ProgressDeadlineExceeded" in progressing:
        return RolloutStatus(error=f'deployment "{name}" exceeded its progress deadline')
    counters = ("replicas", "updatedReplicas", "availableReplicas")
    replicas, updated, available = (status.get(field) or 0 for field in counters)
    desired = deployment["spec"].get("replicas")
    waiting = ""
    if desired is not None and updated < desired:
        waiting = f"{updated} out of {desired} new replicas have been updated"
    elif replicas > updated:
        waiting = f"{replicas - updated} old replicas are pending termination"
    elif available < updated:
        waiting = f"{available} of {updated} updated replicas are available"
    if waiting:
        return RolloutStatus(message=f'Waiting for deployment "{name}" rollout to finish: {waiting}...\n')
    return RolloutStatus(message=f'deployment "{name}" successfully rolled out\n', done=True)


def daemon_set_status(daemon_set: ApiObject) -> RolloutStatus:
    """Source: DaemonSetStatusViewer.Status"""
    name, status = daemon_set["metadata"]["name"], _status(daemon_set)
    if daemon_set["spec"]["updateStrategy"]["type"] != ROLLING_UPDATE:
        return RolloutStatus(done=True, error=ONLY_ROLLING_UPDATES)
    if not _is_observed(daemon_set):
        return RolloutStatus(message="Waiting for daemon set spec update to be observed...\n")
    counters = ("desiredNumberScheduled", "updatedNumberScheduled", "numberAvailable")
    desired, updated, available = (status.get(field) or 0 for field in counters)
    waiting = ""
    if updated < desired:
        waiting = f"{updated} out of {desired} new pods have been updated"
    elif available < desired:
        waiting = f"{available} of {desired} updated pods are available"
    if waiting:
        return RolloutStatus(message=f'Waiting for daemon set "{name}" rollout to finish: {waiting}...\n')
    return RolloutStatus(message=f'daemon set "{name}" successfully rolled out\n', done=True)


def stateful_set_status(stateful_set: ApiObject) -> RolloutStatus:
    """Source: StatefulSetStatusViewer.Status"""
    spec, status = stateful_set["spec"], _status(stateful_set)
    strategy, desired = spec["updateStrategy"], spec.get("replicas")
    if strategy["type"] != ROLLING_UPDATE:
        return RolloutStatus(done=True, error=ONLY_ROLLING_UPDATES)
    if not status.get("observedGeneration") or not _is_observed(stateful_set):
        return RolloutStatus(message="Waiting for statefulset spec update to be observed...\n")
    ready, updated = (status.get(field) or 0 for field in ("readyReplicas", "updatedReplicas"))
    if desired is not None and ready < desired:
        return RolloutStatus(message=f"Waiting for {desired - ready} pods to be ready...\n")
    partition = (strategy.get("rollingUpdate") or {}).get("partition")
    if desired is not None and partition is not None:
        wanted_updates = desired - partition
        if updated < wanted_updates:
            counted = f"{updated} out of {wanted_updates} new pods have been updated"
            return RolloutStatus(message=f"Waiting for partitioned roll out to finish: {counted}...\n")
        return RolloutStatus(
            message=f"partitioned roll out complete: {updated} new pods have been updated...\n", done=True
        )
    at_revision = f"{updated} pods at revision {status.get('updateRevision') or ''}...\n"
    if (status.get("updateRevision") or "") != (status.get("currentRevision") or ""):
        return RolloutStatus(message=f"waiting for statefulset rolling update to complete {at_revision}")
    return RolloutStatus(message=f"statefulset rolling update complete {at_revision}", done=True)


VIEWERS: Mapping[str, Viewer] = {
    "deployment": deployment_status,
    "daemonset": daemon_set_status,
    "statefulset": stateful_set_status,
}
"""Resource -> the function that describes its rollout."""


# ---------------------------------------------------------------- undo
# Source: staging/src/k8s.io/kubectl/pkg/cmd/rollout/rollout_undo.go, pkg/polymorphichelpers/rollback.go
def rollout_undo(
    instant: Instant, words: Sequence[str], *, namespace: str, to_revision: int = 0, verbosity: int = 0
) -> KubectlOutput:
    """The answer of kubectl in a state. words: `deployment/web`; to_revision: 0 for the previous revision.

    StatefulSets and DaemonSets are not supported.
    """
    client = Client(instant=instant, namespace=namespace, verbosity=verbosity)

    def view(deployment: ApiObject) -> RolloutStatus:
        name = deployment["metadata"]["name"]
        d = DeploymentId(qualified(deployment["metadata"]["namespace"], name))
        found = rollback(instant.cluster, d, to_revision)
        if found.is_error:
            return RolloutStatus(error=found.says)
        return RolloutStatus(message=f"deployment.apps/{name} {found.says} (server dry run)\n", done=True)

    return answer_for_each(client, words, {"deployment": view}, 'rollbacker has been implemented for "{}"')
