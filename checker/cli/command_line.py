"""Runs a command line and returns an exit code. Errors become one line, never a traceback."""

import argparse
import importlib
import os
import sys
import traceback
from collections.abc import Sequence
from contextlib import AbstractContextManager, nullcontext, suppress

from clusterproof.checker.cli.arguments import COMMANDS, parse
from clusterproof.checker.reports.terminal.output import NOT_WRITTEN, standard_output
from clusterproof.checker.reports.terminal.workflow_log import guarded_log, is_github, send_command
from clusterproof.checker.request.errors import Place, UsageError, one_line, shown
from clusterproof.checker.running.errors import INTERNAL_ERROR, USAGE_ERROR, message_and_code, place_of
from clusterproof.checker.signals import interrupted_by_signals

INTERRUPTED = 3
BROKEN_PIPE = 141  # the exit code of a program that this signal ends: 128 + SIGPIPE


def run(argv: Sequence[str] | None, began: float) -> int:
    """Parse the arguments, run the command, and turn exceptions into a line and an exit code.

    began: the start by `work_clock.now`; time limits count from there.
    """
    with interrupted_by_signals(), guarded_log(), standard_output() as output:
        try:
            code = _run(argv, began)
            output.flush()
        except BrokenPipeError:  # `clusterproof list | head`: nobody reads the rest
            output.discard()
            return BROKEN_PIPE
        if output.problem:
            complain(output.problem, code)
    return code or (NOT_WRITTEN if output.has_failed else 0)


def _run(argv: Sequence[str] | None, began: float) -> int:
    for stream in (sys.stdout, sys.stderr):
        with suppress(AttributeError):
            stream.reconfigure(errors="backslashreplace")  # type: ignore[union-attr]  # a name need not fit the terminal
    try:
        options = parse(sys.argv[1:] if argv is None else argv)
    except UsageError as error:
        return complain(one_line(error), USAGE_ERROR)
    except SystemExit as done:  # --help and --version
        return int(done.code or 0)
    options.began = began
    try:
        command = importlib.import_module(f"clusterproof.checker.cli.{COMMANDS[options.command]}")
        with _files_for(options):
            code: int = command.run(options)
    except KeyboardInterrupt:
        _write_failure(options, f"The {options.command} was interrupted")
        return complain("interrupted", INTERRUPTED)
    except BrokenPipeError:
        raise
    except Exception as error:  # noqa: BLE001  (users see any error in one line)
        if options.debug or os.environ.get("CLUSTERPROOF_DEBUG"):
            traceback.print_exc()
        text, code = message_and_code(error)
        crashed = f"The {options.command} has crashed; see its log"  # the text of a crash may quote anything
        _write_failure(options, crashed if code == INTERNAL_ERROR else text)
        return complain(text, code, place_of(error))
    return code


def _files_for(options: argparse.Namespace) -> AbstractContextManager[None]:
    """pre-commit sets this variable for its hooks. A comparison with HEAD is then about the next commit."""
    if not os.environ.get("PRE_COMMIT") or getattr(options, "earlier", None) != "HEAD":
        return nullcontext()
    from clusterproof.checker.cli.pre_commit import among_tracked_files  # loads the model

    return among_tracked_files(options)


def _write_failure(options: argparse.Namespace, message: str) -> None:
    """Write the file of --news for a command without a report, so that an earlier file does not answer for it."""
    if getattr(options, "news", None):
        from clusterproof.checker.reports.files.destinations import deliver_failure

        deliver_failure(message, options.news, options.environment)


def complain(text: str, code: int, place: Place | None = None) -> int:
    """Print an error on standard error. place: the line that it is about."""
    text = "\n".join(map(shown, text.split("\n")))
    with suppress(OSError):  # there is no way to report it
        print(f"clusterproof: {text}", file=sys.stderr)
        if code == USAGE_ERROR and is_github():
            from clusterproof.checker.reports.files.github import error_line  # slow to import

            send_command(error_line(text, place))
    return code
