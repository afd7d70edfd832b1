"""What `--node` says besides the verdict, because its exit code covers more than the drain."""

from collections.abc import Iterator

from clusterproof.checker.k8s.drill.drain.records import Drain, DrainVerdict
from clusterproof.checker.k8s.drill.report.notes import joined, says, with_namespaces
from clusterproof.checker.k8s.drill.report.words import short_names
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.drill.rules import drains, present
from clusterproof.checker.k8s.drill.rules.table import RULES
from clusterproof.checker.k8s.mistakes.notes import Severity
from clusterproof.checker.k8s.mistakes.wording import some_names
from clusterproof.checker.reports.conclusion.reason import Reason
from clusterproof.checker.request.omissions import sentence
from clusterproof.wording import limited

MAX_REMARKS = 4
IN_THE_VERDICT = (
    drains.drain_blocked,
    drains.budget_blocks_now,
    drains.foreign_finalizer,
    drains.job_fails,
    drains.last_pods_drained,
    drains.replacement_fails,
)


def node_remarks(result: DrillResult, drain: Drain) -> Iterator[str]:
    """What is wrong without the drain, and why the run fails although the drain does no harm."""
    yield from map(sentence, result.coverage.refused)
    yield from (f"Already now: {text}" for text in limited([*_wrong_now(result)], MAX_REMARKS, "more (-v)."))
    yield from (says(note) for note in result.notes if note.rule == present.other_version.name)
    if result.conclusion.reason is not Reason.REFUTED or drain.verdict is DrainVerdict.NO or drain.hangs:
        return
    later = {event for name, event in result.outages if name in result.by_name and not result.by_name[name].broken}
    events = " or ".join(each.says for each in result.events if each.name in later)
    why = f"an outage when {events} (-v)" if events else "what is wrong now"
    yield f"This run still fails, for {why}. --drain judges the drain alone."


def _wrong_now(result: DrillResult) -> Iterator[str]:
    told = {each.name for each in (*IN_THE_VERDICT, present.other_version)}
    notes = [each for each in result.notes if each.rule not in told and not each.accepted]
    urgent = (each for each in notes if RULES[each.rule].comes_first or each.severity is Severity.ERROR)
    yield from (says(*with_namespaces(group, result.namesakes)) for group in joined(urgent))
    down = {str(each.objects[0]) for each in result.notes if each.rule == present.down_now.name}
    if broken := short_names(row.name for row in result.rows if row.broken and row.name not in down):
        yield f"{some_names(broken.values())} {'does' if len(broken) == 1 else 'do'} not answer."
