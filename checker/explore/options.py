"""The options of a random search, from the command or the test to the walks and scenarios."""

from collections.abc import Callable

from attrs import evolve, field
from hypothesis.database import ExampleDatabase

from clusterproof.checker import work_clock
from clusterproof.checker.explore.profiles import Profile, new_seed, profile_named
from clusterproof.checker.search.shared.search_options import Progress
from clusterproof.data_classes import frozen
from clusterproof.system import Bounds


def _given(bounds: Bounds | None) -> Bounds:
    return bounds or Bounds()


@frozen(kw_only=True)
class ExploreOptions:
    """The options of a random search. Each field is also a keyword of `explore_system`."""

    profile: str = "dev"
    bounds: Bounds = field(default=None, converter=_given)
    """Seconds, states, memory and depth (the steps of a walk). These and the next three override the profile."""
    examples: int | None = None
    steps: int | None = None
    seed: int | None = None
    database: ExampleDatabase | None = None
    """The store for counterexamples."""
    stop_at_first: bool = False
    stops_after_finding: bool = True
    """False uses all the time, for a caller that may accept the first counterexample."""
    more_seconds: float = 10.0
    """How long to go on after the first counterexample otherwise, because other claims may be false, too."""
    show: int = 0
    """The number of passing walks to show."""
    workers: int = 1
    """The number of cores to use. A seed gives the same findings with any number."""
    progress: Callable[[Progress], None] | None = None
    tries_fixes: bool = True
    has_reactions: bool = False
    """Whether many steps react to each event, so that a long search for a shorter path is in vain."""

    @property
    def seconds(self) -> float:
        """The time limit."""
        return profile_named(self.profile).seconds if self.bounds.seconds is None else self.bounds.seconds

    @property
    def limits(self) -> Profile:
        """The profile, with the values that override it."""
        profile = profile_named(self.profile)
        return evolve(
            profile,
            seconds=self.seconds,
            examples=profile.examples if self.examples is None else self.examples,
            steps=self.steps or self.bounds.depth or profile.steps,
            seed=profile.seed if self.seed is None else self.seed,
        )

    def with_seed(self) -> ExploreOptions:
        """These options, with a new seed unless they or their profile have one."""
        return evolve(self, seed=new_seed()) if self.limits.seed is None else self

    def until(self, end: float) -> ExploreOptions:
        """These options, with the seconds from now to a time by `work_clock.now`."""
        return evolve(self, bounds=evolve(self.bounds, seconds=max(end - work_clock.now(), 0.0)))
