"""Data in a folder of one node, and two pods of a rollout on the same files, get a caveat and pass."""

from typing import Any

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import Object, apart, claim, mounts, said, thing, workload

from clusterproof.models.kubernetes.manifests.host_folders import data_folder

pytestmark = pytest.mark.usefixtures("in_empty_folder")

WRITES = {"volumeMounts": [{"name": "data", "mountPath": "/data"}]}
READS = {"volumeMounts": [{"name": "data", "mountPath": "/data", "readOnly": True}]}
FOLDER = {"volumes": [{"name": "data", "hostPath": {"path": "/srv/wiki"}}]}
PINNED = {"nodeSelector": {"kubernetes.io/hostname": "one"}}
ON_ONE_NODE = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["one"]}]}


def disk_of(storage_class: str, mode: str = "ReadWriteOnce") -> Object:
    """Return the claim `data`."""
    return claim("data", accessModes=[mode], storageClassName=storage_class)


def folder_behind_a_claim(**spec: object) -> list[Object]:
    """Return the claim `data`, and its PersistentVolume in a hostPath."""
    fields = {"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, "hostPath": {"path": "/srv/wiki"}}
    return [disk_of("manual"), thing("PersistentVolume", "wiki", spec={"storageClassName": "manual", **fields, **spec})]


def caveats_under(event: str, *objects: Object) -> set[str]:
    """Return the codes of the caveats of a run that passes."""
    ran = run_on(f"prove --event={event}", *objects)
    assert ran.code == 0, ran.out
    return {limit["code"] for cell in ran.cells.values() for limit in cell["limits"]}


@pytest.mark.parametrize(
    ("source", "has_data"),
    [
        *(({"path": each}, True) for each in ("/data", "/var/lib/mysql", "/tmp/db", "/run/media/usb", "D:\\wiki")),
        *(({"path": each}, False) for each in ("/", "/var/log/", "/etc/localtime", "/var/run/docker.sock", "/dev/dri")),
        *(({"path": each}, False) for each in ("C:\\var\\lib\\kubelet", "\\\\.\\pipe\\proxy", "/srv/../proc")),
        ({"path": "/srv/agent", "type": "Socket"}, False),
    ],
)
def test_which_folders_hold_data(source: Any, has_data: bool) -> None:
    """Every node has the folders of the system."""
    assert bool(data_folder(source)) == has_data


@pytest.mark.slow
@pytest.mark.parametrize(
    ("objects", "event", "has_caveat"),
    [
        ([workload(container=WRITES, pod=FOLDER)], "worker-lost", True),
        ([workload(container=WRITES, pod=FOLDER, kind="StatefulSet")], "drain", True),
        ([workload(container=WRITES, pod=mounts("data")), *folder_behind_a_claim()], "drain", True),
        ([workload(container=WRITES, pod=FOLDER)], "container-crash", False),
        ([workload(container=READS, pod=FOLDER)], "drain", False),
        ([workload(container=READS, pod=mounts("data")), *folder_behind_a_claim()], "drain", False),
        ([workload(container=WRITES, pod=FOLDER | PINNED)], "drain", False),
        ([workload(container=WRITES, pod=FOLDER, kind="DaemonSet")], "drain", False),
        (
            [
                workload(container=WRITES, pod=mounts("data")),
                *folder_behind_a_claim(nodeAffinity={"required": {"nodeSelectorTerms": [ON_ONE_NODE]}}),
            ],
            "drain",
            False,
        ),
    ],
    ids=["direct", "stateful", "claim", "no move", "reads", "reads a claim", "pinned", "daemon", "pinned volume"],
)
def test_data_that_may_stay_behind(objects: list[Object], event: str, has_caveat: bool) -> None:
    """Only a pod that writes to the folder, and that the event can move, has the caveat."""
    assert ("host-folder" in caveats_under(event, *objects)) == has_caveat


@pytest.mark.slow
@pytest.mark.parametrize(
    ("fields", "others", "has_caveat"),
    [
        ({"pod": mounts("data")}, [disk_of("local-path")], True),
        ({"pod": mounts("data") | PINNED}, [disk_of("gp3")], True),
        ({"pod": FOLDER | PINNED}, [], True),
        ({"pod": FOLDER | apart()}, [], False),
        ({"pod": mounts("data")}, [disk_of("nfs", "ReadWriteMany")], False),
        ({"pod": mounts("data"), "container": READS}, [disk_of("local-path")], False),
        ({"pod": mounts("data"), "strategy": {"type": "Recreate"}}, [disk_of("local-path")], False),
        ({"pod": mounts("data"), "marks": said(may_run_twice="true")}, [disk_of("local-path")], False),
    ],
    ids=["local", "one node", "hostPath", "apart", "made for sharing", "reads", "Recreate", "declared"],
)
def test_two_pods_on_the_same_files(fields: Any, others: list[Object], has_caveat: bool) -> None:
    """The caveat needs a new pod that writes where the old one still does."""
    web = workload(**{"container": WRITES, "replicas": 1} | fields)

    assert ("same-files" in caveats_under("rollout", web, *others)) == has_caveat


@pytest.mark.slow
def test_the_screen_names_the_folder_and_the_remedy() -> None:
    """Recreate comes with its price."""
    screen = run_on("prove", workload(container=WRITES, pod=FOLDER, replicas=1)).screen

    assert "web is assumed to find its data in the hostPath /srv/wiki on every node" in screen
    assert "Recreate stops the old pod first, but each rollout is then an outage" in screen
