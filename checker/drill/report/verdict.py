"""The answer to `--node` for a running cluster: whether the nodes may be drained, and why not."""

from collections.abc import Collection, Iterator, Sequence

from clusterproof.checker.drill.model.notes import Note, Severity
from clusterproof.checker.drill.model.outcome import FOREVER, ServiceResult
from clusterproof.checker.drill.model.present import Drain, Hang
from clusterproof.checker.drill.report.answers import accepted_outages
from clusterproof.checker.drill.report.coverage import coverage_lines
from clusterproof.checker.drill.report.notes import joined, says, with_namespaces
from clusterproof.checker.drill.report.running import is_add_on
from clusterproof.checker.drill.report.story import reason_text
from clusterproof.checker.drill.report.words import duration, paragraph, short_names, some_names
from clusterproof.checker.drill.result import OUTAGE, DrillResult
from clusterproof.checker.drill.rules import assumptions, drains, present
from clusterproof.checker.drill.rules.rule import Rule
from clusterproof.checker.drill.rules.table import RULES
from clusterproof.checker.reports.terminal import PLAIN_WIDTH, Terminal
from clusterproof.wording import counted, series

MAX_ITEMS = 4
"""The limit on each list, except with -v."""
OF_THE_DRAIN = (drains.drain_blocked, drains.last_pods_drained, drains.foreign_finalizer)
SHOWN_BY_THE_DRAIN = (drains.budget_blocks_now, drains.replacement_fails)
BLIND_SPOTS = (present.present_state, present.present_placement, present.missing_budgets, present.other_namespaces)
"""With a note of one of these, the real drain may be worse."""


def verdict_text(result: DrillResult, terminal: Terminal, *, verbose: bool) -> str:
    """The verdict and its reasons. verbose: whether they are complete, and the full report follows."""
    assert result.drain is not None
    verdict, width = _Verdict(result, result.drain, verbose=verbose), min(terminal.width, PLAIN_WIDTH)
    sections = [verdict.headline()], [*verdict.reasons()], [] if verbose else [*verdict.context()]
    lines = ([line for text in each for line in paragraph(text, width, "", 2)] for each in sections)
    return "\n\n".join("\n".join(each) for each in lines if each) + "\n"


class _Verdict:
    """The sentences about one drain."""

    def __init__(self, result: DrillResult, drain: Drain, *, verbose: bool) -> None:
        self._result, self._drain, self._limit = result, drain, None if verbose else MAX_ITEMS
        self._names, accepted = short_names(result.by_name), accepted_outages(result)
        self._rows = [row for row in result.all_rows if row.broken is None and row.name in drain.outcomes]
        self._unknown = [self._names[r.name] for r in result.rows if r.broken is None and r.name not in drain.outcomes]
        seconds = {row.name: drain.outcomes[row.name].seconds for row in self._rows}
        down = (row for row in self._rows if seconds[row.name])
        self._down = sorted(down, key=lambda row: (is_add_on(row.name), -seconds[row.name]))
        self._accepted = {
            row.name
            for row in self._down
            if (row.name, "upgrade") in accepted and seconds[row.name] <= row.outcomes["upgrade"].seconds
        }
        self._failing = [self._names[row.name] for row in self._down if row.name not in self._accepted]
        self._failing += [note.objects[0].name for note in self._notes(drains.last_pods_drained)]
        blocked = (n for note in self._notes(drains.drain_blocked) for n in note.data["nodes"])
        self._hanging = [*dict.fromkeys((*drain.hangs, *blocked))]

    def _notes(self, *rules: Rule) -> list[Note]:
        return [note for each in rules for note in self._result.notes if note.rule == each.name and not note.accepted]

    def _says(self, group: Sequence[Note]) -> str:
        return says(*with_namespaces(group, self._result.namesakes))

    def _some(self, texts: Sequence[str]) -> list[str]:
        shown = [*texts[: self._limit]]
        return [*shown[:-1], f"{shown[-1]} (-v has {len(texts) - len(shown)} more.)"] if texts[len(shown) :] else shown

    def headline(self) -> str:
        """One sentence that names the nodes."""
        nodes, failing = series(self._drain.nodes), [*dict.fromkeys(self._failing)]
        against = [f"the drain of {series(self._hanging)} hangs"] if self._hanging else []
        against += [f"{some_names(failing)} {'go' if failing[1:] else 'goes'} down"] if failing else []
        if against:
            return f"Do not drain {nodes} yet: {', and '.join(against)}."
        is_partial = self._unknown or self._result.coverage.omitted or self._notes(*BLIND_SPOTS)
        harm = "only what you accept goes down" if self._down else "nothing goes down"
        harm = f"in what was checked, {harm}" if is_partial else harm
        if self._notes(drains.foreign_finalizer):
            return f"The drain of {nodes} ends only when a finalizer is removed; {harm}."
        return f"You can {'probably ' * bool(is_partial)}drain {nodes}: {harm}."

    def reasons(self) -> Iterator[str]:
        """What hangs, what goes down, and what loses pods."""
        drain, names = self._drain, self._names
        yield from self._some([*dict.fromkeys(self._hang(each) for hangs in drain.hangs.values() for each in hangs)])
        yield from self._some([*map(self._says, joined(self._notes(*OF_THE_DRAIN)))])
        yield from self._some([*map(self._outage, self._down)])
        up = [row for row in self._rows if row not in self._down]
        short = (row for row in up if row.name in drain.lost_pods)
        yield from self._some([f"{names[r.name]} keeps running, but with fewer pods{self._why(r)}." for r in short])
        if services := [row for row in up if row.sort == "Service"]:
            errors = {names[row.name]: each for row in up if (each := drain.outcomes[row.name].partly_seconds)}
            some = f" Some requests to {some_names(errors)} fail for {_up_to(errors.values())}." if errors else ""
            who = counted(len(services), "other Service" if self._failing else "Service")
            yield f"{who} {'keep' if services[1:] else 'keeps'} answering.{some}"

    def _hang(self, hang: Hang) -> str:
        """Why a drain waits, and what to repair first."""
        said = (each for each in self._notes(drains.budget_blocks_now) if each.objects[0] in hang.by_status)
        text = next((self._says([each]) for each in said), f"{reason_text(hang.why).rstrip('.')}.")
        if hang.unready:
            pods = (f"{each.name} ({present.why_unready(each) or 'not ready'})" for each in hang.unready)
            return f"{text} Repair {some_names(pods)} first."
        if hang.no_replacement:
            return f"{text} First let a replacement start: {reason_text(hang.no_replacement).rstrip('.')}."
        return f"{text} Change the budget{'s' * (len(hang.why.about) > 1)} first."

    def _outage(self, row: ServiceResult) -> str:
        outcome, name = self._drain.outcomes[row.name], self._names[row.name]
        causes = [self._names[each.name] for each in self._down if each.name in (*row.services, *outcome.fails_with)]
        why = f", together with {some_names(causes)}" if causes else self._why(row)
        why = why or (": its only pod is evicted" if row.pods == 1 else ": too few ready pods are left")
        if outcome.seconds == FOREVER:
            return f"{name} stays down{why}."
        if not self._drain.of_unknown_owners.isdisjoint(row.workloads):
            return f"{name} is down until its owner, which is not simulated, makes a new pod{why}."
        return f"{name} is down for {duration(outcome.seconds)}{why}{' (accepted)' * (row.name in self._accepted)}."

    def _why(self, row: ServiceResult) -> str:
        why = self._drain.lost_pods.get(row.name)
        if why is None:
            return ": no replacement becomes ready" * (row.name in self._drain.lost_pods)
        return f": a replacement could not start ({reason_text(why).rstrip('.')})"

    def context(self) -> Iterator[str]:
        """What is wrong without the drain, why the run fails, and what the verdict relies on."""
        result, told = self._result, {each.name for each in (*OF_THE_DRAIN, *SHOWN_BY_THE_DRAIN, present.other_version)}
        others = (each for each in result.notes if each.rule not in told and not each.accepted)
        now = (each for each in others if RULES[each.rule].comes_first or each.severity is Severity.ERROR)
        texts = [*map(self._says, joined(now))]
        said = {str(note.objects[0]) for note in self._notes(present.down_now)}
        broken = [self._names[row.name] for row in result.rows if row.broken and row.name not in said]
        texts += [f"{some_names(broken)} {'do' if broken[1:] else 'does'} not answer."] if broken else []
        yield from (f"Already now: {text}" for text in self._some(texts))
        if result.exit_code == OUTAGE and not (self._failing or self._hanging):
            hit = [(name, event) for name, event in result.outages if name in self._names]
            later = {event for name, event in hit if not result.by_name[name].broken}
            events = " or ".join(each.says for each in result.events if each.name in later)
            is_now = not events or any(result.by_name[name].broken for name, _ in hit)
            why = ["what is wrong now"] * is_now + [f"an outage when {events}"] * bool(events)
            alone = " --event upgrade judges the drain alone." * (not is_now)
            yield f"This run still fails, for {', and for '.join(why)}.{alone}"
        yield from coverage_lines(result.coverage) if result.coverage.omitted else ()
        unchecked = joined(self._notes(*BLIND_SPOTS, assumptions.unknown_owner))
        yield from (f"Not checked: {says(*group)}" for group in unchecked)
        yield from [f"Not checked: {some_names(self._unknown)}, with too many pods."] if self._unknown else []
        yield from map(says, self._notes(present.other_version))
        if self._drain.starting:
            yield f"Assumed: the pods that are starting become ready ({some_names(self._drain.starting)})."
        yield "Assumed: kubectl drain --ignore-daemonsets --delete-emptydir-data. -v adds reboots and losses."


def _up_to(seconds: Collection[float]) -> str:
    return "as long as the nodes are away" if FOREVER in seconds else f"up to {duration(max(seconds))}"
