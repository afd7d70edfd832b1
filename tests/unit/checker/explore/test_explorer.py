"""A whole exploration: it can be repeated, keeps its bounds, survives errors, and remembers counterexamples."""

import signal
import time
from typing import Any

import attrs
import pytest
from hypothesis.database import InMemoryExampleDatabase
from support.systems.deep_bugs import noisy_lock
from support.systems.small import (
    Number,
    a_job_may_be_lost,
    all_is_done,
    arrive,
    at_most_one_thing,
    box,
    count,
    crash,
    divide,
    inverse_is_small,
    lost_and_up_at_the_start,
    never_two,
    nothing_is_lost,
    numbers,
    shop,
    small,
    something_is_lost,
    two_claims,
    walk,
)

from clusterproof import (
    Bounds,
    Claims,
    Component,
    SpecError,
    System,
    Whenever,
    always,
    claim,
    cover,
    eventually_always,
    leads_to,
    require,
    weak,
)
from clusterproof.checker.explore import PROFILES, ScopeChoice, explore_scopes, explore_system
from clusterproof.checker.explore.options import ExploreOptions
from clusterproof.checker.explore.scopes import ScopeContexts
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.walks.summaries import PythonWalks

SHORT: dict[str, Any] = {"seed": 1, "examples": 15, "steps": 20}


def steps(trace):
    """Return the steps of a trace as text."""
    return [str(step) for step in trace.steps]


def verdicts(result):
    """Return the verdict of each property."""
    return {one.name: one.verdict for one in result.properties}


# ---------------------------------------------------------------- bounds and seeds


@pytest.mark.slow
def test_a_seed_repeats_a_run():
    """The same seed gives the same result except for the time, and another seed a different one."""
    runs = [
        attrs.evolve(explore_system(shop(two_claims, all_is_done, jobs=2), **{**SHORT, "seed": seed}), seconds=0.0)
        for seed in (1, 1, 2)
    ]
    same = [attrs.evolve(run, peak_mib=0.0, coverage=attrs.evolve(run.coverage, seconds=0.0)) for run in runs]

    assert same[0] == same[1]
    assert same[0].coverage.steps != same[2].coverage.steps


def test_a_profile_says_how_long_and_how():
    """An unknown profile is refused in one line, and the profile `ci` has a fixed seed."""
    with pytest.raises(SpecError, match="there is no profile 'fast'"):
        explore_system(shop(all_is_done), profile="fast")

    assert PROFILES["ci"].seed is not None
    assert explore_system(shop(all_is_done), profile="ci", examples=1).coverage.seed == PROFILES["ci"].seed


@pytest.mark.parametrize(
    ("options", "why"),
    [
        ({"bounds": Bounds(states=50)}, "the bound of 50 states"),
        ({"bounds": Bounds(seconds=0.03)}, "the bound of 0.03 seconds"),
        ({"examples": 3}, "3 scenarios"),
    ],
    ids=["states", "seconds", "examples"],
)
def test_an_exploration_keeps_its_bounds(options, why):
    """An exploration stops soon after a bound, and names it."""
    began = time.monotonic()
    (result,) = explore_system(noisy_lock(), seed=1, **options).properties

    assert time.monotonic() - began < 3
    assert result.verdict is Verdict.UNDETERMINED
    assert why in result.reason
    assert "a sample proves nothing" in result.reason


def test_an_exploration_keeps_its_bound_on_memory():
    """An exploration stops when the process uses more memory than allowed, and says so."""
    result = explore_system(noisy_lock(), seed=1, bounds=Bounds(memory_bytes=1 << 20))

    assert [one.cut.text for one in result.explorations] == ["a sample, the bound of 1 MiB of memory"]


def test_depth_bounds_the_steps_of_a_walk():
    """A bound on depth limits the steps of each walk."""
    result = explore_system(shop(all_is_done, jobs=2), seed=1, examples=2, bounds=Bounds(depth=1))

    assert 0 < result.coverage.steps <= result.coverage.walks


@pytest.mark.slow
def test_it_ends_by_itself_when_all_is_decided():
    """An exploration ends as soon as every claim is refuted."""
    result = explore_system(shop(nothing_is_lost, something_is_lost), seed=1, bounds=Bounds(seconds=20))

    assert verdicts(result) == {"nothing-is-lost": Verdict.REFUTED, "something-is-lost": Verdict.REFUTED}
    assert result.explorations[0].cut.text == "a sample, every property is decided"
    assert result.seconds < 10


@pytest.mark.slow
def test_ctrl_c_gives_a_result():
    """The first Ctrl-C ends the walks, and returns the shortened counterexamples that were found so far."""

    def interrupt(_progress):
        signal.raise_signal(signal.SIGINT)

    began = time.monotonic()
    large = shop(nothing_is_lost, all_is_done, jobs=8)  # too large to be complete before the first report
    result = explore_system(large, seed=1, bounds=Bounds(seconds=30), steps=20, progress=interrupt)

    assert time.monotonic() - began < 10
    assert verdicts(result) == {"nothing-is-lost": Verdict.REFUTED, "all-is-done": Verdict.UNDETERMINED}
    assert "interrupted" in result.properties[1].reason
    assert len(result.traces[0].steps) == 2


# ---------------------------------------------------------------- verdicts


@pytest.mark.slow
def test_each_broken_claim_has_its_own_trace():
    """Two violated claims of one property are both found, each with a shortest trace."""
    (result,) = explore_system(shop(two_claims), **SHORT).properties

    assert [(trace.says, steps(trace)) for trace in result.traces] == [
        ("the machine is up", ["FAULT crash()"]),
        ("no job is done", ["worker[j0].start()", "worker[j0].finish()"]),
    ]


@pytest.mark.slow
def test_only_a_witness_proves_anything():
    """Only a property with a witness is proved; everything else without a counterexample is undetermined."""
    result = explore_system(shop(a_job_may_be_lost, lost_and_up_at_the_start, all_is_done), **SHORT)

    assert verdicts(result) == {
        "a-job-may-be-lost": Verdict.PROVED,
        "lost-and-up-at-the-start": Verdict.UNDETERMINED,
        "all-is-done": Verdict.UNDETERMINED,
    }
    assert steps(result.traces[0]) == ["worker[j0].start()", "FAULT crash()"]
    assert not result.exhaustive


@pytest.mark.slow
def test_stop_at_first():
    """With stop_at_first, the search ends at the first refutation, but not at a witness."""
    result = explore_system(
        shop(a_job_may_be_lost, nothing_is_lost, all_is_done), seed=1, stop_at_first=True, bounds=Bounds(seconds=20)
    )

    assert verdicts(result)["nothing-is-lost"] is Verdict.REFUTED
    assert "stopped at the first refutation" in str(result.explorations[0].cut)


@pytest.mark.slow
def test_a_forbidden_deadlock_is_found():
    """A state without steps is reported if the system forbids deadlocks."""
    result = explore_system(shop(all_is_done, crashes=0, deadlock="forbidden"), **SHORT)

    assert verdicts(result)["no-deadlock"] is Verdict.REFUTED
    assert steps(result.traces[0]) == ["worker[j0].start()", "worker[j0].finish()"]


def test_an_exhausted_pool_is_named():
    """An empty pool is named in the result, and does not count as a deadlock."""
    result = explore_system(box(at_most_one_thing), **SHORT)

    assert [pool.split()[0] for pool in result.explorations[0].exhausted] == ["things"]


# ---------------------------------------------------------------- what goes wrong


@always
def not_one(n: Number) -> Claims:
    """Refuted before any function raises."""
    yield claim(n.value != 1, "the number is not one")


@eventually_always
def inverse_settles(n: Number) -> Claims:
    """Raises an exception at two."""
    yield claim(1 / (2 - n.value) < 100, "its inverse is small")


def test_an_action_that_raises():
    """After an action raises, earlier counterexamples stay, and all other properties are an ERROR with the steps."""
    found, other = explore_system(numbers(not_one, small, only=[count, divide]), **SHORT).properties

    assert (found.verdict, steps(found.traces[0])) == (Verdict.REFUTED, ["chaos.count()"])
    assert other.verdict is Verdict.ERROR
    assert "divide() raised ZeroDivisionError" in other.reason
    assert "(after chaos.count(), chaos.count(), chaos.count())" in other.reason


@pytest.mark.slow
@pytest.mark.parametrize("raising", [inverse_is_small, inverse_settles], ids=lambda one: one.name)
def test_a_property_that_raises(raising):
    """A property that raises is an ERROR with the steps, and the others keep their verdicts."""
    result = explore_system(numbers(never_two, raising, small, only=[walk, arrive]), **SHORT)
    found, error, other = result.properties

    assert (found.verdict, error.verdict, other.verdict) == (Verdict.REFUTED, Verdict.ERROR, Verdict.UNDETERMINED)
    assert "raised ZeroDivisionError: division by zero (after chaos.walk(), chaos.arrive())" in error.reason


@pytest.mark.slow
def test_a_property_that_raises_is_no_refutation():
    """A property that raises does not count as the first refutation, so the walks continue for the others."""
    result = explore_system(
        numbers(inverse_is_small, small, only=[count]), seed=1, examples=30, steps=10, stop_at_first=True
    )

    assert result.coverage.examples == 30


# ---------------------------------------------------------------- memory


@pytest.mark.slow
def test_what_was_found_is_tried_first():
    """A second run with the same database shows the stored counterexample without a walk."""
    database = InMemoryExampleDatabase()
    first = explore_system(shop(nothing_is_lost), database=database, stop_at_first=True, **SHORT)
    second = explore_system(shop(nothing_is_lost), database=database, stop_at_first=True, **SHORT)

    assert (first.coverage.remembered, second.coverage.remembered) == (0, 1)
    assert second.coverage.walks == 0
    assert steps(second.traces[0]) == steps(first.traces[0]) == ["worker[j0].start()", "FAULT crash()"]


@pytest.mark.slow
def test_nothing_is_lost_when_a_run_is_killed(monkeypatch):
    """A counterexample is stored before it is shortened, so that the next run finds it even if this one is killed."""

    def killed(*_: object, **__: object) -> None:
        raise RuntimeError("killed")

    database = InMemoryExampleDatabase()
    with monkeypatch.context() as patched:
        patched.setattr("clusterproof.checker.explore.explorer.shrink_findings", killed)
        with pytest.raises(RuntimeError, match="killed"):
            explore_system(shop(nothing_is_lost), database=database, stop_at_first=True, **SHORT)
    again = explore_system(shop(nothing_is_lost), database=database, stop_at_first=True, **SHORT)

    assert (again.coverage.remembered, again.coverage.walks) == (1, 0)
    assert steps(again.traces[0]) == ["worker[j0].start()", "FAULT crash()"]
    assert [len(kept) for kept in database.data.values()] == [1]


@pytest.mark.slow
def test_what_is_fixed_is_forgotten(monkeypatch):
    """A stored counterexample that no longer violates anything is deleted."""
    database = InMemoryExampleDatabase()
    explore_system(numbers(never_two, only=[walk, arrive]), database=database, **SHORT)

    def mended(n: Number) -> None:
        n.value = 0

    monkeypatch.setattr(arrive, "function", mended)
    fixed = explore_system(numbers(never_two, only=[walk, arrive]), database=database, **SHORT)

    assert verdicts(fixed) == {"never-two": Verdict.UNDETERMINED}
    assert not any(database.data.values())


@pytest.mark.slow
def test_what_needs_a_fault_that_is_not_in_scope_is_kept():
    """A stored counterexample that needs a fault outside of the scope is kept for other scopes."""
    database = InMemoryExampleDatabase()
    explore_system(shop(nothing_is_lost), database=database, **SHORT)
    calm = explore_system(shop(nothing_is_lost, crashes=0), database=database, **SHORT)
    again = explore_system(shop(nothing_is_lost), database=database, stop_at_first=True, **SHORT)

    assert verdicts(calm) == {"nothing-is-lost": Verdict.UNDETERMINED}
    assert (again.coverage.remembered, again.coverage.walks) == (1, 0)


def test_what_was_fixed_into_an_exception_is_an_error(monkeypatch):
    """If a function raises during a stored counterexample, the result is an ERROR and not a traceback."""
    database = InMemoryExampleDatabase()
    explore_system(numbers(never_two, only=[walk, arrive]), database=database, **SHORT)

    def broken(n: Number) -> None:
        if n.value == 1:
            raise KeyError("mistyped")

    monkeypatch.setattr(arrive, "function", broken)
    (result,) = explore_system(numbers(never_two, only=[walk, arrive]), database=database, **SHORT).properties

    assert result.verdict is Verdict.ERROR
    assert "arrive() raised KeyError: 'mistyped' (after chaos.walk())" in result.reason


@pytest.mark.slow
def test_garbage_in_the_database_is_harmless():
    """An entry that breaks nothing is deleted, but those with unknown names or an unknown format stay."""
    database = InMemoryExampleDatabase()
    explore_system(shop(nothing_is_lost), database=database, **SHORT)
    (key,) = database.data
    database.save(key, b'[1, {}, 99, "no job is lost", [["machine.crash()", ""]], 1]')
    database.save(key, b'[1, {}, 0, "no job is lost", [["machine.sing()", ""]], 1]')
    database.save(key, b"\x00")
    result = explore_system(shop(nothing_is_lost), database=database, **SHORT)

    assert verdicts(result) == {"nothing-is-lost": Verdict.REFUTED}
    unread, unknown, found = sorted(database.data[key], key=len)
    assert (unread, b"sing" in unknown, b"start" in found) == (b"\x00", True, True)


# ---------------------------------------------------------------- scopes, and what is shown


def scopes(*sizes: int, judged: Any = nothing_is_lost) -> list[ScopeChoice]:
    """Return shops with these numbers of jobs."""
    return [ScopeChoice(make=lambda size=size: shop(judged, jobs=size), settings={"jobs": str(size)}) for size in sizes]


@pytest.mark.slow
def test_a_smaller_scope_is_preferred():
    """A counterexample from a large scope is shown in the smallest scope in which it is possible, and the trace names
    this scope.
    """
    database = InMemoryExampleDatabase()
    explore_scopes(scopes(3), ExploreOptions(database=database, **SHORT))
    (key,) = database.data
    (kept,) = [data.replace(b"{}", b'{"jobs": "3"}') for data in database.data[key]]
    database.data[key] = {kept}
    result = explore_scopes(scopes(1, 3), ExploreOptions(database=database, stop_at_first=True, **SHORT))

    assert result.traces[0].run["drawn"] == {"jobs": "1"}
    assert steps(result.traces[0]) == ["worker[j0].start()", "FAULT crash()"]
    assert result.coverage.walks == 0


@pytest.mark.slow
def test_every_scope_is_drawn():
    """A few dozen walks include every scope."""
    result = explore_scopes(scopes(1, 2, 3, judged=all_is_done), ExploreOptions(**{**SHORT, "examples": 30}))

    assert result.coverage.scopes == ("jobs=1", "jobs=2", "jobs=3")


@pytest.mark.slow
def test_runs_that_break_nothing_are_shown():
    """As many different runs without a violation are shown as requested, and by default none."""
    shown = explore_system(shop(all_is_done, jobs=2), show=3, **SHORT).coverage.runs
    none = explore_system(shop(all_is_done, jobs=2), **SHORT).coverage.runs

    assert (len(shown), len(none)) == (3, 0)
    assert len({tuple(sorted({str(step) for step in run.steps})) for run in shown}) == 3


@pytest.mark.slow
def test_coverage_counts_what_happened():
    """The coverage counts actions that fired, faults that struck, and claims, and names properties without a claim."""
    result = explore_system(shop(two_claims, all_is_done, without=[crash], crashes=0), **SHORT)

    assert (result.coverage.actions_taken, result.coverage.faults_struck) == (2, 0)
    assert result.coverage.claims == 4
    assert result.coverage.seen == result.states == 3
    assert set(result.never_fired) == {"worker.retry", "machine.recover", "machine.explode"}


@pytest.mark.slow
def test_actions_and_marks_are_counted():
    """The result says how often each action was taken and each mark was recorded, also if never."""
    stairs = Component("stairs")

    @stairs.action
    def up(n: Number) -> None:
        require(n.value < 3)
        n.value += 1
        if n.value == 3:
            cover("at the top")

    @stairs.action
    def fly(n: Number) -> None:
        require(n.value > 3)
        cover("in the air")

    coverage = explore_system(System(Number(), components=[stairs]), **SHORT).coverage

    assert coverage.times_taken == {"stairs.up": coverage.steps, "stairs.fly": 0}
    assert coverage.times_marked["in the air"] == 0 < coverage.times_marked["at the top"] < coverage.steps


@pytest.mark.parametrize("in_python", [False, True])
def test_a_given_that_is_never_true_is_a_gap(in_python, monkeypatch):
    """A `given` that is true only in the middle of a walk counts."""
    if in_python:
        monkeypatch.setattr(ScopeContexts, "walks_of", lambda contexts, scope: PythonWalks(contexts.of(scope)))
    counter = Component("counter", fair=weak)

    @counter.action
    def rise(s: Number) -> None:
        require(s.value < 3)
        s.value += 1

    @leads_to
    def passes_one(s: Number) -> Whenever:
        return Whenever(given=s.value == 1, then=s.value == 3)

    @leads_to
    def passes_nine(s: Number) -> Whenever:
        return Whenever(given=s.value == 9, then=s.value == 3)

    system = System(Number(), components=[counter], properties=[passes_one, passes_nine])

    result = explore_system(system, **SHORT)

    assert set(verdicts(result).values()) == {Verdict.UNDETERMINED}
    assert [each.name for each in result.properties if each.is_gap] == ["passes-nine"]
