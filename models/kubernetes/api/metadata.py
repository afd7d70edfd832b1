"""The parts that all objects share: names, labels, and their place in the files."""

import os
from collections.abc import Mapping
from pathlib import Path

from attrs import Factory

from clusterproof.data_classes import frozen

IntOrPercent = int | str
"""An int, or a percentage such as "25%" (intstr.IntOrString)."""

Labels = Mapping[str, str]


_BUILT_IN = str(Path(__file__).parents[1] / "builtin") + os.sep
"""Manifests of built-in examples are named without the folder of the installed package."""


@frozen
class Source:
    """The place of an object in the user's YAML."""

    file: str
    line: int
    key: str = ""
    """The key to set, if the file holds the values of a chart."""
    is_copied: bool = False
    """Whether the field is a plain copy of the value of this key, and not computed from it."""

    @property
    def has_lines(self) -> bool:
        """Whether its line means anything. Nobody can look up a line of what a cluster answered."""
        return not self.file.startswith("--live")

    def __str__(self) -> str:
        if not self.has_lines:
            return self.file
        return f"{self.file.removeprefix(_BUILT_IN)}:{self.line}"


@frozen(kw_only=True)
class ObjectMeta:
    """Standard object metadata, as far as the model uses it."""

    name: str
    namespace: str = "default"
    labels: Labels = Factory(dict)
    annotations: Labels = Factory(dict)
    finalizers: tuple[str, ...] = ()


@frozen(kw_only=True)
class Requirement:
    """One expression of a label selector or node selector term."""

    key: str
    operator: str
    """In, NotIn, Exists or DoesNotExist; for nodes also Gt or Lt."""
    values: tuple[str, ...] = ()


@frozen(kw_only=True)
class LabelSelector:
    """matchLabels and matchExpressions, which must all be true; an empty selector selects everything."""

    match_labels: Labels = Factory(dict)
    match_expressions: tuple[Requirement, ...] = ()
