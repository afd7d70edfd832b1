"""Addresses keep answering, and no request goes to a pod that has stopped. These need the delays of senders.

Source: https://kubernetes.io/docs/tutorials/services/pods-and-endpoint-termination-flow/
"""

from clusterproof import Claims, StepInfo, always, always_eventually, claim, step
from clusterproof.models.kubernetes.components.addresses import address_availability, has_answered
from clusterproof.models.kubernetes.components.endpoints import Availability
from clusterproof.models.kubernetes.components.wanted_pods import is_wanted
from clusterproof.models.kubernetes.setup.initial.settled_services import is_settled
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import AddressId, TargetGroupId
from clusterproof.properties.services import REPAIRS


def _answers(c: Cluster, a: AddressId) -> Claims:
    """The claim that requests for an address are answered, if one of its Services should have pods."""
    if any(is_wanted(c, s) for s in c.scope.traffic.addresses[a].services):
        yield claim(address_availability(c, a) is not Availability.NONE_ANSWERED, "the address answers")


@step(name="address-available")
def address_answers_while_time_passes(before: Cluster, after: Cluster, by: StepInfo, a: AddressId) -> Claims:
    """Once an address has answered, it keeps answering: its load balancer, its proxy and a pod of its Service."""
    del after
    address = before.scope.traffic.addresses[a]
    waits = by.component in REPAIRS and all(is_settled(before, s) for s in (*address.services, *address.controllers))
    if (by.component == "clock" or waits) and has_answered(before, a):
        yield from _answers(before, a)


@always_eventually(name="address-available")
def address_answers_again(c: Cluster, a: AddressId) -> Claims:
    """An address answers in the end."""
    yield from _answers(c, a)


@always(name="address-available")
def address_answers_in_every_state(c: Cluster, a: AddressId) -> Claims:
    """Without a clock, an address that has answered answers in every state, because any state may last."""
    if not c.scope.timed and has_answered(c, a):
        yield from _answers(c, a)


@always
def pods_outlast_their_traffic(c: Cluster, g: TargetGroupId) -> Claims:
    """A deleted pod listens until its proxy or load balancer has dropped it; this needs a preStop pause."""
    yield claim(not c.target_groups[g].stale.armed, "no request goes to a pod that has stopped")
