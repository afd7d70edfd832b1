"""The answer about the loss of a described node claims nothing that a cell contradicts."""

from pathlib import Path

import pytest
from support.kubernetes import dumps
from support.kubernetes.builder import apart, autoscaler, bare_pod, budget, service, workload
from support.kubernetes.full_nodes import asking, checked, nodes

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.recovery import proving

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

WEB = asking("web", 1)
DB = asking("db", "100m", kind="StatefulSet", serviceName="db")
PAIR = [asking("web"), asking("mail")]
YES = "You can lose any one of 2 workers"
ROLLOUT = asking("web", 1, kind="Rollout", strategy={"canary": {}}) | {"apiVersion": "argoproj.io/v1alpha1"}

CASES = {
    "proved": ([WEB], [], "yes", 0, YES),
    "shortage": (PAIR, [], "no", 1, "like node-1"),
    "accepted": (PAIR, ["--accept=unschedulable"], "no", 0, "(accepted or known)"),
    "another cause": ([workload(replicas=2, pod=apart())], [], "no", 1, "anti-affinity"),
    "one may wait": ([WEB, DB], [], "yes, but", 0, "db (StatefulSet)"),
    "all may wait": ([DB], [], "no", 0, "--strict"),
    "a bare pod": ([WEB, bare_pod("tool")], [], "yes, but", 0, "tool"),
    "a caveat": ([ROLLOUT], [], "yes, but", 0, "Argo Rollouts"),
    "a mistake": ([WEB, service(selector={"app": "wbe"})], [], "yes", 1, "error[wrong-selector]"),
    "another event": (
        [WEB, budget(minAvailable=1)],
        ["--event=worker-lost", "--event=upgrade"],
        "yes",
        1,
        "error[eviction-refused]",
    ),
    "some rows": ([WEB, asking("mail", 0)], ["--workload=web"], "yes, but", 0, "of this run"),
    "a part": ([WEB], ["--part=1/2"], "yes, but", 0, "of this run"),
    "undetermined": ([WEB], ["--bound=states=2"], "unknown", 3, "error[no-answer]"),
    "not read": ([WEB, workload("mail", replicas="x")], [], "unknown", 2, "spec.replicas"),
    "another property": ([WEB, service()], ["--property=endpoints-eventually-right"], "unknown", 0, "recovery"),
    "a refuted property": ([WEB, service()], ["--property=service-available"], "no", 1, "service-available"),
    "named faults": (PAIR, ["--fault=crash-container=1"], "no", 1, "that you have named"),
    "not asked": ([WEB], ["--event=container-crash"], "not asked", 0, "--event worker-lost"),
}
"""The objects, the options, the answer, the exit code, and what the screen names as the reason."""


@pytest.mark.parametrize("name", CASES)
def test_sentence(name: str) -> None:
    """The screen and the JSON have the answer that the cells allow."""
    objects, words, answer, code, reason = CASES[name]

    ran = checked(objects, nodes(2), *words)

    sentence = ran.data["room"]["text"].partition(". ")[0]
    assert (ran.data["room"]["can_lose_a_worker"], ran.code) == (answer, code)
    assert sentence.startswith(("You can lose", "For the")) == answer.startswith("yes")
    assert " ".join(ran.out.splitlines()[1:]).startswith(sentence)
    assert reason in ran.screen


def test_it_comes_first_everywhere() -> None:
    """The full report and the page have it at the top, too, and only the manifests' pods are said to be counted."""
    ran = checked([WEB], nodes(2), "-v", "--html=out.html")

    assert ran.out.splitlines()[1].startswith(YES)
    assert "only the 1 pod" in ran.screen
    assert f'"subtitle":"{YES}' in Path("out.html").read_text()


def test_the_margin_holds() -> None:
    """The margin is on the screen and in the JSON, and the pods recover with that much more."""
    ran = checked([asking("web", "800m"), asking("mail", "800m")], nodes(2))

    assert "25%" in ran.out.splitlines()[1]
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

    assert ran.out.splitlines()[1].startswith(
        "You can lose any one of 3 workers while the pods are where the dump shows them"
    )
    assert ran.data["room"]["can_lose_a_worker"] == "yes, but"


def test_a_single_worker() -> None:
    """No pod has to recover without the only worker, which is no reason to say yes."""
    ran = checked([WEB, workload("agent", kind="DaemonSet")], nodes(1))

    assert (ran.code, ran.data["room"]["can_lose_a_worker"]) == (1, "no")
    assert "only worker" in ran.out.splitlines()[1]


def test_a_random_search_says_no_yes() -> None:
    """`explore` finds a shortage, but proves no room."""
    short, roomy = (checked(each, nodes(2), "--examples=2", command="explore").data for each in (PAIR, [WEB]))

    assert [each["room"]["can_lose_a_worker"] for each in (short, roomy)] == ["no", "unknown"]
    assert [each["like"] for each in short["shortages"]] == ["node-1"]


def test_an_interrupted_check_says_no_yes(monkeypatch: pytest.MonkeyPatch) -> None:
    """After Ctrl-C, the cells that were not searched leave the question open."""
    simulated = proving._Simulations.of

    def interrupted(simulations, plan):
        simulations.interrupted.append(True)
        return simulated(simulations, plan)

    monkeypatch.setattr(proving._Simulations, "of", interrupted)

    assert checked([WEB], nodes(2)).data["room"]["can_lose_a_worker"] == "unknown"


def test_assumed_nodes_get_no_sentence(capsys: pytest.CaptureFixture[str]) -> None:
    """Spare nodes of unlimited size say nothing about the user's own."""
    checked([WEB], nodes(2))

    main(["check", "-f", "app.yaml", "--event=worker-lost", "--cores=1", "--json=out.json"])

    assert "can lose" not in capsys.readouterr().out
    assert '"room"' not in Path("out.json").read_text()
