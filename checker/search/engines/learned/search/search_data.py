"""What a learned search has found so far. Its loop, its checkpoints and its temporary files all work on this."""

from collections.abc import Sequence
from typing import Any

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.results.stop_reason import states_bound
from clusterproof.checker.search.engines.learned.learning import journal
from clusterproof.checker.search.engines.learned.learning.cuts import Cuts
from clusterproof.checker.search.engines.learned.learning.learner import Learner
from clusterproof.checker.search.engines.learned.loops.kernel_orbits import Orbits
from clusterproof.checker.search.engines.learned.orbits.arrays import OrbitArrays
from clusterproof.checker.search.engines.learned.orbits.classes import Classes
from clusterproof.checker.search.engines.learned.search.expected import expected_states
from clusterproof.checker.search.engines.learned.search.fingerprints import max_distinguished
from clusterproof.checker.search.engines.learned.search.monitor import TreeMonitor
from clusterproof.checker.search.engines.learned.search.output_arrays import OutputArrays
from clusterproof.checker.search.engines.learned.search.threads import Threads
from clusterproof.checker.search.engines.learned.search.trail import Trail
from clusterproof.checker.search.engines.learned.trees.effects import CHANGED, STEPPED
from clusterproof.checker.search.shared.breadth_first import Path, SearchState
from clusterproof.checker.search.shared.monitor import Finding
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.shared.stopping import Cut, Watchdog
from clusterproof.data_classes import define

FIRST_CHUNK, MAX_CHUNK = 64, 1 << 16
"""The range of the number of rows in a chunk. Chunks are small while the trees have many holes."""


@define(eq=False)
class SearchData(SearchState):
    """The arrays and results of one search."""

    options: Options
    findings: Sequence[Finding]
    wants_graph: bool
    classes: Classes | None = None
    """The interchangeable ids; None without symmetry reduction."""
    constraints: Sequence[Finding] = ()
    """The state constraint, with a finding for each object."""
    needs_more_bits: bool = False
    """The search stopped because its fingerprints are too short for more states."""
    full_states: int = 0
    """The number of states that the merged ones stand for."""
    learner: Learner = field(init=False)
    cuts: Cuts = field(init=False)
    output: OutputArrays = field(init=False)
    orbits: OrbitArrays | None = field(init=False, default=None)
    trail: Trail = field(init=False)
    monitor: TreeMonitor = field(init=False)
    marks: list[NDArray[np.uint8]] = field(init=False, factory=list)
    """For each level, the marks of its rows: see `kernel.ROW_DONE`."""
    kept_rows: list[NDArray[Any]] = field(init=False, factory=list)
    level: NDArray[Any] = field(init=False)
    """The frontier, [rows, columns]."""
    hashes: NDArray[np.uint64] = field(init=False)
    """The fingerprints of the frontier."""
    chunk: int = field(init=False, default=FIRST_CHUNK)
    """The number of rows that are expanded at once."""
    _known_rows: dict[int, str] = field(init=False, factory=dict)

    def __attrs_post_init__(self) -> None:
        wide, classes = self.options.fingerprint_bits > 64, self.classes
        self.learner = Learner(self.compiled, [*self.findings, *self.constraints], self.options, classes)
        if classes is not None:
            self.orbits = OrbitArrays.of(self.compiled, self.learner.columns, classes, wide=wide)
            self.orbits.update(Watchdog(self.options, []).check_deadline)
        self.cuts = Cuts(self.learner, 0 if self.orbits is None else 1 + len(self.orbits.merging.renamings))
        threads = Threads(self.options.workers)
        self.output = OutputArrays(wide=wide, graph=self.wants_graph, merging=classes is not None, threads=threads)
        self.trail = Trail(self.compiled, self.learner.effects, self.learner.initial_rows)
        self.monitor = TreeMonitor(self.learner, self.cuts, self.trail)

    # ---------------------------------------------------------------- results
    @property
    def states(self) -> int:
        """The number of states found."""
        return self.trail.states

    @property
    def depth(self) -> int:
        """The distance of the farthest state from the initial states."""
        return max(self.trail.depth, 0)

    def note_steps_taken(self) -> None:
        """Fill `fired`, `marks_met` and `exhausted` from the effects that the compiled loops have marked."""
        effects = self.learner.effects
        self.fired = {effects.by_number[effect][0] for effect in np.flatnonzero(effects.seen[:, CHANGED])}
        for effect in np.flatnonzero(effects.seen[:, STEPPED]):
            self.marks_met.update(effects.by_number[effect][1].marks)
        for leaf in np.flatnonzero(effects.exhausted_seen).tolist():
            self.exhausted |= dict.fromkeys(effects.exhausted[leaf][1])

    def path(self, state: int) -> Path:
        """The shortest path to a state; of several, one with the fewest faults."""
        return self.trail.path(state)

    def row(self, state: int) -> str:
        """See `SearchState`. `lasso_of` repeats each step with the function itself, so it notices an impure one."""
        return self.trail.row(state, self._known_rows)

    # ---------------------------------------------------------------- for the expansion
    def orbit_arrays(self, orbits: OrbitArrays) -> Orbits:
        """The keys for the fingerprints of orbits, updated with all values that have appeared."""
        if orbits.update(self.watchdog.check_deadline):
            self.learner.record(journal.RENAME)
        return orbits.arrays()

    def max_states(self) -> int:
        """The bound on states, or the largest number that the fingerprints can distinguish."""
        limit = max_distinguished(self.options.fingerprint_bits)
        bound = self.options.bounds.states
        if bound is None:
            return limit
        near = self.options.states_if_near
        is_near = near > bound and expected_states([level.states for level in self.level_counts[-4:]], near) <= near
        return min(limit, near if is_near else bound)

    def cut_at(self, limit: int) -> Cut:
        """The Cut that ends the search at this number of states."""
        bound = self.options.bounds.states
        self.needs_more_bits = bound is None or limit < bound
        return Cut(states_bound(limit if bound is None else min(limit, bound)))
