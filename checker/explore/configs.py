"""Lets Hypothesis choose swarm configurations.

Everything is drawn from Booleans. Hypothesis mixes constants from the source of all loaded modules into its integers.
Reading them is slow, and a seed would give other walks in a process that has loaded other modules.
"""

from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from itertools import cycle, islice

from hypothesis import HealthCheck, Phase, Verbosity, currently_in_test_context, given, settings
from hypothesis import seed as seeded
from hypothesis import strategies as st

from clusterproof.checker.search.walks.swarm import STRATEGIES, SwarmConfig

MAX_CHANGES, MAX_OFF, MAX_WEIGHTED = 4, 7, 4
DISTURBANCE_RATES = (0.3, 0.1, 0.03, 0.01)
RESTART_RATES = (0.0, 0.5, 0.9)
WEIGHTS = (1, 1, 1, 4, 16)

_BIT = st.booleans()


def drawn_option[T](draw: st.DrawFn, options: Sequence[T]) -> T:
    """Draw one of some options from Booleans."""
    bits = (len(options) - 1).bit_length()
    spare = 0 if len(options) == 1 << bits else 2  # so that the options are about equally likely
    return options[sum(draw(_BIT) << bit for bit in range(bits + spare)) % len(options)]


@st.composite
def swarm_configs(draw: st.DrawFn, actions_of_scopes: Sequence[Sequence[str]]) -> SwarmConfig:
    """A strategy for swarm configurations.

    actions_of_scopes: the actions and faults of each scope, as `component.action`.
    """

    def one_of[T](options: Sequence[T]) -> T:
        return drawn_option(draw, options)

    scope = one_of(range(len(actions_of_scopes)))
    names = actions_of_scopes[scope]
    some = bool(names) and draw(_BIT)
    off = one_of(range(min(len(names) // 2, MAX_OFF) + 1)) if some else 0
    weighted = one_of(range(MAX_WEIGHTED + 1)) if some else 0
    return SwarmConfig(
        scope=scope,
        off=frozenset(one_of(names) for _ in range(off)),
        weights={one_of(names): one_of(WEIGHTS) for _ in range(weighted)},
        strategy=one_of(STRATEGIES),
        changes=one_of(range(MAX_CHANGES + 1)),
        disturbance_rate=one_of(DISTURBANCE_RATES),
        restart_rate=one_of(RESTART_RATES),
        brief=one_of((True, True, False)),
        seed=one_of(range(256)),
    )


def drawn_examples[T](strategy: st.SearchStrategy[T], count: int, seed: int) -> list[T]:
    """Draw `count` examples of a strategy; the same seed gives the same ones."""
    return outside_given(lambda: _drawn_examples(strategy, count, seed))


def _drawn_examples[T](strategy: st.SearchStrategy[T], count: int, seed: int) -> list[T]:
    drawn: list[T] = []

    @seeded(seed)
    @settings(
        max_examples=count + 1,
        phases=(Phase.generate,),
        database=None,
        deadline=None,
        verbosity=Verbosity.quiet,
        suppress_health_check=list(HealthCheck),
    )
    @given(strategy)
    def example(value: T) -> None:
        drawn.append(value)

    example()
    return list(islice(cycle(drawn[1:]), count))  # the first example is the same for every seed


def outside_given[T](run: Callable[[], T]) -> T:
    """Call a function that defines and runs a `@given`. Hypothesis refuses that in the thread of another one."""
    if not currently_in_test_context():
        return run()
    with ThreadPoolExecutor(1) as thread:
        return thread.submit(run).result()
