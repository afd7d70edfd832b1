"""Rules on the certificates of addresses. Their dates count, not the conditions that cert-manager reports."""

from collections.abc import Iterator

from clusterproof.checker.k8s.drill.model.outcome import DAY, HOUR
from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.mistakes.notes import Basis, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import assumption, unchecked, warning
from clusterproof.checker.k8s.mistakes.rules.certificates import (
    note_on_certificate,
    served_certificates,
)
from clusterproof.models.kubernetes.api.refs import ADDRESS, Ref
from clusterproof.models.kubernetes.manifests.certificates import is_among_hosts

SOON = 14 * DAY
OVERDUE = HOUR
"""A renewal takes minutes, and cert-manager repeats a failed one after an hour."""


@warning(
    "cert-manager has not renewed a certificate",
    "The certificate of {0} ends on {end:date}, and its renewal is overdue since {renewal:date} "
    "(today is {today:date}).",
    "kubectl describe certificate says why.",
    comes_first=True,
)
def renewal_overdue(facts: Facts) -> Iterator[Note]:
    """The early sign of an expiry."""
    for address, secret, found in served_certificates(facts):
        if found is not None and found.renewal_time is not None:
            note = note_on_certificate(facts, address, secret, found)
            if found.renewal_time + OVERDUE < facts.present.date <= found.end_time and note.origin is Basis.READ:
                yield note


@warning(
    "A certificate ends soon, and nothing is known to renew it",
    "The certificate of {0} ends on {end:date} (today is {today:date}), and nothing is known to renew it.",
    "Renew {1:kind}.",
    comes_first=True,
)
def certificate_ends_soon(facts: Facts) -> Iterator[Note]:
    """Within two weeks, and in the last third of its life, because short lives are normal where something renews."""
    for address, secret, found in served_certificates(facts):
        if found is not None and found.renewal_time is None:
            life = found.end_time - (found.start_time or 0)
            if 0 <= found.end_time - facts.present.date <= min(SOON, life // 3):
                yield note_on_certificate(facts, address, secret, found)


@assumption(
    "The end date of a certificate", "The certificate of {0} is valid until {end:date} (today is {today:date})."
)
def certificate_valid(facts: Facts) -> Iterator[Note]:
    """Neither its names nor its issuer are checked."""
    for address, secret, found in served_certificates(facts):
        if found is not None and found.end_time >= facts.present.date:
            yield note_on_certificate(facts, address, secret, found)


@unchecked(
    "certificates", "The certificates of {0}, because neither a Secret nor a Certificate of cert-manager shows them."
)
def certificates(facts: Facts) -> Iterator[Note]:
    """Also of addresses that name no Secret, because TLS may end at a load balancer."""
    served = [*served_certificates(facts)]
    hosts = {address.name for address, _, _ in served}
    addresses = (name for name, row in facts.rows.items() if row.is_address)
    others = (Ref(ADDRESS, name) for name in addresses if not is_among_hosts(name, hosts))
    return (note_on(each) for each in (*(address for address, _, found in served if found is None), *others))


def served_at(address: str, facts: Facts) -> list[tuple[Ref, Ref]]:
    """The hosts whose certificates may be valid for an address, each with its Secret."""
    return [(host, secret) for host, secret, _ in served_certificates(facts) if is_among_hosts(address, [host.name])]
