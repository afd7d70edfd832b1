"""The words for what a drill covers and what it leaves out: on the screen, in JSON, and as gaps in report files."""

from collections import Counter
from collections.abc import Iterable, Iterator
from typing import Any

from clusterproof.checker.k8s.cluster.programs import is_load_generator
from clusterproof.checker.k8s.drill.plan.coverage import Coverage
from clusterproof.checker.k8s.drill.report.words import workload_names
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.mistakes.changes.version import is_one_object
from clusterproof.checker.reports.conclusion.gaps import Gap
from clusterproof.checker.request import omissions
from clusterproof.checker.request.omissions import (
    choices,
    fixtures,
    needed_values,
    rendering_assumptions,
    sentence,
    summary,
    unit_rows,
)
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.omissions import Reason
from clusterproof.models.kubernetes.setup.workloads import full_name, replicas_of
from clusterproof.notices import Place, as_notices
from clusterproof.wording import counted, listed

INTERRUPTED = "The drill was interrupted before all placements and fixes were tried."
_WITHOUT_DETAILS = {
    Reason.OPERATOR: "a controller that is not simulated makes the pods",
    Reason.REMOTE: "nothing is downloaded without --fetch",
}
_SOURCES = {".": "this folder", "-": "standard input"}
_COUNTED = (Reason.INTERRUPTED, Reason.NO_PROGRAM, Reason.NOT_ALLOWED, Reason.FORBIDDEN, *_WITHOUT_DETAILS)
"""The default report gives no line to each omission with one of these reasons."""


def coverage_text(coverage: Coverage) -> str:
    """The numbers, in a few sentences."""
    in_part = f", {coverage.in_part} of them only in part" * bool(coverage.in_part)
    counted_ones = (each for each in coverage.omitted if each.name and each.reason is not Reason.INTERRUPTED)
    sources = " (a source counts as one)" * any(not is_one_object(each) for each in counted_ones)
    parts = [f"Drilled {coverage.drilled} of {counted(coverage.workloads, 'workload')}{sources}{in_part}."]
    if coverage.omitted:
        parts.append(f"Not drilled: {summary(coverage.omitted)}.")
    if coverage.unknown_kinds:
        parts.append(f"It is not known whether these kinds make pods: {listed(coverage.unknown_kinds)}.")
    if others := _left_out(coverage):
        parts.append(f"Left out on purpose: {'; '.join(others)}.")
    return " ".join(parts)


def _left_out(coverage: Coverage, drilled: Iterable[str] = ()) -> list[str]:
    """drilled: the workloads that a name must not be mistaken for."""
    others = [counted(count, kind) for kind, count in Counter(coverage.jobs).items()]
    names = workload_names([*map(full_name, coverage.idle), *drilled])
    idle = grouped((is_load_generator(e) and replicas_of(e) != 0, names[full_name(e)]) for e in coverage.idle)
    others += [f"{listed(own)} ({'taken for a load test' if loads else '0 replicas'})" for loads, own in idle.items()]
    return others


def read_text(result: DrillResult) -> str:
    """The first line of a report: what was read, and what was skipped."""
    coverage = result.coverage
    text = f"Read {counted(coverage.drilled, 'workload')}"
    if result.is_interrupted:
        text = f"Interrupted: {'answers are' if result.not_drilled else 'outages and fixes may be'} missing. {text}"
    text = " ".join([*needed_values(coverage.folders), text])
    if result.request is not None and not result.request.manifests and not coverage.folders:
        return f"{text} of the built-in example. For your own, run `clusterproof init` or add -f FOLDER."
    units = [each for folder in coverage.folders for each in folder.units if each.resources]
    idle = {*map(full_name, coverage.idle)}
    weights = Counter(unit for name, unit in coverage.units.items() if name not in idle)
    sources = [each.unit.name for each, _ in weights.most_common()]
    sources += (each.file for name, each in result.sources.items() if name not in coverage.units)
    if named := [*dict.fromkeys(_SOURCES.get(each, each) for each in sources)]:
        text += f" from {listed(named, 2)}"
    chosen = (each for each in coverage.folders if each.environment and (each.declaration or each.environments[1:]))
    marks = [f"environment {each.environment}" for each in chosen]
    if any(each.has_guessed_sources for each in coverage.folders):
        marks.append("guessed")
    if defaults := sum(each.has_default_values for each in units):
        marks.append(f"{counted(defaults, 'chart')} with default values")
    if marks:
        text += f" ({', '.join(marks)})"
    return f"{text}; skipped {summary(coverage.omitted)}" if coverage.omitted else text


def unsimulated(result: DrillResult) -> str:
    """One line on the objects that were read and not simulated; empty if there are none."""
    unread = [each.objects[0] for each in result.notes if each.rule == "unread-kind"]
    names = [f"{each.kind}/{each.name}" for each in unread]
    names += (kind for kind in result.coverage.unknown_kinds if all(kind != each.kind for each in unread))
    parts = [*filter(None, [listed(names)]), *_left_out(result.coverage, result.sources)]
    return f"Not simulated: {'; '.join(parts)}." if parts else ""


def missing_part(coverage: Coverage) -> str:
    """The sentence that comes before any finding; empty unless an essential unit is missing."""
    return omissions.headline(coverage.folders)


def assumed_sources(coverage: Coverage, *, verbose: bool) -> Iterator[str]:
    """A sentence for each assumption with which the charts were rendered."""
    notices = as_notices(rendering_assumptions(coverage.folders))
    return (f"Assumed: {each}" for each in notices if verbose or each.place is Place.SOURCES)


def coverage_lines(coverage: Coverage) -> Iterator[str]:
    """The numbers, the refused objects, and the choices that were made in folders."""
    yield from filter(None, (missing_part(coverage), coverage_text(coverage)))
    yield from assumed_sources(coverage, verbose=True)
    yield from (f"Refused: {sentence(each)}" for each in coverage.refused)
    yield from filter(None, (" ".join(one.text for one in choices(each)) for each in coverage.folders))


def omission_notes(coverage: Coverage, *, verbose: bool) -> Iterator[str]:
    """A line for each omission; unless verbose, only for those whose reason the numbers do not give."""
    said = [*coverage.refused, *[each for folder in coverage.folders for each in folder.missing][:1]]
    own = (each for each in coverage.omitted if each not in said and (verbose or each.reason not in _COUNTED))
    yield from (f"Not drilled: {sentence(each)}" for each in own)


def coverage_notes(coverage: Coverage, *, verbose: bool) -> Iterator[str]:
    """The names of what was not drilled, with the reasons."""
    yield from omission_notes(coverage, verbose=verbose)
    for reason, why in () if verbose else _WITHOUT_DETAILS.items():
        same = (each for each in coverage.omitted if each.reason is reason)
        if names := [f"{each.kind}/{each.name}" if each.kind[0].isupper() else each.name for each in same]:
            yield f"Not drilled: {listed(sorted(names, key=len))}, because {why}."
    if verbose and listed(coverage.unknown_kinds) != ", ".join(coverage.unknown_kinds):
        yield f"All unknown kinds: {', '.join(coverage.unknown_kinds)}."
    yield from fixtures(coverage.folders)


def coverage_json(coverage: Coverage) -> dict[str, Any]:
    """Plain values; docs/reference/json.md has the schema."""
    return {
        "text": coverage_text(coverage),
        "drilled": coverage.drilled,
        "workloads": coverage.workloads,
        "complete": not (coverage.omitted or coverage.in_part),
        "guessed": any(each.guessed_in is not None for each in coverage.folders),
        "not_drilled": [
            {
                "kind": each.kind,
                "name": each.name,
                "reason": each.reason.value,
                "text": sentence(each),
                "file": each.source and each.source.file,
                "line": each.source and each.source.line,
            }
            for each in coverage.omitted
        ],
        "unknown_kinds": [*coverage.unknown_kinds],
        "environment": next((each.environment for each in coverage.folders if each.environment), None),
        "environments": [name for each in coverage.folders for name in each.environments],
        "units": [row for each in coverage.folders for row in unit_rows(each)],
    }


def gaps_of(result: DrillResult) -> Iterator[Gap]:
    """Every reason why the answers are not about all that is deployed. The first one sums them up."""
    coverage = result.coverage
    if result.is_interrupted:
        yield Gap(kind="interrupted", text=coverage_text(coverage) if result.not_drilled else INTERRUPTED)
    elif coverage.omitted or coverage.unknown_kinds:
        yield Gap(kind="left out", text=coverage_text(coverage), fails=False)
    if result.is_idle:
        yield Gap(
            kind="no answer",
            text="None of the events can happen here, so nothing was simulated.",
            fails=not result.fails_only_for_findings,
        )
    yield from result.gaps
