"""The parameters of the user's commands, such as `replicas: 2..4`."""

import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.quantity import cpu_millicores
from clusterproof.models.kubernetes.api.yaml_nodes import ListNode
from clusterproof.models.kubernetes.decisions.deletion import PropagationPolicy
from clusterproof.models.kubernetes.manifests.errors import quoted
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.limits import MAX_REPLICAS

MAX_MILLICORES = 1_000_000
"""The limit for the CPU demand of a workload."""

_RANGE = re.compile(r"([0-9]{1,4})(?:\.\.([0-9]{1,4}))?", re.ASCII)


@frozen(kw_only=True)
class Parameter:
    """A parameter of a command, besides its object."""

    name: str
    """Its name in check files."""
    schema: Mapping[str, object]
    """The JSON Schema of its values in check files."""
    field: str
    """The field of `ActionChoice` that stores it."""
    read: Callable[[Fields], Any]
    """Reads the value of that field from a check file. Raises ManifestError."""
    defaults: tuple[Any, ...]
    """The values of the field that count as not given."""
    values: Callable[[Any], tuple[Any, ...]] = tuple
    """Converts the field to the values that the scope allows. Raises ValueError."""
    report: Callable[[Sequence[Any]], str] = lambda _: ""
    """Formats these values, as text after the name of the object."""
    without_it: str = ""
    """The command's behaviour if the parameter is not given."""
    is_needed: bool = False
    """Whether the parameter is required."""


def _sizes(fields: Fields) -> tuple[int, ...]:
    if isinstance(fields.node.entries["replicas"].node, ListNode):
        sizes = fields.integers("replicas")
        if not sizes or not all(0 <= each <= MAX_REPLICAS for each in sizes):
            fields.fail("replicas", f"is {list(sizes)}; write one or more numbers from 0 to {MAX_REPLICAS}")
        return tuple(dict.fromkeys(sizes))
    text = str(fields.integer_or_text("replicas"))
    match = _RANGE.fullmatch(text)
    if match is None:
        raise fields.error(f"replicas is {text!r}; write a number such as 3, or a range such as 2..4")
    low, high = int(match[1]), int(match[2] or match[1])
    if low > high:
        fields.fail("replicas", f"is {text!r}; write the smaller number first")
    if high > MAX_REPLICAS:
        fields.fail("replicas", f"is {text!r}, and at most {MAX_REPLICAS} can be checked; write fewer")
    return tuple(range(low, high + 1))


def _millicores(fields: Fields) -> tuple[int, ...]:
    """The possible CPU demands of a workload: one quantity, or a list."""
    levels = []
    for text in fields.scalars("cpu"):
        try:
            level = cpu_millicores(text)
        except ValueError as error:
            fields.fail("cpu", f"{quoted(text)} {error}")
        if not 0 <= level <= MAX_MILLICORES:
            fields.fail("cpu", f"is {quoted(text)}; write 0 to {MAX_MILLICORES // 1000} cores")
        levels.append(level)
    return tuple(dict.fromkeys(levels))


CASCADES = {policy.value.lower(): policy for policy in PropagationPolicy}
"""The values of `kubectl delete --cascade`; the first is the default."""


def _policies(cascade: str) -> tuple[PropagationPolicy, ...]:
    """Raises ValueError for a value that kubectl does not know."""
    if cascade and cascade not in CASCADES:
        raise ValueError(f"{cascade!r} is unknown; write {', '.join(CASCADES)}")
    return (CASCADES[cascade or "background"],)


def _cascade_flag(policies: Sequence[PropagationPolicy]) -> str:
    words = [policy.value.lower() for policy in policies]
    return "" if words in ([], ["background"]) else f" with --cascade={' or '.join(words)}"


def _listed(values: Sequence[int], unit: str = "") -> str:
    return ", ".join(f"{value}{unit}" for value in values)


_QUANTITY = {"type": ["number", "string"], "minimum": 0, "pattern": r"^([0-9]+\.?[0-9]*|\.[0-9]+)([numk]|[KMGTPE]i?)?$"}

REPLICAS = Parameter(
    name="replicas",
    schema={
        "anyOf": [
            {"type": "integer", "minimum": 0},
            {"type": "string", "pattern": r"^[0-9]{1,4}(\.\.[0-9]{1,4})?$"},
            {"type": "array", "items": {"type": "integer", "minimum": 0}, "minItems": 1},
        ]
    },
    field="sizes",
    read=_sizes,
    defaults=((),),
    report=lambda sizes: f" to {_listed(sorted(sizes))}",
    is_needed=True,
)
CPU = Parameter(
    name="cpu",
    schema={"anyOf": [_QUANTITY, {"type": "array", "items": _QUANTITY, "minItems": 1}]},
    field="sizes",
    read=_millicores,
    defaults=((),),
    report=lambda levels: f" to {_listed(levels, 'm')}",
    is_needed=True,
)
TO_REVISION = Parameter(
    name="to_revision",
    schema={"type": "integer", "minimum": 1},
    field="to_revision",
    read=lambda fields: fields.integer("to_revision", 1, minimum=1),
    defaults=(0,),
    values=lambda revision: (revision,),
    report=lambda revisions: f" to revision {_listed(revisions)}",
    without_it="roll back to the last revision but one",
)
CASCADE = Parameter(
    name="cascade",
    schema={"enum": list(CASCADES)},
    field="cascade",
    read=lambda fields: fields.choice("cascade", tuple(CASCADES), ""),
    defaults=("", "background"),
    values=_policies,
    report=_cascade_flag,
    without_it="delete in the background",
)
ONLY_IF_DOWN = Parameter(
    name="only_if_down",
    schema={"type": "boolean"},
    field="only_if_down",
    read=lambda fields: fields.boolean("only_if_down", default=False),
    defaults=(False,),
    without_it="act whether the machine is up or down",
)
