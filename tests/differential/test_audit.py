"""The audit compared with the reference engine, on small random systems."""

import attrs
import pytest
from support.harness.effort import for_drawn
from support.strategies.table_systems import Table, properties_of, system_of, tables

from clusterproof import Bounds
from clusterproof.checker.check import check_system
from clusterproof.checker.check.audit import audited
from clusterproof.checker.results.reductions import Reduction


@pytest.fixture(autouse=True)
def without_audit() -> None:
    """Keep the audit, which the other comparisons turn off."""


@pytest.mark.slow
@pytest.mark.parametrize("timed", [False, True], ids=["untimed", "timed"])
def test_no_true_proof_is_contradicted(timed: bool) -> None:
    """What the reference engine proves, of any kind of property, survives an audit."""
    steps = []

    @for_drawn(15, tables(timed=timed))
    def compare(table: Table) -> None:
        system = attrs.evolve(system_of(table), properties=properties_of(table))
        known = check_system(system, engine="reference", bounds=Bounds(states=2_000))
        marked = tuple(attrs.evolve(one, reductions=frozenset({Reduction.SYMMETRY})) for one in known.properties)
        result = audited(attrs.evolve(known, properties=marked), system, Bounds())

        assert result.properties == known.properties
        steps.append(result.to_json()["audit"]["steps"])

    compare()
    assert any(steps)
