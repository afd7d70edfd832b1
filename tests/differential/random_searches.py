"""Random systems for comparing searches that must find the same, and what was among them."""

from collections import Counter
from collections.abc import Callable, Sequence
from typing import Any

from hypothesis import Phase
from hypothesis import strategies as st
from support.harness.effort import for_drawn
from support.strategies.hotel_properties import FAIR_TO_IDS
from support.strategies.symmetric_systems import recipes, symmetric_system
from support.strategies.world_properties import PROPERTIES
from support.strategies.worlds import system_of, worlds

from clusterproof import System

Seen = Counter[str]
"""How many searches had edges, a bound, merged states, and so on."""

Compare = Callable[[System[Any], int, int, Seen], None]
"""Compares searches of a system by this number of threads, with fingerprints of this size."""


def compare_worlds(compare: Compare, examples: int, workers: Sequence[int]) -> Seen:
    """Compare searches of random systems that use the whole language."""
    seen = Seen()

    @for_drawn(
        examples,
        worlds(PROPERTIES),
        st.sampled_from(workers),
        st.sampled_from([64, 96]),
        fixed_seed=1,
        phases=[Phase.generate],
    )
    def each(plan: Any, workers: int, bits: int) -> None:
        compare(system_of(plan), workers, bits, seen)

    each()
    return seen


def compare_symmetric_systems(compare: Compare, examples: int, workers: Sequence[int]) -> Seen:
    """Compare searches that merge states."""
    seen = Seen()
    some_properties = st.lists(st.sampled_from(FAIR_TO_IDS), min_size=3, max_size=5, unique=True)

    @for_drawn(
        examples,
        recipes(fair=True, counting=True),
        some_properties,
        st.sampled_from(workers),
        st.sampled_from([64, 96]),
        phases=[Phase.generate],
    )
    def each(recipe: Any, properties: Any, workers: int, bits: int) -> None:
        compare(symmetric_system(recipe, *properties, declared=True), workers, bits, seen)

    each()
    return seen


def differences(searches: Sequence[dict[str, Any]], others: Sequence[dict[str, Any]]) -> set[str]:
    """Return in what searches differ from others."""
    assert len(searches) == len(others)
    pairs = zip(searches, others, strict=True)
    return {name for search, other in pairs for name, what in search.items() if what != other[name]}


def count_kinds(searches: Sequence[dict[str, Any]], seen: Seen) -> None:
    """Count which kinds of searches were compared."""
    for search in searches:
        seen["edges"] += bool(search["edges"])
        seen["bound"] += search["end"][0] is not None
        seen["merged"] += search["counts"][3] > search["counts"][0]
