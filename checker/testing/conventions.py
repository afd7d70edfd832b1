"""Shares the seed, the database and the statistics of a random search with Hypothesis, as a `@given` would.

`--hypothesis-show-statistics` prints the counts of a search. `max_examples` has no effect on it.
"""

import os
import zlib

from hypothesis import currently_in_test_context, settings
from hypothesis.database import ExampleDatabase

from clusterproof.checker.explore.profiles import new_seed, profile_named
from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.terminal.scenario_lines import scenario_lines
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.testing.current_test import current_test
from clusterproof.wording import counted

_SEED_OF_EXAMPLES = new_seed()
"""Hypothesis runs a failing example again, and calls the test flaky if it then passes."""


def default_profile() -> str:
    """The profile of a test that names none.

    Only this reads `derandomize`. Hypothesis sets it by itself in CI, which must not fix the seed of "nightly".
    """
    has_no_profile = settings.default is settings.get_profile("default")  # old versions load none for CI
    return "ci" if settings().derandomize or (has_no_profile and os.environ.get("CI")) else "dev"


def default_seed(profile: str) -> int:
    """The seed of --hypothesis-seed, else that of the profile, else a new one."""
    if (given := current_test().seed) is not None:
        return int(given) % 2**32 if given.isdecimal() else zlib.crc32(ascii(given).encode())
    if (fixed := profile_named(profile).seed) is not None:
        return fixed
    return _SEED_OF_EXAMPLES if currently_in_test_context() else new_seed()


def default_database() -> ExampleDatabase | None:
    """The database of Hypothesis' settings; None below `@given`, where no example may depend on an earlier one."""
    return None if currently_in_test_context() else settings().database


def note_statistics(result: CheckResult) -> None:
    """Report the counts of a search. Below `@given`, Hypothesis reports its own examples instead."""
    if (coverage := result.coverage) is None or currently_in_test_context():
        return
    runs = f"{counted(coverage.walks, 'random run')} of {counted(coverage.examples, 'scenario')}"
    if result.cells:
        runs = counted(coverage.walks, "random run")
    found = counted(sum(len(one.traces) for one in result.properties if one.kind != "reachable"), "counterexample")
    lines = [f"{runs}, {counted(coverage.steps, 'step')} and {found}", *scenario_lines(result)]
    heading = f"  - during explore with the seed {coverage.seed} ({result.seconds:.2f} seconds):"
    current_test().note_statistics("\n".join([heading, *(f"    - {printable(each)}" for each in lines)]))
