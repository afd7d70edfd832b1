"""The first sentences of a drill. They are about the first finding, and count all that its event takes down."""

from collections.abc import Mapping, Sequence

from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.notes import Severity
from clusterproof.checker.drill.model.outcome import Grade, ServiceResult
from clusterproof.checker.drill.model.story import Reason
from clusterproof.checker.drill.report.findings import Harm, Ranking
from clusterproof.checker.drill.report.notes import warns
from clusterproof.checker.drill.report.words import circumstances, how_long, plural, some_names
from clusterproof.wording import counted


def headline(ranking: Ranking) -> str:
    """An interruption, the rows that do not work before any event, and the worst event for the others."""
    result, names, found = ranking.result, ranking.names, list[str]()
    if result.is_interrupted:
        found.append(f"Interrupted: {'answers are' if result.not_drilled else 'outages and fixes may be'} missing.")
    if broken := [names[row.name] for row in result.all_rows if row.broken]:
        is_now = any(note.rule == "down-now" for note in result.notes)
        words = ("do not answer", "does not answer") if is_now else ("never answer", "never answers")
        found.append(f"{some_names(broken)} {words[len(broken) == 1]}.")
    elif defects := {names[h.row.name]: h.cause for h in ranking.harms if isinstance(h.cause, Reason)}:
        may = "may " * any(each.placements is not None for each in defects.values())
        found.append(f"Some pods of {some_names(defects)} {may}never run.")
    if any(note.rule == "certificate-expired" and note.severity is Severity.ERROR for note in result.notes):
        found.append("The rest assumes valid certificates.")
    if rows := [row for row in result.all_rows if not row.broken]:
        harms = [each for each in ranking.harms if not isinstance(each.cause, Reason) and each.outcome.is_outage]
        outage = _outage(rows, harms, ranking)
        if outage and harms and harms[0].outcome.stuck:
            found.append(f"The {' '.join(harms[0].event.heading)} never ends.")
        found.append(outage or _no_outage(rows, ranking, other="other " * bool(broken)))
    return " ".join(found)


def _outage(rows: Sequence[ServiceResult], harms: Sequence[Harm], ranking: Ranking) -> str:
    """The sentence on the first event that takes rows down: addresses if it can, else Services; empty without one."""
    addresses, names = [row for row in rows if row.is_address], ranking.names
    # Cells without a harm of their own come last, so that no outage is ever denied.
    hits = [(harm.event, [harm.row, *harm.down]) for harm in harms if harm.outcome.seconds]
    for event, hit in (*hits, *((event, rows) for event in ranking.result.events)):
        for sort in ("address", "Service", "workload"):
            equals = [row for row in rows if row.sort == sort]
            down = [row for row in equals if row.outcomes[event.name].is_outage and row.outcomes[event.name].seconds]
            if down and any(row.sort == sort for row in hit):
                text = _down(down, equals, event, names)
                cells = [each for row in addresses for each in row.outcomes.values()]
                if not addresses or any(each.seconds or each.unknown for each in cells):
                    return f"When {text}."
                if guess := _may_fail(addresses, names):  # a guess never comes first
                    return f"When {text}; {guess}."
                return (
                    f"{_who(addresses, names)} {'keeps' if len(addresses) == 1 else 'keep'} answering, but when {text}."
                )
    return ""


def _down(down: Sequence[ServiceResult], of: Sequence[ServiceResult], event: Event, names: Mapping[str, str]) -> str:
    """An event and the rows that it takes down, to follow "when". of: all rows of their sort."""
    every = "both" if len(of) == 2 else f"all {len(of)}" if event.strikes == "all" else f"each of the {len(of)}"
    who = f"{every if len(down) == len(of) else f'{len(down)} of {len(of)}'} {plural(down[0].sort)}"
    verb = "can be" if len(of) > 1 and event.strikes != "all" else "are" if len(down) > 1 else "is"
    outcomes = [row.outcomes[event.name] for row in down]
    seconds, until = how_long(outcomes)
    endless = f", and {sum(each.grade is Grade.NEVER for each in outcomes)} of them" if seconds and until else ""
    shared = outcomes[0].fails_with if down[0].is_address and len({each.fails_with for each in outcomes}) == 1 else ()
    why = f", together with {some_names(names[name] for name in shared)}" * bool(shared)
    who = who if len(down) > 1 else names[down[0].name]
    return f"{circumstances(event, outcomes)}, {who} {verb} down{seconds}{endless}{until}{why}"


def _who(addresses: Sequence[ServiceResult], names: Mapping[str, str]) -> str:
    return names[addresses[0].name] if len(addresses) == 1 else f"{len(addresses)} addresses"


def _may_fail(rows: Sequence[ServiceResult], names: Mapping[str, str]) -> str:
    """Name the rows that are guessed to need a Service that is down; empty if there are none."""
    found = {row.name: each.may_fail_with for row in rows for each in row.outcomes.values() if each.may_fail_with}
    needed = some_names(names[name] for each in found.values() for name in each)
    return f"{some_names(names[name] for name in found)} may fail with {needed}" if found else ""


def _no_outage(rows: Sequence[ServiceResult], ranking: Ranking, other: str) -> str:
    """The sentence when nothing goes down. other: "other " if something never works."""
    result, cells = ranking.result, [each for row in rows for each in row.outcomes.values()]
    scope = " in what was drilled" * (result.coverage.is_partial or warns(result.notes))
    addresses, services = ([row for row in rows if row.sort == sort] for sort in ("address", "Service"))
    who = [
        *([_who(addresses, ranking.names)] if addresses else ()),
        *[counted(len(services), "Service")] * bool(services),
    ]
    keep = "keeps" if len([*addresses, *services] or rows) == 1 else "keep"
    well = f"{' and '.join(who)} {keep} answering" if who else f"{counted(len(rows), 'workload')} {keep} running"
    guess = _may_fail(rows, ranking.names)
    if stuck := next((e for e in result.events if any(row.outcomes[e.name].is_outage for row in rows)), None):
        return f"The {' '.join(stuck.heading)} never ends; {guess or well}."
    if any(each.unknown for each in cells):
        return f"No {other}outage{scope} was found, but some answers are missing."
    if not any(each.is_possible for each in cells):
        return f"Nothing was simulated, because this cannot happen here: {', '.join(e.name for e in result.events)}."
    if any(each.seconds for each in cells):  # only events that cannot do better
        return f"Nothing {other and 'else '}stays down{scope}: every pod starts again."
    if any(each.feared for each in cells):
        return f"No {other}outage is certain{scope}, but there may be some: see the questions."
    return f"No {other}outage is certain{scope}, but {guess}." if guess else f"No {other}outage{scope}: {well}."
