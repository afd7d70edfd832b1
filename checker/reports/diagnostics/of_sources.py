"""The diagnostics for sources that do not render, which checks and drills share."""

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING

from attrs import evolve

from clusterproof.checker.reports.conclusion.gaps import omitted_name
from clusterproof.checker.reports.diagnostics.diagnostic import Diagnostic, FlawKey, Level, OtherSubject
from clusterproof.checker.reports.diagnostics.news import NOT_READ
from clusterproof.groups import grouped

if TYPE_CHECKING:
    from clusterproof.models.kubernetes.api.omissions import Omission


def render_error_diagnostics(omitted: Iterable[Omission]) -> Iterator[Diagnostic]:
    """An error for each reason why a change keeps sources from rendering. Several may share a broken base."""
    for first, *others in grouped((each.detail, each) for each in omitted).values():
        names = (f"{each.kind} {each.name}" for each in others)
        also = tuple(OtherSubject(name, f"{name} does not render") for name in names)
        keys = omission_keys(NOT_READ, [first, *others])
        yield evolve(source_diagnostic("render-error", "does not render", first), also=also, keys=keys)


def render_warnings(omitted: Iterable[Omission]) -> Iterator[Diagnostic]:
    """The same for sources whose failure does not fail the run. Without keys, they are no news of a change."""
    return (evolve(each, level=Level.WARNING, keys=()) for each in render_error_diagnostics(omitted))


def source_diagnostic(code: str, what: str, omission: Omission) -> Diagnostic:
    """The error that says what has happened to a source, with the reason that its tool gives."""
    reason = omission.advice if omission.is_remote else omission.detail
    rows = {
        "needs": omission.needed_values,
        "reason": reason.removeprefix(f"{omission.source}: "),
        "next": omission.remedy,
    }
    return Diagnostic(
        level=Level.ERROR,
        code=code,
        title=f"{omission.kind} {omission.name} {what}",
        place=str(omission.source or ""),
        details=tuple((label, text) for label, text in rows.items() if text),
        keys=omission_keys(NOT_READ, [omission]),
    )


def omission_keys(code: str, omitted: Iterable[Omission]) -> tuple[FlawKey, ...]:
    """The keys by which a comment knows that two commands report the same part. One that is missing is NOT_READ."""
    return tuple(FlawKey((code,), (omitted_name(each),)) for each in omitted)
