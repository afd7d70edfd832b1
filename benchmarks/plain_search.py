"""The minimum for Python: a breadth-first search over tuples that checks the invariant and keeps no counterexamples.

Run as `plain_search.py FUNCTION NAME=NUMBER...`; prints the number of states and of generated steps.
"""

import sys
from operator import itemgetter

import tuple_systems
from tuple_systems import TupleSystem


def search(system: TupleSystem) -> tuple[int, int]:
    """Return the number of states and of steps; raise AssertionError if the invariant fails."""
    places = [system.fields.index(name) for name in system.reads]
    parts = itemgetter(*places) if len(places) > 1 else lambda state: (state[places[0]],)
    successors, holds = system.successors, system.holds
    seen, level, generated = {system.initial}, [system.initial], 0
    assert holds(*parts(system.initial))
    while level:
        following = []
        for state in level:
            found = successors(state)
            generated += len(found)
            for _, target in found:
                if target not in seen:
                    seen.add(target)
                    assert holds(*parts(target)), target
                    following.append(target)
        level = following
    return len(seen), generated


if __name__ == "__main__":
    print(*search(tuple_systems.from_words(sys.argv[1:])))
