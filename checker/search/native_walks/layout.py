"""Makes the arrays of the compiled walk for a system, and enlarges them."""

from collections.abc import Iterable, Sequence

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.native_walks import arrays
from clusterproof.checker.search.native_walks.arrays import Cells, Functions, Log, Order, Registers, Walk
from clusterproof.checker.search.native_walks.history import has_space
from clusterproof.checker.search.native_walks.tables import VALUE, Table, enlarged, is_full, new_table
from clusterproof.checker.search.shared.monitor import LIVENESS, NO_DEADLOCK
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.monitor import watches_given
from clusterproof.checker.search.walks.schedule import is_disturbance
from clusterproof.runtime.instances import PropertyInstance

MAX_BYTES = 1 << 29
"""The limit on the memory of visited states."""

MAX_CHOICES = 64
"""After this many statements with a choice, the whole function is asked."""

MEMBERS_PER_STATE = 4
"""A cell with n states has used fewer than 4n places of `Cells.members`."""


def new_walk(context: WalkContext, pieces: Sequence[tuple[int, int]], registers: int, hashes: Table) -> Walk:
    """The arrays for a round.

    pieces: the first piece and the whole piece of each function.
    registers: the number of registers.
    """
    width, count = len(context.starts[0]), len(context.instances)
    lanes = {lane: number for number, lane in enumerate(dict.fromkeys(each.lane for each in context.instances))}
    functions = _functions(context, pieces)
    functions.facts[:count, arrays.LANE] = [lanes[each.lane] for each in context.instances]
    at = np.zeros(arrays.PLACES, np.int64)
    at[arrays.MAX_BYTES] = MAX_BYTES
    cells, starts = new_table(arrays.MEMBERS + 1), "".join(context.starts).encode("utf-32-le", "surrogatepass")
    return Walk(
        at=at,
        registers=Registers(
            values=np.zeros(registers, np.int32),
            rows=np.zeros(registers, np.int32),
            written=np.zeros(registers, np.int32),
            is_written=np.zeros(registers, np.uint8),
            choices=np.zeros((MAX_CHOICES, 2), np.int32),
            step=np.zeros((width, 3), np.int32),
        ),
        functions=functions,
        order=Order(
            weights=np.ones(count),
            demoted=np.zeros(len(lanes), np.int64),
            ranks=np.zeros(count),
            heap=np.zeros(count, np.int32),
            is_shared=np.array([slot in context.strikes.shared_slots for slot in range(width)], np.uint8),
        ),
        starts=np.frombuffer(starts, "<i4").astype(np.int32).reshape(len(context.starts), width),
        state_slots=width - sum(slot.role in ("budget", "deadline") for slot in context.compiled.schema.slots),
        visited=_new_log(width),
        trail=_new_log(width),
        cells=Cells(cells, np.zeros(MEMBERS_PER_STATE * len(cells), np.int32), np.zeros(width, np.uint8)),
        results=new_table(VALUE + 1),
        hashes=hashes,
    )


def properties_of(context: WalkContext) -> list[PropertyInstance]:
    """The functions after the instances and the clock."""
    return [*context.property_instances, *context.compiled.constraint]


def _functions(context: WalkContext, pieces: Sequence[tuple[int, int]]) -> Functions:
    width, size = len(context.starts[0]), (len(pieces) + 7) // 8
    facts = np.zeros((len(pieces), arrays.TAIL + 1), np.int64)
    facts[:, [arrays.FIRST_PIECE, arrays.WHOLE_PIECE]] = pieces
    sets = np.zeros((arrays.SETS, size), np.uint8)
    for kind, members in _sets(context).items():
        fill(sets[kind], members)
    stale, is_observed = np.zeros(size, np.uint8), np.zeros(width, np.uint8)
    fill(stale, (n for n in range(len(pieces)) if context.timed or n != context.compiled.clock.number))
    is_observed[list(context.budgets)] = 1
    return Functions(facts, sets, stale, np.zeros((2 * width + 2, size), np.uint8), is_observed)


def _sets(context: WalkContext) -> dict[int, Iterable[int]]:
    """The members of all sets of functions but ALLOWED and CALM, which depend on the configuration."""
    instances, first = context.instances, len(context.instances)
    kinds = {
        number: each.prop.kind
        for number, each in enumerate(context.property_instances, first)
        if each.prop is not NO_DEADLOCK and each.prop.kind != "promise"  # only a complete search follows a promise
    }
    watched = [number for number, each in enumerate(context.property_instances, first) if watches_given(each)]
    return {
        arrays.DISTURBANCES: [each.number for each in instances if is_disturbance(each)],
        arrays.FAIR: [*context.promised, context.compiled.clock.number],
        arrays.URGENT: context.urgent,
        arrays.URGENT_FIRST: [number for number in context.urgent if not instances[number].last],
        arrays.LAST: [each.number for each in instances if each.last],
        arrays.NO_FAULTS: [each.number for each in instances if not each.fault],
        arrays.OWN_FAULTS: context.strikes.faults,
        arrays.WRITERS: context.strikes.writers,
        arrays.CONSTRAINTS: range(first + len(context.property_instances), first + len(properties_of(context))),
        arrays.OF_STATES: [number for number, kind in kinds.items() if kind in ("always", "reachable")] + watched,
        arrays.OF_STEPS: [number for number, kind in kinds.items() if kind == "step"],
        arrays.OF_ENDINGS: [number for number, kind in kinds.items() if kind in LIVENESS],
        arrays.LASTING: [number for number, kind in kinds.items() if kind == "eventually_always"],
    }


def fill(bits: NDArray[np.uint8], members: Iterable[int]) -> None:
    """Give a set of functions exactly these members."""
    flags = np.zeros(8 * len(bits), np.uint8)
    flags[list(members)] = 1
    bits[:] = np.packbits(flags, bitorder="little")


def _new_log(width: int) -> Log:
    states = new_table(arrays.CELL + 1)
    return Log(states, np.zeros((len(states) + width, 3), np.int32))


def with_space(walk: Walk) -> Walk:
    """The same walk, in which no array is full."""
    width, cells = walk.starts.shape[1], walk.cells
    if is_full(walk.visited.states):
        table = enlarged(cells.table)
        cells = cells._replace(table=table, members=_longer(cells.members, MEMBERS_PER_STATE * len(table)))
    return walk._replace(
        visited=_log_with_space(walk.visited, width),
        trail=_log_with_space(walk.trail, width),
        cells=cells,
        results=_table_with_space(walk.results),
        hashes=_table_with_space(walk.hashes),
    )


def _table_with_space(table: Table) -> Table:
    return enlarged(table) if is_full(table) else table


def _log_with_space(log: Log, width: int) -> Log:
    log = log._replace(states=_table_with_space(log.states))
    return log if has_space(log, width) else log._replace(changes=_longer(log.changes, 2 * len(log.changes)))


def _longer(array: NDArray[np.int32], length: int) -> NDArray[np.int32]:
    longer = np.zeros((length, *array.shape[1:]), np.int32)
    longer[: len(array)] = array
    return longer
