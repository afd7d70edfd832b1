"""Moves the arrays of a search to temporary files when memory runs out.

Only the table of fingerprints has to stay in memory, because it is read at random. Everything else is read in order, or
for a counterexample.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.results.stop_reason import StoppedBy, StopReason, stopped_by
from clusterproof.checker.search.engines.learned.array_files import (
    ArrayFile,
    check_room,
    in_parts,
    is_in_file,
    release_pages,
)
from clusterproof.checker.search.engines.learned.search.search_data import SearchData
from clusterproof.checker.search.shared.checkpoints import CheckpointError
from clusterproof.checker.search.shared.memory import return_freed
from clusterproof.checker.search.shared.stopping import Cut
from clusterproof.data_classes import define


@define(eq=False)
class Overflow:
    """The temporary files of one search."""

    search: SearchData
    file: ArrayFile | None = field(init=False, default=None)
    """Holds the arrays of finished levels; None while there is enough memory."""
    largest_bytes: int = field(init=False, default=0)
    """The peak size of all files together."""

    def allow(self, request: Callable[[], None]) -> None:
        """Run a request for memory. If it fails, move everything to files and retry. Raises the request's Cut."""
        try:
            request()
        except Cut as cut:
            if stopped_by(cut.why) is not StoppedBy.MEMORY:
                raise
            with using_files(f"{cut.why}, and "):
                self._move()
            request()

    def file_for(self, path: Path) -> ArrayFile | None:
        """A file for the arrays of a checkpoint; None if they fit into memory. Raises CheckpointError."""
        size = path.stat().st_size
        try:
            self.search.watchdog.reserve(size)
        except Cut as cut:
            try:
                check_room(size)
                self.file = ArrayFile()
            except OSError as error:
                raise CheckpointError(f"{path}: {cut.why}, and no space for temporary files: {error}") from None
        return self.file

    def kept(self, array: NDArray[Any]) -> NDArray[Any]:
        """An array that is safe to keep: a copy, unless it is in a file, where it is read-only."""
        return array if is_in_file(array) else array.copy()

    def widened(self, rows: NDArray[Any]) -> NDArray[Any]:
        """The rows with the columns that were added since, in a file if they were in one. Raises Cut."""
        columns = self.search.learner.columns
        if not is_in_file(rows) or columns.are_in(rows):
            return columns.widened(rows)
        with using_files():
            return ArrayFile().add(columns.widened(part) for part in in_parts(rows))

    def _move(self) -> None:
        """Move all arrays but the table to files. Raises OSError."""
        search, output, columns = self.search, self.search.output, self.search.learner.columns
        finished = [(each, n) for each in self._finished() for n, one in enumerate(each) if self._can_move(one)]
        level = [] if is_in_file(search.level) else [search.level, search.hashes]
        now = [*level, *(arrays[number] for arrays, number in finished)]
        check_room(sum(array.nbytes for array in now) + output.bytes_to_move(columns))
        self.file = self.file or ArrayFile()
        for arrays, number in finished:
            arrays[number] = self.file.add([arrays[number]])
        if level:
            search.level, search.hashes = (ArrayFile().add([array]) for array in level)
        output.move_found(columns)
        self.largest_bytes = max(self.largest_bytes, self._bytes_in_files())
        release_pages()
        return_freed()

    def _finished(self) -> tuple[list[Any], ...]:
        """The lists with the arrays of finished levels. The last marks belong to the current level."""
        search = self.search
        return search.trail.origins, search.marks, search.monitor.liveness_values, search.kept_rows, search.output.edges

    def _can_move(self, array: NDArray[Any]) -> bool:
        return not is_in_file(array) and array is not self.search.marks[-1]  # these still change

    def _bytes_in_files(self) -> int:
        """The size of the files. The frontier may also be among the kept rows, and counts once."""
        search, moved = self.search, self.search.output.moved
        arrays = [search.level, search.hashes, *(one for each in self._finished() for one in each)]
        in_files = {id(array): array.nbytes for array in arrays if is_in_file(array)}
        return sum(in_files.values()) + (0 if moved is None else moved.size)


@contextmanager
def using_files(why: str = "") -> Iterator[None]:
    """Turn an OSError into a Cut that ends the search. `why` is a prefix for its reason."""
    try:
        yield
    except OSError as error:
        reason = StopReason(f"{why}no space for temporary files: {error.strerror or error}", by=StoppedBy.MEMORY)
        raise Cut(reason, by_chance=True) from None
