"""Comparisons see the answers of the reductions themselves."""

import pytest


@pytest.fixture(autouse=True)
def without_audit(monkeypatch: pytest.MonkeyPatch) -> None:
    """Leave proofs as they are: the audit or the kernel would correct a wrong one before a test sees it."""
    monkeypatch.setattr("clusterproof.checker.results.result.PropertyResult.needs_audit", False)
    monkeypatch.setattr("clusterproof.checker.check.complete.needs_kernel", lambda *_: False)


@pytest.fixture(autouse=True)
def _with_pure_functions(pure_functions: None) -> None:
    """The functions of all systems in this folder are pure."""


@pytest.fixture(autouse=True)
def _may_stand_still(monkeypatch: pytest.MonkeyPatch) -> None:
    """Keep the proofs of a drawn system in which no action happens, so that they are compared with the oracle, too."""
    monkeypatch.setattr("clusterproof.checker.check.empty_proofs._stands_still", lambda *_: False)
