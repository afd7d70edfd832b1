"""Searches in which actions that only report what others did act last, compared with searches in all orders."""

from collections import Counter
from collections.abc import Callable, Sequence
from contextlib import nullcontext
from typing import Any

import attrs
import pytest
from differential.postponed_conditions import (
    ALL_OBJECTS,
    BESIDES,
    BUDGETS,
    CIRCLES,
    COMPARED,
    CONSTRAINTS,
    CORRECTED,
    COUNTED,
    EQUAL_SLOTS,
    FAIRNESS,
    INPUTS,
    ISSUED,
    KEPT_OBJECTS,
    LAST,
    NAMES,
    NEEDS,
    NOTES,
    NUMBERS,
    OTHER_NAMES,
    PROMISES,
    READS,
    REST,
    REST_ALONE,
    ROLES,
    SERIALS,
    SILENCE,
    STEPS,
    WRITES,
    Condition,
)
from support.harness.effort import minimum, only_if_full, seeds
from support.kubernetes.variety import SYSTEMS
from support.strategies import phased_systems, reporting_systems, summary_systems
from support.traps import recomputing_traps
from support.traps.postponed import (
    comparison_traps,
    divided_traps,
    guard_traps,
    late_traps,
    liveness_traps,
    merged_traps,
    name_traps,
    note_traps,
    number_traps,
    object_traps,
    odd_traps,
    pause_traps,
    reorder_traps,
)

from clusterproof import Bounds, System
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines import choice
from clusterproof.checker.search.engines.choice import run_learned
from clusterproof.checker.search.engines.partial_order import proofs
from clusterproof.checker.search.engines.partial_order.proving import prove
from clusterproof.checker.search.engines.reference.engine import run as run_reference
from clusterproof.checker.search.replay.replay import replay_steps
from clusterproof.checker.search.shared.answers import EngineAnswer, EngineRun
from clusterproof.checker.search.shared.options import Options
from clusterproof.errors import UserCodeError
from clusterproof.properties.catalogue import CATALOGUE
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance

pytestmark = pytest.mark.usefixtures("as_in_clusters")

MAX_STATES = 300
"""Larger random systems are left out, because searching them in all orders takes too long."""


def instances_of(compiled: Compiled) -> list[PropertyInstance]:
    """Return every property of a system with every object that it is about."""
    return [about for prop in compiled.system.properties for about in compiled.property_instances(prop)]


def differences(
    compiled: Compiled, kept: Sequence[EngineAnswer], every: Sequence[EngineAnswer]
) -> list[tuple[str, Any, Any]]:
    """Return the kept answers that are different in all orders, with both verdicts. Raises ReplayError."""
    for shown in (counterexample for answer in kept for counterexample in answer.counterexamples):
        replay_steps(compiled, shown.path.rows[0], shown.path.steps, shown.path.rows)
    known = {answer.instance: answer for answer in every}
    return [
        (f"{one.instance.prop.name} {one.instance.object_name}", one.verdict, known[one.instance].verdict)
        for one in kept
        if (one.verdict, one.reason) != (known[one.instance].verdict, known[one.instance].reason)
    ]


def mistakes(system: System[Any]) -> list[tuple[str, Any, Any]]:
    """Return the wrong answers that are kept for a system, whether it is asked about all objects or about one."""
    compiled = Compiled(system)
    property_instances = instances_of(compiled)
    every = run_reference(Compiled(system), property_instances, Options()).answers
    questions = [property_instances, *([one] for one in property_instances if len(property_instances) > 1)]
    runs = [run for asked in questions for run in prove(compiled, asked, Options(), run_learned)]
    return [found for run in runs for found in differences(compiled, run.answers, every)]


# ---------------------------------------------------------------- traps, and the conditions that detect them


TRAPS: dict[Callable[[], System[Any]], list[Condition]] = {
    late_traps.read_by_another: [READS],
    late_traps.written_by_another: [WRITES],
    late_traps.written_in_time: [WRITES],
    late_traps.never_at_rest: [CIRCLES, REST],
    late_traps.starts_a_clock: [ROLES],
    late_traps.stops_in_sight: [CONSTRAINTS],
    late_traps.needed_only_early: [NEEDS],
    late_traps.only_in_between: [STEPS],
    late_traps.who_acts_early: [STEPS],
    late_traps.speaks_in_between: [STEPS],
    comparison_traps.cleared_by_another: [COMPARED],
    comparison_traps.cleared_by_name: [COMPARED, EQUAL_SLOTS, OTHER_NAMES],
    comparison_traps.compared_and_counted: [COUNTED],
    note_traps.copied_after_a_note: [NOTES],
    note_traps.copied_after_a_note_for_good: [NOTES],
    note_traps.two_notes: [NOTES],
    note_traps.two_notes_for_good: [NOTES],
    note_traps.stops_after_a_note: [NOTES],
    note_traps.stops_after_a_note_for_good: [NOTES],
    note_traps.restless_before_the_end: [REST_ALONE],
    note_traps.restless_after_a_note_of_another: [REST_ALONE],
    note_traps.two_that_follow_each_other: [REST_ALONE],
    note_traps.waits_for_its_turn: [NOTES],
    note_traps.hold_each_other_up: [NOTES],
    note_traps.hold_each_other_up_for_good: [NOTES],
    note_traps.merged_with_one_that_was_seen: [NOTES],
    note_traps.never_deletes: [CORRECTED],
    merged_traps.an_early_step_of_the_second: [OTHER_NAMES],
    merged_traps.an_early_step_of_the_third: [OTHER_NAMES],
    merged_traps.the_first_one_stops: [OTHER_NAMES, CORRECTED],
    merged_traps.named_after_what_was_there: [INPUTS, NOTES, CORRECTED, REST_ALONE],
    number_traps.two_of_three_numbers: [ISSUED],
    pause_traps.stays_behind: [CORRECTED],
    pause_traps.noted_on_the_way: [NOTES],
    pause_traps.claims_after_a_note: [NOTES],
    number_traps.stamped_or_not: [SERIALS, NUMBERS],
    number_traps.counts_the_copies: [SERIALS, NUMBERS],
    number_traps.one_of_two_numbers: [ISSUED],
    number_traps.taken_back_on_the_way: [NUMBERS],
    number_traps.taken_back_by_the_second: [NUMBERS],
    number_traps.a_step_takes_it_back: [NUMBERS],
    number_traps.a_step_takes_it_back_on_the_way: [NUMBERS],
    reorder_traps.chooses_for_ever: [INPUTS, REST_ALONE],
    reorder_traps.restless_after_a_copy_of_another: [REST_ALONE],
    reorder_traps.restless_before_a_last_step: [INPUTS, REST_ALONE],
    reorder_traps.scandal: [INPUTS, CORRECTED, REST_ALONE],
    reorder_traps.scandal_for_good: [INPUTS, CORRECTED, REST_ALONE],
    reorder_traps.scandal_among_many_words: [INPUTS, CORRECTED, REST_ALONE],
    liveness_traps.overdue_and_not_promised: [REST_ALONE, PROMISES, CORRECTED],
    liveness_traps.nobody_promised: [FAIRNESS, PROMISES],
    liveness_traps.limited_copies: [BUDGETS],
    liveness_traps.claims_in_between: [SILENCE],
    liveness_traps.again_and_again: [CIRCLES, REST_ALONE],
    liveness_traps.two_owners: [INPUTS, REST, REST_ALONE],
    liveness_traps.never_at_rest_alone: [INPUTS, REST_ALONE],
    liveness_traps.never_at_rest_with_a_note: [REST_ALONE],
    liveness_traps.stopped_before_the_end: [CORRECTED],
    liveness_traps.never_taken_back: [CORRECTED],
    liveness_traps.keeps_the_last: [CORRECTED],
    liveness_traps.keeps_nothing: [INPUTS, CORRECTED, REST_ALONE],
    liveness_traps.highest_so_far: [INPUTS, CORRECTED, REST_ALONE],
    liveness_traps.note_on_the_way: [NOTES, REST_ALONE],
    divided_traps.follows_its_own_report: [INPUTS],
    divided_traps.follows_a_report_of_another: [READS, INPUTS],
    divided_traps.corrects_only_with_its_copies: [INPUTS],
    divided_traps.follows_two_notes: [INPUTS],
    divided_traps.acts_last_itself: [LAST],
    divided_traps.writes_both_in_one_step: [STEPS],
    divided_traps.reports_both_in_one_step: [STEPS],
    guard_traps.compares_only_the_sum: [INPUTS, REST_ALONE, CORRECTED],
    guard_traps.assigns_after_the_guard: [CORRECTED],
    guard_traps.rings_when_it_changes: [BESIDES],
    odd_traps.one_gauge_sticks: [INPUTS, CORRECTED, REST_ALONE],
    odd_traps.looks_at_one_more_dial: [INPUTS, CORRECTED, REST_ALONE],
    name_traps.first_the_name_then_the_value: [READS],
    name_traps.about_one_name: [NAMES],
    name_traps.one_name_is_special: [NAMES],
    name_traps.answered_by_a_namesake: [NAMES],
    name_traps.asked_about_one: [NAMES, ALL_OBJECTS],
    object_traps.only_one_is_ever_marked: [KEPT_OBJECTS],
}
"""For each trap, the conditions that detect it."""

OTHER_TRAPS = (
    guard_traps.forgets_one_entry,
    guard_traps.each_choice_undoes_the_other,
    guard_traps.overwrites_what_it_recomputed,
    guard_traps.rests_at_what_it_overwrites,
    guard_traps.counts_with_the_same_function,
    guard_traps.keeps_an_equal_entry,
    divided_traps.a_late_rollout_goes_on,
    recomputing_traps.read_while_behind,
    recomputing_traps.stopped_while_behind,
    recomputing_traps.stopped_by_another_copy,
    recomputing_traps.copies_of_each_other,
    recomputing_traps.keeps_what_it_saw,
    recomputing_traps.notes_who_was_last,
    recomputing_traps.name_still_in_use,
    merged_traps.an_action_takes_the_first,
    merged_traps.a_property_takes_the_first,
    merged_traps.another_component_runs_for_the_first,
    late_traps.shown_after_an_hour,
    late_traps.waits_for_a_copy,
    comparison_traps.compared_and_read,
    comparison_traps.unequal_to_itself,
    name_traps.replaced_in_one_step,
    odd_traps.runs_while_the_light_is_on,
    pause_traps.another_clock,
    pause_traps.before_a_step_and_a_pause,
)
"""Traps whose conditions cannot be switched off alone."""

HARMLESS = (
    comparison_traps.stays,
    pause_traps.up_to_date,
    name_traps.removed_with_its_name,
    guard_traps.guarded_copy,
    guard_traps.recomputes_all_entries,
)
"""Systems in which nobody notices that an action acted late."""


@pytest.mark.parametrize("trap", [*TRAPS, *OTHER_TRAPS], ids=lambda trap: trap.__name__)
def test_traps(trap):
    """Where others notice that an action acted late, no wrong answer is kept."""
    assert mistakes(trap()) == []


@pytest.mark.parametrize("trap", TRAPS, ids=lambda trap: trap.__name__)
def test_every_condition_is_needed(trap, monkeypatch):
    """Without the condition that guards against it, each of these systems gets a wrong answer."""
    for owner, name, off in TRAPS[trap]:
        monkeypatch.setattr(owner, name, off)

    assert mistakes(trap()) != []


@pytest.mark.parametrize("harmless", HARMLESS)
def test_properties_that_see_no_difference(harmless):
    """Properties are proved that see no difference, whatever the reports or names are meanwhile."""
    compiled = Compiled(harmless())
    property_instances = instances_of(compiled)

    proved = [
        answer.verdict for run in prove(compiled, property_instances, Options(), run_learned) for answer in run.answers
    ]
    assert proved == [Verdict.PROVED] * len(property_instances)


def test_names_after_a_promise():
    """If an action acts last as promised, one object of a pool is not proved while another one is refuted."""
    compiled = Compiled(object_traps.named_before_the_old_one_goes())
    last = {each.action for each in compiled.instances if each.name == "drop"}
    [run] = prove(compiled, instances_of(compiled), Options(symmetry=False), run_learned, last=last)

    assert run.answers == ()


def test_reports_that_are_written_in_other_steps():
    """A property may compare a report that others write, too, if it does not do so in their steps."""
    compiled = Compiled(comparison_traps.cleared_before())
    [run] = prove(compiled, instances_of(compiled), Options(), run_learned)

    assert [answer.verdict for answer in run.answers] == [Verdict.PROVED]


def test_random_comparisons(monkeypatch):
    """What is kept about reports that others write, too, is true in all orders, and may be wrong without COMPARED."""
    systems = [*map(comparison_traps.system_of_seed, seeds(50, 33, 36))]  # the named ones need COMPARED

    assert [found for system in systems for found in mistakes(system)] == []
    monkeypatch.setattr(*COMPARED)
    assert any(map(mistakes, systems))


def test_time_for_counterexamples(monkeypatch):
    """Proofs may take nine tenths of the time that is left: a counterexample needs a search in all orders."""
    limits = []

    def engine(part: Compiled, left: Sequence[PropertyInstance], options: Options) -> EngineRun:
        limits.append(options.bounds.seconds)
        return run_learned(part, left, options)

    monkeypatch.setattr(choice, "SMALL_STATES", 1)
    monkeypatch.setattr(choice, "run_learned", engine)
    check_system(comparison_traps.compared_and_read(), bounds=Bounds(seconds=10_000))

    assert limits[0] <= 9_000 < limits[-1]


def test_exceptions_in_steps_that_do_not_exist(monkeypatch):
    """A property may raise an exception for a step that is only imagined, which ends no check."""
    system = late_traps.fails_in_between()

    assert mistakes(system) == []
    monkeypatch.setattr(proofs, "suppress", lambda *_: nullcontext())
    with pytest.raises(UserCodeError, match="can-be-divided raised ZeroDivisionError"):
        mistakes(system)


# ---------------------------------------------------------------- random systems, and clusters


def compare(system: System[Any], seen: Counter[str]) -> None:
    """Assert that all kept answers of a system are right. seen: what kinds of systems there were."""
    compiled = Compiled(system)
    property_instances = instances_of(compiled)
    runs = prove(compiled, property_instances, Options(bounds=Bounds(states=MAX_STATES)), run_learned)
    answers = [answer for run in runs for answer in run.answers]
    if answers:
        every = run_reference(Compiled(system), property_instances, Options())
        assert differences(compiled, answers, every.answers) == []
        seen["fewer states"] += runs[0].states < every.states


@pytest.mark.parametrize(
    ("systems", "count", "fewer"), [(phased_systems, 40, 2), (reporting_systems, 15, 4), (summary_systems, 20, 4)]
)
def test_random_systems(systems, count, fewer):
    """Whatever is kept for random systems is true in all orders, and many answers need fewer states."""
    seen: Counter[str] = Counter()
    for seed in seeds(count, 29, 32):  # the named ones reduce phased systems, which is rare
        compare(systems.system_of_seed(seed), seen)

    assert seen["fewer states"] >= minimum(fewer)


def shown(result: Any) -> dict[str, set[tuple[Any, ...]]]:
    """Return for each property its verdicts, reasons, and the lengths of its traces, where it says something."""
    found: dict[str, set[tuple[Any, ...]]] = {one.name: set() for one in result.properties}
    for one in result.properties:
        if one.verdict is not None:
            found[one.name].add((one.verdict, one.reason, *(len(trace.steps) for trace in one.traces)))
    return found


@pytest.mark.parametrize("name", [*only_if_full("slow to listen"), "crash twice", *only_if_full("rollback")])
def test_clusters(name, monkeypatch):
    """A check of a cluster gives the same answers as one in all orders, and equally short counterexamples."""
    monkeypatch.setattr(choice, "SMALL_STATES", 50)  # otherwise these clusters are too small for this
    parts = [part for parts in CATALOGUE.values() for part in parts]
    system = attrs.evolve(SYSTEMS[name](), properties=parts)
    every, result = check_system(system, orders="all"), check_system(system)

    assert shown(result) == shown(every)
    assert any(exploration.merged for exploration in result.explorations)


def test_a_first_attempt_does_not_bound_the_check(monkeypatch):
    """A search with reports written last may stop at its own bound: the others see everything, so the check does."""
    monkeypatch.setattr(choice, "SMALL_STATES", 50)
    monkeypatch.setattr(choice, "PROOF_STATES_IF_NEAR", 200)
    parts = [part for parts in CATALOGUE.values() for part in parts]
    result = check_system(attrs.evolve(SYSTEMS["rollback"](), properties=parts))

    assert any(exploration.merged and exploration.cut for exploration in result.explorations)
    assert result.exhaustive


def test_states_behind_a_counterexample():
    """A counterexample names the states of the search that found it, and not of later ones."""
    compiled = Compiled(late_traps.read_by_another())
    first = run_reference(compiled, instances_of(compiled), Options())
    later = attrs.evolve(first, states=first.states + 1000, earlier=(first,))

    (answer,) = first.answers
    assert answer.counterexamples
    assert later.states_behind(answer) == first.states
    assert later.states_behind(answer.explained("another search")) == later.states
