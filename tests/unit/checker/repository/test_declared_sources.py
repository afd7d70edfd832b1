"""A check file says what is deployed."""

import json
from pathlib import Path

import pytest
from unit.checker.repository.repositories import ARGO, argo, chart, custom, needs_helm, needs_kustomize, workload, write

from clusterproof.checker.cli import main
from clusterproof.checker.repository import declared
from clusterproof.checker.repository.isolation.processes import Limits

OWN = "clusterproof.yaml"


@pytest.fixture
def pods(drill, tmp_path):
    """Return a function that drills, and returns the number of pods of each Service."""

    def run(*words):
        result = tmp_path / "result.json"
        ran = drill(*words, "--json", str(result))
        assert ran.code != 2, ran.said
        return {row["name"].removeprefix("Service/"): row["pods"] for row in json.loads(result.read_text())["services"]}

    return run


@pytest.mark.slow
def test_the_file_replaces_every_guess(drill, pods, monkeypatch):
    """Only the sources are read, even from a folder of tests, however the command names the folder or the file."""
    write({"tests/web.yaml": workload("web", 2), "k8s/old.yaml": workload("old", -1), OWN: "sources: [tests]"})
    Path(".git").mkdir(exist_ok=True)

    for words in ((), ("-f", "."), (".",), (OWN,), ("-f", OWN), (OWN, "-f", ".")):
        assert pods(*words) == {"web": 2}
    assert "are a guess" not in drill().said
    monkeypatch.chdir("k8s")
    assert pods() == {"web": 2}


@pytest.mark.slow
def test_environments_add_to_the_shared_keys(drill, pods):
    """The first environment is the default, and each has its own sources and answers."""
    text = """
sources: [shared]
environments:
  staging: {sources: ["apps/*-staging.yaml"], accept: "any<=for good"}
  production: {sources: [{path: apps/web-prod.yaml, namespace: live}]}
"""
    write({OWN: text, "shared/a/db.yaml": workload("db"), "apps/web-staging.yaml": workload("web", 1)})
    write({"apps/web-prod.yaml": workload("web", 3)})

    assert pods() == {"db": 1, "web": 1}
    assert pods("--environment", "prod") == {"db": 1, "live/web": 3}
    assert [drill("--environment", each, event="container-crash").code for each in ("staging", "production")] == [0, 1]
    assert "there is no environment 'qa'" in drill("--environment", "qa").said


@pytest.mark.slow
@needs_helm
@needs_kustomize
def test_charts_and_kustomizations(pods):
    """A chart can be released twice, single values beat files, and --values beats all."""
    text = """
sources:
- {chart: shop, release: a, values: [two.yaml, three.yaml]}
- {chart: shop, release: b, values: two.yaml, set: {web.replicas: 4}, namespace: n1}
- {chart: shop, release: c, set: [web.replicas=2]}
- kustomization: overlay
"""
    write({**chart("shop"), OWN: text, "two.yaml": "web: {replicas: 2}", "three.yaml": "web: {replicas: 3}"})
    write({"overlay/kustomization.yaml": "resources: [a.yaml]\nnamePrefix: k-", "overlay/a.yaml": workload("a")})

    assert pods() == {"a-shop": 3, "n1/b-shop": 4, "c-shop": 2, "k-a": 1}
    assert pods("--values", "two.yaml")["n1/b-shop"] == 2


@pytest.mark.slow
def test_what_argo_deploys_can_be_excluded(drill, pods):
    """Applications are followed, and nothing below a declared folder is passed over in silence."""
    applications = (custom(ARGO, "Application", each, source={"repoURL": "", "path": each}) for each in ("a", "b"))
    write({"root/all.yaml": "".join(applications), "a/a.yaml": workload("a"), "b/b.yaml": workload("b")})
    write({**chart("root/chart"), "root/bad.yaml": workload("bad", -1)})
    write({OWN: "sources: [root]\nexclude: [Application/b, root/bad.*]"})

    assert pods() == {"a": 1}
    assert "chart root/chart: is below a folder of plain files" in drill("-v").said


def test_a_pattern_that_excludes_nothing_is_named(drill):
    """Patterns that overlap, and a path of another environment, are not."""
    write({"k8s/a.yaml": workload("a"), "k8s/b.yaml": workload("b"), "staging/c.yaml": workload("c")})
    write({OWN: "sources: [k8s]\nexclude: [k8s/b.*, '*/b.yaml', staging/c.yaml, deployment/a]"})
    text = drill("-v").said

    assert text.count("matches nothing") == 1
    assert f"{OWN}:2: exclude: deployment/a matches nothing" in text


@pytest.mark.parametrize("key", ["kind", "apiVersion"])
def test_the_file_is_never_a_manifest(drill, key):
    """The key of a manifest is refused like any other, instead of drilling the built-in example."""
    write({"k8s/a.yaml": workload("a"), OWN: f"sources: [k8s]\n{key}: a"})
    ran = drill()

    assert (ran.code, f"{OWN}:2: {key}: a check file has no such key" in ran.said) == (2, True)


@pytest.mark.slow
def test_a_command_needs_consent(drill, pods):
    """Without the option, the command is printed and the run fails, whatever a key says."""
    text = "sources:\n- web.yaml\n- command: touch ran; sed s/NAME/cart/ cart.in\n"
    write({OWN: text, "web.yaml": workload("web", 2), "cart.in": workload("NAME", 3)})
    ran = drill()

    assert (ran.code, Path("ran").exists()) == (3, False)
    assert "[not-read]: A declared source could not be read: clusterproof.yaml:3: command `touch ran; sed" in ran.said
    assert "add --run-commands" in ran.said
    assert pods("--run-commands") == {"web": 2, "cart": 3}
    for key in ("run_commands", "run-commands", "fetch"):
        write({OWN: f"{text}{key}: true"})
        assert "has no such key" in drill().said


@pytest.mark.parametrize(
    ("command", "says"),
    [
        ("echo no state >&2; exit 1", "it failed: no state"),
        ("no-such-tool template | cat", "no-such-tool is not installed"),
        ("echo '['", "its output:"),
        ("'true'", "it printed no manifests"),
        ("'yes'", "it printed more than 1 MiB"),
        ("sleep 60", "it did not end in 1 s"),
    ],
)
def test_a_command_that_fails(drill, monkeypatch, command, says):
    """Its error or the exceeded limit is shown."""
    monkeypatch.setattr(declared, "COMMAND_LIMITS", Limits(seconds=1, output_bytes=2**20))
    write({OWN: f"sources:\n- command: {command}"})
    ran = drill("--run-commands")

    assert (ran.code, says in ran.said) == (2, True), ran.said


@pytest.mark.parametrize(
    "text",
    [
        "sources: [../outside]",
        "sources: [link]",
        "sources: [.]",
        "sources: ['../*/a.yaml']",
        "sources: ['l*/a.yaml']",
        "sources: [.git/config]",
        "sources: [{kustomization: ../outside}]",
        "sources: [{chart: ../outside}]",
        "sources: [{chart: a, repository: b, values: link/a.yaml}]",
        "manifests: ../outside/a.yaml",
        "sources: web.yaml\nnodes: link/a.yaml",
        "environments: {a: {sources: web.yaml, cluster: ../outside/a.yaml}}",
        "sources: web.yaml\ndrill: {kinds: ../outside/a.yaml}",
        "sources: web.yaml\nactions: [{apply: ../outside/a.yaml}]",
        "target: link",
    ],
)
def test_no_path_leaves_the_repository(drill, text):
    """A pull request cannot make the drill read a file outside."""
    write({"../outside/a.yaml": workload("marker"), ".git/config": workload("marker"), "web.yaml": workload("web")})
    Path("link").symlink_to("../outside")
    write({OWN: text})
    ran = drill(OWN)

    assert (ran.code, "outside of the repository" in ran.said, "marker" in ran.said) == (2, True, False), ran.said


def test_the_file_itself_is_no_link_to_the_outside(drill):
    """Its errors would quote what it points to."""
    write({"../outside.yaml": "marker: 1", ".git/config": ""})
    Path(OWN).symlink_to("../outside.yaml")

    assert "outside of the repository" in drill().said


@pytest.mark.parametrize(
    ("text", "says"),
    [
        ("sources:\n# - a", "clusterproof.yaml:1: sources: is empty"),
        ("sources:\n- wbe.yaml", "clusterproof.yaml:2: path: wbe.yaml does not exist"),
        ("sources:\n- '*.yml'", "clusterproof.yaml:2: path: *.yml matches nothing"),
        ("sources:\n- values.yaml", "values.yaml has no manifests"),
        ("sources:\n- chart: .", "chart: . has no Chart.yaml"),
        ("sources:\n- chart: a\n  value: b", "clusterproof.yaml:3: sources[0].value: a chart has no such key; did"),
        ("sources:\n- {chart: a, path: b}", "has chart and path; write one of"),
        ("environments:\n  a: {sources: web.yaml}\n  b: {source: a}", "environments.b.source: an environment has no"),
    ],
)
def test_mistakes_have_a_line(drill, text, says):
    """A mistake in the file is one line, and never the built-in example."""
    write({OWN: text, "web.yaml": workload("web"), "values.yaml": "a: 1"})
    ran = drill()

    assert (ran.code, says in ran.said) == (2, True), ran.said


@pytest.mark.slow
def test_a_file_with_only_answers(drill):
    """The folder is then still searched, and the answers count."""
    write({OWN: "accept: any<=for good", "k8s/web.yaml": workload("web")})
    ran = drill(event="container-crash")

    assert (ran.code, "that you deploy are a guess: k8s" in ran.said) == (0, True)


@pytest.mark.slow
def test_no_example_answers_if_the_file_is_missing(drill):
    """A repository that has lost its file must not seem to pass."""
    write({".git/config": ""})

    ran = drill("--placements", "0")

    assert (ran.code, "there are no manifests" in ran.said) == (2, True)


def test_kinds_are_relative_to_the_file(drill):
    """The file of kinds is found beside the check file, and still in the working folder."""
    write({"sub/a.yaml": "manifests: web.yaml\ndrill: {kinds: kinds.yaml}", "sub/web.yaml": workload("web", 2)})
    write({"sub/kinds.yaml": "[wrong"})
    assert "sub/kinds.yaml:" in drill("sub/a.yaml").said

    Path("sub/kinds.yaml").rename("kinds.yaml")
    assert drill("sub/a.yaml").said.startswith("clusterproof: kinds.yaml:")


@pytest.mark.slow
def test_a_trace_names_its_command():
    """A counterexample replays only if the user allows the command again."""
    write({OWN: "sources: [{command: cat web.in}]", "web.in": workload("web")})
    words = ["--run-commands", "--fault", "crash-container=1", "--out", "../out", "--cores", "1"]
    assert main(["check", *words]) == 1
    (trace,) = Path("../out").glob("*.json")

    assert [main(["replay", str(trace), *consent]) for consent in ([], ["--run-commands"])] == [2, 0]


@needs_helm
@pytest.mark.slow
@pytest.mark.parametrize(
    ("keys", "place"),
    [
        ("", "shop/values.yaml:1"),
        ("set: {a: 1}", "shop/values.yaml:1"),
        ("values: [prod.yaml], set: {a: 1}", "prod.yaml:1"),
        ("set: {web.replicas: 1}", "clusterproof.yaml:1, under `set`"),
        ("values: [prod.yaml], set: [web.replicas=1]", "clusterproof.yaml:1, under `set`"),
    ],
)
def test_the_diff_of_a_chart_points_to_where_its_values_take_effect(drill, keys, place):
    """That is a file of values, unless the check file overrides the key."""
    write(chart("shop") | {"shop/values.yaml": "web: {replicas: 1}", "prod.yaml": "b: 1"})
    write({"clusterproof.yaml": f"sources: [{{chart: shop, {keys}}}]"})

    assert f"--> {place} (Helm values)" in drill("--twice=all", event="container-crash").said


@pytest.mark.slow
@pytest.mark.parametrize(("pattern", "is_empty"), [("{common,blue}.out.yaml", False), ("{common,red}.out.yaml", True)])
def test_an_application_that_renders_to_nothing_is_named(drill, pattern, is_empty):
    """Braces may stand anywhere in its pattern."""
    write({"all.yaml": workload("web") + argo("books", "apps/books", directory={"include": pattern})})
    write({"clusterproof.yaml": "sources: all.yaml", "apps/books/blue.out.yaml": workload("blue")})

    text = drill().said

    assert ("Read 1 workload" in text) == ("Application books renders to nothing" in text) == is_empty
    assert ("books read, but it gives no objects" in drill("--list-units").said) == is_empty
