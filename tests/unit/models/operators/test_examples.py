"""The public bugs are refuted and their fixes proved."""

import pytest
from support.harness.effort import all_if_full
from support.operators.checking import answers, happened

from clusterproof.checker.check import check_system
from clusterproof.checker.render.mermaid import sequence_diagram
from clusterproof.models.operators.examples import systems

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


@pytest.mark.parametrize(
    "name", all_if_full(BUGS, always=["two_secrets", "late_finalizer", "stale_deletion", "kopf_claim"])
)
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
