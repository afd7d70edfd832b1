"""Random systems in which one action writes several reports, and others need some of these at once.

A seed determines the system. Most summaries follow dials; in some, one report follows another one.
"""

import random
from typing import Any

from support.strategies.phased_systems import DIALS, are, named, random_property, spots, striking
from support.strategies.reporting_systems import NAMES, REPORTS, Box, Office, about_reports, source_of, turning

from clusterproof import Component, Map, System, Table, fresh, require, require_change, weak


def _summary(draw: random.Random) -> Any:
    """Return an action that writes all reports if one of them is out of date."""
    sources = {field: source_of(draw, field) for field in REPORTS}
    when, guard, issues = spots(draw, 1), draw.random(), draw.random() < 0.3

    def sum_up(o: Office) -> None:
        new = {field: source(o) for field, source in sources.items()}
        require(guard < 0.9 or sum(getattr(o, field) for field in new) != sum(new.values()))  # a wrong guard
        for field, value in new.items():
            setattr(o, field, value)
            if field == REPORTS[-1 if guard < 0.75 else 0] and guard > 0.3:  # rarely too early
                require_change()
        if issues:
            o.revision = fresh
        if notes and are(o, when):
            o.note = 1

    notes = draw.random() < 0.2
    return named(sum_up, "sum_up", o=Office)


def system_of_seed(seed: int) -> System[Office]:
    """Return the system of a seed."""
    draw = random.Random(seed)
    hands, copier = Component("hands", fair=weak), Component("copier", fair=weak)
    budgets: dict[Any, Any] = {}
    for number in range(draw.randint(3, 5)):
        turn, kind = turning(draw, number, reading=0.4), draw.random()
        if kind < 0.1:
            budgets[hands.fault(turn)] = 1
        else:
            hands.action(urgent=kind < 0.9)(turn)
    hands.action(striking(draw))
    copier.action(writes=(*REPORTS, "note", "revision"), recomputes=REPORTS)(_summary(draw))
    start = Office(
        dials=Map((dial, draw.randint(0, 1)) for dial in DIALS),
        boxes=Table(NAMES, {NAMES[0]: Box()}),
    )
    properties = [(random_property if number < 4 else about_reports)(draw, number) for number in range(8)]
    return System(start, components=[hands, copier], properties=properties, budgets=budgets)
