"""A real API server, and a whole cluster, for the tests of this folder."""

import os
import secrets
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from subprocess import CompletedProcess

import pytest
from observed.client import Client
from observed.control_plane import ControlPlane, missing_programs
from observed.installation import Installation
from observed.judge.canary import Canary
from observed.judge.cluster import PROGRAMS, running_cluster
from observed.judge.events import Judge

from clusterproof.checker.k8s.reading.live import Kubectl
from clusterproof.models.operators.confirming.real_server import ADMIN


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
def remembered_lists(api_server: ControlPlane) -> Iterator[None]:
    """Run each kubectl command of `--live` once as the administrator, for a file whose objects do not change.

    One reading takes about fifty of them. Those of the guest always run, because tests change its rights.
    """
    run, answers = Kubectl._run, {}

    def run_once(kubectl: Kubectl, *words: str, stderr: int | None) -> CompletedProcess[bytes]:
        config = Path(os.environ["KUBECONFIG"]).read_text()
        key = config, kubectl.context, words
        if key not in answers or api_server.tokens[ADMIN] not in config:
            answers[key] = run(kubectl, *words, stderr=stderr)
        return answers[key]

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Kubectl, "_run", run_once)
        yield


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
