"""Nothing runs under Python's JIT, which has miscompiled a search."""

import sys
from pathlib import Path

import pytest
from support.harness.commands import run_command
from support.kubernetes.check_files import lay_out
from support.systems.small import all_is_done, shop

from clusterproof import testing
from clusterproof.errors import JitError

pytestmark = pytest.mark.usefixtures("in_empty_folder")

REFUSAL = "Python's JIT is on, and can make the answers wrong; set PYTHON_JIT=0"


@pytest.fixture(autouse=True)
def _with_jit(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sys._jit, "is_enabled", lambda: True)


@pytest.mark.parametrize("words", ["check philosophers", "prove k8s --cores=1", "drill k8s --cores=1"])
def test_a_command_refuses_in_one_line(words: str) -> None:
    """Searches and simulations refuse alike."""
    lay_out(Path())

    ran = run_command(*words.split())

    assert (ran.code, ran.out, ran.err) == (2, "", f"clusterproof: {REFUSAL}\n")


def test_a_test_refuses() -> None:
    """It does not pass by allowing UNDETERMINED."""
    with pytest.raises(JitError, match=REFUSAL):
        testing.check(shop(all_is_done), allow_undetermined=True)


@pytest.mark.slow
def test_other_tests_run(capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> None:
    """Only the tests of a check file fail, and without a traceback."""
    monkeypatch.delenv("PYTEST_ADDOPTS", raising=False)
    lay_out(Path())
    Path("web.clusterproof.yaml").write_text("manifests: k8s\ndrill: {events: [rollout]}\n")
    Path("test_other.py").write_text("def test_other(): pass\n")

    pytest.main(["--rootdir=.", "--import-mode=importlib"])

    screen = capsys.readouterr().out
    assert f"\n{REFUSAL}\n" in screen
    assert "refuse_jit" not in screen
    assert " 1 passed" in screen
