"""Compares the cells of `check --event` on described nodes with a search of the whole cluster."""

import tempfile
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from enum import Enum
from pathlib import Path

import pytest
from attrs import Factory, define
from differential.whole_cluster import Oracle, Start
from support.harness.commands import run_command
from support.kubernetes.builder import Object
from support.kubernetes.tight_clusters import limits_of
from support.strategies.clusters.parts import DrawnCluster, Owner

from clusterproof.checker.k8s.recovery.room import bound, whole_cluster
from clusterproof.checker.k8s.recovery.room.way_back import WayBack
from clusterproof.checker.k8s.recovery.room.witnesses import Witnesses
from clusterproof.checker.results.verdict import Verdict

MAX_STATES = 4_000


class Argument(Enum):
    """What has settled the room for a cell."""

    BOUND = "the counting bound"
    WAY_BACK = "the way back"
    ONE_PLACEMENT = "the placement of the dump"
    SHORTAGE = "a simulated shortage"
    JOINED_SEARCH = "the joined search"
    NOT_NEEDED = "the group fails alone"


@define
class _Seen:
    """The workloads for which a check has used the arguments that its cells do not show. They are only counted."""

    returning: set[str] = Factory(set)
    joined: set[str] = Factory(set)
    witnesses: list[Witnesses] = Factory(list)

    def argument(self, cell: Object) -> Argument:
        """Return what has settled the room for a cell."""
        row = cell["workload"]
        if cell["verdict"] == "REFUTED" and any(e.result.object_name == row for w in self.witnesses for e in w.found):
            return Argument.SHORTAGE
        if row in self.joined:
            return Argument.JOINED_SEARCH
        if cell["verdict"] == "REFUTED":
            return Argument.NOT_NEEDED
        if "one-placement" in limits_of(cell):
            return Argument.ONE_PLACEMENT
        return Argument.WAY_BACK if row in self.returning else Argument.BOUND


@contextmanager
def _watching() -> Iterator[_Seen]:
    seen = _Seen()
    broken_premises, joined_search, look_for = WayBack.broken_premises, whole_cluster.WholeSearch.of, Witnesses.look_for

    def note_way_back(way_back, pods, event, start):
        broken = [*broken_premises(way_back, pods, event, start)]
        if not broken and start is bound.Start.EVERY_PLACEMENT:
            seen.returning.add(pods.name)
        return iter(broken)

    def note_joined(plan, rows, questions, **others):
        if found := joined_search(plan, rows, questions, **others):
            seen.joined.update(rows)
        return found

    def note_witnesses(witnesses, *others):
        seen.witnesses.append(witnesses)
        return look_for(witnesses, *others)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(WayBack, "broken_premises", note_way_back)
        patch.setattr(whole_cluster.WholeSearch, "of", note_joined)
        patch.setattr(Witnesses, "look_for", note_witnesses)
        yield seen


@define
class Comparison:
    """Compares clusters, and counts their cells."""

    folder: Path
    compared: Counter[Argument] = Factory(Counter)
    """The cells on which both agree."""
    unanswered: Counter[Argument] = Factory(Counter)
    """The cells about which the search says nothing, mostly because it is too large."""
    undetermined: int = 0
    """The cells that the check leaves open."""
    replayed: int = 0

    def __str__(self) -> str:
        rows = (f"{e.value}: {self.compared[e]} compared, {self.unanswered[e]} without an answer" for e in Argument)
        return "\n".join((*rows, f"{self.undetermined} UNDETERMINED", f"{self.replayed} traces replayed"))

    def wrong_cells(self, cluster: DrawnCluster) -> dict[str, str]:
        """Return the word of each cell that the search contradicts."""
        with tempfile.TemporaryDirectory(dir=self.folder) as name:
            folder = Path(name)
            with _watching() as seen:
                cells = cluster.asked().cells(folder, f"--out={folder / 'traces'}", max_states=MAX_STATES)
            self._replay(folder / "traces", cells)
            assert cells.keys() <= {each.row for each in cluster.apps if each.owner is Owner.USER}
            oracle, wrong = Oracle(cluster, folder), {}
            decided = {row: cell for row, cell in cells.items() if cell["verdict"] != "UNDETERMINED"}
            self.undetermined += len(cells) - len(decided)
            for row, cell in decided.items():
                found, argument = oracle.verdict(row, *_starts_of(cell)), seen.argument(cell)
                if found is Verdict.REFUTED and _may_be_limited(cluster, cell, oracle):
                    found = None
                if _claims_a_first_place(cluster, cell) and row in oracle.waiting_at_first():
                    wrong[row] = f"{cell['shown']} without the limit first-deployment"
                elif found not in (Verdict.PROVED, Verdict.REFUTED):
                    self.unanswered[argument] += 1
                elif cell["verdict"] == found.name:
                    self.compared[argument] += 1
                else:
                    wrong[row] = f"{cell['shown']} by {argument.value}, with the limits {sorted(limits_of(cell))}"
            return wrong

    def _replay(self, traces: Path, cells: dict[str, Object]) -> None:
        files = sorted(traces.glob("*.json"))
        assert files or all(each["verdict"] != "REFUTED" for each in cells.values())
        for file in files:
            assert run_command("replay", str(file)).code == 0
            self.replayed += 1


def _may_be_limited(cluster: DrawnCluster, cell: Object, oracle: Oracle) -> bool:
    """Whether a limit of a proof names something that this cluster has: a held drain, or a foreign pod's rule."""
    if cell["verdict"] != "PROVED":
        return False
    if "drain-of-others" in limits_of(cell) and oracle.has_seen_a_blocked_drain():
        return True
    foreign = (each for each in cluster.apps if each.owner is not Owner.USER)
    return "unmodelled-program" in limits_of(cell) and any(each.avoids for each in foreign)


def _claims_a_first_place(cluster: DrawnCluster, cell: Object) -> bool:
    """Whether a cell says that the pods find room in every order of arrival."""
    return not cluster.placement and cell["verdict"] == "PROVED" and "first-deployment" not in limits_of(cell)


def _starts_of(cell: Object) -> tuple[Start, ...]:
    """A proof claims the placements in which all pods run, unless a limit excepts them. A trace may begin in any."""
    if cell["verdict"] == "REFUTED":
        return tuple(Start)
    unclaimed = {Start.SHOWN: "not-played-back", Start.RUNNING: "one-placement"}
    return tuple(start for start, limit in unclaimed.items() if limit not in limits_of(cell))
