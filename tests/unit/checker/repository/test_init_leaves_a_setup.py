"""What `clusterproof init --workflow` writes runs as it is, and its screen says what is not checked."""

import shlex
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml
from support.harness.commands import run_command
from support.harness.effort import only_if_full
from unit.checker.repository.repositories import (
    HELM,
    SOURCE,
    argo,
    budget,
    chart,
    custom,
    flux,
    needs_helm,
    needs_kustomize,
    workload,
    write,
)

from clusterproof.checker.cli import main

pytestmark = pytest.mark.slow

OWN, WORKFLOW = Path("clusterproof.yaml"), Path(".github/workflows/clusterproof.yml")
MAIN = {"k8s/web.yaml": workload("web", 2), "k8s/cart.yaml": workload("cart", 2), "k8s/db.yaml": workload("db", 2)}
RETIRED = workload("old").replace("apps/v1", "extensions/v1beta1")
HELMFILE = {"helmfile.yaml": "releases:\n- name: a\n  chart: ./shop\n  values: [a.yaml]\n"}
REQUIRED = chart("k8s/shop") | {"k8s/shop/templates/a.yaml": '{{ required "a password is needed" .Values.password }}'}
BUDGET = """\
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: db}
spec:
  minAvailable: {{ .Values.needed }}
  selector: {matchLabels: {app: "{{ .Release.Name }}-db"}}
"""
ONE_EVENT = ("--event=upgrade", "--cores=1", "--try-fixes=off")


def init(files, *words):
    """Commit some files, run the command, and return its screen."""
    write(files)
    commit()
    ran = run_command("init", "--workflow", *words)
    assert ran.code == 0
    return ran.out


def commit():
    """Commit everything."""
    for words in (["init"], ["add", "."], ["-c", "user.name=a", "-c", "user.email=a@example.org", "commit", "-m", "a"]):
        subprocess.run(["git", "-c", "commit.gpgsign=false", *words], check=True, capture_output=True)


def workflow_codes(*more, is_fork=False, printed=""):
    """Return the exit codes of the commands in the workflow. printed: a text that one of them must print."""
    (job,) = yaml.safe_load(WORKFLOW.read_text())["jobs"].values()
    texts = (each["with"]["args"] for each in job["steps"] if "args" in each.get("with", ()))
    commands = (shlex.split(each.replace("${{ env.FETCH }}", "" if is_fork else "--fetch")) for each in texts)
    runs = [run_command(*each, *more, *ONE_EVENT) for each in commands]
    assert any(printed in each.out for each in runs)
    return [each.code for each in runs]


def answers_around_init(files):
    """Return the exit code of `prove`, and whether it names an unread part, before and after `init`, and its screen."""

    def answer():
        ran = run_command("prove", *ONE_EVENT)
        return ran.code, "not read" in ran.said

    write(files)
    before, screen = answer(), init({})
    return before, answer(), screen


def declared():
    """Return the content of the check file."""
    return yaml.safe_load(OWN.read_text())


@pytest.mark.parametrize(
    ("files", "source", "reason"),
    [
        pytest.param(
            {"k8s/base/kustomization.yaml": "resources: [gone.yaml, a.yaml]", "k8s/base/a.yaml": workload("a")},
            "kustomization: k8s/base",
            "there is no file or kustomization",
            id="base",
        ),
        pytest.param(REQUIRED, "chart: k8s/shop", "a password is needed", id="chart", marks=needs_helm),
        *only_if_full(
            pytest.param(
                chart("shop") | {"deploy.sh": "helm upgrade a ./shop -f a.yaml", "a.yaml": "{% if a %}\nweb: {{ b }}"},
                "chart: shop",
                "with these values",
                id="values",
                marks=needs_helm,
            ),
            pytest.param(chart("shop") | HELMFILE, "command: helmfile --file", "--run-commands", id="command"),
            pytest.param(
                {"k8s/flux/kustomization.yaml": "resources: [gone.yaml, a.yaml]", "k8s/flux/a.yaml": flux("a", "apps")},
                "kustomization: k8s/flux",
                "there is no file or kustomization",
                id="entry point",
            ),
        ),
    ],
)
@pytest.mark.parametrize("is_minor", [True, False])
def test_a_source_that_cannot_be_rendered_stays(files, source, reason, is_minor):
    """The file and the screen have its reason, and it fails the run exactly if it did so before."""
    before, after, screen = answers_around_init(files | (MAIN if is_minor else {"k8s/web.yaml": workload("web", 2)}))
    comments = OWN.read_text().partition("# TODO: Correct or remove")[2].partition(f"\n  - {source}")

    assert comments[1]
    assert reason in " ".join(comments[0].replace("#", "").split())
    assert reason in screen.partition(f"These sources cannot be read:\n  {source}")[2].splitlines()[0]
    assert before == after == (0 if "optional: true" in OWN.read_text() else 2, True)
    assert ("Until then, `prove` fails" in screen) == bool(after[0])
    assert workflow_codes("--from", "HEAD") == [0]  # no change touches it


@pytest.mark.parametrize(
    "files",
    [
        pytest.param({"k8s/side/old[1].yaml": RETIRED}, id="retired"),
        *only_if_full(
            pytest.param({"k8s/side/old.yaml": "apiVersion: v1\nkind: Service\nmetadata: {name: ["}, id="no YAML"),
            pytest.param({"k8s/template.yaml": workload("{{ name }}")}, id="template"),
            pytest.param(
                {"k8s/a/budget.yaml": budget(2), "k8s/budget.yaml": budget(1), "k8s/a/a.yaml": workload("a", 2)},
                id="copy",
            ),
        ),
        pytest.param(
            {"tools/load/all.yaml": f"{workload('load', 2)}---\n{budget(2).replace('web', 'load')}"},
            id="flaw in a doubtful folder",
        ),
    ],
)
def test_init_changes_no_answer(files):
    """Neither a bad file nor a folder that may not be deployed is left out."""
    before, after, _ = answers_around_init(MAIN | {"k8s/side/side.yaml": workload("side", 2)} | files)

    assert before == after != (0, False)
    assert "exclude" not in declared()


def test_no_file_hides_what_no_source_can_name(capsys):
    """Terraform deploys most of this repository, so a file with the rest would pass."""
    releases = "".join(f'resource "helm_release" "{each}" {{\n  chart = "{each}"\n}}\n' for each in "abc")
    write({"k8s/web.yaml": workload("web", 2), "infra/main.tf": releases})

    assert (run_command("prove", *ONE_EVENT).code, main(["init"]), OWN.exists()) == (2, 2, False)
    assert "most of what is deployed cannot be read" in capsys.readouterr().err


def test_no_budget_is_lost_with_an_invalid_neighbour():
    """Their file stays, because its workload would pass without it."""
    service = RETIRED.partition("---")[2].replace("8080", "many")
    init(MAIN | {"k8s/side/rest.yaml": f"{budget(2)}---{service}"})

    assert "exclude" not in declared()
    assert workflow_codes()[0] == 1


@pytest.mark.parametrize(
    "files",
    [
        *only_if_full(pytest.param({"k8s/old.yaml": RETIRED}, id="main folder")),
        pytest.param({"k8s/side/old.yaml": RETIRED, "deploy.sh": "kubectl apply -R -f k8s"}, id="script"),
        *only_if_full(
            pytest.param(
                {"apps/old/old.yaml": RETIRED, "root/a.yaml": argo("old", "apps/old") + argo("main", "k8s")},
                id="Argo CD",
            )
        ),
    ],
)
def test_a_mistake_in_a_deployed_manifest_stays(files):
    """`check` reports it, and the workflow fails only for a new one."""
    screen = init(MAIN | files)

    assert "exclude" not in declared()
    assert "These objects are invalid. They are kept" in screen
    assert "Until then, `prove` fails" in screen
    assert workflow_codes() == [2]
    assert workflow_codes("--from", "HEAD") == [0]
    write({"k8s/web.yaml": workload("web", "many")})
    assert workflow_codes("--from", "HEAD") == [2]


def test_what_argo_cd_cannot_render_stays_counted():
    """Its entry point is kept, so that every report names the missing Application."""
    files = {"root/a.yaml": argo("a", "apps/a") + argo("main", "k8s"), "apps/a/kustomization.yaml": "resources: [b]"}

    assert "Not checked:\n  1 Application that cannot be rendered" in init(MAIN | files)
    assert workflow_codes(printed="1 part was not read") == [0]


def test_the_rule_holds_in_every_environment():
    """One that cannot be read stays listed, and fails a change only if that touches it."""
    broken = "resources: [gone.yaml]"
    files = {f"envs/{name}/web/web.yaml": workload("web", 2) for name in ("prod", "staging")}
    files |= {f"envs/{name}/db/kustomization.yaml": broken for name in ("staging", "dev")}
    screen = init(files | {f"envs/{name}/db/db.yaml": "" for name in ("staging", "dev")})

    assert {*declared()["environments"]} == {"prod", "staging", "dev"}
    assert OWN.read_text().count("TODO: Correct") == 2
    assert "  dev: 0 workloads; 1 source that cannot be read, for which `prove` fails" in screen
    commit()
    assert (workflow_codes(), workflow_codes("--from", "HEAD")) == ([2], [0])


@pytest.mark.parametrize(
    "own",
    [
        "environments: {a: {sources: [envs/prod]}, b: {sources: [envs/staging]}}",
        "{sources: [envs/prod], faults: {crash-node: 1}}",
        "{sources: [envs/prod], properties: [replicas-converge]}",
        "{sources: [envs/prod], events: [zone-lost], faults: {crash-node: 1}}",
    ],
)
def test_an_existing_file_gets_one_step(own):
    """The step asks the question of the file, whatever that names."""
    init({f"envs/{name}/web.yaml": workload("web", 2) for name in ("prod", "staging")} | {str(OWN): own})
    steps = yaml.safe_load(WORKFLOW.read_text())["jobs"]["clusterproof"]["steps"]

    assert [each["with"]["args"] for each in steps[1:-1]] == ["prove -f ."]


@pytest.mark.parametrize(
    ("folders", "code"),
    [
        ({"renamed": "flawed", "b": "sound"}, 0),
        ({"a": "flawed", "new": "sound"}, 0),
        ({"new": "flawed", "a": "flawed"}, 1),
        ({"b": "flawed", "a": "flawed"}, 1),
    ],
)
def test_environments_may_differ_from_those_of_the_base(folders, code):
    """A new or a renamed default environment fails only for a flaw that it did not have before."""
    blocking = BUDGET.replace("{{ .Values.needed }}", "1").replace("{{ .Release.Name }}-db", "web")
    write({"sound/web.yaml": workload("web", 1), "flawed/web.yaml": workload("web", 1), "flawed/budget.yaml": blocking})
    OWN.write_text("environments: {a: {sources: [flawed]}, b: {sources: [sound]}}")
    commit()
    environments = {name: {"sources": [each]} for name, each in folders.items()}
    init({str(OWN): yaml.safe_dump({"environments": environments}, sort_keys=False)})

    assert workflow_codes("--from", "HEAD~") == [code]


@pytest.mark.parametrize(
    ("files", "advice"),
    [
        (chart("shop") | HELMFILE, "helmfile --file helmfile.yaml template  A command runs only with --run-commands"),
        pytest.param(REQUIRED, "a password is needed", marks=needs_helm),
        (
            {"envs/prod/kustomization.yaml": "resources: [a.yaml, b]"}
            | {f"envs/{name}/a.yaml": workload("a") for name in ("prod", "dev")},
            "init --environment dev",
        ),
    ],
    ids=["command", "chart", "production"],
)
def test_nothing_is_written_if_nothing_can_be_checked(capsys, files, advice):
    """The message has the reason, and no other environment stands in for production."""
    write(files)

    assert (main(["init", "--workflow"]), OWN.exists(), WORKFLOW.exists()) == (2, False, False)
    assert advice in capsys.readouterr().err


@needs_helm
def test_a_reason_stays_a_comment_without_secrets():
    """A chart's message can neither add a key nor show the value of a Secret."""
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nstringData: {password: open-sesame}\n"
    failing = '{{ fail "open-sesame\\nnodes: a\\u2028nodes: b\\u0085nodes: c\\rnodes: d\\u001b[31m" }}'
    screen = init(MAIN | REQUIRED | {"k8s/shop/templates/a.yaml": failing, "k8s/secret.yaml": secret})

    assert "nodes" not in declared()
    for text in (screen, OWN.read_text()):
        assert "***" in text
        assert "open-sesame" not in text
        assert text.replace("\n", "").isprintable()


def test_a_missing_helm_breaks_nothing(monkeypatch):
    """The action installs it."""
    which = shutil.which
    monkeypatch.setattr(shutil, "which", lambda name: None if name == "helm" else which(name))

    assert "helm is not installed" in init(chart("shop")).partition("will be checked")[2]
    assert declared()["sources"] == [{"chart": "shop"}]


def publish(server):
    """Serve the chart `db`, whose value `needed` is the minimum of its budget."""
    write(chart("../db", "db") | {"../db/templates/budget.yaml": BUDGET})
    for words in (["package", "../db", "-d", server.folder], ["repo", "index", server.folder]):
        subprocess.run(["helm", *words], check=True, capture_output=True)


def release(server, needed):
    """Return the file of a release with two replicas."""
    spec = {"chart": "db", "version": "1.0.0", "sourceRef": {"kind": "HelmRepository", "name": "charts"}}
    own = custom(HELM, "HelmRelease", "a", chart={"spec": spec}, values={"web": {"replicas": 2}, "needed": needed})
    return {"k8s/release.yaml": custom(SOURCE, "HelmRepository", "charts", url=server.url) + own}


@needs_helm
def test_remote_parts_are_fetched_except_for_forks(server):
    """The suggested command and the workflow fail for a flawed release, and pass for the mended one."""
    publish(server)
    screen = init(MAIN | release(server, 1))
    suggested = shlex.split(screen.splitlines()[-2], comments=True)[1:]
    commit()

    assert (suggested, server.requests) == (["prove", "--fetch"], [])
    assert "3 workloads will be checked.\n  To include the workloads of 1 remote part" in screen
    assert "fork" not in screen
    write(release(server, 2))
    assert workflow_codes("--from", "HEAD", is_fork=True, printed="1 part was not read") == [0]
    assert server.requests == []
    assert (run_command(*suggested, *ONE_EVENT).code, workflow_codes("--from", "HEAD")[0]) == (1, 1)
    commit()
    write(release(server, 1))
    assert (run_command(*suggested, *ONE_EVENT).code, workflow_codes("--from", "HEAD")) == (0, [0])


@needs_helm
def test_init_with_fetch_counts_the_remote_workloads(server):
    """Its commands still need --fetch."""
    publish(server)
    screen = init(MAIN | release(server, 1), "--fetch")

    assert "4 workloads will be checked.\n\n" in screen
    assert "clusterproof prove --fetch" in screen
    assert "--fetch" in WORKFLOW.read_text()


@needs_helm
@needs_kustomize
def test_a_source_that_only_needs_fetch_is_not_broken(server):
    """It stays in the file, and a fork that cannot download it gets the answer that `prove` gave without the file."""
    publish(server)
    item = {"name": "db", "repo": server.url, "version": "1.0.0", "releaseName": "a"}
    item["valuesInline"] = {"web": {"replicas": 2}, "needed": 1}
    screen = init(MAIN | {"k8s/store/kustomization.yaml": yaml.safe_dump({"helmCharts": [item]})})

    assert {"kustomization": "k8s/store", "optional": True} in declared()["sources"]
    assert "add --fetch" in screen
    assert (workflow_codes(), workflow_codes(is_fork=True)) == ([0], [0])


@pytest.mark.parametrize(
    ("source", "fetches", "has_command"),
    [
        ("k8s", False, False),
        ("{chart: db, repository: 'http://127.0.0.1:1'}", True, False),
        ("{command: touch ran}", False, True),
    ],
)
def test_the_workflow_follows_an_existing_file(source, fetches, has_command):
    """It looks at every environment, and runs no command."""
    screen = init(MAIN | {str(OWN): f"environments: {{a: {{sources: [k8s]}}, b: {{sources: [{source}]}}}}"})

    assert ("--fetch" in WORKFLOW.read_text()) is fetches
    assert ("run-commands" in WORKFLOW.read_text()) is ("run-commands" in screen) is has_command
    assert not Path("ran").exists()
