"""Fills the generated parts of the manual with cog.

    python .ci/fill_pages.py [--check] [PAGE...]

Without a PAGE, it takes every page under docs/. A page calls a function of .ci/manual/, which prints Markdown:

    <!-- [[[cog from manual import codes; codes.caveats() ]]] -->
    <!-- [[[end]]] -->
"""

import argparse
import sys
from pathlib import Path

from cogapp import Cog

HERE = Path(__file__).resolve().parent


def main() -> int:
    """Rewrite or compare the pages, and return the exit code of cog."""
    parser = argparse.ArgumentParser(description="Fill the generated parts of the manual.")
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a page is stale")
    parser.add_argument("pages", nargs="*", type=Path, metavar="PAGE", help="default: every page under docs/")
    options = parser.parse_args()
    pages = options.pages or sorted(HERE.parent.glob("docs/**/*.md"))
    # cog would take the brackets of other pages, as in [[[1]]], for its own markers.
    generated = [str(page) for page in pages if "[[[cog" in page.read_text(encoding="utf-8")]
    if not generated:
        return 0
    mode = ["--check", "--diff", "--check-fail-msg=run python .ci/fill_pages.py"] if options.check else ["-r", "-U"]
    return int(Cog().main(["cog", "-P", "-n", "utf-8", "--verbosity=1", "-I", str(HERE), *mode, *generated]))


if __name__ == "__main__":
    sys.exit(main())
