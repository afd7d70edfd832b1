"""What a folder has besides the objects that a drill reads, so that a change to it does not pass without a word."""

import hashlib
from collections.abc import Collection, Iterator
from pathlib import Path

from clusterproof.checker.inputs.repository.deployed import Deployed
from clusterproof.checker.inputs.repository.units import CHART, Rendered, Skipped, Unit
from clusterproof.models.kubernetes.manifests.resources import Resource, leaves

MAX_BYTES = 2**20


def files_of_unrendered(folder: Deployed, deployers: Collection[Resource]) -> Iterator[tuple[Unit, dict[str, str]]]:
    """For each unit with a missing part, or that a guess left out, a checksum of each file that gave no object.

    A file counts once, for the innermost unit that has it.
    """
    read, seen = {Path(each.file).parts[-2:] for unit in folder.units for each in unit.resources}, set[Path]()
    units = [(each.unit, [*_inputs(folder, each, deployers)]) for each in folder.units if each.omitted]
    left_out = (unit for unit, why in folder.skipped.items() if why in (Skipped.UNUSED, Skipped.VARIANT))
    units += ((unit, [_own_files(unit, unit.path)]) for unit in left_out if unit.path)
    for unit, inputs in sorted(units, key=lambda each: -len(each[0].path.parts if each[0].path else ())):
        files = {
            str(path.relative_to(base)): path
            for base, paths in inputs
            for path in paths
            if path.parts[-2:] not in read and path.parts[-1:] not in read and _is_own(path, folder.root)
        }
        yield unit, {name: _checksum(path) for name, path in files.items() if path not in seen}
        seen.update(files.values() if unit.path else ())


def _own_files(unit: Unit, path: Path) -> tuple[Path, list[Path]]:
    """The files of a unit that was left out. Except in a chart, subfolders and other suffixes may be anything."""
    if not path.is_dir():
        return path.parent, [path]
    return path, sorted(path.rglob("*") if unit.kind == CHART else path.glob("*.y*ml"))


def _inputs(folder: Deployed, unit: Rendered, deployers: Collection[Resource]) -> Iterator[tuple[Path, list[Path]]]:
    """Its folder, the values files of its Application, and those of a remote chart in the check file."""
    if (path := unit.unit.path) is not None:
        yield (path, sorted(path.rglob("*"))) if path.is_dir() else (path.parent, [path])
    elif folder.declaration and unit.unit.applied_by == "helm":
        names = [name for each in folder.declaration.sources if each.repository for name in each.values]
        yield folder.path, [folder.path / name.lstrip("/") for name in (folder.declaration.file.name, *names)]
    for each in (each for each in deployers if (each.kind, each.name) == (unit.unit.kind, unit.unit.name)):
        names = [node.text for field, node, _ in leaves(each.node) if field[-1:] == ("valueFiles",)]
        yield folder.root, [folder.root / name.partition("/")[2].lstrip("/") for name in names if name[:1] == "$"]


def _is_own(path: Path, root: Path) -> bool:
    """Whether it is a file of the repository that may be an input: not hidden, no documentation, and not large."""
    try:
        is_hidden = any(part.startswith(".") for part in path.resolve().relative_to(root).parts)
        return not is_hidden and path.suffix != ".md" and path.is_file() and path.stat().st_size <= MAX_BYTES
    except (OSError, ValueError, RuntimeError):  # outside, or no valid path
        return False


def _checksum(path: Path) -> str:
    try:
        return hashlib.sha256(path.read_bytes().replace(b"\r\n", b"\n")).hexdigest()
    except OSError:
        return ""
