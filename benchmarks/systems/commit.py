"""Two-phase commit over a network that loses one message and duplicates one."""

from typing import Literal, NewType

from clusterproof import Claims, Component, Map, SetOf, System, always, choose, claim, require, state
from clusterproof.networks import Bag, Network

Site = NewType("Site", int)
LEADER = Site(0)


@state
class Message:
    """A request to prepare, a vote, or the decision."""

    sender: Site
    to: Site
    kind: Literal["prepare", "yes", "no", "commit", "abort"]


@state
class Transaction:
    """The phases of the leader and of the other sites, and who has agreed."""

    phase: Map[Site, Literal["working", "prepared", "commit", "abort"]]
    agreed: SetOf[Site]
    decision: Literal["none", "asked", "commit", "abort"] = "none"
    sent: Bag[Message] = frozenset()


@always
def all_follow_the_leader(s: Transaction, site: Site) -> Claims:
    """Nobody commits alone, or aborts what was committed."""
    if s.phase[site] in ("commit", "abort"):
        yield claim((s.phase[site] == "commit") == (s.decision == "commit"), "it ends as the leader decides", site)


def system(size: int = 4) -> System[Transaction]:
    """Return a leader and this many other sites."""
    ids = [Site(n + 1) for n in range(size)]
    network = Network("sent", loses=True, duplicates=True)
    leader, sites = Component("leader"), Component("sites", each=Site)

    @leader.action
    def begin(s: Transaction) -> None:
        require(s.decision == "none")
        s.decision = "asked"
        network.send(s, *(Message(sender=LEADER, to=site, kind="prepare") for site in ids))

    @leader.action
    def count(s: Transaction) -> None:
        vote = network.receive(s, LEADER, Message)
        if s.decision != "asked":
            return
        if vote.kind == "yes":
            s.agreed.add(vote.sender)
        if vote.kind == "no" or s.agreed.is_full():
            s.decision = "abort" if vote.kind == "no" else "commit"
            network.send(s, *(Message(sender=LEADER, to=site, kind=s.decision) for site in ids))

    @sites.action
    def obey(s: Transaction, me: Site) -> None:
        kind = network.receive(s, me, Message).kind
        if kind in ("commit", "abort"):
            s.phase[me] = kind
        elif s.phase[me] == "working":
            agrees = choose([True, False], label="agrees")
            s.phase[me] = "prepared" if agrees else "abort"
            network.send(s, Message(sender=me, to=LEADER, kind="yes" if agrees else "no"))

    return System(
        Transaction(phase=Map((site, "working") for site in ids), agreed=SetOf(ids)),
        components=[leader, sites, network],
        properties=[all_follow_the_leader],
        budgets={network.lose: 1, network.duplicate: 1},
    )
