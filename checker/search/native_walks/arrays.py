"""The state of the compiled walk, and the requests with which it returns to Python.

A *function* is anything that the loop evaluates, by number: first the instances of actions, then the clock, then the
properties and constraints. Sets of functions are arrays with one bit for each.
"""

from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.native_walks.tables import VALUE, Table

GO_ON, FOUND = 0, -1
"""Results of subroutines that need no help: nothing special, and a step of the wanted kind."""

DONE, LEARN, JUDGE, HASH, GROW, STUCK, MARKED, PAUSED = range(1, 9)
"""The requests:

DONE: the walk and its fair suffix have ended.
LEARN: the cache has no leaf of PIECE, which belongs to FUNCTION, for the registers.
JUDGE: the property FUNCTION has a result that is new in this round. ENTRY of `Walk.results` needs its truth.
HASH: ENTRY of `Walk.hashes` needs the hash of its value.
GROW: an array is full.
STUCK: only faults seem to be possible.
MARKED: the step has `cover` marks, with the number MARKS.
PAUSED: the loop has run for long, and Python may have a signal to handle.
"""

# The places in `Walk.at`. Python sets these for each configuration or walk:
STRATEGY, PRIORITY_CHANGES, DISTURBANCE_RATE, SEED, LENGTH, SUFFIX_LENGTH, START, SEEKS_DEADLOCK, MAX_BYTES = range(9)
# The details of a request:
FUNCTION, PIECE, ENTRY, MARKS = range(9, 13)
# The position: the phase, the steps so far, the entry in `Walk.visited` (0 if the state is not stored), the state's
# fingerprint, the visited state in which the walk began, and the last step before which a deadlock was ruled out.
PHASE, STEP, STATE, FINGERPRINT, BEGAN, NO_DEADLOCK_AT = range(13, 19)
# The next step: its instance, the number of rows in `Registers.step`, and whether it changes the state.
TAKER, CHANGED, MOVES = range(19, 22)
# The fair suffix: the entry in `Walk.trail` with which it begins (0 before), the steps of the walk itself, the suffix's
# different states, its last steps in a row that led to old states, and whether it may violate a liveness property.
SUFFIX, WALKED, DISTINCT, RECURRED, SUSPECT = range(22, 27)
# The numbers of registers in `Registers.written`, and of choices in `Registers.choices`.
WRITTEN, CHOICES = range(27, 29)
# The cells: the states in them, the states at the last regrouping, and the used part of `Cells.members`.
GROUPED, REGROUPED_AT, MEMBERS_USED = range(29, 32)
# As in `Aim` of `walks/strikes.py`. Python sets the rate for each walk, and 0 means that it is not aimed.
STRIKE_RATE, FOLLOWS_WRITE, HAS_STRUCK = range(32, 35)
PLACES = 35

FIRST_PIECE, WHOLE_PIECE, LANE, TAKEN, TAKEN_AT, TRUTH, TAIL = range(7)
"""The columns of `Functions.facts`: the first piece; the piece for the whole function; the lane; the number of times
that it was taken in this round; the last step of the suffix that took it; the truth of a property when it was last
evaluated; and a bit for each truth that it has had in the states that the suffix stays in.
"""

ALLOWED, DISTURBANCES, FAIR, URGENT, URGENT_FIRST, LAST, NO_FAULTS = range(7)
"""The sets of instances in `Functions.sets`. URGENT may hold up the clock, and URGENT_FIRST also those in LAST."""

CONSTRAINTS, OF_STATES, OF_STEPS, OF_ENDINGS, LASTING = range(7, 12)
"""The sets of properties. Of the liveness properties, OF_ENDINGS, those in LASTING must finally hold in every state."""

CALM, OWN_FAULTS, WRITERS = range(12, 15)
"""The sets of instances for aimed walks. CALM replaces ALLOWED after a strike."""

SETS = 15

PARENT, INSTANCE, END, CELL = range(VALUE, VALUE + 4)
"""The columns of `Log.states`: the previous state, the instance that led here, the end of its rows in `Log.changes`,
and the key of its cell.
"""

SIZE, RESTARTS, MEMBERS = range(VALUE, VALUE + 3)
"""The columns of `Cells.table`: the numbers of states and of restarts, and the position in `Cells.members`."""


class Registers(NamedTuple):
    """The registers of the step cache, and the working memory for following a function."""

    values: NDArray[np.int32]
    """The registers, which a function may have changed."""
    rows: NDArray[np.int32]
    """Their true values: the current row, the row after the step that is being judged, and its instance."""
    written: NDArray[np.int32]
    """The registers that a function has written."""
    is_written: NDArray[np.uint8]
    choices: NDArray[np.int32]
    """For each choice of the function: the number of its options that have failed, and the number of all."""
    step: NDArray[np.int32]
    """For each slot that the next step changes: the slot, its new code, and the code that step properties see."""


class Functions(NamedTuple):
    """What the loop knows about the functions."""

    facts: NDArray[np.int64]
    sets: NDArray[np.uint8]
    stale: NDArray[np.uint8]
    """The functions that need a lookup. The other instances are disabled, and the other properties have their TRUTH."""
    watchers: NDArray[np.uint8]
    """For each register before the variables, the functions that become stale when it changes."""
    is_observed: NDArray[np.uint8]
    """For each slot, whether it is a budget, or a property of states or steps has read it in this round."""


class Order(NamedTuple):
    """The order in which instances are tried."""

    weights: NDArray[np.float64]
    demoted: NDArray[np.int64]
    """For each lane, the step at which it got the lowest priority; 0 if it did not."""
    ranks: NDArray[np.float64]
    """The rank of each instance in `heap`. The lowest is tried first."""
    heap: NDArray[np.int32]
    is_shared: NDArray[np.uint8]
    """For each slot, whether it is one of `Strikes.shared_slots`."""


class Log(NamedTuple):
    """States by fingerprint, each stored as its difference from the previous one, or the first initial row."""

    states: Table
    changes: NDArray[np.int32]
    """Rows of slot, old code and new code."""


class Cells(NamedTuple):
    """The visited states, grouped as in `walks/cells.py`. There is space for as many as `Walk.visited` can hold."""

    table: Table
    members: NDArray[np.int32]
    slots: NDArray[np.uint8]
    """For each slot, whether it distinguishes cells."""


class Walk(NamedTuple):
    """Everything that the walks of one round keep."""

    at: NDArray[np.int64]
    registers: Registers
    functions: Functions
    order: Order
    starts: NDArray[np.int32]
    """The initial rows."""
    state_slots: int
    """The number of slots in the state itself. Statements that change only later ones, a budget, take no step."""
    visited: Log
    trail: Log
    """The states of this walk and its suffix, in order."""
    cells: Cells
    results: Table
    """The truth of each result that a property has had; the key is function << 32 | result."""
    hashes: Table
    """The hash of each value, which is the same in all processes; the key is slot << 32 | code."""
