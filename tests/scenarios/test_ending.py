"""A refuted run ends, and what a bound has cut gets neither a wrong name nor wrong advice."""

import subprocess
from pathlib import Path

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import as_text, service, workload

from clusterproof import Claims, Component, System, always, claim, require, state, weak
from clusterproof.checker.answering import check_trials
from clusterproof.checker.check import early_runs
from clusterproof.checker.check.complete import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.termination import depth_first

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

END = 40
ALL_STATES = (END + 1) ** 2


@state
class Dials:
    """Two dials that turn to their end."""

    x: int = 0
    y: int = 0


@always(name="in-range")
def stays_low(s: Dials) -> Claims:
    """The first dial hardly turns."""
    yield claim(s.x < 2, "x is low")


@always(name="in-range")
def stays_positive(s: Dials) -> Claims:
    """No dial turns back."""
    yield claim(s.x >= 0, "x is not negative")


@always
def stops_at_the_end(s: Dials) -> Claims:
    """No dial turns too far."""
    yield claim(s.y <= END, "y is not too high")


def dials(*properties):
    """Return a system with these properties."""
    hand = Component("hand", fair=weak)

    @hand.action
    def turn_x(s: Dials) -> None:
        require(s.x < END)
        s.x += 1

    @hand.action
    def turn_y(s: Dials) -> None:
        require(s.y < END)
        s.y += 1

    return System(Dials(), components=[hand], properties=properties)


@pytest.fixture
def soon_large(monkeypatch):
    """Let a search be large after 100 states."""
    monkeypatch.setattr(early_runs, "LARGE_STATES", 100)
    monkeypatch.setattr(early_runs, "LARGE_SLOW_STATES", 100)


@pytest.mark.usefixtures("soon_large")
@pytest.mark.parametrize(
    ("properties", "ends_when_refuted", "verdict", "is_complete"),
    [
        ((stays_positive, stays_low), True, Verdict.REFUTED, False),
        ((stays_positive, stays_low), False, Verdict.REFUTED, True),
        ((stays_positive, stays_low, stops_at_the_end), True, Verdict.PROVED, True),
        ((stays_positive,), True, Verdict.PROVED, True),
    ],
    ids=["refuted", "not-allowed", "another-is-open", "mended"],
)
def test_a_large_search_ends_once_all_is_refuted(properties, ends_when_refuted, verdict, is_complete):
    """One refuted part decides a property, but no other property."""
    result = check_system(dials(*properties), ends_when_refuted=ends_when_refuted)

    assert (result.properties[-1].verdict, result.states == ALL_STATES) == (verdict, is_complete)


def test_a_small_search_answers_every_part():
    """It may find further broken claims at little cost."""
    assert check_system(dials(stays_positive, stays_low), ends_when_refuted=True).states == ALL_STATES


LOCAL = service(type="NodePort", externalTrafficPolicy="Local")
"""The general engines search this Service."""
QUESTION = "--event worker-lost --property service-available --workers 2"


def states_of(ran):
    """Return the number of states of all searches."""
    return sum(each["states"] for each in ran.data["explorations"])


@pytest.mark.usefixtures("soon_large")
def test_a_refuted_run_ends_unless_findings_are_expected():
    """A baseline or an accepted finding lets the search go on, and the cell is the same."""
    objects = workload(replicas=2), LOCAL
    ended = run_on(f"prove {QUESTION}", *objects)
    Path("out.json").rename("baseline.json")
    known = run_on(f"prove {QUESTION} --baseline baseline.json", *objects)
    accepted = run_on(f"prove {QUESTION} --accept web:worker-lost", *objects)

    assert (ended.code, known.code, accepted.code) == (1, 0, 0)
    assert {each.cell()["verdict"] for each in (ended, known, accepted)} == {"REFUTED"}
    assert states_of(ended) < states_of(known) == states_of(accepted)


def test_the_fast_proof_ends_once_all_is_refuted(monkeypatch):
    """It goes on while it is small, for an accepted finding, and for a Service that is not refuted."""
    question = "check --event rollout --fault stop-control-plane=1 --property service-available --workers 2"
    flawed = workload(replicas=2, strategy={"rollingUpdate": {"maxSurge": 1, "maxUnavailable": 1}}), service()
    whole = run_on(question, *flawed)
    monkeypatch.setattr(depth_first, "LARGE_STATES", 10)

    ended, accepted = (run_on(f"{question} {more}", *flawed) for more in ("", "--accept web:rollout"))
    mended = run_on(question, workload(replicas=2), service())

    assert [each.code for each in (whole, ended, accepted, mended)] == [1, 1, 0, 0]
    assert states_of(ended) < states_of(whole) == states_of(accepted)


@pytest.mark.usefixtures("soon_large")
def test_the_check_of_a_change_goes_on():
    """With --from, the first counterexample may be an old one."""
    Path("app.yaml").write_text(as_text(workload(), LOCAL))
    for words in ("init -q", "add .", "-c user.name=a -c user.email=a@example.com commit -qm first"):
        subprocess.run(["git", *words.split()], check=True)
    objects = workload(replicas=2), LOCAL

    ended, compared = (run_on(f"check {QUESTION} {more}", *objects) for more in ("", "--from HEAD"))

    assert states_of(ended) < states_of(compared)


@pytest.mark.parametrize(("states", "label", "effect"), [(20, "trial", "not tried"), (40_000, "tried", "proved")])
def test_a_trial_that_was_cut_is_not_called_tried(states, label, effect, monkeypatch):
    """The same fix is proved if its search may end."""
    monkeypatch.setattr(check_trials, "MIN_STATES", states)

    ran = run_on(f"check {QUESTION} --try-fixes auto", workload(replicas=2), service())

    assert {each["effect"] for each in ran.data["fixes"]} == {effect}
    assert [each for each in ("trial", "tried") if ran.details(each)] == [label]
    assert ("--try-fixes on" in ran.screen) == (label == "trial")


@pytest.mark.parametrize(("options", "advises"), [("--property service-available", False), ("", True)])
def test_fewer_replicas_are_no_advice_for_a_service(options, advises):
    """One replica is rightly refuted, so the advice after a bound names replicas only for other properties."""
    question = f"check --event rollout --fault kill-process=1 --bound states=2000 -v {options}"

    ran = run_on(question, workload(replicas=3), service())

    assert (ran.code, "multiplies" in ran.screen) == (3, True)
    assert ("replica and node" in ran.screen) == advises
