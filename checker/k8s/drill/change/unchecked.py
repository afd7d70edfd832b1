"""The second line about a change: the environments, files and fields that were not checked."""

from collections.abc import Iterable, Iterator

from attrs import evolve

from clusterproof.checker.k8s.drill.change.environments import Review, Scope
from clusterproof.checker.k8s.drill.change.headline import tried_in
from clusterproof.checker.k8s.drill.change.ledger import Claim, Entry, Use
from clusterproof.checker.k8s.drill.change.run import ChangeResult
from clusterproof.checker.request.omissions import sentence
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.manifests.resources import ref_to
from clusterproof.wording import listed

MAX_LISTED = 6
_FIRST_KINDS = ("Namespace", "PersistentVolumeClaim", "StatefulSet", "Deployment", "DaemonSet", "Service")
"""The kinds that a list of objects begins with."""


def not_checked(review: Review, limit: int) -> list[str]:
    """The parts of the line, the largest gaps first. limit: the most names in one part."""
    scope = review.scope
    parts = _environments(scope, scope.unreadable)
    parts += (f"environment {name} (removed)" for name in scope.removed)
    parts += _files(scope, (each for each in scope.ledger if each.claim.use not in (Use.READ, Use.NO_MANIFEST)), limit)
    for found in review.shown.values():
        parts += (*_units(found, limit), *_fields(found, limit))
    return [*dict.fromkeys(parts)]


def touched_unread(review: Review) -> list[str]:
    """The parts in which the change may hide a finding, because they are deployed, or may be, and were not read.

    Unlike `not_checked`, it has nothing that every change would bring, and no field that only a container can test.
    """
    scope = review.scope
    doubtful = (each for each in scope.unreadable if each not in (*scope.unaffected, *scope.unanswered))
    parts = _environments(scope, doubtful) if any(e.claim.use is not Use.NO_MANIFEST for e in scope.ledger) else []
    parts += _files(scope, (each for each in scope.ledger if each.is_news), MAX_LISTED)
    for found in review.shown.values():
        change = found.change
        if found.result.new_refusals or change.errors.new:  # their diagnostics say why one version lacks objects
            change = evolve(change, uncompared=())
        parts += (*_unread_objects(found), *_units(evolve(found, change=change), MAX_LISTED))
    return [*dict.fromkeys(parts)]


def _environments(scope: Scope, names: Iterable[str]) -> list[str]:
    return [f"environment {name} (neither version can be read: {scope.unreadable[name]})" for name in names]


def _files(scope: Scope, entries: Iterable[Entry], limit: int) -> Iterator[str]:
    files = grouped((why_unread(each.claim, scope), each.file.as_posix()) for each in entries)
    return (f"{listed(names, limit)} ({why})" for why, names in files.items())


def _unread_objects(found: ChangeResult) -> Iterator[str]:
    """The changed objects whose pods are unknown, such as the release of a remote chart, or an operator's object."""
    change, unrendered = found.change, tried_in(found).unrendered
    changed = (*change.added, *change.updated, *change.deleted, *change.unread, *unrendered)
    names = {(ref.kind, ref.name) for ref in changed}
    failing = (*found.result.new_refusals, *change.errors.new, *change.errors.downloads)
    omitted = {(each.kind, each.name): each for each in (*change.before.omitted, *change.after.omitted)}
    yield from (sentence(each) for name, each in omitted.items() if name in names and each not in failing)
    if rest := [ref for ref in unrendered if (ref.kind, ref.name) not in omitted]:
        yield f"{listed_objects(rest)}: not all contents were rendered"


def why_unread(claim: Claim, scope: Scope) -> str:
    """The words for a claim."""
    match claim.use:
        case Use.SWITCHED_OFF:
            return "the values switch it off"
        case Use.NOT_RENDERED if claim.unit:
            return f"{claim.unit.kind} {claim.unit.name} was not rendered"
        case Use.IN_PART if claim.unit:
            return f"may affect what was not rendered of {claim.unit.kind} {claim.unit.name}"
        case Use.SKIPPED if claim.skipped:
            return claim.skipped.value
        case Use.COMMAND:
            return "only a command may read it"
        case Use.UNUSED:
            return "this environment does not read it" if scope.left_out else "nothing that was read deploys it"
        case Use.OUTSIDE:
            return "outside the given paths"
        case _:
            return str(claim.use.value)


def _units(found: ChangeResult, limit: int) -> Iterator[str]:
    change = found.change
    yield from (unread_before(each, found) for each in change.unrendered_before if each not in found.result.unrendered)
    if change.uncompared:
        yield f"{listed_objects(change.uncompared, limit)}: only one version could be read"
    if masked := change.masked_templates:
        yield f"any new value behind a mask in {listed_objects(masked, limit)}"
    if change.suspended:
        yield f"{listed_objects(change.suspended, limit)}: not applied while Flux is suspended"
    if resumed := change.lifecycle.resumed:
        yield f"{listed_objects(resumed, limit)}: what was merged during the suspension"
    for unit in change.new.units.values():
        if any(each.reason is not Reason.FAILED for each in unit.bypassed):
            yield f"the upgrade of {unit.unit.name} (it fails without a cluster, perhaps only for its `lookup`)"
    for each in change.new.invalid_beside(change.old):
        if each not in change.errors.new and each.reason is not Reason.REFUSED:
            yield sentence(each)


def unread_before(omission: Omission, found: ChangeResult) -> str:
    """The words for a part of the old version that cannot be read."""
    return f"{found.since} cannot be read: {sentence(omission) if omission.name else omission.detail}"


def _fields(found: ChangeResult, limit: int) -> Iterator[str]:
    """Each object with its fields. Objects with the same fields share a part."""
    left = (each for each in found.differences if not (each.is_simulated or each.is_idle_label))
    fields = grouped((each.about, each.field) for each in left)
    units = (each for each in found.change.new.units.values() if any(e.reason is Reason.REMOTE for e in each.omitted))
    remote = {ref_to(each.declared_by) for each in units if each.declared_by}
    for text, refs in grouped((listed(names, limit), ref) for ref, names in fields.items()).items():
        hint = " (--fetch renders it)" if remote.issuperset(refs) else ""
        yield f"{listed_objects(refs, limit)}: {text}{hint}"


def listed_objects(refs: Iterable[Ref], limit: int = MAX_LISTED) -> str:
    """Some objects, those with data and pods first."""
    ordered = sorted(refs, key=lambda ref: (*_FIRST_KINDS, ref.kind).index(ref.kind))
    return listed([f"{ref.kind}/{ref.name}" for ref in ordered], limit)
