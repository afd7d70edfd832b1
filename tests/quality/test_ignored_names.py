"""Functions of the Kubernetes model that are declared to ignore names do so.

The learned engine compares only some of their evaluations with those under other names. Here it compares every one, in
systems that together use everything that the model can do.
"""

from functools import cache

import pytest
from support.harness.effort import all_if_full, every_fourth, skip_unless_full
from support.kubernetes.variety import SYSTEMS

from clusterproof import Bounds
from clusterproof.checker.search.engines.learned import engine
from clusterproof.checker.search.engines.learned.orbits import symmetry_check
from clusterproof.checker.search.shared.options import Options
from clusterproof.equal_names import ignores_names, is_declared_to_ignore_names
from clusterproof.models.kubernetes.cluster import COMPONENTS
from clusterproof.properties.catalogue import CATALOGUE
from clusterproof.runtime.compiled import Compiled

MAX_STATES = 10_000

SEARCHED = all_if_full(SYSTEMS, always=[*every_fourth(SYSTEMS), "control plane stopped"])

PROPERTIES = [judged for parts in CATALOGUE.values() for judged in parts if is_declared_to_ignore_names(judged)]


@cache
def looks(name: str) -> dict[str, bool]:
    """Search a system, and return each declared function that was compared, with whether names ever mattered."""
    found: dict[str, bool] = {}

    def noting(compare):
        def noted(self, function, *rest):
            differs = compare(self, function, *rest)
            if is_declared_to_ignore_names(function):
                name = function.function.__qualname__
                found[name] = found.get(name, False) or bool(differs)
            return differs

        return noted

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(symmetry_check, "is_declared_to_ignore_names", lambda _: False)
        patch.setattr(symmetry_check, "is_equal_in_model", lambda *_: False)
        for compare in ("_failing", "_failing_relevant"):
            patch.setattr(symmetry_check.SymmetryCheck, compare, noting(getattr(symmetry_check.SymmetryCheck, compare)))
        compiled = Compiled(SYSTEMS[name]())
        property_instances = [about for judged in PROPERTIES for about in compiled.property_instances(judged)]
        engine.run(compiled, property_instances, Options(bounds=Bounds(states=MAX_STATES)))
    return found


@pytest.mark.parametrize("name", SEARCHED)
def test_names_never_matter_to_a_function_that_ignores_them(name):
    """With every evaluation compared, a declared function gives the same result under other names."""
    assert [function for function, differs in looks(name).items() if differs] == []


@skip_unless_full()  # it needs all systems
def test_every_declared_function_is_compared():
    """Each declared function of the model and of its properties is compared in some system."""
    actions = [action for component in COMPONENTS for action in component.actions]
    declared = {each.function.__qualname__ for each in (*actions, *PROPERTIES) if is_declared_to_ignore_names(each)}

    assert len(declared) > 5
    assert declared == {function for name in SEARCHED for function in looks(name)}


def test_a_wrong_declaration_is_noticed(monkeypatch):
    """The comparison finds a function of the model that depends on names, although it is declared to ignore them."""
    status = next(a for c in COMPONENTS for a in c.actions if str(a) == "daemonset-controller.update_status")
    monkeypatch.setattr(status, "function", ignores_names(status.function))
    looks.cache_clear()
    try:
        assert looks("DaemonSet with surge")["update_status"]
    finally:
        looks.cache_clear()
        del status.function.ignores_names
