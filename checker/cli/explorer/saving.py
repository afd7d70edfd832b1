"""Writes an execution as traces: the part up to each failure, and all its steps."""

from collections.abc import Sequence
from pathlib import Path

from attrs import evolve

from clusterproof.checker.cli.explorer.property_status import FAILED, PropertyStatus
from clusterproof.checker.cli.explorer.visits import Visit, path_of, waits_in
from clusterproof.checker.render.escape import file_stem, numbered
from clusterproof.checker.render.itf import file_text, write_trace
from clusterproof.checker.render.phrases import RUN_KIND, length_text, title
from clusterproof.checker.request.command_lines import file_command
from clusterproof.checker.request.shared_traces import as_file, trace_with_request
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.trace import ERROR_KIND, Trace
from clusterproof.checker.search.replay.building import build_run, build_trace
from clusterproof.checker.search.replay.exceptions import RaisingRun
from clusterproof.runtime.compiled import Compiled
from clusterproof.wording import listed


def traces_of(compiled: Compiled, visits: Sequence[Visit], statuses: Sequence[PropertyStatus]) -> list[Trace]:
    """The traces of an execution, the shortest first. The last one has all steps, and may repeat another."""
    failed = sorted((each for each in statuses if each.found and each.state in FAILED), key=lambda each: each.at)
    return [*(_trace_of(compiled, each) for each in failed), whole_trace(compiled, visits, statuses)]


def deciding_end(visits: Sequence[Visit], statuses: Sequence[PropertyStatus]) -> PropertyStatus | None:
    """A failure that needs all steps of an execution. If nothing has failed, a goal that its last step reaches."""
    decided = [each for each in statuses if each.state in FAILED] or statuses
    return next((each for each in decided if each.found and len(each.found.path.rows) == len(visits)), None)


def whole_trace(compiled: Compiled, visits: Sequence[Visit], statuses: Sequence[PropertyStatus]) -> Trace:
    """The trace with all steps of an execution. It names what they have broken on the way."""
    if status := deciding_end(visits, statuses):
        return _trace_of(compiled, status)
    run = build_run(compiled, path_of(visits), waits_in(visits, compiled), is_replayed=False)
    return evolve(run, says=listed(dict.fromkeys(e.instance.prop.name for e in statuses if e.state in FAILED)))


def _trace_of(compiled: Compiled, status: PropertyStatus) -> Trace:
    found = status.found
    assert found is not None
    if status.state == "error":
        return RaisingRun(compiled, status.instance.prop.name).trace(found.path, found.waits)
    return build_trace(compiled, found)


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
