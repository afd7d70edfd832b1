"""The files that show how far a log is explained: a trace, and a page with its steps."""

from collections.abc import Iterator
from pathlib import Path

import attrs

from clusterproof.checker.atomic_files import write_atomically
from clusterproof.checker.logs.prefix_trace import trace_of
from clusterproof.checker.logs.report import Row, rows_of
from clusterproof.checker.logs.whole_log import LogResult
from clusterproof.checker.render.html.document import Card, Cell, Document, Grade, Table
from clusterproof.checker.render.html.page import page
from clusterproof.checker.render.itf import write_trace
from clusterproof.checker.reports.files.trace_story import trace_story
from clusterproof.checker.request.command_lines import file_command
from clusterproof.checker.request.shared_traces import as_file, trace_with_request
from clusterproof.checker.request.subject import Subject
from clusterproof.wording import counted

STEM = "explained-beginning"


def write_explained_prefix(result: LogResult, subject: Subject, directory: Path, command: str) -> Iterator[Row]:
    """Write the files for the worst part of a log, and yield the rows that name them. Raises OSError."""
    part, found = result.failures[0]
    if found.end is None:
        return
    trace, compiled = trace_of(found.end, subject.system)
    path, html = directory / f"{STEM}.json", directory / f"{STEM}.html"
    replay = file_command("replay", path, subject.request.target_to_replay) if trace.run else ""
    if trace.run:
        trace = trace_with_request(trace, subject.request, subject)
    (answer, where), *rows = rows_of(attrs.evolve(result, failures=((part, found),)))
    facts = tuple((heading.capitalize(), (text,)) for heading, text in rows)
    story = attrs.evolve(trace_story(trace, replay, compiled), title=f"Before {where}", facts=facts)
    grade: Grade = "bad" if found.answer.exit_code == 1 else "waiting"
    document = Document(
        title=f"clusterproof validate: {result.log}",
        command=command,
        headline=f"{answer} {where}",
        grade=grade,
        table=Table(
            headings=("Answer", "Line"), rows=((Cell(text=answer, grade=grade, story=story), Cell(text=where)),)
        ),
        heading="The longest explained beginning",
        cards=(Card(title=where, facts=facts, grade=grade, stories=(story,)),),
    )
    directory.mkdir(parents=True, exist_ok=True)
    write_trace(as_file(trace, directory), path)
    write_atomically(html, page(document))
    yield "wrote", f"{html} and {path}, with {counted(len(trace.steps), 'step')}"
    if replay:
        yield "next", replay
    else:
        yield "note", "`replay` cannot run this trace: a check has other moments, budgets or first states than the log"
