"""No input that is aimed at the arguments about room gets a wrong answer."""

import pytest
from support.harness.effort import all_if_full
from support.kubernetes.aimed_dumps import AIMED_AT_DUMPS
from support.kubernetes.aimed_inputs import AIMED
from support.kubernetes.tight_clusters import limits_of

INPUTS = AIMED | AIMED_AT_DUMPS
IN_EVERY_RUN = list(INPUTS)[::3]
"""The inputs are in the order of their arguments, so this has some for each. test_room_premises.py runs others."""


@pytest.mark.parametrize("name", all_if_full(INPUTS, always=IN_EVERY_RUN))
def test_an_aimed_input_gets_no_wrong_answer(tmp_path, name):
    """What fails has no proof, what recovers is not refuted, and what had a verdict keeps it."""
    aimed = INPUTS[name]
    right = ["PROVED" if aimed.recovers else "REFUTED", *([] if aimed.needs_verdict else ["UNDETERMINED"])]

    cell = aimed.cell(tmp_path)

    assert cell["verdict"] in right or aimed.limit in limits_of(cell), aimed.reason
