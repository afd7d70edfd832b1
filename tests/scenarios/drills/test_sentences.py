"""A sentence of the first screen is about the object, the event and the trial that it names."""

import re
from typing import Any

import pytest
from support.kubernetes.builder import (
    HOSTNAME,
    NO_PROBE,
    RECREATE,
    app,
    default_class,
    disk,
    env,
    ingress,
    init,
    mounts,
    postgres,
    service,
    thing,
    with_metadata,
    workload,
)
from support.kubernetes.drills import drill, drill_cells

pytestmark = pytest.mark.slow


def test_a_drilled_workload_is_not_listed_as_unchecked() -> None:
    """Objects can share their place with one of an unknown kind, as in a packed chart or a list on one line."""
    items = [workload("db", kind="StatefulSet", serviceName="db"), service("db"), thing("Task", "t", "b.io/v1")]
    found = drill_cells("container-crash", {"apiVersion": "v1", "kind": "List", "items": items})

    assert "db" in found.rows
    assert "StatefulSet/db" not in found.said


@pytest.mark.parametrize(
    ("container", "field"),
    [
        ({"command": ["run", "--to=http://db"]}, "command"),
        ({"args": ["--to=http://db"]}, "args"),
        ({"command": ["run", "--to=http://db"], "args": ["-v"]}, "command or args"),
    ],
)
def test_the_field_that_names_a_service(container: Any, field: str) -> None:
    """The evidence is no field that the container lacks."""
    found = drill_cells("worker-lost", app("web", container), app("db"), options="--explain db")

    assert f"web may fail with db ({field}, " in found.said


def test_each_idle_workload_has_its_own_reason() -> None:
    """One has no pods, and the other one has pods but only sends requests."""
    found = drill_cells("container-crash", app(), workload("old", replicas=0), workload("load-test", replicas=2))

    assert "Not simulated: old (0 replicas); load-test (taken for a load test)." in found.said


def test_nobody_asks_for_a_service_that_was_skipped() -> None:
    """The report has the skipped Service, and asks only about the one that is in no file."""
    skipped = thing("Service", "nas", spec={"type": "ExternalName", "externalName": "nas.${DOMAIN}"})
    other = with_metadata(ingress("gone", "gone.example.com"), name="other")
    found = drill_cells("container-crash", app(), skipped, ingress("nas"), other, options="-v")

    assert re.findall(r"Service/(\w+)\. Is that among what was not read", found.said) == ["gone"]
    assert "1 Service with variables that are not filled in" in found.said


def test_a_stuck_rollout_has_its_own_share_of_placements() -> None:
    """Without a probe, the old pod stops wherever the new one starts, so the two shares differ."""
    found = drill(
        "rollout", app("web", NO_PROBE, pod=mounts("data")), disk(), default_class(), options="--placements=9 -v"
    )
    down, stuck = map(int, re.findall(r"DOWN 10s (\d)/9, STUCK (\d)/9", found.out)[0])

    assert down + stuck == 9
    assert f"rollout never ends in {stuck} of 9 placements with fix: down for 10s" in found.said


def test_a_rollout_that_the_worst_placement_blocks_is_not_certain() -> None:
    """A new pod beside the old one would get the disk."""
    said = drill_cells("rollout", app("web", pod=mounts("data")), disk(), default_class(), options="-v").said

    assert "rollout never ends in the worst placement" in said
    assert "STUCK~" in said
    assert "~: in the worst placement of the pods; --placements 20 shows how often." in said


def test_the_obstacle_of_a_needed_service_is_not_told_of_its_caller() -> None:
    """The new pod of web is scheduled, and only waits for db."""
    web = app("web", pod=init("until nc -z db 80; do sleep 1; done"))
    said = drill_cells("zone-lost", web, app("db", pod=mounts("data"), strategy=RECREATE), disk(), options="-v").said

    assert said.count("volume node affinity conflict") == 1
    assert "blocks start of web" in said


def test_a_fix_for_another_event_has_its_own_cause() -> None:
    """The pod is tied to its worker, whatever its probe does."""
    slow = {"readinessProbe": {"tcpSocket": {"port": 80}, "initialDelaySeconds": 300}}
    web = app("web", slow, pod={"nodeSelector": {HOSTNAME: "worker-1"}})

    said = drill("worker-lost container-crash", web, options="-v").said

    assert said.index("[pinned]") < said.index("[slow-probe]") < said.index("initialDelaySeconds: 0")


def test_the_longest_outage_stands_for_its_group() -> None:
    """The others follow by name."""
    slow = {"readinessProbe": {"tcpSocket": {"port": 80}, "initialDelaySeconds": 120}}
    apps = [app(name) for name in "abc"]

    text = drill_cells("worker-lost", *apps, app("z", slow)).said

    assert "down for about 8m error[single-replica]: a has 1 replica; also b, c" in text
    assert "4 errors" in text


def test_a_guessed_call_that_stays_down_comes_first() -> None:
    """The bound of the caller holds only if it does not need the database."""
    db = app("db", pod=mounts("data"), strategy=RECREATE)

    said = drill_cells("worker-lost", app("web", env(DB_HOST="db")), db, disk(), ingress()).said

    assert said.index("db has 1 replica") < said.index("web has 1 replica")


def test_a_parked_stateful_set_has_no_wrong_selector() -> None:
    """It has the labels, but no pod."""
    found = drill_cells("container-crash", app("web"), app("db", kind="StatefulSet", replicas=0))

    assert ("never answer" in found.said, "db (0 replicas)" in found.said) == (False, True)


def test_pod_security_does_not_judge_the_invented_pod_of_an_operator() -> None:
    """Its real security context is not in the manifests."""
    strict = with_metadata(thing("Namespace", "default"), labels={"pod-security.kubernetes.io/enforce": "restricted"})

    assert drill_cells("container-crash", strict, postgres(2)).outage("db-rw")[0] == "down"


@pytest.mark.parametrize(
    ("loop", "is_needed"), [("while !", True), ("until", True), ("while", False), ("until !", False)]
)
def test_a_loop_that_ends_when_the_host_is_down(loop: str, *, is_needed: bool) -> None:
    """Such a pod does not wait for the Service."""
    web = app("web", pod=init(f"{loop} nc -z db 80; do sleep 1; done"))

    assert ("blocks start of web" in drill_cells("worker-lost", web, app("db"), options="-v").said) == is_needed


def test_a_faster_probe_tolerates_as_much_as_before() -> None:
    """Six failures in periods of 30 seconds are 60 in periods of 3."""
    slow = {"readinessProbe": {"tcpSocket": {"port": 80}, "periodSeconds": 30, "initialDelaySeconds": 60}}
    slow["readinessProbe"]["failureThreshold"] = 6

    said = drill("container-crash", app("web", slow), options="-v").said

    assert ("+ periodSeconds: 3 " in said, "+ failureThreshold: 60 " in said) == (True, True)


def test_a_label_names_no_service() -> None:
    """A policy that selects pods by the label `service` is no route."""
    selecting = {"podSelector": {"matchLabels": {"service": "web"}}, "policyTypes": ["Egress"]}
    policy = thing("NetworkPolicy", "out", "networking.k8s.io/v1", spec=selecting)

    assert "Not simulated" not in drill_cells("container-crash", app("web"), policy).said


def test_a_policy_that_may_allow_the_proxy_is_not_said_to_block_it() -> None:
    """That holds also beside a policy of the network plugin."""
    proxies = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "traefik"}}}
    rules = {"podSelector": {}, "ingress": [{"from": [proxies]}]}
    policy = thing("NetworkPolicy", "in", "networking.k8s.io/v1", spec=rules)
    other = thing("CiliumNetworkPolicy", "out", "cilium.io/v2", spec={})

    said = drill_cells("container-crash", app("web"), ingress(), policy, other, options="-v").said

    assert "Does NetworkPolicy/in let the proxy or load balancer of shop.example.com in?" in said


@pytest.mark.parametrize("condition", ["nc -z db 80; [ $? -ne 0 ]", "curl db:80 2>&1 | grep -q refused"])
def test_a_loop_that_tests_the_result_still_waits(condition: str) -> None:
    """The client alone does not decide when it ends."""
    web = app("web", pod=init(f"while {condition}; do sleep 1; done"))

    assert "blocks start of web" in drill_cells("worker-lost", web, app("db"), options="-v").said


def test_the_port_of_another_host_answers_no_question() -> None:
    """The container only waits for it."""
    web = app("web", NO_PROBE | {"args": ["wait-for-it", "-h", "auth", "-p", "80"]})

    assert "only if the pods listen on port 80" in drill("rollout", web, options="-v").said


def test_the_full_report_has_every_unknown_kind() -> None:
    """The first screen has only a few."""
    others = (thing(f"Kind{letter}", "x", "example.org/v1", spec={}) for letter in "ABCDE")

    assert "KindD, KindE." in drill_cells("container-crash", app("web"), *others, options="-v").said
