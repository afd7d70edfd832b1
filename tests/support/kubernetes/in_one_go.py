"""Compares a proof with one that has no settled rollouts, sweeps or races, and whose other rules are compared apart."""

from collections.abc import Callable, Iterable, Sequence
from functools import reduce
from operator import or_

import attrs
from attrs import frozen
from support.kubernetes.recovery import Unstopped

from clusterproof import System
from clusterproof.checker.check.obligations import Obligations
from clusterproof.checker.search.engines.termination.counterexamples import counterexample
from clusterproof.checker.search.engines.termination.engine import declarations
from clusterproof.checker.search.engines.termination.reduced_steps import DeclinedError
from clusterproof.checker.search.engines.termination.ways import single_steps
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.shared.stopping import Watchdog
from clusterproof.models.kubernetes.recovery.first_steps import first_steps
from clusterproof.runtime.compiled import Compiled
from clusterproof.termination import FirstSteps


class _Recording(Unstopped):
    """A search that keeps its rows and their successors, and repeats each way step by step."""

    def _forget(self) -> None:
        super()._forget()
        self.resting_rows, self.wrong_ways, self.following = [], 0, {}

    def _visit(self, row, key):
        following = [*super()._visit(row, key)]
        self.following[key] = row, [each.row for each in following]
        if key in self.rests:
            self.resting_rows.append(row)
        for each in following:
            self.wrong_ways += [*single_steps(self.reduced.compiled, row, [each])][-1].row != each.row
        return iter(following)


@frozen
class Comparison:
    """What the two searches have found."""

    differences: list[str]
    has_bad_end: bool = False
    saved_states: int = 0


def compared_cluster(system: System, max_states: int) -> Comparison:
    """Compare the proof for a cluster with one under the declarations that keep the states between two rests."""
    (event,) = {each.action for each in Compiled(system).instances if each.budget_slot >= 0}
    scope = system.initial_states[0].scope
    return compared(system, [*first_steps(scope, event, has_second=False, counts_pods=True)], max_states)


def compared(system: System, plain: Sequence[FirstSteps], max_states: int) -> Comparison:
    """Compare a proof with one under the plain declarations. Raises what `proof_of` raises."""
    if system.termination is None:
        raise DeclinedError("the placements of the first deployment are not all known")
    compiled = Compiled(system)
    properties = Obligations.of(compiled, None).open
    declared = declarations(compiled, properties)
    new, old = (_Recording(compiled, each, properties) for each in (declared, attrs.evolve(declared, first=plain)))
    new.run(Watchdog(Options().bounded(states=max_states), []))
    try:
        old.run(Watchdog(Options().bounded(states=max_states), []))
    except DeclinedError as declined:  # such as for an endless run, which the proof has lost
        return Comparison([str(declined)])

    def findings(search: _Recording) -> dict[str, object]:
        return {
            "rests": set(map(old.reduced.key, search.resting_rows)),
            "bad ends": set(map(search.class_of, search.bad_ends)),
            "traces": {search.class_of(each) for each in search.bad_ends if counterexample(search, each)},
            "claims": {search.class_of(each) for each in search.properties if search.has_claimed(each)},
            "ways": search.wrong_ways,
        }

    expected = findings(old)
    wrong = [name for name, found in findings(new).items() if found != expected[name]]
    wrong += [] if _have_equal_futures(new, old) else ["futures"]
    return Comparison(wrong, has_bad_end=bool(old.bad_ends), saved_states=len(old.seen) - len(new.seen))


def _have_equal_futures(new: _Recording, old: _Recording) -> bool:
    """Whether the same rests follow each state of the new search. Another placement often hides a lost one."""
    bits: dict[object, int] = {}

    def futures(successors: Callable[[str], tuple[bool, Iterable[str]]]) -> Callable[[str], int]:
        known: dict[object, int] = {}

        def of(row: str) -> int:
            if (key := old.reduced.key(row)) not in known:
                rests, rows = successors(row)
                known[key] = reduce(or_, map(of, rows), 1 << bits.setdefault(key, len(bits)) if rests else 0)
            return known[key]

        return of

    def single(row: str) -> tuple[bool, list[str]]:
        steps = old.reduced.steps(row)
        return not any(each.instance.urgent for each in steps), [each.row for each in steps]

    found = futures(lambda row: ((key := new.reduced.key(row)) in new.rests, new.following[key][1]))
    expected = futures(single)
    return all(found(row) == expected(row) for row, _ in new.following.values())
