"""Workers increment a counter under a lease with fencing tokens.

The lock server reserves tokens on its disk in batches.
Source for fencing tokens: M. Kleppmann, "How to do distributed locking" (2016).
"""

from typing import NewType

from clusterproof import Claims, Component, Map, System, always, choose, claim, require, state

WorkerId = NewType("WorkerId", int)


@state
class Worker:
    """The token of a worker, and the count that it has fetched with it."""

    token: int | None = None
    fetched: int | None = None


@state
class Update:
    """A new count on its way to the store."""

    token: int
    count: int


@state
class Site:
    """The workers, the lock server, the network and the store."""

    workers: Map[WorkerId, Worker]
    reserved: int
    """The highest token that the server has recorded on its disk."""
    tenant: WorkerId | None = None
    upcoming: int = 1
    leases: int = 0
    updates: frozenset[Update] = frozenset()
    newest: int = 0
    """The store refuses tokens below this one."""
    count: int = 0
    stored: int = 0
    """The number of updates that the store has accepted."""


@always
def every_update_counts(site: Site) -> Claims:
    """No update overwrites another one."""
    yield claim(site.count == site.stored, "the count is the number of stored updates")


def system(workers: int = 3, leases: int = 6, batch: int = 2, restarts: int = 1) -> System[Site]:
    """Return a site with this many workers, which get this many leases in all."""
    worker, server, store = Component("worker", each=WorkerId), Component("server"), Component("store")

    @worker.action
    def lease(site: Site, w: WorkerId) -> None:
        require(site.tenant is None and site.workers[w].token is None and site.leases < leases)
        if site.upcoming > site.reserved:
            site.reserved += batch
        site.tenant = w
        site.workers[w].token = site.upcoming
        site.upcoming += 1
        site.leases += 1

    @worker.action
    def fetch(site: Site, w: WorkerId) -> None:
        own = site.workers[w]
        token = require(own.token)
        require(own.fetched is None)
        if token < site.newest:
            own.token = None
        else:
            site.newest, own.fetched = token, site.count

    @worker.action
    def send(site: Site, w: WorkerId) -> None:
        own = site.workers[w]
        require(own.fetched is not None)
        site.updates |= {Update(token=require(own.token), count=(own.fetched or 0) + 1)}
        site.workers[w] = Worker()

    @server.action
    def end_lease(site: Site) -> None:
        site.tenant = None

    @server.fault
    def restart(site: Site) -> None:
        site.tenant = None
        site.upcoming = site.reserved + 1
        site.reserved += batch

    @store.action
    def receive(site: Site) -> None:
        update = choose(site.updates)
        site.updates -= {update}
        if update.token >= site.newest:
            site.count = update.count
            site.stored += 1

    start = Site(workers=Map((WorkerId(number), Worker()) for number in range(workers)), reserved=batch)
    return System(
        start, components=[worker, server, store], properties=[every_update_counts], budgets={restart: restarts}
    )
