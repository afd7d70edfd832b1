"""Compares the answer about capacity with simulations of the whole dump.

The end of a run is judged by the model's scheduler and by what was drawn. Nothing there comes from the count.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import combinations, product
from pathlib import Path

import attrs
from attrs import Factory, define, frozen
from support.kubernetes.builder import as_text
from support.strategies.clusters.parts import App, DrawnCluster, Health
from support.strategies.clusters.running import Running

from clusterproof.checker.k8s.recovery.alone import action_of, one_placement
from clusterproof.checker.k8s.recovery.capacity.losses import CountedLoss
from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.k8s.recovery.questions import Question, with_questions
from clusterproof.checker.k8s.simulator.scenarios import Scenario, ScenarioPlayer
from clusterproof.checker.results.capacity import Fit
from clusterproof.checker.search.simulator.records import OutOfIdsError
from clusterproof.checker.testing.building import source_of
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.components import node_lifecycle, preemption, scheduler
from clusterproof.models.kubernetes.decisions.scheduler import FILTERS
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import node_resources_fit
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import PodId
from clusterproof.properties.excuses import is_meant_for
from clusterproof.testing import system_from

FALSE_FIT, FALSE_SUM, NOT_STRANDED = "a pod lacks room", "a run has no shortage", "no run strands"
SUM, STRANDED, PREEMPTION = "proved by a sum", "surely stranded", "runs with a preemption"
UNANSWERED = "without an answer"
_RULES = [each for each in FILTERS if each is not node_resources_fit]


@define
class Comparison:
    """Compares dumps, and counts what was compared."""

    folder: Path
    seen: Counter[str] = Factory(Counter)

    def mistakes(self, cluster: DrawnCluster, orders: Sequence[int]) -> Iterator[str]:
        """Yield each answer that a run contradicts. orders: the seeds of the runs."""
        file = self.folder / "dump.yaml"
        file.write_text(as_text(*Running.of(cluster).dump()))
        source = source_of(system_from(manifests=file, events=[cluster.event]))
        plan = EventPlan.of(source.subject(source.preparation()))
        for counted in (each for each in plan.counted if each.is_asked):
            player = _player(plan, counted.question)
            assert _homes(player.state) == {name: sorted(own) for name, own in cluster.placement.items()}
            cordoned = {each.name for each in cluster.nodes if each.health is not Health.OPEN}
            for each in counted.losses:
                if counted.question.effects.drains and each.loss.name in cordoned:  # the model drains no such node
                    continue
                runs = _Runs(cluster, player, counted.question, each.loss.nodes, self.seen)
                try:
                    yield from (f"without {each.loss.name}, {text}" for text in self._of_loss(each, runs, orders))
                except OutOfIdsError:  # the model has no name left for a replacement that is preempted in turn
                    self.seen[UNANSWERED] += 1
                else:
                    self.seen.update((cluster.event, each.loss.fit.value))

    def _of_loss(self, counted: CountedLoss, runs: _Runs, orders: Sequence[int]) -> Iterator[str]:
        loss = counted.loss
        self.seen.update({SUM: int(loss.is_proved_by_sum)})
        if loss.fit is Fit.EVERY_ORDER or loss.is_proved_by_sum:
            struck = [each.row for each in runs.cluster.apps if {*each.homes} & {*loss.nodes}]
            for number, order in enumerate(orders):
                scenario = Scenario(order=order, last=frozenset(struck[number : number + 1]))
                short = runs.without_room(scenario, loss.nodes[order % len(loss.nodes)])
                if bool(short) != loss.is_proved_by_sum:
                    yield f"{FALSE_FIT if short else FALSE_SUM} in order {order}: {sorted(short)}"
        # No cell of a drain rests on these names.
        for name in () if runs.question.effects.drains else sorted(counted.surely_stranded):
            self.seen[STRANDED] += 1
            ways = product(_following(counted, name), loss.nodes)
            if not any(name in runs.without_room(*each) for each in ways):
                yield f"{NOT_STRANDED} {name}"


class _Player(ScenarioPlayer):
    """A scenario cannot say in which order the nodes of a lost zone are evicted."""

    last_node = ""

    def _order_of(self, action, *arguments):
        usual = super()._order_of(action, *arguments)
        is_last = action is node_lifecycle.taint_no_execute and arguments == (self.last_node,)
        return (*usual, 1) if is_last else usual


def _player(plan: EventPlan, question: Question) -> _Player:
    """All objects are one group, on the real nodes."""
    settings = {**plan.request.settings, "room": "shared", "placement": "dump", "timing": "timed", "start": "sampled"}
    request = attrs.evolve(plan.request, settings=settings, group=tuple(sorted(plan.whole.names)))
    subject = plan.subject_for(with_questions(request, [question]), one_placement())
    assert not subject.unstarted
    return _Player(subject.system)


def _homes(c: Cluster) -> dict[str, list[str]]:
    return {each.name: sorted(c.pods[p].node or "" for p in each.pods if p in c.pods) for each in pod_pools(c.scope)}


def _following(counted: CountedLoss, name: str) -> Iterator[Scenario]:
    """The bad orders. A workload that got room in one gives its place to a pod that did not."""
    for order in counted.bad_orders:
        nodes = grouped((each.name, n) for n, there in order.after.on_node.items() for each, _ in there)
        left = frozenset(each.pods.name for each in order.without_room)
        if name in left:  # a scenario delays whole workloads, but some of these have also got a place
            others = (each for size in range(len(left), -1, -1) for each in combinations(sorted(left - {name}), size))
            yield from (Scenario(last=frozenset([name, *each]), nodes=nodes) for each in others)
            yield Scenario(nodes=nodes)
            continue
        new = Counter(nodes.get(name, ())) - Counter(n for n, _ in counted.removal.start.load.pods[name].placed)
        for other in sorted(left):
            yield Scenario(last=left - {other} | {name}, nodes={**nodes, other: [*nodes.get(other, ()), *new]})


@frozen
class _Runs:
    """The runs in which some nodes are away."""

    cluster: DrawnCluster
    player: _Player
    question: Question
    lost: Sequence[str]
    seen: Counter[str]

    def without_room(self, scenario: Scenario, last_node: str) -> set[str]:
        """Return the workloads with an unexcused pod that the sizes or the cordons of the nodes keep waiting."""
        player = self.player
        player.last_node = last_node
        player.play(scenario)  # it has no moves, because the player would end a drain with the uncordon
        assert player.do(action_of(self.question), self.lost[0])
        player.run()
        has_preemption = any(each.action is preemption.nominate for each in player.history)
        self.seen.update({"runs": 1, PREEMPTION: int(has_preemption)})
        c = player.frozen()
        short = {each.name for each in pod_pools(c.scope) for p in each.pods if self._lacks_room(c, p)}
        if has_preemption:  # a StatefulSet does not even create a victim again while an earlier ordinal is down
            short |= {name for name, own in _homes(c).items() if len(own) < len(self.cluster.placement[name])}
        return short - {each.row for each in self.cluster.apps if self._is_excused(each)}

    def _is_excused(self, app: App) -> bool:
        """Its disk stays attached to the lost node."""
        return "volumes" in app.pod and app.homes[0] in self.lost and not self.question.effects.drains

    def _lacks_room(self, c: Cluster, p: PodId) -> bool:
        if p not in c.pods or c.pods[p].node:
            return False
        pod, nodes = scheduler.placed(c, p, c.pods[p]), scheduler.snapshot(c, p)
        meant = [each for each in nodes if each.spec.name not in self.lost and is_meant_for(pod.spec, each.spec)]
        if meant and all(each.unschedulable for each in meant) and not self.question.effects.drains:
            return True
        return any(not any(rule(pod, node, nodes) for rule in _RULES) for node in nodes)
