"""When the further events are played and shown, and what they make of the nodes' labels and the manifests."""

from __future__ import annotations

import json

import attrs
import pytest
from support.kubernetes.dependencies import app
from support.kubernetes.group_manifests import budget
from support.kubernetes.notes import noted

from clusterproof.checker.drill.model.events import BY_NAME, EVENTS
from clusterproof.checker.drill.model.outcome import Grade, Outcome, ServiceResult
from clusterproof.checker.drill.model.placement import Placement, Source
from clusterproof.checker.drill.model.script import EventStep
from clusterproof.checker.drill.outcomes.cluster_drill import Sampling, drill_cluster
from clusterproof.checker.drill.outcomes.excuses import shown_events
from clusterproof.checker.drill.outcomes.player import Player
from clusterproof.checker.drill.planning import planned_drill
from clusterproof.checker.drill.report.json_report import json_report
from clusterproof.checker.drill.report.table import names_of, table_of
from clusterproof.checker.drill.result import DrillResult
from clusterproof.checker.drill.run import DrillPlan
from clusterproof.checker.drill.simulate.parallel import Runner
from clusterproof.checker.drill.simulate.strikes import strikes_of
from clusterproof.checker.inputs.clusters.node_pools import PROVIDERS, pools_of
from clusterproof.checker.inputs.targets.errors import UsageError
from clusterproof.checker.inputs.targets.request import DrillChoice, Request
from clusterproof.models.kubernetes.api import NodeSpec
from clusterproof.models.kubernetes.components import faults

FURTHER = [event for event in EVENTS if event.compared_with]


def planned(*documents: str, events: tuple[str, ...] = (), accept: tuple[str, ...] = (), **settings: str) -> DrillPlan:
    """Return the drill of some manifests on three workers, without random placements."""
    request = Request(
        manifests=("all.yaml",),
        texts={"all.yaml": "\n---\n".join(documents)},
        drill=DrillChoice(events=events, placements=0),
        settings={"workers": "3", "zones": "1", **settings},
        accept=accept,
    )
    return planned_drill(request)


def run(plan: DrillPlan) -> DrillResult:
    """Return the answers of a drill on one core."""
    return plan.run(Runner(cores=1))


def autoscaler(least: int) -> str:
    """Return an autoscaler for the Deployment web."""
    target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}
    spec = {"scaleTargetRef": target, "minReplicas": least, "maxReplicas": 6}
    kind = {"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler"}
    return json.dumps({**kind, "metadata": {"name": "web"}, "spec": spec})


@pytest.mark.slow
def test_an_event_that_is_not_played_would_tell_nothing() -> None:
    """Without pools, autoscalers, pulls and cycles, each cannot happen or does what another event does."""
    needing = app("one", needs="web: start"), app("web", needs="db: readiness", replicas=3)
    plan = planned(*needing, budget("web"), app("db", kind="StatefulSet", replicas=2))
    # Its premise, that a bad release reaches the pods of the old one, needs a moving tag.
    events = [event for event in EVENTS if event.name != "upgrade-during-bad-release"]

    rows = drill_cluster(plan.cluster, events, Sampling(placements=0), Runner(cores=1)).rows.values()

    assert not any(event.compared_with for event in plan.events)
    assert shown_events([attrs.evolve(event, suspect=None) for event in events], rows) == [*plan.events]
    assert {row.outcomes["all-pods-restart"].grade for row in rows} == {Grade.DOWN}


@pytest.mark.parametrize("needs", [("b: start", "a: readiness"), ("quorum: readiness", "")])
def test_a_cycle_gets_a_restart_of_all_pods(needs: tuple[str, str]) -> None:
    """The event is played for two workloads that wait for each other, and for one that waits for itself."""
    plan = planned(app("a", needs=needs[0], kind="StatefulSet", replicas=3), app("b", needs=needs[1]))

    assert "all-pods-restart" in [event.name for event in plan.events]


@pytest.mark.slow
def test_the_same_outage_again_fails_no_build() -> None:
    """One pod is down in three further events, too, which get no column and no finding, but cells in JSON."""
    accept = tuple(f"{event.name}<=6m" for event in EVENTS if not event.compared_with)

    result = run(planned(app("web", {"image": "web"}), accept=accept, replacement="gke"))

    cells = json_report(result)["services"][0]["events"]
    assert result.exit_code == 0
    assert not any(event.compared_with for event in result.events)
    assert not {"pull-always", "moving-tag"} & {note.rule for note in result.notes}
    outcomes = [cells[name]["outcome"] for name in ("node-replacement", "registry-away", "upgrade-during-bad-release")]
    assert outcomes == ["down", "down", "never"]


@pytest.mark.slow
def test_two_faults_give_a_warning() -> None:
    """Two pods survive each crash, but not without their registry, which fails a build only if the event is named."""
    web = app("web", {"imagePullPolicy": "Always"}, replicas=2), budget("web")

    result = run(planned(*web, accept=("worker-lost<=6m", "worker-reboot<=6m", "worker-lost-after-upgrade<=6m")))

    assert result.exit_code == 0
    assert [str(note.objects[0]) for note in result.notes if note.rule == "pull-always"] == ["Service/web"]
    assert run(planned(*web, events=("registry-away",))).exit_code == 1


@pytest.mark.parametrize(("provider", "is_down"), [("eks", True), ("gke", False)])
def test_eks_takes_all_old_nodes_out_of_load_balancers(provider: str, is_down: bool) -> None:
    """With the policy Local, no node that gets requests has a pod until the first one has moved."""
    service = {"type": "LoadBalancer", "externalTrafficPolicy": "Local"}
    pause = {"lifecycle": {"preStop": {"sleep": {"seconds": 20}}}}
    documents = app("web", pause, replicas=2, service=service), budget("web")
    plan = planned(*documents, events=("node-replacement",), replacement=provider, workers="4")

    rows = drill_cluster(plan.cluster, plan.events, plan.sampling, Runner(cores=1)).rows

    assert rows["LoadBalancer/web"].outcomes["node-replacement"].is_outage == is_down
    assert not rows["Service/web"].outcomes["node-replacement"].is_outage


def test_a_release_resets_the_replicas_of_an_autoscaled_deployment() -> None:
    """It has one pod until its autoscaler looks again, and three at the end."""
    sized = {"resources": {"requests": {"cpu": "100m"}}}
    plan = planned(app("web", sized, replicas=1), autoscaler(3), events=("rollout",))
    world, replicas = Player(plan.cluster).deployed(Placement(Source.WORST)), dict[int, int]()
    (strike,) = strikes_of(BY_NAME["rollout"], world, world.pod_nodes())

    def observe(seconds: int) -> None:
        replicas[seconds] = world.state.deployments["web"].replicas

    world.play(BY_NAME["rollout"], strike.script, world.pod_nodes(), observe)

    assert (replicas[0], replicas[15]) == (1, 3)
    assert "sets web back to replicas: 1" in noted("reset-replicas", app("web", sized, replicas=1), autoscaler(3))
    assert not noted("reset-replicas", app("web", sized), autoscaler(3))


@pytest.mark.parametrize(("name", "seconds"), [("worker-reboot", 130), ("container-crash", 10)])
def test_a_step_without_parameters_gets_no_target(name: str, seconds: int) -> None:
    """An event that strikes each worker or pod may also take a step that concerns neither."""
    plan = planned(app("web"), events=(name,))
    (script,) = BY_NAME[name].scripts(plan.cluster.site)
    outage = EventStep(action=faults.stop_control_plane), EventStep(action=faults.start_control_plane)
    event = attrs.evolve(BY_NAME[name], scripts=lambda _: [(*outage, *script)])

    rows = drill_cluster(plan.cluster, [event], Sampling(placements=0), Runner(cores=1)).rows

    assert rows["Service/web"].outcomes[name].seconds == seconds


def test_labels_say_who_replaces_a_worker() -> None:
    """Karpenter goes before the cloud, a worker without such a label stays, and a setting changes every pool."""
    nodes = [
        NodeSpec(name="a", labels={"kubernetes.azure.com/agentpool": "", "karpenter.sh/nodepool": "spot"}),
        NodeSpec(name="b", labels={"eks.amazonaws.com/nodegroup": "system"}),
        NodeSpec(name="c"),
    ]

    forced = pools_of(Request(settings={"force_drain": "true"}), nodes, (), is_asked=False)

    assert pools_of(Request(), nodes, (), is_asked=False) == {
        "a": ("spot", PROVIDERS["karpenter"]),
        "b": ("system", PROVIDERS["eks"]),
    }
    assert forced["b"][1] == attrs.evolve(PROVIDERS["eks"], force_drain=True)


@pytest.mark.parametrize(
    ("key", "value"),
    [("replacement", "gce"), ("nodes_at_a_time", "0"), ("drain_limit", "soon"), ("new_nodes_first", "yes")],
)
def test_a_wrong_setting_is_named(key: str, value: str) -> None:
    """The error begins with the option."""
    with pytest.raises(UsageError, match=f"--set {key}={value}"):
        planned(app("web"), **{key: value})


def test_further_events_do_not_make_the_table_too_wide() -> None:
    """They get a table of their own below the others."""
    events = [*EVENTS[:6], *FURTHER]
    outcomes = {event.name: Outcome(seconds=float("inf")) for event in events}
    row = ServiceResult(name="Service/checkout", workloads=(), pods=2, outcomes=outcomes)

    lines = table_of([row], events, names_of([row]), None).lines

    assert max(map(len, lines)) <= 100
    assert sum(line.count("STAYS DOWN") for line in lines) == len(events)
