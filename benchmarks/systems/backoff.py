"""Containers crash at any time. A probe notices it, and each restart waits longer, until one has run a while."""

from typing import Literal, NewType

from clusterproof import Claims, Component, Map, System, Timer, always, claim, require, state

Container = NewType("Container", int)
PROBE, STABLE, DELAYS = 2, 3, (1, 2, 4)


@state
class Node:
    """The phase of each container, its crashes in a row, and the time until its next phase."""

    phase: Map[Container, Literal["running", "crashed", "waiting"]]
    crashes: Map[Container, int]
    next_at: Map[Container, Timer]


containers, kubelet = Component("containers", each=Container, urgent=False), Component("kubelet", each=Container)


@containers.action
def crash(s: Node, c: Container) -> None:
    """A running container crashes."""
    require(s.phase[c] == "running")
    s.phase[c], s.next_at[c] = "crashed", Timer(PROBE)


@kubelet.action
def attend(s: Node, c: Container) -> None:
    """The kubelet notices a crash, restarts the container, or forgets its crashes."""
    require(s.next_at[c].due())
    if s.phase[c] == "crashed":
        s.phase[c], s.next_at[c] = "waiting", Timer(DELAYS[s.crashes[c]])
        s.crashes[c] = min(s.crashes[c] + 1, len(DELAYS) - 1)
    elif s.phase[c] == "waiting":
        s.phase[c], s.next_at[c] = "running", Timer(STABLE)
    else:
        s.crashes[c], s.next_at[c] = 0, Timer()


@always
def none_is_forgotten(s: Node, c: Container) -> Claims:
    """A container that does not run has a timer."""
    yield claim(s.phase[c] == "running" or s.next_at[c].armed, "the kubelet will look at it", c)


def system(size: int = 4) -> System[Node]:
    """Return a node with this many containers."""
    ids = [Container(n) for n in range(size)]
    node = Node(
        phase=Map((c, "running") for c in ids), crashes=Map((c, 0) for c in ids), next_at=Map((c, Timer()) for c in ids)
    )
    return System(node, components=[containers, kubelet], properties=[none_is_forgotten])
