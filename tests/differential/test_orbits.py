"""Orbits (sets of states that differ only in names) found by fingerprint, compared with brute force."""

import numpy as np
import pytest
from hypothesis import HealthCheck, given, settings
from support.harness.effort import scaled
from support.kubernetes.clusters import WORKER, deployment, small_system
from support.strategies.symmetric_systems import (
    Guest,
    Room,
    by_fingerprint,
    canonical_forms,
    reach,
    recipes,
    symmetric_system,
)
from support.systems.builtin import NO_FAULTS, example
from support.systems.from_actions import Id, Plant, Thing, planted
from support.systems.small import box, shop

from clusterproof import Claims, SetOf, Table, always, claim
from clusterproof.checker.search.engines.learned.orbits.classes import find_classes
from clusterproof.checker.search.engines.learned.orbits.keys import OrbitKeys, fingerprints
from clusterproof.checker.search.engines.learned.orbits.merging import merging_of
from clusterproof.checker.search.engines.learned.orbits.property_families import families, without_ids_of
from clusterproof.checker.search.engines.learned.orbits.symmetry_check import SymmetryCheck
from clusterproof.models import mini_cluster, philosophers, two_phase_commit
from clusterproof.runtime.compiled import Compiled


def compare(system, *, most=100_000, explored=True):
    """Compare fingerprints with canonical forms; return the numbers of states and of orbits."""
    compiled = Compiled(system)
    classes = find_classes(compiled)
    numbers = OrbitKeys(compiled, merging_of(compiled, classes))
    reached = reach(compiled, most=most)
    rows = reached.rows
    forms = canonical_forms(compiled, classes, rows)
    found = fingerprints([numbers], rows)[:, 0]
    orbits = len(np.unique(forms))
    assert len(np.unique(found)) == orbits
    assert len({*zip(found.tolist(), forms.tolist(), strict=True)}) == orbits
    if reached.complete and explored:
        assert len(merged_rows(system, classes, numbers.merging)) == orbits
    return len(rows), orbits


def merged_rows(system, classes, merging):
    """Return the rows found by exploring one row per fingerprint, while every evaluation is checked for symmetry."""
    compiled = Compiled(system)
    watch = SymmetryCheck(compiled, classes)
    compiled.observe = lambda row, who, found: evaluations.append((row, who, found))
    evaluations = []
    reached = reach(compiled, by_fingerprint(OrbitKeys(compiled, merging)))
    assert reached.complete
    for row, who, found in evaluations:
        watch.check(row, who, found)
    return reached.rows


def a_pool(p: Plant) -> None:
    """Create an object under the first free id, at most three times."""
    if p.other < 3:
        p.other += 1
        p.things.add(Thing())


def a_mark(p: Plant, i: Id) -> None:
    """Mark an existing object, so that its id is not reused."""
    if i in p.things:
        p.marked.add(i)


def an_end(p: Plant, i: Id) -> None:
    """Delete an object."""
    if i in p.things:
        del p.things[i]


def pool_system():
    """Return a system with a pool whose ids are found to be interchangeable."""
    ids = [Id(name) for name in "abcd"]
    return planted([a_pool, a_mark, an_end], start=Plant(things=Table(ids), marked=SetOf(ids)))


@pytest.mark.parametrize(
    ("system", "states", "orbits"),
    [
        (two_phase_commit.system(3), 288, 80),
        (two_phase_commit.system(4), 1568, 166),
        (two_phase_commit.system(5), 8832, 314),
        (mini_cluster.system(p=2), 6336, 1704),
        (philosophers.system(4), None, None),
        (box(names=3), 4, 4),
        (shop(jobs=2), None, None),
        (pool_system(), None, None),
    ],
    ids=["2pc3", "2pc4", "2pc5", "mini-cluster-p2", "philosophers", "box", "shop", "pool"],
)
def test_orbits_of_known_systems(system, states, orbits):
    """Fingerprints, canonical forms, and an exploration of one state per fingerprint give the same number of orbits."""
    found = compare(system)

    assert found == (states or found[0], orbits or found[1])


def test_orbits_of_the_mini_cluster():
    """The 61,944 states of the mini cluster form 5,738 orbits if its nodes are permuted."""
    assert compare(mini_cluster.system(), explored=False) == (61_944, 5_738)


@pytest.mark.parametrize(("pods", "nodes"), [(2, 4), (2, 5), (3, 4)])
def test_orbits_of_more_nodes(pods, nodes):
    """Fingerprints find every orbit of some thousand states, whether there are more pods or more nodes."""
    states, orbits = compare(mini_cluster.system(p=pods, n=nodes), most=4_000)

    assert orbits * nodes < states


def test_systems_without_symmetry_have_an_orbit_per_state():
    """Without interchangeable ids, no states are merged."""
    for system in (philosophers.system(3), shop(jobs=2)):
        states, orbits = compare(system)
        assert states == orbits


@pytest.mark.parametrize(
    ("system", "pods"),
    [
        (lambda: example("hello-server", ["replicas-converge"], faults=NO_FAULTS), 6),
        (lambda: small_system(deployment(2), faults={"crash-container": 1}, timing="untimed"), 4),
        (lambda: small_system(deployment(2), drains=[WORKER], start="apply"), 4),
    ],
    ids=["hello-server", "crash", "drain"],
)
def test_orbits_of_clusters(system, pods):
    """The pods of one ReplicaSet are interchangeable, even if no action creates pods."""
    states, orbits = compare(system(), most=2_000)

    (pods_of_one,) = find_classes(Compiled(system())).of
    assert (len(pods_of_one.ids), orbits < states) == (pods, True)


@settings(max_examples=scaled(50), deadline=None, suppress_health_check=[HealthCheck.too_slow])
@given(recipes())
def test_orbits_of_random_systems(recipe):
    """In random symmetric systems, fingerprints find every orbit exactly once."""
    compare(symmetric_system(recipe), most=120)


@always
def never_holds(s: object, g: Guest) -> Claims:
    """A property of one guest."""
    yield claim(s.holder != g, "it never holds", g)


@always
def never_meets(s: object, g: Guest, r: Room) -> Claims:
    """A property of a guest and a room."""
    yield claim(g not in s.guests or s.guests[g].room != r, "they never meet", g, r)


@always
def never_closes(s: object, r: Room) -> Claims:
    """A property of one room."""
    yield claim(s.open[r], "it never closes", r)


@settings(max_examples=scaled(15), deadline=None, suppress_health_check=[HealthCheck.too_slow])
@given(recipes())
def test_verdicts_about_single_objects(recipe):
    """Merged states give the right verdict for each object, after the right number of steps.

    If a property is judged for all interchangeable objects together, it fails after as many steps as for the first of
    them.
    """
    compiled = Compiled(symmetric_system(recipe, never_holds, never_meets, never_closes))
    classes = find_classes(compiled)
    property_instances = [
        instance for prop in compiled.system.properties for instance in compiled.property_instances(prop)
    ]
    whole = reach(compiled, most=300)
    if not whole.complete:
        return
    truth = {instance: fails_after(compiled, whole, instance) for instance in property_instances}
    merged = reach(compiled, by_fingerprint(OrbitKeys(compiled, merging_of(compiled, classes))))

    for family in families(compiled, property_instances, classes):
        depths = [truth[instance] for instance in family.members]
        assert min(depths) == min(fails_after(compiled, merged, instance) for instance in family.members)
        assert not family.uniform or len(set(depths)) == 1
    for instance in property_instances:
        merging = merging_of(compiled, without_ids_of([instance], classes))
        apart = reach(compiled, by_fingerprint(OrbitKeys(compiled, merging)))
        assert fails_after(compiled, apart, instance) == truth[instance]


def fails_after(compiled, reached, about):
    """Return the fewest steps after which a property fails, or infinity if it always holds."""
    levels = zip(reached.rows, reached.depths, strict=True)
    failing = (depth for row, depth in levels if not compiled.judge(about, row).holds)
    return next(failing, float("inf"))
