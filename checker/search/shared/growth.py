"""Finds a field that may grow without bound, to explain why a search hit a limit."""

from collections.abc import Sequence
from typing import Any

from clusterproof.notices import Notice, Place
from clusterproof.runtime.compiled import Compiled

MAX_NUMBERS, MAX_SIZES = 20, 8
"""A field is suspected if it has held more different integers, or collections of more different sizes."""


def growing_field(compiled: Compiled) -> Notice | None:
    """Advice to limit the field that grew most, as part of a reason; None if no field is suspected."""
    schema = compiled.schema
    varied = (slot for slot, known in zip(schema.slots, schema.decode, strict=True) if len(known) > MAX_SIZES)
    values = {slot.path: _growth(schema.decode[slot.number]) for slot in varied if slot.role == "value"}
    path = max(values, key=values.__getitem__, default="")
    advice = "if it never stops, limit it with require(...), or write System(constraint=...)"
    return Notice(f"{path} grows: {advice}", place=Place.GROWTH) if values.get(path) else None


def _growth(values: Sequence[Any]) -> int:
    """The number of different integers or sizes among the values; 0 if it is within the limits."""
    numbers = {value for value in values if type(value) is int}
    sizes = {len(value) for value in values if isinstance(value, (tuple, frozenset, str))}
    return max(len(numbers) if len(numbers) > MAX_NUMBERS else 0, len(sizes) if len(sizes) > MAX_SIZES else 0)
