"""The notes on the route of requests: the assumed delays, and the parts that were not drilled."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.report.table import MAX_NAMES, some_names
from clusterproof.checker.drill.report.words import duration
from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.findings import listed
from clusterproof.models.kubernetes.api.traffic import KUBE_PROXY, Traffic
from clusterproof.models.kubernetes.setup.constants.documents import name_of


def traffic_notes(applications: Sequence[Application], traffic: Traffic | None) -> Iterator[str]:
    """The proxies that are not in the manifests, the unknown readiness gates, and the assumed delays."""
    if traffic is not None and any(each.manifests.services for each in applications):
        yield from map(printable, (*_missing_controllers(applications), *_unknown_gates(applications)))
        yield _delays(applications, traffic)


def _missing_controllers(applications: Sequence[Application]) -> Iterator[str]:
    drilled = {name_of(service) for each in applications for service in each.manifests.services}
    missing: dict[str, dict[str, None]] = {}
    for backend in (backend for each in applications for backend in each.backends):
        if backend.missing_controller or (backend.controller and backend.controller not in drilled):
            controller = backend.missing_controller or f"Service/{backend.controller}"
            missing.setdefault(controller, {})[backend.address] = None
    if missing:
        addresses = some_names([*dict.fromkeys(address for each in missing.values() for address in each)])
        yield f"The way to {addresses} was not looked at: no pods were found for {listed([*missing], MAX_NAMES)}."


def _unknown_gates(applications: Sequence[Application]) -> Iterator[str]:
    addresses = {b.address: b.gate_label for each in applications for b in each.backends if b.gate == "unknown"}
    if addresses:
        yield (
            f"Warning: {some_names([*addresses])} may go down in rollouts and drains, where the table says some, "
            "unless the pods have a readiness gate. Add their Namespace to the manifests; it needs the label "
            f"{min(addresses.values())}: enabled."
        )


def _delays(applications: Sequence[Application], traffic: Traffic) -> str:
    """The times of the senders that occur, in the words of their settings."""
    local = {name_of(s) for a in applications for s in a.manifests.services if s.external_traffic_policy == "Local"}
    times: dict[str, dict[str, int]] = {KUBE_PROXY.name: {"": traffic.senders[KUBE_PROXY.name].delay}}
    for backend in (backend for each in applications for backend in each.backends):
        sender, own = traffic.senders[backend.sender], times.setdefault(backend.sender, {})
        follows_pods = sender.targets == "pods" or backend.service in local
        own |= {"": sender.delay} if follows_pods else {}
        own |= {"for a new pod": sender.registration} if sender.registration else {}
        if sender.health_check and (sender.targets == "pods" or not follows_pods):
            own["for a lost node"] = sender.health_check
    annotated = any(backend.times for each in applications for backend in each.backends)
    each = (
        f"{name} {', '.join(f'{duration(seconds)} {what}'.rstrip() for what, seconds in sorted(own.items()))}"
        for name, own in times.items()
    )
    return f"Assumed delays: {'; '.join(each)}{', unless annotations say otherwise' * annotated} (--set NAME.delay=3s)."
