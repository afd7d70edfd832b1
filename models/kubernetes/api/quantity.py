"""Kubernetes quantities, parsed exactly: `500m`, `0.5`, `1e3`, `256Mi`.

Source: https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/quantity/ and
staging/src/k8s.io/apimachinery/pkg/api/resource/quantity.go
"""

import math
import re
from fractions import Fraction

MAX_AMOUNT = 2**63 - 1
"""The largest amount. The API server reduces a larger one to this."""

_MAX_LENGTH = 200  # characters; keeps numbers of a million digits out of int()
_MAX_EXPONENT = 300  # beyond it, every amount is the largest or rounds to the smallest
_CPU = ("cpu", "requests.cpu", "limits.cpu")

_SUFFIXES = {
    "n": Fraction(1, 10**9),
    "u": Fraction(1, 10**6),
    "m": Fraction(1, 10**3),
    "": Fraction(1),
    **{letter: Fraction(1000**power) for power, letter in enumerate("kMGTPE", start=1)},
    **{f"{letter}i": Fraction(1024**power) for power, letter in enumerate("KMGTPE", start=1)},
}
_QUANTITY = re.compile(r"([+-]?)(\d*(?:\.\d*)?)(?:[eE]([+-]?\d+)|([A-Za-z]*))", re.ASCII)

BYTE_RESOURCES = ("memory", "ephemeral-storage", "storage")
HUGE_PAGES = "hugepages-"


def parse_quantity(text: str) -> Fraction:
    """The exact value of a quantity. Spaces around it do not count, and one without digits is 0.

    Raises ValueError, with what to write instead, for values that the API server would refuse.
    """
    match = _QUANTITY.fullmatch(text.strip()) if text.strip() and len(text) <= _MAX_LENGTH else None
    if match is None or not (match[2] or (match[4] or "") in _SUFFIXES):
        raise ValueError('is not a quantity; write for example 500m, 0.5, 2, "256Mi" or "1G"')
    sign, digits, exponent, suffix = match.groups()
    if exponent is None and suffix not in _SUFFIXES:
        raise ValueError(f"has the unknown suffix {suffix}; write one of {' '.join(filter(None, _SUFFIXES))}")
    if exponent is None:
        scale = _SUFFIXES[suffix]
    else:
        scale = Fraction(10) ** max(-_MAX_EXPONENT, min(int(exponent), _MAX_EXPONENT))
    value = min(Fraction(f"0{digits}".rstrip(".")) * scale, Fraction(MAX_AMOUNT))
    return -value if sign == "-" else value


def cpu_millicores(text: str) -> int:
    """A cpu quantity in thousandths of a core, rounded up as the scheduler does (Quantity.MilliValue)."""
    return min(math.ceil(parse_quantity(text) * 1000), MAX_AMOUNT)


def memory_bytes(text: str) -> int:
    """A memory or storage quantity in bytes, rounded up (Quantity.Value)."""
    return math.ceil(parse_quantity(text))


def rounded_amount(resource: str, text: str) -> int:
    """An amount in the unit of the model: cpu in millicores, everything else in whole bytes or pieces."""
    return cpu_millicores(text) if resource in _CPU else memory_bytes(text)


def resource_amount(resource: str, text: str) -> int:
    """A request, limit or quota in the unit of the model.

    Raises ValueError if the API server would refuse. Source: pkg/apis/core/validation (ValidateResourceQuantityValue)
    """
    value = parse_quantity(text)
    if value < 0:
        raise ValueError("is negative; write 0 or more")
    if (resource == "pods" or is_extended(resource)) and math.ceil(value * 1000) % 1000:
        raise ValueError("is not whole; this resource is counted in pieces, write a whole number")
    return rounded_amount(resource, text)


def is_extended(resource: str) -> bool:
    """Whether a resource is an extended resource. Source: pkg/apis/core/helper (IsExtendedResourceName)"""
    return "/" in resource and "kubernetes.io/" not in resource and not resource.startswith("requests.")
