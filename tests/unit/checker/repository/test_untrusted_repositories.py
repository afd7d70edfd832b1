"""A repository reads no file outside itself, makes no request, and cannot exhaust the machine."""

import io
import json
import os
import shutil
import signal
import subprocess
import sys
import tarfile
import time
from pathlib import Path

import pytest
from unit.checker.repository.repositories import (
    ARGO,
    URL,
    argo,
    chart,
    custom,
    flux,
    needs_helm,
    needs_kustomize,
    read,
    replicas,
    workload,
    write,
)

from clusterproof.checker.cli import main
from clusterproof.checker.repository.isolation import renderers, sandbox
from clusterproof.checker.repository.isolation.processes import Limits, ProgramError, run_program
from clusterproof.checker.repository.isolation.sandbox import Hidden

MARKER = "outsider"
EVERYTHING = Hidden.FILES | Hidden.NETWORK
needs_sandbox = pytest.mark.skipif(sandbox.available() != EVERYTHING, reason="needs Landlock and seccomp")
only_linux = pytest.mark.skipif(sys.platform != "linux", reason="needs Linux")

GENERATOR = "{apiVersion: builtin, kind: ConfigMapGenerator, metadata: {name: a}, files: ['a=%s']}"
PATCHED = "resources: [a.yaml]\npatches: [{target: {name: a}, patch: '- {op: add, path: /files, value: [\"a=%s\"]}'}]"
USES_GENERATOR = {"app/kustomization.yaml": "generators: [../gen]"}
PRINTS = {"app/templates/a.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {a: '{{ .Values.a }}'}"}
LOOP = "{{ range until 1000000 }}{{ range until 1000000 }}%s{{ end }}{{ end }}"


@pytest.fixture
def outside(repository):
    """Return a folder beside the repository, in whose every file the marker stands."""
    files = {"token": MARKER, "values.yaml": f"a: {MARKER}", "app.yaml": workload(MARKER), **chart("chart", MARKER)}
    files |= {"kustomization.yaml": "resources: [app.yaml]", "schema.json": json.dumps({"required": [MARKER]})}
    write({f"../other/{name}": text for name, text in files.items()} | {".git/config": f"token = {MARKER}"})
    return repository.parent / "other"


@pytest.fixture
def no_sandbox(monkeypatch):
    """Behave like a system without a sandbox, so that the checks before it are tested alone."""
    monkeypatch.setattr(sandbox, "available", lambda: Hidden.NOTHING)


def all_of(found):
    """Return everything that a report could show."""
    return repr((found, found.omitted, found.warnings, [each.node for each in found.written]))


@needs_helm
@needs_kustomize
@pytest.mark.usefixtures("no_sandbox")
@pytest.mark.parametrize(
    "files",
    [
        {"app/kustomization.yaml": "resources: [../../other]"},
        {"app/kustomization.yaml": "configMapGenerator: [{name: a, files: [../.git/config]}]"},
        {**USES_GENERATOR, "gen/kustomization.yaml": "resources: [a.yaml]", "gen/a.yaml": GENERATOR % "OUT/token"},
        {**USES_GENERATOR, "gen/kustomization.yaml": PATCHED % "OUT/token", "gen/a.yaml": GENERATOR % "a"},
        {"app/kustomization.yaml": "helmGlobals: {chartHome: ../../other}\nhelmCharts: [{name: chart}]"},
        chart("app", more=f"dependencies: [{{name: {MARKER[:3]}, repository: 'file://../../other/chart'}}]"),
        {**chart("app"), **PRINTS, "a.yaml": argo("a", "app", helm={"valueFiles": ["../../other/v*.yaml"]})},
        {
            **chart("app"),
            **PRINTS,
            "a.yaml": argo("a", "app", helm={"fileParameters": [{"name": "a=OUT/token,b", "path": "values.yaml"}]}),
        },
        {"a.yaml": flux("a", "../other")},
    ],
)
def test_no_path_leads_outside(outside, files):
    """Whichever field names the path, nothing is read, and the unit is named as not drilled."""
    found = read({name: text.replace("OUT", str(outside)) for name, text in files.items()})

    assert MARKER not in all_of(found)
    assert [each for each in found.omitted if "outside of the repository" in each.detail or "one key" in each.detail]


@needs_helm
@pytest.mark.usefixtures("no_sandbox")
@pytest.mark.parametrize(
    ("link", "target"),
    [
        ("k8s/app.yaml", "app.yaml"),
        ("k8s/more", "."),
        ("k8s/kustomization.yaml", "kustomization.yaml"),
        ("app/values-prod.yaml", "values.yaml"),
        ("app/templates/b.yaml", "app.yaml"),
        ("app/charts", "."),
    ],
)
def test_no_link_leads_outside(outside, link, target):
    """A linked file or folder outside the repository is not read, and is named."""
    write({**chart("app"), **PRINTS, "k8s/web.yaml": workload("web")})
    Path(link).symlink_to(outside / target)
    found = read({})

    assert MARKER not in all_of(found)
    assert [each for each in found.omitted if each.detail.startswith(f"{link}:1: file: is a link")]


def test_no_name_of_an_outside_file_is_shown(outside):
    """A generator that lists a linked folder gets an error that names only the link."""
    write({f"../other/{MARKER}/a.yaml": ""})
    Path("apps").symlink_to(outside)
    generators = [{"git": {"repoURL": URL, "directories": [{"path": "apps/o*"}]}}]
    found = read({"a.yaml": custom(ARGO, "ApplicationSet", "a", generators=generators, template={"metadata": {}})})

    assert MARKER not in all_of(found)
    assert found.omitted[0].detail.startswith("apps:1: file: is a link")


@pytest.mark.parametrize("words", [["-f", "k8s"], ["-f", "k8s/app.yaml"], ["-f", "web.yaml", "--json", "k8s/token"]])
def test_a_typed_path_is_no_link_to_the_outside(outside, words, capsys):
    """The paths in a workflow's command may have become links, for reading or for writing."""
    write({"web.yaml": workload("web")})
    Path("k8s").symlink_to(outside)

    assert main(["drill", *words]) == 2
    assert "passes a link to a place outside of the repository" in capsys.readouterr().err
    assert (outside / "token").read_text() == MARKER


@pytest.mark.slow
def test_a_link_that_git_ignores_is_the_users_own(outside):
    """The result of a build tool can be named through its link."""
    write({".git/config": "", ".gitignore": "result"})
    subprocess.run(["git", "init"], check=True, capture_output=True)
    Path("result").symlink_to(outside)

    assert main(["drill", "-f", "result", "--list-units"]) == 0


@needs_helm
@needs_kustomize
@pytest.mark.usefixtures("no_sandbox")
@pytest.mark.parametrize(
    "files",
    [
        {**USES_GENERATOR, "gen/kustomization.yaml": PATCHED % "URL", "gen/a.yaml": GENERATOR % "a"},
        {"app/kustomization.yaml": "resources: ['URL']\npatches: [{path: 'URL'}]"},
        {"app/kustomization.yaml": "namePrefix: a\nresources: ['URL']", "app/URL": workload("web")},
        {**chart("app"), "app/values.schema.json": '{"$id": "URL", "$ref": "other.json"}'},
        {**chart("app"), "app/values.schema.json": '{"$schema": "URL"}'},
        {**chart("app"), "app/values.schema.json": '{"\\u0024ref": "URL"}'},
    ],
)
def test_no_request_without_fetch(server, files):
    """No spelling of an address reaches even the loopback interface."""
    url = f"{server.url}/a.json"
    read({name.replace("URL", url): text.replace("URL", url) for name, text in files.items()})

    assert server.requests == []


@pytest.mark.slow
@needs_helm
@pytest.mark.usefixtures("no_sandbox")
def test_a_schema_is_used_only_if_it_stands_alone(server, outside):
    """A schema that refers to a file or, in a packed subchart, to an address is skipped; others are enforced."""
    schema = {"$schema": "http://json-schema.org/draft-07/schema#", "$ref": "#/a", "a": {"required": ["wanted"]}}
    assert "wanted" in read({**chart("."), "values.schema.json": json.dumps(schema)}).omitted[0].detail
    assert replicas(read({"values.schema.json": f'{{"$ref": "file://{outside}/schema.json"}}'})) == {"shop-shop": 1}
    write({"values.schema.json": "{}", "charts/.keep": ""})
    with tarfile.open("charts/db-1.0.0.tgz", "w:gz") as archive:
        for name, text in {**chart("db", "db"), "db/values.schema.json": f'{{"$ref": "{server.url}/a"}}'}.items():
            member = tarfile.TarInfo(name)
            member.size = len(text)
            archive.addfile(member, io.BytesIO(text.encode()))

    assert (sorted(replicas(read({}))), server.requests) == (["shop-db", "shop-shop"], [])


@pytest.mark.slow
@needs_kustomize
@needs_sandbox
def test_the_sandbox_alone_stops_a_renderer(server, outside, repository):
    """Without any check before it, kustomize reaches a file and the listener, but not in the sandbox."""
    (server.folder / "a").write_text(MARKER)
    words = [shutil.which("kustomize"), "build", "--load-restrictor=LoadRestrictionsNone"]
    for source, denied in ((outside / "token", "permission denied"), (f"{server.url}/a", "socket: permission denied")):
        write({"kustomization.yaml": f"configMapGenerator: [{{name: a, files: ['a={source}']}}]"})
        with pytest.raises(ProgramError, match=denied):
            renderers.Renderers().run(words, repository)

        assert server.requests == []
        assert MARKER in run_program(words, repository, environment={})


@pytest.mark.slow
@needs_helm
@needs_sandbox
def test_a_wrapper_runs_with_a_warning(tmp_path, monkeypatch):
    """A program that cannot start without the user's files sees them, and the user is told."""
    assert read(chart(".")).warnings == ()
    write({"../bin/helm": f'#!/bin/sh\nexec "{shutil.which("helm")}" "$@"\n'})
    (tmp_path / "bin" / "helm").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path / "bin"))
    found = read({})

    assert replicas(found) == {"shop-shop": 1}
    assert str(found.warnings[0]).startswith("helm ran without a sandbox for your other files, because")


@needs_helm
@only_linux
@pytest.mark.slow
def test_a_looping_chart_runs_out_of_memory(monkeypatch):
    """The chart is named as not drilled, with the limit."""
    monkeypatch.setattr(renderers, "LIMITS", Limits(memory_bytes=300 * 2**20))
    found = read({**chart("."), "templates/a.yaml": LOOP % ("a" * 10_000)})

    assert "helm needs more than 300 MiB of memory" in found.omitted[0].detail


@pytest.mark.parametrize(
    ("script", "limits", "said"),
    [
        ("sleep 60", Limits(seconds=0), "did not end in 0 s"),
        ("yes", Limits(output_bytes=2**20), "printed more than 1 MiB"),
    ],
)
def test_limits_of_time_and_output(repository, script, limits, said):
    """A command is ended at a limit."""
    with pytest.raises(ProgramError, match=said):
        run_program(["sh", "-c", script], repository, limits=limits)


@needs_helm
@only_linux
@pytest.mark.slow
def test_sigterm_leaves_nothing_behind(tmp_path):
    """Both helm and the copy are gone, as after Ctrl-C."""
    write({**chart("."), "templates/a.yaml": LOOP % "", "../scratch/.keep": ""})
    words = [sys.executable, "-m", "clusterproof", "drill", "-f", "."]
    with subprocess.Popen(words, env={**os.environ, "TMPDIR": str(tmp_path / "scratch")}) as drill:
        helms = []
        while not helms and drill.poll() is None:
            time.sleep(0.05)
            folders = Path("/proc").glob("[0-9]*/cwd")
            helms = [each for each in folders if os.path.realpath(each).startswith(str(tmp_path / "scratch"))]
        drill.send_signal(signal.SIGTERM)

    assert (drill.returncode, [each.exists() for each in helms]) == (3, [False])
    assert [each.name for each in (tmp_path / "scratch").iterdir()] == [".keep"]


@pytest.mark.slow
@needs_kustomize
def test_the_border_without_git(capsys):
    """`-k` reads the bases of a folder, as kustomize does, and `-f` stays inside the folder."""
    shutil.rmtree(".git")
    write({"base/kustomization.yaml": "resources: [a.yaml]", "base/a.yaml": workload("web"), "token": MARKER})
    write({"prod/kustomization.yaml": "resources: [../base]"})

    assert main(["drill", "-k", "prod", "--list-units"]) == 0
    main(["drill", "-f", "prod", "--list-units"])
    assert "is outside of the given folder" in capsys.readouterr().out
    write({"prod/kustomization.yaml": "configMapGenerator: [{name: a, files: [../token]}]"})
    assert main(["drill", "-k", "prod", "--list-units"]) == 2
