"""Findings about a graph that influence no verdict: cycles, and endless steps while the clock stands still."""

from collections.abc import Iterable, Iterator, Sequence
from itertools import islice

from clusterproof.checker.search.graphs.lasso import LabelledEdges
from clusterproof.runtime.compiled import Compiled

MAX_LIVELOCKS = 3
"""The limit on reported livelocks."""


def recurrence_line(sizes: Sequence[int]) -> list[str]:
    """A line with the number of strongly connected components and the size of the largest; none without cycles."""
    return [f"states that recur: {len(sizes):,} groups, the largest of {max(sizes):,}"] if sizes else []


def livelock_lines(compiled: Compiled, urgent: LabelledEdges, cycles: Iterable[Iterable[int]]) -> Iterator[str]:
    """A line for each of the first cycles of urgent steps, which may repeat forever while the clock stands still."""
    names = {instance.number: instance for instance in compiled.instances}
    for inside in map(set, islice(cycles, MAX_LIVELOCKS)):
        taken = {label for state in inside for label, target in urgent.edges(state) if target in inside}
        shown = ", ".join(str(names[label]) for label in sorted(taken)[:6])
        yield f"livelock in zero time: {len(inside):,} states repeat by {shown}"
