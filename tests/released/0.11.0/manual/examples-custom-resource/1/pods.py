"""A controller that keeps as many pods as its custom resource asks for."""

from clusterproof.models.kubernetes.custom import (
    CustomController,
    Reconcile,
    controller_system,
    load_crd,
    load_pod_template,
)
from clusterproof.models.kubernetes.topology import default_topology
from clusterproof.properties.custom_controllers import CONTROLLER_PROPERTIES

controller = CustomController(
    "db-controller",
    load_crd("crd.yaml"),
    owns=["Pod"],
    pod_template=load_pod_template("pod.yaml"),
    pods=lambda spec: spec["size"],
)


@controller.reconcile
def reconcile(r: Reconcile) -> None:
    pods = [pod for pod in r.owned("Pod") if not pod.deleting]
    if len(pods) < r.spec["size"]:
        r.create_pod()
    elif len(pods) > r.spec["size"]:
        r.delete(pods[-1])
    else:
        r.update_status(ready=sum(pod.ready for pod in pods))


@controller.converged
def converged(r: Reconcile) -> bool:
    return r.status["ready"] == sum(pod.ready for pod in r.owned("Pod") if not pod.deleting)


system = controller_system(
    controller,
    manifests=["db.yaml"],
    properties=CONTROLLER_PROPERTIES,
    faults={"stop-control-plane": 1, "crash-node": 1},
    topology=default_topology(),
)
