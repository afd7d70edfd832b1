"""An observed-remove set without tombstones (Bieniusa and others, 2012). Replicas merge each other's whole states."""

from typing import NewType

from clusterproof import Claims, Component, Map, System, always, choose, claim, require, state

Site = NewType("Site", int)


@state
class Entry:
    """An item with the tag of its addition."""

    item: int
    site: int
    count: int


@state
class Replica:
    """Its entries and its version vector. Only the property needs the removals that it has heard of."""

    seen: tuple[int, ...]
    entries: frozenset[Entry] = frozenset()
    removed: frozenset[Entry] = frozenset()


@state
class Sites:
    """The replicas, and all additions so far."""

    at: Map[Site, Replica]
    added: frozenset[Entry] = frozenset()


def has_seen(replica: Replica, entry: Entry) -> bool:
    """Return whether an addition has reached a replica."""
    return entry.count <= replica.seen[entry.site]


@always
def additions_win(s: Sites, site: Site) -> Claims:
    """A replica has what a set with tombstones would have."""
    own = s.at[site]
    yield claim(own.entries == {e for e in s.added if has_seen(own, e)} - own.removed, "it has the right entries", site)


def system(sites: int = 3, items: int = 2, additions: int = 3) -> System[Sites]:
    """Return replicas that add this often in all, and remove and merge without limit."""
    replica = Component("replica", each=Site)

    @replica.action
    def add(s: Sites, me: Site) -> None:
        require(len(s.added) < additions)
        own = s.at[me]
        own.seen = tuple(count + (site == me) for site, count in enumerate(own.seen))
        entry = Entry(item=choose(range(items)), site=me, count=own.seen[me])
        own.entries |= {entry}
        s.added |= {entry}

    @replica.action
    def remove(s: Sites, me: Site) -> None:
        own, item = s.at[me], choose(range(items))
        gone = {e for e in own.entries if e.item == item}
        own.entries -= gone
        own.removed |= gone

    @replica.action
    def merge(s: Sites, me: Site, sender: Site) -> None:
        require(sender != me)
        own, other = s.at[me], s.at[sender]
        kept = {e for e in own.entries if e in other.entries or not has_seen(other, e)}
        own.entries = frozenset(kept | {e for e in other.entries if not has_seen(own, e)})
        own.seen = tuple(map(max, own.seen, other.seen))
        own.removed |= other.removed

    first = Sites(at=Map((Site(n), Replica(seen=(0,) * sites)) for n in range(sites)))
    return System(first, components=[replica], properties=[additions_win])
