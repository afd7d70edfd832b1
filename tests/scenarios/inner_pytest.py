"""Runs pytest on check files without the cost of a new process."""

from contextlib import redirect_stdout
from io import StringIO

import pytest

import clusterproof.checker.pytest_plugin.check_files  # noqa: F401  (pytester would unload it after the first test)


def run_pytest(pytester: pytest.Pytester, *words: str) -> pytest.RunResult:
    """Run pytest in this process, which has loaded the model already. Pytester's own way would unload modules."""
    with redirect_stdout(StringIO()) as screen:
        code = pytest.main([f"--rootdir={pytester.path}", *words])
    return pytest.RunResult(code, screen.getvalue().splitlines(), [], duration=0)
