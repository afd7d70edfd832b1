"""Renders the sources that a check file declares. Nothing is guessed: no environment, no variant and no values."""

import os
import re
import shutil
from collections.abc import Collection, Iterable, Iterator
from contextlib import closing
from fnmatch import fnmatchcase
from functools import partial
from pathlib import Path

from attrs import Factory, evolve

from clusterproof.checker.repository.deployed import Deployed, deployed_of
from clusterproof.checker.repository.gitops.gitops import UnitTree, rendered
from clusterproof.checker.repository.helm.charts import CHART_FILE
from clusterproof.checker.repository.helm.standalone_charts import render_chart
from clusterproof.checker.repository.isolation.processes import Limits, ProgramError, run_program
from clusterproof.checker.repository.kustomizations import NAMES, kustomization_in
from clusterproof.checker.repository.kustomize import render_kustomization
from clusterproof.checker.repository.plain_files import PlainFiles, is_check_file
from clusterproof.checker.repository.sources import UNKNOWN_VALUES, Declaration, DeclaredSource
from clusterproof.checker.repository.units import (
    CHART,
    COMMAND,
    FILES,
    KUSTOMIZATION,
    GuessedNamespace,
    NotRenderedError,
    Rendered,
    Skipped,
    Unit,
)
from clusterproof.checker.repository.workspace import Settings, Workspace
from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api.omissions import Reason
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.files import SUFFIXES, files_in
from clusterproof.models.kubernetes.manifests.resources import Resource, in_default_namespace, with_lines_of
from clusterproof.paths import relative_path

COMMAND_LIMITS = Limits()
MAX_ERROR_LENGTH = 600
"""How much of the end of a command's error output is shown."""


def read_declared(declaration: Declaration, settings: Settings) -> Deployed:
    """Render the sources, and all that their Flux and Argo CD objects deploy. Raises ManifestError for a wrong path."""
    with closing(Workspace(declaration.file.parent, settings)) as workspace:
        tree = _DeclaredTree.of(workspace)
        tree.excluded = declaration.excluded
        workspace.excludes = tree.excludes
        reader = _Reader(workspace, tree, PlainFiles(workspace))
        roots = [unit for source in declaration.sources for unit in reader.units(source)]
        for each in roots:
            tree.add(each)
        tree.follow()
        for each in reader.unlisted():
            tree.add(each)
        tree.keep_one_destination()
        failed = (each for each in roots if each in tree.parents and (each.unit.kind == FILES or not each.resources))
        return deployed_of(
            tree,
            [*reader.plain.warnings(tree.values_files()), *_idle_patterns(declaration, tree.matched)],
            declaration=declaration,
            environment=declaration.environment,
            environments=declaration.environments,
            has_requested_environment=False,
            essential=[each for each in failed if not (each.listed_as and each.listed_as.is_optional)],
        )


def refusal_of(source: DeclaredSource, workspace: Workspace) -> str:
    """Why a check file with this source would be refused; empty if it would not. No program runs."""
    reader = _Reader(workspace, _DeclaredTree.of(workspace), PlainFiles(workspace), renders=False)
    try:
        list(reader.units(source))
    except ManifestError as error:
        return error.message
    return ""


def _idle_patterns(declaration: Declaration, matched: Collection[str]) -> Iterator[str]:
    """A warning for each pattern that excludes nothing. A path that exists may belong to another environment."""
    file = declaration.file
    for pattern, line in declaration.excluded.items():
        if pattern not in matched and not os.path.lexists(file.parent / pattern):
            advice = "write a path relative to this file, or Kind/name"
            yield f"{file}:{line}: exclude: {pattern} matches nothing that was read; {advice}."


@define(eq=False)
class _DeclaredTree(UnitTree):
    """Accepts every unit, without the objects that the user excludes."""

    excluded: Collection[str] = ()
    matched: set[str] = Factory(set)
    """The patterns that have excluded something."""

    def add(self, new: Rendered, parent: Rendered | None = None) -> None:
        """Accept a unit."""
        dropped = {each for each in new.resources if self._excludes_object(each)}
        self.skipped |= {Unit(each.kind, each.name): Skipped.EXCLUDED for each in new.resources if each in dropped}
        new.resources = [each for each in new.resources if each not in dropped]
        self.accept(new, parent)

    def excludes(self, path: Path) -> bool:
        """Whether a file or one of its folders is excluded."""
        relative = Path(relative_path(path, self.kustomizations.workspace.folder))
        return self._matches(*(each.as_posix() for each in (relative, *relative.parents[:-1])))

    def _excludes_object(self, resource: Resource) -> bool:
        names = f"{resource.kind}/{resource.name}", f"{resource.kind}/{resource.namespace}/{resource.name}"
        return bool(self.excluded) and (self._matches(*names) or self.excludes(Path(resource.file).resolve()))

    def _matches(self, *names: str) -> bool:
        found = {e for e in self.excluded for name in names if fnmatchcase(name, e.removeprefix("./").rstrip("/"))}
        self.matched |= found
        return bool(found)


@define(eq=False)
class _Reader:
    """Turns sources into units."""

    workspace: Workspace
    tree: _DeclaredTree
    plain: PlainFiles
    renders: bool = True
    """False leaves charts, kustomizations and commands empty."""
    _passed: dict[Path, DeclaredSource] = Factory(dict)
    """The charts and kustomizations below the folders of plain files."""

    def units(self, source: DeclaredSource) -> Iterator[Rendered]:
        """Render a source. Raises ManifestError if one of its paths is wrong."""
        for file in source.values:
            if file != UNKNOWN_VALUES:
                self._existing(source, file)
        if source.kind == COMMAND:
            found = [self._rendered(Unit(COMMAND, source.text), source)]
        elif source.repository:
            found = [self._rendered(Unit(CHART, source.release or source.text), source)]
        else:
            paths = [each for each in self._matching(source) if not self.tree.excludes(each)]
            found = [unit for each in paths if each.is_dir() for unit in self._folder(each, source)]
            if loose := [each for each in paths if not each.is_dir()]:
                self._require(source.kind == "path", source, "is no folder; write the folder")
                found += self._files(loose, source)
        for each in found:
            each.resources = [in_default_namespace(one, source.namespace) for one in each.resources]
            each.listed_as = source
            if source.is_namespace_made_up:
                each.guessed_namespace = GuessedNamespace(source.namespace, is_made_up=True)
            yield each

    def unlisted(self) -> Iterator[Rendered]:
        """An omission for each chart and kustomization below a folder of plain files that nothing has rendered."""
        reached = {folder for each in self.tree.parents for folder in (each.unit.path, *each.folders) if folder}
        for folder, source in self._passed.items():
            if not any(each.is_relative_to(folder) for each in reached):
                unit = Unit(_kind_of(folder), self.workspace.shown(folder), folder)
                yield Rendered(
                    unit, omitted=[NotRenderedError(Reason.UNLISTED, "").omission(unit, source.place)], listed_as=source
                )

    def _folder(self, folder: Path, source: DeclaredSource) -> list[Rendered]:
        kind = _kind_of(folder) if source.kind == "path" else source.kind
        if kind == FILES:
            return self._files(self._files_below(folder, source), source)
        if kind == CHART:
            self._require((folder / CHART_FILE).is_file(), source, f"has no {CHART_FILE}; write the chart's folder")
        else:
            self._require(bool(kustomization_in(folder)), source, f"has no {NAMES[0]}; write path: for plain files")
        name = self.workspace.shown(folder) + (f" as {source.release}" if source.release else "")
        return [self._rendered(Unit(kind, name, folder), source)]

    def _files_below(self, top: Path, source: DeclaredSource) -> Iterator[Path]:
        """The manifests in a folder and its subfolders, except those of charts and kustomizations."""
        found = files_in(Path(self.workspace.shown(top)), follows=self.workspace.border.holds)
        if found.unreadable:
            raise found.unreadable[0]
        for link in (each.parent.resolve() / each.name for each in found.links):
            if not self.tree.excludes(link):
                self.workspace.inside(link)  # raises the error that says where it leads
        for file in (each.parent.resolve() / each.name for each in found.files):
            owners = [each for each in file.parents if top in each.parents and _kind_of(each) != FILES]
            if self.tree.excludes(file) or is_check_file(file):
                continue
            if owners:
                self._passed.setdefault(owners[-1], source)
            else:
                yield file

    def _files(self, files: Iterable[Path], source: DeclaredSource) -> list[Rendered]:
        """A unit for each folder, so that Flux and Argo CD can replace those that they render again."""
        folders: dict[Path, list[Path]] = {}
        for file in files:
            self._require(file.name not in (*NAMES, CHART_FILE), source, f"names {file.name}; write its folder")
            folders.setdefault(file.parent, []).append(file)
        found: list[Rendered] = []
        for folder, inside in folders.items():
            path = inside[0] if len(inside) == 1 and inside[0].suffix not in SUFFIXES else folder
            found.append(Rendered(Unit(FILES, self.workspace.shown(path), path)))
            self.plain.render(inside, found[-1])
        has_any = any(each.resources or each.omitted or each.errors for each in found)
        self._require(has_any or not folders, source, "has no manifests; correct it, or remove the line")
        return found

    def _rendered(self, unit: Unit, source: DeclaredSource) -> Rendered:
        if not self.renders:
            return Rendered(unit)
        self.workspace.settings.progress(unit.name)
        return rendered(unit, source.place, partial(self._render, source))

    def _render(self, source: DeclaredSource, into: Rendered) -> None:
        folder = into.unit.path
        if UNKNOWN_VALUES in source.values and not (self.workspace.folder / UNKNOWN_VALUES).exists():
            raise NotRenderedError(Reason.FAILED, f"{UNKNOWN_VALUES} does not exist; write your values files there")
        if into.unit.kind == COMMAND:
            into.resources += _printed_by(self.workspace, source)
        elif folder is None or into.unit.kind == CHART:
            render_chart(self.workspace, evolve(source, text=str(folder or source.text)), into)
        elif file := kustomization_in(folder):
            render_kustomization(self.workspace, self.tree.kustomizations.of(file), into)

    def _matching(self, source: DeclaredSource) -> list[Path]:
        """The files and folders that a path names. `*` stands for any part of one name."""
        self._require("**" not in source.text, source, "has **; write the folder, which includes its subfolders")
        found = [self.workspace.folder]
        for part in Path(source.text).parts if "*" in source.text else ():
            inside = (self._inside(source, each) for each in found)
            found = [one for each in inside for one in _children(each, part)]
        self._require(bool(found), source, "matches nothing; paths are relative to this file")
        if "*" not in source.text:
            return [self._existing(source, source.text)]
        return [self._inside(source, each) for each in found if not is_check_file(each)]

    def _existing(self, source: DeclaredSource, text: str) -> Path:
        named = evolve(source, text=text)
        path = self._inside(named, self.workspace.folder / text)
        self._require(os.path.lexists(path), named, "does not exist; paths are relative to this file")
        return path

    def _inside(self, source: DeclaredSource, path: Path) -> Path:
        try:
            return self.workspace.inside(path)
        except ManifestError as error:
            raise _wrong(source, error.message) from None

    @staticmethod
    def _require(condition: bool, source: DeclaredSource, message: str) -> None:
        if not condition:
            raise _wrong(source, message)


def _wrong(source: DeclaredSource, message: str) -> ManifestError:
    return ManifestError(source.place.file, source.place.line, source.kind, f"{source.text} {message}")


def _kind_of(folder: Path) -> str:
    return KUSTOMIZATION if kustomization_in(folder) else CHART if (folder / CHART_FILE).is_file() else FILES


def _children(folder: Path, pattern: str) -> list[Path]:
    """The entries of a folder that match a pattern. As in a shell, `*` matches no leading dot."""
    if "*" not in pattern:
        return [folder / pattern] if os.path.lexists(folder / pattern) else []
    names = sorted(each.name for each in folder.iterdir()) if folder.is_dir() else []
    return [folder / each for each in names if fnmatchcase(each, pattern) and (each[0] != "." or pattern[0] == ".")]


def _printed_by(workspace: Workspace, source: DeclaredSource) -> list[Resource]:
    """Run a command, and return its objects with the line of the command. Raises NotRenderedError."""
    if not workspace.settings.commands:
        raise NotRenderedError(Reason.NO_CONSENT, "")
    workspace.ran_programs = True
    # Without pipefail, `missing-program | envsubst` would succeed and print nothing.
    shell = ["bash", "-e", "-o", "pipefail", "-c"] if shutil.which("bash") else ["sh", "-e", "-c"]
    try:
        text = run_program([*shell, source.text], workspace.folder, limits=COMMAND_LIMITS)
    except ProgramError as error:
        raise _failure(error, shell[0]) from None
    nodes = workspace.objects_in(text, "its output")
    found = [Resource(with_lines_of(each, None, source.place.line), source.place.file) for each in nodes]
    if not any(each.kind for each in found):
        raise NotRenderedError(Reason.FAILED, "it printed no manifests on standard output")
    return found


def _failure(error: ProgramError, shell: str) -> NotRenderedError:
    if missing := re.search(r"(\S+): (command )?not found$", error.errors, re.MULTILINE):
        return NotRenderedError(Reason.NO_PROGRAM, f"{missing[1]} is not installed")
    said = " ".join(error.errors.split())
    detail = f"it failed: {'...' * (len(said) > MAX_ERROR_LENGTH)}{said[-MAX_ERROR_LENGTH:]}"
    return NotRenderedError(Reason.FAILED, detail if said else error.detail.replace(shell, "it", 1))
