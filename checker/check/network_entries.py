"""Finds code that takes the entries of a `Bag` or a `Fifo` for messages. They are pairs and queues."""

import ast
from collections.abc import Iterator, Mapping
from typing import Any, get_args

from clusterproof.checker.check.origins import Origins
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.data_classes import frozen
from clusterproof.limits import Limit
from clusterproof.networks import Network
from clusterproof.runtime.records import alternatives, hints_of_fields
from clusterproof.state_class import is_state_class

ENTRIES = {"bag": "(message, count) pairs", "fifo": "queues"}


def misread_entries(code: Origins, network: Network, state_class: type) -> Iterator[Limit]:
    """A limit for each expression that counts the field of a network, or looks for a message among its members."""
    uses = _Uses(code, network.field, hints_of_fields(state_class))
    if any(map(uses.names_field, code.nodes)):
        for node in filter(uses.is_wrong, code.nodes):
            shown = node.subject if isinstance(node, ast.Match) else node
            yield Limit(LimitKind.NETWORK_ENTRIES, code.quoted(shown), ENTRIES[network.kind])


@frozen
class _Uses:
    """The uses of one field of the state."""

    code: Origins
    field: str
    hints: Mapping[str, Any]
    """The types of all fields of the state."""

    def is_wrong(self, node: ast.AST) -> bool:
        """Whether an expression is right only for a set of messages."""
        match node:
            case ast.Call(ast.Name("len"), [counted]) | ast.Call(
                ast.Name("sum"), [ast.GeneratorExp(ast.Constant()) as counted]
            ):
                return self._has_each_entry(counted) and not _tests_emptiness(self.code.parents[node])
            case ast.Call(ast.Name("isinstance" | "type" | "hasattr" | "getattr"), [value, *others]):
                return self._is_entry(value) and "tuple" not in map(ast.unparse, others)
            case ast.Compare(left, [ast.In() | ast.NotIn()], [right]):
                if self._is_entry(left):
                    return self._holds_messages(right)
                return self._is_field(right) and self._is_message(left)
            case ast.Call(ast.Attribute(owner, "count"), [counted]):
                return self._is_field(owner) and self._is_message(counted)
            case ast.Compare(left, _, [right]) | ast.BinOp(left, _, right):
                return self._is_mismatch(left, right) or self._is_mismatch(right, left)
            case ast.Call(ast.Attribute(left, method), [right]) if hasattr(frozenset, method):
                return self._is_mismatch(left, right) or self._is_mismatch(right, left)
            case ast.Match(subject, cases):
                return self._is_entry(subject) and any(isinstance(each.pattern, ast.MatchClass) for each in cases)
        return False

    def names_field(self, node: ast.AST) -> bool:
        """Whether it is the field of the state itself, which functions get as a parameter."""
        return isinstance(node, ast.Attribute) and node.attr == self.field and self._is_state(node.value)

    def _is_state(self, node: ast.AST) -> bool:
        return any(isinstance(each, ast.arg) for each in self.code.of(node))

    def _is_field(self, node: ast.AST) -> bool:
        return any(map(self.names_field, self.code.of(node)))

    def _has_each_entry(self, node: ast.AST) -> bool:
        """Whether it is the field, or a comprehension over it that neither unpacks nor tests its entries."""
        match getattr(node, "generators", None):
            case [ast.comprehension(ast.Name(), entries, [])]:
                return self._is_field(entries)
        return self._is_field(node)

    def _taken_from(self, node: ast.AST) -> Iterator[ast.AST]:
        """The collections of which an expression is a member."""
        for origin in self.code.of(node):
            match origin:
                case ast.For(iter=members) | ast.comprehension(iter=members) | ast.Call(ast.Name("choose"), [members]):
                    yield members

    def _is_entry(self, node: ast.AST) -> bool:
        return any(map(self._is_field, self._taken_from(node)))

    def _is_message(self, node: ast.AST) -> bool:
        return self._is_record(node) or any(map(self._holds_messages, self._taken_from(node)))

    def _is_record(self, node: ast.AST) -> bool:
        return any(
            is_state_class(each) for origin in self.code.of(node) for each in alternatives(self._type_of(origin))
        )

    def _holds_messages(self, node: ast.AST) -> bool:
        """Whether it is a display, a constant or a field whose members are records."""
        for origin in self.code.of(node):
            types = [each for hint in get_args(self._type_of(origin)) for each in alternatives(hint)]
            if isinstance(value := self.code.outer_value(origin), (tuple, list, set, frozenset)):
                types += map(type, value)
            if any(map(is_state_class, types)) or any(map(self._is_record, getattr(origin, "elts", ()))):
                return True
        return False

    def _type_of(self, origin: ast.AST) -> Any:
        match origin:
            case ast.Call(called):
                return self.code.outer_value(called)
            case ast.Attribute(owner, name) if self._is_state(owner):
                return self.hints.get(name)
        return type(self.code.outer_value(origin))

    def _is_mismatch(self, one: ast.AST, other: ast.AST) -> bool:
        if self._is_field(one):
            return self._holds_messages(other)
        return self._is_entry(one) and self._is_message(other)


def _tests_emptiness(use: ast.AST) -> bool:
    """Whether the expression or statement around a count asks only whether it is 0."""
    match use:
        case ast.Compare(_, _, [ast.Constant(0)]) | ast.Compare(ast.Constant(0), _, [_]):
            return True
        case ast.Compare(_, [ast.Lt() | ast.GtE()], [ast.Constant(1)]):
            return True
        case ast.UnaryOp(ast.Not()) | ast.If() | ast.While() | ast.BoolOp() | ast.Call(ast.Name("bool")):
            return True
    return False
