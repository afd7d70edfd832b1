"""Assembles a Helm chart and its dependencies in a scratch folder, so that the user's files stay unchanged.

Source: https://helm.sh/docs/topics/charts/
"""

import json
import re
import shutil
from pathlib import Path
from typing import Any

from attrs import Factory

from clusterproof.checker.repository.helm.remote_charts import RemoteChart, pulled
from clusterproof.checker.repository.isolation.border import GIT
from clusterproof.checker.repository.units import NotRenderedError
from clusterproof.checker.repository.workspace import Workspace
from clusterproof.data_classes import define, frozen
from clusterproof.models.kubernetes.api.omissions import Reason
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.files import ENTRY_LIMIT, is_installed
from clusterproof.models.kubernetes.manifests.resources import Resource

CHART_FILE = "Chart.yaml"
MAX_DEPTH = 10
"""The maximum nesting of dependencies, which stops at charts that depend on each other."""
MAX_BYTES = 2**30
"""The maximum size of a copy. Links can multiply a few files."""

_ESSENTIAL = {CHART_FILE, "charts", "requirements.yaml", "templates", "values.yaml"}
"""Without these parts, Helm would render something else."""


@frozen
class MissingDependency:
    """A dependency that was not fetched."""

    parents: tuple[str, ...]
    """The aliases of the charts between the top chart and the dependency."""
    dependency: Resource


@define
class Assembly:
    """A copy of a chart with its dependencies."""

    copy: Path
    folders: dict[tuple[str, ...], Path] = Factory(dict)
    """The original folders of the chart and its subcharts, by the path of aliases from the top chart."""
    names: dict[str, str] = Factory(dict)
    """The names of the subcharts that have an alias, by that alias."""
    missing: list[MissingDependency] = Factory(list)
    warnings: list[str] = Factory(list)
    files: set[Path] = Factory(set)
    """The originals of its files."""
    entries: int = 0
    size_bytes: int = 0


def assembled(workspace: Workspace, folder: Path) -> Assembly:
    """A copy of a chart with all available dependencies. Raises NotRenderedError and ManifestError."""
    assembly = Assembly(workspace.new_folder() / "chart")
    _copy(workspace, assembly, folder, assembly.copy)
    _complete(workspace, assembly, folder, assembly.copy, ())
    return assembly


def _copy(workspace: Workspace, assembly: Assembly, chart: Path, copy: Path) -> None:
    """Copy a chart. Like Helm, follow its links; the copy has none."""
    pending: list[tuple[Path, Path, tuple[Path, ...]]] = [(chart, copy, (workspace.inside(chart),))]
    while pending:
        folder, target, above = pending.pop()
        target.mkdir(parents=True)
        for path in (each for each in folder.iterdir() if each.name.casefold() != GIT):
            try:
                real = _target_of(workspace, path, above) if path.is_symlink() else above[-1] / path.name
            except ManifestError as error:
                if path.relative_to(chart).parts[0] in _ESSENTIAL:
                    raise
                assembly.warnings.append(f"{error}.")
                continue
            assembly.entries += 1
            assembly.size_bytes += real.stat().st_size
            if assembly.entries > ENTRY_LIMIT or assembly.size_bytes > MAX_BYTES:
                raise NotRenderedError(Reason.FAILED, f"has more than {ENTRY_LIMIT:,} files or {MAX_BYTES >> 30} GiB")
            if real.is_file():
                shutil.copyfile(real, target / path.name)
                assembly.files.add(real)
            elif real.is_dir() and not is_installed(real):
                pending.append((path, target / path.name, (*above, real)))


def _target_of(workspace: Workspace, link: Path, above: tuple[Path, ...]) -> Path:
    """The target of a link. Raises ManifestError. above: the folders through which the link was reached."""
    real = workspace.inside(link)
    if not real.exists() or any(each.is_relative_to(real) for each in above):
        what = "a folder that contains it" if real.exists() else "nothing"
        raise ManifestError(workspace.shown(link), 1, "file", f"is a link to {what}; correct or remove it")
    return real


def _complete(workspace: Workspace, assembly: Assembly, folder: Path, copy: Path, aliases: tuple[str, ...]) -> None:
    """Add the dependencies of a copied chart, as `helm dependency build` would."""
    if len(aliases) > MAX_DEPTH:
        raise NotRenderedError(Reason.FAILED, "its charts depend on each other")
    assembly.folders[aliases] = folder
    file = "requirements.yaml" if (folder / "requirements.yaml").is_file() else CHART_FILE
    written = workspace.document(folder / file)
    inside = {workspace.document(each).text("name"): each.parent for each in folder.glob(f"charts/*/{CHART_FILE}")}
    assembly.folders |= {(*aliases, name): each for name, each in inside.items()}
    kept: list[Any] = []
    for dependency in written.items("dependencies"):
        name = dependency.text("name")
        packed = any(re.fullmatch(rf"{re.escape(name)}-v?\d.*", each.name) for each in folder.glob("charts/*.tgz"))
        source = inside.get(name) or (None if packed else _source_of(workspace, folder, dependency))
        if source is None and not packed:
            assembly.missing.append(MissingDependency(aliases, dependency))
            continue
        kept.append(dependency.value())
        if alias := dependency.text("alias"):
            assembly.names[alias] = name
        if source is not None:
            target = copy / "charts" / (source.name if name in inside else re.sub(r"[^\w-]", "-", name))
            if not target.exists():
                _copy(workspace, assembly, source, target)
            _complete(workspace, assembly, source, target, (*aliases, alias or name))
    if len(kept) < len(written.items("dependencies")):
        _rewrite(copy / file, written, dependencies=kept)


def set_version(workspace: Workspace, assembly: Assembly, version: str) -> None:
    """Change the version of a copied chart. Raises ManifestError."""
    file = assembly.copy / CHART_FILE
    _rewrite(file, workspace.document(file), version=version)


def _rewrite(file: Path, written: Resource, **changed: object) -> None:
    texts = {key: written.text(key) for key in ("version", "appVersion") if written.text(key)}  # 1.10 is no number
    file.write_text(json.dumps({**written.value(), **texts, **changed}), encoding="utf-8")


def _source_of(workspace: Workspace, folder: Path, dependency: Resource) -> Path | None:
    """The folder of a dependency that the chart does not contain; None if it may not be fetched."""
    repository = dependency.text("repository")
    if repository.startswith("file://"):
        found = workspace.inside(folder.resolve() / repository.removeprefix("file://"))
        if not (found / CHART_FILE).is_file():
            raise NotRenderedError(Reason.FAILED, f"{dependency.source}: there is no chart in {repository}")
        return found
    if not (workspace.settings.fetch and repository):
        return None
    name = dependency.text("name")
    locked = (
        workspace.document(folder / "Chart.lock").items("dependencies") if (folder / "Chart.lock").is_file() else []
    )
    version = next((each for each in locked if each.text("name") == name), dependency).text("version")
    return pulled(workspace, RemoteChart(repository, name, version))
