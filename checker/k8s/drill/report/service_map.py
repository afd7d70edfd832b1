"""The result of a drill as a map."""

from collections.abc import Iterator, Mapping, Sequence
from math import inf

import attrs

from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, Purpose
from clusterproof.checker.k8s.drill.model.outcome import Grade, ServiceResult
from clusterproof.checker.k8s.drill.report.answers import Accepted, accepted_outages
from clusterproof.checker.k8s.drill.report.findings import findings_of
from clusterproof.checker.k8s.drill.report.legend import legend
from clusterproof.checker.k8s.drill.report.needs import NEEDED_FOR, needs_of
from clusterproof.checker.k8s.drill.report.story import reason_text
from clusterproof.checker.k8s.drill.report.words import cell, how_often, short_names
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.events.catalogue import Event
from clusterproof.checker.k8s.mistakes.wording import some_names
from clusterproof.checker.render.maps.service_map import Box, Fate, Level, Link, MapEvent, Role, ServiceMap, Status
from clusterproof.wording import counted

_LEVELS: Mapping[Grade, Level] = {
    Grade.SOME: "some",
    Grade.DOWN: "down",
    Grade.NEVER: "down",
    Grade.UNFINISHED: "stuck",
    Grade.NO_ANSWER: "unknown",
}
_ROLES: Mapping[str, Role] = {"address": "address", "Service": "service", "workload": "workload"}


def service_map(result: DrillResult) -> ServiceMap:
    """A box for each row, with the events that can happen here."""
    rows = result.all_rows
    names = short_names(result.by_name)
    accepted = accepted_outages(result)
    found = findings_of(result)
    ranks = {each.typical[-1].row: rank for rank, each in reversed([*enumerate(found)])}
    possible = [e for e in result.events if any(row.outcomes[e.name].grade is not Grade.NOT_POSSIBLE for row in rows)]
    events = possible or result.events
    proxies = {name for row in result.entry_points for name in row.controllers}
    boxes = (
        Box(
            name=row.name,
            label=names[row.name],
            role="proxy" if row.name in proxies else _ROLES[row.sort],
            pods="" if row.is_address else "on each node" if row.pods is None else counted(row.pods, "pod"),
            statuses=tuple(_status(row, event.name, names, accepted) for event in events),
            single_point=_single_point(row, events),
            rank=ranks.get(row.name, len(found)),
        )
        for row in rows
    )
    links = (*_address_links(result.entry_points), *(_link(row, same) for row, same in needs_of(result)))
    cells = [attrs.evolve(each, may_fail_with=()) for row in rows if not row.broken for each in row.outcomes.values()]
    return ServiceMap(
        boxes=tuple(boxes),
        links=tuple(link for link in links if link.needed in names and link.needed != link.caller),
        events=tuple(MapEvent(name=each.name, says=each.says) for each in events),
        notes=tuple(legend(rows, cells)),
    )


def _status(row: ServiceResult, event: str, names: Mapping[str, str], accepted: Accepted) -> Status:
    outcome = row.outcomes[event]
    level, text = _LEVELS.get(outcome.grade, "ok"), cell(attrs.evolve(outcome, may_fail_with=()))
    seconds = outcome.partly_seconds if outcome.grade is Grade.SOME else outcome.seconds
    notes = [how_often(outcome.likelihood)] if outcome.likelihood else []
    if row.broken is not None:
        level, text, seconds = "down", "never answers", inf
    elif outcome.may_fail_with and level in ("ok", "some"):
        notes += [text] if level == "some" else []
        level, text, seconds = "maybe", "may fail", 0
    elif outcome.is_blip:
        level = "ok"
    if word := accepted.get((row.name, event)):
        level, text = "accepted", f"{text}, {word}"
    for verb, others in (("fails", outcome.fails_with), ("may fail", outcome.may_fail_with)):
        notes += [f"{verb} with {some_names([names.get(name, name) for name in others])}"] if others else []
    why_stuck = outcome.stuck.why if outcome.stuck else None
    notes += filter(None, map(reason_text, (why_stuck, outcome.unknown, outcome.excuse)))
    return Status(
        event=event, level=level, text=text, seconds=None if seconds == inf else int(seconds), note="; ".join(notes)
    )


def _single_point(row: ServiceResult, events: Sequence[Event]) -> str:
    """The reason why one pod or one worker takes a Service down. An unlucky placement alone does not count."""
    if row.sort != "Service" or row.broken is not None:
        return ""
    if row.pods == row.needed:
        return "it has one pod" if row.pods == 1 else f"it needs all of its {row.pods} pods"
    for outcome in (row.outcomes[each.name] for each in events if each.strikes == "worker" and not each.after):
        is_sure = outcome.likelihood is None or outcome.likelihood.now
        is_own = outcome.needs_pods_together and not outcome.fails_with
        if outcome.grade in (Grade.DOWN, Grade.NEVER) and is_sure and is_own:
            return "too many of its pods share a worker"
    return ""


def _address_links(addresses: Sequence[ServiceResult]) -> Iterator[Link]:
    """The links from each address to its proxies and Services."""
    for row in addresses:
        for name in row.controllers:
            yield Link(caller=row.name, needed=name, is_certain=True, fate="fails", why="as its proxy")
        fate: Fate = "fails" if len(row.services) == 1 else "fails in part"
        why = "for its requests" if len(row.services) == 1 else "for a part of its requests"
        yield from (Link(caller=row.name, needed=name, is_certain=True, fate=fate, why=why) for name in row.services)


def _link(row: ServiceResult, same: Sequence[Dependency]) -> Link:
    """The link from a row to a Service that its workloads need."""
    why = dict.fromkeys(f"{'guessed: ' * (not e.is_certain)}{NEEDED_FOR[e.purpose]} ({e.why})" for e in same)
    is_certain = any(each.is_certain for each in same)
    return Link(
        caller=row.name, needed=same[0].service, is_certain=is_certain, fate=_fate(row, same), why="; ".join(why)
    )


def _fate(row: ServiceResult, same: Sequence[Dependency]) -> Fate:
    """A workload without a Service has no requests to fail, so only its liveness probe takes it down."""
    harmless = (Purpose.START,) if row.takes_requests else (Purpose.START, Purpose.REQUESTS, Purpose.READINESS)
    harmful = [each for each in same if each.purpose not in harmless]
    if certain := {each.workload for each in harmful if each.is_certain}:
        return "fails" if len(certain) == len(row.workloads) else "fails in part"
    if harmful:
        return "may fail"
    starts = [each.is_certain for each in same if each.purpose is Purpose.START]
    return "cannot start" if any(starts) else "may not start" if starts else ""
