"""Stands in for a library that is not installed, if `outside` calls it "anything"."""

import sys
from collections.abc import Collection, Generator
from contextlib import contextmanager
from functools import cache
from importlib.machinery import ModuleSpec
from types import ModuleType

from attrs import field

from clusterproof.data_classes import define


class _Module(ModuleType):
    """Has every submodule and attribute. By PEP 8, the name of an exception says that it is one."""

    def __getattr__(self, name: str) -> object:
        if name.startswith("__"):
            raise AttributeError(name)
        return _exception(name) if name.endswith(("Error", "Exception")) else vars(self)["__anything__"]


@cache
def _exception(name: str) -> type[Exception]:
    return type(name, (Exception,), {})


@define(eq=False)
class AbsentModules:
    """The finder and the loader of those libraries."""

    anything: object = None
    """The value of their attributes."""
    packages: Collection[str] = ()
    """The names that may be such libraries. The finder comes last, so an installed one stays as it is."""
    imported: set[str] = field(factory=set)

    def find_spec(self, name: str, *_places: object) -> ModuleSpec | None:
        """A package for every name inside those libraries."""
        is_absent = name in self.packages or name.partition(".")[0] in self.imported
        return ModuleSpec(name, self, is_package=True) if is_absent else None  # type: ignore[arg-type]  # pyright: ignore[reportArgumentType]

    def create_module(self, spec: ModuleSpec) -> ModuleType:
        """An empty module."""
        self.imported.add(spec.name)
        return _Module(spec.name)

    def exec_module(self, module: ModuleType) -> None:
        """Give a module its attributes."""
        vars(module)["__anything__"] = self.anything

    @contextmanager
    def importable(self) -> Generator[None]:
        """Make them importable inside the block."""
        if not self.packages or self in sys.meta_path:
            yield
            return
        sys.meta_path.append(self)
        try:
            yield
        finally:
            sys.meta_path.remove(self)
            for name in [name for name, each in sys.modules.items() if type(each) is _Module]:
                del sys.modules[name]
