"""Planning grows with the number of workloads, and builds only the groups that are selected."""

import cProfile
import json
import pickle
from pathlib import Path

import pytest
from support.harness.commands import run_command
from support.kubernetes.builder import HOSTNAME
from support.kubernetes.dumps import budget, changed, node, pod, workload

from clusterproof.checker.k8s.recovery import planning
from clusterproof.checker.k8s.recovery.group_keys import GroupKeys
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.subject import Preparation
from clusterproof.models.kubernetes.decisions.related_pods import LabelIndex

pytestmark = pytest.mark.slow


def dump_of(count: int) -> str:
    """Return a dump of workloads that each have a namespace, a Service, a budget and an anti-affinity."""
    items = [node(f"n{number}", cpu=f"{count * 300}m") for number in range(3)]
    for number in range(count):
        name = f"app{number}"
        owner, service = workload(name, cpu="100m")
        term = {"topologyKey": HOSTNAME, "labelSelector": {"matchLabels": {"app": name}}}
        rule = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
        owner["spec"]["template"]["spec"]["affinity"] = rule
        pods = [pod(f"{name}-{each}", f"n{(number + each) % 3}", cpu="100m") for each in range(2)]
        own = (owner, service, budget(name, maxUnavailable=1), *(changed(e, "spec", affinity=rule) for e in pods))
        items += (changed(each, namespace=name) for each in own)
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": items})


def request_for(count: int) -> Request:
    """Return the request for all events in such a dump."""
    return Request(manifests=("a",), texts={"a": dump_of(count)}, events=("all",))


def growth() -> float:
    """Return the function calls of a further workload among many, as a multiple of those among few."""
    calls = {}
    for count in (4, 4, 8, 40):  # the first run loads the modules
        request = request_for(count)
        with cProfile.Profile() as profile:
            plan = planning.events_subject("", request, Preparation()).plan
        assert (len(plan.groups), plan.room is None) == (count, False)
        calls[count] = sum(each.callcount for each in profile.getstats())
    return ((calls[40] - calls[8]) / 32) / ((calls[8] - calls[4]) / 4)


def test_a_further_workload_always_costs_the_same():
    """The work is counted in calls, so the machine does not matter."""
    assert growth() < 1.05


def test_a_comparison_of_all_pairs_is_noticed(monkeypatch):
    """Without the index of labels, the same measure shows the quadratic growth."""
    monkeypatch.setattr(LabelIndex, "rarest_keys", lambda *_: [(None, None)])

    assert growth() > 1.05


def test_only_the_selected_group_is_built(monkeypatch, tmp_path):
    """Its cell is the same as in the whole check, which builds each group once."""
    built, model_of = [], planning._model_of
    monkeypatch.setattr(planning, "_model_of", lambda *a, **named: built.append(a[1].group) or model_of(*a, **named))
    monkeypatch.chdir(tmp_path)
    Path("dump.json").write_text(dump_of(3))

    def cells(*words: str) -> list[dict]:
        built.clear()
        run_command("check", "-f", "dump.json", "--event=worker-lost", "--cores=1", "--json=out.json", *words)
        return json.loads(Path("out.json").read_text())["cells"]

    whole = cells()
    assert len(built) == 3
    assert (cells("--workload=app1"), len(built)) == ([whole[1]], 1)


def test_another_process_builds_the_same_groups():
    """A plan can be sent before its groups are built."""
    eager, lazy = (
        planning.events_subject("", request_for(2), Preparation(selects_later=e)).plan for e in (False, True)
    )
    sent = pickle.loads(pickle.dumps(lazy))

    assert [*map(GroupKeys(sent).of, sent.groups)] == [*map(GroupKeys(eager).of, eager.groups)]
