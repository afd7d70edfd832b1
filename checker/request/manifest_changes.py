"""How the manifests have changed since a trace was written, for `replay`."""

import hashlib
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

MAX_LISTED = 4
"""How many changes are listed."""

_AMOUNT = re.compile(r"\d[\d.]*(%|m|s|[KMGT]i?)?")
HASH_DIGITS = 3
"""Enough to notice almost every change."""

Recorded = Mapping[str, Mapping[str, object]]
"""By object, the amounts in its masked fields, and a hash of each other text."""


def recorded_fields(applied: Sequence[Any]) -> dict[str, dict[str, object]]:
    """The fields of the objects in the manifests, for a later comparison. applied: as in `Subject`."""
    return {
        name: {path: e if _is_amount(e) else _hash(e)[: len("#") + HASH_DIGITS] for path, e in fields.items()}
        for name, fields in _masked_fields(applied).items()
    }


def _objects(applied: Sequence[Any]) -> dict[str, Any]:
    from clusterproof.models.kubernetes.api.refs import Ref
    from clusterproof.models.kubernetes.api.written import plain

    return {
        f"{Ref.to(each)} (applied later)" if number else str(Ref.to(each)): plain(each.node)
        for number, manifests in enumerate(applied)
        for each in manifests.written
    }


def _masked_fields(applied: Sequence[Any]) -> Recorded:
    """Of a text with masks, only the other words count, because a trace that embeds it has masked it before."""
    from clusterproof.models.kubernetes.api.masks import NUMBERED_MASK
    from clusterproof.models.kubernetes.manifests.masking.objects import masked_objects
    from clusterproof.models.kubernetes.manifests.secret_values import MASK, SecretValues

    def without_masks(value: object) -> object:
        rest, masks = NUMBERED_MASK.subn("", str(value))
        return " ".join(re.findall(r"\w+", rest)) or MASK if masks else value

    objects, secrets = _objects(applied), SecretValues({value for each in applied for value in each.secret_values})
    secrets.keep_referenced_keys(each.node for manifests in applied for each in manifests.written)
    return {
        name: {NUMBERED_MASK.sub(MASK, path): without_masks(value) for path, value in _leaves("", masked)}
        for name, masked in zip(objects, masked_objects([*objects.values()], secrets), strict=True)
    }


def changes_since(recorded: object, applied: Sequence[Any]) -> str:
    """Describe the changes in one line; empty if nothing has, or if the trace does not contain the old values."""
    if not (recorded and isinstance(recorded, Mapping) and all(isinstance(e, Mapping) for e in recorded.values())):
        return ""
    unmasked = {name: dict(_leaves("", each)) for name, each in _objects(applied).items()}
    lines = [*_changes(recorded, _masked_fields(applied), unmasked)]
    more = [f"and {len(lines) - MAX_LISTED} more"] if len(lines) > MAX_LISTED else []
    return "; ".join([*lines[:MAX_LISTED], *more])


def _changes(then: Recorded, now: Recorded, unmasked: Recorded) -> Iterator[str]:
    """Earlier releases have recorded the hashes of unmasked texts."""
    for name in dict.fromkeys((*then, *now)):
        if name not in now:
            yield f"{name} is gone"
        elif name not in then:
            yield f"{name} is new"
        else:
            for path in dict.fromkeys((*then[name], *now[name])):
                before, after = then[name].get(path), now[name].get(path)
                hashes = map(_hash, (after, unmasked[name].get(path)))
                if before != after and not (_is_hash(before) and any(each.startswith(str(before)) for each in hashes)):
                    yield f"{name}: {path} {_describe(before, after)}"


def _describe(before: object, after: object) -> str:
    if before is None or after is None:
        return "is new" if before is None else "is gone"
    if _is_hash(before) or not _is_amount(after):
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


def _is_amount(value: object) -> bool:
    return not isinstance(value, str) or bool(_AMOUNT.fullmatch(value))


def _hash(value: object) -> str:
    return f"#{hashlib.sha256(str(value).encode(errors='replace')).hexdigest()}"


def _is_hash(value: object) -> bool:
    return isinstance(value, str) and value.startswith("#")
