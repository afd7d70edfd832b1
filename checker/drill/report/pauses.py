"""The missing preStop pause, which is reported once for all workloads."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from clusterproof.checker.drill.model.proposals import MissingPause
from clusterproof.checker.drill.report.causes import COLUMN
from clusterproof.checker.drill.report.table import some_names
from clusterproof.checker.drill.report.words import duration
from clusterproof.checker.inputs.clusters.workloads import bare_name
from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.terminal import Terminal
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_text


def pause_lines(pauses: Sequence[MissingPause], terminal: Terminal, *, verbose: bool) -> Iterator[str]:
    """Name the workloads that need a pause and the reason, with the fix for the workload that needs it most."""
    if not pauses:
        return
    yield from terminal.row("", printable(pause_title(pauses, verbose=verbose)), 0)
    yield from terminal.row("", why_requests_fail(pauses), COLUMN)
    yield from terminal.row("   Change", printable(pause_change(pauses)), COLUMN)
    lines = yaml_text(pauses[0].shown, "compact").splitlines() if pauses[0].shown else ()
    yield from (f"{'':{COLUMN + 2}}{printable(line)}" for line in lines)


def pause_title(pauses: Sequence[MissingPause], *, verbose: bool) -> str:
    """The cause with its workloads."""
    names = [bare_name(each.workload) for each in pauses]
    everything = ", ".join(f"{bare_name(each.workload)} ({each.source}, {each.pause_seconds}s)" for each in pauses)
    has_none = all(each.failing_seconds == each.sender.delay for each in pauses)
    return f"No preStop pause{'' if has_none else ', or a short one'}: {everything if verbose else some_names(names)}"


def why_requests_fail(pauses: Sequence[MissingPause]) -> str:
    """Describe what happens without a pause."""
    sender, seconds = pauses[0].sender.name, duration(pauses[0].failing_seconds)
    return f"{sender} sends requests to a stopped pod for up to {seconds}; this fails no build"


def pause_change(pauses: Sequence[MissingPause], *, yaml_follows: bool = True) -> str:
    """Describe the fix, and the other lengths of pause that other workloads need."""
    worst = pauses[0]
    if len(pauses) == 1:
        return worst.what_to_do
    others: dict[int, list[str]] = {}
    for each in pauses:
        if each.pause_seconds != worst.pause_seconds:
            others.setdefault(each.pause_seconds, []).append(bare_name(each.workload))
    lengths = "".join(f"; {seconds}s for {some_names(names)}" for seconds, names in others.items())
    return f"{worst.what_to_do}{lengths}" + f"; for {bare_name(worst.workload)}:" * yaml_follows
