"""Finds the mistakes that only a change between two versions shows, and decides what each does to a check."""

from collections.abc import Sequence

from clusterproof.checker.k8s.mistakes.changes.comparison import Change
from clusterproof.checker.k8s.mistakes.changes.deployer_names import lost_by_deployers
from clusterproof.checker.k8s.mistakes.changes.lost_names import LostName, lost_names
from clusterproof.checker.k8s.mistakes.describing import Describer, in_order
from clusterproof.checker.k8s.mistakes.notes import Severity
from clusterproof.checker.k8s.mistakes.rule import ManifestFacts, rules_in
from clusterproof.checker.k8s.mistakes.rules import losses, lost_services
from clusterproof.checker.k8s.mistakes.rules.changes import lost_name, refused_update
from clusterproof.checker.k8s.mistakes.rules.order import created_too_late
from clusterproof.checker.k8s.mistakes.rules.ports import other_port
from clusterproof.checker.k8s.mistakes.rules.reading import missing_backend
from clusterproof.checker.k8s.mistakes.rules.releases import missing_key, missing_object
from clusterproof.checker.k8s.mistakes.unread import unread_in
from clusterproof.checker.request.request import Request
from clusterproof.checker.results.mistake import Consequence, Mistake
from clusterproof.models.kubernetes.api.refs import Ref


def with_mistakes_of_change(others: Sequence[Mistake], change: Change, request: Request) -> tuple[Mistake, ...]:
    """The mistakes of a change, and those of its new version that they do not explain."""
    # The uncertain names are questions, which only a drill asks. A check would raise false alarms with them.
    lost = [each for each in lost_names(change, request, lost_by_deployers(change)) if each.is_certain]
    unread = unread_in(change.after, [*change.new.folders.values()])
    facts = ManifestFacts(manifests=change.after, coverage=unread, change=change, lost=lost)
    describer, found = Describer(change.after, change.before), list[Mistake]()
    for note in refused_update.notes(facts):  # it is a question if the refusal depends on the tool that applies it
        consequence = Consequence.FAILS if note.severity is Severity.ERROR else Consequence.WARNS
        found.append(describer.mistake(refused_update, note, consequence))
    needed = {(each.user, each.lost) for each in lost if _is_needed(each)}
    for note in lost_name.notes(facts):
        consequence = Consequence.FAILS if note.objects[:2] in needed else Consequence.WARNS
        found.append(describer.mistake(lost_name, note, consequence))
    for rule in rules_in(losses):
        certain = (each for each in rule.notes(facts) if each.severity is not Severity.QUESTION)
        found += (describer.mistake(rule, each, Consequence.WARNS) for each in certain)
    for note in created_too_late.notes(facts):  # it knows more than the same note on the new version alone
        late = describer.mistake(created_too_late, note, Consequence.WARNS if note.only_warns else Consequence.FAILS)
        others = [late, *(each for each in others if (each.code, each.objects) != (late.code, late.objects))]
    others = _with_lost_services(others, facts, describer)
    explained = {(str(each.user), each.lost.name) for each in lost}
    return in_order([*found, *(each for each in others if not _is_explained(each, explained))])


def _with_lost_services(others: Sequence[Mistake], facts: ManifestFacts, describer: Describer) -> list[Mistake]:
    """Add the Services that no longer answer. If the new version alone shows one, the more serious mistake stays."""
    found = [*others]
    for rule in rules_in(lost_services):
        for note in rule.notes(facts):
            lost = describer.mistake(rule, note, Consequence.WARNS if note.case else Consequence.FAILS)
            same = [each for each in found if (each.code, each.objects[0]) == (lost.code, lost.objects[0])]
            said = [*same, *(e for e in found if (e.code, e.objects[0]) == (other_port.name, lost.objects[0]))]
            found = [*(each for each in found if each not in said), in_order([*same, lost])[0]]
    return found


def _is_needed(name: LostName) -> bool:
    """Whether pods or requests certainly fail without it.

    A program may ignore a setting that names a host, and the Service of a new route may belong to another release.
    """
    return name.purpose is not None or name.case in ("route", "webhook")


def _is_explained(mistake: Mistake, explained: set[tuple[str, str]]) -> bool:
    """Whether a mistake is about a missing object or key, of which a lost name says more."""
    if mistake.code not in (missing_object.name, missing_key.name, missing_backend.name):
        return False
    user, missing, *_ = mistake.objects
    return (user, Ref.named(missing).name) in explained
