"""Random runs find the violations of liveness that a complete check finds, on random programs with locks."""

import random
from functools import cache
from typing import Any

import pytest
from support.harness.effort import seeds

import clusterproof
from clusterproof import Claims, Component, Map, System, Whenever, claim, require, state, strong, weak
from clusterproof.checker.check import check_system
from clusterproof.checker.explore import explore_system
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.walks.starvation import StarvationSearch

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("pure_functions")]

RATED = [0, 1, 2, 3]
"""The programs on which the rate is measured. As few new ones would miss it by chance."""


@state
class Shared:
    """The position of each worker in its program, and the locks that are held."""

    at: Map[int, int]
    held: Map[str, bool] = Map({"a": False, "b": False})


def random_program(draw: random.Random) -> list[tuple[str, str]]:
    """Return a loop that takes and frees some locks, with idle steps and steps that wait for a free lock."""
    locks = draw.choice(["a", "a", "b", "ab"])
    program = [("take", lock) for lock in locks] + [("free", lock) for lock in locks]
    for _ in range(draw.randint(1, 3)):
        program.insert(draw.randint(0, len(program)), ("idle", "a"))
    return [*program, (draw.choice(["idle", "idle", "pass"]), draw.choice("ab"))]


def worker(me: int, program: list[tuple[str, str]], fair: Any) -> Component:
    """Return the component that repeats a program."""
    made = Component(f"worker{me}", fair=fair)

    @made.action
    def work(s: Shared) -> None:
        verb, lock = program[s.at[me]]
        if verb in ("take", "pass"):
            require(not s.held[lock])
        if verb in ("take", "free"):
            s.held[lock] = verb == "take"
        s.at[me] = (s.at[me] + 1) % len(program)

    return made


@clusterproof.leads_to
def goes_on(s: Shared, me: int) -> Whenever:
    return Whenever(given=s.at[me] == 0, then=s.at[me] == 3)


@clusterproof.always_eventually
def comes_back(s: Shared, me: int) -> Claims:
    yield claim(s.at[me] == 2, "it comes back")


@clusterproof.again_and_again
def keeps_up(s: Shared) -> Whenever:
    return Whenever(given=s.at[0] == 1, then=s.at[1] == 1)


def random_system(seed: int) -> System[Shared]:
    """Return two to four fair workers."""
    draw = random.Random(seed)
    ids = range(draw.randint(2, 4))
    workers = [worker(me, random_program(draw), draw.choice([weak, weak, strong])) for me in ids]
    return System(Shared(at=Map(dict.fromkeys(ids, 0))), components=workers, properties=[goes_on, comes_back, keeps_up])


def refuted(result: CheckResult) -> set[tuple[str, str]]:
    """Return the properties and objects with a counterexample."""
    assert result.verdict is not Verdict.ERROR
    return {one.key for one in result.properties if one.verdict is Verdict.REFUTED}


@cache
def violations(seed: int) -> set[tuple[str, str]]:
    """Return all violations of a program, which several runs are compared with."""
    return refuted(check_system(random_system(seed), audit=False))


def found_and_known(chosen: list[int]) -> tuple[int, int]:
    """Return the numbers of violations that random runs find, and that exist. Assert that they find no others."""
    found = known = 0
    for seed in chosen:
        whole = violations(seed)
        sample = refuted(explore_system(random_system(seed), seed=seed))
        assert sample <= whole
        found += len(sample)
        known += len(whole)
    return found, known


def test_nine_of_ten_violations_are_found(monkeypatch: pytest.MonkeyPatch) -> None:
    """The fair ends of the walks alone find far fewer."""
    found, known = found_and_known(RATED)
    monkeypatch.setattr(StarvationSearch, "after", lambda *_: [])

    assert found >= 0.9 * known > found_and_known(RATED)[0]


@pytest.mark.parametrize("seed", seeds(4))
def test_no_other_violation_is_found(seed):
    """The exhaustive search confirms each violation that the random runs find."""
    found_and_known([seed])
