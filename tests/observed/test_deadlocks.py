"""Two deadlocks that `explore` finds also happen on a real control plane, and their mended twins recover.

In both, an init container of web waits for db. Each cluster has a namespace and two workers of its own.
"""

from __future__ import annotations

import shutil
import time
from collections.abc import Callable, Iterator
from http import HTTPStatus

import pytest
from attrs import frozen
from observed.control_plane import ControlPlane, missing_programs
from observed.kubelets import MERGE, START_SECONDS, played_kubelets
from observed.objects import is_ready
from observed.tight_clusters import PATIENCE_SECONDS, SIZE, Object
from support.kubernetes import builder

pytestmark = pytest.mark.slow

GROUPS = {"deployments": "apps", "statefulsets": "apps", "poddisruptionbudgets": "policy"}
RESTART = {"spec": {"template": {"metadata": {"annotations": {"release": "2"}}}}}


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ControlPlane]:
    """Return a whole control plane with played kubelets."""
    if missing_programs() or not all(map(shutil.which, ("kube-controller-manager", "kube-scheduler"))):
        pytest.skip("needs etcd, kube-apiserver, kube-controller-manager, kube-scheduler and kubectl on the PATH")
    started = ControlPlane(tmp_path_factory.mktemp("deadlocks") / "data")
    try:
        started.start()
        with played_kubelets(started.new_session(), started.server):
            yield started
    finally:
        started.session.close()
        started.stop()


@frozen
class Shop:
    """Two pods of web and one of db, in the namespace NAME and on the workers NAME-1 and NAME-2."""

    server: ControlPlane
    name: str

    def nodes(self) -> list[Object]:
        """Return the workers."""
        return [builder.node(f"{self.name}-{n}", {"pool": self.name}, SIZE) for n in (1, 2)]

    def manifests(self, *, pins_db: bool = False) -> list[Object]:
        """Return both workloads, and the Service of db."""
        anywhere = {"nodeSelector": {"pool": self.name}}
        place = {"nodeSelector": {builder.HOSTNAME: f"{self.name}-1"}} if pins_db else anywhere
        db = builder.workload("db", builder.NO_PROBE, kind="StatefulSet", pod=place, serviceName="db")
        waits = builder.init("until nc -z db 80; do sleep 1; done")
        strategy = {"rollingUpdate": {"maxSurge": 2, "maxUnavailable": 0}}
        web = builder.workload("web", builder.NO_PROBE, pod=anywhere | waits, replicas=2, strategy=strategy)
        web["spec"]["template"]["metadata"]["annotations"] = {"played/waits-for": "db"}
        return [builder.service("db"), db, web]

    def deploy(self, manifests: list[Object]) -> None:
        """Run all pods on the first worker, and then add the second."""
        first, second = self.nodes()
        self.server.create(builder.thing("Namespace", self.name))
        self.send("POST", "nodes", first)
        for each in manifests:
            self.server.create(each, self.name)
        wait("all pods are ready", self.is_whole)
        self.send("POST", "nodes", second)

    def is_whole(self) -> bool:
        """Return whether there are just the three pods, all ready."""
        return [is_ready(each) and "deletionTimestamp" not in each["metadata"] for each in self.pods()] == [True] * 3

    def pods(self, app: str = "") -> list[Object]:
        """Return all pods, or those of a workload."""
        return [each for each in self.send("GET", "pods")["items"] if app in ("", each["metadata"]["labels"]["app"])]

    def waiting_for_db(self) -> int:
        """Return how many pods of web have a node, and have not started."""
        return sum("nodeName" in each["spec"] and each["status"]["phase"] == "Pending" for each in self.pods("web"))

    def has_event(self, name: str, text: str) -> bool:
        """Return whether a controller has said something about an object."""
        events = self.send("GET", "events")["items"]
        return any(each["involvedObject"]["name"] == name and text in each["message"] for each in events)

    def evict_from(self, node: str) -> list[int]:
        """Try to evict each pod of a worker, db first, and return the answers."""
        names = sorted(each["metadata"]["name"] for each in self.pods() if each["spec"].get("nodeName") == node)
        asked = ((f"pods/{name}/eviction", builder.thing("Eviction", name, "policy/v1")) for name in names)
        return [
            self.server.session.post(self._address(path), json=body, timeout=30).status_code for path, body in asked
        ]

    def send(self, method: str, path: str, body: Object | None = None) -> Object:
        """Send a request about a path such as `pods/db-0`."""
        headers = MERGE if method == "PATCH" else None
        answer = self.server.session.request(method, self._address(path), json=body, headers=headers, timeout=30)
        assert answer.ok, answer.text
        return answer.json()

    def _address(self, path: str) -> str:
        plural = path.partition("/")[0]
        root = f"apis/{GROUPS[plural]}/v1" if plural in GROUPS else "api/v1"
        within = "" if plural == "nodes" else f"namespaces/{self.name}/"
        return f"{self.server.server}/{root}/{within}{path}"


def wait(until: str, holds: Callable[[], object]) -> None:
    """Wait until something holds."""
    end = time.monotonic() + PATIENCE_SECONDS
    while not holds():
        if time.monotonic() > end:
            pytest.fail(f"waited in vain until {until}")
        time.sleep(0.1)


def assert_lasting(what: str, holds: Callable[[], object]) -> None:
    """Wait until something holds, and see that it outlasts the start of a pod."""
    wait(what, holds)
    time.sleep(2 * START_SECONDS)
    assert holds(), what


@pytest.mark.parametrize("twin", ["flawed", "mended"])
def test_a_budget_waits_for_a_pinned_database(server: ControlPlane, twin: str) -> None:
    """The drain waits for web, web for db, and db for the uncordon, unless db may move."""
    shop, is_flawed = Shop(server, f"drain-{twin}"), twin == "flawed"
    manifests, node = [*shop.manifests(pins_db=is_flawed), builder.budget("web")], f"{shop.name}-1"
    shop.deploy(manifests)

    shop.send("PATCH", f"nodes/{node}", {"spec": {"unschedulable": True}})
    wait("the taint follows the cordon", lambda: shop.send("GET", f"nodes/{node}")["spec"].get("taints"))

    def hangs() -> bool:
        is_held = shop.evict_from(node) == [HTTPStatus.TOO_MANY_REQUESTS]
        return is_held and shop.waiting_for_db() == 1 and shop.has_event("db-0", "were unschedulable")

    if is_flawed:
        assert_lasting("the drain hangs", hangs)
    else:
        wait("the drain ends", lambda: not shop.evict_from(node) and shop.is_whole())


@pytest.mark.parametrize("twin", ["flawed", "mended"])
def test_two_rollouts_share_a_quota(server: ControlPlane, twin: str) -> None:
    """The new pods of web take the quota of db, and wait for it, unless the quota has one more pod."""
    shop, is_flawed = Shop(server, f"quota-{twin}"), twin == "flawed"
    manifests = [builder.quota({"pods": "4" if is_flawed else "5"}), *shop.manifests()]
    shop.deploy(manifests)

    def used() -> str | None:
        return shop.send("GET", "resourcequotas/team")["status"].get("used", {}).get("pods")

    # The controllers race for the freed quota. A finalizer holds the name of the stopped pod until web has won.
    shop.send("PATCH", "pods/db-0", {"metadata": {"finalizers": ["example.com/order"]}})
    shop.send("PATCH", "statefulsets/db", RESTART)
    wait("db has stopped", lambda: shop.send("GET", "pods/db-0")["status"]["phase"] == "Failed" and used() == "2")
    shop.send("PATCH", "deployments/web", RESTART)
    wait("the new pods of web wait", lambda: shop.waiting_for_db() == 2 and used() == "4")
    shop.send("PATCH", "pods/db-0", {"metadata": {"finalizers": None}})

    def hangs() -> bool:
        return shop.has_event("db", "exceeded quota") and not shop.pods("db") and shop.waiting_for_db() == 2

    if is_flawed:
        assert_lasting("both rollouts hang", hangs)
    else:
        wait("both rollouts end", shop.is_whole)
        assert all("release" in each["metadata"]["annotations"] for each in shop.pods())
