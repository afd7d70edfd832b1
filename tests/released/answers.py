"""Reads what commands write for other programs."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from support.harness.commands import Ran


def read_json(file: str) -> Any:
    """Return the content of a file, such as one in SARIF."""
    return json.loads(Path(file).read_bytes())


def assert_keys(found: Mapping[str, Any], keys: str) -> None:
    """Assert that a value is an object with these keys. More keys are fine."""
    assert isinstance(found, Mapping)
    assert {*keys.split()} <= {*found}, f"missing: {sorted({*keys.split()} - {*found})}"


def assert_keys_of_each(found: list[Mapping[str, Any]], keys: str) -> None:
    """Assert that a value is a list that has objects, and that all of them have these keys."""
    assert isinstance(found, list)
    assert found
    for each in found:
        assert_keys(each, keys)


def values(objects: Iterable[Mapping[str, Any]], key: str) -> set[Any]:
    """Return the values that the objects have for a key."""
    return {each[key] for each in objects}


def rows(objects: Iterable[Mapping[str, Any]], keys: str) -> set[tuple[Any, ...]]:
    """Return the values that each object has for several keys."""
    return {tuple(each[key] for key in keys.split()) for each in objects}


def services(ran: Ran) -> dict[str, Any]:
    """Return the Services of a drill, by their names without the kind."""
    return {each["name"].partition("/")[2]: each for each in ran.data["services"]}


def pods_of_services(ran: Ran) -> dict[str, int]:
    """Return how many pods each of these Services has."""
    return {name: each["pods"] for name, each in services(ran).items()}


def verdicts(ran: Ran) -> dict[tuple[str, str], str]:
    """Return the verdict of each cell."""
    return {key: each["verdict"] for key, each in ran.cells.items()}


def refuted(ran: Ran) -> set[tuple[str, str]]:
    """Return the workload and the event of each refuted cell."""
    return {key for key, verdict in verdicts(ran).items() if verdict == "REFUTED"}
