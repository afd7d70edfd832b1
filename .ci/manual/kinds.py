"""The table of docs/reference/operator-kinds.md."""

import re

from clusterproof.models.kubernetes.manifests.operator_kinds.table import OperatorKind, table_of
from manual import table


def built_in() -> None:
    """Print each kind of kinds.yaml with the Services that its operator makes, and with what a drill knows of it."""
    table(
        ["kind", "Services", "has"],
        ([f"`{each.kind}.{each.group}`", _services(each), _features(each)] for each in table_of().values()),
    )


def _services(kind: OperatorKind) -> str:
    """The names, in which `$(metadata.namespace|default)` becomes NAMESPACE."""
    names = (str(each["name"]) for each in kind.parts["services"])
    shown = (re.sub(r"\$\((?:metadata\.)?(\w+)[^)]*\)", lambda found: found[1].upper(), name) for name in names)
    return ", ".join(f"`{name}`" for name in shown)


def _features(kind: OperatorKind) -> str:
    found = {
        "leader": any("leader" in each for each in kind.parts["services"]),
        "quorum": any("quorum" in each for each in kind.parts["workloads"]),
        "PodDisruptionBudget": bool(kind.parts["budgets"]),
    }
    return ", ".join(name for name, holds in found.items() if holds)
