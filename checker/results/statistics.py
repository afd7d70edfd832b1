"""The number of calls of each function, for `--stats`."""

from collections.abc import Iterable, Sequence

from attrs import evolve

from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.wording import counted


@frozen(kw_only=True)
class FunctionStatistics:
    """The calls of one action with its arguments, or of one property."""

    name: str
    calls: int
    ways_to_read: int = 0
    """The number of paths in its decision tree."""
    in_statements: bool = False
    """Whether these are the calls of its single statements, with any arguments."""


def joined_statistics(parts: Iterable[FunctionStatistics]) -> tuple[FunctionStatistics, ...]:
    """The statistics of several searches, one for each name, the most frequent calls first."""
    joined = (
        evolve(same[0], calls=sum(one.calls for one in same), ways_to_read=max(one.ways_to_read for one in same))
        for same in grouped(((one.name, one.in_statements), one) for one in parts).values()
    )
    return tuple(sorted(joined, key=lambda one: -one.calls))


def statistics_rows(statistics: Sequence[FunctionStatistics], limit: int = 12) -> list[str]:
    """The functions with the most calls."""
    rows = [
        f"{one.calls:,} calls of single statements of {one.name}"
        if one.in_statements
        else f"{one.calls:,} calls of {one.name}, {counted(one.ways_to_read, 'distinct read set')}"
        for one in statistics[:limit]
    ]
    rest = statistics[limit:]
    if rest:
        rows.append(f"{sum(one.calls for one in rest):,} calls of {len(rest):,} others")
    return rows
