class Denied(Exception):
    pass


class LockService:
    def __init__(self, clock):
        self.clock, self.owner, self.until, self.token = clock, None, 0, 100

    def acquire(self, owner):
        if self.clock() < self.until:
            raise Denied
        self.owner, self.until = owner, self.clock() + 30
        self.token += 10
        return self.token

    def renew(self, owner):
        if owner != self.owner or self.clock() >= self.until:
            raise Denied
        self.until = self.clock() + 30
