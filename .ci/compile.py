"""Compile the loops of the learned engine for the package; run it after one of them was changed.

    micromamba create --yes --prefix build/lld --channel conda-forge lld=22.1.6
    .venv/bin/pip install --quiet --editable '.[machine-code]'
    PATH=build/lld/bin:$PATH .venv/bin/python .ci/compile.py [--check]

It runs all loops, compiles each from its source, and links the machine code into a shared library for each kind of
machine. A library needs no compiler and works with every version of Python. `--check` writes nothing, and fails if a
byte differs from the libraries in the checkout. Other tools give other bytes, so it refuses to run with them.
"""

import argparse
import importlib.metadata
import os
import platform
import re
import shutil
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path
from typing import Any
from unittest import mock

ROOT = Path(__file__).resolve().parents[1]
FOLDER = ROOT / "checker" / "search" / "engines" / "learned" / "machine_code"
TRIPLES = {"linux-x86_64": "x86_64-unknown-linux-gnu", "linux-aarch64": "aarch64-unknown-linux-gnu"}
"""LLVM's names of the kinds of machines."""

TOOLS = {"machine": "linux-x86_64", "python": "3.14", "lld": "22.1.6"}
"""What builds the libraries, besides the packages of the extra `machine-code` in pyproject.toml."""

SETTINGS = {
    "NUMBA_OPT": "0",  # see machine_code/compiling.py
    "NUMBA_CPU_NAME": "generic",  # the processor of this machine must not matter
    "NUMBA_CPU_FEATURES": "",
}


def wrong_tools() -> list[str]:
    """A line for each tool that is missing or has another version than the pinned one."""
    extras = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]["optional-dependencies"]
    pinned = TOOLS | dict(requirement.split("==") for requirement in extras["machine-code"])
    found = {each.name: each.version for each in importlib.metadata.distributions()}
    found |= {"machine": f"{sys.platform}-{platform.machine()}", "python": "{}.{}".format(*sys.version_info)}
    if shutil.which("ld.lld"):
        found["lld"] = re.findall(r"LLD (\S+)", subprocess.check_output(["ld.lld", "--version"], text=True))[0]
    return [
        f"{name}: needs {version}, found {found.get(name, 'none')}"
        for name, version in pinned.items()
        if found.get(name) != version
    ]


def import_the_checkout(folder: Path) -> None:
    """Let Python import the package from this checkout, whatever is installed; folder: an empty one."""
    package = folder / "clusterproof"
    package.mkdir()
    for each in (*(ROOT / "spec").iterdir(), ROOT / "checker", ROOT / "models", ROOT / "properties"):
        (package / each.name).symlink_to(each)
    sys.path[:0] = [str(folder), str(ROOT / "tests")]


def used() -> dict[str, tuple[Any, Any]]:
    """What the loops are called with: functions and arguments, by the name of the machine code."""
    from support.systems.all_loops import run_all_loops

    from clusterproof.checker.search.engines.learned.machine_code.machine_code import MachineCode

    found: dict[str, tuple[Any, Any]] = {}
    entry = MachineCode._entry

    def noting(function: MachineCode, shape: str, arguments: Any) -> Any:
        found[function.name_for(shape, arguments)] = function, arguments
        return entry(function, shape, arguments)

    with mock.patch.object(MachineCode, "_entry", noting):
        run_all_loops()
    return found


def link(objects: dict[str, bytes]) -> bytes:
    """The shared library of some object files.

    It names no other library: the only function that it needs, memset, is part of every Python process.
    """
    with tempfile.TemporaryDirectory() as folder:
        for name, code in objects.items():
            Path(folder, f"{name}.o").write_bytes(code)
        options = ["--shared", "--strip-all", "--build-id=none", "--output=library"]
        subprocess.run(["ld.lld", *options, *sorted(f"{name}.o" for name in objects)], cwd=folder, check=True)
        return Path(folder, "library").read_bytes()


def libraries() -> dict[Path, bytes]:
    """The content of each library, by its file."""
    from clusterproof.checker.search.engines.learned.machine_code import code_store

    pieces = used()
    with mock.patch.object(code_store, "cached", lambda _, make: make()):  # no cached object file takes part
        return {
            FOLDER / f"{kind}.bin": link(
                {name: loop.object_code(name, given, triple) for name, (loop, given) in sorted(pieces.items())}
            )
            for kind, triple in TRIPLES.items()
        }


def main() -> None:
    """Write the libraries, or compare them."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a byte differs")
    check = parser.parse_args().check
    if wrong := wrong_tools():
        sys.exit("\n".join([*wrong, "See --help for how to install the tools."]))
    os.environ.update(SETTINGS)
    with tempfile.TemporaryDirectory() as scratch:
        import_the_checkout(Path(scratch))
        built = libraries()
    for file, library in built.items():
        if not check:
            file.write_bytes(library)
        elif file.read_bytes() != library:
            sys.exit(f"{file.name} differs from what its source gives; run .ci/compile.py and commit the libraries")
        print(f"{file.name}: {len(library):,} bytes, {'the same as rebuilt from the source' if check else 'written'}")
    if unknown := sorted(file.name for file in FOLDER.glob("*.bin") if file not in built):
        sys.exit(f"{', '.join(unknown)}: not built by this script; delete it, or add its kind to TRIPLES")


if __name__ == "__main__":
    main()
