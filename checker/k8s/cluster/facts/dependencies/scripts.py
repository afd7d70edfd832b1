"""Tells the mounted scripts that a pod may run from those that only share their ConfigMap or Secret.

Charts often put the scripts of several workloads into one ConfigMap. A script that is left out here may take a limit
from a proof, so it is left out only if the pod chooses other scripts of that volume, and nothing can mean this one.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from fnmatch import fnmatchcase
from pathlib import PurePosixPath

from clusterproof.checker.k8s.cluster.facts.dependencies.configuration import Configuration, Setting

_SUFFIXES = (".sh", ".bash", ".py")
_OPEN_PART = re.compile(r"\$?\{[^{}]*\}|\$\([^()]*\)|\$\w+|`[^`]*`|\[[^\[\]\s]*\]|\?|\)(?=[\w./-])")
"""Matches a part of a word that is known only when a shell runs, such as a variable."""
_WORD = re.compile(r"[\w./*-]+")


def files_in_use(containers: Sequence[Configuration]) -> list[Setting]:
    """The mounted files of a pod without the scripts that it never runs. One container may copy a file for another."""
    used = [file for each in containers for file in each.files if not _needs_a_caller(file, each)]
    scripts = [file for each in containers for file in each.files if _needs_a_caller(file, each)]
    callers = [one for each in containers for one in (*each.variables, each.command, *each.probes, *each.hooks)]
    called = [*_called(scripts, [*callers, *used])]
    # A volume of which nothing is named must be there for a program in the image.
    chosen_from = {(each.store, each.directory) for each in called}
    used += (each for each in scripts if (each.store, each.directory) not in chosen_from)
    return [*used, *_called([each for each in scripts if each not in used], [*callers, *used])]


def _needs_a_caller(file: Setting, container: Configuration) -> bool:
    """Whether a file is a script that came with a whole ConfigMap or Secret, and that the image would not find."""
    if not (file.directory and _is_script(file)):
        return False
    if PurePosixPath(file.directory).suffix == ".d":  # as /docker-entrypoint-initdb.d, whose files all run
        return False
    if container.has_command:
        return True
    # The entry point of the image may run any script, unless the arguments say which.
    return any(_is_script(each) and each.name in container.command.text for each in container.files)


def _is_script(file: Setting) -> bool:
    return file.name.endswith(_SUFFIXES) or file.text.startswith("#!")


def _called(scripts: Sequence[Setting], callers: Sequence[Setting]) -> Iterator[Setting]:
    """The scripts that the callers may mean, and those that these may mean in turn."""
    while scripts and callers:
        words = {word for each in callers for word in _words(each.text)}
        callers = [each for each in scripts if any(_may_mean(word, each) for word in words)]
        scripts = [each for each in scripts if each not in callers]
        yield from callers


def _words(text: str) -> Iterable[str]:
    """The words of a text as they are written, and with `*` for their open parts."""
    unquoted = re.sub(r"""["']""", "", text)
    return _WORD.findall(f"{text}\n{_OPEN_PART.sub('*', unquoted)}")


def _may_mean(word: str, script: Setting) -> bool:
    """Whether a word names a script, a pattern of its name, or a directory that contains it."""
    directory, _, name = word.rpartition("/")
    if name.lstrip("-") == script.name:  # also in ${START:-a.sh}
        return True
    if script.name in (f"{part}.py" for part in name.split(".")):  # a module, as in an import
        return True
    if "*" in name and (re.search(r"\w", name) or directory.endswith(("*", "."))) and fnmatchcase(script.name, name):
        return True  # as in start-$ROLE.sh, $DIR/* or ./$ROLE, but not a variable alone
    end = word.strip("/*.")
    if "/" not in word or not end:
        return False
    mounted_at = PurePosixPath(script.directory)
    return any(fnmatchcase(str(each), f"*/{end}") for each in (mounted_at, *mounted_at.parents))
