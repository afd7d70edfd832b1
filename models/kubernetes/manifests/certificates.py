"""Reads the dates of certificates: from TLS Secrets, and from the status of cert-manager's Certificates.

Only `tls.crt` is decoded, and no message quotes a value of a Secret.
Source: https://cert-manager.io/docs/reference/api-docs/#cert-manager.io/v1.CertificateStatus
"""

import base64
from collections.abc import Collection, Iterator, Sequence
from datetime import UTC, datetime

from clusterproof.models.kubernetes.api.status import Certificate
from clusterproof.models.kubernetes.api.written import WrittenObject, at, items_of
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.lists import text_at
from clusterproof.models.kubernetes.manifests.status_fields import StatusFields

CERTIFICATE_KEY = "tls.crt"
RENEWED_BY = "cert-manager.io/certificate-name"
"""The annotation of a Secret that cert-manager renews."""
_BEGIN = b"-----BEGIN CERTIFICATE-----"


def read_secret_certificate(top: Fields) -> Certificate | None:
    """The first certificate of a Secret, which is that of the server; None if it has a placeholder or none at all."""
    part = "stringData" if text_at(top.node, "stringData", CERTIFICATE_KEY) else "data"
    text = text_at(top.node, part, CERTIFICATE_KEY) or ""
    try:
        content = text.encode() if part == "stringData" else base64.b64decode(text)
    except ValueError:
        return None
    try:
        dates = validity_of(content)
    except ValueError:
        top.fields_or_empty(part).fail(CERTIFICATE_KEY, "is not a valid certificate")
    if dates is None:
        return None
    start, end = (int(each.timestamp()) for each in dates)
    is_renewed = text_at(top.node, "metadata", "annotations", RENEWED_BY) is not None
    renewal = _default_renewal(start, end) if is_renewed else None
    return Certificate(start_time=start, end_time=end, renewal_time=renewal, source=top.source)


def validity_of(content: bytes) -> tuple[datetime, datetime] | None:
    """The start and the end of the first certificate in a PEM file; None if it has none. Raises ValueError."""
    if _BEGIN not in content:
        return None
    # It takes longer to import than most manifests take to read.
    from asn1crypto import pem, x509  # noqa: PLC0415  # pyright: ignore[reportMissingTypeStubs]

    try:
        _, _, encoded = pem.unarmor(content[content.index(_BEGIN) :])
        read = x509.Certificate.load(encoded)
        start, end = read.not_valid_before.timestamp(), read.not_valid_after.timestamp()
        return datetime.fromtimestamp(start, UTC), datetime.fromtimestamp(end, UTC)
    except (TypeError, KeyError, AttributeError, OverflowError, RecursionError) as error:
        raise ValueError from error


def read_managed_certificate(top: Fields, reader: StatusFields) -> Certificate | None:
    """The certificate that cert-manager has issued; None if there is none yet."""
    status = top.fields_or_empty("status")
    start, end = reader.date(status, "notBefore"), reader.date(status, "notAfter")
    if end is None:
        return None
    renewal = reader.date(status, "renewalTime") or _default_renewal(start or end, end)
    return Certificate(start_time=start, end_time=end, renewal_time=renewal, source=top.source)


def served_secrets(written: Sequence[WrittenObject]) -> Iterator[tuple[str, str, str]]:
    """The hosts of Ingresses and Gateways, each with the namespace and name of its Secret.

    Where no host is named, the kind and name of the object stand for it.
    """
    found: list[tuple[object, object, object]] = []
    for each in written:
        namespace, title = each.metadata.namespace, f"{each.kind}/{each.metadata.name}"
        for entry in items_of(each.value("spec.tls")) if each.kind == "Ingress" else ():
            found += [(host, namespace, at(entry, "secretName")) for host in items_of(at(entry, "hosts")) or [title]]
        for listener in items_of(each.value("spec.listeners")) if each.kind == "Gateway" else ():
            secrets = items_of(at(listener, "tls", "certificateRefs"))
            host = at(listener, "hostname") or title
            found += [(host, at(secret, "namespace") or namespace, at(secret, "name")) for secret in secrets]
        for server in items_of(each.value("spec.servers")) if each.kind == "Gateway" else ():  # of Istio
            found += [(host, namespace, at(server, "tls", "credentialName")) for host in items_of(at(server, "hosts"))]
    return iter(
        {(h, n, s): None for h, n, s in found if isinstance(h, str) and isinstance(n, str) and isinstance(s, str)}
    )


def _default_renewal(start: int, end: int) -> int:
    """Source: cert-manager, pkg/util/pki/renewaltime.go: a third of the lifetime is left."""
    return end - (end - start) // 3


def is_among_hosts(address: str, hosts: Collection[str]) -> bool:
    """Whether the certificate of one of some hosts may be valid for an address."""
    wildcard = "*." + address.partition("/")[0].partition(".")[2]
    return wildcard in hosts or any(f"{address}/".startswith(f"{host}/") for host in hosts)
