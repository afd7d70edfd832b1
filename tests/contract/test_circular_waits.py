"""By default, processes that wait for each other are a deadlock, and a system that has come to rest is none."""

import pytest
from support.systems.spins import (
    beside_strangers,
    greetings_beside_strangers,
    on_call,
    polling_client,
    polling_workers,
    retrying_after_a_fault,
    spinning_after_a_fault,
    spinning_at_the_end,
    spinning_beside_strangers,
    spinning_producers,
)
from support.systems.waits import (
    Shared,
    after_a_fault,
    beside_a_report,
    bound_inside_a_lock,
    bounded_counters,
    broken_barrier,
    crashing_holder,
    crashing_producer,
    full_buffer,
    greetings,
    idle_master,
    listeners,
    locks_in_one_field,
    losers,
    passive_nodes,
    philosophers,
    pipeline,
    queue,
    sleepers,
    spent_server,
    spin_locks,
    upgrades,
)

from clusterproof import (
    Bounds,
    Claims,
    System,
    claim,
    evolve,
    label,
    process,
    reachable,
    unbounded,
)
from clusterproof.checker.request.division import with_only_properties
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.search.engines import choice
from clusterproof.testing import PropertyFailed, check, check_system, explore_system, to_state_machine


def verdicts(result):
    """Return the verdict of each property."""
    return {one.name: one.verdict.value for one in result.properties}


@pytest.mark.parametrize("engine", ["reference", pytest.param("learned", marks=pytest.mark.slow)])
@pytest.mark.parametrize(
    "threads",
    [
        philosophers,
        locks_in_one_field,
        spin_locks,
        greetings,
        upgrades,
        sleepers,
        listeners,
        after_a_fault,
        beside_a_report,
        queue,
        spinning_after_a_fault,
        retrying_after_a_fault,
        spinning_at_the_end,
        spinning_beside_strangers,
        greetings_beside_strangers,
    ],
)
def test_a_circle_is_refuted_and_an_order_is_proved(threads, engine):
    """The mended system has no verdict on deadlocks, because the default rule proves less than that name says."""
    flawed = check_system(threads(is_ordered=False), engine=engine)
    is_unexercised = threads in (listeners, greetings_beside_strangers)  # no action happens, or no message is lost
    invariant = "UNDETERMINED" if is_unexercised else "PROVED"
    assert verdicts(flawed) == {"no-deadlock": "REFUTED", "is-counted": invariant}
    assert 'System(deadlock="allowed")' in flawed.traces[0].why.notes[-1]
    assert verdicts(check_system(threads(is_ordered=True), engine=engine)) == {"is-counted": "PROVED"}


@pytest.mark.parametrize(
    "system",
    [
        losers(),
        passive_nodes(),
        bounded_counters(),
        bound_inside_a_lock(),
        idle_master(),
        spent_server(),
        greetings(is_ordered=True, losses=1),
        greetings(is_ordered=True, losses=unbounded),
        queue(is_ordered=True),
        crashing_producer(),
        full_buffer(),
        pipeline(),
        broken_barrier(),
        on_call(faults=0),
        on_call(faults=1),
        polling_client(),
        polling_workers(),
        beside_strangers(polling_workers()),
        spinning_producers(),
        *map(beside_strangers, [losers(), idle_master(), spent_server(), greetings(is_ordered=True, losses=unbounded)]),
    ],
)
def test_rest_is_no_deadlock(system):
    """Each of these has a state without a step, in which two processes wait."""
    assert verdicts(check_system(system)) == {"is-counted": "PROVED"}
    assert verdicts(check_system(evolve(system, deadlock="forbidden")))["no-deadlock"] == "REFUTED"


@pytest.mark.parametrize("is_freed", [False, True])
def test_a_crash_must_free_the_lock(is_freed):
    """Those who wait for the lock of a crashed holder hang, and each of them could let the others go on."""
    found = verdicts(check_system(crashing_holder(is_freed=is_freed)))
    assert found.get("no-deadlock") == (None if is_freed else "REFUTED")


@pytest.mark.parametrize("deadlock", [None, "forbidden"])
@pytest.mark.parametrize("is_ordered", [False, True])
def test_naming_a_property_keeps_the_rule(is_ordered, deadlock):
    """A cluster always names its properties, so a name must not decide whether a deadlock counts."""
    found = check_system(evolve(philosophers(is_ordered=is_ordered), deadlock=deadlock), properties=["is-counted"])
    assert verdicts(found) == {"is-counted": "PROVED"} | ({} if is_ordered else {"no-deadlock": "REFUTED"})


@pytest.mark.parametrize("named", [(), ("is-counted",)])
def test_a_selection_keeps_the_rule(named):
    """For `--part` and `pytest -k`, the strict rule is never weaker than the default one."""
    system = evolve(philosophers(is_ordered=False), deadlock="forbidden")
    subject = with_only_properties(Subject(title="", request=Request(), system=system, named=named), ["is-counted"])
    assert verdicts(check_system(subject.system, properties=["is-counted"]))["no-deadlock"] == "REFUTED"


@pytest.mark.slow
@pytest.mark.parametrize("is_ordered", [False, True])
def test_partial_order_reduction_keeps_the_rule(is_ordered, monkeypatch):
    """The proof with postponed reports finds the circle, and no search in all orders follows for its sake."""
    monkeypatch.setattr(choice, "SMALL_STATES", 2)
    found = check_system(beside_a_report(is_ordered=is_ordered))
    assert verdicts(found) == {"is-counted": "PROVED"} | ({} if is_ordered else {"no-deadlock": "REFUTED"})
    assert found.exhaustive
    assert found.explorations[-1].merged


def test_a_circle_can_be_allowed():
    """The keyword that the counterexample names passes the system."""
    check(evolve(philosophers(is_ordered=False), deadlock="allowed"))


def test_the_default_rule_is_no_property_of_its_own():
    """A system without properties is still not checked, and a search ends as soon as its own properties are decided."""

    @process(ids=[0, 1])
    async def thread(s: Shared, me: int) -> None:
        while True:
            await label("count")
            s.count += me

    @reachable
    def counts_to_three(s: Shared) -> Claims:
        yield claim(s.count == 3, "the count is 3")

    with pytest.raises(PropertyFailed, match="nothing was checked"):
        check(evolve(spin_locks(is_ordered=True), properties=[]))
    named = check_system(spin_locks(is_ordered=True), properties=["no-deadlock"])
    assert verdicts(named) == {"no-deadlock": "UNDETERMINED"}
    endless = System(Shared(), components=[thread], properties=[counts_to_three], bounds=Bounds(states=1_000))
    assert check(endless).states < 10


@pytest.mark.slow
@pytest.mark.parametrize(
    "threads", [after_a_fault, beside_a_report, queue, spinning_after_a_fault, greetings_beside_strangers]
)
def test_random_runs_find_each_kind_of_circle(threads):
    """A fault, a report and a loop hide nothing from `explore`."""
    assert verdicts(explore_system(threads(is_ordered=False), seed=0, examples=20))["no-deadlock"] == "REFUTED"


@pytest.mark.slow
@pytest.mark.parametrize("is_ordered", [False, True])
def test_random_runs_use_the_same_rule(is_ordered):
    """`explore` and the state machine find the circle, and pass the order."""
    system = philosophers(is_ordered=is_ordered)
    found = explore_system(system, seed=0, examples=20)
    assert verdicts(found).get("no-deadlock") == (None if is_ordered else "REFUTED")
    machine = to_state_machine(system)()
    for me in (0, 1) if is_ordered else (0, 1, 2):
        machine.take(f"thread[{me}].acquire()")
    if is_ordered:
        machine.is_no_deadlock()
    else:
        with pytest.raises(PropertyFailed, match="wait for each other"):
            machine.is_no_deadlock()


@pytest.mark.slow
def test_the_state_machine_sees_spins_after_a_fault():
    """It asks the same rule as a check."""
    machine = to_state_machine(spinning_after_a_fault(is_ordered=False))()
    machine.take("world.strike()")
    for name in ("choose", "try", "try"):
        for me in (0, 1):
            machine.take(f"thread[{me}].{name}()")
    with pytest.raises(PropertyFailed, match="wait for each other"):
        machine.is_no_deadlock()
