"""The first screen for manifests and dumps: its sentences in golden files, and its shape."""

import re

import pytest
from support.harness.commands import run_on
from support.harness.effort import only_if_full
from support.kubernetes.builder import (
    budget,
    disk,
    ingress,
    job,
    mounts,
    quota,
    service,
    thing,
    with_metadata,
    workload,
)
from support.kubernetes.tight_clusters import not_ready, running, workers

from clusterproof.models.kubernetes.manifests.patches import merged

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

WEB = workload(replicas=2)
DATABASE = workload("db", kind="StatefulSet", replicas=1)
BROKER = [workload("broker", replicas=1, pod=mounts("data")), disk("data")]
CHART = thing("HelmRelease", "proxy", "helm.toolkit.fluxcd.io/v2", spec={"chart": {"spec": {"chart": "proxy"}}})


def many(number):
    """Return some sound workloads."""
    return [workload(f"app{each}", replicas=1) for each in range(number)]


SCREENS = {
    "cluster-passed.txt": ("check --event=all", [WEB, DATABASE, job()]),
    "cluster-one-flaw.txt": ("check --event=all --try-fixes=on", [WEB, *BROKER]),
    "cluster-warnings.txt": ("check --event=rollout", [WEB, ingress(), CHART]),
    "cluster-many.txt": ("check --event=upgrade", [WEB, budget(maxUnavailable=0), *many(8)]),
    "cluster-no-answer.txt": ("check --event=upgrade --bound=states=5", [WEB]),
    "cluster-outage.txt": ("check --fault=crash-container=1", [workload(replicas=1), service()]),
    "cluster-random.txt": ("explore --event=rollout --seed=1 --examples=2 --database=none", [WEB]),
    "cluster-shortage.txt": ("check --event=worker-lost", [*workers(1000, 1000), *running("web", 700, "n1", "n2")]),
    "cluster-broken-now.txt": (
        "check --event=worker-lost",
        [*workers(1000, 1000), not_ready(workers(1, 1, 1000)[2]), *running("web", 100, "n1", "n3")],
    ),
}


@pytest.mark.parametrize("name", SCREENS)
def test_what_users_read(name, snapshot):
    """The screen is as in its golden file."""
    words, objects = SCREENS[name]
    text = re.sub(r"\d+ random runs?,[^(]+\([^)]+\)", "EXTENT", run_on(words, *objects).out)

    snapshot(name, text)


@pytest.mark.parametrize(("others", "rows"), [(7, 8), *only_if_full((8, 1))])
def test_one_flaw_fits_a_screen(others, rows):
    """With up to eight workloads the table is whole, and beyond that it has the failing row."""
    broker, *around = BROKER
    with_one_step = merged(broker, {"spec": {"strategy": {"rollingUpdate": {"maxSurge": 1}}}})

    ran = run_on("check --event=all --try-fixes=on", with_one_step, *around, *many(others))

    assert ran.diagnostics == [("error", "multi-attach")]
    assert len(re.findall(r"(?m)^  Deployment/", ran.out)) == rows
    assert len(ran.out.splitlines()) <= 30


def test_a_fix_in_two_steps_is_on_the_screen():
    """The second diff may push passing rows off the screen, but neither the error nor its row."""
    ran = run_on("check --event=all --try-fixes=on", *BROKER, *many(7))

    assert any(line.startswith("  Deployment/broker") for line in ran.out.splitlines()[:30])


def with_mistakes(number):
    """Return workloads whose Services select no pod."""
    names = [f"app{each}" for each in range(number)]
    return [each for name in names for each in (workload(name, replicas=1), service(name, selector={"app": "x"}))]


def test_an_error_beyond_the_screen_keeps_its_cause_and_fix():
    """Refuted workloads come before errors of input."""
    hanging = [with_metadata(each, namespace="team") for each in (workload(replicas=1), quota({"pods": 1}))]
    ran = run_on("prove --event=rollout", *with_mistakes(4), *hanging, *BROKER, workload("bad", replicas=-1))
    *others, of_input = re.split(r"(?m)^error\[", ran.out)[1:]

    assert of_input.startswith("refused]")
    assert len(others) == 6
    assert all("--> app.yaml:" in each and re.search(r"(?m)^ +fix ", each) for each in others)
    assert sum("  because  " in each for each in others) == 2


def test_the_footer_gives_way_to_errors():
    """If some errors are left to -v, only the line about what was not checked stays."""
    needy = workload(container={"envFrom": [{"secretRef": {"name": "keys"}}]})
    screens = [run_on("prove --event=rollout", needy, *with_mistakes(number)).out for number in (8, 9)]

    assert [re.findall(r"(?m)^(Assumed|Not checked):", each) for each in screens] == [
        ["Assumed", "Not checked"],
        ["Not checked"],
    ]


@pytest.mark.parametrize("number", [3, 4])
def test_an_empty_line_precedes_each_error_and_the_table(number):
    """That holds however tall the report is."""
    sections = run_on("prove --event=rollout", *with_mistakes(number)).out.split("\n\n")

    assert [each.startswith("error[") for each in sections[: number + 2]] == [False, *[True] * number, False]
    assert sections[number + 1].split()[0] == "rollout"


def test_the_last_line_counts_what_the_screen_cuts():
    """The JSON and -v have every warning."""
    objects = [WEB, *(budget(f"idle{each}", maxUnavailable=1) for each in range(5))]
    short, whole = (run_on(f"check --event=rollout {option}", *objects) for option in ("", "-v"))

    assert short.diagnostics == [("warning", "idle-budget")] * 5
    assert [each.out.count("warning[") for each in (short, whole)] == [3, 5]
    assert re.findall(r"\d+", short.out.splitlines()[-1]) == ["0", "5"]


@pytest.mark.parametrize(
    ("more", "reason"),
    [([service(), ingress()], "proved"), ([ingress()], "strict"), ([thing("Gadget", "a", "example.com/v1")], "strict")],
)
def test_strict_counts_what_somebody_can_act_on(more, reason):
    """A sound Ingress passes, but a dead one or an unknown kind does not."""
    assert run_on("check --event=rollout --strict", WEB, *more).data["conclusion"] == reason
