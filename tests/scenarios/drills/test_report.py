"""The default report of a drill fits one screen, begins with what matters most, and has named rules."""

import json
import re

import pytest
from support.harness.effort import only_if_full
from support.kubernetes.builder import (
    RECREATE,
    app,
    budget,
    default_class,
    disk,
    env,
    ingress,
    mounts,
    on_nodes,
    ports,
    postgres,
    service,
    webhook,
)
from support.kubernetes.drills import drill, drill_cells, workers

LONG = "a-very-long-name-that-goes-on-and-on-and-on-to-here"
CRASH = "container-crash"
TINY = {"resources": {"limits": {"memory": "512"}}}


@pytest.mark.slow
@pytest.mark.parametrize("folders", [*only_if_full(0), 12])
def test_the_default_report_fits_one_screen(folders: int) -> None:
    """Long names, long paths, and many findings and warnings of every sort give at most 40 lines of 100 columns."""
    objects = []
    for number in range(4):
        name, slow = f"{LONG}-{number}", {"tcpSocket": {"port": 80}, "initialDelaySeconds": 20 * number}
        odd = {"readinessProbe": slow, "livenesProbe": slow, **TINY}
        objects += [
            app(name, odd, kind="StatefulSet" if number % 2 else "Deployment"),
            ingress(name, f"{name}.{LONG}.{LONG}.example.com"),
            app(f"dead-{name}", service={"ports": [{"port": 80, "targetPort": f"none{number}"}]}),
            ingress(f"lost-{name}", f"lost-{number}.example.com"),
        ]
    events = "bad-release container-crash upgrade worker-lost zone-lost"
    accepted = (f"'--accept={LONG}-{number}: upgrade<=1h because {'of this ' * 20}'" for number in range(6))
    options = " ".join([workers(2, zones=2), *accepted])

    text = drill(events, *objects, options=options, file=f"{LONG}/" * folders + "k8s.yaml").out

    assert len(text.splitlines()) <= 40
    assert all(len(line) <= 100 or max(map(len, line.split())) > 90 for line in text.splitlines())
    assert f"{LONG}/" * folders + "k8s.yaml:" in text  # a path is never cut
    assert "\nerror[never-answers]: dead-" in text


@pytest.mark.slow
def test_findings_are_ranked_by_what_they_take_down() -> None:
    """The database behind the address comes before a longer outage that nobody else notices."""
    objects = app("batch"), app("web", needs="db", replicas=2), app("db", kind="StatefulSet"), ingress()

    said = drill(CRASH, *objects, options="--set=deployment/batch.startup=5m").said

    assert re.search(r"db has 1 replica .* affects shop.example.com, web .* batch has 1 replica", said)


@pytest.mark.slow
def test_a_dashboard_follows_the_application() -> None:
    """That holds although only the dashboard stays down."""
    dashboard = app("grafana", replicas=1, pod=mounts("data")), disk(), ingress("grafana", "grafana.example.com")

    out = drill_cells("worker-lost", *dashboard, app("web", replicas=1), ingress()).out

    assert out.index("web has 1 replica") < out.index("grafana has 1 replica")


@pytest.mark.slow
def test_the_surprise_comes_first() -> None:
    """A stuck drain comes before two pods that go down, and single pods come last, whatever they take down."""
    objects = app("web"), ingress(), app("pair", replicas=2, strategy=RECREATE), app("held", replicas=2)

    found = drill("rollout upgrade", *objects, budget("held", maxUnavailable=0), options=workers(3))

    assert found.titles[:3] == [
        "error[eviction-refused]: PodDisruptionBudget/held blocks the eviction of held",
        "error[stops-first]: pair has the strategy Recreate",
        "error[single-replica]: web has 1 replica",
    ]


@pytest.mark.slow
def test_an_unread_kind_that_names_a_service() -> None:
    """The first screen names it, but neither an IngressRoute nor an object that names a ServiceAccount."""
    head = "{{apiVersion: {}/v1, kind: {}, metadata: {{name: edge}}, spec: {}}}".format
    rule = "{match: 'Host(`a.io`) && PathPrefix(`/x`)', services: [{name: web, port: 80}, {name: api@internal}]}"
    others = head("b.io", "Tunnel", "{to: {service: 'http://web:80'}}"), head("b.io", "Task", "{serviceAccount: web}")

    found = drill(CRASH, app("web"), head("traefik.io", "IngressRoute", f"{{routes: [{rule}]}}"), *others)

    assert ([*found.rows], found.warned("missing-backend")) == (["a.io/x", "web"], [])
    assert "Not simulated: Tunnel/edge, Task." in found.said


@pytest.mark.slow
def test_a_webhook_says_what_it_blocks() -> None:
    """A warning names the writes that the API server refuses."""
    said = drill(CRASH, app("web"), webhook(resources="secrets")).said

    assert re.search(r"web has 1 replica .* the API server refuses \S+ of secrets", said)


@pytest.mark.slow
def test_explain_tells_the_story_of_one_service() -> None:
    """A larger input gets its stories only on request, and then those of the Services that it needs, too."""
    objects = app("web", env(DB_HOST="db"), replicas=2), app("db", kind="StatefulSet"), *map(app, "abc")

    short, explained, wrong = (
        drill("worker-lost", *objects, options=f"{workers(3)} {more}")
        for more in ("", "--explain=web", "--explain=wep")
    )

    assert ("stops answering\n" in short.out, "db stops answering\n" in explained.out) == (False, True)
    assert "--explain NAME" in short.out
    assert "a has 1 replica" not in explained.out
    assert (explained.code, wrong.code) == (1, 2)


@pytest.mark.slow
def test_a_rule_has_one_name_everywhere() -> None:
    """JSON, SARIF and --accept know a mistake by its rule, and accepting it for one object leaves the other."""
    objects = (app(name, TINY, replicas=2) for name in ("web", "cart"))

    found = drill(CRASH, *objects, options="'--accept=cart: tiny-limit' --sarif=s")

    [result] = (each for each in json.loads(found.files["s"])["runs"][0]["results"] if not each.get("suppressions"))
    assert [(each["objects"], each["severity"], each["accepted"]) for each in found.warned("tiny-limit")] == [
        (["Deployment/web"], "error", None),
        (["Deployment/cart"], "error", "accepted"),
    ]
    assert (found.code, result["ruleId"], result["level"]) == (1, "tiny-limit", "error")
    assert "event: 1 error" in found.said
    assert "The pods of web are killed" in found.said


@pytest.mark.slow
@pytest.mark.parametrize("budgets", [[], [budget()]])
def test_an_upgrade_without_a_budget_rests_on_its_pace(budgets: list[object]) -> None:
    """The warning is given only for pods that no budget protects."""
    found = drill("upgrade", app("web", replicas=2), *budgets, options=workers(3))

    assert bool(found.warned("drain-pace")) == (not budgets)


# ---------------------------------------------------------------- guesses are questions


@pytest.mark.slow
def test_an_outage_that_rests_on_an_assumed_access_mode_is_a_question() -> None:
    """Its cell is marked, but it makes no exit code 1 and no fix until the claim is in the manifests."""
    web = app("web", pod=mounts("data"))

    found = drill("rollout", web, options="-v")

    cell = found.cell()
    assert (found.code, cell["outcome"], cell["feared"]["outcome"], found.fixes) == (0, "some", "unfinished", {})
    assert "no certain outage" in found.said
    assert "STUCK?" in found.out
    assert "Can only one node at a time mount the claim data?" in found.said
    assert drill("rollout", web, disk(), default_class()).code == 1


@pytest.mark.slow
def test_an_outage_that_rests_on_invented_labels_is_a_question() -> None:
    """Three values on four assumed workers leave one worker for the preferred value, which nobody has said."""
    pod = on_nodes({"pool": ["a", "b", "c"]})
    preference = {"matchExpressions": [{"key": "pool", "operator": "In", "values": ["b"]}]}
    preferred = [{"weight": 100, "preference": preference}]
    pod["affinity"]["nodeAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"] = preferred

    found = drill("worker-lost", app("web", pod=pod, replicas=2))

    assert (found.code, "Do few nodes have the label pool that web asks for?" in found.said) == (0, True)


def test_a_port_beside_the_variable_is_a_question() -> None:
    """An injected sidecar may listen there, so the Service is not said to be dead."""
    found = drill(CRASH, app("web", env(PORT="7000"), replicas=2))

    assert (found.code, "Does anything in web listen on port 80?" in found.said) == (0, True)


@pytest.mark.slow
def test_a_selector_for_the_pods_of_an_operator_is_a_question() -> None:
    """The operator may set a label that its entry in the table does not list."""
    own = service("db", {"cnpg.io/cluster": "db", "tier": "own"}, ports=[{"port": 5432}])

    said = drill("rollout", postgres(3), own).said

    assert "never answers." not in said.partition("question")[0]
    assert "not known to have the labels tier=own" in said


@pytest.mark.slow
def test_a_result_is_that_of_the_diff_beside_it() -> None:
    """A looser budget alone lets a drain stop the only pod, whatever a second replica in another block would do."""
    objects = app("web", replicas=1), budget(minAvailable=1)

    asked, allowed = (drill("upgrade worker-lost", *objects, options=each).said for each in ("", "--twice=web"))

    assert "+ maxUnavailable: 1 drain never ends with fix: down" in asked
    assert "+ replicas: 2 drain never ends with fix: stays up" in allowed


@pytest.mark.slow
def test_other_workloads_are_named_with_their_own_objects() -> None:
    """No budget is said to block a workload that it does not select."""
    objects = [each for name in "abc" for each in (app(name, replicas=1), budget(name, minAvailable=1))]

    text = drill_cells("upgrade", *objects).said

    assert "PodDisruptionBudget/b blocks the eviction of b; also c (PodDisruptionBudget/c)" in text


@pytest.mark.slow
@pytest.mark.parametrize("numbers", [(80,), (80, 9443)])
def test_a_probe_of_one_port_among_several_is_a_question(numbers: tuple[int, ...]) -> None:
    """Perhaps only a leader opens it."""
    text = drill("bad-release", app("web", {**ports(*numbers), "readinessProbe": None}, replicas=2)).said

    assert "tcpSocket" in text
    assert ("only if every pod listens on port 80, which is one of its 2 ports" in text) == (len(numbers) > 1)
