"""Reads the arguments of a test as the keys of a check file, so that both accept and refuse the same.

Errors name the line of the call.
"""

import os
from collections.abc import Iterable, Iterator, Mapping
from enum import Enum
from pathlib import Path
from typing import Any

from attrs import Factory, evolve

from clusterproof.checker.k8s.reading.check_file import read_keys
from clusterproof.checker.k8s.reading.check_file_sources import one_or_more, read_sources, refuse_unknown
from clusterproof.checker.k8s.reading.expanding import own_request
from clusterproof.checker.repository.guessing.candidates import values_of
from clusterproof.checker.repository.helm.charts import CHART_FILE
from clusterproof.checker.repository.sources import Declaration
from clusterproof.checker.repository.workspace import Settings
from clusterproof.checker.request.argument_types import Chart
from clusterproof.checker.request.environments import environments_of
from clusterproof.checker.request.errors import Place, unknown
from clusterproof.checker.request.request import Request
from clusterproof.components import unbounded
from clusterproof.data_classes import define
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.yaml_nodes import Entry, ListNode, MapNode, Node, ScalarNode
from clusterproof.models.kubernetes.components.command_parameters import CPU
from clusterproof.models.kubernetes.components.user_commands import COMMANDS, PARAMETERS
from clusterproof.models.kubernetes.manifests.document import Document
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.files import read_text
from clusterproof.models.kubernetes.manifests.resources import value_of
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_text
from clusterproof.paths import relative_path

_RENDERING = ("environment", "values", "fetch", "run_commands")
"""The arguments that are options of the command line, and no keys of a check file."""


def read_arguments(arguments: Mapping[str, Any], call: Place, directory: Path) -> Request:
    """The request for some keys of a check file, in which `scope` is called `settings`. None means not given.

    directory: the folder that charts are relative to. All other paths stay as they are written.

    Raises ManifestError and UsageError.
    """
    reader = _Arguments(call, directory)
    keys = {name: value for name, value in arguments.items() if value not in (None, "")}
    options = {name: keys.pop(name) for name in _RENDERING if name in keys}
    manifests = one_or_several(keys.get("manifests", ()))
    if options.keys().isdisjoint(("environment", "values")):
        manifests = [reader.as_chart(each) or each for each in manifests]
    charts = [each for each in manifests if isinstance(each, Chart)]
    others = {f"manifests[{n}]": each for n, each in enumerate(manifests) if not isinstance(each, Chart)}
    if charts and not others:
        del keys["manifests"]
    elif arguments.get("manifests") is not None:
        keys["manifests"] = [reader.name_of(each, place) for place, each in others.items()]
    actions = (reader.action(each, f"actions[{n}]") for n, each in enumerate(one_or_several(keys.get("actions", ()))))
    keys["actions"] = [each for each in actions if each is not None]
    if isinstance(settings := keys.get("settings"), Mapping):
        keys["settings"] = {key: each if isinstance(each, bool) else str(each) for key, each in settings.items()}
    request = read_keys(reader.fields(keys))
    declarations = tuple(reader.declarations(charts))
    return evolve(request, texts=reader.texts, declarations=declarations, rendering=reader.rendering(options))


def one_or_several(given: Any) -> list[Any]:
    """The items of an argument. A text or a mapping is one item."""
    return list(given) if isinstance(given, Iterable) and not isinstance(given, str | bytes | Mapping) else [given]


@define
class _Arguments:
    """Turns Python's values into those of a check file."""

    call: Place
    directory: Path
    texts: dict[str, str] = Factory(dict)
    """The manifests that are in no file, by name."""

    def fields(self, mapping: object, place: str = "") -> Fields:
        """A mapping, as if it were read from YAML."""
        return Fields.of(self._node(mapping, place), place, Document(self.call.file, "check"))

    def rendering(self, options: Mapping[str, Any]) -> Settings:
        """The settings for the arguments in _RENDERING."""
        fields = self.fields(options)
        values = tuple(relative_path(self.directory / each) for each in one_or_more(fields, "values"))
        for file in values:
            read_text(Path(file))
        return Settings(
            programs=True,
            environment=fields.text("environment", ""),
            values=values,
            fetch=options.get("fetch") is True,
            commands=options.get("run_commands") is True,
        )

    def as_chart(self, manifest: object) -> Chart | None:
        """The chart with its default values, if a manifest is the path of one without environments."""
        if not (isinstance(manifest, str | os.PathLike) and os.path.isfile(self.directory / manifest / CHART_FILE)):  # noqa: PTH113 (never raises)
            return None
        folder = self.directory / manifest
        declared = environments_of(own_request(str(folder), Request()) or Request())
        return None if declared[1:] or values_of(folder) else Chart(manifest)

    def name_of(self, manifest: object, place: str) -> object:
        """The name under which an object or a text of YAML is now among `texts`. A path is its own name."""
        if isinstance(manifest, Mapping):
            manifest = yaml_text(value_of(self._node(manifest, place)))
        if not (isinstance(manifest, str) and "\n" in manifest):
            return manifest
        self.texts[place] = manifest
        return place

    def action(self, given: object, place: str) -> object:
        """An action as check files spell it; None if it may never happen."""
        if isinstance(given, Mapping) and "action" in given:
            if given.get("budget") == 0:
                return None
            given = self._with_action_as_key(given, place)
        if isinstance(given, Mapping) and "apply" in given:
            return {**given, "apply": self.name_of(given["apply"], place)}
        return given

    def _with_action_as_key(self, given: Mapping[str, Any], place: str) -> dict[str, Any]:
        fields = self.fields(given, place)
        refuse_unknown(fields, ("action", "object_name", "sizes", "budget", *PARAMETERS), "an action")
        name = fields.text("action", "")
        if name not in COMMANDS:
            raise unknown("action", name, COMMANDS, Place.of(self.call.file, self.call.line, place))
        # This spelling has every parameter for every action, and leaves the unused ones empty.
        found = {
            key: value for key, value in given.items() if key != "action" and (value or key in ("replicas", "cpu"))
        }
        found[name] = found.pop("object_name", "")
        if found.pop("sizes", None):
            sizes = fields.integers("sizes")
            key, value = ("cpu", [f"{n}m" for n in sizes]) if CPU in COMMANDS[name].parameters else ("replicas", sizes)
            if key in found:
                fields.fail("sizes", f"says the same as {key}; remove one of them")
            found[key] = value
        return found

    def declarations(self, charts: Iterable[Chart]) -> Iterator[Declaration]:
        """The charts as sources. Outside a git repository, each may read only the test's folder, or else its own."""
        for path, releases in grouped((self.directory / each.path, each) for each in charts).items():
            folder = self.directory if path.resolve().is_relative_to(self.directory.resolve()) else path
            if not path.is_dir():
                message = f"{path} is no folder; paths are relative to `beside`, or else to the current directory"
                raise ManifestError(self.call.file, self.call.line, "Chart", message)
            sources = read_sources(self.fields({"sources": [self._source(each, folder) for each in releases]}))
            name = "-".join(("chart", *path.resolve().relative_to(folder.resolve()).parts))
            yield Declaration(file=folder / name, sources=sources, excluded={}, is_argument=True)

    def _source(self, chart: Chart, folder: Path) -> dict[str, Any]:
        def path(written: str | os.PathLike[str]) -> str:
            return relative_path((self.directory / written).resolve(), folder.resolve())

        return {
            "chart": path(chart.path),
            "set": self.fields(chart.values, "values").node,
            "values": map(path, one_or_several(chart.values_files)),
            "release": chart.release,
            "namespace": chart.namespace,
        }

    def _node(self, value: object, place: str) -> Node:
        line = self.call.line
        match value:
            case MapNode():
                return value
            case _ if value is unbounded:
                return self._node("unbounded", place)
            case Enum():
                return self._node(value.value, place)
            case os.PathLike():
                return self._node(os.fspath(value), place)
            case None | str() | int() | float():
                return ScalarNode(value, str(value).lower() if isinstance(value, bool) else str(value), line)
            case Mapping():
                nodes = {str(key): self._node(each, f"{place}.{key}".lstrip(".")) for key, each in value.items()}
                return MapNode({key: Entry(line, node) for key, node in nodes.items()}, line, size=0, height=0)
            case Iterable():
                items = (self._node(each, f"{place}[{number}]") for number, each in enumerate(value))
                return ListNode(tuple(items), line, size=0, height=0)
        message = f"is of the type {type(value).__name__}; write only strings, numbers, booleans, lists and dicts"
        raise ManifestError(self.call.file, line, place, message)
