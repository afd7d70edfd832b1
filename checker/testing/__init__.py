"""Checks as tests, for any test runner. Users import them from `clusterproof.testing`.

A test reads its arguments with the reader of check files, and runs through `answering/` like the commands. It never
passes without an answer to what it names. A failure raises PropertyFailed, and saves its traces and pictures.
The pytest plugin imports `current_test.py` in every project, so this file must not import the others.
"""

from importlib import import_module
from typing import TYPE_CHECKING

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

if TYPE_CHECKING:
    from clusterproof.checker.testing.failures import PropertyFailed, replay_line, warn_of_mistakes
    from clusterproof.checker.testing.reminders import SpecWarning
    from clusterproof.checker.testing.searches import check, explore, explore_overlaps
    from clusterproof.checker.testing.steps import assert_fixed, replay
    from clusterproof.checker.testing.systems import system_from
else:
    _MODULES = {
        "failures": ("PropertyFailed", "replay_line", "warn_of_mistakes"),
        "reminders": ("SpecWarning",),
        "searches": ("check", "explore", "explore_overlaps"),
        "steps": ("assert_fixed", "replay"),
        "systems": ("system_from",),
    }

    def __getattr__(name: str) -> object:
        """Load a file only when one of its names is used."""
        for module, names in _MODULES.items():
            if name in names:
                return getattr(import_module(f"{__name__}.{module}"), name)
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")

    def __dir__() -> list[str]:
        return __all__
