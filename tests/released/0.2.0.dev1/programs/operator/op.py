"""Every name of docs/custom-controllers.md in 0.2.0.dev1."""

from pathlib import Path

import clusterproof.models.kubernetes.examples.application  # noqa: F401
from clusterproof.models.kubernetes.custom import (
    CustomController, Reconcile, controller_system, load_crd, load_pod_template
)
from clusterproof.properties.custom_controllers import CONTROLLER_PROPERTIES

HERE = Path(__file__).parent


def herd(*, remembers: bool = False, owns=("Pod",), **more):
    controller = CustomController(
        "herd-controller", load_crd(HERE / "crd.yaml"), owns=list(owns), memory={"created": 0},
        pod_template=load_pod_template(HERE / "pod.yaml"), pods=lambda spec: spec["size"],
    )

    @controller.reconcile
    def reconcile(r: Reconcile) -> None:
        """As many pods as the Herd asks for. Counting them in memory is a bug."""
        pods = [pod for pod in r.owned("Pod") if not pod.deleting]
        if (r.memory["created"] if remembers else len(pods)) < r.spec["size"]:
            r.memory["created"] = 1 if remembers else 0
            r.create_pod()
        elif len(pods) > r.spec["size"]:
            r.delete(pods[-1])
        else:
            r.update_status(ready=sum(pod.ready for pod in pods))

    @controller.converged
    def converged(r: Reconcile) -> bool:
        """The status counts the pods that are ready."""
        return r.status["ready"] == sum(pod.ready for pod in r.owned("Pod") if not pod.deleting)

    return controller_system(
        controller, manifests=[HERE / "herd.yaml"], properties=CONTROLLER_PROPERTIES, most_creates=1, **more
    )


right = herd(faults={"crash-controller": 1, "crash-node": 0})
forgetful = herd(remembers=True)
deaf = herd(owns=(), faults={})
deleted = herd(faults={}, actions={"delete-custom-object": 1})

sites = CustomController(
    "site-controller", load_crd(HERE / "site-crd.yaml"), watches=["ConfigMap"],
    repositories={"https://example.com/site.git": HERE / "repo"},
)


@sites.reconcile
def sync(r: Reconcile) -> None:
    """Apply the next document that differs."""
    differing = [document for document in r.documents() if not r.is_applied(document)]
    if differing:
        r.requeue_after(30)
        r.apply(differing[0])
    else:
        r.update_status(synced=True)


@sites.converged
def synced(r: Reconcile) -> bool:
    """The status says so."""
    return r.status["synced"]


folder = controller_system(sites, manifests=[HERE / "site.yaml"], properties=CONTROLLER_PROPERTIES)
