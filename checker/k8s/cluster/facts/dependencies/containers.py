"""Finds the dependencies that containers name. Probes and init containers give certain ones, settings give guesses."""

import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence

from attrs import evolve

from clusterproof.checker.k8s.cluster.facts.dependencies.configuration import Configuration, Configurations, Setting
from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, Origin, Purpose, service_name
from clusterproof.checker.k8s.cluster.facts.dependencies.hosts import Hosts, waits
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.manifests.data_stores import BACKEND_NAMES
from clusterproof.models.kubernetes.setup.workloads import bare_name

_PURPOSES = {"startupProbe": Purpose.START, "livenessProbe": Purpose.LIVENESS, "readinessProbe": Purpose.READINESS}
MANY_READERS = 3
"""A ConfigMap that at least this many workloads share lists all components, and does not show who calls whom."""
_DATA_STORE = re.compile(rf"db(?![a-z])|database|sql|cache|queue|search|{'|'.join(BACKEND_NAMES)}")
"""Matches the names of data stores, which receive calls and make none."""


def named_by_containers(
    workloads: Mapping[str, WrittenObject],
    written: Sequence[WrittenObject],
    hosts: Hosts,
    own: Mapping[str, Collection[str]],
    *,
    with_guesses: bool,
) -> Iterator[Dependency]:
    """The Services that the containers of these workloads name.

    own: the Services of each long-running workload. Among the calls of these, only those of probes and init containers
    count. A Job gets no guesses.
    """
    configurations, settings = Configurations(written), _GuessCollector(hosts, own)
    for name, workload in workloads.items():
        namespace, may_guess = workload.metadata.namespace, with_guesses and name in own
        for configuration in configurations.of(workload):
            for each in command_dependencies(name, configuration, hosts, namespace):
                if each.is_certain or (may_guess and each.service not in own[name]):
                    yield each
            if may_guess:
                settings.add(name, namespace, configuration)
    yield from settings.dependencies()


def command_dependencies(
    workload: str, configuration: Configuration, hosts: Hosts, namespace: str
) -> Iterator[Dependency]:
    """The Services that the probes and the command of a container connect to."""
    variables = {each.name: each.text for each in configuration.variables}

    def calls(command: Setting, purpose: Purpose, origin: Origin) -> Iterator[Dependency]:
        for call in hosts.called(command.text, namespace, variables):
            is_certain = call.destination.is_certain and not command.has_doubtful_number
            yield Dependency(
                workload=workload,
                service=service_name(call.service),
                purpose=purpose,
                origin=origin,
                is_certain=call.is_certain,
                evidence=command.name,
                source=command.source,
                destinations=(evolve(call.destination, is_certain=is_certain, is_of_kubelet=command.is_of_kubelet),),
            )

    for probe in configuration.probes:
        yield from calls(probe, _PURPOSES[probe.name], Origin.PROBE)
    command = configuration.command
    origin = Origin.WAITING_INIT_CONTAINER if waits(command.text) else Origin.FAILING_INIT_CONTAINER
    for each in calls(command, Purpose.REQUESTS, Origin.CONFIGURATION):
        yield evolve(each, is_certain=False)  # a pod probably uses a Service that it waits for
        if each.is_certain and configuration.runs_to_completion:
            yield evolve(each, purpose=Purpose.START, origin=origin, container=configuration.container)


class _GuessCollector:
    """Collects the guesses of all workloads first, because a widely shared ConfigMap is weak evidence."""

    def __init__(self, hosts: Hosts, own: Mapping[str, Collection[str]]) -> None:
        self._hosts, self._own = hosts, own
        self._found: list[tuple[Dependency, object]] = []
        self._known: dict[tuple[str, str, str], list[api.Service]] = {}
        self._readers: defaultdict[object, set[str]] = defaultdict(set)

    def add(self, workload: str, namespace: str, configuration: Configuration) -> None:
        """Read the variables and the files of a container."""
        is_init = configuration.runs_to_completion
        for setting in (*configuration.variables, *configuration.files):
            if setting.store is not None:
                self._readers[setting.store].add(workload)
            for service in map(service_name, self._services(setting, namespace)):
                guess = Dependency(
                    workload=workload,
                    service=service,
                    purpose=Purpose.START if is_init else Purpose.REQUESTS,
                    origin=Origin.CONFIGURATION,
                    is_certain=False,
                    evidence=setting.name,
                    source=setting.source,
                )
                self._found.append((guess, setting.store))

    def _services(self, setting: Setting, namespace: str) -> Sequence[api.Service]:
        key = setting.name, setting.text, namespace
        if key not in self._known:
            self._known[key] = list(self._hosts.named(*key))
        return self._known[key]

    def dependencies(self) -> Iterator[Dependency]:
        """The guesses, without those that come only from sharing a ConfigMap."""
        serving = {store: {s for each in readers for s in self._own[each]} for store, readers in self._readers.items()}
        for guess, store in self._found:
            readers = self._readers.get(store, ())
            is_peer = len(readers) >= MANY_READERS and guess.service in serving[store]
            is_passive_store = len(readers) > 1 and _is_data_store(guess.workload)
            if guess.service in self._own[guess.workload] or is_passive_store:
                continue
            if not is_peer or _is_data_store(guess.service):
                yield guess


def _is_data_store(name: str) -> bool:
    return bool(_DATA_STORE.search(bare_name(name)))
