"""Finds properties that compare a process only with labels that it does not have, and so can never fail."""

import ast
from collections.abc import Iterator, Sequence
from enum import Enum
from typing import Any

from clusterproof.checker.check.origins import Origins
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.limits import Limit
from clusterproof.processes.labels import DONE
from clusterproof.processes.process import Process


def unknown_labels(code: Origins, processes: Sequence[Process[Any]]) -> Iterator[Limit]:
    """A limit for each such process. One right label is enough, because variants of a process may share a property."""
    comparisons = [(node, _parts(code, [one]), _parts(code, others)) for node, one, others in _comparisons(code)]
    for process in processes:
        labels = [*process.steps, DONE]
        compared = [
            (node, text)
            for node, one, others in comparisons
            if any(_is_label_of(code, each, process) for each in one)
            for other in others
            if not any(_is_label_of(code, other, each) for each in processes)
            for text in _values(code, other)
        ]
        if compared and all(isinstance(text, (str, Enum)) and text not in labels for _, text in compared):
            yield Limit(LimitKind.UNKNOWN_LABEL, code.quoted(compared[0][0]), ", ".join(labels))


def _comparisons(code: Origins) -> Iterator[tuple[ast.AST, ast.AST, Sequence[ast.AST]]]:
    """Each comparison, with one of its sides and the others."""
    for node in code.nodes:
        match node:
            case ast.Compare(ast.Constant(), [ast.In() | ast.NotIn()], [text]) if any(
                isinstance(each, ast.Call) for each in code.of(text)
            ):
                yield node, text, [node]  # a part of a label is unknown
            case ast.Compare(ast.Tuple(lefts), [ast.Eq() | ast.NotEq()], [ast.Tuple(rights)]) if len(lefts) == len(
                rights
            ):
                for left, right in zip(lefts, rights, strict=True):
                    yield node, left, [right]
                    yield node, right, [left]
            case ast.Compare(left, _, rights):
                sides = [left, *rights]
                yield from ((node, one, [each for each in sides if each is not one]) for one in sides)
            case ast.Call(ast.Attribute(several, "count"), [wanted]):
                yield node, several, [wanted]
            case ast.Call(ast.Attribute(text, "startswith" | "endswith")):
                yield node, text, [node]
            case ast.Match(subject, cases):
                patterns = (each for case in cases for each in ast.walk(case.pattern))
                yield subject, subject, [each.value for each in patterns if isinstance(each, ast.MatchValue)]


def _parts(code: Origins, nodes: Sequence[ast.AST]) -> list[ast.AST]:
    """The expressions that these stand for, where a collection stands for its members."""
    seen, found = list(nodes), []
    for origin in (origin for node in seen for origin in code.of(node)):
        inner: Sequence[ast.AST] = ()
        match origin:
            case ast.Tuple(members, ast.Load()) | ast.List(members, ast.Load()) | ast.Set(members):
                inner = members
            case ast.ListComp(one) | ast.SetComp(one) | ast.GeneratorExp(one) | ast.DictComp(value=one):
                inner = [one]
            case ast.For(iter=one) | ast.comprehension(iter=one):
                inner = [one]
            case ast.Subscript(one, index) if not isinstance(index, ast.Slice) and _is_collected(code, one):
                inner = [one]
            case _:
                found.append(origin)
        seen += [each for each in inner if each not in seen]
    return found


def _is_collected(code: Origins, node: ast.AST) -> bool:
    return all(isinstance(each, (ast.ListComp, ast.DictComp)) for each in code.of(node))


def _is_label_of(code: Origins, node: ast.AST, process: Process[Any]) -> bool:
    match node:
        case ast.Call(ast.Attribute(owner, "at")):
            return any(value is process for each in _parts(code, [owner]) for value in _values(code, each))
        case ast.Attribute(ast.Attribute(attr=name) | ast.Subscript(ast.Attribute(attr=name)), "at"):
            return name == process.name
    return False


def _values(code: Origins, node: ast.AST) -> list[object]:
    """The constants that an expression holds; None stands for unknown ones."""
    if isinstance(node, ast.Subscript) and isinstance(node.slice, ast.Name) and code.outer_value(node.slice) is None:
        table = code.outer_value(node.value)
        if isinstance(table, dict):
            return list(table.values())
        if isinstance(table, (tuple, list)):
            return list(table)
    value = node.value if isinstance(node, ast.Constant) else code.outer_value(node)
    return list(value) if isinstance(value, (tuple, list, set, frozenset)) else [value]
