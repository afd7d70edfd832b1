"""Real manifests of many projects are loaded, or refused in one line."""

import csv
import json
import re
from functools import cache

import pytest
from support.harness.effort import only_if_full, only_if_thorough
from support.harness.shared_folders import MANIFESTS

from clusterproof.checker.cli import main
from clusterproof.models.kubernetes.manifests import ManifestError, load_manifests
from clusterproof.models.kubernetes.topology import load_topology

pytestmark = MANIFESTS.needed

DIRECTORY = MANIFESTS.path
INDEX = DIRECTORY / "index.csv"
ROWS = INDEX.read_text(encoding="utf-8").splitlines() if INDEX.is_file() else []
FILES = [row["file"] for row in csv.DictReader(ROWS)]

REFUSED = {
    "kind-config/invalid-bad-indent.yaml": (18, "nodes[1].extraPortMappings[1].containerPort"),
    "kind-config/invalid-bogus-field.yaml": (18, "nodes[1].extraPortMappings[0].nOtAReaLFielD"),
    "kindnet/kind-default-cni.yaml.tmpl": (84, "YAML"),
    "kube-linter/pkg__command__lint__testdata__invalid.yaml": (2, "YAML"),
    "kube-linter/pkg__templates__sortedkeys__testdata__configmap-merge-unsorted.yaml": (3, "data.base-config"),
    "kubeconform/fixtures__missing_kind.yaml": (1, "kind"),
    "metrics-server/manifests__base__deployment.yaml": (7, "spec.selector"),
    "metrics-server/manifests__components__high-availability__pdb.yaml": (2, "apiVersion"),
}
"""Files with mistakes -> the line and field that the message must name."""

LOADED = {
    "argo-cd/manifests__ha__namespace-install.yaml": (6, 12, 30),
    "guestbook/web__guestbook__all-in-one__guestbook-all-in-one.yaml": (3, 3, 0),
    "ingress-nginx/deploy__static__provider__kind__deploy.yaml": (1, 2, 11),
    "istio-bookinfo/samples__bookinfo__platform__kube__bookinfo.yaml": (6, 4, 4),
    "kubernetes-website/zookeeper.yaml": (0, 2, 0),
    "online-boutique/release__kubernetes-manifests.yaml": (12, 12, 11),
    "sock-shop/deploy__kubernetes__complete-demo.yaml": (14, 14, 0),
}
"""Large files -> the numbers of Deployments, Services and other objects."""


def read(file: str):
    """Load one file of the collection; kind configurations are loaded as such."""
    path = DIRECTORY / file
    return load_topology(path) if file.startswith("kind-config/") else load_manifests([path])


@cache
def refusal(file: str) -> ManifestError | None:
    """Return why a file is refused, or None if it is loaded."""
    try:
        read(file)
    except ManifestError as error:
        return error.with_traceback(None)
    return None


@pytest.mark.parametrize("file", FILES or ["none"])
def test_a_real_file_loads_or_is_refused_in_one_line(file):
    """Each real file is loaded, or refused with one line that names file, line and field."""
    if error := refusal(file):
        lines = str(error).splitlines()
        assert len(lines) == 1
        assert lines[0] == f"{DIRECTORY / file}:{error.line}: {error.field}: {error.message}"
        assert error.line >= 1


@pytest.mark.parametrize(("file", "place"), REFUSED.items())
def test_a_real_mistake_is_found_at_its_place(file, place):
    """Known mistakes in real files are refused with their line and field."""
    with pytest.raises(ManifestError) as caught:
        read(file)

    assert (caught.value.line, caught.value.field) == place


@pytest.mark.parametrize(("file", "counts"), LOADED.items())
def test_a_big_real_file_is_read_whole(file, counts):
    """Every object of a large real file is loaded, either as part of the model or as not modelled."""
    manifests = read(file)

    assert (len(manifests.deployments), len(manifests.services), len(manifests.others)) == counts


def test_refused_files_are_in_known_projects():
    """Refused files occur only in collections of linter tests and in kustomize bases."""
    refused = [file for file in FILES if refusal(file)]

    by_project = {file.partition("/")[0] for file in refused}
    assert by_project == {
        "kind-config",
        "kindnet",
        "kube-linter",
        "kube-score",
        "kubeconform",
        "metrics-server",
        "polaris",
    }


LOST = ("replicas-converge", "running-workloads-survive-control-plane-loss")
DRAINED = ("replicas-converge", "drain-terminates")
ROOMY = {
    "guestbook/web__guestbook__all-in-one__guestbook-all-in-one.yaml": LOST,
    "ingress-nginx/deploy__static__provider__kind__deploy.yaml": DRAINED,
    "kube-prometheus/manifests__prometheusAdapter-deployment.yaml": LOST,
    "kubernetes-website/php-apache.yaml": DRAINED,
    "online-boutique/release__kubernetes-manifests.yaml": LOST,
    **dict(only_if_thorough(("sock-shop/deploy__kubernetes__complete-demo.yaml", DRAINED))),
}
"""Correct files that fit on two small nodes -> the properties to check."""


@pytest.mark.parametrize(("file", "promises"), only_if_full(*ROOMY.items()) or [*ROOMY.items()][:2])
@pytest.mark.slow
def test_a_roomy_real_manifest_raises_no_alarm(file, promises, tmp_path, capsys):
    """A real manifest with enough room has no violation: replicas converge, a
    drain ends, and containers keep running.
    """
    control_plane, actions = (1, "[]") if promises is LOST else (0, "[{drain: kind-worker}]")
    (tmp_path / "check.yaml").write_text(
        f"target: ''\nmanifests: {DIRECTORY / file}\nactions: {actions}\nproperties: [{', '.join(promises)}]\n"
        f"faults: {{stop-control-plane: {control_plane}, crash-container: 0}}\n"
    )
    code = main(["check", str(tmp_path / "check.yaml"), "--json", str(tmp_path / "run.json")])
    capsys.readouterr()
    told = json.loads((tmp_path / "run.json").read_text())["properties"]

    assert code == 0
    assert {one["verdict"] for one in told} == {"PROVED"}
    assert {one["name"] for one in told} == set(promises)


@pytest.mark.slow
def test_an_alarm_names_the_field(tmp_path, capsys):
    """If three pods that exclude each other do not fit on two nodes, the explanation names the responsible field."""
    install = (DIRECTORY / "argo-cd/manifests__ha__namespace-install.yaml").read_text()
    redis = ("name: argocd-redis-ha-haproxy\n", "name: argocd-redis-ha-server\n")
    documents = [
        text for text in install.split("\n---\n") if "\nkind: Deployment" in text or "\nkind: Stateful" in text
    ]
    file = tmp_path / "redis.yaml"
    file.write_text("\n---\n".join(text for text in documents if any(f"\n  {name}" in text for name in redis)))
    no_faults = "--fault=crash-container=0", "--fault=stop-control-plane=0"
    main(["check", "-f", str(file), "--workers=2", *no_faults, "--property=replicas-converge", "--cores=1"])
    text = " ".join(capsys.readouterr().out.split())

    assert text.count("error[") == 1
    assert all(f"argocd-redis-ha-{each}" in text.partition("-->")[0] for each in ("haproxy", "server"))
    assert re.search(r"podAntiAffinity: \d+ - requiredDuringSchedulingIgnoredDuringExecution", text)
    assert "With these changes, replicas-converge is PROVED" in text
