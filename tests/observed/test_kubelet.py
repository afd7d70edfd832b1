"""The kubelet of the model does what kubelet 1.34.3 did in the recordings of `real_kubelet/`."""

import re
from pathlib import Path

import pytest
from support.kubernetes.builder import app, as_text, bare_pod, disk, env, init, mounts, probe, thing

from clusterproof.checker.search.simulator import Simulator
from clusterproof.models.kubernetes.components import faults, kubelet
from clusterproof.models.kubernetes.components.container_runtime import runs
from clusterproof.models.kubernetes.decisions.pod_lifecycle import crash_loop_back_off_seconds
from clusterproof.testing import system_from

pytestmark = pytest.mark.slow

RECORDINGS = Path(__file__).parent / "real_kubelet" / "recordings"
WORKER = "kind-worker"
FAULTS = ("stop-control-plane", "crash-container", "kill-process", "reboot-node", "partition-node", "stop-registry")
STORES = (
    thing("ConfigMap", "settings", data={"A": "1"}),
    thing("ConfigMap", "files", data={"A": "1"}),
    thing("ConfigMap", "fixed", data={"A": "1"}, immutable=True),
    thing("Secret", "keys", stringData={"A": "1"}),
)
FILES = [{"name": "files", "configMap": {"name": "files"}}]
MOUNTED = {"volumeMounts": [{"name": "files", "mountPath": "/files"}]}


def variable(field, name, **more):
    return {"env": [{"name": "A", "valueFrom": {field: {"name": name, "key": "A", **more}}}]}


SECRET = variable("secretKeyRef", "keys")
IN_THE_OUTAGE = (
    bare_pod("plain"),
    bare_pod("claim", **mounts("data")),
    bare_pod("files-and-token", MOUNTED, volumes=FILES),
    bare_pod("env-configmap", {"envFrom": [{"configMapRef": {"name": "settings"}}]}),
    bare_pod("env-secret", SECRET),
    bare_pod("env-optional", variable("configMapKeyRef", "settings", optional=True)),
    bare_pod("env-immutable", variable("configMapKeyRef", "fixed")),
    bare_pod("env-and-volume", variable("configMapKeyRef", "files") | MOUNTED, volumes=FILES),
)
SEEN_DOWN = {
    "outage": ["none", "env-configmap env-secret", "env-configmap env-optional env-secret", "none"],
    "restarts": ["none", "init", "init never probed", "never"],
}
"""The pods that did not run, each time that the recorder looked. The model has no static pod on a worker."""


class Node:
    """One worker with some pods."""

    def __init__(self, *objects):
        budgets = dict.fromkeys(FAULTS, "unbounded")
        self.sim = Simulator(system_from(manifests=as_text(*objects, *STORES), faults=budgets, settings={"workers": 1}))
        self.steps = []
        self.sim.on_step = lambda action, _: self.steps.append(action)
        self.wait()

    def wait(self):
        """Let about half a minute pass, which is too short for an eviction."""
        end = self.sim.now + 35
        self.sim.settle()
        while (left := self.sim.seconds_left()) and self.sim.now + min(left) <= end and self.sim.advance():
            self.sim.settle()

    def do(self, action, *targets):
        """Take an action, once for each target, and return the pods that are down a little later."""
        for arguments in [(each,) for each in targets] or [()]:
            assert self.sim.do(action, *arguments)
        self.wait()
        return self.down

    def restart(self, kind):
        """Kill a process of the worker."""
        processes = self.sim.state.scope.processes
        return self.do(faults.kill_process, next(each for each in processes if processes[each] == (kind, WORKER)))

    @property
    def down(self):
        """The pods whose containers do not run, as a recording lists them."""
        return " ".join(sorted(p for p in self.sim.state.pods if not runs(self.sim.state, p))) or "none"


def recording(name):
    return (RECORDINGS / f"{name}.txt").read_text()


@pytest.mark.parametrize("name", SEEN_DOWN)
def test_the_expectations_are_those_of_the_recordings(name):
    """The tests below expect what the real kubelet did."""
    assert re.findall(r"SEEN down: (.+?)(?: static)?$", recording(name), re.MULTILINE) == SEEN_DOWN[name]


def test_crashes_during_an_outage():
    """Only the containers whose variables need the API server stay down, until it is back."""
    node = Node(*IN_THE_OUTAGE, disk())
    seen = [
        node.do(faults.stop_control_plane),
        node.do(faults.crash_container, *(p for p in node.sim.state.pods if p != "env-optional")),
        node.do(faults.crash_container, "env-optional"),
        node.do(faults.start_control_plane),
    ]

    assert seen == SEEN_DOWN["outage"]


def test_restarts_of_the_kubelet_and_the_node():
    """A kubelet that starts without the API server stops nothing and starts nothing. `Never` ends with a reboot."""
    node = Node(
        bare_pod("probed", probe("readiness", "true")),
        bare_pod("init", **init("true")),
        bare_pod("never", restartPolicy="Never"),
    )
    node.restart("kubelet")
    seen = [node.restart("container runtime")]
    node.do(faults.stop_control_plane)
    node.restart("kubelet")
    seen.append(node.do(faults.crash_container, "init"))
    node.do(faults.reboot_node, WORKER)
    seen += [node.do(faults.start_node, WORKER), node.do(faults.start_control_plane)]

    assert seen == SEEN_DOWN["restarts"]


def test_the_back_off():
    """The real kubelet waited as long as the model between starts, and at most one sync of ten seconds longer."""
    starts = [*map(int, re.findall(r"(\d+) app  loop starts", recording("lifecycle")))]
    late = [starts[n + 1] - starts[n] - crash_loop_back_off_seconds(n) for n in range(4)]

    assert all(0 <= each <= 10 for each in late)


def probed(name, kind, port):
    return bare_pod(name, {**env(PORT="8080"), kind: {"httpGet": {"port": port}}})


@pytest.mark.parametrize("kind", ["livenessProbe", "startupProbe"])
def test_a_closed_port_kills(kind):
    """An open port does not, and neither does a name that no port has."""
    assert Node(probed("closed", kind, 8081), probed("open", kind, 8080), probed("unknown", kind, "x")).down == "closed"


def test_the_real_kubelet_killed_for_the_same_port():
    """The recording agrees about a closed port and an unknown name."""
    killed = re.findall(r"app  (\w+-port) SIGTERM", recording("lifecycle"))

    assert [
        Node(probed("closed-port", "livenessProbe", 8081), probed("unknown-port", "livenessProbe", "x")).down
    ] == killed


@pytest.mark.parametrize(
    ("pod", "down"),
    [
        (bare_pod("web", variable("configMapKeyRef", "files"), volumes=FILES), "web"),
        (bare_pod("web", **init("true", **SECRET)), "none"),
    ],
    ids=["a volume that nothing mounts", "a finished init container"],
)
def test_what_counts_for_a_restart(pod, down):
    """These follow from the kubelet's source, and were not recorded."""
    node = Node(pod)
    node.do(faults.stop_control_plane)

    assert node.do(faults.crash_container, "web") == down


def test_a_sidecar_needs_its_variables_too():
    """It restarts only when the API server is back."""
    node = Node(bare_pod(**init("serve", restartPolicy="Always", **SECRET)))
    node.sim.prefer = lambda action, *_: faults.SIDECARS if action is faults.crash_container else None
    node.do(faults.stop_control_plane)
    node.do(faults.crash_container, "web")
    assert kubelet.restart_sidecars not in node.steps

    node.do(faults.start_control_plane)

    assert kubelet.restart_sidecars in node.steps


@pytest.mark.parametrize(("version", "is_said"), [("1.34", True), ("1.35", False)])
def test_the_reset_of_readiness_is_an_assumption(version, is_said):
    """The model says that it leaves out the moment in which a restarted kubelet takes a pod for unready."""
    system = system_from(manifests=app(), faults={"kill-process": 1}, settings={"kubernetes_version": version})

    assert any("kubelet restarts" in each for each in system.assumptions) is is_said
