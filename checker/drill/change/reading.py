"""Reads the two versions of a change."""

from collections.abc import Callable
from pathlib import Path

import attrs

from clusterproof.checker.drill.plan.comparison import Version
from clusterproof.checker.drill.planning import drilled_inputs
from clusterproof.checker.inputs.clusters.inputs import Inputs
from clusterproof.checker.inputs.targets.errors import UsageError
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.setup.workloads import workloads_of
from clusterproof.wording import listed


@frozen
class Side:
    """One version, as it was requested and read."""

    request: Request
    inputs: Inputs
    assumed_namespace: str = ""

    @property
    def version(self) -> Version:
        """The part that a comparison needs."""
        manifests, folders = self.inputs.applied[0], self.request.rendered
        return Version(manifests=manifests, folders=folders, assumed_namespace=self.assumed_namespace)


def new_side(request: Request) -> Side:
    """The new version, which may be empty. The old one may be read in another directory, with the same kinds."""
    if request.drill is not None:
        kinds = tuple(str(Path(each).absolute()) for each in request.drill.kinds)
        request = attrs.evolve(request, drill=attrs.evolve(request.drill, kinds=kinds))
    return Side(request, drilled_inputs(request, may_be_empty=True))


def old_side(new: Side, requested: Callable[[], Request | None] | None, *, may_fail: bool, is_path: bool) -> Side:
    """The old version, with the settings of the new one. requested: is or gives None if it did not exist.

    may_fail: whether a version that cannot be read counts as unknown, so that the new one is still drilled.
    is_path: whether the user has named its file or folder, which then must have objects.
    """
    try:
        request = requested() if requested else None
        old = _read(new.request, request) if request else _without_objects(new)
    except (UsageError, ManifestError) as error:
        if not may_fail:
            raise
        return _without_objects(new, Omission(kind="revision", name="", reason=Reason.FAILED, detail=str(error)))
    if is_path and request and _is_empty(old.inputs):  # as a failed kubectl or helm leaves it
        whole = attrs.evolve(old.request, namespace="")
        if _is_empty(drilled_inputs(whole, may_be_empty=True)):
            raise UsageError(f"--from {request.manifests[0]} has no objects; if nothing is deployed, leave out --from")
    return old


def _is_empty(inputs: Inputs) -> bool:
    return not (inputs.applied[0].written or inputs.applied[0].omitted)


def in_namespace_of(side: Side, other: Side) -> Side:
    """A version whose objects name no namespace is assumed to be where the other one has its workloads.

    Otherwise a commit that spells the namespace out would seem to delete everything. Raises UsageError if a chart was
    rendered for another namespace than the cluster has it in.
    """
    own, theirs = ({*map(Ref.to, workloads_of(each.inputs.applied[0]))} for each in (side, other))
    found = sorted({each.namespace for each in theirs if Ref(each.kind, each.name) in own})
    if side.request.namespace or not found or "default" in found or not own.isdisjoint(theirs):
        return side
    if len(found) == 1 and not any(each.value("metadata.namespace") for each in side.inputs.applied[0].written):
        inputs = drilled_inputs(attrs.evolve(side.request, namespace=found[0]), may_be_empty=True)
        return Side(side.request, inputs, found[0])
    if other.version.is_cluster and not side.version.is_cluster:
        raise UsageError(f"--from: the cluster has these workloads in {listed(found)}, not in default; add -n NAME")
    return side


def _without_objects(new: Side, *omitted: Omission) -> Side:
    request = attrs.evolve(new.request, rendered={}, needs=())
    return Side(request, attrs.evolve(new.inputs, applied=(Manifests(omitted=omitted),), folders=()))


def _read(new: Request, old: Request) -> Side:
    own = {name: getattr(old, name) for name in ("manifests", "texts", "rendered", "omitted", "warnings", "needs")}
    request = attrs.evolve(new, nodes="", cluster="", **own)
    try:
        inputs = drilled_inputs(request, may_be_empty=True)
    except UsageError:  # a setting may name an object that is new
        general = {key: value for key, value in request.settings.items() if "/" not in key}
        inputs = drilled_inputs(attrs.evolve(request, settings=general), may_be_empty=True)
    return Side(request, inputs)
