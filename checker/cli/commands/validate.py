"""`clusterproof validate`: whether some execution of a specification explains a log."""

import argparse
import gc
import json
import math
import shlex
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path

from clusterproof.checker.answering.resolving import resolve
from clusterproof.checker.atomic_files import write_atomically
from clusterproof.checker.logs.reading import Parse, name_of, records_of
from clusterproof.checker.logs.report import Row, rows_of, to_json
from clusterproof.checker.logs.search import Limits
from clusterproof.checker.logs.whole_log import LogResult, Options, validate_log
from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.files.explained_prefix import write_explained_prefix
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.reports.terminal.output import NOT_WRITTEN, not_written
from clusterproof.checker.request.command_lines import repeating_command
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.merging import parse_settings
from clusterproof.checker.request.python_targets import load_object
from clusterproof.checker.request.request import Request, parse_bounds
from clusterproof.checker.request.subject import Subject

COLUMN = 14
_BOUNDS = ("states", "steps")
_COLOURED_AS = {"EXPLAINED": "PROVED", "UNEXPLAINED": "REFUTED"}


def run(options: argparse.Namespace) -> int:
    """Validate the log, and print the report."""
    if options.json not in (None, "-") and Path(options.json).resolve() == Path(options.log).resolve():
        raise UsageError(f"--json {options.json} would overwrite the log; write another name")
    hidden = [name for names in options.hidden for name in names.split(",")]
    how = Options(hidden=hidden, order=options.order, split_by=options.split_by, limits=_limits(options.bound))
    subject = resolve(Request(target=options.target, settings=parse_settings(options.set)))
    gc.set_threshold(10_000, 2, 2)  # unlike a check, this search leaves garbage behind it
    result = validate_log(subject.system, name_of(options.log), records_of(options.log, _parser(options.parse)), how)
    rows, code = rows_of(result), result.answer.exit_code
    if any(found.is_at_limit for _, found in result.failures):
        rows.append(
            ("next", "log more arguments, results or fields, or raise a bound, with --bound states=N or steps=N")
        )
    try:
        rows += _written(options, subject, result)
    except OSError as error:  # the answer is printed anyway
        rows, code = [*rows, ("problem", not_written(error))], code or NOT_WRITTEN
    stream = sys.stderr if options.json == "-" else sys.stdout
    terminal = Terminal.of(stream)
    for heading, text in rows:
        first, *rest = terminal.row(heading, printable(text), COLUMN, indent=0 if heading.isupper() else 2)
        print(
            first.replace(heading, terminal.paint(heading, _COLOURED_AS.get(heading, heading)), 1),
            *rest,
            sep="\n",
            file=stream,
        )
    return code


def _limits(words: Sequence[str]) -> Limits:
    return Limits(**{name: bound or math.inf for name, bound in parse_bounds(words, _BOUNDS).items()})


def _parser(name: str | None) -> Parse | None:
    if name is None:
        return None
    function: Parse | None = load_object(name) if ":" in name else None
    if not callable(function):
        raise UsageError(f"--parse {name}: this is no function; write FILE.py:function")
    return function


def _written(options: argparse.Namespace, subject: Subject, result: LogResult) -> Iterator[Row]:
    """Write the files that were asked for. Raises OSError."""
    if options.json == "-":
        print(json.dumps(to_json(result), indent=1))
    elif options.json:
        write_atomically(Path(options.json), json.dumps(to_json(result), indent=1) + "\n")
        yield "wrote", options.json
    if options.out and result.failures:
        bounds, settings = parse_bounds(options.bound, _BOUNDS), parse_settings(options.set)
        asked = Request(target=options.target, settings=settings, bounds=bounds, options=options.further)
        line = repeating_command(asked, "validate", shlex.quote(options.log))
        yield from write_explained_prefix(result, subject, Path(options.out), line)
