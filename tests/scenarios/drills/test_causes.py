"""Each outage has a cause, which every report shows, and the fixes of a workload were tried together."""

import json
from typing import Any

import pytest
from support.kubernetes.builder import (
    HOSTNAME,
    NO_PROBE,
    RECREATE,
    app,
    budget,
    default_class,
    disk,
    ingress,
    init,
    mounts,
    ports,
    postgres,
    said,
)
from support.kubernetes.drills import drill, drill_cells, workers

pytestmark = pytest.mark.slow

POD = "spec.template.spec"
LOCAL = default_class("rancher.io/local-path")
PAUSE = {"lifecycle": {"preStop": {"sleep": {"seconds": 15}}}}


@pytest.mark.parametrize(
    ("event", "objects", "code", "field"),
    [
        ("worker-lost", [app()], "single-replica", "spec.replicas"),
        ("upgrade", [app("web", PAUSE), ingress()], "single-replica", "spec.replicas"),
        ("bad-release", [app(kind="StatefulSet")], "no-standby", "spec.replicas"),
        ("worker-lost", [postgres(1)], "no-standby", "spec.instances"),
        ("rollout", [app("web", NO_PROBE)], "no-readiness-probe", f"{POD}.containers"),
        ("rollout", [app("web", NO_PROBE, replicas=2, strategy=RECREATE)], "stops-first", "spec.strategy.type"),
        (
            "bad-release",
            [app(strategy={"rollingUpdate": {"maxUnavailable": 1}})],
            "stops-first",
            "spec.strategy.rollingUpdate.maxUnavailable",
        ),
        ("upgrade", [app(replicas=2), budget(minAvailable=2)], "eviction-refused", "spec.minAvailable"),
        ("upgrade", [app(replicas=2)], "no-budget", None),
        ("upgrade", [app(replicas=2), budget(maxUnavailable=2)], "no-budget", "spec.maxUnavailable"),
        ("worker-lost-after-upgrade", [app(replicas=2)], "same-node", f"{POD}.topologySpreadConstraints"),
        ("worker-reboot", [app(replicas=2, pod={"nodeSelector": {HOSTNAME: "a"}})], "pinned", f"{POD}.nodeSelector"),
        ("worker-lost", [app(pod={"tolerations": [{"operator": "Exists"}]})], "never-evicted", f"{POD}.tolerations"),
        (
            "container-crash",
            [app(kind="StatefulSet", replicas=2, marks=said(quorum="2"))],
            "no-spare-member",
            "spec.replicas",
        ),
        ("worker-lost", [app(replicas=2, pod=mounts("data")), disk(), LOCAL], "shared-volume", f"{POD}.volumes"),
        ("registry-away", [app("web", {"imagePullPolicy": "Always"})], "needs-registry", f"{POD}.containers"),
    ],
)
def test_a_planted_weakness_is_the_only_cause(event: str, objects: list[Any], code: str, field: str | None) -> None:
    """It has the code and the field of that weakness, and the screen shows it as an error."""
    found = drill_cells(event, *objects, options=workers(2))

    assert [(each["code"], each["field"]) for each in found.data["causes"]] == [(code, field)]
    assert found.titles[0].startswith(f"error[{code}]")


def test_an_outage_through_an_init_container_is_inherited() -> None:
    """The replicas of the waiting workload are not blamed, and its address is not said to go down with the other."""
    web = app("web", pod=init("until nc -z db 80; do sleep 1; done"))

    found = drill_cells("worker-lost", web, app("db", kind="StatefulSet"), ingress())

    [cause] = found.data["causes"]
    origins = {each["name"]: each["inherited_from"] for each in cause["outages"]}
    assert origins == {"Service/db": None, "Service/web": "Service/db", "shop.example.com": "Service/web"}
    assert ("blocks start of web" in found.said, "affects" in found.said) == (True, False)


def test_an_accepted_cause_fails_for_what_it_takes_down() -> None:
    """The outage of the caller is not accepted, so it needs an error."""
    found = drill_cells("worker-lost", app("web", needs="db", replicas=2), app("db"), options="--accept=db:any<=1h")

    assert (found.code, found.titles) == (1, ["error[single-replica]: db has 1 replica"])


def test_a_fix_that_another_one_undoes_is_not_promised() -> None:
    """With the strategy Recreate, a readinessProbe keeps no rollout up."""
    web = app("web", NO_PROBE | ports(80), pod=mounts("data"))

    found = drill("rollout bad-release", web, disk(), default_class(), options="--placements=6")

    assert found.fixes.keys() == {"no-surge"}
    fixes = {each["code"]: each["fixes"] for each in found.data["causes"]}
    assert fixes == {"multi-attach": ["no-surge"], "no-readiness-probe": []}
    assert "stays up" not in found.said


def test_a_failover_fails_but_does_not_lead() -> None:
    """It gets one line, after the single replica."""
    found = drill_cells("worker-lost", postgres(3), app("web"))

    assert [each.partition(":")[0] for each in found.titles] == ["error[single-replica]", "error[leader-failover]"]
    assert found.out.count("-->") == 1


def test_an_invented_zone_does_not_lead() -> None:
    """A quorum of three cannot survive one of two zones, but nobody has said that there are two."""
    objects = app("db", kind="StatefulSet", replicas=3, marks=said(quorum="2")), budget("db"), app("web")

    text = drill_cells("", *objects).said

    assert text.index("web has 1 replica") < text.index("error[same-zone]") < text.index("the zones are assumed")


def test_every_report_has_the_same_cause() -> None:
    """SARIF keeps the id of its rule, and has the code beside it."""
    found = drill("container-crash", app(), options="--html=p --sarif=s --comment=c")

    [result] = json.loads(found.files["s"])["runs"][0]["results"]
    assert (result["ruleId"], result["properties"]["code"]) == ("second-pod", "single-replica")
    for text in (found.out, found.page["cards"][0]["title"], found.files["c"], result["message"]["text"]):
        assert "web has 1 replica" in text
    [effect] = dict(found.page["cards"][0]["facts"])["Effects"]
    assert result["message"]["text"].startswith(f"web has 1 replica: {effect}. Affects Service/web. Fix: ")
    assert result["partialFingerprints"] == {"clusterproof/v1": "second-pod:Service/web"}
