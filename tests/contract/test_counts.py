"""Exact counts of systems that other checkers have counted, too."""

import pytest
from support.systems.small import shop

from clusterproof.checker.results.verdict import Verdict
from clusterproof.models import mini_cluster, paxos, philosophers, raft, snapshot, two_phase_commit

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("system", "states", "outcomes"),
    [
        (two_phase_commit.system(3), 288, 1_145),
        (two_phase_commit.system(5), 8_832, 58_145),
        (philosophers.system(4), 322, 1_068),
    ],
    ids=["two-phase-commit-3", "two-phase-commit-5", "philosophers-4"],
)
def test_the_classics(check, system, states, outcomes):
    """States and outcomes are as many as in other checkers, which also count steps that change nothing."""
    result = check(system)

    assert (result.states, result.transitions + result.stuttering) == (states, outcomes)
    assert result.exhaustive
    assert result.exit_code() == 0


def test_paxos(check):
    """As many states as TLC finds in MCPaxosTiny of the TLA+ examples; one value is chosen, and each can be."""
    result = check(paxos.system(ballots=2))

    assert (result.states, result.depth) == (3_921, 16)
    assert result.exit_code() == 0


def test_raft_needs_majorities(check, monkeypatch):
    """One term has 698 states, and two servers lead in it only if one vote is enough."""
    proved = check(raft.system(terms=1), symmetry=False)
    monkeypatch.setattr(raft, "is_majority", lambda servers: servers >= 1)
    refuted = check(raft.system(terms=1), properties=["one-leader-in-a-term"])

    assert (proved.states, proved.exit_code()) == (698, 0)
    assert refuted.verdict is Verdict.REFUTED


def test_snapshots_have_all_the_money(check, monkeypatch):
    """A snapshot is complete in the end, and has as much money as there is, unless banks do not record theirs."""

    def record_nothing(s, b):
        snapshot.network.send(s, *(snapshot.Marker(sender=b, to=c) for c in snapshot.BANKS if c != b))
        s.recorded[b] = 0

    proved = check(snapshot.system())
    monkeypatch.setattr(snapshot, "record_state", record_nothing)
    refuted = check(snapshot.system(), properties=["no-money-is-lost"])

    assert (proved.states, proved.exit_code()) == (1_725, 0)
    assert refuted.verdict is Verdict.REFUTED


def test_the_mini_cluster(check):
    """The mini cluster has exactly the known numbers of states, steps and levels."""
    result = check(mini_cluster.system())

    assert (result.states, result.transitions, result.depth) == (61_944, 374_144, 30)
    assert result.never_fired == ("user.set_desired", "controller.delete_pod")
    assert result.exit_code() == 0


def test_budgets_are_part_of_the_state(check):
    """The remaining faults are part of the state: one job has 3 states, and 7 more for each crash that may happen."""
    assert [check(shop(crashes=budget)).states for budget in (0, 1, 2)] == [3, 3 + 7, 3 + 7 + 7]
