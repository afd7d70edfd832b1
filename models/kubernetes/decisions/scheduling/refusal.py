"""The answer of a filter that refuses a node."""

from typing import Self


class Refusal(str):
    """Upstream's text, with what code needs to know about it, so that nothing has to read the text."""

    __slots__ = ("fields", "is_unresolvable", "parts")
    fields: tuple[str, ...]
    """The fields of the pod's spec that caused it; none if other pods or their number did."""
    is_unresolvable: bool
    """Whether removing other pods would not help. Source: the Filter methods of the plugins"""
    parts: tuple[str, ...]
    """The reasons that the scheduler counts separately."""

    def __new__(cls, *parts: str, fields: tuple[str, ...] = (), is_unresolvable: bool = False) -> Self:
        """Create a refusal from one reason, or from several of one node."""
        made = super().__new__(cls, ", ".join(parts))
        made.parts, made.fields, made.is_unresolvable = parts, fields, is_unresolvable
        return made
