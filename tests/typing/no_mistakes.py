"""Every construct of the language with correct types, in which type checkers must find no error; never imported."""

from enum import Enum
from typing import Literal, NewType

from clusterproof import (
    Bounds,
    Claims,
    Component,
    HeldSerial,
    Map,
    Serial,
    SetOf,
    StepInfo,
    System,
    Table,
    Timer,
    Whenever,
    again_and_again,
    always,
    always_eventually,
    choose,
    claim,
    cover,
    eventually_always,
    evolve,
    field,
    fresh,
    label,
    leads_to,
    process,
    reachable,
    require,
    state,
    step,
    strong,
    unbounded,
    weak,
)
from clusterproof.linearizability import History, answered, called, linearizable, register
from clusterproof.networks import Bag, Network
from clusterproof.refinement import implements

PodId = NewType("PodId", str)
NodeId = NewType("NodeId", str)
Replicas = Literal[1, 2, 3]


class Phase(Enum):
    """The phase of a pod."""

    PENDING = "pending"
    RUNNING = "running"


@state
class Pod:
    """A pod."""

    phase: Phase = Phase.PENDING
    node: NodeId | None = field(default=None, display=".spec.nodeName")
    uid: Serial = 0
    lease: Timer = Timer()


@state
class Cluster:
    """Pods and nodes."""

    pods: Table[PodId, Pod]
    room: Map[NodeId, int]
    ready: SetOf[PodId]
    desired: Replicas = 1
    read: HeldSerial = None
    serving: bool = True

    @property
    def size(self) -> int:
        """Return the number of pods."""
        return len(self.pods)


@state
class Extended(Cluster):
    """A subclass adds fields, and keeps components and properties."""

    extra: int = 0


def serving(c: Cluster) -> bool:
    """The guard of a component."""
    return c.serving


def up(c: Cluster, n: NodeId) -> bool:
    """The guard of a lane."""
    return c.room[n] > 0


user = Component("user", urgent=False)
scheduler = Component("scheduler", runs_when=serving, fair=weak)
kubelet = Component("kubelet", each=NodeId, runs_when=up, fair=strong, within_seconds=10)


@user.action
def scale(c: Cluster, replicas: Replicas) -> None:
    """A Literal is a domain."""
    c.desired = replicas


@scheduler.action
def create(c: Cluster) -> None:
    """Ids come from the pool."""
    require(c.size < c.desired)
    p = c.pods.add(Pod(uid=fresh))
    c.ready.discard(p)
    c.read = c.pods[p].uid


@scheduler.action(fair=strong, urgent=False)
def bind(c: Cluster, p: PodId) -> None:
    """Guards, choices, marks."""
    pod = require(c.pods.get(p))
    require(pod.phase is Phase.PENDING and pod.node is None)
    pod.node = choose((n for n, room in c.room.items() if room > 0), label="node")
    c.room[require(pod.node)] -= 1
    pod.lease = Timer(40)
    cover("a pod is bound")


def is_bound(p: PodId, c: Cluster, n: NodeId) -> bool:
    """Whether a pod is bound to a node."""
    return c.pods[p].node == n


def bound(c: Cluster, n: NodeId) -> tuple[PodId, ...]:
    """The pods of a node, unless there are too many."""
    few = c.pods.count(is_bound, c, n) < 3
    return c.pods.matching(is_bound, c, n, among=c.pods.ids) if few else ()


@kubelet.action(within_seconds=5)
def start(c: Cluster, n: NodeId, p: PodId) -> None:
    """A lane per node."""
    pod = require(c.pods.get(p))
    require(pod.node == n and not pod.lease.due(cause=not c.serving))
    pod.phase = Phase.RUNNING
    pod.lease = Timer()
    c.ready.add(p)


@scheduler.fault
def lose(c: Cluster, p: PodId) -> None:
    """A fault."""
    require(p in c.pods)
    del c.pods[p]


@always
def fits(c: Cluster) -> Claims:
    """Claims with witnesses."""
    for n, room in c.room.items():
        yield claim(room >= 0, "a node has room", n)


@always(name="fits-each", needs=["bind"], timed_only=True)
def fits_each(c: Cluster, n: NodeId) -> Claims:
    """A template, with options."""
    yield claim(c.room[n] >= 0, "the node has room", n)


@step
def uids_stay(before: Cluster, after: Cluster, p: PodId, by: StepInfo) -> Claims:
    """Two states, and who did it."""
    if p in before.pods and p in after.pods:
        yield claim(before.pods[p].uid == after.pods[p].uid or by.fault, "the uid stays", p)


@eventually_always
def settles(c: Cluster) -> Claims:
    """In the end."""
    yield claim(len(c.ready) == c.desired, "all are ready")


@always_eventually
def serves(c: Cluster) -> Claims:
    """Again and again."""
    yield claim(c.serving, "it serves")


@leads_to
def created_is_ready(c: Cluster, p: PodId) -> Whenever:
    """A response."""
    return Whenever(given=p in c.pods, then=p in c.ready)


@reachable
def two_run(c: Cluster) -> Claims:
    """A witness."""
    yield claim(len(c.ready) > 1, "two are ready")


initial = Extended(pods=Table([PodId("p")]), room=Map({NodeId("n"): 1}), ready=SetOf([PodId("p")]))
system = System(
    evolve(initial, desired=2),
    components=[user, scheduler, kubelet],
    properties=[fits, fits_each, uids_stay, settles, serves, created_is_ready, two_run],
    budgets={scale: 1, lose: unbounded},
    domains={int: range(3)},
    bounds=Bounds(states=1000, seconds=1.5),
    symmetric=[PodId],
    timing="untimed",
    deadlock="forbidden",
)
outcomes = bind.outcomes(initial, PodId("p")) | bind.outcomes(initial, p=PodId("p"))
names = {hash(initial): {initial: str(initial == evolve(initial))}}


# --- messages, sets, promises for several actions, and a constraint


@state
class Ping:
    """A question."""

    sender: NodeId
    to: NodeId


@state
class Pong:
    """An answer."""

    sender: NodeId
    to: NodeId


@state
class Post:
    """Messages on their way, who was heard, and what clients saw."""

    sent: Bag[Ping | Pong] = frozenset()
    seen: frozenset[Ping | Pong] = frozenset()
    last: Pong | None = None
    heard: SetOf[NodeId] = SetOf([NodeId("n")])
    history: History[NodeId, int] = ()


nodes = Component("nodes", each=NodeId)
network = Network("sent", loses=True)


@nodes.action
def listen(s: Post, n: NodeId) -> None:
    """Sets are combined, assigned and compared, and a message has its own type."""
    asked = network.receive(s, n, Ping)
    network.send(s, Pong(sender=n, to=asked.sender))
    s.seen |= {asked}
    s.heard |= {asked.sender} - s.heard
    s.heard -= {n}
    s.last = choose(m for m in s.seen if isinstance(m, Pong) and m.to in s.heard)
    s.history = answered(called(s.history, n, "write", 1), n)
    require(s.heard <= {n} or s.heard.isdisjoint({n}) or s.heard == {asked.to})


@again_and_again
def heard_again(s: Post, n: NodeId) -> Whenever:
    """A recurring response."""
    return Whenever(given=n in s.heard, then=s.last is not None)


@always
def few(s: Post) -> Claims:
    """A constraint, and a history."""
    yield claim(len(s.seen) < 3, "few messages")
    yield linearizable(s.history, register(0))


posted = System(
    Post(),
    components=[nodes, network],
    properties=[heard_again],
    budgets={network.lose: 1},
    fair=[weak(listen), strong(nodes, each=NodeId)],
    constraint=few,
)
refined = implements(posted, System(Post()), lambda s: evolve(s, last=None))


@process(ids=[NodeId("a"), NodeId("b")], fair=weak)
async def reader(s: Post, me: NodeId) -> None:
    """Processes with ids."""
    await label("look", fair=None)
    known: int = len(s.seen)
    await label("wait", within_seconds=3)
    require(len(s.seen) > known and starter.at(s) == "done" and reader.at(s, me) == "wait")


@process
async def starter(s: Post) -> None:
    """One process."""
    await label("start")
    s.last = None


@reader.fault
def forget(s: Post, me: NodeId) -> None:
    """A restart."""
    reader.restart(s, me, at="look")


sequential = System(Post(), components=[reader, starter], budgets={forget: 1, reader.steps["look"]: 2})


def any_start() -> Post:
    """An initial function."""
    return choose([Post()])


chosen_start: System[Post] = System(any_start)
generated_starts: System[Post] = System(Post() for _ in range(2))
