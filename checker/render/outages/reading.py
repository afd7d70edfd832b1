"""Reads the outage in a trace file."""

from clusterproof.checker.render.itf_reading import Reader, TraceFileError
from clusterproof.checker.results.outage import Moment, Outage, PodCell, PodStatus

OPTIONAL = (
    *("claim", "cause", "is_in_loop", "is_for_ever", "is_deadlock", "components", "blame"),
    *("routes", "routed", "unrouted", "first_lost"),
)
"""The fields that earlier releases did not write."""


def outage_from_json(data: Reader) -> Outage:
    """Raises TraceFileError for an outage that cannot be drawn."""
    outage = data.record(Outage, OPTIONAL, moments=tuple(map(_moment, data.inners("moments"))))
    events = (None, *range(len(outage.lanes)))
    fit = all(len(each.pods) == len(outage.pods) and each.event in events for each in outage.moments)
    if not (outage.moments and fit):
        raise TraceFileError(f"{data.place}: 'moments' do not fit 'pods' and 'events'; write the trace again")
    if outage.first_lost >= len(outage.moments):
        raise TraceFileError(f"{data.place}: 'first_lost' is none of the 'moments'; write the trace again")
    return outage


def _moment(data: Reader) -> Moment:
    return data.record(Moment, OPTIONAL, pods=tuple(map(_pod, data.inners("pods"))))


def _pod(data: Reader) -> PodCell:
    status = data.text("status")
    if status not in {each.value for each in PodStatus}:
        raise TraceFileError(f"{data.place}: {status!r} is not the status of a pod; write the trace again")
    return data.record(PodCell, OPTIONAL, status=PodStatus(status))
