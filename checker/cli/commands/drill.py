"""`clusterproof drill`: what each event does to each Service, and what to change."""

import argparse
import sys
from collections.abc import Generator, Sequence
from contextlib import closing, contextmanager
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

import attrs

from clusterproof.checker.answering.resolving import expanded
from clusterproof.checker.cli.drain_option import drain_report, refuse_conflicts, save_dump
from clusterproof.checker.cli.each_environment import Turn, covered_by, each_environment
from clusterproof.checker.cli.explain_option import explain_codes, is_explained
from clusterproof.checker.cli.from_option import planned_comparison
from clusterproof.checker.cli.input_options import input_request
from clusterproof.checker.cli.invocation import InputOptions, Invocation
from clusterproof.checker.cli.paths import has_input, one_target
from clusterproof.checker.cli.ray_option import machines_at, ray_address_of
from clusterproof.checker.cli.shared_options import cores_of
from clusterproof.checker.interrupts import deferred_interrupts, immediate_interrupts
from clusterproof.checker.k8s.drill.change.environments import ReviewPlan
from clusterproof.checker.k8s.drill.change.judging import since_baseline, with_weaknesses
from clusterproof.checker.k8s.drill.change.report import baseline_summary, review_report
from clusterproof.checker.k8s.drill.planning import drilled_names, planned_drill
from clusterproof.checker.k8s.drill.report.coverage import gaps_of, read_text
from clusterproof.checker.k8s.drill.report.drain_data import drain_json
from clusterproof.checker.k8s.drill.report.drain_remarks import node_remarks
from clusterproof.checker.k8s.drill.report.drain_text import drain_text
from clusterproof.checker.k8s.drill.report.json_report import json_report
from clusterproof.checker.k8s.drill.report.notes import note_answer
from clusterproof.checker.k8s.drill.report.overview import summary_of
from clusterproof.checker.k8s.drill.report.screen import Screen, explained_workloads, full_text
from clusterproof.checker.k8s.drill.report.service_map import service_map
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.drill.run import DrillPlan
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.k8s.drill.traces import refuse_large, write_traces
from clusterproof.checker.k8s.drill.written_fixes import deliver_fixes, refuse_to_lose_fixes
from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.maps.mermaid import map_markdown
from clusterproof.checker.reports.conclusion.baseline import baseline_for
from clusterproof.checker.reports.conclusion.source_rows import SourceRow
from clusterproof.checker.reports.diagnostics.comment import Summary
from clusterproof.checker.reports.environments import Environments, of_further
from clusterproof.checker.reports.files.destinations import check_destinations, deliver, inputs_of
from clusterproof.checker.reports.report_files import Report
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.reports.terminal.output import NOT_WRITTEN, is_written
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.reports.terminal.workflow_log import is_github
from clusterproof.checker.request.command_lines import repeating_command
from clusterproof.checker.request.environments import Covered, environment_of, environments_of, in_environment
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.omissions import unit_rows
from clusterproof.checker.request.request import ALL_EVENTS, DrillChoice, Request, is_number
from clusterproof.checker.request.targets import require_input

if TYPE_CHECKING:
    from clusterproof.checker.render.html.document import Document

MAX_COLUMN = 60
MAX_SEED, MAX_PLACEMENTS = 999_999_999, 10_000

type _Drilled = tuple[DrillPlan, DrillResult, str]
"""The plan of an environment, its result, and the folder for its traces."""


def run(options: argparse.Namespace) -> int:
    """Drill, report, and return the exit code."""
    refuse_conflicts(options)
    paths = [options.target] if options.target else []
    if options.explain and all(map(is_explained, options.explain)) and not has_input(options, paths):
        return explain_codes(options.explain)
    with one_target(options, paths) as own:
        return _run(own)


def _run(call: Invocation) -> int:
    options = call.options
    if options.drain:
        return _drain(call)
    refuse_to_lose_fixes(options.write_fixes)
    if options.earlier is None:
        return _one_version(call)
    with closing(ProgressLine()) as progress:
        with progress.stages():
            asked, request, planned = planned_comparison(
                call, partial(_request, options), partial(_needs_plan, options)
            )
        if planned is not None:
            return _compare(Turn(call=call, asked=asked, expanded=request), planned, progress)
    return _without_plan(request, options)


def _one_version(call: Invocation) -> int:
    """Answer for each environment. --explain and --write-fixes are about the default one, which the report names."""
    options = call.options
    with closing(ProgressLine()) as progress, progress.stages():
        asked = _request(options, call.inputs)
        request = expanded(asked)
    require_input(request, call.inputs.target)
    check_destinations(call.outputs, request)
    save_dump(options, request)
    if not _needs_plan(options, request):
        return _without_plan(request, options)
    whole, drilled = Turn(call=call, asked=asked, expanded=request), list[_Drilled]()
    covered = Covered() if options.explain or options.write_fixes else covered_by(whole)
    answer = partial(_report_of_environment, drilled)
    with deferred_interrupts():
        report = _joined(each_environment(whole, covered, answer), options) if covered.names else answer(whole)
        code = deliver(attrs.evolve(report, inputs=inputs_of(request)), call.outputs)
        for plan, result, out in drilled if options.out else ():
            if not is_written(partial(_save_traces, plan, result, Path(out))):
                return code or NOT_WRITTEN
        return _write_fixes(report.result, options, code)


def _without_plan(request: Request, options: argparse.Namespace) -> int:
    return _list_units(request) if options.list_units else explain_codes(options.explain)


def _needs_plan(options: argparse.Namespace, request: Request) -> bool:
    """False if the user asks only for units or codes. A Service or workload that is named like a code comes first."""
    if options.list_units:
        return False
    if not options.explain or not all(map(is_explained, options.explain)):
        return True
    return not drilled_names(request).isdisjoint(options.explain)


def _report_of_environment(drilled: list[_Drilled], turn: Turn) -> Report:
    """Drill one environment, and add it to a list. Raises UsageError, and KeyboardInterrupt before it has a plan."""
    options, outputs, request = turn.call.options, turn.call.outputs, turn.expanded
    name = environment_of(request)
    is_further = name in outputs.environments[1:]
    baseline = baseline_for(request, outputs) if options.baseline else None
    with closing(ProgressLine()) as progress:
        with immediate_interrupts(), progress.stages():
            if is_further:  # it has further inputs, and a folder of its own
                check_destinations(outputs, request)
            plan = planned_drill(request)
        explained = _explained_rows(plan, options)
        if options.out:
            refuse_large(plan.cluster)
        found = _drilled(plan, turn.call, explained, progress)
    result = attrs.evolve(found if baseline is None else since_baseline(found, baseline), is_strict=options.strict)
    result = with_weaknesses(result, request.drill)
    drilled.append((plan, result, outputs.out))
    left_out = () if turn.environment else environments_of(request)[1:]
    summary = None if baseline is None else baseline_summary(result, baseline, options.baseline, left_out)
    report = _report(result, summary, turn, explained, plan.facts.manifests.status.inventory.context)
    return _as_one_of_several(report, name) if turn.environment else report


def _joined(found: Environments, options: argparse.Namespace) -> Report:
    """The one report on several environments. The differences from a baseline need the whole text of each."""
    report = found.report(Terminal.of(sys.stdout), is_whole=bool(options.verbose or options.baseline))
    (_, first), *further = found.reports.items()
    items = [
        attrs.evolve(item, text=f"{name}: {item.text}")
        for name, each in found.shown.items()
        for item in (each.summary.items if each.summary else ())
    ]
    return attrs.evolve(
        report,
        warnings=[*first.warnings, *(of_further(name, one) for name, each in further for one in each.warnings)],
        summary=Summary(headline=report.headline, items=items) if options.baseline else None,
        diagram=next(iter(found.shown.values())).diagram,
    )


@deferred_interrupts()
def _compare(whole: Turn, planned: ReviewPlan, progress: ProgressLine) -> int:
    """Answer --from, and return the exit code. --explain and --write-fixes are about the default environment."""
    options, asked = whole.call.options, whole.asked
    explained = _explained_rows(planned.first.new, options)
    is_asked = bool(options.verbose or explained or options.write_fixes)
    with _runner(options, progress) as runner:
        review = planned.run(runner, has_scenes=_has_scenes(options), needs_fixes=is_asked, is_whole=bool(explained))
    reports = {}
    for name, each in review.results.items():
        turn = attrs.evolve(whole, asked=in_environment(asked, name) if review.has_choice else asked)
        reports[name] = _report(each.result, None, turn, explained if each is review.first else ())
    report = review_report(review, reports, Terminal.of(sys.stdout), verbose=options.verbose)
    page = partial(_page_of_change, report, asked)
    code = deliver(attrs.evolve(report, inputs=inputs_of(whole.expanded), document=page), whole.call.outputs)
    return _write_fixes(review.first.ordinary, options, code)


def _has_scenes(options: argparse.Namespace) -> bool:
    """A page shows the steps of each cell, and so does --explain with -v."""
    return bool(options.html or (options.explain and options.verbose))


def _explained_rows(plan: DrillPlan, options: argparse.Namespace) -> list[str]:
    return [row for name in options.explain for row in plan.rows_called(name, "--explain")]


def _write_fixes(result: DrillResult, options: argparse.Namespace, code: int) -> int:
    """Answer --write-fixes, and return the exit code. code: that of the report."""
    folder = options.write_fixes
    if folder and not is_written(partial(deliver_fixes, result, Path(folder), cores_of(options))):
        return code or NOT_WRITTEN
    return code


def _drain(call: Invocation) -> int:
    """Answer --drain, and return the exit code."""
    options = call.options
    with closing(ProgressLine()) as progress, progress.stages():
        request = expanded(_request(options, call.inputs))
    check_destinations(call.outputs, request)
    save_dump(options, request)
    with closing(progress), progress.stages():
        report = drain_report(options, request)
    return deliver(report, call.outputs)


def _report(
    result: DrillResult, summary: Summary | None, turn: Turn, explained: Sequence[str], context: str = ""
) -> Report:
    """The report. Differences stand alone, unless the user asks for more. context: that of kubectl."""
    options, terminal = turn.call.options, Terminal.of(sys.stdout)
    parts = [summary.text(terminal, is_whole=options.verbose)] if summary else []
    if result.drain is not None and not (summary or explained):
        remarks = () if options.verbose else node_remarks(result, result.drain)
        parts.append(drain_text(result.drain, terminal, verbose=options.verbose, context=context, remarks=remarks))
    if not (parts or result.is_change) or ((options.verbose or explained) and result.all_rows):
        parts.append(
            full_text(result, terminal, explained) if options.verbose or explained else Screen(result).text(terminal)
        )
    return Report(
        command="drill",
        result=result,
        answers=result.answers,
        conclusion=result.conclusion,
        text="\n".join(parts),
        summary=summary,
        data=lambda: json_report(result) | ({"drain": drain_json(result.drain, context)} if result.drain else {}),
        diagram=lambda: map_markdown(service_map(result)),
        document=partial(_document, result, turn.asked),
        comment=partial(summary_of, result),
        warnings=[*map(note_answer, result.notes)],
        gaps=[*gaps_of(result)],
    )


def _as_one_of_several(report: Report, environment: str) -> Report:
    """The report with what the joined one shows of it: a row, and the assumptions."""
    result: DrillResult = report.result
    screen = Screen(result)
    row = SourceRow(word=result.conclusion.word, name=environment, text=f"{read_text(result)}. {screen.outcome}")
    return attrs.evolve(
        report, rows=[row], comment=lambda: attrs.evolve(summary_of(result), passages=[*screen.passages()])
    )


def _document(result: DrillResult, asked: Request) -> Document:
    from clusterproof.checker.k8s.drill.report.html_report import drill_document  # only --html needs it

    return drill_document(result, asked)


def _page_of_change(worst: Report, asked: Request) -> Document:
    """It shows one environment, and has the command for all."""
    assert worst.document is not None
    return attrs.evolve(worst.document(), command=repeating_command(asked, "drill"))


def _save_traces(plan: DrillPlan, result: DrillResult, directory: Path) -> None:
    for line in write_traces(plan, result, directory):
        print(line, file=sys.stderr)


def _drilled(plan: DrillPlan, call: Invocation, explained: Sequence[str], progress: ProgressLine) -> DrillResult:
    """The result for one version."""
    options = call.options
    is_whole = bool(options.verbose or options.write_fixes or options.baseline)

    def before_fixes(result: DrillResult) -> set[str] | None:
        """Show the causes, and limit the search to the fixes that the screen has space for."""
        if progress.stream.isatty():
            progress.preview(Screen(result).preview)
        if is_whole:
            return None
        return explained_workloads(result, explained) if explained else Screen(result).needs_fixes()

    with _runner(options, progress) as runner:
        return plan.run(
            runner,
            has_scenes=_has_scenes(options),
            has_fixes=not (options.node or options.zone) or bool(options.write_fixes),
            is_brief=not (is_whole or explained or options.out or call.outputs.files or is_github()),
            always_confirms=is_whole or bool(explained),
            before_fixes=before_fixes,
        )


@contextmanager
def _runner(options: argparse.Namespace, progress: ProgressLine) -> Generator[Runner]:
    address = ray_address_of(options, is_cluster=True)
    with closing(progress), machines_at(address, progress.say) as machines:
        yield Runner(cores=cores_of(options), machines=machines, progress=progress.tasks)


def _number(text: str | None, option: str, maximum: int) -> int | None:
    """The value of an option; None if it is not given. Raises UsageError."""
    if text is not None and not (is_number(text) and int(text) <= maximum):
        raise UsageError(f"{option} {text}: write a whole number from 0 to {maximum}")
    return None if text is None else int(text)


def _request(options: argparse.Namespace, inputs: InputOptions) -> Request:
    """The request for these arguments, before it is expanded."""
    request = input_request(options, inputs)
    settings = dict(request.settings)
    if options.startup is not None:
        settings["startup"] = options.startup
    named = tuple(each for each in options.event if each != ALL_EVENTS)
    if named and ALL_EVENTS in options.event:
        raise UsageError(f"--event {ALL_EVENTS} includes the other events; leave out either it or --event {named[0]}")
    choice = DrillChoice(
        events=("drain",) if options.drain else named,
        has_all_events=ALL_EVENTS in options.event,
        once=tuple(options.once),
        twice=tuple(options.twice),
        kinds=tuple(options.kinds),
        fail_on=options.fail_on or "",
        healthy=options.healthy,
        now=options.now,
        node=tuple(dict.fromkeys(options.drain or options.node)),
        only_drains=bool(options.drain),
        zone=options.zone,
        seed=_number(options.seed, "--seed", MAX_SEED),
        placements=_number(options.placements, "--placements", MAX_PLACEMENTS),
    )
    return attrs.evolve(request, settings=settings, accept=tuple(options.accept), drill=choice)


def _list_units(request: Request) -> int:
    """Print a line for each unit of the folders."""
    rows = [row for each in request.rendered.values() for row in unit_rows(each)]
    if not request.rendered:
        raise UsageError("--list-units lists what is in a folder; add -f FOLDER")
    kinds, names = (min(max((len(row[key]) for row in rows), default=0), MAX_COLUMN) for key in ("kind", "name"))
    lines = [f"{row['kind']:{kinds}}  {row['name']:{names}}  {row['status']}" for row in rows]
    lines += (
        f"Environments: {', '.join(each.environments)}" for each in request.rendered.values() if each.environments
    )
    print("\n".join(map(printable, lines or ["There are no manifests."])))
    return 0
