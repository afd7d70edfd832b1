"""A counterexample of an operator shows what was stale, and where the run goes wrong."""

import pytest
from support.operators.checking import answers, new, system_of

from clusterproof.checker.render.drawing.shapes import PALE_RED, Box
from clusterproof.checker.render.itf import from_json, to_json
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.render.mermaid import sequence_diagram
from clusterproof.checker.render.steps.rows import rows_of
from clusterproof.checker.render.text import trace_text
from clusterproof.checker.reports.diagnostics.findings import step_lines
from clusterproof.models.operators.examples import systems
from clusterproof.operators import edit

pytestmark = pytest.mark.slow


def trace_of(system, name):
    return answers(system)[name].traces[0]


def red_rows(trace):
    return sum(
        isinstance(each, Box) and each.fill == PALE_RED and each.width > 800 for each in trace_layout(trace).shapes
    )


def test_stale_read_has_a_row_and_fresh_ones_are_folded():
    """The first screen and both pictures fold them, but the whole text and the file keep every step."""

    def reconcile(api, name):
        thing, child = api.get("Thing", name), api.find("ConfigMap", name)
        if thing["spec"]["size"] > 1 and not child:
            api.create({"kind": "ConfigMap", "metadata": {"name": name}}, owner=thing)
        elif child and thing["spec"]["size"] == 1:
            api.delete("ConfigMap", name)

    user = [new(), edit("Thing/x", spec={"size": 2})]
    trace = trace_of(system_of(reconcile, user, cached=True, faults={"stale-restart": 1}), "no-needless-deletion")
    stale, fresh = "(stale cache: .spec.size is 1, really 2)", "get ConfigMap/x -> ok"
    screen = step_lines(trace, 200)

    assert stale in screen[-2]
    assert f"{len(trace.steps) - 1}-{len(trace.steps)}  " in screen[-1]
    assert rows_of(trace)[-1] == [len(trace.steps) - 1, len(trace.steps)]
    assert fresh in trace.steps[-2].line
    assert fresh in trace_text(trace, "", 300)
    assert f" {len(trace.steps) - 1} test" not in sequence_diagram(trace)
    assert f" {len(trace.steps)} test" in sequence_diagram(trace)
    assert from_json(to_json(trace)).steps == trace.steps


def test_red_begins_where_the_ends_part():
    """That is the crash, and not the harmless step that brings the operator to rest."""
    trace = trace_of(systems.two_secrets(), "same-end")

    assert trace.steps[trace.onset - 1].fault
    assert red_rows(trace) == sum(row[-1] >= trace.onset for row in rows_of(trace)) > 1
    assert any(each.endswith("starts again   <- goes wrong from here") for each in step_lines(trace, 200))
    assert from_json(to_json(trace)).onset == trace.onset


def test_red_begins_with_the_loop():
    """That is its first round, although the claim is false from the first step on, because the operator is busy."""
    trace = trace_of(systems.kopf_claim(), "comes-to-rest")

    assert trace.onset < trace.loop_from
    assert "409 AlreadyExists" in trace.steps[trace.onset - 1].line
    assert red_rows(trace) == sum(row[-1] >= trace.onset for row in rows_of(trace)) < len(rows_of(trace)) - 2


def test_red_begins_with_the_first_repeated_task_of_an_endless_run():
    """The first task also creates an object, so it is not part of the loop."""

    def reconcile(api, name):
        thing = api.get("Thing", name)
        if not api.find("ConfigMap", name):
            api.create({"kind": "ConfigMap", "metadata": {"name": name}})
        api.patch_status("Thing", name, {"on": not thing.get("status", {}).get("on")})

    trace = trace_of(system_of(reconcile, [new()], faults={}), "comes-to-rest")
    writes = [number for number, step in enumerate(trace.steps, start=1) if "patch status" in step.line]

    assert trace.onset == writes[1]


def test_mark_passes_from_the_cluster_to_the_write_that_comes_too_late():
    """The run is lost once the pod has started, but the operator could have written its ConfigMap first."""
    spec = {"containers": [{"name": "c", "image": "c", "envFrom": [{"configMapRef": {"name": "x"}}]}]}

    def reconcile(api, name):
        if not api.find("Pod", name):
            api.create({"kind": "ConfigMap", "metadata": {"name": name}, "data": {"a": "early"}})
            api.create({"kind": "Pod", "metadata": {"name": name}, "spec": spec})
            api.patch("ConfigMap", name, {"data": {"a": "late"}})

    trace = trace_of(system_of(reconcile, [new()], faults={}), "same-end")

    assert "patch ConfigMap/x" in trace.steps[trace.onset - 1].line


def test_stale_secret_shows_no_value():
    """No line has a password, also if it is short or has quotes."""
    secret = {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": "s"},
        "stringData": {"a": 'old"hunter', "b": "17"},
    }

    def reconcile(api, name):
        if api.get("Secret", "s")["data"]["b"] != api.get("Secret", "s", live=True)["data"]["b"]:
            api.apply({"kind": "ConfigMap", "metadata": {"name": name}})

    user = [new(), edit("Secret/s", stringData={"a": 'new"hunter', "b": "18"})]
    trace = trace_of(
        system_of(reconcile, user, existing=secret, watches=["Secret"], cached=True, faults={}), "same-end"
    )

    assert any("(stale cache: .data.a has changed; .data.b has changed)" in step.line for step in trace.steps)
    assert "hunter" not in trace_text(trace, "")
