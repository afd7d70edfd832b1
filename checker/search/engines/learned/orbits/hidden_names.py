"""Shows that a user's function on a cluster commutes with all renamings of pods, without trying them.

Three pods in a pool of ten names have 720 renamings, but only six orders. A function that runs with `masks` can notice
a renaming only by the order in which ids are listed, so it is enough that every order gives the same result.
"""

from collections.abc import Callable, Collection, Iterator, Sequence
from functools import cache, cached_property
from itertools import chain, islice, pairwise, product
from math import factorial, prod
from typing import Any

from attrs import evolve

from clusterproof.checker.search.engines.learned.orbits.classes import IdClass, runs_in
from clusterproof.checker.search.engines.learned.orbits.commuting import comparable
from clusterproof.checker.search.engines.learned.orbits.masks import MaskedEvaluator, Masks, NameNeeded
from clusterproof.checker.search.engines.learned.orbits.merging import all_renamings
from clusterproof.checker.search.engines.learned.orbits.relevant_renamings import RelevantRenamings
from clusterproof.checker.search.symmetry.id_types import id_types_in
from clusterproof.checker.search.symmetry.renaming import Renamer, hints_of, id_types_of_values
from clusterproof.data_classes import define, frozen
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.groups import grouped
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluation, Evaluator, Judgement
from clusterproof.runtime.instances import Instance, PropertyInstance
from clusterproof.runtime.purity_check import PurityCheck
from clusterproof.runtime.records import everything_in
from clusterproof.runtime.rewriting import instructions_in
from clusterproof.runtime.shapes import Shape
from clusterproof.runtime.user_code import user_functions

MAX_ORDERS = 720
"""The limit on orders for one evaluation. Three replicas and their successors have at most this many."""

MAX_VISIBLE = 24
"""The limit on renamings of the ids that are not hidden. Four equal workers have this many."""

Order = tuple[str, ...]


@frozen(eq=False)
class Call:
    """An action or a property with all that it is evaluated on."""

    instance: Instance | PropertyInstance
    row: str
    after: str | None = None
    step: Instance | None = None
    """The instance that took the step, if the property asks for it."""

    @property
    def function(self) -> Any:
        """The action or the property."""
        return self.instance.action if isinstance(self.instance, Instance) else self.instance.prop

    @property
    def code(self) -> list[Callable[..., Any]]:
        """The Python functions that get the state."""
        runs_when = self.function.component.runs_when if isinstance(self.instance, Instance) else None
        return [*filter(None, (self.function.function, runs_when))]

    @property
    def rows(self) -> str:
        """The row, or both rows of a step side by side."""
        return self.row + (self.after or "")

    def renamed(self, renamer: Renamer) -> Call:
        """The same call under other names."""
        own = self.instance
        instance = renamer.instance(own) if isinstance(own, Instance) else renamer.property_instance(own)
        after, step = self.after and renamer.row(self.after), self.step and renamer.instance(self.step)
        return Call(instance, renamer.row(self.row), after, step)

    def run(self, evaluator: Evaluator) -> Evaluation | Judgement:
        """Call the function."""
        own = self.instance
        if isinstance(own, Instance):
            return evaluator.run_action(self.function, own.arguments, self.row, str(own), own.budget_slot)
        return evaluator.judge(own.prop, own.arguments, self.row, self.after, self.step.info if self.step else None)


@define(eq=False, slots=False)
class HiddenNames:
    """Tests functions while the names of the largest pool, and of all pools of its type, are hidden."""

    compiled: Compiled
    renamings: RelevantRenamings

    def commutes(
        self, call: Call, known: Evaluation | Judgement, passes: Callable[[Renamer], object], reads: dict[int, None]
    ) -> bool:
        """Whether a call commutes with every renaming. False means that this test cannot tell.

        passes: compares the call with that under one renaming. It gets all those of the ids that are not hidden.
        reads: receives the slots on which the answer depends, in the order in which they decide it.
        """
        if not self._visible or not self._can_hide_arguments(call) or any(map(_may_notice_tokens, call.code)):
            return False
        width = len(call.row)
        for renamer in self._visible:
            is_identity = renamer is self._visible[0]
            if not (is_identity or passes(renamer)):
                return False
            renamed, there = call.renamed(renamer), dict[int, None]()
            expected = known if is_identity else renamed.run(self.compiled.evaluator)
            is_same = self._ignores_order(renamed, expected, there)
            reads.update({slot - slot % width + renamer.back[slot % width]: None for slot in there})
            if not is_same:
                return False
        return True

    def _can_hide_arguments(self, call: Call) -> bool:
        """Whether hidden ids reach the function only as plain arguments of their type."""
        own = call.instance
        typed = zip(own.arguments, hints_of(call.function), strict=True)
        others = (
            *(each for each, hint in typed if hint is not self._hint),
            *(call.step.arguments if call.step else ()),
        )
        is_whole = not isinstance(own, Instance) or own.part is None
        return is_whole and not any(isinstance(each, str) and each in self._class_of for each in everything_in(others))

    def _ignores_order(self, call: Call, known: Evaluation | Judgement, reads: dict[int, None]) -> bool:
        """Whether the masked function has the known result in every order. Each order may list and read more."""
        expected, listed, tried = comparable(known), set[str](), set[Order]()
        orders: list[Order] = [()]
        while orders:
            tried.update(orders)
            if not all(self._result(call, order, listed, reads) == expected for order in orders):
                return False
            needed = _orders(self._kinds(call, listed, reads))
            if needed is None:
                return False
            orders = [order for order in needed if order not in tried]
        return True

    def _result(self, call: Call, order: Order, listed: set[str], reads: dict[int, None]) -> object:
        """The result of a masked run; None if the function needs a name."""
        masks = self._evaluator.masks = Masks(self._hint, self._class_of, self._places, order, listed)
        try:
            found = call.run(self._evaluator)
            if isinstance(found, Judgement):
                claims = tuple((evolve(made, about=masks.reveal(made.about)), slots) for made, slots in found.claims)
                found = evolve(found, claims=claims)
            return None if masks.is_refused else comparable(found)
        except NameNeeded, SpecError, UserCodeError:
            return None
        finally:
            reads.update(dict.fromkeys(self._evaluator.recorder.all_reads()))

    def _kinds(self, call: Call, listed: Collection[str], reads: dict[int, None]) -> list[list[list[str]]]:
        """For each class, its listed ids in groups that are equal in all that was read. This reads more slots."""
        ids = [(number, each) for each, number in self._class_of.items() if each in listed]
        free = [named for named in ids if named[1] not in call.instance.arguments]
        exchanges = [self.renamings.exchange(one, other) for one, other in pairwise(free) if one[0] == other[0]]
        slots, width = [*reads], len(call.row)
        for slot in slots:  # grows during the loop
            for moved in (slot - slot % width + exchange.moved[slot % width] for exchange in exchanges):
                if moved not in reads:
                    reads[moved] = None
                    slots.append(moved)
        first_of = {named: named for named in ids}
        for index, named in enumerate(free):
            firsts = (one for one in free[:index] if first_of[one] == one and one[0] == named[0])
            equal = (one for one in firsts if self.renamings.are_equal(call.rows, slots, one, named))
            first_of[named] = next(equal, named)
        kinds = grouped((first, each) for (_, each), first in first_of.items())
        return [*grouped((number, kind) for (number, _), kind in kinds.items()).values()]

    @cached_property
    def _hint(self) -> Any:
        return max(self.renamings.classes, key=lambda each: (each.pooled, len(each.ids))).hint

    def _is_hidden(self, each: IdClass) -> bool:
        """Helpers treat only the ids of one pool alike. Only neighbours keep their order relative to all other ids."""
        if each.hint is not self._hint or not each.pooled:
            return False
        return len(set(runs_in(self.compiled.schema.universes[each.hint], each.ids).values())) == 1

    @cached_property
    def _class_of(self) -> dict[str, int]:
        classes = enumerate(self.renamings.classes)
        return {identity: number for number, each in classes if self._is_hidden(each) for identity in each.ids}

    @cached_property
    def _visible(self) -> list[Renamer]:
        """All renamings of the other ids, the identity first; none if they are too many, or if nothing is hidden."""
        others = [each for each in self.renamings.classes if not self._is_hidden(each)]
        if not self._class_of or prod(factorial(len(each.ids)) for each in others) > MAX_VISIBLE:
            return []
        return [Renamer(self.compiled, each) for each in all_renamings(others)]

    @cached_property
    def _places(self) -> dict[Shape, Any]:
        schema, places = self.compiled.schema, dict[Shape, Any]()
        for shape in reversed([*schema.root.walk()]):
            if shape.kind == "scalar" and self._hint in id_types_of_values(self.compiled, shape.slot):
                places[shape] = schema.slots[shape.slot].hint
            elif self._hint in id_types_in(shape.key_type) or any(each in places for each in shape.children.values()):
                places[shape] = None
        return places

    @cached_property
    def _evaluator(self) -> MaskedEvaluator:
        own = self.compiled.evaluator
        return MaskedEvaluator(own.schema, timed=own.timed, purity=PurityCheck(is_needed=False))


@cache
def _may_notice_tokens(function: Callable[..., Any]) -> bool:
    """Whether the user's code has `try`, `with` or `type`, by which it may take another path for a token.

    Compiled code such as `join` raises TypeError without asking the token, so the masks cannot tell that it was caught.
    """
    return any(
        each.opname == "PUSH_EXC_INFO" or (each.opname, each.argval) == ("LOAD_GLOBAL", "type")
        for own in user_functions([function])
        for each in instructions_in(own.__code__)
    )


def _orders(classes: Sequence[Sequence[Sequence[str]]]) -> list[Order] | None:
    """The orders to try, for the kinds of ids in each class; None if they are too many.

    Exchanging two ids of one kind only exchanges them in the result. If that changes nothing in one order, and all
    arrangements of the kinds have the same result, then so have all orders.
    """
    of_classes = [[*islice(_interleavings(kinds), MAX_ORDERS + 1)] for kinds in classes]
    if prod(map(len, of_classes)) > MAX_ORDERS:
        return None
    orders = [tuple(chain(*parts)) for parts in product(*of_classes)]
    exchanges = [{one: other, other: one} for kind in chain(*classes) for one, other in pairwise(kind)]
    return orders + [tuple(to.get(each, each) for each in orders[0]) for to in exchanges]


def _interleavings(kinds: Sequence[Sequence[str]]) -> Iterator[Order]:
    """The orders that keep the order within each kind.

    >>> ["".join(order) for order in _interleavings(["ab", "c"])]
    ['abc', 'acb', 'cab']
    """
    if not any(kinds):
        yield ()
    for index, kind in enumerate(kinds):
        if kind:
            for rest in _interleavings([*kinds[:index], kind[1:], *kinds[index + 1 :]]):
                yield kind[0], *rest
