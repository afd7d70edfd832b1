"""`clusterproof init`: writes a clusterproof.yaml from what the folder seems to deploy."""

from __future__ import annotations

import argparse
import os
import shlex
import sys
from collections.abc import Iterator, Sequence
from contextlib import closing, suppress
from pathlib import Path

from attrs import evolve

from clusterproof.checker.inputs.repository.declared import read_declared
from clusterproof.checker.inputs.repository.environments import named
from clusterproof.checker.inputs.repository.guessing.proposal import Entry, Proposal, proposal_for, read_entries
from clusterproof.checker.inputs.repository.guessing.reach import workloads_in
from clusterproof.checker.inputs.repository.isolation.border import repository_of
from clusterproof.checker.inputs.repository.units import Rendered
from clusterproof.checker.inputs.repository.workspace import Settings
from clusterproof.checker.inputs.targets.check_file import read_check_file
from clusterproof.checker.inputs.targets.check_file_keys import OWN_FILES
from clusterproof.checker.inputs.targets.errors import UsageError, unknown
from clusterproof.checker.inputs.targets.omissions import summary
from clusterproof.checker.inputs.targets.request import is_number
from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.progress import ProgressLine
from clusterproof.checker.reports.starter_file import MAX_COMMENTED, check_file_text
from clusterproof.checker.reports.starter_workflow import workflow_text
from clusterproof.checker.stages import stage
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.load import load_objects
from clusterproof.paths import relative_path
from clusterproof.wording import counted, listed

WORKFLOW = Path(".github", "workflows", "clusterproof.yml")
MAX_ENVIRONMENTS = 4
"""Each one is rendered, so further ones are only named."""
MAX_QUESTIONS = 3
MAX_NAMES = 5


def run(options: argparse.Namespace) -> int:
    """Write the files, and say what is left to do."""
    folder = Path(options.folder)
    if not folder.is_dir():
        raise UsageError(f"{folder} is not a folder; write the folder of your repository")
    existing = next((folder / each for each in OWN_FILES if os.path.lexists(folder / each)), None)
    if existing and not options.print:
        if not options.workflow:
            raise UsageError(f"{existing} exists, and init overwrites nothing; --print shows what it would write")
        _write_workflow(folder, has_commands=False, has_events=_has_events(existing))
        return 0
    settings = Settings(programs=True, fetch=options.fetch, progress=lambda unit: stage(f"rendering {unit}"))
    with settings.memo.in_use():
        _propose(folder, options, settings)
    return 0


def _propose(folder: Path, options: argparse.Namespace, settings: Settings) -> None:
    proposals = _proposals(folder, options.environment, settings)
    if options.print:
        print(check_file_text(proposals, {}), end="")
        return
    is_terminal = sys.stdin is not None and sys.stdin.isatty() and sys.stdout.isatty()
    proposals = _with_answers(proposals) if is_terminal else proposals
    if not _has_sources(proposals[0]):
        draft = f"`{_command('init', folder)} --print` shows a draft to finish and save as {OWN_FILES[0]}"
        charts = _charts_without_values(proposals[0])
        why = f" (the values of {charts} give no valid objects)" if charts else ""
        raise UsageError(f"found no source that can be drilled as it is{why}, so nothing was written; {draft}")
    scope = _asked_scope() if is_terminal else {}
    has_workflow = os.path.lexists(_root(folder) / WORKFLOW)
    wants_workflow = options.workflow or (is_terminal and not has_workflow and _is_yes("Add a workflow for GitHub?"))
    _create(folder / OWN_FILES[0], check_file_text(proposals, scope))
    with closing(ProgressLine()) as progress, progress.stages():
        lines = [*_summary(folder, proposals, settings)]
    print(*map(printable, lines), sep="\n")
    if wants_workflow:
        _write_workflow(folder, has_commands=_has_commands(proposals[0]), has_events=True)
    elif not (has_workflow or is_terminal):
        print(f"To check each pull request on GitHub: {_command('init', folder)} --workflow")


def _proposals(folder: Path, wanted: str, settings: Settings) -> list[Proposal]:
    """The proposal for the default environment, and for the next few."""
    with closing(ProgressLine()) as progress, progress.stages():
        first = proposal_for(folder, evolve(settings, environment=wanted))
        if wanted and not named(wanted, [*first.environments]):
            raise unknown("environment", wanted, first.environments, "--environment")
        others = [each for each in first.environments if each != first.environment and not wanted]
        rest = [proposal_for(folder, evolve(settings, environment=each)) for each in others[: MAX_ENVIRONMENTS - 1]]
    rest = [each for each in rest if _has_sources(each)]
    if not first.environment and any(each.environment == "default" for each in rest):
        first = evolve(first, environment="unnamed")
    by_name = {first.environment: first}
    for each in rest:  # two spellings may lead to one environment
        by_name.setdefault(each.environment, each)
    return [*by_name.values()]


def _has_sources(proposal: Proposal) -> bool:
    return any(not each.doubt for each in proposal.entries)


def _with_answers(proposals: Sequence[Proposal]) -> list[Proposal]:
    """Ask about the first few doubtful units."""
    doubtful = [each for each in proposals[0].entries if each.is_question][:MAX_QUESTIONS]
    deployed = {each.name for each in doubtful if _is_yes(f"Is {printable(each.name)} deployed?")}
    return [
        evolve(each, entries=[evolve(one, doubt="") if one.name in deployed else one for one in each.entries])
        for each in proposals
    ]


def _asked_scope() -> dict[str, int]:
    workers = _asked_number("How many worker nodes does the cluster have?", 999)
    zones = workers and _asked_number("In how many zones?", workers)
    return {key: number for key, number in (("workers", workers), ("zones", zones)) if number}


def _asked_number(question: str, most: int) -> int:
    """A number from 1 on; 0 if the user gives none."""
    while answer := _answer(f"{question} [Enter: unknown]"):
        if is_number(answer) and 0 < int(answer) <= most:
            return int(answer)
        print(f"Write a number from 1 to {most}.")
    return 0


def _is_yes(question: str) -> bool:
    return _answer(f"{question} [y/N]").lower() in ("y", "yes")


def _answer(question: str) -> str:
    try:
        return input(f"{question} ").strip()
    except EOFError:
        return ""


def _summary(folder: Path, proposals: Sequence[Proposal], settings: Settings) -> Iterator[str]:
    """What the written file deploys in its default environment, and what its comments would add."""
    first = proposals[0]
    active = [each for each in first.entries if not each.doubt]
    names = [each.environment or "default" for each in proposals]
    others = f" (other guessed environments: {', '.join(names[1:])})" if names[1:] else ""
    where = f" for {names[0]}{others}" if first.environment else ""
    yield f"Wrote {folder / OWN_FILES[0]} with {counted(len(active), 'source')}{where}:"
    yield from _read_back(folder / OWN_FILES[0], active, settings)
    if commented := [each for each in first.entries if each.doubt]:
        yield "Commented out (the file says why):"
        for each in commented[:MAX_COMMENTED]:
            yield f"  {each.source.kind}: {each.name}  {_if_switched_on(each, folder, settings)}"
        if rest := commented[MAX_COMMENTED:]:
            yield f"  and {len(rest)} more"
    consent = " --run-commands" if _has_commands(first) else ""
    check, drill = (_command(f"{name} -f" if folder.parts else name, folder) + consent for name in ("check", "drill"))
    yield "This is a guess. Correct the file, then run:"
    yield f"  {check}  # does every workload recover from every event?"
    yield f"  {drill}  # what goes down meanwhile, and for how long?"


def _read_back(file: Path, entries: Sequence[Entry], settings: Settings) -> Iterator[str]:
    """The workloads of each source, read from the file as every other command will."""
    request = read_check_file(file)
    assert request is not None
    (declaration,) = request.declarations
    deployed = read_declared(declaration, settings)
    units = grouped((each.listed_as, each) for each in deployed.units)
    to_do = {each.source.text: each.to_do for each in entries}
    for source in declaration.sources:
        yield f"  {source.kind}: {source.text}  {_workloads_text(units.get(source, ()))}"
        if to_do[source.text]:
            yield f"    TODO: {to_do[source.text]}"
    if not deployed.resources:  # the lines above say why
        return
    try:
        load_objects([file], folders={str(file): deployed.contents})
    except ManifestError as error:
        yield "TODO: `check` fails for this. Correct it, or list the files that are not deployed under `exclude`:"
        yield f"  {error}"


def _if_switched_on(entry: Entry, folder: Path, settings: Settings) -> str:
    if entry.needs_values:
        return "its values give no valid objects"
    try:
        return _workloads_text(read_entries([entry], (), folder, settings).units)
    except ManifestError:
        return "cannot be read as it is"


def _workloads_text(units: Sequence[Rendered]) -> str:
    keys = ((each.kind, each.namespace or "default", each.name) for unit in units for each in workloads_in(unit))
    names = [name for _, _, name in dict.fromkeys(keys)]
    parts = [f"{counted(len(names), 'workload')}: {listed(names, MAX_NAMES)}"] if names else []
    if omitted := [each for unit in units for each in unit.omitted]:
        parts.append(f"not read: {summary(omitted)}")
    if errors := sum(len(unit.errors) for unit in units):
        parts.append(f"{counted(errors, 'file')} with errors")
    return "; ".join(parts) or "no workloads of its own"


def _charts_without_values(proposal: Proposal) -> str:
    return listed([each.name for each in proposal.entries if each.needs_values], MAX_NAMES)


def _has_commands(proposal: Proposal) -> bool:
    return any("command" in each.fields and not each.doubt for each in proposal.entries)


def _command(name: str, folder: Path) -> str:
    return f"clusterproof {name}" + (f" {shlex.quote(str(folder))}" if folder.parts else "")


def _root(folder: Path) -> Path:
    return Path(relative_path(repository_of(folder.resolve()) or folder))


def _has_events(file: Path) -> bool:
    with suppress(ManifestError, UsageError):  # the commands of the workflow will say what is wrong
        request = read_check_file(file)
        return request is not None and bool(request.events)
    return False


def _write_workflow(folder: Path, *, has_commands: bool, has_events: bool) -> None:
    root = _root(folder)
    file = root / WORKFLOW
    if not file.parent.resolve().is_relative_to(root.resolve()):
        raise UsageError(f"{file.parent} is a link out of the repository, so nothing is written there")
    if os.path.lexists(file):
        raise UsageError(f"{file} exists, and init overwrites nothing")
    options = f"-f {shlex.quote(Path(relative_path(folder, root)).as_posix())}"
    file.parent.mkdir(parents=True, exist_ok=True)
    _create(file, workflow_text(options, has_commands=has_commands, has_events=has_events))
    print(printable(f"Wrote {file}. Replace OWNER in it by the account that has your copy of clusterproof."))


def _create(file: Path, text: str) -> None:
    """Write a new file, or none. Raises OSError, also if it has appeared in the meantime."""
    stream = file.open("x", encoding="utf-8", errors="backslashreplace")
    try:
        with stream:
            stream.write(text)
    except OSError as error:
        file.unlink()
        raise OSError(error.errno, error.strerror, str(file)) from None
