"""Checks small operators for objects of the kind Thing."""

import attrs

from clusterproof.checker.check import check_system
from clusterproof.operators import apply, operator_system

Thing = {"apiVersion": "example.com/v1", "kind": "Thing"}


def new(name="x", **spec):
    """The user creates a thing."""
    return apply({**Thing, "metadata": {"name": name}, "spec": {"size": 1, **spec}})


def system_of(operator, user, **arguments):
    """The system of an operator, with a made-up definition of things."""
    return operator_system(operator, user=user, **arguments)


def answers(system):
    """The results of the properties that are tested and not proved, by name."""
    return {each.name: each for each in check_system(system).properties if each.counts_as.name != "PROVED"}


def visible_answers(system):
    """The same, as if nothing could be left behind "anything"."""
    seeing = (
        attrs.evolve(each, obstacle=each.obstacle * ('"anything"' not in each.obstacle), late_obstacle=str)
        for each in system.properties
    )
    return answers(attrs.evolve(system, properties=[*seeing]))


def happened(system, name):
    """What went wrong in the counterexample of a property."""
    found = answers(system)
    assert name in found, found
    assert found[name].traces, found[name].reason
    return "\n".join(found[name].traces[0].why.happened)
