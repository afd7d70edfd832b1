"""A check of two named disruptions, compared with the reference engine on one system without groups or reductions."""

from collections import Counter

import pytest
from hypothesis import HealthCheck, Phase, assume, note
from hypothesis import strategies as st
from support.harness.effort import for_drawn, minimum, only_if_full
from support.kubernetes import builder

from clusterproof import Bounds
from clusterproof.checker.check.complete import check_system
from clusterproof.checker.check.empty_proofs import is_unexercised
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.testing.building import source_of
from clusterproof.checker.testing.in_tests import check_source
from clusterproof.testing import system_from

pytestmark = pytest.mark.slow

MAX_STATES = 5_000
"""The reference engine gets this many states. A cluster that has more does not count."""

CLUSTERS = max([40, *only_if_full(200)])
"""The full number of clusters. Each takes seconds, so an ordinary run draws less than the usual quarter of 200."""

FAULTS = (
    *("crash-container", "stop-control-plane", "crash-node", "reboot-node", "partition-node"),
    *("fail-probe", "kill-process", "lose-all-pods", "stop-registry"),
)
ACTIONS = dict.fromkeys(("rollout", "scale", "delete"), "{kind}/web") | dict.fromkeys(("drain", "cordon"), "worker-1")
SURGE = {"strategy": {"rollingUpdate": {"maxSurge": 1, "maxUnavailable": 0}}}


def cluster(random):
    """Return the arguments of `system_from` for `web`, what may hinder it, a neighbour, and two disruptions."""
    pick = random.choice
    kind = pick(["Deployment", "Deployment", "StatefulSet"])
    container = pick([{}, {"readinessProbe": None}, builder.requests(cpu="600m"), builder.env(PORT="81")])
    pod = pick([{}, {}, {}, builder.apart(), builder.apart("db"), {"nodeName": "worker-1"}])
    size = {"replicas": pick([1, 1, 1, 2]), **(pick([{}, SURGE]) if kind == "Deployment" else {})}
    objects = [builder.workload("web", container, kind=kind, pod=pod, **size)]
    objects += pick([[], [], [builder.service()]])
    objects += pick([[], [], [builder.budget(minAvailable=1)], [builder.quota({"pods": 2})]])
    objects += pick([[], [builder.workload("db", builder.requests(cpu="600m"), replicas=1)]])
    names = random.sample([*FAULTS, *ACTIONS], 2)
    actions = [{name: ACTIONS[name].format(kind=kind.lower())} for name in names if name in ACTIONS]
    return {
        "manifests": objects,
        "faults": {"crash-container": 0, "stop-control-plane": 0} | {name: 1 for name in names if name in FAULTS},
        "actions": [each | {"replicas": [0, 1]} if "scale" in each else each for each in actions],
        "settings": {"control_plane": "managed", "workers": pick([2, 2, 1]), "node_cpu": pick([4, 1])},
    }


def clusters():
    """Return a strategy for such arguments. With a seed, they are spread more evenly than single choices would be."""
    return st.randoms(use_true_random=True).map(cluster)


def planned(arguments):
    """Return the result of the check that commands and tests run."""
    return check_source(source_of(system_from(**arguments)), None, Options()).result


def unreduced(arguments):
    """Return the result for all default properties of the one system that a `Machine` gets, which has no plan."""
    system = source_of(system_from(**arguments, reductions=False)).whole()
    return check_system(system, engine="reference", reductions=False, bounds=Bounds(states=MAX_STATES), audit=False)


def with_verdict(result, verdict):
    """Return the properties that have a verdict, each with its workload or Service. Pods and nodes may be equal."""
    found = (one for one in result.properties if one.verdict is verdict)
    return {(one.name, "" if one.object_name.startswith(("Pod/", "Node/")) else one.object_name) for one in found}


def test_the_plan_has_the_verdicts_of_the_reference_engine():
    """Both give one verdict and refute the same properties, but only a plan knows that a named fault did nothing."""
    seen = Counter()

    @for_drawn(CLUSTERS, clusters(), phases=[Phase.generate], suppress_health_check=list(HealthCheck))
    def agree(arguments):
        expected = unreduced(arguments)
        assume(expected.exhaustive)
        found = planned(arguments)
        note(f"{expected}\n{found}")
        refuted, undetermined = (with_verdict(found, each) for each in (Verdict.REFUTED, Verdict.UNDETERMINED))

        assert refuted <= with_verdict(expected, Verdict.REFUTED) <= refuted | undetermined
        assert with_verdict(found, Verdict.PROVED) - refuted - undetermined <= with_verdict(expected, Verdict.PROVED)
        assert found.verdict is expected.verdict or any(map(is_unexercised, found.properties))
        seen[found.verdict, expected.verdict] += 1

    agree()

    assert seen[Verdict.PROVED, Verdict.PROVED] >= minimum(CLUSTERS * 15 // 100)
    assert seen[Verdict.REFUTED, Verdict.REFUTED] >= minimum(CLUSTERS * 15 // 100)
