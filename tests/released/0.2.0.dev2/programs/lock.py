"""A lock with a lease. It uses what the language has gained in 0.2.0.dev2: results, `narrate`, weights and more."""

from enum import Enum
from typing import Literal, NewType

from clusterproof import (
    Arrow, Claims, Component, System, Timer, always, claim, cover, narrate, require, require_change, state,
)  # fmt: skip

Client = Literal["ann", "bob"]
Token = NewType("Token", int)
clients, server = Component("client", each=Client, urgent=False), Component("server")


@state
class Lock:
    holder: Client | None = None
    lease: Timer = Timer()
    tokens: int = 0


@clients.action(weight=2)
def acquire(s: Lock, c: Client) -> Token:
    require(s.holder is None)
    s.holder, s.lease, s.tokens = c, Timer(30), s.tokens + 1
    cover("acquired")
    narrate(f"{c} takes the lock", by=c, arrows=[Arrow(c, "server", "acquire"), Arrow("server", c, "hello", lost=True)])
    return Token(s.tokens)


@clients.action
def release(s: Lock, c: Client) -> None:
    require(s.holder == c)
    s.holder, s.lease = None, Timer()


@server.action
def expire(s: Lock) -> None:
    require(s.lease.due())
    s.holder, s.lease = None, Timer()


@server.fault(weight=0.1)
def crash(s: Lock) -> None:
    s.holder, s.lease = None, Timer()
    require_change()


@always
def few(s: Lock) -> Claims:
    yield claim(s.tokens <= 3, "there are few tokens")


@always
def timed_if_held(s: Lock) -> Claims:
    yield claim(s.lease.armed == (s.holder is not None), "a holder has a lease")


@always
def only_ann(s: Lock) -> Claims:
    yield claim(s.holder != "bob", "bob never has the lock")


def made(*properties):
    return System(Lock(), components=[clients, server], properties=properties, constraint=few, budgets={crash: 1})


system, refuted = made(timed_if_held), made(only_ann)


class Mode(Enum):
    SOFT = "soft"
    HARD = "hard"


def typed(n: int = 0, share: float = 0, on: bool = False, text: str = "", who: Client = "ann", mode: Mode = Mode.SOFT):
    """`--set` converts to the annotated types."""
    assert (n, share, on, text, who, mode) == (2, 0.5, True, "7", "bob", Mode.HARD)
    return system
