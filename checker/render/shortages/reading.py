"""Reads the shortage in a trace file."""

from clusterproof.checker.render.itf_reading import Reader, TraceFileError
from clusterproof.checker.results.shortage import Amounts, Demand, FilledNode, Shortage

MAX_AMOUNT = 2**128
"""It is above every quantity of Kubernetes, and far below the numbers that a picture cannot divide."""


def shortage_from_json(data: Reader) -> Shortage:
    """Raises TraceFileError for a shortage that cannot be drawn."""
    waiting, nodes = tuple(map(_demand, data.inners("waiting"))), tuple(map(_node, data.inners("nodes")))
    shortage = data.record(Shortage, waiting=waiting, nodes=nodes)
    if not (waiting and nodes and shortage.resources):
        raise TraceFileError(f"{data.place}: 'waiting', 'nodes' or 'resources' is empty; write the trace again")
    return shortage


def _node(data: Reader) -> FilledNode:
    return data.record(FilledNode, size=_amounts(data.inner("size")), pods=tuple(map(_demand, data.inners("pods"))))


def _demand(data: Reader) -> Demand:
    return data.record(Demand, requests=_amounts(data.inner("requests")))


def _amounts(data: Reader) -> Amounts:
    amounts = {resource: data.count(resource) for resource in data}
    if any(each > MAX_AMOUNT for each in amounts.values()):
        raise TraceFileError(f"{data.place}: an amount is too large; write the trace again")
    return amounts
