"""What `clusterproof prove` asks unless the user says otherwise."""

from __future__ import annotations

import attrs

from clusterproof.checker.request.request import ALL_EVENTS, Request
from clusterproof.checker.request.targets import is_cluster


def with_prove_defaults(request: Request) -> Request:
    """An expanded request with all events unless it names a question, and with large searches only simulated."""
    if is_cluster(request) and not request.names_a_question:
        request = attrs.evolve(request, events=(ALL_EVENTS,))
    if request.events and not request.place("large_searches"):
        request = attrs.evolve(request, simulates_large_searches=True)
    return request
