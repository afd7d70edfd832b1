"""`clusterproof graph --map`: drills a cluster, and draws its map."""

import argparse
from contextlib import closing

import attrs
import graphviz  # type: ignore[import-untyped]

from clusterproof.checker.answering.resolving import expanded
from clusterproof.checker.cli.arguments import request_of
from clusterproof.checker.cli.invocation import InputOptions
from clusterproof.checker.k8s.drill.planning import planned_drill
from clusterproof.checker.k8s.drill.report.coverage import gaps_of
from clusterproof.checker.k8s.drill.report.service_map import service_map
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.render.maps.dot import map_graph
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.command_lines import command_of
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import DrillChoice
from clusterproof.checker.search.processes.tasks import cores

ONLY_FOR_STATES = ("fault", "property", "timing", "start", "bound")


def drilled_map(options: argparse.Namespace) -> tuple[graphviz.Digraph, str]:
    """The graph, and a note if the drill is incomplete. Raises the errors of `drill`."""
    for name in ONLY_FOR_STATES:
        if getattr(options, name):
            raise UsageError(f"--{name} does not change the map; leave it out, or choose an event with --event")
    inputs = InputOptions.of(options, target=options.what)
    asked = attrs.evolve(request_of(options, inputs), drill=DrillChoice(events=tuple(options.event)))
    request = expanded(asked)
    with closing(ProgressLine()) as progress:
        with progress.stages():
            plan = planned_drill(request)
        result = plan.run(Runner(cores=cores(), progress=progress.tasks), has_fixes=False)
    gaps = [gap.text for gap in gaps_of(result)]
    note = f"incomplete: {gaps[0]}{f' (and {len(gaps) - 1} more)' * (len(gaps) > 1)}" if gaps else ""
    return map_graph(service_map(result), command_of(asked, "drill"), note), note
