"""A flaw fails wherever it stands and however bad it is, and what may be meant so still passes."""

from pathlib import Path

import pytest
from support.harness.commands import Ran, run_on
from support.kubernetes.builder import (
    HOSTNAME,
    ZONE,
    Object,
    apart,
    as_text,
    autoscaler,
    bare_pod,
    cron_job,
    init,
    job,
    probe,
    quota,
    said,
    service,
    thing,
    with_metadata,
    workload,
)
from support.kubernetes.flaws import CONF, SMALL, SURGE, TWO_NODES, reads_key, waits_for, web, worker

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

CRASH = "prove --event=container-crash"
API = workload("api"), service("api")
SECRET = thing("Secret", "conf", stringData={"color": "red"})
KARPENTER = {"karpenter.sh/nodepool": "a"}
TAINTS = [{"key": "gpu", "effect": "NoSchedule"}]


def mistakes_of(ran: Ran) -> list[str]:
    """Return the effect and the code of each mistake."""
    return [f"{each['effect']} {each['code']}" for each in ran.data["mistakes"]]


def hourly(container: Object | None = None, **fields: object) -> Object:
    """Return a CronJob."""
    return cron_job(job("task", container), "0 * * * *", **fields)


def limited(memory: str) -> Object:
    """Return the fields of a container with a limit."""
    return {"resources": {"limits": {"memory": memory}}}


def as_user(user: object) -> Object:
    """Return the fields of a container that runs as a user."""
    return {"securityContext": {"runAsUser": user}}


def exported(manifest: Object) -> Object:
    """Return an object as a cluster has stored it."""
    return with_metadata(manifest, uid="00000000-0000-4000-8000-000000000001")


def begins_within(memory):
    """Return the part of a pod whose init container has a memory limit."""
    return {"initContainers": [{"name": "setup", "image": "setup:1", "resources": {"limits": {"memory": memory}}}]}


TWINS = {
    "a tiny limit in a CronJob": ("tiny-limit", hourly(limited("512m")), hourly(limited("512Mi"))),
    "a tiny limit in a CronJob that runs": ("tiny-limit", hourly(limited("1")), hourly(limited("1"), suspend=True)),
    "a tiny limit in an init container": (
        "tiny-limit",
        job(pod=begins_within("512m")),
        job(pod=begins_within("512Mi")),
    ),
    "a closed port in a Job": ("closed-port", job(pod=waits_for("api", 8080)), job(pod=waits_for("api"))),
    "a closed port in a Job that has pods": (
        "closed-port",
        job(pod=waits_for("api", 8080), parallelism=2),
        job(pod=waits_for("api", 8080), parallelism=0),
    ),
    "a key of a ConfigMap in a CronJob": ("missing-key", hourly(reads_key("colour")), hourly(reads_key("color"))),
    "a key of a Secret in a pod": (
        "missing-key",
        bare_pod("task", reads_key("colour", "secretKeyRef")),
        bare_pod("task", reads_key("color", "secretKeyRef")),
    ),
    "a type in an export": ("invalid-field", exported(web(as_user("1000"))), exported(web(as_user(1000)))),
    "a type in an exported CronJob": ("invalid-field", exported(hourly(as_user("1"))), exported(hourly(as_user(1)))),
    "a misspelt annotation": ("idle-annotation", web(marks=said(need="api")), web(marks=said(needs="api"))),
}


@pytest.mark.parametrize("name", TWINS)
def test_a_mistake_fails_in_every_template(name: str) -> None:
    """It is reported once, and its mended twin has none."""
    code, *twins = TWINS[name]

    flawed, mended = (run_on(CRASH, each, *API, CONF, SECRET) for each in twins)

    assert (flawed.code, mistakes_of(flawed)) == (1, [f"fails {code}"])
    assert (mended.code, mistakes_of(mended)) == (0, [])


def test_a_key_of_an_unmounted_volume_is_not_needed() -> None:
    """The kubelet skips such a volume."""
    volumes = {"volumes": [{"name": "conf", "configMap": {"name": "conf", "items": [{"key": "a", "path": "a"}]}}]}
    mounts = {"volumeMounts": [{"name": "conf", "mountPath": "/conf"}]}

    assert mistakes_of(run_on(CRASH, web(), CONF, job(pod=volumes))) == []
    assert mistakes_of(run_on(CRASH, web(), CONF, job("task", mounts, pod=volumes))) == ["fails missing-key"]


def test_a_copy_of_an_annotation_only_warns() -> None:
    """kustomize's commonAnnotations puts it on every object, and so also where it has its effect."""
    marks = said(needs="kubernetes: requests")

    assert mistakes_of(run_on(CRASH, web(marks=marks), service(marks=marks))) == ["warns idle-annotation"]
    assert mistakes_of(run_on(CRASH, web(), service(marks=marks))) == ["fails idle-annotation"]


def test_an_export_may_have_what_only_an_older_cluster_accepts() -> None:
    """Only the types in its pod template are checked."""
    old = thing("Ingress", "front", "extensions/v1beta1", spec={})

    assert run_on(CRASH, exported(web(as_user(1000))), exported(old)).code == 0


def applied(first: list[Object], second: list[Object]) -> Ran:
    """Check some objects with the action `apply` for others."""
    Path("first.yaml").write_text(as_text(*first))
    Path("next.yaml").write_text(as_text(*second))
    Path("a.check.yaml").write_text(
        "manifests: [first.yaml]\nactions: [{apply: next.yaml}]\nproperties: [no-double-binding]\n"
        "faults: {crash-container: 0, stop-control-plane: 0}\n"
    )
    return run_on("prove a.check.yaml")


def test_the_files_of_apply_are_judged_beside_what_is_there() -> None:
    """A mistake is reported once, also if both versions have it, and the second need not repeat the other objects."""
    flawed, sound = workload("web", as_user("1000")), workload()

    for first in (sound, flawed):
        ran = applied([first], [flawed])
        assert (ran.code, mistakes_of(ran)) == (1, ["fails invalid-field"])
        assert ran.said.count("write it without quotes") == 1
    assert mistakes_of(applied([sound, CONF], [job("task", reads_key("colour"))])) == ["fails missing-key"]
    assert mistakes_of(applied([sound, service()], [service(), workload("cart")])) == []


@pytest.mark.parametrize(("port", "image", "code"), [(8080, "web:2", 1), (8080, "web:1", 0), (80, "web:2", 0)])
def test_an_old_mistake_counts_if_its_workload_rolls_out(port: int, image: str, code: int) -> None:
    """The new pods would wait for ever, while another change of the object starts none."""
    Path("old.yaml").write_text(as_text(web(pod=waits_for("api", port)), *API))
    new = with_metadata(web({"image": image}, pod=waits_for("api", port)), labels={"chart": "two"})

    assert run_on(f"{CRASH} --from=old.yaml", new, *API).code == code


def test_a_key_that_a_change_removes_is_reported_once() -> None:
    """The rule for changes knows more."""
    Path("old.yaml").write_text(as_text(web(), hourly(reads_key("color")), CONF))

    ran = run_on(f"{CRASH} --from=old.yaml", web(), hourly(reads_key("color")), CONF | {"data": {"hue": "red"}})

    assert mistakes_of(ran) == ["fails lost-name"]


@pytest.mark.parametrize(("largest", "code"), [(8, 1), (6, 1), (5, 0)])
def test_a_maximum_beyond_a_quota_fails(largest: int, code: int) -> None:
    """It is no better than one that fills the quota."""
    objects = web(SMALL, strategy=SURGE), autoscaler(2, largest), quota({"pods": "6"})

    assert run_on("prove --event=rollout", *objects).code == code


def test_a_maximum_beyond_the_nodes_passes() -> None:
    """The one that `helm create` writes fits on no small cluster."""
    objects = web({"resources": {"requests": {"cpu": "1"}}}), autoscaler(1, 100)

    assert run_on("prove --event=rollout", *objects, nodes=TWO_NODES).code == 0


@pytest.mark.parametrize(("tolerations", "code"), [([], 1), ([{"key": "gpu", "operator": "Exists"}], 0)])
def test_only_a_pool_that_the_pod_can_use_excuses_the_maximum(tolerations: list[Object], code: int) -> None:
    """The rollout needs a third node, and Karpenter may add one that is larger than the pool's own."""
    pod = {**apart(), "tolerations": tolerations}
    nodes = *TWO_NODES, worker("gpu", KARPENTER, cpu="50m", taints=TAINTS)
    objects = web(SMALL, replicas=1, strategy=SURGE, pod=pod), autoscaler(1, 2)

    assert run_on("prove --event=rollout", *objects, nodes=nodes).code == code


IN_POOL = {"nodeSelector": {"pool": "a"}}
ONE_IN_POOL = worker("n1", {"pool": "a"}), worker("n2")
PINS = {
    "two replicas on one node": (1, web(pod=IN_POOL), ONE_IN_POOL),
    "two replicas on two nodes": (0, web(pod=IN_POOL), (*ONE_IN_POOL, worker("n3", {"pool": "a"}))),
    "a pool that can grow": (0, web(pod=IN_POOL), (worker("n1", {"pool": "a", **KARPENTER}), worker("n2"))),
    "one replica beside its data": (0, web(replicas=1, pod={"nodeSelector": {HOSTNAME: "n1"}}), TWO_NODES),
    "assumed nodes": (0, web(pod={"nodeSelector": {HOSTNAME: "n1"}}), ()),
}


@pytest.mark.parametrize("name", PINS)
def test_several_replicas_must_outlast_a_given_node(name: str) -> None:
    """A single one may be bound to its node on purpose."""
    code, deployment, nodes = PINS[name]

    assert run_on("prove --event=worker-lost", deployment, nodes=nodes).code == code


def test_a_cluster_of_one_node_is_not_refuted_for_that() -> None:
    """No change of the manifests could help."""
    assert run_on("prove", web(), nodes=[worker("n1")]).code == 0


def test_a_deployment_may_belong_to_its_zone() -> None:
    """Each zone may have one of its own."""
    nodes = [worker(f"n{number}", {ZONE: zone}) for number, zone in enumerate("aabb")]
    objects = (workload(f"web-{zone}", replicas=2, pod={"nodeSelector": {ZONE: zone}}) for zone in "ab")

    assert run_on("prove --event=zone-lost", *objects, nodes=nodes).code == 0


HEADLESS = service(clusterIP="None")
OWN_CALLS = {
    "always": (1, web(pod=waits_for("web")), service()),
    "for readiness": (1, web(probe("readiness", "curl", "http://web:80")), service()),
    "with unready addresses": (
        0,
        web(probe("readiness", "curl", "http://web")),
        service(publishNotReadyAddresses=True),
    ),
    "a wrong port": (1, web(probe("readiness", "curl", "http://web:81")), service(publishNotReadyAddresses=True)),
    "rejected": (0, web(pod=waits_for("web"), marks=said(needs="web: nothing")), service()),
    "in a branch": (0, web(pod=init('if [ "$FIRST" != 1 ]; then nc -z web 80; fi')), service()),
    "with a way out": (0, web(pod=init("nc -z web 80 || true")), service()),
    "only for liveness": (0, web(probe("liveness", "curl", "http://web:80")), service()),
    "its own name": (
        0,
        workload(
            "web",
            probe("readiness", "curl", "http://web-0.web.default.svc.cluster.local:80"),
            kind="StatefulSet",
            serviceName="web",
        ),
        HEADLESS,
    ),
}


@pytest.mark.parametrize("name", OWN_CALLS)
def test_only_a_certain_wait_for_the_own_service_refutes(name: str) -> None:
    """No pod is ever the first to answer it."""
    code, *objects = OWN_CALLS[name]

    assert run_on("prove --event=all-pods-restart", *objects).code == code
