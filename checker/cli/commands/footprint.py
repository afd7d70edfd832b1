"""`clusterproof footprint`: which fields each action reads and writes, recorded while it runs."""

import argparse
import random
import re
import sys

from attrs import field

from clusterproof.checker import work_clock
from clusterproof.checker.answering.resolving import resolve
from clusterproof.checker.cli.arguments import request_of
from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.conclusion.unread import warn_of_unread
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.request.subject import Preparation
from clusterproof.checker.search.shared.memo import Memo
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluation
from clusterproof.runtime.instances import Instance
from clusterproof.wording import counted

WALKED_STATES = 3000
MAX_WALK_STEPS = 400
SEED = 0
_ID = re.compile(r"\[[^\]]*\]")
_INTERNAL_ROLES = ("budget", "deadline")


def run(options: argparse.Namespace) -> int:
    """Search a part of the system, and print what was read and written."""
    request = request_of(options)
    subject = resolve(request, Preparation(bounds=request.all_bounds()))
    warn_of_unread(subject)
    compiled = Compiled(subject.system)
    states = request.all_bounds().states or WALKED_STATES
    record = walked(compiled, states, seconds=subject.request.all_bounds().seconds)
    record.complete = record.complete and not subject.incomplete
    print("\n".join(map(printable, _lines(compiled, record, Terminal.of(sys.stdout)))))
    return 0


@define
class Footprint:
    """The paths that an action reads and writes, for all ids together."""

    reads: set[str] = field(factory=set)
    writes: set[str] = field(factory=set)
    fired: bool = False
    """Whether the action ever changed the state."""


@define
class Record:
    """The footprints that were recorded, by action."""

    footprints: dict[str, Footprint] = field(factory=dict)
    states: int = 0
    """The number of visited states."""
    complete: bool = False
    """Whether all states were visited."""
    until: float | None = None
    """The deadline, by `work_clock.now`."""

    def is_enough(self, states: int) -> bool:
        """Whether enough states were visited, or the time is up."""
        return self.states >= states or (self.until is not None and work_clock.now() > self.until)


def walked(compiled: Compiled, states: int, *, seconds: float | None = None) -> Record:
    """Record what every action reads and writes in this many states.

    Half of them come from a breadth-first search, which covers small systems completely; the others from random walks,
    which reach distant states. The seed makes the walks the same every time. seconds: the time limit.
    """
    record = Record(until=None if seconds is None else work_clock.now() + seconds)
    seen: set[int] = set()
    memo = Memo(compiled)

    def evaluate(row: str, instance: Instance) -> Evaluation:
        evaluation = memo.evaluate(row, instance)
        if id(evaluation) not in seen:  # the memo keeps it, so its id stays unique
            seen.add(id(evaluation))
            _add_evaluation(compiled, record, instance, evaluation)
        return evaluation

    compiled.evaluate_with = evaluate
    _search(compiled, record, states // 2)
    if not record.complete:
        _walk(compiled, record, states, random.Random(SEED))  # noqa: S311  (a sample, not a secret)
    return record


def _search(compiled: Compiled, record: Record, states: int) -> None:
    rows = list(dict.fromkeys(compiled.initial_rows()))
    known = set(rows)
    for row in rows:  # it grows during the iteration
        if record.is_enough(states):
            return
        record.states += 1
        for step in compiled.steps(row).steps:
            _footprint(record, step.instance).fired = True
            if step.row not in known:
                known.add(step.row)
                rows.append(step.row)
    record.complete = True


def _walk(compiled: Compiled, record: Record, states: int, generator: random.Random) -> None:
    starts = compiled.initial_rows()
    row, length = starts[0], 0
    while not record.is_enough(states):
        record.states += 1
        steps = compiled.steps(row).steps
        if not steps or length >= MAX_WALK_STEPS:
            row, length = generator.choice(starts), 0
            continue
        step = generator.choice(steps)
        _footprint(record, step.instance).fired = True
        row, length = step.row, length + 1


def _footprint(record: Record, instance: Instance) -> Footprint:
    return record.footprints.setdefault(f"{instance.component}.{instance.name}", Footprint())


def _add_evaluation(compiled: Compiled, record: Record, instance: Instance, evaluation: Evaluation) -> None:
    footprint = _footprint(record, instance)
    footprint.reads.update(_paths(compiled, evaluation.reads))
    for outcome in evaluation.outcomes:
        written = [*(slot for slot, _ in outcome.writes), *outcome.fresh_slots]
        footprint.writes.update(_paths(compiled, written))


def _paths(compiled: Compiled, slots: list[int] | tuple[int, ...]) -> list[str]:
    """The paths of slots, `pods[*].phase` for all pods, without the checker's own slots."""
    described = [compiled.schema.slots[slot] for slot in slots]
    return [_ID.sub("[*]", slot.path) for slot in described if slot.role not in _INTERNAL_ROLES]


def _lines(compiled: Compiled, record: Record, terminal: Terminal) -> list[str]:
    how = "all there are" if record.complete else "breadth-first and in random runs"
    lines = [f"recorded in {counted(record.states, 'state')}, {how}"]
    component = ""
    for name in dict.fromkeys(f"{i.component}.{i.name}" for i in compiled.instances):
        footprint = record.footprints.get(name, Footprint())
        of, _, action = name.rpartition(".")
        if of != component:
            component = of
            lines += ["", component]
        lines.append(f"  {action}{'' if footprint.fired else '   (never fired there)'}")
        lines += terminal.row("reads", _grouped(footprint.reads), 14, indent=4)
        lines += terminal.row("writes", _grouped(footprint.writes), 14, indent=4)
    return lines


def _grouped(paths: set[str]) -> str:
    """The paths by object: `pods[*] .node .phase`. A bare `pods[*]` means whether the pod exists."""
    groups: dict[str, list[str]] = {}
    for path in sorted(paths):
        owner, bracket, rest = path.partition("]")
        if not bracket:
            owner, dot, rest = path.partition(".")
            rest = dot + rest
        groups.setdefault(owner + bracket, []).append(rest)
    return ", ".join(" ".join([owner, *filter(None, rests)]) for owner, rests in groups.items()) or "nothing"
