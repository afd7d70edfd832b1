"""If the drill finds something stuck or never answering, `check` does not pass the same event.

To pass is to exit with 0, so "PROVED, but" is not exempt. The exceptions stand in INTENDED.
"""

from collections.abc import Iterator, Sequence
from itertools import product
from pathlib import Path
from random import Random

import pytest
from differential.dumped_cases import dumped_cases
from differential.excused_clusters import EXCUSED
from differential.intended import INTENDED, Failure, Results
from support.harness import shared_folders
from support.harness.commands import run_command
from support.harness.effort import all_if_full, seeds
from support.kubernetes.drills import without_fixes
from support.strategies.clusters.drawing import crossed_from
from support.strategies.clusters.features import FEATURES
from support.strategies.clusters.states import STATES

MAX_STATES = 1_000
EVENTS_OF_CASES = ("rollout", "upgrade", "worker-lost")
CASES = dumped_cases()
JUST_STARTED = (326, 417, 1854476046)
"""The seeds of clusters in which the only pod of a Service, or the only one that a rollout keeps, has just started."""


def result_of(folder: Path, *words: str):
    """Run a command, and return its JSON; only the exit code if it refuses the input."""
    file = folder / f"{words[0]}.json"
    ran = run_command(*words, "--cores=1", f"--json={file}")
    assert ran.code in (0, 1, 2, 3), ran.said
    return {"exit_code": ran.code} if ran.code == 2 else ran.data


def passed_failures(cluster: Sequence[str], events: Sequence[str], folder: Path) -> Iterator[Failure]:
    """Yield the failures of the drill in the events that `check` passes. cluster: the options that name it."""
    with without_fixes():
        drill = result_of(folder, "drill", *cluster, "--placements=0", *(f"--event={each}" for each in events))
    if drill["exit_code"] == 2:
        assert any(str(shared_folders.CASES.path) in each for each in cluster), "only a case may be damaged on purpose"
        pytest.skip("the drill refuses this dump")
    bounds = f"--bound=states={MAX_STATES}", "--bound=seconds=1000000"
    for event in (each for each in events if Results(drill, None, each).failures):
        check = result_of(folder, "check", *cluster, f"--event={event}", "--try-fixes=off", *bounds)
        if check["exit_code"] == 0:
            yield from Results(drill, check, event).failures


def unintended(cluster: Sequence[str], events: Sequence[str], folder: Path) -> list[str]:
    """Return a line for each passed failure that has no excuse."""
    failures = passed_failures(cluster, events, folder)
    return [f"{one.results.event}: {one}" for one in failures if not any(each.excuses(one) for each in INTENDED)]


@pytest.mark.parametrize("seed", all_if_full(seeds(75, *JUST_STARTED), always=[*range(4), *JUST_STARTED]))
def test_a_drawn_cluster_does_not_pass(seed, tmp_path):
    """The relation holds for a cluster with any features, in any state."""
    asked = crossed_from(Random(seed)).asked
    cluster = asked.written_to(tmp_path)

    found = unintended(cluster, [asked.event], tmp_path)

    assert not found, f"{found} in {' '.join(cluster)}"


@shared_folders.CASES.needed
@pytest.mark.parametrize("name", all_if_full(CASES, always=sorted(CASES)[4::24]) or ["none"])
def test_a_dump_among_the_cases_does_not_pass(name, tmp_path):
    """The relation holds for a dump, whichever command and event it was written for."""
    found = unintended(CASES[name], EVENTS_OF_CASES, tmp_path)

    assert not found, str(found)


@pytest.mark.parametrize("name", EXCUSED)
def test_an_excuse_is_still_needed(name, tmp_path):
    """Its example passes in spite of a failure, so a difference that is closed has to leave the table."""
    asked = EXCUSED[name]

    failures = passed_failures(asked.written_to(tmp_path), [asked.event], tmp_path)

    assert {each.example for one in failures for each in INTENDED if each.excuses(one)} == {name}


def test_all_features_meet():
    """Each feature is drawn together with each other one, and in each state of a dump."""
    met = {pair for seed in range(2_000) for pair in product(crossed_from(Random(seed)).traits, repeat=2)}

    assert met >= {*product(FEATURES, (*FEATURES, *STATES))}
