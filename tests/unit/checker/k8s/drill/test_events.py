"""The list of events is in one place, and their scripts take the steps that they should."""

import re
from pathlib import Path

import attrs
import pytest
from support.kubernetes.builder import app, as_text, autoscaler, requests

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.cluster.nodes.node_pools import PROVIDERS, PoolSettings, pools_of
from clusterproof.checker.k8s.drill.model.outcome import Placement, Source
from clusterproof.checker.k8s.drill.outcomes.player import Player
from clusterproof.checker.k8s.drill.planning import planned_drill
from clusterproof.checker.k8s.drill.run import DrillPlan
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.k8s.drill.simulate.strikes import strikes_of
from clusterproof.checker.k8s.events.catalogue import BY_NAME, EVENTS
from clusterproof.checker.k8s.events.script import EventStep
from clusterproof.checker.request.request import DrillChoice, Request
from clusterproof.models.kubernetes.api import NodeSpec
from clusterproof.models.kubernetes.components import faults

MANUAL = Path(__file__).parents[5] / "docs" / "reference" / "events.md"


def test_the_manual_and_the_help_list_every_event(capsys: pytest.CaptureFixture[str]) -> None:
    """The table of events has a row for each event and no other, and --help-all a line."""
    section = MANUAL.read_text().partition("\n## What happens\n")[2].partition("\n#")[0]
    main(["drill", "--help-all"])
    printed = capsys.readouterr().out

    assert set(re.findall(r"^\| `([\w-]+)` \|", section, re.MULTILINE)) == {*BY_NAME}
    assert all(f"\n  {event.name} " in printed for event in EVENTS)


def planned(event: str, *objects: str | dict[str, object]) -> DrillPlan:
    """Return the plan for one event, without random placements."""
    choice = DrillChoice(events=(event,), placements=0)
    return planned_drill(Request(manifests=("a",), texts={"a": as_text(*objects)}, drill=choice))


@pytest.mark.slow
def test_a_release_resets_the_replicas_of_an_autoscaled_deployment() -> None:
    """It has one pod until its autoscaler looks again, and three at the end."""
    plan = planned("rollout", app("web", requests(cpu="100m"), replicas=1), autoscaler(3))
    world, replicas = Player(plan.cluster).deployed(Placement(Source.WORST)), dict[int, int]()
    (strike,) = strikes_of(BY_NAME["rollout"], world, world.pod_nodes())

    def observe(seconds: int) -> None:
        replicas[seconds] = world.state.deployments["web"].replicas

    world.play(BY_NAME["rollout"], strike.script, world.pod_nodes(), observe)

    assert (replicas[0], replicas[15]) == (1, 3)


@pytest.mark.parametrize(("name", "seconds"), [("worker-reboot", 130), ("container-crash", 10)])
def test_a_step_without_parameters_gets_no_target(name: str, seconds: int) -> None:
    """An event that strikes each worker or pod may also take a step that concerns neither."""
    plan = planned(name, app())
    (script,) = BY_NAME[name].scripts(plan.cluster.site)
    outage = EventStep(action=faults.stop_control_plane), EventStep(action=faults.start_control_plane)
    event = attrs.evolve(BY_NAME[name], scripts=lambda _: [(*outage, *script)])

    [row] = attrs.evolve(plan, events=[event]).run(Runner(cores=1), has_fixes=False).rows

    assert row.outcomes[name].seconds == seconds


def test_labels_say_who_replaces_a_worker() -> None:
    """Karpenter goes before the cloud, a worker without such a label stays, and a setting changes every pool."""
    nodes = [
        NodeSpec(name="a", labels={"kubernetes.azure.com/agentpool": "", "karpenter.sh/nodepool": "spot"}),
        NodeSpec(name="b", labels={"eks.amazonaws.com/nodegroup": "system"}),
        NodeSpec(name="c"),
    ]

    forced = pools_of(PoolSettings.of(Request(settings={"force_drain": "true"})), nodes, (), is_asked=False)

    assert pools_of(PoolSettings(), nodes, (), is_asked=False) == {
        "a": ("spot", PROVIDERS["karpenter"]),
        "b": ("system", PROVIDERS["eks"]),
    }
    assert forced["b"][1] == attrs.evolve(PROVIDERS["eks"], force_drain=True)
