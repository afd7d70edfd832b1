"""The schemas of objects: those of custom resource definitions, and those of the built-in types.

built_in.json describes the built-in types. tests/observed/record_api_types.py writes it from a real API server.
Its own keyword `needs` has the fields whose absence that server refuses, which are not those of `required`.
"""

import json
from collections.abc import Iterable, Mapping, Sequence
from functools import cache, cached_property
from pathlib import Path

from clusterproof.models.kubernetes.api.rest.values import Body, Json


@cache
def built_in() -> Body:
    """The version of the API server, its resources by API version, and its types by name."""
    found: Body = json.loads(Path(__file__).with_name("built_in.json").read_text(encoding="utf-8"))
    return found


class Schema:
    """An OpenAPI schema. Its parts are read when they are first needed."""

    def __init__(self, written: Mapping[str, Json]) -> None:
        self.name: str = written.get("ref", "")
        """The name of a built-in type, such as core.v1.Container."""
        own = {key.removeprefix("x-kubernetes-"): value for key, value in written.items()}
        self.rules: Body = built_in()["types"][self.name] | own if self.name else own
        """The keywords, without the prefix `x-kubernetes-`."""
        self.type: str = self.rules.get("type", "")
        self.keeps_unknown: bool = self.rules.get("preserve-unknown-fields", False)
        self.list_type: str = self.rules.get("list-type", "atomic")
        self.is_atomic_map: bool = self.rules.get("map-type") == "atomic"

    @cached_property
    def fields(self) -> Mapping[str, Schema]:
        """The schemas of an object's named fields."""
        return {name: Schema(each) for name, each in (self.rules.get("properties") or {}).items()}

    @cached_property
    def values(self) -> Schema | None:
        """The schema of a map's values; None if it is no map."""
        written = self.rules.get("additionalProperties")
        return Schema(written) if isinstance(written, dict) else ANYTHING if written else None

    @cached_property
    def items(self) -> Schema:
        """The schema of a list's items."""
        return Schema(self.rules["items"]) if "items" in self.rules else ANYTHING

    @property
    def other_fields(self) -> Mapping[str, Sequence[int]]:
        """The fields that only other versions than the recorded one have, each with these minor versions."""
        found: Mapping[str, Sequence[int]] = self.rules.get("other-fields", {})
        return found

    def at(self, steps: Iterable[str | int]) -> Schema:
        """The schema to which some keys and indexes lead."""
        schema = self
        for step in steps:
            schema = schema.items if schema.type == "array" else schema.field(str(step))
        return schema

    def field(self, name: str) -> Schema:
        """The schema of a field or of a map's value; a field that it does not describe may hold anything."""
        return self.fields.get(name) or self.values or ANYTHING


ANYTHING = Schema({"preserve-unknown-fields": True})


@cache
def built_in_schema(name: str) -> Schema:
    """The schema of a type such as meta.v1.ObjectMeta."""
    return Schema({"ref": name})
