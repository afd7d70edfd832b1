"""Assembles a Helm chart and its dependencies in a scratch folder, so that the user's files stay unchanged.

Source: https://helm.sh/docs/topics/charts/
"""

from __future__ import annotations

import json
import os
import re
import shutil
from pathlib import Path
from typing import Any

from attrs import Factory

from clusterproof.checker.inputs.repository.units import NotRenderedError
from clusterproof.checker.inputs.repository.workspace import Workspace
from clusterproof.data_classes import define, frozen
from clusterproof.models.kubernetes.api.omissions import Reason
from clusterproof.models.kubernetes.manifests.resources import Resource

CHART_FILE = "Chart.yaml"
MAX_DEPTH = 10
"""The maximum nesting of dependencies, which stops at charts that depend on each other."""

_LOOPBACK = re.compile(r"oci://(127\.0\.0\.1|localhost)[:/]")


@frozen
class RemoteChart:
    """A chart in a repository or registry."""

    repository: str
    name: str
    version: str = ""
    """A version constraint; empty for the latest version."""

    def __str__(self) -> str:
        return f"{self.repository.removesuffix('/')}/{self.name}".removeprefix("/")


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
    missing: list[MissingDependency] = Factory(list)


def pulled(workspace: Workspace, chart: RemoteChart) -> Path:
    """The folder of a downloaded chart. Raises NotRenderedError, also if the user does not allow fetching."""
    if not workspace.settings.fetch:
        raise NotRenderedError(Reason.REMOTE, str(chart))
    key = (chart.repository, chart.name, chart.version)
    if key not in workspace.downloads:
        if chart.repository.startswith(("http://", "https://")):
            where = [f"--repo={chart.repository}", "--", chart.name]
        elif chart.repository.startswith(("@", "alias:")):  # one that the user has added to Helm
            where = ["--", f"{chart.repository.removeprefix('@').removeprefix('alias:')}/{chart.name}"]
        else:
            address = f"oci://{str(chart).removeprefix('oci://')}"
            where = [*(["--plain-http"] if _LOOPBACK.match(address) else []), "--", address]
        folder = workspace.new_folder()
        version = [f"--version={chart.version}"] if chart.version not in ("", "*") else []
        workspace.run([*workspace.command(("helm", "pull")), "--untar", *version, *where], folder, network=True)
        workspace.downloads[key] = next(folder.glob(f"*/{CHART_FILE}"), folder / CHART_FILE).parent
    return workspace.downloads[key]


def assembled(workspace: Workspace, folder: Path) -> Assembly:
    """A copy of a chart with all available dependencies. Raises NotRenderedError and ManifestError."""
    assembly = Assembly(workspace.new_folder() / "chart")
    _copy(workspace, folder, assembly.copy)
    _complete(workspace, assembly, folder, assembly.copy, ())
    return assembly


def _copy(workspace: Workspace, folder: Path, copy: Path) -> None:
    def left_out(parent: str, names: list[str]) -> list[str]:
        """The names not to copy. These include links that loop or leave the repository: a template could print them."""
        links = {name: Path(os.path.realpath(Path(parent, name))) for name in names if Path(parent, name).is_symlink()}
        above = {each.resolve() for each in (Path(parent), *Path(parent).parents)} if links else set[Path]()
        unsafe = (name for name, to in links.items() if to in above or not to.is_relative_to(workspace.root))
        return [".git", "node_modules", *unsafe]

    try:
        shutil.copytree(folder, copy, ignore=left_out, copy_function=shutil.copyfile, ignore_dangling_symlinks=True)
    except shutil.Error as error:
        raise NotRenderedError(Reason.FAILED, f"cannot be copied: {error.args[0][0][2]}") from None
    for each in (copy, *copy.rglob("*/")):
        each.chmod(0o700)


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
        if source is not None:
            target = copy / "charts" / (source.name if name in inside else re.sub(r"[^\w-]", "-", name))
            if not target.exists():
                _copy(workspace, source, target)
            _complete(workspace, assembly, source, target, (*aliases, dependency.text("alias") or name))
    if len(kept) < len(written.items("dependencies")):
        texts = {key: written.text(key) for key in ("version", "appVersion") if written.text(key)}  # 1.10 is no number
        fields = {**written.value(), **texts}
        (copy / file).write_text(json.dumps({**fields, "dependencies": kept}), encoding="utf-8")


def _source_of(workspace: Workspace, folder: Path, dependency: Resource) -> Path | None:
    """The folder of a dependency that the chart does not contain; None if it may not be fetched."""
    repository = dependency.text("repository")
    if repository.startswith("file://"):
        found = (folder / repository.removeprefix("file://")).resolve()
        if not (found / CHART_FILE).is_file():
            raise NotRenderedError(Reason.FAILED, f"{dependency.source}: there is no chart in {repository}")
        return found
    if not workspace.settings.fetch:
        return None
    name = dependency.text("name")
    locked = (
        workspace.document(folder / "Chart.lock").items("dependencies") if (folder / "Chart.lock").is_file() else []
    )
    version = next((each for each in locked if each.text("name") == name), dependency).text("version")
    return pulled(workspace, RemoteChart(repository, name, version))
