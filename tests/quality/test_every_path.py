"""What a run reports as tested was tested: each planted bug is found by check and explore, with and without events."""

import io
from itertools import cycle

import attrs
import pytest
from planted import DEFECTS, two_events
from planted.requests import arguments_for
from support.harness.effort import all_if_full
from support.harness.planned import explore_subject

from clusterproof import Bounds
from clusterproof.checker.answering.checking import check_subject
from clusterproof.checker.explore.options import ExploreOptions
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.testing.building import source_of
from clusterproof.properties.catalogue import CATALOGUE
from clusterproof.properties.control_plane_loss import SURVIVE
from clusterproof.properties.restarts_in_outages import RESTARTS_IN_OUTAGES
from clusterproof.testing import system_from

NAMES = {part.function.__name__: part.name for parts in (*CATALOGUE.values(), [RESTARTS_IN_OUTAGES]) for part in parts}
RECOVERY = {"replicas-converge", "drain-is-not-blocked", SURVIVE}
PATHS = CHECK, EXPLORE, CHECK_EVENTS, EXPLORE_EVENTS = "check", "explore", "check --event", "explore --event"
SECONDS = 600.0
"""No search comes near it, so the answers do not depend on the speed of the machine."""

EXCEPTIONS = {
    "plant refuses to change a fault or a command beside events": (
        (CHECK_EVENTS, EXPLORE_EVENTS),
        ("all members of etcd keep their data on one disk", "a node is taken out of service without an apiserver"),
    ),
    "explore refuses events without a clock": (
        (EXPLORE_EVENTS,),
        (
            "a proxy drops all pods without a control plane",
            "a node flushes its rules without an apiserver, and without a clock",
        ),
    ),
    "the bug is an endless loop within one instant, which a scenario or a walk either leaves or gives up": (
        (EXPLORE_EVENTS,),
        ("the scheduler binds a pod twice", "a deletionTimestamp is cleared"),
    ),
    "scenarios and walks sample the placements": ((EXPLORE_EVENTS,), ("a drain waits for pods that came later",)),
}
"""For each reason, the paths that do not find some defects."""


def is_found(defect, path, folder):
    """Return whether a search refutes one of the properties that a defect breaks."""
    names, with_events = {NAMES[each] for each in defect.red}, path in (CHECK_EVENTS, EXPLORE_EVENTS)
    if with_events and names & RECOVERY:  # any further property would have every step judged
        names &= RECOVERY
    arguments = arguments_for(defect, folder, with_events=with_events)
    source = source_of(defect.planted(system_from(**arguments, properties=sorted(names))))
    progress = ProgressLine(io.StringIO())
    if path in (CHECK, CHECK_EVENTS):
        result = check_subject(source.subject(source.preparation()), progress, Options(stop_at_first=True))
    else:
        search = ExploreOptions(profile="ci", bounds=Bounds(seconds=SECONDS), seed=1, database=None, stop_at_first=True)
        subject = source.subject(attrs.evolve(source.preparation(), for_walks=True))
        result = explore_subject(subject, attrs.evolve(search, examples=300, tries_fixes=False), progress)
    return any(one.traces for one in result.properties if one.name in names)


ALL_DEFECTS = (*DEFECTS, *two_events.DEFECTS)
CASES = {
    f"{defect.name}: {path}": (defect, path)
    for defect in ALL_DEFECTS
    for path in PATHS
    if not any(path in paths and defect.name in names for paths, names in EXCEPTIONS.values())
}
IN_TURN = [name for defect, path in zip(ALL_DEFECTS, cycle(PATHS)) if (name := f"{defect.name}: {path}") in CASES]
"""In every run, each defect gets one path."""


@pytest.mark.parametrize("name", all_if_full(CASES, always=IN_TURN))
def test_a_planted_bug_is_found(name, tmp_path):
    """If a run reports the property of a bug, and allows the faults that the bug needs, it finds the bug."""
    assert is_found(*CASES[name], tmp_path)
