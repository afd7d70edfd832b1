"""Copies a git revision to a scratch folder, without touching the work tree, the index or the network.

The repository is untrusted. So only git's plumbing runs, which starts no hook and no filter, and this module writes
the files itself. Links are written last, so that no file is written through one.
"""

from __future__ import annotations

import os
import re
import shlex
import shutil
import subprocess
import tempfile
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from clusterproof.checker.inputs.repository.isolation.border import GIT, Border
from clusterproof.checker.inputs.targets.errors import UsageError
from clusterproof.data_classes import frozen

MAX_FILE_BYTES, MAX_BYTES = 2**26, 2**32
"""A larger file is no manifest, and is left out. A larger revision is refused."""
SECONDS = 600

_LINK, _SUBMODULE, _PROGRAM = "120000", "160000", "100755"
_OFFLINE = {"GIT_NO_LAZY_FETCH": "1", "GIT_ALLOW_PROTOCOL": "none", "GIT_OPTIONAL_LOCKS": "0"}
_OTHER_REPOSITORY = ("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE")
"""A git hook has these set, and they would override the folder."""


@frozen
class _Entry:
    """A line of `git ls-tree`."""

    mode: str
    id: str
    size: int
    path: Path


@frozen
class Repository:
    """A git repository with a work tree."""

    root: Path

    def commit(self, revision: str) -> str:
        """The commit to compare with. Raises UsageError with the command that fetches a missing one.

        If the revision and HEAD have diverged, it is their common ancestor. Otherwise the newer commits of the base
        branch would look as if the change took them back.
        """
        found = self._answer("rev-parse", "--verify", "--end-of-options", f"{revision}^{{commit}}")
        if not found:
            self._git("rev-parse", "--git-dir")  # raises if git refuses the whole repository
            raise UsageError(f"--from {revision}: there is no such file, folder or revision; {self._fetch(revision)}")
        common = self._answer("merge-base", found, "HEAD")
        return common if common and common != self._answer("rev-parse", "HEAD") else found

    def _fetch(self, revision: str) -> str:
        if re.search(r"[~^]", revision):
            is_shallow = self._answer("rev-parse", "--is-shallow-repository") == "true"
            return "this clone is shallow, so run git fetch --unshallow" if is_shallow else "see git log"
        remote, _, branch = revision.partition("/")
        if branch and remote in self._answer("remote").split():
            return f"fetch it with {shlex.join(['git', 'fetch', remote, f'{branch}:refs/remotes/{revision}'])}"
        is_id = re.fullmatch(r"[0-9a-f]{40,64}", revision)
        return f"fetch it with git fetch origin {shlex.quote(revision if is_id else f'{revision}:{revision}')}"

    def ignores(self, path: Path) -> bool:
        """Whether git ignores a file, so that no revision has it."""
        return bool(self._answer("check-ignore", "--", str(path)))

    def copy(self, commit: str, folder: Path) -> None:
        """Write the files of a commit and of the checked-out submodules into a new folder. Raises UsageError."""
        links: dict[Path, str] = {}
        try:
            self._write(commit, folder, links)
            self._add_subcharts(folder)
            (folder / GIT).mkdir(parents=True)
            (folder / GIT / "config").write_text(self._remotes())
        except OSError as error:
            raise UsageError(
                f"--from: cannot copy {commit[:10]} to {tempfile.gettempdir()}: {error.strerror}"
            ) from None
        border = Border(folder)
        for path in (each for each in links if not links.keys() & each.parents):
            with suppress(OSError, ValueError):
                if border.holds(path.parent):
                    path.symlink_to(links[path])
        for path in [each for each in links if border.holds(each.parent) and not border.holds(each)]:
            with suppress(OSError):
                path.unlink()

    def earlier_path(self, path: Path, copy: Path) -> Path | None:
        """The path that a file or folder of the work tree has in the copy of a revision; None if it is new.

        It was renamed if it has half of the lines of another one, in which no manifest is left. Unlike git, this also
        sees moves that are not staged.
        """
        if not path.is_relative_to(self.root):
            return None
        if (copy / path.relative_to(self.root)).exists():
            return path
        common, total, staying = Counter[Path](), Counter[Path](), set[Path]()
        for old in _manifests(copy):
            was = self.root / old.relative_to(copy)
            if os.path.lexists(was):
                staying.update(was.parents)
                continue
            lines = _lines(old)
            for top in (each for each in (was, *was.parents) if each.is_relative_to(self.root)):
                new = path / was.relative_to(top)
                common[top] += len(lines & _lines(new)) if new.is_file() and Border(self.root).holds(new) else 0
                total[top] += len(lines)
        return next((top for top, n in common.most_common() if 2 * n >= total[top] > 0 and top not in staying), None)

    def _add_subcharts(self, folder: Path) -> None:
        """Copy the archives of `helm dependency build` from the work tree, if the revision names their versions."""
        border = Border(self.root)
        for chart in [each.parent for each in folder.rglob("Chart.yaml") if each.is_file()]:
            wanted = "".join(each.read_text(errors="replace") for each in chart.glob("Chart.*") if each.is_file())
            for archive in filter(border.holds, (self.root / chart.relative_to(folder)).glob("charts/*.tgz")):
                version = re.search(r"-(v?\d+\.\d+\.\d+.*)", archive.stem)
                is_wanted = version and re.search(rf"(?<![\w.]){re.escape(version[1])}(?![\w.])", wanted)
                if is_wanted and archive.is_file() and not (chart / "charts" / archive.name).exists():
                    (chart / "charts").mkdir(exist_ok=True)
                    shutil.copyfile(archive, chart / "charts" / archive.name)

    def _remotes(self) -> str:
        """The lines with which Flux and Argo CD objects are recognised to name this repository."""
        with suppress(OSError):
            lines = (self.root / GIT / "config").read_text(errors="replace").splitlines(keepends=True)
            return "".join(each for each in lines if re.match(r"\s*url\s*=", each))
        return ""

    def _write(self, commit: str, folder: Path, links: dict[Path, str]) -> None:
        entries = self._entries(commit)
        files = [each for each in entries if each.mode != _SUBMODULE and each.size <= MAX_FILE_BYTES]
        if sum(each.size for each in files) > MAX_BYTES:
            raise UsageError(f"--from: {commit[:10]} has more than {MAX_BYTES >> 30} GiB; name a copy of the folder")
        with tempfile.TemporaryFile() as contents:
            self._git("cat-file", "--batch", lines=[each.id for each in files], into=contents.fileno())
            contents.seek(0)
            for each in files:
                contents.readline()
                content, path = contents.read(each.size + 1)[:-1], folder / each.path
                path.parent.mkdir(parents=True, exist_ok=True)
                if each.mode == _LINK:
                    links[path] = os.fsdecode(content)
                else:
                    path.write_bytes(content)
                    path.chmod(0o700 if each.mode == _PROGRAM else 0o600)
        for each in (each for each in entries if each.mode == _SUBMODULE):
            inner = self.root / each.path
            if Border(self.root).holds(inner) and (inner / GIT).exists():
                Repository(inner)._write(each.id, folder / each.path, links)  # noqa: SLF001 (the same class)

    def _entries(self, commit: str) -> list[_Entry]:
        """The files of a commit, except those whose names git itself would not check out."""
        found = []
        for line in filter(None, self._git("ls-tree", "-r", "-l", "-z", "--full-tree", commit).split("\0")):
            head, _, name = line.partition("\t")
            mode, _, object_id, size = head.split()
            if mode != _SUBMODULE and not size.isdecimal():
                raise UsageError(f"--from: this clone lacks files of {commit[:10]}; clone it without --filter")
            path = Path(name)
            if not path.anchor and {"..", GIT}.isdisjoint(map(str.casefold, path.parts)):
                found.append(_Entry(mode, object_id, int(size) if size.isdecimal() else 0, path))
        return found

    def _answer(self, *words: str) -> str:
        """The output of a question that git may answer by failing; empty if it does."""
        try:
            return self._git(*words).strip()
        except UsageError:
            return ""

    def _git(self, *words: str, lines: Sequence[str] = (), into: int = subprocess.PIPE) -> str:
        program = shutil.which("git")
        if program is None:
            raise UsageError("--from needs git to read a revision; install it, or name a folder or a file")
        environment = {name: value for name, value in os.environ.items() if name not in _OTHER_REPOSITORY}
        try:
            done = subprocess.run(
                [program, "-C", str(self.root), "-c", "core.fsmonitor=false", *words],
                env=environment | _OFFLINE,
                input="".join(f"{each}\n" for each in lines).encode(),
                stdout=into,
                stderr=subprocess.PIPE,
                timeout=SECONDS,
                check=False,
            )
        except (OSError, ValueError, subprocess.TimeoutExpired) as error:
            raise UsageError(f"--from: git {words[0]} failed: {error}") from None
        if done.returncode:
            said = " ".join(done.stderr.decode(errors="replace").split()).removeprefix("fatal: ")
            raise UsageError(f"--from: git {words[0]} failed in {self.root}: {said}")
        return os.fsdecode(done.stdout or b"")


def _manifests(folder: Path) -> list[Path]:
    return sorted(each for each in folder.rglob("*") if each.suffix in (".yaml", ".yml", ".json") and each.is_file())


def _lines(file: Path) -> set[bytes]:
    with suppress(OSError), file.open("rb") as opened:
        return {*opened.read(MAX_FILE_BYTES).splitlines()}
    return set()
