"""cachetools' TTLCache against a specification of what its manual says."""

from typing import Literal, NewType

import pytest
from cachetools import FIFOCache, TTLCache

from clusterproof import Component, Map, System, Timer, cover, require, state
from clusterproof.conformance import Driver, Mismatch, conforms, invisible

pytestmark = pytest.mark.slow

Key = NewType("Key", str)
Value = Literal[1, 2]
SIZE, TTL = 2, 3


@state
class Cache:
    """used: the keys, the least recently used one first; some may have expired."""

    values: Map[Key, int]
    lives: Map[Key, Timer]
    used: tuple[Key, ...] = ()

    def alive(self, *, but: Key | None = None) -> tuple[Key, ...]:
        """Return the keys that have not expired."""
        return tuple(key for key in self.used if key != but and not self.lives[key].due())

    def keep(self, keys: tuple[Key, ...]) -> None:
        """Remove all other keys."""
        self.used = keys
        for key in self.values:
            if key not in keys:
                self.values[key], self.lives[key] = 0, Timer()


user = Component("user", urgent=False)


@user.action
def put(s: Cache, key: Key, value: Value) -> None:
    """Make room by dropping what has expired, and then the least recently used key."""
    if len(s.alive(but=key)) == SIZE:
        cover("a key is evicted")
    s.keep((*s.alive(but=key), key)[-SIZE:])
    s.values[key], s.lives[key] = value, Timer(TTL)


@user.action
def get(s: Cache, key: Key) -> int:
    """Reading is a use, but does not prolong the life."""
    require(key in s.alive())
    s.keep((*s.alive(but=key), key))
    return s.values[key]


@user.action
def delete(s: Cache, key: Key) -> None:
    """Remove a key."""
    require(key in s.alive())
    s.keep(s.alive(but=key))


@user.action
def popitem(s: Cache) -> tuple[Key, int]:
    """Remove the least recently used key."""
    require(len(s.alive()) > 0)
    oldest, *others = s.alive()
    value = s.values[oldest]
    s.keep(tuple(others))
    return oldest, value


@user.action
def keys(s: Cache) -> frozenset[Key]:
    """Looking at the keys is no use of them."""
    return frozenset(s.alive())


KEYS = [Key(name) for name in "abc"]
SYSTEM = System(Cache(values=Map(dict.fromkeys(KEYS, 0)), lives=Map(dict.fromkeys(KEYS, Timer()))), components=[user])


class Caches(Driver):
    """A TTLCache with a clock of its own."""

    refused = KeyError

    def __init__(self):
        self.seconds = 0
        self.cache = TTLCache(SIZE, TTL, timer=lambda: self.seconds)

    def put(self, key, value):
        self.cache[key] = value

    def get(self, key):
        return self.cache[key]

    def delete(self, key):
        del self.cache[key]

    def popitem(self):
        return self.cache.popitem()

    def keys(self):
        return {key for key in KEYS if key in self.cache}

    def wait(self, seconds):
        self.seconds += seconds

    @invisible
    def count(self):
        assert len(self.cache) == len(list(self.cache)) == len(self.keys())


def test_ttl_cache_conforms() -> None:
    """TTLCache expires and evicts keys as specified, and the test reaches every action and an eviction."""
    reached = conforms(SYSTEM, Caches, steps=2000)

    assert reached.not_reached == []
    assert reached.refused.keys() == {"get", "delete", "popitem"}


def test_another_policy_is_noticed() -> None:
    """A cache that evicts the oldest key in place of the least recently used one does not conform."""

    def first_in_first_out() -> Caches:
        driver = Caches()
        driver.cache = FIFOCache(SIZE)
        return driver

    with pytest.raises(Mismatch) as failure:
        conforms(SYSTEM, first_in_first_out, skip=["wait"], steps=2000)

    assert [call.partition("(")[0] for call in failure.value.calls[:3]] == ["put", "put", "get"]
