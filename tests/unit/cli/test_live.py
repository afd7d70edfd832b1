"""`--live` with a replacement of kubectl; tests/observed/test_live_cluster.py uses a real API server."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from clusterproof.checker.inputs.targets.errors import UsageError
from clusterproof.checker.inputs.targets.live import CERTIFICATES, read_cluster

SCRIPT = """\
#!/bin/sh
printf '%s\\n' "$*" >> calls
case "$*" in
  *"context broken"*services*) echo "Unable to connect to the server: EOF" >&2; exit 1 ;;
  *"context strange"*) echo "Please log in" ;;
  *configmaps*) echo "shop settings LEVEL / logo.png" ;;
  *) echo '{"items": []}' ;;
esac
"""


@pytest.fixture(autouse=True)
def kubectl(here: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Put the replacement first on the PATH."""
    (here / "kubectl").write_text(SCRIPT)
    (here / "kubectl").chmod(0o755)
    monkeypatch.setenv("PATH", f"{here}{os.pathsep}{os.environ['PATH']}")


def test_a_cluster_is_only_read(here: Path) -> None:
    """Every call is a `kubectl get` in the chosen context, and of Secrets it prints only certificates."""
    cluster = read_cluster("--live --context test", "", with_nodes=True)

    calls = (here / "calls").read_text().splitlines()
    assert all(call.startswith("--context test get ") for call in calls)
    assert [CERTIFICATES in call for call in calls if "secret" in call.lower()] == [True]
    assert '"data": {"LEVEL": ""}, "binaryData": {"logo.png": ""}' in cluster.texts["--live --context test"]


@pytest.mark.parametrize(("context", "message"), [("broken", "Unable to connect"), ("strange", "prints no JSON")])
def test_a_failed_call_is_an_error(context: str, message: str) -> None:
    """A kind that cannot be read for another reason than rights is not taken to have no objects."""
    with pytest.raises(UsageError, match=message):
        read_cluster(f"--live --context {context}", "", with_nodes=False)
