"""Imports an operator and runs its start-up, with the stand-ins of the scenario."""

import inspect
import json
import logging
import re
import sys
from collections.abc import Callable, Generator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, nullcontext
from pathlib import Path
from traceback import walk_tb
from types import ModuleType
from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.models.operators.advice import as_stop, leaving_out, stop
from clusterproof.models.operators.api_server import Kind, Request, Response
from clusterproof.models.operators.building import Setup, kind_named
from clusterproof.models.operators.oracle.inputs import advice_for_not_found
from clusterproof.models.operators.running import container_reads, container_writes, libraries, logs, pydantic_models  # noqa: F401  # pyright: ignore[reportUnusedImport]
from clusterproof.models.operators.running.container import Container
from clusterproof.models.operators.running.guesses import InventedStartError
from clusterproof.models.operators.running.kopf_start import KopfStart, starts_kopf
from clusterproof.models.operators.running.kopf_versions import kopf_version
from clusterproof.models.operators.running.loading import Program, is_installed
from clusterproof.models.operators.running.memory import Memory
from clusterproof.models.operators.running.operator import error_text, place_of_error
from clusterproof.models.operators.running.plain_api import Api
from clusterproof.models.operators.running.reconcile_function import ReconcileFunction
from clusterproof.models.operators.running.replacing import Replacer
from clusterproof.models.operators.running.rerun import Runner
from clusterproof.models.operators.running.sandbox import Sandbox, Unwind, entered_sandbox, replaced
from clusterproof.models.operators.transports.connection import NetworkError
from clusterproof.models.operators.transports.interception import intercepted
from clusterproof.models.operators.world import BEGINNING, ArgumentError, ServiceCall
from clusterproof.paths import relative_path

_MAX_SLEEPS = 20
_STARTUP, _MAIN = "a startup handler", "it"


@define(eq=False)
class Loader:
    """Loads one operator."""

    setup: Setup
    container: Container
    outside: Mapping[str, Callable[..., object]]
    without: Sequence[str]
    program: Program = field(factory=Program)
    runner: Runner = field(init=False)
    registry: Any = None
    """The registry of kopf handlers; None if the operator has none."""
    random_variables: list[str] = field(factory=list)
    """The global variables that got random values during the import."""
    logged: list[str] = field(factory=list)
    """The exceptions that the operator has caught and logged."""
    left_out: list[str] = field(factory=list)
    """The threads of libraries, which are not run."""
    unfinished_main: str = ""
    """What has stopped the block `if __name__ == "__main__"` before it started kopf."""
    _kopf_start: KopfStart = field(factory=KopfStart)
    _tasks: dict[str, Callable[[], object]] = field(factory=dict)
    _replacer: Replacer = field(init=False)

    def __attrs_post_init__(self) -> None:
        self._replacer = Replacer(self.program)
        server, memory = self.setup.server, Memory(self.program.is_own, self.program.importable)
        self.runner = Runner(server, self.program, memory, services=self.setup.services, container=self.container)
        self.runner.answer_at_import, self.runner.programs = self._answer, self._replacer.programs
        self._replacer.read(self.outside, self.setup.services, self.runner.send)

    def load(self, source: object) -> None:
        """Import the code. Raises SpecError or UserCodeError."""
        is_named = isinstance(source, str | Path | list | tuple)
        is_new = is_named and str(source) not in sys.modules
        may_use_kopf = isinstance(source, ModuleType) or (is_named and ":" not in str(source))
        with ExitStack() as stack:
            with self._starting(str(source)) as sandbox:
                stack.enter_context(self._kopf_start.intercepted() if may_use_kopf else nullcontext())
                registry = stack.enter_context(_own_kopf_registry(is_new))
                sandbox.on_draw = self._note_random_variable
                self._replacer.replace_in_libraries()
                self.program.load(source, self.container.here)
                self._replacer.import_named_modules()
            if may_use_kopf and is_new:
                self._run_main(has_handlers=bool(_object_handlers(registry())))
            found = self._kopf_start.arguments.get("registry") or registry()
            is_kopf = _object_handlers(found) or (_starts_up(found) and not hasattr(self.program.main, "reconcile"))
            self.registry = found if is_kopf and not self.program.function else None
        if self.registry is None and self.program.function is None:
            self.program.function = getattr(self.program.main, "reconcile", None)
            if self.program.function is None:
                message = f"{source} has no kopf handlers and no function reconcile.\n"
                message += f"  its main program ran until {self.unfinished_main}\n" * bool(self.unfinished_main)
                raise SpecError(f"{message}  {self._advice_without_handlers()}")

    def _advice_without_handlers(self) -> str:
        folder = Path(getattr(self.program.main, "__file__", None) or self.container.here).parent
        files = (each for each in sorted(folder.rglob("*.py")) if not is_installed(str(each)))
        found = [each.relative_to(folder).as_posix() for each in files if b"\n@kopf." in each.read_bytes()]
        if found:
            return f"give a list of the files with handlers, such as those of {folder.name}/: {', '.join(found[:5])}"
        return 'name the function that reconciles one object: "FILE.py:FUNCTION"'

    def _note_random_variable(self) -> None:
        self.random_variables.extend(filter(None, [self.program.variable_being_drawn()]))

    def _run_main(self, *, has_handlers: bool) -> None:
        """Run what the operator does before it starts kopf. That is optional, because `kopf run` skips it."""
        main = self.program.main
        assert main is not None
        if (has_handlers or hasattr(main, "reconcile")) and not starts_kopf(main):
            return
        try:
            with self.program.importable(), self._starting(_MAIN) as sandbox:
                self._kopf_start.run_main(main)
                for work in sandbox.held_back_work() if self._kopf_start.is_called else ():
                    self._note_task(work)
        except (SpecError, UserCodeError) as error:
            self.unfinished_main = " ".join(str(error).split())

    def use_function(self, kind: Kind, owned: Sequence[str], watched: Sequence[str]) -> None:
        """Use the reconcile function as the operator."""
        function, server = self.program.function, self.setup.server
        assert function is not None

        def offered(namespace: str) -> Mapping[str, object]:
            return {"api": Api(server, self.runner.send, namespace or "default"), **self._replacer.arguments()}

        kinds = (tuple(kind_named(server, each) for each in names) for names in (owned, watched))
        operator = self.runner.operator = ReconcileFunction(
            self.program, function, kind, next(kinds), next(kinds), offered
        )
        self._track_variables([function], operator.parameters)
        for name in self._wanted_tasks():
            raise SpecError(stop(f"the thread {name} is modelled only beside kopf handlers.", leaving_out(name)))

    def use_kopf(self) -> Any:
        """Use the kopf handlers as the operator, and return it."""
        kopf_version()
        from clusterproof.models.operators.running import kopf_handlers  # noqa: PLC0415  (kopf is optional)

        setup, memory = self.setup, self.runner.memory
        registry = kopf_handlers.leave_out(self.registry, self.without)
        given = {name: each for name, each in self._kopf_start.arguments.items() if name in ("settings", "memo")}
        operator = self.runner.operator = kopf_handlers.KopfHandlers(self.runner, registry, **given)
        self._track_variables(operator.roots, ())
        handlers = (inspect.unwrap(each) for each in operator.roots if inspect.isfunction(each))
        self.program.irreplaceable.update(each.__code__ for each in handlers if inspect.isfunction(each))
        setup.watched = operator.named_resources
        objects, before = setup.objects, len(setup.requests)
        with self.program.importable(), self._starting(_STARTUP, lambda: operator.startup_error) as sandbox:
            with _own_kopf_registry(is_private=True) as late_registry:
                self.program.call(lambda: operator.start_up(operator.settings))
                self._refuse_late_handlers(late_registry())
            operator.reruns_startup = len(setup.requests) > before or sandbox.used_random
            operator.tasks = self._wanted_tasks()
            if operator.reruns_startup:
                self._refuse_shared_arguments(operator.tasks)
                setup.objects = objects
                del setup.requests[before:]
                memory.reset()
            memory.adopt_changes()
            memory.track(operator.tasks.values())
        known = [*kopf_handlers.handler_names(self.registry), *self._tasks]
        for name in (each for each in self.without if each not in known):
            raise ArgumentError(
                f"without: there is no handler {name}.\n  write some of {', '.join(dict.fromkeys(known))}"
            )
        if not (_object_handlers(self.registry) or self._tasks):
            raise SpecError(f"the operator has only startup handlers.\n  {self._advice_without_handlers()}")
        operator.find_resources()
        return operator

    def _refuse_late_handlers(self, registry: Any) -> None:
        if late := _object_handlers(registry):
            files = (
                inspect.getfile(each) for each in (self.program.main, *(inspect.unwrap(e.fn) for e in late)) if each
            )
            names = [relative_path(each, self.container.here) for each in dict.fromkeys(files)]
            message = "a startup handler registers more handlers, which is not modelled.\n"
            raise SpecError(
                f"{message}  register them at the import: give the list {json.dumps(names)} as the operator"
            )

    def _track_variables(self, roots: Sequence[object], parameters: Sequence[str]) -> None:
        """Put the stand-ins into the operator's modules, and track its variables."""
        program, finder = self.program, Memory(self.program.is_own)
        finder.track([*roots, *program.modules()])
        for variables in finder.modules():
            program.prepare(variables, self.runner.caches.stand_in)
        with program.importable():
            self._replacer.replace_in_operator(finder.modules(), parameters)
        with program.importable():
            self.runner.memory.track([*roots, *program.modules()])

    # ---------------------------------------------------------------- background tasks
    def _note_task(self, work: Any) -> None:
        function = work.func
        name, module = getattr(function, "__name__", "thread"), getattr(function, "__module__", None) or ""
        if not self._kopf_start.is_called and starts_kopf(function):
            work()  # kopf in a thread of its own
            return
        if not self.program.is_own(module):
            self.left_out.append(f"{module}.{name}")
            return
        number = sum(each.partition("#")[0] == name for each in self._tasks)
        self._tasks[f"{name}#{number + 1}" if number else name] = work

    def _wanted_tasks(self) -> dict[str, Callable[[], object]]:
        return {name: work for name, work in self._tasks.items() if name not in self.without}

    def _refuse_shared_arguments(self, tasks: Mapping[str, Any]) -> None:
        """A task keeps the arguments of the first start, while each later start puts new objects into the variables."""
        for name, work in tasks.items():
            arguments = (getattr(work.func, "__self__", None), *work.args, *work.keywords.values())
            if any(map(self.runner.memory.holds_new, arguments)):
                message = (
                    f"the task {name} shares an object from the start-up with the handlers, which is not modelled."
                )
                raise SpecError(stop(message, leaving_out(name)))

    # ---------------------------------------------------------------- the sandbox
    def _answer(self, request: Request | ServiceCall) -> Response:
        try:
            return self.setup.send(request) if isinstance(request, Request) else self.setup.ask(request)
        except Exception as error:  # noqa: BLE001  (the operator must not get it)
            what, advice = as_stop(error).problem, as_stop(error).advice
            entered_sandbox().refuse(f"makes a call that the model cannot answer ({what.rstrip('.')})", advice)

    @contextmanager
    def _starting(self, who: str, retried: Callable[[], BaseException | None] = lambda: None) -> Generator[Sandbox]:
        """A sandbox whose refusals and exceptions become errors. retried: an exception that the code retries after."""
        sandbox, refusals, inventions = self.runner.sandbox(0, BEGINNING), list[Exception](), self.runner.inventions

        def stop_polling(_seconds: float) -> None:
            if sandbox.sleeps > _MAX_SLEEPS:
                refusals.extend(self._raised(who, each) for each in [retried()] if each is not None)
                if inventions.guesses.asked:
                    refusals.append(InventedStartError(*inventions.failure(f"{who} waits in vain").args))
                sandbox.refuse("waits in vain", "what it waits for into crds= or existing=")

        def refused(advice: str) -> None:
            what = f"{sandbox.refused} at the operator's start, which is not modelled"
            refusals.append(SpecError(self.runner.explain(what, advice)))

        sandbox.on_sleep, sandbox.on_refusal, sandbox.on_background = stop_polling, refused, self._note_task
        sandbox.on_undescribed_call = lambda program, _a, _n: inventions.note_answer(program or "a client")
        inventions.begin_run(lambda failure: refusals.append(InventedStartError(*failure.args)))
        as_in_kopf_run = [(sys, "argv", ["operator"]), (logging.root, "handlers", [logging.StreamHandler()])]
        arguments = replaced(as_in_kopf_run)
        try:
            with arguments, intercepted(self._answer, self._answer, self.runner.explain), sandbox.entered():
                yield sandbox
        except (Unwind, NetworkError, SpecError) as error:
            refusals.append(error if isinstance(error, SpecError) else SpecError(as_stop(error)))
        except (Exception, SystemExit) as error:  # noqa: BLE001
            refusals.append(self._raised(who, retried() or error))
        if refusals:  # also if the code has caught the exception
            raise refusals[0] from None
        self.logged += self.runner.logged(sandbox)

    def _raised(self, who: str, error: BaseException) -> Exception:
        modules = [frame.f_globals.get("__name__", "") for frame, _ in walk_tb(error.__traceback__)]
        if "kopf" in modules:  # it may be too old to be imported
            kopf_version()
        is_exit = isinstance(error, SystemExit)
        error = error.__context__ or error if is_exit else error  # the exception that made it exit
        lack = self.container.advice_for(f"{error!r} {error} {'SystemExit' * is_exit}", is_fatal=True)
        if self.setup.not_found and re.search("404|not found|not exist", error_text(error, self.program)):
            lack = advice_for_not_found(self.setup.server, self.setup.not_found)
        inventions = self.runner.inventions
        if (inventions.latest or inventions.guesses.asked) and not lack and inventions.may_have_caused(repr(error)):
            return InventedStartError(*inventions.failure(f"{who} raises {error_text(error, self.program)}").args)
        lack = lack or self.runner.guess_at(repr(error))
        if who in (_STARTUP, _MAIN):
            return SpecError(stop(f"{who} raises {error_text(error, self.program)}", lack))
        raised = UserCodeError(place_of_error(error, self.program) or who, error, is_in_a_spec=False)
        raised.args = (stop(str(raised), lack),)
        return raised


def _object_handlers(registry: Any) -> list[Any]:
    parts = [getattr(registry, name, None) for name in ("_changing", "_watching", "_spawning")]
    return [handler for each in parts if each for handler in each.get_all_handlers()]


def _starts_up(registry: Any) -> bool:
    """Whether there is a startup handler. It may start a task that does all the work."""
    activities = registry._activities.get_all_handlers() if registry is not None else ()  # noqa: SLF001
    return any(each.activity.value == "startup" for each in activities)


@contextmanager
def _own_kopf_registry(is_private: bool) -> Generator[Callable[[], Any]]:
    """Collect the handlers that are registered inside the block, even if the block is the first to import kopf."""
    outer = sys.modules["kopf"].get_default_registry() if is_private and "kopf" in sys.modules else None
    if outer is not None:
        sys.modules["kopf"].set_default_registry(sys.modules["kopf"].OperatorRegistry())

    def registry() -> Any:
        return sys.modules["kopf"].get_default_registry() if "kopf" in sys.modules else None

    try:
        yield registry
    finally:
        if is_private and "kopf" in sys.modules:
            sys.modules["kopf"].set_default_registry(outer or sys.modules["kopf"].OperatorRegistry())
