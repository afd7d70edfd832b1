"""Lets a single statement yield a true claim without making an object, because nearly all claims are true."""

from functools import lru_cache

from clusterproof.claims import Claim, claim
from clusterproof.runtime.plain_values import MAX_CACHED
from clusterproof.runtime.records import SIMPLE


class TrueClaim:
    """A true claim without its ids, which only a false one needs. It is hashed by its address, which is fast."""

    __slots__ = ("says",)
    holds = True

    def __init__(self, says: str) -> None:
        self.says = says


_true_claim = lru_cache(maxsize=MAX_CACHED, typed=True)(TrueClaim)


def claim_of_statement(holds: bool, says: str, /, *about: object) -> Claim | TrueClaim:
    """Like `claim`, with the same errors, but true claims with one text are mostly one object."""
    if holds is True and SIMPLE.issuperset(map(type, about)):
        return _true_claim(says)
    made = claim(holds, says, *about)  # it refuses a place in the state among the ids
    return _true_claim(says) if made.holds else made
