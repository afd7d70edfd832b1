"""Reads the argument `outside`, and puts its stand-ins in the places that they name."""

import importlib.util
import inspect
import pkgutil
import re
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial, wraps
from pathlib import Path
from types import ModuleType
from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.models.operators.api_server import Response
from clusterproof.models.operators.running.absent_modules import AbsentModules
from clusterproof.models.operators.running.anything import ANYTHING, Undescribed
from clusterproof.models.operators.running.guesses import Guesses
from clusterproof.models.operators.running.loading import FILE_PREFIX, Program, is_installed
from clusterproof.models.operators.running.outside import Service, StandIn, without_temporary_files
from clusterproof.models.operators.running.programs import PROGRAM
from clusterproof.models.operators.running.sandbox import entered_sandbox, is_called_by_the_operator
from clusterproof.models.operators.world import ArgumentError, ServiceCall
from clusterproof.signatures import signature_of

Function = Callable[..., object]

_EMPTY_ANSWERS: tuple[object, ...] = (None, {}, (0, "{}"), (0, ""))
"""The answers of stand-ins that say nothing, although the operator may need an answer."""


def functions_in(outside: Mapping[str, Function | str], guesses: Guesses) -> dict[str, Function]:
    """The argument `outside` with a function for each "anything". Raises SpecError."""
    for name, value in outside.items():
        if not callable(value) and value != ANYTHING:
            raise SpecError(f'outside: {name} is {value!r}.\n  write a class, a function, or "anything"')
    return {name: Undescribed(name, guesses).function if isinstance(e, str) else e for name, e in outside.items()}


def services_in(outside: Mapping[str, Function]) -> tuple[Service, ...]:
    """The entries of `outside` whose calls are steps: classes, and everything behind a URL."""
    return tuple(
        Service(name, value)
        if _makes_a_service(value)
        else Service(name, type("Function", (), {"handle": staticmethod(value)}), has_state=False)
        for name, value in outside.items()
        if "://" in name or _makes_a_service(value)
    )


def _makes_a_service(value: Function) -> bool:
    """Whether a value is a class, or a function without parameters that returns an instance."""
    if isinstance(value, type):
        return True
    parameters = signature_of(value).parameters.values()
    return all(each.default is not each.empty for each in parameters) and hasattr(value(), "__dict__")


@define(eq=False)
class Replacer:
    """The stand-ins for the variables, functions and programs of an operator."""

    program: Program
    stand_ins: dict[str, Function] = field(factory=dict)
    programs: dict[str, Function] = field(factory=dict)
    _used: set[str] = field(factory=set)
    _undescribed: set[str] = field(factory=set)

    def read(
        self, outside: Mapping[str, Function], services: Sequence[Service], send: Callable[[ServiceCall], Response]
    ) -> None:
        """Make the stand-ins."""
        for name, value in outside.items():
            service = next((each for each in services if each.name == name), None)
            if name.startswith(PROGRAM):
                stand_in = _program_service(service, send) if service else partial(_with_known_arguments, name, value)
                self.programs[name.removeprefix(PROGRAM)] = stand_in
            elif "://" not in name:
                self._undescribed.update([name] * _is_undescribed(value))
                self.stand_ins[name] = StandIn(service, send) if service else partial(_checked_call, name, value)
        self.program.absent = AbsentModules(ANYTHING, {each for each in self._undescribed if each.isidentifier()})

    def arguments(self) -> dict[str, object]:
        """The stand-ins for parameters. One may be a client or a function, and ANYTHING serves as both."""
        return {**self.stand_ins, **dict.fromkeys(sorted(self._undescribed), ANYTHING)}

    def replace_in_libraries(self) -> None:
        """Replace the functions of libraries before the import, which may call them. Only the operator gets these."""
        for name, stand_in in self.stand_ins.items():
            package = name.partition(".")[0]
            try:
                found = importlib.util.find_spec(package) if "." in name else None
                origin = found and (found.origin or next(iter(found.submodule_search_locations or ()), ""))
                is_library = origin in ("built-in", "frozen") or is_installed(origin or "")
                real = pkgutil.resolve_name(name) if is_library else None
            except ImportError, AttributeError, ValueError:
                continue
            if inspect.isroutine(real) or (inspect.isclass(real) and not isinstance(stand_in, StandIn)):
                modules = [
                    vars(each)
                    for key, each in [*sys.modules.items()]
                    if key.partition(".")[0] == package and inspect.ismodule(each)
                ]
                owner = pkgutil.resolve_name(name.rpartition(".")[0])
                self._replace(
                    name,
                    owner,
                    modules,
                    _only_for_the_operator(
                        real, _like(real, stand_in), owner, is_undescribed=name in self._undescribed
                    ),
                )

    def import_named_modules(self) -> None:
        """Import the operator's modules that `outside` names. It may import them only later, inside a function."""
        with self.program.importable():
            for name in sorted(self.stand_ins.keys() - self._used):
                first = name.partition(".")[0]
                places = (Path(folder, first) for folder in self.program.folders)
                is_own = any(each.is_dir() or each.with_suffix(".py").is_file() for each in places)
                if "." in name and is_own and FILE_PREFIX + first not in self.program.private:
                    with suppress(ImportError, AttributeError, ValueError):
                        pkgutil.resolve_name(name)

    def replace_in_operator(self, modules: Sequence[dict[str, object]], parameters: Sequence[str]) -> None:
        """Replace the operator's own functions and variables. Raises SpecError for a name that it does not have."""
        for name in self.stand_ins:
            first, *inside = name.split(".")
            if name in parameters or name in self._used or self._is_an_absent_library(name):
                continue
            for owner, real in _own_attributes(name, modules):
                if isinstance(owner, type) or (isinstance(owner, ModuleType) and self.program.is_own(owner.__name__)):
                    replacement = self._replacement(name, real)
                    self._replace(
                        name, owner, modules, staticmethod(replacement) if isinstance(owner, type) else replacement
                    )
            for variables in [each for each in modules if first in each and name not in self._used]:
                self.program.replacements.append(
                    (variables, first, _with_attribute(variables[first], inside, partial(self._replacement, name)))
                )
            if name not in self._used and not any(first in each for each in modules):
                message = f"outside: the operator has no global variable or parameter {name}.\n"
                raise ArgumentError(f'{message}  write MODULE.FUNCTION, "{PROGRAM}{name}", or the URL of a service')

    def _is_an_absent_library(self, name: str) -> bool:
        """Whether the operator imports it, perhaps only inside a function."""
        absent, statement = self.program.absent, re.compile(rf"^\s*(from|import) {re.escape(name)}\b", re.MULTILINE)
        if name not in absent.packages or name in absent.imported:
            return name in absent.imported
        found: Any = None if name in sys.modules else importlib.util.find_spec(name)
        sources = (each.read_text(encoding="utf-8", errors="replace") for each in self.program.files())
        return found is not None and found.loader is absent and any(map(statement.search, sources))

    def _replacement(self, name: str, real: object) -> Any:
        """In place of a client in a variable, "anything" is the answer itself and no function that gives it."""
        return ANYTHING if name in self._undescribed and not callable(real) else _like(real, self.stand_ins[name])

    def _replace(self, name: str, owner: object, modules: Sequence[dict[str, object]], value: object) -> None:
        """Replace an attribute and, if it is a function, every other name that some modules have for it."""
        attribute = name.rpartition(".")[2]
        real = getattr(owner, attribute)
        self._used.add(name)
        if isinstance(owner, type):
            self.program.replacements.append((next(c for c in owner.__mro__ if attribute in vars(c)), attribute, value))
            return
        self.program.replacements.append((vars(owner), attribute, value))
        for variables in (*modules, *map(vars, self.program.modules())) if callable(real) else ():
            self.program.replacements += [(variables, key, value) for key, each in variables.items() if each is real]


def _own_attributes(name: str, modules: Sequence[dict[str, object]]) -> Iterator[tuple[object, object]]:
    """What a dotted name means in the operator's modules, each with its owner. It may begin with a module's name."""
    for variables in modules:
        module = str(variables["__name__"])
        parts = module.removeprefix(FILE_PREFIX).split(".")
        prefixes = [".".join([*parts[at:], ""]) for at in range(len(parts))]
        for path in [name.removeprefix(each) for each in prefixes if name.startswith(each)] + [name] * ("." in name):
            *inside, last = path.split(".")
            owner: object = sys.modules.get(module)
            for attribute in inside:
                owner = getattr(owner, attribute, None)
            if owner is not None and hasattr(owner, last):
                yield owner, getattr(owner, last)


def _like(real: object, stand_in: Function) -> Function:
    """A stand-in that can be awaited if the real function can."""

    async def awaited(*arguments: object, **named: object) -> object:
        result = stand_in(*arguments, **named)
        return await result if inspect.iscoroutine(result) else result

    return awaited if inspect.iscoroutinefunction(real) else stand_in


def _only_for_the_operator(real: Any, stand_in: Function, owner: object, *, is_undescribed: bool) -> Function:
    """A replacement that leaves a function as it is for libraries. A class stays one, and is replaced for all."""
    if inspect.isclass(real):

        def new(_cls: type, *arguments: object, **named: object) -> object:
            is_internal = is_undescribed and not is_called_by_the_operator(1)  # a library may keep it for the next run
            return ANYTHING if is_internal else stand_in(*arguments, **named)

        return type(real.__name__, (), {"__new__": new})
    is_method = isinstance(owner, type) and inspect.isfunction(inspect.getattr_static(owner, real.__name__, None))

    @wraps(real)
    def either(*arguments: object, **named: object) -> object:
        return stand_in(*arguments[is_method:], **named) if is_called_by_the_operator(1) else real(*arguments, **named)

    return either if is_method or not isinstance(owner, type) else staticmethod(either)


def _with_attribute(owner: object, path: Sequence[str], replacement: Callable[[object], object]) -> object:
    """A proxy for `owner` in which one attribute path is replaced, such as `client` of `boto3`."""
    if not path:
        return replacement(owner)
    proxy = ModuleType("stand-in")
    vars(proxy).update({path[0]: _with_attribute(getattr(owner, path[0], None), path[1:], replacement)})
    vars(proxy)["__getattr__"] = partial(getattr, owner)
    return proxy


def _checked_call(name: str, function: Function, /, *arguments: object, **named: object) -> object:
    try:
        signature_of(function).bind(*arguments, **named)
    except TypeError as error:
        entered_sandbox().refuse(f"calls {name} with arguments that its stand-in does not take ({error})")
    answer = function(*arguments, **named)
    if any(type(answer) is type(each) and answer == each for each in _EMPTY_ANSWERS) and not _is_undescribed(function):
        entered_sandbox().on_empty_answer(name)
    return answer


def _is_undescribed(function: Function) -> bool:
    return isinstance(getattr(function, "__self__", None), Undescribed)


def _with_known_arguments(name: str, function: Function, /, **offered: object) -> object:
    wanted = signature_of(function).parameters
    return _checked_call(name, function, **{key: each for key, each in offered.items() if key in wanted})


def _program_service(service: Service, send: Callable[[ServiceCall], Response]) -> Function:
    method = getattr(service.make(), "run", None)
    if method is None:
        raise SpecError(f"outside: the class for {service.name} has no method run.\n  write def run(self, args)")
    wanted, call = signature_of(method).parameters, StandIn(service, send).run

    def run(args: list[str], input: str) -> object:  # noqa: A002
        offered = {"args": [*map(without_temporary_files, args)], "input": input}
        try:
            return call(**{name: each for name, each in offered.items() if name in wanted})  # type: ignore[operator]
        except TimeoutError as error:
            return 1, "", str(error)

    return run
