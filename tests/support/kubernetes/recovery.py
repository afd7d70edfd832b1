"""Compares proofs of recovery with their absence. No event is simulated and nothing falls back: that masks holes."""

import random
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from functools import reduce
from itertools import count
from operator import itemgetter, or_

import attrs
from attrs import Factory, define
from support.kubernetes.small_clusters import SmallCluster

from clusterproof import Bounds, System
from clusterproof.checker.check.obligations import Obligations
from clusterproof.checker.k8s.events.catalogue import EVENTS_OF_ALL
from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.request.subject import Preparation
from clusterproof.checker.search.engines.termination.depth_first import DepthFirst
from clusterproof.checker.search.engines.termination.engine import declarations
from clusterproof.checker.search.engines.termination.random_runs import MissedStartError, RandomRuns
from clusterproof.checker.search.engines.termination.reduced_steps import DeclinedError
from clusterproof.checker.search.shared.memo import remember
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.shared.stopping import Watchdog
from clusterproof.checker.testing.building import source_of
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, Step
from clusterproof.testing import system_from

MAX_STATES, MAX_PAIRS = 3_000, 100


def systems_of(
    cluster: SmallCluster, starts: Iterable[str] = (), faults: Mapping[str, int] | None = None, **asked: object
) -> Iterator[System]:
    """Yield the system of each search, with all workloads in one group. starts: the faults and commands; or all."""
    asked = {"events": [*EVENTS_OF_ALL], "faults": faults, "settings": cluster.settings} | asked
    source = source_of(system_from(manifests=cluster.text(), **asked))
    source = attrs.evolve(source, request=attrs.evolve(source.request, sliced=False))
    plan = EventPlan.of(source.subject(source.preparation()))
    for group in plan.groups:
        for question in (each for each in group.questions if not starts or each.start in starts):
            yield plan.subject_for(plan.request_for(group, [question]), Preparation(bounds=Bounds())).system


class TooLargeError(Exception):
    """A search or a comparison has used up its states."""


class Unstopped(DepthFirst):
    """A search that goes on although every property has failed."""

    def _poll(self, watchdog: Watchdog) -> None:
        if (limit := watchdog.options.bounds.states) is not None and len(self.seen) > limit:
            raise TooLargeError


def proof_of(system: System, max_states: int | None = None) -> DepthFirst:
    """Return the finished search. Raises DeclinedError and TooLargeError."""
    compiled = Compiled(system)
    properties = Obligations.of(compiled, None).open
    search = Unstopped(compiled, declarations(compiled, properties), properties)
    search.run(Watchdog(Options().bounded(states=max_states), []))
    return search


@define
class Comparison:
    """What a search in all orders has found."""

    is_complete: bool = True
    rests: int = 0
    pairs: int = 0
    mistakes: dict[str, list[str]] = Factory(dict)
    """For each kind of mistake of the proof, the steps that show it."""


def _system_with(search: DepthFirst, instances: Iterable[Instance]) -> Compiled:
    compiled = search.compiled.with_instances(instances)
    remember(compiled)
    return compiled


def _failing(search: DepthFirst, row: str) -> set[object]:
    return {search.class_of(each) for each in search.properties if not search.memo.judge(each, row).good}


def compared(search: DepthFirst, max_states: int = MAX_STATES, *, with_reports: bool = False) -> Comparison:
    """Take the real actions in all orders, and forget no place.

    with_reports: also write the unread fields, and merge no names. Only one or two pods allow that.
    """
    reduced, whole = search.reduced, search.compiled
    real = (attrs.evolve(whole.instances[each.number], only=each.only) for each in reduced.instances)
    system = _system_with(search, whole.instances if with_reports else real)
    identity = str if with_reports else reduced.keys.of
    found, chance, broken = Comparison(), random.Random(0), set(map(search.class_of, search.bad_ends))
    is_on_path, rows, path = {}, {}, []
    stack = [(None, iter((row, "start") for row in whole.initial_rows()))]
    while stack and found.is_complete:
        row, label = next(stack[-1][1], (None, ""))
        if row is None:
            is_on_path[stack.pop()[0]] = False
            continue
        path[len(stack) - 1 :] = [label]
        rows[row] = None
        if (key := identity(row)) in is_on_path:
            if is_on_path[key]:
                found.mistakes.setdefault("cycle", [*path])
            continue
        is_on_path[key], steps = True, [each for each in system.steps(row).steps if each.row != row]
        if not any(each.instance.urgent for each in steps):
            found.rests += 1
            if reduced.key(row) not in search.rests:
                found.mistakes.setdefault("rest", [*path])
        is_end = all(each.instance.fairness is None for each in steps)
        if is_end and not _failing(search, row if with_reports else search.with_reports(row)) <= broken:
            found.mistakes.setdefault("verdict", [*path])
        chance.shuffle(steps)
        stack.append((key, iter([(each.row, f"{each.instance} {each.label}") for each in steps])))
        found.is_complete = len(is_on_path) < max_states
    _compare_keys(search, rows, found)
    if not found.mistakes:
        with suppress(TooLargeError):
            _compare_first_steps(search, found, max_states)
    try:
        RandomRuns(search, lambda: None).take()  # they write all fields, and begin in an empty cluster
    except (DeclinedError, MissedStartError) as miss:
        found.mistakes["random run"] = [repr(miss)]
    return found


def _compare_first_steps(search: DepthFirst, found: Comparison, max_states: int) -> None:
    """In each state, the declared steps lead to all the resting states that any step leads to.

    This is stricter than the proof needs: another placement often reaches a state that a wrong rule has lost.
    """
    reduced, system = search.reduced, _system_with(search, search.reduced.instances)
    known, bits = {}, count()

    def rests_from(row: str, path: list[str]) -> int:
        if (key := reduced.key(row)) not in known:
            if len(known) > max_states:
                raise TooLargeError
            steps = [each for each in system.steps(row).steps if each.row != row]
            rests = rests_after(steps, path)
            if rests != rests_after(first := reduced.steps(row), path):
                found.mistakes.setdefault("first steps", [*path, f"only {[str(each.instance) for each in first]}"])
            known[key] = rests if any(each.instance.urgent for each in steps) else rests | 1 << next(bits)
        return known[key]

    def rests_after(steps: list[Step], path: list[str]) -> int:
        return reduce(or_, [rests_from(each.row, [*path, f"{each.instance} {each.label}"]) for each in steps], 0)

    for start in search.compiled.initial_rows():
        rests_from(start, [])


def _compare_keys(search: DepthFirst, rows: Iterable[str], found: Comparison) -> None:
    """States with one key get the same judgement and the same keys of successors, so they reach the same ends."""
    reduced, system = search.reduced, _system_with(search, search.reduced.instances)
    read = itemgetter(*(slot for slot in range(len(system.schema.slots)) if slot not in reduced.unread))

    def future(row: str) -> object:
        following = {reduced.key(each.row) for each in system.steps(row).steps if each.row != row}
        return following, _failing(search, search.with_reports(row))

    first, pairs = {}, {}
    for row in rows:
        if read(other := first.setdefault(reduced.key(row), row)) != read(row):
            pairs[other, reduced.keys.of(row)] = other, row
    for one, other in random.Random(0).sample([*pairs.values()], min(MAX_PAIRS, len(pairs))):
        found.pairs += 1
        if future(one) != future(other):
            found.mistakes["key"] = [
                each.path for each in system.schema.slots if one[each.number] != other[each.number]
            ]
