"""Makes the findings readable after the search: shortens them, and shows them in a smaller scope if possible."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Sequence
from typing import TYPE_CHECKING

from clusterproof.checker.explore import results
from clusterproof.checker.explore.findings import Finding
from clusterproof.checker.walks.shrink import shrunk

if TYPE_CHECKING:
    from clusterproof.checker.explore.exploration import Exploration

SECONDS_AFTER_INTERRUPT = 3.0
"""How long findings are shortened after Ctrl-C."""


def make_readable(exploration: Exploration, interrupted: Sequence[bool]) -> None:
    """Shorten every finding, each with a fair share of the remaining time. interrupted: by a second Ctrl-C."""
    found = list(exploration.findings.all())
    end = exploration.stop.started + exploration.profile.seconds
    if exploration.stop.interrupted:
        end = min(end, time.monotonic() + SECONDS_AFTER_INTERRUPT)
    for number, finding in enumerate(found):
        left = max(end - time.monotonic(), 1.0) / (len(found) - number)
        deadline = time.monotonic() + (0.0 if interrupted else left)
        with contextlib.suppress(KeyboardInterrupt):
            finding.example = shrunk(finding.terrain, finding.example, deadline, interrupted)
            _in_a_smaller_scope(exploration, finding, deadline)
        exploration.remember(finding)


def _in_a_smaller_scope(exploration: Exploration, finding: Finding, deadline: float) -> None:
    """Show the same finding in an earlier scope if possible; scopes are ordered by size."""
    for scope in range(finding.scope):
        if time.monotonic() > deadline:
            return
        terrain = exploration.terrain(scope)
        smaller = results.translated(terrain, finding)
        if smaller is not None:
            finding.terrain, finding.scope = terrain, scope
            finding.example = shrunk(terrain, smaller, deadline)
            return
