"""Finds the files and lines to which the fixes of a drill belong."""

from __future__ import annotations

from collections.abc import Sequence

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult
from clusterproof.checker.drill.model.proposals import ProposedFix
from clusterproof.checker.inputs.clusters.workloads import bare_name
from clusterproof.checker.reports.answers import name_of
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.manifests.written import WrittenObject

MAX_WORKLOADS = 6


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


def places_of(
    found: Sequence[tuple[ApplicationResult, ProposedFix]],
    drilled: Sequence[ApplicationResult],
    written: Sequence[WrittenObject],
    *,
    is_repository: bool,
) -> str:
    """The workloads of a cause, each with the line to change, and with files and namespaces if there are several.

    found: each fix with the result of its application. Objects from a program or from standard input, such as `-` and
    `--live`, have no lines that users could look up.
    """
    places = [places_of_fix(fix, written, one.sources[fix.workload]) for one, fix in found]
    sources = [source for source, _ in places]
    files = {source.file for one in drilled for source in one.sources.values()} | {each.file for each in sources}
    in_one_file = len({source.file for source in sources}) == 1
    is_named = len(files) == 1 and not is_repository
    one_namespace = len({tuple(name.split("/")[1:-1]) for one in drilled for name in one.sources}) == 1
    names = []
    for (_, fix), (source, field) in zip(found, places, strict=True):
        name = bare_name(fix.workload) if one_namespace else fix.workload.partition("/")[2]
        place = f"line {source.line}" if is_named or (in_one_file and len(sources) > 1) else str(source)
        if source.key:
            place = f"{source.key} in {place}" + (
                f", for {field}" if len(found) == 1 and field.file != source.file else ""
            )
        names.append(name if source.file.startswith("-") else f"{name} ({place})")
    more = f" and {len(names) - MAX_WORKLOADS} more" if len(names) > MAX_WORKLOADS else ""
    where = f", in {sources[0].file}" if in_one_file and len(sources) > 1 and not is_named else ""
    return ", ".join(names[:MAX_WORKLOADS]) + more + ("" if sources[0].file.startswith("-") else where)
