"""The default report of a drill fits one screen, begins with what matters most, and has named rules."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
from support.kubernetes.clusters import webhook
from support.kubernetes.dependencies import app, env

from clusterproof.checker.cli import main
from clusterproof.checker.drill.rules.table import RULES

LONG = "a-very-long-name-that-goes-on-and-on-and-on-to-here"


def ingress(service: str, host: str = "shop.example.com") -> str:
    """Return an Ingress that leads to a Service."""
    path = f"{{path: /, pathType: Prefix, backend: {{service: {{name: {service}, port: {{number: 80}}}}}}}}"
    spec = f"{{rules: [{{host: {host}, http: {{paths: [{path}]}}}}]}}"
    return f"{{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {{name: {service}}}, spec: {spec}}}"


@pytest.fixture
def drill(tmp_path, monkeypatch, capsys):
    """Return a function that drills some documents, and gives the exit code and the report."""
    monkeypatch.chdir(tmp_path)

    def run(documents: list[str], *options: str, file: str = "k8s.yaml") -> tuple[int, str]:
        Path(file).parent.mkdir(parents=True, exist_ok=True)
        Path(file).write_text("\n---\n".join(documents))
        code = main(["drill", "-f", file, "--cores=1", "--placements=0", *options])
        return code, capsys.readouterr().out

    return run


@pytest.mark.slow
@pytest.mark.parametrize("folders", [0, 12])
def test_the_default_report_fits_one_screen(drill, folders: int) -> None:
    """Long names, long paths, and many findings and warnings of every sort give at most 40 lines of 100 columns."""
    documents = []
    for number in range(4):
        name, slow = f"{LONG}-{number}", {"tcpSocket": {"port": 80}, "initialDelaySeconds": 20 * number}
        odd = {"readinessProbe": slow, "livenesProbe": slow, "resources": {"limits": {"memory": "512"}}}
        documents += [
            app(name, odd, kind="StatefulSet" if number % 2 else "Deployment"),
            ingress(name, f"{name}.{LONG}.{LONG}.example.com"),
            app(f"dead-{name}", service={"ports": [{"port": 80, "targetPort": f"none{number}"}]}),
            ingress(f"lost-{name}", f"lost-{number}.example.com"),
        ]
    events = [f"--event={each}" for each in ("bad-release", "container-crash", "upgrade", "worker-lost", "zone-lost")]
    accepted = [f"--accept={LONG}-{number}: upgrade<=1h because {'of this ' * 40}" for number in range(6)]

    _, text = drill(documents, *events, *accepted, file=f"{LONG}/" * folders + "k8s.yaml")

    assert len(text.splitlines()) <= 40
    assert max(map(len, text.splitlines())) <= 100
    assert "\n1. dead-" in text


def test_findings_are_ranked_by_what_they_take_down(drill) -> None:
    """The database behind the address comes before a longer outage that nobody else notices."""
    documents = [app("batch"), app("web", needs="db", replicas=2), app("db", kind="StatefulSet"), ingress("web")]

    _, text = drill(documents, "--event=container-crash", "--set=deployment/batch.startup=5m")

    said = " ".join(text.split())
    assert "1. db has one pod. When a container crashes, it is down for 10s. That takes down shop.example.com" in said
    assert "2. batch has one pod." in said


def test_a_webhook_says_what_it_blocks(drill) -> None:
    """The finding about its Service names the writes that the API server refuses."""
    _, text = drill([app("web"), webhook(resources="secrets")], "--event=container-crash")

    assert re.search(r"1\. web has one pod\..* the API server refuses \S+ of secrets\.", " ".join(text.split()))


def test_explain_tells_the_story_of_one_service(drill) -> None:
    """A larger input gets its stories only on request, and then those of the Services that it needs, too."""
    documents = [app("web", env(DB_HOST="db"), replicas=2), app("db", kind="StatefulSet"), *map(app, "abc")]

    (_, short), (code, explained) = (drill(documents, "--event=worker-lost", *more) for more in ([], ["--explain=web"]))

    assert ("stops answering\n" in short, "db stops answering\n" in explained) == (False, True)
    assert "--explain db tells the story" in short
    assert "a has one pod" not in explained
    assert (code, drill(documents, "--explain=wep")[0]) == (1, 2)


def test_a_rule_has_one_name_everywhere(drill) -> None:
    """JSON, SARIF and --accept know a warning by its rule, and accepting it for one object leaves the other."""
    documents = [app(name, {"resources": {"limits": {"memory": "512"}}}, replicas=2) for name in ("web", "cart")]

    code, text = drill(documents, "--event=container-crash", "--accept=cart: tiny-limit", "--json=j", "--sarif=s")

    found = [each for each in json.loads(Path("j").read_text())["warnings"] if each["rule"] == "tiny-limit"]
    [result] = json.loads(Path("s").read_text())["runs"][0]["results"]
    assert [(each["objects"], each["severity"], each["accepted"]) for each in found] == [
        (["Deployment/web"], "mistake", None),
        (["Deployment/cart"], "mistake", "accepted"),
    ]
    assert (code, result["ruleId"], result["level"]) == (0, "tiny-limit", "warning")
    assert "The pods of web are killed" in text


def test_an_outage_that_rests_on_an_assumed_access_mode_is_a_question(drill) -> None:
    """Its cell is marked, but it makes no headline, no exit code 1 and no fix until the claim is in the manifests."""
    web = app("web", pod={"volumes": [{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}]})
    spec = "{accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}"
    claim = f"{{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {{name: data}}, spec: {spec}}}"

    code, text = drill([web], "--event=rollout", "--json=j")

    data = json.loads(Path("j").read_text())
    cell = data["services"][0]["events"]["rollout"]
    assert (code, cell["outcome"], cell["feared"]["outcome"], data["changes"]) == (0, "some", "unfinished", [])
    assert text.startswith("No outage is certain")
    assert "STUCK?" in text
    assert "Can only one node at a time mount the claim data?" in text
    assert drill([web, claim], "--event=rollout")[0] == 1


def test_an_outage_that_rests_on_invented_labels_is_a_question(drill) -> None:
    """Three values on four assumed workers leave one worker for the preferred value, which nobody has said."""

    def term(*values: str) -> dict[str, object]:
        return {"matchExpressions": [{"key": "pool", "operator": "In", "values": values}]}

    affinity = {
        "requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [term("a", "b", "c")]},
        "preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "preference": term("b")}],
    }

    code, text = drill([app("web", pod={"affinity": {"nodeAffinity": affinity}}, replicas=2)], "--event=worker-lost")

    assert code == 0
    assert "Do few workers have the label pool that web asks for?" in text


def test_a_port_beside_the_variable_is_a_question(drill) -> None:
    """An injected sidecar may listen there, so the Service is not said to be dead."""
    code, text = drill([app("web", env(PORT="7000"), replicas=2)], "--event=container-crash")

    assert code == 0
    assert "Does anything in web listen on port 80?" in text


def test_a_selector_for_the_pods_of_an_operator_is_a_question(drill) -> None:
    """The operator may set a label that its entry in the table does not list."""
    database = "{apiVersion: postgresql.cnpg.io/v1, kind: Cluster, metadata: {name: db}, spec: {instances: 3}}"
    spec = "{selector: {cnpg.io/cluster: db, tier: own}, ports: [{port: 5432}]}"

    _, text = drill(
        [database, f"{{apiVersion: v1, kind: Service, metadata: {{name: db}}, spec: {spec}}}"], "--event=rollout"
    )

    assert "never answers." not in text.partition("Question")[0]
    assert "not known to have the labels tier=own" in " ".join(text.split())


def test_a_drain_that_a_fix_unblocks_is_one_finding(drill) -> None:
    """The short outage that is left is no reason to accept the blocked drain."""
    database = "{apiVersion: postgresql.cnpg.io/v1, kind: Cluster, metadata: {name: db}, spec: {instances: 1}}"

    _, text = drill([database], "--event=upgrade")

    assert ("instances: 2" in text, "No fix" in text) == (True, False)


def test_every_rule_is_in_the_manual() -> None:
    """Each rule is named in the first column of a table in the documentation."""
    pages = "".join(path.read_text() for path in (Path(__file__).parents[2] / "docs").glob("*.md"))
    names = "".join(re.findall(r"(?m)^\|[^|]*\|", pages))

    assert [name for name in RULES if f"`{name}`" not in names] == []
