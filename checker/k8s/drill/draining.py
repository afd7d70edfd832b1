"""Judges the drains that a planned drill asks about, and marks what the user accepts."""

from collections.abc import Sequence
from functools import partial
from typing import Any

import attrs

from clusterproof.checker.interrupts import immediate_interrupts
from clusterproof.checker.k8s.cluster.present.snapshot import Snapshot
from clusterproof.checker.k8s.drill.drain.judging import judge_drain
from clusterproof.checker.k8s.drill.drain.records import Drain
from clusterproof.checker.k8s.drill.outcomes.player import Player
from clusterproof.checker.k8s.drill.report.drain_data import acceptable_answers
from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.reports.conclusion.acceptance import with_accepted
from clusterproof.models.kubernetes.api.manifests import FIELD_OF, Manifests
from clusterproof.models.kubernetes.api.refs import Ref


def drain_of(nodes: Sequence[str], facts: Facts, player: Player) -> Drain:
    """What one `kubectl drain` of some nodes does."""
    topology = facts.cluster.topology
    if facts.cluster.labels_known:  # the simulator's nodes lack the capacity that other pods take
        topology = attrs.evolve(topology, nodes=tuple(facts.nodes))
    snapshot = partial(Snapshot, _with_unselected(facts), facts.present, topology, facts.request.namespace)
    drain = judge_drain(nodes, snapshot, player)
    answers = acceptable_answers(drain)
    judged = zip(answers, with_accepted(answers.values(), facts.accepted), strict=True)
    return attrs.evolve(drain, accepted={key: each.note for key, each in judged if each.state == "accepted"})


def _with_unselected(facts: Facts) -> Manifests:
    """A drain evicts all pods of a node, so it also meets the objects that are not simulated."""
    manifests, whole = facts.manifests, facts.with_unselected or facts.manifests
    left_out = {*map(Ref.to, whole.written)}.difference(map(Ref.to, manifests.written))
    fields: dict[str, Any] = {
        field: (*getattr(manifests, field), *(each for each in getattr(whole, field) if Ref.to(each) in left_out))
        for field in (*FIELD_OF.values(), "written")
    }
    return attrs.evolve(manifests, **fields)


def drains_asked_about(facts: Facts, player: Player, runner: Runner) -> list[Drain]:
    """The one drain of `--node`, or one for each node of `--zone`. Only the real state of a cluster has any."""
    present = facts.present
    is_drained = any(each.name == "drain" for each in facts.events)
    if not (is_drained and present.is_exact and present.has_placement) or runner.interrupted:
        return []
    one_by_one = [[name] for name in sorted(present.only_nodes - present.dead_nodes)]
    try:
        with immediate_interrupts():
            if present.named_nodes:
                return [drain_of(present.named_nodes, facts, player)]
            return [drain_of(nodes, facts, player) for nodes in one_by_one]
    except KeyboardInterrupt:
        runner.interrupted = True
        return []
