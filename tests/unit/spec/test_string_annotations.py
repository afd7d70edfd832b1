"""A user's file may postpone its annotations, which makes them strings."""

from pathlib import Path

import pytest
from support.harness.checkout import Checkout
from support.harness.commands import run_command

POSTPONED = "from __future__ import annotations\n"


@pytest.mark.slow
@pytest.mark.usefixtures("in_empty_folder")
@pytest.mark.parametrize("name", ["filter_lock", "backoff", "commit", "caches"])
def test_strings_give_the_same_result(name: str) -> None:
    """Processes, timers, networks and symmetry read the same types from strings."""
    text = (Checkout.around_the_tests().root / f"benchmarks/systems/{name}.py").read_text(encoding="utf-8")
    plain, found = text.replace(POSTPONED, ""), []
    strings = plain.replace('"""\n', f'"""\n{POSTPONED}', 1)  # after the docstring
    for file, source in ((f"{name}_plain.py", plain), (f"{name}_strings.py", strings)):
        Path(file).write_text(source, encoding="utf-8")
        ran = run_command("prove", f"{file}:system", "--set=size=2", "--cores=1", "--json=out.json")
        found.append((ran.code, ran.data["states"], ran.data["transitions"]))

    assert found[0] == found[1]
    assert found[0][0] == 0
