"""The actions of the Kubernetes model that recompute fields come to rest, whatever reports they find.

A check verifies this only where these reports are settled, and trusts it where a stopped component has left them
behind. Here they get other values, in random runs of systems that together use everything that the model can do.
"""

import random
from functools import cache

import pytest
from support.kubernetes.variety import SYSTEMS

from clusterproof.checker.search.shared.memo import remember
from clusterproof.models.kubernetes.cluster import COMPONENTS
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance
from clusterproof.runtime.schema import patch

STATES = 150


def after(compiled: Compiled, row: str, instance: Instance) -> list[str]:
    """Return the rows after the steps of an instance."""
    steps = (compiled.step(row, instance, outcome) for outcome in compiled.evaluate_with(row, instance).outcomes)
    return [step.row for step in steps if step is not None and step.row != row]


@cache
def rests(name: str) -> dict[str, bool]:
    """Return for each action that acted with stale reports whether it had always nothing to do afterwards."""
    compiled, chance, found = Compiled(SYSTEMS[name]()), random.Random(0), dict[str, bool]()
    remember(compiled)
    recomputed, schema = compiled.evaluator.declared_writes.recomputed, compiled.schema
    own = {each: recomputed(each.action, each.arguments) for each in compiled.instances if each.action.recomputes}
    rows = [chance.choice(compiled.initial_rows())]
    while len(rows) < STATES:
        rows.append(chance.choice([step.row for step in compiled.steps(rows[-1]).steps] or compiled.initial_rows()))
    for row in rows:
        for slots in own.values():
            earlier = chance.choice(rows)
            holders = {schema.presence_slots[slot] for slot in slots} - slots - {-1}
            if all(row[slot] == earlier[slot] for slot in holders):  # the report of an object that exists in both
                row = patch(row, tuple((slot, earlier[slot]) for slot in slots))  # noqa: PLW2901
        for instance in own:
            for changed in after(compiled, row, instance):
                action = str(instance.action)
                found[action] = found.get(action, True) and not after(compiled, changed, instance)
    return found


@pytest.mark.parametrize("name", SYSTEMS)
def test_one_step_is_enough(name):
    """With the reports of other moments, an action has nothing more to do after it has acted once."""
    assert [action for action, does in rests(name).items() if not does] == []


def test_every_action_is_tried():
    """Each action that recomputes fields acts in some system."""
    recomputing = {str(action) for component in COMPONENTS for action in component.actions if action.recomputes}

    assert recomputing <= {action for name in SYSTEMS for action in rests(name)}
