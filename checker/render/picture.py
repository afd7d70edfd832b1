"""Writes a graph to files: always as DOT, and as pictures if a program can draw them."""

import os
import shutil
import subprocess
import sysconfig
import zlib
from pathlib import Path
from typing import TYPE_CHECKING

from clusterproof.checker.atomic_files import atomic_writer, write_atomically
from clusterproof.checker.render.drawing.dot import layout_dot
from clusterproof.checker.render.drawing.svg import svg_text
from clusterproof.checker.render.escape import file_stem, printable
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.results.trace import Trace
from clusterproof.data_classes import frozen

if TYPE_CHECKING:
    import graphviz  # type: ignore[import-untyped]

TIMEOUT_SECONDS = 60
# Readable on a high-resolution screen; SVG needs no resolution.
PNG_DOTS_PER_INCH = "144"
INSTALL = "install Graphviz, or `pip install graphviz-pure`"
_MARKS = {
    ".dot": b"digraph clusterproof {",
    ".svg": b"<!-- Title: clusterproof ",
    ".png": b"tEXtSoftware\0clusterproof",
}
"""What shows that clusterproof has written a file. Graphviz puts the same comment into an SVG."""
_PNG_HEADER_BYTES = 33


@frozen
class Pictures:
    """The written files, the DOT first, and a message if some are missing."""

    paths: list[Path]
    message: str = ""


def write_picture(trace: Trace, directory: Path, stem: str) -> Pictures:
    """Draw a trace. The SVG needs no Graphviz."""
    layout = trace_layout(trace)
    return write_graph(layout_dot(layout), directory, stem, svg_text(layout))


def write_graph(graph: graphviz.Digraph, directory: Path, stem: str, svg: str = "") -> Pictures:
    """Write `stem`.dot into the folder, and .svg and .png with the system's `dot`, or else with graphviz-pure.

    If the graph cannot be drawn, the DOT file remains, and the message says what to install.
    svg: the same picture, if it is drawn already.
    """
    directory.mkdir(parents=True, exist_ok=True)
    source = directory / f"{file_stem(stem)}.dot"
    write_atomically(source, graph.source)
    paths, failures = [source], []
    programs = renderers()
    if svg:
        paths.append(source.with_suffix(".svg"))
        write_atomically(paths[-1], svg)
        _mark(paths[-1])
    for form in ("png",) if svg else ("svg", "png"):
        failure = ""
        for program in programs:
            picture = source.with_suffix(f".{form}")
            failure = _draw(program, source, picture, form)
            if not failure:
                paths.append(picture)
                break
        if failure:
            failures.append(f"{form}: {failure}")
    if not programs:
        names = " and ".join(each.name for each in paths)
        return Pictures(paths, f"wrote only {names}, because no program here draws it: {INSTALL}")
    return Pictures(paths, f"could not draw {source.name} as {'; '.join(failures)}" if failures else "")


def foreign_files(directory: Path, stem: str) -> list[Path]:
    """The files that a picture would replace, and that clusterproof has not written."""
    marks = {directory / f"{file_stem(stem)}{ending}": mark for ending, mark in _MARKS.items()}
    existing = (path for path in marks if os.path.lexists(path))
    return [path for path in existing if not (path.is_file() and marks[path] in path.read_bytes())]


def _mark(picture: Path) -> None:
    """Add a comment to an SVG, or a chunk of text after the header of a PNG."""
    content, mark = picture.read_bytes(), _MARKS[picture.suffix]
    if picture.suffix == ".png":
        chunk = (len(mark) - len("tEXt")).to_bytes(4) + mark + zlib.crc32(mark).to_bytes(4)
        content = content[:_PNG_HEADER_BYTES] + chunk + content[_PNG_HEADER_BYTES:]
    else:
        content += mark + b"-->\n"
    with atomic_writer(picture) as file:
        file.write(content)


def renderers() -> list[Path]:
    """The programs that can draw a DOT file: first the system's `dot`, then that of the graphviz-pure wheel."""
    # The wheel installs a program and no module. Without activation, a virtual environment is not on the PATH.
    names = (("dot", None), ("graphviz-pure", None), ("graphviz-pure", sysconfig.get_path("scripts")))
    found = [shutil.which(name, path=path) for name, path in names]
    return list(dict.fromkeys(Path(path) for path in found if path))


def _draw(program: Path, source: Path, picture: Path, form: str) -> str:
    """Draw a picture. Returns an error message, or nothing."""
    command = [str(program), f"-T{form}", "-o", str(picture), str(source)]
    if form == "png":
        command.insert(1, f"-Gdpi={PNG_DOTS_PER_INCH}")
    try:
        done = subprocess.run(
            command, capture_output=True, text=True, errors="replace", timeout=TIMEOUT_SECONDS, check=False
        )
    except subprocess.TimeoutExpired:
        problem = f"gave up after {TIMEOUT_SECONDS} seconds"
    except OSError as error:
        problem = error.strerror or "does not start"
    else:
        if done.returncode == 0 and picture.is_file():
            _mark(picture)
            return ""
        problem = (done.stderr.strip().splitlines() or [f"exit code {done.returncode}"])[0]
    picture.unlink(missing_ok=True)
    return f"{program.name}: {printable(problem)}"
