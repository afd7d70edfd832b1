"""The warnings of tests that pass, and those for environments that a test does not cover."""

import warnings
from collections.abc import Sequence

from clusterproof.checker.render.escape import printable
from clusterproof.checker.request.environments import Covered, covered_environments, environments_of
from clusterproof.checker.request.request import Request
from clusterproof.wording import series


class SpecWarning(UserWarning):
    """A test passes, but its specification is likely to have a mistake, or its proof has a limit."""


def remind(text: str, *, stacklevel: int) -> None:
    """Give a warning that fails no test. stacklevel: as if the caller gave it."""
    try:
        warnings.warn(text, SpecWarning, stacklevel=stacklevel + 1)
    except SpecWarning:
        with warnings.catch_warnings(action="always"):
            warnings.warn(text, SpecWarning, stacklevel=stacklevel + 1)


def covered_in_test(asked: Request, request: Request) -> Covered:
    """The environments of a test. Warns if nodes or a second input leave out some, and the test has chosen none."""
    from clusterproof.checker.k8s.reading.reading_sources import rendered_for_test  # loads the model

    covered = covered_environments(asked, request, rendered_for_test)
    if not (covered.names or (asked.rendering and (asked.rendering.environment or asked.rendering.values))):
        warn_of_further_environments(environments_of(request))
    return covered


def warn_of_further_environments(names: Sequence[str]) -> None:
    """Warn that only the first of some environments is used."""
    if names[1:]:
        text = f"This covers only the environment {names[0]}, and not {series(names[1:])}."
        remind(printable(f"{text} Pass environment=NAME, and write a test for each one."), stacklevel=4)
