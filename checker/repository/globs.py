"""Matches paths against patterns in which `**` stands for any number of folders."""

import os
import re
from collections.abc import Sequence
from fnmatch import fnmatchcase
from pathlib import Path, PurePath

from clusterproof.checker.repository.isolation.border import GIT
from clusterproof.checker.repository.workspace import Workspace

MAX_ALTERNATIVES = 1_000

_BRACES = re.compile(r"{([^{}]*)}")


def is_pattern(text: str) -> bool:
    """Whether a path has wildcards."""
    return bool(re.search(r"[*?\[]", text))


def files_matching(workspace: Workspace, pattern: Path) -> list[Path]:
    """The files that an absolute pattern names, in the order of Go's doublestar. Raises ManifestError.

    Each folder's own files come before those of its subfolders.
    """
    pattern = Path(os.path.normpath(pattern))
    start = next(each for each in pattern.parents if each.is_dir())
    top, wanted = workspace.inside(start), alternatives(pattern.relative_to(start).as_posix())
    found: list[Path] = []
    for folder, folders, names in os.walk(top):
        folders[:] = sorted(each for each in folders if each != GIT)
        paths = (Path(folder, name) for name in sorted(names))
        found += (each for each in paths if any(_matches(each.relative_to(top).parts, one) for one in wanted))
    return found


def matches_as_text(path: str, pattern: str) -> bool:
    """Whether a path matches a pattern in which `*` also stands for slashes, as in Argo CD's `include`.

    >>> matches_as_text("eu/blue.out.yaml", "*{common,blue}.out.yaml")
    True
    >>> matches_as_text("a.yaml", "a.yaml,b.yaml")  # in gobwas/glob, a comma separates only between braces
    False
    """
    return any(fnmatchcase(path, each) for each in alternatives(pattern))


def is_ignored(file: PurePath, rules: Sequence[tuple[PurePath, str]]) -> bool:
    """Whether rules like those of .gitignore exclude a file. The last rule that matches decides.

    rules: each with the folder that it is written for, which is above the file.
    """
    for folder, rule in reversed(rules):
        pattern, parts = rule.removeprefix("!").rstrip("/"), file.relative_to(folder).parts
        pattern = pattern.lstrip("/") if "/" in pattern else f"**/{pattern}"
        if any(_matches(parts[:length], pattern) for length in range(1, len(parts) + 1 - rule.endswith("/"))):
            return not rule.startswith("!")
    return False


def alternatives(pattern: str) -> list[str]:
    """The patterns that `{a,b}` stands for."""
    done, pending = list[str](), [pattern]
    while pending:
        text = pending.pop()
        if (found := _BRACES.search(text)) is None:
            done.append(text)
        else:
            pending += (text[: found.start()] + each + text[found.end() :] for each in found[1].split(","))
        if len(done) + len(pending) > MAX_ALTERNATIVES:
            raise ValueError(f"a pattern has more than {MAX_ALTERNATIVES:,} alternatives")
    return done


def _matches(parts: Sequence[str], pattern: str) -> bool:
    reached = {0}
    for wanted in pattern.replace("[^", "[!").split("/"):
        if wanted == "**":
            reached = {*range(min(reached, default=len(parts) + 1), len(parts) + 1)}
        else:
            reached = {each + 1 for each in reached if each < len(parts) and fnmatchcase(parts[each], wanted)}
    return len(parts) in reached
