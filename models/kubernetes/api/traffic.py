"""Proxies and load balancers, their delays, and the addresses that users call."""

from collections.abc import Mapping
from typing import Any, Literal

from attrs import Factory, evolve

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.metadata import Source

EXCLUDE_NODE = "node.kubernetes.io/exclude-from-external-load-balancers"
"""The label of nodes that load balancers leave out, unless its value is false."""

INJECT_GATE = "elbv2.k8s.aws/pod-readiness-gate-inject"
"""The label of a Namespace whose pods get the readiness gate of the AWS controller, if its value is enabled."""
INJECT_AUTO_MODE_GATE = "eks.amazonaws.com/pod-readiness-gate-inject"
"""The same for the load balancers of EKS Auto Mode."""

Gate = Literal["yes", "no", "unknown"]
"""Whether pods have the readiness gate of a load balancer; unknown if their Namespace is not in the manifests."""


@frozen(kw_only=True)
class Sender:
    """A proxy or a load balancer. No vendor promises these times, so users can change them."""

    name: str
    targets: Literal["pods", "nodes"] = "pods"
    """The kind of its targets. A node forwards requests with kube-proxy."""
    delay: int
    """For how many seconds requests still come to a pod that is no longer a ready endpoint.

    With nodes as targets: to a node that has lost its last pod, under externalTrafficPolicy Local.
    """
    registration: int = 0
    """After how many seconds a new pod that answers gets requests."""
    health_check: int = 0
    """After how many seconds it drops a target that does not answer; 0 if it does not check."""
    readiness_gate: Literal["never", "by label", "always"] = "never"
    """Whether a pod becomes ready only when it gets requests."""
    source: str
    """The origin of these times."""


KUBE_PROXY = Sender(name="kube-proxy", delay=2, source="minSyncPeriod is 1s, and the change passes the API server")
INGRESS_NGINX = Sender(name="ingress-nginx", delay=5, source="it syncs every 3.3s, and its workers poll every second")
OTHER_PROXY = Sender(name="other-proxy", delay=5, source="a guess: as ingress-nginx")
ALB_IP = Sender(
    name="aws-alb-ip",
    delay=20,
    registration=15,
    health_check=30,
    readiness_gate="by label",
    source="delay: measured by users (aws-load-balancer-controller#1064); a check every 15s, 2 failures",
)
ALB_INSTANCE = Sender(
    name="aws-alb-instance", targets="nodes", delay=30, health_check=30, source="a check every 15s, 2 failures"
)
NLB_IP = Sender(
    name="aws-nlb-ip",
    delay=120,
    registration=30,
    health_check=30,
    readiness_gate="by label",
    source="delay: measured by users (aws-load-balancer-controller#2366); a check every 10s, 3 in a row",
)
NLB_INSTANCE = Sender(
    name="aws-nlb-instance",
    targets="nodes",
    delay=20,
    health_check=30,
    source="a check every 10s, 3 failures, or 2 with the policy Local",
)
GKE_NEG = Sender(
    name="gke-neg",
    delay=60,
    registration=15,
    health_check=30,
    readiness_gate="always",
    source="delay: Google's estimate; a check every 15s, 2 failures",
)
GKE_INGRESS_INSTANCE = Sender(
    name="gke-ingress-instance", targets="nodes", delay=600, health_check=600, source="a check every 60s, 10 failures"
)
GKE_LOAD_BALANCER = Sender(
    name="gke-load-balancer",
    targets="nodes",
    delay=6,
    health_check=24,
    source="a check every 8s, 3 failures; with the policy Local every 3s, 2 failures",
)
OTHER_LOAD_BALANCER = Sender(
    name="other-load-balancer", targets="nodes", delay=20, health_check=30, source="a guess: as aws-nlb-instance"
)

SENDERS: Mapping[str, Sender] = {
    each.name: each
    for each in (
        KUBE_PROXY,
        INGRESS_NGINX,
        OTHER_PROXY,
        ALB_IP,
        ALB_INSTANCE,
        NLB_IP,
        NLB_INSTANCE,
        GKE_NEG,
        GKE_INGRESS_INSTANCE,
        GKE_LOAD_BALANCER,
        OTHER_LOAD_BALANCER,
    )
}
"""Every sender by its name.

Sources: kubernetes/website (virtual-ips.md); kubernetes/ingress-nginx (cli-arguments.md, balancer.lua);
kubernetes-sigs/aws-load-balancer-controller (pkg/{ingress,service}/model_builder.go, pod_readiness_gate.md);
kubernetes/ingress-gce (pkg/l4/healthchecks, pkg/translator/healthchecks.go); Google, "Troubleshoot load balancing in
GKE".
"""


@frozen(kw_only=True)
class Backend:
    """A Service that gets requests for an address."""

    address: str
    """Such as `shop.example.com/cart`; without a host, such as `Ingress/shop/cart` or `LoadBalancer/edge`."""
    service: str
    """With its namespace, unless that is `default`."""
    sender: str
    controller: str = ""
    """The Service of the proxy's own pods, if they are in the manifests."""
    missing_controller: str = ""
    """The proxy that is not in the manifests, such as `the controller of the class nginx`."""
    gate: Gate = "no"
    gate_label: str = INJECT_GATE
    """The label of a Namespace that would give its pods the gate."""
    times: tuple[tuple[str, int], ...] = ()
    """The fields of its sender that follow from the annotations for its health check."""
    source: Source


@frozen(kw_only=True)
class Traffic:
    """How requests reach pods."""

    backends: tuple[Backend, ...] = ()
    senders: Mapping[str, Sender] = Factory(lambda: SENDERS)
    keeps_listening: int = 0
    """For how many seconds applications accept new connections after SIGTERM. No manifest says it."""

    def sender_of(self, backend: Backend) -> Sender:
        """The sender of a backend, with the times that its manifests give."""
        return evolve(self.senders[backend.sender], **dict[str, Any](backend.times))
