"""The sentence with which the finding of a scenario begins, and the lines about what was played."""

from itertools import combinations

from clusterproof.checker.k8s.recovery.scenarios.sentences import sentence_of
from clusterproof.checker.k8s.simulator.scenarios import MadeMove, Move
from clusterproof.checker.reports.terminal.scenario_lines import scenario_lines
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.scenarios import PlayedScenarios, Skipped
from clusterproof.models.kubernetes.components import faults, kubectl

WEB, DB = "Deployment/web", "Deployment/db"
STUCK, HELD = [("replicas-converge", WEB), ("replicas-converge", DB)], [("drain-is-not-blocked", "Node/n1")]


def test_the_first_sentence(snapshot):
    """It has the events in their order, the placement that they need, and the outcome."""
    web = MadeMove(Move(kubectl.rollout, workload=WEB), ("web",), ())
    db = MadeMove(Move(kubectl.rollout, workload=DB), ("db",), (web,))
    drain, crash = MadeMove(Move(kubectl.drain), ("n1",), ()), MadeMove(Move(faults.crash_container), ("db-a",), (web,))
    runs = ("", [web, db], STUCK), ("", [drain], HELD), ("n2", [drain], HELD), ("", [web, crash, drain], STUCK[:1])
    nodes = {WEB: ["n1", "n1"], DB: ["n1"]}
    lines = [sentence_of(made, nodes, broken, nodes, n) for n, made, broken in runs]

    snapshot("scenario-sentences.txt", "\n".join([*lines, ""]))


def test_what_was_played(snapshot):
    """A check counts its placements, a random search names its overlaps, and both name what they have skipped."""
    pairs = [("rollout", "rollout"), *combinations(["a", "b", "c", "d", "rollout"], 2)]
    of_check = PlayedScenarios(runs=9, crowded=3, after_a_drain=2, skipped=tuple(((WEB, DB), why) for why in Skipped))
    lines = [*scenario_lines(CheckResult(engine="", timing="", scenarios=of_check))]
    for some in ([], pairs[:2], pairs[:-1]):
        played = PlayedScenarios(runs=9, overlapped=frozenset(some))
        lines += scenario_lines(CheckResult(engine="", timing="", scenarios=played, coverage=object()))
    walked = PlayedScenarios(runs=9, walks=1_200)
    lines += scenario_lines(CheckResult(engine="", timing="", scenarios=walked, coverage=object()))

    snapshot("scenario-lines.txt", "\n".join([*lines, ""]))
