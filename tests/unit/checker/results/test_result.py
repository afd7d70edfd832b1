"""The result of a check, and its JSON."""

import json

import attrs
from support.harness.notices import texts
from support.systems.small import a_loss_is_noticed, crash, done_is_done, lease, nothing_is_lost, says_nothing, shop

from clusterproof import unbounded
from clusterproof.checker.check import check_system
from clusterproof.checker.results.statistics import FunctionStatistics, statistics_rows

RUN = {
    "version",
    "exit_code",
    "engine",
    "exhaustive",
    "timing",
    "states",
    "transitions",
    "stuttering",
    "depth",
    "seconds",
    "peak_mib",
    "chance_missed",
    "reductions",
    "audit",
    "assumptions",
    "explorations",
    "not_checked",
    "properties",
}


def test_the_json_of_a_run():
    """The JSON has the documented keys, and verdict words occur only as values of `verdict`."""
    result = check_system(shop(nothing_is_lost, done_is_done, attrs.evolve(says_nothing, allow_vacuous=True)))
    written = json.loads(json.dumps(result.to_json()))

    assert set(written) == {*RUN, "warnings"}
    assert written["exit_code"] == result.exit_code() == 1
    assert [set(one) for one in written["properties"]] == [
        {"name", "object", "verdict", "reason", "reductions", "trace"}
    ] * 2
    assert [(one["name"], one["verdict"]) for one in written["properties"]] == [
        ("nothing-is-lost", "REFUTED"),
        ("done-is-done", "PROVED"),
    ]
    assert written["not_checked"] == [{"name": "says-nothing", "object": "", "needs": "made no claim"}]
    assert written["explorations"] == [
        {
            "slice": "whole",
            "properties": ["nothing-is-lost", "done-is-done", "says-nothing"],
            "cut_away": [],
            "symmetry": "none",
            "states": 10,
        }
    ]
    assert written["properties"][0]["trace"]["steps"][1]["fault"] is True
    assert written["properties"][1]["trace"] is None
    assert json.dumps(written).count("REFUTED") == json.dumps(written).count("PROVED") == 1


def test_the_writer_of_traces_may_be_chosen():
    """Traces in the JSON can be written in another format."""
    result = check_system(shop(nothing_is_lost))

    assert result.to_json(trace_json=lambda trace: len(trace.steps))["properties"][0]["trace"] == 2


def test_what_a_verdict_rests_on_is_listed():
    """The assumptions contain budgets, those of the system, and with a clock those about time."""
    untimed = check_system(shop(done_is_done, crashes=unbounded, assumptions=["jobs are short"]))
    timed = check_system(lease(a_loss_is_noticed))

    assert texts(untimed.assumptions) == ("jobs are short", f"budget {crash.name}: unbounded")
    assert "every component acts as soon as it can" in texts(timed.assumptions)
    assert "budget let-go: 1" in texts(timed.assumptions)


def test_counts_and_memory():
    """The result has the duration of the check and its memory."""
    result = check_system(shop(done_is_done))

    assert (result.states, result.transitions, result.depth) == (10, 12, 4)
    assert result.seconds > 0
    assert result.peak_mib > 1


def test_statistics_count_each_call_once():
    """The row for the other functions adds up those that have no row of their own."""
    calls = {"often": 100, "seldom": 10, "once": 1}
    statistics = [FunctionStatistics(name=name, calls=n) for name, n in calls.items()]

    assert statistics_rows(statistics, 1)[-1] == "11 calls of 2 others"
