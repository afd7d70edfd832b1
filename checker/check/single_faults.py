"""Checks properties with only some of the faults of a system.

A search that is too large with all faults together may end in seconds for each fault alone.
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence

import attrs
from attrs import field

from clusterproof.checker.check.restriction import Restriction
from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.stop_reason import FIRST_REFUTATION, StoppedBy, stopped_by
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.answers import EngineAnswer, EngineRun
from clusterproof.checker.search.shared.fixed_claims import may_claim_more
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance
from clusterproof.wording import dashed

TIME_SHARE = 0.1
"""The fraction of the time limit that is reserved for these searches."""

SearchFor = Callable[[Compiled, Sequence[PropertyInstance], int], EngineRun]
"""Searches a system for some properties. The last argument is the number of searches that follow."""

Results = dict[PropertyInstance, PropertyResult]
Search = Callable[[Sequence[PropertyInstance], Sequence[str]], tuple[EngineRun, Results]]
"""Searches for some properties with some faults."""
CalmSearch = Callable[[Sequence[PropertyInstance], str], Results]
"""Searches the calm executions with one fault, and returns the properties that are proved or refuted in them."""

_MANY_STATES = 500
"""With more states without any fault, a bound may end the search for a fault."""

_ENDS_ALL = {StoppedBy.SECONDS, StoppedBy.MEMORY, StoppedBy.USER, StoppedBy.REFUTATION}
"""After these, no further search can finish. The bounds on states and depth count for each search."""


@define(eq=False)
class SingleFaults:
    """The faults of a system, and a search for each one alone.

    A search for one fault starts with the budgets of all other faults at zero.
    """

    whole: Compiled
    _slots: dict[str, int] = field(init=False)
    """The budget slot of each fault; negative for an unlimited fault."""

    def __attrs_post_init__(self) -> None:
        slots = {(each.component, dashed(each.name)): each.budget_slot for each in self.whole.instances if each.fault}
        uses = Counter(name for _, name in slots)
        self._slots = {
            name if uses[name] == 1 else f"{component}.{name}": slot for (component, name), slot in slots.items()
        }

    @property
    def are_several(self) -> bool:
        """Whether there are several faults and all have a budget. An unlimited fault cannot be turned off."""
        return len(self._slots) > 1 and self.have_budgets

    @property
    def have_budgets(self) -> bool:
        """Whether every fault can be turned off."""
        return all(slot >= 0 for slot in self._slots.values())

    @property
    def names(self) -> list[str]:
        """The names of the faults."""
        return [*self._slots]

    def budget_of(self, fault: str) -> int:
        """How often a fault may happen."""
        slot = self._slots[fault]
        return int(self.whole.schema.value_at(self.whole.initial_rows()[0], slot))

    def search(
        self, property_instances: Collection[PropertyInstance], search: SearchFor
    ) -> tuple[dict[PropertyInstance, EngineAnswer], dict[PropertyInstance, str]]:
        """Search with each fault alone.

        Returns the answers that also hold with all faults. For the other properties, it returns a sentence that names
        the faults which do not break them.
        """
        decided: dict[PropertyInstance, EngineAnswer] = {}
        harmless: dict[PropertyInstance, list[str]] = {}
        proved: set[str] = set()
        for number, fault in enumerate(self._slots, start=1):
            left = [instance for instance in property_instances if instance not in decided]
            if not left:
                break
            alone = self.only([fault])
            run = alone.undone(search(alone.system(), left, len(self._slots) - number))
            for answer in run.answers:
                prop = answer.instance.prop
                if decides(answer):
                    decided[answer.instance] = answer
                elif prop.kind != "reachable" and answer.verdict in (Verdict.PROVED, None):
                    harmless.setdefault(answer.instance, []).append(fault)  # None: there was nothing to break
                    proved |= {prop.name} if answer.verdict else set()
            if stopped_by(run.cut) is StoppedBy.USER:
                break
        notes = {
            instance: self._describe(faults) for instance, faults in harmless.items() if instance.prop.name in proved
        }
        return decided, {instance: text for instance, text in notes.items() if instance not in decided}

    def _describe(self, faults: Sequence[str]) -> str:
        if len(faults) == len(self._slots):
            return "PROVED for each fault alone"
        return f"PROVED if the only fault is {' or '.join(faults)}"

    def only(self, faults: Collection[str]) -> Restriction:
        """The restriction under which only these faults can happen."""
        return Restriction(self.whole, {slot: 0 for name, slot in self._slots.items() if name not in faults})


def decides(answer: EngineAnswer) -> bool:
    """Whether an answer for some faults also holds with all faults, because a single execution shows it.

    A `reachable` property may make more claims after several faults than after one.
    """
    prop = answer.instance.prop
    if prop.kind == "reachable":
        return answer.verdict is Verdict.PROVED and not may_claim_more(prop, len(answer.counterexamples))
    return answer.verdict is Verdict.REFUTED


# ---------------------------------------------------------------- one fault after the other
# Without faults, then with each alone, then with all, so that a bound leaves a partial answer.


def search_stepwise(
    faults: SingleFaults,
    instances: Sequence[PropertyInstance],
    search: Search,
    search_calmly: CalmSearch,
    *,
    stop_at_first: bool,
) -> tuple[Results, bool]:
    """Search for each property until it is decided, and say what holds for those that stay undecided.

    Returns the results, and whether the last search had all faults.
    """
    stages = [*dict.fromkeys([(), *((name,) for name in faults.names), tuple(faults.names)])]
    results: Results = {}
    held: dict[PropertyInstance, list[tuple[str, ...]]] = {each: [] for each in instances}
    held_calmly: dict[PropertyInstance, list[str]] = {each: [] for each in instances}
    left, stage = [*instances], stages[0]
    for stage in stages:
        run, found = search(left, stage)
        results |= found
        for answer in run.answers:
            if decides(answer) or answer.verdict is Verdict.ERROR:
                left.remove(answer.instance)
            elif answer.verdict is Verdict.PROVED:
                held[answer.instance].append(stage)
        is_large = not stage and (run.states > _MANY_STATES or stopped_by(run.cut) is StoppedBy.SECONDS)
        for fault in faults.names if is_large else ():
            calm = search_calmly(left, fault) if left else {}
            if not calm:  # the next fault would not finish either, and random runs use the time better
                break
            for instance, result in calm.items():
                if result.verdict is Verdict.PROVED:
                    held_calmly[instance].append(fault)
                else:
                    results[instance] = result
                    left.remove(instance)
        is_refuted = any(results[each].verdict is Verdict.REFUTED for each in results.keys() - left)
        if not left or stopped_by(run.cut) in _ENDS_ALL or (stop_at_first and is_refuted):
            break
    for instance in left:
        result = results[instance]
        if stage != stages[-1] and result.verdict is not Verdict.UNDETERMINED:
            result = attrs.evolve(result, traces=()).answered_instead(
                Kind.GAP, Source.SEARCH, run.cut or FIRST_REFUTATION
            )
        if result.verdict is Verdict.UNDETERMINED:
            notes = _describe(faults, held[instance], held_calmly[instance])
            result = result.explained(*result.reasons, *notes)
        results[instance] = result
    return results, stage == stages[-1]


def _describe(faults: SingleFaults, stages: Sequence[tuple[str, ...]], calm: Sequence[str]) -> Iterator[str]:
    """What holds. calm: the faults that do no harm in the calm executions."""

    def either(names: Iterable[str]) -> str:
        budgets = {name: faults.budget_of(name) for name in names}
        return " or ".join(f"one {name}" if count == 1 else f"{count} times {name}" for name, count in budgets.items())

    finished = [name for stage in stages for name in stage]
    if stages:
        yield "holds " + " and ".join(
            ["without faults"] * (() in stages) + [f"with {either(finished)}"] * bool(finished)
        )
    if (switch := faults.whole.system.calm_switch) and (others := [name for name in calm if name not in finished]):
        yield f"holds with {either(others)} if {switch[1]}"
