"""Checks that do not know every initial state prove only what further initial states cannot change."""

import json
from typing import Any

import attrs
import pytest

from clusterproof import Bounds
from clusterproof.checker.answering.resolving import resolve
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.subject import Preparation
from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.result import CheckResult, Exploration, PropertyResult
from clusterproof.checker.results.stop_reason import INTERRUPTED
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.results.withdrawn_proofs import without_proofs
from clusterproof.checker.running.one_check import check_one, with_time_left
from clusterproof.checker.search.shared.options import Options

PROVED, REFUTED, UNDETERMINED, ERROR = Verdict.PROVED, Verdict.REFUTED, Verdict.UNDETERMINED, Verdict.ERROR


@pytest.mark.parametrize(
    ("kind", "left"),
    [
        (Kind.PROOF, UNDETERMINED),
        (Kind.COUNTEREXAMPLE, REFUTED),
        (Kind.FAILURE, ERROR),
        (Kind.WITNESS, PROVED),
        (Kind.UNREACHABLE, UNDETERMINED),
        (Kind.NO_CLAIM, UNDETERMINED),
        (Kind.OUT_OF_SCOPE, None),
    ],
)
def test_only_what_was_found_counts(kind, left) -> None:
    """Without all initial states, PROVED becomes UNDETERMINED, but counterexamples and witnesses stay."""
    explored = Exploration(states=1, transitions=0, stuttering=0, depth=0, seconds=0.1)
    one = PropertyResult(name="p").with_evidence(kind, Source.SEARCH)
    whole = CheckResult(engine="reference", timing="timed", properties=(one,), explorations=(explored,))
    found = without_proofs(whole, "interrupted")

    assert found.properties[0].verdict is left
    assert (found.properties[0].reason == "interrupted") is (left is UNDETERMINED)
    assert not found.exhaustive


@pytest.mark.slow
def test_no_initial_state_is_no_empty_cluster(command: Any) -> None:
    """If a bound stops the search before the first deployed state, nothing is proved or refuted."""
    ran = command("check", "hello-server", "--fault=crash-container=1", "--bound", "states=5", "--json", "-")
    data = json.loads(ran.out)

    assert ran.code == 3
    assert {one["verdict"] for one in data["properties"]} == {"UNDETERMINED"}
    assert "the bound of 5 states, reached during the search for the initial states" in data["properties"][0]["reason"]
    assert "drain-is-not-blocked" in {one["name"] for one in data["not_checked"]}


@pytest.mark.slow
def test_a_check_that_a_refutation_ended_proposes_the_rest(command: Any) -> None:
    """If only a refutation has ended the check of a cluster, the first screen says how to get the other answers."""
    ran = command(
        "check", "hello-server", "--fault", "crash-node=1", "--stop-at-first", "--try-fixes=off", "--json=out.json"
    )

    assert "--stop-at-first" in ran.out
    assert ("error", "no-answer") not in ran.diagnostics


@pytest.mark.slow
def test_a_check_without_an_answer_proposes_a_drill(command: Any) -> None:
    """Where a complete search takes too long, the whole report names the bound and the drill."""
    ran = command(
        "check",
        "hello-server",
        "--fault=crash-container=1",
        "--workers",
        "3",
        "--slicing",
        "off",
        "--bound",
        "states=50",
        "-v",
    )

    assert (ran.code, "--bound states=" in ran.screen, "clusterproof drill" in ran.screen) == (3, True, True)


@pytest.mark.slow
def test_no_time_for_a_random_run_is_the_reason(command: Any) -> None:
    """If the time ends before the first random run, there is no answer, and the reason names the bound."""
    ran = command("explore", "hello-server", "--fault=crash-container=1", "--bound", "seconds=0.001", "--json=out.json")

    assert (ran.code, ran.data["conclusion"]) == (3, "undetermined")
    assert "0.001 seconds" in ran.screen


@pytest.mark.slow
def test_no_picture_without_an_initial_state(command: Any) -> None:
    """A state space without a known initial state is not drawn."""
    ran = command("graph", "hello-server", "--bound", "states=20")

    assert ran.code == 2
    assert "no initial state is known: the bound of 20 states" in ran.err


def test_ctrl_c_among_the_initial_states_is_no_time_limit() -> None:
    """If Ctrl-C ends the search for initial states, nothing is searched, and the report names the reason."""
    subject = attrs.evolve(resolve(Request(target="philosophers"), Preparation()), incomplete=INTERRUPTED)
    stopped = with_time_left(subject, Bounds(seconds=600), Preparation(cut=INTERRUPTED))

    result = check_one(stopped, Options(), lambda _: None)

    assert {one.reason for one in result.properties if one.verdict is UNDETERMINED} == {"interrupted"}
    assert not result.explorations
