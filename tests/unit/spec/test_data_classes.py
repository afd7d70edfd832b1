"""Classes made by `data_classes` behave as attrs' own."""

from typing import Any

import attrs
import pytest

from clusterproof import data_classes


def made_by(module: Any) -> list[Any]:
    """Return objects of the same classes, made by the decorators of a module."""

    @module.frozen(kw_only=True)
    class Pod:
        name: str
        labels: dict[str, str] = attrs.Factory(dict)
        secret: str = attrs.field(default="", repr=False)

    @module.define
    class Node:
        pods: list[Any] = attrs.field(factory=list)
        ready: bool = attrs.field(init=False)

    @module.frozen
    class Zone:
        name: str

        def __repr__(self) -> str:
            return f"zone {self.name}"

    @module.frozen
    class Region(Zone):
        zones: tuple[Zone, ...] = ()

    node = Node([Pod(name="web", labels={"app": "web"}, secret="x")])
    node.pods.append(node)
    return [node, Zone("a"), Region("b", (Zone("a"),))]


def test_objects_are_shown_as_by_attrs() -> None:
    """The text of an object is that of attrs, also with hidden or missing fields, cycles and an own `__repr__`."""
    assert [*map(repr, made_by(data_classes))] == [*map(repr, made_by(attrs))]


def test_frozen_objects_stay_frozen() -> None:
    """An object of a frozen class refuses assignments."""
    with pytest.raises(attrs.exceptions.FrozenInstanceError):
        made_by(data_classes)[1].name = "b"
