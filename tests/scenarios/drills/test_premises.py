"""A sentence that rests on an assumption of the drill says so, and names tell objects apart."""

import re
from itertools import chain
from typing import Any

import pytest
from support.kubernetes.builder import (
    HOSTNAME,
    NO_PROBE,
    RECREATE,
    ZONE,
    apart,
    app,
    autoscaler,
    budget,
    claim,
    default_class,
    disk,
    env,
    ingress,
    init,
    mounts,
    node,
    on_nodes,
    ports,
    postgres,
    requests,
    service,
    thing,
    with_metadata,
    workload,
)
from support.kubernetes.drills import drill, drill_cells

pytestmark = pytest.mark.slow

ONE_NODE = ["ReadWriteOnce"]


def test_a_volume_of_an_unknown_class_is_only_assumed_to_be_a_disk() -> None:
    """The stuck rollout is a question, and the remedy names the assumption."""
    objects = app("web", pod=mounts("data")), disk(), ingress()
    stuck, lost = drill_cells("rollout", *objects), drill_cells("worker-lost", *objects)

    assert ("question[disk-kind]" in stuck.said, "[multi-attach]" in stuck.said) == (True, False)
    assert "until you power off and delete the Node (assuming a network disk)" in lost.said


@pytest.mark.parametrize(
    ("provisioner", "remedy", "is_unknown"),
    [
        ("example.org/local-path-fast", "bring the node back", False),
        ("example.org/disks", "delete the Node", True),
    ],
)
def test_a_renamed_or_unknown_provisioner(provisioner: str, remedy: str, *, is_unknown: bool) -> None:
    """A known one is recognised by a part of its name, and an unknown one is named if a claim uses its class."""
    fast = thing("StorageClass", "fast", "storage.k8s.io/v1", provisioner=provisioner)
    idle = thing("StorageClass", "idle", "storage.k8s.io/v1", provisioner="example.org/other")
    data = claim("data", accessModes=ONE_NODE, storageClassName="fast")
    found = drill_cells("worker-lost", app("web", pod=mounts("data")), data, fast, idle, options="-v")

    assert found.cell()["action"].startswith(remedy)
    assert (f"does not know the provisioner {provisioner} of StorageClass/fast)." in found.said) == is_unknown


def test_a_persistent_volume_needs_no_assumption() -> None:
    """The manifests say what kind of volume it is."""
    spec = {"accessModes": ONE_NODE, "capacity": {"storage": "1Gi"}, "storageClassName": "ebs"}
    volume = thing("PersistentVolume", "v", spec=spec | {"csi": {"driver": "ebs.csi.aws.com", "volumeHandle": "v"}})
    objects = app("web", pod=mounts("data")), claim("data", accessModes=ONE_NODE, storageClassName="ebs"), volume
    found = drill_cells("worker-lost", *objects)

    assert "until you power off and delete the Node" in found.said
    assert "network disk" not in found.said


def test_assumed_zones_keep_no_pod_from_its_volume() -> None:
    """A class that binds at once would otherwise put the volume into another invented zone than the pinned pod."""
    at_once = thing("StorageClass", "iscsi", "storage.k8s.io/v1", provisioner="example.com/iscsi")
    pods = {name: {"nodeSelector": {HOSTNAME: name}} | mounts(name) for name in "ab"}
    claims = (claim(name, accessModes=ONE_NODE, storageClassName="iscsi") for name in pods)
    found = drill_cells("rollout", at_once, *claims, *(app(n, pod=p, strategy=RECREATE) for n, p in pods.items()))

    assert [row["broken"] for row in found.rows.values()] == [None, None]


def test_an_assumed_worker_has_the_name_that_a_pod_asks_for() -> None:
    """The pod runs, and waits for that worker when it is lost."""
    found = drill_cells("worker-lost", app("web", pod={"nodeName": "nas"}), options="-v")

    assert "nas is lost" in found.said
    assert found.cell()["action"] == "bring the node back"


def test_what_a_pod_waits_for_may_exist_outside_of_the_files() -> None:
    """Somebody may have made the volume by hand."""
    found = drill_cells("rollout", app("web", pod=mounts("data")), claim("data", storageClassName=""))

    assert found.titles == ["error[never-answers]: web may never answer"]
    assert "(assuming that the cluster has no other nodes, volumes or pods)" in found.said


def test_a_pending_pod_has_its_own_rule_and_the_deleted_node_in_its_message() -> None:
    """No fix is needed to name the field, and the message says why it counts fewer nodes."""
    found = drill_cells(
        "worker-lost", app("web", pod=on_nodes({HOSTNAME: ["a"]})), nodes=[*map(node, "abc")], options="-v"
    )

    assert "if you delete the Node, a new pod stays Pending: 0/2 nodes" in found.said
    assert f"(nodeAffinity: {HOSTNAME} In a)" in found.said


@pytest.mark.parametrize(("container", "says"), [(ports(80), "never opens its port"), ({}, "starts but never works")])
def test_only_a_pod_with_a_port_is_said_to_open_one(container: dict[str, object], says: str) -> None:
    """A Service alone does not show that anything listens."""
    found = drill_cells("bad-release", app("web", NO_PROBE | container))

    assert f"web is down when a new release {says}, until you roll" in found.data["findings"][0]["text"]


def test_an_invented_name_of_a_pod_is_not_printed() -> None:
    """Only a bare pod has its name in the manifests, so the others are counted by their workloads."""
    blocked = drill_cells("upgrade", postgres(1))
    huge = requests(cpu=64)
    bare = thing("Pod", "solo", spec={"containers": [{"name": "main", "image": "solo:1", **huge}]})
    pending = drill_cells("worker-lost", app("web", huge, replicas=2), bare, options="--set node_cpu=2 -v")

    assert "forbids the eviction of a pod of db. The budget" in blocked.said
    assert "2 pods of web cannot be scheduled" in pending.said
    assert "solo cannot be scheduled" in pending.said


def test_namesakes_are_told_apart() -> None:
    """They get their namespace, or their kind."""
    bots = (with_metadata(workload("vote-bot"), namespace=name) for name in "ab")
    found = drill_cells("worker-lost", *bots, workload("web"), workload("web", kind="StatefulSet", selector={"a": "b"}))

    assert "Not simulated: a/vote-bot, b/vote-bot" in found.said
    assert "Deployment/web has 1 replica" in found.said
    assert "StatefulSet/web has 1 replica" in found.said


def test_an_unwritten_namespace_is_no_mistake() -> None:
    """Whoever applies the files may choose it, for a Service as for a workload."""
    route = drill_cells("container-crash", app("web"), with_metadata(ingress(), namespace="shop"))
    canary = drill_cells("container-crash", app("web", namespace="shop"), workload("canary", selector={"app": "web"}))

    [note] = route.warned("missing-backend")
    assert note["severity"] == "question"
    assert "Service/web in shop, but it is not put into that namespace." in note["text"]
    assert "Is canary applied in the namespace shop? There Service/web would select its pods" in canary.said


def test_a_setting_is_the_cause_instead_of_the_field_that_it_overrides() -> None:
    """The written replicas are not what was drilled."""
    found = drill("container-crash", app("web", replicas=3), options="--set deployment/web.replicas=1 --twice all")

    assert found.fixes["second-pod"]["cause"] == "the setting deployment/web.replicas=1"


def test_the_pods_of_an_autoscaler_are_its_minimum() -> None:
    """It has more under load."""
    found = drill_cells("worker-lost", app("web", requests(cpu=1)), autoscaler(1, 5))

    assert "web scales down to 1 replica" in found.said


def test_an_operator_s_object_was_read_and_its_failover_is_assumed() -> None:
    """It is not listed as unchecked because it names a Service."""
    found = drill_cells("worker-lost", postgres(3, externalClusters=[{"service": "web"}]), service())

    assert "Not simulated" not in found.said
    assert "assumed to take 1m" in found.said


def test_what_certainly_goes_down_is_not_guessed_again() -> None:
    """The address of web also needs jobs, which is guessed to call web."""
    calling = app("web", env(JOBS_URL="http://jobs")), app("jobs", env(WEB_URL="http://web"))
    found = drill_cells("worker-lost", *calling, ingress(), options="--explain web")

    assert "affects shop.example.com may affect jobs " in found.said


def test_a_question_among_further_warnings_stays_a_question() -> None:
    """The title of its rule would say that no policy lets the proxy in."""
    allowed = [{"from": [{"namespaceSelector": {"matchLabels": {"role": "edge"}}}]}]
    policy = thing("NetworkPolicy", "edge", "networking.k8s.io/v1", spec={"podSelector": {}, "ingress": allowed})
    sites = ((app(name), ingress(name, f"{name}.example.com")) for name in "abcde")
    found = drill_cells("container-crash", policy, *chain(*sites), options="-v")

    assert "question[blocked-address]: Does NetworkPolicy/edge let the proxy" in found.said


def test_a_rule_may_select_by_a_label_that_the_controller_adds() -> None:
    """All these pods have both labels, so both rules give the same cells."""

    def report(key: str) -> str:
        term = {"topologyKey": HOSTNAME, "labelSelector": {"matchExpressions": [{"key": key, "operator": "Exists"}]}}
        pod = {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}}
        objects = app("web", pod=pod, replicas=2), app("db", replicas=2), app("cart")
        return drill_cells("rollout worker-lost", *objects, options="--workers 3").said

    assert report("pod-template-hash") == report("app")


def test_a_time_that_needs_several_fixes_says_so() -> None:
    """The early eviction alone would leave the initial delay of the probe."""
    slow = {"readinessProbe": {"httpGet": {"port": 80}, "initialDelaySeconds": 60}}
    said = drill("container-crash worker-lost", app("web", slow), options="-v").said

    assert "tried after the safe fixes before it web: Add tolerations that evict" in said
    assert "tried alone web: Add tolerations that evict" in drill("worker-lost", app("web"), options="-v").said


@pytest.mark.parametrize(
    ("name", "remedy", "assumed"),
    [
        ("nas-nfs", None, "StorageClass/nas-nfs is a shared file system, by the name."),
        ("fast", "delete the Node", "are network disks, each in one zone (the drill does not know StorageClass/fast)."),
    ],
)
def test_a_class_that_no_manifest_has(name: str, remedy: str | None, assumed: str) -> None:
    """The report says what it assumed, also where the name tells that no volume is ever attached."""
    data = claim("data", accessModes=ONE_NODE, storageClassName=name)
    found = drill_cells("worker-lost", app("web", pod=mounts("data")), data, options="-v")

    assert (found.cell()["action"] or None, assumed in found.said) == (remedy, True)


@pytest.mark.slow
def test_a_volume_that_a_claim_names_is_not_free() -> None:
    """A claim without a class gets a new volume, and does not take the one that another claim names."""
    share = {"accessModes": ONE_NODE, "capacity": {"storage": "1Gi"}, "nfs": {"server": "nas", "path": "/"}}
    named = claim("films", accessModes=ONE_NODE, storageClassName="", volumeName="nas")
    apps = app("db", pod=mounts("data")), app("web", pod=mounts("films"))

    found = drill_cells("worker-lost", *apps, disk(), named, thing("PersistentVolume", "nas", spec=share))

    assert (found.cell("web")["outcome"], found.cell("db")["action"]) == ("down", "delete the Node")
    assert "may never" not in found.said


@pytest.mark.slow
def test_the_cause_is_that_of_the_rollout_that_never_ends() -> None:
    """A missing probe causes an outage in the same event, but not the Multi-Attach error."""
    apps = (app(name, NO_PROBE, pod=mounts("data")) for name in ("db", "web"))

    said = drill("rollout", *apps, disk(), default_class(), options="--placements=8").said

    assert re.search(r"\[multi-attach\][^[]* rollout never ends", said)


@pytest.mark.slow
def test_a_warning_counts_the_others_with_the_same_setting() -> None:
    """A single pod is down after a crash anyway, so the warning does not name it."""
    always = {"imagePullPolicy": "Always"}

    said = drill_cells("", app("web", always, replicas=2), app("db", always), options="--workers=2 -v").said

    assert "web cannot restart without the registry" in said
    assert "1 other workload has that policy, too." in said


@pytest.mark.slow
def test_the_question_about_a_second_pod_knows_the_autoscaler() -> None:
    """Its maximum suggests that two may run."""
    said = drill("container-crash", app("web", requests(cpu="100m")), autoscaler(1, 6)).said

    assert "consider its autoscaler allows 6" in said


@pytest.mark.parametrize(
    ("key", "wanted", "avoiding"),
    [
        ("site", ["cloud"], on_nodes({"site": []}, "DoesNotExist")),
        ("site", ["cloud"], on_nodes({"site": ["cloud", "edge"]}, "NotIn")),
        (ZONE, ["a", "b"], on_nodes({ZONE: ["a", "b"]}, "NotIn")),
    ],
    ids=["DoesNotExist", "NotIn", "zones"],
)
def test_a_label_that_is_invented_for_one_pod_keeps_no_other_out(key: str, wanted: list[str], avoiding: Any) -> None:
    """The real cluster may have workers with the label and workers without it."""
    found = drill_cells("container-crash", app("web", pod=avoiding), app("db", pod=on_nodes({key: wanted})))

    assert "never answer" not in found.said
    assert found.outage("web") == found.outage("db")


def test_a_pod_that_fits_no_possible_or_given_node_never_answers() -> None:
    """Neither a pod that contradicts itself nor one that avoids all given nodes gets the benefit of the doubt."""
    avoiding, cloud = on_nodes({"site": []}, "DoesNotExist"), {"site": "cloud"}

    assert "never answer" in drill_cells("container-crash", app(pod=avoiding | {"nodeSelector": cloud})).said
    assert "never answer" in drill_cells("container-crash", app(pod=avoiding), nodes=[node("a", cloud)]).said


def test_only_the_disks_of_the_named_workloads_are_named() -> None:
    """A client of a workload with a disk is not said to have one, and the classes of other claims are no reason."""
    db = workload(
        "db", kind="StatefulSet", volumeClaimTemplates=[claim("own", accessModes=ONE_NODE, storageClassName="fast")]
    )
    web = app("web", pod=init("until nc -z db 80; do sleep 1; done") | mounts("films"))
    found = drill_cells("worker-lost", db, service("db"), web, claim("films", storageClassName="other"), options="-v")

    assert (
        "The volumes of db are network disks, each in one zone (the drill does not know StorageClass/fast)."
        in found.said
    )


@pytest.mark.parametrize(
    ("name", "remedy"),
    [("local-path", "bring the node back"), ("${CLASS}", "delete the Node"), ("static", "delete the Node")],
)
def test_the_storage_class_of_an_operator_s_object(name: str, remedy: str) -> None:
    """It counts, unless it is a placeholder or has volumes that may fit only the operator's own claim."""
    spec = {"accessModes": ONE_NODE, "capacity": {"storage": "1Gi"}, "nfs": {"server": "nas", "path": "/"}}
    spec |= {"storageClassName": "static", "claimRef": {"namespace": "default", "name": "db-1"}}
    static = thing("StorageClass", "static", "storage.k8s.io/v1", provisioner="kubernetes.io/no-provisioner")
    db = postgres(1, storage={"storageClass": name})
    found = drill_cells("worker-lost", db, static, thing("PersistentVolume", "nas", spec=spec))

    assert found.cell("db-rw")["action"].startswith(remedy)
    assert ("assuming a network disk" in found.said) == (name != "local-path")


@pytest.mark.parametrize(
    ("source", "is_left"), [({"hostPath": {"path": "/d"}}, True), ({"nfs": {"server": "n"}}, False)]
)
def test_a_host_path_behind_a_claim_stays_behind(source: dict[str, object], *, is_left: bool) -> None:
    """The report says so, and an earlier eviction names what it may cost the data on either volume."""
    volume = thing("PersistentVolume", "v", spec={"accessModes": ONE_NODE, "capacity": {"storage": "1Gi"}, **source})

    found = drill("worker-lost", app("db", pod=mounts("data"), strategy=RECREATE), disk(), volume)

    assert ("db can run on another node, although its data stays behind" in found.said) == is_left
    assert found.kinds("questions") == ["leave-lost-nodes-early"]
    assert ("lose the data" in str(found.fixes["leave-lost-nodes-early"])) == is_left


@pytest.mark.parametrize(
    ("name", "outcome"), [("bus-zookeeper", "never"), ("zookeeper-ui", "some"), ("to-etcd", "some")]
)
def test_a_voting_program_in_the_image_of_a_product(name: str, outcome: str) -> None:
    """The command has to agree with the end of the name, because the rest may be the name of a release."""
    members = app(
        name, {"image": "bus:1", "args": ["start", "zookeeper"]}, kind="StatefulSet", replicas=3, pod=apart(name)
    )

    assert drill_cells("zone-lost", members, budget(name, maxUnavailable=1)).cell(name)["outcome"] == outcome


def test_a_pod_that_avoids_a_label_of_every_node_is_no_invention() -> None:
    """All workers run Linux."""
    web = app("web", pod=on_nodes({"kubernetes.io/os": ["linux"]}, "NotIn"))

    assert "web may never answer" in drill_cells("container-crash", web).said


def test_an_invented_claim_takes_no_volume_of_a_real_one() -> None:
    """The manifests have one volume, for their only claim."""
    modes = ["ReadWriteMany"]
    volume = thing("PersistentVolume", "v", spec={"accessModes": modes, "capacity": {"storage": "1Gi"}, "nfs": {}})
    apps = app("a", pod=mounts("elsewhere")), app("b", pod=mounts("data")), app("c", pod=mounts("elsewhere"))

    assert "never answer" not in drill_cells("container-crash", *apps, claim("data", accessModes=modes), volume).said
