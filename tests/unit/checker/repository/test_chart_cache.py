"""Each version of a chart is downloaded once, from a Helm repository or an OCI registry, and kept in a cache."""

import hashlib
import io
import json
import subprocess
import tarfile
from pathlib import Path

import pytest
from unit.checker.repository.repositories import (
    HELM,
    SOURCE,
    chart,
    custom,
    needs_helm,
    omitted,
    read,
    replicas,
    workload,
    write,
)

from clusterproof.checker.repository.helm.chart_archives import packed_files
from clusterproof.checker.repository.memo import Memo
from clusterproof.checker.repository.units import NotRenderedError

pytestmark = [needs_helm, pytest.mark.slow]
KINDS = ("http", "oci")


def publish(server, version, count=1):
    """Add a version of the chart `db` to the index, and to a registry that consists of plain files."""
    write(chart("../db", "db") | {"../db/values.yaml": f"web: {{replicas: {count}}}"})
    for words in (["package", "../db", "--version", version, "-d", server.folder], ["repo", "index", server.folder]):
        subprocess.run(["helm", *words], check=True, capture_output=True)
    top = server.folder / "v2/db"

    def stored(folder, content, kind):
        digest = f"sha256:{hashlib.sha256(content).hexdigest()}"
        (top / folder).mkdir(parents=True, exist_ok=True)
        (top / folder / digest).write_bytes(content)
        return {"mediaType": f"application/vnd.cncf.helm.{kind}", "digest": digest, "size": len(content)}

    config = stored("blobs", json.dumps({"name": "db", "version": version}).encode(), "config.v1+json")
    layer = stored("blobs", (server.folder / f"db-{version}.tgz").read_bytes(), "chart.content.v1.tar+gzip")
    manifest = json.dumps({"schemaVersion": 2, "config": config, "layers": [layer]})
    stored("manifests", manifest.encode(), "")
    write({f"{top}/manifests/{version}": manifest})
    write({f"{top}/tags/list": json.dumps({"tags": [each.name for each in top.glob("manifests/*.*")]})})


def releases(server, kind, version="1.0.0", folder="."):
    """Return a file with two releases of the chart, and a workload."""
    spec = {"chart": "db", "version": version, "sourceRef": {"kind": "HelmRepository", "name": "charts"}}
    source = custom(SOURCE, "HelmRepository", "charts", url=server.url.replace("http", kind))
    own = "".join(custom(HELM, "HelmRelease", name, chart={"spec": spec}) for name in "ab")
    return {f"{folder}/all.yaml": workload("web", 2) + source + own}


@pytest.mark.parametrize("kind", KINDS)
def test_a_warm_cache_needs_no_server(server, kind, tmp_path):
    """The cache has the archive and nothing else, is used only with --fetch, and is repaired if it is damaged."""
    publish(server, "1.0.0")
    expected = {"web": 2, "apps/a-db": 1, "apps/b-db": 1}
    assert replicas(read(releases(server, kind), fetch=True)) == expected
    (file,) = filter(Path.is_file, (tmp_path / "cache").rglob("*"))
    archive = file.read_bytes()
    assert archive == (server.folder / "db-1.0.0.tgz").read_bytes()

    server.requests.clear()
    assert (replicas(read({}, fetch=True)), replicas(read({})), server.requests) == (expected, {"web": 2}, [])

    file.write_bytes(archive[:100])
    assert (replicas(read({}, fetch=True)), file.read_bytes()) == (expected, archive)


@pytest.mark.parametrize("kind", KINDS)
def test_a_range_asks_again(server, kind):
    """A new version is seen at once, and with an index a known one is not downloaded again."""
    for version, count in (("1.0.0", 1), ("1.1.0", 3)):
        publish(server, version, count)
        assert replicas(read(releases(server, kind, "1.x"), fetch=True))["apps/a-db"] == count
    if kind == "http":
        server.requests.clear()
        read({}, fetch=True)
        assert server.requests == ["/index.yaml"]


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("version", ["2.0.0", "2.x"])
def test_a_missing_version_is_no_failed_download(server, kind, version):
    """The server has answered, so it is a mistake in the files."""
    publish(server, "1.0.0")

    assert omitted(read(releases(server, kind, version), fetch=True))[0][2] == "rendering failed"


@pytest.mark.parametrize("place", ["shop/.cache", "a file"])
def test_a_cache_that_cannot_be_used(server, tmp_path, monkeypatch, place):
    """One inside the repository is ignored, because a commit could fill it; one that cannot be written is harmless."""
    publish(server, "1.0.0")
    (tmp_path / "a file").touch()
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / place))

    assert omitted(read(releases(server, "http"), fetch=True)) == []
    assert not (tmp_path / place).is_dir()


def test_a_comparison_downloads_once(server, drill, monkeypatch):
    """A missing server gives no answer; otherwise the report is that of a run which shares nothing."""
    write(releases(server, "http", folder="old") | releases(server, "http", folder="new"))
    Path("new/all.yaml").write_text(Path("new/all.yaml").read_text().replace("main:1", "main:2"))
    words = ("-f", "new", "--from", "old", "--fetch", "--fail-on", "breakage", "--placements", "0")
    ran = drill(*words, event="change")
    assert (ran.code, "error[download-failed]" in ran.said, "404" in ran.said) == (3, True, True)

    publish(server, "1.0.0")
    server.requests.clear()
    shared = drill(*words, event="change")
    assert (shared.code, server.requests) == (0, ["/index.yaml", "/db-1.0.0.tgz"])

    monkeypatch.setattr(Memo, "once", lambda _memo, _key, compute: compute())
    assert drill(*words, event="change") == shared


@pytest.mark.parametrize("name", ["db/../../a", "db//a"])
def test_an_archive_stays_in_its_folder(name):
    """A file with a path that leads out is refused."""
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w:gz") as archive:
        archive.addfile(tarfile.TarInfo(name))

    with pytest.raises(NotRenderedError, match="outside its folder"):
        [*packed_files(content.getvalue())]


def test_a_private_repository_gets_the_login_of_its_url(server, drill):
    """Without `helm repo add`, the screen has the server's answer; with it, the index is still a fresh one."""
    publish(server, "1.0.0")
    server.authorization = "Basic YTpi"  # a:b
    write(releases(server, "http", "1.x"))
    assert "401" in drill("-f", ".", "--fetch").said

    login = ["helm", "repo", "add", "ours", f"{server.url}/", "--username=a", "--password=b"]
    subprocess.run(login, check=True, capture_output=True)
    publish(server, "1.1.0", count=3)

    assert replicas(read({}, fetch=True))["apps/a-db"] == 3
