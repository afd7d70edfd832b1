"""The names that result files have for the events with a drain, such as `upgrade` for `drain`.

Baselines, traces, JSON and the ids of tests keep these names, and users may still type them. A name is converted only
where it is read or written.
"""

from collections.abc import Callable, Iterable

from attrs import evolve

from clusterproof.checker.results.trace import Trace

_STORED = {
    "drain": "upgrade",
    "worker-lost-after-drain": "worker-lost-after-upgrade",
    "drain-during-bad-release": "upgrade-during-bad-release",
}
_READ = {stored: name for name, stored in _STORED.items()}


def read_event(name: str) -> str:
    """The event that a file or a user means by either name.

    >>> read_event("upgrade"), read_event("drain")
    ('drain', 'drain')
    """
    return _READ.get(name, name)


def stored_event(name: str) -> str:
    """The name that files have for an event.

    >>> stored_event("drain"), stored_event("rollout")
    ('upgrade', 'rollout')
    """
    return _STORED.get(name, name)


def read_events(names: Iterable[str]) -> tuple[str, ...]:
    """`read_event` of each name."""
    return tuple(map(read_event, names))


def with_event_names(trace: Trace, name_of: Callable[[str], str]) -> Trace:
    """The trace with each of its events converted by `read_event` or `stored_event`."""
    cells = tuple((workload, name_of(event)) for workload, event in trace.cells)
    trace = evolve(trace, events=tuple(map(name_of, trace.events)), cells=cells)
    if not (trace.why and (trial := trace.why.trial)):
        return trace
    refuted = tuple(evolve(each, event=name_of(each.event)) for each in trial.still_refuted)
    trial = evolve(trial, events=tuple(map(name_of, trial.events)), still_refuted=refuted)
    return evolve(trace, why=evolve(trace.why, trial=trial))
