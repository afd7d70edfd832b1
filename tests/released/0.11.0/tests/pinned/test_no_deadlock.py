"""no-deadlock once broke like this; the test fails until it is fixed.

0. held (), reader (at first), writer (at first)
1. reader.first()
2. writer.first()

Broken: some step is possible
  reader waits at locks.py:14: require(name not in s.held)
  writer waits at locks.py:14: require(name not in s.held)
  the processes wait for each other; if a run may end like this, write System(deadlock='allowed')
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "reader.first()",
    "writer.first()",
]


def test_no_deadlock() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        target="../../programs/locks.py:system",
        beside=__file__,
    )
    assert_fixed(
        system,
        STEPS,
        property_name="no-deadlock",
        says="some step is possible",
    )
