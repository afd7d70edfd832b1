"""Keys that something in the cluster writes into a Secret or ConfigMap are not missing."""

import pytest

READS_TOKEN = "env: [{name: TOKEN, valueFrom: {secretKeyRef: {name: login, key: token}}}]"
SECRET = "apiVersion: v1\nkind: Secret\nmetadata: {name: login}\nstringData: {user: web}\n"
ROLE = """---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: rotate}
rules: [{apiGroups: [""], resources: [secrets], resourceNames: [login], verbs: [get, patch]}]
"""
HOOK = """---
apiVersion: batch/v1
kind: Job
metadata: {name: keys, annotations: {helm.sh/hook: post-install}}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a, args: [--secret-name=login]}]}}}
"""
CERTIFICATE = "---\napiVersion: cert-manager.io/v1\nkind: Certificate\nmetadata: {name: a}\nspec: {secretName: login}\n"


def test_a_token_secret_has_the_keys_of_its_controller(load, deployment):
    """That is certain, so there is no warning."""
    manifests = load(f"{deployment(container=READS_TOKEN)}---\n{SECRET}type: kubernetes.io/service-account-token")

    assert (manifests.secrets[0].keys, manifests.warnings) == ({"ca.crt", "namespace", "token", "user"}, ())


@pytest.mark.parametrize(
    ("objects", "writer"),
    [
        (SECRET.replace("{user: web}", "{}"), "it is empty, so a controller"),
        (SECRET.replace("login}", "login, annotations: {sealedsecrets.bitnami.com/patch: 'true'}}"), "Sealed Secrets"),
        (SECRET + ROLE, "a user of Role/rotate"),
        (SECRET + HOOK, "Job/keys"),
        (SECRET + CERTIFICATE, "Certificate/a"),
    ],
    ids=["empty", "annotation", "role", "hook", "certificate"],
)
def test_a_secret_that_something_fills_has_the_needed_keys(load, deployment, objects, writer):
    """A warning says that this is assumed, and of whom."""
    manifests = load(f"{deployment(container=READS_TOKEN)}---\n{objects}")

    assert "token" in manifests.secrets[0].keys
    assert str(manifests.warnings[0]).endswith(f"Secret/login lacks token; {writer} is assumed to fill it in.")


@pytest.mark.parametrize(
    "others",
    [
        "",
        ROLE.replace(", patch", ""),
        HOOK.replace("=login", "=login-2"),
        CERTIFICATE.replace("a}", "a, namespace: b}"),
    ],
    ids=["alone", "role that reads", "hook for another", "other namespace"],
)
def test_a_key_that_nothing_writes_stays_missing(load, deployment, others):
    """Only what names this Secret as its target counts."""
    manifests = load(f"{deployment(container=READS_TOKEN)}---\n{SECRET}{others}")

    assert (manifests.secrets[0].keys, manifests.warnings) == ({"user"}, ())


@pytest.mark.parametrize(
    ("annotation", "keys"), [("service.beta.openshift.io/inject-cabundle", {"token"}), ("a", set())]
)
def test_an_empty_config_map_is_filled_only_if_it_says_so(load, deployment, annotation, keys):
    """Charts print empty ConfigMaps for empty values, and then the key is really missing."""
    pod = deployment(container=READS_TOKEN.replace("secret", "configMap"))
    manifests = load(
        f"{pod}---\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: login, annotations: {{{annotation}: x}}}}"
    )

    assert manifests.config_maps[0].binary_keys == keys
