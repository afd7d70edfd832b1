"""The generated parts of the manual are up to date. `python .ci/fill_pages.py` writes them again."""

import subprocess
import sys
from pathlib import Path

import pytest
from support.harness.checkout import Checkout


def fill_pages(checkout: Checkout, *words: str | Path) -> subprocess.CompletedProcess[str]:
    """Run the script that fills the pages."""
    command = [sys.executable, "-X", "utf8", checkout.root / ".ci" / "fill_pages.py", *words]
    return subprocess.run(command, capture_output=True, encoding="utf-8", check=False)


@pytest.mark.slow
def test_no_page_is_stale(checkout: Checkout) -> None:
    """Every page under docs/ has what its generators print."""
    done = fill_pages(checkout, "--check")

    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.slow
def test_a_stale_page_is_noticed_and_filled(checkout: Checkout, tmp_path: Path) -> None:
    """A page with an old table fails the comparison until it is filled again, and its prose stays."""
    page = tmp_path / "page.md"
    begin = 'Prose.\n<!-- [[[cog import manual; manual.table(["a"], [["`<|` <"]]) ]]] -->\n'
    page.write_text(f"{begin}old\n<!-- [[[end]]] -->\n")

    codes = [fill_pages(checkout, *words, page).returncode for words in (["--check"], [], ["--check"])]

    assert codes == [5, 0, 0]
    assert page.read_text() == f"{begin}\n| a |\n|---|\n| `<\\|` \\< |\n\n<!-- [[[end]]] -->\n"
