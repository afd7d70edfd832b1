"""Runs a planned drill: plays the events, tries the fixes, and collects the result."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from typing import Any

import attrs

from clusterproof.checker.k8s.cluster.facts.second_pods import may_run_twice
from clusterproof.checker.k8s.drill.draining import drains_asked_about
from clusterproof.checker.k8s.drill.fixes.causes import blaming_settings, with_true_count
from clusterproof.checker.k8s.drill.fixes.confirmation import (
    MAX_PODS_FOR_SCREEN,
    confirmed,
    unconfirmed,
    with_memory_requests,
)
from clusterproof.checker.k8s.drill.fixes.cures import cures_of
from clusterproof.checker.k8s.drill.fixes.pause_fixes import missing_pauses
from clusterproof.checker.k8s.drill.fixes.trials import ApplicationFixes, JointTrials, tried_fixes
from clusterproof.checker.k8s.drill.model.outcome import ServiceResult
from clusterproof.checker.k8s.drill.model.story import Cut
from clusterproof.checker.k8s.drill.outcomes.cluster_drill import ClusterResult, Drill, with_feared, with_scenes
from clusterproof.checker.k8s.drill.outcomes.excuses import shown_events, with_only
from clusterproof.checker.k8s.drill.outcomes.harms import harms_of
from clusterproof.checker.k8s.drill.outcomes.merging import INTERRUPTED
from clusterproof.checker.k8s.drill.outcomes.player import Player
from clusterproof.checker.k8s.drill.outcomes.real_pods import failing_replacements
from clusterproof.checker.k8s.drill.outcomes.remedies import with_remedies
from clusterproof.checker.k8s.drill.outcomes.replays import with_questions
from clusterproof.checker.k8s.drill.report.answers import drill_answers
from clusterproof.checker.k8s.drill.report.notes import note_answer
from clusterproof.checker.k8s.drill.report.running import by_urgency
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.drill.rules.present import down_now
from clusterproof.checker.k8s.drill.rules.table import notes_of
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.k8s.drill.simulate.subjects import all_subjects, subjects_of
from clusterproof.checker.k8s.events.catalogue import Event
from clusterproof.checker.k8s.mistakes.notes import Note, Severity
from clusterproof.checker.k8s.mistakes.rule import Rule
from clusterproof.checker.reports.conclusion.acceptance import with_accepted
from clusterproof.checker.request.errors import unknown
from clusterproof.checker.request.object_names import objects_called
from clusterproof.checker.search.processes.tasks import cores
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.refs import ADDRESS, Ref
from clusterproof.models.kubernetes.setup.workloads import full_name, replicas_of, workloads_of


@frozen(kw_only=True)
class DrillPlan:
    """A drill that is ready to run."""

    facts: Facts
    """The inputs, which the rules look at, too."""
    events: Sequence[Event]

    @property
    def are_named(self) -> bool:
        """Whether the user has named the events, so that each is shown."""
        return bool(self.facts.choice.events)

    def drill(self, events: Sequence[Event], runner: Runner) -> Drill:
        """The drill of some events, in the placements that the user has asked for."""
        return Drill(events, runner, self.facts.choice.seed or 0, self.facts.choice.placements)

    @property
    def cluster(self) -> DrilledCluster:
        """The simulated cluster. It has only the applications that are small enough."""
        return self.facts.cluster

    def with_facts(self, **changes: Any) -> DrillPlan:
        """The plan for other facts."""
        return attrs.evolve(self, facts=attrs.evolve(self.facts, **changes))

    @property
    def services(self) -> list[str]:
        """The addresses, the Services, and the workloads without a Service, that get answers."""
        drilled = (subject.name for subject in all_subjects(self.facts.applications))
        return [*dict.fromkeys((*(row.name for row in self.cluster.unsimulated), *drilled))]

    def failures(self, rule: Rule[Any], **facts: Any) -> list[Note]:
        """The notes of a rule that fail the run. A note that the user accepts changes no cell."""
        notes = rule.notes(attrs.evolve(self.facts, **facts))
        answers = with_accepted(map(note_answer, notes), self.facts.accepted)
        return [note for note, answer in zip(notes, answers, strict=True) if answer.state == "finding"]

    def with_cuts(self, cuts: Iterable[Cut | None]) -> DrillPlan:
        """The plan whose events know of further things that never work."""
        return self.with_facts(cluster=attrs.evolve(self.cluster, cuts=[*self.cluster.cuts, *filter(None, cuts)]))

    def rows_called(self, name: str, place: str) -> list[str]:
        """The rows that a user means by the name of a Service, a workload or an address. Raises UsageError."""
        rows = {s.name: s.workloads for application in self.facts.applications for s in subjects_of(application)}
        known = [*self.services, *(workload for workloads in rows.values() for workload in workloads)]
        meant = (
            {name} if name in known else set(objects_called(name, [n for n in known if Ref.named(n).kind != ADDRESS]))
        )
        if not meant:
            raise unknown("Service, workload or address", name, (Ref.named(each).name for each in known), place)
        return [row for row in self.services if not meant.isdisjoint((row, *rows.get(row, ())))]

    def run(
        self,
        runner: Runner | None = None,
        *,
        has_scenes: bool = False,
        has_fixes: bool = True,
        is_brief: bool = False,
        always_confirms: bool = True,
        before_fixes: Callable[[DrillResult], AbstractSet[str] | None] | None = None,
    ) -> DrillResult:
        """Drill, by default on all cores. Raises KeyboardInterrupt if that comes before any answer.

        has_scenes: add pictures.
        has_fixes: search for fixes.
        is_brief: leave out the remedies that the first screen does not show.
        always_confirms: False to try each fix only on its application if the cluster is large.
        before_fixes: a callback that gets the answers before this search begins. It may return the only workloads
            that need fixes.
        """
        runner, player, simulated = runner or Runner(cores=cores()), Player(self.cluster), self.cluster.applications
        drill = self.drill(self.events, runner)
        found = drill.run(player) if simulated else ClusterResult(rows={})
        by_name = with_scenes(player, found.rows, runner) if has_scenes else found.rows
        by_name = with_feared(self.cluster, with_remedies(self.cluster, by_name, runner, is_brief=is_brief), drill)
        by_name = with_questions(self.cluster, by_name, drill)
        complete = {row.name: row for row in self.cluster.unsimulated} | dict(by_name)
        shown = self.events if self.are_named else shown_events(self.events, complete.values())
        failing = failing_replacements(player, runner) if simulated else {}
        facts = attrs.evolve(self.facts, events=self.events, rows=complete, evictions=found.evictions)
        drains = drains_asked_about(facts, player, runner)
        drain = drains[0] if drains and facts.present.named_nodes else None
        notes = notes_of(attrs.evolve(facts, failing_replacements=failing, drains=drains))
        notes = by_urgency(notes) if facts.present.has_placement else notes
        unfixed = attrs.evolve(self._result(complete, shown), drawn=found.drawn, drain=drain)
        harms = harms_of(self.cluster, unfixed.by_name, shown, unfixed.objects, found.evictions)
        harms = [with_true_count(each, facts.request, facts.coverage) for each in harms]
        unfixed = attrs.evolve(unfixed, harms=harms)

        def answered(result: DrillResult) -> DrillResult:
            pauses = missing_pauses(self.cluster, (*result.drilled, *result.fixed_rows.values()))
            result = attrs.evolve(result, pauses=pauses, is_interrupted=runner.interrupted)
            answers = [*with_accepted(drill_answers(result), self.facts.accepted)]
            return self.with_notes(attrs.evolve(result, answers=answers), notes)

        if not has_fixes:
            return answered(unfixed)
        wanted = before_fixes(answered(unfixed)) if before_fixes else None
        workloads = {*map(full_name, self.facts.workloads)}
        wanted = workloads if wanted is None else wanted
        drill = attrs.evolve(drill, events=shown)
        tried = with_memory_requests(
            self.cluster, tried_fixes(player, unfixed.by_name, drill, wanted), found.evictions, drill
        )
        is_alone = not always_confirms and self.cluster.pods > MAX_PODS_FOR_SCREEN
        kept = unconfirmed(self.cluster, tried) if is_alone else confirmed(self.cluster, tried, drill)
        fixed = attrs.evolve(
            self._with_fixes(unfixed, kept), are_fixes_tried_alone=is_alone, untried=workloads - wanted
        )
        cures = cures_of(harms, fixed.proposals, JointTrials(player, unfixed.by_name, drill.seed), runner)
        return answered(attrs.evolve(fixed, cures=cures))

    def _with_fixes(self, result: DrillResult, found: Sequence[ApplicationFixes]) -> DrillResult:
        return attrs.evolve(
            result,
            fixes=[blaming_settings(each, self.facts.request) for one in found for each in one.fixes],
            questions=[blaming_settings(each, self.facts.request) for one in found for each in one.questions],
            fixed_rows={row.name: row for one in found for row in one.fixed_rows},
        )

    def with_notes(self, result: DrillResult, notes: Sequence[Note]) -> DrillResult:
        """Add notes to a result, and mark those that the user accepts. Who accepts `down-now` accepts its row."""
        found = [*zip(notes, with_accepted(map(note_answer, notes), self.facts.accepted), strict=True)]
        marked = [attrs.evolve(note, accepted=each.note) if each.state == "accepted" else note for note, each in found]
        down = {str(each.objects[0]): each.accepted for each in marked if each.rule == down_now.name and each.accepted}
        cells = (
            attrs.evolve(e, state="accepted", note=down[e.about]) if e.about in down and e.state == "finding" else e
            for e in result.answers
        )
        errors = (each for note, each in found if note.severity is Severity.ERROR)
        return attrs.evolve(result, notes=[*marked, *result.notes], answers=[*cells, *errors])

    def _result(self, rows: Mapping[str, ServiceResult], shown: Sequence[Event]) -> DrillResult:
        """The result for some complete rows and the events that are shown, as yet without answers and fixes."""
        missing = {
            one: [rows[row.name].outcomes[event.name] == INTERRUPTED for row in subjects_of(one) for event in shown]
            for one in self.cluster.applications
        }
        left = [each for each, cells in missing.items() if any(cells)]
        untouched = [each for each in left if all(missing[each])]
        workloads = {full_name(each): (one, each) for one in self.cluster.applications for each in one.workloads}
        settings = self.facts.request.settings
        return DrillResult(
            drilled=with_only(rows.values(), shown),
            complete_rows=rows,
            events=shown,
            played=self.events,
            answers=(),
            not_drilled=len(left),
            only_nodes=self.cluster.present.only_nodes,
            is_running=self.cluster.present.has_placement,
            request=self.facts.request,
            written=self.facts.manifests.written,
            sources={full_name(each): each.source for each in workloads_of(self.facts.manifests)},
            single_pods={name: may_run_twice(one, w) for name, (one, w) in workloads.items() if replicas_of(w) == 1},
            has_invented_zones=not (self.cluster.labels_known or "zones" in settings or self.are_named),
            knows_startup=self.cluster.present.has_placement or any(key.endswith("startup") for key in settings),
            secret_values=self.facts.manifests.secret_values,
            dependencies=self.cluster.dependencies,
            coverage=self.facts.coverage.interrupted(untouched, [each for each in left if each not in untouched]),
        )
