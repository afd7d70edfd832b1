"""The system of a defect as a user would ask for it, so that its search takes the same path as that of a test."""

import re
from pathlib import Path
from typing import Any
from unittest import mock

import yaml
from support.kubernetes.builder import node
from support.kubernetes.clusters import NODE_PORT, WORKER, WORKER2

from clusterproof.models.kubernetes.check_scope import FaultBudget
from planted.defect import Defect

WORKLOADS = {"": "deployment/web", "stateful-set": "statefulset/db", "daemon-set": "daemonset/agent"}
EVENTS = {
    "crash-container": "container-crash",
    "stop-control-plane": "control-plane-away",
    "crash-node": "worker-lost",
    "drain": "upgrade",
    **dict.fromkeys(("rollout", "rollout-stateful-set", "rollout-daemon-set"), "rollout"),
}
"""The event that stands for a fault or a command."""


def arguments_for(defect: Defect, folder: Path, *, with_events: bool) -> dict[str, Any]:
    """Return the arguments of `system_from`, without properties. Its files are written to a folder.

    with_events: one fault or command of the defect becomes an event, and the others stay beside it.
    """
    with mock.patch.dict(defect.system.__wrapped__.__globals__, small_system=lambda *texts, **more: (texts, more)):
        documents, options = defect.system.__wrapped__()
    budgets = {
        name: e if isinstance(e, FaultBudget) else FaultBudget(budget=e)
        for name, e in options.get("faults", {}).items()
    }
    faults = {name: {"budget": each.budget, "heals": each.heals} for name, each in budgets.items()}
    commands, events = [*options.get("actions", ())], []
    if with_events:
        start = next((name for name in (*faults, *commands) if name in EVENTS), "crash-container")
        events = [EVENTS[start]]
        if start in faults:
            faults[start]["budget"] -= 1
        commands = [each for each in commands if each != start]
    settings = {key: options[key] for key in ("start", "timing") if key in options}
    return {
        "manifests": "\n---\n".join(documents),
        "events": events,
        "faults": {"crash-container": 0, "stop-control-plane": 0, **faults},
        "actions": [_command(name, defect, options, folder) for name in commands],
        "settings": settings,
        **_nodes(options, folder),
    }


def _command(name: str, defect: Defect, options: dict[str, Any], folder: Path) -> dict[str, Any]:
    verb, kind = re.fullmatch(r"(.*?)(?:-(stateful-set|daemon-set))?", name).groups("")
    verb, workload = verb.replace("-", "_"), WORKLOADS[kind]
    if verb == "apply":
        (folder / "second.yaml").write_text("\n---\n".join(options["second"]))
        return {verb: str(folder / "second.yaml")}
    if verb in ("delete_node", "taint_out_of_service"):
        return {verb: WORKER, "only_if_down": bool(options.get("only_if_down"))}
    return {
        "scale": lambda: {verb: workload, "replicas": [*options["scales"]]},
        "change_demand": lambda: {"demand": workload, "cpu": ["200m"]},
        "delete_deployment": lambda: {"delete": workload, "cascade": options["cascades"][0].value.lower()},
        "delete_namespace": lambda: {verb: "shop"},
        "delete_pod": lambda: {"delete": f"pod/{next(iter(defect.system().initial_states[0].pods))}"},
        "drain": lambda: {verb: WORKER},
        "cordon": lambda: {verb: WORKER},
        "replace_member": lambda: {verb: "kind-control-plane"},
    }.get(verb, lambda: {verb: workload})()


def _nodes(options: dict[str, Any], folder: Path) -> dict[str, Path]:
    """A kind cluster, or else workers with room for few pods."""
    workers = (WORKER, WORKER2)[: options.get("workers", 1)]
    if "pods" in options:
        size = {"cpu": 4, "memory": "8Gi", "pods": options["pods"]}
        (folder / "nodes.yaml").write_text(yaml.safe_dump_all(node(each, size=size) for each in workers))
        return {"nodes": folder / "nodes.yaml"}
    nodes = [{"role": "control-plane"} for _ in range(options.get("control_planes", 1))]
    nodes += ({"role": "worker"} for _ in workers)
    nodes[-len(workers)]["extraPortMappings"] = [{"containerPort": NODE_PORT, "hostPort": NODE_PORT}]
    (folder / "kind.yaml").write_text(
        yaml.safe_dump({"kind": "Cluster", "apiVersion": "kind.x-k8s.io/v1alpha4", "nodes": nodes})
    )
    return {"cluster": folder / "kind.yaml"}
