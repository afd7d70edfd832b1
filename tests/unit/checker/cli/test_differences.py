"""`drill --from` says which differences it has simulated, and finds the names that lead nowhere."""

import json
import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from support.kubernetes.builder import as_text, claim, default_class, service, thing, with_metadata
from support.kubernetes.changes import mounting, workload

QUICK = ("--event", "change", "--placements", "0", "--cores", "1")
WEB, SERVICE = workload(), service()
Files = list[Any] | dict[str, str]


@pytest.fixture
def change(here: Path, command: Callable[..., Any]) -> Callable[..., tuple[int, str, Any]]:
    """Return a function that drills the change between two folders: the exit code, the text and the JSON."""

    def run(before: Files, after: Files) -> tuple[int, str, Any]:
        for side, files in (("old", before), ("new", after)):
            for name, text in (files if isinstance(files, dict) else {"all.yaml": as_text(*files)}).items():
                (here / side / name).parent.mkdir(parents=True, exist_ok=True)
                (here / side / name).write_text(text)
        ran = command("drill", "-f", "new", "--from", "old", "--json", "out.json", *QUICK)
        data = json.loads((here / "out.json").read_text())["change"]
        assert " ".join(ran.out.split()).startswith(data["text"])
        assert "hidden" not in ran.out + str(data)
        return ran.code, " ".join(ran.out.split()), data

    return run


def probing(path: str, seconds: int) -> Any:
    """Return the workload with a readiness probe."""
    return workload(container={"readinessProbe": {"httpGet": {"port": 80, "path": path}, "periodSeconds": seconds}})


def release(version: str, **values: object) -> Any:
    """Return a HelmRelease of a remote chart."""
    chart = {"chart": "ledger", "version": version, "sourceRef": {"kind": "HelmRepository", "name": "vendor"}}
    return thing(
        "HelmRelease", "ledger", "helm.toolkit.fluxcd.io/v2", spec={"chart": {"spec": chart}, "values": values}
    )


def variables(*pairs: tuple[str, str], name: str = "web", **fields: Any) -> Any:
    """Return a workload with variables."""
    return workload(name, {"env": [{"name": key, "value": value} for key, value in pairs]}, **fields)


def encrypted(value: str) -> Any:
    """Return a Secret that sops has encrypted."""
    return thing("Secret", "key", stringData={"a": value}, sops={"mac": value})


VENDOR = thing("HelmRepository", "vendor", "source.toolkit.fluxcd.io/v1", spec={"url": "https://charts.invalid"})
SIDECAR = workload(container={"args": ["-x"]})
SIDECAR["spec"]["template"]["spec"]["containers"].append({"name": "logs", "image": "logs:1"})
NAME = "Deployment/web"
SORTED = {
    "pods and arguments": ([WEB], [workload(replicas=3, container={"args": ["-x"]})], ["replicas"], {NAME: ["args"]}),
    "parts of a probe": (
        [probing("/a", 5)],
        [probing("/b", 9)],
        ["readinessProbe.periodSeconds"],
        {NAME: ["readinessProbe.httpGet.path"]},
    ),
    "a sidecar hides nothing": ([WEB], [SIDECAR], ["containers"], {NAME: ["args"]}),
    "an image with a moving tag": ([WEB], [workload(container={"image": "main"})], None, {NAME: ["image"]}),
    "a limit without nodes": (
        [WEB],
        [workload(container={"resources": {"limits": {"memory": "1Mi"}}})],
        None,
        {NAME: ["resources"]},
    ),
    "a volume": ([WEB, claim("a")], [mounting("a"), claim("a")], ["volumes"], {}),
    "a new workload": ([workload("cart")], [workload("cart"), WEB], ["added"], {NAME: ["image"]}),
    "an application goes": ([workload("cart"), WEB, SERVICE], [workload("cart")], ["removed"], {}),
    "a remote chart": (
        [WEB, VENDOR, release("1")],
        [WEB, VENDOR, release("2")],
        None,
        {"HelmRelease/ledger": ["chart.version"]},
    ),
    "an encrypted Secret": (
        [WEB, encrypted("hidden")],
        [WEB, encrypted("hidden too")],
        None,
        {"Secret/key": ["stringData", "sops"]},
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize(("before", "after", "simulated", "not_checked"), SORTED.values(), ids=SORTED)
def test_each_difference_is_sorted(
    change: Callable[..., Any], before: Files, after: Files, simulated: list[str] | None, not_checked: Any
) -> None:
    """A field is simulated only if the simulation depends on it, and all others are named."""
    code, text, data = change(before, after)

    assert (code, data["simulated"].get(NAME), data["not_checked"]) == (0, simulated, not_checked)
    assert ("Not checked: " in text) == bool(not_checked)


def test_the_values_file_of_a_remote_chart(change: Callable[..., Any]) -> None:
    """No object differs, and the file is named all the same."""
    chart = {"repoURL": "https://charts.invalid", "chart": "db", "helm": {"valueFiles": ["$own/config/db.yaml"]}}
    sources = [chart, {"repoURL": "https://git.invalid/shop.git", "ref": "own"}]
    objects = {"all.yaml": as_text(WEB, thing("Application", "db", "argoproj.io/v1alpha1", spec={"sources": sources}))}

    _, text, _ = change(objects | {"config/db.yaml": "a: 1\n"}, objects | {"config/db.yaml": "a: 2\n"})

    unchecked = "Not checked: config/db.yaml (Application db was not rendered)."
    assert text == f"Nothing of this change was read. {unchecked} 1 part was not read."


@pytest.mark.slow
def test_the_headline_for_a_new_image(change: Callable[..., Any]) -> None:
    """It says what was simulated, and what was not."""
    _, text, _ = change([WEB, SERVICE], [workload(container={"image": "main:2"}), SERVICE])

    said = "The change renders, offline validation finds no error, no reference is broken, and web rolls out. Not"
    assert text.startswith(said)


@pytest.mark.slow
def test_the_image_of_a_job_is_not_said_to_roll_out(change: Callable[..., Any]) -> None:
    """A release often sets one image everywhere."""
    pods = ({"spec": {"restartPolicy": "Never", "containers": [{"name": "a", "image": each}]}} for each in "ab")
    old, new = (
        thing("CronJob", "a", "batch/v1", spec={"schedule": "@daily", "jobTemplate": {"spec": {"template": each}}})
        for each in pods
    )

    _, text, _ = change([WEB, old], [workload(container={"image": "main:2"}), new])

    assert "and web rolls out. Not checked: Deployment/web, CronJob/a: image." in text


@pytest.mark.slow
def test_a_finding_names_the_assumed_nodes(change: Callable[..., Any]) -> None:
    """On a single node, or with local disks, this rollout would not get stuck."""
    disk, pod = (
        claim("a", accessModes=["ReadWriteOnce"]),
        {"volumes": mounting("a")["spec"]["template"]["spec"]["volumes"]},
    )
    old, new = (workload(replicas=1, pod=pod, container={"image": each}) for each in ("main:1", "main:2"))

    assert change([old, disk], [new, disk])[0] == 0
    code, text, _ = change([old, disk, default_class()], [new, disk, default_class()])

    assert (code, "Assumed: 4 nodes" in text) == (1, True)
    assert text.startswith("The rollout of Deployment/web may get stuck.")

    marks = {"annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}
    local = thing("StorageClass", "local", "storage.k8s.io/v1", provisioner="rancher.io/local-path")
    local = with_metadata(local | {"volumeBindingMode": "WaitForFirstConsumer"}, **marks)

    assert change([old, disk, local], [new, disk, local])[0] == 0


def custom(**spec: object) -> Any:
    """Return an object of an unknown kind."""
    return thing("Door", "front", "example.com/v1", spec=spec)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("user", "asks"),
    [
        (custom(services=[{"name": "web"}]), True),
        (custom(url="http://web.default.svc:80/a"), True),
        (release("1", upstream="web:80"), True),
        (custom(target={"kind": "Deployment", "name": "web"}), False),
        (custom(services=[{"name": "web", "namespace": "other"}]), False),
        (custom(serviceSelector={"app": "web"}), False),
        (custom(title="web"), False),
    ],
)
def test_a_deleted_name_in_any_object(change: Callable[..., Any], user: Any, asks: bool) -> None:
    """A match is a question, unless it is a label or means another object."""
    code, text, _ = change([WEB, VENDOR, user, SERVICE], [WEB, VENDOR, user])

    assert (code, "still need Service/web?" in text) == (0, asks)


def external(*keys: str, **spec: object) -> Any:
    """Return an ExternalSecret."""
    data = [{"secretKey": each} for each in keys]
    return thing("ExternalSecret", "key", "external-secrets.io/v1", spec={"data": data, **spec})


def reading(key: str) -> Any:
    """Return the workload with a key of a Secret."""
    return workload(container={"env": [{"name": "A", "valueFrom": {"secretKeyRef": {"name": "key", "key": key}}}]})


def calling(*texts: str) -> list[Any]:
    """Return the Service, and a caller with some variables."""
    return [WEB, SERVICE, variables(*((f"V{n}_URL", each) for n, each in enumerate(texts)), name="cart")]


SEALED = [thing("SealedSecret", "key", "bitnami.com/v1alpha1", spec={"encryptedData": {key: "x"}}) for key in "ab"]
ACCOUNT = [workload(pod={"serviceAccountName": "own"}), thing("ServiceAccount", "own")]
TWICE, SERVER_SIDE = [("A", "1"), ("A", "1")], {"argocd.argoproj.io/sync-options": "ServerSideApply=true"}
TEMPLATE = {"template": {"data": {"b": "{{ .a }}"}}}
BREAKS = {
    "a missing port": (calling("http://web"), calling("http://web:81"), 1, "has no port 81"),
    "it was missing before": (calling("http://web:81"), calling("http://web:81/a"), 0, "cart: env"),
    "an image is no port": (calling("http://web"), calling("http://web", "web:7"), 0, "cart: env"),
    "the scheme only suggests it": (calling("http://web"), calling("https://web"), 0, "has no port 443"),
    "a sealed key": ([reading("a"), SEALED[0]], [reading("a"), SEALED[1]], 1, "loses the key a"),
    "a misspelt key": ([reading("a"), SEALED[0]], [reading("b"), SEALED[0]], 1, "has no key b"),
    "an external key": ([reading("a"), external("a")], [reading("a"), external("b")], 1, "loses the key a"),
    "a template replaces it": (
        [reading("a"), external("a")],
        [reading("a"), external("a", target=TEMPLATE)],
        1,
        "key a",
    ),
    "it may be fetched": ([reading("a"), external("a")], [reading("a"), external("b", dataFrom=[{"a": 1}])], 0, ""),
    "an empty tag": ([WEB], [workload(container={"image": "hidden.invalid/main:"})], 1, '"main:" of web lacks'),
    "a placeholder": ([WEB], [workload(container={"image": "IMAGE"})], 0, "web: image"),
    "a repeated variable": ([variables(*TWICE)], [variables(TWICE[0])], 1, "loses the variable A"),
    "a server-side apply": ([variables(*TWICE)], [variables(TWICE[0], marks=SERVER_SIDE)], 0, "env"),
    "a service account stays": (ACCOUNT, [WEB], 1, "keep its name"),
    "it is replaced": (ACCOUNT, [workload(pod={"serviceAccountName": "default"})], 0, "serviceAccountName"),
    "an unrelated chart": (
        [reading("a"), thing("Secret", "key", stringData={"a": "hidden"}), VENDOR, release("1")],
        [reading("a"), VENDOR, release("2")],
        1,
        "Secret/key is deleted",
    ),
    "the chart may make it": (
        [reading("a"), thing("Secret", "key", stringData={"a": "hidden"}), VENDOR, release("1")],
        [reading("a"), VENDOR, release("1", createSecret="key")],
        0,
        "Secret/key: only one version could be read",
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize(("before", "after", "code", "says"), BREAKS.values(), ids=BREAKS)
def test_a_certain_break(change: Callable[..., Any], before: Files, after: Files, code: int, says: str) -> None:
    """Each fails the run, and its harmless twin does not."""
    found, text, _ = change(before, after)

    assert says in text
    assert found == code


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("kustomize"), reason="needs kustomize on the PATH")
@pytest.mark.parametrize(
    ("url", "is_deleted"),
    [
        ("https://git.invalid/vendor/issuer//config?ref=v1.{}.0", True),
        ("https://git.invalid/vendor/issuer/releases/v1.{}.0/all.yaml", True),
        ("https://git.invalid/vendor/login//config?ref=v1.{}.0", False),
        ("https://git.invalid/vendor/issuer-{}//config", False),
    ],
)
def test_a_new_version_of_a_remote_base(change: Callable[..., Any], url: str, is_deleted: bool) -> None:
    """It hides a deletion only if it is named like the object, or if it is another base."""
    reader = workload(container={"envFrom": [{"secretRef": {"name": "login"}}]})
    old, new = (
        {"kustomization.yaml": f"resources: [all.yaml, '{url.format(number)}']", "all.yaml": as_text(*objects)}
        for number, objects in enumerate(([reader, thing("Secret", "login")], [reader]))
    )

    _, _, data = change(old, new)

    assert data["deleted" if is_deleted else "uncompared"] == ["Secret/login"]
    assert data["not_checked"]


def test_a_change_to_what_a_guess_leaves_out(change: Callable[..., Any]) -> None:
    """The guess may be wrong, so the file is named."""
    files = {"a/web.yaml": as_text(WEB, SERVICE)}
    old, new = (files | {"b/web.yaml": as_text(workload(replicas=count))} for count in (3, 4))

    assert change(old, new)[1].startswith(
        "Nothing of this change was read. Not checked: b/web.yaml (it seems to be an alternative"
    )
