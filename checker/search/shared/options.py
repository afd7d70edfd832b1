"""The options of a search, and the progress that it reports."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Self

from attrs import Factory, evolve

from clusterproof.checker.search.shared.checkpoints import CheckpointDirectory
from clusterproof.data_classes import frozen
from clusterproof.system import Bounds

if TYPE_CHECKING:
    from clusterproof.checker.search.shared.answers import EngineAnswer, RunningSearch

SHARE_AFTER_SEARCH = 0.05
"""The fraction of the time limit by which the analysis after a search may exceed it."""


@frozen(kw_only=True)
class Progress:
    """The progress of a search."""

    states: int
    rate: float
    """New states per second."""
    frontier: int
    """The number of states that are found but not expanded."""
    depth: int
    elapsed_seconds: float


def _ignore(*_: object) -> None:
    """Do nothing. Unlike a lambda, this function can be pickled."""


@frozen(kw_only=True)
class Options:
    """The options of a search. An engine ignores those that do not apply to it."""

    bounds: Bounds = Factory(Bounds)
    until: float = math.inf
    """The deadline that several searches share, by `time.monotonic`."""
    stop_at_first: bool = False
    """Whether to stop at the first counterexample."""
    more_seconds: float = 60.0
    """The time for which the search continues after the first counterexample."""
    progress: Callable[[Progress], None] | None = None
    progress_every_seconds: float = 0.5
    on_refuted: Callable[[Sequence[EngineAnswer], int], object] = _ignore
    """A callback that gets the refutations of a search and its number of states, before the engine has finished."""
    between_levels: Callable[[RunningSearch], object] = _ignore
    """A callback that the learned engine calls before it expands a level. It may raise Cut."""
    memo: bool = True
    """Whether to memoize evaluations, which gives the same answers faster."""
    verify: bool = False
    """Whether to call every function twice and compare, which is slow."""
    keep_rows: bool = False
    """Whether to return the states, even if the engine does not need them."""

    find_ends: bool = False
    """Whether the learned engine also returns the states in which runs may end, and those in which time passes."""
    max_calls: int | None = None
    """The number of function calls after which an engine stops."""
    max_in_level: int | None = None
    """The reference engine stops when a level has more states than this, or the next level is expected to."""

    machine_code: bool = True
    """Whether the learned engine, which needs compiled code, may be used."""
    workers: int = 1
    """The number of threads that the learned engine may use. It changes no result."""
    fingerprint_bits: int = 64
    """The size of the learned engine's fingerprints, 64 or 96."""
    checkpoints: CheckpointDirectory | None = None
    """The folder in which the learned engine saves its progress."""
    states_if_near: int = 0
    """A higher bound on states, which the learned engine uses while the end of the search seems near."""
    postpones: bool = True
    """Whether `--engine auto` may use partial-order reduction, which runs actions with `recomputes` last."""
    reductions: bool = True
    """Whether an engine may use any reduction, including set splitting and symmetry reduction."""
    symmetry: bool = True
    """Whether the learned engine may use symmetry reduction."""
    splits: bool = True
    """Whether the learned engine may try to split large sets."""
    merge_at_once: bool = True
    """Whether to use symmetry reduction even if a small system would be faster without it."""

    def after(self, seconds: float) -> Self:
        """The options for the next search, after an earlier one has used these seconds."""
        if self.bounds.seconds is None:
            return self
        return evolve(self, bounds=evolve(self.bounds, seconds=max(self.bounds.seconds - seconds, 0.0)))

    @property
    def is_late(self) -> bool:
        """Whether the time is up even for the analysis after a search, such as looking for fair loops."""
        return time.monotonic() > self.until + SHARE_AFTER_SEARCH * (self.bounds.seconds or 0.0)
