"""Advice that moves the pods of a data store, or lets two of them open its files, warns or is left out."""

from pathlib import Path

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import app, budget, claim, disk, mounts, prefers, quota, workload

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

POSTGRES = {"image": "postgres:17"}
HOST_PATH, EMPTY_DIR = {"name": "own", "hostPath": {"path": "/data"}}, {"name": "memory", "emptyDir": {}}
BACKUPS = mounts("data")["volumes"][0]
STAYS = {"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute"}


def database(*volumes, tolerations=(), **fields):
    """Return a workload that runs PostgreSQL with some volumes."""
    return workload(container=POSTGRES, pod={"volumes": [*volumes], "tolerations": [*tolerations]}, **fields)


@pytest.mark.parametrize("command", ["prove", "drill"])
def test_a_quota_is_not_raised_for_a_second_database(command):
    """Only the quota keeps the new pod from the files of the old one, whereas a pod without data may surge."""
    store, plain = (
        run_on(f"{command} --event=rollout", each, claim("data"), quota({"pods": 1}))
        for each in (app(container=POSTGRES, pod=mounts("data")), app())
    )

    assert ("type: Recreate" in store.screen, "pods: 2" in store.screen) == (True, False)
    assert "pods: 2" in plain.screen


@pytest.mark.parametrize(
    ("objects", "event", "warning"),
    [
        (
            [
                database(EMPTY_DIR, replicas=2),
                budget(maxUnavailable=1),
                budget("all", {"app": "web"}, maxUnavailable=1),
            ],
            "drain",
            "its emptyDir",
        ),
        ([database(HOST_PATH, EMPTY_DIR), budget(minAvailable=1)], "drain", "its hostPath and emptyDir"),
        ([database(HOST_PATH, BACKUPS), claim("data"), budget(minAvailable=1)], "drain", "its hostPath"),
        ([database(HOST_PATH, tolerations=[STAYS])], "worker-lost", "its hostPath"),
        ([database(BACKUPS, tolerations=[{"operator": "Exists"}]), claim("data")], "worker-lost", "the same files"),
    ],
    ids=["two budgets", "both kinds", "a hostPath beside a claim", "a toleration of its own", "a shared volume"],
)
def test_a_fix_that_evicts_a_database_names_its_price(objects, event, warning):
    """The check passes with each of these fixes, because the model has no data."""
    assert warning in " ".join(run_on(f"prove --event={event}", *objects).details("fix"))


def test_temporary_files_beside_a_claim_get_no_warning():
    """The data of this database follows its pod."""
    found = run_on("prove --event=drain", database(EMPTY_DIR, BACKUPS), claim("data"), budget(minAvailable=1))

    assert (found.code, "emptyDir" in found.screen) == (1, False)


def test_a_spread_that_leaves_data_behind_is_not_written():
    """The drill asks first, and writes the same fix for pods without data."""
    store, plain = (
        run_on(
            f"drill --event=worker-reboot --write-fixes={name}",
            app(container=container, replicas=2, pod={"volumes": [HOST_PATH], **prefers()}),
        )
        for name, container in (("store", POSTGRES), ("plain", {}))
    )

    assert ("lose the data in their hostPath" in store.screen, "lose the data" in plain.screen) == (True, False)
    assert (any(Path("store").rglob("*.yaml")), any(Path("plain").rglob("*.yaml"))) == (False, True)


def test_the_screen_never_cuts_the_warning_off_the_advice():
    """The sentence about two pods on the same files comes last."""
    found = run_on("drill", app(container=POSTGRES, replicas=2, pod=mounts("data")), disk())

    assert "two pods will write its files at once" in found.screen
