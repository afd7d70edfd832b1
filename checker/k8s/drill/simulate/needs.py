"""Finds the Services that take others down in a run, through probes, the start of pods, or admission."""

from collections.abc import Iterable, Iterator, Mapping
from collections.abc import Set as AbstractSet

from clusterproof.checker.k8s.cluster.facts.dependencies.infrastructure import needs_of_webhooks
from clusterproof.checker.k8s.drill.model.outcome import FOREVER
from clusterproof.checker.k8s.drill.simulate.timeline import DOWN, Span, Timeline
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import Effect
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of, workloads_of

_PROBES = ("readiness", "liveness")
KILL_SECONDS = 60
"""A container that a probe has failed may run for its preStop hook, so it can stop after the Service is back."""


class NeededServices:
    """The Services that the workloads of a simulation need."""

    def __init__(self, manifests: api.Manifests, behind: Mapping[str, Iterable[str]]) -> None:
        """behind: the workloads behind each subject."""
        self._behind = behind
        self._needs: dict[str, list[tuple[str, Effect]]] = {}
        for workload in workloads_of(manifests):
            for need in template_of(workload).spec.needs:
                if need.target in behind and need.target.startswith("Service/"):
                    self._needs.setdefault(full_name(workload), []).append((need.target, need.effect))
        self._asking = {name for name, needs in self._needs.items() if any(effect in _PROBES for _, effect in needs)}
        self._closures: dict[str, set[str]] = {}
        asked = (service for needs in self._needs.values() for service, effect in needs if effect in _PROBES)
        self.probed = {workload for service in asked for workload in behind[service]}
        """The workloads that the readiness or liveness probes of others ask."""
        self._at_start = {name: list(needs) for name, needs in self._needs.items()}
        for each in needs_of_webhooks(manifests):
            self._at_start.setdefault(each.workload, []).append((each.service, "init-waits"))

    def of(self, workload: str) -> set[str]:
        """The Services that the containers of a workload need, directly or through others."""
        if workload in self._closures:
            return self._closures[workload]
        found, todo = self._closures.setdefault(workload, set()), [workload]
        for name in todo:
            new = {service for service, _ in self._needs.get(name, ())} - found
            found |= new
            todo += (each for service in new for each in self._behind[service])
        return found

    def may_wait(self, workload: str) -> bool:
        """Whether the new pods of a workload depend on some Service."""
        return workload in self._at_start

    def asking(self, services: AbstractSet[str]) -> set[str]:
        """The subjects with probes that fail with one of these Services."""
        workloads = {name for name in self._asking if not services.isdisjoint(self.of(name))}
        return {name for name, own in self._behind.items() if not workloads.isdisjoint(own)} if workloads else set()

    def with_endless_loops(self, timelines: Mapping[str, Timeline]) -> Mapping[str, Timeline]:
        """Count a subject as permanently down once its liveness probe kills it because a Service stays down."""
        found = dict(timelines)
        for name in timelines if self._needs else ():
            needs = (each for workload in self._behind[name] for each in self._needs.get(workload, ()))
            gone = (span for s, effect in needs if effect == "liveness" for span in _down(timelines, s))
            since = min((span.begins for span in gone if span.ends == FOREVER), default=FOREVER)
            first = next((span for span in timelines[name].spans(DOWN) if span.ends > since), None)
            if first is not None:
                found[name] = timelines[name].until(first.begins)
        return found

    def causes(self, name: str, outage: Span, timelines: Mapping[str, Timeline]) -> tuple[str, ...]:
        """The Services whose outage begins that of a subject, or keeps it from ending."""
        needs = (each for workload in self._behind[name] for each in self._at_start.get(workload, ()))
        found = (
            service
            for service, effect in needs
            for span in _down(timelines, service)
            if span.begins < outage.ends and span.ends + KILL_SECONDS * (effect == "liveness") > outage.begins
            if effect in _PROBES or span.ends <= outage.ends
        )
        return tuple(each for each in dict.fromkeys(found) if each != name)


def _down(timelines: Mapping[str, Timeline], name: str) -> Iterator[Span]:
    return timelines[name].spans(DOWN) if name in timelines else iter(())
