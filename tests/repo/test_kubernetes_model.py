"""The manual lists the assumptions that every check prints, and the components name their sources."""

import sys

from support.harness.checkout import Checkout

from clusterproof.models.kubernetes.cluster import COMPONENTS
from clusterproof.models.kubernetes.explain.assumptions import ALWAYS

BEGIN, END = "<!-- assumptions -->\n", "<!-- /assumptions -->"


def page(checkout: Checkout) -> str:
    """Return the page."""
    return (checkout.root / "docs/explanation/what-a-proof-covers.md").read_text(encoding="utf-8")


def test_the_assumptions_are_those_that_are_printed(checkout: Checkout) -> None:
    """The table has exactly the assumptions that every check prints, with what each can hide."""
    table = page(checkout).partition(BEGIN)[2].partition(END)[0]
    rows = [line.strip("| ").split(" | ") for line in table.strip().splitlines()[2:]]

    assert tuple(says for says, _ in rows) == ALWAYS


def test_every_component_names_its_source() -> None:
    """The docstring of each file with actions names its source, unless Kubernetes has no such component."""
    modules = {action.function.__module__ for component in COMPONENTS for action in component.actions}

    without = {name.rpartition(".")[2] for name in modules if "Source" not in (sys.modules[name].__doc__ or "")}

    assert without == {"application", "faults", "needs"}
