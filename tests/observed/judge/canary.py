"""Tells a slow control plane from one that has nothing left to do."""

import secrets
import threading

from attrs import define, field
from observed.client import Client
from observed.installation import Installation
from support.kubernetes import builder


@define(eq=False)
class Canary:
    """A healthy Deployment on a worker of its own. It is installed when it is first needed."""

    client: Client
    _installation: Installation | None = field(init=False, default=None)
    _turn: threading.Lock = field(init=False, factory=threading.Lock)
    _begun: int = field(init=False, default=0)
    _ended: int = field(init=False, default=0)

    def catch_up(self) -> None:
        """Wait for a whole rollout that begins after this call. Threads that wait together share it.

        A rollout passes through the queues of the controllers, the scheduler, the kubelets and the client.
        """
        earlier = self._begun
        self.client.wait("the canary has rolled out", lambda: self._ended > earlier or self._roll_out())

    def _roll_out(self) -> bool:
        """Return False at once if another thread is at it."""
        if not self._turn.acquire(blocking=False):
            return False
        try:
            self._begun += 1
            self._installation = self._installation or self._install()
            self._installation.release("Deployment/canary")
            self._installation.wait_until_whole()
            self._ended = self._begun
        finally:
            self._turn.release()
        return True

    def _install(self) -> Installation:
        installation = Installation(self.client, f"canary-{secrets.token_hex(4)}")
        installation.add_workers([builder.node("worker")])
        installation.apply(builder.workload("canary", builder.NO_PROBE, revisionHistoryLimit=0))
        return installation

    def close(self) -> None:
        """Remove it from the cluster."""
        if self._installation:
            self._installation.remove()
