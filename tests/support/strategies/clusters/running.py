"""The dump of a drawn cluster. The status of each workload, budget and claim follows from the pods."""

from collections.abc import Iterator, Sequence

from attrs import frozen
from support.kubernetes import builder, dumps
from support.kubernetes.builder import ZONE, Object, with_metadata
from support.strategies.clusters.parts import (
    App,
    DrawnCluster,
    Health,
    Node,
    Owner,
    in_namespace,
)


@frozen
class Running:
    """A placed cluster with its pods, which a state may change."""

    cluster: DrawnCluster
    pods: dict[App, list[Object]]

    @classmethod
    def of(cls, cluster: DrawnCluster) -> Running:
        """Return the cluster in which each pod with a node is ready."""
        return cls(cluster, {app: [each for each in app.dumped() if each["kind"] == "Pod"] for app in cluster.apps})

    def dump(self) -> list[Object]:
        """Return all objects."""
        objects = [*map(_node, self.cluster.nodes), *self.cluster.classes()]
        for app, pods in self.pods.items():
            if app.owner is not Owner.OPERATOR:
                objects.append(with_metadata(app.workload(), uid=app.name) | {"status": _workload_status(app, pods)})
            for each in app.companions():
                if each["kind"] == "PersistentVolumeClaim":
                    objects += self._bound(each, app.homes[0])
                elif each["kind"] == "PodDisruptionBudget":
                    objects.append(each | {"status": _budget_status(app, pods)})
                else:
                    objects.append(each)
            has_disks = "volumeClaimTemplates" in app.workload()["spec"]
            objects += self._with_disks(app) if has_disks else pods
        return objects

    def _with_disks(self, app: App) -> Iterator[Object]:
        for pod, home in zip(self.pods[app], app.homes, strict=True):
            name = f"data-{pod['metadata']['name']}"
            claim = dumps.changed(builder.disk(name), "spec", storageClassName="main")
            yield dumps.changed(pod, "spec", **builder.mounts(name))
            yield from self._bound(in_namespace(claim, app.namespace), home)

    def _bound(self, claim: Object, home: str) -> list[Object]:
        """A claim, and its volume in the zone of a node."""
        name, bound = claim["metadata"]["name"], {"status": {"phase": "Bound"}}
        zones = [f"zone-{each.zone}" for each in self.cluster.nodes if each.name == home]
        term = {"matchExpressions": [{"key": ZONE, "operator": "In", "values": zones}]}
        spec = {
            **{key: claim["spec"][key] for key in ("accessModes", "storageClassName")},
            "capacity": claim["spec"]["resources"]["requests"],
            "csi": {"driver": "ebs.csi.aws.com", "volumeHandle": name},
            "claimRef": {"name": name, "namespace": claim["metadata"]["namespace"]},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}},
        }
        volume = builder.thing("PersistentVolume", name, spec=spec)
        return [dumps.changed(claim, "spec", volumeName=name) | bound, volume | bound]


def _node(node: Node) -> Object:
    """The last heartbeat says when the dump was taken."""
    made = node.manifest()
    if node.health is Health.NOT_READY:
        made["spec"]["taints"].append({"key": "node.kubernetes.io/unreachable", "effect": "NoExecute"})
    else:
        made["status"]["conditions"][0]["lastHeartbeatTime"] = dumps.ago(0)
    return made


def _ready(pods: Sequence[Object]) -> int:
    return sum(
        (each["type"], each["status"]) == ("Ready", "True") for pod in pods for each in pod["status"]["conditions"]
    )


def _workload_status(app: App, pods: Sequence[Object]) -> Object:
    if app.kind == "DaemonSet":
        return {"desiredNumberScheduled": len(pods), "currentNumberScheduled": len(pods), "numberReady": _ready(pods)}
    status = {"readyReplicas": _ready(pods), "availableReplicas": _ready(pods)}
    if app.kind == "Deployment":
        return status | {"replicas": sum("deletionTimestamp" not in each["metadata"] for each in pods)}
    newest = max(each["metadata"]["labels"]["controller-revision-hash"] for each in pods)
    return status | {"replicas": len(pods), "currentRevision": "r1", "updateRevision": newest}


def _budget_status(app: App, pods: Sequence[Object]) -> Object:
    if "minAvailable" in app.budget:
        expected, desired = len(pods), app.budget["minAvailable"]
    else:
        expected, desired = len(app.homes), len(app.homes) - app.budget["maxUnavailable"]
    counts = {"currentHealthy": _ready(pods), "desiredHealthy": desired, "expectedPods": expected}
    return counts | {"disruptionsAllowed": max(0, _ready(pods) - desired)}
