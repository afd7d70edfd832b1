"""What the tables of Kubernetes test is what runs: the package reaches every definition in `decisions/`."""

import ast
from collections import defaultdict
from collections.abc import Iterator, Mapping

import pytest
from support.harness.checkout import Checkout

DECISIONS = "clusterproof.models.kubernetes.decisions."
ONLY_TESTS_REACH: set[str] = set()
"""Definitions that the model does not call. The docstring of its component has to name each of them."""


def defined_names(statement: ast.stmt) -> list[str]:
    """Return the names that a statement at the top of a module defines."""
    if isinstance(statement, ast.FunctionDef | ast.ClassDef):
        return [statement.name]
    targets = [statement.target] if isinstance(statement, ast.AnnAssign) else getattr(statement, "targets", [])
    return [node.id for target in targets for node in ast.walk(target) if isinstance(node, ast.Name)]


def used_names(statement: ast.AST, module: str, imported: Mapping[str, str]) -> Iterator[str]:
    """Yield the full name of everything that a statement mentions."""
    for node in ast.walk(statement):
        if isinstance(node, ast.Name):
            yield imported.get(node.id, f"{module}.{node.id}")
        elif isinstance(node, ast.Attribute) and isinstance(node.value, ast.Name) and node.value.id in imported:
            yield f"{imported[node.value.id]}.{node.attr}"


def unreached(sources: Mapping[str, str]) -> set[str]:
    """Return the definitions in `decisions/` that no other module of `sources` uses, not even through others."""
    uses: dict[str, set[str]] = defaultdict(set)
    defined, pending = set(), []
    for module, source in sources.items():
        tree = ast.parse(source)
        imports = (node for node in ast.walk(tree) if isinstance(node, ast.ImportFrom))
        imported = {each.asname or each.name: f"{node.module}.{each.name}" for node in imports for each in node.names}
        if not module.startswith(DECISIONS):
            pending += used_names(tree, module, imported)
            continue
        for name, origin in imported.items():
            uses[f"{module}.{name}"].add(origin)
        for statement in tree.body:
            for name in set(defined_names(statement)) - {"__all__"}:
                defined.add(f"{module}.{name}")
                uses[f"{module}.{name}"].update(used_names(statement, module, imported))
    while pending:
        defined.discard(name := pending.pop())
        pending += uses.pop(name, ())
    return {name.removeprefix(DECISIONS) for name in defined}


@pytest.mark.slow
def test_the_model_reaches_every_decision(checkout: Checkout) -> None:
    """Every definition in `decisions/` is used by the package; else call it from the model, or delete it."""
    sources = {name: path.read_text(encoding="utf-8") for name, path in checkout.modules().items()}
    concerned = {name: text for name, text in sources.items() if "decisions" in name + text}

    assert unreached(concerned) == ONLY_TESTS_REACH


def test_an_unused_decision_is_found() -> None:
    """A function is unreached if only another unreached function calls it."""
    sources = {
        f"{DECISIONS}a": "LIMIT = 1\ndef used(): return LIMIT\ndef helper(): ...\ndef unused(): helper(), used()",
        "model": f"from {DECISIONS.rstrip('.')} import a\na.used()",
    }

    assert unreached(sources) == {"a.helper", "a.unused"}
