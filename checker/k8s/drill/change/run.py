"""Drills a change: both versions as far as it reaches, and the way from one to the other."""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from contextlib import suppress

import attrs

from clusterproof.checker.k8s.drill.change import applying
from clusterproof.checker.k8s.drill.change.differences import Difference, differences
from clusterproof.checker.k8s.drill.change.judging import (
    ROLLOUT,
    new_notes,
    of_the_change,
    since_version,
    with_news,
    with_weaknesses,
)
from clusterproof.checker.k8s.drill.change.reach import reached, within
from clusterproof.checker.k8s.drill.change.reading import Side
from clusterproof.checker.k8s.drill.model.outcome import FOREVER, Outcome, ServiceResult
from clusterproof.checker.k8s.drill.model.story import Cut, Reason, Why
from clusterproof.checker.k8s.drill.outcomes.cluster_drill import with_scenes
from clusterproof.checker.k8s.drill.outcomes.facts import NOT_POSSIBLE
from clusterproof.checker.k8s.drill.outcomes.player import Player
from clusterproof.checker.k8s.drill.outcomes.replays import with_questions
from clusterproof.checker.k8s.drill.planning import plan_of
from clusterproof.checker.k8s.drill.report.answers import drill_answers
from clusterproof.checker.k8s.drill.report.notes import note_answer
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.drill.rules.events import drain_pace, known_image_risks, services_without_budget
from clusterproof.checker.k8s.drill.rules.invented import disk_kind
from clusterproof.checker.k8s.drill.rules.table import OF_A_CHANGE
from clusterproof.checker.k8s.drill.run import DrillPlan
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.k8s.events.catalogue import CHANGE, EVENTS
from clusterproof.checker.k8s.mistakes.changes.comparison import Change
from clusterproof.checker.k8s.mistakes.changes.deployer_names import lost_by_deployers
from clusterproof.checker.k8s.mistakes.changes.lost_names import LostName, lost_names
from clusterproof.checker.k8s.mistakes.notes import Note
from clusterproof.checker.k8s.mistakes.rules.changes import lost_name, refused_update
from clusterproof.checker.k8s.mistakes.rules.lost_services import never_answers, wrong_selector
from clusterproof.checker.k8s.mistakes.rules.reading import missing_backend
from clusterproof.checker.reports.conclusion.acceptance import expired, with_accepted
from clusterproof.checker.reports.conclusion.answers import Answer, findings
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.request.request import DrillChoice
from clusterproof.checker.stages import stage
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.omissions import Omission
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.remarks import Flaw
from clusterproof.models.kubernetes.api.status import ClusterStatus
from clusterproof.models.kubernetes.setup.workloads import full_name, workloads_of


@frozen(kw_only=True)
class ChangeResult:
    """The answers for a change."""

    change: Change
    since: str
    """The name of the old version."""
    result: DrillResult
    """The drill of the new version, with the event `change` and the notes on the change. Old findings are known."""
    ordinary: DrillResult
    """The same without what the comparison adds, for its fixes."""
    earlier: DrillResult
    notes: Sequence[Note]
    """The notes that the old version does not have."""
    differences: Sequence[Difference] = ()
    unanswered: Sequence[Answer] = ()
    """The cells that the change leaves without an answer, even if `--fail-on breakage` lets them pass."""
    untouched: int
    """The number of applications that were not simulated, because the change cannot reach them."""


@frozen(kw_only=True)
class ChangePlan:
    """The plans for both versions."""

    change: Change
    since: str
    inputs: Inputs
    old: DrillPlan
    new: DrillPlan
    lost: Sequence[LostName]
    missing: Sequence[LostName]
    """The lost names that are certain, and not accepted."""
    named_events: Collection[str]
    excused: Collection[Omission] = ()
    """What was not read, and fails nothing by itself."""
    is_strict: bool = False
    needs_old_version: bool = True
    """Whether a unit that renders only in the new version fails the run."""

    def run(
        self, runner: Runner, *, has_scenes: bool = False, needs_fixes: bool = False, is_whole: bool = False
    ) -> ChangeResult:
        """Drill. Fixes are searched only if something fails, or if they are needed. is_whole: simulate everything."""
        judged = {*(each.lost for each in self.missing), *self._refused()}
        differing = differences(self.change, self.old, self.new, self.inputs, judged)
        found = self._drilled(runner, lambda _: True, has_scenes=has_scenes, needs_fixes=needs_fixes, is_whole=is_whole)
        return attrs.evolve(found, differences=differing)

    def run_without_faults(self, runner: Runner, *, has_fixes: bool) -> ChangeResult:
        """Drill only as much as can fail `--fail-on breakage`.

        Of the events that the user has not named, that is none. But a rollout shows whether a Service answers at all,
        and which outage of the change is usual.
        """

        def shortened(plan: DrillPlan) -> DrillPlan:
            return attrs.evolve(plan, events=[e for e in EVENTS if e.name in (ROLLOUT, *self.named_events)])

        plan = attrs.evolve(self, old=shortened(self.old), new=shortened(self.new))
        return plan._drilled(runner, lambda finding: has_fixes and finding.fails)  # noqa: SLF001 (the same class)

    def _drilled(
        self,
        runner: Runner,
        deserves_a_fix: Callable[[Answer], bool],
        *,
        has_scenes: bool = False,
        needs_fixes: bool = False,
        is_whole: bool = False,
    ) -> ChangeResult:
        is_whole = is_whole or any(not each.is_for_cells for each in expired(self.new.facts.accepted))
        names = reached(self.change, self.old, self.new, is_whole=is_whole)
        old, new = within(self.old, names), within(self.new, names)
        earlier = old.run(runner, has_fixes=False)
        played = self._played(names, self._refused(), earlier, runner, has_scenes=has_scenes)

        def judged(*, has_fixes: bool) -> ChangeResult:
            found = self._result(new, new.run(runner, has_scenes=has_scenes, has_fixes=has_fixes), earlier, played)
            result = with_weaknesses(attrs.evolve(found.result, is_strict=self.is_strict), self._choice)
            unanswered = [each for each in found.result.answers if each.state == "no answer"]
            return attrs.evolve(found, result=result, unanswered=unanswered)

        found = judged(has_fixes=needs_fixes)
        outages = (each for each in findings(found.result.answers) if each.event)
        if not needs_fixes and not runner.interrupted and any(map(deserves_a_fix, outages)):
            with suppress(KeyboardInterrupt):  # the answers are complete without fixes
                found = judged(has_fixes=True)
        return found

    def _refused(self) -> list[Ref]:
        return [each.objects[0] for each in self.new.failures(refused_update, change=self.change)]

    @property
    def _choice(self) -> DrillChoice:
        return attrs.evolve(self.new.facts.choice, events=tuple(self.named_events))

    def _played(
        self,
        names: Collection[str],
        refused: Collection[Ref],
        earlier: DrillResult,
        runner: Runner,
        *,
        has_scenes: bool,
    ) -> dict[str, ServiceResult]:
        """The rows with the cell of the event `change`."""
        change, held = self.change, applying.held_back(self.change, refused)
        manifests = applying.manifests_to_play(change, held)
        lost = [each for each in self.missing if held.isdisjoint((each.lost, each.user))]
        plan = self.new
        if manifests is not change.after:
            plan = plan_of(plan.facts.request, attrs.evolve(self.inputs, applied=(manifests,)))
            plan = plan.with_cuts(map(_cut_by, lost))
        answered = [row for row in earlier.all_rows if not row.broken]
        dead = applying.dead_services(change, manifests, answered)
        missing = [str(each.lost) for each in lost if each.case in ("route", "new")]
        dead += applying.dead_addresses(manifests, {*missing, *(row.name for row in dead)}, answered)
        cluster = applying.with_transition(within(plan, names), within(self.old, names), change, held)
        silent = [attrs.evolve(row, broken=Reason(Why.DIAGNOSED)) for row in dead]  # their callers fail with them
        existed = {row.name for row in answered}  # the running pods do not call a Service that is new
        calls = [each for each in cluster.dependencies if each.service in existed]
        player, rows = Player(attrs.evolve(cluster, unsimulated=silent, dependencies=calls)), dict[str, ServiceResult]()
        if cluster.applications:
            rows |= plan.drill([CHANGE], runner).run(player).rows
            rows |= with_scenes(player, rows, runner) if has_scenes else {}
            rows = with_questions(player.cluster, rows, plan.drill([CHANGE], runner))
        return rows | {row.name: row for row in dead}

    def _known_notes(self, earlier: DrillResult) -> list[tuple[str, list[str]]]:
        """The rules and objects of the old notes. A budget that was missing before is no news after a second pod."""
        exposed = services_without_budget(attrs.evolve(self.old.facts, rows=earlier.by_name))
        known = [(each.rule, [*map(str, each.objects)]) for each in earlier.notes]
        known += ((rule, [name]) for rule, name in known_image_risks(self.old.facts))
        return [*known, *((drain_pace.name, [row.name]) for row in exposed)]

    def _result(
        self, plan: DrillPlan, ordinary: DrillResult, earlier: DrillResult, played: Mapping[str, ServiceResult]
    ) -> ChangeResult:
        old = earlier.by_name
        result = _with_column(ordinary, played, old, self.change.before)
        rows = result.by_name
        cells = with_accepted(drill_answers(attrs.evolve(result, events=[CHANGE])), plan.facts.accepted)
        applied = [_with_cause(each, ordinary) for each in of_the_change(cells, rows, old)]
        stopped = {each.about for each in applied if each.seconds == FOREVER and each.state != "known"}
        lacking = {cut.client for cut in plan.cluster.cuts if cut.why.kind is Why.DELETED}
        stopped |= {name for name, row in rows.items() if not lacking.isdisjoint(row.workloads)}
        answers = [  # without those that only repeat a finding of the change
            each
            for each in since_version(ordinary, earlier, plan.facts.accepted)
            if each.about not in stopped and (each.name != ROLLOUT or ROLLOUT in (self.named_events or [ROLLOUT]))
        ]
        facts = attrs.evolve(plan.facts, change=self.change, lost=self.lost, rows=rows)
        diagnosed = {row.name for row in ordinary.all_rows if row.broken and row.name in stopped}
        own = [note for rule in OF_A_CHANGE for note in rule.notes(facts) if not _repeats_an_outage(note, diagnosed)]
        notes = [each for each in ordinary.notes if not _is_superseded(each, own, self.change.after)]
        replaced = {note_answer(each).key for each in ordinary.notes} - {note_answer(each).key for each in notes}
        answers = [each for each in answers if each.key not in replaced]
        result = plan.with_notes(attrs.evolve(result, answers=[*applied, *answers], notes=notes), own)
        new = new_notes(result.notes, self._known_notes(earlier))
        failing = {each.key for each in findings(result.answers)}  # such as an old warning that has become certain
        new += [
            each for each in result.notes if each.is_failure and note_answer(each).key in failing and each not in new
        ]
        asked = {(each.rule, each.objects) for each in new}
        set_off = disk_kind.notes(attrs.evolve(plan.facts, rows=played))  # an old question matters now
        new += (each for each in set_off if (each.rule, each.objects) not in asked)
        refused = ((each.kind, each.name) for each in earlier.coverage.refused)
        unrendered = [*self.change.errors.new, *self.change.errors.downloads]
        if self.needs_old_version:
            unrendered += self.change.unrendered_before
        return ChangeResult(
            change=self.change,
            since=self.since,
            result=attrs.evolve(with_news(result, new, refused), is_change=True, unrendered=unrendered),
            ordinary=ordinary,
            earlier=earlier,
            notes=new,
            untouched=len(self.new.facts.applications) - len(plan.facts.applications),
        )


def planned_change(old: Side, new: Side, change: Change, since: str) -> ChangePlan:
    """The plans for a change. Both versions run on the same nodes, and have the same events. Raises UsageError."""
    stage("comparing")
    choice, inputs = new.request.drill or DrillChoice(), new.inputs
    events = choice.events and (*(each for each in choice.events if each != CHANGE.name), ROLLOUT)
    request = attrs.evolve(new.request, drill=attrs.evolve(choice, events=events))
    earlier = attrs.evolve(
        request, needs=old.request.needs, drill=attrs.evolve(choice, events=events, once=(), twice=())
    )
    if not (request.nodes or request.cluster or change.after.nodes or change.old.is_cluster):  # assumed for the pods
        inputs = attrs.evolve(
            inputs, topology=max(inputs.topology, old.inputs.topology, key=lambda each: len(each.nodes))
        )
    plan = plan_of(request, attrs.evolve(inputs, applied=(change.after,)))
    lost = lost_names(change, request, lost_by_deployers(change))
    failing = {each.objects[:2] for each in plan.failures(lost_name, change=change, lost=lost)}
    missing = [each for each in lost if (each.user, each.lost) in failing]
    status = change.before.status
    if not (change.after.status.pods or change.after.status.workloads):  # only a dump has a state to compare with
        status = ClusterStatus(certificates=status.certificates)
    before = attrs.evolve(change.before, nodes=change.after.nodes, status=status)
    return ChangePlan(
        change=change,
        since=since,
        inputs=inputs,
        old=plan_of(earlier, attrs.evolve(old.inputs, topology=inputs.topology, applied=(before,))),
        new=plan.with_cuts(map(_cut_by, missing)),
        missing=missing,
        lost=lost,
        named_events=choice.events,
    )


def _cut_by(name: LostName) -> Cut | None:
    """What a lost name means for the simulation."""
    if name.purpose is None or not name.is_certain:
        return None
    return Cut(str(name.user), name.purpose, Reason(Why.DELETED, (name.lost,)))


def _with_column(
    result: DrillResult, played: Mapping[str, ServiceResult], old: Mapping[str, ServiceResult], before: Manifests
) -> DrillResult:
    """Add the cells of the event `change`, and the rows that only it has. old: the rows of the old version."""

    def extended(rows: Iterable[ServiceResult]) -> tuple[ServiceResult, ...]:
        return tuple(_extended(row, played.get(row.name), old.get(row.name)) for row in rows)

    gone = old.keys() - result.by_name.keys()
    others = dict.fromkeys((each.name for each in result.played), NOT_POSSIBLE)
    more = [
        attrs.evolve(row, outcomes={**row.outcomes, **others}, broken=None, without_calls=None)
        for row in played.values()
        if row.name in gone and row.outcomes[CHANGE.name].is_outage
    ]
    complete = (*extended(result.complete_rows.values()), *more)
    return attrs.evolve(
        result,
        drilled=(*extended(result.drilled), *more),
        sources={full_name(each): each.source for each in workloads_of(before)} | {**result.sources},
        events=(CHANGE, *result.events),
        played=(CHANGE, *result.played),
        complete_rows={row.name: row for row in complete},
    )


def _extended(row: ServiceResult, played: ServiceResult | None, old: ServiceResult | None) -> ServiceResult:
    answered = old is not None and not old.broken
    cell = NOT_POSSIBLE if played is None else played.outcomes[CHANGE.name]
    if played is not None and not answered and cell.seconds != FOREVER:  # its first start is no outage
        cell = Outcome(stuck=cell.stuck, unknown=cell.unknown)
    return attrs.evolve(
        row,
        outcomes={CHANGE.name: cell, **row.outcomes},
        without_calls=row.without_calls and _extended(row.own, played and played.own, old),
        broken=None if answered and cell.is_outage else row.broken,  # in an empty cluster it would never answer
    )


def _with_cause(answer: Answer, ordinary: DrillResult) -> Answer:
    """Give a finding of the event `change` the cause and the fix of the same finding in a rollout."""
    same = (each for each in ordinary.answers if (each.name, each.about) == (ROLLOUT, answer.about) and each.change)
    found = next((e for e in same if e.rule == "never-answers" or e.is_stuck == answer.is_stuck), None)
    if found is None or answer.state != "finding" or answer.seconds != FOREVER:
        return answer
    is_explained = found.rule == "never-answers" and answer.rule != found.rule and not answer.is_stuck
    text = f"{answer.text}; {found.text}" if is_explained else answer.text
    placed = attrs.evolve(answer, file=found.file, line=found.line, change_has_place=found.change_has_place)
    return attrs.evolve(placed, text=text, change=found.change, help=found.help)


def _repeats_an_outage(note: Note, diagnosed: Collection[str]) -> bool:
    """Whether a note is about a lost Service whose outage names the cause already, and has a fix."""
    return note.rule in (wrong_selector.name, never_answers.name) and str(note.objects[0]) in diagnosed


def _is_superseded(note: Note, of_change: Sequence[Note], after: Manifests) -> bool:
    """Whether the change says more than a note on the new version, or keeps a missing backend in the cluster."""
    if any((each.rule, each.objects) == (note.rule, note.objects) for each in of_change):
        return True
    lost = (each for each in of_change if (each.rule, each.feared) == (lost_name.name, note.rule))
    said = (each for each in lost if each.is_failure or note.rule == missing_backend.name)
    if any((each.objects[0], each.objects[1].name) == (note.objects[0], note.objects[1].name) for each in said):
        return True
    if note.rule != missing_backend.name:
        return False
    route, name = note.objects[0], note.objects[1].name
    has_ports = any(each.part == name and each.flaw is Flaw.MISSING_PORT for each in after.remarks)
    return not has_ports and Ref("Service", name, route.namespace) in map(Ref.to, after.services)
