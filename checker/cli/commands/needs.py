"""`clusterproof needs`: prints the guessed dependencies as a check file, for the user to confirm or delete."""

import argparse

from clusterproof.checker.answering.resolving import expanded
from clusterproof.checker.cli.input_options import input_request
from clusterproof.checker.cli.invocation import InputOptions
from clusterproof.checker.k8s.cluster.facts.dependencies.proposal import proposal
from clusterproof.checker.k8s.drill.planning import drilled_inputs
from clusterproof.checker.render.escape import printable
from clusterproof.checker.request.environments import environments_of
from clusterproof.wording import listed


def run(options: argparse.Namespace) -> int:
    """Print the declarations."""
    request = expanded(input_request(options, InputOptions.of(options)))
    lines = [*proposal(drilled_inputs(request).applied[0], request, options.traces)]
    if (names := environments_of(request))[1:]:
        lines.append(f"# This is for the environment {names[0]}. Others: {listed(names[1:])} (--environment NAME).")
    print(*map(printable, lines), sep="\n")
    return 0
