"""Describes the states and steps of a cluster with custom objects."""

from collections.abc import Sequence

from attrs import evolve

from clusterproof.models.kubernetes.explain import changed_fields, narration
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.system import ChangedField, Narration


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
    """As in every cluster, with the paths of a status, and without the count of pods: each new one is shown."""
    return [
        evolve(each, path=f".status.{each.ids[1]}") if each.names == ("custom_objects", "status") else each
        for each in changed_fields.tidy(changes)
        if each.names != ("creates",)
    ]


NARRATION = Narration(describe=describe, tidy=tidy, explain=narration.explain)
"""The narration of clusters with custom objects."""
