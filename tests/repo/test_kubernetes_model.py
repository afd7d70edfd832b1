"""docs/explanation/what-a-proof-covers.md names every component, and the assumptions that every check prints."""

from __future__ import annotations

from support.harness.checkout import Checkout

from clusterproof.models.kubernetes.cluster import COMPONENTS
from clusterproof.models.kubernetes.explain.assumptions import ALWAYS

BEGIN, END = "<!-- assumptions -->\n", "<!-- /assumptions -->"


def page(checkout: Checkout) -> str:
    """Return the page."""
    return (checkout.root / "docs" / "kubernetes-model.md").read_text(encoding="utf-8")


def test_the_assumptions_are_those_that_are_printed(checkout: Checkout) -> None:
    """The table has exactly the assumptions that every check prints, with the properties that each could affect."""
    table = page(checkout).partition(BEGIN)[2].partition(END)[0]
    rows = [line.strip("| ").split(" | ") for line in table.strip().splitlines()[2:]]

    assert tuple(says for says, _ in rows) == ALWAYS


def test_no_component_is_left_out(checkout: Checkout) -> None:
    """The page names every file whose actions are part of the model."""
    files = {
        f"{action.function.__module__.rpartition('.')[2]}.py"
        for component in COMPONENTS
        for action in component.actions
    }

    assert [name for name in sorted(files) if name not in page(checkout)] == []


def test_every_row_of_components_is_complete(checkout: Checkout) -> None:
    """Each row about components names its files, the upstream source, what is modelled, and what is left out."""
    components = page(checkout).partition("\n## Components\n")[2].partition("\n## ")[0]
    rows = [line.strip("| ").split(" | ") for line in components.splitlines() if "upstream: " in line and "|" in line]

    assert len(rows) > 15
    assert [row for row in rows if len(row) != 4 or not all(row) or not row[1].startswith("`")] == []
