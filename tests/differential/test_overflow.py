"""Searches without enough memory, compared with others: everything they find is equal, in the same order."""

from typing import Any

import pytest
from differential.random_searches import Seen, compare_symmetric_systems, compare_worlds, count_kinds, differences
from support.harness.little_memory import BOUND, little_memory
from support.harness.threaded_searches import found, threads_for_everything

from clusterproof import Bounds, System
from clusterproof.checker.search.shared.options import Options
from clusterproof.models import mini_cluster, philosophers


def compare(system: System[Any], workers: int, bits: int, seen: Seen) -> None:
    """Assert that a search finds the same when everything goes to files. Tiny systems are left out."""
    bounds = Bounds(states=100, memory_bytes=BOUND)
    options = Options(bounds=bounds, more_seconds=600.0, keep_rows=True, fingerprint_bits=bits, workers=workers)
    with threads_for_everything():
        expected = found(system, options)
        if max(search["counts"][0] for search in expected[1:]) < 10:
            return
        with little_memory() as moved:
            in_files = found(system, options)
    assert differences(expected, in_files) == set()
    seen["moved"] += len(moved) > 1
    count_kinds(expected[1:], seen)


def test_worlds() -> None:
    """Random systems that use the whole language are searched equally with their states in files."""
    seen = compare_worlds(compare, examples=15, workers=(1, 3))

    assert min(seen[what] for what in ("moved", "edges", "bound")) >= 1, seen


def test_symmetric_systems() -> None:
    """Searches that merge states find the same with these states in files."""
    seen = compare_symmetric_systems(compare, examples=15, workers=(1, 3))

    assert min(seen[what] for what in ("moved", "edges", "bound", "merged")) >= 1, seen


@pytest.mark.parametrize(
    "system",
    [mini_cluster.system(p=2), philosophers.system(5)],
    ids=["mini cluster", "philosophers"],
)
def test_models(system: System[Any]) -> None:
    """Larger models are searched equally with their states in files."""
    options = Options(more_seconds=600.0, bounds=Bounds(memory_bytes=BOUND))
    expected = found(system, options)
    with little_memory() as moved:
        assert found(system, options) == expected
    assert len(moved) > 10
