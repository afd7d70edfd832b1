"""Imports the code of an operator, and tells its modules from libraries."""

import asyncio
import dis
import importlib
import importlib.util
import re
import sys
import sysconfig
from collections.abc import Callable, Generator, Iterable, Sequence
from contextlib import contextmanager
from functools import cache, partial
from pathlib import Path
from traceback import walk_stack
from types import CodeType, FrameType, ModuleType
from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.models.operators.advice import either, leaving_out, stand_in_advice
from clusterproof.models.operators.running.absent_modules import AbsentModules
from clusterproof.models.operators.running.call_sites import called_name
from clusterproof.models.operators.running.locks import watchable
from clusterproof.models.operators.running.masking import Masks
from clusterproof.models.operators.running.sandbox import STAND_IN_FOR

_INSTALLED = tuple({sysconfig.get_path(name) for name in ("stdlib", "platstdlib", "purelib", "platlib")})

_MAX_PROPOSALS = 3
_NEVER_REPLACED = re.compile(r"<|^clusterproof\.|^kubernetes\w*\..*(ApiClient|\._)")
"""Local functions have no name, and the internals of the official client carry every request."""

FILE_PREFIX = "operator_file_"
"""Begins the name of the operator's module if another module has the name of its file."""


@define(eq=False)
class Program:
    """The modules of an operator. Each operator gets private copies of its own modules, so two never share one."""

    main: ModuleType | None = None
    function: Callable[..., object] | None = None
    package: str = ""
    """The operator's top-level package or module, which counts as its own even if it is installed."""
    folders: tuple[str, ...] = ()
    """The folders that are on sys.path while the operator runs."""
    private: dict[str, ModuleType] = field(factory=dict)
    replacements: list[tuple[dict[str, object] | type, str, object]] = field(factory=list)
    """The global variables and class attributes that hold a stand-in for a service or a cache while it runs."""
    replaced_names: set[str] = field(factory=set)
    """The keys of `outside`. Advice never names one of them again."""
    irreplaceable: set[CodeType] = field(factory=set)
    """The handlers, and the functions that have sent requests to the API server. A stand-in would hide these."""
    masks: Masks = field(factory=Masks)
    absent: AbsentModules = field(factory=AbsentModules)
    _own: dict[str, bool] = field(factory=dict)

    def is_own(self, name: str) -> bool:
        """Whether a module belongs to the operator, and not to a library."""
        if name not in self._own:
            module = self.private.get(name) or sys.modules.get(name)
            file = getattr(module, "__file__", None) or next(iter(getattr(module, "__path__", ())), "")
            is_library = not file or name.partition(".")[0] == "clusterproof" or is_installed(file)
            self._own[name] = f"{name}.".startswith(f"{self.package}.") or not is_library
        return self._own[name]

    def own_frames(self, frame: FrameType | None) -> list[FrameType]:
        """The operator's frames on a stack, the innermost first."""
        frames: list[FrameType] = []
        while frame is not None and frame.f_code is not _BOTTOM:
            if self.is_own(frame.f_globals.get("__name__", "")):
                frames.append(frame)
            frame = frame.f_back
        return frames

    def running_frames(self) -> list[FrameType]:
        """The operator's frames on the present stack, the innermost first."""
        return self.own_frames(sys._getframe())  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]

    def note_cluster_call(self) -> None:
        """The running code sends a request to the API server."""
        self.irreplaceable.update(each.f_code for each in self.running_frames())

    def caller(self, *, by_a_client: bool = False) -> tuple[str, list[str]]:
        """The operator's line that has led to the running code, and the functions there that a stand-in could replace.

        by_a_client: whether to prefer the library's function or class, so that one stand-in serves all its uses.
        """
        here = sys._getframe()  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
        frames = self.own_frames(here) or self._waiting_frames()
        if not frames:
            return "", []
        called = next((each for each, _ in walk_stack(here) if each.f_back is frames[0]), None)
        own = self.wrapper(frames)
        if called is None:
            return place_of(frames[0]), own
        if not by_a_client:
            return place_of(frames[0]), [*own, _function_name(called)]
        written = called_name(frames[0])  # it may be an alias, as `psycopg.connect` is
        module, _, attribute = written.partition(".")
        is_imported, names = written in frames[0].f_globals, frames[0].f_globals | dict(frames[0].f_locals)
        is_exported = attribute.isidentifier() and names.get(module) is sys.modules.get(module, module)
        return place_of(frames[0]), [*[written] * is_exported, _client_name(called), *own, *[written] * is_imported]

    def wrapper(self, frames: Sequence[FrameType]) -> list[str]:
        """The name of the operator's innermost running function; none if its replacement would hide other work."""
        if any(each.f_code.co_name == "<module>" for each in frames):
            return []  # the operator's own functions are replaced only after the import
        is_replaceable = len(frames) > 1 and frames[0].f_code not in self.irreplaceable
        return [_function_name(frames[0])] if is_replaceable else []

    def advice(self, names: Iterable[str], timer: str = "") -> str:
        """What to write: a stand-in for one of some functions or, as the last resort, no timer."""
        usable = (each for each in names if not _NEVER_REPLACED.search(each))
        new = [stand_in_advice(each) for each in dict.fromkeys(usable) if each not in self.replaced_names]
        return either(*new[:_MAX_PROPOSALS], leaving_out(timer))

    def _waiting_frames(self) -> list[FrameType]:
        """The operator's frames in an asyncio task that waits, because a library may send from a task of its own."""
        loop = asyncio.events._get_running_loop()  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
        stacks: list[list[FrameType]] = []
        for task in asyncio.all_tasks(loop) if loop else ():
            coroutine: object = task.get_coro()
            frames: list[FrameType] = []
            while frame := getattr(coroutine, "cr_frame", None):
                frames[:0] = [frame] * self.is_own(frame.f_globals.get("__name__", ""))
                coroutine = getattr(coroutine, "cr_await", None)
            stacks.append(frames)
        return max(stacks, key=lambda frames: (len(frames), [*map(place_of, frames)]), default=[])

    def call(self, function: Callable[[], object]) -> object:
        """Call the operator's code. `own_frames` ends here, because the caller may be a file of the user, too."""
        return function()

    @contextmanager
    def importable(self) -> Generator[None]:
        """Make the operator's modules importable. Those that it imports meanwhile become private."""
        hidden = {name: sys.modules[name] for name in self.private if name in sys.modules}
        before, path = len(sys.modules), sys.path[:]
        sys.modules.update(self.private)
        sys.path[:0] = self.folders
        size = len(sys.modules)
        replaced = [(owner, name, _swap(owner, name, stand_in)) for owner, name, stand_in in self.replacements]
        try:
            with self.absent.importable():
                yield
        finally:
            for owner, name, real in reversed(replaced):
                _swap(owner, name, real)
            for name in [*sys.modules][before:] if len(sys.modules) != size else ():
                self._own.pop(name, None)
                if self.is_own(name):
                    self.private[name] = sys.modules[name]
            for name in self.private:
                if name not in hidden:
                    sys.modules.pop(name, None)
            sys.modules.update(hidden)
            sys.path[:] = path

    def load(self, source: object, relative_to: Path) -> None:
        """Import a file or a module, optionally with `:function`, or take a module or function as it is."""
        if isinstance(source, list | tuple) and source:  # as in `kopf run a.py b.py`; the first one becomes `main`
            for each in reversed(source):
                self.load(each, relative_to)
        elif isinstance(source, str | Path):
            where, _, name = str(source).rpartition(":") if ":" in Path(source).name else (str(source), "", "")
            self.main = self._import(where, relative_to)
            if name and not callable(getattr(self.main, name, None)):
                raise SpecError(f"{where} has no function {name}.\n  write FILE.py:FUNCTION, or only FILE.py")
            self.function = getattr(self.main, name) if name else None
        elif isinstance(source, ModuleType):
            self.main, self.package = source, source.__name__
        elif callable(source):
            self.function = source
            inner: object = source.func if isinstance(source, partial) else source
            self.package = getattr(inner, "__module__", "")
        else:
            raise SpecError(f"the operator is {source!r}.\n  give its file, its module, or its reconcile function")

    def _import(self, where: str, relative_to: Path) -> ModuleType:
        if not where.endswith(".py") and "/" not in where:
            self.package, self.folders = where.partition(".")[0], (str(relative_to), str(Path.cwd()), *self.folders)
            with self.importable():
                return importlib.import_module(where)
        file = existing_path(where, relative_to).resolve()
        root = file.parent
        while (root / "__init__.py").is_file() and root.name.isidentifier():
            root = root.parent
        between = [each for each in root.parents if each.is_relative_to(relative_to)]  # such as src/
        parts = [*file.relative_to(root).with_suffix("").parts]
        first = root if (file.parent / f"{parts[0]}.py").is_file() else file.parent  # pkg/pkg.py would hide pkg
        folders = (first, file.parent, root, *between, relative_to, Path.cwd(), *self.folders)
        self.folders = (*dict.fromkeys(map(str, folders)),)
        is_shadowed = len(parts) > 1 and (file.parent / parts[0]).is_dir()
        is_taken = parts[0] in sys.modules or parts[0] in sys.stdlib_module_names or "clusterproof" in parts
        needs_a_package = (is_taken or len(parts) == 1) and _RELATIVE_IMPORT.search(file.read_bytes())
        if needs_a_package:
            parts = [FILE_PREFIX + "package", file.stem]
        elif is_taken or is_shadowed:
            parts = [FILE_PREFIX + file.stem]  # for example, operator.py
        self.package = parts[0]
        with self.importable():
            if needs_a_package:
                sys.modules[parts[0]] = ModuleType(parts[0])
                sys.modules[parts[0]].__path__ = [str(file.parent)]
            if len(parts) > 1:
                return importlib.import_module(".".join(parts).removesuffix(".__init__"))
            description = importlib.util.spec_from_file_location(parts[0], file)
            if description is None or description.loader is None:
                raise SpecError(f"{where} cannot be loaded as Python.\n  give a file that ends in .py")
            if parts[0] in self.private:  # another file of the list has imported it
                return self.private[parts[0]]
            module = sys.modules[parts[0]] = importlib.util.module_from_spec(description)
            description.loader.exec_module(module)
            return module

    def modules(self) -> list[ModuleType]:
        """The operator's modules that have been imported so far."""
        own = sys.modules.get(self.package)
        return [*dict.fromkeys(filter(None, (self.main, own, *self.private.values())))]

    def files(self) -> list[Path]:
        """The files of those modules."""
        return [Path(file) for each in self.modules() if (file := getattr(each, "__file__", None))]

    def prepare(self, variables: dict[str, object], for_cached: Callable[[object], object]) -> None:
        """Replace a module's own references to `time.sleep` and the like, its locks, and its functions with a cache."""
        for name, value in [*variables.items()]:
            variables[name] = STAND_IN_FOR.get(id(value), value)
            if lock := watchable(value):
                self.replacements.append((variables, name, lock))
            is_class = isinstance(value, type) and self.is_own(value.__module__)
            owner = value if isinstance(value, type) and is_class else variables
            for attribute, each in vars(value).items() if is_class else [(name, value)]:
                kind = type(each) if isinstance(each, staticmethod | classmethod) else None
                inner = each.__func__ if isinstance(each, staticmethod | classmethod) else each
                if type(inner) is _CACHED and self.is_own(inner.__module__):
                    stand_in: Any = for_cached(inner)
                    self.replacements.append((owner, attribute, kind(stand_in) if kind else stand_in))

    def variable_being_drawn(self) -> str:
        """During an import, the global variable that the operator's code is computing from random bytes."""
        frames = [each for each, _ in walk_stack(sys._getframe())]  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
        modules = (each.f_globals.get("__name__", "") for each in frames)
        caller = next(each for each in modules if each.partition(".")[0] not in _RANDOM_WRAPPERS)
        top = next((each for each in frames if each.f_code.co_name == "<module>"), None)
        if top is None or not self.is_own(caller):
            return ""
        following = (each for each in dis.get_instructions(top.f_code) if each.offset > top.f_lasti)
        return next((each.argval for each in following if each.opname in ("STORE_NAME", "STORE_GLOBAL")), "a variable")


_BOTTOM = Program.call.__code__
_RELATIVE_IMPORT = re.compile(rb"^from \.[\w.]* import", re.MULTILINE)
_CACHED = type(cache(len))
_RANDOM_WRAPPERS = ("clusterproof", "random", "secrets", "uuid")


def _function_name(frame: FrameType) -> str:
    """The name under which `outside` finds the function of a frame. A stand-in of ours has that of the real one."""
    module, name = frame.f_globals.get("__name__", ""), frame.f_code.co_qualname
    if module.startswith("clusterproof.") and callable(real := frame.f_locals.get("original")):
        module, name = getattr(real, "__module__", "<").lstrip("_"), getattr(real, "__qualname__", "<")
    mangled = re.sub(r"(\w+)\.(__\w*[^\W_]_?)$", lambda found: f"{found[1]}._{found[1].lstrip('_')}{found[2]}", name)
    return f"{module.removeprefix(FILE_PREFIX)}.{mangled.removesuffix('.__init__')}"


def _client_name(frame: FrameType) -> str:
    """The name of the class whose method runs in a frame, or else that of the function."""
    cls = type(frame.f_locals.get("self"))
    return _function_name(frame) if cls is type(None) else f"{cls.__module__}.{cls.__qualname__}"


def _swap(owner: dict[str, object] | type, name: str, value: object) -> object:
    """Set a global variable or a class attribute, and return what it held."""
    before = (owner if isinstance(owner, dict) else vars(owner))[name]
    if isinstance(owner, dict):
        owner[name] = value
    else:
        setattr(owner, name, value)
    return before


def is_installed(file: str) -> bool:
    """Whether a file belongs to Python or to a library."""
    if file.startswith(_INSTALLED) or "site-packages" in file or "dist-packages" in file:
        return True
    places = {Path(file), *Path(file).parents}
    return any(places & _packages_in(folder) for folder in sys.path if folder and Path(folder) in places)


@cache
def _packages_in(folder: str) -> frozenset[Path]:
    """The packages and modules that `pip install --target` has put into a folder."""
    records = (each.read_text(encoding="utf-8") for each in Path(folder).glob("*.dist-info/RECORD"))
    names = {re.split("[/,]", line)[0] for each in records for line in each.splitlines() if line}
    return frozenset(Path(folder, name) for name in names)


def existing_path(written: str | Path, relative_to: Path) -> Path:
    """A path beside the file that calls `operator_system`, or else in the current folder. Raises SpecError."""
    for path in (relative_to / written, Path(written)):
        if path.exists():
            return path
    raise SpecError(f"there is no {written}.\n  write a path that starts in {relative_to}")


def place_of(frame: FrameType) -> str:
    """The file and the line of a frame."""
    return f"{Path(frame.f_code.co_filename).name}:{frame.f_lineno}"
