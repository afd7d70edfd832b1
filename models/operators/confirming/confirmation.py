"""Confirms that a counterexample also happens with a real API server.

An operator's calls depend only on the replies that it has had. So if a real server gives the same replies to the same
requests in the same order, the operator does the same with it. Reads of a cache are not sent: its objects were
compared in earlier steps. The requests of the garbage collector and of workloads are sent like the others.
"""

import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from clusterproof.models.operators.api_server import ApiServer, Objects, Request
from clusterproof.models.operators.confirming.comparison import Comparison
from clusterproof.models.operators.confirming.real_server import RealServer, RealServerError, missing_programs
from clusterproof.models.operators.history import RecordedStep


class Confirmation(NamedTuple):
    """The result of repeating a trace on a real server."""

    version: str
    requests: int
    """The number of requests that were sent."""
    step: int = 0
    """The first step with a difference; 0 if there is none."""
    difference: str = ""


def confirm(model: ApiServer, start: Objects, history: Sequence[RecordedStep]) -> Confirmation:
    """Start a real server, repeat the steps, and stop it. Raises RealServerError."""
    if missing := missing_programs():
        advice = "conda-forge has them as kubernetes-server, etcd and openssl"
        raise RealServerError(f"a real API server needs {' and '.join(missing)} on the PATH; {advice}")
    with tempfile.TemporaryDirectory(prefix="clusterproof-") as folder:
        server = RealServer(Path(folder))
        try:
            server.start_api_server()
            return confirm_on(server, model, start, history)
        except OSError as error:
            raise RealServerError(f"the real API server has failed: {error}") from None
        finally:
            server.stop()


def confirm_on(server: RealServer, model: ApiServer, start: Objects, history: Sequence[RecordedStep]) -> Confirmation:
    """Repeat the steps on a server that runs and has none of their objects. Raises RealServerError."""
    server.define(model)
    comparison, sent = Comparison(model, server.send), 0
    comparison.create(start)
    version = server.send(Request("GET", "/version")).body()["gitVersion"]
    for number, step in enumerate(history, 1):
        difference = ""
        for request, response, cached in step.exchanges:
            if response is not None and not cached and not difference:
                sent += 1
                difference = comparison.response_difference(request, response)
        if difference := difference or comparison.objects_difference(step.objects):
            return Confirmation(version, sent, number, difference)
    return Confirmation(version, sent)
