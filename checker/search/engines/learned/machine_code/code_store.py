"""The cache of locally compiled machine code: in the user's cache folder if that is writable, else beside the package.

A folder belongs to one version of Python, numba, llvmlite and numpy, so equal environments share it.
Each file begins with a checksum of the rest.
"""

import hashlib
import importlib
import os
import platform
import sys
from collections.abc import Callable
from functools import cache
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from clusterproof.checker import work_clock
from clusterproof.checker.atomic_files import cache_folder
from clusterproof.checker.search.engines.learned.machine_code.model_hash import digest

COMPILING = "compiling the search for this machine; that may take a minute, and later runs reuse the result"

_loaded: list[Any] = []
"""Owns the memory of the loaded code, which is never freed."""


class CompilerMissingError(Exception):
    """Functions have to be compiled, and numba is missing."""


@cache
def has_compiler() -> bool:
    """Whether functions can be compiled: numba is installed, and has compiled before or can be imported."""
    if find_spec("numba") is None or find_spec("llvmlite") is None:
        return False
    if any(folder.is_dir() for folder in _folders()):
        return True
    try:
        importlib.import_module("numba")
    except ImportError:  # numba does not support this Python or numpy yet
        return False
    return True


def cached(file: str, make: Callable[[], bytes]) -> bytes:
    """Return the code in a cache file; make and save it if there is none. Raises CompilerMissingError."""
    if not has_compiler():
        raise CompilerMissingError(file)
    code = _read(file)
    if code is None:
        with work_clock.uncounted(COMPILING):
            code = make()
        _write(file, code)
    return code


@cache
def target_machine(triple: str = "") -> Any:
    """LLVM's code generator for a generic processor of a target triple; this machine's by default.

    Code that was tuned for one particular processor was not faster.
    """
    llvm = importlib.import_module("llvmlite.binding")
    llvm.initialize_all_targets()
    llvm.initialize_all_asmprinters()
    target = llvm.Target.from_triple(triple or llvm.get_process_triple())
    return target.create_target_machine(opt=3, reloc="pic", codemodel="small", jit=True)


def load(name: str, code: bytes) -> int:
    """Load an object file into memory, and return the address of the function with this name."""
    machine = target_machine()
    llvm = importlib.import_module("llvmlite.binding")
    engine = llvm.create_mcjit_compiler(llvm.parse_assembly(""), machine)
    engine.add_object_file(llvm.ObjectFileRef.from_data(code))
    engine.finalize_object()
    _loaded.append(engine)
    return int(engine.get_function_address(name))


def _read(file: str) -> bytes | None:
    """The code in a file; None if there is none or the file is damaged."""
    for folder in _folders():
        try:
            content = (folder / file).read_bytes()
        except OSError:
            continue
        check, code = content[:32], content[32:]
        if hashlib.sha256(code).digest() == check:
            return code
    return None


def _write(file: str, code: bytes) -> None:
    """Save code in the first writable folder, if there is one."""
    for folder in _folders():
        try:
            folder.mkdir(parents=True, exist_ok=True)
            written = folder / f"{file}.{os.getpid()}"
            written.write_bytes(hashlib.sha256(code).digest() + code)
            written.replace(folder / file)
        except OSError:
            continue
        return


@cache
def _folders() -> tuple[Path, ...]:
    """The folders for code of this Python and compiler."""
    # Not NUMBA_OPT, so that the command and programs share their code.
    settings = sys.implementation.cache_tag, sys.platform, platform.machine()
    version = digest([*settings, *map(_installed, ("numba", "llvmlite", "numpy"))])
    folders = (each for each in (cache_folder(), Path(__file__).parent / "__pycache__") if each.is_absolute())
    return tuple(folder / f"machine-code-{version[:16]}" for folder in folders)


def _installed(package: str) -> str:
    """The version of a package, without importing it; its place, if it was installed without metadata."""
    from importlib import metadata  # noqa: PLC0415  (slow to import)

    try:
        return metadata.version(package)
    except metadata.PackageNotFoundError:
        return str(getattr(find_spec(package), "origin", ""))
