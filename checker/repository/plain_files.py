"""Separates manifests from the other YAML and JSON files of a folder, such as settings of tools and templates."""

import re
from collections.abc import Collection, Iterator, Sequence
from pathlib import Path

from attrs import Factory

from clusterproof.checker.repository.units import Rendered
from clusterproof.checker.repository.workspace import Workspace
from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.models.kubernetes.manifests.errors import ManifestError, one_line
from clusterproof.models.kubernetes.manifests.files import read_text
from clusterproof.models.kubernetes.manifests.kinds import is_known_group
from clusterproof.models.kubernetes.manifests.resources import Resource, leaves
from clusterproof.notices import Notice
from clusterproof.wording import listed

TEMPLATE = re.compile(r"{{[^{]*?}}|{%")

_TOOL_GROUPS = {"backstage.io", "eksctl.io", "k3d.io", "kops.k8s.io", "kpt.dev", "kustomize.config.k8s.io", "skaffold"}
"""The groups of files that look like objects, and never reach a cluster."""
_TYPE = re.compile(r"\b(?:apiVersion|kind)\b[\"']?\s*:")
_TOP_LEVEL_TYPE = re.compile(r"^(?:- )?[\"'{]*(?:apiVersion|kind)\b", re.MULTILINE)
"""Matches a top-level apiVersion or kind."""
WORKLOAD = re.compile(
    r"\bkind\"?: *[\"']?(Application|DaemonSet|Deployment|HelmRelease|Kustomization|Rollout|StatefulSet)"
)
_YTT = re.compile(r"""^#@ *load\("|^#@overlay/|^[^#"'\n]*: +#@ """, re.MULTILINE)
"""The templates of ytt are valid YAML, because their code stands in comments."""
_EMPTY_LIST = re.compile(r"\s*\[\s*]\s*")
_JSON_LIST = re.compile(r'\s*{\s*"(?:apiVersion|kind)"[^\[]*"items"')
_BEGINNING_BYTES = 4096
_RENDER_IT = "a template; render it, for example with helm template"


@define(eq=False)
class PlainFiles:
    """Reads plain files, and remembers those that are skipped."""

    workspace: Workspace
    _skipped: list[str] = Factory(list)
    _templates: list[str] = Factory(list)
    _at_top: list[str] = Factory(list)
    """The skipped files of a top folder without manifests. They explain an empty result."""

    def render(self, files: Sequence[Path], into: Rendered) -> None:
        """Add the objects of files. Other files are mentioned only if they stand beside manifests."""
        before = len(self._skipped)
        for file in files:
            try:
                into.resources += self._objects(file, into)
            except ManifestError as error:
                into.errors.append(error)
        if not into.resources:
            self._at_top += self._skipped[before:] if files[0].parent == self.workspace.folder else ()
            del self._skipped[before:]

    def warnings(self, used: Collection[str], *, is_empty: bool = True) -> Iterator[str | Notice]:
        """A line for each reason to skip files, except used ones. is_empty: whether no unit was found."""
        others = [each for each in self._at_top * is_empty + self._skipped if each not in used]
        if self._templates:
            yield f"skipped {listed(self._templates)}: {_RENDER_IT}."
        if others:
            yield Notice(one_line(f"skipped {listed(others)}: not a manifest."))

    def _objects(self, file: Path, into: Rendered) -> list[Resource]:
        name = self.workspace.shown(file)
        self.workspace.inside(file)
        text = _text_with_kind(Path(name))
        if text is None:
            self._skipped.append(name)
            return []
        try:
            found = self.workspace.resources(file, text)
            if not found and self.workspace.parsed(text, name):  # it has only empty lists
                return []
            is_template = any("{{" in each.name or each.keys("metadata", "name") for each in found)
            is_template = is_template or (bool(_YTT.search(text)) and not any(map(_has_data, found)))
        except ManifestError:
            found, is_template = [], bool(TEMPLATE.search(text))
            if not is_template and (_TOP_LEVEL_TYPE.search(text) or _JSON_LIST.match(text)):
                raise
        if is_template and WORKLOAD.search(text):
            into.omitted.append(
                Omission(kind="file", name=name, reason=Reason.VARIABLE, detail=_RENDER_IT, source=Source(name, 1))
            )
        elif is_template and _TOP_LEVEL_TYPE.search(text):
            self._templates.append(name)
        elif not is_template and any(map(_is_object, found)):
            return [each for each in found if each.group not in _TOOL_GROUPS]
        elif found or not _TOP_LEVEL_TYPE.search(re.sub(r"(?m)^#.*", "", text)):
            self._skipped.append(name)
        return []


def is_check_file(file: Path) -> bool:
    """Whether a file is named like a check file. Those get no warning beside manifests."""
    return f".{file.name}".endswith((".clusterproof.yaml", ".clusterproof.yml"))


def _text_with_kind(file: Path) -> str | None:
    """The text of a file; None if it is no manifest. Size and encoding are errors only for manifests."""
    try:
        text = read_text(file)
    except ManifestError:
        if b"apiVersion" in _beginning(file):
            raise
        return None
    return text if _TYPE.search(text) or _EMPTY_LIST.fullmatch(text) else None


def _beginning(file: Path) -> bytes:
    try:
        with file.open("rb") as stream:
            return stream.read(_BEGINNING_BYTES)
    except OSError:
        return b"apiVersion"  # it may be a manifest, so the user has to know


def _has_data(document: Resource) -> bool:
    """Whether a document carries templates as its data."""
    return any("#@" in scalar.text for _, scalar, _ in leaves(document.node))


def _is_object(document: Resource) -> bool:
    """Whether a document is, or should be, an API object. Most settings of tools have no metadata."""
    api_version, fields = document.text("apiVersion"), document.keys()
    if (api_version, document.kind) == ("v1", "Config") or document.group in _TOOL_GROUPS:  # the first is a kubeconfig
        return False
    if "metadata" in fields and api_version:
        return api_version == "v1" or "/" in api_version or document.kind in ("Deployment", "Service", "StatefulSet")
    return bool(document.kind) and is_known_group(api_version or "v1") and bool(api_version or "metadata" in fields)
