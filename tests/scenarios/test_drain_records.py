"""`drill --drain` accounts for every pod on the node, and its exit code is the answer."""

from copy import deepcopy
from pathlib import Path

import pytest
from support.kubernetes.dumps import NODES, Object, ago, budget, changed, condition, drill, node, pod, workload

from clusterproof.checker.cli import main

ADMISSION = "admissionregistration.k8s.io/v1"
EXIT_CODES = {"yes": 0, "no": 1, "yes-if": 3, "hangs-unless": 3}
CLOSED = {"disruptionsAllowed": 0, "currentHealthy": 1, "desiredHealthy": 1, "expectedPods": 1}


def thing(version: str, kind: str, name: str, **fields: object) -> Object:
    """Return an object of a cluster."""
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, "uid": name}, **fields}


def web(second: str = "n2", cpu: str = "100m", **spec: object) -> list[Object]:
    """Return a Deployment with a pod on n1, a second pod, and a budget that lets one go at a time."""
    deployment, service = workload("web", cpu=cpu)
    deployment["spec"]["template"]["spec"] |= spec
    pods = (changed(pod(name, on, cpu=cpu), "spec", **spec) for name, on in (("web-a", "n1"), ("web-b", second)))
    return [deployment, service, *pods, budget("web", minAvailable=1)]


def rules(resource: str, operation: str = "CREATE") -> list[Object]:
    """Return the rules of a webhook or a policy."""
    return [{"apiGroups": [""], "apiVersions": ["v1"], "operations": [operation], "resources": [resource]}]


def webhook(resource: str, operation: str = "CREATE", **fields: object) -> Object:
    """Return a webhook that the Service guard answers."""
    client = {"service": {"name": "guard", "namespace": "default", "port": 80}}
    hook = {"name": "guard.example.com", "clientConfig": client, "rules": rules(resource, operation), **fields}
    return thing(ADMISSION, "ValidatingWebhookConfiguration", "guard", webhooks=[hook])


def policy(resource: str, action: str = "Deny") -> list[Object]:
    """Return an admission policy and its binding."""
    match = {"matchConstraints": {"resourceRules": rules(resource)}}
    binding = {"policyName": "rules", "validationActions": [action]}
    return [
        thing(ADMISSION, "ValidatingAdmissionPolicy", "rules", spec=match),
        thing(ADMISSION, "ValidatingAdmissionPolicyBinding", "rules", spec=binding),
    ]


def owned(item: Object, kind: str) -> Object:
    """Return an object with a controller."""
    return changed(item, ownerReferences=[{"apiVersion": "v1", "kind": kind, "name": "boss", "controller": True}])


def job(failed: int = 0, **spec: object) -> list[Object]:
    """Return the Job of a CronJob, and its pod on n1."""
    made = owned(thing("batch/v1", "Job", "batch", spec=spec, status={"failed": failed}), "CronJob")
    return [made, changed(pod("batch-a", "n1", owner="Job"), "spec", restartPolicy="Never")]


def labelled(objects: list[Object]) -> list[Object]:
    """Give the pods a label that their template lacks, and let the budget select it."""
    deployment, service, *pods, _ = deepcopy(objects)
    for each in pods:
        each["metadata"]["labels"]["tier"] = "gold"
    return [deployment, service, *pods, budget("web", minAvailable=1, selector={"matchLabels": {"tier": "gold"}})]


def relabelled() -> list[Object]:
    """Return web on n1, with a budget for a label that has another value in the template."""
    objects = labelled(web("n1"))
    objects[0]["spec"]["template"]["metadata"]["labels"]["tier"] = "silver"
    return objects


def disks(labels: Object | None = None, limit: int = 2) -> list[Object]:
    """Return a StatefulSet with two pods on n1. Only n2 is open; it has the third, and can attach `limit` volumes."""
    modes = {"accessModes": ["ReadWriteOnce"], "storageClassName": ""}
    claim = {**modes, "resources": {"requests": {"storage": "1Gi"}}}
    templates = [{"metadata": {"name": "data"}, "spec": claim}]
    drivers = [{"name": "disk", "allocatable": {"count": limit}}]
    objects = [
        changed(workload("db", 3, "StatefulSet")[0], "spec", volumeClaimTemplates=templates),
        budget("db", maxUnavailable=1),
        thing("storage.k8s.io/v1", "CSINode", "n2", spec={"drivers": drivers}),
        CORDONED,
    ]
    for name, on in (("db-0", "n1"), ("db-1", "n1"), ("db-2", "n2")):
        volume = {**modes, "capacity": {"storage": "1Gi"}, "csi": {"driver": "disk", "volumeHandle": name}}
        mounted = [{"name": "data", "persistentVolumeClaim": {"claimName": f"data-{name}"}}]
        objects += [
            changed(pod(name, on, owner="StatefulSet"), "spec", volumes=mounted),
            thing("v1", "PersistentVolumeClaim", f"data-{name}", spec={**claim, "volumeName": name}),
            changed(thing("v1", "PersistentVolume", name, spec=volume), labels=labels if on == "n1" else None),
        ]
    return objects


def huge_pages(quota: str) -> list[Object]:
    """Return two pods on n1 that use 2Mi of huge pages each, and a quota."""
    nodes = deepcopy(NODES)
    for each in nodes:
        each["status"]["allocatable"]["hugepages-2Mi"] = "1Gi"
    container = {"name": "web", "image": "web:1", "resources": {"limits": {"cpu": "1", "hugepages-2Mi": "2Mi"}}}
    limited = thing("v1", "ResourceQuota", "team", spec={"hard": {"hugepages-2Mi": quota}})
    return [*nodes, *web("n1", containers=[container]), limited]


def neighbour(held: str, **spec: object) -> list[Object]:
    """Return a Job on the only open node, whose pod asks for no cpu and still holds some."""
    made, running = job()
    running["status"]["containerStatuses"][0]["resources"] = {"requests": {"cpu": held}}
    return [made, changed(running, "spec", nodeName="n2", **spec), CORDONED]


def with_fields(objects: list[Object], kind: str, part: str, **fields: object) -> list[Object]:
    """Give all objects of a kind further fields."""
    return [changed({part: {}} | each, part, **fields) if each["kind"] == kind else each for each in objects]


def attachment(volume: str) -> Object:
    """Return the attachment of a volume to n2."""
    spec = {"attacher": "disk", "nodeName": "n2", "source": {"persistentVolumeName": volume}}
    return thing("storage.k8s.io/v1", "VolumeAttachment", volume, spec=spec)


def lease(name: str, age: int) -> Object:
    """Return a Lease in kube-system."""
    spec = {"leaseDurationSeconds": 15, "renewTime": ago(age)}
    return changed(thing("coordination.k8s.io/v1", "Lease", name, spec=spec), namespace="kube-system")


def partitioned(current: str) -> list[Object]:
    """Return a StatefulSet whose pods are all below its partition, and have the revision r1."""
    objects = with_fields(disks(limit=3), "StatefulSet", "spec", updateStrategy={"rollingUpdate": {"partition": 3}})
    return with_fields(objects, "StatefulSet", "status", replicas=3, readyReplicas=3, currentRevision=current)


def tolerating(key: str, *tainted: str) -> list[Object]:
    """Return tainted nodes, and two pods on n1 with a toleration that their template lacks."""
    nodes = (node(name, taints=[{"key": key, "effect": "NoSchedule"}]) for name in tainted)
    return [*nodes, *with_fields(web("n1"), "Pod", "spec", tolerations=[{"key": key, "operator": "Exists"}])]


PENDING = changed(pod("batch-a", "", owner="Job", cpu="4"), "spec", restartPolicy="Never")
DRIVER_ON_N1 = thing("storage.k8s.io/v1", "CSINode", "n1", spec={"drivers": [{"name": "disk"}]})
NO_REPLICA_SET = [condition("Progressing", False, reason="ReplicaSetCreateError")]
HEAVY = thing("node.k8s.io/v1", "RuntimeClass", "heavy", overhead={"podFixed": {"cpu": "4"}})
CORDONED = node("n3", unschedulable=True)
OLD_ZONE = "failure-domain.beta.kubernetes.io/zone"
SANDBOX = thing("node.k8s.io/v1", "RuntimeClass", "sandbox", scheduling={"nodeSelector": {"sandbox": "yes"}})
URGENT = thing("scheduling.k8s.io/v1", "PriorityClass", "urgent", value=9)
OF_CACHE = {"matchLabels": {"app": "cache"}}
BESIDE_CACHE = {
    "requiredDuringSchedulingIgnoredDuringExecution": [
        {"labelSelector": OF_CACHE, "topologyKey": "kubernetes.io/hostname"}
    ]
}
CACHE = [*workload("cache"), pod("cache-a", "n1"), pod("cache-b", "n3"), webhook("pods", objectSelector=OF_CACHE)]
GUARD = [*workload("guard", 1), pod("guard-a", "n3")]
SETTINGS = {"volumes": [{"name": "settings", "configMap": {"name": "settings"}}]}
CLAIM = {"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]}
SECRET = {"volumes": [{"name": "login", "secret": {"secretName": "login"}}]}
UNREAD_VOLUME = thing(
    "v1",
    "PersistentVolumeClaim",
    "data",
    spec={"accessModes": ["ReadWriteOnce"], "volumeName": "data", "resources": {"requests": {"storage": "1Gi"}}},
)
OTHER_MAP = thing("v1", "ConfigMap", "other")
AUTOSCALER = thing("v1", "ConfigMap", "cluster-autoscaler-status")
SMALL_NODES = [node("n2", cpu="1"), node("n3", cpu="1")]
ONLY_N1 = {"nodeSelector": {"kubernetes.io/hostname": "n1"}}
IGNORE = {"rules": [{"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget"}]}]}
AGENT = [workload("agent", kind="DaemonSet")[0], pod("agent-a", "n1", owner="DaemonSet")]
CRASHING = [*workload("demo", 1), pod("demo-a", "n3", waiting="CrashLoopBackOff")]
SHARED_BUDGET = [
    workload("api")[0],
    pod("api-a", "n1"),
    pod("api-b", "n2"),
    *web(**SETTINGS)[:-1],
    budget("all", minAvailable=3, selector={}),
    OTHER_MAP,
]

STATES = {
    "one after the other": (web("n1"), "yes", "2 replaced"),
    "broken elsewhere": ([*web(), *CRASHING], "yes", "nothing goes down"),
    "a deleted ConfigMap": ([*web("n1", **SETTINGS), OTHER_MAP], "no", "ConfigMap/settings does not exist"),
    "an unread ConfigMap": (web("n1", **SETTINGS), "yes-if", "ConfigMap/settings, which was not read"),
    "ConfigMaps of another namespace": ([*web("n1", **SETTINGS), changed(OTHER_MAP, namespace="x")], "yes-if", "read"),
    "nothing waits for the replacement": ([*web(**SETTINGS), OTHER_MAP], "yes", "no replacement runs"),
    "an unlucky order": (SHARED_BUDGET, "no", "Pod/web-a gets no replacement"),
    "Secrets are never complete": ([*web("n1", **SECRET), thing("v1", "Secret", "other")], "yes", "Secrets exist"),
    "a deleted ServiceAccount": (
        [*web("n1", serviceAccountName="web"), thing("v1", "ServiceAccount", "default")],
        "no",
        "ServiceAccount/web does not exist",
    ),
    "a claim without its volume": (web(**CLAIM), "yes-if", "PersistentVolumeClaim/data"),
    "room for another volume": (disks(), "yes", "nothing goes down"),
    "no CSINodes": ([each for each in disks() if each["kind"] != "CSINode"], "yes", "or CSINode matters"),
    "too many volumes": (disks(limit=1), "no", "exceed max volume count"),
    "an old zone label": (disks({OLD_ZONE: "a"}), "no", "volume node affinity"),
    "an old label for two zones": (disks({OLD_ZONE: "a__b"}), "yes", "nothing goes down"),
    "a quota on huge pages": (huge_pages("2Mi"), "no", "exceeds hugepages-2Mi"),
    "a changed RuntimeClass": ([*web("n1", runtimeClassName="sandbox"), SANDBOX], "no", "node affinity"),
    "another RuntimeClass": ([*web("n1"), SANDBOX], "yes", "2 replaced"),
    "a resize in progress": ([*web("n1", "2"), *neighbour("3")], "no", "Insufficient cpu"),
    "a preempted Job": (
        [*web("n1", "2", priorityClassName="urgent"), URGENT, job(backoffLimit=0)[0], *neighbour("3")[1:]],
        "no",
        "Job/batch fails",
    ),
    "a preemption among low priorities": (
        [*web("n1", "2", priorityClassName="urgent"), URGENT, *neighbour("3"), *GUARD],
        "yes",
        "preempts batch-a",
    ),
    "a new overhead": ([*web("n1", runtimeClassName="heavy"), HEAVY], "no", "Insufficient cpu"),
    "a gate is only named": (web("n1", hostUsers=False), "yes", "pass the kubelet's admission (hostUsers)"),
    "a conflict with a RuntimeClass": (
        [*web("n1", runtimeClassName="heavy", overhead={"cpu": "1"}), HEAVY],
        "no",
        "its overhead differs",
    ),
    "a lost claim": (with_fields(disks(), "PersistentVolumeClaim", "status", phase="Lost"), "no", "lost its volume"),
    "an attachment without a pod": ([*disks(), attachment("old")], "no", "exceed max volume count"),
    "the attachment of a pod": ([*disks(), attachment("db-2"), DRIVER_ON_N1], "yes", "nothing goes down"),
    "no CSI driver": (
        [*with_fields(disks(), "CSINode", "spec", drivers=None), DRIVER_ON_N1],
        "yes-if",
        "n2 lacks the CSI driver disk",
    ),
    "a toleration that the template lacks": (tolerating("spot", "n2", "n3"), "yes-if", "a toleration of spot"),
    "a toleration that is not needed": (tolerating("spot", "n2"), "yes", "2 replaced"),
    "a raised partition": (partitioned("r0"), "yes-if", "revision r0"),
    "a partition without a rollout": (partitioned("r1"), "yes", "2 replaced"),
    "a rollout that cannot begin": (
        with_fields(web("n1"), "Deployment", "status", replicas=2, readyReplicas=2, conditions=NO_REPLICA_SET),
        "yes-if",
        "earlier template",
    ),
    "no scheduler": ([*web("n1"), lease("kube-scheduler", 600), lease("api", 0)], "yes-if", "kube-scheduler runs"),
    "another old Lease": ([*web("n1"), lease("kube-scheduler", 600), lease("old", 6000)], "yes", "2 replaced"),
    "a Pending pod": ([*web("n1"), CORDONED, PENDING], "yes", "2 replaced"),
    "a nominated pod": (
        [*web("n1"), CORDONED, changed(PENDING, "status", nominatedNodeName="n2")],
        "yes-if",
        "Pod/batch-a may take",
    ),
    "a Pending pod with the same claim": (
        [*disks(), changed(PENDING, "spec", volumes=[{"persistentVolumeClaim": {"claimName": "data-db-0"}}])],
        "yes-if",
        "Pod/batch-a may take",
    ),
    "a slow preemption": (
        [*web("n1", "2", priorityClassName="urgent"), URGENT, *neighbour("3", terminationGracePeriodSeconds=7200)],
        "yes-if",
        "Job/batch stops early",
    ),
    "affinity to a doubtful pod": (
        [*web("n1", affinity={"podAffinity": BESIDE_CACHE}), *CACHE, *GUARD, CORDONED],
        "yes-if",
        "guard admits new pods",
    ),
    "a held pod keeps answering": (relabelled(), "no", "the drain of n1 hangs."),
    "an unread volume of two pods": (
        [*web("n1", **CLAIM), UNREAD_VOLUME],
        "hangs-unless",
        "n1, unless another node can use the volume of PersistentVolumeClaim/data, which was not read.",
    ),
    "another scheduler": (web("n1", schedulerName="other"), "yes-if", "schedulerName"),
    "a label that the template lacks": (labelled(web("n1")), "yes-if", "adds the label tier"),
    "a webhook without its Service": ([*web("n1"), webhook("pods")], "no", "Service/guard does not exist"),
    "a webhook that may fail": ([*web("n1"), webhook("pods", failurePolicy="Ignore")], "yes", "2 replaced"),
    "a webhook on evictions": ([*web(), *GUARD, webhook("pods/eviction")], "yes-if", "guard admits evictions"),
    "a webhook on deletions": ([*web(), webhook("pods", "DELETE")], "no", "refuses the deletion"),
    "a webhook on nodes": ([*web(), webhook("nodes", "UPDATE")], "no", "the cordon is refused"),
    "a webhook on new pods": ([*web(), *GUARD, webhook("pods")], "yes", "guard admits new pods"),
    "a policy": ([*web(), *policy("pods")], "yes-if", "ValidatingAdmissionPolicy/rules"),
    "a policy that warns": ([*web(), *policy("pods", "Warn")], "yes", "nothing goes down"),
    "a policy on Services": ([*web(), *policy("services")], "yes", "nothing goes down"),
    "no room": ([*web("n1", "2"), *SMALL_NODES], "no", "Insufficient cpu"),
    "an autoscaler": ([*web("n1", "2"), *SMALL_NODES, AUTOSCALER], "hangs-unless", "adds a node"),
    "an autoscaler that cannot help": ([*web("n1", **ONLY_N1), AUTOSCALER], "no", "node affinity"),
    "an operator's budget": ([*web(), owned(budget("web", minAvailable=2), "Kafka")], "hangs-unless", "Kafka/boss"),
    "a Deployment's budget": (
        [*web()[:-1], owned(budget("web", minAvailable=2), "Deployment")],
        "no",
        "requires 2 healthy",
    ),
    "a closed budget": ([*web(), *job(), budget("batch", CLOSED, minAvailable=0)], "no", "PodDisruptionBudget/batch"),
    "no budget in the dump": (web()[:-1], "yes-if", "no unread PodDisruptionBudget"),
    "a starting sibling": ([*web(), pod("web-b", "n2", ready=False, age=5)], "yes-if", "Pod/web-b becomes ready"),
    "a Job with retries": ([*web(), *job()], "yes", "Job/batch is interrupted"),
    "a Job's last retry": ([*web(), *job(2, backoffLimit=2)], "no", "Job/batch fails"),
    "a Job that ignores drains": ([*web(), *job(backoffLimit=0, podFailurePolicy=IGNORE)], "yes", "interrupted"),
    "a long grace period": (web(terminationGracePeriodSeconds=7200), "yes-if", "up to 2h"),
    "an emptyDir": (web(volumes=[{"name": "cache", "emptyDir": {}}]), "yes", "web-a: the data in emptyDir"),
    "a DaemonSet that is gone": ([*web(), *AGENT, pod("old-a", "n1", owner="DaemonSet")], "no", "DaemonSet/old"),
    "a NotReady node": ([*web(), node("n1", "a", condition("Ready", "Unknown"))], "no", "n1 is NotReady"),
    "no workload": ([*job(), budget("other", minAvailable=0)], "yes", "1 pod on n1"),
    "the control plane": (
        [*web(), changed(node("n1"), labels={"node-role.kubernetes.io/control-plane": ""})],
        "yes",
        "1 replaced",
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", STATES)
def test_the_verdict_follows_from_the_pods(tmp_path: Path, name: str) -> None:
    """The exit code is the verdict, and the report names the reason."""
    objects, verdict, words = STATES[name]

    found = drill(tmp_path, [*NODES, *objects], "--drain=n1")
    data = found.data

    report = found.ran.screen
    assert (data["drain"]["verdict"], data["exit_code"]) == (verdict, EXIT_CODES[verdict]), report
    assert words in report


def test_every_pod_has_a_record(tmp_path: Path) -> None:
    """Pods that kubectl skips have one, too, and a yes ends with its command."""
    static = changed(pod("etcd-n1", "n1", owner="Node"), annotations={"kubernetes.io/config.mirror": "1"})

    found = drill(tmp_path, [*NODES, *web(), *AGENT, static], "--drain=n1", "--drain=n2")
    drain = found.data["drain"]

    assert [(each["name"], each["kubectl"], each["eviction"]) for each in drain["pods"]] == [
        ("web-a", "evicts", 201),
        ("web-b", "evicts", 201),
        ("agent-a", "skips", None),
        ("etcd-n1", "skips", None),
    ]
    assert (drain["seconds"], drain["max_seconds"]) == (10, 70)
    assert found.ran.out.endswith("\nkubectl drain n1 n2 --ignore-daemonsets --delete-emptydir-data --timeout=12m\n")


API = [workload("api")[0], pod("api-a", "n1"), pod("api-b", "n2"), budget("api", minAvailable=1)]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("objects", "nodes", "awaited", "words"),
    [
        (web(), ["n1"], [], "n1: nothing goes down."),
        ([*web("n1"), *API], ["n1"], ["web"], "n1 if a new pod of web becomes ready:"),
        ([*web("n1"), *API], ["n1", "n2"], ["api", "web"], "if new pods of api and web become ready:"),
    ],
)
def test_a_yes_says_what_it_waits_for(
    tmp_path: Path, objects: list[Object], nodes: list[str], awaited: list[str], words: str
) -> None:
    """A pod counts even if it starts while kubectl waits for another, and only `--fail-on waits` fails for it."""
    drained = [f"--drain={each}" for each in nodes]

    usual, failing = (drill(tmp_path, [*NODES, *objects], *drained, e).data for e in ("--strict", "--fail-on=waits"))

    assert (usual["exit_code"], failing["exit_code"]) == (0, 3 if awaited else 0)
    assert usual["drain"] == failing["drain"]
    assert usual["drain"]["verdict"] == "yes"
    assert usual["drain"]["waits_for"] == [f"Deployment/{each}" for each in awaited]
    assert words in usual["drain"]["text"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("objects", "word", "code"),
    [
        (policy("pods"), "--accept=rules:drain-condition", 0),
        (policy("pods"), "--accept=other:drain-condition", 3),
        (job(backoffLimit=0), "--accept=job-fails", 0),
        ([webhook("pods/eviction")], "--accept=drain-blocked", 1),
        ([], "--namespace=default", 3),
    ],
)
def test_options_that_change_the_answer(tmp_path: Path, objects: list[Object], word: str, code: int) -> None:
    """The user can accept a condition or a loss, but no hang, and one namespace never gives a yes."""
    assert drill(tmp_path, [*NODES, *web(), *objects], "--drain=n1", word).data["exit_code"] == code


@pytest.mark.slow
def test_a_workload_that_cannot_be_read_is_an_error(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """Its pods do not pass as those of an unknown owner."""
    deployment, *others = web()
    assert drill(tmp_path, [*NODES, changed(deployment, "spec", minReadySeconds="x"), *others]).data["exit_code"] == 2

    assert main(["drill", "-f", str(tmp_path / "dump.json"), "--drain=n1"]) == 2
    assert "minReadySeconds" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (["--drain=n1"], "needs the pods of a running cluster"),
        (["--drain=n1", "--healthy"], "--healthy does not go with --drain"),
        (["--fail-on=waits"], "add --drain NODE"),
        (["--save-dump=cluster.json"], "saves what --live reads"),
    ],
)
def test_wrong_options_are_refused(capsys: pytest.CaptureFixture[str], words: list[str], message: str) -> None:
    """The message says what is missing."""
    assert main(["drill", "hello-server", *words]) == 2
    assert message in capsys.readouterr().err
