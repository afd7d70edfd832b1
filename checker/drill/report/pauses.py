"""The missing preStop pause, which is reported once for all workloads."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from clusterproof.checker.drill.model.proposals import MissingPause
from clusterproof.checker.drill.report.words import duration
from clusterproof.models.kubernetes.setup.workloads import bare_name


def pause_title(pauses: Sequence[MissingPause]) -> str:
    """The cause in a sentence."""
    who = f"{bare_name(pauses[0].workload)} has" if len(pauses) == 1 else f"{len(pauses)} workloads have"
    has_none = all(each.failing_seconds == each.sender.delay for each in pauses)
    return f"{who} no preStop pause{'' if has_none else ', or a short one'}."


def pause_facts(pauses: Sequence[MissingPause]) -> Iterator[tuple[str, str]]:
    """Headings with their texts: what happens, the pause that each workload needs, and the fix of the worst one."""
    worst, seconds = pauses[0], duration(pauses[0].failing_seconds)
    yield "Why", f"a proxy or load balancer sends requests to a stopped pod for up to {seconds}. This fails no build."
    if others := [f"{bare_name(each.workload)} ({each.source}, {each.pause_seconds}s)" for each in pauses[1:]]:
        yield "Also", f"{', '.join(others)}."
    yield "Fix", f"{worst.what_to_do}, in {bare_name(worst.workload)} ({worst.source})."
