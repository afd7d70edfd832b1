"""Converts a search to the header and arrays of a checkpoint, and back.

A checkpoint contains no values of the model: repeating the calls of the journal shows which value a number stands for.
"""

from collections.abc import Mapping, Sequence
from itertools import pairwise
from typing import Any

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.array_files import in_parts
from clusterproof.checker.search.engines.learned.loops import kernel
from clusterproof.checker.search.engines.learned.loops.kernel import Table
from clusterproof.checker.search.engines.learned.loops.kernel_table import SHARDS
from clusterproof.checker.search.engines.learned.search.archive import TABLE, Archive
from clusterproof.checker.search.engines.learned.search.search_data import SearchData
from clusterproof.checker.search.shared.breadth_first import LevelCounts
from clusterproof.checker.search.shared.monitor import Finding, Location
from clusterproof.runtime.instances import Instance, Step

ROW_KINDS = (np.uint8, np.uint16, np.uint32)


# ---------------------------------------------------------------- writing
def header_of(search: SearchData) -> dict[str, Any]:
    """The parts of a search that are no arrays, as JSON."""
    learner = search.learner
    return {
        "first": search.trail.first,
        "buckets": search.trail.fault_groups,
        "levels": [(one.states, one.transitions, one.stuttering) for one in search.level_counts],
        "transitions": search.transitions,
        "stuttering": search.stuttering,
        "full_states": search.full_states,
        "chunk": search.chunk,
        "calls": learner.calls,
        "refuted": search.monitor.refuted,
        "findings": [_finding_json(finding) for finding in search.findings],
    }


def arrays_of(search: SearchData) -> dict[str, Sequence[NDArray[Any]]]:
    """The arrays of a search, each in consecutive parts."""
    learner = search.learner
    effects, states, steps = learner.effects, learner.state_judgements, learner.step_judgements
    found: dict[str, Sequence[NDArray[Any]]] = {
        "level": [search.level],
        "hashes": [search.hashes],
        "origins": search.trail.origins,
        "marks": search.marks,
        "edges": search.output.edges or [np.zeros((0, 3), np.uint32)],
        "leaves_seen": [effects.exhausted_seen],
        "ways_seen": [effects.seen],
        "states_seen": [states.seen.items],
        "state_places": [states.first_seen.items],
        "steps_seen": [steps.seen.items],
        "step_places": [steps.first_seen.items],
    }
    found |= {f"{TABLE}{name}": [part] for name, part in search.output.table._asdict().items()}
    found |= {f"kept_{level}": [rows] for level, rows in enumerate(search.kept_rows)}
    found |= {f"judged_{level}": [values] for level, values in enumerate(search.monitor.liveness_values)}
    journal = learner.journal
    if journal is not None:
        found |= {name: [part] for name, part in journal.arrays().items()}
    return found


# ---------------------------------------------------------------- reading
def restore(search: SearchData, archive: Archive) -> None:
    """Restore everything except the trees, which the journal has rebuilt already.

    Raises CheckpointError; a malformed header may raise LookupError, TypeError and the like.
    """
    header = archive.header
    first = [int(number) for number in header["first"]]
    _restore_trail(search, archive, first)
    _restore_level(search, archive)
    search.level_counts = [LevelCounts(*map(int, each)) for each in header["levels"]]
    search.full_states = int(header["full_states"])
    if len(search.level_counts) not in (len(first) - 1, len(first)):
        raise archive.error("its levels do not fit together")
    _restore_kept_rows(search, archive)
    _restore_output(search, archive)
    _restore_learner(search, archive)
    _restore_findings(search, archive)


def _restore_trail(search: SearchData, archive: Archive, first: list[int]) -> None:
    """Restore the levels, and the parent of every state."""
    learner, trail = search.learner, search.trail
    origins, starts = archive.array("origins", [np.uint32], -1, 2), len(trail.initial_rows)
    states = starts + len(origins)
    ends = [*first[1:], states]
    whole = first[0] == 0 and all(a < b for a, b in zip(first, ends, strict=True))
    if not whole or (len(first) > 1 and first[1] != starts):
        raise archive.error("its levels do not fit together")
    if len(origins) and (origins.max(axis=0) >= (states, len(learner.effects.by_number))).any():
        raise archive.error("its steps do not fit together")
    trail.first, trail.states = first, states
    trail.fault_groups = [[int(end) for end in ends] for ends in archive.header["buckets"]]
    trail.origins = [origins[max(a - starts, 0) : max(b - starts, 0)] for a, b in zip(first, ends, strict=True)]
    if len(trail.fault_groups) != len(first):
        raise archive.error("its levels do not fit together")


def _restore_level(search: SearchData, archive: Archive) -> None:
    """Restore the frontier, if any, and the marks of the other levels."""
    trail = search.trail
    search.level = _rows(search, archive, "level")
    search.hashes = archive.array("hashes", [np.uint64], len(search.level), 1 + search.output.wide)
    marks = archive.array("marks", [np.uint8], trail.states - len(search.level))
    ends = [*trail.first, trail.states]
    if len(marks) not in ends:
        raise archive.error("its levels do not fit together")
    search.marks = [marks[a:b] for a, b in pairwise(ends) if b <= len(marks)]
    if len(search.marks) < len(trail.first) - 1:
        raise archive.error("its levels do not fit together")


def _rows(search: SearchData, archive: Archive, name: str) -> NDArray[Any]:
    """An array of rows, which may have fewer columns than there are now."""
    rows = archive.array(name, ROW_KINDS, -1, -1)
    capacity = np.array(search.learner.columns.capacity[: rows.shape[1]], np.int64)
    if rows.shape[1] != len(capacity) or (rows.max(axis=0, initial=0) >= capacity).any():
        raise archive.error("its rows do not fit its columns")
    return rows


def _restore_kept_rows(search: SearchData, archive: Archive) -> None:
    """Restore the rows of all levels, if the search keeps them."""
    if not search.options.keep_rows:
        return
    search.kept_rows = [_rows(search, archive, f"kept_{level}") for level in range(len(search.marks))]
    if list(map(len, search.kept_rows)) != list(map(len, search.marks)):
        raise archive.error("its levels do not fit together")


def _restore_output(search: SearchData, archive: Archive) -> None:
    output, header, states = search.output, archive.header, search.trail.states
    table = archive.array("table_first", [np.uint64], -1)
    size = len(table)
    if size % SHARDS or not 0 < np.count_nonzero(table) <= states or 4 * states > 3 * size:
        raise archive.error("its table does not fit its states")
    second = archive.array("table_second", [np.uint32], size if output.wide else 1)
    state = archive.array("table_state", [np.uint32], size if output.graph else 1)
    plain = archive.array("table_plain", [np.uint64], size if output.graph and output.merging else 1)
    edges = archive.array("edges", [np.uint32], -1, 3)
    if any(
        (part[:, 0] >= states).any() or ((part[:, 2] >= states) & (part[:, 2] != kernel.UNKNOWN)).any()
        for part in in_parts(edges)
    ):
        raise archive.error("its edges do not fit its states")
    output.table = Table(table, second, state, plain)
    output.edges = [edges] if len(edges) else []
    search.transitions, search.stuttering = int(header["transitions"]), int(header["stuttering"])
    search.chunk = int(header["chunk"])


def _restore_learner(search: SearchData, archive: Archive) -> None:
    learner = search.learner
    learner.calls = {str(name): int(times) for name, times in archive.header["calls"].items()}
    effects = learner.effects
    effects.exhausted_seen[:] = archive.array("leaves_seen", [np.uint8], len(effects.exhausted_seen))
    effects.seen[:] = archive.array("ways_seen", [np.uint8], len(effects.seen), 2)
    for judgements, seen, first_seen in (
        (learner.state_judgements, "states_seen", "state_places"),
        (learner.step_judgements, "steps_seen", "step_places"),
    ):
        size = len(judgements.results)
        judgements.seen.items[:] = archive.array(seen, [np.uint8], size)
        judgements.first_seen.items[:] = archive.array(first_seen, [np.int64], size, 2)
        judgements.newly_seen()  # they were reported before the checkpoint


def _restore_findings(search: SearchData, archive: Archive) -> None:
    search.monitor.refuted = bool(archive.header["refuted"])
    by_number = {instance.number: instance for instance in search.learner.instances}
    properties = len(search.monitor.liveness_findings)
    for level, marks in enumerate(search.marks):
        search.monitor.add_liveness_values(archive.array(f"judged_{level}", [np.uint8], properties, len(marks)))
    saved = zip(search.findings, archive.header["findings"], strict=True)
    for finding, each in saved:
        finding.claims = set(map(str, each["said"]))
        finding.locations = {str(says): _location(location, by_number) for says, location in each["places"]}
        location = each["error_place"]
        finding.error_location = None if location is None else _location(location, by_number)
        if (finding.error is None) is not (finding.error_location is None):
            raise archive.error("does not fit this model: a property raised an error once, and now it does not")


# ---------------------------------------------------------------- findings
def _finding_json(finding: Finding) -> dict[str, Any]:
    return {
        "said": sorted(finding.claims),
        "places": [(says, _location_json(location)) for says, location in finding.locations.items()],
        "error_place": None if finding.error_location is None else _location_json(finding.error_location),
    }


def _location_json(location: Location) -> list[Any]:
    step = location.step
    if step is None:
        return [location.distance, location.state, None]
    rows = [list(map(ord, row)) for row in (step.row, step.raw)]
    return [location.distance, location.state, [step.instance.number, step.label, *rows, step.marks]]


def _location(saved: Sequence[Any], by_number: Mapping[int, Instance]) -> Location:
    (depth, faults, order), state, step = saved
    distance = int(depth), int(faults), int(order)
    if step is None:
        return Location(distance=distance, state=int(state))
    number, label, row, raw, marks = step
    after, seen = ("".join(map(chr, codes)) for codes in (row, raw))
    return Location(
        distance=distance, state=int(state), step=Step(by_number[number], str(label), after, seen, tuple(marks))
    )
