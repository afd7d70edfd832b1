"""Finds the template lines from which Helm rendered an object, and the keys of the values that set its fields.

A template is not valid YAML, so its keys are recognised by their indentation. Named templates are not followed.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from attrs import Factory, evolve, field

from clusterproof.checker.repository.helm.helm_variables import named_key, printed_keys, without_comments
from clusterproof.checker.repository.workspace import Workspace
from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.setters import FieldPath
from clusterproof.models.kubernetes.api.yaml_nodes import Entry, ListNode, MapNode, Node, ScalarNode, node_at
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.resources import Resource, value_of

_KEY = re.compile(r"( *(?:- +)?)([\w./-]+):(?: +(.*))?$")
_PRINTS = re.compile(r"\s*{{-?+\s*+(?!if\b|else\b|end\b|range\b|with\b|/\*|\$\w+ *:?=)\S")

Aliases = tuple[str, ...]
"""A chart, by the names of the subcharts that lead to it."""


@define
class _Outline:
    """The fields of one document of a template."""

    kind: str = ""
    lines: dict[FieldPath, int] = Factory(dict)
    named: dict[FieldPath, FieldPath] = Factory(dict)
    """The key in the values for each field, if the first line with one names it in full."""
    followed: dict[FieldPath, set[FieldPath]] = Factory(dict)
    """The keys of the other lines that set each field, as in two branches; an empty one is unknown."""

    def add(self, path: FieldPath, key: FieldPath, *, is_named: bool) -> None:
        """Record a line that sets a field."""
        if is_named and not any(self.followed.get(path, ())):
            self.named.setdefault(path, key)
        else:
            self.followed.setdefault(path, set()).add(key)

    @property
    def keys(self) -> dict[FieldPath, FieldPath]:
        """The key in the values that each field is set to. One that was followed counts only if all lines agree."""
        return {path: key for path, (key, *others) in self.followed.items() if key and not others} | self.named


@define
class Templates:
    """The templates of a `Release`, with its values."""

    workspace: Workspace
    folders: Mapping[Aliases, Path]
    values: Sequence[Resource]
    declared: Source
    has_defaults: bool = True
    """Whether the top chart's values.yaml counts."""
    is_standalone: bool = False
    options: Sequence[str] = ()
    _outlines: dict[Path, list[_Outline]] = field(init=False, factory=dict)
    _defaults: dict[Aliases, Resource] = field(init=False, factory=dict)

    def file_of(self, template: str) -> str:
        """The user's file for a template as Helm names it."""
        file = self.find(template)[1]
        return self.workspace.shown(file) if file and not self.workspace.is_downloaded(file) else self.declared.file

    def placed(self, node: Node, template: str) -> Resource:
        """An object that Helm printed, with the lines of its template."""
        aliases, file = self.find(template)
        outline, *alike = self._outlines_for(file, Resource(node, "").kind) if file else [_Outline()]
        setters = {
            path: evolve(self._place(aliases, key), is_copied=_is_copy(self.value(aliases, key), node, path))
            for path, key in outline.keys.items()
            if all(each.keys.get(path) == key for each in alike if path in each.lines)
        }
        if file is None or self.workspace.is_downloaded(file):
            return Resource(_with_lines(node, {}, (), self.declared.line), self.declared.file, setters, ())
        first = min(outline.lines.values(), default=1)
        lines = tuple(self.workspace.text_or_nothing(file).split("\n"))
        return Resource(_with_lines(node, outline.lines, (), first), self.workspace.shown(file), setters, lines)

    def value(self, aliases: Aliases, key: FieldPath) -> object:
        """The value that a chart sees for a key, None if there is none."""
        return next(
            (found for each, path in self._layers(aliases, key) if (found := each.value(*path)) is not None), None
        )

    def lacks(self, aliases: Aliases, key: FieldPath) -> bool:
        """Whether a chart sees no value for a key, or an empty one."""
        name = re.escape(".".join(self.full_key(aliases, key)))
        if assigned := [found[1] for each in self.options if (found := re.match(rf"--set[-\w]*={name}=(.*)", each))]:
            return assigned[-1] in ("", "null")
        return self.value(aliases, key) in (None, "", [], {})

    @staticmethod
    def full_key(aliases: Aliases, key: FieldPath) -> FieldPath:
        """The path that a chart's key has in the values of the release."""
        return key if key[0] == "global" else (*aliases, *key)

    def find(self, template: str) -> tuple[Aliases, Path | None]:
        """The chart and the file of a name such as shop/charts/db/templates/service.yaml; no file if it is packed."""
        aliases, parts = Aliases(), template.split("/")[1:]
        while parts[:1] == ["charts"] and len(parts) > 2:
            aliases, parts = (*aliases, parts[1]), parts[2:]
        file = self.folders[aliases].joinpath(*parts) if aliases in self.folders else None
        return aliases, file if file and self.workspace.border.holds(file) and file.is_file() else None

    def _outlines_for(self, file: Path, kind: str) -> list[_Outline]:
        """The documents from which an object may come, the largest first."""
        if file not in self._outlines:
            self._outlines[file] = [_Outline()]
            with suppress(ManifestError):
                text = self.workspace.text(file)
                self._outlines[file] = self.workspace.settings.memo.once(("outlines", text), lambda: _outlines(text))
        found = sorted(self._outlines[file], key=lambda each: -len(each.lines))
        return [each for each in found if each.kind == kind] or found[:1]

    def _layers(self, aliases: Aliases, key: FieldPath) -> Iterator[tuple[Resource, FieldPath]]:
        """All values in falling precedence, each with the path that a chart's key has there."""
        yield from ((each, self.full_key(aliases, key)) for each in reversed(self.values) if each.keys())
        for depth in range(len(aliases) + 1):
            chart = aliases[:depth]
            if chart not in self._defaults and chart in self.folders:
                file = self.folders[chart] / "values.yaml"
                counts = file.is_file() and (self.has_defaults or chart != ())
                self._defaults[chart] = self.workspace.document(file) if counts else Resource.empty("")
            if chart in self._defaults:
                yield self._defaults[chart], self.full_key(aliases[depth:], key)

    def _place(self, aliases: Aliases, key: FieldPath) -> Source:
        """The line at which to change a key. The user's values are preferred, because others may share the chart."""
        layers = [*self._layers(aliases, key)]
        own = [each for each in layers if each[0] in self.values]
        if self.is_standalone:  # of a check file's values, only those that it has are changed there
            own = [each for each in own if each[0].file != self.declared.file or node_at(each[0].node, *each[1])]
        has_own_chart = self.is_standalone and not self.workspace.is_downloaded(self.folders[()])
        choices = own or [each for each in layers if has_own_chart and each[0] not in self.values]
        name = ".".join(layers[0][1])
        if not choices or any(each.startswith(f"--set={name}=") for each in self.options):  # which wins over files
            return evolve(self.declared, key=name)
        values, path = next((each for each in choices if node_at(each[0].node, *each[1])), choices[0])
        return evolve(values.place(path) if values.file else self.declared, key=".".join(path))


def _is_copy(value: object, node: Node, path: FieldPath) -> bool:
    """Whether a field has a value of the chart, or its default. With several containers, that cannot be told."""
    found: Node | None = node
    for name in path:
        if isinstance(found, ListNode) and len(found.items) != 1:
            return False
        found = found and node_at(found.items[0] if isinstance(found, ListNode) else found, name)
    rendered = found and value_of(found)
    if isinstance(rendered, int | float | str):
        return value is None or str(value) == str(rendered)
    return (value or None) == (rendered or None)


def _outlines(text: str) -> list[_Outline]:
    """The documents of a template."""
    found, above = [_Outline()], list[tuple[int, str]]()
    waiting: FieldPath = ()  # the field whose value has not begun
    text = without_comments(text)  # a licence has lines that look like keys
    printed = printed_keys(text)
    for number, line in enumerate(text.split("\n"), 1):
        key = named_key(line) or printed.get(number, ())
        if line.startswith("---"):
            found.append(_Outline())
            above = []
        elif match := _KEY.match(line.rstrip()):
            above = [*(each for each in above if each[0] < len(match[1])), (len(match[1]), match[2])]
            path = tuple(name for _, name in above)
            found[-1].lines.setdefault(path, number)
            found[-1].kind = match[3] or "" if path == ("kind",) else found[-1].kind
            waiting = () if match[3] else path
            if match[3]:
                found[-1].add(path, key, is_named=bool(named_key(line)))
        elif waiting and _PRINTS.match(line):
            found[-1].add(waiting, key, is_named=bool(named_key(line)))
    return found


def _with_lines(node: Node, lines: Mapping[FieldPath, int], path: FieldPath, line: int) -> Node:
    """A node with the lines of its keys. line: the default for keys that are not in the template."""
    match node:
        case ScalarNode():
            return ScalarNode(node.value, node.text, line)
        case ListNode():
            items = tuple(_with_lines(each, lines, path, line) for each in node.items)
            return ListNode(items, line, node.size, node.height)
        case MapNode():
            entries: dict[str, Entry] = {}
            for name, entry in node.entries.items():
                own = lines.get((*path, name), line)
                entries[name] = Entry(own, _with_lines(entry.node, lines, (*path, name), own))
            return MapNode(entries, line, node.size, node.height)
