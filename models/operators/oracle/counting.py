"""Finds out whether a fault-free run is endless only because the operator counts, in a status or in its memory."""

import json
from itertools import pairwise

from clusterproof.models.operators.model import Model
from clusterproof.models.operators.oracle.fault_free import FaultFreeRun
from clusterproof.models.operators.steps.counters import changing_fields
from clusterproof.models.operators.steps.move import Move
from clusterproof.models.operators.world import Field, Task, without_times


def what_is_counted(m: Model, run: FaultFreeRun) -> str:
    """What keeps changing in an endless run, with advice; empty if that is more than counters."""
    if (fields := sorted(map(m.field_title, counters_of(run)))) and not run.loop_length():
        return f"periodic work keeps changing some fields\n  write ignore={json.dumps(fields)} if they decide nothing"
    worlds = [each.world for each in _late_moves(run)]
    contents = {(tuple(without_times(each.text) for each in w.objects), w.outside) for w in worlds}
    if len(contents) != 1 or len({m.runner.memory.without_times(w.memory) for w in worlds}) == 1:
        return ""
    names = m.runner.memory.names_that_differ([w.memory for w in worlds])
    advice = f"ignore={json.dumps(names)} if they do not matter" if names else "those that do not matter into ignore="
    return f"the operator keeps changing its variables\n  write {advice}"


def what_repeats(m: Model, run: FaultFreeRun) -> list[str]:
    """The fields that an endless run keeps changing, and who does that. A short trace may not show it."""
    moves = _late_moves(run)
    who = ", ".join(sorted({each.timer for each in _writers(moves) if each.timer})) or "it"
    fields = sorted(map(m.field_title, changing_fields([each.world for each in moves])))
    return [f"{who} keeps changing {', '.join(fields)}"] * bool(fields)


def counters_of(run: FaultFreeRun) -> set[Field]:
    """The fields that timers and daemons keep changing, if nobody else writes."""
    moves = _late_moves(run)
    are_same_objects = len({tuple(each.key for each in move.world.objects) for move in moves}) == 1
    is_periodic = are_same_objects and all(each.timer for each in _writers(moves))
    return changing_fields([each.world for each in moves]) if is_periodic else set()


def _writers(moves: list[Move]) -> list[Task]:
    return [move.task for before, move in pairwise(moves) if move.task and before.world.objects != move.world.objects]


def _late_moves(run: FaultFreeRun) -> list[Move]:
    """The second half of an endless run; none if it has errors."""
    moves = [each for each in run.moves if each.world.done == run.world.done] if run.is_endless else []
    late = moves[len(moves) // 2 :]
    return [] if any(each.ended and each.ended.error for each in late) else late
