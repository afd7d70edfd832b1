"""`clusterproof drill`: what each event does to each Service, and what to change."""

from __future__ import annotations

import argparse
import os
import sys
from functools import partial
from pathlib import Path

import attrs

from clusterproof.checker.cli.cores_option import workers_of
from clusterproof.checker.cli.drill.gaps import gaps_of
from clusterproof.checker.cli.drill.json_report import json_report
from clusterproof.checker.cli.drill.kustomize import KUSTOMIZATION, Kustomization, write_fixes
from clusterproof.checker.cli.drill.result import DrillResult, planned_drill
from clusterproof.checker.cli.drill.screen import Screen
from clusterproof.checker.cli.input_options import input_fields
from clusterproof.checker.cli.reports.baseline import changes, read_baseline, with_known
from clusterproof.checker.cli.reports.delivery import deliver
from clusterproof.checker.cli.reports.destinations import check_destinations, inputs_of
from clusterproof.checker.cli.reports.output import NOT_WRITTEN, is_written
from clusterproof.checker.cli.reports.progress import ProgressLine
from clusterproof.checker.cli.reports.report_files import Report
from clusterproof.checker.cli.reports.repository import kustomization_in
from clusterproof.checker.cli.reports.terminal import Terminal
from clusterproof.checker.cli.reports.words import counted
from clusterproof.checker.targets.errors import UsageError
from clusterproof.checker.targets.finding import expanded
from clusterproof.checker.targets.request import DrillChoice, Request, parse_settings


def run(options: argparse.Namespace) -> int:
    """Drill, report, and return the exit code."""
    earlier = read_baseline(options.baseline) if options.baseline else None
    _refuse_to_lose_fixes(options.write_fixes)
    workers, progress = workers_of(options), ProgressLine()
    try:
        with progress.stages():
            request = _request(options)
            check_destinations(options, request)
            plan = planned_drill(request)
        result = plan.run(progress.applications, with_scenes=options.html is not None, workers=workers)
    finally:
        progress.close()
    terminal = Terminal.of(sys.stdout)
    since = ""
    if earlier is not None:
        result = attrs.evolve(result, answers=[*with_known(result.answers, earlier)])
        since = changes(result.answers, earlier, options.baseline, terminal, complete=not gaps_of(result))
    report = Report(
        command="drill",
        result=result,
        answers=result.answers,
        exit_code=result.exit_code,
        text=since + Screen(result=result, terminal=terminal, verbose=options.verbose).text(),
        data=partial(json_report, result),
        gaps=gaps_of(result),
        inputs=inputs_of(request),
    )
    code = deliver(report, options)
    if options.write_fixes and not is_written(partial(_write_fixes, result, options)):
        return code or NOT_WRITTEN
    return code


def _request(options: argparse.Namespace) -> Request:
    """The request for these arguments, including the check file."""
    fields = input_fields(options)
    settings = fields.pop("settings") | parse_settings(options.set)
    if options.startup is not None:
        settings["startup"] = options.startup
    choice = DrillChoice(events=tuple(options.event), once=tuple(options.once))
    return expanded(
        Request(target=options.target, settings=settings, accept=tuple(options.accept), drill=choice, **fields)
    )


def _refuse_to_lose_fixes(directory: str) -> None:
    """Raise UsageError for a component that exists: manifests may include it, and need none of its changes again."""
    file = Path(directory, KUSTOMIZATION)
    if directory and file.exists():
        raise UsageError(f"--write-fixes {directory}: {file} exists; remove it, or write the name of another folder")


def _write_fixes(result: DrillResult, options: argparse.Namespace) -> None:
    from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_line

    directory = Path(options.write_fixes)
    found = kustomization_in(Path(options.kustomize[0])) if len(options.kustomize) == 1 else None
    including = Kustomization() if found is None else Kustomization.read(found)
    advice = [each for one in result.drilled for each in one.advice]
    if any(each.patches or each.resources for each in advice):
        written = write_fixes(result.drilled, directory, including, result.written)
        where = "your kustomization.yaml" if found is None else str(found)
        path = os.path.relpath(directory, including.file.parent)  # kustomize accepts only such paths
        note = f"\nWrote {counted(len(written), 'file')}. To use the changes, add this to {where}:"
        print(f"{note}\n  {yaml_line({'components': [path]})[1:-1]}", file=sys.stderr)
    else:  # kustomize refuses a component without changes
        changes = "changes that kustomize can make" if advice else "changes"
        print(f"\nThere are no {changes}, so nothing is written to {directory}.", file=sys.stderr)
    others = [each for each in advice if not (each.patches or each.resources)]
    labels = dict.fromkeys(each.what_to_do for each in others if each.shown.get("kind") == "Node")
    by_hand = dict.fromkeys(each.workload for each in others if each.shown.get("kind") != "Node")
    for what_to_do in labels:
        print(f"\nBy hand: {what_to_do}.", file=sys.stderr)
    if by_hand:
        why = "because kustomize would replace whole lists of a custom kind"
        print(f"\nChange {', '.join(by_hand)} by hand, {why}.", file=sys.stderr)
