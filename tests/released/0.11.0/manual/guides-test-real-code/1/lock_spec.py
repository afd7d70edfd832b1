from typing import Literal, NewType

from clusterproof import Component, System, Timer, require, state

Client = Literal["ann", "bob"]
Token = NewType("Token", int)
clients = Component("client", each=Client, urgent=False)  # time passes while clients do nothing


@state
class Lock:
    holder: Client | None = None
    lease: Timer = Timer()
    tokens: int = 0


@clients.action
def acquire(s: Lock, c: Client) -> Token:
    require(s.holder is None or s.lease.due())
    s.holder, s.lease, s.tokens = c, Timer(30), s.tokens + 1
    return Token(s.tokens)


@clients.action
def renew(s: Lock, c: Client) -> None:
    require(s.holder == c and not s.lease.due())
    s.lease = Timer(30)


system = System(Lock(), components=[clients])
