"""Leases: the heartbeat of every node, and the leaders of the control plane's components.

Source: staging/src/k8s.io/component-helpers/apimachinery/lease/controller.go, client-go/tools/leaderelection
"""

from collections.abc import Iterator
from functools import partial
from typing import Any

from clusterproof.models.kubernetes.components import leader_election, node_objects
from clusterproof.models.kubernetes.components.leases import leader
from clusterproof.models.kubernetes.decisions.leader_election import LEASE_DURATION_SECONDS
from clusterproof.models.kubernetes.kubectl.api_objects.fields import given
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant, Timestamp
from clusterproof.models.kubernetes.kubectl.api_objects.metadata import metadata, typed
from clusterproof.models.kubernetes.kubectl.api_objects.nodes import kubelet_reports
from clusterproof.models.kubernetes.state.static_pods import ELECTED

NODE_LEASE_SECONDS = 40


def leases(instant: Instant) -> Iterator[dict[str, Any]]:
    """The Lease of each node, and of each component with leader election."""
    for n in node_objects.existing_nodes(instant.cluster):
        renewed = instant.latest(partial(kubelet_reports, n=n))
        yield _lease(instant, "kube-node-lease", n, n, NODE_LEASE_SECONDS, renewed)
    for component in ELECTED:
        holder = leader(instant.cluster, component) or leader_election.EXITED_HOLDER
        renewed = instant.latest(partial(leader_election.works, component=component))
        yield _lease(instant, "kube-system", component, holder, LEASE_DURATION_SECONDS, renewed)


def _lease(
    instant: Instant, namespace: str, name: str, holder: str, seconds: int, renewed: Timestamp | None
) -> dict[str, Any]:
    return typed(
        "Lease",
        metadata=metadata(instant, "Lease", name, namespace, lambda _: True),
        spec=given(
            holderIdentity=holder,
            leaseDurationSeconds=seconds,
            renewTime=None if renewed is None else renewed.with_microseconds(),
        ),
    )
