"""Manifests in which one field is missing, null, empty or at an edge, made from the API server's OpenAPI schemas."""

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml
from attrs import frozen
from observed.control_plane import ControlPlane

Json = Any
MISSING = object()

NUMBERS = (-(2**31), -1, 0, 1, 1.0, 1.5, 101, 5000, 65536, 2**31 - 1, 2**31, 2**63 - 1, "1")
TEXTS = ("", "x", "Upper_case.1", "a b*", "0a", "a.b", "a/b", "a:b", "x" * 64, 1)
COUNTS = (-1, 0, 1.0, 70000, "", "0", "0%", "00%", "05%", "100%", "101%", "http", "Upper", True)
QUANTITIES = (-1, 0, 0.5, "", " 1 ", "1.", ".", "+", "m", "1e3", "1e-40", "1e40", "1K", "1Kb", "100Ei", "0.1m", True)
KEYS = ("", "a b", "Upper", "..a", "example.com/x", "kubernetes.io/x", "hugepages-2Mi", "pods", "ephemeral-storage")
BY_NAME: Mapping[str, tuple[Json, ...]] = {
    "clusterIP": ("None", "10.96.0.9"),
    "clusterIPs": (["None"], ["10.96.0.9"]),
    "externalIPs": (["192.0.2.1"],),
    "externalName": ("db.example.org.",),
    "matchLabelKeys": (["app"],),
    "mismatchLabelKeys": (["app"],),
    "schedule": ("@every 1.5h", "@every 90ms", "@every 0", "@every -5m", "@every 1x", "@daily ", " 0 0 * * *",
                 "+5 * * * *", "0 0 * * 7", "0 0 30 2 *", "*/0 * * * *", "0 0 ? JAN MON-FRI",
                 "TZ=UTC 0 0 * * *", ", * * * *"),
    "selectPolicy": ("Disabled",),
    "succeededIndexes": ("1,0", "0-9", "0,2-3"),
    "timeZone": ("Europe/Berlin",),
    "type": ("Utilization", "Value", "AverageValue", "External", "Percent", "PersistentVolumeClaim", "Pod"),
}  # fmt: skip
"""Values with a meaning of their own that the schemas do not list."""


@frozen
class Edge:
    """A manifest, the valid one that it was made from, and the change."""

    seed: Json
    manifest: Json
    change: str


def seeds() -> list[Json]:
    """Return a valid object of each kind."""
    return list(yaml.safe_load_all(Path(__file__).with_name("edge_seeds.yaml").read_text()))


def api_path(api_version: str) -> str:
    """Return where the API server has a group."""
    return f"apis/{api_version}" if "/" in api_version else f"api/{api_version}"


def edges(api_server: ControlPlane) -> Iterator[Edge]:
    """Yield the changes of all seeds."""
    groups: dict[str, Json] = {}
    for seed in seeds():
        path = api_path(seed["apiVersion"])
        if path not in groups:
            answer = api_server.session.get(f"{api_server.server}/openapi/v3/{path}", timeout=60)
            groups[path] = answer.json()["components"]["schemas"]
        version = seed["apiVersion"].rpartition("/")[2]
        schema = next(each for name, each in groups[path].items() if name.endswith(f".{version}.{seed['kind']}"))
        fields = {name: each for name, each in schema["properties"].items() if name not in ("apiVersion", "kind")}
        for change, manifest in _Changes(groups[path], set()).within({"properties": fields}, seed, 1):
            yield Edge(seed, manifest, f"{seed['kind']}/{seed['metadata']['name']} {change}")


@frozen
class _Changes:
    """Changes values. seen: the types and fields that have had all their edges in this seed."""

    schemas: Mapping[str, Json]
    seen: set[tuple[str, str]]

    def within(self, schema: Json, value: Json, depth: int) -> Iterator[tuple[str, Json]]:
        """Yield (change, changed value) below a value; depth: how many missing mappings may still be entered."""
        type_name, schema = self._resolved(schema)
        if isinstance(value, list):
            for index, item in enumerate(value):
                for change, new in self._of(schema["items"], "", item, depth):
                    yield (
                        f"[{index}]{change}",
                        [*value[:index], *([] if new is MISSING else [new]), *value[index + 1 :]],
                    )
        elif isinstance(value, dict):
            fields = schema.get("properties") or dict.fromkeys(list(value)[:1], schema.get("additionalProperties", {}))
            for name, field in fields.items():
                if name in value or (type_name, name) not in self.seen:
                    self.seen.add((type_name, name))
                    for change, new in self._of(field, name, value.get(name, MISSING), depth):
                        yield f".{name}{change}", {k: v for k, v in {**value, name: new}.items() if v is not MISSING}

    def _of(self, schema: Json, name: str, value: Json, depth: int) -> Iterator[tuple[str, Json]]:
        if value is not MISSING:
            yield " is missing", MISSING
        yield from ((f" = {new!r}", new) for new in (None, *self._values(schema, value), *BY_NAME.get(name, ())))
        if value is not MISSING:
            yield from self.within(schema, value, depth)
        elif depth and name != "status" and self._resolved(schema)[1].get("type") == "object":
            yield from self.within(schema, {}, depth - 1)

    def _values(self, schema: Json, value: Json) -> tuple[Json, ...]:
        type_name, schema = self._resolved(schema)
        if type_name.endswith(("Quantity", "IntOrString")):
            return QUANTITIES if type_name.endswith("Quantity") else COUNTS
        match schema.get("type"):
            case "integer":
                return NUMBERS
            case "string":
                return ("", "x", *schema["enum"]) if "enum" in schema else TEXTS
            case "boolean":
                return True, False, "true"
            case "array":
                empty = {"string": "", "integer": 0}.get(schema["items"].get("type"), {})
                return [], [None], [empty], {}, *(() if value is MISSING else ([*value, value[0]], [*value, None]))
        if "additionalProperties" not in schema:
            return {}, [], {**({} if value is MISSING else value), "unknown": 1}
        given = {} if value is MISSING else value
        return {}, [], {**given, "extra": None}, *({**given, key: text} for key in KEYS for text in ("1", "500m"))

    def _resolved(self, schema: Json) -> tuple[str, Json]:
        name = schema.get("allOf", [schema])[0].get("$ref", "").rpartition("/")[2]
        return name, {**self.schemas.get(name, {}), **schema}
