"""The list of events is in one place."""

from __future__ import annotations

import re
from pathlib import Path

from clusterproof.checker.cli.drill_options import drill_help
from clusterproof.checker.drill.model.events import BY_NAME, EVENTS
from clusterproof.checker.drill.model.story import Happening, Why
from clusterproof.checker.drill.report.story import CLAUSES, REASONS

MANUAL = Path(__file__).parents[3] / "docs" / "drill.md"


def test_the_manual_and_the_help_list_every_event() -> None:
    """The table of events has a row for each event and no other, and --help a line."""
    section = MANUAL.read_text().partition("\n## Events\n")[2].partition("\n#")[0]

    assert set(re.findall(r"^\| `([\w-]+)` \|", section, re.MULTILINE)) == BY_NAME.keys()
    assert all(f"\n  {event.name} " in drill_help() for event in EVENTS)


def test_every_record_has_words() -> None:
    """Each kind of clause and of reason can be shown."""
    assert (CLAUSES.keys(), REASONS.keys()) == (set(Happening), set(Why))
