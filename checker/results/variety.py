"""The fields with the most different values. If a search cannot end, these tell the user what to make smaller."""

import math
from collections.abc import Iterator

from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.runtime.schema import Schema
from clusterproof.runtime.shapes import Shape

MAX_FIELDS = 3

MIN_SHARE = 0.2
"""A field is named only if it has this share of the bits of the largest one."""


@frozen
class FieldVariety:
    """A field of the state, without ids, and the values that a search has seen in it."""

    name: str
    values: tuple[int, ...]
    """The number of values of each of its slots that has had several."""

    @property
    def bits(self) -> float:
        """The logarithm of the number of combinations of these values."""
        return sum(map(math.log2, self.values))

    def __str__(self) -> str:
        """The field with its values.

        >>> print(FieldVariety("log", (2998,)), "and", FieldVariety("servers.term", (7, 7, 6)))
        log (2,998 values) and servers.term (up to 7 values for each of 3 ids)
        """
        most = f"{max(self.values):,} values"
        several = f"up to {most} for each of {len(self.values):,} ids"
        return f"{self.name} ({several if len(self.values) > 1 else most})"


def most_varied(schema: Schema) -> tuple[FieldVariety, ...]:
    """The fields that allow the most combinations, by the values that functions have given them so far."""
    sizes = ((name, len(schema.decode[slot])) for name, slot in _slots(schema.root, ()))
    counts = grouped((name, size) for name, size in sizes if size > 1)
    fields = sorted((FieldVariety(name, tuple(own)) for name, own in counts.items()), key=lambda each: -each.bits)
    return tuple(each for each in fields[:MAX_FIELDS] if each.bits >= MIN_SHARE * fields[0].bits)


def _slots(shape: Shape, names: tuple[str, ...]) -> Iterator[tuple[str, int]]:
    if shape.slot >= 0:
        yield ".".join(names), shape.slot
    for key, child in shape.children.items():
        yield from _slots(child, (*names, key) if shape.kind == "object" else names)
