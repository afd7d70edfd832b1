"""A fix is tried as the user applies it: as a whole, and over the running pods."""

import json
from pathlib import Path
from typing import Any

import pytest
from support.harness.commands import run_on
from support.kubernetes import dumps
from support.kubernetes.builder import (
    apart,
    as_text,
    budget,
    default_class,
    disk,
    mounts,
    node,
    ports,
    prefers,
    quota,
    requests,
    service,
    spread,
    workload,
)

from clusterproof.checker.k8s.drill import update_trials
from clusterproof.checker.search.simulator.records import StepLimitError
from clusterproof.models.kubernetes.api.topology import ZONE
from clusterproof.models.kubernetes.manifests.patches import merged

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

NO_SURGE = {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}
LOSS = "--event=worker-lost --workers=2"
CHECK = f"check --try-fixes=on {LOSS}"


def only_fix(command: str, *objects: Any) -> Any:
    """Return the fix in the JSON of a command."""
    (fix,) = run_on(command, *objects).data["fixes"]
    return fix


def fields_of(fix: Any) -> list[str]:
    """Return the fields of the specs that a fix edits."""
    return [field for each in fix["edits"] for field in each["patch"]["spec"]]


@pytest.mark.parametrize(
    ("command", "effect"), [(CHECK, "proved"), (f"explore --try-fixes=on --seed=1 {LOSS}", "not found again")]
)
@pytest.mark.parametrize(("strategy", "fields"), [({}, ["template", "strategy"]), (NO_SURGE, ["template"])])
def test_old_pods_repel_the_new_one(command: str, effect: str, strategy: Any, fields: list[str]) -> None:
    """A fix gets another strategy only if its update needs one."""
    fix = only_fix(command, workload(replicas=2, pod=apart(), strategy=strategy))

    assert (fix["effect"], fields_of(fix)) == (effect, fields)
    assert fix["cells"] == [{"workload": "Deployment/web", "event": "worker-lost"}]


def test_a_change_that_hangs_is_no_fix(monkeypatch: pytest.MonkeyPatch) -> None:
    """If no further fix ends the update, the change has no edits."""
    monkeypatch.setattr(update_trials, "FURTHER_FIXES", ())

    fix = only_fix(f"{CHECK} --html=page.html", workload(replicas=2, pod=apart()))

    assert (fix["effect"], fix["edits"]) == ("update hangs", [])
    assert '"to_copy":' not in Path("page.html").read_text(encoding="utf-8")


def test_untried_patches_do_not_contradict_each_other() -> None:
    """Of two numbers of replicas that the counterexamples of one flaw ask for, each output has only the higher."""
    faults = "--fault=crash-node --fault=crash-container"
    asked = f"explore --property=service-available {faults} --examples=20 --seed=0 --try-fixes=off"

    ran = run_on(f"{asked} --html=page.html --json=out.json", workload(replicas=1), service())

    assert (ran.out.count("+ replicas:"), ran.out.count("+ replicas: 4")) == (1, 1)
    for text in (Path(name).read_text(encoding="utf-8") for name in ("page.html", "out.json")):
        assert ("replicas: 2" in text, "replicas: 4" in text) == (False, True)
    assert len(json.loads(Path("out.json").read_text(encoding="utf-8"))["fixes"]) == 1


def test_an_unknown_update_proves_nothing(monkeypatch: pytest.MonkeyPatch) -> None:
    """A fix whose update reaches a limit of the simulator is not decided."""

    def give_up(*_: object) -> None:
        raise StepLimitError

    monkeypatch.setattr(update_trials, "hangs_of", give_up)

    assert only_fix(CHECK, workload(replicas=2, pod=apart()))["effect"] == "not decided"


@pytest.mark.parametrize(("replicas", "effect"), [(2, "proved"), (3, "proved for new pods")])
def test_an_installation_that_never_ran(replicas: int, effect: str) -> None:
    """The fix for pods that never fitted keeps its edits, but is not called proved while old pods are in the way."""
    fixes = run_on(CHECK, workload(replicas=replicas, pod=apart())).data["fixes"]

    assert {(each["effect"], bool(each["edits"])) for each in fixes} == {(effect, True)}


@pytest.mark.parametrize(("replicas", "key"), [(2, "changes"), (3, "questions")])
def test_a_drill_names_the_old_pods(replicas: int, key: str) -> None:
    """The fix for a stuck rollout is only a question if pods that never fitted hold up its update."""
    data = run_on("drill --event=rollout --workers=2", workload(replicas=replicas, pod=apart()), service()).data

    assert [each for each in ("changes", "questions") if data[each]] == [key]


def test_old_pods_excuse_no_harm() -> None:
    """Such a fix is still tried with the other events, and is not shown if it makes one of them worse."""
    command = "drill --event=rollout --event=zone-lost --event=worker-lost-after-upgrade --workers=2"

    data = run_on(command, workload(replicas=3, pod=apart()), service()).data

    assert (data["changes"], data["questions"]) == ([], [])


@pytest.mark.parametrize(("pods", "is_full"), [(2, True), (4, False)])
def test_a_drill_tries_the_update(pods: int, *, is_full: bool) -> None:
    """New tolerations come with another strategy if the quota has no room for a further pod."""
    web = workload(replicas=2, pod={"tolerations": [{"operator": "Exists"}]})

    (fix,) = run_on("drill -v --event=worker-lost", web, service(), quota({"pods": pods})).data["questions"]

    assert (fix["kind"], "strategy" in fix["cause"]) == ("leave-lost-nodes", is_full)


@pytest.mark.parametrize(("strategy", "fields"), [({}, ["template", "strategy"]), (NO_SURGE, ["template"])])
def test_the_pods_of_a_dump_are_updated(strategy: Any, fields: list[str]) -> None:
    """The update begins with the pods that a dump shows."""
    web = merged(dumps.workload("web")[0], {"spec": {"strategy": strategy, "template": {"spec": apart()}}})
    pods = (merged(dumps.pod(f"web-{name}", name), {"spec": apart()}) for name in "ab")

    fix = only_fix("check --try-fixes=on --event=worker-lost", web, *pods, *map(dumps.node, "ab"))

    assert (fix["effect"], fields_of(fix)) == ("proved", fields)


def test_two_rules_get_one_fix() -> None:
    """The edits for a spread that hides an anti-affinity make the check pass."""
    web, command = workload(replicas=2, pod=apart() | spread(key=ZONE)), f"check --try-fixes=off {LOSS} --zones=2"

    fix = only_fix(command, web)
    for each in fix["edits"]:
        web = merged(web, each["patch"])

    assert (fix["effect"], len(fix["edits"]), run_on(command, web).code) == ("not tried", 1, 0)


@pytest.mark.parametrize("pod", [{}, apart()])
def test_a_host_port_hides_no_rule(pod: Any) -> None:
    """The advice names an anti-affinity behind a host port, and offers no patch for only one of the two."""
    data = run_on(CHECK, workload(container=ports(80, hostPort=80), replicas=2, pod=pod)).data
    advice = data["findings"][0]["change"]

    assert ("hostPort" in advice, "podAntiAffinity" in advice, data["fixes"]) == (True, bool(pod), [])


@pytest.mark.parametrize(("claims", "key"), [([disk()], "questions"), ([], "changes")])
def test_disks_stay_in_their_zone(claims: list[Any], key: str) -> None:
    """A spread is only a question if the running pods may have their disks on the only worker of a zone."""
    web = workload(kind="StatefulSet", replicas=2, pod=prefers(), volumeClaimTemplates=claims)

    data = run_on(f"drill {LOSS} --zones=2", web, service(), default_class()).data

    assert "spread" in [each["kind"] for each in data[key]]


@pytest.mark.parametrize(("option", "fields"), [("", ["template", "strategy"]), ("--from=old.yaml", ["template"])])
def test_the_earlier_version_runs(option: str, fields: list[str]) -> None:
    """With --from, the update begins with the pods of the earlier version."""
    Path("old.yaml").write_text(as_text(workload(replicas=2)), encoding="utf-8")

    fixes = run_on(f"{CHECK} {option}", workload(replicas=2, pod=apart())).data["fixes"]
    (fix,) = (each for each in fixes if "template" in fields_of(each))  # the rollout that it starts has its own

    assert (fix["effect"], fields_of(fix)) == ("proved", fields)


def test_a_new_node_moves_no_disk() -> None:
    """The running pods were placed without the node that a fix adds, so their disks may still share a zone."""
    db = workload("db", requests(cpu="1"), kind="StatefulSet", replicas=3, volumeClaimTemplates=[disk()])
    big, nodes = workload("big", requests(cpu="3500m")), [node(each, {ZONE: each}, {"cpu": "4"}) for each in "abc"]

    fixes = run_on("check --try-fixes=on --event=upgrade", db, budget("db"), big, nodes=nodes).data["fixes"]

    assert {each["effect"] for each in fixes} == {"update hangs"}


@pytest.mark.parametrize("pod", [{}, apart()])
def test_an_own_rule_hides_no_other(pod: Any) -> None:
    """The advice also names the anti-affinity of another workload that repels the pod."""
    data = run_on(CHECK, workload(pod=apart("db")), workload("db", kind="StatefulSet", pod=pod)).data

    assert ("other pods" in data["findings"][0]["change"]) is bool(pod)


@pytest.mark.parametrize(("pods", "expected"), [(2, [("error", "pod-refused")]), (3, [])])
def test_a_quota_is_blamed_for_the_surge_pod_of_a_daemon_set(pods, expected):
    """No node lacks its pod, but the rollout wants a second one."""
    surging = workload(kind="DaemonSet", updateStrategy={"rollingUpdate": {"maxSurge": 1, "maxUnavailable": 0}})

    assert run_on("check --event=rollout --workers=2", surging, quota({"pods": pods})).diagnostics == expected


@pytest.mark.parametrize(("pod", "adds_nodes"), [(mounts("data"), False), ({}, True)])
def test_no_node_is_added_for_a_pod_whose_disk_is_in_use(pod, adds_nodes):
    """The new pod lacks CPU, but on a further node it could not attach the disk of the old one."""
    web = workload("web", requests(cpu="3"), pod=pod)
    fix = only_fix("check --try-fixes=on --event=rollout", web, disk(), dumps.node("n1"))

    assert (fix["effect"], bool(fix["nodes"])) == ("proved", adds_nodes)
