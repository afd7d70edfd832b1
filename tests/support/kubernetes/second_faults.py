"""Compares a proof under two faults with a search in all orders, which forgets no place and falls back to nothing."""

import random
from collections.abc import Iterator
from functools import reduce
from operator import or_

import attrs
from attrs import Factory, define
from support.kubernetes.recovery import TooLargeError, systems_of
from support.kubernetes.small_clusters import SmallCluster, cluster_for_two_faults

from clusterproof import System
from clusterproof.checker.search.engines.termination.depth_first import DepthFirst
from clusterproof.checker.search.engines.termination.random_runs import MissedStartError, RandomRuns
from clusterproof.checker.search.engines.termination.reduced_steps import DeclinedError
from clusterproof.checker.search.shared.memo import remember
from clusterproof.models.kubernetes.components.api_reach import is_serving
from clusterproof.models.kubernetes.property_names import SURVIVE
from clusterproof.runtime.instances import Step
from clusterproof.testing import system_from

LOST, REBOOT, PARTITION = "crash-node", "reboot-node", "partition-node"
OUTAGE, KILL, CRASH = "stop-control-plane", "kill-process", "crash-container"
INVARIANTS = ("replicas-converge", SURVIVE)

_WITHOUT_TIMERS = (".state", ".ready", ".started", ".silent", ".heard", ".killing", ".initialized", ".crashes")
"""The fields of a container that are compared. The proof does not keep every phase of its timers."""


def system_under(cluster: SmallCluster, *faults: str) -> System:
    """Return the system of a plain check of both invariants, in which each of these faults happens once."""
    budgets = {OUTAGE: 0, CRASH: 0} | dict.fromkeys(faults, 1)
    return system_from(manifests=cluster.text(), settings=cluster.settings, faults=budgets, properties=INVARIANTS)


def system_of_event(cluster: SmallCluster, start: str, fault: str) -> System:
    """Return the system of the event that begins with one fault, to which the user adds another."""
    return next(systems_of(cluster, [start], {fault: 1}))


def drawn_system(chance: random.Random) -> tuple[str, System]:
    """Draw a cluster, two faults and the kind of check, and return their description and their system."""
    of_worker, second = chance.choice((LOST, REBOOT, PARTITION)), chance.choice((OUTAGE, OUTAGE, KILL, CRASH))
    cluster = cluster_for_two_faults(chance, worker_returns=of_worker != LOST)
    events = [each for each in (of_worker, second) if each not in (PARTITION, KILL)]
    event = chance.choice([None, *events])
    description = f"{cluster.workloads} {cluster.settings} under {of_worker} and {second}, event {event}"
    if event is None:
        return description, system_under(cluster, of_worker, second)
    return description, system_of_event(cluster, event, second if event == of_worker else of_worker)


class _ContainerSteps:
    """Collects what containers do while the API server is down."""

    def __init__(self, search: DepthFirst) -> None:
        self.found: set[tuple] = set()
        self._reduced, self._schema = search.reduced, search.compiled.schema
        slots = [each for each in self._schema.slots if each.path.startswith("containers[")]
        self._of_pod = [
            [each.number for each in slots if each.path.startswith(f"{pod}]") and each.path.endswith(_WITHOUT_TIMERS)]
            for pod in dict.fromkeys(each.path.partition("]")[0] for each in slots)
        ]

    def note(self, row: str, steps: list[Step]) -> None:
        """Add the steps of a row."""
        if self._reduced.is_true(is_serving, (), row):
            return
        for step in steps:
            for slots in self._of_pod:
                if any(row[slot] != step.row[slot] for slot in slots):
                    views = (tuple(self._schema.value_at(each, slot) for slot in slots) for each in (row, step.row))
                    self.found.add((step.instance.name, *views))


@define
class Comparison:
    """What the search in all orders has found."""

    states: int = 0
    ends: int = 0
    container_steps: int = 0
    mistakes: dict[str, list[str]] = Factory(dict)
    """For each kind of mistake of the proof, the steps or the values that show it."""


class _AllOrders:
    """Finds the ends that can follow each state. A set of ends is a number with one bit for each."""

    def __init__(self, search: DepthFirst, max_states: int) -> None:
        self.found, self.containers = Comparison(), _ContainerSteps(search)
        self.failing: set[object] = set()
        self.bits: dict[object, int] = {}
        self._search, self._reduced, self._max_states = search, search.reduced, max_states
        real = (attrs.evolve(search.compiled.instances[e.number], only=e.only) for e in search.reduced.instances)
        self._system = search.compiled.with_instances(real)
        remember(self._system)
        self._known: dict[object, int | None] = {}
        self._of_key: dict[object, int] = {}
        self._path: list[Step] = []

    def ends_from(self, row: str) -> int:
        """Return the ends that any order leads to, and note a mistake if the proof has other ones for this row."""
        exact = self._reduced.keys.of(row)
        if exact in self._known:
            if self._known[exact] is None:
                self._note("cycle")
            return self._known[exact] or 0
        self.found.states += 1
        if self.found.states > self._max_states:
            raise TooLargeError
        self._known[exact] = None
        steps = [each for each in self._system.steps(row).steps if each.row != row]
        self._judge(row, steps)
        own = self._bit_of(row) if all(each.instance.fairness is None for each in steps) else 0
        ends = self._known[exact] = own | self._ends_after(steps)
        # This is stricter than the proof needs: another order often reaches an end that a wrong rule has lost.
        if ends != own | self._ends_after(self._reduced.steps(row)):
            self._note("first steps")
        if ends != self._of_key.setdefault(self._reduced.key(row), ends):
            self._note("key")
        return ends

    def _ends_after(self, steps: list[Step]) -> int:
        return reduce(or_, map(self._ends_of_step, steps), 0)

    def _ends_of_step(self, step: Step) -> int:
        self._path.append(step)
        ends = self.ends_from(step.row)
        self._path.pop()
        return ends

    def _bit_of(self, row: str) -> int:
        search, key = self._search, self._reduced.key(row)
        if key not in search.rests:
            self._note("end")
        settled = search.with_reports(row)
        self.failing |= {search.class_of(each) for each in search.at_ends if not search.memo.judge(each, settled).good}
        return self.bits.setdefault(key, 1 << len(self.bits))

    def _judge(self, row: str, steps: list[Step]) -> None:
        self.containers.note(row, steps)
        is_kept = self._reduced.keeps_rest_in(row) and not any(each.instance.urgent for each in steps)
        if is_kept and self._reduced.key(row) not in self._search.rests:
            self._note("rest")
        try:
            for _ in self._search.watch.claiming_in(row, steps):
                pass
        except DeclinedError:
            self._note("step property")

    def _note(self, mistake: str) -> None:
        self.found.mistakes.setdefault(mistake, [f"{each.instance} {each.label}" for each in self._path])


def _visited(search: DepthFirst) -> Iterator[tuple[str, list[Step]]]:
    """Yield the rows that the proof visits, with their steps."""
    rows, keys = [*search.compiled.initial_rows()], set()
    while rows:
        if (key := search.reduced.key(row := rows.pop())) not in keys:
            keys.add(key)
            yield row, (steps := search.reduced.steps(row))
            rows += (each.row for each in search.ways.instead_of(row, steps))


def compared(search: DepthFirst, max_states: int) -> Comparison:
    """Compare the ends, the verdicts, and the steps of containers during the outage. Raises TooLargeError."""
    every, few = _AllOrders(search, max_states), _ContainerSteps(search)
    for start in search.compiled.initial_rows():
        every.ends_from(start)
    for row, steps in _visited(search):
        few.note(row, steps)
    found = attrs.evolve(every.found, ends=len(every.bits), container_steps=len(every.containers.found))
    if missed := every.containers.found - few.found:
        found.mistakes["container"] = sorted(map(str, missed))
    if differing := every.failing ^ set(map(search.class_of, search.bad_ends)):
        found.mistakes["verdict"] = sorted(map(str, differing))
    try:
        RandomRuns(search, lambda: None).take()  # they write all fields, and begin in an empty cluster
    except (DeclinedError, MissedStartError) as miss:
        found.mistakes["random run"] = [repr(miss)]
    return found
