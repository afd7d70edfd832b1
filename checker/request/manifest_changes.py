"""How the manifests have changed since a trace was written, for `replay`."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

MAX_LISTED = 4
"""How many changes are listed."""

_AMOUNT = re.compile(r"\d[\d.]*(%|m|s|[KMGT]i?)?")
_FREE_TEXT = re.compile(r"(?:^|\.)(?:annotations|args|binaryData|command|data|env|httpHeaders|stringData)\b")
"""The fields in which a number may be a password."""
HASH_DIGITS = 3
"""Enough to notice almost every change, and too few to confirm a guessed password."""
_MASKED = "#"
"""Stands for a value with a mask in it. Such a value has no hash, so a change of it goes unnoticed."""

Recorded = Mapping[str, Mapping[str, object]]
"""By object, the values of its fields; for text that may be secret, its hash."""


def recorded_fields(applied: Sequence[Any]) -> dict[str, dict[str, object]]:
    """The fields of the objects in the manifests, for a later comparison, without Secrets and credentials.

    applied: as in `Subject`.
    """
    from clusterproof.models.kubernetes.api.refs import Ref

    unknown = {str(Ref.to(each)) for manifests in applied for each in (*manifests.others, *manifests.custom_resources)}
    found = _fields(applied)
    for name, fields in found.items():
        is_unknown = name.split()[0] in unknown
        for path, value in fields.items():
            if value != _MASKED and (is_unknown or not _is_amount(path, value)):
                fields[path] = _hash(value)[: len("#") + HASH_DIGITS]
    return found


def _fields(applied: Sequence[Any]) -> dict[str, dict[str, object]]:
    from clusterproof.models.kubernetes.api.masks import NUMBERED_MASK
    from clusterproof.models.kubernetes.api.refs import Ref
    from clusterproof.models.kubernetes.api.written import plain
    from clusterproof.models.kubernetes.manifests.masking.objects import masked_objects
    from clusterproof.models.kubernetes.manifests.secret_values import MASK, SecretValues

    written = {
        f"{Ref.to(each)} (applied later)" if number else str(Ref.to(each)): each.node
        for number, manifests in enumerate(applied)
        for each in manifests.written
    }
    secrets = SecretValues({value for manifests in applied for value in manifests.secret_values})
    secrets.keep_referenced_keys(written.values())
    return {
        name: {
            NUMBERED_MASK.sub(MASK, path): _MASKED if MASK in str(value) or NUMBERED_MASK.search(str(value)) else value
            for path, value in _leaves("", masked)
        }
        for name, masked in zip(written, masked_objects([*map(plain, written.values())], secrets), strict=True)
    }


def changes_since(recorded: object, applied: Sequence[Any]) -> str:
    """Describe the changes in one line; empty if nothing has, or if the trace does not contain the old values."""
    if not (recorded and isinstance(recorded, Mapping) and all(isinstance(e, Mapping) for e in recorded.values())):
        return ""
    lines = [*_changes(recorded, _fields(applied))]
    more = [f"and {len(lines) - MAX_LISTED} more"] if len(lines) > MAX_LISTED else []
    return "; ".join([*lines[:MAX_LISTED], *more])


def _changes(then: Recorded, now: Recorded) -> Iterator[str]:
    for name in dict.fromkeys((*then, *now)):
        if name not in now:
            yield f"{name} is gone"
        elif name not in then:
            yield f"{name} is new"
        else:
            for path in dict.fromkeys((*then[name], *now[name])):
                before, after = then[name].get(path), now[name].get(path)
                if not _may_be_same(before, after):
                    yield f"{name}: {path} {_describe(path, before, after)}"


def _may_be_same(before: object, after: object) -> bool:
    if _MASKED in (before, after):
        return None not in (before, after)
    return before == after or (_is_hash(before) and _hash(after).startswith(str(before)))


def _describe(path: str, before: object, after: object) -> str:
    if before is None or after is None:
        return "is new" if before is None else "is gone"
    if _is_hash(before) or not _is_amount(path, after):
        return "has changed"
    return f"was {before}, is now {after}"


def _leaves(path: str, value: object) -> Iterator[tuple[str, object]]:
    """The plain values below a field, each with its path."""
    if isinstance(value, dict):
        for name, inner in value.items():
            yield from _leaves(f"{path}.{name}" if path else name, inner)
    elif isinstance(value, list):
        for number, inner in enumerate(value):
            yield from _leaves(f"{path}[{number}]", inner)
    else:
        yield path, value


def _is_amount(path: str, value: object) -> bool:
    """Whether a value may stand in a trace as it is. Traces are shared, and manifests may contain passwords."""
    return not _FREE_TEXT.search(path) and (not isinstance(value, str) or bool(_AMOUNT.fullmatch(value)))


def _hash(value: object) -> str:
    return f"#{hashlib.sha256(str(value).encode(errors='replace')).hexdigest()}"


def _is_hash(value: object) -> bool:
    return isinstance(value, str) and value.startswith("#")
