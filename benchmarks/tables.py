"""Tables of measurements, as text for the terminal and as Markdown."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from rows import CoresRow, GrowthRow, Number, Row, times

Cells = list[str]
RIGHT_OF = 2
"""The first column with numbers."""

RATIOS = {"spin-bfs": "x Spin BFS", "minicheck": "x minicheck", "reference": "x reference"}
SIDE_BY_SIDE = ["model", "peer", "CPU s", "wall s", "peak MiB", "B/state", "states/s", "generated/s"]
CORES = ["model", "peer", "cores", "CPU s", "wall s", "% busy", "x one core"]
QUESTIONS = ("what happens", "replicas")


def side_by_side(rows: Sequence[Row], titles: Mapping[str, str]) -> list[Cells]:
    """Return the headings and a line for each row; states and generated steps are per CPU second."""
    ratios = {peer: heading for peer, heading in RATIOS.items() if any(row.peer == peer for row in rows)}
    lines = [[*SIDE_BY_SIDE, *ratios.values()]]
    for row in rows:
        measures = [
            number(row.cpu_seconds, 2),
            number(row.wall_seconds, 2),
            number(row.peak_mib, 0),
            number(row.bytes_per_state, 0),
            number(row.per_cpu_second(row.states), 0),
            number(row.per_cpu_second(row.generated), 0),
            *(number(times(rows, row, peer), 2) for peer in ratios),
        ]
        lines.append([row.model, titles.get(row.peer, row.peer), *_or_note(row.note, measures)])
    return lines


def growth(rows: Sequence[GrowthRow], headings: Sequence[str] = ("what grows", "to")) -> list[Cells]:
    """Return the headings and a line for each size, with the commands beside each other."""
    commands = list(dict.fromkeys(row.command for row in rows))
    lines = [[*headings, *(f"{command}: {what}" for command in commands for what in ("CPU s", "peak MiB"))]]
    for size in dict.fromkeys((row.curve, row.value) for row in rows):
        found = {row.command: row for row in rows if (row.curve, row.value) == size}
        lines.append([size[0], str(size[1]), *(cell for command in commands for cell in _cost(found.get(command)))])
    return lines


def _cost(row: GrowthRow | None) -> Cells:
    if row is None:
        return ["-", "-"]
    return [f"{'UNDETERMINED after ' * bool(row.undetermined)}{row.cpu_seconds:.1f}", number(row.peak_mib, 0)]


def cores(rows: Sequence[CoresRow]) -> list[Cells]:
    """Return the headings and a line for each row."""
    lines = [CORES]
    for row in rows:
        seconds = [number(row.cpu_seconds, 2), number(row.wall_seconds, 2)]
        measures = [*seconds, number(row.busy_percent, 0), number(row.times_faster, 2)]
        lines.append([row.model, row.peer, str(row.cores), *_or_note(row.note, measures)])
    return lines


def _or_note(note: str, measures: Cells) -> Cells:
    return [note, *[""] * (len(measures) - 1)] if note else measures


def number(value: Number, digits: int) -> str:
    """Return a number with this number of decimals, or a dash if it is missing."""
    return "-" if value is None else f"{value:,.{digits}f}"


def as_text(lines: Sequence[Cells]) -> str:
    """Return the lines in columns; a note takes the place of missing numbers."""
    widths = [max(len(line[i]) for line in lines if line[-1] or i < RIGHT_OF) for i in range(len(lines[0]))]
    return "\n".join(_aligned(line, widths) for line in lines)


def _aligned(line: Cells, widths: Sequence[int]) -> str:
    padded = [
        cell.ljust(width) if i < RIGHT_OF or not line[-1] else cell.rjust(width)
        for i, (cell, width) in enumerate(zip(line, widths, strict=True))
    ]
    return "  ".join(padded).rstrip()


def as_markdown(lines: Sequence[Cells]) -> str:
    """Return the lines as a Markdown table."""
    rule = ["---" if i < RIGHT_OF else "---:" for i in range(len(lines[0]))]
    return "\n".join(f"| {' | '.join(line)} |" for line in [lines[0], rule, *lines[1:]])
