"""Builds objects without empty fields, as in the API's JSON."""

from typing import Any


def given(**fields: Any) -> dict[str, Any]:
    """The fields with a value: not None, and not an empty text, list or mapping."""
    return {name: value for name, value in fields.items() if value is not None and value not in ("", [], {}, ())}


def counted(**counters: int) -> dict[str, int]:
    """The counters that are not 0."""
    return {name: count for name, count in counters.items() if count}


def strategy(kind: str, **limits: Any) -> dict[str, Any]:
    """The update strategy of a workload. Only a rolling update has limits."""
    return given(type=kind, rollingUpdate=given(**limits) if kind == "RollingUpdate" else None)
