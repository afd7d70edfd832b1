"""Counts that use what is known of single ids find the same as counts that call their functions for each id.

The systems are in tests/support/kubernetes/variety.py; together they use everything that the model can do.
"""

import random
from collections.abc import Callable

import pytest
from support.harness.effort import all_if_full, every_fourth, run_seed, scaled
from support.kubernetes.variety import SYSTEMS

from clusterproof.checker.search.symmetry.declared import sampled_rows
from clusterproof.models import mini_cluster
from clusterproof.runtime.compiled import Compiled

ROWS = scaled(10)


def compare(compiled: Compiled, evaluate: Callable[[], object]) -> None:
    """Evaluate with what is known so far, and then as if nothing was."""
    recorder = compiled.evaluator.recorder
    found, known = evaluate(), recorder.fold_caches
    recorder.fold_caches = {}
    assert found == evaluate()
    recorder.fold_caches = known


@pytest.mark.parametrize("name", ["mini-cluster", *all_if_full(SYSTEMS, always=every_fourth(SYSTEMS))])
def test_the_same_is_found(name: str) -> None:
    """In every state, every action reads and does the same, and every property says the same."""
    compiled = Compiled(SYSTEMS.get(name, mini_cluster.system)())
    before = ""
    for row in sampled_rows(compiled, ROWS, random.Random(run_seed())):
        for instance in compiled.instances:
            compare(compiled, lambda row=row, instance=instance: compiled.evaluate(row, instance))
        for prop in compiled.system.properties:
            rows = (before, row) if prop.kind == "step" else (row,)
            for about in compiled.property_instances(prop) if all(rows) else ():
                compare(compiled, lambda rows=rows, about=about: compiled.judge(about, *rows))
        before = row
    assert compiled.evaluator.recorder.fold_caches or name != "mini-cluster"  # some systems have nothing to count
