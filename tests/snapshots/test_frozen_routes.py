"""The control plane stops during an event, before the routes of a Service lead to its new pod."""

from collections.abc import Callable
from pathlib import Path

import pytest
from support.harness.commands import run_on
from support.harness.effort import all_if_full, only_if_full
from support.kubernetes.builder import apart, app, budget, pause, quota

from clusterproof.checker.render.drawing.shapes import Label
from clusterproof.checker.render.itf import read_trace
from clusterproof.checker.render.outages.layout import layout_of

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

OUTAGE = "--fault stop-control-plane=1 --property service-available"
ROLLOUT = f"check --event rollout {OUTAGE} --workers 2"


def web(replicas: int = 2, *, surge: int = 1, unavailable: int = 0, **fields: object) -> str:
    """Return a Deployment with a rolling update, and its Service."""
    strategy = {"rollingUpdate": {"maxSurge": surge, "maxUnavailable": unavailable}}
    return app(container=pause(5), replicas=replicas, strategy=strategy, **fields)


ONE_DOWN = web(surge=0, unavailable=1)
FLAWS = {
    "frozen-one-down": (ROLLOUT, [ONE_DOWN], "unknown-cause"),
    "frozen-one-replica": (ROLLOUT, [web(1)], "unknown-cause"),
    "frozen-stateful-set": (ROLLOUT, [app(kind="StatefulSet", replicas=2)], "unknown-cause"),
    "frozen-drain": (f"check --event drain {OUTAGE} --workers 2", [web(), budget(minAvailable=1)], "unknown-cause"),
}


@pytest.mark.parametrize("name", all_if_full(FLAWS, always=["frozen-one-down", "frozen-stateful-set", "frozen-drain"]))
def test_the_cause_is_told_and_its_fix_is_proved(name: str, snapshot: Callable[[str, str], None]) -> None:
    """Each flaw has a fix, and the picture has a lane for the endpoints."""
    command, objects, code = FLAWS[name]
    ran = run_on(f"{command} --try-fixes=on --out traces", *objects)
    (trace,) = map(read_trace, Path("traces").glob("*.json"))

    assert (ran.code, ran.cell()["shown"], trace.why.codes) == (1, "REFUTED", (code,))
    assert trace.why.trial.effect.name == "PROVED"
    down = next(each for each in trace.outage.moments if each.is_down)
    assert (trace.outage.routes, len(down.routed), len(down.unrouted)) == ("endpoints", 1, 1)
    labels = [each.text for each in layout_of(trace.outage).shapes if isinstance(each, Label)]
    lane = labels[labels.index("endpoints") : labels.index("availability")]
    snapshot(f"{name}.txt", "\n".join([ran.out, " | ".join(lane), ""]))


@pytest.mark.parametrize(
    "objects",
    [
        pytest.param([web(surge=0, unavailable=1, pod=apart())], id="apart"),
        *only_if_full(
            pytest.param([web(1, pod=apart())], id="one-apart"),
            pytest.param([ONE_DOWN, quota({"pods": 2})], id="quota"),
        ),
    ],
)
def test_the_fix_needs_no_room_for_another_pod(objects: list[object]) -> None:
    """The rollout still finishes with it, where a surge or a second replica would make it hang."""
    ran = run_on(f"{ROLLOUT} --property recovery --try-fixes=on", *objects)

    assert (ran.code, [each["effect"] for each in ran.data["fixes"]]) == (1, ["proved"])


@pytest.mark.parametrize(
    ("manifests", "code"),
    [
        (app(replicas=2, strategy={"type": "Recreate"}), "stops-first"),
        (app(container={"readinessProbe": None}, replicas=2), "no-readiness-probe"),
    ],
    ids=["recreate", "no-probe"],
)
def test_other_flaws_keep_their_causes(manifests: str, code: str) -> None:
    """They need no outage, so their pictures have no lane for routes."""
    run_on(f"{ROLLOUT} --bound states=10000 --out traces", manifests)
    (trace,) = map(read_trace, Path("traces").glob("*.json"))

    assert (trace.why.codes, trace.outage.routes) == ((code,), "")


def test_a_pass_names_its_faults(snapshot: Callable[[str, str], None], monkeypatch: pytest.MonkeyPatch) -> None:
    """The page and the Markdown have the words of the terminal, which names no fault that is turned off."""
    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    monkeypatch.setenv("GITHUB_STEP_SUMMARY", "summary.md")
    ran = run_on(f"{ROLLOUT} --html page.html", web())
    monkeypatch.delenv("GITHUB_ACTIONS")
    heading = ran.out.partition("\n\n")[0]
    assert (ran.code, ran.cell()["shown"]) == (0, "PROVED")
    for name in ("page.html", "summary.md"):
        assert heading.splitlines()[0] in Path(name).read_text(encoding="utf-8")

    others = (
        "--event rollout --event drain --fault stop-control-plane=2",
        "--event rollout --fault crash-container=1",
        "--event rollout --fault stop-control-plane=0",
    )
    headings = (run_on(f"check {each}", web(1)).out.partition("\n\n")[0] for each in others)
    snapshot("pass-with-faults.txt", "\n\n".join([heading, *headings]))
