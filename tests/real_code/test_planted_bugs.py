"""`conforms` finds each bug that is planted in a lock service, and none in the correct one."""

import pytest
from support.systems.leased_lock import OPTIONS, Locks, system

from clusterproof.conformance import Mismatch, conforms

pytestmark = pytest.mark.slow

LOST_WRITE = "a write is lost in a restart"
SHORTEST = {
    "a token is used again": ["acquire(ann)", "release(ann)", "acquire(ann)"],
    "an expired lease is renewed": ["acquire(ann)", "wait(30)", "renew(ann)"],
    "a former holder releases": ["acquire(ann)", "release(ann)", "acquire(bob)", "release(ann)"],
    "the lease ends a second late": ["acquire(ann)", "wait(30)", "acquire(ann)"],
}


def failure_of(bug: str, **options: object) -> Mismatch:
    """Return the failure of a test of the service with a bug."""
    with pytest.raises(Mismatch) as raised:
        conforms(system(), lambda: Locks(bug), **OPTIONS, **options)
    return raised.value


@pytest.mark.parametrize("bug", SHORTEST)
def test_pairs_of_steps_find_the_shortest_failure(bug: str) -> None:
    """The systematic part finds four of the bugs, and the calls of a failure can be pinned."""
    assert failure_of(bug).calls == SHORTEST[bug]
    assert failure_of(bug, calls=SHORTEST[bug]).calls == SHORTEST[bug]
    assert conforms(system(), Locks, calls=SHORTEST[bug], **OPTIONS).calls == len(SHORTEST[bug])


def test_a_random_run_finds_the_lost_write_and_it_is_remembered() -> None:
    """A long failing run is shortened to the calls that matter, which the next test makes first."""
    first, second = failure_of(LOST_WRITE, steps=3000), failure_of(LOST_WRITE, steps=1)

    assert [call.partition("(")[0] for call in first.calls[-4:]] == ["acquire", "write", "restart", "write"]
    assert "in a random run" in str(first)
    assert "by an earlier test" in str(second)
    assert second.calls == first.calls


def test_threads_find_the_missing_transaction() -> None:
    """The race shows only when calls overlap."""
    conforms(system(), lambda: Locks("no transaction"), steps=300, **OPTIONS)

    assert "┌ " in str(failure_of("no transaction", threads=2, steps=3000))


def test_the_correct_service_passes() -> None:
    """Every action, refusal and mark is reached, also with threads, and the report claims no proof."""
    reached = conforms(system(), Locks, threads=2, steps=1500, **OPTIONS)

    assert reached.not_reached == []
    assert reached.refused.keys() == {"acquire", "renew", "release", "write"}
    assert str(reached).splitlines()[0].endswith("this is no proof")


def test_a_failure_says_what_was_allowed_and_why() -> None:
    """The text has the calls with their answers, the allowed answer and the false `require`."""
    lines = [" ".join(line.split()) for line in str(failure_of("an expired lease is renewed")).splitlines() if line]

    assert lines[:5] == [
        "the code accepted a call that the specification forbids",
        "1 acquire(ann) -> 10",
        "2 wait(30)",
        "3 renew(ann) -> ok",
        "allowed a refusal",
    ]
    assert lines[5].startswith("because leased_lock.py:")
    assert lines[5].endswith(": require(s.holder == c and not s.lease.due())")


def test_the_seed_decides_the_runs() -> None:
    """Equal seeds make the same calls, and other seeds others."""
    first, again, other = (conforms(system(), Locks, steps=400, seed=seed, **OPTIONS) for seed in (1, 1, 2))

    assert first == again != other
