"""No input that is aimed at the arguments about room gets a wrong answer."""

from __future__ import annotations

import pytest
from support.kubernetes.aimed_inputs import AIMED


@pytest.mark.parametrize("name", AIMED)
def test_an_aimed_input_gets_no_wrong_answer(tmp_path, name):
    """What fails has no proof even with a limit, what recovers is not refuted, and what had a verdict keeps it."""
    aimed = AIMED[name]
    right = "PROVED" if aimed.recovers else "REFUTED"

    assert aimed.verdict(tmp_path) in ([right] if aimed.needs_verdict else [right, "UNDETERMINED"]), aimed.reason
