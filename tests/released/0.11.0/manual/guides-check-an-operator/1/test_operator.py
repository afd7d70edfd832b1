"""The check of the operator as a test."""

from scenario import system

from clusterproof.testing import check


def test_operator():
    """The operator ends in the same state, wherever it crashes."""
    check(system)
