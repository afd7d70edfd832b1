"""Refuses the assignments of a test's own action that the built-in components could not work with.

Source: the project's own; see docs/guides/model-your-controller.md.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import product
from typing import Any, NamedTuple

from clusterproof import SpecError
from clusterproof.data_classes import frozen
from clusterproof.equal_names import helper_ignoring
from clusterproof.models.kubernetes.state import Cluster, ConditionStatus
from clusterproof.models.kubernetes.state.names import DeploymentId, PodId, ReplicaSetId
from clusterproof.state_class import View, node_of


class _Field(NamedTuple):
    collection: str
    key: Any
    name: str


@frozen
class _Rule:
    allows: Callable[[Cluster, Any], bool]
    advice: str


_FLAG = _Rule(lambda _, value: isinstance(value, bool), "write True or False")
_COUNT = _Rule(lambda _, value: type(value) is int and value >= 0, "write a whole number, 0 or more")
_NODE = _Rule(lambda c, value: value in c.nodes, "write a key of c.nodes")
_BINDING = _Rule(lambda c, value: value is None or value in c.nodes, "write a key of c.nodes, or None")
_OWNER = _Rule(lambda _, _value: False, "a pod takes its template from its owner, so call delete_pod and create_pod")
_READY = _Rule(lambda _, value: isinstance(value, ConditionStatus), "call stop_node(c, node), and the status follows")

_RULES = {
    "pods": {"owner": _OWNER, "node": _BINDING, "ready": _FLAG, "deleting": _FLAG, "restarts": _COUNT},
    "deployments": {"replicas": _COUNT},
    "replica_sets": {"replicas": _COUNT},
    "containers": {"node": _NODE},
    "nodes": {"ready": _READY, "unschedulable": _FLAG, "unreachable_no_execute": _FLAG},
}


@helper_ignoring(PodId)
def refuse_unsupported_values(c: Cluster, action: str) -> None:
    """Raise SpecError if the running action has given a field such a value."""
    is_recorded: bool = isinstance(c, View)
    for collection, key, name in _written_fields(c) if is_recorded else _all_fields(c):
        if name == "owner" and _has_template(c, key):  # a new pod comes with its owner
            continue
        rule, value = _RULES[collection][name], getattr(getattr(c, collection)[key], name)
        if not rule.allows(c, value):
            what = f"the step {action} sets `{name}` of {collection}[{key}] to {value!r}"
            raise SpecError(f"{what}, which the model does not support.\n  {rule.advice}")
        if collection == "deployments":
            _refuse_more_than_its_pods(c, key, action)
            _refuse_scaling_without_its_autoscaler(c, key, action)


def _refuse_more_than_its_pods(c: Cluster, d: DeploymentId, action: str) -> None:
    """The pool of its pods is fixed before the search, and the model leaves out quotas that the pool cannot fill."""
    replicas, most = c.deployments[d].replicas, len(c.scope.pods_of_deployment[d])
    if replicas > most:
        what = f"the step {action} scales {c.scope.full_name_of(d)} to {replicas}"
        advice = f"scale to at most {most}, or write more replicas in the manifest"
        raise SpecError(f"{what}, but the model has only {most} pods for it.\n  {advice}")


def _refuse_scaling_without_its_autoscaler(c: Cluster, d: DeploymentId, action: str) -> None:
    """Under events, an autoscaler is assumed to keep one size. The real one would undo the step."""
    name = c.scope.full_name_of(d)
    if name not in c.scope.user.without_autoscaler:
        return
    sizes = (*(each.replicas for each in c.scope.deployments[d]), *c.scope.user.scales.get(d, ()))
    if c.deployments[d].replicas not in sizes:
        what = f"the step {action} scales {name}, whose autoscaler this check replaces by a fixed size"
        raise SpecError(f'{what}.\n  add settings={{"autoscaled": "by-demand"}} to system_from')


def _written_fields(c: Any) -> Iterator[_Field]:
    """Ask the recorder, because reading all fields would make every action depend on them."""
    root = node_of(c)
    recorder = root.reader.recorder
    written = {*recorder.writes, *recorder.replaced()}
    for collection, rules in _RULES.items():
        for (key, record), name in product(root.shape.children[collection].children.items(), rules):
            slot = record.children[name].slot
            if slot in written and key in getattr(c, collection):
                yield _Field(collection, key, name)


def _all_fields(c: Cluster) -> Iterator[_Field]:
    """The simulator has no such record."""
    for collection, rules in _RULES.items():
        for key, name in product(getattr(c, collection), rules):
            yield _Field(collection, key, name)


def _has_template(c: Cluster, p: PodId) -> bool:
    owner = c.pods[p].owner
    if replica_set := c.scope.replica_sets.get(ReplicaSetId(owner or "")):
        return p in replica_set.pods
    try:
        c.scope.template(p, owner)
    except KeyError:
        return False
    return True
