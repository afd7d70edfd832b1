"""The index of scheduling rules finds what a comparison of all pairs finds, and gives the same groups."""

from random import Random

import pytest
from support.kubernetes.builder import HOSTNAME, as_text

from clusterproof.checker.k8s.cluster.inputs import read_inputs
from clusterproof.checker.request.request import Request
from clusterproof.groups import grouped, reachable
from clusterproof.models.kubernetes.decisions.related_pods import RuleIndex
from clusterproof.models.kubernetes.decisions.scheduler import is_constrained_by
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import term_matches
from clusterproof.models.kubernetes.setup.constants.cluster_scope import build_scope
from clusterproof.models.kubernetes.setup.initial.groups import independent_groups
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.state.user_actions import UserActions
from clusterproof.properties.excuses import needed_workloads

pytestmark = pytest.mark.slow

NAMES, NAMESPACES = "abcdefg", ["x", "y"]
VALUES = {"app": NAMES, "tier": "123", "statefulset.kubernetes.io/pod-name": [f"{each}-1" for each in NAMES]}


def drawn_selector(draw: Random) -> dict:
    """Return the fields that affinity terms and spread constraints share."""
    key = draw.choice([*VALUES])
    values = draw.sample(VALUES[key], 2)
    expressions = [{"key": key, "operator": each, "values": values} for each in ("In", "In", "NotIn")]
    expressions += ({"key": key, "operator": each} for each in ("Exists", "DoesNotExist"))
    selectors = [{}, *[{"matchLabels": {key: values[0]}}] * 4, *({"matchExpressions": [e]} for e in expressions)]
    own = {"matchLabelKeys": ["track"]} if draw.random() < 0.3 else {}
    return {"topologyKey": HOSTNAME, "labelSelector": draw.choice(selectors), **own}


def drawn_workload(name: str, draw: Random) -> dict:
    """Return a workload that may have each kind of rule."""
    spec = {"containers": [{"name": "main", "image": "main:1"}], "affinity": {}}
    for rule in ("podAffinity", "podAntiAffinity"):
        if draw.random() < 0.2:
            where = draw.choice([{}, {}, {"namespaces": [draw.choice(NAMESPACES)]}, {"namespaceSelector": {}}])
            spec["affinity"][rule] = {"requiredDuringSchedulingIgnoredDuringExecution": [drawn_selector(draw) | where]}
    if draw.random() < 0.2:
        spread = {"maxSkew": 1, "whenUnsatisfiable": draw.choice(["DoNotSchedule", "ScheduleAnyway"])}
        spec["topologySpreadConstraints"] = [drawn_selector(draw) | spread]
    if draw.random() < 0.3:
        port = {"containerPort": 80, "hostPort": draw.choice([80, 81]), "protocol": draw.choice(["TCP", "UDP"])}
        spec["containers"][0]["ports"] = [port]
    labels = {"app": name} | {key: draw.choice("123") for key in ("tier", "track") if draw.random() < 0.7}
    template = {"metadata": {"labels": labels}, "spec": spec}
    return {
        "apiVersion": "apps/v1",
        "kind": draw.choice(["Deployment", "StatefulSet"]),
        "metadata": {"name": name, "namespace": draw.choice(NAMESPACES)},
        "spec": {"replicas": 2, "selector": {"matchLabels": {"app": name}}, "template": template},
    }


def compare(seed: int) -> int:
    """Compare the index, the needs and the groups of one cluster with all pairs. Return the number of groups."""
    draw = Random(seed)
    text = as_text(*(drawn_workload(name, draw) for name in NAMES))
    inputs = read_inputs(Request(manifests=("a",), texts={"a": text}))
    scope = build_scope(inputs.applied, inputs.topology, UserActions(), for_check=False)
    pods = {each.name: each.templates for each in pod_pools(scope)}
    pairs = [(one, a, other, b) for one in pods for a in pods[one] for other in pods for b in pods[other]]
    tied = {(one, other) for one, a, other, b in pairs if is_constrained_by(a, b)}
    following = {(x, y) for x, a, y, b in pairs for term in a.spec.required_pod_affinity if term_matches(a, term, b)}
    both_ways = grouped([*tied, *(each[::-1] for each in tied)])
    groups = independent_groups(inputs.applied, inputs.topology, UserActions())
    indexed = [*pods][:4]  # a pod need not be in the index that is asked about it
    index = RuleIndex([pods[name] for name in indexed])

    assert len(pods) == len(NAMES)
    assert {each.objects for each in groups} == {frozenset(reachable(both_ways, name)) for name in pods}
    assert {(a, indexed[b]) for a in pods for b in index.constraining(pods[a])} == {e for e in tied if e[1] in indexed}
    assert {(one, other) for one, others in needed_workloads(scope).items() for other in others} == following
    return len(groups)


def test_the_groups_are_those_of_all_pairs():
    """The drawn clusters range from one group to one for each workload."""
    assert {*map(compare, range(150))} == {*range(1, len(NAMES) + 1)}


def test_an_index_without_ports_is_noticed(monkeypatch):
    """The comparison fails if the index forgets a rule."""
    monkeypatch.setattr("clusterproof.models.kubernetes.decisions.related_pods.host_ports", lambda _: ())
    with pytest.raises(AssertionError):
        [*map(compare, range(150))]
