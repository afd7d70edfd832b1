"""Properties that consist of several functions get one verdict, and a bound keeps its name."""

import pickle

import pytest
from support.harness.evidence import giving

from clusterproof.checker.results.result import CheckResult, Exploration, PropertyResult
from clusterproof.checker.results.stop_reason import StopReason, seconds_bound
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.joined_properties import joined, with_whole_bound

PROVED, REFUTED, UNDETERMINED = Verdict.PROVED, Verdict.REFUTED, Verdict.UNDETERMINED


def result(*properties: PropertyResult, cut: str | None = None) -> CheckResult:
    """Return the result of a check."""
    explored = Exploration(states=1, transitions=0, stuttering=0, depth=0, seconds=0.1, cut=cut)
    return CheckResult(engine="reference", timing="timed", properties=properties, explorations=(explored,))


@pytest.mark.parametrize(
    ("parts", "verdict", "reason"),
    [
        ([PROVED, PROVED], PROVED, ""),
        ([PROVED, REFUTED], REFUTED, "reason 1"),
        ([UNDETERMINED, PROVED, UNDETERMINED], UNDETERMINED, "reason 0; reason 2"),
        ([None, PROVED], PROVED, ""),
        ([None, None], None, "reason 0; reason 1"),
    ],
)
def test_the_gravest_part_decides(parts: list[Verdict | None], verdict: Verdict | None, reason: str) -> None:
    """The worst verdict of the parts counts, with its reason; parts that were not checked are ignored."""
    made = [
        PropertyResult(name="p", object_name="o", evidence=giving(each, "" if each is PROVED else f"reason {number}"))
        for number, each in enumerate(parts)
    ]
    (one,) = joined(result(*made)).properties

    assert (one.verdict, one.reason) == (verdict, reason)


def test_objects_stay_apart() -> None:
    """Only parts about the same object are combined."""
    both = [PropertyResult(name="p", object_name=each, evidence=giving(PROVED)) for each in ("a", "b", "a")]

    assert [one.object_name for one in joined(result(*both)).properties] == ["a", "b"]


def test_a_bound_is_named_as_it_was_given() -> None:
    """A bound is reported with its original seconds, even if earlier phases have used some of them."""
    made = PropertyResult(name="p", evidence=giving(UNDETERMINED, seconds_bound(9.5), "7 states seen"))
    cut = pickle.loads(pickle.dumps(StopReason(f"a sample, {seconds_bound(9.5)}", quoted=seconds_bound(9.5))))
    found = with_whole_bound(result(made, cut=cut), 10.0)

    assert found.properties[0].reason == "the bound of 10 seconds; 7 states seen"
    assert found.explorations[0].cut.text == "a sample, the bound of 10 seconds"
