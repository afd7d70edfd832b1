"""The profiles of a random search, which are named like those of Hypothesis."""

import secrets
from collections.abc import Mapping

from clusterproof.data_classes import frozen
from clusterproof.errors import SpecError


@frozen(kw_only=True)
class Profile:
    """The limits of a random search."""

    seconds: float = 45.0
    """The total time, including shrinking."""
    examples: int = 100_000
    """The number of swarm configurations that Hypothesis may choose."""
    steps: int = 200
    """The maximum length of a walk."""
    scenarios: int = 100
    """With events, the number of scenarios that Hypothesis draws for each group of workloads."""
    seed: int | None = None
    """The seed of all random choices. With None each search picks a new one, which the report shows."""


PROFILES: Mapping[str, Profile] = {
    "dev": Profile(),
    "ci": Profile(seed=0),
    "nightly": Profile(seconds=900.0, examples=1_000_000, steps=500, scenarios=10_000),
}
""""dev" takes new walks each time, "ci" the same ones, and "nightly" longer ones for a quarter of an hour."""


def profile_named(name: str) -> Profile:
    """The profile with a name. Raises SpecError if there is none."""
    if name not in PROFILES:
        raise SpecError(f"there is no profile {name!r}.\n  write one of {', '.join(PROFILES)}")
    return PROFILES[name]


def new_seed() -> int:
    """A seed for a search that has none."""
    return secrets.randbelow(2**32)
