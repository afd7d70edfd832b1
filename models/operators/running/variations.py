"""Runs a finished reconcile again with other versions, seeds and times, to find what it depends on.

The search tries only one order of resourceVersions and one outcome of each random choice. That is sound only if the
code bases no decision on them.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

from attrs import field

from clusterproof.data_classes import define
from clusterproof.models.operators.api_server import Request, Response
from clusterproof.models.operators.running.rerun import Progress, Replies, Runner
from clusterproof.models.operators.running.sandbox import HIGHEST, LOWEST
from clusterproof.models.operators.world import (
    VERSION,
    Call,
    CannotFollowError,
    RunInput,
    ServiceCall,
    Suspension,
    without_times,
)

HORIZON = 2**22
"""The clock jumps only to deadlines within this many seconds: 48 days."""

_OTHER_SEEDS = (LOWEST, HIGHEST, 1001, 1002, 1003, 1004)
_VERSION_BYTES = re.compile(VERSION.pattern.encode())
_COMPLEMENT = str.maketrans("0123456789", "9876543210")


@define(eq=False)
class Variations:
    """Tests what the runs of an operator depend on, and caches the answers."""

    runner: Runner
    _problems: dict[tuple[RunInput, Replies], str] = field(factory=dict)
    _deadlines: dict[tuple[RunInput, Replies], int] = field(factory=dict)
    _random_decisions: dict[object, str] = field(factory=dict)

    def require_deterministic(self, start: RunInput, replies: Replies, found: Progress) -> None:
        """Raise CannotFollowError if a finished run depends on the order of versions, or decides by chance."""
        if (start, replies) not in self._problems:
            problem = self._orders_versions(start, replies, found) or self._decides_by_chance(start, replies, found)
            self._problems[start, replies] = problem
        if self._problems[start, replies]:
            raise CannotFollowError(self._problems[start, replies])

    def _orders_versions(self, start: RunInput, replies: Replies, found: Progress) -> str:
        other = self.runner.run_variant(_reversed_input(start), _reversed_replies(replies))
        expected = [_reversed(repr(each.request)) for each in found.calls]
        same_memory = other.ended and found.ended and _reversed_bytes(found.ended.memory) == other.ended.memory
        if same_memory and _requeues_alike(found, other) and expected == [repr(each.request) for each in other.calls]:
            return ""
        differing = (
            call for call, old, new in zip(found.calls, expected, other.calls, strict=False) if old != repr(new.request)
        )
        place = next(differing, found.calls[-1] if found.calls else None)
        near = f" near {place.place}" if place and place.place else ""
        again = self.runner.run_variant(start, replies)
        if again.ended != found.ended or [each.request for each in again.calls] != [e.request for e in found.calls]:
            return f"the operator does something else each time{near}, although it gets the same replies"
        return f"the operator orders or hashes resourceVersions{near}; the model only knows whether they are equal"

    def _decides_by_chance(self, start: RunInput, replies: Replies, found: Progress) -> str:
        """The reason if another seed changes the calls. Runs with the same calls from the same lines are tried once."""
        if not (found.ended and found.ended.used_random):
            return ""
        path = tuple((each.place, _shape(each)) for each in found.calls), start.task.reason
        if path not in self._random_decisions:
            others = (self.runner.run_variant(start._replace(seed=seed), replies) for seed in _OTHER_SEEDS)
            place = next(filter(None, (_decision(found, other) for other in others)), "")
            self._random_decisions[path] = (
                place and f"the operator decides by chance {place}; only one outcome is searched"
            )
        return self._random_decisions[path]

    def draws_values(self, start: RunInput, replies: Replies, keys: Sequence[str]) -> bool:
        """Whether the next request has a random value for one of some keys."""
        runs = (
            self.runner.progress(start, replies),
            self.runner.run_variant(start._replace(seed=start.seed + 1000), replies),
        )
        bodies = [getattr(run.calls[-1].request, "body", "") if run.calls else "" for run in runs]
        entries = [rf'{re.escape(key)}"(?:: ?|, ?"value": ?)"(?:[^"\\]|\\.)*"' for key in keys]
        return any(re.findall(entry, bodies[0]) != re.findall(entry, bodies[1]) for entry in entries)

    def deadline(self, start: RunInput, replies: Replies, found: Progress) -> int:
        """The first power of two of seconds after which a run would act differently; 0 if there is none."""

        def differs(seconds: int) -> bool:
            other = self.runner.run_variant(start._replace(now=start.now + seconds), replies)
            requests = ([without_times(repr(each.request)) for each in run.calls] for run in (found, other))
            return not _requeues_alike(found, other) or next(requests) != next(requests)

        if (start, replies) not in self._deadlines:
            waits = (2**power for power in range(HORIZON.bit_length())) if differs(HORIZON) else ()
            self._deadlines[start, replies] = next(filter(differs, waits), 0)
        return self._deadlines[start, replies]


def _requeues_alike(one: Progress, other: Progress) -> bool:
    """Whether both runs have ended and ask for the same retries and timers."""
    if one.ended is None or other.ended is None:
        return False
    asked = ([(bool(each.error), each.once) for each in ended.delayed] for ended in (one.ended, other.ended))
    return next(asked) == next(asked)


def _shape(call: Call) -> str:
    """A call without the names and values in it."""
    request = call.request
    if isinstance(request, Request):
        return f"{request.method} {request.path.rpartition('/')[0]}"
    return f"{request.service}.{request.method}" if isinstance(request, ServiceCall) else "sleep"


def _decision(found: Progress, other: Progress) -> str:
    """The place where another seed changes the calls, and not only the values in them; empty if there is none."""
    for old, new in zip(found.calls, other.calls, strict=False):
        if old.request != new.request and _shape(old) != "sleep":
            is_decision = _shape(old) != _shape(new) or _shape(old).startswith("DELETE")
            return f"before {old.place}" if is_decision else ""
    if len(found.calls) == len(other.calls) and _requeues_alike(found, other):
        return ""
    return f"near {found.calls[min(len(found.calls), len(other.calls)) - 1].place}" if found.calls else "what to do"


def _reversed(text: str) -> str:
    """A text in which the resourceVersions have the opposite order."""
    return VERSION.sub(lambda version: version[0][:4] + version[0][4:].translate(_COMPLEMENT), text)


def _reversed_input(start: RunInput, *, is_earlier: bool = False) -> RunInput:
    rounds = tuple(
        each._replace(
            start=_reversed_input(each.start, is_earlier=True),
            replies=_reversed_replies(each.replies),
            point=_reversed_bytes(each.point),
        )
        for each in (() if is_earlier else start.task.suspended.rounds)
    )
    task = start.task._replace(body=_reversed(start.task.body), suspended=Suspension(rounds=rounds))
    return start._replace(task=task, memory=_reversed_bytes(start.memory))


def _reversed_replies(replies: Replies) -> Replies:
    return tuple(Response(each.code, _reversed(each.text)) for each in replies)


def _reversed_bytes(memory: bytes) -> bytes:
    return _VERSION_BYTES.sub(lambda version: _reversed(version[0].decode()).encode(), memory)
