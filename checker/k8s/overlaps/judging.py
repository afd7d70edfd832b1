"""Separates the overlaps that tell a flawed application from those that any application has.

A pair of events is a finding if

1. each event is harmless alone, and one is planned;
2. the second does harm when it starts with all controllers at rest; and
3. both are planned, or a tried fix without more pods ends both orders and makes nothing worse.
"""

from collections.abc import Iterable, Iterator, Sequence

from clusterproof.checker import work_clock
from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.drill.outcomes.player import Player
from clusterproof.checker.k8s.drill.simulate.subjects import subjects_of
from clusterproof.checker.k8s.overlaps.clusters import cluster_of
from clusterproof.checker.k8s.overlaps.fixes import SingleEvents, candidates, tried
from clusterproof.checker.k8s.overlaps.pairs import DRAIN, NODE_FAILURE, Pair, is_planned, pairs_of
from clusterproof.checker.k8s.overlaps.result import ApplicationResult, Finding, Harm, Obstacle, TriedFix
from clusterproof.checker.k8s.overlaps.sweep import OutOfTimeError, Sweep, is_replicated
from clusterproof.checker.k8s.overlaps.traces import trace_of_case
from clusterproof.checker.search.simulator import LimitError
from clusterproof.groups import grouped


def untried(application: Application, events: Sequence[str], obstacle: Obstacle) -> ApplicationResult:
    """The result in which no pair has an answer."""
    names = [each.name for each in subjects_of(application) if is_replicated(each) and not each.is_address]
    return ApplicationResult(untried={(name, pair): obstacle for name in names for pair in pairs_of(events)})


def judged(application: Application, whole: Player, events: Sequence[str], deadline: float) -> ApplicationResult:
    """The answers for one application. A pair counts as not tried until it has one."""
    result = untried(application, events, Obstacle.TIME)
    if work_clock.now() > deadline:
        return result
    sweep = None
    try:
        result.cluster = cluster_of(application, whole)
        sweep = Sweep(result.cluster, events, deadline)
        _judge(sweep, result)
    except LimitError:
        result.untried = dict.fromkeys(result.untried, Obstacle.LIMIT)
    except OutOfTimeError:
        pass
    result.runs = sweep.runs if sweep else 0
    return result


def _judge(sweep: Sweep, result: ApplicationResult) -> None:
    result.stopped_by = sweep.stopped_by
    result.untried = {harm: Obstacle.UNHEALTHY for harm in result.untried if harm[0] in sweep.unhealthy}
    result.untried |= {(name, pair): Obstacle.TIME for pair, names in sweep.at_risk.items() for name in names}
    harms: list[Harm] = []
    for pair, names in sweep.at_risk.items():
        harmed = sweep.harmed(pair, names)
        harms += [(name, pair) for name in harmed]
        for name in (each for each in names if each not in harmed):
            if name in sweep.off_workers and (DRAIN in pair or NODE_FAILURE in pair):
                result.untried[name, pair] = Obstacle.NO_WORKER
            else:
                result.harmless += _answered(result, [(name, pair)])
    single_events = SingleEvents(sweep)
    for candidate in candidates(sweep, tuple(harms)):
        if harms and (trial := tried(candidate, sweep, single_events, harms, result.harmless)):
            fix, ended = trial
            result.findings += _findings(sweep, ended, fix)
            harms = [each for each in harms if each not in ended]
            _answered(result, ended)
    planned = [(name, pair) for name, pair in harms if is_planned(pair[1])]
    result.findings += _findings(sweep, planned, None)
    result.needing_pods = [each for each in _answered(result, harms) if each not in planned]


def _answered(result: ApplicationResult, harms: list[Harm]) -> list[Harm]:
    for harm in harms:
        del result.untried[harm]
    return harms


def _findings(sweep: Sweep, harms: Iterable[Harm], fix: TriedFix | None) -> Iterator[Finding]:
    """One finding for the Services that have the same workloads and the same harmful pairs."""
    alike = grouped(((sweep.subjects[name].workloads, tuple(pairs)), name) for name, pairs in grouped(harms).items())
    for (_, pairs), names in alike.items():
        yield _finding(sweep, names, pairs, fix)


def _finding(sweep: Sweep, names: Sequence[str], pairs: Sequence[Pair], fix: TriedFix | None) -> Finding:
    windows = {name: [each for pair in pairs for each in sweep.windows(pair, name)] for name in names}
    worst = {name: max(own, key=lambda each: each.outage_seconds) for name, own in windows.items()}
    names = sorted(names, key=lambda name: (-worst[name].outage_seconds, len(name)))
    trace = trace_of_case(sweep, worst[names[0]].worst, names[0])
    return Finding(subjects=names, pairs=pairs, windows=windows[names[0]], fix=fix, trace=trace)
