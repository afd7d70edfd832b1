"""The first sentences of a drill. They are about the first findings, which are the most surprising."""

from collections.abc import Mapping, Sequence

from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.notes import Severity
from clusterproof.checker.drill.model.outcome import Grade, ServiceResult
from clusterproof.checker.drill.report.findings import Cell, Finding, Rank, Ranking
from clusterproof.checker.drill.report.notes import warns
from clusterproof.checker.drill.report.running import urgency
from clusterproof.checker.drill.report.story import assuming
from clusterproof.checker.drill.report.table import table_rows
from clusterproof.checker.drill.report.words import circumstances, how_long, pods_text, some_names
from clusterproof.wording import counted


def headline(ranking: Ranking) -> str:
    """An interruption, the rows that do not work before any event, and the worst event for the others."""
    result, names, found = ranking.result, ranking.names, list[str]()
    if result.is_interrupted:
        found.append(f"Interrupted: {'answers are' if result.not_drilled else 'outages and fixes may be'} missing.")
    ordered = sorted(result.all_rows, key=lambda row: urgency(result, [row], None))
    broken = {names[row.name]: row.broken for row in ordered if row.broken}
    if certain := [name for name, why in broken.items() if not why.premise]:
        is_now = any(note.rule == "down-now" for note in result.notes)
        words = ("do not answer", "does not answer") if is_now else ("never answer", "never answers")
        found.append(f"{some_names(certain)} {words[len(certain) == 1]}.")
    elif broken:
        found.append(f"{some_names(broken)} may never answer.")
    elif defects := {names[each.row.name]: each.defect for each in ranking.findings if each.defect}:
        may = "may " * any(each.placements or each.premise for each in defects.values())
        found.append(f"Some pods of {some_names(defects)} {may}never run{assuming(*defects.values())}.")
    if any(note.rule == "certificate-expired" and note.severity is Severity.ERROR for note in result.notes):
        found.append("The rest assumes valid certificates.")
    if rows := [row for row in result.all_rows if not row.broken]:
        found.append(_outage(rows, ranking) or _no_outage(rows, ranking, other="other " * bool(broken)))
    return " ".join(found)


def _outage(rows: Sequence[ServiceResult], ranking: Ranking) -> str:
    """The sentences on the first findings: an event that never ends, and an outage. Empty if nothing goes down."""
    told = [(each, cell) for each in ranking.findings for cell in each.cells[:1] if cell.outcome.is_outage]
    stuck = "".join(f"{_never_ends(rows, c.event, ranking.names)}. " for _, c in told[:1] if c.outcome.stuck)
    lines = sorted(table_rows(rows), key=lambda row: urgency(ranking.result, [row], None))
    # Cells without a finding of their own come last, so that no outage is ever denied.
    ordered = told if ranking.result.is_running else _longer_first(told)
    hits = [(each, cell.event) for each, cell in ordered if cell.outcome.seconds]
    for finding, event in (*hits, *((None, event) for event in ranking.result.events)):
        is_one = finding is not None and finding.rank is not Rank.OBVIOUS
        candidates = [*finding.down, finding.row] if finding and is_one else lines
        if down := [row for row in candidates if (each := row.outcomes[event.name]).is_outage and each.seconds]:
            down = [max(down, key=lambda row: row.pods != 1)] if is_one else down
            anyway = f", although it has {pods_text(down[0])}" * (is_one and down[0].pods != 1)
            text = _down(down, event, ranking.names, is_alone=len(lines) == 1)
            return f"{stuck}When {text}{anyway}.{'' if is_one else _maybe_longer(down, event, ranking)}"
    return ""


def _longer_first(told: Sequence[tuple[Finding, Cell]]) -> list[tuple[Finding, Cell]]:
    """Obvious findings are ranked by their reach, so the first may be about a milder event than the others."""
    longest = max((cell.outcome.seconds for _, cell in told if cell.outcome.grade is Grade.DOWN), default=0)
    return sorted(told, key=lambda e: e[0].rank is Rank.OBVIOUS and e[1].outcome.seconds < longest / 2)


def _maybe_longer(down: Sequence[ServiceResult], event: Event, ranking: Ranking) -> str:
    """Name what stays down, if rows that come back by themselves are guessed to need it."""
    outcomes = {name: row.outcomes[event.name] for name, row in ranking.result.by_name.items()}
    needed = (
        name for row in down if outcomes[row.name].grade is Grade.DOWN for name in outcomes[row.name].may_fail_with
    )
    names = some_names(ranking.names[name] for name in needed if outcomes[name].grade is Grade.NEVER)
    return f" What probably calls {names} may stay down, too." * bool(names)


def _never_ends(rows: Sequence[ServiceResult], event: Event, names: Mapping[str, str]) -> str:
    stuck = {names[r.name]: each for r in rows if not r.is_address and (each := r.outcomes[event.name].stuck)}
    certain = [name for name, each in stuck.items() if each.likelihood is None or each.likelihood.now]
    verb, told = "never ends" if certain else "may never end", certain or stuck
    return f"The {' '.join(event.heading)} {verb} for {some_names(told)}{assuming(*(stuck[e].why for e in told))}"


def _down(down: Sequence[ServiceResult], event: Event, names: Mapping[str, str], *, is_alone: bool) -> str:
    """An event and the rows that it takes down, to follow "when". is_alone: whether the table has no other row."""
    outcomes = [row.outcomes[event.name] for row in down]
    seconds, until = how_long(outcomes)
    is_endless = [each.grade is Grade.NEVER for each in outcomes]
    alike = [row for row, own in zip(down, is_endless, strict=True) if own == is_endless[0]]
    longest = max(alike, key=lambda row: row.outcomes[event.name].seconds)  # it has the number, so it is named
    who = [names[row.name] for row in sorted(alike, key=lambda row: row is not alike[0] and row is not longest)]
    first, second = (until, seconds) if is_endless[0] else (seconds, until)
    verb = "can be" if event.strikes != "all" and not is_alone else "are" if len(who) > 1 else "is"
    others = f", and {counted(len(down) - len(who), 'other')}" if seconds and until else ""
    text = f"{circumstances(event, outcomes)}, {some_names(who)} {verb} down{first}{others}{second}"
    if len(down) == 1 and outcomes[0].fails_with:
        text += f", together with {some_names(names[name] for name in outcomes[0].fails_with)}"
    return text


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
        return f"{_never_ends(rows, stuck, ranking.names)}; {guess or well}."
    if any(each.unknown for each in cells):
        return f"No {other}outage{scope} was found, but some answers are missing."
    if not any(each.is_possible for each in cells):
        return f"Nothing was simulated, because this cannot happen here: {', '.join(e.name for e in result.events)}."
    if any(each.seconds for each in cells):  # only events that cannot do better
        return f"Nothing {other and 'else '}stays down{scope}: every pod starts again."
    if any(each.feared for each in cells):
        return f"No {other}outage is certain{scope}, but there may be some: see the questions."
    return f"No {other}outage is certain{scope}, but {guess}." if guess else f"No {other}outage{scope}: {well}."
