"""No test leaves a remembered failure behind."""

import pytest
from hypothesis import settings
from hypothesis.database import InMemoryExampleDatabase

from clusterproof.checker.conformance import phases


@pytest.fixture(autouse=True)
def _empty_database(monkeypatch: pytest.MonkeyPatch) -> None:
    """Give `conforms` an empty database of examples."""
    chosen = settings(database=InMemoryExampleDatabase(), derandomize=False)
    monkeypatch.setattr(phases, "settings", lambda: chosen)
