"""Chooses the one picture of a trace, for files, pages and notebooks."""

from __future__ import annotations

from clusterproof.checker.render.drawing.shapes import Layout
from clusterproof.checker.render.focus import focused
from clusterproof.checker.render.outages.layout import layout_of
from clusterproof.checker.render.shortages.layout import shortage_layout
from clusterproof.checker.render.steps.layout import steps_layout
from clusterproof.checker.results.trace import Trace


def trace_layout(trace: Trace) -> Layout:
    """The nodes of a cluster that lacks room, the lanes of its pods if they explain the trace, or else its steps.

    A picture must show each step of the user's own components. The nodes show none, and the lanes only faults.
    """
    if trace.why and trace.why.is_own:
        return steps_layout(*focused(trace))
    own = [each for each in trace.steps if each.is_own]
    if trace.shortage and not own and not (trace.dead_end and trace.dead_end.is_deadlock):
        return shortage_layout(trace.shortage)
    if (pods := trace.dead_end or trace.outage) and all(each.fault for each in own):
        return layout_of(pods)
    return steps_layout(*focused(trace))
