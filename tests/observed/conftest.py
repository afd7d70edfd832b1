"""A real API server, and a whole cluster, for the tests of this folder."""

import secrets
from collections.abc import Iterator
from contextlib import closing

import pytest
from observed.client import Client
from observed.control_plane import ControlPlane, missing_programs
from observed.installation import Installation
from observed.judge.canary import Canary
from observed.judge.cluster import PROGRAMS, running_cluster
from observed.judge.events import Judge


def _need_programs(*further: str) -> None:
    if missing := missing_programs(*further):
        pytest.skip(f"needs {', '.join(missing)} on the PATH")


@pytest.fixture(scope="module")
def api_server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ControlPlane]:
    """Return etcd and kube-apiserver without controllers; the tests of a file share them.

    They end with the file, because an idle server takes CPU time, and closes its connections.
    """
    _need_programs()
    control_plane = ControlPlane(tmp_path_factory.mktemp("control-plane") / "data")
    try:
        control_plane.start_api_server()
        yield control_plane
    finally:
        control_plane.session.close()
        control_plane.stop()


@pytest.fixture(scope="module")
def client(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Client]:
    """Return a client of the judge's cluster, and let kubectl use that cluster."""
    _need_programs(*PROGRAMS)
    with running_cluster(tmp_path_factory.mktemp("cluster") / "data") as own, pytest.MonkeyPatch.context() as patch:
        patch.setenv("KUBECONFIG", str(own.server.kubeconfig))
        patch.setenv("KUBECACHEDIR", str(own.server.folder / "cache"))
        yield own


@pytest.fixture
def installation(client: Client) -> Iterator[Installation]:
    """Return an empty installation that is alone in the cluster."""
    own = Installation(client, f"shop-{secrets.token_hex(4)}")
    yield own
    own.remove()


@pytest.fixture
def judge(installation: Installation) -> Iterator[Judge]:
    """Return a judge of that installation, which waits only for its canary."""
    with closing(Canary(installation.client)) as canary:
        yield Judge(installation, canary, quiet_seconds=0)
