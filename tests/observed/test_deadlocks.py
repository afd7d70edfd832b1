"""Two deadlocks that `explore` finds also happen on a real control plane, and their mended twins recover.

In both, an init container of web waits for db. Each cluster has a namespace and two workers of its own.
"""

import pytest
from observed.installation import Installation
from observed.judge.events import Judge
from observed.objects import node_of, path_of
from support.harness.effort import skip_unless_full
from support.kubernetes import builder
from support.kubernetes.builder import Object

# They test only Kubernetes. In every run, scenarios/test_written_scenarios.py finds the same deadlocks in the model.
pytestmark = [pytest.mark.slow, skip_unless_full()]

WEB, DB = "Deployment/web", "StatefulSet/db"


def deploy(shop: Installation, further: Object, *, pins_db: bool = False) -> None:
    """Run two pods of web and one of db on the first worker, and then add the second."""
    place = {"nodeSelector": {builder.HOSTNAME: shop.worker(1)}} if pins_db else {}
    db = builder.workload("db", builder.NO_PROBE, kind="StatefulSet", pod=place, serviceName="db")
    waits = builder.init("until nc -z db 80; do sleep 1; done")
    strategy = {"rollingUpdate": {"maxSurge": 2, "maxUnavailable": 0}}
    web = builder.workload("web", builder.NO_PROBE, pod=waits, replicas=2, strategy=strategy)
    web["spec"]["template"]["metadata"]["annotations"] = {"played/waits-for": "db"}
    shop.add_workers([builder.node("1")])
    shop.apply(further, builder.service("db"), db, web)
    shop.wait_until_whole()
    shop.add_workers([builder.node("2")])


def codes(stuck: Object) -> dict[str, str]:
    """Return why each workload is stuck."""
    return {row: reason.code for row, reason in stuck.items()}


@pytest.mark.parametrize("twin", ["flawed", "mended"])
def test_a_budget_waits_for_a_pinned_database(judge: Judge, twin: str) -> None:
    """The drain waits for web, web for db, and db for the uncordon, unless db may move."""
    shop, is_flawed = judge.installation, twin == "flawed"
    deploy(shop, builder.budget("web"), pins_db=is_flawed)

    shop.cordon(shop.worker(1))
    judge.canary.catch_up()
    assert shop.evict(*shop.pods(DB)).ok  # the deadlock needs db to leave first

    assert codes(judge.upgrade(shop.worker(1))) == ({WEB: "eviction-refused"} if is_flawed else {})
    assert codes(judge.settle()) == ({WEB: "dependency", DB: "unschedulable"} if is_flawed else {})


@pytest.mark.parametrize("twin", ["flawed", "mended"])
def test_two_rollouts_share_a_quota(judge: Judge, twin: str) -> None:
    """The new pods of web take the quota of db, and wait for it, unless the quota has one more pod."""
    shop, client, is_flawed = judge.installation, judge.installation.client, twin == "flawed"
    deploy(shop, builder.quota({"pods": "4" if is_flawed else "5"}))

    def used() -> str:
        return shop.live("ResourceQuota/team")["status"]["used"]["pods"]

    # The controllers race for the freed quota. A finalizer holds the name of the stopped pod until web has won.
    db = path_of(*shop.pods(DB))
    client.send("PATCH", db, {"metadata": {"finalizers": ["example.com/order"]}})
    shop.release(DB)
    client.wait("db has stopped", lambda: shop.pods(DB)[0]["status"]["phase"] == "Failed" and used() == "2")
    shop.release(WEB)
    client.wait("web has its new pods", lambda: len([*filter(node_of, shop.pods(WEB))]) == 4 and used() == "4")
    client.send("PATCH", db, {"metadata": {"finalizers": None}})

    assert codes(judge.settle()) == ({WEB: "dependency", DB: "pod-refused"} if is_flawed else {})
