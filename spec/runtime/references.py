"""Finds the slots that prevent the reuse of each id of a Table."""

from collections.abc import Mapping, Sequence
from typing import Any

from clusterproof.runtime.records import types_in
from clusterproof.runtime.shapes import Shape
from clusterproof.runtime.slot_roles import Slot


def link_references(root: Shape, slots: Sequence[Slot], ids_in: Mapping[int, frozenset[Any]], *, is_own: bool) -> None:
    """Give each entry of a Table its `references`. The other arguments are as in `Schema`."""
    holders: dict[Any, list[int]] = {}
    about: dict[tuple[Any, Any], list[int]] = {}
    tables = []
    for shape in root.walk():
        if shape.kind in ("table", "set"):
            for key, child in shape.children.items():
                about.setdefault((shape.key_type, key), []).append(child.slot)
        if shape.kind == "table":
            tables.append(shape)
    for table in tables:
        if table.key_type not in holders:
            holders[table.key_type] = [
                slot
                for slot, ids in ids_in.items()
                if (_can_hold(slots[slot], table.key_type) if is_own else table.key_type in ids)
            ]
        for key, entry in table.children.items():
            inside = {below.slot for below in entry.walk()}
            yes_no = [(s, False) for s in about[table.key_type, key] if s not in inside]
            named = [(s, True) for s in holders[table.key_type] if s not in inside]
            entry.references = tuple(yes_no + named)


def _can_hold(slot: Slot, id_type: Any) -> bool:
    """Whether a user's slot keeps ids of a type in use. A plain `str` and a NewType of it do so both ways."""
    is_text = getattr(id_type, "__supertype__", None) is str
    return any(
        hint == id_type or (is_text and hint is str) or (id_type is str and getattr(hint, "__supertype__", 0) is str)
        for hint in types_in(slot.hint)
    )
