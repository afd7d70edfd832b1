"""Aims the user's own faults at the moments between two writes of an own process.

Chance alone seldom shows that bug. The fault has a small budget, which most walks spend while the process is idle. And
if it does strike in time, later events hide the damage: a drain ends with an uncordon, and a lost node excuses a pod.

So half of the walks are aimed. After each write of an own process, they may try the own faults first. Once one has
struck there, the walk is calm: it takes no further fault, and no action of a user with a budget. The other walks are
not aimed, so every run stays possible.
"""

import random
from collections.abc import Iterable

from clusterproof.data_classes import define, frozen
from clusterproof.runtime.compiled import Compiled

STRIKE_RATES = (0.0, 0.0, 1 / 2, 1 / 8)
"""The probabilities of a strike after a write, of which each walk draws one. The low one reaches the later writes."""


@frozen(kw_only=True)
class Strikes:
    """The instances and slots of a system that aimed walks watch, by number."""

    faults: frozenset[int]
    """The user's own faults."""
    writers: frozenset[int]
    """The steps of the user's own processes."""
    shared_slots: frozenset[int]
    """The slots that outlive a process: not its label and its variables, and no budget or deadline."""

    @classmethod
    def of(cls, compiled: Compiled) -> Strikes:
        """The strikes in a system."""
        own, schema = [each for each in compiled.instances if each.is_own], compiled.schema
        writers = [each for each in own if each.action is not None and each.action.place]
        records = [schema.root.children[name] for name in {each.component for each in writers}]
        private = {shape.slot for record in records for shape in record.walk()}
        return cls(
            faults=frozenset(each.number for each in own if each.fault),
            writers=frozenset(each.number for each in writers),
            shared_slots=frozenset(s.number for s in schema.slots if s.role not in ("budget", "deadline")) - private,
        )

    def drawn_rate(self, rng: random.Random) -> float:
        """The rate for one walk. Other systems draw no number, so their walks do not depend on these rules."""
        return rng.choice(STRIKE_RATES) if self.faults and self.writers else 0.0


@define(eq=False)
class Aim:
    """The state of one aimed walk."""

    strikes: Strikes
    rate: float
    """The probability that the own faults come first after a write."""
    follows_write: bool = False
    has_struck: bool = False

    def note_step(self, instance: int, changed: Iterable[int]) -> None:
        """Record that an instance has changed these slots."""
        strikes = self.strikes
        self.has_struck |= self.follows_write and instance in strikes.faults
        self.follows_write = instance in strikes.writers and not strikes.shared_slots.isdisjoint(changed)
