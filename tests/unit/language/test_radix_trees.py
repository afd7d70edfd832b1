"""Trees that read several slots at once know the same as trees that read one by one."""

from __future__ import annotations

from itertools import product

import pytest
from hypothesis import given
from hypothesis import strategies as st

from clusterproof.errors import ImpureError
from clusterproof.runtime import decision_trees, radix_trees

pytestmark = pytest.mark.slow

ROWS = ["".join(row) for row in product("ab", repeat=5)]
READS = st.builds(
    lambda same, rest: tuple(dict.fromkeys([*range(same), *rest])), st.integers(0, 5), st.lists(st.integers(0, 4))
)


def slot_by_slot(node, row):
    """Return the leaf of a plain decision tree."""
    while isinstance(node, tuple):
        node = node[1].get(row[node[0]])
    return node


@given(st.lists(st.tuples(READS, st.sampled_from(ROWS), st.integers(0, 2)), min_size=5))
def test_the_same_results_and_contradictions(calls):
    """After any calls, both kinds of trees have the same result for every row, and have refused the same calls."""
    plain = radix = None
    for call in calls:
        try:
            plain = decision_trees.insert(plain, *call, "f")
        except ImpureError as error:
            with pytest.raises(ImpureError, match=str(error).partition("\n")[0]):
                radix_trees.insert(radix, *call, "f")
        else:
            radix = radix_trees.insert(radix, *call, "f")

        assert [radix_trees.find(radix, row) for row in ROWS] == [slot_by_slot(plain, row) for row in ROWS]
