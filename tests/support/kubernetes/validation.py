"""Workloads with label keys, pod-level resources and mounts, with what Kubernetes 1.34 does with each."""

from support.kubernetes.builder import Object, limit_range, read, workload

from clusterproof.models.kubernetes.decisions.admission.pod_creation import create_pod
from clusterproof.models.kubernetes.decisions.admission.surroundings import Surroundings
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.pod_specs import pod_origins

ACCEPTED, ON_APPLY, PODS = "accepted", "refused on apply", "every pod is refused"
HASH, PAGES = "pod-template-hash", "hugepages-2Mi"
OWN = {"matchLabels": {"app": "web"}}
TIER = {"key": "tier", "operator": "Exists"}


def outcome(version: str, *objects: Object) -> str:
    """Return what a version of Kubernetes does with the first workload or pod, according to the model."""
    try:
        manifests = read(*objects, version=version)
    except ManifestError:
        return ON_APPLY
    return PODS if create_pod(next(pod_origins(manifests)), Surroundings([manifests], version)).refusals else ACCEPTED


def _spread(*keys: str, selector: object = OWN) -> Object:
    rule = {"maxSkew": 1, "topologyKey": "zone", "whenUnsatisfiable": "ScheduleAnyway", "labelSelector": selector}
    return workload(pod={"topologySpreadConstraints": [rule | {"matchLabelKeys": [*keys]}]})


def _required(selector: object = OWN, **keys: list[str]) -> Object:
    terms = [{"topologyKey": "zone", "labelSelector": selector, **keys}]
    return workload(pod={"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": terms}}})


def _preferred(*keys: str) -> Object:
    terms = [{"weight": 1, "podAffinityTerm": {"topologyKey": "zone", "labelSelector": OWN, "matchLabelKeys": [*keys]}}]
    return workload(pod={"affinity": {"podAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": terms}}})


def _containers(*resources: Object, prefix: str = "main") -> list[Object]:
    return [{"name": f"{prefix}-{n}", "image": "web:1", "resources": each} for n, each in enumerate(resources)]


def _sized(of_pod: Object | None, *of_containers: Object, **spec: object) -> Object:
    return workload(pod={"resources": of_pod, "containers": _containers(*of_containers or [{}]), **spec})


def _requests(cpu: str) -> Object:
    return {"requests": {"cpu": cpu}}


def _limits(cpu: str) -> Object:
    return {"limits": {"cpu": cpu}}


def _pages(amount: str) -> Object:
    return {"limits": {PAGES: amount, "memory": "1Gi"}}


def _mounts(*paths: str) -> Object:
    mounts = [{"name": f"files-{n}", "mountPath": path} for n, path in enumerate(paths)]
    volumes = [{"name": each["name"], "emptyDir": {}} for each in mounts]
    return workload(container={"volumeMounts": mounts}, pod={"volumes": volumes})


def _init(resources: Object) -> list[Object]:
    return _containers(resources, prefix="init")


TEMPLATES: dict[str, tuple[object, ...]] = {
    "spread: key in selector": (PODS, _spread("app", HASH)),
    "spread: other key": (ACCEPTED, _spread(HASH)),
    "spread: key twice": (PODS, _spread("app", "app", selector={})),
    "spread: key that pods lack": (ACCEPTED, _spread("tier", selector={"matchExpressions": [TIER]})),
    "spread: key twice in selector": (ON_APPLY, _spread("tier", selector={"matchExpressions": [TIER, TIER]})),
    "spread: no selector": (ON_APPLY, _spread(HASH, selector=None)),
    "spread: empty selector": (ACCEPTED, _spread("app", selector={})),
    "required: key in selector": (PODS, _required(matchLabelKeys=["app"])),
    "required: revision in selector": (
        PODS,
        _required({"matchExpressions": [TIER | {"key": HASH}]}, matchLabelKeys=[HASH]),
    ),
    "required: other key": (ACCEPTED, _required(matchLabelKeys=[HASH])),
    "required: mismatch in selector": (ACCEPTED, _required(mismatchLabelKeys=["app"])),
    "required: match and mismatch": (ON_APPLY, _required(matchLabelKeys=[HASH], mismatchLabelKeys=[HASH])),
    "required: match beside mismatch": (ACCEPTED, _required(matchLabelKeys=[HASH], mismatchLabelKeys=["tier"])),
    "required: mismatch without selector": (ON_APPLY, _required(None, mismatchLabelKeys=["tier"])),
    "preferred: key in selector": (PODS, _preferred("app")),
    "preferred: other key": (ACCEPTED, _preferred(HASH)),
    "limit below requests": (PODS, _sized(_limits("1"), _requests("600m"), _requests("600m"))),
    "limit at requests": (ACCEPTED, _sized(_limits("1200m"), _requests("600m"), _requests("600m"))),
    "limit below an init container's request": (PODS, _sized(_limits("1"), initContainers=_init(_requests("2")))),
    "limit above an init container's request": (ACCEPTED, _sized(_limits("3"), initContainers=_init(_requests("2")))),
    "limit below the limits together": (PODS, _sized(_limits("1"), _limits("600m"), _limits("600m"))),
    "limit below a container's": (ON_APPLY, _sized(_limits("1"), _requests("1") | _limits("2"))),
    "limit at a container's": (ACCEPTED, _sized(_limits("2"), _requests("1") | _limits("2"))),
    "limit below an init container's": (
        ACCEPTED,
        _sized(_limits("1"), initContainers=_init(_requests("1") | _limits("2"))),
    ),
    "limit alone": (ACCEPTED, _sized(_limits("1"))),
    "request below the containers'": (ON_APPLY, _sized(_requests("1"), _requests("600m"), _requests("600m"))),
    "request at the containers'": (ACCEPTED, _sized(_requests("1200m"), _requests("600m"), _requests("600m"))),
    "request below a container's limit": (PODS, _sized(_requests("1"), _limits("2"))),
    "request above limit": (ON_APPLY, _sized(_requests("2") | _limits("1"))),
    "request at limit": (ACCEPTED, _sized(_requests("1") | _limits("1"))),
    "ephemeral storage of the pod": (ON_APPLY, _sized({"limits": {"ephemeral-storage": "1Gi"}})),
    "ephemeral storage of a container": (ACCEPTED, _sized(_limits("1"), {"limits": {"ephemeral-storage": "1Gi"}})),
    "huge pages alone in the pod": (ON_APPLY, _sized({"limits": {PAGES: "4Mi"}})),
    "huge pages alone in a container": (ON_APPLY, _sized(None, {"limits": {PAGES: "4Mi"}})),
    "huge pages with memory": (ACCEPTED, _sized(_pages("4Mi"), _pages("2Mi"))),
    "huge pages of containers only": (ACCEPTED, _sized(_limits("1"), _pages("2Mi"))),
    "huge pages below the containers'": (ON_APPLY, _sized(_pages("2Mi"), _pages("2Mi"), _pages("2Mi"))),
    "huge pages without a limit": (ON_APPLY, _sized({"requests": {PAGES: "4Mi", "cpu": "1"}})),
    "claims of the pod": (ON_APPLY, _sized({"claims": [{"name": "gpu"}]})),
    "windows": (ON_APPLY, _sized(_limits("1"), os={"name": "windows"})),
    "default limit above the pod's": (PODS, _sized(_limits("1")), limit_range(default={"cpu": "2"})),
    "default limit at the pod's": (ACCEPTED, _sized(_limits("2")), limit_range(default={"cpu": "2"})),
    "default request beside a written one": (
        PODS,
        _sized(_limits("2"), _requests("1"), {}),
        limit_range(defaultRequest={"cpu": "100m"}),
    ),
    "two mounts at one path": (ON_APPLY, _mounts("/srv", "/srv")),
    "mounts at two paths": (ACCEPTED, _mounts("/srv", "/srv/", "/srv/out")),
}
"""By name: the outcome, the workload, and the other objects of its namespace."""
