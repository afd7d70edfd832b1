"""The compiled hash table of fingerprints: looking up the targets of steps, and rehashing.

Buckets follow the order of fingerprints, so each thread can own a contiguous range of the table.
"""

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.loops.kernel import Steps, Table
from clusterproof.checker.search.engines.learned.machine_code.machine_code import compiled, subroutine
from clusterproof.checker.search.engines.learned.machine_code.prefetching import prefetch

SHARDS = 128
"""The number of equal ranges of buckets. Each thread owns some of them."""

RETRY, NEW = 254, 255
"""The status of a step whose probe has left its thread's shards, and of one that found a new state. Any other status is
the shard of the target."""

BLOCK = 1024
"""The number of steps that are filtered by shard at a time."""

AHEAD = 32
"""The prefetch distance, in steps."""


@subroutine
def nonzero(fingerprint: np.uint64) -> np.uint64:
    """A fingerprint as the table stores it, because 0 marks a free bucket."""
    return fingerprint if fingerprint != 0 else np.uint64(1)


@subroutine
def home[Fingerprint: (np.uint64, NDArray[np.uint64])](fingerprint: Fingerprint, size: np.uint64) -> Fingerprint:
    """The bucket at which probing begins: about `fingerprint * size / 2**64`.

    So a table may have any size up to 2**33, and rehashing reads and writes it sequentially.
    """
    high, low = fingerprint >> np.uint64(33), (fingerprint >> np.uint64(2)) & np.uint64(0x7FFFFFFF)
    bucket: Fingerprint = (high * size + ((low * size) >> np.uint64(31))) >> np.uint64(31)
    return bucket


@subroutine
def upper_half[Fingerprint: (np.uint64, NDArray[np.uint64])](fingerprint: Fingerprint) -> Fingerprint:
    """The stored half of a second fingerprint. With the first one, these 96 bits suffice for any search."""
    half: Fingerprint = fingerprint >> np.uint64(32)
    return half


@subroutine
def shard_of(fingerprint: np.uint64) -> np.uint64:
    """The shard in which probing for a fingerprint begins."""
    return fingerprint >> np.uint64(57)


@subroutine
def choose_steps(steps: Steps, start: int, stop: int, first: int, last: int, chosen: NDArray[np.int64]) -> int:
    """Collect the steps with a status from `first` to `last` in `chosen`, and return their number."""
    count = 0
    for step in range(start, stop):
        chosen[count] = step
        count += int(first <= steps.status[step]) & int(steps.status[step] <= last)  # a branch would be mispredicted
    return count


@subroutine
def prefetch_bucket(table: Table, steps: Steps, step: int) -> None:
    """Prefetch the home bucket of a step's target."""
    prefetch(table.first, int(home(steps.keys[step, 0], np.uint64(table.first.shape[0]))))


@compiled
def look_up(
    table: Table,
    steps: Steps,
    spans: NDArray[np.int64],
    chosen: NDArray[np.int64],
    new: NDArray[np.int64],
    retry: int,
    max_new: int,
    threads: int,
    part: int,
) -> int:
    """Look up the targets of steps, and insert the new ones. Return the number of steps to retry.

    Each thread looks up the steps into its shards in order, so the first step to a new state finds it, as with one
    thread. A probe that would leave the thread's shards gets the status RETRY.

    chosen: [threads, BLOCK], working memory.
    new: [threads, spans], counts the new states.
    retry: 1 to look up the steps with the status RETRY, on a single thread.
    max_new: the limit on new states. Beyond it, the result is -1 - step, for the first step that is left out.
    """
    size, one = table.first.shape[0], np.uint64(1)
    first, last = SHARDS * part // threads, SHARDS * (part + 1) // threads
    start_bucket, end_bucket = np.uint64(size // SHARDS * first), np.uint64(size // SHARDS * last)
    if retry:
        first, last = RETRY, RETRY + 1
    wide, graph, merged = table.second.shape[0] > 1, table.state.shape[0] > 1, table.plain.shape[0] > 1
    retries = 0
    for span in range(spans.shape[0]):
        for start in range(spans[span, 0], spans[span, 1], BLOCK):
            stop = min(start + BLOCK, spans[span, 1])
            count = choose_steps(steps, start, stop, first, last - 1, chosen[part])
            for index in range(min(AHEAD, count)):
                prefetch_bucket(table, steps, chosen[part, index])
            for index in range(count):
                prefetch_bucket(table, steps, chosen[part, min(index + AHEAD, count - 1)])
                step = chosen[part, index]
                fingerprint = nonzero(steps.keys[step, 0])
                other = upper_half(steps.keys[step, steps.keys.shape[1] - 1])
                bucket = home(fingerprint, np.uint64(size))
                while table.first[bucket] != 0:
                    if table.first[bucket] == fingerprint and (not wide or table.second[bucket] == other):
                        break
                    bucket += one
                    if bucket == end_bucket:
                        if threads > 1:
                            break
                        bucket = start_bucket
                if bucket == end_bucket:
                    steps.status[step] = RETRY
                    retries += 1
                    continue
                if table.first[bucket] == 0:
                    if max_new <= 0:
                        return int(-1 - step)
                    max_new -= 1
                    new[part, span] += 1
                    steps.status[step] = NEW
                    table.first[bucket] = fingerprint
                    if wide:
                        table.second[bucket] = other
                    if merged:
                        table.plain[bucket] = steps.hashes[step, 0]
                if graph:
                    steps.buckets[step] = bucket
    return retries


@compiled
def move(old: Table, new: Table, borders: NDArray[np.int64], first: int, part: int) -> None:
    """Rehash one part of a table into a larger table, which is empty there.

    borders: the free buckets at which the parts begin; the last part wraps around. The entries between two free buckets
    collide with no others, so parts can move in parallel.
    first: the first part of this round, from which `part` counts.
    """
    size, buckets = old.first.shape[0], np.uint64(new.first.shape[0])
    wide, graph, merged = new.second.shape[0] > 1, new.state.shape[0] > 1, new.plain.shape[0] > 1
    for index in range(borders[first + part], borders[first + part + 1]):
        here = index if index < size else index - size
        fingerprint = old.first[here]
        if fingerprint != 0:
            bucket = free_bucket(new, fingerprint, buckets)
            new.first[bucket] = fingerprint
            if wide:
                new.second[bucket] = old.second[here]
            if graph:
                new.state[bucket] = old.state[here]
            if merged:
                new.plain[bucket] = old.plain[here]


@subroutine
def free_bucket(table: Table, fingerprint: np.uint64, buckets: np.uint64) -> np.uint64:
    """The bucket for a fingerprint that is not in the table."""
    bucket = home(fingerprint, buckets)
    while table.first[bucket] != 0:
        bucket += np.uint64(1)
        if bucket == buckets:
            bucket = np.uint64(0)
    return bucket


@compiled
def insert(table: Table, hashes: NDArray[np.uint64], plain: NDArray[np.uint64], first_number: int) -> None:
    """Insert distinct states into the table.

    hashes: [states, 1 or 2], their keys.
    plain: their own fingerprints, see `Table.plain`.
    """
    buckets = np.uint64(table.first.shape[0])
    for index in range(hashes.shape[0]):
        fingerprint = nonzero(hashes[index, 0])
        bucket = free_bucket(table, fingerprint, buckets)
        table.first[bucket] = fingerprint
        if table.second.shape[0] > 1:
            table.second[bucket] = upper_half(hashes[index, 1])
        if table.state.shape[0] > 1:
            table.state[bucket] = first_number + index
        if table.plain.shape[0] > 1:
            table.plain[bucket] = plain[index, 0]
