"""The interface of a reconcile function: the object it is called for, with functions to read and write.

One call is one step of the model, with at most one API write. After a write, return: the watch event of the write
queues the object again. A second write is an error, and so is a write in a property. Source:
sigs.k8s.io/controller-runtime/pkg/reconcile (Reconciler). It is level-triggered: a call does not know its reason.
"""

from collections.abc import Iterator, Mapping, MutableMapping
from typing import Any

from attrs import field

from clusterproof import SpecError, Timer
from clusterproof.data_classes import define, frozen
from clusterproof.models.kubernetes.api.rest.custom_validation import schema_causes
from clusterproof.models.kubernetes.api.rest.schemas import Schema
from clusterproof.models.kubernetes.components import apiserver, kubectl_apply
from clusterproof.models.kubernetes.custom.schema_values import scalars_of
from clusterproof.models.kubernetes.manifests.fields import did_you_mean
from clusterproof.models.kubernetes.state import Cluster, CustomObject, Pod, Value, WorkItem
from clusterproof.models.kubernetes.state.names import CustomObjectId, FieldPath, NodeId, PodId
from clusterproof.models.kubernetes.state.workload_scopes import CustomObjectScope, Document

_OPERATOR_SYSTEM = "check the unchanged code with clusterproof.operators.operator_system"


@frozen
class OwnedPod:
    """A pod that the object owns, as in the API server, including pods that are being deleted."""

    name: PodId
    _pod: Pod

    @property
    def deleting(self) -> bool:
        """Whether it has a deletionTimestamp."""
        return self._pod.deleting

    @property
    def ready(self) -> bool:
        """Its Ready condition."""
        return self._pod.ready

    @property
    def phase(self) -> str:
        """Its status.phase, such as `Running`."""
        return self._pod.phase.value

    @property
    def node(self) -> NodeId | None:
        """Its spec.nodeName."""
        return self._pod.node


@frozen
class Fields(Mapping[str, Value]):
    """Named scalars of the state, read on demand."""

    what: str
    """The name of these fields in errors."""
    _values: Any

    def __getitem__(self, name: str) -> Value:
        return self._values[self.known(name)]  # type: ignore[no-any-return]

    def __iter__(self) -> Iterator[str]:
        names: Iterator[str] = iter(self._values)
        return names

    def __len__(self) -> int:
        return len(self._values)

    def known(self, name: str) -> FieldPath:
        """The name as a path. Raises SpecError if there is no such field."""
        if name not in self._values:
            hint = did_you_mean(name, map(str, self._values)) or f"; it has {', '.join(self._values) or 'none'}"
            raise SpecError(f"{self.what} has no field {name!r}{hint}")
        return FieldPath(name)


@frozen
class Memory(Fields, MutableMapping[str, Value]):
    """The fields that a controller's process keeps for an object. A crash resets them; assigning is no API write."""

    def __setitem__(self, name: str, value: Value) -> None:
        self._values[self.known(name)] = value

    def __delitem__(self, name: str) -> None:
        raise SpecError(f"{self.what}: a declared field cannot be deleted.\n  assign the value it begins with")


@define
class Reconcile:
    """One call of a reconcile function, for one object. It may write once; that write queues the object again."""

    _cluster: Cluster
    _id: CustomObjectId
    _schema: Schema
    _controller: str
    _written: str = field(default="", init=False)

    @property
    def name(self) -> str:
        """The kind and name of the object, such as `Otofu/tofu`."""
        return self._id

    @property
    def spec(self) -> Mapping[str, Any]:
        """The object's spec, valid and with the defaults of its schema."""
        versions = self._scope.manifests
        return versions[self._object.version if len(versions) > 1 else 0].spec

    @property
    def status(self) -> Fields:
        """The scalars of the object's status, by path such as `ready` or `sync.status`; never unset, as in Go."""
        return Fields(f"{self._id} .status", self._object.status)

    @property
    def memory(self) -> Memory:
        """The fields that the controller's process keeps for the object."""
        return Memory(f"the memory of {self._controller}", self._item.memory)

    @property
    def written(self) -> str:
        """A description of this call's API write; empty if there was none."""
        return self._written

    @property
    def _scope(self) -> CustomObjectScope:
        return self._cluster.scope.custom_objects[self._id]

    @property
    def _object(self) -> CustomObject:
        return self._cluster.custom_objects[self._id]

    @property
    def _item(self) -> WorkItem:
        return self._cluster.work_items[self._id]

    def owned(self, kind: str) -> list[OwnedPod]:
        """The objects of a kind that this object owns, by name, including those that are being deleted."""
        if kind != "Pod":
            raise SpecError(
                f"{self._controller}: owned({kind!r}) is not supported.\n  write owned('Pod'), or {_OPERATOR_SYSTEM}"
            )
        pods = ((p, self._cluster.pods.get(p)) for p in self._scope.pods)
        return [OwnedPod(p, pod) for p, pod in pods if pod is not None and pod.owner == self._id]

    def create_pod(self) -> None:
        """POST a pod from the controller's pod template, with this object as its owner."""
        if self._scope.template is None:
            message = f"{self._controller} has no pod template.\n"
            raise SpecError(message + "  write CustomController(..., pod_template=..., pods=...)")
        self._begin_write("creates a pod")
        apiserver.create_pod(self._cluster, self._id, self._scope.pods)
        limit, creates = self._cluster.scope.most_creates, self._cluster.creates
        if limit is not None:
            creates[self._id] = min(creates[self._id] + 1, limit + 1)

    def delete(self, pod: OwnedPod) -> None:
        """DELETE a pod gracefully. If it is already being deleted, nothing is written."""
        if not pod.deleting:
            self._begin_write(f"deletes {pod.name}")
            apiserver.delete_pod(self._cluster, pod.name)

    def update_status(self, **fields: Value) -> None:
        """PUT the status with these fields changed (`sync_status=` for sync.status), if they differ.

        Raises SpecError for an unknown field or an invalid value.
        """
        leaves = dict(scalars_of(self._schema))
        given = {self.status.known(_path(name, leaves)): value for name, value in fields.items()}
        for path, value in given.items():
            if any(schema_causes(value, None, leaves[path])):
                raise SpecError(f"{self._id} .status.{path} = {value!r}: the schema of its kind refuses that value")
        if any(self.status[path] != value for path, value in given.items()):
            self._begin_write("updates the status")
            for path, value in given.items():
                self._object.status[path] = value
            apiserver.update(self._cluster, self._object)

    def documents(self) -> tuple[Document, ...]:
        """The documents in the folder that the object names, if its controller has repositories."""
        return self._scope.folders[self._object.version if len(self._scope.folders) > 1 else 0]

    def is_applied(self, document: Document) -> bool:
        """Whether the live object matches the document."""
        return kubectl_apply.is_applied(self._cluster, document)

    def apply(self, document: Document) -> None:
        """Apply a document with a three-way merge, like kubectl. Without a change, nothing is written."""
        if not self.is_applied(document):
            self._begin_write(f"applies {document.kind}/{document.name}")
            kubectl_apply.send(self._cluster, document)

    def requeue_after(self, seconds: int) -> None:
        """Request another call after this many seconds. This is no API write."""
        self._item.requeue = Timer(seconds)

    def _begin_write(self, what: str) -> None:
        if self._written:
            message = f"{self._controller}.reconcile({self._id}) {self._written} and then {what}: "
            advice = "a return between the writes can hide a bug of the real code"
            raise SpecError(f"{message}one call is one API write.\n  {_OPERATOR_SYSTEM}; {advice}")
        self._written = what


def _path(name: str, leaves: Mapping[str, Schema]) -> str:
    return next((path for path in leaves if path.replace(".", "_") == name), name)
