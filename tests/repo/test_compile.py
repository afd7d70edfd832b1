"""`.ci/compile.py --check` passes only if the libraries are exactly what the pinned tools build."""

import runpy
import sys
from pathlib import Path
from typing import Any

import pytest
from support.harness.checkout import Checkout

BUILT = b"machine code"


@pytest.fixture
def script(checkout: Checkout, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> dict[str, Any]:
    """Return the names of the script, whose compiler is replaced by one that builds `a.bin` in an empty folder."""
    monkeypatch.setattr(sys, "argv", ["compile.py", "--check"])
    names = runpy.run_path(str(checkout.root / ".ci" / "compile.py"))["main"].__globals__
    names.update(FOLDER=tmp_path, SETTINGS={}, import_the_checkout=lambda _: None)
    names.update(libraries=lambda: {tmp_path / "a.bin": BUILT})
    return names


@pytest.mark.parametrize(
    ("files", "says"),
    [({"a.bin": b"machine codE"}, "a.bin differs"), ({"a.bin": BUILT, "b.bin": BUILT}, "b.bin: not built by this")],
)
def test_other_bytes_fail(script: dict[str, Any], tmp_path: Path, files: dict[str, bytes], says: str) -> None:
    """A library with one other byte fails the check and stays as it is, and so does one that nothing builds."""
    script["wrong_tools"] = list
    for name, content in files.items():
        (tmp_path / name).write_bytes(content)

    with pytest.raises(SystemExit, match=says):
        script["main"]()
    assert {file.name: file.read_bytes() for file in tmp_path.iterdir()} == files


@pytest.mark.slow
def test_other_tools_are_refused(script: dict[str, Any]) -> None:
    """A tool of another version than the pinned one is named, and nothing is built with it."""
    script["TOOLS"]["python"] = "2.7"

    with pytest.raises(SystemExit, match=r"python: needs 2\.7, found 3\."):
        script["main"]()


def test_ci_installs_the_pinned_linker(checkout: Checkout, script: dict[str, Any]) -> None:
    """CI and the instructions of the script name the version of lld that it demands."""
    for file in ("run", "compile.py"):
        assert f"lld={script['TOOLS']['lld']}" in (checkout.root / ".ci" / file).read_text(encoding="utf-8")
