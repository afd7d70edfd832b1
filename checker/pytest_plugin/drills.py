"""Drills in pytest: an item for each Service and each event."""

from collections.abc import Collection, Iterator
from functools import cached_property, partial
from typing import Any

import pytest

from clusterproof.checker.interrupts import raised_interrupts
from clusterproof.checker.k8s.drill.change.judging import with_weaknesses
from clusterproof.checker.k8s.drill.model.outcome import Outcome
from clusterproof.checker.k8s.drill.planning import planned_drill
from clusterproof.checker.k8s.drill.report.coverage import gaps_of
from clusterproof.checker.k8s.drill.report.story import action_text, line_text
from clusterproof.checker.k8s.drill.report.words import cell, circumstances
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.drill.run import DrillPlan
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.k8s.events.catalogue import Event
from clusterproof.checker.pytest_plugin.items import ConclusionItem, FileItem, gap_items
from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.conclusion.gaps import omission_gaps
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.request import Request
from clusterproof.checker.results.event_names import stored_event
from clusterproof.checker.search.processes.tasks import cores
from clusterproof.checker.testing import PropertyFailed
from clusterproof.data_classes import define
from clusterproof.wording import duration


@define(eq=False, slots=False)
class _Drill:
    """A drill that runs when the first of its answers is needed."""

    plan: DrillPlan

    @cached_property
    def result(self) -> DrillResult:
        """The answers. Ctrl-C ends the tests, and not only the drill."""
        with raised_interrupts():
            result = self.plan.run(Runner(cores=cores(), progress=ProgressLine().tasks))
        return with_weaknesses(result, self.plan.facts.choice)


def drill_items(parent: pytest.File, request: Request) -> Iterator[pytest.Item]:
    """An item for each Service and each event, and for what is not drilled. Raises UsageError and ManifestError."""
    drill = _Drill(planned_drill(request))
    yield from gap_items(
        parent, omission_gaps(drill.plan.facts.coverage.omitted, failing=drill.plan.facts.coverage.missing)
    )
    events = [each for each in drill.plan.events if drill.plan.are_named or each.suspect is None]  # the rest only warn
    for service in drill.plan.services:
        for event in events:
            name = printable(f"{stored_event(event.name)}[{service}]")
            yield DrillItem.from_parent(parent, name=name, drill=drill, service=service, event=event)
    cells = {(service, event.name) for service in drill.plan.services for event in events}
    failures = partial(_other_failures, drill, cells)
    yield ConclusionItem.from_parent(parent, name="conclusion[drill]", failures=failures, group=str(parent.path))


def _other_failures(drill: _Drill, cells: Collection[tuple[str, str]]) -> Iterator[str]:
    """What fails the drill besides its cells and its gaps, such as an error that needs no event."""
    result = drill.result
    if result.conclusion.passes:
        return
    failing = [each for each in result.answers if each.fails]
    yield from (printable(f"{each}: {each.text}") for each in failing if (each.about, each.name) not in cells)
    if not (failing or any(each.fails for each in result.gaps)):
        yield result.conclusion.exit_line(*(printable(each.text) for each in gaps_of(result)))


class DrillItem(FileItem):
    """The effect of one event on one Service. The test fails for an outage that the check file does not accept."""

    def __init__(self, *, drill: _Drill, service: str, event: Event, **options: Any) -> None:
        super().__init__(**options)
        self.drill, self.service, self.event = drill, service, event
        self.stay_in(str(self.path))

    def runtest(self) -> None:
        """Pass or fail by the answer. Raises PropertyFailed, and skips answers that were not checked."""
        result = self.drill.result
        if self.event not in result.events:
            pytest.skip("the event tells nothing that the others do not")
        own = [each for each in result.answers if (each.about, each.name) == (self.service, self.event.name)]
        answer = next((each for each in own if each.fails), own[0])
        if answer.state == "not checked" or (answer.state == "no answer" and result.fails_only_for_findings):
            pytest.skip(printable(answer.text))
        if answer.is_weakness:
            pytest.xfail(printable(answer.text))
        if answer.fails:
            row = result.complete_rows[self.service]
            raise PropertyFailed("\n".join(self._lines(result, row.outcomes[self.event.name])))

    def _lines(self, result: DrillResult, outcome: Outcome) -> Iterator[str]:
        """The outage, its steps, and the changes that help."""
        yield printable(f"when {circumstances(self.event, [outcome])}, {self.service}: {cell(outcome)}")
        yield from (f"  {printable(text)}" for text in map(action_text, outcome.facts) if text)
        yield from (f"{duration(line.seconds):>8}  {printable(line_text(line))}" for line in outcome.story)
        for fix in result.fixes:
            if any((e.service, e.event) == (self.service, self.event.name) for e in fix.effects):
                yield f"  fix  {printable(fix.workload)}: {fix.what_to_do}"
