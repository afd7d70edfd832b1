from typing import Literal

from clusterproof import Component, System, Timer, require, state

Client = Literal["ann", "bob"]


@state
class Lock:
    holder: Client | None = None
    lease: Timer = Timer()
    token: int = 0


clients, server = Component("clients", urgent=False), Component("server")


@clients.action
def acquire(s: Lock, c: Client) -> int:
    require(s.holder is None)
    s.holder, s.lease, s.token = c, Timer(30), s.token + 1
    return s.token


@server.action
def expire(s: Lock) -> None:
    require(s.lease.due())
    s.holder, s.lease = None, Timer()


system = System(Lock(), components=[clients, server])
