"""The table of all rules."""

from collections.abc import Mapping, Sequence
from typing import Any

from clusterproof.checker.k8s.drill.rules import (
    assumptions,
    certificates,
    changes,
    cold_starts,
    drains,
    events,
    invented,
    other_programs,
    placement,
    ports,
    present,
    reading,
    resources,
    selectors,
    traffic,
)
from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.mistakes.notes import Note, Severity
from clusterproof.checker.k8s.mistakes.rule import Rule, rules_in
from clusterproof.checker.k8s.mistakes.rules import changes as refusals
from clusterproof.checker.k8s.mistakes.rules import losses, lost_services, order
from clusterproof.checker.k8s.mistakes.rules.table import OF_ONE_VERSION

_MODULES = (
    changes,
    present,
    certificates,
    drains,
    assumptions,
    selectors,
    traffic,
    cold_starts,
    invented,
    ports,
    other_programs,
    placement,
    events,
    reading,
    resources,
)
"""Every rule that one of them defines is in the table."""

_STANDS_BEFORE = {
    "reinstall": "service-moves-first",
    "no-restart": "no-way-back",
    "lost-host": "no-way-back",
    "lost-data": "down-now",
    "idle-spread": "readiness-gate-unknown",
    "registry-cycle": "ordered-quorum",
    "vital-webhook": "blocking-webhook",
    "wide-selector": "port-variable",
    "other-port": "port-variable",
    "reset-replicas": "drain-pace",
    "tolerated-cordon": "drain-pace",
    "doubtful-value": "input",
    "heap-above-limit": "near-memory-limit",
}
"""The shared rules that are less urgent than some of the drill's own. The other shared rules come first."""


def _in_order(*rules: Rule[Any]) -> list[Rule[Facts]]:
    places = {each.name: number for number, each in enumerate(rules)}
    return sorted(rules, key=lambda each: places[_STANDS_BEFORE.get(each.name, each.name)])


RULES: Mapping[str, Rule[Facts]] = {
    each.name: each for each in _in_order(*rules_in(refusals, losses), *OF_ONE_VERSION, *rules_in(*_MODULES))
}
"""By name. Among notes of the same severity, those of earlier rules come first."""
OF_A_CHANGE: Sequence[Rule[Facts]] = rules_in(refusals, losses, lost_services, changes, order)
"""The rules that compare two versions. Only the drill runs them, also for `prove --from`."""
ALL_RULES = {each.name: each for each in OF_A_CHANGE} | {**RULES}
"""By name, with those whose codes belong to outages, and so have their entries there."""


def notes_of(facts: Facts) -> list[Note]:
    """The notes of all rules, the most severe first."""
    notes = (note for each in RULES.values() for note in each.notes(facts))
    return sorted(notes, key=lambda note: [*Severity].index(note.severity))
