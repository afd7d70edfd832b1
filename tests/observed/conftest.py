"""A real API server for the tests of this folder."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from observed.control_plane import ControlPlane, missing_programs


@pytest.fixture(scope="module")
def api_server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ControlPlane]:
    """Return etcd and kube-apiserver without controllers; the tests of a file share them.

    They end with the file, because an idle server takes CPU time, and closes its connections.
    """
    if missing := missing_programs():
        pytest.skip(f"needs {', '.join(missing)} on the PATH (conda-forge: kubernetes-server, kubernetes-client, etcd)")
    control_plane = ControlPlane(tmp_path_factory.mktemp("control-plane") / "data")
    try:
        control_plane.start_api_server()
        yield control_plane
    finally:
        control_plane.session.close()
        control_plane.stop()
