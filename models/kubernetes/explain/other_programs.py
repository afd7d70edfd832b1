"""What pods need from programs that are not modelled. Checks and drills name it as an assumption."""

import json
import re
from collections.abc import Iterator
from typing import Literal, NamedTuple

from clusterproof.limits import Limit
from clusterproof.models.kubernetes.api import Container, PodSpec
from clusterproof.models.kubernetes.api.needs import API_SERVER
from clusterproof.models.kubernetes.limit_kinds import ModelLimitKind
from clusterproof.models.kubernetes.manifests.masking.known_words import ELECTION

Role = Literal["scheduler", "readiness-gate", "leader-election"]

ASSUMED_TO: dict[Role, str] = {
    "scheduler": "be scheduled by the rules of the default scheduler, although it has schedulerName: {name}",
    "readiness-gate": "pass the readiness gate {name} at once",
    "leader-election": "run without the API server, although its elected leader ({name}) then exits",
}
"""For each role, the words after "is assumed to"."""
_DECLARE_THE_LEADER = (
    'To take that into account, add the annotation clusterproof/needs: "kubernetes: requests". '
    'If only the leader becomes ready, also add the line "lock: readiness".'
)

_GATES_OF_LOAD_BALANCERS = ("target-health.", "cloud.google.com/load-balancer-neg-ready")
_ANY_FLAG = re.compile(rf"(?<![\w-])(--?{ELECTION.pattern})(?![\w.-])", re.IGNORECASE)
_FLAG = re.compile(rf"{_ANY_FLAG.pattern}(?![= ][\"']?(?:false|0)\b)", re.IGNORECASE)


class OtherProgram(NamedTuple):
    """A program on which a pod depends."""

    role: Role
    name: str
    """The scheduler, the condition of the gate, or the flag or variable that turns the election on."""

    def limit(self, workload: str) -> Limit:
        """The limit of the proofs about a workload that depends on it."""
        detail = ASSUMED_TO[self.role].format(name=self.name)
        advice = _DECLARE_THE_LEADER if self.role == "leader-election" else ""
        return Limit(ModelLimitKind.UNMODELLED_PROGRAM, workload, detail, annotation_advice=advice)


def other_programs(spec: PodSpec) -> Iterator[OtherProgram]:
    """The programs that the spec of a pod shows."""
    written = dict(spec.not_modelled)
    if scheduler := json.loads(written.get(".schedulerName", "null")):
        yield OtherProgram("scheduler", str(scheduler))
    for gate in re.findall(r'"conditionType": "([^"]+)"', written.get(".readinessGates", "")):
        if not gate.startswith(_GATES_OF_LOAD_BALANCERS):
            yield OtherProgram("readiness-gate", gate)
    if any(need.target == API_SERVER and need.effect in ("requests", "liveness") for need in spec.needs):
        return  # the model already takes its pods down with the API server
    if switch := next(filter(None, map(_election_switch, (*spec.containers, *spec.init_containers))), ""):
        yield OtherProgram("leader-election", switch)


def has_election_switch(spec: PodSpec) -> bool:
    """Whether a flag or a variable turns the election of a leader on or off."""
    containers = (*spec.containers, *spec.init_containers)
    if any(_ANY_FLAG.search(each.command_line) for each in containers):
        return True
    variables = (item for each in containers for item in each.environment.items())
    return any(ELECTION.fullmatch(name) and value.lower() in ("true", "false") for name, value in variables)


def _election_switch(container: Container) -> str:
    """Source: client-go's tools/leaderelection; controller-runtime ends the program when it loses the lease."""
    if flag := _FLAG.search(container.command_line):
        return flag[1]
    switched_on = (name for name, value in container.environment.items() if value.lower() == "true")
    return next(filter(ELECTION.fullmatch, switched_on), "")
