"""Runs strict mypy on the examples of the guides, as a user would: outside the checkout, on the installed package.

python .ci/check_guides.py
"""

import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

DOCS = Path(__file__).resolve().parent.parent / "docs"
GUIDES = ("model-your-controller.md", "test-in-pytest.md")
LINKED = ("descheduler/descheduler.py", "maintenance/maintenance.py")
"""The examples that the guides only link to."""

_BLOCK = re.compile(r"^```python(?P<words>[^\n]*)\n(?P<body>.*?)^```$", re.MULTILINE | re.DOTALL)


def examples() -> Iterator[tuple[str, str]]:
    """The path and the text of each file that a guide shows or quotes; see tests/repo/test_docs.py."""
    for guide in GUIDES:
        folder = DOCS / "examples"
        for block in _BLOCK.finditer((DOCS / "guides" / guide).read_text(encoding="utf-8")):
            words = dict(word.split("=") for word in block["words"].split())
            folder = DOCS / "examples" / words["example"] if "example" in words else folder
            if "file" in words:
                yield words["file"], block["body"]
            else:
                yield words["from"], (folder / words["from"]).read_text(encoding="utf-8")
    yield from ((Path(each).name, (DOCS / "examples" / each).read_text(encoding="utf-8")) for each in LINKED)


def main() -> int:
    """Return the exit code of mypy."""
    with tempfile.TemporaryDirectory() as folder:
        for name, text in dict.fromkeys(examples()):
            with Path(folder, name).open("x", encoding="utf-8") as file:  # two examples must not share a name
                file.write(text)
        command = [sys.executable, "-m", "mypy", "--strict", "--config-file=", "--cache-dir", os.devnull]
        return subprocess.run([*command, "."], cwd=folder, check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
