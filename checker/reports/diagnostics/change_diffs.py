"""Shows the changes that a check suggests as diffs of the user's manifests."""

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from clusterproof.checker.render.html.document import Snippet
from clusterproof.checker.results.diff import Diff, Mark
from clusterproof.suggested_changes import SuggestedChange

if TYPE_CHECKING:
    from clusterproof.models.kubernetes.api import Manifests
    from clusterproof.models.kubernetes.api.written import WrittenObject


def with_diffs(line: str, applied: Sequence[Manifests]) -> tuple[str, list[Diff]]:
    """A line of advice without its patches, and their diffs. Advice without a patch stays as it is."""
    change = SuggestedChange.of(line)
    if not change.fixes or not applied:
        return line, []
    from clusterproof.checker.repository.fixes.diffs import diffs_of

    written, secret_values = objects_and_secrets(applied)
    diffs = [diff for fix in change.fixes for diff in diffs_of(fix, written, secret_values)]
    if not diffs:
        return line, []
    return SuggestedChange(change.summary, object_name=change.object_name), diffs


def objects_and_secrets(applied: Sequence[Manifests]) -> tuple[list[WrittenObject], set[str]]:
    """The objects that fixes edit, and the values to hide. The last version comes first, because trials patch it."""
    written = [each for manifests in reversed(applied) for each in manifests.written]
    return written, {value for manifests in applied for value in manifests.secret_values}


def snippet_of(diff: Diff) -> Snippet:
    """A diff for a page. If it adds lines, the user can copy its YAML as it is after the edit."""
    text = "\n".join(diff_lines([diff]))
    if not any(line.mark is Mark.ADDED for line in diff.lines):
        return Snippet(text=text)
    return Snippet(text=text, to_copy="\n".join(line.text for line in diff.lines if line.mark is not Mark.REMOVED))


def diff_lines(diffs: Sequence[Diff]) -> Iterator[str]:
    """Each diff below its place."""
    for diff in diffs:
        place = f"{diff.place} (values of the chart)" if diff.is_of_values else diff.place or "a new object"
        yield f"--> {diff.with_heading(place)}"
        yield from diff.text_lines(width=3)
