"""The columns of each kind.

Source: pkg/printers/internalversion/printers.go
"""

from collections.abc import Callable
from functools import partial
from typing import Any

from clusterproof.models.kubernetes.api.rest.values import value_at
from clusterproof.models.kubernetes.kubectl.printers import cells, pod_cells
from clusterproof.models.kubernetes.kubectl.printers.durations import UNKNOWN, translate_timestamp_since
from clusterproof.models.kubernetes.kubectl.printers.labels import NONE, format_label_selector, format_labels
from clusterproof.models.kubernetes.kubectl.printers.table import Cell, Column, Printer


def _field(path: str, default: str | int = "") -> Cell:
    return lambda one, _: value_at(one, path) or default


def _text(path: str, default: str) -> Cell:
    """A field in which 0 is a value."""
    return _formatted(path, lambda value: default if value is None else str(value))


def _formatted(path: str, text: Callable[[Any], str | int]) -> Cell:
    return lambda one, _: text(value_at(one, path))


def _since(*paths: str) -> Cell:
    """The time since the first of these timestamps that is set."""
    return lambda one, options: translate_timestamp_since(
        next(filter(None, (value_at(one, each) for each in paths)), None), options.now
    )


def _containers(spec: str = "spec") -> list[Column]:
    def joined(key: str) -> Cell:
        path = f"{spec}.template.spec.containers"
        return _formatted(path, lambda found: ",".join(each.get(key, "") for each in found or ()))

    return [Column("Containers", joined("name"), wide=True), Column("Images", joined("image"), wide=True)]


def _selector(spec: str = "spec") -> Column:
    return Column("Selector", _formatted(f"{spec}.selector", format_label_selector), wide=True)


def _events(about: str, message: str, source: str, first: str, last: str, count: str) -> Printer:
    """The columns of events, with the names that an API version has for their fields."""

    def target(found: Any) -> str:
        return "/".join(filter(None, (found["kind"].lower(), found.get("name"))))

    def reporter(found: Any) -> str:
        return ", ".join(filter(None, (value_at(found, "component"), value_at(found, "host"))))

    return Printer(
        Column("Last Seen", _since(last, first, "eventTime")),
        Column("Type", _field("type")),
        Column("Reason", _field("reason")),
        Column("Object", _formatted(about, target)),
        Column("Subobject", _field(f"{about}.fieldPath"), wide=True),
        Column("Source", _formatted(source, reporter), wide=True),
        Column("Message", _formatted(message, str.strip)),
        Column("First Seen", _since(first, "eventTime"), wide=True),
        Column("Count", _field(count, 1), wide=True),
        Column("Name", _field("metadata.name"), wide=True),
    )


_NAME, _AGE = Column("Name", _field("metadata.name")), Column("Age", _since("metadata.creationTimestamp"))

CONFIG_MAP = Printer(
    _NAME, Column("Data", lambda one, _: len(one.get("data") or ()) + len(one.get("binaryData") or ())), _AGE
)
CRON_JOB = Printer(
    _NAME,
    Column("Schedule", _field("spec.schedule")),
    Column("Timezone", _field("spec.timeZone", NONE), since="TimeZoneColumn"),
    Column("Suspend", _formatted("spec.suspend", lambda value: str(bool(value)))),
    Column("Active", _formatted("status.active", lambda jobs: len(jobs or ()))),
    Column("Last Schedule", cells.last_schedule),
    _AGE,
    *_containers("spec.jobTemplate.spec"),
    _selector("spec.jobTemplate.spec"),
)
CUSTOM_OBJECT = Printer(_NAME, _AGE)
DAEMON_SET = Printer(
    _NAME,
    Column("Desired", _field("status.desiredNumberScheduled", 0)),
    Column("Current", _field("status.currentNumberScheduled", 0)),
    Column("Ready", _field("status.numberReady", 0)),
    Column("Up-to-date", _field("status.updatedNumberScheduled", 0)),
    Column("Available", _field("status.numberAvailable", 0)),
    Column("Node Selector", _formatted("spec.template.spec.nodeSelector", format_labels)),
    _AGE,
    *_containers(),
    _selector(),
)
DEPLOYMENT = Printer(
    _NAME,
    Column("Ready", cells.ready_replicas),
    Column("Up-to-date", _field("status.updatedReplicas", 0)),
    Column("Available", _field("status.availableReplicas", 0)),
    _AGE,
    *_containers(),
    _selector(),
)
ENDPOINT_SLICE = Printer(
    _NAME,
    Column("AddressType", _field("addressType")),
    Column("Ports", cells.slice_ports),
    Column("Endpoints", cells.slice_addresses),
    _AGE,
)
EVENT = _events("involvedObject", "message", "source", "firstTimestamp", "lastTimestamp", "count")
EVENT_V1 = _events(
    "regarding", "note", "deprecatedSource", "deprecatedFirstTimestamp", "deprecatedLastTimestamp", "deprecatedCount"
)
HORIZONTAL_POD_AUTOSCALER = Printer(
    _NAME,
    Column("Reference", _formatted("spec.scaleTargetRef", "{kind}/{name}".format_map)),
    Column("Targets", cells.autoscaler_targets),
    Column("MinPods", _text("spec.minReplicas", "<unset>")),
    Column("MaxPods", _field("spec.maxReplicas", 0)),
    Column("Replicas", _field("status.currentReplicas", 0)),
    _AGE,
)
JOB = Printer(
    _NAME,
    Column("Status", cells.job_status, since="JobStatusColumn"),
    Column("Completions", cells.job_completions),
    Column("Duration", cells.job_duration),
    _AGE,
    *_containers(),
    _selector(),
)
LEASE = Printer(_NAME, Column("Holder", _field("spec.holderIdentity")), _AGE)
NAMESPACE = Printer(_NAME, Column("Status", _field("status.phase")), _AGE)
NODE = Printer(
    _NAME,
    Column("Status", cells.node_status),
    Column("Roles", cells.node_roles),
    _AGE,
    Column("Version", _field("status.nodeInfo.kubeletVersion")),
    Column("Internal-IP", partial(cells.node_address, "InternalIP"), wide=True),
    Column("External-IP", partial(cells.node_address, "ExternalIP"), wide=True),
    Column("OS-Image", _field("status.nodeInfo.osImage", UNKNOWN), wide=True),
    Column("Kernel-Version", _field("status.nodeInfo.kernelVersion", UNKNOWN), wide=True),
    Column("Container-Runtime", _field("status.nodeInfo.containerRuntimeVersion", UNKNOWN), wide=True),
)
POD = Printer(
    _NAME,
    Column("Ready", pod_cells.ready),
    Column("Status", pod_cells.reason),
    Column("Restarts", pod_cells.restarts),
    _AGE,
    Column("IP", pod_cells.address, wide=True),
    Column("Node", _field("spec.nodeName", NONE), wide=True),
    Column("Nominated Node", _field("status.nominatedNodeName", NONE), wide=True),
    Column("Readiness Gates", pod_cells.readiness_gates, wide=True),
)
POD_DISRUPTION_BUDGET = Printer(
    _NAME,
    Column("Min Available", _text("spec.minAvailable", "N/A")),
    Column("Max Unavailable", _text("spec.maxUnavailable", "N/A")),
    Column("Allowed Disruptions", _field("status.disruptionsAllowed", 0)),
    _AGE,
)
REPLICA_SET = Printer(
    _NAME,
    Column("Desired", _field("spec.replicas", 0)),
    Column("Current", _field("status.replicas", 0)),
    Column("Ready", _field("status.readyReplicas", 0)),
    _AGE,
    *_containers(),
    _selector(),
)
SERVICE = Printer(
    _NAME,
    Column("Type", _field("spec.type")),
    Column("Cluster-IP", _formatted("spec.clusterIPs", lambda addresses: addresses[0] if addresses else NONE)),
    Column("External-IP", cells.external_ip),
    Column("Port(s)", cells.service_ports),
    _AGE,
    Column("Selector", _formatted("spec.selector", format_labels), wide=True),
)
STATEFUL_SET = Printer(_NAME, Column("Ready", cells.ready_replicas), _AGE, *_containers())
