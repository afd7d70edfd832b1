"""Copies a git revision to a scratch folder, without touching the work tree, the index or the network.

The repository is untrusted. So only git's plumbing runs, which starts no hook and no filter, and this module writes
the files itself. Links are written last, so that no file is written through one.
"""

import os
import re
import shlex
import shutil
import subprocess
import tempfile
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from functools import cached_property
from pathlib import Path

from clusterproof.checker.repository.isolation.border import GIT, Border, remotes_of
from clusterproof.checker.request.errors import UsageError
from clusterproof.data_classes import frozen

MAX_FILE_BYTES, MAX_BYTES = 2**26, 2**32
"""A larger file is no manifest, and is left out. A larger revision is refused."""
SECONDS = 600

_LINK, _SUBMODULE, _PROGRAM = "120000", "160000", "100755"
_DEEPEN = "run git fetch --unshallow"
_OFFLINE = {"GIT_NO_LAZY_FETCH": "1", "GIT_ALLOW_PROTOCOL": "none", "GIT_OPTIONAL_LOCKS": "0"}
_OTHER_REPOSITORY = ("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE")
"""A git hook has these set, and they would override the folder."""


@frozen
class _Entry:
    """A file of a commit."""

    mode: str
    id: str
    path: Path
    is_unchanged: bool
    """Whether the index has the same content."""


@frozen
class Repository:
    """A git repository with a work tree."""

    root: Path

    def commit(self, revision: str) -> str:
        """The commit to compare with. Raises UsageError with the command that fetches a missing one.

        If HEAD has left the revision or is a branch that lags behind it, this is their common ancestor. Otherwise the
        newer commits of the base branch would look as if the change took them back. A newer tag or commit stands for
        itself, so that a rollback can be drilled.
        """
        found = self.resolve(revision)
        if not found:
            self._git("rev-parse", "--git-dir")  # raises if git refuses the whole repository
            raise UsageError(f"--from {revision}: there is no such file, folder or revision; {self._fetch(revision)}")
        common = self._answer("merge-base", found, "HEAD")
        if not common and self._is_shallow() and f"\nparent {found}\n" not in self._answer("cat-file", "-p", "HEAD"):
            raise UsageError(f"--from {revision}: this shallow clone does not show where HEAD left it; {_DEEPEN}")
        branches = (self._full_name(each).startswith(("refs/heads/", "refs/remotes/")) for each in (revision, "HEAD"))
        is_rollback = common == self.resolve("HEAD") and not all(branches)
        return common if common and not is_rollback else found

    def resolve(self, revision: str) -> str:
        """The id of a revision's commit; empty if there is none."""
        return self._answer("rev-parse", "--verify", "--end-of-options", f"{revision}^{{commit}}")

    def is_unborn(self) -> bool:
        """Whether the first commit of this branch is still to come."""
        return not self.resolve("HEAD") and bool(self._answer("symbolic-ref", "HEAD"))

    def _full_name(self, revision: str) -> str:
        """Such as refs/heads/main; empty for a commit's id."""
        return self._answer("rev-parse", "--verify", "--symbolic-full-name", "--end-of-options", revision)

    def _is_shallow(self) -> bool:
        return self._answer("rev-parse", "--is-shallow-repository") == "true"

    def _fetch(self, revision: str) -> str:
        if re.search(r"[~^]", revision):
            return f"this clone is shallow, so {_DEEPEN}" if self._is_shallow() else "see git log"
        fetch = "fetch it with git fetch" + " --unshallow" * self._is_shallow()
        remote, _, branch = revision.partition("/")
        if branch and remote in self._answer("remote").split():
            return f"{fetch} {shlex.join([remote, f'{branch}:refs/remotes/{revision}'])}"
        is_id = re.fullmatch(r"[0-9a-f]{40,64}", revision)
        return f"{fetch} origin {shlex.quote(revision if is_id else f'{revision}:{revision}')}"

    def refuse_ambiguous(self, name: str) -> None:
        """Raise UsageError if a committed path hides a revision, because a pull request could so choose its own base.

        A local branch or tag may have had a folder of its name all along.
        """
        commit, path = self.resolve(name), str(Path(name).absolute())
        if commit and self._answer("ls-files", "--", path):
            is_local = self._full_name(name) in (f"refs/heads/{name}", f"refs/tags/{name}")
            if not (is_local and self._answer("ls-tree", commit, "--", path)):
                raise UsageError(f"--from {name} is a committed path and a revision; write ./{name} or {commit[:10]}")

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
            (folder / GIT / "config").write_text("".join(f"url = {each}\n" for each in remotes_of(self.root)))
        except OSError as error:
            raise UsageError(
                f"--from: cannot copy {commit[:10]} to {tempfile.gettempdir()}: {error.strerror}"
            ) from None
        border = Border(folder)
        for path in (each for each in links if not links.keys() & each.parents):
            if border.holds(path.parent) and not os.path.lexists(path):
                self._link(path, links[path], path.relative_to(folder))
        for path in [each for each in links if border.holds(each.parent) and not border.holds(each)]:
            with suppress(OSError):
                path.unlink()

    def copy_tracked(self, folder: Path, index: str = "") -> None:
        """Make a new folder a second work tree, which lacks the untracked files. Raises UsageError.

        index: the file that says what is tracked. git commit makes its own if it is given paths.
        """
        names = self._git("ls-files", "-z", index=index).split("\0")
        try:
            folder.mkdir(parents=True, exist_ok=True)
            for name in filter(None, dict.fromkeys(names)):
                file, copy = self.root / name, folder / name
                copy.parent.mkdir(parents=True, exist_ok=True)
                if file.is_symlink() or file.is_file():
                    shutil.copy(file, copy, follow_symlinks=False)
                elif (file / GIT).exists():
                    Repository(file).copy_tracked(copy)
            self._add_subcharts(folder)
            (folder / GIT).write_text(f"gitdir: {self._answer('rev-parse', '--absolute-git-dir')}\n")
        except OSError as error:
            raise UsageError(f"--from: cannot copy the files to {tempfile.gettempdir()}: {error.strerror}") from None

    def _link(self, path: Path, target: str, name: Path) -> None:
        """Create a link. Raises UsageError if that fails, because its objects would pass for new ones."""
        try:
            if self._has_links:
                path.symlink_to(target)
            else:
                path.write_bytes(os.fsencode(target))
        except (OSError, ValueError) as error:
            why = getattr(error, "strerror", error)
            instead = "allow links there (on Windows: Developer Mode), or name a checkout of the revision"
            raise UsageError(
                f"--from: cannot create the link {name} in {tempfile.gettempdir()}: {why}; {instead}"
            ) from None

    @cached_property
    def _has_links(self) -> bool:
        """False if git checks a link out as a file that contains its target, as it may on Windows."""
        return self._answer("config", "--bool", "core.symlinks") != "false"

    def files(self) -> list[Path]:
        """The files of the work tree that git tracks or would add, relative to the root."""
        listed = self._git("ls-files", "-z", "--cached", "--others", "--exclude-standard")
        return [Path(each) for each in listed.split("\0") if each]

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

    def _write(self, commit: str, folder: Path, links: dict[Path, str]) -> None:
        entries = self._entries(commit)
        sizes = self._sizes(commit, [each.id for each in entries if each.mode != _SUBMODULE])
        files = [each for each in entries if each.mode != _SUBMODULE and sizes[each.id] <= MAX_FILE_BYTES]
        if sum(sizes[each.id] for each in files) > MAX_BYTES:
            raise UsageError(f"--from: {commit[:10]} has more than {MAX_BYTES >> 30} GiB; name a copy of the folder")
        with tempfile.TemporaryFile() as contents:
            self._git("cat-file", "--batch", lines=[each.id for each in files], into=contents.fileno())
            contents.seek(0)
            for each in files:
                contents.readline()
                content, path = contents.read(sizes[each.id] + 1)[:-1], folder / each.path
                path.parent.mkdir(parents=True, exist_ok=True)
                if each.mode == _LINK:
                    links[path] = os.fsdecode(content)
                else:
                    path.write_bytes(self._as_checked_out(each, content))
                    path.chmod(0o700 if each.mode == _PROGRAM else 0o600)
        for each in (each for each in entries if each.mode == _SUBMODULE):
            inner = self.root / each.path
            if Border(self.root).holds(inner) and (inner / GIT).exists():
                Repository(inner)._write(each.id, folder / each.path, links)  # noqa: SLF001 (the same class)

    def _as_checked_out(self, entry: _Entry, content: bytes) -> bytes:
        """The content with the line ends that git has given it in the work tree, as it does on Windows."""
        file = self.root / entry.path
        with suppress(OSError):
            is_longer = entry.is_unchanged and len(content) < file.lstat().st_size <= 2 * len(content)
            if is_longer and file.is_file() and Border(self.root).holds(file):
                converted = content.replace(b"\n", b"\r\n")
                return converted if file.read_bytes() == converted else content
        return content

    def _entries(self, commit: str) -> list[_Entry]:
        """The files of a commit, except those that git would not check out here, for their names or as it is sparse."""
        index = {Path(name): words for words, name in self._listing("ls-files", "-t", "--stage")}
        absent = {path for path, words in index.items() if words[0] == "S" and not os.path.lexists(self.root / path)}
        if absent and self._answer("config", "--bool", "core.sparseCheckoutCone") == "true":  # it omits whole folders
            present = {folder for path in index.keys() - absent for folder in path.parents}
            absent |= {folder for path in absent for folder in path.parents[:-1]} - present
        found = []
        for (mode, _, object_id), name in self._listing("ls-tree", "-r", "--full-tree", commit):
            path = Path(name)
            is_allowed = not path.anchor and {"..", GIT}.isdisjoint(map(str.casefold, path.parts))
            if is_allowed and not (absent and absent & {path, *path.parents}):
                found.append(_Entry(mode, object_id, path, is_unchanged=object_id in index.get(path, ())))
        return found

    def _listing(self, command: str, *words: str) -> list[tuple[list[str], str]]:
        """The words before the name, and the name, of each file that a command lists."""
        lines = (each.partition("\t") for each in self._git(command, "-z", *words).split("\0") if each)
        return [(head.split(), name) for head, _, name in lines]

    def _sizes(self, commit: str, ids: Sequence[str]) -> dict[str, int]:
        """The size of each file, by its id. Raises UsageError if a partial clone has not downloaded one."""
        sizes = self._answer("cat-file", "--batch-check=%(objectsize)", lines=ids).split()
        if len(sizes) != len(ids):
            fetch = f"git diff --shortstat {commit[:10]}"
            raise UsageError(f"--from: this clone lacks files of {commit[:10]}; {fetch} downloads them")
        return dict(zip(ids, map(int, sizes), strict=True))

    def _answer(self, *words: str, lines: Sequence[str] = ()) -> str:
        """The output of a question that git may answer by failing; empty if it does."""
        try:
            return self._git(*words, lines=lines).strip()
        except UsageError:
            return ""

    def _git(self, *words: str, lines: Sequence[str] = (), into: int = subprocess.PIPE, index: str = "") -> str:
        program = shutil.which("git")
        if program is None:
            raise UsageError("--from needs git to read a revision; install it, or name a folder or a file")
        environment = {name: value for name, value in os.environ.items() if name not in _OTHER_REPOSITORY}
        try:
            done = subprocess.run(
                [program, "-C", str(self.root), "-c", "core.fsmonitor=false", *words],
                env=environment | _OFFLINE | ({"GIT_INDEX_FILE": index} if index else {}),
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
