"""Mistakes in the fields that a test adds to a cluster."""

from collections.abc import Callable, Hashable
from dataclasses import dataclass
from typing import Any, Literal, LiteralString, NewType

import pytest
from support.kubernetes.builder import workload

from clusterproof import Component, HeldSerial, Map, SpecError, Table, label, process, require, state
from clusterproof.testing import Cluster, NodeId, PodId, UsageError, api_answers, check, system_from

pytestmark = pytest.mark.slow

QUIET = {"crash-container": 0, "stop-control-plane": 0}


@state
class Mine(Cluster):
    lock: NodeId | None = None


def release(c: Mine) -> None:
    c.lock = None


def cluster(*functions: Callable[..., Any], kind: str = "Deployment") -> Any:
    own = Component("own")
    for each in functions:
        own.action(each)
    return system_from(manifests=[workload(kind=kind, replicas=1)], faults=QUIET, components=[own])


Victim = NewType("Victim", PodId)


@dataclass(frozen=True)
class Opaque:
    pod: PodId


@pytest.mark.parametrize(
    ("name", "hint", "members", "message"),
    [
        ("leases", bool, {"leases": False}, "Wrong.leases: the model keeps this name"),
        ("internal_lock", bool, {"internal_lock": False}, "the model keeps this name"),
        ("ages", Map[PodId, int], {}, "would inherit the entry"),
        ("peers", Map[NodeId, NodeId], {}, "entries of Wrong.peers have no first value"),
        ("pods_seen", tuple, {"pods_seen": ()}, "without reserving it"),
        ("count", int, {}, "has no first value"),
        ("pod", str, {"pod": ""}, "without reserving it"),
        ("pod", Victim | None, {"pod": None}, "without reserving it"),
        ("pod", NewType("Name", str), {"pod": ""}, "without reserving it"),
        ("pod", NewType("Next", Victim) | None, {"pod": None}, "without reserving it"),
        ("pod", Opaque | None, {"pod": None}, "without reserving it"),
        ("pod", bytes, {"pod": b""}, "without reserving it"),
        ("pod", Hashable, {"pod": None}, "without reserving it"),
        ("pod", LiteralString, {"pod": ""}, "without reserving it"),
        ("version", HeldSerial, {"version": None}, "no serial numbers"),
        ("other", bool, {"other": False}, "Mine and Wrong both add fields"),
    ],
)
def test_wrong_fields_are_refused(name, hint, members, message):
    """Each mistake gets its own message."""

    def act(c):
        pass

    act.__annotations__ = {"c": state(type("Wrong", (Cluster,), {"__annotations__": {name: hint}, **members}))}
    with pytest.raises((SpecError, UsageError), match=message):
        cluster(act, *([release] if name == "other" else []))


def test_a_process_whose_ids_are_no_nodes_is_told_how_to_ask_the_api_server():
    """`runs_when` passes its id, which `api_answers` takes for a node."""

    @process(ids=["a", "b"], runs_when=api_answers)
    async def replica(c: Cluster, me: str) -> None:
        await label("lead")

    with pytest.raises((SpecError, UsageError), match="runs_when=lambda c: api_answers"):
        check(system_from(manifests=[workload(replicas=1)], faults=QUIET, components=[replica]))


def test_a_method_with_the_name_of_a_field_is_refused():
    """It would be dropped, and the user's code would read the model's field instead."""
    with pytest.raises(SpecError, match=r"Wrong\.memory: a base class has a field of this name"):
        state(type("Wrong", (Cluster,), {"memory": property(bool)}))


@state
class Note:
    node: NodeId | None = None
    pod: PodId | None = None


@state
class Noting(Cluster):
    notes: Table[NodeId, Note]
    peers: Map[NodeId, NodeId | None]
    note: Note = Note()
    nodes_seen: frozenset[NodeId] = frozenset()
    leader: Literal["none", "web-a", "web-0"] = "none"


def as_node(c: Mine, p: PodId) -> None:
    c.lock = p


def as_entry(c: Noting, p: PodId, n: NodeId) -> None:
    c.peers[n] = p


def as_record(c: Noting, p: PodId) -> None:
    c.note = Note(node=p)


def as_row(c: Noting, p: PodId, n: NodeId) -> None:
    c.notes[n] = Note(node=p)


def as_member(c: Noting, p: PodId) -> None:
    c.nodes_seen |= {p}


def as_literal(c: Noting, p: PodId) -> None:
    require(p in c.pods and p in ("web-a", "web-0"))
    c.leader = p


def as_itself(c: Noting, p: PodId) -> None:
    c.note = Note(node=require(c.pods.get(p)).node, pod=p)


@pytest.mark.parametrize("function", [as_node, as_entry, as_record, as_row, as_member, as_literal])
def test_a_pod_in_a_field_for_other_names_is_refused(function):
    """A new pod could take that name, and a claim would be proved for the wrong pod."""
    with pytest.raises((SpecError, UsageError), match=f"the step {function.__name__} keeps the pod web-. in "):
        check(cluster(function))


@pytest.mark.parametrize(("function", "kind"), [(as_itself, "Deployment"), (as_literal, "StatefulSet")])
def test_a_reserved_or_lasting_name_is_allowed(function, kind):
    """The replacement of a StatefulSet's pod has the same name in Kubernetes, too."""
    check(cluster(function, kind=kind))
