"""A change that a diagnosis suggests to the user, with the parts that reports need."""

import re
from typing import Any, Self

_PLACED = re.compile(r"([^:]+:[0-9]+): (\S+/\S+): (.*)", re.DOTALL)


class SuggestedChange(str):
    """A change as a record. It is also its own sentence, because diagnoses and trace files hold plain strings.

    >>> SuggestedChange("set it to 2", field="spec.replicas", object_name="Deployment/web", place="web.yaml:1")
    'web.yaml:1: Deployment/web: set it to 2'
    """

    __slots__ = ("adds_nodes", "field", "fixes", "object_name", "place", "summary", "text")

    text: str
    """The instruction, without the place and the object."""
    summary: str
    """The instruction without its patches, for a report that shows them as a diff."""
    field: str
    """The path of the field to change; empty if there is none in particular."""
    object_name: str
    place: str
    """The file and line of the object."""
    adds_nodes: bool
    """Whether more nodes would help, too."""
    fixes: tuple[Any, ...]
    """The patches that make the whole change, as the system's own records; empty if it is only a sentence."""

    def __new__(
        cls,
        text: str,
        field: str = "",
        object_name: str = "",
        place: str = "",
        adds_nodes: bool = False,
        fixes: tuple[Any, ...] = (),
        summary: str = "",
    ) -> Self:
        made = super().__new__(cls, ": ".join(filter(None, (place, object_name, text))))
        made.text, made.field, made.object_name, made.place = text, field, object_name, place
        made.adds_nodes, made.fixes = adds_nodes, fixes
        made.summary = summary or text
        return made

    def __getnewargs__(self) -> tuple[str, str, str, str, bool]:  # type: ignore[override]  # for pickle
        return self.text, self.field, self.object_name, self.place, self.adds_nodes

    @classmethod
    def of(cls, change: str) -> SuggestedChange:
        """The record of a change; a plain string, as trace files have it, may begin with its place and object."""
        if isinstance(change, SuggestedChange):
            return change
        found = _PLACED.fullmatch(change)
        return cls(found[3], object_name=found[2], place=found[1]) if found else cls(change)
