"""The closed list of words for what an event does."""

from clusterproof.checker.k8s.drill.model.outcome import BLIP_SECONDS, FOREVER, HOUR, Grade, Outcome
from clusterproof.checker.k8s.drill.outcomes.facts import UNNOTICED_SECONDS
from clusterproof.checker.k8s.drill.report.story import assuming, remedy_text
from clusterproof.checker.k8s.drill.report.words import how_often
from clusterproof.wording import duration

RESTART_SECONDS = 30
"""An outage up to this length consists mostly of the time that a container takes to start."""
ROUNDED_SECONDS = 120


def effect_text(outcome: Outcome, *, is_exact: bool, takes_requests: bool = True) -> str:
    """The worst fact of an outcome. is_exact: with all seconds, although they depend on the time of a start."""
    if outcome.stuck and outcome.excuse and not outcome.seconds:
        return "stays up, while the event waits"
    if outcome.stuck and outcome.seconds != FOREVER:
        often = outcome.stuck.likelihood
        return ("never ends" if often is None else f"never ends {how_often(often)}") + assuming(outcome.stuck.why)
    if outcome.seconds:
        down = f"down {_length(outcome, is_exact=is_exact)}"
        return down if outcome.likelihood is None else f"{down}, {how_often(outcome.likelihood)}"
    if outcome.grade in (Grade.NO_ANSWER, Grade.NOT_POSSIBLE):
        return str(outcome.grade.value)
    if outcome.stays_degraded:
        return "some errors until you act"
    if outcome.lacks_pods:
        return "lacks a replica"
    if outcome.partly_seconds > BLIP_SECONDS:
        return f"some errors for {duration(outcome.partly_seconds)}"
    return "stays up" if takes_requests else f"no gap over {duration(UNNOTICED_SECONDS)}"


def _length(outcome: Outcome, *, is_exact: bool) -> str:
    seconds = outcome.seconds
    if seconds == FOREVER:
        return f"until you {remedy_text(outcome.remedy) or 'act'}{assuming(outcome.remedy)}"
    if seconds >= HOUR:  # a provider's repair, which may come sooner
        return f"for up to {duration(seconds)}"
    if is_exact:
        return f"for {duration(seconds)}"
    if seconds <= RESTART_SECONDS:
        return "for a restart"
    return f"for about {duration(seconds if seconds < ROUNDED_SECONDS else round(seconds / 60) * 60)}"
