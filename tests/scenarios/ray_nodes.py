"""A Ray cluster on 127.0.0.1 that contacts no other address: a head without cores, and two workers with one each.

`ray start` cannot be used for this, because its API server asks in which cloud it runs, whatever the settings.
"""

import json
import os
import secrets
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from unittest import mock

from attrs import field, frozen

HOST = "127.0.0.1"

ONLY_LOOPBACK = {"RAY_ENABLE_WINDOWS_OR_OSX_CLUSTER": "0", "RAY_USAGE_STATS_ENABLED": "0"}
"""Every process that loads Ray needs these. Without the first, it finds its address through a public name server."""

NO_FORK_HANDLERS = {"GRPC_ENABLE_FORK_SUPPORT": "0"}
"""Those of gRPC can abort a connection to ray://, which then takes half a minute more."""

QUICK_TO_NOTICE = {"health_check_initial_delay_ms": 0, "health_check_period_ms": 500}


@frozen
class Nodes:
    """A running cluster. environment: for commands. address: for those on its nodes. client_address: for others."""

    process: subprocess.Popen
    environment: dict[str, str] = field(repr=False)
    address: str
    client_address: str

    def when_busy(self, *, kill: tuple[str, ...] = ()) -> None:
        """Wait until a worker runs a search; then kill some of the nodes: `head`, `busy` and `other`."""
        print(*kill, file=self.process.stdin, flush=True)
        assert self.process.stdout.readline() == "done\n"


@contextmanager
def started() -> Iterator[Nodes]:
    """Start a cluster in a folder of its own. It ends with this context, or with this process."""
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with tempfile.TemporaryDirectory(prefix="ray", ignore_cleanup_errors=True) as folder:
        own = {"RAY_TMPDIR": folder, "RAY_AUTH_MODE": "token", "RAY_AUTH_TOKEN": secrets.token_hex()}
        environment = os.environ | ONLY_LOOPBACK | NO_FORK_HANDLERS | own
        with subprocess.Popen([sys.executable, __file__], cwd=folder, env=environment, **pipes) as process:
            yield Nodes(process, environment, *json.loads(process.stdout.readline()))


def free_port() -> int:
    """Return a port on which nothing listens."""
    with socket.create_server((HOST, 0)) as server:
        return server.getsockname()[1]


def busy_one(workers: list):
    """Wait until a process of a worker has the title of a search, and return that worker."""
    import psutil  # comes with Ray

    for worker in workers * 3000:
        with suppress(psutil.Error):
            raylet = psutil.Process(worker.all_processes["raylet"][0].process.pid)
            if any("".join(each.cmdline()).startswith("ray::run") for each in raylet.children()):
                return worker
        time.sleep(0.02)
    raise TimeoutError("no search has begun")


def main() -> None:
    """Run the nodes until standard input ends, and kill those that it names."""
    assert ONLY_LOOPBACK.items() <= os.environ.items()
    from ray._private.node import Node
    from ray.cluster_utils import Cluster

    cluster, port = Cluster(), free_port()
    common = {"node_ip_address": HOST, "object_store_memory": 80 << 20, "include_log_monitor": False}
    head = {"ray_client_server_port": port, "no_monitor": True, "include_dashboard": False}
    with mock.patch.object(Node, "start_api_server"):
        nodes = {"head": cluster.add_node(num_cpus=0, _system_config=QUICK_TO_NOTICE, **head, **common)}
    workers = [cluster.add_node(num_cpus=1, **common) for _ in range(2)]
    print(json.dumps([cluster.address, f"ray://{HOST}:{port}"]), flush=True)  # noqa: T201
    for line in sys.stdin:
        busy = busy_one(workers)
        nodes |= {"busy" if worker is busy else "other": worker for worker in workers}
        for name in line.split():
            nodes[name].kill_all_processes(check_alive=False, allow_graceful=False, wait=True)
        print("done", flush=True)  # noqa: T201
    cluster.shutdown()


if __name__ == "__main__":
    main()
