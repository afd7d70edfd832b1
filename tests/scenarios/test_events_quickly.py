"""The one pair for events among the quick tests; `test_events.py` has the others."""

from __future__ import annotations

import pytest
from support.kubernetes.builder import as_text, budget, workload

from clusterproof.checker.cli import main


@pytest.mark.parametrize(
    ("field", "verdict", "code"), [("minAvailable", "REFUTED", 1), ("maxUnavailable", "PROVED", 0)]
)
def test_a_blocked_drain_fails_and_its_fix_passes(tmp_path, capsys, field, verdict, code):
    """A budget that keeps the only pod refutes its cell, and one that lets it go is proved."""
    file = tmp_path / "app.yaml"
    file.write_text(as_text(workload(), budget(**{field: 1})))

    assert main(["check", "-f", str(file), "--event=upgrade", "--cores=1", "--try-fixes=off"]) == code
    assert f"Deployment/web  {verdict}\n" in capsys.readouterr().out
