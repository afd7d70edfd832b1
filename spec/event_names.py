"""The two names of a renamed event: the one that people read and type, and the one that programs and files keep.

Baselines, traces, JSON and the ids of tests identify an event by its first name, so that one is used everywhere
inside. A name is converted where a user gives it, and again where it is printed.
"""

from __future__ import annotations

from collections.abc import Iterable

_SHOWN = {
    "upgrade": "drain",
    "worker-lost-after-upgrade": "worker-lost-after-drain",
    "upgrade-during-bad-release": "drain-during-bad-release",
}
_STORED = {shown: stored for stored, shown in _SHOWN.items()}


def shown_event(name: str) -> str:
    """The name of an event on screens and pages.

    >>> shown_event("upgrade"), shown_event("rollout")
    ('drain', 'rollout')
    """
    return _SHOWN.get(name, name)


def stored_event(name: str) -> str:
    """The name that programs get for an event, of which a user has given either name.

    >>> stored_event("drain"), stored_event("upgrade")
    ('upgrade', 'upgrade')
    """
    return _STORED.get(name, name)


def shown_events(names: Iterable[str]) -> tuple[str, ...]:
    """`shown_event` of each name."""
    return tuple(map(shown_event, names))


def stored_events(names: Iterable[str]) -> tuple[str, ...]:
    """`stored_event` of each name."""
    return tuple(map(stored_event, names))
