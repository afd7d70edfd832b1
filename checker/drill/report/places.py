"""Finds the files and lines to which the fixes of a drill belong."""

from __future__ import annotations

from collections.abc import Sequence

from clusterproof.checker.drill.model.proposals import ProposedFix
from clusterproof.checker.reports.answers import name_of
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.written import WrittenObject


def places_of_fix(fix: ProposedFix, written: Sequence[WrittenObject], workload: Source) -> tuple[Source, Source]:
    """Return the place to edit and the place of the first changed field.

    workload: the place to return if the fix only adds objects and its workload is not among `written`.
    """
    for patch in fix.patches:
        key = patch["kind"], patch["metadata"]["name"], patch["metadata"].get("namespace", "default")
        for each in written:
            if (each.kind, each.metadata.name, each.metadata.namespace) == key:
                to_edit, field = each.places_of_change(patch)
                return to_edit, field
    found = next((each.source for each in written if name_of(each) == fix.workload), workload)
    return found, found
