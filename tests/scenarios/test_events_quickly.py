"""`check --event` on one flawed and one mended input for each event; `test_events.py` has the slow tests.

These tests stay quick whatever they take, because they cover the main job. A new event needs a pair in `PAIR_OF_EVENT`.
"""

import pytest
from support.kubernetes.builder import as_text
from support.kubernetes.checked_dumps import checked
from support.kubernetes.event_pairs import PAIR_OF_EVENT

from clusterproof.checker.k8s.events.catalogue import CHECKED_EVENTS
from clusterproof.checker.results.event_names import stored_event

pytestmark = pytest.mark.parametrize("event", [*map(stored_event, CHECKED_EVENTS)])


def check(folder, event, objects):
    """Return the JSON of a check on the nodes of the event's pair, and the exit code."""
    options = [f"--event={event}"]
    if nodes := PAIR_OF_EVENT[event].nodes:
        (folder / "nodes.yaml").write_text(as_text(*nodes))
        options.append(f"--nodes={folder / 'nodes.yaml'}")
    found = checked(folder, objects, *options)
    return found.data, found.code


def cells(result):
    return [(each["event"], each["shown"]) for each in result["cells"]]


def test_the_flawed_version_is_refuted(tmp_path, event):
    """The check fails with one finding, which has the event, the property and the code of the flaw."""
    pair = PAIR_OF_EVENT[event]

    result, exit_code = check(tmp_path, event, pair.flawed)

    assert (exit_code, cells(result)) == (1, [(event, "REFUTED")])
    assert [(e["event"], e["name"], e["codes"]) for e in result["findings"]] == [(event, pair.failing, [pair.code])]


def test_the_mended_version_passes(tmp_path, event):
    """The cell is plainly proved, or simulated if the event is never searched."""
    pair = PAIR_OF_EVENT[event]

    result, exit_code = check(tmp_path, event, pair.mended)

    assert (exit_code, cells(result), result["findings"]) == (0, [(event, pair.passing)], [])
