"""Whatever a search leaves out or invents is played back, or limits its cells. Each flaw has a mended twin."""

import json
from pathlib import Path

import attrs
import pytest
from support.harness.commands import run_on
from support.harness.effort import all_if_full, only_if_full
from support.kubernetes.builder import (
    HOSTNAME,
    ZONE,
    apart,
    app,
    as_text,
    autoscaler,
    budget,
    claim,
    default_class,
    disk,
    init,
    mounts,
    probe,
    quota,
    requests,
    scaled_object,
    spread,
    thing,
    webhook,
    with_metadata,
    workload,
)
from support.kubernetes.tight_clusters import worker

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.recovery import planning, variants
from clusterproof.checker.k8s.recovery.caveats import guarantees
from clusterproof.checker.k8s.recovery.caveats.simplifications import Cover, Simplification
from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.checker.testing.building import source_of
from clusterproof.limits import Limit
from clusterproof.testing import system_from

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

PLAIN, BUT, REFUTED = "PROVED", "PROVED, but", "REFUTED"
WRONG_PORT = 'if [ "$FIRST" != 1 ]; then curl http://web:81; fi'
UNLESS_FIRST = 'if [ "$FIRST" != 1 ]; then until nc -z web 80; do sleep 1; done; fi'
REGION = "topology.kubernetes.io/region"
CPU = requests(cpu="100m")
RECREATE = {"type": "Recreate"}
SURGE = {"rollingUpdate": {"maxSurge": 1, "maxUnavailable": 0}}
IN_PLACE = {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}
STUCK = {"tolerations": [{"operator": "Exists"}]}
BESIDE_CACHE = {"affinity": {"podAffinity": apart("cache")["affinity"]["podAntiAffinity"]}}
THREE_APART = with_metadata(workload("db", kind="StatefulSet", replicas=3, pod=apart("db")), namespace="other")
IN_TWO_ZONES = workload("db", replicas=2, pod=apart("db", ZONE), strategy=IN_PLACE)
TWO_DISKS = {"volumes": [{"name": each, "persistentVolumeClaim": {"claimName": each}} for each in ("data", "log")]}
LEASES = [{"apiGroups": ["coordination.k8s.io"], "apiVersions": ["*"], "operations": ["*"], "resources": ["leases"]}]
SLICES = [{"apiGroups": ["discovery.k8s.io"], "apiVersions": ["*"], "operations": ["*"], "resources": ["*"]}]
OTHER_KIND = [{"apiGroups": ["example.com"], "apiVersions": ["*"], "operations": ["*"], "resources": ["*"]}]
NEVER_DOWN = {"scaleDown": {"selectPolicy": "Disabled"}}
OF_DB = {"apiVersion": "apps/v1", "kind": "Deployment", "name": "db"}
ONLY_WEB = {"objectSelector": {"matchLabels": {"app": "web"}}}
NOT_KUBELETS = {"matchConditions": [{"name": "people", "expression": "true"}]}


def in_other(manifest):
    """Return an object in another namespace."""
    return with_metadata(manifest, namespace="other")


def policy(ingress):
    """Return a NetworkPolicy with these rules for the pods of the webhook."""
    spec = {"podSelector": {"matchLabels": {"app": "gate"}}, "policyTypes": ["Ingress"], "ingress": ingress}
    return thing("NetworkPolicy", "gate", "networking.k8s.io/v1", spec=spec)


def storage(size: str):
    """Return a quota on storage, which the model does not enforce."""
    return quota({"requests.storage": size})


def gate(**pod):
    """Return a webhook on the pods of `web`, and the workload that serves it."""
    return as_text(app("gate", pod=pod), webhook("gate", **ONLY_WEB))


PAIRS = {
    "KEDA's maximum": (
        "rollout",
        [workload(replicas=2, strategy=SURGE), scaled_object(minReplicaCount=2, maxReplicaCount=4)],
        (quota({"pods": 4}), REFUTED),
        quota({"pods": 5}),
    ),
    "KEDA's minimum": (
        "upgrade",
        [workload(replicas=2), budget(minAvailable=1)],
        (scaled_object(maxReplicaCount=3), REFUTED),
        scaled_object(minReplicaCount=2, maxReplicaCount=3),
    ),
    "KEDA never scales down": (
        "upgrade",
        [workload(replicas=2), budget(minAvailable=1)],
        (scaled_object(maxReplicaCount=2), REFUTED),
        scaled_object(maxReplicaCount=2, advanced={"horizontalPodAutoscalerConfig": {"behavior": NEVER_DOWN}}),
    ),
    "KEDA has paused scaling in": (
        "upgrade",
        [workload(replicas=2), budget(minAvailable=1)],
        (
            with_metadata(
                scaled_object(maxReplicaCount=2), annotations={"autoscaling.keda.sh/paused-scale-in": "false"}
            ),
            REFUTED,
        ),
        with_metadata(scaled_object(maxReplicaCount=2), annotations={"autoscaling.keda.sh/paused-scale-in": "true"}),
    ),
    "KEDA is paused at zero": (
        "upgrade",
        [workload(), budget(minAvailable=1)],
        (with_metadata(scaled_object(), annotations={"autoscaling.keda.sh/paused-replicas": "1"}), REFUTED),
        with_metadata(scaled_object(), annotations={"autoscaling.keda.sh/paused-replicas": "0"}),
    ),
    "nodes that another maximum needs": (
        "container-crash --workload web",
        [workload(kind="DaemonSet"), quota({"pods": 3}), in_other(workload("db", CPU, pod=apart("db")))],
        (in_other(autoscaler(1, 4, scaleTargetRef=OF_DB)), BUT),
        in_other(autoscaler(1, 1, scaleTargetRef=OF_DB)),
    ),
    "two autoscalers": (
        "upgrade",
        [workload("web", CPU), budget(minAvailable=1), with_metadata(autoscaler(1, 3), name="other")],
        (autoscaler(1, 3), REFUTED),
        autoscaler(2, 3),
    ),
    "storage at the written size": (
        "container-crash",
        [
            workload("web", CPU, kind="StatefulSet", replicas=2, volumeClaimTemplates=[disk()]),
            autoscaler(1, 2, kind="StatefulSet"),
        ],
        (storage("1Gi"), "UNDETERMINED"),
        storage("2Gi"),
    ),
    "storage at the largest size": (
        "container-crash",
        [workload("web", CPU, kind="StatefulSet", volumeClaimTemplates=[disk()]), autoscaler(1, 2, kind="StatefulSet")],
        (storage("1Gi"), BUT),
        storage("2Gi"),
    ),
    "a budget behind a webhook": (
        "upgrade --stop-at-first --workload web",
        [workload("web", CPU, replicas=2), autoscaler(1, 2), budget()],
        (gate(nodeSelector={HOSTNAME: "worker-1"}), REFUTED),
        gate(),
    ),
    "a DaemonSet under a quota": (
        "rollout --workload web",
        [workload(kind="DaemonSet"), THREE_APART],
        (quota({"pods": 2}), REFUTED),
        quota({"pods": 4}),
    ),
    "zonal disks": (
        "rollout --workload web",
        [workload(pod=TWO_DISKS, strategy=RECREATE), disk(), disk("log"), IN_TWO_ZONES],
        (default_class() | {"volumeBindingMode": "Immediate"}, REFUTED),
        default_class() | {"volumeBindingMode": "WaitForFirstConsumer"},
    ),
    "matchConditions": (
        "upgrade",
        [app("gate"), workload()],
        (webhook("gate", **ONLY_WEB, **NOT_KUBELETS), BUT),
        webhook("gate", **ONLY_WEB),
    ),
    "Leases": ("upgrade", [app()], (webhook(rules=LEASES), BUT), webhook(rules=LEASES, failurePolicy="Ignore")),
    "EndpointSlices": ("upgrade", [app()], (webhook(rules=SLICES), BUT), webhook(rules=OTHER_KIND)),
    "tokens": ("upgrade", [app()], (webhook(resources="serviceaccounts/token"), BUT), webhook(resources="secrets")),
    "a webhook at zero": (
        "rollout",
        [workload(), gate()],
        (scaled_object(scaleTargetRef={"name": "gate"}, maxReplicaCount=1), BUT),
        scaled_object(scaleTargetRef={"name": "gate"}, maxReplicaCount=1, minReplicaCount=1),
    ),
    "a policy around a webhook": ("rollout", [workload(), gate()], (policy([]), BUT), policy([{}])),
    "a missing Service": ("rollout", [app()], (webhook("typo"), BUT), webhook("typo", rules=OTHER_KIND)),
    "a probe of its own Service": (
        "rollout",
        [],
        (app("web", probe("readiness", "curl", "http://web")), BUT),
        app("web", probe("readiness", "curl", "http://web"), service={"publishNotReadyAddresses": True}),
    ),
    "a probe of a wrong port of its own Service": (
        "rollout",
        [],
        (app("web", probe("readiness", "sh", "-c", WRONG_PORT), service={"publishNotReadyAddresses": True}), BUT),
        app("web", probe("readiness", "curl", "http://web:80"), service={"publishNotReadyAddresses": True}),
    ),
    "beside a workload at zero": (
        "container-crash",
        [workload("cache"), workload(pod=BESIDE_CACHE)],
        (scaled_object(scaleTargetRef={"name": "cache"}, maxReplicaCount=1), BUT),
        scaled_object(scaleTargetRef={"name": "cache"}, maxReplicaCount=1, minReplicaCount=1),
    ),
    "a wait for its own Service": (
        "rollout",
        [],
        (app(pod=init(UNLESS_FIRST)), BUT),
        app(pod=init(UNLESS_FIRST), needs="web: nothing"),
    ),
    "a wait for its own Service beside a harmless call": (
        "rollout",
        [],
        (app("web", probe("liveness", "curl", "http://web"), pod=init(UNLESS_FIRST)), BUT),
        app("web", probe("liveness", "curl", "http://web")),
    ),
    "a DaemonSet lends no excuse": (
        "worker-lost",
        [workload("cache", kind="DaemonSet")],
        (workload(pod=BESIDE_CACHE | STUCK), REFUTED),
        workload(pod=BESIDE_CACHE),
    ),
    "a StatefulSet with another pod lends no excuse": (
        "worker-lost --stop-at-first",
        [workload("cache", kind="StatefulSet", replicas=2, pod=apart("cache"))],
        (workload(pod=BESIDE_CACHE | STUCK), REFUTED),
        workload(),
    ),
    "one region": (
        "rollout",
        [],
        (workload(pod=apart(key=REGION)), REFUTED),
        workload(pod=apart(key=REGION), strategy=RECREATE),
    ),
    "an unknown topology key": (
        "rollout",
        [],
        (workload(pod=apart(key="rack")), BUT),
        workload(pod=apart(), replicas=2, strategy={"type": "Recreate"}),
    ),
    "the label of the control plane": (
        "control-plane-away",
        [],
        (workload(pod={"nodeSelector": {"node-role.kubernetes.io/control-plane": ""}}), BUT),
        workload(pod={"nodeSelector": {"pool": "web"}}),
    ),
    "a missing claim": ("rollout", [workload(pod=mounts("data"))], (claim("other"), BUT), claim("data")),
    "a refused claim": (
        "rollout",
        [workload(pod=mounts("data"))],
        (thing("PersistentVolumeClaim", "data", spec={"accessModes": ["ReadWriteOnce"]}), "UNDETERMINED"),
        claim("data"),
    ),
}
"""The event with further options, the common objects, the flaw with the cell of `web`, and what mends it."""


def cell(event: str, *objects):
    """Return the first cell of web, and write the folder traces."""
    return run_on(f"check --out traces --event {event}", *objects).cell()


@pytest.mark.parametrize(
    "name",
    all_if_full(
        PAIRS,
        always=[
            "KEDA's minimum",
            "two autoscalers",
            "storage at the largest size",
            "a budget behind a webhook",
            "a DaemonSet under a quota",
            "zonal disks",
            "matchConditions",
            "a missing Service",
            "a wait for its own Service",
            "a DaemonSet lends no excuse",
            "an unknown topology key",
            "a missing claim",
        ],
    ),
)
@pytest.mark.usefixtures("without_scenarios")
def test_the_flawed_version_gets_no_plain_proof(name):
    """The mended version gets one, and each counterexample is an ordinary trace."""
    event, objects, (flawed, word), mended = PAIRS[name]

    assert cell(event, *objects, flawed)["shown"] == word
    assert all(main(["replay", str(each)]) == 0 for each in Path("traces").glob("*.json"))
    assert cell(event, *objects, mended)["shown"] == PLAIN


def test_zonal_disks_get_all_zones_and_not_all_workers():
    """Another workload that needs many workers does not multiply the placements of a group with disks."""
    many = in_other(workload("db", kind="StatefulSet", replicas=6, pod=apart("db")))
    text = as_text(workload(kind="StatefulSet", volumeClaimTemplates=[disk()]), default_class(), IN_TWO_ZONES, many)
    source = source_of(system_from(manifests=text, events=["rollout"]))
    plan = EventPlan.of(source.subject(source.preparation()))
    own = next(each.inputs.topology.nodes for each in plan.groups if each.workloads == ("StatefulSet/web",))
    whole = plan.whole.inputs.topology.nodes

    assert {each.labels[ZONE] for each in own} == {each.labels[ZONE] for each in whole} != set()
    assert len(own) < len(whole)


def test_a_group_in_one_zone_keeps_the_workers_that_it_needs_there():
    """Although another workload adds zones, the pods still find a worker each in their own one."""
    pinned = apart() | {"nodeSelector": {ZONE: "zone-a"}}
    web = workload(kind="StatefulSet", replicas=3, pod=pinned, volumeClaimTemplates=[disk()])
    other = in_other(workload("db", pod={"nodeSelector": {ZONE: "zone-b"}}))

    assert cell("upgrade --workload web", web, other, default_class())["verdict"] == "PROVED"


@pytest.mark.parametrize(("counted", "verdict"), [({"part": "all"}, "REFUTED"), ({"app": "web"}, "PROVED")])
@pytest.mark.parametrize(
    "zones", [pytest.param("", id="assumed nodes"), *only_if_full(pytest.param("bbbbaaa", id="described nodes"))]
)
def test_a_spread_that_counts_a_daemon_set_keeps_all_workers(zones, counted, verdict):
    """If the disk is in the zone with most workers, their pods leave no place for a new one there."""
    even = spread(key=ZONE, labelSelector={"matchLabels": counted})
    web = workload(kind="StatefulSet", labels={"part": "all"}, pod=even, volumeClaimTemplates=[disk()])
    agent = workload("agent", kind="DaemonSet", labels={"part": "all"})
    many = in_other(workload("many", replicas=4, pod=apart("many"), strategy=IN_PLACE))
    others = [worker(f"n{n}", 4000, zone) for n, zone in enumerate(zones)] or [in_other(IN_TWO_ZONES), many]

    found = cell("rollout --workload web --stop-at-first", web, agent, default_class(), *others)

    assert found["verdict"] == verdict


def test_an_accepted_finding_hides_none_at_another_size():
    """One pod blocks the drain, and with two, the disk keeps one from starting."""
    objects = workload("web", CPU, replicas=2, pod=mounts("data"), strategy=RECREATE), disk(), autoscaler(1, 2)

    found = cell("upgrade --accept web:drain-is-not-blocked", *objects, budget(minAvailable=1))

    assert found["properties"]["replicas-converge"] == REFUTED
    assert json.loads(Path("out.json").read_text())["exit_code"] == 1


def test_an_accepted_cause_hides_no_other_at_another_size():
    """The disk holds up the rollout of one pod, and the second pod of the written size never starts."""
    objects = workload("web", CPU, replicas=2, pod=mounts("data"), strategy=SURGE), disk(), autoscaler(1, 2)

    cell("rollout --accept web:multi-attach", *objects)

    found = json.loads(Path("out.json").read_text())
    assert (found["exit_code"], [each["codes"] for each in found["findings"]]) == (1, [["missing-replicas"]])


def test_a_joined_webhook_excuses_its_client_only_while_it_is_away():
    """A harmless quota puts both into one search, where the client still never leaves a lost worker."""
    objects = app("gate", kind="StatefulSet"), webhook("gate", **ONLY_WEB), quota({"pods": 4})

    assert cell("worker-lost --stop-at-first", *objects, workload(pod=STUCK))["shown"] == REFUTED


@pytest.mark.parametrize(
    ("objects", "words"),
    [
        ([workload("web", CPU, replicas=2), autoscaler(1, 2)], "with 2 pods"),
        ([workload(), THREE_APART], "on the 4 worker nodes of the whole cluster"),
        ([workload(), gate()], "together with the pods of ValidatingWebhookConfiguration/policy"),
        ([workload(replicas=2, pod=apart())], "on 2 worker nodes instead of 3"),
    ],
    ids=["size", "nodes", "webhook", "spare workers"],
)
def test_a_simulation_that_does_not_finish_leaves_a_limit(monkeypatch, objects, words):
    """The limit says what was not played back."""
    assert cell("container-crash --workload web", *objects)["shown"] == PLAIN

    monkeypatch.setattr(variants, "MAX_INSTANCES", 0)
    found = cell("rollout --workload web", *objects)

    assert found["shown"] == BUT
    assert any(words in each["text"] and each["code"] == "not-played-back" for each in found["limits"])


def test_one_run_answers_for_no_size_whose_placement_matters(monkeypatch):
    """Without its search, such a size is a limit, although its simulation has passed."""
    objects = workload("web", CPU, pod=apart(), strategy=IN_PLACE), autoscaler(1, 2)
    assert cell("rollout", *objects)["shown"] == PLAIN

    monkeypatch.setattr(guarantees, "MAX_OPTIONAL_STATES", 1)

    assert [each["text"] for each in cell("rollout", *objects)["limits"]] == [
        (
            "This check does not cover Deployment/web with 2 pods for every way to place them on the nodes. "
            "To check that size, add --set autoscaled=max."
        )
    ]


def test_a_group_that_lost_nothing_is_not_played_back(monkeypatch):
    """Its first simulation already had all that is written."""
    monkeypatch.setattr(variants, "simulation_of", None)

    assert cell("all", workload(replicas=2), workload("other"))["shown"] == PLAIN


def test_a_record_that_nothing_answers_limits_its_cells(monkeypatch):
    """A new simplification is safe before anyone has written its answer."""
    limit = Limit(LimitKind.NOT_PLAYED_BACK, "Deployment/web", "with something new")
    record = Simplification(cover=Cover.GUARANTEE, limit=limit, rows=("Deployment/web",))
    monkeypatch.setattr(planning, "simplifications_of", lambda *_: [record])
    assert cell("rollout", workload())["limits"] == [limit.to_json()]

    monkeypatch.setattr(planning, "simplifications_of", lambda *_: [attrs.evolve(record, starts=("drain",))])
    assert cell("rollout", workload())["shown"] == PLAIN


def test_other_nodes_of_the_whole_cluster_are_a_change():
    """The group itself is the same, but its playback is not."""
    Path("old.yaml").write_text(as_text(workload(kind="DaemonSet"), workload("other")))

    assert cell("rollout --from old.yaml", workload(kind="DaemonSet"), workload("new"))["shown"] == "unchanged"
    assert cell("rollout --from old.yaml", workload(kind="DaemonSet"), THREE_APART)["shown"] == PLAIN
