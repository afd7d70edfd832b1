"""Lets a record show itself in a notebook."""

from __future__ import annotations

from importlib import import_module


class Displayed:
    """A record that Jupyter and other notebooks display as verdicts and pictures."""

    __slots__ = ()

    def _repr_html_(self) -> str:
        # Notebooks ask the object itself. The renderer imports the records, so they know only its name.
        return str(import_module("clusterproof.checker.render.notebook").notebook_html(self))
