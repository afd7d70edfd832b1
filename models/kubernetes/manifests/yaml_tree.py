"""Parses YAML documents into trees of nodes.

The trees are built from the parser's events. So depth and alias expansion can be limited, parts can be left out, and no
object is ever constructed. Keys become strings, as in the JSON that kubectl sends.
"""

import sys
from collections.abc import Callable, Iterator, Mapping
from typing import Any

import yaml

from clusterproof.models.kubernetes.api.yaml_nodes import Entry, ListNode, MapNode, Node, Scalar, ScalarNode, is_null
from clusterproof.models.kubernetes.manifests.allowance import TOO_MANY_VALUES, Allowance
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.yaml_scalars import resolve
from clusterproof.models.kubernetes.manifests.yaml_scanner import KubectlLoader, for_libyaml

DEPTH_LIMIT = 100
ALIAS_LIMIT = 100_000
"""How many nodes all aliases of one file may represent together; a "billion laughs" file represents billions."""

LIBYAML: type | None = getattr(yaml, "CSafeLoader", None)
"""libyaml, the original of kubectl's library, is tried first, because it is some twenty times as fast as PyYAML."""

MAX_SLOW_TEXT = 2**20
"""The longest text that PyYAML reads again if libyaml refuses it. PyYAML accepts a little more, and explains better."""

_COLLECTION_TAGS = (None, "tag:yaml.org,2002:map", "tag:yaml.org,2002:seq")
_COMPLEX_KEY = "a key must be a string, not a list or mapping"
_TOO_DEEP = f"nested deeper than {DEPTH_LIMIT} levels; write it flatter"


Parts = bool | Mapping[str, "Parts"]
"""The parts of a value to keep: all, none, or some for each key; OTHERS stands for the keys that are not named."""
OTHERS = "*"
Needed = Callable[[Mapping[str, Entry], str], Parts]
"""Chooses the parts to keep of a top-level field of a document or List item, given the fields before it."""


def parse_documents(
    text: str, file: str, allowance: Allowance | None = None, *, needed: Needed | None = None, unique_keys: bool = False
) -> tuple[Node, ...]:
    """The documents of a YAML or JSON text, without the empty ones.

    Raises ManifestError for syntax errors, unsupported tags and exceeded limits.

    allowance: the limits, which several files may share.
    needed: chooses the parts to keep; None keeps everything.
    unique_keys: whether to refuse a repeated key; otherwise the last one wins, as in kubectl.
    """
    allowance = Allowance() if allowance is None else allowance
    allowance.take_text(text, file)

    def composed(parser: Any) -> tuple[Node, ...]:
        composer = _Composer(parser.get_event, allowance.nodes, needed, unique_keys=unique_keys)
        documents = tuple(document for document in composer.documents() if not is_null(document))
        allowance.nodes = composer.nodes_left
        return documents

    try:
        if LIBYAML is not None:
            try:
                return composed(LIBYAML(for_libyaml(text)))
            except yaml.YAMLError, ValueError, OverflowError:
                if len(text) > MAX_SLOW_TEXT:
                    raise
        return composed(KubectlLoader(text))
    except _RefusedError as error:
        field = "".join(reversed(error.path)).lstrip(".") or "YAML"
        hint = _template_hint(text) if error.message == _COMPLEX_KEY else ""
        raise ManifestError(file, error.line, field, error.message + hint) from None
    except (yaml.YAMLError, ValueError, OverflowError) as error:  # the latter two: numbers in escapes and directives
        raise _syntax_error(error, text, file) from None


def _syntax_error(error: Exception, text: str, file: str) -> ManifestError:
    problem, line = str(error), 1
    if isinstance(error, yaml.reader.ReaderError) and (found := yaml.reader.Reader.NON_PRINTABLE.search(text)):
        message = f"the character U+{ord(found[0]):04X} is not allowed; remove it"
        return ManifestError(file, text.count("\n", 0, found.start()) + 1, "YAML", message)
    if isinstance(error, yaml.MarkedYAMLError):
        mark = error.problem_mark or error.context_mark
        problem, line = error.problem or error.context or "cannot be parsed", mark.line + 1 if mark else 1
    hint = _template_hint(text) or _character_hint(text, line)
    return ManifestError(file, line, "YAML", f"not valid YAML: {problem}{hint}")


def _character_hint(text: str, line: int) -> str:
    """Advice about an invisible or accidentally copied character, on a line or the one before."""
    lines = text.splitlines()[max(line - 2, 0) : line]
    if lines and lines[-1].startswith("```"):
        return "; remove the ``` lines"
    if any("\t" in each[: len(each) - len(each.lstrip())] for each in lines[-1:]):
        return "; indent with spaces instead of tabs"
    return "; write an ordinary space for the no-break space here" if any("\u00a0" in each for each in lines) else ""


def _template_hint(text: str) -> str:
    return "; this looks like a template, render it first (for example: helm template)" if "{{" in text else ""


class _RefusedError(Exception):
    """A value is refused. The mappings and lists around it add their keys to the path, from the inside out."""

    def __init__(self, event: Any, message: str, *path: str) -> None:
        super().__init__(message)
        self.line: int = event.start_mark.line + 1
        self.message = message
        self.path = list(path)


class _Composer:
    """Builds the trees of one file from parser events. It avoids calls, because a dump has millions of events."""

    def __init__(self, next_event: Callable[[], Any], nodes: int, needed: Needed | None, *, unique_keys: bool) -> None:
        self.nodes_left = nodes
        self._next = next_event
        self._needed = needed
        self._unique_keys = unique_keys
        self._anchors: dict[str, Node | None] = {}  # None while the anchored node is still being read
        self._expanded = 0
        self._plain: dict[str, tuple[Scalar, str]] = {}  # most words occur many times, and are stored once

    def documents(self) -> Iterator[Node]:
        while (event := self._next()) is not None:
            if type(event) is yaml.DocumentStartEvent:
                self._anchors = {}
                yield self._node(self._next(), 0, self._needed or True)

    def _node(self, event: Any, depth: int, parts: Parts | Needed) -> Node:
        self.nodes_left -= 1
        if self.nodes_left < 0:
            raise _RefusedError(event, TOO_MANY_VALUES)
        kind, anchor = type(event), event.anchor
        if kind is yaml.AliasEvent:
            return self._alias(event, depth)
        if depth >= DEPTH_LIMIT:
            raise _RefusedError(event, _TOO_DEEP)
        if anchor is not None:
            self._anchors[anchor], parts = None, True  # an alias may need other parts
        node: Node
        if kind is yaml.ScalarEvent:
            node = ScalarNode(*self._scalar(event), event.start_mark.line + 1)
        elif event.tag not in _COLLECTION_TAGS and not event.tag.startswith("!"):
            raise _RefusedError(event, f"the tag {event.tag} is not allowed; leave it out")
        elif kind is yaml.SequenceStartEvent:
            node = self._list(event, depth + 1, parts)
        else:
            node = self._map(event, depth + 1, parts)
        if anchor is not None:
            self._anchors[anchor] = node
        return node

    def _skip(self, event: Any, depth: int) -> None:
        """Skip a value. Only nodes with an anchor are built."""
        level = 0
        while True:
            kind = type(event)
            if kind is yaml.MappingEndEvent or kind is yaml.SequenceEndEvent:
                level -= 1
            elif event.anchor is not None or depth + level >= DEPTH_LIMIT:
                self._node(event, depth + level, parts=True)
            elif kind is not yaml.ScalarEvent:
                level += 1
            if not level:
                return
            event = self._next()

    def _alias(self, event: Any, depth: int) -> Node:
        name = event.anchor
        if name not in self._anchors:
            # The name is not shown, because it may be a password that begins with a star.
            raise _RefusedError(event, "the alias has no anchor; define one before it, or put the value in quotes")
        node = self._anchors[name]
        if node is None:
            raise _RefusedError(event, f"the alias *{name} stands inside its own anchor; write the value out")
        self._expanded += node.size
        if self._expanded > ALIAS_LIMIT:
            raise _RefusedError(event, f"aliases stand for more than {ALIAS_LIMIT} nodes; write the values out")
        if depth + node.height > DEPTH_LIMIT:
            raise _RefusedError(event, f"with the alias *{name}, {_TOO_DEEP}")
        return node

    def _scalar(self, event: Any) -> tuple[Scalar, str]:
        text, is_plain = event.value, not event.style and event.tag is None
        if is_plain and (known := self._plain.get(text)):
            return known
        try:
            if not text.isascii():  # JSON writes characters beyond U+FFFF as two escapes
                text = text.encode("utf-16", "surrogatepass").decode("utf-16")
            value = resolve(text, plain=not event.style, tag=event.tag)
        except UnicodeDecodeError:
            raise _RefusedError(event, "half a surrogate pair is no character; write both halves") from None
        except ValueError as error:
            raise _RefusedError(event, str(error)) from None
        found = int(value) if isinstance(value, float) and value.is_integer() else value, text  # 3.0 is sent as 3
        if is_plain:
            self._plain[text] = found
        return found

    def _list(self, start: Any, depth: int, parts: Parts | Needed) -> ListNode:
        items: list[Node] = []
        try:
            while type(event := self._next()) is not yaml.SequenceEndEvent:
                items.append(self._node(event, depth, parts))
        except _RefusedError as error:
            error.path.append(f"[{len(items)}]")
            raise
        return ListNode(tuple(items), start.start_mark.line + 1, *_extent(items))

    def _map(self, start: Any, depth: int, parts: Parts | Needed) -> MapNode:
        entries: dict[str, Entry] = {}
        merged: dict[str, Entry] = {}
        overridden: tuple[str, int] | None = None
        while type(event := self._next()) is not yaml.MappingEndEvent:
            key = self._key(event, depth)
            try:
                if key == "<<" and not getattr(event, "style", True):
                    more = self._merge(event, depth)
                    entries |= more
                    merged |= more
                    continue
                inner = parts if parts is True else _parts_of(parts, entries, key)
                if inner is False:
                    self._skip(self._next(), depth)
                    continue
                entry = Entry(event.start_mark.line + 1, self._node(self._next(), depth, inner))
            except _RefusedError as error:
                error.path.append(f".{key}")
                raise
            if key in entries and (first := entries[key]) is not merged.get(key):
                if self._unique_keys:
                    raise _RefusedError(event, f"is given twice, first on line {first.line}; remove one", f".{key}")
                if not overridden and not _is_same_scalar(first.node, entry.node):
                    overridden = key, first.line
            entries[key] = entry
        extent = _extent([entry.node for entry in entries.values()])
        return MapNode(entries, start.start_mark.line + 1, *extent, overridden)

    def _merge(self, key_event: Any, depth: int) -> dict[str, Entry]:
        """The content of a merge key; the first of several mappings wins.

        It replaces earlier keys and is replaced by later ones, which differs from https://yaml.org/type/merge.html.
        Source: go.yaml.in/yaml/v2/decode.go (mapping, merge)
        """
        event = self._next()
        node = self._node(event, depth, parts=True)
        if type(event) is yaml.AliasEvent and isinstance(node, ListNode):
            message = f"merges a list by its name; write <<: [*one, *other] instead of *{event.anchor}"
            raise _RefusedError(event, message)
        merged: dict[str, Entry] = {}
        for part in reversed(node.items) if isinstance(node, ListNode) else (node,):
            if not isinstance(part, MapNode):
                raise _RefusedError(key_event, "merges something that is no mapping; write <<: *anchor of a mapping")
            merged |= part.entries
        return merged

    def _key(self, event: Any, depth: int) -> str:
        if type(event) is yaml.ScalarEvent and event.anchor is None and type(key := self._scalar(event)[0]) is str:
            return sys.intern(key)
        node = self._node(event, depth, parts=True)
        if not isinstance(node, ScalarNode):
            raise _RefusedError(event, _COMPLEX_KEY)
        if isinstance(node.value, bool):
            return "true" if node.value else "false"
        return repr(node.value) if isinstance(node.value, float) else node.number


def _parts_of(parts: Parts | Needed, before: Mapping[str, Entry], key: str) -> Parts | Needed:
    if callable(parts):
        return parts if key == "items" else parts(before, key)
    return parts if isinstance(parts, bool) else parts.get(key, parts.get(OTHERS, False))


def _extent(nodes: list[Node]) -> tuple[int, int]:
    """The size and the height of a list or mapping of these nodes."""
    size, height = 1, 0
    for node in nodes:
        size += node.size
        if node.height > height:  # noqa: PLR1730 - faster than max()
            height = node.height
    return size, height + 1


def _is_same_scalar(one: Node, other: Node) -> bool:
    return isinstance(one, ScalarNode) and isinstance(other, ScalarNode) and one.value == other.value
