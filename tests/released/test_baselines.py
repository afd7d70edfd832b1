"""The stored JSON of a check or a drill is a baseline that knows all its findings, and no others."""

import shutil

import pytest
from released.answers import read_json
from released.as_a_user import QUICK, clusterproof, edit, in_a_new_process, skip_without
from released.stored import stored
from support.harness.effort import all_if_full, every_fourth

pytestmark = [pytest.mark.slow, pytest.mark.as_shipped]

DRILL, CHECK, PROVE = "drill --cores 1", f"check {QUICK}", f"prove {QUICK}"
CRASH = "--event container-crash"
SINGLE, NODES = "-f manifests/single.yaml", "--nodes manifests/nodes.yaml"
REFUSED = "-f manifests/sound.yaml -f manifests/refused.yaml"
EARLY = f"-f chart --values manifests/early.values.yaml {CRASH}"
MISTAKEN = f"manifests/single.yaml manifests/closed.yaml manifests/expiring.yaml {CRASH}"
QUIET, ANSWERS = "--fault stop-control-plane=0", "--property service-available"
OUTAGE = "--fault stop-control-plane=1"

# The first two drills were written with `--startup 20m`, so that no better model makes an outage longer.
# The JSON of a drain in 0.10.0 was written with `--drain n1`, which itself takes no baseline.
COMMANDS = {
    "0.2.0.dev1/baselines/check.json": f"{CHECK} {SINGLE} {NODES} {QUIET} --fault crash-container=1 {ANSWERS}",
    "0.2.0.dev1/baselines/drill.json": f"{DRILL} {SINGLE} {NODES} {CRASH} --event worker-lost",
    "0.2.0.dev2/baselines/drill.json": f"{DRILL} -f manifests/shop.yaml {NODES} {CRASH} --event worker-lost",
    "0.2.0.dev2/baselines/operator.json": "check --cores 1 programs/operator/sketch.py:forgetful",
    "0.2.0.dev3/baselines/drill.json": f"{DRILL} {SINGLE} -f manifests/mistake.yaml {CRASH}",
    "0.2.0.dev3/baselines/dump.json": f"{DRILL} -f dumps/crashing.yaml {CRASH}",
    "0.2.0.dev3/baselines/from.json": f"{DRILL} {SINGLE} {CRASH}",
    "0.2.0.dev3/baselines/node.json": f"{DRILL} -f dumps/healthy.yaml --node n1",
    "0.2.0/baselines/from.json": f"{DRILL} {SINGLE} {CRASH}",
    "0.2.0/baselines/nodes.json": f"{DRILL} -f dumps/healthy.yaml --event upgrade --node n1 --node n2",
    "0.2.0/baselines/race.json": f"{CHECK} programs/processes.py:race",
    "0.2.0/baselines/weaknesses.json": f"{DRILL} -f repositories/lenient {CRASH} --fail-on outages",
    "0.3.0/baselines/overlaps.json": f"explore {QUICK} --examples 1 --database none manifests/shop.clusterproof.yaml",
    "0.4.0/baselines/stuck.json": f"{CHECK} -f manifests/stuck.yaml --event rollout",
    "0.5.0/baselines/two-flaws.json": (
        f"{CHECK} -f manifests/stuck.yaml -f manifests/budget.yaml --event rollout --event upgrade"
    ),
    "0.6.0/baselines/mistake.json": f"{CHECK} -f manifests/typo.yaml {CRASH}",
    "0.6.0/baselines/shortage.json": f"{CHECK} -f manifests/large.yaml {NODES} --event worker-lost",
    "0.7.0/baselines/drill.json": f"{DRILL} {REFUSED} --event rollout",
    "0.7.0/baselines/invalid.json": f"{CHECK} {REFUSED} {CRASH}",
    "0.8.0/baselines/events.json": f"{CHECK} -f manifests/surge.yaml --event rollout",
    "0.8.0/baselines/late.json": f"{CHECK} {EARLY}",
    "0.8.0/baselines/ordered.json": f"{CHECK} -f chart {CRASH}",
    "0.8.0/baselines/plain.json": f"{CHECK} -f manifests/quota.yaml",
    "0.9.0/baselines/drain.json": f"{PROVE} manifests/single.yaml manifests/budget.yaml --event drain",
    "0.9.0/baselines/earlier.json": f"{PROVE} manifests/single.yaml {CRASH}",
    "0.9.0/baselines/hook.json": f"{PROVE} chart --values manifests/deleted.values.yaml {CRASH}",
    "0.9.0/baselines/supplied.json": f"{PROVE} {MISTAKEN}",
    "0.9.0/baselines/two.json": f"{PROVE} manifests/tolerant.yaml manifests/sound.yaml --event worker-lost {OUTAGE}",
    "0.10.0/baselines/broken.json": f"{PROVE} repository --event rollout",
    "0.10.0/baselines/drain.json": f"{DRILL} -f manifests/dump.yaml --node n1 --event upgrade",
    "0.10.0/baselines/frozen.json": f"{CHECK} -f manifests/frozen.yaml --event rollout {OUTAGE} {ANSWERS}",
    "0.10.0/baselines/guessed.json": f"{PROVE} manifests/stock.yaml --event rollout",
    "0.10.0/baselines/kept.json": f"{PROVE} manifests/single.yaml manifests/gate.yaml --event worker-lost --workers 2",
    "0.11.0/baselines/argo.json": f"{PROVE} manifests/argo.yaml --event rollout",
    "0.11.0/baselines/claim.json": f"{PROVE} manifests/claim.yaml {CRASH}",
    "0.11.0/baselines/deadlock.json": f"{CHECK} programs/locks.py:system",
    "0.11.0/baselines/environments.json": f"{PROVE} environments/clusterproof.yaml",
    "0.11.0/baselines/fields.json": f"{CHECK} programs/own.py:leased",
    "0.11.0/baselines/webhook.json": f"{PROVE} manifests/single.yaml manifests/webhook.yaml {CRASH}",
}
"""For each baseline, a command that finds what it lists."""
NEW_FINDINGS = {
    "0.2.0.dev1/baselines/drill.json": "-f manifests/picky.yaml",
    "0.4.0/baselines/stuck.json": "-f manifests/budget.yaml --event upgrade",
    "0.5.0/baselines/two-flaws.json": "-f manifests/lock.yaml",
    "0.6.0/baselines/mistake.json": "-f manifests/port.yaml",
    "0.7.0/baselines/drill.json": "-f manifests/also-refused.yaml",
    "0.7.0/baselines/invalid.json": "-f manifests/also-refused.yaml",
    "0.8.0/baselines/ordered.json": "--values manifests/early.values.yaml",
    "0.8.0/baselines/plain.json": "-f manifests/other-quota.yaml",
    "0.9.0/baselines/earlier.json": "-f manifests/closed.yaml -f manifests/expiring.yaml",
}
"""Further options with which that command finds something else."""


def exit_code(words):
    """Run a command, unless it needs a program that is missing."""
    for folder, program in (("chart", "helm"), ("repository", "kustomize")):
        if folder in words.split():
            skip_without(program)
    return in_a_new_process(words) if "/operator/" in words else clusterproof(words).code


@pytest.mark.parametrize("name", stored("baseline", COMMANDS))
def test_a_baseline_knows_its_findings(name, enter):
    """The command still finds something if the baseline has findings, and passes."""
    file = enter(name)

    assert exit_code(f"{COMMANDS[name]} --baseline {file} --json now.json") == 0
    assert bool(read_json("now.json")["findings"]) == bool(read_json(file)["findings"])


@pytest.mark.parametrize("name", all_if_full(NEW_FINDINGS, always=every_fourth(NEW_FINDINGS)))
def test_a_baseline_hides_no_new_finding(name, enter):
    """A further flaw or mistake fails."""
    assert exit_code(f"{COMMANDS[name]} {NEW_FINDINGS[name]} --baseline {enter(name)}") == 1


def test_a_baseline_tells_mistakes_of_one_code_apart(enter):
    """The same closed port fails in another workload."""
    name = "0.9.0/baselines/supplied.json"
    file = enter(name)
    edit(shutil.copy("manifests/closed.yaml", "other.yaml"), "clerk", "guard")

    assert exit_code(f"{COMMANDS[name]} -f other.yaml --baseline {file}") == 1
