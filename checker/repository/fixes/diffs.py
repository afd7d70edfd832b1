"""Shows a fix as an edit of the user's files.

A diff compares an object with the result of the same merge that trials use, so it shows what was tried. It is made
from parsed objects, because the file may be a template, JSON or standard input. Under a template, it is shown
only if the template has each line that it keeps or removes.
"""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

import attrs

from clusterproof.checker.repository.fixes.documents import changed_fields, object_of
from clusterproof.checker.repository.fixes.values_to_set import values_to_set
from clusterproof.checker.repository.plain_files import is_check_file
from clusterproof.checker.results.diff import Diff, DiffLine, Mark
from clusterproof.models.kubernetes.api.setters import FieldPath
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.api.yaml_nodes import ListNode, MapNode, Node, ScalarNode, node_at
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix, Yaml
from clusterproof.models.kubernetes.explain.catalogue.refusals import node_of, patched
from clusterproof.models.kubernetes.manifests.masking.objects import masked_part
from clusterproof.models.kubernetes.manifests.patches import merged
from clusterproof.models.kubernetes.manifests.resources import leaves, value_of
from clusterproof.models.kubernetes.manifests.secret_values import SecretValues
from clusterproof.models.kubernetes.manifests.yaml_writing import INDENT, MAX_FLOW_WIDTH, flow_text, short_lines

FIRST_STEP = "step 1 of 2, which only prepares the fix"
SECOND_STEP = "step 2 of 2, after you have applied step 1"
NEW_RELEASE = "enough for a new release"
RUNNING_RELEASE = "a running release needs this first; undo it with the value"
_NO_CONTENT = re.compile(r"\s#.*|[\s\"']")
_VALUES = ("values",)
"""The path of a chart's values. Among them, `data` is not that of a ConfigMap."""


def diffs_of(fix: Fix, written: Sequence[WrittenObject], secret_values: Collection[str]) -> tuple[Diff, ...]:
    """The edits that make a fix: one of a chart's values if they suffice, and else one for each object or step."""
    writer = _Writer(secret_values)
    if fix.first_patch and (old := object_of(fix.first_patch, written)):
        return _two_steps(fix, fix.first_patch, old, writer)
    return _edits(fix, written, writer)


def _two_steps(fix: Fix, first_patch: Yaml, old: WrittenObject, writer: _Writer) -> tuple[Diff, ...]:
    """The edit of the first step, and the edit of its result. A value that makes the whole fix comes first."""
    assert len(fix.patches) == 1, "the second step would hide the other patches"
    first_fix, between = attrs.evolve(fix, patches=(first_patch,)), patched(old, first_patch)
    firsts, whole = _edits(first_fix, [old], writer), _edits(fix, [old], writer)
    before, after = values_to_set(first_fix, [old]), values_to_set(fix, [between])
    is_of_values = bool(before and after)
    if not (firsts and (whole or is_of_values)):  # a template lacks the lines of a step
        return ()
    (first,) = firsts
    if not before and values_to_set(fix, [old]):  # only the preparation needs the template
        return attrs.evolve(whole[0], heading=NEW_RELEASE), attrs.evolve(first, heading=RUNNING_RELEASE)
    if not is_of_values:
        before, after = value_of(between.node)["spec"], fix.patches[0]["spec"]
    changed = writer.fields(node_of(before), merged(before, after), _VALUES if is_of_values else ("spec",))
    lines = tuple(attrs.evolve(line, number=None) for line in changed)
    second = Diff(place=first.place, lines=lines, is_of_values=is_of_values, heading=SECOND_STEP)
    return attrs.evolve(first, heading=FIRST_STEP), second


def _edits(fix: Fix, written: Sequence[WrittenObject], writer: _Writer) -> tuple[Diff, ...]:
    if values := values_to_set(fix, written):
        first = object_of(fix.patches[0], written)
        assert first is not None
        place, _ = first.places_of_change(fix.patches[0])
        where = f"{place}, under `set`" if is_check_file(Path(place.file)) else str(place)
        return (Diff(place=where, lines=tuple(writer.added(values, _VALUES)), is_of_values=True),)
    diffs = [_diff(patch, object_of(patch, written), writer) for patch in (*fix.documents, *fix.unwritable)]
    # A part of a fix would pass for all of it.
    return () if None in diffs else tuple(each for each in diffs if each and each.lines)


def quoted_field(written: WrittenObject, field: str, secret_values: Collection[str]) -> tuple[Diff, ...]:
    """The line of a short field such as `spec.replicas`; nothing if it is missing, or another file sets it."""
    node = node_at(written.node, *field.split("."))
    place = written.place(field)
    is_there = (place.file, place.line) == (written.source.file, written.line(field)) and not written.made_by
    if node is None or not is_there or isinstance(node, ListNode) or field.startswith("metadata"):
        return ()
    first, *others = _Writer(secret_values).added({field.rpartition(".")[2]: value_of(node)})
    number = place.line if place.has_lines else None
    lines = _as_in_file([DiffLine(Mark.KEPT, first.text, number)], written)
    return () if others or lines is None else (Diff(place=str(place), lines=tuple(lines)),)


def _diff(patch: Yaml, old: WrittenObject | None, writer: _Writer) -> Diff | None:
    """The edit of one object; None if its template lacks the lines."""
    if old is None:
        return Diff(place="", lines=tuple(writer.added(patch)))
    if "$patch" in patch:
        removed = _as_in_file([*writer.fields(old.node, {})], old)
        return None if removed is None else Diff(place=str(old.source), lines=tuple(removed))
    place, field = old.places_of_change(patch)
    if place.key:  # these lines are of the manifest, and the chart may read no such values
        place = field
    changed = [*writer.fields(old.node, merged(value_of(old.node), changed_fields(patch)))]
    lines = _as_in_file(changed, old) if place == field else changed
    if lines is None:
        return None
    lines = _without_outer_keys(lines)
    if place != field or not place.has_lines:  # if an overlay sets the field, the numbers are not of that file
        lines = [attrs.evolve(line, number=None) for line in lines]
    elif lines and lines[0].number:
        place = attrs.evolve(place, line=lines[0].number)
    return Diff(place=str(place), lines=tuple(lines))


def _as_in_file(lines: list[DiffLine], old: WrittenObject) -> list[DiffLine] | None:
    """The lines of a diff in the words of the object's template; None if that lacks one."""
    if old.template is None:
        return lines
    found = [line if line.number is None else _in_template(line, old) for line in lines]
    return None if None in found else [*filter(None, found)]


def _in_template(line: DiffLine, old: WrittenObject) -> DiffLine | None:
    """A line that only shows the place may have an action, as the name of a container often has.

    The fields of all items of a list have the lines of the first one, so such a line must stand for a single field.
    """
    real = dict(enumerate(old.template or (), 1)).get(line.number or 0, "").strip().removeprefix("- ").lstrip()
    text = line.text.lstrip().removeprefix("- ")
    if _NO_CONTENT.sub("", real) == _NO_CONTENT.sub("", text):
        return line
    key, _, value = text.partition(": ")
    is_single = sum(number == line.number for _, _, number in leaves(old.node)) == 1
    if line.mark is Mark.KEPT and value and is_single and real.startswith(f"{key}: ") and "{{" in real:
        return attrs.evolve(line, text=line.text.removesuffix(text) + real)
    return None


def _without_outer_keys(lines: list[DiffLine]) -> list[DiffLine]:
    """Drop the keys around all changes. The innermost one stays if a new line needs it to show where it goes."""
    while len(lines) > 1 and lines[0].mark is Mark.KEPT:
        inner = lines[1:]
        is_around_all = all(line.text.startswith(INDENT) for line in inner)
        if not is_around_all or inner[0].mark is Mark.ADDED:
            break
        lines = [attrs.evolve(line, text=line.text.removeprefix(INDENT)) for line in inner]
    return lines


def _indented(lines: Iterator[DiffLine]) -> Iterator[DiffLine]:
    return (attrs.evolve(line, text=INDENT + line.text) for line in lines)


class _Writer:
    """Writes the lines of a diff, with masks. Each `path` has the keys that lead to a value."""

    def __init__(self, secret_values: Collection[str]) -> None:
        self._secrets = SecretValues(set(secret_values))

    def fields(self, old: MapNode, new: Mapping[str, Any], path: FieldPath = ()) -> Iterator[DiffLine]:
        """The changes of a mapping."""
        for key, entry in old.entries.items():
            if key in new and new[key] == value_of(entry.node):
                continue
            head = f"{flow_text(key)}:"
            if isinstance(entry.node, MapNode) and isinstance(new.get(key), Mapping):
                yield DiffLine(Mark.KEPT, head, entry.line)
                yield from _indented(self.fields(entry.node, new[key], (*path, key)))
            elif isinstance(entry.node, ListNode) and isinstance(new.get(key), list | tuple):
                yield DiffLine(Mark.KEPT, head, entry.line)
                yield from _indented(self._items(entry.node, new[key], (*path, key)))
            else:
                yield DiffLine(Mark.REMOVED, f"{head} {self._summary(entry.node, (*path, key))}", entry.line)
                if key in new:
                    yield from self.added({key: new[key]}, path)
        yield from self.added({key: value for key, value in new.items() if key not in old.entries}, path)

    def _items(self, old: ListNode, new: Sequence[Any], path: FieldPath) -> Iterator[DiffLine]:
        """The changes of a list. An item is the same if it is equal, or has the same name at the same index."""
        left = dict(enumerate(new))
        for index, item in enumerate(old.items):
            value = value_of(item)
            equal = next((number for number, each in left.items() if each == value), None)
            if equal is not None:
                del left[equal]
            elif isinstance(item, MapNode) and (key := _shared_key(item, left.get(index))):
                entry = item.entries[key]
                head = f"- {flow_text(key)}: {self._summary(entry.node, (*path, key))}"
                yield DiffLine(Mark.KEPT, head, entry.line)
                yield from _indented(self.fields(item, left.pop(index), path))
            else:
                yield DiffLine(Mark.REMOVED, f"- {self._summary(item, path)}", item.line)
        yield from self.added(list(left.values()), path)

    def added(self, value: Mapping[str, Any] | list[Any], path: FieldPath = ()) -> Iterator[DiffLine]:
        """The lines of new fields or items."""
        return (DiffLine(Mark.ADDED, text) for text in short_lines(masked_part(value, path, self._secrets)))

    def _summary(self, node: Node, path: FieldPath) -> str:
        text = flow_text(masked_part(value_of(node), path, self._secrets))
        if isinstance(node, ScalarNode) or len(text) <= MAX_FLOW_WIDTH:
            return text
        if isinstance(node, MapNode) and "name" in node.entries:
            return f"{{name: {self._summary(node.entries['name'].node, ('name',))}, ...}}"
        return f"{text[0]}...{text[-1]}"


def _shared_key(old: MapNode, new: Any) -> str:
    """The field that identifies an item of a list, if a new item has the same value there."""
    key = "name" if "name" in old.entries else next(iter(old.entries), "")
    if key and isinstance(new, Mapping) and key in new and new[key] == value_of(old.entries[key].node):
        return key
    return ""
