"""The documentation is executed: files are written, commands and Python are run, and output is compared.

The words after the language of a fenced block say what happens to it. Each page is followed from top to bottom, in an
empty directory; the README of an example is followed in a copy of its folder:

    python file=shop.py     is saved as this file, in any language
    python in=shop.py       goes into this file, where it replaces definitions of the same name, see `put_into`
    diff                    changes the file in its first line, see `change`
    python run              is run; a following block marked `text output` shows its output
    console                 holds commands after `$ `, each with its output below; `console exits=1` is the exit code
    console example=drain   first copies the files of docs/examples/drain into the directory, as any block may
    python from=shop.py     quotes lines of this file, in any language

Shown output may be incomplete: a line `...` stands for any lines, and `...` in a line for any text. Spaces are not
compared. The shown lines must occur in the real output in the same order.
"""

import ast
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import attrs
import pytest
from attrs import frozen
from support.harness.checkout import FOLDERS, Checkout, copy_package
from support.harness.commands import run_command

import clusterproof

NOT_FOR_USERS = (
    *("narration", "symmetry", "name", "obstacle", "general_states_factor"),
    *("to_shrink", "object_names", "reduction_switch", "calm_switch", "late_assumptions", "delayed", "termination"),
    *("if_idle", "named_faults", "extend", "notices"),
)
"""Arguments of System that only the built-in models need."""
EXTENDING = "docs/extending.md"  # followed in a copy of the package, because it changes the package
EXAMPLES = "docs/examples"
ELISION = "..."
ANY_LINES = r"(?:.*\n)*?"
EXECUTED = {"python", "console", "yaml"}
BY_CI = {"sh try", "sh test"}  # README's two commands, which .ci/run executes

FENCED = re.compile(r"^```(?P<info>[^\n]*)\n(?P<body>.*?)^```$", re.MULTILINE | re.DOTALL)


@frozen
class Block:
    """A fenced block: its first line, its language, the words after it, and its text."""

    line: int
    language: str
    mark: str
    body: str

    @property
    def info(self) -> str:
        """Return the words after the fence."""
        return f"{self.language} {self.mark}".strip()

    def option(self, name: str) -> str | None:
        """Return the value of `name=value` in these words."""
        return next((word.partition("=")[2] for word in self.mark.split() if word.startswith(f"{name}=")), None)


@frozen
class Command:
    """A command, and the output that is shown below it."""

    typed: str
    shown: tuple[str, ...]


def blocks(text: str) -> list[Block]:
    """Return the fenced blocks of a page."""
    found = []
    for match in FENCED.finditer(text):
        language, _, mark = match["info"].strip().partition(" ")
        found.append(Block(text.count("\n", 0, match.start()) + 1, language, mark, match["body"]))
    return found


def commands(body: str) -> Iterator[Command]:
    """Yield the commands of a console block."""
    for part in re.split(r"^\$ ", body, flags=re.MULTILINE)[1:]:
        typed, *shown = part.splitlines()
        yield Command(typed, tuple(shown))


def missing(shown: tuple[str, ...], printed: str) -> str | None:
    """Return the first shown line that is missing in the output, or None if there is none."""
    text = "".join(f"{' '.join(line.split())}\n" for line in printed.splitlines() if line.strip())
    pattern = ANY_LINES  # lines before the first shown line may be left out, too
    for line in (" ".join(each.split()) for each in shown if each.strip()):
        parts = [re.escape(part.strip()) for part in line.split(ELISION)]
        pattern += ANY_LINES if line == ELISION else ".*".join(parts) + "\n"
        if re.match(pattern, text) is None:
            return line
    return None


def put_into(source: str, piece: str) -> str:
    """Return the source with the definitions of another piece of source in it.

    A definition replaces an old one of the same name. A new one is inserted before the definition that follows it in
    the piece, or at the end.
    """
    old = {name: node for node in ast.parse(source).body if (name := _name(node)) is not None}
    lines, added = source.splitlines(), piece.splitlines()
    at = len(lines)
    for node in reversed(ast.parse(piece).body):  # from the end, so that the line numbers before it stay valid
        known = old.get(_name(node) or "")
        text = added[_first_line(node) - 1 : node.end_lineno]
        if known is not None:
            at = _first_line(known) - 1
            lines[at : known.end_lineno] = text
        elif at == len(lines):
            lines[at:] = ["", "", *text]
        else:
            lines[at:at] = [*text, "", ""]
    return "\n".join(lines) + "\n"


def change(directory: Path, diff: str) -> Iterator[str]:
    """Apply a diff without line numbers: `--- FILE`, then hunks separated by
    `@@`; yield those that do not match once.
    """
    header, _, hunks = diff.partition("\n")
    path = directory / header.removeprefix("--- ")
    text = path.read_text(encoding="utf-8")
    for hunk in hunks.split("@@\n"):
        old, new = ("".join(f"{line[1:]}\n" for line in hunk.splitlines() if line[:1] != sign) for sign in "+-")
        if text.count(old) != 1:
            yield f"{path.name} does not have these lines once:\n{old}"
        text = text.replace(old, new)
    path.write_text(text, encoding="utf-8")


def _name(node: ast.stmt) -> str | None:
    if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
        return node.name
    if isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Name):
        return node.targets[0].id
    return None


def _first_line(node: ast.stmt) -> int:
    decorators = getattr(node, "decorator_list", [])
    lines: list[int] = [node.lineno, *(each.lineno for each in decorators)]
    return min(lines)


@frozen
class Reader:
    """Follows the instructions of a page in a directory."""

    directory: Path
    environment: dict[str, str]

    def follow(self, page: Path) -> list[str]:
        """Do everything that a page says, and return everything that did not work as shown."""
        failures: list[str] = []
        listed = blocks(page.read_text(encoding="utf-8"))
        for block, after in zip(listed, [*listed[1:], None], strict=False):
            failures += [f"line {block.line}: {failure}" for failure in self._do(block, after)]
        return failures

    def copy(self, example: Path) -> None:
        """Copy the files of an example into the directory."""
        shutil.copytree(example, self.directory, dirs_exist_ok=True)

    def _do(self, block: Block, after: Block | None) -> Iterator[str]:
        target, piece = block.option("file"), block.option("in")
        if example := block.option("example"):
            self.copy(Checkout.around_the_tests().root / EXAMPLES / example)
        if quoted := block.option("from"):
            if line := missing(tuple(block.body.splitlines()), (self.directory / quoted).read_text(encoding="utf-8")):
                yield f"{quoted} does not have {line!r} there"
        elif target is not None:
            (self.directory / target).parent.mkdir(parents=True, exist_ok=True)
            (self.directory / target).write_text(block.body, encoding="utf-8")
        elif piece is not None:
            path = self.directory / piece
            path.write_text(put_into(path.read_text(encoding="utf-8"), block.body), encoding="utf-8")
        elif block.language == "diff":
            yield from change(self.directory, block.body)
        elif block.info == "python run":
            shown = after.body.splitlines() if after is not None and after.info == "text output" else []
            yield from self._run([sys.executable, "-c", block.body], Command("python", tuple(shown)), 0)
        elif block.language == "console":
            for command in commands(block.body):
                code = int(block.option("exits") or 0)
                yield from self._run(["sh", "-c", command.typed], command, code)

    def _run(self, words: list[str], command: Command, code: int) -> Iterator[str]:
        done = subprocess.run(
            words,
            cwd=self.directory,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=300,
            check=False,
        )
        if "internal error" in done.stdout + done.stderr:  # under pytest, it has the exit code of a counterexample
            yield f"{command.typed}: has crashed\n{done.stdout}\n{done.stderr}"
        elif done.returncode != code:
            yield f"{command.typed}: exit code {done.returncode}, not {code}\n{done.stdout}\n{done.stderr}"
        elif (line := missing(command.shown, done.stdout + done.stderr)) is not None:
            yield f"{command.typed}: {line!r} was not printed there\n{done.stdout}\n{done.stderr}"


@pytest.fixture
def reader(tmp_path: Path) -> Reader:
    """Return a reader in an empty directory, with the commands `clusterproof` and `pytest`."""
    programs = tmp_path / "programs"
    programs.mkdir()
    for name in ("clusterproof", "pytest"):
        program = programs / name
        program.write_text(f'#!/bin/sh\nexec "{sys.executable}" -m {name} "$@"\n')
        program.chmod(0o755)
    desk = tmp_path / "desk"
    desk.mkdir()
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("PYTEST", "CLUSTERPROOF"))}
    return Reader(desk, {**environment, "PATH": f"{programs}{os.pathsep}{os.environ['PATH']}"})


def pages_with_examples() -> list[str]:
    """Return the pages that have something to execute, except for the one that changes the package."""
    root = Checkout.around_the_tests().root
    pages = sorted([*root.glob("README.md"), *root.glob("docs/**/*.md")])
    executed = (page for page in pages if any(map(is_executed, blocks(page.read_text(encoding="utf-8")))))
    return [page.relative_to(root).as_posix() for page in executed if page != root / EXTENDING]


def is_executed(block: Block) -> bool:
    """Return whether a block is executed, saved or compared."""
    return any(map(block.option, ("file", "in", "from"))) or block.info == "python run" or block.language == "console"


@pytest.mark.parametrize("page", pages_with_examples())
@pytest.mark.slow
def test_pages_do_what_they_say(checkout: Checkout, reader: Reader, page: str) -> None:
    """Every file, command and piece of Python on a page works, and prints what is shown."""
    if page.startswith(f"{EXAMPLES}/chart/") and not shutil.which("helm"):
        pytest.skip("needs helm on the PATH")
    if page.startswith(EXAMPLES):
        reader.copy((checkout.root / page).parent)
    elif page == "README.md":  # its reader is in a checkout, and has installed no plugin of pytest but ours
        shutil.copy(checkout.root / "pyproject.toml", reader.directory)
        reader.environment["PYTEST_ADDOPTS"] = "-p no:xdist -p no:cov"

    assert reader.follow(checkout.root / page) == []


@pytest.mark.slow
def test_the_specification_of_the_readme_is_proved_after_its_fix(checkout: Checkout, tmp_path: Path) -> None:
    """README's specification passes without the line that README says to delete."""
    readme = (checkout.root / "README.md").read_text(encoding="utf-8")
    [flawed] = [block.body for block in blocks(readme) if block.option("file") == "bank.py"]
    [line] = re.findall(r"Delete `(.+?)`", readme)
    (tmp_path / "bank.py").write_text(flawed.replace(line, ""), encoding="utf-8")

    assert run_command("check", f"{tmp_path}/bank.py:system").code == 0


def test_every_example_is_run(checkout: Checkout) -> None:
    """Each folder of examples has a README with commands."""
    readmes = {f"{EXAMPLES}/{folder.name}/README.md" for folder in (checkout.root / EXAMPLES).glob("*/")}

    assert readmes <= set(pages_with_examples())


@pytest.mark.slow
def test_each_example_of_an_extension_works(checkout: Checkout, reader: Reader) -> None:
    """The changes on the page produce a package that lists, checks and writes the new parts."""
    package = copy_package(reader.directory)  # `python -m clusterproof` finds this copy before the installed package
    for folder in list(FOLDERS)[1:]:
        (reader.directory / folder).symlink_to(package / folder)

    assert reader.follow(checkout.root / EXTENDING) == []


def test_all_names_of_the_language_are_on_its_page(checkout: Checkout) -> None:
    """The reference page explains every name that the package exports, and every argument of System."""
    page = (checkout.root / "docs/reference/language.md").read_text(encoding="utf-8")
    arguments = [each.name for each in attrs.fields(clusterproof.System) if each.name not in NOT_FOR_USERS]

    assert [name for name in clusterproof.__all__ if f"`{name}`" not in page] == []
    assert [name for name in arguments if not re.search(rf"`[^`]*\b{name}\b", page)] == []


def test_nothing_is_shown_that_is_not_executed(checkout: Checkout) -> None:
    """Every block of Python, YAML or commands in the documentation is executed."""
    idle = [
        f"{checkout.show(page)}:{block.line} {block.info}"
        for page in checkout.files()
        if page.suffix == ".md" and checkout.show(page).startswith(("README", "docs/"))
        for block in blocks(page.read_text(encoding="utf-8"))
        if (block.language in EXECUTED | {"sh", "bash", "shell", "py"})
        and block.info not in BY_CI
        and not is_executed(block)
    ]

    assert idle == []


@pytest.mark.parametrize(
    ("shown", "printed", "expected"),
    [
        (["a", "b"], "a\nb\n", None),
        (["a   b"], "a b\n", None),
        (["b"], "a\nb\nc\n", None),
        (["a", "c"], "a\nb\nc\n", "c"),
        (["a", "...", "c"], "a\nb\nc\n", None),
        (["a", "", "b"], "a\nb\n", None),
        (["a", "b"], "a\n\nb\n", None),
        (["in ... s"], "in 0.3 s\n", None),
        (["in ... s"], "in no time\n", "in ... s"),
        (["a", "...", "a"], "a\nb\n", "a"),
        (["...", "a", "c"], "a\nb\na\nc\n", None),
    ],
)
def test_output_is_compared(shown: list[str], printed: str, expected: str | None) -> None:
    """Shown output matches only if its lines occur in the real output in the same order."""
    assert missing(tuple(shown), printed) == expected


@pytest.mark.parametrize(
    ("piece", "expected"),
    [
        ("def f():\n    return 2\n", "import a\n\n\ndef f():\n    return 2\n\n\nx = 1\n"),
        ("x = 2\n", "import a\n\n\n@a.b\ndef f():\n    return 1\n\n\nx = 2\n"),
        ("y = 3\nx = 4\n", "import a\n\n\n@a.b\ndef f():\n    return 1\n\n\ny = 3\n\n\nx = 4\n"),
        ("y = 3\n", "import a\n\n\n@a.b\ndef f():\n    return 1\n\n\nx = 1\n\n\ny = 3\n"),
    ],
)
def test_pieces_find_their_place(piece: str, expected: str) -> None:
    """A definition replaces one of the same name; a new one is inserted before its successor, or at the end."""
    assert put_into("import a\n\n\n@a.b\ndef f():\n    return 1\n\n\nx = 1\n", piece) == expected


def test_a_page_that_lies_is_caught(reader: Reader, tmp_path: Path) -> None:
    """A page with a wrong exit code or a wrong output is reported with the line."""
    page = tmp_path / "page.md"
    page.write_text("```console\n$ exit 3\n```\n\n```python run\nprint(1)\n```\n\n```text output\n2\n```\n")

    assert [failure.split(":")[0] for failure in reader.follow(page)] == ["line 1", "line 5"]
