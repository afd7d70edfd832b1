"""Runs the tests that a user wrote or pinned for a release."""

import os
import subprocess
import sys
from xml.etree import ElementTree as ET

from released.as_a_user import TIMEOUT

OUR_PLUGIN = "-p clusterproof"
"""pytest looks this name up among the entry points. Most runs load no other plugin, because those take time."""
NO_PLUGIN = ""
ALL_PLUGINS = None
"""pytest loads each installed plugin and rewrites the asserts, as it does for most users."""


def outcomes_of(words: str, plugins: str | None = OUR_PLUGIN) -> dict[str, str]:
    """Run pytest, and return for each test "passed", "skipped", "refuted", or the message of any other end.

    The tests get a new process, because releases have modules of the same name, and because the order of imports
    counts. No bytecode is written, because a mended program may have the size and the second of the flawed one.
    """
    command = [sys.executable, "-B", "-m", "pytest", "--junitxml=tests.xml"]
    environment = os.environ.copy()
    if plugins is not ALL_PLUGINS:
        command += ["--assert=plain", *plugins.split()]
        environment["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"
    ran = subprocess.run([*command, *words.split()], env=environment, check=False, timeout=TIMEOUT)
    assert ran.returncode in (0, 1)
    cases = ET.parse("tests.xml").iter("testcase")
    outcomes = {f"{each.get('classname')}::{each.get('name')}": _outcome(each) for each in cases}
    assert ran.returncode == (0 if {*outcomes.values()} <= {"passed", "skipped"} else 1)
    return outcomes


def _outcome(case: ET.Element) -> str:
    """An ImportError fails a pinned test, too, so only a counterexample counts as refuted."""
    ends = [each for each in case if each.tag in ("failure", "error")]
    if not ends:
        return "passed" if case.find("skipped") is None else "skipped"
    message = ends[0].get("message", ends[0].tag)
    has_counterexample = ends[0].tag == "failure" and "PropertyFailed" in message
    return "refuted" if has_counterexample and "delete this test" not in message else message
