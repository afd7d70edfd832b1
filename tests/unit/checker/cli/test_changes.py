"""`drill --from` fails on what a change breaks, and on nothing else."""

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from support.kubernetes.builder import as_text, claim, ingress, service, thing
from support.kubernetes.changes import mounting, workload
from support.kubernetes.dumps import tls

from clusterproof.checker.k8s.drill.change.reading import new_side
from clusterproof.checker.k8s.drill.change.run import planned_change
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.k8s.mistakes.changes.comparison import compare
from clusterproof.checker.reports.conclusion.answers import findings
from clusterproof.checker.request.request import DrillChoice, Request

QUICK = ("--event", "change", "--placements", "0", "--cores", "1")
WEB, SERVICE = workload(), service()
NEW_IMAGE = {"image": "main:2"}
MOVED, MOVED_SERVICE = workload(selector={"part": "web"}), service("web", {"part": "web"})
RELABELLED, NARROW = workload(labels={"tier": "a"}), service("web", {"app": "web", "tier": "a"})
SETTINGS, FROM_SETTINGS = thing("ConfigMap", "env", data={"A": "1"}), {"envFrom": [{"configMapRef": {"name": "env"}}]}
READER = workload(container=FROM_SETTINGS)
SECRET = thing("Secret", "key", stringData={"a": "hidden"})
WITH_KEY = workload(container={"env": [{"name": "A", "valueFrom": {"secretKeyRef": {"name": "key", "key": "a"}}}]})
CALLER = workload("cart", container={"env": [{"name": "WEB_URL", "value": "http://user:hidden@web/"}]})
WAVE, OPTIONS = "argocd.argoproj.io/sync-wave", "argocd.argoproj.io/sync-options"
EXPIRED = tls("web", "shop.example.com", 1)
FLUX = {"kustomize.toolkit.fluxcd.io/name": "apps"}


def job(image: str, marks: dict[str, str], **spec: object) -> Any:
    """Return a Job."""
    template = {"spec": {"restartPolicy": "Never", "containers": [{"name": "a", "image": image}]}}
    return thing("Job", "migrate", "batch/v1", marks, spec={"template": template, **spec})


def route(backend: str) -> Any:
    """Return Ingress/web, which leads to another Service."""
    return ingress(backend) | {"metadata": ingress()["metadata"]}


def marked(manifest: Any, marks: dict[str, str]) -> Any:
    """Return an object with other annotations."""
    return manifest | {"metadata": manifest["metadata"] | {"annotations": marks}}


def with_metadata(*objects: Any, **fields: str) -> list[Any]:
    """Return objects with further fields in their metadata."""
    return [each | {"metadata": each["metadata"] | fields} for each in objects]


def database(name: str) -> Any:
    """Return a StatefulSet with a volume for each pod."""
    template = {key: claim("data")[key] for key in ("metadata", "spec")}
    return workload(name, kind="StatefulSet", volumeClaimTemplates=[template])


@pytest.fixture
def change(here: Path, command: Callable[..., Any]) -> Callable[..., tuple[Any, Any]]:
    """Return a function that drills the change between two lists of objects, and gives the run and its JSON."""

    def run(before: list[Any], after: list[Any], *words: str) -> tuple[Any, Any]:
        (here / "old.yaml").write_text(as_text(*before))
        (here / "new.yaml").write_text(as_text(*after))
        ran = command("drill", "-f", "new.yaml", "--from", "old.yaml", "--json", "out.json", *(words or QUICK))
        assert "hidden" not in ran.out + ran.err
        return ran, json.loads((here / "out.json").read_text())

    return run


def cell(data: Any, name: str = "Service/web", event: str = "change") -> str:
    """Return the outcome of one cell."""
    row = next(each for each in (*data["services"], *data["entry_points"]) if each["name"] == name)
    return "never" if row["broken"] else str(row["events"][event]["outcome"])


COMPARISONS = {
    "nothing": ([WEB], [WEB], 0, "No object that was read differs"),
    "a whole application goes": ([mounting("a"), claim("a"), SERVICE], [], 0, "PersistentVolumeClaim/a, Deployment"),
    "a ConfigMap goes": ([READER, SETTINGS], [READER], 1, "ConfigMap/env is deleted, but web still refers to it"),
    "an optional one goes": (
        [optional := workload(container={"envFrom": [{"configMapRef": {"name": "env", "optional": True}}]}), SETTINGS],
        [optional],
        0,
        "Deleted, if you prune: ConfigMap/env",
    ),
    "an optional volume goes": (
        [
            volume := workload(pod={"volumes": [{"name": "a", "configMap": {"name": "env", "optional": True}}]}),
            SETTINGS,
        ],
        [volume],
        0,
        "ConfigMap/env: removed",
    ),
    "it is not pruned": ([READER, marked(SETTINGS, {OPTIONS: "Prune=false"})], [READER], 0, "Does ConfigMap/env stay"),
    "a key goes": ([WITH_KEY, SECRET], [WITH_KEY, thing("Secret", "key", stringData={"b": "c"})], 1, "loses the key a"),
    "a Secret moves to a vault": (
        [WITH_KEY, SECRET],
        [WITH_KEY, external := thing("ExternalSecret", "key", "external-secrets.io/v1")],
        0,
        "ExternalSecret/key: added",
    ),
    "its ExternalSecret goes": ([WITH_KEY, external], [WITH_KEY], 1, "Secret/key is deleted"),
    "a called Service goes": ([WEB, SERVICE, CALLER], [WEB, CALLER], 1, "cart still calls it (WEB_URL)"),
    "a new route leads nowhere": ([WEB, SERVICE], [WEB, SERVICE, route("typo")], 1, "which does not exist"),
    "an old route does": (
        [WEB, SERVICE, route("typo")],
        [RELABELLED, SERVICE, route("typo")],
        0,
        "web rolls out.",
    ),
    "an operator may make it": (
        [WEB, SERVICE, custom := thing("Grafana", "board", "grafana.example.com/v1")],
        [WEB, SERVICE, custom, route("board-service")],
        0,
        "Does something else create",
    ),
    "a Service is left without pods": ([WEB, SERVICE], [SERVICE], 1, "remove the Service, too"),
    "it is scaled to zero": ([WEB, SERVICE], [workload(replicas=0), SERVICE], 0, "Service/web no longer selects"),
    "a host goes": ([WEB, SERVICE, ingress()], [WEB, SERVICE], 0, "No route is left for shop.example.com"),
    "a claim is renamed": ([mounting("a"), claim("a")], [mounting("b"), claim("b")], 1, "deleted with its data"),
    "the old one stays": ([mounting("a"), claim("a")], [mounting("b"), claim("a"), claim("b")], 1, "left behind"),
    "the new one has its volume": (
        [mounting("a"), claim("a")],
        [mounting("b"), claim("b", volumeName="a")],
        0,
        "still get the data",
    ),
    "a claim grows": ([WEB, claim("a")], [WEB, claim("a", "2Gi")], 0, "A revert would be refused"),
    "it shrinks": ([WEB, claim("a", "2Gi")], [WEB, claim("a")], 2, "at least as much storage"),
    "settings change": ([READER, SETTINGS], [READER, SETTINGS | {"data": {"A": "2"}}], 0, "keep the old value of A"),
    "a Job of Argo CD": ([WEB, job("a", {WAVE: "1"})], [WEB, job("b", {WAVE: "1"})], 2, "spec.template cannot"),
    "a hook": ([WEB, job("a", hook := {"helm.sh/hook": "pre-upgrade"})], [WEB, job("b", hook)], 0, "migrate: image"),
    "a Job of kubectl": ([WEB, job("a", {})], [WEB, job("b", {})], 0, "deleted before each release?"),
    "an old invalid object": ([WEB, bad := workload("bad", replicas=-1)], [RELABELLED, bad], 0, "web rolls out."),
    "a new one": ([READER, SETTINGS], [READER, SETTINGS | {"data": {"A": 1}}], 2, "refused"),
    "an object is pasted from a cluster": (
        [READER, SETTINGS, *(pasted := with_metadata(SERVICE, uid="1"))],
        [READER, *pasted],
        1,
        "ConfigMap/env is deleted",
    ),
    "a database moves": (
        with_metadata(database("db"), namespace="a"),
        with_metadata(database("db"), namespace="b"),
        1,
        "left behind",
    ),
    "it may be renamed": (
        [database("db")],
        [database("shop-db")],
        0,
        "need the data in PersistentVolumeClaim/data-db-0",
    ),
    "its namespace is spelt out": ([database("db")], with_metadata(database("db"), namespace="a"), 0, "to be in a."),
    "only the cluster names it": (with_metadata(WEB, namespace="a", uid="1"), [MOVED], 2, "spec.selector cannot"),
    "a called port goes": (
        [WEB, SERVICE, CALLER, caller := workload("till", container={"env": [{"name": "A", "value": "web:80"}]})],
        [WEB, SERVICE | {"spec": SERVICE["spec"] | {"ports": [{"port": 81, "targetPort": 80}]}}, CALLER, caller],
        1,
        "loses the port 80, but till still calls it (A)",
    ),
    "a route is left without pods": (
        [WEB, SERVICE, ingress()],
        [SERVICE, ingress()],
        1,
        "shop.example.com and web down",
    ),
    "a workload is scaled to zero": ([WEB, SERVICE], [workload(replicas=0), SERVICE], 0, "no longer selects"),
    "a new name is in no file": ([WEB], [READER], 0, "Does something else create ConfigMap/env?"),
    "a pull secret goes": (
        [puller := workload(pod={"imagePullSecrets": [{"name": "key"}]}), SECRET],
        [puller],
        0,
        "Can web pull",
    ),
    "a certificate goes": ([WEB, SERVICE, *EXPIRED], [WEB, SERVICE, EXPIRED[0]], 1, "takes a certificate"),
    "it had expired before": ([WEB, SERVICE, *EXPIRED], [RELABELLED, SERVICE, *EXPIRED], 0, "web rolls out."),
    "a new Service selects nothing": ([CALLER], [CALLER, WEB, NARROW], 1, "adds web, which would never work"),
    "a new misspelt field": ([WEB], [workload(pod={"nodeSelektor": {"a": "b"}})], 1, "nodeSelektor"),
}


@pytest.mark.slow
@pytest.mark.parametrize(("before", "after", "code", "says"), COMPARISONS.values(), ids=COMPARISONS)
def test_a_comparison(change: Callable[..., Any], before: list[Any], after: list[Any], code: int, says: str) -> None:
    """Each difference gets its exit code, and the report names it."""
    ran, _ = change(before, after)

    assert says in " ".join(ran.out.split())
    assert ran.code == code


FORCED = {OPTIONS: "Force=true,Replace=true"}
RENAMED = workload("next", selector={"app": "web"})
BROKEN_PROBE = {"ports": [{"containerPort": 80}], "readinessProbe": {"tcpSocket": {"port": "none"}}}
METRICS = {"ports": [{"name": "metrics", "containerPort": 9090}]}
TWO_PORTS = {"ports": [{"name": "main", "port": 80}, {"name": "metrics", "port": 9090, "targetPort": "metrics"}]}
PLAYS = {
    "a new image": ([workload(container=NEW_IMAGE), SERVICE], 0, "ok"),
    "a probe that never passes": ([workload(container=BROKEN_PROBE), SERVICE], 1, "unfinished"),
    "the Service moves with its pods": ([RELABELLED, NARROW], 1, "down"),
    "it moves in a later wave": ([marked(RELABELLED, {WAVE: "0"}), marked(NARROW, {WAVE: "1"})], 0, "ok"),
    "a new port": ([workload(container=METRICS), SERVICE | {"spec": SERVICE["spec"] | TWO_PORTS}], 0, "ok"),
    "it moves alone": ([WEB, NARROW], 1, "never"),
    "kubectl goes on after a refusal": ([MOVED, MOVED_SERVICE], 2, "never"),
    "Flux applies nothing": ([marked(MOVED, FLUX), marked(MOVED_SERVICE, FLUX)], 2, "ok"),
    "Argo CD replaces by force": ([marked(MOVED, FORCED), MOVED_SERVICE], 1, "down"),
    "the workload is renamed": ([RENAMED, SERVICE], 1, "down"),
}


@pytest.mark.slow
@pytest.mark.parametrize(("after", "code", "outcome"), PLAYS.values(), ids=PLAYS)
def test_the_event(change: Callable[..., Any], after: list[Any], code: int, outcome: str) -> None:
    """The change is played from the running old version, as its tool applies it."""
    ran, data = change([WEB, SERVICE], after)

    assert (ran.code, cell(data)) == (code, outcome)


@pytest.mark.slow
@pytest.mark.parametrize("option", ["PruneLast=true", "Prune=false"])
def test_a_workload_that_is_pruned_later(change: Callable[..., Any], option: str) -> None:
    """The old pods answer until the new ones do."""
    ran, data = change([marked(WEB, {OPTIONS: option}), SERVICE], [RENAMED, SERVICE])

    assert (ran.code, cell(data)) == (0, "ok")


OWN = {"repoURL": "https://git.invalid/shop.git", "path": "app"}
DEPLOYERS = [
    ("Application", "argoproj.io/v1alpha1", {"source": OWN, "syncPolicy": {"automated": {"prune": True}}}, 1),
    ("Application", "argoproj.io/v1alpha1", {"source": OWN, "syncPolicy": {"automated": {}}}, 0),
    ("Kustomization", "kustomize.toolkit.fluxcd.io/v1", {"path": "app", "prune": True}, 1),
    ("Kustomization", "kustomize.toolkit.fluxcd.io/v1", {"path": "app", "prune": False}, 0),
]


@pytest.mark.slow
@pytest.mark.parametrize(("kind", "api", "spec", "code"), DEPLOYERS)
def test_the_deployer_says_whether_it_prunes(
    here: Path, command: Callable[..., Any], kind: str, api: str, spec: Any, code: int
) -> None:
    """A ConfigMap that leaves a folder is lost only if Argo CD or Flux deletes it."""
    for side, objects in (("old", [READER, SETTINGS]), ("new", [READER])):
        (here / side / "app").mkdir(parents=True)
        (here / side / "app/all.yaml").write_text(as_text(*objects))
        (here / side / "deploy.yaml").write_text(as_text(thing(kind, "shop", api, spec=spec)))
    ran = command("drill", "-f", "new", "--from", "old", *QUICK)

    assert (ran.code, "not pruned" in " ".join(ran.out.split())) == (code, code == 0)


@pytest.mark.slow
def test_the_outage_of_every_rollout_is_known(change: Callable[..., Any]) -> None:
    """A new image for a pod that is always down during its rollout does not fail, and neither does a new Service."""
    single: dict[str, Any] = {"replicas": 1, "strategy": {"type": "Recreate"}}
    after = [workload(container=NEW_IMAGE, **single), SERVICE, service("other", {"app": "web"})]
    ran, data = change([workload(**single), SERVICE], after, "--event", "worker-lost", *QUICK)

    assert (ran.code, cell(data), cell(data, "Service/other")) == (0, "down", "ok")


@pytest.mark.slow
def test_the_old_version_begins_where_its_pods_run(change: Callable[..., Any]) -> None:
    """A random placement in which two workloads could never share their disk is no outage of the change."""
    disk, pod = claim("a", accessModes=["ReadWriteOnce"]), mounting("a")["spec"]["template"]["spec"]["volumes"]
    shared = [workload(name, replicas=1, pod={"volumes": pod}) for name in ("web", "jobs")]
    after = [disk, *shared, marked(SERVICE, {"team": "a"})]
    ran, data = change([disk, *shared, SERVICE], after, "--event", "change", "--placements", "4", "--cores", "1")

    assert (ran.code, cell(data)) == (0, "ok")


@pytest.mark.slow
def test_running_pods_do_not_need_a_new_service(change: Callable[..., Any]) -> None:
    """A dependency that comes together with its Service is no outage."""
    after = [workload(marks={"clusterproof/needs": "db"}, container=NEW_IMAGE), SERVICE, workload("db"), service("db")]
    ran, data = change([WEB, SERVICE], after)

    assert (ran.code, cell(data), cell(data, "Service/db")) == (0, "ok", "ok")


@pytest.mark.slow
def test_a_new_outage_in_another_event_fails(change: Callable[..., Any]) -> None:
    """The old version is the baseline, and the finding comes with its fix."""
    ran, _ = change([WEB, SERVICE], [workload(replicas=1), SERVICE], "--event", "container-crash", *QUICK)

    assert ran.code == 1
    assert "error[single-replica]: web" in ran.out


@pytest.mark.slow
def test_later_events_know_what_is_missing(change: Callable[..., Any]) -> None:
    """Pods go on without a deleted Secret until a drain replaces them, unless the user accepts the lost name."""
    versions, words = ([WITH_KEY, SERVICE, SECRET], [WITH_KEY, SERVICE]), ("--event", "upgrade", *QUICK)
    _, data = change(*versions, *words)
    accepted, _ = change(*versions, *words, "--accept", "web:lost-name")

    assert (cell(data), cell(data, event="upgrade"), accepted.code) == ("ok", "never", 0)


@pytest.mark.slow
def test_a_new_policy_takes_effect_at_once(change: Callable[..., Any]) -> None:
    """No pod has to restart for an address to be cut off."""
    policy = thing("NetworkPolicy", "deny", "networking.k8s.io/v1", spec={"podSelector": {}})
    ran, data = change([WEB, SERVICE, ingress()], [WEB, SERVICE, ingress(), policy])

    assert (ran.code, cell(data, "shop.example.com"), cell(data)) == (1, "never", "ok")


def test_a_chart_for_another_namespace_is_refused(here: Path, command: Callable[..., Any]) -> None:
    """Otherwise everything would count as added, and pass."""
    (here / "dump.yaml").write_text(as_text(*with_metadata(WEB, namespace="shop", uid="1")))
    (here / "new.yaml").write_text(as_text(*with_metadata(MOVED, namespace="default")))

    ran = command("drill", "-f", "new.yaml", "--from", "dump.yaml", *QUICK)

    assert (ran.code, "in shop, not in default; add -n NAME" in ran.err) == (2, True)


@pytest.mark.slow
def test_many_findings_fit_the_screen(change: Callable[..., Any]) -> None:
    """The last line counts the others."""
    names = [f"key-{number}" for number in range(15)]
    reader = workload(container={"envFrom": [{"secretRef": {"name": each}} for each in names]})

    ran, _ = change([reader, *(thing("Secret", each) for each in names)], [reader])

    assert len(ran.out.splitlines()) <= 40
    assert "more; -v shows all" in ran.out


@pytest.mark.slow
def test_a_dump_has_more_than_the_files(change: Callable[..., Any]) -> None:
    """Defaults are no change, nothing else is deleted, and a manifest without replicas keeps those of the cluster."""
    stored = [
        each | {"metadata": each["metadata"] | {"uid": "1"}} for each in (workload(paused=False), SERVICE, CALLER)
    ]
    ran, data = change(stored, [workload(replicas=None)], "--event", "container-crash", *QUICK)
    refused, _ = change(stored, [MOVED])

    assert (ran.code, data["change"]["updated"], data["change"]["deleted"], refused.code) == (0, [], [], 2)


@pytest.mark.slow
def test_every_file_and_the_long_report(change: Callable[..., Any], here: Path) -> None:
    """The page, the other files and -v also show rows that only the event `change` has."""
    files = ("--html", "a.html", "--sarif", "a.sarif", "--junit", "a.xml", "--write-fixes", "fixes")
    before = [WEB, SERVICE, ingress(), workload("cart"), service("cart")]
    after = [RELABELLED, NARROW, route("typo"), workload("cart"), service("cart", {"app": "none"})]
    ran, _ = change(before, after, "-v", *files, "--event", "container-crash", *QUICK)

    assert ran.code == 1
    assert all("shop.example.com" in (here / name).read_text() for name in ("a.html", "a.sarif", "a.xml"))


@pytest.mark.slow
def test_the_comment(change: Callable[..., Any], here: Path) -> None:
    """It has one line without findings and at most 40 with them, and users' text stays text."""
    hostile = "<img src=x> @team [a](http://b)\n/close"
    volume = {"name": "a", "csi": {"driver": "a", "volumeAttributes": {hostile: 1}}}
    many = [workload(f"w{n}", pod={"volumes": [volume]}, replicas=0) for n in range(30)]
    change([WEB, SERVICE], [workload(container=NEW_IMAGE), SERVICE], *QUICK, "--comment", "quiet.md")
    change([WEB], [WEB, *many], *QUICK, "--comment", "long.md")
    quiet, long = ((here / name).read_text() for name in ("quiet.md", "long.md"))

    assert (quiet.count("\n"), quiet.startswith("**The change renders")) == (1, True)
    assert 10 < long.count("\n") <= 40
    assert "img src" in long
    assert not any(each in long.replace("`@team`", "") for each in ("<img", "@team", "[a]", "://", "\n/"))


NEEDS = {"clusterproof/needs": "db"}
SHOP = [workload(marks=NEEDS), SERVICE, ingress(), workload("other", replicas=1), service("other"), service("db")]


@pytest.mark.slow
@pytest.mark.parametrize(
    "db",
    [
        [workload("db", replicas=1)],
        [workload("db", container=BROKEN_PROBE)],
        [workload("next", selector={"app": "db"})],
    ],
)
def test_the_reach_changes_no_finding(db: list[Any]) -> None:
    """Simulating only what a change reaches gives the findings and the cells of the whole drill."""
    choice = DrillChoice(events=("container-crash",), placements=0)
    old, new = (
        new_side(Request(manifests=("a",), texts={"a": as_text(*SHOP, *each)}, drill=choice))
        for each in ([workload("db")], db)
    )
    plan = planned_change(old, new, compare(old.version, new.version, "1.34", lambda: old.version), "old")
    short, whole = (plan.run(Runner(cores=1), is_whole=each) for each in (False, True))
    cells = [
        {(row.name, event, each.grade) for row in one.result.all_rows for event, each in row.outcomes.items()}
        for one in (short, whole)
    ]

    assert (short.untouched, whole.untouched) == (1, 0)
    assert {*map(str, findings(short.result.answers))} == {*map(str, findings(whole.result.answers))} != set()
    assert cells[0] == {each for each in cells[1] if each[0] != "Service/other"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("marks", "before", "after", "is_asked"),
    [
        (FLUX, {}, {}, True),
        ({OPTIONS: "ServerSideApply=true"}, {}, {}, True),
        ({}, {}, {}, True),
        ({}, {"type": "RollingUpdate"}, {"rollingUpdate": None}, True),
        ({OPTIONS: "Replace=true"}, {}, {}, False),
        ({}, {"rollingUpdate": {}}, {}, False),
        ({}, {"rollingUpdate": {"maxSurge": 1}}, {}, False),
        ({}, {"rollingUpdate": {"maxSurge": 1}}, {"rollingUpdate": None}, True),
        ({}, {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}, {"rollingUpdate": None}, False),
    ],
)
def test_recreate_may_be_refused_on_the_server(
    change: Callable[..., Any], marks: dict[str, str], before: Any, after: Any, *, is_asked: bool
) -> None:
    """It is a question for those forms that kube-apiserver 1.34 refuses under server-side apply."""
    old, new = (marked(workload(strategy=each), marks) for each in (before, {"type": "Recreate", **after}))
    ran, _ = change([old, SERVICE], [new, SERVICE])

    assert (ran.code, "applied on the server" in ran.out) == (0, is_asked)
