"""`clusterproof init` writes a file that says what a guess has found."""

import io
import sys
from pathlib import Path

import pytest
import yaml
from support.harness.commands import run_command
from unit.checker.repository.repositories import ARGO, argo, chart, custom, needs_helm, workload, write

from clusterproof.checker.cli import main
from clusterproof.checker.repository.guessing.search import read_folder
from clusterproof.checker.repository.workspace import Settings

OWN = Path("clusterproof.yaml")
SIDE = {"k8s/web.yaml": workload("web", 2), "k8s/db/db.yaml": workload("db"), "k8s/db/b.yaml": workload("b")}
SIDE |= {"k8s/db/c.yaml": workload("c"), "tools/load/load.yaml": workload("load"), "tests/a.yaml": workload("a")}


def init(files, *words):
    """Run the command in a folder with some files, and return its screen."""
    write(files)
    ran = run_command("init", *words)
    assert ran.code == 0
    return ran.out


def written(files, *words):
    """Run the command in a folder with some files, and return its settings."""
    init(files, *words)
    return own_settings()


def own_settings():
    """Return what the command has written besides the usual keys."""
    found = yaml.safe_load(OWN.read_text())
    assert found.pop("drill") is None
    assert found.pop("events") == "all"
    assert found.pop("large_searches") == "simulate"
    return found


@pytest.mark.slow
def test_skipped_units_are_commented_out(drill):
    """The file has all that the guess reads, says what is doubtful, and names the rest."""
    assert written(SIDE) == {"sources": [{"path": "k8s/"}, {"path": "tools/load/load.yaml"}]}
    assert "# TODO: Remove this source unless you deploy it: most workloads" in OWN.read_text()
    assert "# Left out, because it seems to be a test or an example.\n  # - path: tests/a.yaml" in OWN.read_text()
    assert "Read 5" in drill().said


@pytest.mark.slow
def test_every_example_in_the_comments_is_valid(drill):
    """The keys for the answers work as soon as their comment signs are removed."""
    written({"k8s/a.yaml": "---\n".join(map(workload, ("web", "scheduler", "db", "cache")))})
    text, _, answers = OWN.read_text().partition("# scope:")
    answers = [each.removeprefix("# ") for each in f"scope:{answers}".splitlines() if not each.endswith(".")]
    OWN.write_text(text + "\n".join(answers))

    assert drill("--placements", "0").code in (0, 1)


@pytest.mark.slow
def test_each_environment_gets_its_sources(drill):
    """Production comes first, and the Applications of other environments are excluded."""
    files = {f"envs/{name}/web.yaml": workload("web") for name in ("dev", "prod")}
    sources = {name: {"repoURL": "", "path": f"envs/{name}"} for name in ("dev", "prod")}
    files["argo/all.yaml"] = "".join(custom(ARGO, "Application", name, source=sources[name]) for name in sources)

    found = written(files)

    assert found["sources"] == [{"path": "argo/"}]
    assert "# These environments were guessed from the names of folders and files." in OWN.read_text()
    assert [(name, each["exclude"]) for name, each in found["environments"].items()] == [
        ("prod", ["Application/dev"]),
        ("dev", ["Application/prod"]),
    ]
    assert "Read 1" in drill().said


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


def test_a_script_names_the_folder_beside_it():
    """Its `./base` does not deploy the other folders of that name."""
    files = {f"{name}/base/app.yaml": workload(name) for name in ("web", "db")}

    write({**files, "web/deploy.sh": "kubectl apply -f ./base"})

    assert [each.unit.name for each in read_folder(Path(), Settings()).units if each.script] == ["web/base"]


@pytest.mark.parametrize("name", ["web", "other"])
def test_no_template_is_switched_on(name):
    """A template that is valid YAML is only offered, whether or not it repeats a source."""
    files = {"k8s/web.yaml": workload("web"), "tofu/web.yaml.tftpl": workload(name).replace(":1", ":${tag}")}
    files |= {"k8s/db.yaml": workload("db")}  # with as much unread as read, no file is written

    assert "invalid" not in init(files)
    assert own_settings()["sources"] == [{"path": "k8s/"}]
    assert "# Left out, because it is a template." in OWN.read_text()
    assert "# - path: tofu/web.yaml.tftpl" in OWN.read_text()


def test_templates_alone_give_a_draft():
    """No file is written, and the draft has the template."""
    write({"k8s/web.tmpl": workload("web").replace(":1", ":__TAG__")})

    assert run_command("init").code == 2
    assert "# - path: k8s/web.tmpl" in run_command("init", "--print").out


@needs_helm
@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "reason"),
    [("{{ .Values.name }}", "proxy/values.yaml:2: metadata.name"), ("{{ .Values.a.b }}", "helm: ")],
)
def test_a_chart_with_invalid_defaults_stays(name, reason):
    """The screen has the reason."""
    service = f"apiVersion: v1\nkind: Service\nmetadata:\n  name: {name}\n"
    printed = init({**chart("shop"), **chart("proxy", "proxy"), "proxy/templates/service.yaml": service})
    found = own_settings()

    assert [each["chart"] for each in found["sources"]] == ["proxy", "shop"]
    assert reason in printed


@needs_helm
@pytest.mark.slow
def test_values_of_a_script_are_not_called_defaults():
    """The reason says that the chart was tried with the `--set` of a script."""
    broken = chart("proxy", "proxy") | {"proxy/templates/service.yaml": "{{ .Values.a.b }}"}
    written(chart("shop") | broken | {"deploy.sh": "helm upgrade a ./shop\nhelm upgrade b ./proxy --set a=1"})

    assert "cannot be read: with these values" in OWN.read_text()


@needs_helm
@pytest.mark.slow
def test_unknown_values_are_a_comment(drill):
    """The drill says that it has the defaults, and a file that names the placeholder never drills them."""
    found = written({**chart("shop"), "deploy.sh": 'helm upgrade a ./shop -f "$VALUES" --set a=1'})

    assert found["sources"] == [{"chart": "shop"}]
    assert "1 chart with default values" in drill().said

    OWN.write_text(OWN.read_text().replace("# values: [YOUR", "values: [YOUR"))
    assert "YOUR-VALUES.yaml does not exist" in drill().said


def test_names_stay_text():
    """A file's name can neither add a key nor leave its comment."""
    name = "a\nsources: [{command: x}]\n#"

    assert written({f"k8s/{name}/a.yaml": workload("a"), f"tests/{name}/a.yaml": workload("b")}) == {
        "sources": [{"path": f"k8s/{name}/"}]
    }


def test_nothing_is_overwritten(capsys):
    """A second run fails, but can print the file and add the workflow, once."""
    written({"k8s/web.yaml": workload("web")})
    OWN.write_text("mine")

    assert [main(["init", *words]) for words in ((), ["--print"], ["--workflow"], ["--workflow"])] == [2, 0, 0, 2]
    assert OWN.read_text() == "mine"
    assert "never overwrites a file" in capsys.readouterr().err
    assert yaml.safe_load(Path(".github/workflows/clusterproof.yml").read_text())["jobs"]["clusterproof"]["steps"]


@pytest.mark.parametrize("is_terminal", [True, False])
def test_questions_need_a_terminal(monkeypatch, is_terminal):
    """The answers go into the file, and a wrong number is asked for again."""
    monkeypatch.setattr(sys, "stdin", io.StringIO("n\nmany\n6\n3\ny\n"))
    for stream in (sys.stdin, sys.stdout):
        monkeypatch.setattr(stream, "isatty", lambda: is_terminal)
    write(SIDE)

    assert main(["init"]) == 0

    found = own_settings()
    assert ({"path": "tools/load/load.yaml"} in found["sources"]) is not is_terminal
    assert found.get("scope") == ({"workers": 6, "zones": 3} if is_terminal else None)
    assert Path(".github").exists() is is_terminal


APPS = {f"k8s/{name}/all.yaml": workload(name) for name in ("web", "demo-shop")}
APPLICATION = custom(ARGO, "Application", "web", source={"repoURL": "", "path": "apps/web"})


@pytest.mark.parametrize(
    ("files", "deployers", "is_unreached"),
    [
        (APPS | {"deploy.sh": "kubectl apply -f k8s/web"}, {"script", "guess"}, True),
        (APPS | {"deploy.sh": "kubectl apply -R -f k8s"}, {"script"}, False),
        (APPS | {"README.md": "kubectl apply -f k8s/web"}, {"guess"}, False),
        (
            {"root/a.yaml": APPLICATION, "apps/web/a.yaml": workload("web"), "k8s/demo-shop/a.yaml": workload("a")},
            {"argocd", "guess"},
            True,
        ),
    ],
)
def test_a_source_that_nothing_reaches_is_doubted(files, deployers, is_unreached):
    """That holds only beside Flux or Argo CD; a script's silence only marks a guess."""
    write(files)
    units = read_folder(Path(), Settings()).units
    written({})

    assert {each.deployer.value for each in units} == deployers
    assert [each.unit.name for each in units if each.is_unreached] == (["k8s/demo-shop"] if is_unreached else [])
    assert ("nothing refers to" in OWN.read_text()) == ("argocd" in deployers)


def test_no_file_is_written_without_a_source(capsys):
    """A drill would refuse it, so the message points to the draft."""
    assert (main(["init"]), OWN.exists()) == (2, False)
    assert "init --print" in capsys.readouterr().err


@pytest.mark.parametrize(
    "files",
    [
        {"a**b/a.yaml": workload("a")},
        {**chart("shop"), "deploy.sh": 'helm upgrade a ./shop -f "$VALUES"\nkubectl apply -f k8s'},
        {
            **chart("shop"),
            **{f"shop/values-{name}.yaml": "a: 1" for name in ("default", "dev", "qa", "uat", "staging")},
        },
    ],
    ids=["pattern", "unknown values", "environment default"],
)
@pytest.mark.slow
def test_the_drill_reads_what_init_writes(files):
    """No path, placeholder or name of an environment makes the file invalid."""
    written({"k8s/web.yaml": workload("other"), **files})

    assert main(["drill", "--list-units"]) == 0


@needs_helm
@pytest.mark.slow
def test_defaults_are_called_so_after_init(capsys):
    """Declaring a chart does not make its defaults the values of production."""
    written(chart("shop"))
    main(["drill", "--list-units"])

    assert "read, with the chart's defaults" in capsys.readouterr().out


def test_a_script_for_a_local_cluster_leaves_production_in():
    """It deploys nothing of an environment, so it does not show what that has."""
    files = {f"envs/{name}/web.yaml": workload("web") for name in ("dev", "prod")}
    found = written(files | {"laptop/a.yaml": workload("a"), "kind.sh": "kubectl apply -f laptop"})

    assert found["environments"]["prod"]["sources"] == [{"path": "envs/prod/"}]


def test_the_workloads_of_each_source_are_printed():
    """Also those that Argo CD deploys from it, and those in comments."""
    printed = init({"root/a.yaml": APPLICATION, "apps/web/a.yaml": workload("web"), "tests/a.yaml": workload("probe")})

    assert printed.splitlines()[1:4] == [
        "  path: root/  1 workload: web",
        "These sources might not be deployed, so they are commented out (the file says why):",
        "  path: tests/a.yaml  1 workload: probe",
    ]


def test_what_the_sources_deploy_is_not_called_left_out():
    """The guess skips an Application that repeats a name, and the written file reads it."""
    applications = argo("web", "apps/web") + argo("web", "apps/copy").replace('"apps"', '"other"')
    printed = init(
        {"root/a.yaml": applications, "apps/web/a.yaml": workload("web"), "apps/copy/a.yaml": workload("web", 2)}
    )

    assert "is given twice, first at apps/web/a.yaml" in printed
    assert "Left out" not in OWN.read_text()


@pytest.mark.slow
def test_copies_of_a_workload_count_once(drill):
    """`init` foretells that `check` fails, and the drill calls only the last copy used."""
    printed = init({f"k8s/{name}.yaml": workload("web", replicas) for replicas, name in enumerate("abc", 1)})
    _, source, heading, error, *_ = printed.splitlines()

    assert source == "  path: k8s/  1 workload: web"
    assert heading.startswith("These objects are invalid. They are kept")
    ran = run_command("check", "--json=-")
    assert (ran.code, ran.diagnostics[0]) == (2, ("error", "not-read"))
    assert ran.data["diagnostics"][0]["title"] == error.strip()
    screen = drill("--event", "rollout").said
    assert screen.count("is used") == 1
    assert "k8s/c.yaml:1: Deployment/web in namespace default is given 3 times, first at k8s/a.yaml:1" in screen


def test_one_alternative_is_chosen_among_examples():
    """If examples are all there is, they are read like any other folder."""
    files = {f"examples/{name}.yaml": f"{workload('web', n)}---\n{workload('db')}" for n, name in enumerate("ab", 2)}

    assert "TODO" not in init(files)
    assert own_settings()["sources"] == [{"path": "examples/a.yaml"}]


def test_a_folder_that_the_manual_applies_stays_in():
    """The file quotes that command, so it must not contradict it."""
    assert {"path": "tools/load/"} in written(SIDE | {"README.md": "kubectl apply -f tools/load"})["sources"]


def test_files_that_are_no_manifests_are_no_sources():
    """Their suffix gets no pattern, not even in a comment."""
    found = written({"web.yaml": workload("web"), "renovate.json": "{}"})

    assert found["sources"] == [{"path": "*.yaml"}]
    assert "json" not in OWN.read_text()


@needs_helm
def test_values_that_fit_several_charts_must_name_one():
    """The values of a remote chart often have the same keys as all local charts."""
    values = "web: {replicas: 3}"
    files = {**chart("shop"), **chart("blog", "blog"), "budget/values.yaml": values, "config/blog-values.yaml": values}

    assert [each.get("values") for each in written(files)["sources"]] == [["config/blog-values.yaml"], None]


@pytest.mark.slow
@needs_helm
@pytest.mark.parametrize(("file", "is_named"), [("shop/public-values/uat.yaml", True), ("shop/files/a.yaml", False)])
def test_a_chart_that_needs_values_names_those_in_its_folders(file, is_named):
    """The error names the files that the user can list under `values`."""
    write({**chart("shop"), "shop/values.yaml": "", file: "web: {replicas: 2}"})

    assert (file in run_command("init").said) == is_named
