"""Runs the tests that a user wrote or pinned for a release."""

from __future__ import annotations

import os
import subprocess
import sys
from collections import Counter
from collections.abc import Mapping
from xml.etree import ElementTree as ET

WITH_PLUGIN = "-p clusterproof"
"""pytest looks this name up among the entry points. Other plugins are not loaded, because they take time."""


def outcomes_of(words: str, plugin: str = WITH_PLUGIN) -> dict[str, str]:
    """Run pytest, and return for each test "passed", "skipped", "refuted", or the message of any other end.

    The tests get a new process, because releases have modules of the same name, and because the order of imports
    counts. No bytecode is written, because a mended program may have the size and the second of the flawed one.
    """
    command = [sys.executable, "-B", "-m", "pytest", "--assert=plain", "--junitxml=tests.xml"]
    environment = os.environ | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    ran = subprocess.run([*command, *plugin.split(), *words.split()], env=environment, check=False)
    assert ran.returncode in (0, 1)
    cases = ET.parse("tests.xml").iter("testcase")
    return {f"{each.get('classname')}::{each.get('name')}": _outcome(each) for each in cases}


def _outcome(case: ET.Element) -> str:
    """An ImportError fails a pinned test, too, so only a counterexample counts as refuted."""
    ends = [each for each in case if each.tag in ("failure", "error")]
    if not ends:
        return "passed" if case.find("skipped") is None else "skipped"
    message = ends[0].get("message", ends[0].tag)
    is_refuted = ("PropertyFailed" in message or "REFUTED" in message) and "delete this test" not in message
    return "refuted" if is_refuted else message


def by_folder(outcomes: Mapping[str, str]) -> dict[str, Counter[str]]:
    """Count the outcomes of Python's tests for each folder, such as `tests.pinned`."""
    counts: dict[str, Counter[str]] = {}
    for name, outcome in outcomes.items():
        folder = name.partition(".test_")[0]
        counts.setdefault(folder, Counter())[outcome] += 1
    return counts
