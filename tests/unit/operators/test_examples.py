"""The public bugs are refuted and their fixes proved, and the reductions change no answer."""

import pytest
from support.operators.checking import answers, happened

from clusterproof.checker.check import check_system
from clusterproof.checker.render.mermaid import sequence_diagram
from clusterproof.models.operators.examples import systems
from clusterproof.models.operators.history import operator_model
from clusterproof.models.operators.steps.environment import is_at_rest
from clusterproof.runtime.compiled import Compiled

pytestmark = pytest.mark.slow

BUGS = {
    "two_secrets": ("same-end", "Secret/db-ssl-internal is missing"),
    "remote_alert": ("same-end", "alert-2 exists"),
    "late_finalizer": ("deletion-completes", 'cloud .things "net" is left behind'),
    "counted_pods": ("at-most-two-pods", "Pod/db-"),
    "stale_deletion": ("no-data-is-lost", "PersistentVolumeClaim/db-data is deleted"),
    "address_ranges": ("ranges-differ", "Network/a, Network/b"),
    "kopf_claim": ("comes-to-rest", "(409) at kopf_claim.py:"),
    "kopf_pod": ("same-end", "Database/db .status.create is missing"),
    "kopf_site": ("same-end", "ConfigMap/blog-b exists"),
}


@pytest.mark.parametrize("name", BUGS)
def test_bug_is_refuted_and_its_fix_proved(name):
    """The bug breaks the expected property, and the fixed operator breaks none."""
    refuted, says = BUGS[name]

    assert says in happened(getattr(systems, name)(), refuted)
    assert answers(getattr(systems, name)(fixed=True)) == {}


def test_counterexample_reads_like_a_log():
    """Each step has the author's line, and the diagram has the user, the operator, the cache and the API server."""
    trace = next(each.traces[0] for each in check_system(systems.counted_pods()).properties if each.traces)
    lines, diagram = [step.line for step in trace.steps], sequence_diagram(trace)

    assert lines[0] == "user: apply Database/db"
    assert "counted_pods.py:9: list pods database=db -> 1 found (stale cache; really 2 found)" in lines
    assert all(f" as {lane}\n" in diagram for lane in ("user", "operator", "cache", "API server"))


def rests(system, *, reduces_orders):
    """The objects and services of all states at rest."""
    model, compiled = operator_model(system), Compiled(system)
    model.reduces_orders = reduces_orders
    rows = compiled.initial_rows()
    seen = {*rows}
    for row in rows:
        following = {step.row for step in compiled.steps(row).steps} - seen
        seen |= following
        rows += following
    worlds = (compiled.schema.state(row).packed.world for row in rows)
    return {(each.objects, each.outside, each.done) for each in worlds if is_at_rest(model, each)}, len(rows)


@pytest.mark.parametrize("name", ["counted_pods", "kopf_pod", "kopf_site"])
def test_postponed_steps_lose_no_end(name):
    """With every step possible at every moment, the operator comes to rest in the same states."""
    (reduced, fewer), (plain, more) = (rests(getattr(systems, name)(), reduces_orders=each) for each in (True, False))

    assert reduced == plain
    assert fewer < more
