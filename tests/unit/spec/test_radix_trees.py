"""Trees that read several slots at once know the same as a list of all calls."""

from itertools import product, zip_longest

import pytest
from hypothesis import given
from hypothesis import strategies as st

from clusterproof.errors import ImpureError
from clusterproof.runtime import radix_trees

pytestmark = pytest.mark.slow

ROWS = ["".join(row) for row in product("ab", repeat=5)]
READS = st.builds(
    lambda same, rest: tuple(dict.fromkeys([*range(same), *rest])), st.integers(0, 5), st.lists(st.integers(0, 4))
)


def contradicts(call, earlier):
    """Return whether two calls read other slots, or have other results, before they have read other values."""
    (reads, row, result), (its_reads, its_row, its_result) = call, earlier
    for slot, its_slot in zip_longest(reads, its_reads):
        if slot != its_slot or row[slot] != its_row[slot]:
            return slot != its_slot
    return result != its_result


@given(st.lists(st.tuples(READS, st.sampled_from(ROWS), st.integers(0, 2)), min_size=5))
def test_the_same_results_and_contradictions(calls):
    """After any calls, a tree has the result of every row with the values of a call, and has refused contradictions."""
    known, tree = [], None
    for call in calls:
        if any(contradicts(call, earlier) for earlier in known):
            with pytest.raises(ImpureError, match="something else in an equal state"):
                radix_trees.insert(tree, *call, "f")
        else:
            tree = radix_trees.insert(tree, *call, "f")
            known.append(call)

        for row in ROWS:
            results = (result for reads, seen, result in known if all(row[slot] == seen[slot] for slot in reads))
            assert radix_trees.find(tree, row) == next(results, None)
