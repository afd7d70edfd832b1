"""Findings about a graph that influence no verdict: cycles, and endless steps while the clock stands still."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from clusterproof.runtime.compiled import Compiled

MAX_LIVELOCKS = 3
"""The limit on reported livelocks."""


def recurrence_line(sizes: Sequence[int]) -> list[str]:
    """A line with the number of strongly connected components and the size of the largest; none without cycles."""
    return [f"states that recur: {len(sizes):,} groups, the largest of {max(sizes):,}"] if sizes else []


def livelock_line(compiled: Compiled, states: int, labels: Iterable[int]) -> str:
    """A line about urgent steps that may repeat forever while the clock stands still.

    labels: the numbers of the instances in the cycle.
    """
    names = {instance.number: instance for instance in compiled.instances}
    shown = ", ".join(str(names[label]) for label in sorted(labels)[:6])
    return f"livelock in zero time: {states:,} states repeat by {shown}"
