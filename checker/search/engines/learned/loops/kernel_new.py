"""The compiled loops that store new states and the edges of the graph."""

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.graphs.compressed_graph import RENAMED
from clusterproof.checker.search.engines.learned.loops.kernel import Found, Steps, Table
from clusterproof.checker.search.engines.learned.loops.kernel_table import NEW
from clusterproof.checker.search.engines.learned.machine_code.machine_code import compiled
from clusterproof.checker.search.engines.learned.machine_code.prefetching import prefetch
from clusterproof.checker.search.engines.learned.trees.effects import END, FIRST, LABEL, NAME

AHEAD = 16
"""The prefetch distance, in edges."""


@compiled
def keep_new(
    rows: NDArray[np.uint8],
    first_number: int,
    records: NDArray[np.int32],
    writes: NDArray[np.int32],
    steps: Steps,
    spans: NDArray[np.int64],
    starts: NDArray[np.int64],
    table: Table,
    found: Found,
    known_states: int,
    part: int,
) -> None:
    """Copy the new targets of one part's steps to `found`.

    rows, first_number: see `Level`.
    records, writes: see `EffectArrays`.
    starts: the position in `found` at which each part begins.
    known_states: the number of states without those in `found`.
    """
    graph = table.state.shape[0] > 1
    new = starts[part]
    for step in range(spans[part, 0], spans[part, 1]):
        if steps.status[step] != NEW:
            continue
        r, effect = steps.origins[step, 0], steps.origins[step, 1]
        for column in range(rows.shape[1]):
            found.rows[new, column] = rows[r, column]
        for write in range(records[effect, FIRST], records[effect, END]):
            found.rows[new, writes[write, 0]] = writes[write, 1]
        for word in range(found.hashes.shape[1]):
            found.hashes[new, word] = steps.hashes[step, word]
        found.origins[new, 0] = first_number + r
        found.origins[new, 1] = records[effect, NAME]
        if graph:
            table.state[steps.buckets[step]] = known_states + new
        new += 1


@compiled
def write_edges(
    first_number: int,
    records: NDArray[np.int32],
    steps: Steps,
    spans: NDArray[np.int64],
    starts: NDArray[np.int64],
    table: Table,
    edges: NDArray[np.uint32],
    part: int,
) -> None:
    """Write an edge for each step of one part.

    starts: the position in `edges` at which each part begins.
    edges: [edges, 3], receives the source state, the label and the target state.
    """
    merged = table.plain.shape[0] > 1
    edge, end = starts[part], spans[part, 1]
    for step in range(spans[part, 0], end):
        prefetch(table.state, steps.buckets[min(step + AHEAD, end - 1)])
        bucket, label = steps.buckets[step], int(records[steps.origins[step, 1], LABEL])
        if merged:
            label |= RENAMED * (table.plain[bucket] != steps.hashes[step, 0])
        edges[edge, 0] = first_number + steps.origins[step, 0]
        edges[edge, 1] = label
        edges[edge, 2] = table.state[bucket]
        edge += 1
