"""The names that users write for objects: with or without the kind and the namespace, as reports and kubectl do."""

from collections.abc import Collection

from clusterproof.checker.request.errors import UsageError, unknown

KINDS = {
    word: kind
    for kind, short in (
        ("Deployment", "deploy"),
        ("Rollout", "ro"),
        ("StatefulSet", "sts"),
        ("ReplicaSet", "rs"),
        ("DaemonSet", "ds"),
        ("Job", "job"),
        ("Pod", "po"),
        ("PodDisruptionBudget", "pdb"),
        ("Service", "svc"),
    )
    for word in (kind.lower(), f"{kind.lower()}s", short)
}
"""Kinds by their names in kubectl."""


def _spellings(full: str) -> set[str]:
    """Every name that users may write for an object such as Deployment/shop/web, in lower case.

    >>> sorted(_spellings("Job/shop/mail"))
    ['job/mail', 'job/shop/mail', 'jobs/mail', 'jobs/shop/mail', 'mail', 'shop/mail']
    """
    kind, slash, rest = full.lower().partition("/")
    if not slash:
        return {kind}
    names = {rest, rest.rpartition("/")[2], *([] if "/" in rest else [f"default/{rest}"])}
    words = {kind, *(word for word, each in KINDS.items() if each.lower() == kind)}
    return names | {f"{word}/{name}" for word in words for name in names}


def objects_called(written: str, known: Collection[str]) -> list[str]:
    """The known objects that a name may mean. Without a namespace, `default` comes before all others."""
    name = written.lower().rpartition("/")[2]  # a quick test first: a plan asks this for each of its rollouts
    found = [each for each in known if each.lower().endswith(name) and written.lower() in _spellings(each)]
    in_default = {each.partition("/")[0] for each in found if each.count("/") == 1}
    return [each for each in found if each.count("/") == 1 or each.partition("/")[0] not in in_default]


def the_object(what: str, written: str, known: Collection[str], place: str) -> str:
    """The one known object that the user means. what: the word for it in a message. Raises UsageError."""
    found = objects_called(written, known)
    if len(found) > 1:
        raise UsageError.at(place, f"{written!r} could be {' or '.join(sorted(found))}; write one of these")
    if not found:
        raise unknown(what, written, sorted(known), place)
    return found[0]


def name_among(kind: str, written: str, names: Collection[str], place: str) -> str:
    """Like `the_object`, for objects of one kind. Their names lack the kind, as in shop/web."""
    if written in names:  # a plan names the rollout of each workload in this way
        return written
    known = [f"{kind}/{name}" for name in names]
    if not objects_called(written, known):
        raise unknown(kind, written, names, place)
    return the_object(kind, written, known, place).partition("/")[2]
