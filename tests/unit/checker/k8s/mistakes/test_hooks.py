"""What Helm, Flux and Argo CD make of a unit: its order, hooks that delete, and ignored fields."""

import pytest
from support.kubernetes.builder import (
    Object,
    claim,
    default_class,
    init,
    job,
    mounts,
    scaled_object,
    service,
    thing,
    with_metadata,
    workload,
)
from support.kubernetes.deployers import ARGO, FLUX, effect, hook, version

from clusterproof.checker.k8s.mistakes.changes.version import Version
from clusterproof.checker.repository.units import CHART, FILES

RBAC = "rbac.authorization.k8s.io/v1"
AS_SHOP = {"serviceAccountName": "shop"}
ACCOUNT, JOB, WEB, CART = thing("ServiceAccount", "shop"), job(pod=AS_SHOP), workload(pod=AS_SHOP), workload("cart")
WAIT = {"name": "wait", "image": "tools:1", "command": ["sh", "-c", "until nc -z cart 80; do sleep 1; done"]}
FOR_JOB = WAIT | {"command": ["kubectl", "wait", "--for=condition=complete", "job/migrate"]}
READER = job(container={"envFrom": [{"secretRef": {"name": "keys"}}]})
KEYS = thing("Secret", "keys", stringData={"key": "text"})
UNNAMED = JOB | {"metadata": {"generateName": "migrate-"}}
SOMETIMES = init('if [ "$UPGRADE" ]; then until nc -z cart 80; do sleep 1; done; fi')
SERVED = [CART, service("cart", {"app": "cart"})]


def wave(manifest: Object, number: int) -> Object:
    annotations = manifest["metadata"]["annotations"] | {"argocd.argoproj.io/sync-wave": str(number)}
    return with_metadata(manifest, annotations=annotations)


def external(**target: str) -> Object:
    return thing("ExternalSecret", "keys", "external-secrets.io/v1", spec={"target": target})


OF_A_CHART: dict[str, tuple[list[Object], str]] = {
    "a hook before its account": ([hook(JOB), ACCOUNT], "fails"),
    "a hook with a generated name": ([hook(UNNAMED), ACCOUNT], "fails"),
    "the former field for the account": ([hook(job(pod={"serviceAccount": "shop"})), ACCOUNT], "fails"),
    "both fields": ([hook(job(pod={"serviceAccount": "shop", "serviceAccountName": "own"})), ACCOUNT], ""),
    "an early copy of a Secret": ([hook(READER), hook(KEYS, weight=-1), KEYS], ""),
    "a late copy of a Secret": ([hook(READER), KEYS, hook(KEYS, weight=1)], "fails"),
    "a hook after it": ([hook(JOB, "post-install"), ACCOUNT], ""),
    "a hook of upgrades": ([hook(JOB, "pre-upgrade"), ACCOUNT], ""),
    "an account of the user": ([hook(JOB), CART], ""),
    "a higher weight": ([hook(JOB, weight=9), hook(ACCOUNT, weight=10)], "fails"),
    "the same weight": ([hook(JOB), hook(ACCOUNT), CART], ""),
    "an early namesake": ([hook(JOB), ACCOUNT, hook(ACCOUNT, weight=-1)], ""),
    "a late namesake": ([hook(JOB), ACCOUNT, hook(ACCOUNT, weight=1)], "fails"),
    "a hook that is not awaited": ([hook(WEB), ACCOUNT], ""),
    "a workload before a hook": ([WEB, hook(ACCOUNT, "post-install")], "warns"),
    "an order that only Argo CD gets wrong": ([hook(JOB), wave(hook(ACCOUNT, weight=-1), 1)], "warns"),
    "a Secret of a controller": ([hook(READER), external()], "fails"),
    "a Secret that it only fills": ([hook(READER), external(creationPolicy="Merge")], ""),
    "an init container that waits": ([hook(job(pod={"initContainers": [WAIT]})), *SERVED], "fails"),
    "a wait in a branch": ([hook(job(pod=SOMETIMES)), *SERVED], "warns"),
    "an early Service with late pods": ([hook(job(pod={"initContainers": [WAIT]})), CART, hook(SERVED[1])], "warns"),
    "an early Service with early pods": ([hook(job(pod={"initContainers": [WAIT]})), *map(hook, SERVED), ACCOUNT], ""),
    "a command that may wait": ([hook(job(container=WAIT)), *SERVED], "warns"),
    "a command that only names a host": ([hook(job(container={"args": ["--host=cart.default.svc"]})), *SERVED], ""),
    "a wait for a later Job": ([workload(pod={"initContainers": [FOR_JOB]}), hook(job(), "post-install")], "warns"),
    "a wait for an earlier Job": ([workload(pod={"initContainers": [FOR_JOB]}), hook(job())], ""),
}


@pytest.mark.parametrize("name", OF_A_CHART)
def test_a_chart_alone(name: str) -> None:
    """A chart fails only if Helm certainly waits for pods that cannot start."""
    objects, expected = OF_A_CHART[name]

    assert effect(version(CHART, objects)) == expected


def test_a_chart_among_others_may_be_running() -> None:
    """It only warns, and says nothing if another unit has the object."""
    flawed = [hook(JOB), ACCOUNT]

    assert effect(version(CHART, [CART], flawed)) == "warns"
    assert effect(version(CHART, [ACCOUNT], flawed)) == effect(version(CHART, flawed, [ACCOUNT])) == ""


@pytest.mark.parametrize(
    ("kind", "added", "if_new", "if_old"),
    [
        (CHART, [hook(JOB, "pre-upgrade"), ACCOUNT], "fails", ""),
        (CHART, [hook(JOB, "post-upgrade"), ACCOUNT], "", ""),
        (FILES, [hook(JOB), ACCOUNT], "warns", "warns"),
        (FLUX, [WEB, hook(ACCOUNT, "post-install,post-upgrade")], "fails", "warns"),
        (ARGO, [hook(JOB, "pre-upgrade"), ACCOUNT], "fails", "warns"),
        (ARGO, [WEB, wave(ACCOUNT, 1)], "fails", "warns"),
        (ARGO, [WEB, wave(ACCOUNT, -1)], "", ""),
        ("Kustomization", [hook(JOB), wave(ACCOUNT, 1)], "", ""),
    ],
)
def test_a_change_fails_for_a_new_object(kind: str, added: list[Object], if_new: str, if_old: str) -> None:
    """An object is not new if the old version has it, or has pods that name it."""
    found = [effect(version(kind, [CART, *added]), version(kind, [CART, *old])) for old in ([], [ACCOUNT], [WEB])]

    assert found == [if_new, if_old, if_old]


def test_a_new_release_is_no_upgrade() -> None:
    """Its hooks for upgrades do not run."""
    assert not effect(version(FLUX, [CART], [hook(JOB, "pre-upgrade"), ACCOUNT]), version(FLUX, [CART]))


def test_flux_can_be_told_not_to_wait() -> None:
    """With disableWait, a later hook may supply a workload."""
    assert not effect(version(FLUX, [WEB, hook(ACCOUNT, "post-install")], install={"disableWait": True}))


@pytest.mark.parametrize(("kind", "expected"), [("StatefulSet", "warns"), ("DaemonSet", "")])
def test_argo_waits_for_a_stateful_set_with_on_delete(kind: str, expected: str) -> None:
    """Only a DaemonSet with that strategy is healthy at once."""
    store = workload(kind=kind, pod=AS_SHOP, updateStrategy={"type": "OnDelete"})

    assert effect(version(ARGO, [store, wave(ACCOUNT, 1)])) == expected


@pytest.mark.parametrize(
    ("others", "expected"),
    [
        ([default_class()], "warns"),
        ([default_class() | {"volumeBindingMode": "Immediate"}], ""),
        ([], ""),
        ([default_class(), wave(job(pod=mounts("data")), -1)], ""),
    ],
)
def test_argo_waits_for_an_early_claim(others: list[Object], expected: str) -> None:
    """Its class must be known to wait for a pod, and no pod may come in time."""
    assert effect(version(ARGO, [wave(claim("data"), -1), workload(pod=mounts("data")), *others])) == expected


DELETE = "kubectl delete deployment cart"


def deleter(when: str = "pre-upgrade", role: str = "own", script: str = DELETE, **rule: list[str]) -> list[Object]:
    """Return a hook with its rights."""
    rules = [{"apiGroups": ["apps"], "resources": ["deployments"], "verbs": ["delete"], **rule}]
    subjects = [{"kind": "ServiceAccount", "name": "shop"}]
    binding = thing("RoleBinding", "own", RBAC, roleRef={"kind": "ClusterRole", "name": role}, subjects=subjects)
    own = job(pod=AS_SHOP, container={"command": ["sh", "-c", script]})
    return [hook(each, when) for each in (own, thing("ClusterRole", "own", RBAC, rules=rules), binding)]


@pytest.mark.parametrize(
    ("own", "other", "expected"),
    [
        (deleter(), [], "warns"),
        ([], deleter(), "fails"),
        (deleter("post-upgrade"), [], "fails"),
        (deleter("pre-install"), [], "fails"),
        (deleter(resourceNames=["cart"]), [], "warns"),
        (deleter(resourceNames=["web"]), [], "fails"),
        (deleter(verbs=["get"]), [], "fails"),
        (deleter(apiGroups=[""], resources=["*"]), [], "fails"),
        (deleter(role="edit"), [], "warns"),
        (deleter(role="view"), [], "fails"),
        (deleter(script="/app migrate"), [], "fails"),
        (deleter(script="kubectl delete deployment web"), [], "fails"),
        (deleter(script="kubectl delete deployment -l tier=shop"), [], "warns"),
        (deleter(script="/scripts/prepare.sh"), [], "warns"),
    ],
)
def test_a_hook_may_delete_what_cannot_be_updated(own: list[Object], other: list[Object], expected: str) -> None:
    """Only an earlier hook of the same unit, with the right and a command to delete that object, excuses it."""
    new = version(CHART, [workload("cart", selector={"app": "basket"}), *own], other)

    assert effect(new, version(CHART, [CART]), "refused-update") == expected


def ignoring(objects: list[Object], rule: Object, respects: str = "true") -> Version:
    """Return an Application with one rule in ignoreDifferences."""
    policy = {"syncOptions": [f"RespectIgnoreDifferences={respects}"]}
    return version(ARGO, objects, ignoreDifferences=[{"group": "apps", "kind": "*", **rule}], syncPolicy=policy)


@pytest.mark.parametrize(
    ("rule", "expected"),
    [
        ({"jsonPointers": ["/spec/volumeClaimTemplates"]}, ""),
        ({"jsonPointers": ["/spec/volumeClaimTemplates/0/spec"], "name": "web"}, ""),
        ({"jsonPointers": ["/spec/volumeClaimTemplates/1/spec"]}, "fails"),
        ({"jsonPointers": ["/spec"], "name": "cart"}, "fails"),
        ({"jsonPointers": ["/spec"], "group": ""}, "fails"),
        ({"jqPathExpressions": [".spec.volumeClaimTemplates[]?.spec.resources"]}, ""),
        ({"jqPathExpressions": [".spec.volumeClaimTemplates[]?.kind"]}, "fails"),
        ({"jqPathExpressions": ['.spec.volumeClaimTemplates[] | select(.metadata.name == "data")']}, "warns"),
    ],
)
def test_an_ignored_field_is_not_updated(rule: Object, expected: str) -> None:
    """A rule counts only with the sync option, for its objects, and if it contains all that changes."""

    def store(size: str) -> list[Object]:
        spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": size}}}
        return [workload(kind="StatefulSet", volumeClaimTemplates=[{"metadata": {"name": "data"}, "spec": spec}])]

    old = version(ARGO, store("1Gi"))

    assert effect(ignoring(store("5Gi"), rule), old, "refused-update") == expected
    assert effect(ignoring(store("5Gi"), rule, "false"), old, "refused-update") == "fails"


@pytest.mark.parametrize(
    "rule", [{"jsonPointers": ["/spec/replicas"]}, {"managedFieldsManagers": ["kube-controller-manager"]}]
)
def test_ignored_replicas_are_not_reset(rule: Object) -> None:
    """The warning stays without the sync option."""
    scaled = [workload(replicas=1), service(), scaled_object()]

    assert [effect(ignoring(scaled, rule, each), code="reset-replicas") for each in ("true", "false")] == ["", "warns"]
