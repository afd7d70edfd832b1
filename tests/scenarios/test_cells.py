"""With events, every output comes from the cells of the table, and a cell says what qualifies it."""

import json
import re
import warnings
from itertools import product
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest
from hypothesis import example, given, seed
from hypothesis import strategies as st
from support.harness.commands import Ran, run_on
from support.harness.effort import repeated, run_seed
from support.kubernetes.builder import apart, as_text, budget, claim, mounts, node, thing, webhook, workload

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.recovery import proving
from clusterproof.checker.k8s.recovery.searches.event_search import EventSearch
from clusterproof.checker.pytest_plugin import check_files
from clusterproof.checker.results.event_names import read_event, stored_event
from clusterproof.checker.results.stop_reason import states_bound
from clusterproof.testing import PropertyFailed, SpecWarning, check, system_from

pytestmark = pytest.mark.slow
pytest_plugins = ["pytester"]

EXPLORE = "explore --seed 1 --database none --examples 2 --bound seconds=600"
STAYS = {"tolerations": [{"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute"}]}
PINNED = {"nodeSelector": {"kubernetes.io/hostname": "worker-1"}}
GPU = "nvidia.com/gpu"
QUOTA = thing("ResourceQuota", "team", "v1", spec={"hard": {"count/pods": "5"}})
"""It refuses no pod here, but is tight enough to join two workloads."""
BROKEN = {"upgrade": "drain-is-not-blocked", "worker-lost": "replicas-converge"}
CELLS = [*product(("Deployment/a", "Deployment/b"), BROKEN)]


def blocked(name="web", **fields):
    return [workload(name, **fields), budget(name, minAvailable=1)]


@pytest.fixture
def run(pytester, monkeypatch):
    """Return a function that runs a command on some objects, by default on those of the last command."""
    monkeypatch.setattr(check_files, "cores", lambda: 1)

    def running(words: str, *objects) -> Ran:
        ran = run_on(words, *objects) if objects else run_on(f"{words} -f app.yaml")
        assert ran.data["exit_code"] == ran.code
        return ran

    return running


@pytest.fixture
def table(run, monkeypatch):
    """Return a table that decides which recorded search stands for each cell: the flawed one, the sound one or none."""
    recorded, chosen, search_really = {}, {}, EventSearch.run

    def search(self, *arguments):
        (name,) = self.group.workloads
        key = name, self.question, chosen[name, stored_event(self.question.event)]
        if key[-1] == "UNDETERMINED":
            return self.skipped(states_bound(1))
        if key not in recorded:
            recorded[key] = search_really(self, *arguments)
        return recorded[key]

    monkeypatch.setattr(EventSearch, "run", search)
    monkeypatch.setattr(proving, "played_alone", lambda *_, **__: ())
    flawed = [*blocked("a", pod=STAYS), *blocked("b", pod=STAYS)]
    for verdict, objects in (("PROVED", [workload("a"), workload("b")]), ("REFUTED", flawed)):
        chosen.update(dict.fromkeys(CELLS, verdict))
        assert run("check --event upgrade --event worker-lost", *objects).shown == chosen
    return chosen


def as_released(data):
    """The same result as release 0.4 wrote it: its findings are about properties and nodes."""
    refuted = (each for each in data["properties"] if each["verdict"] == "REFUTED")
    rest = {"text": "", "cause": "", "event": None, "accepted": None, "seconds": 0}
    return {"cells": data["cells"], "findings": [{"name": e["name"], "object": e["object"], **rest} for e in refuted]}


def cells_in(text):
    named = re.findall(r"(Deployment/\w+)]? after ([\w-]+)(?: or ([\w-]+))?", text.replace("\\", ""))
    return {(name, event) for name, *events in named for event in events if event}


def assert_outputs_show(found, words):
    """The terminal and all files have these words in their cells, and the plain REFUTED ones as their findings."""
    new = {cell for cell in CELLS if words[cell] == "REFUTED"}
    undecided = {cell for cell in CELLS if words[cell] == "UNDETERMINED"}
    rows = sorted([name, *(words[name, event] for event in BROKEN)] for name in dict(CELLS))
    page = json.loads(re.search(r'id="data">(.*?)</script>', Path("out.html").read_text("utf-8"))[1])["table"]["rows"]
    cases = [*ET.parse("out.xml").iter("testcase")]
    alerts = json.loads(Path("out.sarif").read_text())["runs"][0]["results"]

    assert found.code == (1 if new else 3 if undecided else 0)
    assert sorted(re.split("  +", each) for each in re.findall(r"(?m)^  (Deployment/\w+  .*)", found.out)) == rows
    assert sorted([cell["text"] for cell in row] for row in page) == rows
    assert all((cell["story"] is not None) == ("REFUTED" in cell["text"]) for row in page for cell in row)
    assert {(e["workload"], e["event"]) for e in found.data["findings"]} == {c for c in CELLS if "REFUTED" in words[c]}
    for element, cells in (("failure", new), ("error", undecided)):
        assert cells_in(" ".join(each.get("name") for each in cases if each.find(element) is not None)) == cells
    assert cells_in(" ".join(each["message"]["text"] for each in alerts)) == new
    shown = {(name, read_event(event)) for name, event in new}
    assert cells_in(" ".join(re.findall("(?m)^::error.*", found.err))) == shown
    titles = re.findall(r"(?m)^\*\*error.*: (Deployment/.*), after (.*)\.\*\*", Path("out.md").read_text())
    assert {cell for names, events in titles for cell in product(names.split(" and "), events.split(" or "))} == shown
    assert not (new and "Nothing changed" in found.out)


def test_every_output_agrees_with_the_table(run, table, pytester, monkeypatch):
    """Whatever was refuted before and whatever is accepted, exactly the other REFUTED cells fail, in every output."""
    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    tables = st.fixed_dictionaries(dict.fromkeys(CELLS, st.sampled_from(("REFUTED", "PROVED", "UNDETERMINED"))))
    entries = st.sampled_from([*map("".join, product(("a:", "b:", ""), (*BROKEN, *BROKEN.values())))])
    command = "check --event upgrade --event worker-lost"

    @seed(run_seed())
    @repeated(6)
    @given(tables, tables, st.lists(entries, max_size=2), st.booleans())
    @example(dict.fromkeys(CELLS, "PROVED") | {CELLS[0]: "REFUTED"}, dict.fromkeys(CELLS, "REFUTED"), [], True)
    def agrees(old, new, accept, is_released):
        table.update(old)
        Path("old.json").write_text(json.dumps(as_released(run(command).data) if is_released else run(command).data))
        table.update(new)
        refuted = [cell for cell in CELLS if new[cell] == "REFUTED"]
        names = {(w, e): {*map("".join, product(("", f"{w[-1]}:"), (e, BROKEN[e])))} for w, e in refuted}
        accepted = {cell: "REFUTED, accepted" for cell in refuted if names[cell].intersection(accept)}
        known = {cell: "REFUTED, known" for cell in refuted if old[cell] == "REFUTED"}
        files = "--baseline old.json --html out.html --junit out.xml --sarif out.sarif --comment out.md"

        found = run(" ".join([command, files, *(f"--accept={each}" for each in accept)]))

        assert found.shown == new
        assert_outputs_show(found, new | known | accepted)
        pytester.makefile(
            ".clusterproof.yaml", json.dumps({"manifests": ["app.yaml"], "events": [*BROKEN], "accept": accept})
        )
        failed = {each.nodeid.partition("::")[2] for each in pytester.inline_run().getfailures()}
        assert failed == {f"after-{e}[{w}]" for w, e in CELLS if new[w, e] != "PROVED" and (w, e) not in accepted}

    agrees()


def test_pytest_searches_only_the_selected_cells(table, pytester):
    """A search for another cell would find no verdict in the table, and raise."""
    table.clear()
    table["Deployment/a", "upgrade"] = "PROVED"
    pytester.makefile(".clusterproof.yaml", "manifests: [app.yaml]\nevents: all")

    pytester.inline_run("-k", "upgrade and Deployment/a").assertoutcome(passed=1)


def test_a_refutation_without_a_cell_fails(run):
    """The neighbour never starts, which no rollout of the selected workload has caused."""
    found = run(
        "check --event rollout --workload a --workers 1",
        workload("a"),
        workload("b", pod=apart("b"), replicas=2),
        QUOTA,
    )

    assert (found.code, found.shown) == (1, {("Deployment/a", "rollout"): "PROVED"})
    assert [(each["object"], each["event"]) for each in found.data["findings"]] == [("Deployment/b", None)]


@pytest.mark.parametrize("command", ["check", EXPLORE])
def test_a_blocked_drain_is_the_finding_of_its_own_workload(run, command):
    """A neighbour that waits for the cordoned node is not refuted, and each budget is accepted alone."""
    found = run(
        f"{command} --event upgrade --accept a:upgrade", *blocked("a", pod=PINNED), workload("b", pod=PINNED), QUOTA
    )
    assert [(each["name"], each["workload"]) for each in found.data["findings"]] == [
        (BROKEN["upgrade"], "Deployment/a")
    ]

    both = *blocked("a", pod=PINNED), *blocked("b", pod=PINNED), QUOTA
    options = ("--accept a:upgrade", "--accept b:upgrade", "--accept a:upgrade --accept b:upgrade")
    assert [run(f"{command} --event upgrade {each}", *both).code for each in options] == [1, 1, 0]


def test_the_same_property_is_another_finding_under_another_event(run):
    """Neither a baseline nor an accepted event covers the rollout that hangs, too; the accepted property does."""
    flawed = workload(replicas=2, pod=apart())
    run("check --workers 2 --event worker-lost", flawed)
    Path("out.json").rename("old.json")
    options = ("--baseline old.json", "--accept web:worker-lost", "--accept web:replicas-converge")

    assert [run(f"check --workers 2 --event worker-lost {each}").code for each in options] == [0, 0, 0]
    assert [run(f"check --workers 2 --event rollout {each}").code for each in options] == [1, 1, 0]


def test_an_accepted_cell_is_not_that_of_a_neighbour_under_the_same_budget(run):
    """Charts give a budget the name of their first workload."""
    shared = thing("PodDisruptionBudget", "a", "policy/v1", spec={"selector": {}, "maxUnavailable": 0})

    assert run("check --event upgrade --accept a:upgrade", workload("a"), workload("b"), shared).code == 1
    assert run("check --event upgrade --accept PodDisruptionBudget/a:upgrade").code == 0


def test_an_accepted_finding_is_not_the_first_to_stop_at(run):
    """The other cell would be UNDETERMINED, which a check file may allow."""
    command = "check --event upgrade --accept a:upgrade --stop-at-first"

    assert run(command, *blocked("a"), *blocked("b")).code == 1


def test_a_baseline_without_a_table_says_what_it_may_hide(run):
    """`explore` of 0.4 wrote one finding for all events, so it must still cover them all."""
    command = "check --event worker-lost"
    old = as_released(run(command, workload(pod=STAYS)).data)
    for data in (old, {"findings": old["findings"]}):
        Path("old.json").write_text(json.dumps(data))
        found = run(f"{command} --baseline old.json")

        assert (found.code, "may hide new ones" in found.screen) == (0, "cells" not in data)


def test_an_accepted_outage_is_no_accepted_cell(run):
    """A drill's entry for the same event accepts an outage, and not that the pods stay away."""
    assert run("check --event upgrade --accept upgrade<=1h --accept any<=1h", *blocked()).code == 1


@pytest.mark.parametrize(("mode", "word"), [("ReadWriteOnce", "may wait"), ("ReadWriteMany", "PROVED")])
def test_only_a_volume_that_is_tied_to_a_node_lets_pods_wait(run, mode, word):
    """The verdict and the exit code stay, and other events get no excuse."""
    found = run(
        "check --event upgrade --event worker-lost", workload(pod=mounts("data")), claim("data", accessModes=[mode])
    )

    assert (found.code, [*found.shown.values()]) == (0, ["PROVED", word])
    assert [(e["verdict"], bool(e["excuse"])) for e in found.data["cells"]] == [
        ("PROVED", False),
        ("PROVED", word != "PROVED"),
    ]


@pytest.mark.parametrize(
    ("other", "pod", "word"),
    [
        ({"memory": "8Gi", GPU: 2}, {}, "PROVED"),
        ({"memory": "1Gi", GPU: 2}, {}, "REFUTED"),
        ({"memory": "8Gi", GPU: 1}, {}, "REFUTED"),
        ({"memory": "8Gi", GPU: 0}, {}, "may wait"),
        ({"memory": "8Gi"}, {}, "may wait"),
        ({"memory": "1Gi", GPU: 2}, PINNED, "may wait"),
    ],
    ids=["large enough", "too little memory", "too few devices", "zero devices", "no devices", "a selector"],
)
def test_a_node_that_is_only_too_small_lets_no_pod_wait(run, other, pod, word):
    """A selector or a request for a device ties a pod to a kind of node, but its size does not."""
    sizes = {"worker-1": {"memory": "8Gi", GPU: 2}, "worker-2": other}
    Path("nodes.yaml").write_text(as_text(*(node(name, size={"cpu": 4, **size}) for name, size in sizes.items())))
    web = workload("web", {"resources": {"limits": {"memory": "4Gi", GPU: 2}}}, pod=pod)

    assert [*run("check --event worker-lost --nodes nodes.yaml", web).shown.values()] == [word]


def test_a_likely_leader_limits_only_its_own_cell(run):
    """The right to write Leases counts under control-plane-away, until a flag or a declaration says more."""
    rbac, account = "rbac.authorization.k8s.io/v1", {"serviceAccountName": "elects"}
    rule = {"apiGroups": ["coordination.k8s.io"], "resources": ["leases"], "verbs": ["update"]}
    subjects = [{"kind": "ServiceAccount", "name": "elects"}]
    found = run(
        "check --event container-crash --event control-plane-away",
        thing("Role", "leases", rbac, rules=[rule]),
        thing("RoleBinding", "leases", rbac, roleRef={"kind": "Role", "name": "leases"}, subjects=subjects),
        workload("likely", pod=account),
        workload("flagged", {"args": ["--leader-elect"]}, pod=account),
        workload("off", {"args": ["--leader-elect=false"]}, pod=account),
        workload("denied", pod=account, marks={"clusterproof/needs": "kubernetes: nothing"}),
        workload("declared", pod=account, marks={"clusterproof/needs": "kubernetes: requests"}),
        workload("other", pod={"volumes": [{"name": "logs", "hostPath": {"path": "/logs", "type": "Directory"}}]}),
    )

    assert {cell: word for cell, word in found.shown.items() if word != "PROVED"} == {
        ("Deployment/likely", "control-plane-away"): "PROVED, but",
        ("Deployment/flagged", "control-plane-away"): "PROVED, but",
        ("Deployment/declared", "control-plane-away"): "REFUTED",
    }
    assert "flagged is assumed" in found.screen
    assert "likely might exit while the API server is down" in found.screen
    assert "mount" not in found.screen


def test_named_properties_do_not_replace_recovery_silently(run):
    """The table names its question, the warning fails nothing, and `recovery` brings the blocked drain back."""
    Path("app.yaml").write_text(as_text(*blocked()))
    Path("own.yaml").write_text("events: [upgrade]\nproperties: [no-double-binding]")
    found = run("check own.yaml --strict")
    assert found.code == 0
    assert "PROVED means only that no-double-binding holds if one event happens" in found.screen
    assert 'add "recovery"' in found.screen

    with warnings.catch_warnings(record=True, action="error") as caught:
        check(system_from(manifests="app.yaml", events=["upgrade"], properties=["no-double-binding"]))
    assert [(each.category, 'add "recovery"' in str(each.message)) for each in caught] == [(SpecWarning, True)]
    with pytest.raises(PropertyFailed, match="drain-is-not-blocked"):
        check(system_from(manifests="app.yaml", events=["upgrade"], properties=["no-double-binding", "recovery"]))


def test_a_long_table_has_only_the_rows_that_fail(run):
    """The failing row stays, with the whole of a very long name."""
    name = "a-very-long-name-" * 3 + "x"
    others = [workload(f"w{number}") for number in range(8)]
    found = run("check --event upgrade", *blocked(name), *others)

    assert len(found.cells) == 9
    assert re.findall(r"(?m)^  (\S+) +(REFUTED|PROVED)$", found.out) == [(f"Deployment/{name}", "REFUTED")]


def test_a_workload_that_was_not_read_is_not_called_gone(run, capsys):
    """Neither a baseline nor --workload may say that it does not exist."""
    run("check --event upgrade", *blocked("a"))
    Path("out.json").rename("old.json")

    found = run("check --event upgrade --baseline old.json", *blocked("a", replicas=-1), workload("b"))

    assert (found.code, "gone" in found.screen) == (2, False)
    assert main(["check", "-f", "app.yaml", "--event=upgrade", "--workload=a"]) == 2
    assert "spec.replicas" in capsys.readouterr().err


@pytest.mark.parametrize(("policy", "is_shown"), [("Fail", True), ("Ignore", False)])
def test_a_webhook_without_its_service_is_named_if_it_can_block_pods(run, policy, is_shown):
    """That it answers is an assumption which users can check; one that fails open needs -v."""
    found = run("check --event rollout", workload(), webhook("missing", failurePolicy=policy))
    assert ("ValidatingWebhookConfiguration policy" in found.screen) is is_shown


def test_only_sentences_have_short_names(run):
    """The row and the JSON keep the namespace, and so does an ambiguous name."""

    def within(namespace, objects):
        return [{**each, "metadata": {**each["metadata"], "namespace": namespace}} for each in objects]

    alone = run("check --event upgrade", *within("shop", blocked()))
    twice = run("check --event upgrade", *within("shop", blocked()), *within("blog", blocked()))

    assert "Deployment/shop/web" in alone.data["diagnostics"][0]["title"]
    assert "Deployment/shop/web REFUTED" in alone.screen
    assert "PodDisruptionBudget/shop/web" in twice.screen
    assert "PodDisruptionBudget web " in alone.screen
    assert "PodDisruptionBudget/shop/web " in alone.data["findings"][0]["text"]
    assert "PodDisruptionBudget web" not in twice.screen


def test_an_undetermined_cell_names_the_bound_to_raise(run):
    """The reason says what to do, whatever room the next commands leave."""
    found = run("check --event upgrade --bound states=2", workload())

    assert "To search further, set a higher --bound states=N." in found.screen


def test_known_cells_are_explained(run):
    """Only a table with a known finding says what that means."""
    first = run("check --event upgrade", *blocked())
    Path("out.json").rename("old.json")
    second = run("check --event upgrade --baseline old.json")

    assert ["Known from before" in each.screen for each in (first, second)] == [False, True]
