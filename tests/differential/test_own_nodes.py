"""A group that is searched without the labels that its pods only prefer gets the cells that it has with them."""

import json

import attrs
import pytest
from hypothesis import Phase, note
from hypothesis import strategies as st
from support.harness.effort import for_drawn
from support.kubernetes import builder
from support.kubernetes.builder import ZONE
from support.kubernetes.tight_clusters import Asked, in_pool, limits_of, rolling, sized, worker

from clusterproof.checker.k8s.cluster.nodes import own_nodes

PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution"
_IN_A_ZONE = {"topologyKey": ZONE, "labelSelector": {"matchLabels": {"app": "web"}}}
_IN_POOL_B = {"matchExpressions": [{"key": "pool", "operator": "In", "values": ["b"]}]}
PREFERENCES = (
    builder.spread(key=ZONE, whenUnsatisfiable="ScheduleAnyway"),
    {"affinity": {"podAntiAffinity": {PREFERRED: [{"weight": 1, "podAffinityTerm": _IN_A_ZONE}]}}},
    {"affinity": {"podAffinity": {PREFERRED: [{"weight": 1, "podAffinityTerm": _IN_A_ZONE}]}}},
    {"affinity": {"nodeAffinity": {PREFERRED: [{"weight": 1, "preference": _IN_POOL_B}]}}},
)
RULES = (
    {},
    builder.apart(),
    builder.apart(key=ZONE),
    builder.spread(),
    builder.spread(key=ZONE),
    builder.on_nodes({"pool": ["b"]}, "NotIn"),
    in_pool("b"),
)


def merged(one, other):
    """Return the fields of two pods together."""
    if isinstance(one, list):
        return one + other
    return one | other | {key: merged(one[key], other[key]) for key in one.keys() & other.keys()}


@st.composite
def preferring(draw):
    """Draw an event for a workload with a preference and perhaps a rule, on workers in unequal zones and pools."""
    chance = draw(st.randoms(use_true_random=True))
    pod = merged(chance.choice(PREFERENCES), chance.choice(RULES))
    web = sized("web", 100, chance.randint(1, 2), pod=pod, strategy=chance.choice((rolling(1, 0), rolling(0, 1))))
    zones = chance.choice(("ab", "aab", "aabc", "aaabbc"))
    nodes = [worker(f"n{n}", 4000, zone, pool=chance.choice("aab")) for n, zone in enumerate(zones)]
    return Asked(chance.choice(("rollout", "upgrade", "worker-lost")), [web], nodes)


def states_in(folder):
    """Return the number of states that the last check in a folder has searched."""
    return json.loads((folder / "result.json").read_text())["states"]


def test_the_labels_of_preferences_change_no_cell(tmp_path):
    """The cells are those under `own_nodes=off`, with all nodes and labels, and some searches are smaller."""
    verdicts, saved = set(), []

    @for_drawn(15, preferring(), fixed_seed=6, phases=[Phase.generate])
    def agrees(asked):
        note(str(asked))
        cell, states = asked.cells(tmp_path)["Deployment/web"], states_in(tmp_path)
        other = asked.cells(tmp_path, "--set=own_nodes=off")["Deployment/web"]
        assert (cell["shown"], limits_of(cell)) == (other["shown"], limits_of(other))
        verdicts.add(cell["verdict"])
        saved.append(states < states_in(tmp_path))

    agrees()

    assert verdicts == {"PROVED", "REFUTED"}
    assert any(saved)


def test_a_preferred_spread_costs_no_states(tmp_path):
    """The search is the same as for a workload without it."""
    nodes = [worker(f"n{number}", 4000, zone) for number, zone in enumerate("aaabbc")]

    def states_with(pod):
        Asked("rollout", [sized("web", 100, 3, pod=pod)], nodes).cells(tmp_path)
        return states_in(tmp_path)

    assert states_with(PREFERENCES[0]) == states_with({})


@pytest.mark.parametrize("rule", [builder.apart(key=ZONE), builder.on_nodes({"pool": ["b"]}, "NotIn")])
def test_a_lost_label_that_a_filter_reads_leaves_no_proof(tmp_path, monkeypatch, rule):
    """The record of the labels catches a planted mistake, which takes a required rule for a preference."""
    nodes = [worker("n1", 4000, pool="a"), worker("n2", 4000, pool="b"), worker("n3", 4000, pool="b")]
    asked = Asked("container-crash", [sized("web", 100, pod=rule)], nodes)
    assert asked.cells(tmp_path)["Deployment/web"]["verdict"] == "PROVED"

    def without_rules(spec):
        return attrs.evolve(spec, required_pod_anti_affinity=(), required_node_affinity=None)

    monkeypatch.setattr(own_nodes, "_without_preferences", without_rules)

    assert asked.cells(tmp_path)["Deployment/web"]["verdict"] == "UNDETERMINED"
