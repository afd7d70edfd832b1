"""Guesses the values of a chart, and finds signs that something else supplies them."""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from functools import cached_property
from pathlib import Path

from clusterproof.checker.inputs.repository.candidates import is_test, values_of
from clusterproof.checker.inputs.repository.charts import CHART_FILE
from clusterproof.checker.inputs.repository.environments import PRODUCTION, Environments, stage_of
from clusterproof.checker.inputs.repository.recipes import Recipe, recipes_in
from clusterproof.checker.inputs.repository.workspace import Workspace
from clusterproof.data_classes import define, frozen
from clusterproof.models.kubernetes.api import Source

_TOP_KEY = re.compile(r"^([\w-]+):", re.MULTILINE)
_DEPENDENCY = re.compile(r"^[ -]+(?:name|alias): *[\"']?([\w-]+)", re.MULTILINE)


@frozen
class Supplier:
    """Something outside a chart that gives it values."""

    place: Source
    files: Sequence[Path]
    """The values files, as far as they can be told."""
    recipe: Recipe | None = None


@define(eq=False, slots=False)
class ChartValues:
    """The values of the charts in one folder."""

    workspace: Workspace
    environments: Environments
    files: Sequence[Path] = ()
    """All YAML files of the folder."""

    @cached_property
    def recipes(self) -> list[Recipe]:
        """The recipes of the folder, except those of tests and examples."""
        return [each for each in recipes_in(self.workspace) if not is_test(self._relative(each.file))]

    def own(self, chart: Path) -> list[Path]:
        """The values files in a chart that are named after the chosen environment."""
        chosen = self.environments.chosen_in(chart)
        return [file for alternative, file in values_of(chart).items() if alternative.name == chosen]

    def supplier(self, chart: Path) -> Supplier | None:
        """The recipe that gives a chart values, else a file beside the chart that looks like its values."""
        naming = (each for each in self.recipes if each.names(chart, self.workspace.folder))
        giving = [each for each in naming if each.gives_values and not each.is_documentation]
        recipe = min(giving, key=lambda each: self._distance(f"{each.file.name} {each.text}"), default=None)
        named = [file for each in (recipe.yaml_files() if recipe else ()) for file in self._best(each, chart)]
        files = [each for each in dict.fromkeys(named) if each != chart / "values.yaml"] or self._beside(chart)
        if recipe is not None:
            return Supplier(recipe.place, files, recipe)
        return Supplier(Source(self.workspace.shown(files[0]), 1), files) if files else None

    def _best(self, pattern: str, chart: Path) -> list[Path]:
        """The file for a pattern that is nearest to the chosen environment and to the chart."""
        found = [each for each in self.files if each.match(pattern)]
        found = [each for each in found if "*" not in pattern or self._distance(self._relative(each)) < 2]
        found.sort(key=lambda each: (self._distance(self._relative(each)), os.path.relpath(each, chart).count("..")))
        return found[:1]

    def _beside(self, chart: Path) -> list[Path]:
        """The file outside any chart that is named after the chosen stage, and has mostly keys of this chart."""
        text_of = self.workspace.text_or_nothing
        known = {*_TOP_KEY.findall(text_of(chart / "values.yaml")), *_DEPENDENCY.findall(text_of(chart / CHART_FILE))}
        charts = {each.parent for each in self.files if each.name == CHART_FILE} - {self.workspace.folder}
        for file in (each for each in self.files if self._distance(self._relative(each)) == 0):
            keys = {*_TOP_KEY.findall(text_of(file))}
            is_free = charts.isdisjoint(file.parents) and not is_test(self._relative(file))
            if is_free and "apiVersion" not in keys and len(keys & known) > len(keys) / 2:
                return [file]
        return []

    def _distance(self, text: str) -> int:
        """0 if a text names the chosen environment, 1 if it names no stage, 2 if it names another."""
        wanted = self.workspace.settings.environment or self.environments.chosen or PRODUCTION
        stage = stage_of(text)
        is_named = stage == stage_of(wanted) if stage_of(wanted) else wanted in re.split(r"[^\w-]+", text)
        return 0 if is_named else 2 if stage else 1

    def _relative(self, path: Path) -> str:
        return os.path.relpath(path, self.workspace.folder)
