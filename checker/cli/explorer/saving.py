"""Writes an execution as traces: one for each property that it has broken, or else one with all its steps."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from pathlib import Path

from clusterproof.checker.cli.explorer.property_status import PropertyStatus
from clusterproof.checker.render.escape import file_stem, numbered
from clusterproof.checker.render.itf import file_text, write_trace
from clusterproof.checker.render.phrases import RUN_KIND, length_text, title
from clusterproof.checker.request.command_lines import file_command
from clusterproof.checker.request.shared_traces import as_file, trace_with_request
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.trace import ERROR_KIND, Trace
from clusterproof.checker.search.replay.building import build_run, build_trace
from clusterproof.checker.search.replay.exceptions import RaisingRun
from clusterproof.checker.search.shared.breadth_first import Path as Execution
from clusterproof.runtime.compiled import Compiled


def traces_of(compiled: Compiled, execution: Execution, statuses: Sequence[PropertyStatus]) -> list[Trace]:
    """The traces of an execution. That of a broken property ends with the step that breaks it."""
    ends = (each.found for each in statuses if each.state == "reached" and each.at == len(execution.steps))
    return (
        [*_failures(compiled, execution, statuses)]
        or [build_trace(compiled, found) for found in ends if found]
        or [build_run(compiled, execution)]
    )


def _failures(compiled: Compiled, execution: Execution, statuses: Sequence[PropertyStatus]) -> Iterator[Trace]:
    for each in statuses:
        if each.state == "broken" and each.found:
            yield build_trace(compiled, each.found)
    for name in dict.fromkeys(each.instance.prop.name for each in statuses if each.state == "error"):
        raising = RaisingRun(compiled, name)
        yield raising.trace(raising.find(execution.steps))


def saved(trace: Trace, subject: Subject, directory: Path) -> dict[str, str]:
    """Write a trace unless the folder has it already, and say how to use it. Raises OSError."""
    trace = as_file(trace_with_request(trace, subject.request, subject), directory)
    directory.mkdir(parents=True, exist_ok=True)
    content = file_text(trace).encode()
    paths = (directory / f"{stem}.json" for stem in numbered(file_stem(f"{trace.property_name} {trace.object_name}")))
    path = next(each for each in paths if not each.exists() or (each.is_file() and each.read_bytes() == content))
    if not path.exists():
        write_trace(trace, path)
    target = subject.request.target_to_replay
    told = {"path": str(path), "title": f"{title(trace)}: {length_text(trace)}"}
    told["replay"] = file_command("replay", path, target)
    if trace.kind not in (RUN_KIND, ERROR_KIND, "reachable"):
        told["pin"] = f"{file_command('pin', path, target)} tests"
    return told
