"""The mistakes that one version of the manifests shows: each with its mended twin, and what makes it uncertain."""

import pytest
from support.kubernetes import dumps
from support.kubernetes.builder import (
    Object,
    apart,
    autoscaler,
    budget,
    env,
    ingress,
    job,
    ports,
    postgres,
    read,
    said,
    scaled_object,
    service,
    spread,
    thing,
    webhook,
    with_metadata,
    workload,
)

from clusterproof.checker.k8s.drill.reference.entries import is_code
from clusterproof.checker.k8s.mistakes.of_manifests import mistakes_in
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.request.request import Request
from clusterproof.checker.results.mistake import Mistake
from clusterproof.models.kubernetes.manifests.managed_cluster import managed_topology

Objects = list[Object | str]

RBAC = "rbac.authorization.k8s.io/v1"
WEB = workload("web", {"ports": [{"name": "http", "containerPort": 80}]})
TYPO = service(selector={"app": "wbe"})
OPERATED = thing("Farm", "farm", "example.com/v1")
DENY = thing("NetworkPolicy", "deny", "networking.k8s.io/v1", spec={"podSelector": {}})
ALLOW = thing("NetworkPolicy", "allow", "networking.k8s.io/v1", spec={"podSelector": {}, "ingress": [{}]})
NEEDS_SECRET = workload("web", {"envFrom": [{"secretRef": {"name": "shop-login"}}]}, labels={"release": "shop"})
SECRET = thing("Secret", "shop-login")
SLICE = with_metadata(
    thing("EndpointSlice", "own", "discovery.k8s.io/v1", addressType="IPv4"),
    labels={"kubernetes.io/service-name": "web"},
)
MUTATION = thing(
    "ClusterPolicy", "labels", "kyverno.io/v1", spec={"rules": [{"name": "tier", "mutate": {"foreach": [1]}}]}
)


def with_secret(*, mounted: bool) -> Object:
    """Return a workload with a volume for a Secret of its release."""
    mounts = {"volumeMounts": [{"name": "login", "mountPath": "/login"}]} if mounted else {}
    volumes = [{"name": "login", "secret": {"secretName": "shop-login"}}]
    return workload("web", mounts, labels={"release": "shop"}, pod={"volumes": volumes})


def of_version(version: str) -> Object:
    """Return one of the Deployments of web that run side by side."""
    return workload(f"web-{version}", selector={"app": "web", "app.kubernetes.io/version": version})


def named(*targets: str, **spec: object) -> Object:
    """Return the Service web with a port for each name."""
    return service(ports=[{"name": f"p{n}", "port": 80 + n, "targetPort": e} for n, e in enumerate(targets)], **spec)


def allowed(verb: str, resource: str, account: str = "default") -> Objects:
    """Return a Role and its binding."""
    role = thing("Role", "r", RBAC, rules=[{"apiGroups": [""], "resources": [resource], "verbs": [verb]}])
    subjects = [{"kind": "ServiceAccount", "name": account}]
    return [role, thing("RoleBinding", "r", RBAC, roleRef={"kind": "Role", "name": "r"}, subjects=subjects)]


def with_claims(labels: dict[str, str]) -> Object:
    """Return a StatefulSet whose claim template has some labels."""
    spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
    claim = {"metadata": {"name": "data", "labels": labels}, "spec": spec}
    return workload(kind="StatefulSet", serviceName="web", volumeClaimTemplates=[claim])


def found(*objects: Object | str) -> tuple[Mistake, ...]:
    """Return the mistakes in some objects."""
    return mistakes_in(Inputs(applied=(read(*objects),), topology=managed_topology()), Request())


PAIRS: dict[str, tuple[str, Objects, Objects]] = {
    "a misspelt selector": ("fails wrong-selector", [WEB, TYPO], [WEB, service()]),
    "a misspelt targetPort": ("fails never-answers", [WEB, named("htpp")], [WEB, named("http")]),
    "a route to another port": (
        "fails missing-backend",
        [WEB, service(ports=[{"port": 81, "targetPort": "http"}]), ingress()],
        [WEB, named("http"), ingress()],
    ),
    "a blocked route": (
        "fails blocked-address",
        [WEB, service(), ingress(), DENY],
        [WEB, service(), ingress(), DENY, ALLOW],
    ),
    "a missing Secret": ("limits missing-object", [NEEDS_SECRET], [NEEDS_SECRET, SECRET]),
    "a Service with another name": (
        "warns wrong-selector",
        [WEB, service("front", {"app": "wbe"})],
        [WEB, service("front", {"app": "web"})],
    ),
    "all ports, one for metrics": (
        "fails never-answers",
        [WEB, named("htpp", "metrics")],
        [WEB, named("http", "metrics")],
    ),
    "written endpoints": ("fails wrong-selector", [WEB, TYPO], [WEB, TYPO, SLICE]),
    "a label that a policy may add": (
        "warns wrong-selector",
        [WEB, service(selector={"tier": "front"}), MUTATION],
        [WEB, service(), MUTATION],
    ),
    "a volume that is mounted": ("limits missing-object", [with_secret(mounted=True)], [with_secret(mounted=False)]),
    "one of two ports": ("warns never-answers", [WEB, named("http", "grpc")], [WEB, named("http", "metrics")]),
    "a route to no Service": ("warns missing-backend", [WEB, ingress()], [WEB, service(), ingress()]),
    "a version in a selector": (
        "warns fixed-version",
        [workload(selector={"app.kubernetes.io/version": "1.2"})],
        [workload(selector={"app": "web", "version": "v1"}, labels={"app.kubernetes.io/version": "1.2"})],
    ),
    "a version that tells no two workloads apart": (
        "warns fixed-version",
        [of_version("v1"), workload("cart", labels={"app.kubernetes.io/version": "v2"})],
        [of_version("v1"), of_version("v2")],
    ),
    "a version in a claim template": (
        "warns fixed-version",
        [with_claims({"chart": "web-1.2.0"})],
        [with_claims({"chart": "k8s-web2"})],
    ),
    "a misspelt annotation": (
        "fails idle-annotation",
        [workload(marks=said(need="kubernetes"))],
        [workload(marks=said(needs="kubernetes"))],
    ),
    "an idle budget": ("warns idle-budget", [WEB, budget(selector={"app": "wbe"})], [WEB, budget()]),
    "an idle autoscaler": (
        "warns idle-autoscaler",
        [WEB, autoscaler()],
        [workload("web", {"resources": {"requests": {"cpu": "1"}}}), autoscaler()],
    ),
    "an expired certificate": (
        "fails certificate-expired",
        [WEB, service(), *dumps.tls("web", "shop.example.com", 3650 * dumps.DAY)],
        [WEB, service(), *dumps.tls("web", "shop.example.com", -7300 * dumps.DAY)],
    ),
}


@pytest.mark.parametrize("name", PAIRS)
def test_a_flaw_is_found_and_its_fix_is_clean(name: str) -> None:
    """The flawed version has one mistake, with a code of the drill, a place and a fix, and the mended one none."""
    expected, flawed, mended = PAIRS[name]

    (mistake,) = found(*flawed)

    assert f"{mistake.consequence.value} {mistake.code}" == expected
    assert (is_code(mistake.code), mistake.file, bool(mistake.line), bool(mistake.fix)) == (
        True,
        "web.yaml",
        True,
        True,
    )
    assert found(*mended) == ()


def with_heap(size: str) -> Object:
    """Return a workload of Java with a limit of 1Gi."""
    return workload("web", {**env(JAVA_OPTS=f"-Xmx{size}"), "resources": {"limits": {"memory": "1Gi"}}})


def tolerating(**fields: str) -> Object:
    """Return the fields of a pod with one toleration."""
    return {"tolerations": [{"operator": "Exists", **fields}]}


CORDON = "node.kubernetes.io/unschedulable"
MAILER = workload("mailer", ports(25), selector={"part": "mail"}, labels={"app": "web"})
REGISTRY: Objects = [service(), ingress(host="images.example.com")]
RISKS: list[tuple[str, Objects, Objects]] = [
    ("wide-selector", [WEB, service(), MAILER], [WEB, service(), workload("mailer", ports(25))]),
    ("reset-replicas", [workload(replicas=1), service(), scaled_object()], [WEB, service(), scaled_object()]),
    ("idle-spread", [workload(replicas=2, pod=apart("wbe"))], [workload(replicas=2, pod=apart())]),
    ("idle-spread", [workload(replicas=2, pod=spread("wbe"))], [workload(replicas=2, pod=spread())]),
    (
        "vital-webhook",
        [WEB, service(), webhook(resources="pods/binding")],
        [WEB, service(), webhook(resources="pods/binding", failurePolicy="Ignore")],
    ),
    ("heap-above-limit", [with_heap("2g")], [with_heap("512m")]),
    ("tolerated-cordon", [workload(pod=tolerating())], [workload(pod=tolerating(key="monitoring"))]),
    ("tolerated-cordon", [workload(pod=tolerating(key=CORDON))], [workload(pod=tolerating(effect="NoExecute"))]),
    (
        "tolerated-cordon",
        [workload(kind="StatefulSet", pod=tolerating())],
        [workload(kind="DaemonSet", pod=tolerating())],
    ),
    ("tolerated-cordon", [workload(replicas=1, pod=tolerating())], [workload(replicas=0, pod=tolerating())]),
    ("registry-cycle", [workload("web", {"image": "images.example.com/web:1"}), *REGISTRY], [WEB, *REGISTRY]),
]


@pytest.mark.parametrize(("code", "flawed", "mended"), RISKS)
def test_a_risk_warns(code: str, flawed: Objects, mended: Objects) -> None:
    """The drill's warnings that read only manifests are warnings of a check, too."""
    assert [(each.code, each.consequence.value) for each in found(*flawed)] == [(code, "warns")]
    assert found(*mended) == ()


UNCERTAIN: dict[str, Objects] = {
    "an operator may make the pods": [WEB, service(selector={"app": "farm"}), OPERATED],
    "the pods may label themselves": [WEB, service(selector={"app": "web", "x": "y"}), *allowed("patch", "pods")],
    "a sidecar may have the port": [workload(labels={"sidecar.istio.io/inject": "true"}), named("proxy")],
    "an exporter may be injected": [WEB, named("metrics")],
    "ingress-nginx accepts the targetPort": [WEB, service(ports=[{"port": 81, "targetPort": 80}]), ingress()],
    "a canary gets no requests": [
        WEB,
        service(ports=[{"port": 81, "targetPort": "http"}]),
        ingress(marks={"nginx.ingress.kubernetes.io/canary": "true"}),
    ],
    "an unread policy may allow it": [WEB, service(), ingress(), DENY, OPERATED],
}


@pytest.mark.parametrize("name", UNCERTAIN)
def test_what_is_not_certain_only_warns(name: str) -> None:
    """A Service or a route fails no run if anything may make it answer."""
    assert [each.consequence.value for each in found(*UNCERTAIN[name])] == ["warns"]


HARMLESS: dict[str, Objects] = {
    "a Service for a Job": [WEB, service(selector={"app": "migrate"}), job()],
    "a Service for an operator": [WEB, service("farm"), OPERATED],
    "a Service for pods that pods create": [WEB, service("engine"), *allowed("create", "pods")],
    "a Service for a leader": [WEB, service("front", {"app": "web", "role": "primary"})],
    "a headless Service": [WEB, named("htpp", clusterIP="None")],
    "a further port that is not declared": [WEB, service(ports=[{"name": "a", "port": 80}, {"name": "b", "port": 81}])],
    "a Secret of the user": [
        workload("web", {"envFrom": [{"secretRef": {"name": "shopper"}}]}, labels={"release": "shop"})
    ],
    "a Secret that the pods create": [NEEDS_SECRET, *allowed("create", "secrets")],
    "a Secret of a controller": [NEEDS_SECRET, thing("ExternalSecret", "shop-login", "external-secrets.io/v1")],
    "a Secret of an operator": [NEEDS_SECRET, postgres(1, "shop")],
    "a Secret for an annotation": [NEEDS_SECRET, service(marks={"example.com/cert-secret-name": "shop-login"})],
    "an encrypted Secret": [NEEDS_SECRET, SECRET | {"sops": {"version": "3.9.0"}}],
    "a namesake in a written namespace": [
        with_metadata(workload("web", {"envFrom": [{"secretRef": {"name": "shop-login"}}]}), namespace="a"),
        with_metadata(SECRET, namespace="b"),
    ],
    "a version in the selector of a hook": [
        workload(selector={"chart": "web-1.2.0"}, marks={"helm.sh/hook": "pre-upgrade"})
    ],
}


@pytest.mark.parametrize("name", HARMLESS)
def test_no_alarm(name: str) -> None:
    """These resemble a mistake, but are none."""
    assert found(*HARMLESS[name]) == ()


def test_a_role_without_pods_creates_nothing() -> None:
    """A right to create Secrets counts only if some pods run with it."""
    assert [each.code for each in found(NEEDS_SECRET, *allowed("create", "secrets", "nobody"))] == ["missing-object"]


@pytest.mark.parametrize(
    "objects",
    [
        [with_metadata(NEEDS_SECRET, namespace="app"), SECRET],
        [NEEDS_SECRET, with_metadata(SECRET, namespace="app")],
        [WEB, service(), with_metadata(ingress(), namespace="app")],
    ],
)
def test_a_name_in_another_namespace_gets_its_option(objects: Objects) -> None:
    """If only one of two objects names its namespace, the fix is the option that puts both there."""
    (mistake,) = found(*objects)

    assert "add -n app" in mistake.fix


@pytest.mark.parametrize("name", [name for name, (effect, _, _) in PAIRS.items() if effect.startswith("fails")])
def test_a_mistake_concerns_the_workload_behind_it(name: str) -> None:
    """A Service and a route lead to their own workload, and to no other."""
    (mistake,) = found(*PAIRS[name][1], workload("cart"), service("cart"))

    assert mistake.workloads == ("Deployment/web",)
