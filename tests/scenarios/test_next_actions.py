"""A report shows what to type or edit next: the names of events, the steps of a fix, and the end of a wait."""

import json
import re
import shutil
from pathlib import Path
from typing import Any

import pytest
import yaml
from support.harness.commands import run_on
from support.kubernetes.builder import app, as_text, default_class, disk, mounts, node, workload

from clusterproof.checker.k8s.events.catalogue import EVENTS
from clusterproof.checker.k8s.overlaps import pairs
from clusterproof.checker.reports.terminal import wait_advice
from clusterproof.checker.repository.fixes.diffs import FIRST_STEP, NEW_RELEASE, RUNNING_RELEASE, SECOND_STEP

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]


FILES = "--comment=a.md --html=a.html"
WITH_DISK = app(pod=mounts("data")), disk(), default_class()
PINNED = workload(pod={"nodeSelector": {"kubernetes.io/hostname": "worker-1"}})
STATEFUL = workload(kind="StatefulSet")
ZONE = "topology.kubernetes.io/zone"
NO_SURGE = "rollingUpdate: {maxSurge: 0, maxUnavailable: 1}"


def test_a_drill_calls_its_events_as_the_option_does() -> None:
    """The screen, the comment and the page have the name that --event takes, and no other."""
    said = run_on(f"drill --event=upgrade --event=worker-lost --event=rollout {FILES}", app(kind="StatefulSet")).screen

    for text in (said, Path("a.md").read_text(), Path("a.html").read_text()):
        assert "worker-lost" in text
        assert not re.search("node (unreachable|failure|drain)", text)


def test_a_drill_takes_each_name_that_it_shows() -> None:
    """All events can be named, and -v then shows exactly those names."""
    names = [each.name for each in EVENTS]

    ran = run_on(f"drill -v --event={' --event='.join(names)}", app())

    assert ran.code == 1
    assert f"Events: {', '.join(names)}." in " ".join(ran.screen.split())


def test_overlaps_have_the_names_of_their_events() -> None:
    """The screen and the page have the names of the drill's events."""
    said = run_on("explore --overlaps --examples=1 --html=a.html", app()).screen
    names = ", ".join(pairs.EVENTS)

    assert names in " ".join(said.split())
    assert names in Path("a.html").read_text()
    assert {*pairs.EVENTS} <= {each.name for each in EVENTS}


@pytest.mark.parametrize(
    ("command", "files"), [("check --try-fixes=auto -v", ["a.html"]), ("drill --write-fixes=out", ["a.md", "a.html"])]
)
def test_recreate_is_shown_as_two_diffs(command: str, files: list[str]) -> None:
    """The second diff removes what the first one adds, and no file is written that skips the first step."""
    said = run_on(f"{command} --event=rollout {FILES}", *WITH_DISK).screen

    first, second = said.partition(FIRST_STEP)[2].split(SECOND_STEP)
    assert (f"+ strategy: {{{NO_SURGE}}}" in first, "type:" in first) == (True, False)
    assert f"| strategy: - {NO_SURGE} + type: Recreate" in second
    assert all(step in Path(name).read_text() for name in files for step in (FIRST_STEP, SECOND_STEP))
    assert not Path("out").exists()


def test_a_written_rolling_update_needs_one_diff() -> None:
    """Every tool removes a rolling update that the manifest has written."""
    web = app(pod=mounts("data"), strategy={"rollingUpdate": {"maxSurge": 1}})

    said = run_on("check --event=rollout", web, *WITH_DISK[1:]).screen

    assert ("+ type: Recreate" in said, FIRST_STEP in said) == (True, False)


@pytest.mark.skipif(not shutil.which("helm"), reason="needs helm on the PATH")
def test_the_two_steps_as_values_of_a_chart() -> None:
    """If the chart copies a value into the strategy, both steps edit that value."""
    web = yaml.safe_dump(workload(pod=mounts("data"), strategy="VALUE"))
    Path("chart/templates").mkdir(parents=True)
    Path("chart/Chart.yaml").write_text("apiVersion: v2\nname: chart\nversion: 1.0.0\n")
    Path("chart/values.yaml").write_text("update:\n  type: RollingUpdate\n")
    Path("chart/templates/web.yaml").write_text(web.replace(" VALUE", "\n    {{- toYaml .Values.update | nindent 4 }}"))
    Path("chart/templates/disk.yaml").write_text(as_text(*WITH_DISK[1:]))

    said = run_on("check --event=rollout -v -f chart").screen

    first, second = said.partition(FIRST_STEP)[2].split(SECOND_STEP)
    assert f"+ update: {{{NO_SURGE}}}" in first
    assert f"| update: - {NO_SURGE} + type: Recreate" in second


@pytest.mark.skipif(not shutil.which("helm"), reason="needs helm on the PATH")
def test_a_value_for_the_type_of_the_strategy_comes_first() -> None:
    """The value mends the chart, and only a release that runs needs the template."""
    web = yaml.safe_dump(workload(pod=mounts("data"), strategy={"type": "VALUE"}))
    Path("chart/templates").mkdir(parents=True)
    Path("chart/Chart.yaml").write_text("apiVersion: v2\nname: chart\nversion: 1.0.0\n")
    Path("chart/values.yaml").write_text("update: RollingUpdate\n")
    Path("chart/templates/web.yaml").write_text(web.replace("VALUE", "{{ .Values.update }}"))
    Path("chart/templates/disk.yaml").write_text(as_text(*WITH_DISK[1:]))

    said = run_on("check --event=rollout -f chart").screen
    Path("chart/values.yaml").write_text("update: Recreate\n")

    value, template = said.partition(NEW_RELEASE)[2].split(RUNNING_RELEASE)
    assert ("+ update: Recreate" in value, f"+ {NO_SURGE}" in template) == (True, True)
    assert run_on("check --event=rollout -f chart").code == 0


@pytest.mark.parametrize(
    ("event", "objects", "advice"),
    [
        ("worker-lost", [STATEFUL], wait_advice.DELETE_NODE),
        ("worker-lost", WITH_DISK, wait_advice.DELETE_NODE),
        ("worker-lost", [PINNED], wait_advice.ALLOW_NODE),
        ("zone-lost", [STATEFUL], wait_advice.STANDBY),
        ("zone-lost", [workload(pod={"nodeSelector": {ZONE: "a"}})], wait_advice.ALLOW_ZONE),
    ],
)
def test_a_wait_has_advice_and_a_command_that_fails(event: str, objects: list[Any], advice: str) -> None:
    """The check passes with the advice for the cause, and the drill that it names fails."""
    Path("nodes.yaml").write_text(as_text(*(node(f"worker-{n}", labels={ZONE: z}) for n, z in enumerate("ab", 1))))
    options = f"--event {event} --nodes=nodes.yaml"

    ran = run_on(f"check {options} -v --json=a.json", *objects)

    [cell] = json.loads(Path("a.json").read_text())["cells"]
    assert (ran.code, bool(cell["excuse"]), advice in ran.screen) == (0, True, True)
    assert f"clusterproof drill --event {event}" in ran.screen
    assert run_on(f"drill {options}", *objects).code == 1
