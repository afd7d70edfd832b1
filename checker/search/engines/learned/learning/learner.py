"""The learner: it calls a function once for each hole in its tree, and adds the result as a path."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any

import numpy as np
from attrs import evolve, field
from numpy.typing import NDArray

from clusterproof.checker.results.statistics import FunctionStatistics
from clusterproof.checker.search.engines.learned.learning import journal
from clusterproof.checker.search.engines.learned.learning.division import Division, chooses_at
from clusterproof.checker.search.engines.learned.learning.hit_rates import HitRates
from clusterproof.checker.search.engines.learned.learning.journal import Journal
from clusterproof.checker.search.engines.learned.orbits import Classes, SymmetryCheck
from clusterproof.checker.search.engines.learned.orbits.merging import equivalent_slots
from clusterproof.checker.search.engines.learned.trees.bundles import Bundles
from clusterproof.checker.search.engines.learned.trees.columns import Columns
from clusterproof.checker.search.engines.learned.trees.effects import Effects
from clusterproof.checker.search.engines.learned.trees.forest import Forest
from clusterproof.checker.search.engines.learned.trees.judgements import Judgements
from clusterproof.checker.search.engines.learned.trees.transitions import Transition, Transitions
from clusterproof.checker.search.engines.reference.purity import functions_of
from clusterproof.checker.search.shared.answers import has_clock
from clusterproof.checker.search.shared.monitor import NO_DEADLOCK, Finding, JudgeFunction
from clusterproof.checker.search.shared.options import Options
from clusterproof.claims import Property
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled, priority
from clusterproof.runtime.evaluation import Judgement
from clusterproof.runtime.instances import Instance
from clusterproof.runtime.schema import patch
from clusterproof.runtime.split_sets import NewMembers

ABANDON_MIN_STATES, ABANDON_SHARE = 1 << 16, 0.5
"""From this number of states on, a tree is abandoned if more than this share of the recent states added a path."""

MANY_PATHS = 1000
"""An action with more paths is slow."""


@define(eq=False)
class Learner:
    """The decision trees of one compiled system and some properties."""

    compiled: Compiled
    findings: Sequence[Finding]
    options: Options
    classes: Classes | None = None
    """The interchangeable ids; None without symmetry reduction."""
    instances: list[Instance] = field(init=False)
    """The instance of each root in `actions`: regular actions, those that run last, the clock, and faults."""
    clock: int = field(init=False)
    """The root of the clock, or -1."""
    state_findings: list[Finding] = field(init=False)
    step_findings: list[Finding] = field(init=False)
    step_base: list[int] = field(init=False)
    """The first root of each step property."""
    initial_rows: list[str] = field(init=False)
    columns: Columns = field(init=False)
    actions: Forest = field(init=False)
    queue_end: int = field(init=False)
    """See `kernel.Trees.queue_end`."""
    regular_bundles: Bundles = field(init=False)
    last_bundles: Bundles = field(init=False)
    no_bundles: Bundles = field(init=False)
    """An empty group of trees."""
    fault_bundles: Bundles = field(init=False)
    states: Forest = field(init=False)
    """The trees of `state_findings`."""
    steps: Forest = field(init=False)
    """The trees of `step_findings`."""
    effects: Effects = field(init=False)
    state_judgements: Judgements = field(init=False, factory=Judgements)
    step_judgements: Judgements = field(init=False, factory=Judgements)
    calls: dict[str, int] = field(init=False, factory=dict)
    """The number of calls of each function, by name."""
    action_paths: NDArray[np.int64] = field(init=False)
    """The number of paths ever learned for each root in `actions`."""
    state_paths: NDArray[np.int64] = field(init=False)
    """The same for `states`."""
    abandoned: dict[str, set[int]] = field(init=False, factory=dict)
    """The slots that each directly called function has read, by name."""
    journal: Journal | None = field(init=False, default=None)
    """Records the calls, for checkpoints."""
    symmetry_check: SymmetryCheck | None = field(init=False, default=None)
    """Verifies that merged ids are interchangeable."""
    distinguished: dict[Property[Any], frozenset[Any]] = field(init=False, factory=dict)
    """The id types that each property distinguishes. Its results on merged states are invalid."""
    hit_rates: HitRates = field(init=False, factory=HitRates)
    _unfolded: set[object] = field(init=False, factory=set)
    states_at_review: int = field(init=False, default=0)
    """The number of states when `abandon_useless_trees` last ran."""
    paths_before: tuple[NDArray[np.int64], NDArray[np.int64]] = field(init=False)
    """`action_paths` and `state_paths` at that time."""
    _transitions: Transitions = field(init=False)
    _judge: JudgeFunction = field(init=False)
    _step_roots: list[tuple[Finding, Instance | None]] = field(init=False, factory=list)

    def __attrs_post_init__(self) -> None:
        compiled = self.compiled
        evaluate, self._judge = functions_of(self.options, compiled.evaluate, compiled.judge)
        if self.classes is not None:
            max_renamings = 6 if compiled.system.recomputes else 24  # functions of clusters are many, and slow
            self.symmetry_check = SymmetryCheck(compiled, self.classes, max_renamings, thorough=6)
            evaluate = self.symmetry_check.checked(evaluate)
        divided = Division.of(compiled, self.options, merging=self.classes is not None)
        self._transitions = Transitions(compiled, evaluate)
        acting = sorted((each for each in compiled.instances if not each.fault), key=priority)
        self.instances = [part for instance in acting for part in divided.parts(instance)]
        regular, end, self.clock = sum(not instance.last for instance in self.instances), len(self.instances), -1
        self.queue_end = regular + sum(instance.queued for instance in self.instances)
        if has_clock(compiled):
            self.clock = len(self.instances)
            self.instances.append(compiled.clock)
        self.instances += [
            part for instance in compiled.instances if instance.fault for part in divided.parts(instance)
        ]
        self.state_findings = [f for f in self.findings if f.kind != "step" and f.instance.prop is not NO_DEADLOCK]
        self.step_findings = [finding for finding in self.findings if finding.kind == "step"]
        self.action_paths = np.zeros(len(self.instances), np.int64)
        self.state_paths = np.zeros(len(self.state_findings), np.int64)
        self.paths_before = self.action_paths.copy(), self.state_paths.copy()
        self._number_step_roots()
        self.initial_rows = compiled.initial_rows()
        equals = {} if self.classes is None else equivalent_slots(compiled, self.classes.of)
        self.columns = Columns(self.initial_rows[0], equals)
        for row in self.initial_rows[1:]:
            self.columns.fit(
                (s, c) for s, (c, first) in enumerate(zip(row, self.initial_rows[0], strict=True)) if c != first
            )
        if self.options.checkpoints is None:  # a resumed search has seen other values by now
            self.columns.fit(self._known_values())
        self.effects = Effects(self.columns, divided.whole)
        self.actions = Forest(self.columns, [str(instance) for instance in self.instances])
        self.regular_bundles = Bundles(self.actions, 0, regular)
        self.last_bundles, self.no_bundles = Bundles(self.actions, regular, end), Bundles(self.actions, 0, 0)
        self.fault_bundles = Bundles(self.actions, end + (self.clock >= 0), len(self.instances))
        self.states = Forest(self.columns, [finding.instance.prop.name for finding in self.state_findings])
        self.steps = Forest(self.columns, [finding.instance.prop.name for finding, _ in self._step_roots])

    def _known_values(self) -> Iterator[tuple[int, str]]:
        """The last known value of each slot that has had several. Making room for them early saves rebuilds."""
        for slot, values in enumerate(self.compiled.schema.decode):
            if len(values) > 1:
                yield slot, chr(len(values) - 1)

    def _number_step_roots(self) -> None:
        """One root for each step property, or one for each instance if it depends on who took the step."""
        self.step_base = []
        numbers = 1 + max((instance.number for instance in self.instances), default=0)
        by_number: list[Instance | None] = [None] * numbers
        for instance in self.instances:
            by_number[instance.number] = instance
        for finding in self.step_findings:
            self.step_base.append(len(self._step_roots))
            self._step_roots += [(finding, by) for by in by_number] if finding.wants_step else [(finding, None)]

    # ---------------------------------------------------------------- learning
    def evaluate_action(self, root: int, row: str) -> Transition:
        """The transition of an instance on a row. Raises the exceptions of its function."""
        if self.journal is not None:
            self.journal.record(journal.ACTION, root, row)
        return self._transition(root, row)

    def _transition(self, root: int, row: str) -> Transition:
        self._count(str(self.instances[root]))
        return self._transitions.of(row, self.instances[root])

    def evaluate_directly(self, root: int, row: str) -> int:
        """The leaf of an instance whose tree was abandoned. Raises the exceptions of its function."""
        before = self._version()
        transition = self._transition(root, row)
        self.fit([(root, row, transition)])
        leaf = self.effects.leaf(self.instances[root], transition, row)
        self._record_direct(journal.DIRECT_ACTION, root, row, changed=self._version() != before)
        return leaf

    def _record_direct(self, kind: int, root: int, row: str, *, changed: bool) -> None:
        """Record a direct call, unless it changed nothing."""
        if self.journal is not None and changed:
            self.journal.record(kind, root, row)

    def _version(self) -> tuple[int, ...]:
        """Counts that grow whenever a direct call of an action changes the learner; empty without a journal."""
        if self.journal is None:
            return ()
        pools = self.compiled.evaluator.recorder.pools
        return (
            len(self.effects.exhausted_seen),
            sum(self.columns.capacity),
            len(pools),
            self._value_count(),
            *self._symmetry_version(),
        )

    def _symmetry_version(self) -> tuple[int, ...]:
        """Counts that grow whenever the symmetry check changes its own later behaviour."""
        symmetry_check = self.symmetry_check
        if symmetry_check is None:
            return ()
        return (
            symmetry_check.thorough_checks,
            len(symmetry_check.unfolded),
            len(self.distinguished),
            self._value_count(),
        )

    def _value_count(self) -> int:
        """The number of values that all slots have had so far."""
        return sum(map(len, self.compiled.schema.decode))

    def record_renaming(self, rename: Callable[[], None]) -> None:
        """Call `rename`, and record the call if it created values."""
        before = self._value_count()
        rename()
        if self.journal is not None and self._value_count() != before:
            self.journal.record(journal.RENAME)

    def learn_actions(self, results: Sequence[tuple[int, str, Transition]]) -> None:
        """Add triples of root, row and transition to the trees."""
        if self.journal is not None and results:
            self.journal.record(journal.LEARN)
        self.fit(results)
        self._forget_unfolded()
        for root, row, known in results:  # a later call of this batch may have ruled out the folds
            transition = known.unfolded() if self.instances[root].action in self._unfolded else known
            self.action_paths[root] += 1
            leaf = self.effects.leaf(self.instances[root], transition, row)
            self.actions.add(root, row, transition.reads, transition.folds, leaf)

    def fit(self, results: Sequence[tuple[int, str, Transition]]) -> None:
        """Create columns with enough room for everything that these transitions write.

        Raises NewMembers if they add something to a split set that has no slot.
        """
        if self.compiled.evaluator.new:
            raise NewMembers(self.compiled.evaluator.new)
        written: list[tuple[int, str]] = []
        for _, row, transition in results:
            read = transition.exact if transition.effects else ()
            for effect in transition.effects:
                written += [(s, c) for s, c in effect.writes if row[s] != c or s not in read]
                written += effect.raw
        if self.columns.fit(written):
            for forest in (self.actions, self.states, self.steps):
                forest.rebuild()

    def abandon_useless_trees(self, states: int) -> None:
        """Abandon the trees to which most states add a path, because their paths are rarely used again.

        The review is repeated whenever the number of states has doubled, because all trees grow at the beginning.
        """
        since = states - self.states_at_review
        if states < ABANDON_MIN_STATES or since < self.states_at_review:
            return
        self.states_at_review = states
        known = (self.actions, self.states), (self.action_paths, self.state_paths), self.paths_before
        for forest, paths, before in zip(*known, strict=True):
            new = paths - before
            before[:] = paths
            for root in np.flatnonzero(new > since * ABANDON_SHARE).tolist():
                if root not in forest.direct and not (forest is self.actions and root == self.clock):
                    self.abandon(root, for_states=forest is self.states)

    def follow_hit_rates(self, states: int) -> None:
        """Count more states, and pause or resume the learning of properties according to their hit rates."""
        if self.options.checkpoints is not None:  # a resumed search does not know the counts
            return
        for root, learns in self.hit_rates.changes(states, self.state_paths.tolist()):
            if learns:
                self.abandoned.pop(self.states.names[root], None)
                self.states.resume(root)
            elif root not in self.states.direct:
                self.hit_rates.pause(root, self.states.slots_read(root))
                self.abandon(root, for_states=True)

    def abandon(self, root: int, *, for_states: bool = False) -> None:
        """Abandon the tree of an action, or of a state property."""
        if self.journal is not None:
            self.journal.record(journal.ABANDON, root, effect=int(for_states))
        forest = self.states if for_states else self.actions
        self.abandoned[forest.names[root]] = forest.slots_read(root)
        forest.abandon(root)

    def learn_state(self, root: int, row: str) -> None:
        """Evaluate a property on a state, and add the path to its tree. Raises its exceptions."""
        if self.journal is not None:
            self.journal.record(journal.STATE, root, row)
        judgement, leaf = self._evaluate_property(root, row)
        self.states.add(root, row, judgement.reads, judgement.folds, leaf)
        self.state_paths[root] += 1

    def check_directly(self, root: int, row: str) -> int:
        """Evaluate a property on a state without learning, and return the leaf. Raises its exceptions."""
        if self.journal is None:
            return self._evaluate_property(root, row)[1]
        before = len(self.state_judgements.results), *self._symmetry_version()
        _, leaf = self._evaluate_property(root, row)
        changed = (len(self.state_judgements.results), *self._symmetry_version()) != before
        self._record_direct(journal.DIRECT_STATE, root, row, changed=changed)
        return leaf

    def _evaluate_property(self, root: int, row: str) -> tuple[Judgement, int]:
        finding = self.state_findings[root]
        self._count(self.states.names[root])
        judgement = self._judge(finding.instance, row)
        if self.symmetry_check is not None:
            judgement = self._check_symmetry(judgement, finding, row)
        return judgement, self.state_judgements.leaf(finding, judgement)

    def learn_step(self, root: int, row: str, number: int) -> None:
        """Evaluate a step property on the effect with this number, and add the path. Raises its exceptions."""
        if self.journal is not None:
            self.journal.record(journal.STEP, root, row, number)
        by, effect = self.effects.by_number[number]
        finding, _ = self._step_roots[root]
        self._count(finding.instance.prop.name)
        after = patch(patch(row, effect.writes), effect.raw)
        info = by.info if finding.wants_step else None
        judgement = self._judge(finding.instance, row, after, info)
        judgement = self._check_symmetry(judgement, finding, row, after, by)
        leaf = self.step_judgements.leaf(finding, judgement)
        self.steps.add(root, row + after, judgement.reads, judgement.folds, leaf)

    def _check_symmetry(
        self, judgement: Judgement, finding: Finding, row: str, after: str | None = None, by: Instance | None = None
    ) -> Judgement:
        """Return the judgement with its reads under renamings. Records a property that distinguishes ids."""
        prop = finding.instance.prop
        if self.symmetry_check is None or prop in self.distinguished:
            return judgement
        hints, extra_reads = self.symmetry_check.check_property(finding.instance, row, after, by)
        if hints:
            # Its results are invalid from now on and no longer compared, so its paths with extra reads must go.
            self.distinguished[prop] = hints
            self._forget({prop})
            return judgement
        if prop in self.symmetry_check.unfolded:
            self._forget_unfolded()
            judgement = evolve(judgement, folds=None)
        if not extra_reads:
            return judgement
        judgement = judgement.also_reading(extra_reads)
        if self.compiled.observe is not None:  # the observer has not seen the extra reads
            self.compiled.observe(row, finding.instance, judgement)
        return judgement

    def _forget_unfolded(self) -> None:
        """Forget the trees of functions whose folds cannot be compared, so that they are learned without folds."""
        new = set() if self.symmetry_check is None else self.symmetry_check.unfolded - self._unfolded
        if new:
            self._unfolded |= new
            self._forget(new)

    def _forget(self, functions: set[object]) -> None:
        """Forget the trees of some actions and properties."""
        for forest, owners in (
            (self.actions, [instance.action for instance in self.instances]),
            (self.states, [finding.instance.prop for finding in self.state_findings]),
            (self.steps, [finding.instance.prop for finding, _ in self._step_roots]),
        ):
            roots = {root for root, function in enumerate(owners) if function in functions}
            if roots:
                forest.forget(roots)

    def finding_of_step(self, root: int) -> Finding:
        """The step property of a root."""
        return self._step_roots[root][0]

    def statistics(self) -> list[FunctionStatistics]:
        """The number of calls and of paths of each function."""
        known: dict[str, int] = {}
        for forest in (self.actions, self.states, self.steps):
            for name, paths in zip(forest.names, forest.paths, strict=True):
                known[name] = known.get(name, 0) + paths
        chooses = {str(instance): chooses_at(instance) for instance in self.instances}
        return [
            FunctionStatistics(
                name=name,
                calls=calls,
                ways_to_read=known.get(name, 0),
                slots=tuple(self._slot_names(sorted(self.abandoned.get(name, ())))),
                called_directly=name in self.abandoned,
                chooses_at=chooses.get(name, "") if known.get(name, 0) > MANY_PATHS or name in self.abandoned else "",
            )
            for name, calls in self.calls.items()
        ]

    def _slot_names(self, slots: Sequence[int]) -> list[str]:
        return [self.compiled.schema.slots[slot].path for slot in slots]

    def _count(self, name: str) -> None:
        self.calls[name] = self.calls.get(name, 0) + 1
