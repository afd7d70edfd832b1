"""No release is missing from tests/released, and none is tested with less than the shipped product."""

import re
import runpy

from support.harness.checkout import Checkout


def test_each_release_has_its_folder_and_its_row(checkout: Checkout) -> None:
    """The releases are those of the changelog and the current version."""
    released = checkout.root / "tests/released"
    folders = {each.name for each in released.glob("[0-9]*")}
    modules = [runpy.run_path(str(each)) for each in released.glob("test_*.py")]
    rows = re.findall(r"^\| (\d\S+) \|", (released / "README.md").read_text(encoding="utf-8"), re.MULTILINE)
    logged = re.findall(
        r"^## \[?(\d[\d.]+)", (checkout.root / "CHANGELOG.md").read_text(encoding="utf-8"), re.MULTILINE
    )

    assert folders == {*rows}
    assert folders >= {checkout.pyproject()["project"]["version"], *logged}
    assert all({mark.name for mark in each["pytestmark"]} == {"slow", "as_shipped"} for each in modules)
