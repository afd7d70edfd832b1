"""What a report does not call proved: a workload that has an error, and the recovery of no workload at all.

A search takes every object to be accepted, every image to start, and a change to be applied already. An error that
needs no search may deny any of that. The JSON keeps the verdicts of the searches, beside the errors.
"""

from collections.abc import Collection, Iterable
from typing import TYPE_CHECKING

from attrs import evolve

from clusterproof.checker.reports.conclusion.answers import Answer, findings
from clusterproof.checker.reports.conclusion.breakage import Breakage
from clusterproof.checker.reports.conclusion.cell_answers import Answered
from clusterproof.checker.reports.conclusion.expected import JudgedResult
from clusterproof.checker.reports.conclusion.reason import Reason
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.cell import EventCell
from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.stop_reason import StoppedBy
from clusterproof.checker.results.verdict import Verdict
from clusterproof.notices import Place

if TYPE_CHECKING:
    from clusterproof.models.kubernetes.api.omissions import Omission

HAS_AN_ERROR = "the search does not cover an error of this run"
NO_WORKLOAD = "no workload has to recover"


def workloads_with_errors(
    subject: Subject, judgement: JudgedResult, breakage: Breakage, errors: Iterable[Omission]
) -> set[str]:
    """The workloads that a new mistake, the change itself, or a refused object strikes."""
    return {
        *_with_mistakes(judgement),
        *(name for each in breakage.breaks if each.fails and findings(each.answers) for name in each.workloads),
        *(name for each in errors for name in _beside_refused(each, subject)),
    }


def _beside_refused(error: Omission, subject: Subject) -> Collection[str]:
    """A refused object was not read, so unless pods name it, it may be the budget of any workload in its namespace."""
    from clusterproof.models.kubernetes.api import omissions  # these load the model
    from clusterproof.models.kubernetes.api.manifests import is_workload
    from clusterproof.models.kubernetes.setup.workloads import full_name, workloads_of

    if error.reason is not omissions.Reason.REFUSED or is_workload(error.objects[0]):
        return ()
    if (users := subject.relying_on(error)) is not None:
        return users
    workloads = (each for manifests in subject.applied for each in workloads_of(manifests))
    return [full_name(each) for each in workloads if each.metadata.namespace == (error.namespace or "default")]


def without_proofs_of(workloads: Collection[str], result: CheckResult) -> CheckResult:
    """The result in which these workloads pass nothing. Without cells, any proof may be about them."""
    cells = [each for each in result.cells if each.workload in workloads]
    keys = {key for each in cells for part in each.parts for key in part.keys}
    properties = (
        unproved(one, HAS_AN_ERROR) if workloads and (one.key in keys or not result.cells) else one
        for one in result.properties
    )
    passed = {each.key for each in cells if each.passes or each.may_wait}
    shown = (
        EventCell(workload=e.workload, event=e.event, has_error=True) if e.key in passed else e for e in result.cells
    )
    return evolve(result, properties=tuple(properties), cells=tuple(shown))


def unproved(one: PropertyResult, why: str) -> PropertyResult:
    """The result without its proof, if it has one."""
    if one.verdict is not Verdict.PROVED:
        return one
    return evolve(one, limits=()).answered_instead(Kind.OUT_OF_SCOPE, Source.INPUT, why)


def unproved_answer(answer: Answer, why: str, reason: Reason) -> Answer:
    """The same for an answer. reason: what it then counts as."""
    if answer.state != "holds":
        return answer
    return evolve(answer, state="not checked", text=why, limits=(), excuse="", reason=reason)


def with_one_error_for_each_flaw(judgement: JudgedResult) -> JudgedResult:
    """The judgement in which a verdict that is missing only because of a new finding or mistake is no further error.

    Only a command may use it. A test of one cell must fail without an answer, because it may be the only test.
    """
    is_refuted = any(each.answer.counts_as is Reason.REFUTED for each in judgement.answered)
    mistaken = _with_mistakes(judgement)

    def marked(answer: Answer, one: PropertyResult) -> Answered:
        follows = (answer.about in mistaken and not one.code) or (is_refuted and _follows_from_a_finding(one))
        if follows and answer.counts_as is Reason.UNDETERMINED and not one.broken_now:
            answer = evolve(answer, state="not checked", reason=Reason.ALLOWED)
        return Answered(answer, one)

    return evolve(judgement, answered=[marked(*each) for each in judgement.answered])


def _with_mistakes(judgement: JudgedResult) -> set[str]:
    return {name for each in judgement.mistakes if each.fails for name in each.mistake.workloads}


def _follows_from_a_finding(one: PropertyResult) -> bool:
    return any(each.place is Place.HINDERED for each in one.reasons) or one.is_stopped_by(StoppedBy.REFUTATION)
