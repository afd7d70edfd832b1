"""What one run has downloaded, rendered and parsed, so that further versions and environments need not repeat it.

Results are looked up by the content of their inputs. Rendered text may contain Secrets, so it stays in memory.
"""

import hashlib
import os
import shutil
import tempfile
from collections.abc import Callable, Generator, Hashable, Iterable
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

from attrs import Factory

from clusterproof.checker.repository.units import NotRenderedError
from clusterproof.checker.signals import interrupted_by_signals
from clusterproof.data_classes import define
from clusterproof.paths import relative_path


@define(eq=False)
class Memo:
    """The results that are shared inside the outermost `in_use` block."""

    roots: set[Path] = Factory(set)
    """The repositories that were read."""
    folder: Path | None = None
    """The scratch folder for downloads, once there is one."""
    _results: dict[Hashable, Any] = Factory(dict)
    _at_end: ExitStack | None = None

    def __reduce__(self) -> tuple[type[Memo], tuple[set[Path]]]:
        """Other processes only search, and cannot end the block of this one."""
        return Memo, (self.roots,)

    @contextmanager
    def in_use(self) -> Generator[None]:
        """Keep results and downloads at least until the end of the block."""
        if self._at_end is not None:
            yield
            return
        try:
            with ExitStack() as self._at_end:
                yield
        finally:
            self._at_end = None
            self.folder = None
            self._results.clear()

    def once[T](self, key: Hashable, compute: Callable[[], T]) -> T:
        """The result of the first successful call with this key."""
        if key not in self._results:
            self._results[key] = compute()
        result: T = self._results[key]
        return result

    def forget(self, keys: Iterable[Hashable]) -> None:
        """Let `once` compute these results again."""
        for key in keys:
            self._results.pop(key, None)

    def download[T](self, key: Hashable, fetch: Callable[[Path], T]) -> T:
        """Call a function once, with an empty folder. Raises its NotRenderedError each time, without asking again."""

        def attempt() -> T | NotRenderedError:
            try:
                return fetch(self._new_folder())
            except NotRenderedError as error:
                return error

        found = self.once(key, attempt)
        if isinstance(found, NotRenderedError):
            raise NotRenderedError(found.reason, found.detail)
        return found

    def _new_folder(self) -> Path:
        assert self._at_end is not None, "downloads need an in_use block"
        if self.folder is None:
            self._at_end.enter_context(interrupted_by_signals())
            self.folder = Path(tempfile.mkdtemp(prefix="clusterproof-")).resolve()
            self._at_end.callback(shutil.rmtree, self.folder, ignore_errors=True)
        return Path(tempfile.mkdtemp(dir=self.folder))


def digest_of(words: Iterable[str], folder: Path, base: Path) -> str:
    """A checksum of all that a renderer gets: its arguments, and the files in its folder, named relative to base."""
    files = (Path(parent, name) for parent, _, names in os.walk(folder) for name in names)
    return digest_of_files(words, ((relative_path(each, base), each.read_bytes()) for each in files))


def digest_of_files(words: Iterable[str], files: Iterable[tuple[str, bytes]]) -> str:
    """A checksum of some arguments, and of the names and contents of some files."""
    digests = sorted((name, hashlib.sha256(content).digest()) for name, content in files)
    return hashlib.sha256(repr(([*words], digests)).encode()).hexdigest()
