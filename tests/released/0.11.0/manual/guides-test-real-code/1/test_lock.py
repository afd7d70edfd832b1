from lock_service import Denied, LockService
from lock_spec import Token, system

from clusterproof.conformance import Driver, conforms


class Locks(Driver):
    refused = Denied

    def __init__(self):
        self.now = 0
        self.service = LockService(clock=lambda: self.now)

    def acquire(self, c):
        return self.service.acquire(c)

    def renew(self, c):
        self.service.renew(c)

    def wait(self, seconds):
        self.now += seconds


def test_lock():
    conforms(system, Locks, fresh_ids={Token: "order"}, steps=1000)
