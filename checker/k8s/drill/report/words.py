"""The words for names, for durations, for the cells of the table, and for outages."""

from collections import Counter
from collections.abc import Iterable, Sequence
from math import inf

from clusterproof.checker.k8s.drill.model.outcome import Grade, Likelihood, Outcome
from clusterproof.checker.k8s.drill.model.story import Premise
from clusterproof.checker.k8s.drill.report.story import assuming, reason_text, remedy_text
from clusterproof.checker.k8s.events.catalogue import Event, Kind
from clusterproof.checker.render.escape import printable
from clusterproof.models.kubernetes.api.refs import ADDRESS, Ref
from clusterproof.wording import duration


def circumstances(event: Event, outcomes: Sequence[Outcome]) -> str:
    """The words for an event after "when", with the share of placements that have these outcomes."""
    found = {outcome.likelihood for outcome in outcomes}
    only = found.pop() if len(found) == 1 else None
    has_port = not any(each.remedy and each.remedy.premise is Premise.PORT for each in outcomes)
    says = event.says if has_port else "a new release starts but never works"
    return says if only is None else f"{says} ({how_often(only)})"


def how_often(likelihood: Likelihood) -> str:
    """Describe a likelihood, such as "in 7 of 20 placements"."""
    if likelihood.now:
        return "with the pods where they are now"
    if likelihood.count:
        return f"in {likelihood.count} of {likelihood.drawn} placements"
    return "in an unlucky placement" if likelihood.drawn else "in the worst placement"


def how_long(outcomes: Sequence[Outcome]) -> tuple[str, str]:
    """How long the outages last that end by themselves, and what ends the others. Each is empty if there are none."""
    ending = [each.seconds for each in outcomes if each.grade is Grade.DOWN]
    endless = [each.remedy for each in outcomes if each.grade is Grade.NEVER]
    remedies = set(map(remedy_text, endless))
    return (
        f" for {'up to ' * (len(outcomes) > 1)}{duration(max(ending))}" if ending else "",
        f" until you {remedies.pop() if len(remedies) == 1 else 'act'}{assuming(*endless)}" if remedies else "",
    )


def outage_text(who: str, event: Event, outcome: Outcome) -> str:
    """What an event does to a row, in a sentence without its full stop."""
    when = f"when {circumstances(event, [outcome])}"
    if outcome.stuck and outcome.seconds != inf:
        what = "the drain" if event.kind is Kind.DRAIN else "the rollout" if event.release == "good" else "that"
        why, often = outcome.stuck.why, outcome.stuck.likelihood
        when = f" when {circumstances(event, [Outcome(remedy=outcome.remedy)])}" * (event.name != "rollout")
        when += f" {how_often(often)}" if often else ""
        return f"{who} blocks {what} permanently{when}{assuming(why)}: {reason_text(why).rstrip('.')}"
    if outcome.seconds:
        seconds, until = how_long([outcome])
        return f"{who} is down{seconds} {when}{until and ','}{until}"
    if outcome.remedy is not None:
        return f"{who} lacks a pod {when}, until you {remedy_text(outcome.remedy)}{assuming(outcome.remedy)}"
    if outcome.stays_degraded:
        return f"{who} keeps failing some requests {when}"
    return f"{who} fails some requests for {duration(outcome.partly_seconds)} {when}"


def cell(outcome: Outcome) -> str:
    """The cell for a Service and an event. A mark follows an outage that does not occur in every placement."""
    return _cell(outcome, rare="~") if outcome.feared is None else f"{_cell(outcome.feared, rare='')}?"


def _cell(outcome: Outcome, rare: str) -> str:
    """rare: the mark of an outage that no random placement has."""
    marks = _mark(outcome.likelihood, rare) + "*" * bool(outcome.may_fail_with and not outcome.is_outage)
    words = {
        Grade.NOT_POSSIBLE: "-",
        Grade.OK: "ok",
        Grade.SOME: "errors stay" if outcome.stays_degraded else f"errors {duration(outcome.partly_seconds)}",
        Grade.DOWN: f"DOWN {duration(outcome.seconds)}",
        Grade.NEVER: "STAYS DOWN",
        Grade.UNFINISHED: "STUCK",
        Grade.NO_ANSWER: "?",
    }
    stuck = f", STUCK{_mark(outcome.stuck.likelihood, rare)}" if outcome.stuck and outcome.seconds else ""
    return words[outcome.grade] + marks + stuck


def _mark(often: Likelihood | None, rare: str) -> str:
    return "" if often is None else " now" if often.now else f" {often.count}/{often.drawn}" if often.count else rare


def short_names(names: Iterable[str]) -> dict[str, str]:
    """The names to show: a Service without its kind, and a namespace only where the name alone means several."""
    refs = {name: Ref.named(name) for name in names}
    namesakes = Counter((each.kind, each.name) for each in refs.values())
    return {
        name: printable(
            f"{each.kind}/" * (each.kind not in ("Service", ADDRESS))
            + (each.qualified_name if namesakes[each.kind, each.name] > 1 else each.name)
        )
        for name, each in refs.items()
    }


def workload_names(names: Iterable[str]) -> dict[str, str]:
    """The names to show for workloads: with the kind only where another one has the same name and namespace."""
    refs = {name: Ref.named(name) for name in names}
    spaces, kinds = (Counter(getattr(each, key) for each in refs.values()) for key in ("name", "qualified_name"))
    return {
        name: printable(name if kinds[e.qualified_name] > 1 else e.qualified_name if spaces[e.name] > 1 else e.name)
        for name, e in refs.items()
    }
