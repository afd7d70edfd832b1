"""The engines, the kernel and the random walks agree on loops of urgent and slow steps with timers."""

import pytest
from differential.test_kernel import kernels_verdicts, verdicts_of
from support.harness.effort import seeds
from support.systems.retries import random_retries

from clusterproof.checker.explore import explore_system
from clusterproof.checker.kernel.steps import Semantics
from clusterproof.checker.results.verdict import Verdict
from clusterproof.fairness import Fairness

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("pure_functions")]


def disagreements(engine: str, *more_seeds: int, has_neighbour: bool = False) -> list[tuple[int, str]]:
    """Return the seeds and properties on which an engine differs from the kernel."""
    return [
        (seed, name)
        for seed in seeds(10 if has_neighbour else 40, *more_seeds)
        for system in [random_retries(seed, has_neighbour=has_neighbour)]
        if (holds := kernels_verdicts(Semantics(system))) is not None
        for name, verdict in verdicts_of(system, engine=engine, audit=False).items()
        if (verdict is not Verdict.REFUTED) != holds[name]
    ]


@pytest.mark.parametrize("engine", ["reference", "learned"])
def test_the_verdicts_are_those_of_the_kernel(engine: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """With a weakly fair clock in the engine they differ."""
    assert disagreements(engine) == []

    monkeypatch.setattr("clusterproof.runtime.compiled.fairness_of_clock", lambda **_: Fairness.WEAK)

    assert disagreements(engine)


@pytest.mark.parametrize("engine", ["reference", "learned"])
def test_two_rings_have_the_verdicts_of_the_kernel(engine: str) -> None:
    """With the named seeds, a verdict depends on a loop that stalls a timer."""
    assert disagreements(engine, 13, 57, 71, has_neighbour=True) == []


def test_walks_refute_what_a_check_refutes() -> None:
    """They neither miss a loop that needs time, nor show one that lets none pass."""
    for seed in seeds(20):
        system = random_retries(seed)
        explored = explore_system(system, seed=1, examples=15, steps=30).properties
        refuted = {name for name, verdict in verdicts_of(system, audit=False).items() if verdict is Verdict.REFUTED}

        assert {one.name for one in explored if one.verdict is Verdict.REFUTED} == refuted, seed
