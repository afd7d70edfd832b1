"""Pictures of the measurements, drawn by matplotlib."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from rows import CoresRow, Row

COLOURS = ["#0b6e4f", "#c44536", "#e8998d", "#2f6690", "#81a4cd", "#8a8a8a"]
MARKERS = ["o", "s", "^"]


def draw_side_by_side(rows: Sequence[Row], titles: Mapping[str, str], path: Path) -> None:
    """Draw generated steps per CPU second: a group of bars for each model, a bar for each measured program."""
    models = list(dict.fromkeys(row.model for row in rows))
    peers = [peer for peer in titles if any(row.peer == peer and row.cpu_seconds for row in rows)]
    figure, (axes,) = _figure(1, 1, width=10, height=4.5)
    width = 0.8 / max(len(peers), 1)
    for i, peer in enumerate(peers):
        measured = {row.model: row.per_cpu_second(row.generated) for row in rows if row.peer == peer}
        places = [k + (i - (len(peers) - 1) / 2) * width for k, model in enumerate(models) if measured.get(model)]
        rates = [measured[model] for model in models if measured.get(model)]
        colour = COLOURS[list(titles).index(peer)]
        axes.bar(places, rates, width, label=titles[peer], color=colour)
    axes.set_xticks(range(len(models)), models)
    axes.set_yscale("log")
    axes.set_ylabel("generated steps per CPU second")
    axes.legend(loc="upper center", bbox_to_anchor=(0.5, 1.14), ncols=len(peers), frameon=False)
    _save(figure, path)


def draw_cores(rows: Sequence[CoresRow], path: Path) -> None:
    """Draw the speed-up by cores: a panel for each model, a line for each measured program."""
    models = list(dict.fromkeys(row.model for row in rows))
    peers = dict.fromkeys(row.peer for row in rows)
    figure, all_axes = _figure(1, len(models), width=2.2 * len(models), height=3.2)
    for axes, model in zip(all_axes, models, strict=True):
        for peer, colour, marker in zip(peers, COLOURS, MARKERS, strict=False):
            own = [row for row in rows if (row.model, row.peer) == (model, peer)]
            axes.plot([row.cores for row in own], [row.times_faster for row in own], marker + "-", label=peer, c=colour)
        axes.set(title=model, xlabel="cores", xticks=sorted({row.cores for row in rows}))
    all_axes[0].set_ylabel("times as fast as one core")
    figure.legend(*all_axes[0].get_legend_handles_labels(), loc="outside lower center", ncols=3, frameon=False)
    _save(figure, path)


def _figure(high: int, wide: int, *, width: float, height: float) -> tuple[Any, list[Any]]:
    """Return a figure of this size in inches, and its axes, row by row."""
    import matplotlib as mpl  # noqa: PLC0415  (an optional dependency)

    mpl.use("svg")
    mpl.rcParams |= {"svg.fonttype": "none", "svg.hashsalt": "clusterproof", "font.size": 9, "axes.axisbelow": True}
    mpl.rcParams |= {"axes.spines.top": False, "axes.spines.right": False, "axes.grid": True, "axes.grid.axis": "y"}
    from matplotlib import pyplot as plt  # noqa: PLC0415

    figure, axes = plt.subplots(high, wide, figsize=(width, height), layout="constrained", squeeze=False, sharey="row")
    return figure, list(axes.flat)


def _save(figure: Any, path: Path) -> None:
    """Write the picture; equal measurements give an identical file."""
    path.parent.mkdir(parents=True, exist_ok=True)
    figure.savefig(path, metadata={"Date": None}, facecolor="white")
