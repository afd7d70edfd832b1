"""Folders that also contain other files, which are skipped with a warning."""

from pathlib import Path

import pytest
from support.harness.notices import texts

from clusterproof.models.kubernetes.manifests import ManifestError, load_manifests

WEB = """\
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {ports: [{port: 80}]}
"""


def write(top: Path, **files: str) -> Path:
    """Write files into a folder; in a name, a double underscore means a slash, and a single one a dot."""
    for name, text in files.items():
        path = top / name.replace("__", "/").replace("_", ".")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    return top


def refused(path: Path) -> str:
    """Return why a path is refused, without the folder of the test."""
    with pytest.raises(ManifestError) as caught:
        load_manifests([path])
    return str(caught.value).replace(f"{path}/", "")


@pytest.mark.parametrize(
    "text",
    [
        "replicaCount: 2\nimage: {tag: '1.27'}\n",
        "apiVersion: v2\nname: chart\nversion: 0.1.0\n",
        "apiVersion: skaffold/v4beta6\nkind: Config\nbuild: {}\n",
        "apiVersion: v1\nkind: Config\nclusters: []\n",
        "controller:\n  kind: Deployment\n",
        "nav: !!python/name:material.x\n",
        '{"name": "web", "version": "1.0.0", "scripts": {}} // comment\n',
        "- a\n- b\n",
    ],
)
def test_settings_of_tools_are_skipped(tmp_path, text):
    """A YAML or JSON file without an API object is skipped, with a warning that names it."""
    read = load_manifests([write(tmp_path, web_yaml=WEB, other_yaml=text)])

    assert len(read.services) == 1
    assert texts(read.warnings) == (f"skipped {tmp_path}/other.yaml: not a manifest.",)


def test_one_warning_covers_all_skipped_files(tmp_path):
    """Several skipped files are named in one warning."""
    read = load_manifests([write(tmp_path, web_yaml=WEB, **{f"v{n}_json": "{}" for n in range(5)})])

    names = ", ".join(f"{tmp_path}/v{n}.json" for n in range(3))
    assert texts(read.warnings) == (f"skipped {names} and 2 more: not a manifest.",)


def test_check_files_need_no_warning(tmp_path):
    """A check file beside manifests is skipped without a warning."""
    (tmp_path / "web.clusterproof.yaml").write_text("manifests: web.yaml\n")

    assert load_manifests([write(tmp_path, web_yaml=WEB)]).warnings == ()


@pytest.mark.parametrize("name", ["{{ .Release.Name }}", '"{{ .Release.Name }}-web"'])
def test_templates_are_skipped_with_advice(tmp_path, name):
    """Templates of a chart are skipped with advice, whether they are valid YAML or not."""
    read = load_manifests([write(tmp_path, web_yaml=WEB, templates__a_yaml=WEB.replace("name: web", f"name: {name}"))])

    assert read.warnings == (
        f"skipped {tmp_path}/templates/a.yaml: a template; render it, for example with helm template.",
    )


@pytest.mark.parametrize(
    ("text", "says"),
    [
        ("apiVersion: apps/v1\nkind: Deployment\n", "metadata: is missing"),
        ("apiVersion: v1\nmetadata: {name: web}\n", "kind: is missing"),
        ("kind: Service\nmetadata: {name: a}\n  spec: 1\n", "not valid YAML"),
    ],
)
def test_mistakes_in_manifests_are_not_skipped(tmp_path, text, says):
    """A mistake in an API object is refused, and the file is not skipped."""
    assert says in refused(write(tmp_path, web_yaml=WEB, other_yaml=text))


def test_a_file_that_was_named_is_never_skipped(tmp_path):
    """A file that the user names must be a manifest, and is never skipped."""
    assert "kind: is missing" in refused(write(tmp_path, values_yaml="replicaCount: 2\n") / "values.yaml")


def test_a_kustomization_is_known_by_its_name(tmp_path):
    """A kustomization.yaml without apiVersion and kind is recognised, and the message names the command that renders
    it.
    """
    folder = write(tmp_path, web_yaml=WEB, kustomization_yaml="resources: [web.yaml]\nnamePrefix: test-\n")

    assert refused(folder).startswith("kustomization.yaml:1: kustomization: needs kustomize, and `manifests` starts")
    assert f"is a kustomization; write -k {folder}" in refused(folder / "kustomization.yaml")


def test_a_kustomization_that_only_lists_files_changes_nothing(tmp_path):
    """A folder whose kustomization only lists its own files is read as it is; one with a base outside is refused."""
    folder = write(tmp_path, web_yaml=WEB, kustomization_yaml="kind: Kustomization\nresources: [web.yaml]\n")
    assert len(load_manifests([folder]).services) == 1

    write(folder, kustomization_yaml="resources: [web.yaml, ../base]\n")
    assert "../base is outside of the given folder" in refused(folder)


def test_of_two_environments_one_is_read(tmp_path, monkeypatch):
    """If two folders describe an object differently, only the one that sounds like production is read."""
    other = WEB.replace("port: 80", "port: 81")
    folder = write(tmp_path, dev__web_yaml=other, prod__web_yaml=WEB, prod__again_yaml=WEB.replace("web", "cart"))

    read = load_manifests([folder])

    assert sorted(each.source.file for each in read.services) == [
        f"{folder}/prod/again.yaml",
        f"{folder}/prod/web.yaml",
    ]
    monkeypatch.chdir(folder)  # a message with long paths is shortened
    with pytest.raises(ManifestError, match="these look like two environments"):
        load_manifests(["dev/web.yaml", "prod/web.yaml"])


def test_copies_in_several_folders_are_one_object(tmp_path):
    """Applications that bring the same Namespace each are read together."""
    namespace = "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}"
    cart = WEB.replace("web", "cart")
    folder = write(tmp_path, a__n_yaml=namespace, a__web_yaml=WEB, b__n_yaml=namespace, b__cart_yaml=cart)

    read = load_manifests([folder])

    assert [len(read.namespaces), len(read.services), read.warnings] == [1, 2, ()]


def test_installed_packages_are_not_searched(tmp_path):
    """Folders that npm or Python's venv fills are passed over, and named only if nothing else was found."""
    folder = write(tmp_path, venv__lib__web_yaml="kind: nonsense", venv__pyvenv_cfg="", values_yaml="a: 1")
    (folder / "node_modules").mkdir()
    (folder / "node_modules" / "web.yaml").write_text("kind: nonsense")

    assert load_manifests([folder]).warnings[0].endswith(": not searched.")
    write(folder, web_yaml=WEB)
    assert texts(load_manifests([folder]).warnings) == (f"skipped {folder}/values.yaml: not a manifest.",)
    (folder / "web.yaml").unlink()
    (folder / "values.yaml").unlink()
    assert "besides those in" in refused(folder)


def test_charts_and_overlays_are_left_out(tmp_path):
    """Without programs, a Helm chart and what kustomize changes are named as missing, and the rest is read."""
    folder = write(
        tmp_path,
        cart_yaml=WEB.replace("web", "cart"),
        base__web_yaml=WEB,
        base__kustomization_yaml="resources: [web.yaml]\nimages: [{name: web, newTag: '2'}]\n",
        dev__kustomization_yaml="resources: [../base]\n",
        prod__kustomization_yaml="resources: [../base]\npatches: [{path: patches/web.yaml}]\n",
        prod__patches__web_yaml="apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {type: NodePort}\n",
        chart__Chart_yaml="name: shop\n",
        chart__templates__one_yaml=WEB.replace("port: 80", 'port: "{{ .Values.port }}"'),
        chart__templates__two_yaml=WEB,
    )

    read = load_manifests([folder])

    assert [each.source.file for each in read.services] == [f"{folder}/cart.yaml"]
    assert [(each.name, each.detail) for each in read.omitted] == [
        (f"{folder}/prod", "kustomize"),
        (f"{folder}/chart", "helm"),
    ]


@pytest.mark.slow
@pytest.mark.parametrize("content", [b"\xff\xfe\xfa", b"a: \xe4\n", b"x" * (6 << 20), b"Resources:\n  kind: !Sub x\n"])
def test_files_that_are_no_manifests_need_no_care(tmp_path, content):
    """A file without an API object may have any size, encoding and syntax."""
    write(tmp_path, web_yaml=WEB)
    (tmp_path / "other.json").write_bytes(content)

    assert len(load_manifests([tmp_path]).services) == 1
