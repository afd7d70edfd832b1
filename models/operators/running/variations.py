"""Runs a finished reconcile again with other versions, seeds and times, to find what it depends on.

The search tries only one order of resourceVersions and one outcome of each random choice. That is sound only if the
code bases no decision on them.
"""

import re
from collections.abc import Sequence

from attrs import field

from clusterproof.data_classes import define
from clusterproof.models.operators.advice import either, leaving_out, stop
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
_VERSION_FIELD = re.compile(rb"resource.?version", re.IGNORECASE)
_GENERATION = re.compile(r'"generation": ?(\d+)')
_COMPLEMENT = str.maketrans("0123456789", "9876543210")


@define(eq=False)
class Variations:
    """Tests what the runs of an operator depend on, and caches the answers."""

    runner: Runner
    _problems: dict[tuple[RunInput, Replies], str] = field(factory=dict)
    _deadlines: dict[tuple[RunInput, Replies], int] = field(factory=dict)
    _tried_paths: set[object] = field(factory=set)
    """The sequences of calls that have been repeated with other versions, and did not depend on them."""
    _mentions: dict[int, bool] = field(factory=dict)
    _random_decisions: dict[object, str] = field(factory=dict)

    def require_deterministic(self, start: RunInput, replies: Replies, found: Progress, *, reduces: bool) -> None:
        """Raise CannotFollowError if a finished run depends on the order of versions, or decides by chance.

        reduces: code that never names resourceVersion can only hash or copy it, and a hash shows in its requests or
        its memory. Runs that differ only in copied versions and in times are then tried once.
        """
        if (start, replies) not in self._problems:
            path = _path(start, found), _effects(found)
            is_known = reduces and path in self._tried_paths and not self._names_versions()
            ordering = "" if is_known else self._orders_versions(start, replies, found)
            self._tried_paths.update([] if ordering else [path])
            self._problems[start, replies] = ordering or self._decides_by_chance(start, replies, found)
        if self._problems[start, replies]:
            raise CannotFollowError(self._problems[start, replies])

    def forget(self) -> None:
        """Drop the answers for single runs, because a stand-in answers differently now."""
        self._problems, self._deadlines, self._random_decisions = {}, {}, {}

    def _names_versions(self) -> bool:
        """Whether the operator's source names resourceVersion, or cannot be read."""
        modules = self.runner.program.modules()
        if len(modules) not in self._mentions:
            files = self.runner.program.files()
            sources = (each.read_bytes() if each.is_file() else b"resourceVersion" for each in files)
            is_whole = bool(files) and self.runner.program.main is not None and bool(self.runner.program.folders)
            self._mentions[len(modules)] = not is_whole or any(map(_VERSION_FIELD.search, sources))
        return self._mentions[len(modules)]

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
        repeated = [self.runner.run_variant(start, replies) for _ in range(2)]  # state in a file may alternate
        requests = [each.request for each in found.calls]
        if any(again.ended != found.ended or [each.request for each in again.calls] != requests for again in repeated):
            what = f"the operator does something else each time{near}, although it gets the same replies"
            advice = "the function that keeps state in a file or in a library into outside="
            return stop(what, either(advice, leaving_out(start.task.timer)))
        what = f"the operator orders or hashes resourceVersions{near}; the model only knows whether they are equal"
        return f"{what}\n  write a test with == or !=, or one of metadata.generation"

    def _decides_by_chance(self, start: RunInput, replies: Replies, found: Progress) -> str:
        """The reason if another seed changes the calls. Runs with the same lines and specs are tried once."""
        if not (found.ended and found.ended.used_random):
            return ""
        seen = " ".join([start.task.body, *(each.text for each in replies)])
        path = _path(start, found), frozenset(_GENERATION.findall(seen))
        if path not in self._random_decisions:
            others = (self.runner.run_variant(start._replace(seed=seed), replies) for seed in _OTHER_SEEDS)
            place = next(filter(None, (_decision(found, other) for other in others)), "")
            what = f"the operator decides by chance {place}; only one outcome is searched"
            self._random_decisions[path] = place and f"{what}\n  write a stand-in for the function that draws"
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


def _path(start: RunInput, found: Progress) -> object:
    """The kind of a task and the lines of its calls, without the values in them."""
    return tuple((each.place, _shape(each)) for each in found.calls), start.task.reason


def _effects(found: Progress) -> int:
    """A hash of what a run sends and keeps, apart from versions and times."""
    text = repr(([each.request for each in found.calls], found.ended and (found.ended.error, found.ended.memory)))
    return hash(without_times(text))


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
