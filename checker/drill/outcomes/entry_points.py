"""Tells whether the outage of an address is a finding of its own."""

from __future__ import annotations

from collections.abc import Mapping

from clusterproof.checker.drill.model.outcome import Grade, Outcome, ServiceResult


def same_outage(row: ServiceResult, event: str, rows: Mapping[str, ServiceResult], fact: Outcome | None = None) -> str:
    """The name of the row whose finding an address repeats, possibly for longer; empty if the outage is its own.

    fact: one of the facts of its cell; by default the worst. Outages in a row are longer than each, so they count.
    """
    own = fact or row.outcomes[event]
    balancers = (each.replace("Service/", "LoadBalancer/", 1) for each in row.controllers)
    others = [rows[name] for name in (*row.services, *row.controllers, *own.fails_with, *balancers) if name in rows]
    is_sum = own.seconds > max(each.outcomes[event].seconds for each in (row.own, *others))
    for other in others:
        grades = {each.grade for each in other.outcomes[event].facts}
        if other.broken or (not row.broken and not is_sum and grades & {own.grade, Grade.NEVER}):
            return other.name
    return ""
