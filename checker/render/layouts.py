"""Chooses the one picture of a trace, for files, pages and notebooks."""

from __future__ import annotations

from clusterproof.checker.render.drawing.shapes import Layout
from clusterproof.checker.render.focus import focused
from clusterproof.checker.render.outages.layout import layout_of
from clusterproof.checker.render.steps.layout import steps_layout
from clusterproof.checker.results.trace import Trace


def trace_layout(trace: Trace) -> Layout:
    """The lanes of a cluster's pods if they explain the trace, or else its steps."""
    pods = trace.dead_end or trace.outage
    return layout_of(pods) if pods else steps_layout(focused(trace))
