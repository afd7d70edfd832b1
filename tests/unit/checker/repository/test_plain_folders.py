"""Lists of files and plain folders are read as kustomize, Flux and Argo CD read them."""

import json
import subprocess
from pathlib import Path

import pytest
from support.harness.commands import run_command
from unit.checker.repository.repositories import (
    SOURCE,
    URL,
    argo,
    custom,
    deployed,
    flux,
    needs_kustomize,
    read,
    replicas,
    workload,
    write,
)

# ---------------------------------------------------------------- kustomize

LISTING = {"kustomization.yaml": "resources: [web.yaml]"}


def with_lines(*lines):
    """Return a kustomization whose container has further lines, from line 18 on."""
    more = "".join(f"        {each}\n" for each in lines)
    return LISTING | {"web.yaml": workload("web").replace("        readinessProbe:", f"{more}        readinessProbe:")}


def annotated(annotation):
    """Return a kustomization whose Deployment has an annotation."""
    return LISTING | {
        "web.yaml": workload("web").replace("metadata:\n", f"metadata:\n  annotations: {annotation}\n", 1)
    }


def test_ordinary_yaml_needs_no_kustomize():
    """Quoted words, true and false, and equal keys of different mappings mean the same to both tools."""
    write(with_lines("stdin: true", "env: [{name: A, value: 'on'}, {name: B, value: !!str no}]"))

    assert not deployed().ran_programs


@needs_kustomize
@pytest.mark.slow
@pytest.mark.parametrize(
    ("lines", "said"),
    [
        (["tty: true", "tty: true"], "web.yaml:19: tty: is given twice, first on line 18"),
        (["<<: {tty: true}", "<<: {stdin: true}"], "web.yaml:19: <<: is given twice"),
        (["resources: {limits: {1: 1}}"], "web.yaml:18: 1: is a key that is no string"),
    ],
    ids=["repeated", "merged twice", "a number"],
)
def test_a_key_that_kustomize_refuses_is_named(lines, said):
    """kubectl would accept each of these keys."""
    found = read(with_lines(*lines))

    assert (replicas(found), [said in each.detail for each in found.omitted]) == ({}, [True])


@needs_kustomize
@pytest.mark.slow
@pytest.mark.parametrize(("line", "code"), [("env: [{name: A, value: on}]", 0), ("stdin: yes", 1), ("stdin: true", 0)])
def test_kustomize_takes_old_booleans_for_text(line, code):
    """So they are valid where the API server wants text, and invalid where it wants a boolean."""
    write(with_lines(line))

    assert run_command("prove", "--event=rollout", "--cores=1").code == code


@needs_kustomize
@pytest.mark.slow
def test_a_key_beats_a_later_merge_key():
    """With kubectl, the merged value would win."""
    text = workload("web", 2).replace("  selector:", "  <<: {replicas: 3}\n  selector:", 1)

    assert replicas(read(LISTING | {"web.yaml": text})) == {"web": 2}


@needs_kustomize
@pytest.mark.slow
def test_kustomize_changes_annotations():
    """It turns their values into text, and drops a local object."""
    assert replicas(read(annotated("{scrape: true}"))) == {"web": 1}
    assert replicas(read(annotated("{config.kubernetes.io/local-config: 'true'}"))) == {}


# ---------------------------------------------------------------- Flux

VALUES = "replicas: 2\n"


def fleet(files, **source):
    """Return a repository in which Flux deploys the folder `apps`, with the workload web and further files."""
    deployers = custom(SOURCE, "GitRepository", "flux-system", url=URL, **source) + flux("apps", "apps")
    return {"flux/a.yaml": deployers, "apps/web.yaml": workload("web"), **files}


def refusals(files, **source):
    """Return the errors of the files of such a repository."""
    write(fleet(files, **source))
    return [str(each) for each in deployed().contents.errors]


@pytest.mark.parametrize(
    ("name", "text", "field"),
    [
        ("values.yaml", VALUES, "kind"),
        ("below/patch.yml", "- {op: remove, path: /spec}", "kind"),
        (".lint.yaml", VALUES, "kind"),
        ("kind.yaml", "kind: Cluster", "metadata.name"),
    ],
)
def test_flux_fails_for_yaml_that_is_no_manifest(name, text, field):
    """The error names the file, and the other files are still read."""
    (error,) = refusals({f"apps/{name}": text})

    assert error.startswith(f"apps/{name}:1: {field}: is missing, so Flux applies nothing of the Kustomization apps")
    assert replicas(read({})) == {"web": 1}


@pytest.mark.parametrize(
    "files",
    [
        {"apps/a.yaml": "# nothing\n---\n{}\n---\n[]", "apps/b.yaml": "kind: List\nitems: []"},
        {"apps/values.json": "{}", "apps/values.YAML": VALUES, "apps/README.md": "Hello"},
        {"apps/db/values.yaml": VALUES, "apps/db/kustomization.yaml": "resources: []"},
        {"apps/.sops.yaml": VALUES, "apps/.github/ci.yaml": VALUES},
        {"apps/values.yaml": VALUES, "apps/.sourceignore": "/values.yaml"},
        {"apps/module/values.yaml": VALUES, "apps/module/.git": "gitdir: elsewhere"},
    ],
    ids=["empty", "other endings", "beside a kustomization", "left out by default", "ignored", "a submodule"],
)
def test_flux_does_not_fail_for_what_it_skips(files):
    """None of these files is decoded, or has anything to decode."""
    assert refusals(files) == []


def test_a_rule_of_the_source_replaces_the_defaults():
    """The file of SOPS then has to be ignored, too."""
    assert len(refusals({"apps/.sops.yaml": VALUES}, ignore="*.md")) == 1
    assert refusals({}, ignore=".sops.yaml") == []


def test_flux_gets_no_file_that_git_ignores():
    """Such a file is only on the user's machine."""
    subprocess.run(["git", "init", "--quiet"], check=True)
    files = {"apps/own.yaml": VALUES, "apps/.cache/old.yaml": workload("old")}

    assert len(refusals(files)) == 1
    assert refusals({".gitignore": "own.yaml\n.cache/"}) == []
    assert replicas(read({})) == {"web": 1}


def test_an_unknown_source_only_warns():
    """Its rules may leave the file out."""
    write(fleet({"apps/values.yaml": VALUES, "flux/a.yaml": flux("apps", "apps")}))
    found = deployed()

    assert (found.contents.errors, ["apps/values.yaml:1" in each for each in found.warnings]) == ([], [True])


def test_flux_obeys_the_ignore_file_of_each_folder():
    """A rule counts only below its own folder, an inner one beats an outer one, and that of the source beats both."""
    files = {f"apps/{name}.yaml": workload(name[-1]) for name in ("a", "eu/b", "eu/c", "us/d")}
    rules = {"apps/.sourceignore": "c.yaml\nd.yaml", "apps/eu/.sourceignore": "/b.yaml\n!c.yaml\na.yaml"}

    assert sorted(replicas(read(fleet(files | rules)))) == ["a", "c", "web"]
    assert sorted(replicas(read(fleet({}, ignore="!d.yaml")))) == ["a", "c", "d", "web"]


def test_flux_applies_hidden_manifests():
    """Only a rule leaves them out."""
    assert sorted(replicas(read(fleet({"apps/.old/db.yaml": workload("db")})))) == ["db", "web"]


# ---------------------------------------------------------------- Argo CD


def settings(hook=""):
    """Return a ConfigMap, which may be a hook of Argo CD."""
    annotations = {"argocd.argoproj.io/hook": hook} if hook else {}
    metadata = {"name": "settings", "annotations": annotations}
    return f"---\n{json.dumps({'apiVersion': 'v1', 'kind': 'ConfigMap', 'metadata': metadata})}\n"


@pytest.mark.parametrize(
    ("hooks", "kept"), [(("", "PreSync"), ["PreSync"]), (("PreSync", ""), [None]), (("", "PostDelete"), [])]
)
def test_argo_cd_keeps_the_last_copy_even_if_it_is_a_hook(hooks, kept):
    """If no sync creates that hook, the object is missing."""
    write({"root/a.yaml": argo("web", "web"), "web/web.yaml": workload("web")})
    Path("web/settings.yaml").write_text("".join(map(settings, hooks)))

    found = [each for each in deployed().resources if each.kind == "ConfigMap"]

    assert [each.annotations.get("argocd.argoproj.io/hook") for each in found] == kept
