"""Finds the stored files of all releases, and tells their kinds from their content.

A stored file is named by its path below this folder, without `.gz`, such as `0.4.0/traces/rollout.json`.
"""

import gzip
import re
from collections.abc import Iterable
from functools import cache
from pathlib import Path

FOLDER = Path(__file__).parent
RELEASES = sorted(each.name for each in FOLDER.glob("[0-9]*"))
WITH_PROGRAMS = [each for each in RELEASES if (FOLDER / each / "manual").is_dir()]
"""The releases whose programs keep working."""

KINDS = {
    "trace": (r"\.json$", r'\A{\s*"#meta"'),
    "news": (r"\.json$", r'\A{\s*"news"'),
    "baseline": (r"\.json$", r'"findings"'),
    "saved dump": (r"\.json$", r'"clusterproof/v1"'),
    "log": (r"\.(jsonl|log)$", ""),
    "example": (r"/database/", ""),
    "pinned test": (r"/test_\w+\.py$", r"^ +assert_fixed\("),
    "file of kinds": (r"\.yaml$", r"^- kind: "),
    "check file": (r"\.yaml$", r"^(sources|environments|manifests|target|needs|events|faults|scope|drill):"),
    "input": (r"\.(yaml|py|txt|manifest|sh|gotmpl|tpl)$|/written$", ""),
    "input as JSON": (r"\.json$", r'\A{"apiVersion"'),
}
"""A pattern for the name and one for the content of each kind. The first kind that fits counts."""
OF_PROGRAMS = ("manual", "interface", "workflow.yml")
"""The entries of a release's folder that have only programs and their inputs."""


def content_of(file: Path) -> bytes:
    """Return the bytes that the release has written."""
    return gzip.decompress(file.read_bytes()) if file.suffix == ".gz" else file.read_bytes()


@cache
def kinds() -> dict[str, str | None]:
    """Return the kind of each stored file, or None if no kind fits."""
    found = {}
    for file in sorted(FOLDER.glob("[0-9]*/**/*")):
        path = file.relative_to(FOLDER)
        if file.is_file() and path.parts[1] not in OF_PROGRAMS and "__pycache__" not in path.parts:
            name, text = path.as_posix().removesuffix(".gz"), content_of(file).decode()
            fitting = (
                kind
                for kind, (of_name, of_text) in KINDS.items()
                if re.search(of_name, name) and re.search(of_text, text, re.MULTILINE)
            )
            found[name] = next(fitting, None)
    return found


def stored(kind: str, listed: Iterable[str] = ()) -> list[str]:
    """Return the files of a kind, and those that a test lists, so that it fails for a file that either side lacks."""
    assert kind in KINDS
    return sorted({*listed, *(name for name, each in kinds().items() if each == kind)})


def lines_of(name: str) -> list[str]:
    """Return the lines of a list, such as `0.11.0/interface/flags.txt`, without its comments."""
    return [line for line in (FOLDER / name).read_text(encoding="utf-8").splitlines() if not line.startswith("#")]
