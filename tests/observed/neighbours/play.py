"""Plays the events of a drill on a real control plane, and writes how each Service answers into FOLDER/played.json.

It needs what `record.py` needs, and takes about a quarter of an hour. `compare.py` shows the commands.
Each workload has a Service and a label `app` of its own name.
"""

import argparse
import json
import signal
import threading
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import yaml
from attrs import Factory, define
from observed.client import Client
from observed.control_plane import ControlPlane
from observed.installation import Installation
from observed.kubelets import Kubelets
from observed.neighbours.strike import Strike
from observed.objects import is_ready, watch
from observed.record import cut_off
from support.kubernetes.builder import ZONE, Object

SECONDS_APART = 6
"""Copies begin one after the other, so that they do not slow one another down."""


@define(eq=False)
class Observer:
    """Notes whether the endpoints of each Service lead to pods that really listen."""

    kubelets: Kubelets
    answers: dict[str, list[tuple[float, str]]] = Factory(dict)
    """For `namespace/Service`, since when it is `ok`, `some` or `down`."""
    missed_heartbeats: set[str] = Factory(set)
    """The nodes that were taken for lost although they ran. Their copies are void."""
    _slices: dict[str, Object] = Factory(dict)

    def note_slice(self, kind: str, thing: Object) -> None:
        """Remember an EndpointSlice."""
        self._slices[thing["metadata"]["uid"]] = {**thing, "endpoints": []} if kind == "DELETED" else thing

    def run(self) -> None:
        """Look twice a second, for ever. This sends no request."""
        ready: set[str] = set()
        while True:
            endpoints: dict[str, list[Object]] = {}
            for each in [*self._slices.values()]:
                service = f"{each['metadata']['namespace']}/{each['metadata']['labels']['kubernetes.io/service-name']}"
                endpoints.setdefault(service, []).extend(each["endpoints"] or ())
            for service, own in endpoints.items():
                answer, answers = self._answer(own), self.answers.setdefault(service, [])
                if not answers or answers[-1][1] != answer:
                    answers.append((round(time.time(), 1), answer))
            before, ready = ready, {name for name, node in [*self.kubelets.nodes.items()] if is_ready(node)}
            self.missed_heartbeats |= {name for name in before - ready if self.kubelets.machines[name] == "on"}
            time.sleep(0.5)

    def _answer(self, endpoints: list[Object]) -> str:
        """Like kube-proxy, use endpoints that are terminating only if none is ready."""
        used = [each for each in endpoints if each["conditions"].get("ready")]
        used = used or [each for each in endpoints if each["conditions"].get("serving")]
        pods = [self.kubelets.pods.get(each["targetRef"]["uid"]) for each in used]
        listening = [pod is not None and pod.listens for pod in pods]
        return "down" if not any(listening) else "ok" if all(listening) else "some"


def plan(nodes: list[Object]) -> Iterator[tuple[str, list[str], bool]]:
    """Each event, the workers that it strikes, and whether a rollout comes first. The longest come first."""
    zone_of = {node["metadata"]["name"]: node["metadata"]["labels"][ZONE] for node in nodes}
    zones = [[worker for worker in zone_of if zone_of[worker] == zone] for zone in dict.fromkeys(zone_of.values())]
    yield "upgrade", list(zone_of), False
    for after_rollout in (True, False):
        yield from (("zone-lost", zone, after_rollout) for zone in zones)
        yield from (("worker-lost", [worker], after_rollout) for worker in zone_of)
    yield from (("worker-reboot", [worker], False) for worker in zone_of)
    yield "bad-release", [], False


def play(control_plane: ControlPlane, nodes: list[Object], manifests: list[Object]) -> Object:
    """Play every strike on a copy of its own, all at the same time. An interrupt keeps those that are over."""
    kubelets = Kubelets(control_plane.new_session, control_plane.server)
    observer = Observer(kubelets)
    slices = (control_plane.new_session(), control_plane.server, "/apis/discovery.k8s.io/v1/endpointslices")
    for job in (kubelets.run, observer.run, lambda: watch(*slices, observer.note_slice)):
        threading.Thread(target=job, daemon=True).start()
    client, strikes, threads = Client(control_plane), [], []
    with suppress(KeyboardInterrupt):
        for number, (event, workers, after_rollout) in enumerate(plan(nodes)):
            copy = Installation(client, f"c{number}")
            copy.add_workers(nodes)
            copy.apply(*manifests)
            strikes.append(Strike(copy, event, [*map(copy.worker, workers)], after_rollout, kubelets))
            threads.append(threading.Thread(target=strikes[-1].play, daemon=True))
            threads[-1].start()
            time.sleep(SECONDS_APART)
        for thread in threads:
            thread.join()
    void = {name.partition(".")[0] for name in [*observer.missed_heartbeats]}
    runs = [
        {
            **phase,
            "copy": each.copy.name,
            "workers": each.workers,
            "after_rollout": number > 0,
            "void": each.copy.name in void,
        }
        for each in strikes
        for number, phase in enumerate(each.phases)
    ]
    return {"runs": runs, "answers": dict(observer.answers)}


def main() -> None:
    """Play the events on some manifests."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("manifests", type=Path)
    parser.add_argument("nodes", type=Path)
    parser.add_argument("folder", type=Path, help="for data and logs; must not exist")
    options = parser.parse_args()
    cut_off()
    nodes, manifests = (list(yaml.safe_load_all(path.read_text())) for path in (options.nodes, options.manifests))
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    control_plane = ControlPlane(options.folder.absolute())
    try:
        control_plane.start()
        played = play(control_plane, nodes, manifests)
        (options.folder / "played.json").write_text(json.dumps(played))
    finally:
        control_plane.stop()


if __name__ == "__main__":
    main()
