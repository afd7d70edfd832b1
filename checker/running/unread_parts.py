"""Names the parts of the manifests that could not be read, so that a pinned test can go on without the same ones.

A trace was found without these parts, so its steps do not need them. Any other part that cannot be read may be the very
object that the steps are about, and leaving it out would look like a fix. So a name says exactly which part is meant,
where and why. It has no line and no message, because those change with unrelated edits.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from pathlib import Path
from typing import TYPE_CHECKING

from clusterproof.paths import relative_path

if TYPE_CHECKING:
    from clusterproof.checker.inputs.clusters.inputs import Inputs
    from clusterproof.models.kubernetes.api.omissions import Omission


def unread_names(inputs: Inputs, directory: Path) -> list[str]:
    """A name for each of the errors, in their order. directory: what the paths in the names are relative to."""

    def relative(path: str | Path) -> str:
        return Path(relative_path(path, directory)).as_posix()

    units = (unit for each in inputs.folders for unit in each.essential)
    folders = {each: unit.unit.path for unit in units for each in unit.omitted if each.name == unit.unit.name}

    def part(error: Omission) -> str:
        if path := error.name if error.kind == "file" else folders.get(error):
            return f"{error.kind} {relative(path)}"
        name = "/".join(filter(None, (error.kind, error.namespace, error.name)))
        return f"{name} in {relative(error.source.file)}" if error.source else name

    return [f"{part(each)}: {each.reason.value}" for each in inputs.errors]


def errors_named(names: Iterable[str], inputs: Inputs, directory: Path) -> list[Omission]:
    """The errors that have some names. If more errors have a name than it is given, it names none of them."""
    found = unread_names(inputs, directory)
    surplus = Counter(found) - Counter(names)
    return [error for error, name in zip(inputs.errors, found, strict=True) if name not in surplus]
