"""kubectl for StatefulSets and DaemonSets: apply, scale, rollout, delete.

Source: staging/src/k8s.io/kubectl/pkg
"""

from collections.abc import Sequence

from clusterproof import require
from clusterproof.models.kubernetes.components import apiserver, controller_revisions
from clusterproof.models.kubernetes.components.kubectl import Replicas, may, next_template
from clusterproof.models.kubernetes.components.kubectl import user as user  # noqa: PLC0414  (whose further actions these are)
from clusterproof.models.kubernetes.decisions.controller_revisions import rollback_revision
from clusterproof.models.kubernetes.state import Cluster, DaemonSet, StatefulSet
from clusterproof.models.kubernetes.state.names import ControllerRevisionId, DaemonSetId, StatefulSetId

# ---------------------------------------------------------------- scale


@user.action(
    writes=("stateful_sets.replicas", "stateful_sets.observed", "stateful_sets.resource_version", *apiserver.COMMIT)
)
def scale_stateful_set(c: Cluster, s: StatefulSetId, replicas: Replicas) -> None:
    """`kubectl scale statefulset`. Reading and writing are one step, because a conflict would only be repeated."""
    stateful_set = require(c.stateful_sets.get(s))
    require(replicas in c.scope.user.stateful_set_scales.get(s, ()) and replicas != stateful_set.replicas)
    stateful_set.replicas, stateful_set.observed = replicas, False
    apiserver.update(c, stateful_set)


# ---------------------------------------------------------------- rollout


def _set_template(c: Cluster, changed: StatefulSet | DaemonSet, template: ControllerRevisionId) -> None:
    changed.template, changed.observed = template, False
    apiserver.update(c, changed)


def _earlier_template(
    c: Cluster, known: Sequence[ControllerRevisionId], now: ControllerRevisionId
) -> ControllerRevisionId:
    """The template of the newest other revision; not enabled if there is none."""
    found = require(rollback_revision(controller_revisions.existing(c, known), now))
    return ControllerRevisionId(found.name)


@user.action(
    writes=("stateful_sets.template", "stateful_sets.observed", "stateful_sets.resource_version", *apiserver.COMMIT)
)
def rollout_stateful_set(c: Cluster, s: StatefulSetId) -> None:
    """`kubectl rollout restart statefulset` (or `set image`): the pod template becomes the next one in scope."""
    require(c.scope.user.stateful_set_rollouts.get(s, 0) > 0)
    stateful_set = require(c.stateful_sets.get(s))
    _set_template(c, stateful_set, next_template(c.scope.stateful_sets[s].revisions, stateful_set.template))


@user.action(writes=("daemon_sets.template", "daemon_sets.observed", "daemon_sets.resource_version", *apiserver.COMMIT))
def rollout_daemon_set(c: Cluster, d: DaemonSetId) -> None:
    """`kubectl rollout restart daemonset` (or `set image`): the pod template becomes the next one in scope."""
    require(c.scope.user.daemon_set_rollouts.get(d, 0) > 0)
    daemon_set = require(c.daemon_sets.get(d))
    _set_template(c, daemon_set, next_template(c.scope.daemon_sets[d].revisions, daemon_set.template))


@user.action(
    writes=("stateful_sets.template", "stateful_sets.observed", "stateful_sets.resource_version", *apiserver.COMMIT)
)
def rollout_undo_stateful_set(c: Cluster, s: StatefulSetId) -> None:
    """`kubectl rollout undo statefulset`: back to the template of the newest other revision."""
    require(may(c, "rollout_undo_stateful_set", s))
    stateful_set = require(c.stateful_sets.get(s))
    _set_template(c, stateful_set, _earlier_template(c, c.scope.stateful_sets[s].revisions, stateful_set.template))


@user.action(writes=("daemon_sets.template", "daemon_sets.observed", "daemon_sets.resource_version", *apiserver.COMMIT))
def rollout_undo_daemon_set(c: Cluster, d: DaemonSetId) -> None:
    """`kubectl rollout undo daemonset`: back to the template of the newest other revision."""
    require(may(c, "rollout_undo_daemon_set", d))
    daemon_set = require(c.daemon_sets.get(d))
    _set_template(c, daemon_set, _earlier_template(c, c.scope.daemon_sets[d].revisions, daemon_set.template))


# ---------------------------------------------------------------- delete


@user.action(writes=("stateful_sets", *apiserver.COMMIT))
def delete_stateful_set(c: Cluster, s: StatefulSetId) -> None:
    """`kubectl delete statefulset`, in the background: its pods are deleted in no particular order."""
    require(may(c, "delete_stateful_set", s) and s in c.stateful_sets)
    apiserver.remove(c, "StatefulSet", s)


@user.action(writes=("daemon_sets", *apiserver.COMMIT))
def delete_daemon_set(c: Cluster, d: DaemonSetId) -> None:
    """`kubectl delete daemonset`, in the background."""
    require(may(c, "delete_daemon_set", d) and d in c.daemon_sets)
    apiserver.remove(c, "DaemonSet", d)
