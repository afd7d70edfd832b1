"""The words for a value of the wrong type.

They never contain the value. A password is often misplaced or lacks its quotes, and workflows post these messages.
"""

import re

from clusterproof.models.kubernetes.api.yaml_nodes import ListNode, MapNode, Node, ScalarNode
from clusterproof.models.kubernetes.manifests.errors import quoted

VARIABLE = re.compile(r"\$\{?[A-Z]")
"""Matches a variable that envsubst or Flux would fill in."""
PLACEHOLDER = re.compile(
    r"\$[{(A-Z]|{{|\(\(\w+\)\)|__[A-Z]\w*__|%[A-Z_]+%"
    r'|"[^" ]*<(?!nil>|no value>)\w[\w -]*>[^" ]*"'  # Go prints these two for a value that is missing
)
"""Matches a message that shows a placeholder, which a script, a pipeline or a person would fill in."""

_WITH_VARIABLE = "a string with a variable such as $NAME"
_WITH_PLACEHOLDER = "a string with a placeholder such as __NAME__"
_CAPITALS = re.compile(r"[A-Z]+_[A-Z_]+")


def type_of(node: Node) -> str:
    """The type of a node. An example stands for a placeholder, so that the patterns above still find one."""
    match node:
        case ListNode():
            return "a list"
        case MapNode():
            return "a mapping"
        case ScalarNode(value=bool()):
            return "a boolean"
        case ScalarNode(value=int() | float()):
            return "a number"
        case ScalarNode(value=None):
            return "null"
    if VARIABLE.search(quoted(node.text)):
        return _WITH_VARIABLE
    return _WITH_PLACEHOLDER if PLACEHOLDER.search(quoted(node.text)) else "a string"


def instead_of_whole_number(node: Node) -> str:
    """The type of a node that should be a whole number. There, a word such as REPLICA_COUNT is a placeholder, too."""
    match node:
        case ScalarNode(value=float()):
            return "a decimal number"
        case ScalarNode(value=str()) if _CAPITALS.fullmatch(node.text):
            return _WITH_PLACEHOLDER
    return type_of(node)
