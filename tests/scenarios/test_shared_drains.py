"""A pod that can return only to its drained worker needs the drain of all other workloads to end."""

from pathlib import Path
from unittest import mock

import pytest
from support.harness.commands import Ran
from support.harness.effort import all_if_full
from support.kubernetes.builder import (
    Object,
    apart,
    app,
    as_text,
    autoscaler,
    budget,
    claim,
    default_class,
    init,
    mounts,
    requests,
    workload,
)
from support.kubernetes.full_nodes import asking, cell_of, checked, nodes

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.recovery.room import drains
from clusterproof.checker.k8s.recovery.searches import event_search, large_searches

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

BLOCKING = [workload("api"), budget("api", minAvailable=1)]
MENDED = [workload("api"), budget("api")]
POOLS = [*nodes(1, "a"), *nodes(1, "b")]
PINNED = asking("web", "100m", pool="a")
WAITS_FOR_DB = init("until nc -z db 80; do sleep 1; done")
PINNED_DB = app("db", pod={"nodeSelector": {"pool": "a"}})
LIMITED, PLAIN = ("PROVED, but", ["drain-of-others"]), ("PROVED", [])

TIED = {
    "a selector": [PINNED],
    "an anti-affinity": [workload("web", replicas=2, pod=apart())],
    "an anti-affinity under load": [workload("web", requests(cpu="100m"), pod=apart()), autoscaler(1, 2)],
    "a local volume": [
        workload("web", pod=mounts("data")),
        claim("data", accessModes=["ReadWriteOnce"]),
        default_class("rancher.io/local-path"),
    ],
    "a pinned server": [workload("web", pod=WAITS_FOR_DB), PINNED_DB],
}


def upgraded(objects: list[Object], *words: str, workers: list[Object] = POOLS) -> Ran:
    """Check the drain of some workers."""
    return checked(objects, workers, "--event=upgrade", *words)


@pytest.mark.parametrize("reason", all_if_full(TIED, always=["a selector", "a local volume"]))
def test_a_tied_pod_names_the_drain_that_it_needs(reason: str) -> None:
    """The limit stands although the selection leaves out the workload that blocks the drain."""
    found = [upgraded([*TIED[reason], *others], "--workload=web") for others in (BLOCKING, MENDED)]

    assert [cell_of(each) for each in found] == [LIMITED, PLAIN]
    assert "api" in found[0].data["cells"][0]["limits"][0]["text"]


def test_an_accepted_drain_turns_no_neighbour_red() -> None:
    """Only the pinned neighbour gets the limit, and the run passes."""
    found = upgraded([PINNED, workload("mail"), *BLOCKING], "--accept=api:upgrade")

    assert (cell_of(found), cell_of(found, "mail"), found.code) == (LIMITED, PLAIN, 0)


def test_the_drain_of_another_pool_is_harmless() -> None:
    """The pod of api is never on the worker of web."""
    assert cell_of(upgraded([PINNED, asking("api", "100m", pool="b"), BLOCKING[1]])) == PLAIN


def test_assumed_nodes_share_the_drain_too(capsys: pytest.CaptureFixture[str]) -> None:
    """No spare worker has the host name that web selects."""
    web = workload("web", pod={"nodeSelector": {"kubernetes.io/hostname": "store-1"}})
    screens = []
    for others in (BLOCKING, MENDED):
        Path("app.yaml").write_text(as_text(web, *others))
        assert main(["check", "-f", "app.yaml", "--event=upgrade", "--workload=web", "--cores=1"]) == 0
        screens.append(capsys.readouterr().out)

    assert ["PROVED, but" in each for each in screens] == [True, False]


def test_a_drain_that_ends_costs_no_search(monkeypatch: pytest.MonkeyPatch) -> None:
    """The search without the uncordon runs only for a tied pod beside a doubt."""
    monkeypatch.delattr(drains, "EventSearch")

    assert cell_of(upgraded([PINNED, *MENDED])) == PLAIN
    assert cell_of(upgraded([workload("web"), *BLOCKING], "--workload=web")) == PLAIN


def test_an_interrupt_proves_no_tied_pod(monkeypatch: pytest.MonkeyPatch) -> None:
    """Ctrl-C comes during the search without the uncordon."""
    monkeypatch.setattr(event_search, "without_uncordon", mock.Mock(side_effect=KeyboardInterrupt))

    assert cell_of(upgraded([PINNED, *MENDED], "--workload=web")) == ("UNDETERMINED", [])


@pytest.mark.usefixtures("without_scenarios")
def test_a_held_drain_is_named_once() -> None:
    """The client's drain has a limit only because of the server, whose cell says so already."""
    found = upgraded([workload("web", replicas=2, pod=WAITS_FOR_DB), budget("web"), PINNED_DB])

    assert cell_of(found, "db") == ("PROVED, but", ["held-drain"])


def test_a_selection_counts_the_room_of_the_workload_that_holds_a_drain() -> None:
    """The budget of api waits for a pod that mail keeps from the other worker."""
    api = [asking("api", "1100m", 2), budget("api", minAvailable=1)]
    workers = [*nodes(1, "a", cpu=3), *nodes(1, "b")]

    others = ([asking("mail", cpu, pool="b"), *api] for cpu in ("1", "100m"))
    found = [upgraded([PINNED, *each], "--workload=web", workers=workers) for each in others]

    assert [cell_of(each) for each in found] == [LIMITED, PLAIN]


def test_a_new_budget_changes_the_cell_of_a_tied_pod() -> None:
    """`--from` searches web again, and leaves out the workload that can move."""
    own = [PINNED, workload("mail")]
    Path("old.yaml").write_text(as_text(*own, *MENDED))

    changed, same = (upgraded([*own, *others], "--from=old.yaml") for others in (BLOCKING, MENDED))

    assert (cell_of(changed), cell_of(changed, "mail")[0], cell_of(same)[0]) == (LIMITED, "unchanged", "unchanged")


def test_a_proved_sibling_of_a_refuted_workload_names_the_drain() -> None:
    """The pods of mail may keep web from its only worker, and may themselves have to wait for the uncordon."""
    siblings = [PINNED, workload("mail", replicas=2, pod=apart("web"))]

    found = [upgraded([*siblings, *others], "--workload=mail") for others in (BLOCKING, MENDED)]

    assert [cell_of(each)[0] for each in found] == ["REFUTED", "REFUTED"]
    assert [cell_of(each, "mail") for each in found] == [LIMITED, PLAIN]


@pytest.mark.parametrize(
    ("own", "wanted"),
    [
        ([asking("web", "100m", 4, pool="a")], ("simulated", ["large-search", "drain-of-others"])),
        ([asking("web", "400m", 4), asking("mail", "1500m", pool="b")], ("UNDETERMINED", [])),
    ],
    ids=["tied", "without room"],
)
def test_a_large_search_needs_the_drain_too(
    monkeypatch: pytest.MonkeyPatch, own: list[Object], wanted: tuple[str, list[str]]
) -> None:
    """The simulation of web lacks the budget of api, so web must not pass only because its search is too large."""
    monkeypatch.setattr(large_searches, "MAX_STATES", 20)
    Path("large.yaml").write_text("large_searches: simulate\n")

    found = [upgraded([*own, *others], "large.yaml", "--workload=web") for others in (BLOCKING, [workload("api")])]

    assert [cell_of(each) for each in found] == [wanted, ("simulated", ["large-search"])]


@pytest.mark.parametrize("more", [[], ["-v"]])
def test_the_reason_of_an_acceptance_stays_as_written(more: list[str]) -> None:
    """The limit calls api by its short name, and the user's own words do not."""
    found = upgraded([PINNED, *BLOCKING], "--accept=api:upgrade because we stop Deployment/api by hand", *more)

    assert "accepted: we stop Deployment/api by hand" in found.screen
    assert "not to be blocked by api." in found.screen


def test_a_bound_comes_before_the_sentences() -> None:
    """The row `searched` joins the sentences about the drain with the bound that has stopped the search of api."""
    own = [asking("web", "1500m"), asking("mail", "1500m")]

    found = upgraded([*own, workload("api", replicas=3), budget("api")], "--bound=states=40", "-v")

    assert "the bound of 40 states. A pod may not fit on any node" in found.screen
