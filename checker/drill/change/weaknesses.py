"""`--fail-on breakage`: only what needs no fault fails a build. Any other outage is reported as a weakness."""

import attrs

from clusterproof.checker.drill.model.events import BY_NAME, CHANGE
from clusterproof.checker.drill.result import DrillResult
from clusterproof.checker.inputs.targets.request import DrillChoice
from clusterproof.checker.reports.answers import Answer


def with_weaknesses(result: DrillResult, choice: DrillChoice | None) -> DrillResult:
    """Mark the findings that do not fail. Who names an event, a node or a zone has asked about that very fault."""
    if choice is None or choice.fail_on != "breakage" or choice.node or choice.zone:
        return result
    faults = BY_NAME.keys() - {CHANGE.name, *choice.events}
    answered = {each.about for each in result.answers if each.state not in ("no answer", "not checked")}

    def judged(answer: Answer) -> Answer:
        if answer.name not in faults or answer.rule == "never-answers":
            return answer
        if answer.state == "no answer" and answer.about in answered:  # at worst it is a weakness
            return attrs.evolve(answer, state="not checked")
        return attrs.evolve(answer, is_weakness=answer.state == "finding")

    unrendered = [each for each in result.unrendered if result.is_strict or each in result.coverage.omitted]
    return attrs.evolve(result, answers=[*map(judged, result.answers)], unrendered=unrendered)
