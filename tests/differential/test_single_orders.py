"""Counterexamples in single orders of steps, compared with a search in all orders."""

import attrs
import pytest
from support.harness.effort import only_if_full, seeds
from support.kubernetes.variety import SYSTEMS
from support.strategies import phased_systems, reporting_systems

from clusterproof import Bounds
from clusterproof.checker.check import check_system
from clusterproof.checker.results.stop_reason import INTERRUPTED
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines import choice
from clusterproof.checker.search.engines.choice import run_learned
from clusterproof.checker.search.engines.partial_order import refutations
from clusterproof.checker.search.engines.reference.engine import run as run_reference
from clusterproof.checker.search.engines.single_orders import refute
from clusterproof.checker.search.replay.replay import replay_steps
from clusterproof.checker.search.shared.options import Options
from clusterproof.properties.catalogue import CATALOGUE
from clusterproof.runtime.compiled import Compiled

PROPERTIES = [judged for parts in CATALOGUE.values() for judged in parts]


def refuted(compiled, property_instances):
    """Return the refuted properties, after replaying each counterexample in the whole system."""
    found = [answer for run in refute(compiled, property_instances, Options(), run_learned) for answer in run.answers]
    for shown in (counterexample for answer in found for counterexample in answer.counterexamples):
        replay_steps(compiled, shown.path.rows[0], shown.path.steps, shown.path.rows)
    assert {answer.verdict for answer in found} <= {Verdict.REFUTED}
    return {answer.instance for answer in found}


@pytest.mark.parametrize("systems", [phased_systems, reporting_systems])
def test_random_systems(systems):
    """What one order refutes is refuted in all orders, and most of what these refute is found in this way."""
    every, some = 0, 0
    for seed in seeds(10):
        compiled = Compiled(systems.system_of_seed(seed))
        property_instances = [
            about for prop in compiled.system.properties for about in compiled.property_instances(prop)
        ]
        answers = run_reference(compiled, property_instances, Options()).answers
        broken = {
            a.instance for a in answers if a.verdict is Verdict.REFUTED and a.instance.prop.kind in ("always", "step")
        }

        found = refuted(compiled, property_instances)
        assert found <= broken
        every, some = every + len(broken), some + len(found)

    assert some > every * 0.7


@pytest.mark.parametrize(
    "name", ["slow to listen", *only_if_full("crash twice", "node crashes"), "drain with a budget"]
)
def test_clusters(name):
    """What one order of a cluster refutes is refuted in all orders."""
    compiled = Compiled(SYSTEMS[name]())
    property_instances = [about for judged in PROPERTIES for about in compiled.property_instances(judged)]
    found = refuted(compiled, property_instances)

    answers = run_learned(compiled, [*found], Options(bounds=Bounds(states=500_000))).answers if found else ()
    assert {answer.instance for answer in answers if answer.verdict is Verdict.REFUTED} == found


def test_ctrl_c_ends_the_check(monkeypatch):
    """After Ctrl-C in a single order, no other search begins."""

    def interrupted(*arguments):
        yield next(refute(*arguments)).stopped_by(INTERRUPTED)

    monkeypatch.setattr(refutations, "refute", interrupted)
    monkeypatch.setattr(choice, "SMALL_STATES", 5)
    monkeypatch.setattr(choice, "PROOF_STATES", 10)
    monkeypatch.setattr(choice, "PROOF_STATES_IF_NEAR", 10)
    system = attrs.evolve(SYSTEMS["crash twice"](), properties=CATALOGUE["no-double-binding"])

    assert check_system(system).explorations[-1].cut == INTERRUPTED
