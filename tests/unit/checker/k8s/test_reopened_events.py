"""`check --from` searches an event again if the change has left one of its entries open for a new reason."""

from types import SimpleNamespace

import attrs
import pytest

from clusterproof.checker.k8s.recovery.change import _reopened_events
from clusterproof.checker.results.account import AnsweredBy, Entry, WhyOpen

ENTRY = Entry("Deployment/web", "drain")
OPEN = ENTRY.left_open(WhyOpen.NO_OTHER_NODE, "n1")


@pytest.mark.parametrize(
    ("old", "events"),
    [
        (OPEN, set()),
        (ENTRY.left_open(WhyOpen.NOT_REPLACED, "n1"), {"drain"}),
        (ENTRY.left_open(WhyOpen.NO_OTHER_NODE, "n2"), {"drain"}),
        (attrs.evolve(ENTRY, answer=AnsweredBy.VERDICT), {"drain"}),
    ],
)
def test_only_the_same_reason_is_old(old, events):
    """An open entry is old if the earlier version had it with the same code and the same details."""
    assert _reopened_events(SimpleNamespace(account=[old]), SimpleNamespace(account=[OPEN]), set()) == events
