"""Rules for every file: sizes, names and docstrings."""

import ast
import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path

import pytest
from attrs import frozen
from support.harness.checkout import Checkout, inner_statements, parse

FILE_LINES_MAX = 500
FUNCTION_LINES_MAX = 70
VAGUE_NAMES = {"common", "helper", "helpers", "misc", "util", "utils"}
CENTRAL_TYPES = ("Answer", "Fix", "Manifests", "Outcome", "Property", "Ref", "System", "Trace", "Verdict", "Workload")
RELEASED_ALIASES = {("checker/logs/validation.py", "Answer")}

# Only absolute paths count. The alternatives prevent this line from matching itself.
# A pattern that begins with a fixed character is found much faster than one that begins with a look behind.
ONE_MACHINE_ONLY = re.compile(r"/(?<![\w.]/)(?:work|root|home|Users)/[\w.]")

Function = ast.FunctionDef | ast.AsyncFunctionDef
Documented = Function | ast.ClassDef


def functions(tree: ast.AST) -> Iterator[Function]:
    """Yield every function of a file, nested ones too."""
    for node in inner_statements(tree):
        if isinstance(node, Function):
            yield node
        yield from functions(node)


def public(tree: ast.Module) -> Iterator[Documented]:
    """Yield each public function, class and method, without nested functions and overloads."""
    pending: list[ast.stmt] = list(tree.body)
    while pending:
        node = pending.pop(0)
        if isinstance(node, ast.If | ast.Try):
            pending += node.body + node.orelse
        if not isinstance(node, Documented) or node.name.startswith("_"):
            continue
        names = (ast.unparse(each) for each in node.decorator_list if not isinstance(each, ast.Call))
        if not any(each.endswith(("overload", ".setter", "override")) for each in names):
            yield node
        if isinstance(node, ast.ClassDef):
            pending += node.body


@frozen
class Definition:
    """A function or a class, without its code."""

    name: str
    line: int
    length: int
    docstring: str

    @classmethod
    def of(cls, node: Documented) -> Definition:
        """Return the definition of a node."""
        return cls(node.name, node.lineno, (node.end_lineno or 0) - node.lineno + 1, ast.get_docstring(node) or "")


@frozen
class Outline:
    """What the rules need of a Python file."""

    docstring: str
    functions: tuple[Definition, ...]
    public: tuple[Definition, ...]


@cache
def outline(path: Path) -> Outline:
    """Return the outline of a file. Several tests need it, and parsing takes time."""
    tree = parse(path)
    return Outline(
        docstring=ast.get_docstring(tree) or "",
        functions=tuple(map(Definition.of, functions(tree))),
        public=tuple(map(Definition.of, public(tree))),
    )


def is_one_sentence(text: str) -> bool:
    """Return whether the first paragraph of a docstring is one sentence with a full stop at its end."""
    paragraph = " ".join(text.strip().partition("\n\n")[0].split())
    inside = re.sub(r"\b(?:e\.g|i\.e|cf|vs)\.", "", paragraph[:-1])
    return paragraph.endswith(".") and re.search(r"[.!?] [A-Z]", inside) is None


def is_test_file(path: Path) -> bool:
    """Return whether pytest collects the file."""
    return path.name.startswith("test_") or path.name.endswith("_test.py")


def test_files_are_short(checkout: Checkout) -> None:
    """No Python file is longer than 500 lines."""
    lengths = {checkout.show(path): len(path.read_text().splitlines()) for path in checkout.python_files()}

    assert {name: length for name, length in lengths.items() if length > FILE_LINES_MAX} == {}


@pytest.mark.slow
def test_functions_fit_a_screen(checkout: Checkout) -> None:
    """No function is longer than 70 lines."""
    lengths = {
        f"{checkout.show(path)}:{each.line} {each.name}": each.length
        for path in checkout.python_files()
        for each in outline(path).functions
    }

    assert {name: length for name, length in lengths.items() if length > FUNCTION_LINES_MAX} == {}


def test_names_say_what_is_inside(checkout: Checkout) -> None:
    """No module or folder has a vague name such as utils."""
    vague = {
        checkout.show(path)
        for path in checkout.python_files()
        if VAGUE_NAMES & {part.removesuffix(".py").strip("_") for part in path.relative_to(checkout.root).parts}
    }

    assert vague == set()


def test_central_types_have_one_meaning(checkout: Checkout) -> None:
    """Each type that many packages use is defined once, so that its name needs no module beside it.

    Other names may repeat: the API, the state and the decisions each have a `Job`, for example.
    """
    definition = re.compile(rf"^(?:class |type )?({'|'.join(CENTRAL_TYPES)})(?:[(:\[]| =)", re.MULTILINE)
    found = {
        (checkout.show(path), name)
        for path in checkout.modules().values()
        for name in definition.findall(path.read_text(encoding="utf-8"))
    }

    assert sorted(name for _, name in found - RELEASED_ALIASES) == sorted(CENTRAL_TYPES), sorted(found)


@pytest.mark.slow
def test_no_path_of_one_machine(checkout: Checkout) -> None:
    """No file contains an absolute path that exists on only one machine."""
    offenders = [
        f"{checkout.show(path)}:{number}: {line.strip()}"
        for path in checkout.text_files()
        if ONE_MACHINE_ONLY.search(text := path.read_text(encoding="utf-8"))
        for number, line in enumerate(text.splitlines(), 1)
        if ONE_MACHINE_ONLY.search(line)
    ]

    assert offenders == []


@pytest.mark.parametrize(
    ("pieces", "found"),
    [
        (["see ", "/", "home/someone"], True),
        (["/", "root/x"], True),
        (["'", "/", "work/main'"], True),
        (["docs", "/", "home/page.md"], False),
        (["..", "/", "work/x"], False),
        (["https://example.org", "/", "home/x"], False),
    ],
)
def test_machine_paths_are_recognised(pieces: list[str], found: bool) -> None:
    """Absolute paths of one machine are recognised, and relative paths and addresses are not."""
    assert (ONE_MACHINE_ONLY.search("".join(pieces)) is not None) == found


@pytest.mark.slow
def test_modules_say_what_they_are_for(checkout: Checkout) -> None:
    """Every Python file begins with a docstring that has content."""
    said = {checkout.show(path): outline(path).docstring for path in checkout.python_files()}

    assert [path for path, text in said.items() if text.rstrip(".") in {"", "TODO", "FIXME"}] == []


@pytest.mark.slow
def test_public_names_are_documented(checkout: Checkout) -> None:
    """Every public function, class and method of the package has a docstring."""
    bare = [
        f"{checkout.show(path)}:{each.line} {each.name}"
        for path in checkout.modules().values()
        for each in outline(path).public
        if not each.docstring
    ]

    assert bare == []


@pytest.mark.slow
def test_tests_state_their_claim(checkout: Checkout) -> None:
    """Every test has a docstring whose first paragraph is one sentence."""
    silent = [
        f"{checkout.show(path)}:{each.line} {each.name}"
        for path in checkout.python_files()
        if is_test_file(path)
        for each in outline(path).functions
        if each.name.startswith("test_") and not is_one_sentence(each.docstring)
    ]

    assert silent == []


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("A node holds at most its capacity.", True),
        ("A long claim\nruns over two lines.", True),
        ("A claim, e.g. Bound pods stay.", True),
        ("A claim.\n\nSource: KEP-1. More.", True),
        ("Two. Claims.", False),
        ("No full stop", False),
        ("", False),
    ],
)
def test_sentences_are_counted(text: str, expected: bool) -> None:
    """A single complete sentence is accepted; an empty text, two sentences, or a missing full stop are not."""
    assert is_one_sentence(text) is expected
