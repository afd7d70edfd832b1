"""The sentences in which a drill reports its results."""

from __future__ import annotations

import attrs
import pytest

from clusterproof.checker.drill.model.events import BY_NAME, EVENTS
from clusterproof.checker.drill.model.outcome import Likelihood, Outcome, ServiceResult, Stuck, permanent_outage
from clusterproof.checker.drill.model.story import Reason, Why
from clusterproof.checker.drill.report.headline import headline
from clusterproof.checker.drill.report.table import names_of, short_names, table_of

SIX_MINUTES = Outcome(seconds=360)
FOR_GOOD = permanent_outage(Reason(Why.RETURN_ANY_WORKER))
FINE = Outcome()


def told(event: str, **outcomes: Outcome) -> str:
    """Return the first sentence if an event has these effects on some Services."""
    rows = [
        ServiceResult(name=f"Service/{name}", workloads=(), pods=1, outcomes={event: each})
        for name, each in outcomes.items()
    ]
    return headline(rows, [BY_NAME[event]], short_names(row.name for row in rows))


@pytest.mark.parametrize(
    ("outcomes", "says"),
    [
        ({"web": SIX_MINUTES}, "web stops answering for 6m."),
        ({"web": SIX_MINUTES, "db": SIX_MINUTES}, "both Services can stop answering for up to 6m."),
        ({"web": SIX_MINUTES, "db": FINE}, "web can stop answering for 6m."),
        ({"web": FOR_GOOD, "db": FINE}, "web can stop answering until you bring a worker back."),
        (
            {"web": SIX_MINUTES, "db": FOR_GOOD, "queue": SIX_MINUTES},
            "each of the 3 Services can stop answering for up to 6m, and 1 of them until you bring a worker back.",
        ),
        (
            {"web": FOR_GOOD, "db": attrs.evolve(FOR_GOOD, remedy=Reason(Why.DELETE_NODE))},
            "both Services can stop answering until you act.",
        ),
    ],
)
def test_lost_worker_takes_some_services(outcomes: dict[str, Outcome], says: str) -> None:
    """The first sentence says how many Services a lost worker can stop, for how long, and what ends this."""
    assert told("worker-lost", **outcomes) == f"When a worker is lost, {says}"


def test_how_often() -> None:
    """The first sentence says in how many placements an outage occurs, if that is so for all that it counts."""
    unlucky = attrs.evolve(SIX_MINUTES, likelihood=Likelihood(7, 20))

    assert told("worker-lost", web=unlucky).startswith("When a worker is lost (in 7 of 20 placements), web stops")
    assert "placements" not in told("worker-lost", web=unlucky, db=SIX_MINUTES)


def test_upgrade_that_never_ends() -> None:
    """A drain that waits forever is reported first, even if every request is answered."""
    assert told("upgrade", web=Outcome(stuck=Stuck(Reason(Why.NO_NODE)))) == (
        "The cluster upgrade never ends; 1 Service keeps answering."
    )


def test_missing_answers_are_no_outages() -> None:
    """An event without a result counts neither as an outage nor as a proof that there is none."""
    missing = Outcome(unknown=Reason(Why.RESTLESS))

    assert told("upgrade", web=missing).startswith("No outage was found, but some answers are missing")
    assert not missing.is_outage


def test_upgrade_takes_all_services() -> None:
    """An event that affects every worker stops all Services that do not survive it."""
    assert told("upgrade", web=SIX_MINUTES, db=SIX_MINUTES).endswith("both Services stop answering for up to 6m.")


def test_the_likelier_event_comes_first() -> None:
    """If a lost zone is hardly worse than a lost worker, the more likely lost worker is reported."""
    events = {"worker-lost": SIX_MINUTES, "zone-lost": Outcome(seconds=370)}
    row = ServiceResult(name="Service/web", workloads=(), pods=1, outcomes=events)

    said = headline([row], [BY_NAME[name] for name in events], {"Service/web": "web"})

    assert said == "When a worker is lost, web stops answering for 6m."


def test_a_good_release_that_harms() -> None:
    """If every release takes a Service down for good, it is not blamed on a bad one."""
    row = ServiceResult(
        name="Service/web", workloads=(), pods=1, outcomes={"bad-release": FOR_GOOD, "rollout": FOR_GOOD}
    )
    events = [BY_NAME["bad-release"], BY_NAME["rollout"]]

    assert headline([row], events, {"Service/web": "web"}).startswith("When a rollout is restarted, web stops")


def test_workloads_do_not_answer() -> None:
    """A workload without a Service is reported as "stops running", and not as "stops answering"."""
    row = ServiceResult(name="Deployment/worker", workloads=(), pods=1, outcomes={"upgrade": SIX_MINUTES})

    assert "worker stops running for 6m" in headline([row], [BY_NAME["upgrade"]], short_names([row.name]))


@pytest.mark.parametrize(
    ("names", "shown"),
    [
        (["Service/shop/web", "Deployment/shop/queue"], ["web", "Deployment/queue"]),
        (["Service/shop/web", "Service/web"], ["shop/web", "web"]),
    ],
)
def test_shared_namespace_is_left_out(names: list[str], shown: list[str]) -> None:
    """Names are shown with their namespace only if there are several namespaces."""
    assert list(short_names(names).values()) == shown


def test_workloads_without_a_service_come_first_only_if_all_services_answer() -> None:
    """The first sentence is about a workload without a Service if that stops and every Service keeps answering."""

    def said(service: Outcome) -> str:
        outcomes = {"Service/web": service, "Deployment/worker": SIX_MINUTES}
        rows = [
            ServiceResult(name=name, workloads=(), pods=1, outcomes={"upgrade": each})
            for name, each in outcomes.items()
        ]
        return headline(rows, [BY_NAME["upgrade"]], short_names(outcomes))

    assert "Deployment/worker stops running for 6m" in said(FINE)
    assert "web stops answering for 6m" in said(SIX_MINUTES)


def test_many_events_do_not_make_the_table_too_wide() -> None:
    """The columns that do not fit get a table of their own below the others."""
    row = ServiceResult(name="Service/checkout", workloads=(), pods=2, outcomes={e.name: FOR_GOOD for e in EVENTS})

    lines = table_of([row], EVENTS, names_of([row]), None).lines

    assert max(map(len, lines)) <= 100
    assert (
        sum(line.count("STAYS DOWN") for line in lines) == len(EVENTS) - 1
    )  # a lost worker is as bad after an upgrade
