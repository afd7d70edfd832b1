"""The parsed arguments as records, which a command evolves for each target, environment and version."""

import argparse
from collections.abc import Sequence
from typing import Any

from attrs import fields_dict

from clusterproof.checker.reports.output_options import OutputOptions
from clusterproof.data_classes import frozen


@frozen(kw_only=True)
class InputOptions:
    """What is to be read. Each field is named like its option."""

    target: str = ""
    python: str = ""
    filename: Sequence[str]
    kustomize: Sequence[str]
    values: Sequence[str]
    environment: str
    live: bool
    context: str
    nodes: str
    cluster: str
    workers: str | None
    zones: str | None

    @classmethod
    def of(cls, options: argparse.Namespace, **own: Any) -> InputOptions:
        """The input of a command. own: the fields for which it has no option of that name."""
        return cls(**{name: value for name, value in (vars(options) | own).items() if name in fields_dict(cls)})

    @property
    def name(self) -> str:
        """What the user has typed for it."""
        return self.target or " ".join(self.filename)


@frozen(kw_only=True)
class Invocation:
    """What `prove`, `explore` or `drill` is to do with one target."""

    options: argparse.Namespace
    """As they were parsed. Read from here only what the other fields lack."""
    inputs: InputOptions
    outputs: OutputOptions
    began: float
    """The time limit counts from here, by `work_clock.now`."""
    has_manifests: bool = True
    """False if its folders have only specifications, so that nothing is read."""
