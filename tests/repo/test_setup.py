"""The tests run on this checkout, with settings that let their files share a name."""

import importlib.util
import os
import subprocess
import sys
from pathlib import Path

import pytest
from support.harness.checkout import Checkout


def test_installed_package_is_this_checkout(checkout: Checkout) -> None:
    """The tests import the files of this checkout; an editable install does until a file is added or removed."""
    packages = {name.replace(".", "/"): name for name, path in checkout.modules().items() if path.name == "__init__.py"}
    held = {place: path for place, path in checkout.packaged_files().items() if place.rpartition("/")[0] in packages}
    installed = {
        f"{place}/{path.name}": path
        for place, package in packages.items()
        for path in Path(str(importlib.util.find_spec(package).origin)).parent.iterdir()
        if path.is_file()
    }

    assert sorted(installed) == sorted(held), "a file is new or gone; install again, as CONTRIBUTING says"
    differing = [place for place in held if installed[place].read_bytes() != held[place].read_bytes()]
    assert differing == [], "edited since the install; install as CONTRIBUTING says"


@pytest.mark.slow
def test_test_files_may_share_a_name(tmp_path: Path) -> None:
    """Two test files in different folders may have the same name with the project's pytest settings."""
    settings = Checkout.around_the_tests().root / "pyproject.toml"
    (tmp_path / "pyproject.toml").write_bytes(settings.read_bytes())
    for folder in ("unit", "contract"):
        (tmp_path / "tests" / folder).mkdir(parents=True)
        (tmp_path / "tests" / folder / "test_same.py").write_text("def test_it():\n    pass\n")

    plain = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST")}
    command = [sys.executable, "-m", "pytest", "-p", "no:cacheprovider"]
    done = subprocess.run(command, cwd=tmp_path, env=plain, capture_output=True, text=True, check=False)

    assert (done.returncode, "2 passed" in done.stdout) == (0, True), done.stdout
