"""An answer for each Service and workload, for acceptance, baselines, pytest and the files for CI."""

from collections.abc import Iterator

import attrs

from clusterproof.checker.k8s.overlaps.report import words
from clusterproof.checker.k8s.overlaps.result import ApplicationResult, Finding
from clusterproof.checker.k8s.overlaps.run import OverlapPlan, OverlapResult
from clusterproof.checker.k8s.overlaps.sweep import is_replicated
from clusterproof.checker.render.outages.text import outage_lines
from clusterproof.checker.reports.conclusion.acceptance import OVERLAP
from clusterproof.checker.reports.conclusion.answers import Answer
from clusterproof.checker.reports.conclusion.gaps import Gap, omission_gaps
from clusterproof.checker.reports.repository import in_repository
from clusterproof.checker.reports.terminal.layout import PLAIN_WIDTH
from clusterproof.checker.repository.fixes.values_to_set import places_of_fix
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.setup.workloads import full_name


def answers_of(result: OverlapResult) -> Iterator[Answer]:
    """The findings first. A subject may have several, and pairs without an answer beside them."""
    for finding in result.findings:
        yield from finding_answers(finding, result.plan)
    for application in result.applications:
        yield from _other_answers(application, result.plan)
    for name, subject in result.plan.subjects.items():
        if not is_replicated(subject):
            yield Answer(name=OVERLAP, about=name, state="not checked", text="it has one pod, so one event stops it")


def finding_answers(finding: Finding, plan: OverlapPlan) -> Iterator[Answer]:
    """An answer for each subject of a finding."""
    source = _source(finding, plan)
    file, line = in_repository(source.file, source.line)
    outage = finding.trace.outage if finding.trace else None
    for name in finding.subjects:
        yield Answer(
            name=OVERLAP,
            about=name,
            state="finding",
            text=words.finding_text(finding, name),
            rule=OVERLAP,
            cause="Two events overlap",
            help="Each of two events is harmless alone, but together they cause an outage.",
            change=words.fix_text(finding.fix),
            story=tuple(outage_lines(outage, PLAIN_WIDTH)) if outage else (),
            file=file,
            line=line,
            seconds=finding.seconds,
            objects=(name, *plan.subjects[name].workloads),
            event=words.pairs_text(finding.pairs),
        )


def _source(finding: Finding, plan: OverlapPlan) -> Source:
    """The field that the fix changes, or else the workload."""
    if finding.fix and finding.fix.fix and (places := places_of_fix(finding.fix.fix, plan.facts.manifests.written)):
        return places[0]
    names = plan.subjects[finding.subjects[0]].workloads
    return next(each.source for each in plan.facts.workloads if full_name(each) in names)


def _other_answers(found: ApplicationResult, plan: OverlapPlan) -> Iterator[Answer]:
    untried = grouped(((name, why), pair) for (name, pair), why in found.untried.items())
    for (name, why), pairs in untried.items():
        text = f"not tried: {words.pairs_text(pairs)} ({words.OBSTACLES[why]})"
        yield Answer(name=OVERLAP, about=name, state="no answer", text=text)
    answered = {name for name, _ in untried} | {name for each in found.findings for name in each.subjects}
    for name, events in found.stopped_by.items():
        if name in answered:
            continue
        answer = Answer(name=OVERLAP, about=name, state="holds", text="no pair of events took it down")
        if events:
            answer = attrs.evolve(answer, state="not checked", text=f"{words.any_of(events)} alone takes it down")
        elif pairs := grouped(found.needing_pods).get(name, []):
            answer = attrs.evolve(answer, text=f"it would need more pods when {words.pairs_text(pairs)}")
        yield attrs.evolve(answer, limits=() if events else plan.limits[name])


def gaps_of(plan: OverlapPlan, *, is_strict: bool = False) -> list[Gap]:
    """What is missing from the manifests."""
    coverage = plan.facts.coverage
    return omission_gaps(coverage.omitted, is_strict=is_strict, failing=coverage.missing)
