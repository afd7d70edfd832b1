"""The outage in a counterexample to the availability of a Service or an address."""

from clusterproof.checker.results.outage import Outage
from clusterproof.checker.search.outages.causes import outage_of
from clusterproof.checker.search.outages.own_code import OwnCode
from clusterproof.checker.search.outages.snapshots import Recording, Watched
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.models.kubernetes.components.addresses import address_availability
from clusterproof.models.kubernetes.components.endpoints import Availability, entry_ports, is_answered, live_endpoints
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.runtime.compiled import Compiled


def outage_in(compiled: Compiled, found: Counterexample, own: OwnCode | None = None) -> Outage | None:
    """The outage at the end of a counterexample; None if its events have not caused one."""
    recording = Recording(compiled, found.path, _watched(compiled.system.initial_states[0], found))
    down = [at for at, each in enumerate(recording.snapshots) if each.is_down]
    if not down:
        return None
    if found.stutters or found.loop_from is not None:
        recording.is_final = True
    elif recording.is_timed and recording.snapshots[-1].is_down:
        recording.go_on()
    return outage_of(recording, down[-1], own)


def _watched(first: Cluster, found: Counterexample) -> Watched:
    (name,) = found.instance.arguments
    if found.instance.prop.name == "address-available":
        address = first.scope.traffic.addresses[name]
        services = (*address.services, *address.controllers)
        return Watched(
            name=name,
            pods=[*{p: None for s in services for p in first.scope.pods_of_service[s]}],
            is_down=lambda c: address_availability(c, name) is Availability.NONE_ANSWERED,
            services=services,
        )

    is_from_host = found.instance.prop.name == "entry-point-reachable"

    def is_down(c: Cluster) -> bool:
        if is_from_host:
            return not all(live_endpoints(c, n, name, port) for n, port in entry_ports(c, name))
        return not is_answered(c, name)

    entries = [n for n, _ in entry_ports(first, name)] if is_from_host else []
    pods = first.scope.pods_of_service[name]
    subject = f"The host's port of Service/{name}" if is_from_host else f"Service/{name}"
    return Watched(name=subject, pods=pods, is_down=is_down, services=[name], entries=entries)
