"""The result of a drill, from which all reports are made."""

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from functools import cached_property

from attrs import Factory, evolve

from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency
from clusterproof.checker.k8s.drill.drain.records import Drain
from clusterproof.checker.k8s.drill.model.causes import Cause, Cure, Harm
from clusterproof.checker.k8s.drill.model.outcome import Outcome, ServiceResult
from clusterproof.checker.k8s.drill.model.proposals import Effect, MissingPause, ProposedFix
from clusterproof.checker.k8s.drill.plan.coverage import Coverage
from clusterproof.checker.k8s.events.catalogue import Event
from clusterproof.checker.k8s.mistakes.notes import Note
from clusterproof.checker.reports.conclusion.answers import Answer, findings
from clusterproof.checker.reports.conclusion.deciding import Conclusion, Order, conclude
from clusterproof.checker.reports.conclusion.gaps import Gap, omission_gaps
from clusterproof.checker.reports.conclusion.reason import Reason
from clusterproof.checker.repository.fixes.values_to_set import places_of_fix
from clusterproof.checker.request.request import Request
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import Source, omissions
from clusterproof.models.kubernetes.api.omissions import Omission
from clusterproof.models.kubernetes.api.refs import ADDRESS, Ref
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.explain.catalogue.target import Evidence


@frozen(kw_only=True)
class DrillResult:
    """The answers of a drill."""

    drilled: Sequence[ServiceResult]
    """The rows of all Services, workloads and addresses, with a cell for each of `events`."""
    events: Sequence[Event]
    """The events that the report shows."""
    answers: Sequence[Answer]
    """One answer for each Service and each event, for acceptance, baselines and report files."""
    fixes: Sequence[ProposedFix] = ()
    questions: Sequence[ProposedFix] = ()
    """Fixes that help but may do harm, so the user has to decide."""
    are_fixes_tried_alone: bool = False
    """Whether no drill of the whole cluster has confirmed the fixes."""
    untried: Collection[str] = ()
    """The workloads for which no fix was searched, because the screen has no room for it."""
    fixed_rows: Mapping[str, ServiceResult] = Factory(dict)
    """The simulated rows with all `fixes`, by name."""
    sources: Mapping[str, Source] = Factory(dict)
    """The file and line of each workload."""
    single_pods: Mapping[str, Evidence] = Factory(dict)
    """The workloads that have one pod, each with what is known about a second one."""
    harms: Sequence[Harm] = ()
    """Each outage with its cause."""
    cures: Mapping[Cause, Cure] = Factory(dict)
    has_invented_zones: bool = False
    """Whether nobody has said that there are zones, or has asked about them."""
    knows_startup: bool = False
    """Whether the user or the cluster says how long pods take to start."""
    secret_values: Collection[str] = ()
    """The texts that no report may quote."""
    notes: Sequence[Note] = ()
    """The notes of all rules, the most severe first. Errors are among the answers, too."""
    not_drilled: int = 0
    """The number of applications that lack answers after an interruption."""
    is_interrupted: bool = False
    """Whether Ctrl-C came before all placements and fixes were tried."""
    drawn: int = 0
    """The number of random placements that were tried."""
    request: Request | None = None
    written: Sequence[WrittenObject] = ()
    """All objects as in their files."""
    pauses: Sequence[MissingPause] = ()
    """The workloads whose pods stop before every proxy has dropped them."""
    coverage: Coverage = Factory(Coverage)
    dependencies: Sequence[Dependency] = ()
    """The Services that each workload needs, certainly or by a guess."""
    only_nodes: frozenset[str] = frozenset()
    """The workers to which the user has limited the events; empty for all."""
    is_running: bool = False
    """Whether it is about a cluster whose pods are known."""
    drain: Drain | None = None
    """The answer to `--node` for a running cluster."""
    is_strict: bool = False
    """Whether the run fails if something was not drilled."""
    played: Sequence[Event] = ()
    """All events that were played, including the further events that are not shown."""
    complete_rows: Mapping[str, ServiceResult] = Factory(dict)
    """All rows by name, with a cell for every played event."""
    known_refusals: Sequence[Omission] = ()
    """The refused objects that were refused in the baseline, too."""
    is_change: bool = False
    """Whether it covers only what a change can reach, which may be nothing."""
    unrendered: Sequence[Omission] = ()
    """The units that render in only one of two versions."""

    @property
    def new_refusals(self) -> list[Omission]:
        """The refused objects that fail the run."""
        return [each for each in self.coverage.refused if each not in self.known_refusals]

    @property
    def fails_only_for_findings(self) -> bool:
        """Whether it is about a further guessed environment, so that what is missing is only named."""
        return self.request is not None and self.request.is_further_guess

    @property
    def is_refused(self) -> bool:
        """Whether Kubernetes would refuse an object or an update, and that fails the run."""
        return bool(self.new_refusals) or any(each.name == "refused-update" for each in findings(self.answers))

    @property
    def is_idle(self) -> bool:
        """Whether none of the events that the user asked for can happen."""
        return {answer.state for answer in self.answers} == {"not checked"} and not self.is_change

    @property
    def rows(self) -> list[ServiceResult]:
        """The answers for each Service."""
        return [row for row in self.drilled if not row.is_address]

    @property
    def entry_points(self) -> list[ServiceResult]:
        """The answers for each address. Addresses that are named after an object come last."""
        rows = (row for row in self.drilled if row.is_address)
        return sorted(rows, key=lambda row: Ref.named(row.name).kind != ADDRESS)

    @property
    def all_rows(self) -> list[ServiceResult]:
        """The addresses, and then the Services."""
        return [*self.entry_points, *self.rows]

    @cached_property
    def by_name(self) -> Mapping[str, ServiceResult]:
        """The same rows by their names."""
        return {row.name: row for row in self.all_rows}

    @cached_property
    def namesakes(self) -> Counter[tuple[str, str]]:
        """The number of objects of each kind and name."""
        return Counter((each.kind, each.metadata.name) for each in self.written)

    @cached_property
    def objects(self) -> Mapping[str, WrittenObject]:
        """The written objects by their full names."""
        return {str(Ref.to(each)): each for each in reversed(self.written)}

    @property
    def proposals(self) -> list[ProposedFix]:
        """The fixes and then the questions of all applications."""
        return [*self.fixes, *self.questions]

    @cached_property
    def effects(self) -> Mapping[tuple[str, str], Sequence[tuple[ProposedFix, Effect]]]:
        """By row and event, the fixes and then the questions that change the cell."""
        return grouped(((e.service, e.event), (fix, e)) for fix in self.proposals for e in fix.effects)

    def after(self, effect: Effect) -> Outcome:
        """The outcome with a fix, including the proxies and the needed Services that still go down."""
        left = self.fixed_rows[effect.service].outcomes[effect.event]
        return left if left.fails_with and left.is_outage else evolve(effect.after, may_fail_with=left.may_fail_with)

    def places(self, workload: str, fix: ProposedFix | None = None) -> tuple[Source, Source]:
        """The place to edit and the place of the first field that a fix changes, or else that of the workload."""
        heads = ((each["kind"], each["metadata"]) for each in (fix.patches if fix else ()))
        names = (str(Ref(kind, each["name"], each.get("namespace", "default"))) for kind, each in heads)
        if fix and (places := places_of_fix(fix, [self.objects[name] for name in names if name in self.objects])):
            return places
        written = self.objects.get(workload)
        found = written.source if written else self.sources[workload]
        return found, found

    @property
    def outages(self) -> list[tuple[str, str]]:
        """(Service, event) of the outages that the user does not accept."""
        return [(finding.about, finding.name) for finding in findings(self.answers)]

    @cached_property
    def failing(self) -> Collection[tuple[str, str, bool]]:
        """The keys of the answers that fail the run."""
        if self.coverage.has_only_side_files:
            return ()
        return {each.key for each in findings(self.answers) if not each.is_weakness}

    @property
    def gaps(self) -> list[Gap]:
        """What the answers leave out of the manifests. Only a new refusal counts as one."""
        needed = (*self.coverage.missing, *self.unrendered)
        omitted = (each for each in self.coverage.omitted if each.reason is not omissions.Reason.INTERRUPTED)
        new = [each for each in omitted if each not in self.known_refusals]
        found = omission_gaps(new, is_strict=self.is_strict, failing=needed)
        for each in dict.fromkeys(each for each in (*needed, *self.known_refusals) if each not in new):
            fails = self.is_strict or each in needed
            found += (
                evolve(gap, kind="left out", fails=fails, reason=Reason.INCOMPLETE) for gap in omission_gaps([each])
            )
        return [evolve(each, fails=False) for each in found] if self.fails_only_for_findings else found

    @cached_property
    def conclusion(self) -> Conclusion:
        """Whether the drill passes, and why."""
        if self.fails_only_for_findings and not self.is_interrupted:
            found = (each for each in findings(self.answers) if not self.coverage.has_only_side_files)
            return conclude(found, (), Order.DRILL, [Reason.NONE_FOUND])
        more = {
            Reason.REFUSED: self.is_refused,
            Reason.NOTHING_CHECKED: self.is_idle,
            Reason.INCOMPLETE: self.is_interrupted,
            Reason.UNCHANGED: self.is_change,
            Reason.UNTESTED: True,  # if no workload has a row, the rules have still judged the manifests
        }
        answers = () if self.coverage.has_only_side_files else self.answers  # then the gap of the main part fails
        return conclude(answers, self.gaps, Order.DRILL, (reason for reason, holds in more.items() if holds))

    @property
    def exit_code(self) -> int:
        """That of its conclusion."""
        return self.conclusion.exit_code
