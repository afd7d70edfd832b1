"""Custom objects, and the processes of their controllers."""

from clusterproof import Map, Serial, Timer, field, state
from clusterproof.models.kubernetes.state.names import FieldPath

Value = int | str | bool | None
"""A scalar of a custom object's status, or of its controller's memory."""


@state
class CustomObject:
    """An object of a custom kind."""

    uid: Serial = field(default=0, display=".metadata.uid")
    resource_version: Serial = field(default=0, display=".metadata.resourceVersion")
    exists: bool = field(default=False, display="")
    version: int = field(default=0, display=".spec of manifest")
    """The number of the last applied manifest."""
    status: Map[FieldPath, Value] = field(default=Map({}), display=".status")


@state
class ControllerProcess:
    """The process of a custom controller."""

    running: bool = field(default=True, display=" process")


@state
class WorkItem:
    """A controller's memory about one object: its place in the work queue, and remembered values."""

    queued: bool = field(default=False, display=" queued")
    requeue: Timer = field(default=Timer(), display=" requeue")
    memory: Map[FieldPath, Value] = field(default=Map({}), display=" memory")
