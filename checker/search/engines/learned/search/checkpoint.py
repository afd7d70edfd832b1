"""Checkpoints of a search: its state between two levels, and its result once it has ended.

To resume, the engine repeats the calls from which the search learned, and compares the results. Then it restores the
arrays of the compiled code. Checkpoints of another check or version are refused.
"""

from pathlib import Path
from typing import Any

import numpy as np
from attrs import field

from clusterproof.checker import work_clock
from clusterproof.checker.results.stop_reason import StoppedBy, StopReason
from clusterproof.checker.search.engines.learned.learning.journal import Journal
from clusterproof.checker.search.engines.learned.learning.journal_replay import digest_of, numbering_of, replay
from clusterproof.checker.search.engines.learned.machine_code.model_hash import canonical, digest
from clusterproof.checker.search.engines.learned.search.archive import Archive, read_archive, write_archive
from clusterproof.checker.search.engines.learned.search.overflow import Overflow
from clusterproof.checker.search.engines.learned.search.saved_search import arrays_of, header_of, restore
from clusterproof.checker.search.engines.learned.search.search_data import SearchData
from clusterproof.checker.search.shared.checkpoints import CheckpointDirectory
from clusterproof.checker.search.shared.stopping import Cut
from clusterproof.data_classes import define
from clusterproof.errors import SpecError, UserCodeError

MAX_SHARE = 0.05
"""The largest share of the run time that writing checkpoints may take."""


@define(eq=False)
class Checkpointer:
    """Writes the checkpoints of one search, and restores them."""

    search: SearchData
    overflow: Overflow
    directory: CheckpointDirectory
    path: Path = field(init=False)
    """The latest checkpoint between two levels."""
    ended_path: Path = field(init=False)
    """The checkpoint of the ended search."""
    exploration: str = field(init=False)
    """A hash of everything that determines the search, except its bounds."""
    _due: float = field(init=False)
    was_ended: bool = field(init=False, default=False)
    """The result was read from `ended_path`."""

    def __attrs_post_init__(self) -> None:
        self.path = self.directory.next_exploration()
        self.ended_path = self.path.with_stem(f"{self.path.stem}-ended")
        self.exploration = _hash_of(self.search, self.directory.check)
        self.search.learner.journal = Journal(self.search.learner.initial_rows[0])
        self._due = work_clock.now() + self.directory.wanted.every_seconds

    # ---------------------------------------------------------------- writing
    def level_done(self) -> None:
        """Write a checkpoint after a level, if one is due. Raises Cut if that fails."""
        started = work_clock.now()
        if started < self._due:
            return
        try:
            self._write(self.path, None)
        except OSError as error:
            why = StopReason(f"a checkpoint that could not be written: {error.strerror}")
            raise Cut(why, by_chance=True) from None
        ended = work_clock.now()
        every = self.directory.wanted.every_seconds
        self._due = ended + max(every, (ended - started) / MAX_SHARE if every else 0.0)

    def ended(self) -> None:
        """Write the result of a search that would end at the same point again. Raises OSError."""
        search = self.search
        if self.was_ended:
            return
        self._write(
            self.ended_path,
            {
                "cut": search.cut and [search.cut.text, search.cut.by.name],
                "needs_more_bits": search.needs_more_bits,
                **self._bounds(),
            },
        )
        if search.cut is None:  # a larger bound would find nothing more
            self.path.unlink(missing_ok=True)

    def _write(self, path: Path, ended: dict[str, Any] | None) -> None:
        identity = {"check": self.directory.check, "exploration": self.exploration, "ended": ended}
        learned = self._digest()
        write_archive(path, {**identity, "learned": learned, **header_of(self.search)}, arrays_of(self.search))

    def _digest(self) -> str:
        """A hash of the meaning of all numbers in the search's arrays."""
        keys = () if self.search.orbits is None else self.search.orbits.keys
        return digest([digest_of(self.search.learner), *(each.zobrist.tobytes() for each in keys)])

    def _bounds(self) -> dict[str, int | None]:
        """The bounds that end a search at the same point on every machine."""
        bounds = self.search.options.bounds
        return {"states": bounds.states, "depth": bounds.depth}

    # ---------------------------------------------------------------- reading
    def resume(self) -> bool:
        """Restore the ended search, or else its last checkpoint. Return whether there was one.

        No checkpoint fits if a time limit made the writing process run other searches before this one. Raises
        CheckpointError.
        """
        ended = self._read(self.ended_path)
        if ended is not None and self._would_end_there(ended):
            self._restore(ended)
            self.was_ended = True
            return True
        unfinished = self._read(self.path)
        if unfinished is not None:
            self._restore(unfinished)
        return unfinished is not None

    def _read(self, path: Path) -> Archive | None:
        """The checkpoint in a file, if it is one of this exploration."""
        if not self.directory.wanted.resume or not path.exists():
            return None
        archive = read_archive(path, self.overflow.file_for(path))
        if archive.header.get("check") != self.directory.check:
            raise archive.error("is of another check than the others in this directory")
        return archive if archive.header.get("exploration") == self.exploration else None

    def _would_end_there(self, archive: Archive) -> bool:
        """Whether an ended search would end at the same point under the present bounds."""
        ended = archive.header.get("ended")
        if not isinstance(ended, dict):
            raise archive.error("does not say how the search has ended")
        return ended.get("cut") is None or all(ended.get(name) == bound for name, bound in self._bounds().items())

    def _restore(self, archive: Archive) -> None:
        try:
            self._repeat_calls(archive)
            restore(self.search, archive)
            ended = archive.header["ended"]
            if ended is not None:
                self.search.cut = None if ended["cut"] is None else _stop_reason(*ended["cut"])
                self.search.needs_more_bits = bool(ended["needs_more_bits"])
            self._check_levels(archive, ended=ended is not None)
        except (LookupError, TypeError, ValueError, AttributeError, OverflowError) as error:
            raise archive.error(f"does not fit this model: {type(error).__name__}: {error}") from None

    def _repeat_calls(self, archive: Archive) -> None:
        calls, differences = archive.array("calls", [np.int64], 4, -1), archive.array("differences", [np.uint32], 2, -1)
        try:
            replay(self.search.cuts, calls, differences, archive.array("misses", [np.int32], -1), self._rename)
        except (SpecError, UserCodeError) as error:
            raise archive.error(f"does not fit this model: {' '.join(str(error).split())}") from None
        if self._digest() != archive.header["learned"]:
            raise archive.error("does not fit this model: its functions do something else than when it was written")

    def _rename(self) -> None:
        if self.search.orbits is not None:
            self.search.orbit_arrays(self.search.orbits)

    def _check_levels(self, archive: Archive, *, ended: bool) -> None:
        """Refuse an ended search that has a frontier, and an unfinished one that has none."""
        search = self.search
        all_checked = len(search.marks) == len(search.trail.first)
        if ended is not all_checked or ended is bool(len(search.level)):
            raise archive.error("its levels do not fit together")


def _hash_of(search: SearchData, check: str) -> str:
    """A hash of a search: its system, its properties, and the numbering of values."""
    compiled, classes = search.compiled, search.classes
    kept = search.options.fingerprint_bits, search.wants_graph, search.options.keep_rows, classes is not None
    texts = [check, repr([instance.number for instance in compiled.instances]), repr(kept)]
    merged = () if classes is None else classes.of
    texts += (f"{each} {canonical(each.ids)} {each.declared} {each.pooled}" for each in merged)
    texts += (f"{each.kind} {each.instance.prop.name} {canonical(each.instance.arguments)}" for each in search.findings)
    texts += (repr(list(map(ord, row))) for row in search.learner.initial_rows)
    return digest([*texts, *numbering_of(compiled)])


def _stop_reason(text: str, by: str) -> StopReason:
    return StopReason(text, by=StoppedBy[by])
