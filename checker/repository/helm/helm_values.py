"""Merges and sets values as Helm does, for Flux, which does both before Helm sees them.

Source: https://helm.sh/docs/intro/using_helm/#the-format-and-limitations-of---set and Helm's pkg/strvals
"""

import re
from collections.abc import Sequence
from typing import Any, cast

from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.resources import Resource

MAX_INDEX = 65_536
"""Helm's limit."""

Key = Sequence[str | int]

_TEXT = r"(?:[^\\%s]|\\.)*+"
_ASSIGNMENT = re.compile(rf"({_TEXT % '=,'})=(?:{{({_TEXT % '}'})}}|({_TEXT % ','}))(?:,|\Z)", re.DOTALL)
_KEY_PART = re.compile(r"\.?((?:[^\\.\[]|\\.)++)|\[(\d{1,9})]")
_WORDS = {"true": True, "false": False, "null": None}


def as_values(document: Resource) -> Resource:
    """A document of values. Raises ManifestError if it is neither empty nor a mapping, because Helm refuses that."""
    if isinstance(document.value(), dict | None):
        return document
    advice = "write lines such as `replicas: 2`, with an ordinary space after the colon"
    raise ManifestError(document.file, document.node.line, "values", f"must be a mapping; {advice}")


def merged_values(below: Any, above: Any) -> Any:
    """Mappings are merged, and all else is replaced. null stays, so that it removes the chart's default later."""
    if not (isinstance(below, dict) and isinstance(above, dict)):
        return above
    first, second = cast("dict[str, Any]", below), cast("dict[str, Any]", above)
    return {**first, **{key: merged_values(first.get(key), each) for key, each in second.items()}}


def assignments(text: str, *, as_strings: bool = False) -> list[tuple[Key, object]]:
    """The keys and values of the argument of `--set`. Raises ValueError, whose text has no value.

    >>> assignments("a.b[1]=2,c={x,true},d=007")
    [(['a', 'b', 1], 2), (['c'], ['x', True]), (['d'], '007')]
    """
    found: list[tuple[Key, object]] = []
    typed, position = _unescaped if as_strings else _typed, 0
    while position < len(text):
        match = _ASSIGNMENT.match(text, position)
        if match is None:
            raise ValueError("a comma is not followed by KEY=VALUE")
        key, items, single = match.groups()
        value = typed(single) if items is None else [*map(typed, re.findall(f"({_TEXT % ','}),", f"{items},"))]
        found.append((key_of(key), value))
        position = match.end()
    return found


def key_of(text: str) -> Key:
    """The parts of a key such as `a.b[1]`. Raises ValueError."""
    parts = [int(index) if index else _unescaped(name) for name, index in _KEY_PART.findall(text)]
    if _KEY_PART.sub("", text) or not parts or isinstance(parts[0], int):
        raise ValueError("a key has another form than a.b[1].c")
    if sum(each for each in parts if isinstance(each, int)) > MAX_INDEX:
        raise ValueError(f"an index is above {MAX_INDEX:,}")
    return parts


def set_value(values: Any, key: Key, value: object) -> None:
    """Set one key in place. The other items of a list stay."""
    for part, following in zip(key, (*key[1:], None), strict=True):
        if isinstance(part, int):
            values += [None] * (part + 1 - len(values))
        kind = list if isinstance(following, int) else dict
        if following is None:
            values[part] = value
        elif not isinstance(values[part] if isinstance(part, int) else values.get(part), kind):
            values[part] = kind()
        values = values[part]


def _typed(text: str) -> object:
    plain = _unescaped(text)
    return (
        int(plain) if re.fullmatch(r"0|([+-]\d|[1-9])\d{0,17}", plain, re.ASCII) else _WORDS.get(plain.lower(), plain)
    )


def _unescaped(text: str) -> str:
    return re.sub(r"\\(.)", r"\1", text, flags=re.DOTALL)
