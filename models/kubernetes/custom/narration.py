"""How a cluster with custom controllers describes its states and steps."""

from __future__ import annotations

from collections.abc import Sequence

from clusterproof.models.kubernetes.explain import narration
from clusterproof.models.kubernetes.state import CREATES, WORK_ITEM, Cluster
from clusterproof.system import ChangedField, Narration

_WORDS = {" process": ("crashed", "running"), " queued": ("no", "yes")}
_STATUS = ".status["


def describe(c: Cluster) -> list[str]:
    """The custom objects of a state with their pods, then the description of every cluster."""
    lines = []
    for o, custom_object in c.custom_objects.items():
        if custom_object.exists:
            owned = [p for p, pod in c.pods.items() if pod.owner == o]
            status = ", ".join(f"{name}: {value}" for name, value in custom_object.status.items())
            lines.append(f"{o} {{{status}}}: {len(owned)} pods")
    return lines + narration.describe(c)


def tidy(changes: Sequence[ChangedField]) -> list[ChangedField]:
    """As in every cluster, with the kinds of custom objects and the fields of their status."""
    tidied = []
    for name, path, before, after in narration.tidy(changes):
        kind = name.partition("/")[0]
        if kind == CREATES:
            continue  # the new pod is shown
        where = f".status.{path.removeprefix(_STATUS).rstrip(']')}" if path.startswith(_STATUS) else path
        words = _WORDS.get(path) if before in ("true", "false") and after in ("true", "false") else None
        if words is not None and (kind == WORK_ITEM or path == " process"):
            before, after = words[before == "true"], words[after == "true"]  # noqa: PLW2901  (the same field, in words)
        tidied.append((name, where, before, after))
    return tidied


NARRATION = Narration(describe=describe, tidy=tidy, explain=narration.explain)
"""The narration of clusters with custom objects."""
