"""What the row `searched` says about the scenarios of a cluster as it is written."""

import itertools
from collections.abc import Collection, Container, Iterator

from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.scenarios import PlayedScenarios, Skipped
from clusterproof.checker.results.verdict import Verdict
from clusterproof.groups import grouped
from clusterproof.wording import counted, series, some_of

_SKIPPED = {
    Skipped.TOO_LARGE: "Some scenarios for {} were skipped, because they have too many pods or steps.",
    Skipped.UNHEALTHY: "Some scenarios for {} were skipped, because a placement leaves pods unready without any event.",
    Skipped.NEW_NODE: "Some scenarios for {} assume that an autoscaler adds a node.",
    Skipped.FINDING: "A finding ended the search before it had tried the scenarios with several events for {}.",
    Skipped.NO_TIME: "No time was left to combine events for {}. To reach them, set a higher --bound seconds=N.",
    Skipped.FEWER_WALKS: (
        "The time limit ended the random walks for {} early. "
        "For more, pass Bounds(seconds=N), or add --bound seconds=N."
    ),
    Skipped.EXCUSED_WALK: (
        "Random walks for {} stopped at a failure that does not count, such as a pod that waits for a new node. "
        "They may have missed other failures."
    ),
}


def scenario_lines(result: CheckResult) -> Iterator[str]:
    """The runs beside the proofs of a check, or the walks or overlaps of a random search, and then what was skipped."""
    played = result.scenarios
    if result.coverage is None and played.runs:
        yield _beside_proofs(played)
    elif played.walks:  # they do not record which events have overlapped
        yield f"The runs include {counted(played.walks, 'random walk')}, in which events strike between any two steps."
    elif result.coverage is not None and played and not result.traces:
        yield _overlaps(played.overlapped)
    yield from skipped_scenarios(result)


def skipped_scenarios(result: CheckResult, reasons: Container[Skipped] = _SKIPPED) -> Iterator[str]:
    """A sentence for each of these reasons why the scenarios of some workloads were not played."""
    refuted = {each.workload for each in result.cells if each.verdict is Verdict.REFUTED}
    skipped = ((why, name) for names, why in result.scenarios.skipped for name in names if name not in refuted)
    for why, names in grouped(skipped).items():
        if why in reasons:
            yield _SKIPPED[why].format(some_of(dict.fromkeys(names)))


def _beside_proofs(played: PlayedScenarios) -> str:
    kinds = ((played.crowded, "with a crowded worker"), (played.after_a_drain, "after an earlier drain"))
    line = f"{counted(played.runs, 'simulated run')} of the cluster as it is written"
    if special := [f"{count:,} {words}" for count, words in kinds if count]:
        return f"{line}, including {series(special)}"
    return line


def _overlaps(pairs: Collection[tuple[str, str]]) -> str:
    """Names the pairs that were played, or else those that were not if these are fewer."""
    if not pairs:
        return "No two events overlapped."
    events = sorted({event for each in pairs for event in each})
    missing = [each for each in itertools.combinations(events, 2) if each not in pairs]
    twice = [each for each in events if (each, each) in pairs]
    if len(pairs) <= len(missing) + len(events) + len(twice):
        return f"These events overlapped: {series(map(' + '.join, sorted(pairs)))}."
    line = f"Every pair of {series(events)} overlapped"
    if missing:
        line += f", except {series(map(' + '.join, missing))}"
    return f"{line}. Two events of one kind overlapped for {series(twice)}." if twice else f"{line}."
