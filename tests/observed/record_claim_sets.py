"""Writes claim_sets.jsonl: what a real control plane binds for drawn sets of claims, in each order of arrival.

    PYTHONPATH=tests python tests/observed/record_claim_sets.py

Plays share a cluster, and take their steps together. Each has a volumeAttributesClassName of its own, because
Kubernetes binds only what agrees in that field. The default class is for all, so each kind of it gets a new cluster.
No provisioner runs: a claim counts as provisioned once it is handed to one, unless it has a selector.
"""

import itertools
import json
import tempfile
import time
from collections.abc import Callable, Iterable
from pathlib import Path

from attrs import define, field
from hypothesis import given
from observed.claim_sets import (
    ANSWERS,
    CLAIM,
    CLASS,
    DRIVER,
    MAX_ORDERS,
    PENDING,
    PROVISIONED,
    VOLUME,
    Record,
    claim_sets,
    manifest,
    orders,
)
from observed.control_plane import ControlPlane
from observed.objects import collection_of
from support.harness.effort import fixed
from support.kubernetes.builder import Object, mounts, thing

from clusterproof.groups import grouped

SETS = 400
CLAIMS = "/api/v1/namespaces/default/persistentvolumeclaims"
NUMBERS = itertools.count()


@define(eq=False)
class Play:
    """One set in one order."""

    order: list[Record]
    suffix: str = field(factory=lambda: f"-{next(NUMBERS)}")
    got: dict[str, str] = field(factory=dict)

    @property
    def claims(self) -> list[Record]:
        """Its claims, in their order of arrival."""
        return [each for each in self.order if each["kind"] == CLAIM]

    @property
    def default_class(self) -> Record | None:
        """Its default class, if it has one."""
        return next((each for each in self.order if each["name"] == "main"), None)

    def around_default_class(self) -> tuple[list[Record], list[Record]]:
        """Return what arrives before that class, and what arrives after it."""
        place = self.order.index(self.default_class) if self.default_class else len(self.order)
        return self.order[:place], self.order[place + 1 :]


@define(eq=False)
class Stage:
    """A cluster with one node, in which only the PersistentVolume controller and the scheduler run."""

    server: ControlPlane
    open: dict[str, tuple[Play, Record]] = field(factory=dict)
    """The claims that have arrived and have got nothing yet."""

    def ask(self, method: str, path: str, body: Object | None = None) -> Object:
        """Send a request that must succeed."""
        headers = {"Content-Type": "application/merge-patch+json"} if method == "PATCH" else None
        answer = self.server.session.request(method, self.server.server + path, json=body, headers=headers, timeout=120)
        assert answer.ok, answer.text
        return answer.json()

    def start(self) -> None:
        """Start the programs. The controller does not retry by itself, so that only `play` decides the order."""
        self.server.start_api_server()
        common = (f"--kubeconfig={self.server.kubeconfig}", "--secure-port=0", "--leader-elect=false",
                  "--kube-api-qps=500", "--kube-api-burst=1000")  # fmt: skip
        only = "--controllers=persistentvolume-binder-controller", "--pvclaimbinder-sync-period=24h"
        self.server.run("kube-controller-manager", *common, *only)
        self.server.run("kube-scheduler", *common)
        self.ask("POST", "/api/v1/nodes", thing("Node", "worker", status={"allocatable": {"pods": "100000"}}))
        self.ask("PATCH", "/api/v1/nodes/worker", {"spec": {"taints": None}})

    def create(self, record: Record, suffix: str) -> str:
        """Create the object of a record, and return its path."""
        made = manifest(record, suffix)
        if record["kind"] != CLASS:
            made["spec"]["volumeAttributesClassName"] = f"play{suffix}"
        path = CLAIMS if record["kind"] == CLAIM else collection_of(made | {"metadata": {}})
        return f"{path}/{self.ask('POST', path, made)['metadata']['name']}"

    def create_pod(self, claim: str) -> str:
        """Create a pod that mounts a claim, and return its path."""
        spec = {"containers": [{"name": "main", "image": "none"}], "volumes": mounts(claim)["volumes"]}
        self.ask("POST", "/api/v1/namespaces/default/pods", thing("Pod", claim, spec=spec))
        return f"/api/v1/namespaces/default/pods/{claim}"

    def touch(self, path: str) -> None:
        """Change an object, so that its controller tries again."""
        self.ask("PATCH", path, {"metadata": {"annotations": {"try": str(next(NUMBERS))}}})

    def wait(self, path: str, holds: Callable[[Object], object]) -> None:
        """Wait until something holds for an object."""
        deadline = time.monotonic() + 300
        while not holds(self.ask("GET", path)):
            assert time.monotonic() < deadline, f"nothing has happened to {path}"
            time.sleep(0.2)
            self.touch(path)

    def settle(self) -> None:
        """Let the queues run empty, and note what the claims have got. A last volume and claim show their end."""
        for _ in range(2):  # the work on an object may put it into a queue again
            suffix, last = f"-{next(NUMBERS)}", {"size": 1, "modes": "O", "class": "last", "label": "red"}
            volume = self.create(last | {"kind": VOLUME, "name": "last"}, suffix)
            self.wait(volume, lambda each: each["status"]["phase"] == "Available")
            claim = self.create(last | {"kind": CLAIM, "name": "last"}, suffix)
            self.wait(claim, lambda each: each["status"]["phase"] == "Bound")
        for claim in self.ask("GET", CLAIMS)["items"]:
            name, marks = claim["metadata"]["name"], claim["metadata"].get("annotations", {})
            if name not in self.open:
                continue
            play, record = self.open[name]
            if claim["status"]["phase"] == "Bound":
                play.got[record["name"]] = claim["spec"]["volumeName"].removesuffix(play.suffix)
            elif marks.get("volume.kubernetes.io/storage-provisioner") == DRIVER and "selector" not in record:
                play.got[record["name"]] = PROVISIONED
            if record["name"] in play.got:
                del self.open[name]

    def arrive(self, steps: Iterable[tuple[Play, list[Record]]]) -> None:
        """Create the first object of each play, then the second, and so on."""
        for together in itertools.zip_longest(*([(play, each) for each in own] for play, own in steps)):
            for play, record in filter(None, together):
                self.create(record, play.suffix)
                if record["kind"] == CLAIM:
                    self.open[record["name"] + play.suffix] = play, record
            self.settle()

    def open_claims(self, number: int) -> list[str]:
        """Return the open claims that have arrived as the first, second or third one of their play."""
        return [name for name, (play, each) in self.open.items() if play.claims.index(each) == number]

    def play(self, plays: list[Play]) -> None:
        """Play some orders with the same default class. Then each open claim is tried again, and at last gets a pod."""
        self.arrive((each, each.around_default_class()[0]) for each in plays)
        if plays[0].default_class:
            self.create(plays[0].default_class, "")
        self.settle()
        self.arrive((each, each.around_default_class()[1]) for each in plays)
        for number in (0, 1, 2) * 3:  # the controller may bind the volume, and fail to write the status of the claim
            for name in self.open_claims(number):
                self.touch(f"{CLAIMS}/{name}")
            self.settle()
        for number in range(3):
            for name in self.open_claims(number):
                if any(each.get("waits") for each in self.open[name][0].order):
                    self.create_pod(name)
            self.wait(self.create_pod(f"last-{next(NUMBERS)}"), lambda each: each["status"].get("conditions"))
            time.sleep(3)  # the scheduler writes its choices after it has turned to the next pod
            self.settle()


def drawn_sets() -> list[list[Record]]:
    """Return different sets, each with few enough orders to play them all."""
    found: dict[str, list[Record]] = {}

    @fixed(SETS * 4)
    @given(claim_sets())
    def draw(records: list[Record]) -> None:
        if len([*itertools.islice(orders(records), MAX_ORDERS + 1)]) <= MAX_ORDERS:
            found[json.dumps(records)] = records

    draw()
    assert len(found) >= SETS
    return [*found.values()][:: len(found) // SETS][:SETS]  # Hypothesis draws similar ones in a row


def main() -> None:
    """Play each set in each order, and store its outcomes."""
    sets = [(each, [*map(Play, orders(each))]) for each in drawn_sets()]
    turns = grouped((json.dumps(play.default_class), play) for _, plays in sets for play in plays)
    for plays in turns.values():
        with tempfile.TemporaryDirectory() as folder:
            stage = Stage(ControlPlane(Path(folder) / "data"))
            try:
                stage.start()
                stage.play(plays)
            finally:
                stage.server.stop()
    with ANSWERS.open("w") as file:
        for records, plays in sets:
            names = sorted(each["name"] for each in plays[0].claims)
            outcomes = sorted({tuple(play.got.get(name, PENDING) for name in names) for play in plays})
            print(json.dumps({"objects": records, "outcomes": outcomes}, separators=(",", ":")), file=file)


if __name__ == "__main__":
    main()
