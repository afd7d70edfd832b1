"""The files that explain a refuted claim: the trace for `replay`, a diagram, and pictures."""

import os
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from attrs import Factory, evolve

from clusterproof.checker.atomic_files import write_atomically
from clusterproof.checker.render.escape import file_stem, numbered
from clusterproof.checker.reports.diagnostics.findings import repeated_traces
from clusterproof.checker.reports.terminal.output import not_written
from clusterproof.checker.request.shared_traces import as_file
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.trace import Trace
from clusterproof.data_classes import frozen


@frozen(kw_only=True)
class EvidenceFiles:
    """The files that were written for the traces of a result."""

    traces: Mapping[int, Path] = Factory(dict)
    """The JSON file of each trace, by the `id` of the trace. The traces of one flaw share a file."""
    files: tuple[Path, ...] = ()
    message: str = ""
    """Why some files are missing; empty if none is."""
    has_failed: bool = False
    """Whether a file could not be written."""


def distinct_traces(result: CheckResult, repeated: Collection[int]) -> list[Trace]:
    """The traces of a result, with only one for each flaw. repeated: its `repeated_traces`."""
    return [each for each in result.traces if id(each) not in repeated]


def write_flaws(result: CheckResult, directory: Path, others: Iterable[Path] = ()) -> EvidenceFiles:
    """Write one trace for each flaw of a result. others: see `write_evidence`."""
    repeated = repeated_traces(result.properties)
    evidence = write_evidence(distinct_traces(result, repeated), directory, others)
    files = evidence.traces
    shared = {key: files[id(first)] for key, first in repeated.items() if id(first) in files}
    return evolve(evidence, traces={**files, **shared})


def write_evidence(found: Sequence[Trace], directory: Path, others: Iterable[Path] = ()) -> EvidenceFiles:
    """Write traces into a folder, as JSON, Markdown, DOT and, if possible, SVG and PNG.

    others: inputs and other results, whose names no trace may take.
    """
    taken = [each.stem for each in others if os.path.realpath(each.parent) == os.path.realpath(directory)]
    traces: dict[int, Path] = {}
    files: list[Path] = []
    message = ""
    try:
        traces = _trace_files(found, directory, taken)
        for trace in found:
            path, shared = traces[id(trace)], as_file(trace, directory)
            files.append(path)
            for ending, text in _texts(shared).items():
                write_atomically(directory / f"{path.stem}.{ending}", text)
                files.append(directory / f"{path.stem}.{ending}")
            drawn, problem = _draw(shared, directory, path.stem)
            files += drawn
            message = message or problem
    except OSError as error:  # the verdict is printed anyway
        return EvidenceFiles(traces=traces, files=tuple(files), message=not_written(error), has_failed=True)
    return EvidenceFiles(traces=traces, files=tuple(files), message=message)


def _trace_files(traces: Iterable[Trace], directory: Path, taken: Iterable[str] = ()) -> dict[int, Path]:
    """Write every trace into a folder as JSON. Returns the files by the identity of the trace. Raises OSError."""
    from clusterproof.checker.render.itf import write_trace

    directory.mkdir(parents=True, exist_ok=True)
    written: dict[int, Path] = {}
    for trace, name in trace_names(traces, taken):
        path = directory / name
        write_trace(as_file(trace, directory), path)
        written[id(trace)] = path
    return written


def trace_names(traces: Iterable[Trace], taken: Iterable[str] = ()) -> Iterator[tuple[Trace, str]]:
    """Every trace with the name of its file. taken: the names of other files, without their extensions."""
    taken = set(taken)
    for trace in traces:
        stems = numbered(file_stem(f"{trace.property_name} {trace.object_name}"))
        stem = next(each for each in stems if each not in taken)
        taken.add(stem)
        yield trace, f"{stem}.json"


def _texts(trace: Trace) -> dict[str, str]:
    """The text files, by extension. docs/extending.md adds a format here."""
    from clusterproof.checker.render.mermaid import trace_markdown

    return {"md": trace_markdown(trace)}


def _draw(trace: Trace, directory: Path, stem: str) -> tuple[list[Path], str]:
    from clusterproof.checker.render.picture import write_picture

    pictures = write_picture(trace, directory, stem)
    return pictures.paths, pictures.message
