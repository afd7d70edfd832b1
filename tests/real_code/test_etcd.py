"""The lock service of a real etcd against a specification, through its HTTP gateway on 127.0.0.1.

`lock` blocks, so it is two actions: `request` sends the call, and `collect` waits for its answer.
"""

import base64
import json
import shutil
import socket
import subprocess
import time
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, suppress
from http import HTTPStatus
from http.client import HTTPConnection
from typing import Any, NewType
from urllib.parse import urlsplit

import pytest

from clusterproof import Component, SetOf, System, cover, require, state
from clusterproof.conformance import Driver, Mismatch, conforms

pytestmark = [pytest.mark.slow, pytest.mark.skipif(not shutil.which("etcd"), reason="needs etcd on the PATH")]

Client = NewType("Client", str)
Revision = NewType("Revision", int)
CLIENTS = [Client("ann"), Client("bob")]


@state
class Lock:
    """queue: who has asked, the owner first. told: the owner has its answer. lost: waiters whose lease has ended."""

    leases: SetOf[Client]
    lost: SetOf[Client]
    queue: tuple[Client, ...] = ()
    told: bool = False
    grants: int = 0

    def leave(self, c: Client) -> None:
        """Take a client out of the queue."""
        self.told = self.told and self.queue[0] != c
        self.queue = tuple(each for each in self.queue if each != c)


clients = Component("clients")


@clients.action
def grant_lease(s: Lock, c: Client) -> None:
    """Begin a session."""
    require(c not in s.leases and c not in s.lost)
    s.leases.add(c)


@clients.action
def revoke_lease(s: Lock, c: Client) -> None:
    """End a session, as its expiry would."""
    require(c in s.leases)
    s.leases.discard(c)
    if c in s.queue[1:]:
        s.lost.add(c)
    s.leave(c)


@clients.action
def request(s: Lock, c: Client) -> None:
    """Join the queue."""
    require(c in s.leases and c not in s.queue)
    s.queue = (*s.queue, c)


@clients.action
def collect(s: Lock, c: Client) -> Revision | None:
    """Get the lock with a revision that can be a fencing token, or learn that the session has ended meanwhile."""
    if c in s.lost:
        require(not s.queue)
        cover("a waiter has lost its lease")
        s.lost.discard(c)
        return None
    require(s.queue[:1] == (c,) and not s.told)
    s.told, s.grants = True, s.grants + 1
    return Revision(s.grants)


@clients.action
def unlock(s: Lock, c: Client) -> None:
    """Give up the lock."""
    require(s.queue[:1] == (c,) and s.told)
    s.leave(c)


class EtcdError(Exception):
    """etcd has answered with an error."""


def post(url: str, **body: Any) -> dict[str, Any]:
    """Return etcd's answer."""
    address = urlsplit(url)
    with closing(HTTPConnection(address.netloc, timeout=60)) as connection:
        connection.request("POST", address.path, json.dumps(body))
        answer = connection.getresponse()
        if answer.status != HTTPStatus.OK:
            raise EtcdError(answer.read())
        return json.load(answer)


def encoded(text: str) -> str:
    """Return a key as the gateway takes it."""
    return base64.b64encode(text.encode()).decode()


class EtcdLocks(Driver):
    """A lock with a new name."""

    refused = EtcdError

    def __init__(self, url):
        self.url, self.name, self.pool = f"{url}/v3", uuid.uuid4().hex, ThreadPoolExecutor(16)
        self.leases, self.pending, self.keys = {}, {}, {}

    def grant_lease(self, c):
        self.leases[c] = post(f"{self.url}/lease/grant", TTL=600)["ID"]

    def revoke_lease(self, c):
        post(f"{self.url}/lease/revoke", ID=self.leases.get(c, 1))

    def request(self, c):
        body = {"name": encoded(self.name), "lease": self.leases[c]}
        self.pending[c] = self.pool.submit(post, f"{self.url}/lock/lock", **body)
        while c not in self._queue():
            time.sleep(0.001)

    def collect(self, c):
        try:
            answer = self.pending.pop(c).result()
        except EtcdError:
            return None
        self.keys[c] = answer["key"]
        return int(answer["header"]["revision"])

    def unlock(self, c):
        post(f"{self.url}/lock/unlock", key=self.keys[c])

    def observe(self):
        answered = {c for c, call in self.pending.items() if call.done()}
        queue = self._queue()
        assert answered.isdisjoint(queue[1:]), "a client got the lock before its turn"
        return {"queue": queue}

    def close(self):
        for c in self.leases:
            with suppress(EtcdError):
                self.revoke_lease(c)
        self.pool.shutdown()

    def _queue(self):
        span = {"key": encoded(f"{self.name}/"), "range_end": encoded(f"{self.name}0")}
        found = post(f"{self.url}/kv/range", **span, sort_target="CREATE", sort_order="ASCEND").get("kvs", [])
        owners = {lease: c for c, lease in self.leases.items()}
        return [owners[each["lease"]] for each in found]


class CarefulLocks(EtcdLocks):
    """A client that asks whether it is still in the queue once it has the lock."""

    def collect(self, c):
        revision = super().collect(c)
        return revision if c in self._queue() else None


@pytest.fixture(scope="module")
def etcd(tmp_path_factory) -> Iterator[str]:
    """Return the address of a new etcd."""
    with ExitStack() as stack:
        ports = [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(2)]
    url, peers = (f"http://127.0.0.1:{port}" for port in ports)
    folder = tmp_path_factory.mktemp("etcd")
    command = ["etcd", f"--data-dir={folder}", "--unsafe-no-fsync", f"--listen-client-urls={url}",
               f"--advertise-client-urls={url}", f"--listen-peer-urls={peers}",
               f"--initial-advertise-peer-urls={peers}", f"--initial-cluster=default={peers}"]  # fmt: skip
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            while True:
                assert process.poll() is None, "etcd has ended"
                with suppress(ConnectionError, EtcdError):
                    post(f"{url}/v3/kv/range", key=encoded("any"))
                    break
                time.sleep(0.05)
            yield url
        finally:
            process.kill()


SYSTEM = System(Lock(leases=SetOf(CLIENTS), lost=SetOf(CLIENTS)), components=[clients])
OPTIONS: dict[str, Any] = {"preconditions": [grant_lease, request, collect, unlock], "fresh_ids": {Revision: "order"}}


def test_the_lock_of_etcd_conforms(etcd: str) -> None:
    """Careful clients get the lock in the order of their requests, with growing revisions."""
    reached = conforms(SYSTEM, lambda: CarefulLocks(etcd), steps=300, **OPTIONS)

    assert reached.accepted["unlock"] > 1
    assert reached.refused["revoke_lease"] > 1


def test_old_releases_give_the_lock_to_an_ended_lease(etcd: str) -> None:
    """In etcd 3.4.16 a waiter is told that it has the lock although its lease has ended, as in etcd-io/etcd#11456."""
    calls = ["grant_lease(ann)", "grant_lease(bob)", "request(bob)", "request(ann)"]
    calls += ["revoke_lease(ann)", "revoke_lease(bob)", "collect(ann)"]
    if post(f"{etcd}/v3/maintenance/status")["version"] != "3.4.16":
        pytest.skip("this bug was seen in etcd 3.4.16")

    with pytest.raises(Mismatch, match="the specification says None"):
        conforms(SYSTEM, lambda: EtcdLocks(etcd), calls=calls, **OPTIONS)
