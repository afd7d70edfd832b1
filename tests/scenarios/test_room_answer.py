"""The first sentence of a report about described nodes claims nothing that a cell contradicts."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from support.kubernetes import dumps
from support.kubernetes.builder import apart, autoscaler, bare_pod, budget, service, workload
from support.kubernetes.full_nodes import asking, checked, nodes

from clusterproof.checker.cli import main
from clusterproof.checker.recovery import proving

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

WEB = asking("web", 1)
DB = asking("db", "100m", kind="StatefulSet", serviceName="db")
PAIR = [asking("web"), asking("mail")]
YES = "You can lose any one of 2 workers"
UNKNOWN = "It is not known whether you can lose any one of 2 workers, because "
SHORT = "Losing a worker can leave 1 pod without a node. The cluster needs at least one more node like node-1"
NO = "It is not safe to lose one of 2 workers, because "

CASES = {
    "proved": ([WEB], [], "yes", YES, ""),
    "shortage": (PAIR, [], "no", f"{SHORT}.", ""),
    "accepted": (PAIR, ["--accept=unschedulable"], "no", SHORT, "(accepted or known)."),
    "another cause": ([workload(replicas=2, pod=apart())], [], "no", NO, "Deployment/web"),
    "one may wait": ([WEB, DB], [], "yes, but", YES, "but StatefulSet/db may wait until the worker returns."),
    "all may wait": (
        [DB],
        [],
        "no",
        "After the loss of a worker, StatefulSet/db may wait until the worker returns.",
        "",
    ),
    "a bare pod": ([WEB, bare_pod("tool")], [], "yes, but", YES, "but nothing replaces Pod/tool."),
    "a caveat": (
        [asking("web", 1, kind="Rollout") | {"apiVersion": "argoproj.io/v1alpha1"}],
        [],
        "yes, but",
        YES,
        "caveats",
    ),
    "a mistake": ([WEB, service(selector={"app": "wbe"})], [], "yes", YES, "but the manifests have a MISTAKE."),
    "another event": (
        [WEB, budget(minAvailable=1)],
        ["--event=worker-lost", "--event=upgrade"],
        "yes",
        YES,
        "but upgrade is REFUTED.",
    ),
    "some rows": ([WEB, asking("mail", 0)], ["--workload=web"], "yes, but", "For the ", "any one of 2 workers."),
    "a part": ([WEB], ["--part=1/2"], "yes, but", "For the 1 workload of this run, you can lose", ""),
    "undetermined": ([WEB], ["--bound=states=2"], "unknown", UNKNOWN, "no answer for Deployment/web."),
    "not read": ([WEB, workload("mail", replicas="x")], [], "unknown", UNKNOWN, "NOT READ."),
    "another property": ([WEB, service()], ["--property=endpoints-eventually-right"], "unknown", UNKNOWN, "come back."),
    "a refuted property": ([WEB, service()], ["--property=service-available"], "no", NO, "service-available"),
    "named faults": (PAIR, ["--fault=crash-container=1"], "no", "With the faults and actions that you have named", ""),
    "not asked": ([WEB], ["--event=container-crash"], "not asked", "The loss of a worker was not checked. ", ""),
}


@pytest.mark.parametrize("name", CASES)
def test_sentence(name: str) -> None:
    """The screen and the JSON have the answer that the cells allow."""
    objects, words, answer, start, further = CASES[name]

    ran = checked(objects, nodes(2), *words)

    text = ran.data["room"]["text"]
    assert text.startswith(start)
    assert further in text
    assert ran.data["room"]["can_lose_a_worker"] == answer
    assert ran.screen.startswith(re.sub(r"\b[A-Z]\w+/", "", text))  # with short names


def test_it_comes_first_everywhere() -> None:
    """The full report and the page begin with it, too, and say that only the manifests' pods were counted."""
    screen = checked([WEB], nodes(2), "-v", "--html=out.html").screen

    assert screen.startswith(YES)
    assert " only the " in screen.partition("properties")[0].lower()
    assert f'"headline":"{YES}' in Path("out.html").read_text()


def test_the_margin_holds() -> None:
    """The margin is on the screen and in the JSON, and the pods recover with that much more."""
    ran = checked([asking("web", "800m"), asking("mail", "800m")], nodes(2))

    assert ran.screen.startswith(
        f"{YES}, even if resource requests grow by 25%. The capacity check counts only the 2 pods of the manifests"
    )
    assert ran.data["room"]["margin"] == {"percent": 25, "in_every_placement": True}
    assert [checked([asking("web", cpu), asking("mail", cpu)], nodes(2)).code for cpu in (1, "1040m")] == [0, 1]


def test_it_names_what_was_counted() -> None:
    """Other pods, closed nodes and the size of autoscaled workloads are in the text and in the JSON."""
    workers = [*nodes(2), *nodes(1, "old", unschedulable=True), dumps.pod("other-a", "node-1", cpu="100m")]

    ran = checked([asking("web", "100m"), autoscaler(2, 3)], workers, "--set=autoscaled=max")

    assert (
        "the 3 pods of the checked workloads, with autoscaled workloads at their largest size, and 1 other"
        in ran.screen
    )
    assert "old-1 accepts no new pods." in ran.screen
    counts = [ran.data["room"][key] for key in ("workers", "closed", "own_pods", "other_pods", "size", "has_placement")]
    assert counts == [3, ["old-1"], 3, 1, "max", True]


def test_room_from_one_placement_is_no_plain_yes() -> None:
    """The large pod finds a gap only because the small ones of the dump share a node."""
    small = [dumps.pod(f"small-{each}", "node-2", cpu="100m") for each in "abcdef"]
    objects = [
        asking("large", "1950m"),
        asking("small", "100m", 6),
        dumps.pod("large-a", "node-1", cpu="1950m"),
        *small,
    ]

    ran = checked(objects, nodes(3))

    assert ran.screen.startswith("You can lose any one of 3 workers while the pods are where the dump shows them")
    assert ran.data["room"]["can_lose_a_worker"] == "yes, but"


def test_a_single_worker() -> None:
    """No pod has to recover without the only worker, which is no reason to say yes."""
    ran = checked([WEB, workload("agent", kind="DaemonSet")], nodes(1))

    assert ran.code == 1
    assert ran.screen.startswith("You cannot lose your only worker")


def test_a_random_search_says_no_yes() -> None:
    """`explore` finds a shortage, but proves no room."""
    assert checked(PAIR, nodes(2), "--examples=2", command="explore").screen.startswith(SHORT)
    assert checked([WEB], nodes(2), "--examples=2", command="explore").screen.startswith(
        f"{UNKNOWN}only random scenarios"
    )


def test_an_interrupted_check_says_no_yes(monkeypatch: pytest.MonkeyPatch) -> None:
    """After Ctrl-C, the cells that were not searched leave the question open."""
    simulated = proving._Simulations.of

    def interrupted(simulations, plan):
        simulations.interrupted.append(True)
        return simulated(simulations, plan)

    monkeypatch.setattr(proving._Simulations, "of", interrupted)

    assert checked([WEB], nodes(2)).screen.startswith(UNKNOWN)


def test_assumed_nodes_get_no_sentence(capsys: pytest.CaptureFixture[str]) -> None:
    """Spare nodes of unlimited size say nothing about the user's own."""
    checked([WEB], nodes(2))

    main(["check", "-f", "app.yaml", "--event=worker-lost", "--cores=1", "--json=out.json"])

    assert capsys.readouterr().out.startswith("PROVED")
    assert '"room"' not in Path("out.json").read_text()
