"""Plays the scenarios of `recordings/` on a real control plane, and writes what it does into their files.

The control plane runs on 127.0.0.1 in a network namespace that reaches nothing else, so this needs Linux. Kubelets are
played, so no container runs. With the Python package requests, and kube-apiserver, kube-controller-manager,
kube-scheduler, kubectl and etcd on the PATH (conda-forge: kubernetes-server, kubernetes-client, etcd):

    cd tests && python -m observed.record /tmp/new-folder drain- scale-up

records those whose names begin like this, or all without a name. They are played at the same time, so record about
thirty at once. Two kinds need a cluster of their own: `control-plane-away`, which stops it for all, and each
`last-worker`, which leaves no worker. A new scenario is a new file without a `course`; `recording.py` describes it.
"""

import argparse
import json
import os
import signal
import socket
import sys
import threading
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import yaml
from observed.control_plane import ControlPlane, missing_programs
from observed.kubelets import Kubelets
from observed.metrics import Metrics
from observed.objects import is_ready, watch
from observed.player import Player
from observed.recording import Recording, recordings
from observed.summary import course

SETTLE_SECONDS = 30


def cut_off() -> None:
    """Run this program again in a network namespace of its own, unless nothing but 127.0.0.1 can be reached already."""
    if [name for _, name in socket.if_nameindex()] == ["lo"]:
        return
    begin = 'ip link set lo up && exec "$@"'
    command = ["unshare", "--map-root-user", "--net", "sh", "-c", begin, "sh", sys.executable, *sys.orig_argv[1:]]
    os.execvp(command[0], command)


def play(chosen: Sequence[Recording], control_plane: ControlPlane, demands: dict[str, int], log: Path) -> None:
    """Play scenarios at the same time.

    demands: the CPU that each uses. log: gets a line for every change of an object that matters.
    """
    lock = threading.Lock()
    with log.open("a") as lines:

        def note(kind: str, thing: dict[str, Any]) -> None:
            with lock:
                thing["metadata"].pop("managedFields", None)
                lines.write(json.dumps([round(time.time(), 2), kind, thing]) + "\n")

        for path in ("/api/v1/pods", "/api/v1/nodes", "/apis/discovery.k8s.io/v1/endpointslices"):
            session = control_plane.new_session()
            threading.Thread(target=watch, args=(session, control_plane.server, path, note), daemon=True).start()
        players = [
            Player(each, control_plane, demands, lambda name: note("BEGIN", {"metadata": {"namespace": name}}))
            for each in chosen
        ]
        for player in players:
            player.prepare()
        time.sleep(10)
        everything = [each for player in players for each in player.documents(player.recording.manifests)]
        players[0].kubectl("apply", "-f", "-", text=yaml.safe_dump_all(everything))
        time.sleep(SETTLE_SECONDS)
        while not all(map(is_ready, players[0].get("/api/v1/pods")["items"])):
            time.sleep(3)
        for player in players:
            threading.Thread(target=player.play, daemon=True).start()
            time.sleep(2)
        time.sleep(max(each.seconds for each in chosen) + 5)


def main() -> None:
    """Record all scenarios, or some of them."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=Path, help="for data and logs; must not exist")
    parser.add_argument("names", nargs="*", help="how the names of the scenarios begin")
    options = parser.parse_args()
    cut_off()
    chosen = list(recordings(*options.names))
    if not chosen:
        parser.error("no scenario begins like this")
    if missing := missing_programs():
        parser.error(f"not on the PATH: {', '.join(missing)}")
    log = options.folder / "changes.jsonl"
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    control_plane = ControlPlane(options.folder)
    try:
        control_plane.start()
        kubelets = Kubelets(control_plane.new_session, control_plane.server)
        threading.Thread(target=kubelets.run, daemon=True).start()
        metrics = Metrics(kubelets)
        metrics.start(control_plane.session, control_plane.server, options.folder)
        play(chosen, control_plane, metrics.demands, log)
    finally:
        control_plane.stop()
    for each in chosen:
        each.write(course(each, log))


if __name__ == "__main__":
    main()
