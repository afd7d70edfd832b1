"""The options that `drill`, `check` and `explore` share, and the forms that many options have."""

import argparse

from clusterproof.checker.reports.output_options import OutputOptions
from clusterproof.checker.reports.report_files import REPORT_FILES
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import is_number
from clusterproof.checker.search.processes.tasks import cores


def add_list(parser: argparse._ActionsContainer, names: str, metavar: str, text: str) -> None:
    """Add an option that may be repeated, and whose values form a list. names: such as "-f --filename"."""
    parser.add_argument(*names.split(), metavar=metavar, action="append", default=[], help=text)


def number_of(things: str, option: str, text: str, example: int, *, least: int = 1) -> int:
    """The value of an option that counts something. Raises UsageError."""
    if not is_number(text) or int(text) < least:
        raise UsageError(f"{option} {text}: {text!r} is not a number of {things}; write {example}, for example")
    return int(text)


def add_cores_option(parser: argparse._ActionsContainer) -> None:
    """Add the option that `cores_of` reads. It is not called `--workers`, which is the number of nodes."""
    parser.add_argument("--cores", metavar="N", help="use at most N cores; default: all that this process may use")


def cores_of(options: argparse.Namespace) -> int:
    """How many processes or threads may work at a time. Raises UsageError."""
    return cores() if options.cores is None else number_of("cores", "--cores", options.cores, 2)


def add_finding_options(parser: argparse._ActionsContainer, examples: str, *, has_from: bool = True) -> None:
    """Add --accept, --baseline, and an option for each kind of report file.

    examples: values of --accept that this command takes. has_from: whether --from exists.
    """
    add_list(parser, "--accept", "FINDING", f"accept this finding, such as {examples}")
    since = "fail only on what is new since --json wrote this file; may be repeated for the parts of a check"
    add_list(parser, "--baseline", "FILE", since)
    for name, kind in REPORT_FILES.items():
        if has_from or not kind.needs_earlier:
            parser.add_argument(f"--{name}", metavar="FILE|-", help=kind.help)


def outputs_of(options: argparse.Namespace) -> OutputOptions:
    """What `prove`, `explore` or `drill` is to report."""
    given = {name: value for name, value in vars(options).items() if value}
    return OutputOptions(
        command=options.command,
        files={name: given[name] for name in REPORT_FILES if name in given},
        folders={name: given[name] for name in ("out", "write_fixes", "checkpoint", "resume") if name in given},
        baseline=options.baseline,
        has_earlier=getattr(options, "earlier", None) is not None,
        saved_dump=given.get("save_dump"),
        is_verbose=options.verbose,
        has_statistics="stats" in given,
        is_strict=options.strict,
    )


def about_one_environment(options: argparse.Namespace) -> str:
    """The first given option that describes a single cluster; empty if there is none."""
    names = ("environment", "nodes", "cluster", "values", "live", "drain")
    return next((f"--{name}" for name in names if getattr(options, name)), "")
