"""No built-in action or property tells the workers and pods apart that the Kubernetes model calls equal.

A check takes that for granted. Here, random runs of systems that use the whole model are compared under renamings.
"""

import random
from functools import cache

import attrs
import pytest
from support.harness.effort import all_if_full, every_fourth, seeds
from support.kubernetes import variety
from support.kubernetes.clusters import deployment, pod, small_system

from clusterproof import Component, always, claim, require
from clusterproof.checker.check import check_system
from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.search.engines.learned.orbits.commuting import compare_action, compare_property
from clusterproof.checker.search.shared.memo import Memo, remember
from clusterproof.checker.search.symmetry.renaming import Renamer
from clusterproof.equal_names import EqualIds
from clusterproof.models.kubernetes.setup.initial import equal_ids
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId
from clusterproof.properties.catalogue import CATALOGUE
from clusterproof.runtime.compiled import Compiled

RUNS, STEPS = 3, 120


def larger(*documents, workers=1, **options):
    """Return a small system with one more worker, and two replicas instead of one."""
    documents = [each.replace("replicas: 1", "replicas: 2") for each in documents]
    return small_system(*documents, workers=workers + 1, **{"start": "sampled", "mapped": False, **options})


def renamers_of(compiled):
    """Return a rotation and the reversal of each group of equal ids."""
    groups = [(hint, ids) for hint, of in compiled.system.alike.items() for ids in of if isinstance(ids, EqualIds)]
    return [
        Renamer(compiled, {hint: dict(zip(ids, to, strict=True))})
        for hint, ids in groups
        for to in {(*ids[1:], ids[0]), ids[::-1]}
    ]


def random_steps(compiled):
    """Yield the steps of some random runs, each with the row before it."""
    for chance in map(random.Random, seeds(RUNS)):
        row = chance.choice(compiled.initial_rows())
        for _ in range(STEPS):
            if steps := compiled.steps(row).steps:
                step = chance.choice(steps)
                yield row, step
                row = step.row


def telling_apart(system):
    """Return the names of the actions and properties that give another result under a renaming."""
    compiled = Compiled(system)
    remember(compiled)
    memo, renamers, found, seen = Memo(compiled), renamers_of(compiled), set(), {}
    judged = [each for parts in CATALOGUE.values() for part in parts for each in compiled.property_instances(part)]
    for row, step in random_steps(compiled) if renamers else ():
        for instance in compiled.instances:
            known = compiled.evaluate_with(row, instance)
            if (instance, id(known)) not in seen:
                seen[instance, id(known)] = known
                if any(compare_action(each, row, instance, known) is None for each in renamers):
                    found.add(instance.action.name)
        for about in judged:
            after = step.row if about.prop.kind == "step" else None
            by = step.instance if about.prop.wants_step else None
            known = memo.judge(about, row, after or "", by and by.info)
            if (about, id(known)) not in seen:
                seen[about, id(known)] = known
                if any(compare_property(each, about, known, row, after, by) is None for each in renamers):
                    found.add(about.prop.name)
    return found


@pytest.mark.parametrize("name", all_if_full(variety.SYSTEMS, always=every_fourth(variety.SYSTEMS)))
def test_the_model_ignores_the_names_of_equal_ids(name, monkeypatch):
    """Every action and property gives the renamed result on the renamed state."""
    monkeypatch.setattr(variety, "small_system", larger)

    assert telling_apart(variety.SYSTEMS[name]()) == set()


def test_preemption_depends_on_names(monkeypatch):
    """The comparison notices that preemption takes the first victim, so the model calls nothing equal then."""
    documents, second = [deployment(2)], [pod("priorityClassName: high, priority: 10", name="vital", app="other")]
    options = {"second": second, "actions": {"apply": 1}, "pods": 2, "properties": ()}

    assert telling_apart(small_system(*documents, **options)) == set()
    monkeypatch.setattr(equal_ids, "breaks_ties_by_name", lambda _: False)
    assert "preempt" in telling_apart(small_system(*documents, **options))


@cache
def two_workers():
    """Return a cluster with two equal workers and two equal pods."""
    return small_system(
        deployment(2), workers=2, mapped=False, faults={"crash-container": 1}, properties=["replicas-converge"]
    )


def test_a_proof_says_whether_the_check_has_tested_its_symmetry():
    """A built-in property rests on the argument alone, and that of a user on tests, too."""

    @always
    def has_two_pods(c: Cluster):
        yield claim(len(c.pods) == 2, "there are two pods")

    system = attrs.evolve(two_workers(), properties=[*two_workers().properties, has_two_pods])
    proved = [one for one in check_system(system, engine="learned", audit=False).properties if one.verdict]
    both = {Reduction.MODEL_SYMMETRY, Reduction.SYMMETRY}

    assert [both.intersection(one.rests_on) for one in proved] == [{Reduction.MODEL_SYMMETRY}, both]


def test_an_action_of_a_user_is_still_tested():
    """If it treats the last worker differently, the workers are not merged."""
    admin = Component("admin")

    @admin.action
    def cordon_last(c: Cluster, n: NodeId):
        require(n == max(c.nodes))
        c.nodes[n].unschedulable = True

    system = attrs.evolve(two_workers(), components=[*two_workers().components, admin])
    unnamed = attrs.evolve(system, alike={})
    found, expected = (check_system(each, engine="learned", audit=False).states for each in (system, unnamed))

    assert found == expected
