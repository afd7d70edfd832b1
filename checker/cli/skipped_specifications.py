"""The specifications in a folder that the user has named. Only its manifests are searched, so the run is incomplete.

They are recognized by their text, because only a file that the user has named may run.
"""

import re
import shlex
import sys
from collections.abc import Sequence
from functools import partial
from pathlib import Path

import attrs

from clusterproof.checker.cli.invocation import Invocation
from clusterproof.checker.render.html.document import Document, Table
from clusterproof.checker.reports.conclusion.breakage import Breakage
from clusterproof.checker.reports.conclusion.gaps import Gap
from clusterproof.checker.reports.environments import report_without_search
from clusterproof.checker.reports.files.destinations import check_destinations
from clusterproof.checker.reports.report_files import Report
from clusterproof.checker.reports.repository import in_repository
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.request.check_file_keys import OWN_FILES
from clusterproof.checker.request.command_lines import command_of
from clusterproof.checker.request.request import Request
from clusterproof.wording import counted, listed

_IMPORT = re.compile(r"^\s*(?:from|import) +(\w+)", re.MULTILINE)
_SYSTEM = re.compile(r"^(system *(:.*)?=|def system\(|from clusterproof\S* import .*\bsystem\b(?! as))", re.MULTILINE)
_TEST = re.compile(r"(.*/)?(tests?/.*|test_[^/]*|[^/]*_test\.py|conftest\.py)")


def with_skipped(call: Invocation, targets: Sequence[str]) -> Invocation:
    """The invocation with a gap for the specifications that no target names.

    A folder that has only specifications is not read, because it would be refused.
    """
    inputs, named = call.inputs, {_file_of(each).resolve() for each in targets}
    files, manifests = list[Path](), list[str]()
    for name in inputs.filename:
        found, has_manifests = _contents(Path(name))
        files += (each for each in found if each.resolve() not in named)
        if has_manifests or not found or inputs.target or inputs.python:
            manifests.append(name)
    skipped = [_gap([*dict.fromkeys(map(str, files))], call.outputs.command)] if files else []
    return attrs.evolve(
        call,
        inputs=attrs.evolve(inputs, filename=manifests or inputs.filename),
        outputs=attrs.evolve(call.outputs, skipped=skipped),
        has_manifests=bool(manifests or inputs.kustomize or inputs.live or not inputs.filename),
    )


def _file_of(target: str) -> Path:
    where = target.rpartition(":")[0]
    return Path(where if where.endswith(".py") else f"{where.replace('.', '/')}.py")


def _contents(folder: Path) -> tuple[list[Path], bool]:
    """The specifications below a folder, and whether it may have manifests, too."""
    from clusterproof.models.kubernetes.manifests.errors import ManifestError  # loads the model
    from clusterproof.models.kubernetes.manifests.files import files_in

    try:
        found = files_in(folder, also=lambda each: each.suffix == ".py", follows=Path.is_file)
    except ManifestError:  # it is no folder, or its reader will say what is wrong
        return [], True
    declared = {each.parent for each in found.files if each.name in OWN_FILES}
    code = [each for each in found.files if each.suffix == ".py"]
    texts = {each: _text(each) for each in code if not _TEST.fullmatch(each.relative_to(folder).as_posix())}
    imports = {each: {*_IMPORT.findall(text)} for each, text in texts.items()}
    # Several specifications may take their components from one module, and import nothing else.
    modules = {"clusterproof", *(each.stem for each in texts if "clusterproof" in imports[each])}
    systems = (each for each, text in texts.items() if imports[each] & modules and _SYSTEM.search(text))
    return [each for each in systems if declared.isdisjoint(each.parents)], len(found.files + found.links) > len(code)


def _text(file: Path) -> str:
    """A mistake in the syntax or the encoding must not hide a specification."""
    try:
        return file.read_text(encoding="utf-8-sig", errors="replace")
    except OSError:
        return ""


def _gap(files: Sequence[str], command: str) -> Gap:
    start = f"clusterproof {command} "
    line = start + (" " if command == "explore" else f" && {start}").join(map(shlex.quote, files))
    text = f"Skipped {counted(len(files), 'specification')}, because Python runs only if you name it. Run: {line}"
    return Gap(
        kind="left out", text=text, command=line, about=listed(files), file=in_repository(files[0], 1)[0], line=1
    )


def skipped_report(call: Invocation) -> Report:
    """The report that only names the skipped specifications. Raises UsageError."""
    asked, outputs = Request(manifests=tuple(call.inputs.filename)), call.outputs
    check_destinations(outputs, asked)
    report = report_without_search(listed(asked.manifests), Breakage(gaps=outputs.skipped), Terminal.of(sys.stdout))
    title, line = f"clusterproof {outputs.command}", command_of(asked, outputs.command)
    page = partial(Document, title=title, command=line, headline=report.headline, grade="waiting", table=Table.of(()))
    return attrs.evolve(report, command="explore" if outputs.command == "explore" else report.command, document=page)
