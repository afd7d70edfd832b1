"""Workloads that need the API server fail with the control plane, in every command."""

import json

import pytest
from support.harness.effort import only_if_full
from support.kubernetes.builder import app, as_text, env, init, probe, read, thing
from support.kubernetes.drills import drill_cells

from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import find_dependencies
from clusterproof.checker.request.request import Request
from clusterproof.properties.control_plane_loss import SURVIVE

ASKS = "curl", "-fk", "https://kubernetes.default.svc/livez"
OUTAGE, CRASH = "--fault=stop-control-plane=1", "--fault=crash-container=1"


@pytest.fixture
def check(command, here):
    def checked(text, *options, name=SURVIVE):
        (here / "app.yaml").write_text(text)
        return command("check", "-f=app.yaml", f"--property={name}", "--cores=1", "--try-fixes=off", *options)

    return checked


@pytest.mark.parametrize(
    ("script", "is_needed"),
    [
        ("curl -f https://kubernetes.default/livez", True),
        ('curl -H "Authorization: Bearer $(cat /run/token)" https://$KUBERNETES_SERVICE_HOST/api', True),
        ("/bin/kubectl -n shop get pods", True),
        ("kubectl get pods || true", False),
        ("kubectl version --client", False),
        ("kubectl --kubeconfig /other get pods", False),
        ("nslookup kubernetes.default.svc", False),
        ("curl --cacert /run/secrets/kubernetes.io/ca.crt https://localhost/kubernetes", False),
    ],
)
def test_which_probes_ask_the_api_server(script, is_needed):
    """A call counts in any namespace, but a lookup, an ignored failure and a setting give not even a guess."""
    container = probe("liveness", "sh", "-c", script) | env(API_URL=ASKS[-1])
    edges = find_dependencies(read(app("web", container, namespace="shop")), Request()).edges

    assert [each.service for each in edges] == (["Service/kubernetes"] if is_needed else [])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("fields", "symptom"),
    [
        ({"container": probe("liveness", *ASKS)}, "fails its liveness probe"),
        *only_if_full(
            ({"container": probe("readiness", *ASKS)}, "fails its readiness probe"),
            ({"needs": "kubernetes", "namespace": "shop"}, "answers no requests"),
        ),
        ({"container": probe("liveness", *ASKS), "needs": "kubernetes: nothing"}, ""),
        *only_if_full(({"pod": init("kubectl wait job/migrate")}, "")),
    ],
)
def test_check_and_drill_agree(check, fields, symptom):
    """Probes and requests fail by default, also beside the Service of a dump, and a start harms no running pod."""
    text = as_text(app(**fields), thing("Service", "kubernetes", spec={"ports": [{"port": 443}]}))
    ran, drilled = check(text), drill_cells("control-plane-away", text)

    assert ran.code == drilled.code == bool(symptom)
    if symptom:
        assert f"{symptom}, because it needs the API server" in " ".join(ran.out.split())
        assert "error[needs-api-server]" in drilled.out


@pytest.mark.slow
def test_a_startup_probe_kills_only_after_a_crash(check):
    """A container that has started is not asked again."""
    text = app("web", probe("startup", *ASKS))

    assert (check(text, OUTAGE).code, check(text, OUTAGE, CRASH).code) == (0, 1)


@pytest.mark.slow
def test_a_node_that_is_cut_off_lacks_the_api_server(check):
    """Its probes fail, although the control plane runs."""
    options = "--fault=partition-node=1", "--workers=1"
    ran = check(app("web", probe("readiness", *ASKS)), *options, "-v", name="service-available")

    assert "fail_probes" in ran.out


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["liveness", *only_if_full("readiness")])
def test_reductions_change_no_verdict(check, kind):
    """The outage starts timers in one group, and a crash in the other."""
    text = as_text(app("web", probe(kind, *ASKS)), app("db"))

    def verdicts(*options):
        words = OUTAGE, CRASH, "--property=replicas-converge", "--workers=1", "--json=-"
        found = json.loads(check(text, *words, *options).out)
        return {(each["name"], each["object"]): each["verdict"] for each in found["properties"]}

    reduced = verdicts()
    assert reduced == verdicts("--reductions=off")
    assert set(reduced.values()) == {"PROVED", "REFUTED"}


@pytest.mark.slow
def test_pods_on_the_stopped_node_are_named(check):
    """They are excused, and the first screen says so."""
    ran = check(app(pod={"tolerations": [{"operator": "Exists"}]}), OUTAGE, "--set=control_plane=kind")

    assert ran.code == 0
    assert {"web", "control-plane"} <= set(ran.screen.partition("Assumed:")[2].split())


@pytest.mark.slow
def test_a_leader_election_says_what_to_declare(check):
    """The declaration replaces the limit by a finding."""
    elects, declaration = {"args": ["--leader-elect"]}, "kubernetes: requests"
    declared = app("web", elects, needs=declaration)

    assert declaration not in check(app("web", elects), OUTAGE).screen
    assert declaration in check(app("web", elects), OUTAGE, "-v").screen
    assert check(declared, OUTAGE).code == 1
    assert "--leader-elect" not in drill_cells("control-plane-away", declared, options="-v").out
