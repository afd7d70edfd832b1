"""Completes the rows of addresses, which are down whenever the proxy on their way is down.

That needs no simulation, because the pods behind an address do not notice it.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

import attrs

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult
from clusterproof.checker.drill.model.outcome import DOWN_GRADES, FAILING_GRADES, Grade, Line, Outcome, ServiceResult
from clusterproof.checker.drill.plan.addresses import Address, addresses_by_service
from clusterproof.checker.inputs.clusters.workloads import bare_name
from clusterproof.models.kubernetes.api.traffic import Backend
from clusterproof.system import Diagnosis

Rows = Mapping[str, ServiceResult]


def with_entry_points(drilled: Sequence[ApplicationResult], addresses: Iterable[Address]) -> list[ApplicationResult]:
    """Complete the rows of addresses, and move them from `rows` to `entry_points`."""
    known = {each.name: each for each in addresses}
    before = {row.name: row for one in drilled for row in one.rows}
    after = {row.name: row for one in drilled for row in one.fixed_rows}

    def completed(rows: Sequence[ServiceResult], everything: Rows) -> tuple[ServiceResult, ...]:
        return tuple(_completed(row, known[row.name], everything) for row in rows if row.is_address)

    return [
        attrs.evolve(
            one,
            rows=tuple(row for row in one.rows if not row.is_address),
            fixed_rows=tuple(row for row in one.fixed_rows if not row.is_address),
            entry_points=completed(one.rows, before),
            fixed_entry_points=completed(one.fixed_rows, after),
        )
        for one in drilled
    ]


def dead_ends(
    wrong: Sequence[ApplicationResult], backends: Iterable[Backend], working: Iterable[Address]
) -> tuple[list[ApplicationResult], list[Address]]:
    """Add rows for the addresses that lead only to a Service with a wrong selector. Return results and addresses."""
    taken = {each.name for each in working}
    behind = {row.name: row.workloads for one in wrong for row in one.rows}
    found = addresses_by_service((each for each in backends if each.address not in taken), behind)
    results = []
    for one in wrong:
        own = [attrs.evolve(r, name=a.name, services=a.services) for r in one.rows for a in found.get(r.name, ())]
        results.append(attrs.evolve(one, rows=(*one.rows, *own), fixed_rows=(*one.fixed_rows, *own)))
    return results, [address for each in found.values() for address in each]


def _completed(row: ServiceResult, address: Address, rows: Rows) -> ServiceResult:
    controllers = tuple(name for name in address.controllers if name in rows and name not in address.services)
    row = attrs.evolve(row, services=address.services, controllers=controllers)
    for name in controllers:
        way = _proxy_row(name, rows)
        if way.broken is not None and row.broken is None:
            row = attrs.evolve(row, broken=Diagnosis(happened=(f"its proxy {bare_name(name)} never answers",)))
        outcomes = {event: _through(own, way.outcomes[event], name) for event, own in row.outcomes.items()}
        row = attrs.evolve(row, outcomes=outcomes)
    return row


def _proxy_row(controller: str, rows: Rows) -> ServiceResult:
    """The row of a proxy as seen from outside, which is that of its load balancer if it has one."""
    return rows.get(controller.replace("Service/", "LoadBalancer/", 1), rows[controller])


def _through(own: Outcome, theirs: Outcome, controller: str) -> Outcome:
    """The outcome of an address whose requests pass a proxy."""
    is_down = theirs.grade in DOWN_GRADES
    is_worse = theirs.badness > own.badness or (is_down and own.grade is Grade.UNFINISHED)
    worst = theirs if theirs.grade in FAILING_GRADES and is_worse else own
    if worst is theirs:
        first = (Line(0, f"its requests pass the proxy {bare_name(controller)}"),) if theirs.story else ()
        worst = attrs.evolve(theirs, story=(*first, *theirs.story), action="" if theirs.lacks_pods else theirs.action)
    fails_with = dict.fromkeys((*own.fails_with, *([controller] if is_down else ()), *theirs.fails_with))
    may_fail_with = dict.fromkeys(
        name for name in (*own.may_fail_with, *theirs.may_fail_with) if name not in fails_with
    )
    return attrs.evolve(worst, fails_with=tuple(fails_with), may_fail_with=tuple(may_fail_with))


def same_outage(row: ServiceResult, event: str, rows: Rows) -> str:
    """The name of the row whose finding an address repeats, possibly for longer; empty if the outage is its own."""
    own = row.outcomes[event]
    names = (*row.services, *row.controllers, *own.fails_with)
    for other in (rows[name] for name in (*names, *(_proxy_row(each, rows).name for each in row.controllers))):
        theirs = other.outcomes[event].grade
        if other.broken is not None or (row.broken is None and theirs in (own.grade, Grade.NEVER)):
            return other.name
    return ""
