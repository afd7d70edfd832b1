"""A run names each missing program and folder once, and no test reads a folder beside the checkout unannounced."""

import os
import re
import shutil
import subprocess
import sys
from io import StringIO
from pathlib import Path

import pytest
from _pytest.terminal import TerminalReporter
from support.harness import shared_folders
from support.harness.checkout import Checkout
from support.harness.effort import only_if_full
from support.harness.skips import report_skips

A_FILE_OF = {
    "conformance": "deployment.json",
    "cases": "one/expected.txt",
    "inputs/charts": "harbor.yaml",
    "inputs/manifests": "index.csv",
    "reference/an-explorer-that-finds/inputs": "one/case.txt",
}
ALL = [f"../shared/{place}" for place in A_FILE_OF]

# Tests also make folders of this name below a temporary one, so only a path that leads upwards counts.
INTO_SHARED = re.compile(
    r"""(?: (?:parents\[\d+\] | \.parent | "\.\." | \b[A-Z_]+) (?:\s*[/,]\s* | \.joinpath\(\s*) f?"(?:\.\./)*
          | (?:\s/\s | Path\( | open\( | joinpath\() f?"(?:\.\./)+
        ) shared["/]""",
    re.VERBOSE,
)

SKIPPING = """
import pytest
from support.harness.shared_folders import CASES

@pytest.mark.skipif(True, reason="needs helm on the PATH")
@pytest.mark.parametrize("case", [1, 2])
def test_marked(case): ...
def test_skipping(): pytest.skip("needs helm on the PATH")
def test_importing(): pytest.importorskip("no_such_extra")
@pytest.mark.parametrize("what", ["this", "that"])
def test_with_details(what): pytest.skip(f"not modelled: {what}")
@CASES.needed
def test_with_a_folder(): ...
@pytest.mark.xfail(reason="disputed")
def test_disputed(): assert False
"""


def named_in(output: str) -> list[str]:
    """Return the folders that a summary names."""
    return re.findall(r"^(\S+) would test that .+\.$", output, re.MULTILINE)


def put(file: Path, text: str = "") -> None:
    """Write a file, and make its folders."""
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text)


def run_in_a_copy(checkout: Checkout, folder: Path, tests: str, *words: str) -> str:
    """Return the output of pytest in a checkout without neighbours, which has only these tests."""
    root = folder / "clone"
    shutil.copytree(checkout.root / "tests/support/harness", root / "tests/support/harness")
    for name in ("pyproject.toml", "tests/conftest.py", "tests/costly.txt"):
        shutil.copy(checkout.root / name, root / name)
    for name in ("tests/test_own.py", "test_example.py"):
        put(root / name, tests)
    plain = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST")}
    return subprocess.check_output([sys.executable, "-m", "pytest", *words], cwd=root, env=plain, text=True)


@pytest.fixture
def summary(pytestconfig: pytest.Config, monkeypatch: pytest.MonkeyPatch, tmp_path: Path):
    """Return a function that gives the section for a checkout in the temporary folder."""
    monkeypatch.setattr(shared_folders, "_SHARED", tmp_path / "shared")

    def written(conformance_dir: Path | None = None) -> str:
        output = StringIO()
        with monkeypatch.context() as patch:
            patch.setattr(pytestconfig.option, "conformance_dir", conformance_dir)
            report_skips(TerminalReporter(pytestconfig, output))
        return output.getvalue()

    return written


def test_just_the_missing_folders_are_named(summary, tmp_path: Path) -> None:
    """An empty folder counts as missing, and there is no section once all have their files."""
    for count, (place, file) in enumerate(A_FILE_OF.items()):
        (tmp_path / "shared" / place).mkdir(parents=True)
        assert named_in(summary()) == ALL[count:]
        put(tmp_path / "shared" / place / file)

    assert summary() == ""


def test_a_chosen_folder_replaces_that_of_the_tables(summary, tmp_path: Path) -> None:
    """With `--conformance-dir`, the section names that folder, and only if it has no tables."""
    chosen = tmp_path / "tables"
    assert f"\n{chosen.as_posix()} would test" in summary(chosen)
    assert ALL[0] not in summary(chosen)

    put(chosen / "deployment.json")

    assert named_in(summary(chosen)) == ALL[1:]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("words", "named"),
    [
        pytest.param(["tests"], ALL, id="one process"),
        *only_if_full(pytest.param(["tests", "-n", "2"], ALL, id="xdist")),
        pytest.param(["test_example.py"], [], id="an example of the manual"),
    ],
)
def test_a_lone_checkout_names_them_above_the_closing_line(checkout: Checkout, tmp_path: Path, words, named) -> None:
    """A run of the suite names each folder once, and a run of a user's file in the checkout names none."""
    output = run_in_a_copy(checkout, tmp_path, "def test_it():\n    pass\n", *words)

    assert named_in(output) == named
    assert "1 passed" in output.splitlines()[-1]


@pytest.mark.slow
def test_each_reason_to_skip_has_one_line(checkout: Checkout, tmp_path: Path) -> None:
    """The line counts the tests of all places and processes, and no other line repeats the reason."""
    output = run_in_a_copy(checkout, tmp_path, SKIPPING, "-n", "2")

    assert re.findall(r"(?m)^\d+ tests? skipped: .*", output) == [
        "1 test skipped: could not import 'no_such_extra'",
        "3 tests skipped: needs helm on the PATH",
        "2 tests skipped: not modelled",
    ]
    assert re.search(r"(?m)^\.\./shared/cases would test .* \(1 test skipped\)\.$", output)
    assert [output.count(each) for each in ("helm", "../shared/cases", "disputed")] == [1, 1, 0]


def test_only_one_module_builds_paths_beside_the_checkout(checkout: Checkout) -> None:
    """A folder that a test finds by itself would be absent from the summary."""
    texts = {checkout.show(path): path.read_text("utf-8") for path in Checkout(checkout.root / "tests").python_files()}

    builders = [name for name, text in texts.items() if re.search(r'["/]shared["/]', text) and INTO_SHARED.search(text)]

    assert builders == ["tests/support/harness/shared_folders.py"]


@pytest.mark.parametrize(
    ("code", "found"),
    [
        ('Path(__file__).parents[3] / "{}" / "cases"', True),
        ('checkout.root.parent / "{}/cases"', True),
        ('BESIDE.joinpath("{}")', True),
        ('checkout.root / "../{}/cases"', True),
        ('Path("../{}/cases")', True),
        ('tmp_path / "{}"', False),
        ('link.symlink_to("../{}/real.yaml")', False),
    ],
)
def test_paths_beside_the_checkout_are_recognised(code: str, found: bool) -> None:
    """The usual ways to write one are recognised, and a test's own folder of the same name is not."""
    assert bool(INTO_SHARED.search(code.format("shared"))) == found
