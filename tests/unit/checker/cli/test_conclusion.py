"""The function that decides whether a run passes."""

from typing import get_args

import pytest
from hypothesis import given
from hypothesis import strategies as st
from support.harness.evidence import giving

from clusterproof.checker.reports.conclusion.answers import Answer, State
from clusterproof.checker.reports.conclusion.deciding import Order, conclude
from clusterproof.checker.reports.conclusion.gaps import Gap
from clusterproof.checker.reports.conclusion.reason import Reason
from clusterproof.checker.reports.conclusion.verdict_answers import plain_answer
from clusterproof.checker.reports.files.junit import junit_text
from clusterproof.checker.reports.report_files import Report
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.verdict import Verdict, exit_code

ANSWERS = st.lists(st.builds(Answer, name=st.just("a"), state=st.sampled_from(get_args(State))), max_size=4)
GAPS = st.lists(st.builds(Gap, kind=st.just("left out"), text=st.just("b"), fails=st.booleans()), max_size=2)


@pytest.mark.parametrize("state", ["not checked", "warning", "question"])
def test_no_run_passes_by_default(state):
    """Without an answer that speaks for it, a run has checked nothing."""
    assert conclude([Answer(name="a", state=state)], (), Order.CHECK).reason is Reason.NOTHING_CHECKED


@pytest.mark.parametrize(
    ("reasons", "of_a_check", "of_a_drill"),
    [
        ((Reason.REFUTED, Reason.NOT_READ), 1, 2),
        ((Reason.REFUTED, Reason.ERROR), 4, 4),
        ((Reason.UNDETERMINED, Reason.NOT_READ), 2, 2),
        ((Reason.UNDETERMINED, Reason.MISTAKE), 1, 1),
        ((Reason.STRICT, Reason.NOT_WRITTEN), 3, 3),
        ((Reason.PROVED, Reason.NOT_WRITTEN), 2, 2),
    ],
)
def test_each_command_keeps_its_order(reasons, of_a_check, of_a_drill):
    """Wrong input outranks a finding only in a drill, and an unwritten file outranks only a pass."""
    assert [conclude((), (), order, reasons).exit_code for order in Order] == [of_a_check, of_a_drill]


def test_a_proof_hides_no_weaker_pass():
    """A run is PROVED only if no answer was simulated, accepted or left open."""
    for other in (Reason.NONE_FOUND, Reason.EXPECTED, Reason.EXCUSED, Reason.ALLOWED):
        assert conclude((), (), Order.CHECK, (Reason.PROVED, other)).reason is other


@given(st.lists(st.sampled_from([*Verdict, None]), max_size=4), st.sampled_from(["refuted", "undetermined"]))
def test_the_exit_code_of_a_result_agrees(verdicts, fail_on):
    """The released `CheckResult.exit_code` and the conclusion judge verdicts alike."""
    answers = [
        plain_answer(PropertyResult(name="a", evidence=giving(each)), is_allowed=fail_on == "refuted")
        for each in verdicts
    ]

    assert conclude(answers, (), Order.CHECK).exit_code == exit_code(verdicts, fail_on)


@given(ANSWERS, GAPS)
def test_junit_fails_with_the_run(answers, gaps):
    """The file has a failure or an error exactly if the run fails."""
    report = Report(command="drill", result=None, answers=answers, gaps=gaps)
    text = junit_text(report)

    assert ("<failure" in text or "<error" in text) != report.conclusion.passes
