"""Finds the dumps in ../shared/cases. Each folder there has an expected.txt, whose lines begin with a command."""

import re
import shlex
from collections.abc import Iterator
from itertools import pairwise
from pathlib import Path

import yaml
from support.harness.shared_folders import CASES
from support.kubernetes.tight_clusters import Asked

_FILE_OPTIONS = ("-f", "--nodes")
_POD = re.compile(rb'\bkind"?: *"?Pod(List)?\b')
_FAILS = ("| exit 1", "| exit 3", "| not exit 0", "| REFUTED", "| not PROVED")
_MAX_BYTES = 20_000


def dumped_cases() -> dict[str, list[str]]:
    """Return the options that give each dump to a command, by a name such as `case:file`."""
    found = {}
    for expected in sorted(CASES.path.glob(CASES.files)):
        folder = expected.parent
        for options in _inputs(expected):
            if any(_has_placed_pods(folder / value) for option, value in options if option in _FILE_OPTIONS):
                name = ":".join((folder.name, *(value for _, value in options)))
                whole = ((option, folder / value if option in _FILE_OPTIONS else value) for option, value in options)
                found[name] = [str(word) for pair in whole for word in pair]
    return found


def failing_dumps() -> dict[str, dict[str, str]]:
    """Return the options of each check that must fail for one event, on one small file with Nodes and pods."""
    found = {}
    for expected in sorted(CASES.path.glob(CASES.files)):
        lines = (e for e in expected.read_text().splitlines() if e.startswith("check ") and e.endswith(_FAILS))
        for words in (shlex.split(each.partition(" | ")[0]) for each in lines):
            if words.count("-f") != 1 or words.count("--event") != 1 or {"--nodes", "--from", "all"} & {*words}:
                continue
            options = dict(pairwise(words))
            file = expected.parent / options["-f"]
            is_small = file.is_file() and file.stat().st_size < _MAX_BYTES
            if is_small and _has_placed_pods(file) and "allocatable" in file.read_text():
                found[f"{file.parent.name}:{file.name}:{options['--event']}"] = options | {"-f": str(file)}
    return found


def question_of(options: dict[str, str]) -> Asked:
    """Return the question of such a check."""
    documents = filter(None, yaml.load_all(Path(options["-f"]).read_text(), yaml.CSafeLoader))
    objects = [item for each in documents for item in each.get("items", [each])]
    namespace = [f"--namespace={options['-n']}"] if "-n" in options else []
    return Asked(options["--event"], objects, options=namespace)


def _inputs(expected: Path) -> Iterator[list[tuple[str, str]]]:
    """Yield the options of each command that say which cluster it is about, unless it is to be refused."""
    for line in expected.read_text().splitlines():
        if line.startswith(("check ", "drill ")) and not line.endswith("| exit 2"):
            words = shlex.split(line.partition(" | ")[0])
            yield [each for each in pairwise(words) if each[0] in (*_FILE_OPTIONS, "-n")]


def _has_placed_pods(path: Path) -> bool:
    texts = (each.read_bytes() for each in (path, *path.rglob("*")) if each.is_file())
    return any(b"nodeName" in each and _POD.search(each) for each in texts)
