"""On random clusters, each remedy and each fix that a drill prints helps, and each field that it quotes is written."""

import random
import re
from collections.abc import Iterator
from functools import cache
from math import inf
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import attrs
import pytest
import yaml
from support.harness.effort import seeds
from support.kubernetes import builder
from support.kubernetes.builder import NO_PROBE, RECREATE, as_text, node, ports

from clusterproof.checker.answering.resolving import expanded
from clusterproof.checker.k8s.drill.model.outcome import Grade, Outcome
from clusterproof.checker.k8s.drill.model.story import Why
from clusterproof.checker.k8s.drill.outcomes.player import Player
from clusterproof.checker.k8s.drill.planning import planned_drill
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.drill.run import DrillPlan
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.k8s.drill.simulate.timeline import DOWN
from clusterproof.checker.k8s.events.catalogue import BY_NAME
from clusterproof.checker.k8s.events.script import EventStep
from clusterproof.checker.request.request import DrillChoice, Request
from clusterproof.models.kubernetes.api.written import is_part_of
from clusterproof.models.kubernetes.components import faults, kubectl_nodes
from clusterproof.models.kubernetes.manifests.patches import merged

pytestmark = [pytest.mark.slow, pytest.mark.parametrize("seed", seeds(5, 2119833754))]
"""With the named seed, no remedy ends one outage."""

EVENTS = ("bad-release", "rollout", "drain", "worker-lost")
NODES = [node("a", {"disk": "ssd"}), node("b"), node("c")]


def application(name: str, draw: random.Random) -> Iterator[Any]:
    """Return a workload with some of the usual weaknesses, and its other objects."""
    fields = draw.choice([{}, {}, {"strategy": RECREATE}, {"kind": "StatefulSet"}])
    replicas = draw.choice([1, 1, 2])
    pods = [{}, {"nodeSelector": {"disk": "ssd"}}, builder.prefers(name), builder.spread(name), builder.mounts(name)]
    pod = draw.choice(pods[: None if replicas == 1 else -1])
    yield builder.workload(name, ports(80) | draw.choice([NO_PROBE, {}]), pod=pod, replicas=replicas, **fields)
    yield builder.service(name)
    yield from [builder.disk(name)] * ("volumes" in pod)
    yield from draw.choice([[], [], [builder.budget(name, minAvailable=replicas)]])


def planned(objects: list[Any]) -> DrillPlan:
    """Return the plan for some objects on the three workers."""
    with TemporaryDirectory() as folder:
        manifests, nodes = Path(folder, "all.yaml"), Path(folder, "nodes.yaml")
        manifests.write_text(yaml.safe_dump_all(objects))
        nodes.write_text(as_text(*NODES))
        choice = DrillChoice(events=EVENTS, placements=0, twice=("all",))
        return planned_drill(expanded(Request(target="", manifests=(str(manifests),), nodes=str(nodes), drill=choice)))


@cache
def drilled(seed: int) -> tuple[list[Any], DrillPlan, DrillResult]:
    """Return a random cluster with its drill."""
    draw = random.Random(seed)
    objects = [*yaml.safe_load_all(as_text(*application("web", draw), *application("db", draw)))]
    plan = planned(objects)
    return objects, plan, plan.run(Runner(cores=1))


def ends(plan: DrillPlan, name: str, outcome: Outcome, remedy: Why) -> bool:
    """Return whether an outage ends if a remedy follows its event."""
    world, script = Player(attrs.evolve(plan.cluster, tries_remedies=True)).before(outcome.origin)
    event, lost = BY_NAME[outcome.origin.path[-1][0]], script[0].arguments
    if remedy is Why.DELETE_NODE:
        script = (*script, EventStep(action=kubectl_nodes.delete_node, arguments=lost, after_seconds=3600))
    elif remedy is Why.RETURN_WORKER:
        back = EventStep(action=faults.start_node, arguments=lost, after_seconds=3600)
        script = EventStep(action=faults.reboot_node, arguments=lost), back
    elif remedy is Why.ROLL_BACK:
        world.play(event, script, {})
        event = BY_NAME["rollout"]
    run = world.play(event, script, {})
    return run.timelines[name].longest(DOWN).ends < inf


def test_each_remedy_works(seed: int) -> None:
    """An outage ends with the remedy that is named, and not with an easier one."""
    _, plan, result = drilled(seed)
    easier = {Why.ROLL_BACK_AND_DELETE: Why.ROLL_BACK, Why.RETURN_WORKER: Why.DELETE_NODE}
    usual = {"bad-release": [Why.ROLL_BACK], "worker-lost": [Why.DELETE_NODE, Why.RETURN_WORKER]}

    for row in result.rows:
        for event, each in row.outcomes.items():
            if each.grade is not Grade.NEVER or row.broken:
                continue
            remedy = each.remedy.kind
            if remedy is Why.ACT:  # no remedy is named, so the usual ones must not work
                assert not any(ends(plan, row.name, each, other) for other in usual.get(event, ()))
                continue
            assert remedy is Why.ROLL_BACK_AND_DELETE or ends(plan, row.name, each, remedy)
            assert remedy not in easier or not ends(plan, row.name, each, easier[remedy])


def test_each_fix_improves_a_cell(seed: int) -> None:
    """With the patches in the manifests, the cells of the table are as good as promised, and each workload gains."""
    objects, _, result = drilled(seed)
    fixes = result.fixes
    by_name = {(each["kind"], each["metadata"]["name"]): each for each in objects}
    for patch in (each for fix in fixes for each in fix.documents):
        key = patch["kind"], patch["metadata"]["name"]
        by_name[key] = merged(by_name.get(key), patch)

    after = planned([*by_name.values()]).run(Runner(cores=1), has_fixes=False).by_name

    for fix in fixes:
        cells = [(result.by_name[e.service].outcomes[e.event], after[e.service].outcomes[e.event]) for e in fix.effects]
        assert all(new.badness[:2] <= e.after.badness[:2] for (_, new), e in zip(cells, fix.effects, strict=True))
        assert any((new.badness, new.lacks_pods) < (old.badness, old.lacks_pods) for old, new in cells), fix.rule


def parts(value: Any) -> Iterator[Any]:
    """Return a value and all values in it."""
    yield value
    inner = value.values() if isinstance(value, dict) else value if isinstance(value, list) else ()
    yield from (part for each in inner for part in parts(each))


def test_each_cause_is_in_the_input(seed: int) -> None:
    """A quoted field is written like that, and one that is said to be missing is missing."""
    objects, _, result = drilled(seed)

    for fix in result.proposals:
        own = [
            part for each in objects if fix.workload.endswith(f"/{each['metadata']['name']}") for part in parts(each)
        ]
        text = re.sub(r" in \w+/\w+|, which fits 1 of 3 workers", "", fix.cause)
        text = re.sub(r"([\w.]+) is not set|^no (\w+)$", lambda found: f"{found[1] or found[2]}: null", text)
        assert text
        for path, value in yaml.safe_load(f"{{{text}}}").items():
            name = path.rpartition(".")[2]
            mappings = [each for each in own if isinstance(each, dict)]
            if value is None:
                assert all(each.get(name) is None and each.get("kind") != name for each in mappings), fix.cause
            else:
                assert any(is_part_of(value, each.get(name)) for each in mappings), fix.cause
