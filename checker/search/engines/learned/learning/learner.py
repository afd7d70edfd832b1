"""The learner: it calls a function once for each hole in its tree, and adds the result as a path."""

import math
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from attrs import field

from clusterproof.checker.results.statistics import FunctionStatistics
from clusterproof.checker.search.engines.learned.learning import journal
from clusterproof.checker.search.engines.learned.learning.division import Division
from clusterproof.checker.search.engines.learned.learning.journal import Journal
from clusterproof.checker.search.engines.learned.orbits.classes import Classes
from clusterproof.checker.search.engines.learned.orbits.merging import equivalent_slots
from clusterproof.checker.search.engines.learned.orbits.symmetry_check import SymmetryCheck
from clusterproof.checker.search.engines.learned.trees.bundles import Bundles
from clusterproof.checker.search.engines.learned.trees.columns import Columns
from clusterproof.checker.search.engines.learned.trees.effects import Effects
from clusterproof.checker.search.engines.learned.trees.forest import MAX_CHILDREN, Forest
from clusterproof.checker.search.engines.learned.trees.judgements import Judgements
from clusterproof.checker.search.engines.learned.trees.transitions import Transition, Transitions
from clusterproof.checker.search.engines.reference.purity import functions_of
from clusterproof.checker.search.shared.answers import has_clock
from clusterproof.checker.search.shared.images import Images
from clusterproof.checker.search.shared.monitor import NO_DEADLOCK, Finding, JudgeFunction
from clusterproof.checker.search.shared.options import Options
from clusterproof.claims import Property
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Judgement
from clusterproof.runtime.instances import Instance, priority
from clusterproof.runtime.split_sets import NewMembers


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
    calls_of: Counter[object] = field(init=False, factory=Counter)
    """The same for each action and property, with any arguments."""
    roots_of: Counter[object] = field(init=False)
    """The number of instances of each action and property."""
    journal: Journal | None = field(init=False, default=None)
    """Records the calls, for checkpoints."""
    symmetry_check: SymmetryCheck | None = field(init=False, default=None)
    """Verifies that merged ids are interchangeable."""
    distinguished: dict[Property[Any], frozenset[Any]] = field(init=False, factory=dict)
    """The id types that each property distinguishes. Its results on merged states are invalid."""
    images: Images = field(init=False)
    _unfolded: set[object] = field(init=False, factory=set)
    _transitions: Transitions = field(init=False)
    _judge: JudgeFunction = field(init=False)
    _step_roots: list[tuple[Finding, Instance | None]] = field(init=False, factory=list)

    def __attrs_post_init__(self) -> None:
        compiled, self.images = self.compiled, Images(self.compiled)
        evaluate, self._judge = functions_of(self.options, compiled.evaluate, compiled.judge)
        if self.classes is not None:
            max_renamings = 6 if compiled.system.recomputes else 24  # functions of clusters are many, and slow
            self.symmetry_check = SymmetryCheck(compiled, self.classes, max_renamings, thorough=6)
            evaluate = self.symmetry_check.checked(evaluate)
        divided = Division.of(compiled, self.options)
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
        self._number_step_roots()
        properties = (finding.instance.prop for finding in (*self.state_findings, *(f for f, _ in self._step_roots)))
        self.roots_of = Counter((*(instance.action for instance in self.instances), *properties))
        self.initial_rows = compiled.initial_rows()
        equals = {} if self.classes is None else equivalent_slots(compiled, self.classes.of)
        self.columns = Columns(self.initial_rows[0], equals)
        for row in self.initial_rows[1:]:
            self.columns.fit(
                (s, c) for s, (c, first) in enumerate(zip(row, self.initial_rows[0], strict=True)) if c != first
            )
        if self.options.saves_in is None:  # a resumed search has seen other values by now
            self.columns.fit(self._known_values())
        self.effects = Effects(self.columns, divided.whole)
        self.actions = Forest(self.columns, [str(instance) for instance in self.instances])
        self.regular_bundles = Bundles(self.actions, 0, regular)
        self.last_bundles, self.no_bundles = Bundles(self.actions, regular, end), Bundles(self.actions, 0, 0)
        self.fault_bundles = Bundles(self.actions, end + (self.clock >= 0), len(self.instances))
        self.states = Forest(self.columns, [finding.instance.prop.name for finding in self.state_findings])
        names = [finding.instance.prop.name for finding, _ in self._step_roots]
        self.steps = Forest(self.columns, names, math.inf if compiled.schema.serial_slots else MAX_CHILDREN)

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
    def record(self, kind: int, root: int = -1, row: str = "", effect: int = -1) -> None:
        """Record a call in the journal, if there is one."""
        if self.journal is not None:
            self.journal.record(kind, root, row, effect)

    def evaluate_action(self, root: int, row: str) -> Transition:
        """The transition of an instance on a row, for `learn_actions`. Raises the exceptions of its function."""
        self.record(journal.ACTION, root, row)
        return self.transition(root, row)

    def transition(self, root: int, row: str) -> Transition:
        """The same, without an entry in the journal."""
        self._count(str(self.instances[root]), self.instances[root].action)
        return self._transitions.of(row, self.instances[root])

    def learn_actions(self, results: Sequence[tuple[int, str, Transition]]) -> None:
        """Add triples of root, row and transition to the trees."""
        if results:
            self.record(journal.LEARN)
        self.fit(results)
        self._forget_unfolded()
        for root, row, known in results:  # a later call of this batch may have ruled out the folds
            transition = known.unfolded() if self.instances[root].action in self._unfolded else known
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
        self.make_room(written)

    def make_room(self, values: Iterable[tuple[int, str]]) -> None:
        """Create columns with room for these pairs of slot and character."""
        if self.columns.fit(values):
            for forest in (self.actions, self.states, self.steps):
                forest.follow_columns()

    def learn_state(self, root: int, row: str) -> None:
        """Evaluate a property on a state, and add the path to its tree. Raises its exceptions."""
        self.record(journal.STATE, root, row)
        finding = self.state_findings[root]
        judgement = self.judgement(finding, row)
        self.states.add(root, row, judgement.reads, judgement.folds, self.state_judgements.leaf(finding, judgement))

    def learn_step(self, root: int, row: str, number: int) -> None:
        """Evaluate a step property on the effect with this number, and add the path. Raises its exceptions."""
        self.record(journal.STEP, root, row, number)
        step, finding = self.effects.step(self.compiled, number, row), self.finding_of_step(root)
        judgement = self.judgement(finding, row, step.raw, step.instance)
        leaf = self.step_judgements.leaf(finding, judgement)
        self.steps.add(root, row + step.raw, judgement.reads, judgement.folds, leaf)

    def judgement(self, finding: Finding, row: str, after: str | None = None, by: Instance | None = None) -> Judgement:
        """Evaluate a property on a state, or on the step of an instance. Raises its exceptions."""
        self._count(finding.instance.prop.name, finding.instance.prop)
        seen = None if self.options.calls_twice else self.images.judge(finding.instance, row, after)
        judgement = seen or self._judge(finding.instance, row, after, by.info if by and finding.wants_step else None)
        return self._check_symmetry(judgement, finding, row, after, by)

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
        return self.symmetry_check.completed(row, finding.instance, prop, judgement, extra_reads)

    @property
    def outdated(self) -> int:
        """The number of times that the test for symmetry has changed which reads it adds to a function's paths."""
        return 0 if self.symmetry_check is None else len(self.distinguished) + len(self.symmetry_check.unfolded)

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
        return [
            FunctionStatistics(name=name, calls=calls, ways_to_read=known.get(name, 0))
            for name, calls in self.calls.items()
        ]

    def _count(self, name: str, function: object) -> None:
        self.calls[name] = self.calls.get(name, 0) + 1
        self.calls_of[function] += 1
