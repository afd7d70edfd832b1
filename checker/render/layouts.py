"""Chooses the one picture of a trace, for files, pages and notebooks."""

from __future__ import annotations

from clusterproof.checker.render.drawing.shapes import Layout
from clusterproof.checker.render.focus import focused
from clusterproof.checker.render.outages.layout import layout_of
from clusterproof.checker.render.shortages.layout import shortage_layout
from clusterproof.checker.render.steps.layout import steps_layout
from clusterproof.checker.results.trace import Trace


def trace_layout(trace: Trace) -> Layout:
    """The nodes of a cluster that lacks room, the lanes of its pods if they explain the trace, or else its steps."""
    if trace.shortage:
        return shortage_layout(trace.shortage)
    pods = trace.dead_end or trace.outage
    return layout_of(pods) if pods else steps_layout(focused(trace))
