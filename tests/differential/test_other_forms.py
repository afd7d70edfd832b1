"""Another form of the same facts never turns a failure into a pass. The exceptions stand in INTENDED."""

from collections.abc import Iterator
from random import Random

import pytest
from differential.dumped_cases import failing_dumps, question_of
from differential.excused_clusters import OTHER_FORMS
from differential.forms import FORMS, Failing, on_k3s_servers
from differential.intended import INTENDED, OtherForm
from support.harness import shared_folders
from support.harness.commands import Ran, run_on
from support.harness.effort import all_if_full, seeds
from support.kubernetes.drills import without_fixes
from support.kubernetes.tight_clusters import Asked
from support.strategies.clusters.drawing import crossed_from

pytestmark = pytest.mark.usefixtures("in_empty_folder")

MAX_STATES = 2_000
CASES = failing_dumps()


def checked(asked: Asked) -> Ran:
    """Run `check` up to its first finding."""
    event = [f"--event={asked.event}"] if asked.event else []
    bounds = f"--bound=states={MAX_STATES}", "--bound=seconds=1000000", "--stop-at-first"
    ran = run_on(["check", *event, *bounds, *asked.options], *asked.objects, nodes=asked.nodes)
    assert ran.code in (0, 1, 2, 3), ran.said
    return ran


def drilled(asked: Asked) -> Ran:
    """Run `drill` from the placement of the dump."""
    with without_fixes():
        return run_on(["drill", f"--event={asked.event}", "--placements=0", *asked.options], *asked.objects)


def has_failed(ran: Ran) -> bool:
    """Return whether a check fails for another reason than its bound, which another form need not reach."""
    return ran.code == 1 or (ran.code == 3 and "bound states" not in ran.screen)


def passing_forms(failing: Failing) -> Iterator[OtherForm]:
    """Yield the forms in which all questions pass."""
    for form in FORMS:
        passed = []
        for ran in map(checked, form(failing)):
            if ran.code:
                break
            passed.append(ran)
        else:
            if passed:
                yield OtherForm(form, failing, passed)


def unintended(failing: Failing) -> list[str]:
    """Return the names of the forms that pass without an excuse."""
    return [one.form.__name__ for one in passing_forms(failing) if not any(each.allows(one) for each in INTENDED)]


def drawn_dumps(seed: int) -> Iterator[Asked]:
    """Yield dumps without end."""
    chance = Random(seed)
    while True:
        asked = crossed_from(chance).asked
        if not asked.nodes:
            yield asked


@pytest.mark.parametrize("seed", all_if_full(seeds(48), always=range(2)))
def test_a_drawn_dump_fails_in_each_form(seed):
    """The relation holds for a cluster with any features, in any state."""
    failing = next(Failing(each, ran) for each in drawn_dumps(seed) if has_failed(ran := checked(each)))

    assert not unintended(failing)


@pytest.mark.parametrize("seed", all_if_full(seeds(20), always=range(2)))
def test_the_drill_also_fails_on_servers(seed):
    """The drill loses the servers that `check` loses, unless one is dead already."""
    losses = (each for each in drawn_dumps(seed) if each.event == "worker-lost" and "unreachable" not in str(each))
    failing = next(Failing(each, ran) for each in losses if (ran := drilled(each)).code == 1)

    assert [drilled(each).code for each in on_k3s_servers(failing)] == [1]


@shared_folders.CASES.needed
@pytest.mark.parametrize("name", all_if_full(CASES, always=sorted(CASES)[::12]) or ["none"])
def test_a_dump_among_the_cases_fails_in_each_form(name):
    """The relation holds for the event that a case was written for."""
    asked = question_of(CASES[name])
    failing = Failing(asked, checked(asked))
    if not has_failed(failing.ran):
        pytest.skip("it fails only with further options")

    assert not unintended(failing)


@pytest.mark.parametrize("name", OTHER_FORMS)
def test_an_exception_is_still_needed(name):
    """Its example passes in another form, so a difference that is closed has to leave the table."""
    failing = Failing(OTHER_FORMS[name], checked(OTHER_FORMS[name]))

    assert has_failed(failing.ran)
    assert name in {each.example for one in passing_forms(failing) for each in INTENDED if each.allows(one)}
