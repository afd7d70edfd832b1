"""Searches by several threads, compared with those by one: everything they find is equal, in the same order."""

from typing import Any

import attrs
import pytest
from differential.random_searches import (
    Seen,
    compare_symmetric_systems,
    compare_worlds,
    count_kinds,
    differences,
)
from hypothesis import strategies as st
from support.harness.effort import for_drawn, minimum, only_if_full
from support.harness.threaded_searches import found, threads_for_everything
from support.strategies.table_systems import properties_of, system_of, tables
from support.systems.builtin import example

from clusterproof import Bounds, System
from clusterproof.checker.search.shared.options import Options
from clusterproof.models import mini_cluster, philosophers

THREADS = (2, 7, 16)


def compare(system: System[Any], workers: int, bits: int, seen: Seen) -> None:
    """Assert that several threads find the same as one, also when a bound stops them. Tiny systems are left out."""
    options = Options(bounds=Bounds(states=200), more_seconds=600.0, keep_rows=True, fingerprint_bits=bits)
    with threads_for_everything():
        expected = found(system, options)
        states = max(search["counts"][0] for search in expected[1:])
        if states < 10:
            return
        for most in (200, states // 2):
            bounded = attrs.evolve(options, bounds=Bounds(states=most))
            expected = expected if most == 200 else found(system, bounded)
            several = found(system, attrs.evolve(bounded, workers=workers))
            assert differences(expected, several) == set()
    seen["compared"] += 1
    count_kinds(expected[1:], seen)


def test_worlds() -> None:
    """Random systems that use the whole language are searched equally by 1, 2, 7 and 16 threads."""
    seen = compare_worlds(compare, examples=25, workers=THREADS)

    assert min(seen[what] for what in ("compared", "edges", "bound")) >= minimum(2), seen


def test_symmetric_systems() -> None:
    """Searches that merge states are done equally by 1, 2, 7 and 16 threads."""
    seen = compare_symmetric_systems(compare, examples=25, workers=THREADS)

    assert min(seen[what] for what in ("compared", "edges", "bound", "merged")) >= minimum(2), seen


@pytest.mark.parametrize(
    "system",
    [
        pytest.param(mini_cluster.system(), id="mini cluster"),
        pytest.param(philosophers.system(7), id="philosophers"),
        *only_if_full(pytest.param(example("hello-server", ["replicas-converge"]), id="hello-server")),
    ],
)
def test_models(system: System[Any]) -> None:
    """Larger models are searched equally by 1, 2 and 16 threads, which begin when a level is large enough."""
    options = Options(more_seconds=600.0)
    expected = found(system, options)
    for workers in THREADS[::2]:
        assert found(system, attrs.evolve(options, workers=workers)) == expected


def test_tables() -> None:
    """Random systems with many instances and liveness properties are searched equally by 1, 2, 7 and 16 threads."""
    seen = Seen()
    large = tables(timed=True).filter(lambda table: table.cells > 2 and len(table.rules) > 3)

    @for_drawn(20, large, st.sampled_from(THREADS), st.sampled_from([64, 96]))
    def each(table: Any, workers: int, bits: int) -> None:
        compare(system_of(table, properties_of(table)), workers, bits, seen)

    each()
    assert min(seen[what] for what in ("compared", "edges", "bound")) >= minimum(2), seen
