"""The causes of the outages in a drill, each with the workloads that it affects and its fix."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from clusterproof.checker.drill.fixes.causes import Cause, causes
from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.outcome import Grade
from clusterproof.checker.drill.model.proposals import Effect, ProposedFix
from clusterproof.checker.drill.model.result import DrillResult
from clusterproof.checker.drill.report.places import places_of
from clusterproof.checker.drill.report.story import action_text, line_text, reason_text
from clusterproof.checker.drill.report.table import some_names
from clusterproof.checker.drill.report.words import NEARLY, duration, length
from clusterproof.checker.inputs.clusters.workloads import bare_name
from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.terminal import Terminal
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_text

COLUMN = 12


def cause_lines(result: DrillResult, terminal: Terminal) -> Iterator[str]:
    """Every cause with its workloads, the steps of an outage, the fix, and the tested effect of the fix."""
    reported: set[str] = set()
    for number, cause in enumerate(causes(result.drilled), 1):
        if number > 1:
            yield ""
        yield from terminal.row("", printable(f"{number}. {title(cause, result)}"), 0)
        shown = typical(cause.effects, result.events)
        yield from _story(shown, terminal, was_shown=shown.event in reported)
        reported.add(shown.event)
        *asked, last = fix_facts(cause, result.events)
        for heading, text in asked:
            yield from terminal.row(f"   {heading}", printable(text), COLUMN)
        yield from (f"{'':{COLUMN + 2}}{printable(line)}" for line in to_paste(cause.fixes[0]).splitlines())
        yield from terminal.row(f"   {last[0]}", printable(last[1]), COLUMN)


def title(cause: Cause, result: DrillResult) -> str:
    """A cause with its workloads and their places."""
    places = places_of(cause.found, result.drilled, result.written, is_repository=bool(result.coverage.folders))
    return f"{cause.fixes[0].cause}: {places}"


def _story(effect: Effect, terminal: Terminal, *, was_shown: bool) -> Iterator[str]:
    """The lines of an outage. was_shown: whether the steps of this event were shown for another cause."""
    outage = effect.before
    if outage.stuck:
        yield from terminal.row("", printable(reason_text(outage.stuck.why)), COLUMN)
    for line in () if was_shown else outage.story:
        yield from terminal.row(f"{duration(line.seconds):>8}", printable(line_text(line)), COLUMN)
    if outage.grade is Grade.NEVER and not was_shown:
        yield from terminal.row("", printable(f"it stays down until you {action_text(outage)}"), COLUMN)


def fix_facts(cause: Cause, events: Sequence[Event], *, yaml_follows: bool = True) -> list[tuple[str, str]]:
    """Headings with their texts: the question if there is one, the fix, and its tested effects."""
    question = cause.fixes[0].question
    seen = "Tried", tried(cause.effects, events, is_complete=not question)
    change = _what_to_do(cause.fixes, yaml_follows=yaml_follows)
    return [("Question", question), ("If so", change), seen] if question else [("Change", change), seen]


def _what_to_do(fixes: Sequence[ProposedFix], *, yaml_follows: bool) -> str:
    """The fix in words, the reason why it is safe, and the workload whose YAML follows if the YAML differs."""
    first = fixes[0]
    why = f" ({first.evidence})" if first.evidence and all(each.evidence == first.evidence for each in fixes) else ""
    differ = yaml_follows and any(each.shown != first.shown for each in fixes)
    return first.what_to_do + why + (f"; for {bare_name(first.workload)}:" if differ else "")


def typical(effects: Sequence[Effect], events: Sequence[Event]) -> Effect:
    """Choose the effect to show: among the most severe and nearly longest outages, that of the first event."""
    effects = [each for each in effects if each.after.badness <= each.before.badness] or effects
    worst_severity = max(effect.before.badness[0] for effect in effects)
    longest = max(effect.before.seconds for effect in effects if effect.before.badness[0] == worst_severity)
    order = [event.name for event in events]
    worst = [e for e in effects if e.before.badness[0] == worst_severity and e.before.seconds >= longest * NEARLY]
    return min(worst, key=lambda effect: order.index(effect.event))


def to_paste(fix: ProposedFix) -> str:
    """The fix as YAML."""
    return yaml_text(fix.shown, "compact")


def tried(effects: Sequence[Effect], events: Sequence[Event], *, is_complete: bool = True) -> str:
    """Say for which events the fix helps, and whether anything gets worse. is_complete: all events were tried."""
    by_result: dict[str, list[str]] = {}
    changed, worse = list[str](), list[str]()
    for event in events:
        own, name = [effect for effect in effects if effect.event == event.name], " ".join(event.heading)
        if left := [effect for effect in own if effect.after.badness[0]]:
            worst = max(left, key=lambda effect: effect.after.badness)
            is_worse = worst.after.badness > worst.before.badness
            (worse if is_worse else changed).append(f"{name}: {length(worst.before)} -> {length(worst.after)}")
        elif own:
            by_result.setdefault(_ended(own), []).append(name)
    ended = [f"{result}: {', '.join(names)}" for result, names in by_result.items()]
    last = [f"worse: {', '.join(worse)}"] if worse else ["nothing gets worse"] * is_complete
    return "; ".join([*ended, *changed, *last])


def _ended(effects: Sequence[Effect]) -> str:
    """The words for outages that a fix has ended, with the needed Services that are still down."""
    needed = dict.fromkeys(bare_name(name) for each in effects if each.remains for name in each.remains.fails_with)
    guessed = dict.fromkeys(bare_name(name) for each in effects for name in each.after.may_fail_with)
    if needed:
        return f"no outage of its own, but it still fails with {some_names([*needed])}"
    if all(effect.before.lacks_pods for effect in effects):
        return "no pod stays missing"
    return f"no outage of its own, but it may fail with {some_names([*guessed])}" if guessed else "no outage any more"
