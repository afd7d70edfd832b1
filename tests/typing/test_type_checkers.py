"""mypy and pyright find every planted mistake in its line, and no other error, without a plugin."""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from support.harness.checkout import copy_package

HERE = Path(__file__).parent
PLANTED, CLEAN = HERE / "planted_mistakes.py", HERE / "no_mistakes.py"
MISTAKES_MIN = 10

pytestmark = pytest.mark.slow

Found = dict[str, set[int]]


def planted_lines() -> set[int]:
    """Return the lines with a mistake; an error in a signature is reported at the decorator above the function."""
    lines = PLANTED.read_text(encoding="utf-8").splitlines()
    marked = {number for number, line in enumerate(lines, 1) if "# mistake:" in line}
    signatures = {number - 1 for number, line in enumerate(lines, 1) if "# mistake-below" in line}
    return marked | signatures


def mypy(folder: Path) -> Found:
    """Return the lines in which mypy finds errors, by file."""
    command = [
        sys.executable,
        "-m",
        "mypy",
        "--strict",
        "--follow-imports=silent",
        "--config-file",
        os.devnull,
        "--cache-dir",
        str(folder / "cache"),
    ]
    ran = subprocess.run(
        [*command, "--no-error-summary", "--show-absolute-path", str(PLANTED), str(CLEAN)],
        capture_output=True, text=True, cwd=folder, timeout=300, check=False,
    )  # fmt: skip
    assert ran.returncode in (0, 1), ran.stdout + ran.stderr
    found: Found = {}
    for path, line in re.findall(r"^(.+?):(\d+): error: ", ran.stdout, flags=re.MULTILINE):
        found.setdefault(Path(path).name, set()).add(int(line))
    return found


def pyright(folder: Path) -> Found:
    """Return the lines in which pyright finds errors, by file."""
    for path in (PLANTED, CLEAN):  # pyright takes relative paths only
        shutil.copy(path, folder)
    settings = {"typeCheckingMode": "strict", "include": [PLANTED.name, CLEAN.name]}
    (folder / "pyrightconfig.json").write_text(json.dumps(settings))
    command = [sys.executable, "-m", "pyright", "--outputjson", "--pythonpath", sys.executable, "-p", str(folder)]
    ran = subprocess.run(command, capture_output=True, text=True, cwd=folder, timeout=300, check=False)
    assert ran.returncode in (0, 1), ran.stdout + ran.stderr
    found: Found = {}
    for diagnostic in json.loads(ran.stdout)["generalDiagnostics"]:
        if diagnostic["severity"] == "error":
            line = diagnostic["range"]["start"]["line"] + 1
            found.setdefault(Path(diagnostic["file"]).name, set()).add(line)
    return found


@pytest.fixture(scope="module", params=[mypy, pyright], ids=["mypy", "pyright"])
def found(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Found:
    """Return the lines with errors, found by each checker."""
    pytest.importorskip(request.param.__name__)
    folder = tmp_path_factory.mktemp("types")
    copy_package(folder)  # neither program can follow an editable install that is not strict
    lines: Found = request.param(folder)
    return lines


def test_every_planted_mistake_is_found(found: Found):
    """Each planted mistake is an error in its line, and there are no other errors."""
    assert len(planted_lines()) >= MISTAKES_MIN
    assert sorted(found.get(PLANTED.name, set())) == sorted(planted_lines())


def test_what_is_right_is_accepted(found: Found):
    """Both type checkers accept every construct of the language in their strictest mode."""
    assert found.get(CLEAN.name, set()) == set()
