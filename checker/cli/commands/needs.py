"""`clusterproof needs`: prints the guessed dependencies as a check file, for the user to confirm or delete."""

from __future__ import annotations

import argparse

from clusterproof.checker.answering.resolving import expanded
from clusterproof.checker.cli.input_options import input_fields
from clusterproof.checker.k8s.cluster.facts.dependencies.proposal import proposal
from clusterproof.checker.k8s.drill.planning import drilled_inputs
from clusterproof.checker.render.escape import printable
from clusterproof.checker.request.request import Request


def run(options: argparse.Namespace) -> int:
    """Print the declarations."""
    request = expanded(Request(target=options.target, **input_fields(options)))
    print(*map(printable, proposal(drilled_inputs(request).applied[0], request, options.traces)), sep="\n")
    return 0
