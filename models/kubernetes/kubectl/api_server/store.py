"""A run as the API server stores it: the objects after each step."""

from collections.abc import Callable, Mapping
from threading import RLock
from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_server.resources import Resource
from clusterproof.models.kubernetes.kubectl.printers.table import ApiObject

Key = tuple[str, str]
"""Namespace and name."""
Objects = Mapping[Key, ApiObject]

MAX_KEPT = 100
"""How many lists of objects are kept for the next request."""


@define(eq=False, kw_only=True)
class RunStore:
    """The objects after each step of a run, cached and thread-safe. Step 0 is the start."""

    last: int
    """The number of the last step."""
    instant_after: Callable[[int], Instant]
    """Gives the instant after a step."""
    _instants: dict[int, Instant] = field(init=False, factory=dict)
    _objects: dict[tuple[str, int], Objects] = field(init=False, factory=dict)
    _lock: Any = field(init=False, factory=RLock)

    def instant(self, step: int) -> Instant:
        """The moment after a step."""
        with self._lock:
            if step not in self._instants:
                self._instants[step] = self.instant_after(step)
            return self._instants[step]

    def objects(self, resource: Resource, step: int) -> Objects:
        """The objects of a kind after a step."""
        asked = resource.path(), step
        with self._lock:
            if asked not in self._objects:
                if len(self._objects) == MAX_KEPT:
                    self._objects.clear()
                self._objects[asked] = {key_of(one): one for one in resource.listed(self.instant(step))}
            return self._objects[asked]


def key_of(one: ApiObject) -> Key:
    """The key of an object in the store."""
    return one["metadata"].get("namespace", ""), one["metadata"]["name"]


def revision_of(step: int) -> str:
    """The resourceVersion of everything after a step: its number plus 1, because 0 has a meaning of its own."""
    return str(step + 1)


def revised(one: ApiObject, step: int) -> ApiObject:
    """The object with the resourceVersion of a step."""
    return {**one, "metadata": {**one["metadata"], "resourceVersion": revision_of(step)}}
