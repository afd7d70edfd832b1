"""`clusterproof needs`: prints the guessed dependencies as a check file, for the user to confirm or delete."""

from __future__ import annotations

import argparse

from clusterproof.checker.cli.input_options import input_fields
from clusterproof.checker.drill.planning import drilled_inputs
from clusterproof.checker.inputs.clusters.facts.dependencies.proposal import proposal
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.checker.inputs.targets.resolving import expanded
from clusterproof.checker.render.escape import printable


def run(options: argparse.Namespace) -> int:
    """Print the declarations."""
    request = expanded(Request(target=options.target, **input_fields(options)))
    print(*map(printable, proposal(drilled_inputs(request).applied[0], request, options.traces)), sep="\n")
    return 0
