"""Gives every outage its cause: the row's own, or that of the Service from which it inherits the outage."""

from collections.abc import Iterator, Mapping, Sequence

import attrs

from clusterproof.checker.k8s.cluster.present.record import Eviction
from clusterproof.checker.k8s.drill.model.causes import Cause, Harm
from clusterproof.checker.k8s.drill.model.outcome import FOREVER, Outcome, ServiceResult, Source
from clusterproof.checker.k8s.drill.model.story import Reason, Why
from clusterproof.checker.k8s.drill.outcomes.own_causes import Objects, Suspect, placed_cause
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.events.catalogue import Event
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.setup.workloads import full_name


def harms_of(
    cluster: DrilledCluster,
    rows: Mapping[str, ServiceResult],
    events: Sequence[Event],
    objects: Objects,
    evictions: Sequence[Eviction],
) -> list[Harm]:
    """At least one harm for each outage, each stuck event and each defect."""
    tracer = _Tracer(cluster, rows, objects, evictions)
    return [harm for row in rows.values() for event in events for harm in tracer.harms(row, event)]


class _Tracer:
    """Follows outages back to the rows whose own they are."""

    def __init__(
        self,
        cluster: DrilledCluster,
        rows: Mapping[str, ServiceResult],
        objects: Objects,
        evictions: Sequence[Eviction],
    ) -> None:
        self._cluster = cluster
        self._rows = rows
        self._objects = objects
        self._evicted = {(each.workload, each.event) for each in evictions}
        self._applications = {full_name(each): one for one in cluster.applications for each in one.workloads}
        self._needs = {(each.workload, each.service) for each in cluster.dependencies}
        self._known: dict[tuple[str, str], Harm | None] = {}

    def harms(self, row: ServiceResult, event: Event) -> Iterator[Harm]:
        """The harms of one cell."""
        whole = row.outcomes[event.name]
        own = row.own.outcomes[event.name]
        if row.broken or whole.seconds:
            yield from self._outages(row, event)
        if row.broken:
            return
        for fact in (each for each in whole.facts if each.stuck):
            stuck = (each for each in self._services(row) if each.outcomes[event.name].stuck)
            origin = next(stuck, row)
            cause = self._cause(origin, event, Outcome(stuck=origin.outcomes[event.name].stuck))
            passed_on = "" if origin is row else origin.name
            yield Harm(row=row.name, event=event.name, outcome=fact, cause=cause, inherited_from=passed_on)
        is_inherited = any(each.broken or each.lacks for each in self._services(row))
        if row.lacks and row.lacks.kind is not Why.FAILING_NOW and not is_inherited:  # a rule reports failing pods
            cause = self._of_defect(row, row.lacks)
            yield Harm(row=row.name, event=event.name, outcome=Outcome(), cause=cause, defect=row.lacks)
        elif (own.lacks_pods or own.stays_degraded) and not (row.is_address or own.fails_with):
            yield Harm(row=row.name, event=event.name, outcome=own, cause=self._of_row("partial-recovery", row))

    def _outages(self, row: ServiceResult, event: Event) -> Iterator[Harm]:
        fact = row.outcomes[event.name].facts[0]
        own = self._own_outage(row, event)
        roots = self._roots(row, event)
        if own:
            yield own
        elif not roots:
            needed = [Ref.named(each.name).name for each in self._culprits(row, event)]
            cause = self._of_row("dependency-cycle", row, needed[0]) if needed else self._cause(row, event, fact)
            yield Harm(row=row.name, event=event.name, outcome=fact, cause=cause, defect=row.broken)
        for cause, through in roots.items():
            is_decisive = own is None or fact.seconds > own.outcome.seconds
            harm = Harm(row=row.name, event=event.name, outcome=fact, cause=cause, defect=row.broken)
            yield attrs.evolve(harm, inherited_from=through, is_decisive=is_decisive)

    def _roots(self, row: ServiceResult, event: Event) -> dict[Cause, str]:
        """The causes that a row inherits, each with the row from which it does."""
        found: dict[Cause, str] = {}
        seen = {row.name}
        # Depth first, beginning with what it needs directly, because its cell also names the Services further back.
        culprits = sorted(self._culprits(row, event), key=lambda each: self._is_direct(row, each))
        todo = [(each, each.name) for each in culprits]
        while todo:
            other, through = todo.pop()
            if other.name not in seen:
                seen.add(other.name)
                if harm := self._own_outage(other, event):
                    found.setdefault(harm.cause, through)
                further = self._culprits(other, event)
                todo += ((each, through) for each in further if not (each in culprits and self._is_direct(row, each)))
        return found

    def _is_direct(self, row: ServiceResult, other: ServiceResult) -> bool:
        if row.is_address:
            return other.name in (*row.services, *row.controllers)
        return any((name, other.name) in self._needs for name in row.workloads)

    def _services(self, row: ServiceResult) -> list[ServiceResult]:
        return [self._rows[name] for name in row.services if name in self._rows]

    def _culprits(self, row: ServiceResult, event: Event) -> list[ServiceResult]:
        """The rows that are down, and that a row certainly needs."""
        names = [*row.services, *row.outcomes[event.name].fails_with]
        if row.broken and row.broken.kind in (Why.NEEDS_BROKEN, Why.PROXY_BROKEN):
            names.append(str(row.broken.about[0]))
        others = (self._rows[name] for name in names if name in self._rows)
        return [each for each in others if each.broken or (each.outcomes[event.name].seconds and not row.broken)]

    def _own_outage(self, row: ServiceResult, event: Event) -> Harm | None:
        key = row.name, event.name
        if key not in self._known:
            self._known[key] = self._own_defect(row, event) if row.broken else self._own_in_event(row, event)
        return self._known[key]

    def _own_defect(self, row: ServiceResult, event: Event) -> Harm | None:
        why = row.broken
        assert why is not None
        is_passed_on = row.is_address or why.kind in (Why.NEEDS_BROKEN, Why.PROXY_BROKEN)
        if is_passed_on and self._culprits(row, event):
            return None
        fact = row.outcomes[event.name].facts[0]
        return Harm(row=row.name, event=event.name, outcome=fact, cause=self._of_defect(row, why), defect=why)

    def _own_in_event(self, row: ServiceResult, event: Event) -> Harm | None:
        """An outage is inherited if a Service behind it, or one that its pods need, explains how it ends."""
        fact = row.own.outcomes[event.name].facts[0]
        needed = (self._rows[name] for name in (*row.services, *fact.fails_with) if name in self._rows)
        longest = max((each.own.outcomes[event.name].seconds for each in needed), default=0)
        if not fact.seconds or (longest and (longest == FOREVER or fact.seconds < FOREVER)):
            return None
        return Harm(row=row.name, event=event.name, outcome=fact, cause=self._cause(row, event, fact))

    def _cause(self, row: ServiceResult, event: Event, fact: Outcome) -> Cause:
        if row.lacks and not row.lacks.placements and not fact.stuck and event.release == "none":
            return self._of_defect(row, row.lacks)
        for name in self._suspects(row, fact):
            if (name, event.name) in self._evicted and not fact.stuck:
                return placed_cause(self._objects, "out-of-memory", name, Ref.named(name))
            if found := Suspect(self._cluster, self._applications[name], name, row, self._objects).cause(event, fact):
                return found
        starting = next(filter(self._cluster.present.is_starting, row.workloads), None)
        is_in_the_dump = fact.origin is not None and fact.origin.placement.source is Source.REAL
        if starting and is_in_the_dump and 0 < fact.seconds < FOREVER:
            return placed_cause(self._objects, "starting-pods", starting, Ref.named(starting))
        return self._of_row("unknown-cause", row, _name_of(row))

    def _suspects(self, row: ServiceResult, fact: Outcome) -> list[str]:
        """The workloads that may be to blame. One of several is enough to block an event, and the run says which."""
        names = [row.workloads[fact.stuck.workload]] if fact.stuck else row.workloads
        return [name for name in names if name in self._applications]

    def _of_defect(self, row: ServiceResult, why: Reason) -> Cause:
        if why.kind is Why.WRONG_SELECTOR:
            return placed_cause(self._objects, "wrong-selector", row.workloads[0], why.about[0], "spec.selector")
        if why.kind is Why.FAILING_NOW:
            return placed_cause(self._objects, "unhealthy-pods", str(why.about[0]), why.about[0])
        code = "never-answers" if row.broken or row.is_address else "missing-replicas"
        cause = self._of_row(code, row, _name_of(row) if code == "never-answers" else "")
        is_open = why.premise or (why.placements and not row.broken)
        case = "open" if is_open else ""
        if row.broken and not row.takes_requests:
            case = f"{case} workload".strip()
        return attrs.evolve(cause, case=case, source=why.source or cause.source)

    def _of_row(self, code: str, row: ServiceResult, value: str = "") -> Cause:
        """A cause without a field. If a row has several workloads, it is not known which of them has it."""
        about = row.workloads[0] if len(row.workloads) == 1 or row.is_address else row.name
        return placed_cause(self._objects, code, row.workloads[0], Ref.named(about), value=value)


def _name_of(row: ServiceResult) -> str:
    return row.name if row.is_address else Ref.named(row.name).name
