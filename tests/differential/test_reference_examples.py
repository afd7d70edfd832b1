"""The drill and `check --event all` agree on the examples of docs/diagnostics.md, except as INTENDED says.

No nodes are given, so that different assumptions show, too. Each event that both commands have is compared.
"""

from __future__ import annotations

import io
import json
from collections.abc import Callable, Iterator, Mapping
from contextlib import redirect_stdout
from pathlib import Path
from typing import Any

import pytest
import yaml
from attrs import frozen
from repo.test_diagnostics_reference import ENTRIES, objects_of
from support.kubernetes.drills import drill_cells

from clusterproof.checker.cli import main
from clusterproof.checker.drill.reference.entries import is_dump
from clusterproof.checker.inputs.clusters.events.catalogue import CHECKED_EVENTS

pytestmark = pytest.mark.slow


@frozen
class Results:
    """What both commands have written as JSON, seen from one event."""

    drill: Any
    check: Any
    event: str

    @property
    def outages(self) -> list[Any]:
        """The drill's findings."""
        return [each for each in self.drill["findings"] if each["name"] == self.event]

    @property
    def endless(self) -> list[Any]:
        """Those that do not end by themselves."""
        return [each for each in self.outages if each["seconds"] is None or each["stuck"]]

    @property
    def refutations(self) -> list[Any]:
        """The findings of `check`. A mistake needs no event, so it counts for each."""
        return [each for each in self.check["findings"] if each["event"] in (self.event, None)]

    @property
    def words(self) -> set[str]:
        """What the table of `check` shows."""
        return {each["shown"] for each in self.check["cells"] if each["event"] == self.event}

    @property
    def only_the_drill_fails(self) -> bool:
        """Whether the drill has a finding, and `check` has none."""
        return bool(self.outages and not self.refutations)

    @property
    def only_check_fails(self) -> bool:
        """Whether `check` has a finding, and the drill has none."""
        return bool(self.refutations and not self.outages)

    @property
    def check_codes(self) -> set[str]:
        """The codes of the findings of `check`."""
        return {code for each in self.refutations for code in each["codes"]}

    def drill_notes(self, *severities: str) -> set[str]:
        """Return the codes of the drill's rules with these severities."""
        return {each["rule"] for each in self.drill["warnings"] if each["severity"] in severities}

    @property
    def drill_codes(self) -> set[str]:
        """The codes of all causes and mistakes that the drill names, also in its warnings."""
        return {each["code"] for each in self.drill["causes"]} | self.drill_notes("error", "mistake")


@frozen
class Difference:
    """A kind of difference, and one example that has it."""

    reason: str
    example: str
    applies: Callable[[Results], bool]


INTENDED = (
    Difference(
        "check asks whether the pods come back, and not for how long they are away",
        "single-replica",
        lambda found: found.only_the_drill_fails and not found.endless,
    ),
    Difference(
        "check lets a pod wait for a worker or a volume that it is tied to, and says so",
        "no-standby",
        lambda found: found.only_the_drill_fails and "may wait" in found.words,
    ),
    Difference(
        "check does not model everything that the drill plays, and says so",
        "blocked-dependency",
        lambda found: found.only_the_drill_fails and not found.words.isdisjoint({"PROVED, but", "UNDETERMINED"}),
    ),
    Difference(
        "where a fact is unknown, check assumes the harmful answer, and the drill asks",
        "network-disk",
        lambda found: found.only_check_fails and bool(found.drill_notes("question") & {"disk-kind", "port-variable"}),
    ),
    Difference(
        "the drill only warns of a flaw that takes no Service down",
        "missing-backend",
        lambda found: found.only_check_fails and found.check_codes <= found.drill_codes,
    ),
    Difference(
        "check also puts all pods of a webhook on one worker, where the drill spreads them and warns",
        "vital-webhook",
        lambda found: found.only_check_fails and "vital-webhook" in found.drill_notes("warning"),
    ),
    Difference(
        "both fail, but the drill names why all pods went down, and check why they do not come back",
        "same-node",
        lambda found: "same-node" in found.drill_codes and found.check_codes == {"unschedulable"},
    ),
)

NOT_COMPARABLE = {
    "refused": "neither command has an answer",
    "no-answer": "it is too large for both",
    "input": "check refuses a repeated object, and the drill warns that it uses the later one",
}


def manifests() -> Mapping[str, str]:
    """Return the YAML of each example of plain manifests, without those that differ only in their options."""
    by_text: dict[str, str] = {}
    for code, entry in ENTRIES.items():
        if not is_dump(entry.example) and {"before", "files"}.isdisjoint(entry.example) and code not in NOT_COMPARABLE:
            by_text.setdefault(yaml.safe_dump_all(objects_of(entry.example)), code)
    return {code: text for text, code in by_text.items()}


MANIFESTS = manifests()


def both_results(text: str, folder: Path) -> Iterator[Results]:
    """Run both commands, and yield their results for each event of the check."""
    file, written = folder / "all.yaml", folder / "check.json"
    file.write_text(text)
    options = ["--event=all", "--cores=1", "--try-fixes=off", "--bound=states=1000", f"--json={written}"]
    with redirect_stdout(io.StringIO()):
        main(["check", "-f", str(file), *options])
    check = json.loads(written.read_text())
    events = [name for name in CHECKED_EVENTS if any(each["event"] == name for each in check["cells"])]
    drill = drill_cells(" ".join(events), text).data
    return (Results(drill, check, event) for event in events)


@pytest.mark.parametrize("code", MANIFESTS)
def test_the_commands_agree(code: str, tmp_path: Path) -> None:
    """Both fail or both pass, with the same codes, and `check` reports each mistake that the drill does."""
    shown = set()
    for found in both_results(MANIFESTS[code], tmp_path):
        intended = {each.example for each in INTENDED if each.applies(found)}
        shown |= intended
        assert intended or bool(found.outages) == bool(found.refutations), found.event
        if found.endless and found.refutations and not intended:
            assert found.check_codes <= found.drill_codes, found.event
        assert found.drill_notes("error", "mistake") <= {each["code"] for each in found.check["mistakes"]}
    assert code in shown or all(each.example != code for each in INTENDED)


def test_each_intended_difference_has_its_example() -> None:
    """So a difference that is gone leaves the table."""
    assert {each.example for each in INTENDED} <= MANIFESTS.keys()
