"""Chooses between the proof of recovery and an ordinary check."""

from __future__ import annotations

from clusterproof.checker.answering.of_properties import PropertyProcedure
from clusterproof.checker.answering.procedure import Procedure
from clusterproof.checker.inputs.targets.request import Request


def procedure_for(request: Request) -> Procedure:
    """The procedure that answers a request."""
    if request.events:
        from clusterproof.checker.answering.of_events import EventProcedure  # loads the model

        return EventProcedure()
    return PropertyProcedure()
