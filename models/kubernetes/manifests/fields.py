"""Reads a mapping field by field, with types. Fields that were not read are reported at the end.

    fields = Fields.of(node, "spec", document)
    replicas = fields.integer("replicas", 1, minimum=0)
    fields.close()

A missing or null field gives the default, as in the API.
"""

import difflib
import re
from collections.abc import Callable, Collection, Iterable, Iterator
from typing import NoReturn

from attrs import field

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.remarks import Flaw
from clusterproof.models.kubernetes.api.versions import CHANGED_IN, Difference, has
from clusterproof.models.kubernetes.api.written import POD_DEFAULTS, SERVICE_DEFAULTS, canonical, plain
from clusterproof.models.kubernetes.api.yaml_nodes import Entry, ListNode, MapNode, Node, ScalarNode, is_null
from clusterproof.models.kubernetes.manifests.document import Document
from clusterproof.models.kubernetes.manifests.errors import ManifestError, quoted
from clusterproof.models.kubernetes.manifests.wrong_types import VARIABLE, instead_of_whole_number, type_of
from clusterproof.wording import series

INT32_MAX, INT64_MAX = 2**31 - 1, 2**63 - 1
_MAX_WORD_LENGTH = 100
_PLAIN_KEY = re.compile(r"[A-Za-z_][A-Za-z0-9_-]*", re.ASCII)


@define
class Fields:
    """The fields of one mapping."""

    document: Document
    path: str
    line: int
    """The line of the mapping's own key, for errors about missing fields."""
    node: MapNode
    _asked: set[str] = field(init=False, factory=set)

    @classmethod
    def of(cls, node: Node, path: str, document: Document, line: int | None = None) -> Fields:
        """The fields of a node, which must be a mapping."""
        if not isinstance(node, MapNode):
            message = f"must be a mapping, not {type_of(node)}"
            raise ManifestError(document.file, node.line, path or "document", message)
        fields = cls(document, path, node.line if line is None else line, node)
        if node.overridden is not None and node.overridden[0] in node.entries:
            name, line = node.overridden
            remark = f"is given twice, so line {line} has no effect"
            document.warn(fields.line_of(name), fields.place(name), remark, Flaw.REPEATED_FIELD)
        return fields

    @property
    def source(self) -> Source:
        """The file and line of the mapping."""
        return Source(self.document.file, self.line)

    def place(self, name: str) -> str:
        """The full path of a field."""
        return path_below(self.path, name)

    def line_of(self, name: str) -> int:
        """The line of a field's key, or of the mapping if the field is missing."""
        entry = self.node.entries.get(name)
        return self.line if entry is None else entry.line

    def error(self, message: str) -> ManifestError:
        """The error about the mapping as a whole, for the caller to raise."""
        return ManifestError(self.document.file, self.line, self.path or "document", message)

    def fail(self, name: str, message: str) -> NoReturn:
        """Raise ManifestError about a field."""
        hint = "; use envsubst, or --live if Flux fills in the variables" if VARIABLE.search(message) else ""
        raise ManifestError(self.document.file, self.line_of(name), self.place(name), message + hint)

    def require_version(self, name: str, what: str, difference: Difference, instead: str) -> None:
        """Raise ManifestError about a value that only the API servers with some difference accept."""
        version = self.document.kubernetes_version
        if version and not has(version, difference):
            first = CHANGED_IN[difference][-1]
            advice = f"write {instead}, or set kubernetes_version={first} if your cluster is that new"
            self.fail(name, f"{what}, which Kubernetes {version} refuses; {advice}")

    def note(self, name: str, remark: str) -> None:
        """Record that a field is not modelled."""
        if name in self.node.entries:
            self.document.not_modelled[self.place(name)] = plain(self.node.entries[name].node, POD_DEFAULTS)
        value = self.document.not_modelled.get(self.place(name))
        self.document.note(self.line_of(name), self.place(name), remark, value)

    def record_template_difference(self, name: str, value: object) -> None:
        """Record a field that has no effect in the model but distinguishes templates."""
        self.document.not_modelled[self.place(name)] = value

    def not_modelled(self) -> tuple[tuple[str, str], ...]:
        """The recorded fields of this mapping and everything below it: (place in it, value), without empty values."""
        found = sorted(self.document.not_modelled.items())
        return tuple(
            (place.removeprefix(self.path), canonical(value))
            for place, value in found
            if place.startswith(f"{self.path}.") and value not in (None, POD_DEFAULTS.get(place.rpartition(".")[2]))
        )

    def warn(self, name: str, remark: str, *, may_be_refused: bool = False) -> None:
        """Record that a valid field is probably a mistake."""
        self.document.warn(self.line_of(name), self.place(name), remark, may_be_refused=may_be_refused)

    def has(self, name: str) -> bool:
        """Whether a field exists and is not null. This does not count as reading it."""
        return name in self.node.entries and not is_null(self.node.entries[name].node)

    def names(self) -> Iterator[str]:
        """The names of the existing fields that are not null."""
        return (name for name, entry in self.node.entries.items() if not is_null(entry.node))

    def _get(self, name: str) -> Entry | None:
        self._asked.add(name)
        entry = self.node.entries.get(name)
        return None if entry is None or is_null(entry.node) else entry

    def _scalar(self, name: str, expected: str, kinds: tuple[type, ...]) -> ScalarNode | None:
        entry = self._get(name)
        if entry is None:
            return None
        node = entry.node
        if not isinstance(node, ScalarNode) or type(node.value) not in kinds:
            self.fail(name, f"must be {expected}, not {type_of(node)}")
        return node

    def text[TextDefault: (str, None)](self, name: str, default: TextDefault) -> str | TextDefault:
        """A string."""
        entry = self._get(name)
        if entry is None:
            return default
        return _string(entry.node, lambda message: self.fail(name, message))

    def required_text(self, name: str, hint: str) -> str:
        """A string that must exist and not be empty; hint says what to write."""
        value = self.text(name, None)
        if not value:
            self.fail(name, f"is missing; {hint}")
        return value

    def choice[TextDefault: (str, None)](
        self, name: str, allowed: Collection[str], default: TextDefault
    ) -> str | TextDefault:
        """One of a few words. The empty string counts as missing, as in Go."""
        value = self.text(name, None)
        if not value:
            return default
        if value not in allowed:
            self.fail(name, f"{quoted(value)} is unknown{did_you_mean(value, allowed)}; write {series(allowed, 'or')}")
        return value

    def required_choice(self, name: str, allowed: Collection[str], hint: str = "") -> str:
        """One of a few words, which must exist; hint says what to write, if not any of them."""
        value = self.choice(name, allowed, None)
        if value is None:
            self.fail(name, f"is missing; write {hint or 'one of ' + ', '.join(allowed)}")
        return value

    def integer[NumberDefault: (int, None)](
        self, name: str, default: NumberDefault, *, minimum: int = -INT32_MAX - 1, maximum: int = INT32_MAX
    ) -> int | NumberDefault:
        """A whole number within bounds."""
        node = self._scalar(name, "a whole number", (int, float, str))
        if node is None:
            return default
        value = _whole(node)
        if value is None:
            hint = "; write it without quotes" if _is_whole_number(node.text) else ""
            self.fail(name, f"must be a whole number, not {instead_of_whole_number(node)}{hint}")
        if not minimum <= value <= maximum:
            only_low = value < minimum and maximum >= INT32_MAX
            bounds = f"at least {minimum}" if only_low else f"between {minimum} and {maximum}"
            self.fail(name, f"is {node.text[:40]}; write a number {bounds}")
        return value

    def seconds[NumberDefault: (int, None)](
        self, name: str, default: NumberDefault, *, minimum: int = -INT64_MAX - 1
    ) -> int | NumberDefault:
        """A duration that has 64 bits in the API. More than 68 years count as 68."""
        value = self.integer(name, None, minimum=minimum, maximum=INT64_MAX)
        return default if value is None else min(value, INT32_MAX)

    def required_integer(self, name: str, *, minimum: int, maximum: int = INT32_MAX) -> int:
        """A whole number that must exist."""
        value = self.integer(name, None, minimum=minimum, maximum=maximum)
        if value is None:
            self.fail(name, f"is missing; write a number from {minimum}")
        return value

    def boolean(self, name: str, *, default: bool) -> bool:
        """true or false."""
        node = self._scalar(name, "true or false", (bool,))
        return default if node is None else node.value is True

    def scalar_text(self, name: str) -> str | None:
        """A quantity, as it is written."""
        node = self._scalar(name, "a quantity", (str, int, float))
        return None if node is None else node.number

    def scalars(self, name: str) -> tuple[str, ...]:
        """One quantity or a list of them, as they are written."""
        entry = self._get(name)
        nodes = entry.node.items if entry is not None and isinstance(entry.node, ListNode) else ()
        if not nodes:
            text = self.scalar_text(name)
            return () if text is None else (text,)
        for node in nodes:
            if not isinstance(node, ScalarNode) or isinstance(node.value, bool) or node.value is None:
                self.fail(name, f"must be a list of quantities; one is {type_of(node)}")
        return tuple(node.number for node in nodes if isinstance(node, ScalarNode))

    def integer_or_text(self, name: str, expected: str = "a number or a string") -> int | str | None:
        """A number or a string, such as a port or its name."""
        node = self._scalar(name, expected, (int, float, str))
        if node is None:
            return None
        value = node.value if isinstance(node.value, str) else _whole(node)
        return self.fail(name, f"must be {expected}, not {instead_of_whole_number(node)}") if value is None else value

    def fields(self, name: str) -> Fields | None:
        """A nested mapping."""
        entry = self._get(name)
        return None if entry is None else Fields.of(entry.node, self.place(name), self.document, entry.line)

    def fields_or_empty(self, name: str) -> Fields:
        """A nested mapping for which missing and empty are the same."""
        line = self.line_of(name)
        return self.fields(name) or Fields(self.document, self.place(name), line, _empty(line))

    def required_fields(self, name: str, hint: str) -> Fields:
        """A nested mapping that must exist."""
        nested = self.fields(name)
        if nested is None:
            self.fail(name, f"is missing; {hint}")
        return nested

    def items(self, name: str) -> tuple[Fields, ...]:
        """A list of mappings; a null item is an empty one, as in Go."""
        nodes = (_empty(node.line) if is_null(node) else node for node in self._list(name))
        return tuple(Fields.of(node, f"{self.place(name)}[{index}]", self.document) for index, node in enumerate(nodes))

    def texts(self, name: str) -> tuple[str, ...]:
        """A list of strings."""

        def item(index: int, node: Node) -> str:
            def refuse(message: str) -> NoReturn:
                raise ManifestError(self.document.file, node.line, f"{self.place(name)}[{index}]", message)

            return _string(node, refuse)

        return tuple(item(index, node) for index, node in enumerate(self._list(name)))

    def integers(self, name: str) -> tuple[int, ...]:
        """A list of whole numbers."""
        found: list[int] = []
        for node in self._list(name):
            value = 0 if is_null(node) else _whole(node)
            if value is None or not -INT32_MAX - 1 <= value <= INT32_MAX:
                self.fail(name, f"must be whole numbers, not {instead_of_whole_number(node)}; write for example [1, 2]")
            found.append(value)
        return tuple(found)

    def _list(self, name: str) -> tuple[Node, ...]:
        entry = self._get(name)
        if entry is None:
            return ()
        if not isinstance(entry.node, ListNode):
            self.fail(name, f"must be a list (lines starting with -), not {type_of(entry.node)}")
        return entry.node.items

    def text_map(self, name: str) -> dict[str, str]:
        """A mapping of strings to strings, such as labels."""
        nested = self.fields_or_empty(name)
        return {key: nested.text(key, "") for key in nested.node.entries}

    def ignore(self, *names: str) -> None:
        """Ignore fields without any effect, such as a description."""
        self._asked.update(names)

    def close(self, known: Collection[str] = ()) -> None:
        """Report the fields that were not read as not modelled. known: the names, for a document without a schema."""
        for name in (each for each in self.names() if each not in self._asked):
            schema = self.document.schema.at(re.findall(r"\w+", self.path))
            if name in known or name in schema.fields or name in schema.other_fields:
                if not _is_empty(node := self.node.entries[name].node) and not _is_default(name, node):
                    self.note(name, "is not modelled")
            elif self.document.strict:
                hint = did_you_mean(name, {*known, *schema.fields, *self._asked})
                self.fail(name, f"Kubernetes has no such field here{hint or '; remove it'}")
            else:
                self.document.unknown.add(self.place(name))


def path_below(path: str, name: str) -> str:
    """The path of a field of the mapping at a path."""
    if not _PLAIN_KEY.fullmatch(name):
        return f'{path}["{name}"]'
    return f"{path}.{name}" if path else name


def did_you_mean(word: str, candidates: Iterable[str]) -> str:
    """The most similar candidate as the end of a message; empty if none is similar."""
    similar = most_similar(word, candidates)
    return f"; did you mean {similar}?" if similar else ""


def most_similar(word: str, candidates: Iterable[str]) -> str:
    """The most similar candidate; empty if none is similar."""
    if len(word) > _MAX_WORD_LENGTH:  # the time for the comparison grows with the square of the length
        return ""
    by_lower = {candidate.lower(): candidate for candidate in sorted(candidates)}
    near = difflib.get_close_matches(word.lower(), by_lower, n=1, cutoff=0.7)
    return by_lower[near[0]] if near else ""


def _string(node: Node, refuse: Callable[[str], NoReturn]) -> str:
    if isinstance(node, ScalarNode):
        if node.value is None:
            return ""
        if isinstance(node.value, str):
            return node.value
    hint = "; write it in quotes" if isinstance(node, ScalarNode) else ""
    return refuse(f"must be a string, not {type_of(node)}{hint}")


def _whole(node: Node) -> int | None:
    """The whole number in a node; kubectl sends 1.0 and 1e3 as whole numbers."""
    value = node.value if isinstance(node, ScalarNode) else None
    if isinstance(value, float):
        return int(value) if value.is_integer() else None
    return value if type(value) is int else None


def _empty(line: int) -> MapNode:
    return MapNode({}, line, 1, 1)


def _is_whole_number(text: str) -> bool:
    try:
        return len(text) <= 40 and float(text).is_integer()
    except ValueError:
        return False


def _is_empty(node: Node) -> bool:
    """Null, and collections without any other content: they have no effect."""
    match node:
        case ScalarNode():
            return node.value is None
        case ListNode():
            return not node.items
        case MapNode():
            return all(_is_empty(entry.node) for entry in node.entries.values())


def _is_default(name: str, node: Node) -> bool:
    """Whether a field has the value that the API server would write by default, as in objects from a cluster."""
    return isinstance(node, ScalarNode) and (SERVICE_DEFAULTS.get(name) or POD_DEFAULTS.get(name)) == node.value
