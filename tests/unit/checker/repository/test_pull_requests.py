"""`drill --from` accounts for every changed file, in every environment, as Flux, Argo CD and Helm would apply it."""

import json
from pathlib import Path

import pytest
from support.kubernetes.builder import as_text, claim, thing
from support.kubernetes.changes import mounting
from unit.checker.repository.repositories import (
    ARGO,
    HELM,
    OWN,
    URL,
    chart,
    custom,
    flux,
    needs_helm,
    needs_kustomize,
    workload,
    write,
)

from clusterproof.checker.repository.isolation.masked_texts import masked_texts

pytestmark = [pytest.mark.slow, needs_helm, needs_kustomize]

WEB = workload("web", 2)
NEW_IMAGE = WEB.replace("main:1", "main:2")
NEW_SELECTOR = WEB.replace("app: web", "part: web")
SETTINGS = as_text(thing("ConfigMap", "env"))


@pytest.fixture
def change(drill):
    """Return a function that edits some files (None deletes one), and gives the exit code, the text and the JSON."""

    def run(files, edits, *words):
        for side, own in (("old", files), ("new", files | edits)):
            write({f"../{side}/{name}": text for name, text in own.items() if text is not None})
        options = ("--fail-on", "breakage", "--placements", "0", "--json", "out.json")
        ran = drill("-f", "../new", "--from", "../old", *options, *words, event="change")
        assert Path("out.json").exists(), ran.said
        data = json.loads(Path("out.json").read_text())
        assert {each["path"] for each in data["change"]["files"]} == {*edits}
        assert (data["exit_code"], "error[" in ran.said) == (ran.code, ran.code != 0), ran.said
        return ran.code, ran.said, data

    return run


CLUSTERS = {
    "clusterproof.yaml": "sources: [base]\nenvironments: {east: {sources: [e]}, west: {sources: [w]}}",
    "base/env.yaml": SETTINGS,
    "e/web.yaml": WEB,
    "w/web.yaml": WEB,
}


def test_a_further_environment_fails_the_run(change):
    """All files of results have its finding, and the older keys of the JSON are about the default environment."""
    code, text, data = change(CLUSTERS, {"w/web.yaml": NEW_SELECTOR}, "--junit", "a.xml", "--comment", "a.md")

    assert (code, text.startswith("In west: the API server would refuse"), "Unchanged: east" in text) == (2, True, True)
    assert (data["change"]["updated"], data["findings"]) == ([], [])
    assert "refused-update" in {each["name"] for each in data["further_environments"]["west"]["findings"]}
    assert all("spec.selector" in Path(name).read_text() for name in ("a.xml", "a.md"))


def test_the_ledger(change):
    """Each file has its environments or its reason, and only the manifests that nothing reads are on the screen."""
    edits = {"base/env.yaml": f"# new\n{SETTINGS}", "w/web.yaml": NEW_IMAGE, "x/web.yaml": WEB, "mkdocs.yml": "a: 1"}
    code, text, data = change(CLUSTERS, edits)

    assert {each["path"]: [each["use"], *each["environments"]] for each in data["change"]["files"]} == {
        "base/env.yaml": ["read", "east", "west"],
        "w/web.yaml": ["read", "west"],
        "x/web.yaml": ["unused"],
        "mkdocs.yml": ["no manifest"],
    }
    assert (code, "Not checked: x/web.yaml" in text, "mkdocs" in text) == (0, True, False)


@pytest.mark.parametrize("option", ["--environment=east", "--run-commands"])
def test_an_option_keeps_one_environment(change, option):
    """The others and their files are named."""
    code, text, _ = change(CLUSTERS, {"w/web.yaml": NEW_SELECTOR}, option)

    assert (code, text.startswith("Nothing of this change was read. Not checked: w/web.yaml")) == (0, True)
    assert f"Not compared, because of {option.partition('=')[0]}: west." in text


def test_an_option_about_one_workload_hides_no_environment(change):
    """West is compared although it lacks that workload."""
    files = CLUSTERS | {"e/web.yaml": workload("cart")}

    assert change(files, {"w/web.yaml": NEW_SELECTOR}, "--once=cart", "--set=deployment/cart.replicas=1")[0] == 2


@pytest.mark.parametrize(
    ("before", "edits", "words", "code"),
    [(None, {}, (), 0), (None, {}, ("--strict",), 3), (WEB, {"w/web.yaml": None}, (), 2)],
)
def test_an_environment_that_cannot_be_read(change, before, edits, words, code):
    """It fails the run if the change is the cause, or with --strict."""
    found, text, _ = change(CLUSTERS | {"w/web.yaml": before}, edits, *words)

    assert (found, "w does not exist" in text, "west" in text) == (code, True, True)


def release(name="db", **spec):
    """Return a HelmRelease of the chart in the repository."""
    return custom(HELM, "HelmRelease", name, chart={"spec": {"chart": "charts/db", "sourceRef": OWN}}, **spec)


def definition(kind):
    """Return a CustomResourceDefinition."""
    spec = {
        "group": "example.com",
        "scope": "Cluster",
        "names": {"kind": kind, "plural": "a"},
        "versions": [{"name": "v1"}],
    }
    return as_text(thing("CustomResourceDefinition", "a.example.com", "apiextensions.k8s.io/v1", spec=spec))


ROOT, LIST, TEMPLATE = "cluster/web.yaml", "apps/web/kustomization.yaml", "charts/db/templates/more.yaml"
FLUX = {ROOT: flux("web", "apps/web", prune=True), LIST: "resources: [web.yaml]", "apps/web/web.yaml": WEB}
BROKEN = {"cluster/b.yaml": flux("b", "apps/b"), "apps/b/kustomization.yaml": "resources: [lost.yaml]"}
DB = {**chart("charts/db", "db"), "cluster/db.yaml": release()}
DATA = DB | {"charts/db/templates/web.yaml": as_text(mounting("data"), claim("data"))}
GUARD = '{{ if .Release.IsUpgrade }}{{ fail "migrate first" }}{{ end }}'
ASKS = '{{ if not (.Capabilities.APIVersions.Has "example.com/v1/Gauge") }}{{ fail "no Gauge" }}{{ end }}'
SUSPENDED = {ROOT: flux("web", "apps/web", suspend=True)}
SECOND = {"cluster/b.yaml": flux("b", "apps/b", prune=True), "apps/b/env.yaml": SETTINGS}
CHANGES = {
    "a new unit fails": ({}, BROKEN, 3, "lost.yaml"),
    "a wrong path": ({}, {"cluster/b.yaml": flux("b", "apps/typo")}, 3, "no folder apps/typo"),
    "an old error": (BROKEN, {"apps/web/web.yaml": NEW_IMAGE}, 0, "Not rendered"),
    "an old error is renamed": (BROKEN, {"cluster/b.yaml": flux("c", "apps/b")}, 3, "To proceed"),
    "a file is listed twice": ({}, {LIST: "resources: [web.yaml, ./web.yaml]"}, 3, "already registered"),
    "no kind": ({}, {"apps/web/web.yaml": WEB + "---\nmetadata: {name: a}"}, 3, "missing kind"),
    "a generator's file": ({}, {LIST: FLUX[LIST] + "\nconfigMapGenerator: [{name: a, files: [b]}]"}, 3, "no file b"),
    "a file is not listed": ({}, {"apps/web/env.yaml": SETTINGS}, 0, "Not checked: apps/web/env.yaml"),
    "a silent template": (DB, {TEMPLATE: "{{ if false }}a{{ end }}"}, 0, "more.yaml (the values switch it off)"),
    "a guard of upgrades": (DB, {TEMPLATE: GUARD}, 3, "migrate first"),
    "an install passes it": ({}, DB | {TEMPLATE: GUARD}, 0, "db-db rolls out"),
    "it may need lookup": (DB, {TEMPLATE: GUARD + '{{ $a := lookup "v1" "Secret" "" "" }}'}, 0, "the upgrade of db"),
    "a kind of the files": (DB | {"cluster/crd.yaml": definition("Gauge")}, {TEMPLATE: ASKS}, 0, ""),
    "a kind of a chart": (DB | {"charts/db/crds/a.yaml": definition("Gauge")}, {TEMPLATE: ASKS}, 0, ""),
    "another kind": (DB | {"cluster/crd.yaml": definition("Dial")}, {TEMPLATE: ASKS}, 3, "no Gauge"),
    "another release name": (DATA, {"cluster/db.yaml": release(releaseName="x")}, 1, "error[lost-data]"),
    "another storage": (DATA, {"cluster/db.yaml": release(storageNamespace="x")}, 1, "storageNamespace changes"),
    "another HelmRelease": (DATA, {"cluster/db.yaml": release("x")}, 1, "error[lost-data]"),
    "the same release name": (DATA, {"cluster/db.yaml": release(releaseName="db")}, 0, "releaseName"),
    "other objects": (DB, {"cluster/db.yaml": release("x")}, 0, "Is HelmRelease/db being renamed?"),
    "a renamed Kustomization": ({}, {ROOT: flux("site", "apps/web")}, 0, "question[reinstall]"),
    "suspended": (SUSPENDED, {"apps/web/web.yaml": NEW_SELECTOR}, 0, "not applied while Flux is suspended"),
    "resumed": (SUSPENDED, {ROOT: FLUX[ROOT]}, 0, "merged during the suspension"),
    "a misspelt dependency": ({}, {ROOT: flux("web", "apps/web", dependsOn=[{"name": "x"}])}, 1, "Kustomization/x"),
    "a dependency": (SECOND, {ROOT: flux("web", "apps/web", dependsOn=[{"name": "b"}])}, 0, "The change renders"),
    "a new namespace": ({}, SECOND | {"cluster/b.yaml": flux("b", "apps/b", targetNamespace="x")}, 0, "Namespace/x"),
}


@pytest.mark.parametrize(("files", "edits", "code", "says"), CHANGES.values(), ids=CHANGES)
def test_a_change_under_flux(change, files, edits, code, says):
    """It fails for what Flux, Helm or kustomize would newly fail with, and its harmless twin does not."""
    found, text, _ = change(FLUX | files, edits)

    assert (found, says in text) == (code, True), text


SPEC = {"source": {"repoURL": URL, "path": "apps/b"}, "syncPolicy": {"automated": {"prune": True}}}
APPLICATION = custom(ARGO, "Application", "b", **SPEC)
GENERATED = {
    "generators": [{"list": {"elements": [{"a": "b"}]}}],
    "template": {"metadata": {"name": "b"}, "spec": SPEC},
}
FINALIZER = '"finalizers": ["resources-finalizer.argocd.argoproj.io/background"], "name"'


@pytest.mark.parametrize(
    ("deployer", "is_deleted"),
    [
        (flux("b", "apps/b", prune=True), True),
        (flux("b", "apps/b", prune=True, suspend=True), False),
        (flux("b", "apps/b", prune=True, deletionPolicy="Orphan"), False),
        (flux("b", "apps/b", prune=False, deletionPolicy="Delete"), True),
        (flux("web", "apps/b", prune=False).replace('"apps"', '"other"'), False),
        (APPLICATION, False),
        (APPLICATION.replace('"name"', FINALIZER), True),
        (custom(ARGO, "ApplicationSet", "b", **GENERATED), True),
        (custom(ARGO, "ApplicationSet", "b", **GENERATED, syncPolicy={"preserveResourcesOnDeletion": True}), False),
    ],
    ids=range(9),
)
def test_a_deleted_deployer(change, deployer, is_deleted):
    """Its own settings for deletion decide whether its objects go with it."""
    _, _, data = change(FLUX | SECOND | {"cluster/b.yaml": deployer}, dict.fromkeys(SECOND))

    assert data["change"]["deleted" if is_deleted else "unpruned"] == ["ConfigMap/env"]


@pytest.mark.parametrize(("selected", "is_named"), [("tier", True), ("other", False)])
def test_a_label_counts_if_something_selects_it(change, selected, is_named):
    """The JSON has it in either case."""
    monitor = thing("Monitor", "a", "example.com/v1", spec={"selector": {"matchLabels": {selected: "a"}}})
    labelled = WEB.replace("  name: web\n", "  name: web\n  labels: {tier: a}\n")
    _, text, data = change({"a.yaml": as_text(monitor), "web.yaml": WEB}, {"web.yaml": labelled})

    assert ("Not checked" in text, "rolls out" in text) == (is_named, False)
    assert data["change"]["not_checked"]


def test_an_assumed_disk_blocks_no_merge(change):
    """With a local disk, the rollout of a pod without a readiness probe has only its usual short outage."""
    pod = workload("web").replace("readinessProbe", "livenessProbe")
    pod = pod.replace(
        "      containers:", "      volumes: [{name: a, persistentVolumeClaim: {claimName: a}}]\n      containers:"
    )
    files = {"web.yaml": pod, "disk.yaml": as_text(claim("a", accessModes=["ReadWriteOnce"]))}
    code, text, _ = change(files, {"web.yaml": pod.replace("main:1", "main:2")})

    assert (code, "question[disk-kind]" in text, "rolls out" in text) == (0, True, False)


def test_a_secret_that_is_a_key(change):
    """No report has it, and nothing is claimed about an unknown kind."""
    secret = thing("Secret", "token", stringData={"a": "s3cr3t-t0ken"})
    old, new = (as_text(secret, thing("Door", "a", "example.com/v1", tokens={"s3cr3t-t0ken": each})) for each in "ab")
    _, text, data = change({"a.yaml": old, "web.yaml": WEB}, {"a.yaml": new})

    assert text.startswith("The change renders. Not checked: Door/a: tokens.***")
    assert "s3cr3t" not in text + str(data) + str(masked_texts({"a": new}, ()))


@pytest.mark.parametrize("before", ["", "resources: {limits: {memory: 512Mi}}"])
def test_a_memory_limit_is_not_checked(change, before):
    """No container runs, so nothing shows that a new or lower limit is enough."""
    lines = (before, "resources: {limits: {memory: 384Mi}}")
    old, new = (WEB.replace("        image", f"        {each}\n        image") for each in lines)
    code, text, _ = change({"web.yaml": old}, {"web.yaml": new})

    assert code == 0
    assert "Not checked: Deployment/web: resources" in text


@pytest.mark.parametrize(
    ("flawed", "words"),
    [
        ({"k8s/web.yaml": f"{WEB}---\n{NEW_IMAGE}"}, "Deployment/web in namespace default is given twice"),
        ({"extra/kustomization.yaml": "resources: []"}, "renders to nothing"),
        ({"k8s/notes.yaml": "a: 1"}, "not a manifest"),
    ],
)
def test_a_warning_about_the_input_is_shown_once(change, flawed, words):
    """The change that brings it has the warning; a later one does not, even if it moves the lines."""
    files = {"clusterproof.yaml": "sources: [k8s, extra]", "k8s/web.yaml": WEB, "extra/env.yaml": SETTINGS}
    files["extra/kustomization.yaml"] = "resources: [env.yaml]"
    assert words in change(files, flawed)[1]

    files |= flawed
    moved = {name: "\n" + files[name].replace("main:", "next:") for name in ("clusterproof.yaml", "k8s/web.yaml")}
    assert words not in change(files, moved)[1]
