"""Other files in a folder of manifests: Helm charts, kustomizations, settings of tools."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from pathlib import Path

from attrs import field

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.manifests.allowance import Allowance
from clusterproof.models.kubernetes.manifests.dumps import parse_manifests
from clusterproof.models.kubernetes.manifests.environments import most_deployed
from clusterproof.models.kubernetes.manifests.errors import ManifestError, one_line
from clusterproof.models.kubernetes.manifests.files import read_text
from clusterproof.models.kubernetes.manifests.kinds import is_known_group
from clusterproof.models.kubernetes.manifests.kustomizations import (
    change_by,
    is_component,
    is_kustomization,
    kustomization_in,
)
from clusterproof.models.kubernetes.manifests.lists import text_at
from clusterproof.models.kubernetes.manifests.yaml_tree import MapNode, Node, parse_documents

CHECK_FILE = ".clusterproof.yaml"
"""The end of the names of check files for pytest, which need no warning beside manifests."""
MOST_NAMES = 3
_TYPE = re.compile(r"\b(?:apiVersion|kind)\b[\"']?\s*:")
_TYPE_OF_ALL = re.compile(r"^(?:- )?[\"'{]*(?:apiVersion|kind)\b", re.MULTILINE)
"""The type of a whole document, and not of something in it."""
_TEMPLATE = re.compile(r"{{.*?}}", re.DOTALL)
_BEGINNING_BYTES = 4096


@define
class FolderFiles:
    """Reads the files of folders, and remembers what is no manifest. named: the folders that the user names."""

    allowance: Allowance
    named: Collection[Path] = ()
    _skipped: list[str] = field(init=False, factory=list)
    _templates: list[str] = field(init=False, factory=list)
    _charts: dict[Path, bool] = field(init=False, factory=dict)
    _listing: list[Path] = field(init=False, factory=list)
    _changing: list[Path] = field(init=False, factory=list)
    _changed: dict[Path, bool] = field(init=False, factory=dict)

    def documents(self, path: Path) -> tuple[Node, ...]:
        """The documents of a file; none if it is not a manifest, or if Helm or kustomize makes manifests of it.

        Raises ManifestError for mistakes, and if kustomize changes a folder that the user names.
        """
        if self._is_changed(path.parent) or self._is_in_chart(path):
            return ()
        if is_kustomization(path) or path.name.endswith(CHECK_FILE):
            return ()
        text = _text_of_manifest(path)
        if text is None:
            self._skipped.append(str(path))
            return ()
        return self._documents(text, str(path))

    def _documents(self, text: str, file: str) -> tuple[Node, ...]:
        try:
            documents = parse_manifests(text, file, self.allowance)
        except ManifestError:
            if _TEMPLATE.search(text):
                self._templates.append(file)
            elif _TYPE_OF_ALL.search(text):
                raise
            else:
                self._skipped.append(file)
            return ()
        if any("{{" in (text_at(node, "metadata", "name") or "") for node in documents):
            self._templates.append(file)
            return ()
        if documents and not any(map(_is_manifest, documents)):
            self._skipped.append(file)
            return ()
        return documents

    def _is_changed(self, folder: Path) -> bool:
        """Whether kustomize changes the manifests of a folder, for its own kustomization or for one above it."""
        if folder not in self._changed:
            above = folder not in self.named and folder != folder.parent and self._is_changed(folder.parent)
            self._changed[folder] = above or self._has_changes(folder)
        return self._changed[folder]

    def _has_changes(self, folder: Path) -> bool:
        file = kustomization_in(folder)
        if file is None:
            return False
        documents = parse_documents(read_text(file), str(file), self.allowance)
        change = change_by(file, documents)
        if change is not None and folder in self.named:
            raise change
        if change is None:
            self._listing.append(file)
        elif not is_component(documents):
            self._changing.append(folder)
        return change is not None

    def _is_in_chart(self, path: Path) -> bool:
        """Whether a file belongs to the templates of a Helm chart; those without any braces are manifests."""
        templates = next((each for each in path.parents if each.name == "templates"), None)
        if templates is None or not (templates.parent / "Chart.yaml").is_file():
            return False
        if templates not in self._charts:
            files = (each for each in templates.rglob("*.y*ml") if each.is_file())
            self._charts[templates] = any(_TEMPLATE.search(read_text(each)) for each in files)
        return self._charts[templates]

    def warnings(self) -> list[str]:
        """What was skipped, in a line for each reason."""
        lines = []
        if self._changing:
            which = f"write -k {most_deployed(self._changing)} to read what it makes"
            lines.append(f"skipped {_listed(self._changing)}: kustomize changes the manifests there; {which}.")
        charts = [templates.parent for templates, is_template in self._charts.items() if is_template]
        if charts:
            render = f"render it with helm template {charts[0]}, and pipe that into -f -"
            lines.append(f"skipped the templates of {_listed(charts)}: a Helm chart; {render}")
        if self._templates:
            lines.append(f"skipped {_listed(self._templates)}: a template; render it, for example with helm template.")
        skipped = [file for file in self._skipped if Path(file).parent not in charts]
        if skipped:
            lines.append(f"skipped {_listed(skipped)}: not a manifest.")
        if self._listing:
            read = "lists files, so the folder was read as it is"
            if len(self._listing) > 1:
                read = "list files, so the folders were read as they are"
            lines.append(f"{_listed(self._listing)} only {read}.")
        return list(map(one_line, lines))


def _text_of_manifest(path: Path) -> str | None:
    """The text of a file, None if it is no manifest. Only manifests have to be short, and UTF-8."""
    try:
        text = read_text(path)
    except ManifestError:
        with path.open("rb") as stream:
            if b"apiVersion" in stream.read(_BEGINNING_BYTES):
                raise
        return None
    return text if _TYPE.search(text) else None


def _is_manifest(node: Node) -> bool:
    """Whether a document is, or should be, an API object. Settings of tools have no metadata."""
    if not isinstance(node, MapNode):
        return False
    api_version, kind = text_at(node, "apiVersion"), text_at(node, "kind")
    if (api_version, kind) == ("v1", "Config"):
        return False  # a kubeconfig
    if {"metadata", "items"} & node.entries.keys():
        return "kind" in node.entries or "apiVersion" in node.entries
    return kind is not None and is_known_group(api_version or "v1")


def _listed(files: Sequence[str | Path]) -> str:
    """The first of the files, and the number of the others."""
    named, more = files[:MOST_NAMES], len(files) - MOST_NAMES
    return ", ".join(map(str, named)) + (f" and {more} more" if more > 0 else "")
