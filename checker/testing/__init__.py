"""Checks as tests, for any test runner. Users import them from `clusterproof.testing`.

A test reads its arguments with the reader of check files, and runs through `running/` like the commands. It never
passes without an answer to what it names. A failure raises PropertyFailed, and saves its traces and pictures.
"""

from clusterproof.checker.testing.failures import PropertyFailed, SpecWarning, replay_line, warn_of_mistakes
from clusterproof.checker.testing.searches import check, explore, explore_overlaps
from clusterproof.checker.testing.steps import assert_fixed, replay
from clusterproof.checker.testing.systems import system_from

__all__ = [
    "PropertyFailed",
    "SpecWarning",
    "assert_fixed",
    "check",
    "explore",
    "explore_overlaps",
    "replay",
    "replay_line",
    "system_from",
    "warn_of_mistakes",
]
