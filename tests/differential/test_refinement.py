"""Fairness of an abstract system, compared with its definition on all infinite runs of a small system."""

import random
from collections import Counter
from functools import partial
from itertools import combinations
from typing import Any

import attrs
import pytest
from hypothesis import given
from hypothesis import strategies as st
from support.harness.cuts import cutting_early
from support.harness.effort import minimum, repeated, seeds
from support.harness.fair_runs import is_fair

from clusterproof import Component, Property, System, choose, require, state, strong, weak
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.choice import ENGINES
from clusterproof.checker.search.shared.options import Options
from clusterproof.fairness import Fairness
from clusterproof.refinement import implements
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance

KINDS = {weak: Fairness.WEAK, strong: Fairness.STRONG}


@state
class Place:
    """The position of a walker."""

    at: int = 0


def jumping(jumps: Any, promises: Any) -> System[Place]:
    """Return a system with an action for each list of jumps."""
    walkers = Component("walkers")
    for number, some in enumerate(jumps):

        def jump(s: Place, some: Any = tuple(some)) -> None:
            require(any(source == s.at for source, _ in some))
            s.at = choose([target for source, target in some if source == s.at])

        def walk(s: Place, jump: Any = jump) -> None:
            jump(s)

        body = _without_defaults(walk)
        body.__name__ = f"walk{number}"
        walkers.action(fair=promises[number])(body)
    return System(Place(), components=[walkers], name="places")


def _without_defaults(walk: Any) -> Any:
    (jump,) = walk.__defaults__

    def act(s: Place) -> None:
        jump(s)

    return act


def runs(jumps: Any) -> Any:
    """Yield the edges, states, labels and steps of every run that continues forever or stops."""
    edges = sorted({(a, label, b) for label, some in enumerate(jumps) for a, b in some if a != b})
    reached, waiting = {0}, [0]
    for place in waiting:
        new = {b for a, _, b in edges if a == place} - reached
        reached |= new
        waiting += new
    edges = [edge for edge in edges if edge[0] in reached]
    yield from ((edges, {place}, set(), set()) for place in reached)
    for size in range(2, len(edges) + 1):
        for cycle in combinations(edges, size):
            states = {a for a, _, _ in cycle}
            if states == {b for _, _, b in cycle} and all(_closed(cycle, place) == states for place in states):
                yield edges, states, {label for _, label, _ in cycle}, {(a, b) for a, _, b in cycle}


def _closed(cycle: Any, start: int) -> set[int]:
    reached = {start}
    while more := {b for a, _, b in cycle if a in reached} - reached:
        reached |= more
    return reached


jumps = st.lists(st.tuples(st.integers(0, 3), st.integers(0, 3)), min_size=1, max_size=3, unique=True)
promises = st.lists(st.sampled_from((None, weak, strong)), min_size=3, max_size=3)


@pytest.mark.parametrize("engine", ["reference", "learned"])
@repeated(80)
@given(some=st.lists(jumps, min_size=3, max_size=3), promised=promises, wanted=st.sampled_from((weak, strong)))
def test_promises_of_an_abstract_system(engine, some, promised, wanted):
    """A system implements its fair version exactly if all of its own fair runs satisfy that fairness.

    As in TLA+, every step between the same states counts, whichever action took it.
    """
    fair = {label: KINDS[promise] for label, promise in enumerate(promised) if promise is not None}
    broken = any(
        is_fair(edges, fair, states, taken)
        and not is_fair(edges, {0: KINDS[wanted]}, states, {0} if steps & set(some[0]) else set())
        for edges, states, taken, steps in runs(some)
    )
    system = implements(jumping(some, promised), jumping(some, [wanted, None, None]), lambda s: Place(at=s.at))

    with cutting_early():
        steps, promise = check_system(system, engine=engine).properties

    assert steps.verdict is Verdict.PROVED or steps.vacuous
    assert promise.verdict is (Verdict.REFUTED if broken else Verdict.PROVED)


def without_images(prop: Property[Any]) -> Property[Any]:
    """Return a property that calls the mapping each time."""
    return attrs.evolve(prop, through=None, kept_by=prop.kept_by and without_images(prop.kept_by))


@pytest.mark.slow
def test_mapping_once_changes_no_answer() -> None:
    """With mappings that join states or fail, both engines answer as if each property had mapped its states itself."""
    verdicts: Counter[object] = Counter()
    for seed in seeds(30):
        draw = random.Random(seed)
        concrete = [[(draw.randrange(6), draw.randrange(6)) for _ in range(4)] for _ in range(3)]
        seen = (0, *(draw.randrange(3) for _ in range(draw.choice([4, 5, 5]))))
        abstract = [[(seen[a % len(seen)], seen[b % len(seen)]) for a, b in some[seed % 2 :]] for some in concrete]
        fair = [draw.choices((None, weak, strong), k=3) for _ in range(2)]
        mapping = partial(lambda seen, s: Place(at=seen[s.at]), seen)
        system = implements(jumping(concrete, fair[0]), jumping(abstract, fair[1]), mapping)
        plain = attrs.evolve(system, properties=[*map(without_images, system.properties)])

        with cutting_early():
            results = [check_system(plain, engine="reference"), *(check_system(system, engine=e) for e in ENGINES)]

        expected, *others = ([one.verdict for one in result.properties] for result in results)
        assert others == [expected, expected], seed
        verdicts.update(expected)

    assert min(verdicts[each] for each in (Verdict.PROVED, Verdict.REFUTED, Verdict.ERROR)) >= minimum(3)


@pytest.mark.parametrize("engine", ENGINES)
@pytest.mark.usefixtures("with_side_effects", "called_once")
def test_a_state_is_mapped_once(engine: str) -> None:
    """The calls of the mapping do not grow with the steps or with the promises."""
    everywhere, calls = [[(a, b) for a in range(5) for b in range(5)]] * 3, list[int]()
    system = implements(*[jumping(everywhere, [weak] * 3)] * 2, lambda s: calls.append(s.at) or s)
    compiled = Compiled(system)
    calls.clear()

    with cutting_early():
        ENGINES[engine](compiled, [PropertyInstance(prop=prop) for prop in system.properties], Options())

    assert sorted(calls) == [0, 1, 2, 3, 4]
