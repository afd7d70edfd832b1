"""The protocol is right, and it needs the order of its locks."""

import pytest
from bank import system

from clusterproof.testing import PropertyFailed, check, explore


def test_transfers() -> None:
    """In every order of steps, no money is lost and both tellers finish."""
    check(system())


def test_the_order_of_locks_matters() -> None:
    """Random runs find the deadlock if each teller locks its own account first."""
    with pytest.raises(PropertyFailed, match="no-deadlock"):
        explore(system(ordered=False), seed=1, properties=["no-deadlock"])
