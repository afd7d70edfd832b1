"""The code of a process, with a copy of a procedure in place of each call.

No procedure calls itself, so all its copies can share their variables, and the place of a label tells where to return.
"""

import ast
import copy
from collections import Counter
from collections.abc import Iterator
from typing import Any

from attrs import Factory

from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.processes.awaits import AwaitLifter
from clusterproof.processes.live_variables import assigned_in
from clusterproof.processes.names import Namespace, Renamer
from clusterproof.processes.source import Source, position_of
from clusterproof.processes.syntax import (
    Block,
    Inlined,
    Leave,
    assignment,
    blocks_of,
    generated,
    has,
    is_endless,
    label_of,
    variable,
)
from clusterproof.runtime.recorder import FUNCTIONS_AND_ITERATORS
from clusterproof.runtime.records import everything_in
from clusterproof.signatures import signature_of


@define(eq=False)
class Label:
    """A label as the user wrote it."""

    node: ast.Call
    options: dict[str, Any]
    points: list[str] = Factory(list)
    """Its names in `Program.body`: one for each call, such as "wait transfer#2/acquire"."""


@define(eq=False)
class Declaration:
    """A variable as the user wrote it."""

    source: Source
    name: str
    annotation: ast.expr | None


class Program:
    """The statements, labels and variables of a process and of its procedures."""

    def __init__(self, source: Source) -> None:
        self.source = source
        self.parameters = source.process_parameters()
        """The types of the state and of the id, by name."""
        self.names = Namespace(source)
        self.labels: dict[str, Label] = {}
        self.declarations = {name: Declaration(source, name, source.annotations.get(name)) for name in source.variables}
        self._sources = {source.function: source}
        self._renamed: dict[tuple[Source, str], str] = {}
        self.body = self._expanded(copy.deepcopy(source.body), (source,), ())
        if not self.labels:
            source.refuse(source.tree, "there is no label", 'await label("...") before each step')
        loop = _last_loop(self.body)
        self.idle_points = {*_first_points(self.body), *_first_points(loop), *_polling_points(loop)}
        """The points at which the process waits for work, and not in the middle of it."""
        self.call_field = ""
        """The field that tells the points of a label apart, if any label has several."""
        if any(len(each.points) > 1 for each in self.labels.values()):
            self.call_field = self.names.new("call")

    def fields_at(self, point: str) -> dict[str, str | None]:
        """The values of the fields that say where the process is."""
        name, _, calls = point.partition(" ")
        if not self.call_field:
            return {"at": name}
        is_ambiguous = name in self.labels and len(self.labels[name].points) > 1
        return {"at": name, self.call_field: calls if is_ambiguous else None}

    def refuse_changed_names(self) -> None:
        """Raise SpecError if a name, such as that of a procedure, has got another value since it was inlined."""
        for each in self._sources.values():
            each.refuse_changed_names()

    def _expanded(self, body: Block, stack: tuple[Source, ...], calls: tuple[str, ...]) -> Block:
        """The body of the last function of a stack, with its procedures. calls: a unique name for each call in it."""
        source, counts = stack[-1], Counter[str]()
        for node in sorted((node for each in body for node in ast.walk(each) if label_of(node)), key=position_of):
            self._add_point(node, source, calls)

        def inline(call: ast.Call) -> tuple[Block, str]:
            procedure = self._procedure(call, stack)
            counts[procedure.name] += 1
            name = procedure.name if counts[procedure.name] == 1 else f"{procedure.name}#{counts[procedure.name]}"
            return self._inlined(call, (*stack, procedure), (*calls, name))

        return AwaitLifter(source, inline, self.names.new).block(body)

    def _add_point(self, statement: Any, source: Source, calls: tuple[str, ...]) -> None:
        name = label_of(statement)
        own = Label(source.labels[name], source.options_of(name))
        known = self.labels.setdefault(name, own)
        if position_of(known.node) != position_of(own.node) or known.options != own.options:
            source.refuse(
                own.node, f"the label {name!r} is at {self.source.line_of(known.node)} already", "another name"
            )
        point = f"{name} {'/'.join(calls)}".rstrip()
        assert point not in known.points
        known.points.append(point)
        statement.value.value.value = point

    def _procedure(self, call: ast.Call, stack: tuple[Source, ...]) -> Source:
        function = stack[-1].procedures[position_of(call)]
        if function not in self._sources:
            self._sources[function] = Source(function, process=self.source)
            self.names.reserve(self._sources[function].names)
        procedure = self._sources[function]
        if procedure in stack:
            circle = " -> ".join(each.name for each in (*stack[stack.index(procedure) :], procedure))
            stack[-1].refuse(call, f"a procedure cannot be recursive ({circle})", "a loop, with a tuple as its stack")
        return procedure

    def _inlined(self, call: ast.Call, stack: tuple[Source, ...], calls: tuple[str, ...]) -> tuple[Block, str]:
        """The statements for a call, and the variable for its result."""
        procedure = stack[-1]
        variables = {name: self._variable(procedure, name) for name in sorted(procedure.variables)}
        passing: Block = []
        for name, value in self._arguments(call, stack[-2], procedure).items():
            if isinstance(value, ast.Name) and value.id in self.parameters and name not in assigned_in(procedure.body):
                variables[name] = value.id  # every step gets the state and the id
            else:
                passing.append(assignment(call, variables[name], value))
        renamer = Renamer(self.names, procedure, variables)
        body = self._expanded([renamer.visit(each) for each in copy.deepcopy(procedure.body)], stack, calls)
        result = self._declare(Declaration(procedure, "result", procedure.tree.returns))
        body = _with_leaves([*body, *generated(call, "return")], result)
        inlined = ast.copy_location(Inlined(), call)
        inlined.body = body
        made = [*passing, inlined]
        if has(procedure.tree, ast.Lambda, ast.GeneratorExp):
            made += generated(call, f"{self.names.of_value('refuse_closure', refuse_closure)}({result})")
            if not has(inlined, ast.Await):  # a collection that can change does not outlast a label
                check = self.names.of_value("refuse_stored_closure", refuse_stored_closure)
                for name in signature_of(procedure.function).parameters:
                    if variables[name] not in self.parameters:
                        made += generated(call, f"{check}({variables[name]})")
        return made, result

    def _arguments(self, call: ast.Call, caller: Source, procedure: Source) -> dict[str, ast.expr]:
        """The expression for each parameter, in the order in which Python evaluates them."""
        signature = signature_of(procedure.function)
        is_starred = any(isinstance(each, ast.Starred) for each in call.args) or not all(k.arg for k in call.keywords)
        if is_starred or procedure.tree.args.vararg or procedure.tree.args.kwarg:
            caller.refuse(call, "a procedure takes no * or **", "each argument by itself, or pass a tuple")
        keywords = {str(each.arg): each.value for each in call.keywords}
        try:
            signature.bind(*call.args, **keywords)
        except TypeError as error:
            caller.refuse(call, f"this call fails: {error}", f"{procedure.name}({', '.join(signature.parameters)})")
        given = dict(zip(signature.parameters, call.args, strict=False)) | keywords
        for name, parameter in signature.parameters.items():
            if name not in given:
                given[name] = variable(call, self.names.of_value("default", parameter.default))
        return given

    def _variable(self, procedure: Source, name: str) -> str:
        if (procedure, name) not in self._renamed:
            self._renamed[procedure, name] = self._declare(
                Declaration(procedure, name, procedure.annotations.get(name))
            )
        return self._renamed[procedure, name]

    def _declare(self, declaration: Declaration) -> str:
        name = self.names.new(f"{declaration.source.tree.name.lstrip('_')}_{declaration.name}")
        self.declarations[name] = declaration
        return name


def _last_loop(block: Block) -> Block:
    """The body of the loop with which a block ends, also inside a procedure; empty if it ends otherwise."""
    statements = [each for each in block if has(each, ast.Await)]
    match statements[-1:]:
        case [last] if _spins(last):
            return []
        case [ast.While(body=body) | ast.For(body=body)]:
            return body
        case [Inlined(body=body)]:
            return _last_loop(body)
        case [ast.If() | ast.Match() as branching]:
            return [ast.If(ast.Constant(True), _last_loop(each), []) for each in blocks_of(branching)]
    return []


def _spins(statement: ast.stmt) -> bool:
    """Whether it is a loop that does no work, and only waits for its condition to change."""
    match statement:
        case ast.While(body=[only]):
            return bool(label_of(only)) and not is_endless(statement)
    return False


def _polling_points(loop: Block) -> Iterator[str]:
    """The point of a spin right after the first label of a loop. It waits for work, as a `require` there does."""
    match loop:
        case [first, second, *_] if label_of(first) and _spins(second):
            yield from _first_points([second])


def _first_points(block: Block) -> Iterator[str]:
    """The points with which a block can begin. Those in a `for` are left out, because they also follow some work."""
    for statement in block:
        if point := label_of(statement):
            yield point
            return
        if isinstance(statement, ast.For) and has(statement, ast.Await):
            return
        if has(statement, ast.Await):
            yield from (point for inner in blocks_of(statement) for point in _first_points(inner))
            if not isinstance(statement, (ast.If, ast.Match)):
                return


def _with_leaves(block: Block, result: str) -> Block:
    """Replace each `return` of a procedure."""
    made: Block = []
    for each in block:
        for inner in blocks_of(each):
            inner[:] = _with_leaves(inner, result)
        if isinstance(each, ast.Return):
            made += [assignment(each, result, each.value or ast.Constant(None)), ast.copy_location(Leave(), each)]
        else:
            made.append(each)
    return made


def refuse_stored_closure(argument: object) -> None:
    """Like `refuse_closure`, for a collection through which a procedure may have handed one to its caller."""
    if isinstance(argument, list | dict | set):
        refuse_closure(argument)


def refuse_closure(result: object) -> None:
    """Raise SpecError for a result that may use the variables of its procedure, which the next call assigns."""
    for part in everything_in(result):
        if isinstance(part, FUNCTIONS_AND_ITERATORS):
            raise SpecError(f"this procedure returns a {type(part).__name__}.\n  return a value, such as a tuple")
