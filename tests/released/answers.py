"""Reads what commands write for other programs."""

import json
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

from support.harness.commands import Ran


def read_json(file: str) -> Any:
    """Return the content of a file, such as one in SARIF."""
    return json.loads(Path(file).read_bytes())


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


def paths_in(value: Any, above: str = "") -> Iterator[str]:
    """Yield the path of each key in some JSON, such as `cells[].verdict`."""
    if isinstance(value, list):
        for each in value:
            yield from paths_in(each, f"{above}[]")
    elif isinstance(value, dict):
        for key, each in value.items():
            path = f"{above}.{key}" if above else key
            yield path
            yield from paths_in(each, path)
