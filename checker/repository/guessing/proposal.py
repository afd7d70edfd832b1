"""Turns a guess into the entries of a clusterproof.yaml. What the guess skips becomes an entry that is switched off."""

import os
import shlex
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import closing
from functools import cached_property
from pathlib import Path
from typing import Any

from attrs import Factory, evolve

from clusterproof.checker.repository.deployed import Deployed
from clusterproof.checker.repository.guessing.chart_values import Supplier
from clusterproof.checker.repository.guessing.other_tools import TEMPLATE_ENGINE, Tool
from clusterproof.checker.repository.guessing.reach import has_gitops, may_run_pods
from clusterproof.checker.repository.guessing.recipes import Recipe
from clusterproof.checker.repository.guessing.search import Search
from clusterproof.checker.repository.plain_files import TEMPLATE
from clusterproof.checker.repository.sources import UNKNOWN_VALUES, DeclaredSource
from clusterproof.checker.repository.units import (
    CHART,
    FILES,
    KUSTOMIZATION,
    GuessedNamespace,
    Rendered,
    Skipped,
    Unit,
)
from clusterproof.checker.repository.workspace import Settings, Workspace
from clusterproof.data_classes import define, frozen
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.paths import relative_path
from clusterproof.wording import listed

_TEMPLATE = "it is a template. If it has placeholders for more than images, use a `command` that fills them in"


@frozen(kw_only=True, eq=False, slots=False)
class Entry:
    """A proposed source."""

    fields: Mapping[str, Any]
    """Its keys in the check file."""
    unfinished: Mapping[str, Any] = Factory(dict)
    """Further keys, which are written as comments."""
    doubt: str = ""
    """Why it may not be deployed, or not like this. Then it is commented out."""
    problem: str = ""
    """Why it cannot be read, in the words of a program or a file."""
    is_refused: bool = False
    """Whether a check file with it would be refused for that problem. Then it is commented out, too."""
    to_do: str = ""
    """What the user has to finish or confirm."""
    recipe: Recipe | None = None
    """The repository's own line that deploys it."""
    possible_values: Sequence[str] = ()
    """The files inside a chart that look like values for it."""
    is_question: bool = False
    """Whether only the user can tell that it is deployed."""

    @property
    def is_active(self) -> bool:
        """Whether it is not commented out."""
        return not (self.doubt or self.is_refused)

    @property
    def name(self) -> str:
        """Its path or command."""
        return str(next(iter(self.fields.values())))

    def with_namespace(self, guess: GuessedNamespace | None) -> Entry:
        """The entry with a guessed namespace, which the user is asked to confirm."""
        if not (guess and guess.name):
            return self
        key, to_do = "namespace", "The namespace is a guess. Make sure that it is the right one."
        if guess.is_made_up:
            key, to_do = "made_up_namespace", "This source collides with another one. Set its real `namespace`."
        return evolve(self, fields={**self.fields, key: guess.name}, to_do=f"{self.to_do} {to_do}".strip())

    @cached_property
    def source(self) -> DeclaredSource:
        """The source that a check file with this entry declares."""
        return DeclaredSource(
            kind=next(iter(self.fields)),
            text=self.name.strip(),
            namespace=self.fields.get("namespace") or self.fields.get("made_up_namespace", ""),
            is_namespace_made_up="made_up_namespace" in self.fields,
            is_optional=self.fields.get("optional", False),
            values=self.fields.get("values", ()),
            assignments=self.fields.get("set", ()),
            place=Source(self.name, 1),
        )


@frozen(kw_only=True)
class Proposal:
    """The proposed sources of one environment."""

    environment: str
    environments: Sequence[str]
    entries: Sequence[Entry]
    excluded: Sequence[str]
    recipes: Sequence[Recipe]
    """The repository's own commands that deploy something, the most likely first."""
    guess: Deployed
    """What the commands read without a check file."""

    @property
    def active(self) -> list[Entry]:
        """The entries that are not commented out."""
        return [each for each in self.entries if each.is_active]


def proposal_for(folder: Path, settings: Settings) -> Proposal:
    """Guess what a folder deploys in one environment. Its entries have not been tried yet."""
    with closing(Workspace(folder, settings)) as workspace:
        search = Search.of(workspace)
        try:
            deployed = search.guess()
            entries = [*_Proposer(search, deployed).entries()]
        except ManifestError as error:  # the user can still write a command
            deployed = Deployed(units=())
            entries = [Entry(fields={"path": "."}, problem=f"it {error.message}", is_refused=True)]
        commands = [each for each in search.values.recipes if each.is_command]
        return Proposal(
            environment=deployed.environment or settings.environment,
            environments=deployed.environments,
            entries=entries,
            excluded=_excluded(deployed),
            recipes=sorted(commands, key=lambda each: (each.is_documentation, search.values.distance_of(each))),
            guess=deployed,
        )


def _excluded(deployed: Deployed) -> list[str]:
    """The Flux and Argo CD objects that belong to other environments, or repeat other units."""
    used = {(each.unit.kind, each.unit.name) for each in deployed.units}
    units = (unit for unit, why in deployed.skipped.items() if why is not Skipped.DESTINATION)  # a check splits them
    skipped = {(each.kind, each.name) for each in units if each.kind not in (FILES, KUSTOMIZATION, CHART)}
    return [f"{kind}/{name}" for kind, name in sorted(skipped - used)]


@define(eq=False, slots=False)
class _Proposer:
    """Makes the entries for a search that is complete."""

    search: Search
    deployed: Deployed
    _listed: set[Path] = Factory(set)

    def entries(self) -> Iterator[Entry]:
        """The units that were read, the commands for other tools, and the units that were skipped."""
        for each in self._roots:
            doubt = self._doubt(each)
            # The trial places the charts, because only it renders them with the values of their recipes.
            namespace = each.assumed_namespace if each.unit.kind == CHART else each.likely_namespace
            apart = each.guessed_namespace if each.made_up_namespace and each.unit.kind != CHART else None
            for entry in self._entries_of(each.unit, whole_folders=not (doubt or namespace or apart)):
                fields = {**entry.fields, **({"namespace": namespace} if namespace else {})}
                to_do = f"Remove this source unless you deploy it: {doubt}." if doubt else ""
                to_do = f"{to_do} {entry.to_do}".strip()  # it stays, because without the file its flaws fail the run
                yield evolve(entry, fields=fields, to_do=to_do, is_question=bool(doubt)).with_namespace(apart)
        yield from self._commands()
        yield from self._skipped()

    def _skipped(self) -> Iterator[Entry]:
        skipped = [each for each in self.deployed.skipped.items() if each[0].kind in (FILES, KUSTOMIZATION, CHART)]
        for unit, why in sorted(skipped, key=lambda each: each[1] is Skipped.FIXTURE):
            recipe = self._command_for(unit) if why is Skipped.UNUSED else None
            for each in self._entries_of(unit, whole_folders=False) if why is not Skipped.ENVIRONMENT else ():
                if recipe is not None:  # people apply it by hand, beside Flux or Argo CD
                    yield evolve(
                        each,
                        recipe=recipe,
                        to_do="Remove this source if the command that deploys it is no longer in use.",
                    )
                else:
                    yield evolve(each, doubt=why.value, is_question=why is Skipped.UNUSED)

    @cached_property
    def _roots(self) -> list[Rendered]:
        """The units from which all others follow, including those that Flux or Argo CD render again."""
        parents = self.search.tree.parents
        self_made = {(each.unit.kind, each.unit.name) for each, above in parents.items() if above is each}
        return [
            each
            for each in self.search.read
            if each in self.deployed.units
            or (each.unit not in self.deployed.skipped and any((r.kind, r.name) in self_made for r in each.resources))
        ]

    @cached_property
    def _weights(self) -> Counter[Rendered]:
        return self.search.weights()

    def _doubt(self, root: Rendered) -> str:
        """Why a unit that was read may not be deployed: nothing reaches it, or it lies apart from a main unit."""
        if self.search.read[root] is self.search.dump:
            return ""
        if root.script or not may_run_pods(root):  # without its budgets or classes, others would get wrong answers
            return ""
        if root.is_unreached and has_gitops(self.search.tree):  # a script is often for one part only
            return "Flux or Argo CD deploys other sources, but nothing refers to this one"
        main = next((each for each in self._weights if self._weights[each] > self._weights.total() / 2), None)
        if main is None or root not in self.deployed.doubtful or main.unit.path is None or root.unit.path is None:
            return ""
        is_near = len({self._relative(each).partition("/")[0] for each in (main.unit.path, root.unit.path)}) == 1
        if is_near or self._command_for(root.unit):
            return ""
        return "most workloads are in another top-level folder"

    def _command_for(self, unit: Unit) -> Recipe | None:
        """A command without variables that deploys a unit, also in a manual."""
        literal = (e for e in self.search.values.recipes if e.is_command and "$" not in e.text)
        return next((e for e in literal if unit.path and e.names(unit.path, self.search.workspace.folder)), None)

    def _entries_of(self, unit: Unit, *, whole_folders: bool) -> Iterator[Entry]:
        assert unit.path is not None
        if unit.kind == CHART:
            yield self._chart(unit.path)
        elif unit.kind == KUSTOMIZATION:
            yield Entry(fields={"kustomization": self._relative(unit.path)})
        else:
            yield from (Entry(fields={"path": each}) for each in self._paths(unit, whole_folders=whole_folders))

    def _paths(self, unit: Unit, *, whole_folders: bool) -> list[str]:
        """The fewest paths that name the files of a unit and nothing doubtful. A folder also covers future files."""
        assert unit.path is not None
        if (dump := self.search.dump) and dump.unit == unit:
            has_other_units = bool(self.search.candidates.found)
            return [*map(self._relative, filter(self._may_be_manifest, dump.files))] if has_other_units else ["./"]
        files = next((each.files for each in self.search.candidates.found if each.unit == unit), None) or [unit.path]
        top, folder = self.search.workspace.folder, files[0].parent
        inner = [each for each in (folder, *folder.parents) if top in each.parents]
        if not self._listed.isdisjoint(inner) and whole_folders:
            return []
        clean = [each for each in inner if whole_folders and self._has_only_deployed_files(each)]
        if clean:
            below = [each for each in self._plain_folders if each.is_relative_to(clean[-1])]
            widest = Path(os.path.commonpath(below or [folder]))
            self._listed.add(widest)
            return [f"{self._relative(widest)}/"]
        manifests = [*filter(self._may_be_manifest, files)]
        if len(files) > 1 and {each for each in self.search.values.files if each.parent == folder} <= {*files}:
            return [self._relative(folder / f"*{suffix}") for suffix in dict.fromkeys(e.suffix for e in manifests)]
        return [*map(self._relative, manifests)]

    def _may_be_manifest(self, file: Path) -> bool:
        return "apiVersion" in self.search.workspace.text_or_nothing(file)

    @cached_property
    def _plain_folders(self) -> dict[Path, Sequence[Path]]:
        """The files of the units of plain files that are not in doubt and need no `namespace`, by their folder."""
        plain = (each for each in self._roots if each.unit.kind == FILES)
        units = (each for each in plain if not (self._doubt(each) or each.likely_namespace or each.made_up_namespace))
        found: dict[Path, Sequence[Path]] = {}
        for files in (self.search.read[each].files for each in units):
            found[files[0].parent] = [*found.get(files[0].parent, ()), *files]
        return found

    def _has_only_deployed_files(self, folder: Path) -> bool:
        inside = (each for each in self.search.values.files if each.is_relative_to(folder))
        others = (each for each in inside if each not in self._plain_folders.get(each.parent, ()))
        return not any(each.stem.lower() == "kustomization" or self._may_be_manifest(each) for each in others)

    def _chart(self, chart: Path) -> Entry:
        """A chart with the values that its recipe names, or else with those of the environment."""
        values, fields = self.search.values, dict[str, Any](chart=self._relative(chart))
        rendered = (each for each in self.search.read if each.unit.path == chart)
        if failed := [self._relative(file) for each in rendered for file in each.failed_values]:
            to_do = f"The chart does not render with {listed(failed)}, so its default values are used. Set `values`."
            return Entry(fields=fields, unfinished={"values": failed}, to_do=to_do)
        supplier, own = values.supplier(chart), values.own(chart)
        recipe = supplier.recipe if supplier else None
        if recipe is not None and (tool := self.search.tools.get(recipe.file)) and tool.command:
            return Entry(fields=fields, doubt=f"{self._relative(recipe.file)} deploys it")
        files = [*map(self._relative, (supplier.files if supplier and (recipe or not own) else ()) or own)]
        if not files and recipe is not None and (not recipe.is_command or recipe.has_values_files):
            files = [UNKNOWN_VALUES]
        more = {
            "namespace": recipe and recipe.option("-n", "--namespace"),
            "values": files,
            "set": [*supplier.assignments] if supplier else [],
        }
        fields |= {key: value for key, value in more.items() if value}
        unfinished: dict[str, Any] = {}
        if UNKNOWN_VALUES in files:  # with `set` alone, a drill would not say that the values are the defaults
            unfinished = {key: fields.pop(key) for key in ("values", "set") if key in fields}
        to_do, inside = _values_to_do(supplier, own, files), [*map(self._relative, values.inside(chart))]
        return Entry(fields=fields, unfinished=unfinished, recipe=recipe, to_do=to_do, possible_values=inside)

    def _commands(self) -> Iterator[Entry]:
        """An entry for each file of another tool. Of the commands, only the most likely complete one is switched on."""
        tools, distance = self.search.tools, self.search.values.distance
        files = sorted(tools, key=lambda each: (distance(self._relative(each)), len(each.parts)))
        first = next((each for each in files if tools[each].is_complete), None)
        found: dict[str, Entry] = {}
        for entry in (self._command(each, tools[each], is_first=each == first) for each in files):
            found.setdefault(entry.doubt if entry.name == "..." else entry.name, entry)
        yield from found.values()

    def _command(self, file: Path, tool: Tool, *, is_first: bool) -> Entry:
        name, folder = self._relative(file), self._relative(file.parent)
        if tool.name == TEMPLATE_ENGINE and not TEMPLATE.search(self.search.workspace.text_or_nothing(file)):
            # Such a template is valid YAML, but what fills it in may be for another stage, or repeat another source.
            if self.search.values.distance(name) < 2:
                return Entry(fields={"path": name}, doubt=_TEMPLATE, is_question=True)
            return Entry(fields={"path": name}, doubt=Skipped.ENVIRONMENT.value)
        if not tool.command:
            return Entry(fields={"chart": "..."}, doubt=f"{tool.name} deploys from {folder}. List its charts here")
        whole = folder if file.parent.suffix == ".d" else name
        fields = {"command": tool.command.format(file=shlex.quote(whole), folder=shlex.quote(folder))}
        if is_first:
            return Entry(fields=fields, to_do="Add your environment. Make sure that the command changes nothing.")
        return Entry(fields=fields, doubt=f"{tool.name} renders it. Complete the command to use it")

    def _relative(self, path: Path) -> str:
        return Path(relative_path(path, self.search.workspace.folder)).as_posix()


def _values_to_do(supplier: Supplier | None, own: Sequence[Path], files: Sequence[str]) -> str:
    if UNKNOWN_VALUES in files:
        return "List the values files with which you deploy this chart. Until then, its default values are used."
    if supplier is not None and supplier.recipe is not None:
        return "Make sure that `values` and `set` match the way you deploy this chart."
    return "The values file is a guess. Make sure that it is the right one." if supplier is not None and not own else ""
