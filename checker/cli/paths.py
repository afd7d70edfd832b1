"""The input of `prove`, `explore` and `drill`: the paths that the user has typed, or else the nearest one."""

import argparse
import os
import sys
from collections.abc import Generator, Sequence
from contextlib import contextmanager
from pathlib import Path

from attrs import evolve

from clusterproof.checker.cli.invocation import InputOptions, Invocation
from clusterproof.checker.cli.shared_options import outputs_of
from clusterproof.checker.cli.skipped_specifications import with_skipped
from clusterproof.checker.reports.output_options import OutputOptions
from clusterproof.checker.request import builtins
from clusterproof.checker.request.command_lines import SEARCHES
from clusterproof.checker.request.errors import NoWorkloadError, UsageError, one_line
from clusterproof.checker.request.programs import STANDARD_INPUT
from clusterproof.checker.request.targets import is_python
from clusterproof.wording import dashed


@contextmanager
def each_target(options: argparse.Namespace, paths: Sequence[str]) -> Generator[list[Invocation]]:
    """An invocation for each system or check file among the paths. All other paths are manifests. Raises UsageError."""
    is_named = has_input(options, paths)
    runs = _sorted(options, paths if is_named else [_nearest_path(options.command)])
    if is_named and options.command in SEARCHES:
        runs = [with_skipped(each, (*filter(is_python, paths), options.python)) for each in runs]
        runs = [each for each in runs if each.has_manifests or each.outputs.skipped]
    try:
        yield runs
    except Exception as error:
        if runs[0].inputs.filename and (told := _with_an_offer(error, runs[0].outputs)):
            raise told from None
        raise
    finally:
        if not is_named and _has_unread_input():  # only by now has a slow command written to the pipe
            instead = f"clusterproof {options.command} -"
            _say(f"standard input was not read; to check it instead of the folder, write `{instead}`")


@contextmanager
def one_target(options: argparse.Namespace, paths: Sequence[str]) -> Generator[Invocation]:
    """Like `each_target`, for a command that takes only one system or check file."""
    with each_target(options, paths) as (first, *others):
        if others:
            both = f"{first.inputs.name} and {others[0].inputs.name}"
            raise UsageError(f"{both} each need a check of their own; write only one of them")
        yield first


def has_input(options: argparse.Namespace, paths: Sequence[str]) -> bool:
    """Whether the user has named something to read."""
    return bool(paths or options.filename or options.kustomize or options.live or getattr(options, "python", ""))


def _nearest_path(command: str) -> str:
    from clusterproof.checker.k8s.reading.expanding import nearest_input  # loads the model

    path, check_file = nearest_input()
    if check_file and check_file.parent != Path():
        _say(f"using {check_file}; to check only this folder, write `clusterproof {command} .`")
    return path


def _say(notice: str) -> None:
    print(f"clusterproof: {notice}", file=sys.stderr)


def _has_unread_input() -> bool:
    """Whether text waits on standard input. It is not read, because CI systems give pipes that never close."""
    if sys.platform == "win32" or sys.stdin is None:
        return False
    import fcntl  # Windows lacks these
    import termios

    try:
        return not sys.stdin.isatty() and any(fcntl.ioctl(sys.stdin.fileno(), termios.FIONREAD, bytes(4)))
    except OSError, ValueError:  # it is closed, a device such as /dev/null, or no real file
        return False


def _with_an_offer(error: Exception, outputs: OutputOptions) -> UsageError | None:
    """For an error about manifests with nothing to check, one that offers the specifications there, or an example."""
    from clusterproof.models.kubernetes.manifests.errors import NoManifestsError  # loads the model

    example = f"To try an example, run `clusterproof {outputs.command} {builtins.DEFAULT}`."
    offer = next((each.text for each in outputs.skipped), example)
    if isinstance(error, NoManifestsError):
        return UsageError(f"{error.file}: there are no manifests in this folder. {offer}")
    if not isinstance(error, NoWorkloadError):
        return None
    told = UsageError(f"{one_line(error)}. {offer}")
    if error.has_unread_parts:  # its notes say how to read them
        told.__notes__ = getattr(error, "__notes__", [])
    return told


def _sorted(options: argparse.Namespace, paths: Sequence[str]) -> list[Invocation]:
    """The invocations with each path as their target, or among their manifests."""
    if not all(paths):
        raise UsageError("a path is empty; write a file or a folder, or . for the current folder")
    targets = [each for each in paths if _is_target(each, is_alone=len(paths) == 1)]
    manifests = [each for each in paths if each not in targets]
    if not targets or (manifests and not all(map(os.path.isfile, targets))):
        runs = [("", manifests), *((each, []) for each in targets)]  # only check files take further manifests
    else:
        runs = [(each, manifests) for each in targets]
    inputs, outputs = InputOptions.of(options), outputs_of(options)
    return [
        Invocation(
            options=options,
            inputs=evolve(inputs, target=target, filename=[*own, *inputs.filename]),
            outputs=evolve(outputs, target=target),
            began=options.began,
        )
        for target, own in runs
    ]


def _is_target(path: str, *, is_alone: bool) -> bool:
    """Whether a word names a system or a check file. A folder called `shop` comes before the example of that name.

    is_alone: whether it is the only word. An unknown one is then a target, so that a misspelt name gets a suggestion.
    """
    if path == STANDARD_INPUT or "://" in path:
        return False
    if not os.path.lexists(path):
        return is_alone or is_python(path) or dashed(path) in builtins.names()
    if not os.path.isfile(path):  # noqa: PTH113 (never raises)
        return False
    from clusterproof.checker.k8s.reading.check_file import is_check_file  # loads the model

    return is_check_file(path)
