"""The first screen: findings first, with what to change and what to do next."""

from collections.abc import Callable
from typing import Any

import pytest
from attrs import evolve
from support.harness.evidence import giving

from clusterproof import Map, System
from clusterproof.checker.reports.conclusion.expected import ExpectedFindings
from clusterproof.checker.reports.conclusion.report_data import ReportData
from clusterproof.checker.reports.diagnostics.of_checks import check_diagnostics
from clusterproof.checker.reports.terminal.cluster_screen import cluster_screen
from clusterproof.checker.reports.terminal.first_screen import first_screen
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.reasons import in_one_text, states_seen
from clusterproof.checker.results.result import CheckResult, Exploration, PropertyResult
from clusterproof.checker.results.stop_reason import more_seconds_over, seconds_bound, states_bound
from clusterproof.checker.results.trace import Trace, TraceStep, Why, Witness
from clusterproof.checker.results.verdict import Verdict
from clusterproof.notices import Notice, Place, as_notices
from clusterproof.suggested_changes import SuggestedChange

MAX_LINES, WIDTH = 40, 100
EXPLORED = Exploration(states=9, transitions=9, stuttering=0, depth=9, seconds=1.0)


def trace(name: str, workload: str = "web", steps: int = 30, change: str = "set spec.replicas to 2") -> Trace:
    """Return a trace of many steps, whose last one breaks a property."""
    step = TraceStep(lane="controller", component="controller", action="sync", arguments=(workload,), at_seconds=0)
    fault = evolve(step, component="fault", action="crash-node", fault=True)
    why = Why(
        says=f"{name} holds",
        witnesses=tuple(Witness(text=f"{workload}-{number}", since_step=number) for number in range(steps)),
        change=(SuggestedChange(change, "spec", f"Deployment/{workload}", f"k8s/{workload}.yaml:3"),),
    )
    return Trace(property_name=name, steps=(*(step,) * 9, fault, *(step,) * (steps - 10)), why=why)


def refuted(name: str, *workloads: str) -> list[PropertyResult]:
    """Return a refuted property for each workload."""
    return [
        PropertyResult(
            name=name, object_name=f"Service/{w}", evidence=giving(Verdict.REFUTED), traces=(trace(name, w),)
        )
        for w in workloads
    ]


def report(
    *properties: PropertyResult,
    cut: str | None = None,
    incomplete: str = "",
    first_look: bool = False,
    is_cluster: bool = False,
    **more: Any,
) -> ReportData:
    """Return what a report says for these verdicts."""
    result = CheckResult(
        engine="reference",
        timing="timed",
        properties=properties,
        explorations=(evolve(EXPLORED, cut=cut, first_look=first_look),),
        **more,
    )
    subject = Subject(
        title="",
        request=Request(bounds={"states": 50} if incomplete else {}),
        system=System(Map({})),
        scope="2 workers",
        is_cluster=is_cluster,
        incomplete=incomplete,
    )
    judgement = ExpectedFindings(earlier={}).judge(result, subject)
    return ReportData(subject=subject, judgement=judgement, terminal=Terminal(WIDTH, coloured=False))


def screen(*properties: PropertyResult, **more: Any) -> list[str]:
    """Return the lines of the first screen, by default that of a specification."""
    outcome = report(*properties, **more)
    if outcome.subject.is_cluster:
        return cluster_screen(outcome, check_diagnostics(outcome), "").splitlines()
    return first_screen(outcome).splitlines()


def test_nothing_checked_says_why() -> None:
    """The reason is a text, and not the records of which it consists."""
    silent = PropertyResult(name="calm").with_evidence(Kind.NO_CLAIM, Source.SEARCH, "made no claim")

    assert screen(silent)[0] == "not checked   calm: made no claim"


def test_findings_come_first() -> None:
    """The report begins with what is refuted, expected, happened and to be changed, and ends with the exit code."""
    lines = screen(PropertyResult(name="calm", evidence=giving(Verdict.PROVED)), *refuted("answers", "web"))

    assert lines[:3] == [
        "REFUTED     answers   Service/web",
        "  expected  answers holds",
        "  happened  this is false after step 30",
    ]
    assert "  fix       k8s/web.yaml:3: Deployment/web: set spec.replicas to 2" in lines
    assert "1 other property holds." in lines
    assert lines[-1] == "exit code 1: something is REFUTED"


@pytest.mark.parametrize(
    ("incomplete", "advised"),
    [("the cluster never stops changing", False), (states_bound(50), True)],
    ids=["no bound", "a bound"],
)
def test_a_bound_is_blamed_only_if_there_was_one(incomplete: str, advised: bool) -> None:
    """A search without the bound is proposed only if a bound kept the initial states unknown."""
    lines = screen(
        PropertyResult(name="calm", evidence=giving(Verdict.UNDETERMINED, incomplete)), incomplete=incomplete
    )

    assert any("search without this bound" in line for line in lines) is advised


def test_a_first_look_is_not_all() -> None:
    """If the time was over after the first look at the whole system, the report does not say that all was searched."""
    reason = "the bound of 20 seconds"
    opened = PropertyResult(name="calm", evidence=giving(Verdict.UNDETERMINED, reason))
    lines = screen(opened, cut=states_bound(9), first_look=True)

    assert f"  searched  9 states in 0.0 s (incomplete: {reason})" in lines


def test_one_cause_is_told_once() -> None:
    """Objects that violate the same claim are listed together, and so are equal changes."""
    lines = screen(*refuted("answers", "web", "cart"))
    text = " ".join(" ".join(lines).split())

    assert lines[0] == "REFUTED     answers   Service/web, Service/cart"
    assert sum(line.startswith("REFUTED") for line in lines) == 1
    assert "set spec.replicas to 2: Deployment/web (k8s/web.yaml:3), Deployment/cart (k8s/cart.yaml:3)" in text


def test_changes_that_differ_by_labels_are_told_once() -> None:
    """A fix for one field of several objects is told once, even if each selects its pods by its own labels."""
    traces = [trace("answers", name, change=f"add {{app: {name}}}") for name in ("web", "cart")]
    lines = screen(PropertyResult(name="answers", evidence=giving(Verdict.REFUTED), traces=tuple(traces)))

    said = " ".join(" ".join(lines).split())
    assert "Deployment/web: add {app: web} Also change spec of Deployment/cart (k8s/cart.yaml:3)" in said


def test_the_simplest_counterexample_comes_first() -> None:
    """A counterexample without a fault is told before one that needs a fault."""
    calm = evolve(trace("calm"), steps=trace("calm").steps[:3])
    simple = PropertyResult(name="calm", object_name="Service/web", evidence=giving(Verdict.REFUTED), traces=(calm,))

    assert screen(*refuted("answers", "web"), simple)[0] == "REFUTED     calm   Service/web"


def test_a_property_has_one_verdict() -> None:
    """A property that is REFUTED for one object is not UNDETERMINED, too, and no property is UNDETERMINED twice."""
    open_ones = [
        PropertyResult(name=name, evidence=giving(Verdict.UNDETERMINED, reason))
        for name in ("answers", "calm")
        for reason in ("no time", "no memory")
    ]
    lines = screen(*refuted("answers", "web"), *open_ones)

    assert [line for line in lines if line.startswith("UNDETERMINED")] == ["UNDETERMINED  calm"]


@pytest.mark.parametrize("count", [1, 3, 40])
@pytest.mark.parametrize("is_cluster", [False, True])
def test_an_answer_fits_one_screen(count: int, is_cluster: bool) -> None:
    """The report has at most 40 lines, and only commands are wider than the terminal."""
    workloads = [f"workload-{number}" for number in range(count)]
    found = [each for number in range(count) for each in refuted(f"property-{number}", *workloads)]
    lines = screen(*found, is_cluster=is_cluster)

    assert len(lines) <= MAX_LINES
    assert [line for line in lines if len(line) > WIDTH and "clusterproof " not in line] == []


def test_what_has_no_answer_says_what_to_do() -> None:
    """An UNDETERMINED property is shown with its reason and a command that continues."""
    reasons = [(seconds_bound(5), states_seen(count)) for count in (10, 99)]
    open_ones = [PropertyResult(name="calm", evidence=giving(Verdict.UNDETERMINED, *each)) for each in reasons]
    lines = screen(*open_ones, cut=seconds_bound(5))

    assert lines[:2] == ["UNDETERMINED  calm", "  reason    the search stopped at the bound of 5 seconds"]
    assert any(line.endswith("clusterproof check --bound seconds=3600") for line in lines)


def test_assumptions_are_chosen_by_their_kind() -> None:
    """The first screen shows specific assumptions and counts the general ones, whatever words they begin with."""
    assumptions = ("budget cuts are rare", Notice("budget crash: 1", place=Place.SCOPE), Notice("disks are local"))
    lines = screen(PropertyResult(name="calm", evidence=giving(Verdict.PROVED)), notices=as_notices(assumptions))

    assert "  assumed   disks are local" in lines
    assert "  details   Add -v to see every verdict and 1 assumption." in lines


def test_every_undetermined_property_is_counted() -> None:
    """Properties whose reasons do not fit on the first screen are still named."""
    lines = screen(
        *(PropertyResult(name=name, evidence=giving(Verdict.UNDETERMINED, f"no {name}")) for name in "abcde")
    )

    assert "UNDETERMINED  2 more, shown with -v: d, e" in lines


def test_an_error_keeps_its_reason() -> None:
    """Only the number of states is removed from a reason, and not a message that ends with the same word."""
    lines = screen(PropertyResult(name="calm", evidence=giving(Verdict.ERROR, "ValueError: never seen")))

    assert "  reason    ValueError: never seen" in lines


def test_what_a_refutation_left_open_says_what_to_do() -> None:
    """A check that ended a while after its first refutation can be repeated with more time for the rest."""
    reason = more_seconds_over(60)
    open_one = PropertyResult(name="calm", evidence=giving(Verdict.UNDETERMINED, reason))
    lines = screen(*refuted("answers", "web"), open_one, cut=reason)

    assert "  reason    stopped 60 seconds after the first refutation" in lines
    assert "search for the other answers for ten minutes: clusterproof check --bound seconds=600" in "\n".join(lines)


GROWTH = Notice("n grows", place=Place.GROWTH)


def test_more_time_is_no_advice_where_a_field_grows() -> None:
    """A search that a counter keeps from ending is not to be repeated with more time."""
    evidence = giving(Verdict.UNDETERMINED, seconds_bound(5), GROWTH)
    lines = screen(PropertyResult(name="calm", evidence=evidence), cut=seconds_bound(5))

    assert any("n grows" in line for line in lines)
    assert not any("search for up to an hour" in line for line in lines)


@pytest.mark.parametrize(
    ("reasons", "is_advised"),
    [
        ([states_bound(50)], True),
        ([seconds_bound(5)], True),
        ([more_seconds_over(60)], True),
        ([Notice("the cluster never stops changing")], False),
        ([seconds_bound(5), GROWTH], False),
    ],
)
def test_a_cluster_gets_a_higher_bound_only_if_that_helps(reasons, is_advised: bool) -> None:
    """A missing verdict has its reason, and names --bound if a longer search can give the answer."""
    open_one = PropertyResult(name="calm", evidence=giving(Verdict.UNDETERMINED, *reasons))

    (found,) = check_diagnostics(report(open_one, cut=reasons[0], is_cluster=True))

    details = dict(found.details)
    assert (found.code, in_one_text(reasons) in details["because"]) == ("no-answer", True)
    assert ("--bound" in details.get("fix", "")) == is_advised


def test_one_cause_in_a_cluster_is_one_error() -> None:
    """Objects that violate the same claim share an error with both places, and the property has no second verdict."""
    open_one = PropertyResult(name="answers", evidence=giving(Verdict.UNDETERMINED, "no time"))

    (found,) = check_diagnostics(report(*refuted("answers", "web", "cart"), open_one, is_cluster=True))

    assert found.code == "answers"
    assert all(f"k8s/{name}.yaml:3" in dict(found.details)["fix"] for name in ("web", "cart"))


@pytest.mark.slow
@pytest.mark.usefixtures("bridge")
def test_the_rest_needs_verbose(command: Callable[..., Any]) -> None:
    """Counts, fired actions and details of the scope are shown only with -v."""
    brief, whole = command("check", "bridge.py:system"), command("check", "bridge.py:system", "-v")

    assert "transitions" not in brief.out
    assert "transitions" in whole.out
    assert brief.code == whole.code == 1


@pytest.mark.slow
def test_a_named_example_needs_no_such_lines(command: Callable[..., Any]) -> None:
    """The user has asked for it."""
    assert "built-in example" not in command("check", "hello-server", "--cores", "1").out
