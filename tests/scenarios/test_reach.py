"""An unknown object limits the cells, and excuses the mistakes, that it can reach, and no others."""

import pytest
from support.harness.commands import run_command
from support.kubernetes.builder import (
    apart,
    app,
    as_text,
    budget,
    claim,
    env,
    init,
    mounts,
    quota,
    read,
    said,
    service,
    spread,
    thing,
    webhook,
    with_metadata,
    workload,
)
from support.kubernetes.checked_dumps import checked

from clusterproof.checker.k8s.cluster.facts.reach import unknown_parts
from clusterproof.checker.k8s.cluster.facts.reached_workloads import ReachedWorkloads
from clusterproof.checker.k8s.cluster.facts.record import Stake
from clusterproof.checker.request.request import Request

FLUX, ARGO = "helm.toolkit.fluxcd.io/v2", "argoproj.io/v1alpha1"
KUSTOMIZE = "kustomize.toolkit.fluxcd.io/v1"
DATABASE = thing("MongoDBCommunity", "archive", "mongodbcommunity.mongodb.com/v1")


def inside(namespace, *objects):
    return [with_metadata(each, namespace=namespace) for each in objects]


def release(**spec):
    source = {"kind": "HelmRepository", "name": "charts", "namespace": "flux-system"}
    return thing(
        "HelmRelease", "cache", FLUX, spec={"chart": {"spec": {"chart": "cache", "sourceRef": source}}, **spec}
    )


def application(namespace):
    return thing("Application", "cache", ARGO, spec={"destination": {"namespace": namespace}})


@pytest.mark.parametrize(
    ("unknown", "reached"),
    [
        (DATABASE, "office"),
        (thing("Widget", "a", "example.org/v1"), "office"),
        (thing("Widget", "a", "example.org/v1", spec={"targetNamespace": "shop"}), "office shop"),
        (thing("ClusterPolicy", "gpu", "nvidia.com/v1"), "office shop other"),
        (release(), "office"),
        (release(targetNamespace="shop"), "shop"),
        (release(values={"namespaceOverride": "shop"}), "office shop"),
        (release(targetNamespace="${TEAM}"), "office shop other"),
        (release(values={"searchNamespace": "ALL"}), "office"),
        (release(values={"namespaceOverride": "${TEAM}"}), "office shop other"),
        (application("shop"), "shop"),
        (application(""), "office shop other"),
        (application("argocd"), "office shop other"),
        (thing("Kustomization", "apps", KUSTOMIZE, spec={"targetNamespace": "shop"}), "shop"),
        (thing("Kustomization", "apps", KUSTOMIZE, spec={"path": "apps"}), "office shop other"),
    ],
)
def test_an_object_reaches_where_it_deploys(unknown, reached):
    """An unknown destination reaches all namespaces."""
    (part,) = unknown_parts(read(*inside("office", unknown)))

    assert [*filter(part.reaches, ["office", "shop", "other"])] == reached.split()


def test_an_object_without_a_namespace_reaches_all():
    """It may be cluster-scoped, or be applied anywhere."""
    assert [each.reaches("shop") for each in unknown_parts(read(DATABASE))] == [True]


def stake_of_web(*objects, makes_new_pods=True):
    manifests = read(*objects)
    parts = unknown_parts(manifests)
    reached = ReachedWorkloads(manifests=manifests, request=Request(), parts=parts)
    return reached.stakes(parts[0], makes_new_pods=makes_new_pods).get("Deployment/shop/web")


@pytest.mark.parametrize(
    ("objects", "near", "far"),
    [
        ([workload(), service()], None, None),
        ([workload(container=env(DB_HOST="localhost", URL="https://example.org", ADDR="0.0.0.0:80"))], None, None),
        ([workload(container=env(CONFIG='url = "https://10.0.0.1"\npass = "file:///mnt/key"'))], None, None),
        ([workload(container=env(DB_HOST="mongo"))], Stake.ALL, None),
        ([workload(container=env(URL="mongodb://mongo.office.svc:27017"))], None, Stake.ALL),
        ([workload(pod=init("until nc -z mongo.office 27017; do sleep 1; done"))], None, Stake.ALL),
        ([workload(marks=said(needs="office/mongo: start"))], None, Stake.ALL),
        ([workload(container={"envFrom": [{"secretRef": {"name": "archive-admin"}}]})], Stake.ALL, None),
        ([workload(container={"envFrom": [{"secretRef": {"name": "tokens"}}]})], None, None),
        ([workload(), budget(maxUnavailable=1)], Stake.DRAINS, None),
        ([workload(), quota({"pods": 9})], Stake.ALL, None),
        ([workload(pod=spread())], None, None),
        ([workload(pod=spread("mongo"))], Stake.ALL, None),
        ([workload(pod=apart())], None, None),
        ([workload(pod=apart("mongo"))], Stake.ALL, None),
    ],
)
def test_a_workload_is_reached_through_what_it_uses(objects, near, far):
    """The database is first in the namespace of the workload, and then in another one."""
    found = [stake_of_web(*inside("shop", *objects), *inside(each, DATABASE)) for each in ("shop", "office")]

    assert found == [near, far]


def test_a_doubt_passes_to_the_clients_of_a_client():
    """The web server waits for an API that waits for the database."""
    web, api = app(namespace="shop", needs="api: start"), app("api", namespace="shop", needs="office/mongo: start")

    assert stake_of_web(web, api, *inside("office", DATABASE)) is Stake.ALL


def test_a_restarted_container_needs_no_quota():
    """Its pod stays."""
    assert stake_of_web(*inside("shop", workload(), quota({"pods": 9}), DATABASE), makes_new_pods=False) is None


@pytest.mark.slow
@pytest.mark.parametrize(
    ("objects", "options", "limits"),
    [
        ([workload()], [], {}),
        ([workload()], ["--workers=2", "--set=node_cpu=4"], {"upgrade": "unmodelled-program"}),
        (
            [workload(pod=mounts("data")), claim("data", storageClassName="disks", accessModes=["ReadWriteOnce"])],
            ["--set=storage_classes=disks=local"],
            {"upgrade": "drain-of-others"},
        ),
        (
            [workload(container=env(DB_HOST="mongo.office"))],
            [],
            dict.fromkeys(["container-crash", "upgrade"], "unmodelled-program"),
        ),
    ],
)
def test_only_cells_that_depend_on_it_have_a_limit(tmp_path, objects, options, limits):
    """In any case, the report names the object once."""
    found = checked(
        tmp_path, [*objects, *inside("office", DATABASE)], "--event=container-crash", "--event=upgrade", *options
    )

    assert {cell["event"]: each["code"] for cell in found.data["cells"] for each in cell["limits"]} == limits
    assert (found.code, found.out.count("archive")) == (0, 1), found.out


@pytest.mark.slow
@pytest.mark.parametrize(("target", "is_named", "code"), [("shop", True, 0), ("office", True, 1), ("shop", False, 1)])
def test_only_a_release_into_its_namespace_excuses_a_dead_service(tmp_path, target, is_named, code):
    """The selector has to name the release, whose chart is not downloaded."""
    app = release()["metadata"]["name"] if is_named else "wbe"
    charts = thing("HelmRepository", "charts", "source.toolkit.fluxcd.io/v1", spec={"url": "https://example.org"})
    dead = inside("shop", workload(), service(selector={"app": app}), workload("cart"))
    (tmp_path / "all.yaml").write_text(as_text(*dead, *inside("flux-system", charts, release(targetNamespace=target))))

    ran = run_command("check", "-f", str(tmp_path), "--event=container-crash", "--cores=1")

    assert ran.code == code, ran.said


@pytest.mark.slow
def test_a_doubt_passes_through_a_webhook(tmp_path):
    """Its server waits for the database, but a restarted container needs no admission."""
    hook = webhook("policy", namespaceSelector={"matchLabels": {"kubernetes.io/metadata.name": "shop"}})
    objects = [app("policy", needs="office/mongo: start"), hook, app(namespace="shop"), *inside("office", DATABASE)]

    cells = checked(tmp_path, objects, "--event=container-crash", "--event=rollout").data["cells"]

    assert [e["event"] for e in cells if e["limits"] and e["workload"] == "Deployment/shop/web"] == ["rollout"]


@pytest.mark.parametrize(
    ("host", "stake"), [("archive-svc", Stake.ALL), ("archive-svc.data", Stake.ALL), ("example.org", None)]
)
def test_a_host_may_be_named_after_an_object_in_the_default_namespace(host, stake):
    """A chart is rendered there when its real namespace is unknown."""
    assert stake_of_web(*inside("shop", workload(container=env(DB_HOST=host))), *inside("default", DATABASE)) is stake
