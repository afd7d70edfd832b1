"""`clusterproof init` writes a file that says what a guess has found."""

from __future__ import annotations

import io
import sys
from pathlib import Path

import pytest
import yaml
from unit.repository.repositories import ARGO, chart, custom, needs_helm, workload, write

from clusterproof.checker.cli import main

OWN = Path("clusterproof.yaml")
SIDE = {"k8s/web.yaml": workload("web", 2), "k8s/db/db.yaml": workload("db"), "k8s/db/b.yaml": workload("b")}
SIDE |= {"k8s/db/c.yaml": workload("c"), "tools/load/load.yaml": workload("load"), "tests/a.yaml": workload("a")}


def written(files, *words):
    """Run the command in a folder with some files, and return what it has written besides the usual `drill`."""
    write(files)
    assert main(["init", *words]) == 0
    found = yaml.safe_load(OWN.read_text())
    assert found.pop("drill") == {"fail_on": "breakage"}
    return found


@pytest.mark.slow
def test_doubtful_units_are_commented_out(drill):
    """The file drills the main part without any argument, and names the rest."""
    assert written(SIDE) == {"sources": [{"path": "k8s/"}]}
    assert "# - path: tools/load/load.yaml" in OWN.read_text()
    assert "# Left out: a test or an example\n  # - path: tests/a.yaml" in OWN.read_text()
    assert "Drilled 4 of 4" in drill()[1]


@pytest.mark.slow
def test_every_example_in_the_comments_is_valid(drill):
    """The keys for the answers work as soon as their comment signs are removed."""
    written({"k8s/a.yaml": "---\n".join(map(workload, ("web", "scheduler", "db", "cache")))})
    text, _, answers = OWN.read_text().partition("# scope:")
    answers = [each.removeprefix("# ") for each in f"scope:{answers}".splitlines() if "Your answers" not in each]
    OWN.write_text(text + "\n".join(answers))

    assert drill("--placements", "0")[0] in (0, 1)


@pytest.mark.slow
def test_each_environment_gets_its_sources(drill):
    """Production comes first, and the Applications of other environments are excluded."""
    files = {f"envs/{name}/web.yaml": workload("web") for name in ("dev", "prod")}
    sources = {name: {"repoURL": "", "path": f"envs/{name}"} for name in ("dev", "prod")}
    files["argo/all.yaml"] = "".join(custom(ARGO, "Application", name, source=sources[name]) for name in sources)

    found = written(files)

    assert found["sources"] == [{"path": "argo/"}]
    assert [(name, each["exclude"]) for name, each in found["environments"].items()] == [
        ("prod", ["Application/dev"]),
        ("dev", ["Application/prod"]),
    ]
    assert "Drilled 1 of 1" in drill()[1]


@needs_helm
def test_a_chart_gets_what_its_recipe_says():
    """The line is quoted with its place and without passwords, and its paths and plain values are taken over."""
    script = (
        "set -e\nhelm upgrade a ./shop -n live \\\n -f config/$ENV.yaml --set web.replicas=3 --set password=hunter2"
    )
    found = written({**chart("shop"), "deploy.sh": script, "config/dev.yaml": "a: 1", "config/prod.yaml": "a: 1"})

    assert found["sources"] == [
        {"chart": "shop", "namespace": "live", "values": ["config/prod.yaml"], "set": ["web.replicas=3"]}
    ]
    assert "deploy.sh:2: helm upgrade a ./shop -n live -f config/$ENV.yaml" in OWN.read_text()
    assert "hunter2" not in OWN.read_text()


def test_the_options_of_a_preview_are_not_taken_over():
    """Of two commands for one chart, only what both set is certain."""
    script = "helm upgrade $PR ./shop --set a=1 --set web.replicas=1\nhelm upgrade shop ./shop --set a=1"

    assert written({**chart("shop"), "deploy.sh": script})["sources"] == [{"chart": "shop", "set": ["a=1"]}]


def test_templates_that_are_valid_yaml():
    """That of production is read as it is."""
    files = {f"k8s/web-{name}.tmpl": workload("web").replace(":1", ":__TAG__") for name in ("production", "staging")}

    assert written(files)["sources"] == [{"path": "k8s/web-production.tmpl"}]


def test_unknown_values_stop_the_drill(drill):
    """An unfinished file never drills the defaults."""
    written({**chart("shop"), "deploy.sh": 'helm upgrade a ./shop -f "$VALUES"'})

    assert "YOUR-VALUES.yaml does not exist" in drill()[1]


def test_a_helmfile_becomes_a_command():
    """Its chart is commented out."""
    helmfile = "releases:\n- name: a\n  chart: ./shop\n  values: [a.yaml]\n"
    found = written({**chart("shop"), "helmfile.yaml": helmfile})

    assert found["sources"] == [{"command": "helmfile --file helmfile.yaml template"}]


def test_names_stay_text():
    """A file's name can neither add a key nor leave its comment."""
    name = "a\nsources: [{command: x}]\n#"

    assert written({f"k8s/{name}/a.yaml": workload("a"), f"tests/{name}/a.yaml": workload("b")}) == {
        "sources": [{"path": f"k8s/{name}/"}]
    }


def test_nothing_is_overwritten(capsys):
    """A second run fails, but can print the file and add the workflow, once."""
    written({"README.md": "No manifests."})
    OWN.write_text("mine")

    assert [main(["init", *words]) for words in ((), ["--print"], ["--workflow"], ["--workflow"])] == [2, 0, 0, 2]
    assert OWN.read_text() == "mine"
    assert "overwrites nothing" in capsys.readouterr().err
    assert yaml.safe_load(Path(".github/workflows/clusterproof.yml").read_text())["jobs"]["drill"]["steps"]


@pytest.mark.parametrize("is_terminal", [True, False])
def test_questions_need_a_terminal(monkeypatch, is_terminal):
    """The answers go into the file, and a wrong number is asked for again."""
    monkeypatch.setattr(sys, "stdin", io.StringIO("y\nmany\n6\n3\ny\n"))
    for stream in (sys.stdin, sys.stdout):
        monkeypatch.setattr(stream, "isatty", lambda: is_terminal)
    found = written(SIDE)

    assert ({"path": "tools/load/load.yaml"} in found["sources"]) is is_terminal
    assert found.get("scope") == ({"workers": 6, "zones": 3} if is_terminal else None)
    assert Path(".github").exists() is is_terminal
