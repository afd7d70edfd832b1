"""Annotations are evaluated when a tool asks for a signature, so they must name nothing that only mypy knows."""

import importlib
import inspect

import pytest


@pytest.mark.slow
@pytest.mark.parametrize("name", ["", ".testing", ".conformance", ".operators", ".stepping", ".checker.pytest_plugin"])
def test_public_functions_have_a_signature(name: str) -> None:
    """Mocks ask for those of the functions that users call, and pytest for those of the hooks."""
    module = importlib.import_module(f"clusterproof{name}")
    public = getattr(module, "__all__", [each for each in vars(module) if not each.startswith("_")])
    functions = [each for each in (getattr(module, one) for one in public) if inspect.isfunction(each)]

    assert all(map(inspect.signature, functions))
