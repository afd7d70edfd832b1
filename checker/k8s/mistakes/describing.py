"""Turns the notes of rules into the mistakes that a check reports."""

from collections.abc import Iterator, Sequence
from functools import cached_property
from typing import Any

from clusterproof.checker.k8s.cluster.facts.dependencies.infrastructure import needs_of_webhooks
from clusterproof.checker.k8s.cluster.facts.named_objects import named_by, pods_in
from clusterproof.checker.k8s.cluster.selecting import services_by_workload
from clusterproof.checker.k8s.mistakes.notes import Note
from clusterproof.checker.k8s.mistakes.rule import Rule
from clusterproof.checker.k8s.mistakes.wording import filled
from clusterproof.checker.results.mistake import Consequence, Mistake
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.refs import ADDRESS, Ref
from clusterproof.models.kubernetes.manifests.certificates import served_secrets
from clusterproof.models.kubernetes.manifests.pod_specs import pod_origins
from clusterproof.models.kubernetes.manifests.routes import routes


@frozen(slots=False, eq=False)
class Describer:
    """Describes the notes on some manifests."""

    manifests: Manifests
    earlier: Manifests | None = None
    """The version before a change, which alone shows who has needed a removed object."""

    def mistake(self, rule: Rule[Any], note: Note, consequence: Consequence) -> Mistake:
        """The mistake for a note of a rule. A known mistake must not hide another port of the same route."""
        port = [f"port {note.data['port']}"] if "port" in note.data else []
        return Mistake(
            code=rule.name,
            consequence=consequence,
            objects=(*map(str, note.objects), *port),
            workloads=self.workloads(note),
            title=rule.title,
            text=filled(rule.says, [note]),
            fix=filled(rule.fix, [note]),
            place=str(note.source or ""),
            file=note.source.file if note.source else "",
            line=note.source.line if note.source else 0,
            is_guess=note.is_guess,
        )

    def workloads(self, note: Note) -> tuple[str, ...]:
        """The workloads that a note names. Without any, those that its objects lead to, or that need them."""
        return tuple(dict.fromkeys(self._workloads(note)))

    def _workloads(self, note: Note) -> Iterator[str]:
        if named := [each for each in note.objects if each in self._owners]:
            yield from map(str, named)
            return
        first, *others = note.objects
        backends = self._backends.get(first, ())
        meant = [each for each in backends if any(each.name == other.name for other in others)]
        users = [name for ref in (*note.objects, *meant) for name in self._users.get(ref, ())]
        yield from users or (name for ref in self._services_at(first) for name in self._users.get(ref, ()))

    def _services_at(self, host: Ref) -> Iterator[Ref]:
        """The Services behind a host. That of a default backend is only named beside its certificate."""
        for each in routes(self.manifests.written) if host.kind == ADDRESS else ():
            if host.name in (each.address.partition("/")[0], *(name for name, _, _ in served_secrets([each.by]))):
                yield Ref("Service", each.service, each.namespace)

    @cached_property
    def _owners(self) -> set[Ref]:
        return {each.owner for each in pod_origins(self.manifests)}

    @cached_property
    def _backends(self) -> dict[Ref, list[Ref]]:
        """The Services of each route."""
        found = routes(self.manifests.written)
        return grouped((Ref.to(each.by), Ref("Service", each.service, each.namespace)) for each in found)

    @cached_property
    def _users(self) -> dict[Ref, list[str]]:
        """The workloads behind each Service, and those that need each other object."""
        versions = filter(None, (self.manifests, self.earlier))
        return grouped(dict.fromkeys(pair for each in versions for pair in _users_in(each)).keys())


def _users_in(manifests: Manifests) -> Iterator[tuple[Ref, str]]:
    for name, services in services_by_workload(manifests).items():
        yield from ((Ref.to(each), name) for each in services)
    yield from ((Ref.named(each.service), each.workload) for each in needs_of_webhooks(manifests))
    for user, _, spec in pods_in(manifests):
        yield from ((ref, str(user)) for ref in named_by(spec, user.namespace))


def in_order(mistakes: Sequence[Mistake]) -> tuple[Mistake, ...]:
    """Each mistake once, the most serious first."""
    unique = {each.key: each for each in reversed(mistakes)}
    first = (each for each in mistakes if unique[each.key] is each)
    return tuple(sorted(first, key=lambda each: [*Consequence].index(each.consequence)))
