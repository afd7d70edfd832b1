"""A lock with a lease and fencing tokens: its specification, and a service in which bugs can be planted."""

import contextlib
import threading
from collections.abc import Callable
from typing import Any, NewType

from clusterproof import Claims, Component, Map, System, Timer, always, claim, cover, require, state
from clusterproof.conformance import Driver, invisible

Client = NewType("Client", str)
Token = NewType("Token", int)
LEASE = 30


# --- the specification
@state
class Lock:
    """tokens: the last one that each client got. fence: the highest one that the store has seen."""

    tokens: Map[Client, Token]
    holder: Client | None = None
    lease: Timer = Timer()
    fence: int = 0


clients, server = Component("client", each=Client, urgent=False), Component("server")


@clients.action
def acquire(s: Lock, c: Client) -> Token:
    """Take the free lock, with a token above all others."""
    require(s.holder is None or s.lease.due())
    s.holder, s.lease, s.tokens[c] = c, Timer(LEASE), Token(max(s.tokens.values()) + 1)
    return s.tokens[c]


@clients.action
def renew(s: Lock, c: Client) -> None:
    """Begin the lease again."""
    require(s.holder == c and not s.lease.due())
    s.lease = Timer(LEASE)


@clients.action
def release(s: Lock, c: Client) -> None:
    """Free the lock."""
    require(s.holder == c and not s.lease.due())
    s.holder, s.lease = None, Timer()


@clients.action
def write(s: Lock, c: Client) -> None:
    """Write to the store, unless it has seen a newer token."""
    require(s.tokens[c] >= max(s.fence, 1))
    if s.holder != c:
        cover("a former holder writes")
    s.fence = s.tokens[c]


@server.action
def sweep(s: Lock) -> None:
    """Forget a lease that has ended."""
    require(s.lease.due())
    s.holder, s.lease = None, Timer()


@always
def few_tokens(s: Lock) -> Claims:
    """Two tokens are enough for the systematic part."""
    yield claim(max(s.tokens.values()) <= 2, "there are at most two tokens")


def system() -> System[Lock]:
    """Return the lock with two clients."""
    start = Lock(tokens=Map({Client("ann"): Token(0), Client("bob"): Token(0)}))
    return System(start, components=[clients, server], constraint=few_tokens)


# --- the code
class DeniedError(Exception):
    """The service says no."""


class LockService:
    """Keeps everything in `disk`, which outlives it."""

    def __init__(self, disk: dict[str, Any], now: Callable[[], int], bug: str = "") -> None:
        self.disk, self.now, self.bug = disk, now, bug
        self.store = dict(disk) if bug == "a write is lost in a restart" else disk
        self.transaction = contextlib.nullcontext() if bug == "no transaction" else threading.Lock()

    def acquire(self) -> int:
        """Return a new token; tokens skip numbers."""
        with self.transaction:
            grace = 1 if self.bug == "the lease ends a second late" else 0
            if "token" in self.disk and self.now() < self.disk["until"] + grace:
                raise DeniedError
            last = self.disk.get("token" if self.bug == "a token is used again" else "issued", 0)
            self.disk.update(token=last + 10, issued=last + 10, until=self.now() + LEASE)
            return last + 10

    def renew(self, token: int) -> None:
        """Begin the lease again."""
        with self.transaction:
            if self.disk.get("token") != token or (self._has_ended() and self.bug != "an expired lease is renewed"):
                raise DeniedError
            self.disk["until"] = self.now() + LEASE

    def release(self, token: int) -> None:
        """Free the lock."""
        with self.transaction:
            is_owner = self.disk.get("token") == token or (self.bug == "a former holder releases" and token > 0)
            if "token" not in self.disk or not is_owner or self._has_ended():
                raise DeniedError
            del self.disk["token"]

    def write(self, token: int) -> None:
        """Accept a write unless there was one with a newer token."""
        with self.transaction:
            if token < self.store.get("fence", 1):
                raise DeniedError
            self.store["fence"] = token

    def _has_ended(self) -> bool:
        return bool(self.now() >= self.disk["until"])


# --- the connection
class Locks(Driver):
    """Sees only the answers of the service."""

    refused = DeniedError

    def __init__(self, bug: str = "") -> None:
        self.seconds, self.tokens = 0, dict[str, int]()
        self.service = LockService({}, lambda: self.seconds, bug)

    def acquire(self, c: str) -> int:
        """Keep the token for the other calls."""
        token = self.tokens[c] = self.service.acquire()
        return token

    def renew(self, c: str) -> None:
        """Renew with the client's last token."""
        self.service.renew(self.tokens.get(c, 0))

    def release(self, c: str) -> None:
        """Release with the client's last token."""
        self.service.release(self.tokens.get(c, 0))

    def write(self, c: str) -> None:
        """Write with the client's last token."""
        self.service.write(self.tokens.get(c, 0))

    def wait(self, seconds: int) -> None:
        """Move the service's clock."""
        self.seconds += seconds

    @invisible
    def restart(self) -> None:
        """Keep only the disk."""
        self.service = LockService(self.service.disk, self.service.now, self.service.bug)


OPTIONS: dict[str, Any] = {"hidden": [sweep], "fresh_ids": {Token: "order"}}
