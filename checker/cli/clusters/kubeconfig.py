"""The kubeconfig file of a trace: a context for each step. It is removed when the server ends."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from clusterproof.checker.inputs.targets.errors import UsageError
from clusterproof.checker.render.escape import printable

USERS_OWN = Path(".kube", "config")
"""kubectl's file in the home directory. Other programs may write to it at any time, so it cannot be removed later."""


def kubeconfig(addresses: Sequence[str], steps: Sequence[str], current: int) -> str:
    """The text of the file. Each state has the address of its cluster and the step that led to it."""
    from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_text

    names = [printable(f"{number} {step}") for number, step in enumerate(steps)]
    contexts = [_named(f"step-{number}", context={"cluster": name, "user": ""}) for number, name in enumerate(names)]
    clusters = [_named(name, cluster={"server": address}) for name, address in zip(names, addresses, strict=True)]
    config = {
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": f"step-{current}",
        "contexts": contexts,
        "clusters": clusters,
    }
    return yaml_text(config)


def _named(name: str, **what: Mapping[str, str]) -> dict[str, object]:
    return {"name": name, **what}


@contextmanager
def written(text: str, name: str) -> Iterator[Path]:
    """Write the file, which only its owner can read, and remove it at the end. name: default: a temporary file.

    Raises UsageError if it exists already, and OSError.
    """
    path = Path(name) if name else Path(tempfile.mkdtemp(prefix="clusterproof-")) / "kubeconfig"
    if path.absolute() == Path.home() / USERS_OWN:
        raise UsageError(f"--kubeconfig {name}: this file belongs to kubectl; write another name")
    try:
        file = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    except FileExistsError:
        raise UsageError(f"--kubeconfig {name}: the file exists already; write the name of a new one") from None
    try:
        with os.fdopen(file, "w", encoding="utf-8") as opened:
            opened.write(text)
        yield path
    finally:
        with suppress(OSError):
            path.unlink()
            if not name:
                path.parent.rmdir()
