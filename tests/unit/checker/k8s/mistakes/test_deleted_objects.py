"""Pods that never get what they wait for: an object that is deleted, or a port that a Service lacks."""

import pytest
from support.kubernetes.builder import Object, cron_job, env, init, job, probe, service, thing, with_metadata, workload
from support.kubernetes.deployers import ARGO, FLUX, effect, hook, version

from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import Dependencies
from clusterproof.checker.k8s.cluster.facts.finding import facts_in
from clusterproof.checker.k8s.cluster.facts.record import FactKind
from clusterproof.checker.repository.units import CHART, FILES

READS = {"envFrom": [{"secretRef": {"name": "keys"}}]}
WEB, READER, KEYS = workload(container=READS), job(container=READS), thing("Secret", "keys", stringData={"a": "b"})
EXPIRING = with_metadata(job(ttlSecondsAfterFinished=60), labels={"app": "shop"})
WAIT = "kubectl wait --for=condition=complete job/migrate"
WAITER = workload(pod=init(WAIT))


def deleted(manifest: Object, when: str = "pre-install") -> Object:
    """Return a hook of Helm that is deleted after its success."""
    marks = {"helm.sh/hook": when, "helm.sh/hook-delete-policy": "before-hook-creation, hook-succeeded"}
    return with_metadata(manifest, annotations=marks)


def of_argo(manifest: Object, policy: str = "HookSucceeded") -> Object:
    """Return a hook of Argo CD."""
    marks = {"argocd.argoproj.io/hook": "PreSync", "argocd.argoproj.io/hook-delete-policy": policy}
    return with_metadata(manifest, annotations=marks)


def order(**target: str) -> Object:
    """Return an object that asks a controller for the Secret."""
    return thing("ExternalSecret", "keys", "external-secrets.io/v1", spec={"target": target})


HOOKS: dict[str, tuple[str, list[Object], str]] = {
    "a workload": (CHART, [WEB, deleted(KEYS)], "fails"),
    "a CronJob": (CHART, [cron_job(READER, "0 3 * * *"), deleted(KEYS)], "fails"),
    "a hook that stays": (CHART, [WEB, hook(KEYS)], ""),
    "an ordinary copy": (CHART, [WEB, deleted(KEYS), KEYS], ""),
    "no replicas": (CHART, [workload(container=READS, replicas=0), deleted(KEYS)], ""),
    "a Job of the same phase": (CHART, [hook(READER, weight=1), deleted(KEYS)], ""),
    "a Job of a later phase": (CHART, [hook(READER, "post-install"), deleted(KEYS)], "fails"),
    "a hook of both phases": (CHART, [hook(READER, "post-install"), deleted(KEYS, "pre-install,post-install")], ""),
    "a Job of the upgrade": (CHART, [hook(READER, "pre-install,pre-upgrade"), deleted(KEYS)], "fails"),
    "an ordinary Job": (CHART, [READER, deleted(KEYS)], "fails"),
    "an object that also comes too late": (CHART, [hook(READER), deleted(KEYS, "post-install")], ""),
    "a workload that is deleted with it": (CHART, [deleted(WEB), deleted(KEYS)], ""),
    "a Secret that goes with its order": (CHART, [WEB, deleted(order())], "fails"),
    "a Secret that outlives its order": (CHART, [WEB, deleted(order(creationPolicy="Orphan"))], ""),
    "a Job that pods wait for": (CHART, [WAITER, deleted(job())], "fails"),
    "files that Helm may not deploy": (FILES, [WEB, deleted(KEYS)], "warns"),
    "a HelmRelease": (FLUX, [WEB, deleted(KEYS)], "fails"),
    "a tool that runs no hooks": ("Kustomization", [WEB, deleted(KEYS)], ""),
    "a hook of Argo CD under Helm": (FLUX, [WEB, of_argo(KEYS)], ""),
    "a hook of Argo CD": (ARGO, [WEB, of_argo(KEYS)], "fails"),
    "a hook of Argo CD that stays": (ARGO, [WEB, of_argo(KEYS, "BeforeHookCreation")], ""),
    "a hook of Helm under Argo CD": (ARGO, [WEB, deleted(KEYS)], "fails"),
    "a Job that ends with the sync": (ARGO, [hook(READER, "post-install"), deleted(KEYS)], ""),
}


@pytest.mark.parametrize("name", HOOKS)
def test_a_deleted_hook(name: str) -> None:
    """Each report has the fact that qualifies the proofs, and only pods that start after the deletion count."""
    kind, objects, expected = HOOKS[name]
    new = version(kind, objects)
    facts = facts_in(new.manifests, Dependencies(), folders=[*new.folders.values()])

    assert effect(new, code="deleted-too-early") == expected
    assert any(each.kind is FactKind.MISSING_OBJECT for each in facts) == bool(expected)


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        (WAIT, "fails"),
        (f"set -e\n# if it is slow, wait\n{WAIT}\necho done", "fails"),
        ("wait_for.sh job-wr migrate", "fails"),
        ("wait_for.sh job-we migrate", "fails"),
        ("kubectl wait --for=condition=complete job -n default migrate", "fails"),
        ("kubectl wait job --for condition=complete --timeout=5m migrate", "fails"),
        ("kubectl wait --for=condition=complete job -n other migrate", ""),
        ("kubectl wait --for=condition=complete job -n migrate other", ""),
        ("until kubectl get job migrate -o jsonpath={.status.succeeded} | grep 1; do sleep 1; done", "fails"),
        ('while [ "$(kubectl get job/migrate -o jsonpath={.status.succeeded})" != 1 ]; do sleep 1; done', "fails"),
        (f'echo "Checking if it is done"; {WAIT}', "fails"),
        ("kubectl wait --for=condition=complete job -l app=shop", "fails"),
        (f"until {WAIT} || ! kubectl get job migrate; do sleep 1; done", "warns"),
        (f"{WAIT} -n other", ""),
        (f"{WAIT} || true", "warns"),
        (f"{WAIT}; echo done", "warns"),
        (f"if kubectl get job migrate; then {WAIT}; fi", "warns"),
        (f"kubectl get job migrate || exit 0; {WAIT}", "warns"),
        ("while kubectl get job migrate; do sleep 1; done", "warns"),
        ("kubectl wait --for=delete job/migrate", ""),
        ("kubectl wait --for=condition=complete job/other", ""),
    ],
)
def test_only_an_unconditional_wait_for_a_job_fails(script: str, expected: str) -> None:
    """A script that may go on without the Job only warns."""
    assert effect(version(FILES, [workload(pod=init(script)), EXPIRING]), code="deleted-too-early") == expected


@pytest.mark.parametrize("before", [[], ["-n", "default"]])
def test_kubectl_may_be_the_entry_point(before: list[str]) -> None:
    """The arguments alone show the wait."""
    waiter = {"name": "wait", "image": "kubectl:1", "args": [*before, *WAIT.split()[1:]]}
    new = version(FILES, [workload(pod={"initContainers": [waiter]}), EXPIRING])

    assert effect(new, code="deleted-too-early") == "fails"


@pytest.mark.parametrize(
    ("kind", "spec", "migration", "expected"),
    [
        (CHART, {}, job(), ""),
        ("Kustomization", {}, EXPIRING, "warns"),
        (FLUX, {}, EXPIRING, "fails"),
        (FLUX, {"driftDetection": {"mode": "enabled"}}, EXPIRING, "warns"),
        (ARGO, {"syncPolicy": {"automated": {}}}, EXPIRING, "fails"),
        (ARGO, {"syncPolicy": {"automated": {"selfHeal": True}}}, EXPIRING, "warns"),
        (ARGO, {"syncPolicy": {"automated": {"selfHeal": True}}}, hook(EXPIRING), "fails"),
    ],
)
def test_a_job_that_is_created_again_only_warns(kind: str, spec: Object, migration: Object, expected: str) -> None:
    """No tool restores a hook."""
    assert effect(version(kind, [WAITER, migration], **spec), code="deleted-too-early") == expected


@pytest.mark.parametrize(
    ("script", "fields", "expected"),
    [
        ("until nc -z cart 8080; do sleep 1; done", {}, "fails"),
        ("curl -f http://cart:8080/ready", {}, "fails"),
        ("pg_isready -h cart -p 5432", {}, "fails"),
        ("until nc -z cart 80; do sleep 1; done", {}, ""),
        ("until nc -z cart 8080; do sleep 1; done", {"clusterIP": "None"}, ""),
        ("nc -zu cart 53", {"ports": [{"port": 53, "protocol": "UDP"}]}, ""),
        ("until wget -q cart 2>/dev/null; do sleep 1; done", {}, ""),
        ("nc -z cart 8080 || true", {}, ""),
        ("# check if it is up\nuntil nc -z cart 81; do if [ $i = 9 ]; then exit 1; fi; done", {}, "fails"),
        ('[ "$TLS" = true ] || exit 0; nc -z cart 443', {}, "warns"),
        ("until nc -z cart 81 || [ $i -ge 30 ]; do i=$((i+1)); done", {}, "warns"),
        ('curl -H "Origin: http://cart:81" http://localhost', {}, "warns"),
        ("pg_isready -h cart", {}, "warns"),
        ("nc -z cart ${PORT:-8080}", {}, "warns"),
        ("mysqladmin ping -h cart -p1234", {}, "warns"),
        ("mongosh --host cart -p 1234", {}, "warns"),
        ('if [ "$A" ]; then until nc -z cart 8080; do sleep 1; done; fi', {}, "warns"),
    ],
)
def test_a_call_of_a_closed_port(script: str, fields: Object, expected: str) -> None:
    """It fails only if the call is always made, and the command has the port."""
    for client in (workload(pod=init(script)), workload(container=probe("readiness", "sh", "-c", script))):
        new = version(FILES, [client, workload("cart"), service("cart", **fields)])

        assert effect(new, code="closed-port") == expected


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ("curl -f http://cart/ready", "fails"),
        ("curl -f http://cart/$PAGE", "fails"),
        ("curl -f http://cart:$PORT/", "fails"),
        ('curl -f "http://cart":8081/', "fails"),
        ('curl -f "http://cart":8080/', ""),
        ("curl -f http://cart:$(SECRET_PORT)/", ""),
        ("curl -f http://cart:`cat /port`/", ""),
        ("curl -f http://$(CART_SERVICE_HOST):$(CART_SERVICE_PORT)/", ""),
        ("curl -f http://cart.${NS}.svc:8080/", ""),
        ("curl -f http://cart.$(NS).svc:8080/", ""),
        ("curl -f http://cart.`cat /namespace`.svc:8080/", ""),
        ("curl -f http://cart${DOMAIN}:8080/", ""),
        ("curl -f http://cart$(DOMAIN):8080/", ""),
        ("pg_isready -h cart -p $(SECRET_PORT)", ""),
        ("PORT=8080; curl -f http://cart:$PORT/", "warns"),
        ("for PORT in 8080; do true; done; curl -f http://cart:$PORT/", "warns"),
    ],
)
def test_a_port_that_cannot_be_read_is_not_invented(script: str, expected: str) -> None:
    """The default of a scheme counts only if the host ends, and a script may replace the container's variable."""
    client = workload(pod=init(script, **env(PORT="81")))
    new = version(FILES, [client, workload("cart"), service("cart", ports=[{"port": 8080}])])

    assert effect(new, code="closed-port") == expected
