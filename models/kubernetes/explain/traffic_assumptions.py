"""The assumptions of a check about proxies and load balancers."""

from __future__ import annotations

from collections.abc import Iterator

from clusterproof.models.kubernetes.state.traffic_scope import TrafficScope


def traffic_assumptions(traffic: TrafficScope) -> Iterator[str]:
    """The delays of each sender, and the readiness gates that are unknown."""
    for sender in dict.fromkeys(group.sender for group in traffic.groups.values()):
        new = f", and to a new one after {sender.registration} s" if sender.registration else ""
        yield f"{sender.name} sends to a pod for {sender.delay} s after it was ready{new}"
    for sender in traffic.load_balancers.values():
        yield f"{sender.name} drops a lost node after {sender.health_check} s, and a drained one in time"
    if traffic.groups:
        yield f"applications listen for {traffic.keeps_listening} s after SIGTERM, and unknown preStop hooks suffice"
    for group in traffic.groups.values():
        if group.gate == "unknown":
            yield f"the Namespace of Service/{group.service} is in no manifest, so its pods may have a readiness gate"
