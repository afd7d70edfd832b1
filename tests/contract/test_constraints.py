"""System(constraint=...): the search judges the first states beyond the constraint, and stops there."""

from itertools import combinations
from typing import Any, NewType

import pytest

from clusterproof import (
    Claims,
    Component,
    Map,
    Property,
    SetOf,
    SpecError,
    System,
    Whenever,
    always,
    choose,
    claim,
    eventually_always,
    leads_to,
    reachable,
    require,
    state,
    weak,
)
from clusterproof.checker.explore import explore_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.checkpoints import Checkpoints

PROVED, REFUTED = Verdict.PROVED, Verdict.REFUTED
Site = NewType("Site", str)
SITES = tuple(map(Site, "ab"))


@state
class Clocks:
    """A clock for each site, which only moves forward, and whether the sites rest."""

    time: Map[Site, int] = Map(dict.fromkeys(SITES, 0))
    rests: bool = False


sites = Component("sites", fair=weak)


@sites.action
def tick(s: Clocks, i: Site) -> None:
    """Advance the clock of a site, without a limit."""
    require(not s.rests)
    s.time[i] += 1


@sites.action
def rest(s: Clocks) -> None:
    """Stop all clocks, if both show 2."""
    require(s.time[SITES[0]] == s.time[SITES[1]] == 2)
    s.rests = True


@always
def small(s: Clocks, i: Site) -> Claims:
    """The constraint: no clock shows more than 3."""
    yield claim(s.time[i] <= 3, "no clock is beyond 3", i)


@always
def below_four(s: Clocks) -> Claims:
    """The first state beyond the constraint violates this."""
    yield claim(max(s.time.values()) < 4, "no clock shows 4")


@always
def below_five(s: Clocks) -> Claims:
    """Only states far beyond the constraint violate this."""
    yield claim(max(s.time.values()) < 5, "no clock shows 5")


@reachable
def shows_five(s: Clocks) -> Claims:
    """No state within the constraint satisfies this."""
    yield claim(max(s.time.values()) == 5, "a clock shows 5")


@leads_to
def everybody_rests(s: Clocks) -> Whenever:
    """No run within the constraint violates this, because all runs without a rest leave it."""
    return Whenever(given=s.time[SITES[0]] == 1, then=s.rests)


@eventually_always
def nobody_rests(s: Clocks) -> Claims:
    """A run within the constraint violates this."""
    yield claim(not s.rests, "nobody rests")


def clocks(*properties: Property[Any], **options: Any) -> System[Clocks]:
    """Return a system of two clocks with the constraint."""
    return System(Clocks(), components=[sites], properties=properties, constraint=small, **options)


@pytest.mark.parametrize("options", [{}, {"symmetry": False}, {"reductions": False}])
def test_the_search_stops_beyond_the_constraint(check, options):
    """The search visits 17 states within the constraint and the 8 states next to them, and no others."""
    result = check(clocks(below_four, below_five, shows_five), **options)

    assert [one.verdict for one in result.properties] == [REFUTED, PROVED, Verdict.UNDETERMINED]
    assert len(result.traces[0].steps) == 4
    assert "the search stops where the constraint small does not hold" in result.assumptions
    if result.symmetry == "none":
        assert (result.states, result.beyond) == (16 + 1 + 8, 8)


@pytest.mark.slow
def test_runs_that_leave_the_constraint_refute_nothing(check):
    """A run that leaves the constraint neither violates a liveness property nor counts as a deadlock."""
    result = check(clocks(everybody_rests, nobody_rests))

    assert [one.verdict for one in result.properties] == [PROVED, REFUTED]
    (deadlock,) = check(clocks(deadlock="forbidden")).traces
    assert [step.action for step in deadlock.steps] == [*["tick"] * 4, "rest"]


@pytest.mark.slow
def test_random_runs_end_beyond_the_constraint():
    """A random search sees the same 25 states, refutes what an exhaustive one refutes, and nothing else."""
    system = clocks(below_four, below_five, shows_five, everybody_rests, nobody_rests, deadlock="forbidden")
    result = explore_system(system, seed=1, examples=10, steps=20)
    lengths = {one.name: len(one.traces[0].steps) for one in result.properties if one.traces}

    assert lengths == {"below-four": 4, "nobody-rests": 5, "no-deadlock": 5}
    assert result.states == 25
    assert "the search stops where the constraint small does not hold" in result.assumptions


@pytest.mark.slow
def test_declared_symmetry_goes_with_a_constraint(check):
    """A constraint works together with declared symmetry."""
    result = check(clocks(below_five, symmetric=[Site]))

    assert result.verdict is PROVED
    assert result.states in (25, 10 + 1 + 4)


def test_what_is_no_constraint_is_refused(check, tmp_path):
    """A constraint must be a property of states, and is refused together with checkpoints."""
    with pytest.raises(SpecError, match="is no property of states"):
        System(Clocks(), components=[sites], constraint=everybody_rests)
    with pytest.raises(SpecError, match="a check with a constraint cannot save checkpoints"):
        check(clocks(below_five), engine="learned", checkpoints=Checkpoints(directory=tmp_path))


Node = NewType("Node", int)
NODES = tuple(map(Node, range(4)))


@state
class Computation:
    """Who works, how many messages are on their way to whom, and whether somebody knows that all is over."""

    active: SetOf[Node] = SetOf(NODES)
    pending: Map[Node, int] = Map(dict.fromkeys(NODES, 0))
    known: bool = False


nodes = Component("nodes")


@nodes.action
def message(s: Computation, i: Node, j: Node) -> None:
    """An active node wakes another one."""
    require(i in s.active)
    s.pending[j] += 1


@nodes.action
def wake(s: Computation, i: Node) -> None:
    """A message arrives."""
    require(s.pending[i] > 0)
    s.pending[i] -= 1
    s.active.add(i)


@nodes.action
def finish(s: Computation, i: Node) -> None:
    """A node has nothing more to do. If all is over, this may be noticed at once."""
    s.active.discard(i)
    s.known = choose((s.known, s.known or is_over(s)))


def is_over(s: Computation) -> bool:
    """Whether nobody works, and nobody will."""
    return not s.active and not any(s.pending.values())


@always
def few_messages(s: Computation, i: Node) -> Claims:
    """The constraint."""
    yield claim(s.pending[i] <= 3, "at most three messages", i)


@always
def what_is_known_is_true(s: Computation) -> Claims:
    """Nobody works any more once it is known."""
    yield claim(not s.known or is_over(s), "all is over")


@pytest.mark.slow
def test_other_checkers_count_the_states_within(check):
    """AsyncTerminationDetection of the TLA+ examples has 4,097 states with this constraint."""
    starts = [Computation(active=SetOf(NODES, some)) for size in range(5) for some in combinations(NODES, size)]
    result = check(
        System(starts, components=[nodes], properties=[what_is_known_is_true], constraint=few_messages), symmetry=False
    )

    assert result.verdict is PROVED
    assert result.states - result.beyond == 4_097


@eventually_always
def everybody_shows_nine(s: Clocks) -> Claims:
    """No clock within the constraint can show this."""
    yield claim(min(s.time.values()) == 9, "all clocks show 9")


@pytest.mark.slow
@pytest.mark.parametrize("options", [{"engine": "reference"}, {"engine": "learned"}, {}])
def test_liveness_needs_an_execution_within_the_constraint(check, options):
    """If every execution leaves the constraint, liveness is UNDETERMINED; other properties have their verdicts."""
    system = System(
        Clocks(),
        components=[sites],
        properties=[everybody_shows_nine, below_five],
        constraint=small,
        budgets={rest: 0},
        symmetric=[Site],
    )

    result = check(system, **options)

    assert [one.verdict for one in result.properties] == [Verdict.UNDETERMINED, PROVED]
    assert "every execution leaves the constraint" in result.properties[0].reason
    assert {name for one in result.explorations for name in one.properties} == {"everybody-shows-nine", "below-five"}


def test_a_constraint_that_is_false_at_the_start_is_refused(check):
    """Otherwise everything would be PROVED after one state."""
    with pytest.raises(SpecError, match="the constraint small is false in every first state"):
        check(System(Clocks(time=Map(dict.fromkeys(SITES, 4))), components=[sites], constraint=small))


@always
def first_is_low(s: Clocks) -> Claims:
    """A constraint that treats one site differently."""
    yield claim(s.time[SITES[0]] <= 1 and s.time[SITES[1]] <= 2, "the first clock is behind")


@pytest.mark.parametrize("options", [{"engine": "reference"}, {"engine": "learned"}])
def test_a_constraint_may_treat_symmetric_ids_differently(check, options):
    """The actions are not blamed for it, and all states are found: 3 times 4, without the one beyond both limits."""
    result = check(System(Clocks(), components=[sites], constraint=first_is_low, symmetric=[Site]), **options)

    assert (result.states, result.beyond) == (11, 5)


def test_the_report_says_what_proved_liveness_assumes(check):
    """Clocks that tick forever never rest, but they leave the constraint; so PROVED comes with an assumption."""
    system = System(Clocks(), components=[sites], properties=[everybody_rests, below_five], constraint=small)

    result = check(system)

    assert [one.verdict for one in result.properties] == [PROVED, PROVED]
    assert "executions stay within the constraint small: others might violate everybody-rests" in result.assumptions
