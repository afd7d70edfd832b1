"""Refuses a text that a user's function takes for an id of a built-in model, although no such id has that name.

A model invents names, and these vary with the question. A comparison with another name is only false, so an action
would never happen, and a claim about that object would be proved.
"""

import re
from collections.abc import Collection, Iterator, Sequence
from functools import cached_property
from string import digits
from typing import Any

from clusterproof.data_classes import define, frozen
from clusterproof.errors import UncheckableError
from clusterproof.groups import grouped
from clusterproof.runtime.declared_types import texts_in
from clusterproof.runtime.records import own_fields
from clusterproof.runtime.shapes import Shape
from clusterproof.runtime.slot_roles import Slot
from clusterproof.runtime.source_lines import at
from clusterproof.wording import listed


@frozen
class IdType:
    """What a model says about one type of its ids."""

    noun: str
    advice: str
    mistaken_for: tuple[Any, ...] = ()
    """If other questions have further ids of this type, only the ids of these types are certainly wrong."""


ID_TYPES: dict[Any, IdType] = {}
"""The id types whose names a model invents."""


@define(eq=False, slots=False)
class ModelIds:
    """The ids in a state."""

    root: Shape

    @cached_property
    def _universes(self) -> dict[Any, Sequence[Any]]:
        """The ids of each type in any collection. The user's own collections add none to the types of the model."""
        own = own_fields(self.root.cls)
        collections = (each for each in self.root.walk() if each.key_type is not None)
        known = (e for e in collections if e.key_type not in ID_TYPES or re.split(r"\W", e.path)[0] not in own)
        pairs = dict.fromkeys((shape.key_type, key) for shape in known for key in shape.children)
        return {**grouped(pairs)}

    def refuse_compared(self, one: str, others: Collection[str]) -> None:
        """Raise UncheckableError if an id is looked for among texts that cannot be what their author means."""
        for ids, kind in self._types_of(one):
            missing = sorted(each for each in others if each not in ids)
            if kind.mistaken_for:
                missing = [e for e in missing if self._is_mistaken(e, kind)]
            elif len(missing) < len(others):  # code may serve several namings, but `worker-2` belongs to `worker-1`
                missing = [e for e in missing if any(e.rstrip(digits) == known.rstrip(digits) for known in ids)]
            if missing:
                problem = f"the {kind.noun} {one} is compared with {missing[0]!r}, but there are only {listed(ids)}"
                raise UncheckableError(f"{problem}.\n  {kind.advice}")

    def refuse_looked_up(self, text: str, members: Sequence[Any]) -> None:
        """The same for a text that is looked for among ids."""
        if members and all(type(each) is str and any(self._types_of(each)) for each in members):
            self.refuse_compared(min(members), [text])

    def refuse_matched(self, one: str, method: str, parts: tuple[Any, ...]) -> None:
        """Raise UncheckableError if `startswith` or `endswith` is false for all ids of that type."""
        for ids, kind in self._types_of(one):
            if not (kind.mistaken_for or any(getattr(each, method)(*parts) for each in ids)):
                problem = f"no {kind.noun} has a name that matches {parts[0]!r}; there are only {listed(ids)}"
                raise UncheckableError(f"{problem}.\n  {kind.advice}")

    def refuse_stored(self, slot: Slot, value: Any, line: str) -> None:
        """Raise UncheckableError if a text stands where the type of a field wants an id."""
        for text, wanted in texts_in(value, slot.hint):
            kind, ids = ID_TYPES.get(wanted), self._universes.get(wanted, ())
            if kind and ids and not kind.mistaken_for and text not in ids:
                problem = f"{slot.path} gets {text!r} for a {kind.noun}, but there are only {listed(ids)}"
                raise UncheckableError(f"{problem}.\n  {kind.advice}{at(line)}")

    def _is_mistaken(self, text: str, kind: IdType) -> bool:
        """Whether a text names an object of another type, as `web` and `Deployment/web` do."""
        names = text, text.partition("/")[2]
        return any(name in self._universes.get(hint, ()) for hint in kind.mistaken_for for name in names)

    def _types_of(self, text: str) -> Iterator[tuple[Sequence[str], IdType]]:
        """The types that have a text, unless it also names something else, as `worker-1` may name a pod."""
        having = [hint for hint, ids in self._universes.items() if text in ids]
        if all(hint in ID_TYPES or getattr(hint, "__supertype__", None) in ID_TYPES for hint in having):
            yield from ((self._universes[hint], ID_TYPES[hint]) for hint in having if hint in ID_TYPES)
