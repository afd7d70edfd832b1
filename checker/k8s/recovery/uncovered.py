"""What would void a proof leaves the random runs of an event without an answer, too."""

from collections.abc import Iterator

from clusterproof.checker.k8s.recovery.alone import one_placement
from clusterproof.checker.k8s.recovery.caveats.playback import Playback
from clusterproof.checker.k8s.recovery.cells import owners_in, workloads_behind
from clusterproof.checker.k8s.recovery.impossible import limits_of_event
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.k8s.recovery.searches.large_searches import limits_in
from clusterproof.checker.k8s.simulator.simulation import Simulation, with_sampled_start
from clusterproof.checker.results.result import CheckResult, PropertyResult, unless_voided
from clusterproof.wording import dashed


def verdicts_under(
    question: Question, result: CheckResult, simulation: Simulation, playback: Playback
) -> Iterator[PropertyResult]:
    """What a question gets for the properties that no run has broken. simulation: that of all questions."""
    plan, group, first = playback.plan, playback.group, simulation.subject.system.initial_states[0]
    asked, owners = plan.properties_for(group, [question]), owners_in(first.scope)
    unbroken = [one for one in result.properties if dashed(one.name) in asked and not one.traces]
    of_system = limits_in(simulation.subject.system, simulation.open_instances)
    if any(unless_voided(one, of_system(one)).is_voided for one in unbroken):  # another event may be the reason
        request = with_sampled_start(plan.request_for(group, [question]))
        of_system = limits_in(plan.subject_for(request, one_placement()).system, simulation.open_instances)
    of_event, records = [*limits_of_event(plan, question, result, first)], playback.unanswered(question)
    for one in unbroken:
        behind = workloads_behind(one, owners)
        of_records = (each.limit for each in records if not (behind and behind.isdisjoint(each.rows)))
        yield unless_voided(one, [*of_system(one), *of_event, *of_records])
