"""The notes of one rule of the drill, without a simulation."""

from support.kubernetes.builder import Object, as_text

from clusterproof.checker.k8s.drill.planning import planned_drill
from clusterproof.checker.k8s.drill.report.notes import joined, sentences
from clusterproof.checker.k8s.drill.rules.table import RULES
from clusterproof.checker.request.request import Request


def noted(rule: str, *objects: Object | str, nodes: str = "") -> str:
    """Return what a rule says about some manifests; empty if it finds nothing."""
    texts = {"web.yaml": as_text(*objects), "nodes.yaml": nodes}
    plan = planned_drill(Request(manifests=("web.yaml",), texts=texts, nodes="nodes.yaml" if nodes else ""))
    return " ".join(sentences(*group) for group in joined(RULES[rule].notes(plan.facts)))
