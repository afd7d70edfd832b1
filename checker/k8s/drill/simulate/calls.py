"""The Services and proxies that the requests to a subject pass. No pod notices them, so they are not simulated.

A run combines their timelines instead, in `Calls.timeline`. Probes and starts that need a Service are in needs.py.
"""

from collections.abc import Iterable, Iterator, Mapping
from enum import IntEnum

from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, Purpose
from clusterproof.checker.k8s.drill.model.outcome import ServiceResult
from clusterproof.checker.k8s.drill.simulate.timeline import Timeline
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped


class Share(IntEnum):
    """The requests that fail with another Service. The least share along a way counts."""

    GUESS = 0
    PART = 1
    """Only some of the workloads behind the subject need the Service."""
    ALL = 2


@frozen
class Call:
    """The way from a subject to another one that it needs."""

    share: Share
    service: str
    """The Service that is needed. The subject of a proxy may be its load balancer instead."""
    path: tuple[Dependency, ...] = ()
    proxy: str = ""
    """The Service of the proxy with which the way begins; empty if there is none."""


class Calls:
    """For each subject, everything that it needs directly or through others, the nearest first."""

    def __init__(self, subjects: Iterable[ServiceResult], dependencies: Iterable[Dependency]) -> None:
        known = {each.name: each for each in subjects}
        needs: dict[str, list[Dependency]] = {}
        for each in dependencies:
            is_call = each.purpose is Purpose.REQUESTS or not (each.is_certain or each.purpose is Purpose.START)
            if is_call and each.service in known:
                needs.setdefault(each.workload, []).append(each)
        direct = {name: dict(_direct(each, needs, known)) for name, each in known.items() if each.takes_requests}
        self.of: Mapping[str, Mapping[str, Call]] = {name: _reached(name, direct) for name in direct if direct[name]}

    def certain(self, name: str, least: Share = Share.PART) -> dict[str, Call]:
        """The calls of a subject that are no guess."""
        return {other: call for other, call in self.of.get(name, {}).items() if call.share >= least}

    def timeline(self, name: str, timelines: Mapping[str, Timeline]) -> Timeline:
        """The availability of a subject with all that it certainly needs. timelines: those of the subjects alone."""
        calls = ((timelines[other], call.share) for other, call in self.certain(name).items() if other in timelines)
        parts = [each if share is Share.ALL else each.in_part() for each, share in calls]
        return Timeline.worst([*parts, timelines[name]] if name in timelines else parts)


def _direct(
    subject: ServiceResult, needs: Mapping[str, list[Dependency]], known: Mapping[str, object]
) -> Iterator[tuple[str, Call]]:
    own = (each for name in subject.workloads for each in needs.get(name, ()))
    for service, same in grouped((each.service, each) for each in own).items():
        certain = [each for each in same if each.is_certain]
        is_all = {each.workload for each in certain} == {*subject.workloads}
        yield (
            service,
            Call(Share.ALL if is_all else Share.PART if certain else Share.GUESS, service, (*certain, *same)[:1]),
        )
    for proxy in (each for each in subject.controllers if each in known):
        balancer = proxy.replace("Service/", "LoadBalancer/", 1)
        yield balancer if balancer in known else proxy, Call(Share.ALL, proxy, proxy=proxy)


def _reached(start: str, direct: Mapping[str, Mapping[str, Call]]) -> dict[str, Call]:
    """The shortest of the ways with the largest share, to each subject that `start` needs."""
    found: dict[str, Call] = {}
    for share in Share:
        ways = {start: Call(share, start)}
        todo = [start]
        for name in todo:
            for other, call in direct.get(name, {}).items():
                if call.share >= share and other not in ways:
                    ways[other] = Call(share, call.service, ways[name].path + call.path, ways[name].proxy or call.proxy)
                    todo.append(other)
        found |= ways
    del found[start]
    return found
