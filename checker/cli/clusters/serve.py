"""`clusterproof serve`: an API server for the real kubectl, with a context for each step of a trace."""

from __future__ import annotations

import argparse
import shlex
from pathlib import Path

from clusterproof.checker.cli.clusters.api_http import TraceServer
from clusterproof.checker.cli.clusters.instants import run_of_trace, step_number, trace_at
from clusterproof.checker.cli.clusters.kubeconfig import kubeconfig, written
from clusterproof.checker.cli.local_server import port_of
from clusterproof.checker.inputs.targets.errors import UsageError
from clusterproof.wording import counted


def run(options: argparse.Namespace) -> int:
    """Serve until Ctrl-C."""
    from clusterproof.models.kubernetes.kubectl.api_server.server import ApiServer
    from clusterproof.models.kubernetes.kubectl.api_server.store import RunStore

    port = port_of(options.port)
    path, step = _trace(options.trace)
    trace, found = run_of_trace(path, options.python)
    last = len(trace.steps)
    current = step_number(path, step, last)
    with TraceServer(ApiServer(RunStore(last=last, instant_after=found.instant)), port) as server:
        addresses = [server.cluster_address(number) for number in range(last + 1)]
        text = kubeconfig(addresses, ["start", *map(str, trace.steps)], current)
        with written(text, options.kubeconfig) as file:
            server.serve_until_interrupted(
                f"{path}: {counted(last, 'step')}, from step-0 to step-{last}. In another terminal:\n"
                f"  export KUBECONFIG={shlex.quote(str(file.absolute()))}\n"
                f"  kubectl --context step-{current} get pods -o wide\n"
                "Ctrl-C ends the server and removes the file."
            )
    return 0


def _trace(word: str) -> tuple[Path, str]:
    """The file and the step of `TRACE` or `TRACE@STEP`. Raises UsageError."""
    found = trace_at(word)
    if found is None:
        why = "is not a trace" if Path(word).exists() else "does not exist"
        raise UsageError(f"{word}: {why}; write a file that clusterproof check --out DIR has written")
    return found
