"""Reads the data of a page, and compares it with the screen of the same run."""

import json
import re
from pathlib import Path
from typing import Any

_HINTS = ("Assumptions", "Add --out DIR", "-v shows")
"""The lines that only make sense in a terminal begin like this."""
_CELL = r"PROVED(?:, but)?|REFUTED|UNDETERMINED|may wait|simulated(?:, may wait)?|see error|-"


def data_of(file: str | Path) -> Any:
    """Return the data of a page."""
    text = Path(file).read_text(encoding="utf-8")
    found = re.search(r'<script type="application/json" id="data">(.*?)</script>', text, re.DOTALL)
    assert found
    return json.loads(found[1])


def assert_same_conclusion(screen: str, page: Any) -> None:
    """Assert that the unfolded parts of a page and the first screen of a cluster say the same."""
    flat, lines = " ".join(screen.split()), screen.splitlines()
    top = f"{page['headline']} {page['subtitle']}".strip()
    passages = " ".join(f"{heading}: {' '.join(own)}" for heading, own in page["passages"])
    titles = [each["title"] for each in page["cards"]]

    assert flat.startswith(top)
    assert flat.partition(passages)[2].strip().startswith(_HINTS)
    assert lines[-1] == page["exit_line"]
    assert all(each in flat for each in titles if each.startswith("error"))
    unfolded = " ".join((top, *titles, passages, page["exit_line"]))
    lines = [each.partition(" Assumptions")[0] for each in lines]
    assert [each for each in lines if each[:1].strip() and not each.startswith(_HINTS) and each not in unfolded] == []
    rows = [(row[0]["text"], [cell["text"] for cell in row[1:]]) for row in page["table"]["rows"]]
    for name, cells in re.findall(rf"^  (\S+)((?:  +(?:{_CELL}))+)$", screen, re.MULTILINE):
        assert re.split("  +", cells.strip()) in [own for full, own in rows if f"/{full}".endswith(f"/{name}")]
    assert "made no claim" not in str(page["facts"])
