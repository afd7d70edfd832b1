"""The types of the arguments with which a test describes a cluster. `python_arguments.py` reads them."""

from collections.abc import Iterable, Mapping, Sequence
from os import PathLike
from typing import Any, Literal, TypedDict

from attrs import field

from clusterproof.checker.request.request import Budget
from clusterproof.data_classes import frozen
from clusterproof.docstrings import show_docstrings

FilePath = str | PathLike[str]


@frozen
class Chart:
    """The folder of a Helm chart, with values. The `helm` on the PATH renders it.

    `values` are nested as in a values file, or have dots as after --set: `{"image.tag": "v2"}`. They win over
    `values_files`. Helm ignores a misspelt value, unless the chart has a schema. `release` defaults to the chart's
    name. Outside a git repository, keep the chart and its values files below the folder of the test, or the files in
    the chart.
    """

    path: FilePath
    values: Mapping[str, Any] = field(factory=dict)
    values_files: FilePath | Sequence[FilePath] = field(default=(), kw_only=True)
    release: str = field(default="", kw_only=True)
    namespace: str = field(default="", kw_only=True)


Manifest = FilePath | Mapping[str, Any] | Chart
"""A file, a folder, several lines of YAML, an object as a dict, or a chart."""

ManifestsArgument = Manifest | Iterable[Manifest]


class Fault(TypedDict, total=False):
    """How often a fault may happen, and whether it is repaired: `{"budget": 1, "heals": False}`."""

    budget: Budget
    heals: bool


class _Parameters(TypedDict, total=False):
    budget: int
    cascade: Literal["background", "foreground", "orphan"]
    cpu: str | float | Sequence[str | float]
    only_if_down: bool
    replicas: int | str | Sequence[int]
    to_revision: int


class _ActionAsKey(_Parameters, total=False):
    apply: FilePath | Mapping[str, Any]
    cordon: str
    delete: str
    delete_namespace: str
    delete_node: str
    demand: str
    drain: str
    exclude_from_balancers: str
    replace_member: str
    rollout: str
    rollout_undo: str
    scale: str
    taint_out_of_service: str
    uncordon: str
    untaint_out_of_service: str


class _ActionAsValue(_Parameters, total=False):
    action: str
    object_name: str
    sizes: Sequence[int]


UserAction = _ActionAsKey | _ActionAsValue
"""`{"drain": "kind-worker"}` as in check files, or `{"action": "drain", "object_name": "kind-worker"}`.

The user may take the action at any moment, or never. `clusterproof list` shows all actions.
"""

show_docstrings(globals(), "UserAction")
