"""Verifies on each evaluation that functions do not distinguish interchangeable ids.

A function must commute with a renaming: with renamed arguments on the renamed row, it must give the renamed result.
Only one state of each orbit is evaluated, so exchanges of neighbours are not enough, although they generate all
renamings: each renaming that changes the values read is tried. If these are too many, the ids are not merged, whether
or not they are declared symmetric.

If a function is declared to ignore names, only some of its evaluations are compared. Its tests compare all.
A built-in function is not compared at all if its model says that all merged ids are equal.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from attrs import evolve, field

from clusterproof.checker.search.engines.learned.orbits.classes import (
    Classes,
    IdClass,
    SymmetryLost,
    is_equal_in_model,
    name_of,
)
from clusterproof.checker.search.engines.learned.orbits.commuting import compare_action, compare_property
from clusterproof.checker.search.engines.learned.orbits.constants import texts_in
from clusterproof.checker.search.engines.learned.orbits.folded import Comparison, exact_and_folds
from clusterproof.checker.search.engines.learned.orbits.hidden_names import Call, HiddenNames
from clusterproof.checker.search.engines.learned.orbits.merging import ClassId, ids_in_arguments
from clusterproof.checker.search.engines.learned.orbits.plain_folds import is_plain
from clusterproof.checker.search.engines.learned.orbits.pool_use import PoolUse
from clusterproof.checker.search.engines.learned.orbits.relevant_renamings import (
    RelevantRenamings,
    TooManyRenamingsError,
)
from clusterproof.checker.search.engines.learned.orbits.sample_renamings import SampleRenamings
from clusterproof.checker.search.symmetry.declared import asymmetry_message
from clusterproof.checker.search.symmetry.renaming import Renamer
from clusterproof.claims import Property
from clusterproof.components import Action
from clusterproof.data_classes import define
from clusterproof.equal_names import is_all_built_in, is_declared_to_ignore_names
from clusterproof.errors import SpecError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluation, Judgement
from clusterproof.runtime.instances import Instance, PropertyInstance
from clusterproof.runtime.radix_trees import SharedCache

_SAMPLE_EVERY = 16
"""If a function is declared to ignore names, one in this many evaluations is compared."""

MAX_CACHED = 1 << 15
"""The number of comparisons after which the cache of their evaluations is emptied."""

Function = Action[Any] | Property[Any]


@define(eq=False)
class SymmetryCheck:
    """Verifies that the classes of a compiled system are really interchangeable.

    Every evaluation is tested under the rotations that take each id to each other one; a built-in function under some.
    """

    compiled: Compiled
    classes: Classes
    max_renamings: int = 24
    """See `SampleRenamings.max_permutations`."""
    thorough: int = 50
    """The number of evaluations of each function that are also tested with the permutations of each class."""
    unfolded: set[object] = field(init=False, factory=set)
    """The actions and properties whose folds are not plain or cannot be compared. They are learned without folds."""
    renamed_calls: int = field(init=False, default=0)
    """The number of comparisons so far."""
    _thorough_counts: Counter[object] = field(init=False, factory=Counter)
    _samples: SampleRenamings = field(init=False)
    _relevant: RelevantRenamings = field(init=False)
    _hidden: HiddenNames = field(init=False)
    _evaluations: Counter[object] = field(init=False, factory=Counter)
    _pools: PoolUse = field(init=False)
    _cache: SharedCache = field(init=False, factory=SharedCache)
    _cached_until: int = field(init=False, default=0)
    _are_equal_in_model: bool = field(init=False)

    def __attrs_post_init__(self) -> None:
        self._are_equal_in_model = all(is_equal_in_model(self.compiled, each) for each in self.classes.of)
        self._samples = SampleRenamings(self.compiled, self.classes, self.max_renamings)
        self._relevant = RelevantRenamings(self.compiled, self.classes.of)
        self._hidden = HiddenNames(self.compiled, self._relevant)
        self._pools = PoolUse(self.compiled, self.classes)

    def completed[Known: (Evaluation, Judgement)](
        self, row: str, instance: Instance | PropertyInstance, function: object, known: Known, more: tuple[int, ...]
    ) -> Known:
        """The result of a function as trees may store it: with its extra reads, and only with plain folds."""
        if function in self.unfolded:
            known = evolve(known, folds=None)
        if more:
            known = known.also_reading(more)
            if self.compiled.observe is not None:  # the observer has not seen the extra reads
                self.compiled.observe(row, instance, known)
        return known

    # ---------------------------------------------------------------- actions
    def checked(self, evaluate: Callable[[str, Instance], Evaluation]) -> Callable[[str, Instance], Evaluation]:
        """Wrap `evaluate` so that each evaluation is checked, and includes its extra reads."""

        def evaluate_and_check(row: str, instance: Instance) -> Evaluation:
            evaluation = evaluate(row, instance)
            return self.completed(row, instance, instance.action, evaluation, self.check(row, instance, evaluation))

        return evaluate_and_check

    def check(self, row: str, instance: Instance, evaluation: Evaluation | None = None) -> tuple[int, ...]:
        """Compare an evaluation with that of the renamed instance on the renamed row.

        Returns the extra reads: the slots that are read only under renamings. The comparison holds only for rows that
        are equal in these too. Rows with equal reads give them in the same order.
        Raises SpecError if the action distinguishes declared ids, and SymmetryLost for other ids.
        """
        action = instance.action
        if action is None or not self.classes.of:
            return ()
        with self._comparing(may_cache=instance.part is None):  # the parts of an action share its number
            known = evaluation or self.compiled.evaluate(row, instance)
            self._pools.check_pools()
            self._pools.check_deadline(row, instance, known)
            if not self._is_due(action):
                return ()
            return self._check_action(row, instance, known)

    def _check_action(self, row: str, instance: Instance, known: Evaluation) -> tuple[int, ...]:
        """Compare an evaluation under some renamings, and return the extra reads."""

        def compare(renamer: Renamer, known: Evaluation) -> Comparison | None:
            return compare_action(renamer, row, instance, known)

        given = ids_in_arguments(instance, self.classes.of)
        failing, extra_reads = self._compare(Call(instance, row), given, known, compare)
        self._raise_if_failing(instance, failing)
        return extra_reads

    def _compare[Known: (Evaluation, Judgement)](
        self,
        call: Call,
        given: Sequence[ClassId],
        known: Known,
        compare: Callable[[Renamer, Known], Comparison | None],
    ) -> tuple[list[tuple[IdClass, Renamer]], tuple[int, ...]]:
        """The renamings with which a function does not commute, and its extra reads."""
        function, row = call.function, call.rows
        extra_reads: dict[int, None] = {}
        folds = () if known.folds is None or self._is_tested(function) else known.folds.each
        if folds and (function in self.unfolded or not all(is_plain(fold, row, self._relevant) for fold in folds)):
            self.unfolded.add(function)
            known, folds = evolve(known, folds=None), ()

        def passes(renamer: Renamer) -> Comparison | None:
            self.renamed_calls += 1
            return self._record(function, compare(renamer, known), extra_reads)

        failing = self._failing(function, passes, extra_reads)
        if not failing and not self._needs_no_names(call, given, known, passes, extra_reads):
            failing = self._failing_relevant(function, given, row, known, passes, extra_reads)
        if folds and not failing and function in self.unfolded:  # its folds are not plain under other names
            return self._compare(call, given, known, compare)
        return failing, tuple(extra_reads)

    def _is_tested(self, function: Function) -> bool:
        """Whether a function belongs to the Kubernetes model, whose tests run it under renamings."""
        return self.compiled.system.recomputes and is_all_built_in(function)

    def _is_due(self, function: Function) -> bool:
        """Whether to compare this evaluation of a function."""
        if self._are_equal_in_model and is_all_built_in(function):
            return False
        before = self._evaluations[function]
        self._evaluations[function] += 1
        return before % _SAMPLE_EVERY == 0 or not is_declared_to_ignore_names(function)

    def _record(self, function: Function, found: Comparison | None, extra_reads: dict[int, None]) -> Comparison | None:
        """Record the result of a comparison. A coincidence under one renaming says nothing about the others."""
        if found is not None:
            if found.coincidental and not self._is_tested(function):
                raise self._lost(function)
            extra_reads.update(() if is_declared_to_ignore_names(function) else dict.fromkeys(found.extra_reads))
            if not found.folds_alike:
                self.unfolded.add(function)
        return found

    def _raise_if_failing(self, instance: Instance, failing: Sequence[tuple[IdClass, Renamer]]) -> None:
        pooled = {each.hint for each, _ in failing if not each.declared}
        if not failing:
            return
        if not pooled:
            raise SpecError(asymmetry_message(str(instance), failing[0][1]))
        names = " and ".join(sorted(f"{name_of(hint)}s" for hint in pooled))
        why = f"{instance} treats {names} of one pool differently"
        raise SymmetryLost(frozenset(pooled), why, str(instance.action))

    def _failing(
        self,
        function: Function,
        passes: Callable[[Renamer], Comparison | None],
        extra_reads: dict[int, None],
    ) -> list[tuple[IdClass, Renamer]]:
        """The renamings that do not pass, among those that are due.

        extra_reads: grows with each call of `passes`. The reads of the thorough checks are removed again, because not
        every evaluation gets them.
        """
        failing = [one for one in self._samples.always if not passes(one)]
        if extra_reads or not self._is_tested(function):
            failing += [one for one in self._samples.remaining if not passes(one)]
        always = dict(extra_reads)
        if failing:
            alone = [(each, one) for each, one in self._samples.of_class if not passes(one)]
            return alone or [(each, failing[0]) for each in self._suspects(function)]
        alone = []
        if self._thorough_counts[function] < self.thorough:
            self._thorough_counts[function] += 1
            alone = [(each, one) for each, one in self._samples.of_class if not passes(one)]
        extra_reads.clear()
        extra_reads.update(always)
        return alone

    def _needs_no_names(
        self,
        call: Call,
        given: Sequence[ClassId],
        known: Evaluation | Judgement,
        passes: Callable[[Renamer], Comparison | None],
        extra_reads: dict[int, None],
    ) -> bool:
        """Whether a user's function reads too many ids of a cluster to try all renamings, but commutes with them."""
        function, exact = call.function, exact_and_folds(known)[0]
        if self.compiled.schema.is_own or is_all_built_in(function) or is_declared_to_ignore_names(function):
            return False
        if self._relevant.are_few(call.rows, exact, given):
            return False
        commutes = self._hidden.commutes(call, known, passes, extra_reads)
        for slot in exact:
            extra_reads.pop(slot, None)
        return commutes

    def _failing_relevant(
        self,
        function: Function,
        given: Sequence[ClassId],
        row: str,
        known: Evaluation | Judgement,
        passes: Callable[[Renamer], Comparison | None],
        extra_reads: dict[int, None],
    ) -> list[tuple[IdClass, Renamer]]:
        """Like `_failing`, for all renamings of the ids that a function inspects: it may react to one arrangement.

        Only one state of each orbit is kept, so the other arrangements are not evaluated later.
        """
        if is_declared_to_ignore_names(function):
            return []
        read = known.reads if known.folds is None else known.folds.exact

        def probe(renamer: Renamer) -> tuple[int, ...] | None:
            found = passes(renamer)
            if found is None:
                return None
            return read if found.renamed_reads is None else found.renamed_reads

        is_tested = self._is_tested(function)  # controllers inspect many pods
        outcomes = known.outcomes if isinstance(known, Evaluation) and not is_tested else ()
        writes = {write for outcome in outcomes for write in outcome.writes}
        try:
            failing = self._relevant.failing(
                row, read, probe, extra_reads, given, reads_more=not is_tested, writes=writes
            )
        except TooManyRenamingsError:
            if is_tested:
                return []  # the model's tests vouch for the symmetry
            if isinstance(function, Action):
                raise self._lost(function) from None
            failing = self._samples.always[0]
        return [] if failing is None else [(each, failing) for each in self._suspects(function)]

    def _lost(self, function: Function) -> SymmetryLost:
        """Ends the merging if the test cannot decide. That is no error even for declared ids, which may be equal."""
        hints = frozenset(each.hint for each in self._suspects(function))
        return SymmetryLost(hints, f"{function} may treat ids differently", str(function))

    def _suspects(self, function: Function) -> Sequence[IdClass]:
        """The classes to give up if it is unknown which a function tells apart. The next search tests the others.

        On a cluster, the pools stay at first: merging pods saves more than merging workers.
        """
        if self.compiled.schema.is_own or is_all_built_in(function):
            return self.classes.of
        return [each for each in self.classes.of if not (each.pooled or each.declared)] or self.classes.of

    # ---------------------------------------------------------------- properties
    def check_property(
        self, instance: PropertyInstance, row: str, after: str | None = None, step: Instance | None = None
    ) -> tuple[frozenset[Any], tuple[int, ...]]:
        """Return the id types that a property distinguishes here, and its extra reads (see `check`).

        The property must not be checked on states that were merged by these types.

        after: for a step property, the row after the step, with its serial numbers before renumbering.
        step: for a step property, the instance that took the step.
        """
        if not self.classes.of:
            return frozenset(), ()
        texts = texts_in(instance.prop.function)
        named = frozenset(each.hint for each in self.classes.of if not texts.isdisjoint(each.ids))
        if named:
            return named, ()
        with self._comparing():
            if not self._is_due(instance.prop):
                return frozenset(), ()
            known = self.compiled.judge(instance, row, after, step.info if step else None)
            call = Call(instance, row, after, step if instance.prop.wants_step else None)

            def compare(renamer: Renamer, known: Judgement) -> Comparison | None:
                return compare_property(renamer, instance, known, row, after, step)

            given = ids_in_arguments(instance, self.classes.of)
            given += ids_in_arguments(step, self.classes.of) if step and instance.prop.wants_step else ()
            failing, extra_reads = self._compare(call, given, known, compare)
        return frozenset(each.hint for each, _ in failing), extra_reads

    @contextmanager
    def _comparing(self, *, may_cache: bool = True) -> Iterator[None]:
        """Evaluations inside this context are not reported, because their rows may never occur.

        They are cached, because the renamings of different states often agree in all that a function reads.
        """
        compiled = self.compiled
        before = compiled.observe, compiled.shared_cache
        if self.renamed_calls >= self._cached_until:
            self._cached_until = self.renamed_calls + MAX_CACHED
            self._cache.results.clear()
        compiled.observe = None
        if may_cache and compiled.schema.is_own and compiled.shared_cache is None:
            compiled.shared_cache = self._cache
        try:
            yield
        finally:
            compiled.observe, compiled.shared_cache = before
