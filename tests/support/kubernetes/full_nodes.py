"""Tiny clusters whose nodes are nearly full, and a check of them."""

from __future__ import annotations

import io
import json
from collections.abc import Iterable
from contextlib import redirect_stdout
from pathlib import Path
from typing import Any, NamedTuple

from support.kubernetes.builder import Object, as_text, node, requests, workload

from clusterproof.checker.cli import main


def nodes(count: int, pool: str = "", cpu: int = 2, **spec: Any) -> list[Object]:
    """Return equal workers, which are named after their pool."""
    labels = {"pool": pool} if pool else {}
    return [node(f"{pool or 'node'}-{n}", labels, {"cpu": cpu}, **spec) for n in range(1, count + 1)]


def asking(name: str, cpu: object = 2, replicas: int = 1, pool: str = "", **fields: Any) -> Object:
    """Return a workload whose pods request some cores, and may select a pool."""
    pod = {**({"nodeSelector": {"pool": pool}} if pool else {}), **fields.pop("pod", {})}
    return workload(name, requests(cpu=cpu), replicas=replicas, pod=pod, **fields)


class Checked(NamedTuple):
    """What a command has reported."""

    exit_code: int
    screen: str
    """With all lines joined."""
    data: dict[str, Any]


def checked(objects: Iterable[Object | str], workers: Iterable[Object], *words: str, command: str = "check") -> Checked:
    """Check some objects on some nodes in the current folder: by default for a lost worker, and without trials."""
    Path("app.yaml").write_text(as_text(*objects))
    Path("nodes.yaml").write_text(as_text(*workers))
    events = [] if any(each.startswith("--event") for each in words) else ["--event=worker-lost"]
    files = ["-f", "app.yaml", "--nodes=nodes.yaml", "--json=out.json"]
    with redirect_stdout(io.StringIO()) as screen:
        code = main([command, *files, "--cores=1", "--try-fixes=off", *events, *words])
    return Checked(code, " ".join(screen.getvalue().split()), json.loads(Path("out.json").read_text()))


def cell_of(found: Checked, name: str = "web") -> tuple[str, list[str]]:
    """Return what the only cell of a Deployment reads, and the codes of its limits."""
    [cell] = [each for each in found.data["cells"] if each["workload"] == f"Deployment/{name}"]
    return cell["shown"], [each["code"] for each in cell["limits"]]
