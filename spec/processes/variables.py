"""The variables that a process keeps across labels: their types, and the values that they may hold."""

import ast
import enum
import operator
import typing
from collections.abc import Callable, Iterable, Iterator
from typing import Any, Literal

from clusterproof.containers import Map, SetOf, Table
from clusterproof.errors import SpecError
from clusterproof.groups import grouped
from clusterproof.processes.labels import DONE
from clusterproof.processes.live_variables import LiveVariables, assigned_in, assignments_in
from clusterproof.processes.program import Program
from clusterproof.processes.syntax import Block, blocks_of, generated, has
from clusterproof.runtime.ordered_sets import has_no_order
from clusterproof.runtime.recorder import FUNCTIONS_AND_ITERATORS
from clusterproof.runtime.records import SIMPLE, alternatives, everything_in, types_in
from clusterproof.state_class import View, is_state_class, node_of, state
from clusterproof.values import HeldSerial, Serial, Timer

SHOWN_IF_SET = "__clusterproof_shown_if_set__"
"""The attribute of a record with the fields of its procedures, which traces leave out while they are blank."""

SHOWN_AT = "__clusterproof_shown_at__"
"""The attribute of a record with the labels at which each variable is in scope. The iterator of a loop has none."""

_CHANGING = (list, set, dict, Map, SetOf, Table, Iterator, Iterable, Callable)


class Variables:
    """The variables of a process that are part of the state, with a hidden one for each `for` that has a label."""

    def __init__(self, program: Program) -> None:
        self._program = program
        source = self._source = program.source
        self.types: dict[str, Any] = {}
        self._fixed_items = program.names.of_value("fixed_items", fixed_items)
        self._loops: dict[str, ast.For] = {}
        self.body = self._without_for(program.body)
        """The body of the process, in which these loops are `while` loops."""
        self._assignments = grouped(assignments_in(self.body))
        for name in sorted(assigned_in(self.body) & {*program.parameters}):
            source.refuse(self._first_assignment(name), f"the parameter {name} is assigned", "another name")
        analysis = LiveVariables(self.body)
        self.live = analysis.at
        """The variables that each point keeps."""
        for name in sorted(frozenset[str]().union(*self.live.values())):
            self.types[name] = self._checked_type(name, may_be_unset=name in analysis.unset)

    def record_class(self) -> Any:
        """The state class with the label and the variables of one process. A variable that is not live is blank."""
        hints: dict[str, Any] = {"at": Literal[(*self._program.labels, DONE)]}
        hints |= {name: hint if hint in (Timer, HeldSerial) else hint | None for name, hint in self.types.items()}
        blanks = {name: Timer() if hint is Timer else None for name, hint in self.types.items()}
        if call := self._program.call_field:
            hints[call] = str | None
            blanks[call] = None
        members = {"__annotations__": hints, "__module__": self._source.function.__module__, **blanks}
        declared = self._program.declarations.items()
        members[SHOWN_IF_SET] = frozenset({call, *(name for name, each in declared if each.source is not self._source)})
        members[SHOWN_AT] = {
            name: frozenset(label for label, live in self.live.items() if name in live and name not in self._loops)
            for name in self.types
        }
        return state(type(self._source.name, (), members))

    def loops_over(self, id_type: Any) -> list[str]:
        """The lines of the `for` loops that have a label, and items with such ids."""
        kept = (name for name in self._loops if name in self.types and id_type in types_in(self.types[name]))
        return [self._source.line_of(self._loops[name]) for name in kept]

    def is_scalar(self, name: str) -> bool:
        """Whether the type of a variable rules out a part of the state, a function and an iterator."""
        return all(each in SIMPLE or isinstance(each, enum.EnumType) for each in alternatives(self.types[name]))

    def may_hold_record(self, name: str) -> bool:
        """Whether the type of a variable has a state class in it."""
        return any(map(is_state_class, types_in(self.types[name])))

    def _without_for(self, block: Block) -> Block:
        """Turn each `for` with a label into a `while` over a tuple of the items that are left."""
        made: Block = []
        for each in block:
            for inner in blocks_of(each):
                inner[:] = self._without_for(inner)
            if not (isinstance(each, ast.For) and any(has(one, ast.Await) for one in each.body)):
                made.append(each)
                continue
            left = self._program.names.new(f"{min(assigned_in([each.target]), default='').strip('_') or 'turns'}_left")
            self._loops[left] = each
            start, loop = generated(
                each, f"{left} = (*{self._fixed_items}(_),)\nwhile {left}:\n _ = {left}[0]\n {left} = {left}[1:]"
            )
            start.value.elts[0].value.args, loop.body[0].targets = [each.iter], [each.target]
            loop.body, loop.orelse = loop.body + each.body, each.orelse
            made += [start, loop]
        return made

    def _checked_type(self, name: str, *, may_be_unset: bool) -> Any:
        if name in self._loops:
            return tuple[self._type_of_items(self._loops[name].target, self._loops[name]), ...]  # type: ignore[misc]
        node = self._first_assignment(name)
        if name not in self._program.declarations:
            self._source.refuse(node, "a part of this expression is used after a label", "one call in each statement")
        written = self._program.declarations[name].name
        what = f"{self._shown(name)} is used after a label"
        if name == "at" or name.startswith("_"):
            self._source.refuse(node, f"{what}, so it cannot be called `at` or begin with _", "another name")
        if may_be_unset:
            self._source.refuse(node, f"{what}, and may have no value there", "an assignment before the first label")
        hint = self._declared(name)
        if hint is None:
            is_item = any(name in assigned_in([loop.target]) for loop in self._loops.values())
            remedy = f"`{written}: YourType` in a line above the loop" if is_item else f"`{written}: YourType = ...`"
            self._source.refuse(node, f"{what}, so it needs a type", remedy)
        if hint == Serial:
            self._source.refuse(node, f"{what}, so it holds a copy of a serial number", f"{written}: HeldSerial")
        if any((typing.get_origin(each) or each) in _CHANGING for each in types_in(hint)):
            self._source.refuse(node, f"{what}, so it must be a value that cannot change", "a tuple or a frozenset")
        return hint

    def _shown(self, name: str) -> str:
        declared = self._program.declarations[name]
        return name if declared.source is self._source else f"{declared.name} of {declared.source.name}"

    def _declared(self, name: str) -> Any:
        """The annotation of a variable, int for that of a loop over a range, or None."""
        declared = self._program.declarations[name]
        if (node := declared.annotation) is not None:
            is_quoted = isinstance(node, ast.Constant) and isinstance(node.value, str)
            return declared.source.constant(generated(node, str(node.value))[0].value if is_quoted else node)  # type: ignore[attr-defined]
        for loop in self._loops.values():
            match loop:
                case ast.For(ast.Name(target), ast.Call(ast.Name("range"))) if target == name:
                    return int
        return None

    def _type_of_items(self, target: ast.expr, loop: ast.For) -> Any:
        if isinstance(target, ast.Tuple):
            return tuple[tuple(self._type_of_items(each, loop) for each in target.elts)]  # type: ignore[misc]
        if not isinstance(target, ast.Name):
            self._source.refuse(loop, "a loop with a label assigns only to plain variables", "for item in ...")
        if (hint := self._declared(target.id)) is None:
            what = f"this loop has a label, so {self._shown(target.id)} needs a type"
            written = self._program.declarations[target.id].name
            self._source.refuse(loop, what, f"{written}: YourType in a line above the loop")
        return hint

    def _first_assignment(self, name: str) -> ast.AST:
        return min(self._assignments[name], key=operator.attrgetter("lineno"))


def kept_value[T](value: T, name: str) -> T:
    """Return the value that a variable keeps at a label. Raises SpecError if a copy would not behave like it."""
    for part in everything_in(value):
        if isinstance(part, View):
            message = f"{name} holds a part of the state at this label, where others may change it.\n"
            raise SpecError(message + "  keep its id, or a copy: copy.deepcopy(...), tuple(...) or frozenset(...)")
        if isinstance(part, FUNCTIONS_AND_ITERATORS):
            raise SpecError(f"{name} holds a {type(part).__name__} at this label.\n  keep a value, such as a tuple")
    return value


def refuse_alias(whole: object, value: object, name: str) -> None:
    """Raise SpecError if a variable keeps an object that this step has made a part of the state."""
    if isinstance(whole, View) and any(map(node_of(whole).drafts.was_assigned, everything_in(value))):
        message = f"{name} holds an object that was assigned to the state, but would not see its later changes.\n"
        raise SpecError(message + "  assign copy.deepcopy(...), or use only the field after this label")


def fixed_items[T](items: T) -> T:
    """Return what a `for` with a label iterates over. Raises SpecError if later steps could change its items."""
    if has_no_order(items):
        raise SpecError("this loop has a label, and the order of a set changes from run to run.\n  write sorted(...)")
    is_fixed = isinstance(items, (tuple, list, range, str, frozenset, dict, enum.EnumType, Map))
    is_of_sequence = isinstance(items, Iterator) and operator.length_hint(items, -1) >= 0  # as `reversed` returns it
    if isinstance(items, Table) or not (is_fixed or is_of_sequence):
        message = "this loop has a label, and others may change its items there.\n"
        raise SpecError(message + "  write `in tuple(...)` for the items at its start, or a `while` that looks again")
    return items
