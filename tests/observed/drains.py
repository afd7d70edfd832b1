"""Compares the verdict of `drill --live --drain` with `kubectl drain`, in twelve states of a real control plane.

    cd tests && python -m observed.drains FOLDER

It needs what `record.py` needs, and takes about five minutes. Each state has a namespace and three workers.
"""

import os
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from observed.client import Client
from observed.control_plane import ControlPlane
from observed.installation import POOL, Installation
from observed.kubelets import Kubelets
from observed.neighbours.play import Observer
from observed.objects import is_ready, path_of, watch
from observed.record import cut_off
from support.kubernetes import builder
from support.kubernetes.builder import Object

DRAIN_SECONDS, AFTER_SECONDS = 90, 20
NEVER = {"played/listens": "never"}
PROBE = {"readinessProbe": {"tcpSocket": {"port": 80}, "periodSeconds": 1}}


def web(s: Installation, *workers: int, kind: str = "Deployment") -> None:
    """Create web with a ready pod on each of these workers."""
    s.apply(builder.workload("web", PROBE, kind=kind, replicas=0))
    s.place(f"{kind}/web", map(s.worker, workers))
    s.wait_until_whole()


def change_pod(s: Installation, worker: int, **metadata: object) -> Object:
    """Change the pod on a worker, and return it."""
    return s.client.send("PATCH", path_of(*s.pods(on=s.worker(worker))), {"metadata": metadata})


def spread(s: Installation) -> None:
    """Healthy: two pods, a budget and a DaemonSet."""
    web(s, 1, 2)
    s.apply(builder.budget(minAvailable=1))
    s.apply(builder.workload("agent", PROBE, kind="DaemonSet"))


def ordinals(s: Installation) -> None:
    """Healthy: two of the three pods of a StatefulSet are on the worker, and its budget lets one go at a time."""
    web(s, 1, 1, 2, kind="StatefulSet")
    s.apply(builder.budget(maxUnavailable=1))


def both(s: Installation) -> None:
    """Healthy: one command drains the workers of both pods, which have no budget."""
    web(s, 1, 2)


def budgets(s: Installation) -> None:
    """Healthy: two budgets select the same pods."""
    web(s, 1, 2, 3)
    s.apply(builder.budget(minAvailable=1))
    s.apply(builder.budget("second", {"app": "web"}, maxUnavailable=1))


def operator(s: Installation) -> None:
    """Healthy: an unknown kind owns the pods, and their budget cannot count them."""
    s.apply(builder.thing("ConfigMap", "owner"))
    uid = s.applied["ConfigMap/owner"]["metadata"]["uid"]
    owner = {"apiVersion": "v1", "kind": "ConfigMap", "name": "owner", "uid": uid, "controller": True}
    for n in (1, 2):
        pod = builder.bare_pod(f"web-{n}", PROBE, app="web", nodeName=s.worker(n), nodeSelector={POOL: s.name})
        s.apply(builder.with_metadata(pod, ownerReferences=[owner]))
    s.client.wait("both pods are ready", lambda: sum(map(is_ready, s.pods())) == 2)
    s.apply(builder.budget(maxUnavailable=1))


def sibling(s: Installation, node: int = 2) -> None:
    """The other pod is not ready, and the budget wants one."""
    web(s, 1, 2)
    s.apply(builder.budget(minAvailable=1))
    change_pod(s, node, annotations={**NEVER, "played/crash": "1"})


def unready(s: Installation) -> None:
    """The same, but the pod on the drained worker is the one that is not ready."""
    sibling(s, node=1)


def rollout(s: Installation) -> None:
    """A rollout is stuck on a pod that never becomes ready."""
    web(s, 1, 2)
    s.apply(builder.budget(minAvailable=1))
    s.cordon(*s.workers[:2])
    s.release("Deployment/web", NEVER)
    s.client.wait("the new pod has its worker", lambda: s.pods(on=s.worker(3)))
    s.cordon(*s.workers[:2], closed=False)


def quota(s: Installation) -> None:
    """Both pods are on the worker, their budget lets one go, and a later quota refuses new ones."""
    web(s, 1, 1)
    s.apply(builder.budget(maxUnavailable=1))
    s.apply(builder.quota({"requests.memory": "1Gi"}))


def label(s: Installation) -> None:
    """No worker has the label that the two pods ask for any more."""
    web(s, 1, 2)
    for worker in s.workers:
        s.change_worker(worker, {"metadata": {"labels": {POOL: None}}})


def finalizer(s: Installation) -> None:
    """A finalizer that nobody removes has held a deleted pod for a short time."""
    web(s, 1, 2)
    s.delete(change_pod(s, 1, finalizers=["example.com/keep"]))


def dead(s: Installation) -> None:
    """The worker of the other pod is NotReady."""
    web(s, 1, 2)
    s.power("off", s.worker(2))
    s.client.wait("the worker is not ready", lambda: not is_ready(s.client.seen("Node")[s.worker(2)]))


STATES = (spread, ordinals, both, budgets, operator, sibling, unready, rollout, quota, label, finalizer, dead)


def nodes_of(name: str) -> list[str]:
    """Return the workers to drain."""
    return [f"{name}.{n}" for n in ((1, 2) if name == both.__name__ else (1,))]


def prepare(client: Client, make: Callable[[Installation], None]) -> None:
    """Bring a state about."""
    s = Installation(client, make.__name__)
    s.add_workers(map(builder.node, "123"))
    s.apply(builder.service())
    make(s)


def really_drain(server: ControlPlane, observer: Observer, name: str) -> str:
    """Drain, and say what has happened."""
    began, flags = time.time(), ("--ignore-daemonsets", "--delete-emptydir-data", f"--timeout={DRAIN_SECONDS}s")
    done = server.kubectl("drain", *nodes_of(name), *flags, check=False)
    time.sleep(AFTER_SECONDS)
    answers = [(round(when - began), answer) for when, answer in observer.answers[f"{name}/web"] if when > began]
    return f"{'does not end' if done.returncode else 'ends'}; web: {answers}; {done.stderr.strip()[-200:]}"


def compare(server: ControlPlane) -> None:
    """Print each verdict, and then what each drain does."""
    kubelets, names = Kubelets(server.new_session, server.server), [each.__name__ for each in STATES]
    observer, slices = (
        Observer(kubelets),
        (server.new_session(), server.server, "/apis/discovery.k8s.io/v1/endpointslices"),
    )
    for job in (kubelets.run, observer.run, lambda: watch(*slices, observer.note_slice)):
        threading.Thread(target=job, daemon=True).start()
    environment = {**os.environ, "KUBECONFIG": str(server.kubeconfig), "KUBECACHEDIR": str(server.folder / "cache")}
    with ThreadPoolExecutor(len(STATES)) as threads:
        list(threads.map(partial(prepare, Client(server)), STATES))
        truths = {}
        for name in reversed(names):  # the pod on the dead worker is replaced after five minutes
            command = ["clusterproof", "drill", "--live", "--cores=1", *(f"--drain={n}" for n in nodes_of(name))]
            subprocess.run(command, env=environment, check=False)
            truths[name] = threads.submit(really_drain, server, observer, name)
        for name, truth in truths.items():
            sys.stdout.write(f"{name}: {truth.result()}\n")
    sys.stdout.write(f"Workers that missed their heartbeats: {sorted(observer.missed_heartbeats)}\n")


if __name__ == "__main__":
    cut_off()
    control_plane = ControlPlane(Path(sys.argv[1]).absolute())
    try:
        control_plane.start()
        compare(control_plane)
    finally:
        control_plane.stop()
