"""Lets Hypothesis find, shrink and remember an example on which a function fails."""

from collections.abc import Callable
from contextlib import suppress

import hypothesis
from hypothesis import HealthCheck, Phase, Verbosity, given, settings
from hypothesis.database import ExampleDatabase
from hypothesis.strategies import SearchStrategy

from clusterproof.checker.explore.configs import outside_given
from clusterproof.checker.explore.database import DatabaseSection


class _Failed(Exception):
    """Tells Hypothesis that an example fails."""


class _Stopped(KeyboardInterrupt):
    """Ends the search. Hypothesis would shrink an Exception, and store the example of another BaseException."""


def find_and_shrink[Example](
    strategy: SearchStrategy[Example],
    fails: Callable[[Example], bool],
    *,
    examples: int,
    seed: int,
    database: ExampleDatabase | None,
    name: str,
    may_go_on: Callable[[], bool],
) -> None:
    """Call `fails` with examples until one fails, and then with simpler ones.

    name: tells this search from the others in the database.
    may_go_on: is asked before each example.
    """

    @settings(  # after `seed`, which turns the database off
        max_examples=examples,
        database=database and DatabaseSection(database, name.encode()),  # Hypothesis has one key for `passes`
        derandomize=False,
        deadline=None,
        phases=(Phase.reuse, Phase.generate, Phase.shrink),
        report_multiple_bugs=False,
        suppress_health_check=list(HealthCheck),
        verbosity=Verbosity.quiet,
    )
    @hypothesis.seed(seed)
    @given(strategy)
    def passes(example: Example) -> None:
        if not may_go_on():
            raise _Stopped
        if fails(example):
            raise _Failed

    with suppress(_Failed, _Stopped):
        outside_given(passes)
