"""Memoizes evaluations: a function is called only once for each combination of values that it reads.

An action that read the slots a, b and c in this order does the same in every row with the same values there. So the
evaluations of an instance form a decision tree over slots. Instances about the same object read similar slots and form
a group. The group caches its enabled members for each combination of values in the slots that any of them read. A test
compares the results with those of the functions themselves.
"""

from collections.abc import Callable, Collection, Iterable, Sequence
from itertools import chain
from operator import itemgetter

from attrs import Factory, field

from clusterproof.checker.results.stop_reason import calls_bound
from clusterproof.checker.search.shared.images import Images
from clusterproof.checker.search.shared.stopping import Cut
from clusterproof.claims import StepInfo
from clusterproof.data_classes import define
from clusterproof.groups import grouped
from clusterproof.runtime.branches import Branches
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluation, Judgement
from clusterproof.runtime.instances import Instance, PropertyInstance
from clusterproof.runtime.radix_trees import Tree, find, insert
from clusterproof.runtime.single_steps import evaluate_branches


@define(eq=False)
class Projection:
    """The slots that some functions have read so far. Rows that agree in these slots give equal results."""

    slots: set[int] = Factory(set)
    of: Callable[[Sequence[str]], object] = field(init=False, default=len)
    """Returns a key for the values of a row in these slots."""

    def widen(self, slots: Iterable[int]) -> bool:
        """Add slots, and return whether some are new. In that case all keys from before are invalid."""
        new = set(slots) - self.slots
        if not new:
            return False
        self.slots |= new
        self.of = itemgetter(*sorted(self.slots))
        return True


@define(eq=False)
class KnownReads:
    """Caches the slots that a function reads, for rows that agree in all slots that it has ever read."""

    look: Callable[[str], Collection[int]]
    """Runs the function on a row, and returns the slots that it read."""
    _seen: Projection = field(init=False, factory=Projection)
    _known: dict[object, Collection[int]] = field(init=False, factory=dict)

    def of(self, row: str) -> Collection[int]:
        """The slots that the function reads in a row."""
        reads = self._known.get(self._seen.of(row))
        if reads is None:
            reads = self.look(row)
            if self._seen.widen(reads):
                self._known.clear()
            self._known[self._seen.of(row)] = reads
        return reads


def read_by_any(functions: Iterable[KnownReads], row: str) -> set[int]:
    """The slots that some functions read in a row."""
    return set[int]().union(*[each.of(row) for each in functions])


@define(eq=False)
class Group:
    """The instances about one object, with a cache of the enabled ones."""

    instances: list[Instance]
    seen: Projection = Factory(Projection)
    """The slots that any of the instances has read."""
    known: dict[object, list[tuple[Instance, Evaluation]]] = Factory(dict)
    """The enabled instances for each key of `seen`."""


@define(eq=False)
class Memo:
    """A decision tree for each instance of an action and of a property."""

    compiled: Compiled
    max_calls: int | None = None
    """After this number of function calls, the next call of an action raises Cut."""
    max_runs: int | None = None
    """The same for the runs of actions, of which one call has many if it chooses."""
    calls: int = field(init=False, default=0)
    runs: int = field(init=False, default=0)
    _actions: list[Tree] = field(init=False)
    _branches: dict[tuple[int, Branches], Tree] = field(init=False, factory=dict)
    """The evaluations of only some branches of an instance."""
    groups: list[Group] = field(init=False)
    _properties: dict[tuple[PropertyInstance, object], Tree] = field(init=False, factory=dict)
    _images: Images = field(init=False)

    def __attrs_post_init__(self) -> None:
        self._images = Images(self.compiled)
        by_object = grouped((each.arguments[-1:] or each.component, each) for each in self.compiled.instances)
        self.groups = [Group(instances) for instances in by_object.values()]
        self._actions = [None] * (1 + max((i.number for i in self.compiled.instances), default=0))

    def evaluate(self, row: str, instance: Instance) -> Evaluation:
        """The slots that an instance reads in a row, and its outcomes."""
        node = find(self._actions[instance.number], row)
        if node is None:
            if self.max_calls is not None and self.calls >= self.max_calls:
                raise Cut(calls_bound(self.max_calls))
            if self.max_runs is not None and self.runs >= self.max_runs:
                raise Cut(calls_bound(self.max_runs))
            self.calls += 1
            node = self.compiled.evaluate(row, instance)
            self.runs += node.runs
            self._actions[instance.number] = insert(
                self._actions[instance.number], node.reads, row, node, str(instance)
            )
        return node  # type: ignore[no-any-return]

    def evaluate_branches(self, row: str, instance: Instance, selection: Branches) -> Evaluation:
        """An evaluation with at least the selected branches. The others do not run."""
        node: Evaluation | None = find(self._actions[instance.number], row)
        if node is None or node.is_partial:
            key = instance.number, selection
            if (node := find(self._branches.get(key), row)) is None:
                node = evaluate_branches(self.compiled, row, instance, selection)
                self._branches[key] = insert(self._branches.get(key), node.reads, row, node, str(instance))
        return node

    def take_over(self, finished: Memo) -> None:
        """Begin with the evaluations of another memo, for the instances that both have."""
        for instance in set(self.compiled.instances).intersection(finished.compiled.instances):
            self._actions[instance.number] = finished._actions[instance.number]

    def enabled(self, row: str) -> list[tuple[Instance, Evaluation]]:
        """The instances with an outcome on a row, or with an exhausted pool, in order."""
        found: list[tuple[Instance, Evaluation]] = []
        for group in self.groups:
            found += self.enabled_in(group, row)
        found.sort(key=lambda each: each[0].number)
        return found

    def enabled_in(self, group: Group, row: str) -> list[tuple[Instance, Evaluation]]:
        """The enabled instances of one group."""
        known = group.known.get(group.seen.of(row))
        return self._evaluated_in(group, row) if known is None else known

    def _evaluated_in(self, group: Group, row: str) -> list[tuple[Instance, Evaluation]]:
        evaluations = [(instance, self.evaluate(row, instance)) for instance in group.instances]
        enabled = [(i, evaluation) for i, evaluation in evaluations if evaluation.outcomes or evaluation.exhausted]
        if group.seen.widen(chain.from_iterable([evaluation.reads for _, evaluation in evaluations])):
            group.known.clear()
        group.known[group.seen.of(row)] = enabled
        return enabled

    def judge(self, instance: PropertyInstance, row: str, after: str = "", step: StepInfo | None = None) -> Judgement:
        """Evaluate a property on a row, or on the step to `after`."""
        if instance.prop.through is not None and (seen := self._images.judge(instance, row, after)) is not None:
            return seen
        key = (instance, step)
        root, both = self._properties.get(key), row + after
        node: Judgement | None = find(root, both)
        if node is None:
            self.calls += 1  # no limit: every state that was found must be checked
            node = self.compiled.judge(instance, row, after or None, step)
            self._properties[key] = insert(root, node.reads, both, node, instance.prop.name)
        return node


def remember(compiled: Compiled) -> Memo:
    """Make a compiled system memoize its actions."""
    memo = Memo(compiled)
    compiled.evaluate_with, compiled.enabled_with = memo.evaluate, memo.enabled
    return memo
