"""Proofs of large systems, during which counterexamples are looked for, compared with a search in all orders."""

from collections import Counter
from unittest import mock

import attrs
import pytest
from support.harness.effort import minimum, only_if_full, seeds
from support.strategies import reporting_systems, summary_systems
from support.traps.order_traps import Plant, at_the_hour, dials, no_alarm, plant
from support.traps.postponed import comparison_traps, late_traps, liveness_traps
from support.traps.recomputing_traps import copying

from clusterproof import Claims, Component, always, claim, require, weak
from clusterproof.checker.check import check_system
from clusterproof.checker.results.stop_reason import ALL_DECIDED, FIRST_REFUTATION, more_seconds_over
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines import choice, single_orders
from clusterproof.checker.search.engines.partial_order import proving, refutations
from clusterproof.checker.search.engines.searches import CONTRADICTION

pytestmark = pytest.mark.usefixtures("as_in_clusters")

TURNS = 12


@pytest.fixture(autouse=True)
def _every_proof_is_large(monkeypatch):
    monkeypatch.setattr(choice, "SMALL_STATES", 1)
    monkeypatch.setattr(refutations, "_seems_large", lambda *_: True)


@pytest.fixture
def without_single_orders(monkeypatch):
    """Let only the proof find counterexamples."""
    monkeypatch.setattr(single_orders, "ORDERS", 0)


@always
def stays_on_the_dial(p: Plant) -> Claims:
    """The dial does not go beyond its end."""
    yield claim(p.x <= TURNS, "the dial is not beyond its end")


def turning(*properties):
    """Return a plant whose dial turns to its end while a copy follows. After three turns, the alarm may go off."""
    c = Component("c", fair=weak)
    copying(c)
    dials(c, "ring", {"x": 3}, {"alarm": True})

    @c.action
    def turn(p: Plant) -> None:
        require(p.x < TURNS)
        p.x += 1

    return attrs.evolve(plant(c), properties=properties)


def verdicts(result):
    """Return the verdict for each property."""
    return {one.name: one.verdict for one in result.properties}


def proofs_of(result):
    """Return the searches in which reports were written last, or in single orders."""
    return [one for one in result.explorations if one.merged]


@pytest.mark.parametrize("systems", [*only_if_full(reporting_systems), summary_systems])
@pytest.mark.parametrize("orders", [0, 2])
def test_random_systems(systems, orders, monkeypatch):
    """The verdicts are those of all orders, whether the proof or a single order finds the counterexamples."""
    monkeypatch.setattr(single_orders, "ORDERS", orders)
    shortest = Counter()
    for seed in seeds(7):
        system = systems.system_of_seed(seed)
        result = check_system(system)
        every = check_system(system, engine="reference", reductions=False)

        assert verdicts(result) == verdicts(every), seed
        shortest.update(trace.shortest for trace in result.traces)

    assert shortest[False] >= minimum(4)


def test_the_proof_continues_after_the_single_orders():
    """The search of a proof does not begin again after counterexamples were looked for."""
    result = check_system(turning(no_alarm, stays_on_the_dial))
    *singles, proof = proofs_of(result)

    assert verdicts(result) == {"no-alarm": Verdict.REFUTED, "stays-on-the-dial": Verdict.PROVED}
    assert (len(singles), proof.exhaustive) == (single_orders.ORDERS, True)


def test_a_proof_refutes(without_single_orders):
    """What a proof sees broken is told at once, with the steps that it needs, and ends a proof of nothing else."""
    told = []
    result = check_system(turning(no_alarm), on_refuted=told.append)
    [trace], [proof] = result.traces, proofs_of(result)

    assert (len(trace.steps), trace.shortest, proof.cut) == (4, False, ALL_DECIDED)
    assert [[one.name for one in each] for each in told] == [["no-alarm"], ["no-alarm"]]
    assert result.explorations[-1] is proof


def test_what_only_a_proof_sees_broken_is_no_counterexample(without_single_orders, monkeypatch):
    """Fields that are written together differ for a moment if only one is written at once, which refutes nothing."""
    c = Component("c", fair=weak)
    dials(c, "turn", {"x": 0}, {"x": 1})
    dials(c, "look", {"y": 1}, {"ready": True})

    @c.action(writes=("y", "z"), recomputes=True)
    def follow(p: Plant) -> None:
        p.y = p.z = p.x

    @always
    def copies_agree(p: Plant) -> Claims:
        yield claim(p.y == p.z, "the copies agree")

    tried = []
    monkeypatch.setattr(
        refutations, "replayed_refutation", lambda *given: tried.append(single_orders.replayed_refutation(*given))
    )

    assert check_system(plant(c, prop=copies_agree)).verdict is Verdict.PROVED
    assert tried == [None]


def test_a_proof_against_a_counterexample(monkeypatch):
    """If a faulty reduction proves what a single order has refuted, that is an ERROR, and no other proof stands."""
    c = Component("c", fair=weak)
    late_traps.copying_only_one(c)
    late_traps.passing_one(c)
    at_the_hour(c, lambda _: False)

    @always
    def never_copied(p: Plant) -> Claims:
        yield claim(p.copy == 0, "nothing is copied")

    system = attrs.evolve(plant(c), properties=[never_copied, no_alarm])
    monkeypatch.setattr(
        "clusterproof.checker.search.engines.partial_order.reduced_system.ReducedSystem.observed", lambda *_: set()
    )
    result = check_system(system)

    assert verdicts(result) == {"never-copied": Verdict.ERROR, "no-alarm": Verdict.UNDETERMINED}
    assert (result.properties[0].reason, len(result.traces)) == (CONTRADICTION, 1)


@pytest.mark.parametrize(
    ("options", "reason"),
    [
        ({"stop_at_first": True}, FIRST_REFUTATION),
        ({"more_seconds": 0}, more_seconds_over(0)),
    ],
)
def test_a_refutation_ends_the_proof(options, reason, without_single_orders):
    """After a refutation a proof continues only as long as the options say, and nothing is searched after it."""
    result = check_system(turning(no_alarm, stays_on_the_dial), **options)
    refuted, left = result.properties

    assert (refuted.verdict, left.verdict, left.reasons) == (Verdict.REFUTED, Verdict.UNDETERMINED, (reason,))
    assert [(one.merged, one.cut) for one in result.explorations] == [(True, reason), (False, reason)]


@pytest.mark.parametrize("error", [KeyboardInterrupt, MemoryError])
def test_a_refutation_is_not_lost(error, without_single_orders, monkeypatch):
    """What was refuted during a proof stays refuted if Ctrl-C is pressed or memory runs out after its search."""
    monkeypatch.setattr(proving, "Proofs", mock.Mock(side_effect=error))
    refuted, _ = check_system(turning(no_alarm, stays_on_the_dial)).properties

    assert (refuted.verdict, [trace.shortest for trace in refuted.traces]) == (Verdict.REFUTED, [False])


def test_the_last_level_of_a_proof_counts(without_single_orders, monkeypatch):
    """A proof that stops at its bound on states may have seen a counterexample in the level that it did not finish."""
    monkeypatch.setattr(choice, "PROOF_STATES_IF_NEAR", 5)
    result = check_system(turning(no_alarm, stays_on_the_dial))

    assert [(one.states, one.depth) for one in proofs_of(result)] == [(5, 4)]
    assert [trace.shortest for trace in result.traces] == [False]


@pytest.mark.parametrize(
    ("system", "line"),
    [
        (late_traps.read_by_another, "c.copy writes copy at once: c.look depends on it"),
        (comparison_traps.cleared_by_another, "report-stays may notice when c.write_report acts"),
        (late_traps.starts_a_clock, "at once: it is a timer or a held serial number"),
        (liveness_traps.limited_copies, "at once: the action is not urgent, not fair, or is limited in `budgets`"),
    ],
)
def test_the_result_says_what_prevented_merging(system, line, without_single_orders):
    """For `--stats`, the result names the action that cannot act last, and why."""
    assert [each for each in check_system(system()).unmerged if line in each]
