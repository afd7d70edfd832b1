"""The drill and `check --event all` agree on the examples of the diagnostics, except as INTENDED says.

No nodes are given, so that different assumptions show, too. Each event that both commands have is compared.
"""

from collections.abc import Iterator, Mapping
from pathlib import Path

import pytest
import yaml
from differential.excused_clusters import EXCUSED, OTHER_FORMS
from differential.intended import INTENDED, Results
from repo.test_diagnostics_reference import ENTRIES, objects_of
from support.harness.commands import run_command
from support.harness.effort import all_if_full
from support.kubernetes.drills import drill_cells

from clusterproof.checker.k8s.drill.reference.entries import is_dump
from clusterproof.checker.k8s.events.catalogue import CHECKED_EVENTS
from clusterproof.checker.results.codes import CODES
from clusterproof.checker.results.event_names import stored_event

pytestmark = pytest.mark.slow


NOT_COMPARABLE = {
    "refused": "neither command has an answer",
    "no-answer": "it is too large for both",
    "input": "check refuses a repeated object, and the drill warns that it uses the later one",
}
ONLY_IN_THE_DRILL = {
    **dict.fromkeys(("moving-tag", "pull-always", "drain-pace", "sidecar-probe"), "it is advice about downtime"),
    **dict.fromkeys(("blocking-webhook", "scale-down-together", "memory-eviction"), "it needs a simulation"),
    **dict.fromkeys(("no-capacity", "tainted-nodes", "other-version"), "it needs the nodes"),
    **dict.fromkeys(("certificate-ends-soon", "renewal-overdue"), "it is a reminder, and no manifest is wrong"),
    **dict.fromkeys(("input", "idle-declaration", "idle-acceptance"), "it is about what the command was given"),
}
"""The warnings about plain manifests that are no mistakes of a check."""


def manifests() -> Mapping[str, str]:
    """Return the YAML of each example of plain manifests, without those that differ only in their options."""
    by_text: dict[str, str] = {}
    for code, entry in ENTRIES.items():
        if not is_dump(entry.example) and {"before", "files"}.isdisjoint(entry.example) and code not in NOT_COMPARABLE:
            by_text.setdefault(yaml.safe_dump_all(objects_of(entry.example)), code)
    return {code: text for text, code in by_text.items()}


MANIFESTS = manifests()
DIFFERING = [each.example for each in INTENDED if each.example in MANIFESTS]


def both_results(text: str, folder: Path) -> Iterator[Results]:
    """Run both commands, and yield their results for each event of the check."""
    file, written = folder / "all.yaml", folder / "check.json"
    file.write_text(text)
    options = ["--event=all", "--cores=1", "--try-fixes=off", "--bound=states=1000", f"--json={written}"]
    check = run_command("check", "-f", str(file), *options).data
    asked = {each["event"] for each in check["cells"]}
    events = [name for name in map(stored_event, CHECKED_EVENTS) if name in asked]
    drill = drill_cells(" ".join(events), text).data
    return (Results(drill, check, event) for event in events)


@pytest.mark.parametrize("code", all_if_full(MANIFESTS, always=[*sorted(MANIFESTS)[::24], *DIFFERING[::3]]))
def test_the_commands_agree(code: str, tmp_path: Path) -> None:
    """Both fail or both pass, with the same codes, and `check` reports the mistakes and warnings of the drill."""
    shown = set()
    for found in both_results(MANIFESTS[code], tmp_path):
        intended = {each.example for each in INTENDED if each.applies(found)}
        shown |= intended
        assert intended or bool(found.outages) == bool(found.refutations), found.event
        if found.endless and found.refutations and not intended:
            assert found.check_codes <= found.drill_codes, found.event
        mistakes = {each["code"] for each in found.check["mistakes"]}
        assert found.drill_notes("error", "mistake", "warning") - ONLY_IN_THE_DRILL.keys() <= mistakes
        assert mistakes <= found.drill_codes | found.drill_notes("warning", "question") | CODES.keys()
    assert code in shown or all(each.example != code for each in INTENDED)


def test_each_intended_difference_has_its_example() -> None:
    """So a difference that is gone leaves the table."""
    assert {each.example for each in INTENDED} <= {*MANIFESTS, *EXCUSED, *OTHER_FORMS}
