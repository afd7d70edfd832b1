"""The rule on certificates that have expired."""

from collections.abc import Iterator

from clusterproof.checker.k8s.mistakes.notes import Basis, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import ManifestFacts, error
from clusterproof.models.kubernetes.api.refs import ADDRESS, Ref
from clusterproof.models.kubernetes.api.status import Certificate
from clusterproof.models.kubernetes.manifests.certificates import served_secrets


def served_certificates(facts: ManifestFacts) -> Iterator[tuple[Ref, Ref, Certificate | None]]:
    """Each address with its Secret, and the certificate in it."""
    for host, namespace, name in served_secrets(facts.manifests.written):
        found = facts.present.status.certificates.get((namespace, name))
        yield Ref(ADDRESS, host), Ref("Secret", name, namespace), found


def note_on_certificate(facts: ManifestFacts, address: Ref, secret: Ref, certificate: Certificate) -> Note:
    """A dump that is older than the renewal cannot tell whether it has happened."""
    present, renewal = facts.present, certificate.renewal_time
    is_stale = renewal is not None and not present.is_dated and present.status.pods and present.taken < renewal
    return note_on(
        address,
        secret,
        source=certificate.source,
        case="stale" if is_stale else "",
        origin=Basis.ASSUMED if is_stale else Basis.READ,
        end=certificate.end_time,
        renewal=renewal,
        today=present.date,
    )


@error(
    "The certificate of an address has expired",
    {
        "": "Clients refuse {0}: {0:its|their} certificate expired on {end:date} (today is {today:date}).",
        "stale": "The certificate of {0} ended on {end:date}, unless it was renewed after this dump.",
    },
    {"": "Renew {1:kind}."},
    comes_first=True,
)
def certificate_expired(facts: ManifestFacts) -> Iterator[Note]:
    """On the date that the drill assumes."""
    for address, secret, found in served_certificates(facts):
        if found is not None and found.end_time < facts.present.date:
            yield note_on_certificate(facts, address, secret, found)
