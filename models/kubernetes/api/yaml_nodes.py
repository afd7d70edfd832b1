"""A YAML document as a small immutable tree with line numbers."""

from collections.abc import Mapping

from clusterproof.data_classes import frozen

Scalar = str | int | float | bool | None


@frozen
class ScalarNode:
    """A scalar."""

    value: Scalar
    text: str
    """The text that the user wrote. Quantities need it, because floats are not exact."""
    line: int
    size: int = 1
    height: int = 1

    @property
    def number(self) -> str:
        """A number in decimal form, as kubectl sends it; anything else unchanged."""
        return str(self.value) if type(self.value) is int else self.text


@frozen
class ListNode:
    """A list."""

    items: tuple[Node, ...]
    line: int
    size: int
    """The number of nodes in the subtree, with aliases expanded."""
    height: int
    """The number of levels in the subtree, with aliases expanded."""


@frozen
class Entry:
    """The value of a key, and the line of the key."""

    line: int
    node: Node


@frozen
class MapNode:
    """A mapping with its merge keys applied."""

    entries: Mapping[str, Entry]
    line: int
    size: int
    height: int
    overridden: tuple[str, int] | None = None
    """The first key that is repeated with another value, and the line of the value that is lost."""


Node = ScalarNode | ListNode | MapNode


@frozen(eq=False)
class ParsedDocument:
    """The tree of a document, and the file that it is from."""

    node: Node
    file: str


def is_null(node: Node) -> bool:
    """Whether a node is null, which the API treats like a missing field."""
    return isinstance(node, ScalarNode) and node.value is None


def node_at(node: Node, *path: str) -> Node | None:
    """The node at a path, None if there is none."""
    for name in path:
        if not isinstance(node, MapNode) or name not in node.entries:
            return None
        node = node.entries[name].node
    return node
