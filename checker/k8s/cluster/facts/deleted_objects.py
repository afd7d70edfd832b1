"""Finds the objects that pods need, and that are gone when those pods start.

Helm deletes a hook at the end of its own phase, and Argo CD at the end of the sync. Kubernetes deletes a Job after its
time to live.

Sources: helm/helm (pkg/action/hooks.go, execHook), argoproj/gitops-engine (pkg/sync/sync_context.go, Sync),
pkg/controller/ttlafterfinished
"""

from collections.abc import Iterable, Iterator, Sequence
from enum import Enum, auto

from clusterproof.checker.k8s.cluster.appliers import Delivery, deliveries
from clusterproof.checker.k8s.cluster.facts.installing import Installation
from clusterproof.checker.repository.deployed import Deployed
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.manifests.hooks import Operation, Phase, is_deleted, outlasts_release, phases_of


class Doubt(Enum):
    """Why pods may start although the object is deleted."""

    NEED = auto()
    """The need is a guess from a command."""
    TOOL = auto()
    """Another tool, which keeps the object, may deploy the manifests."""
    RESTORED = auto()
    """Flux or Argo CD creates the Job again."""


@frozen(kw_only=True)
class DeletedObject:
    """An object without which pods do not start, and of which no copy stays."""

    user: WrittenObject
    deleted: Ref
    maker: Delivery
    """The copy of the object, or what asks a controller for it."""
    operation: Operation | None
    """The operation that deletes it; None for a time to live."""
    doubt: Doubt | None


def deleted_objects(manifests: Manifests, folders: Iterable[Deployed]) -> Iterator[DeletedObject]:
    """One record for each owner of pods and each object. folders: the rendered folders that the manifests come from."""
    whole = Installation(manifests, deliveries(manifests.written, folders))
    if all(outlasts_release(each.written.metadata.annotations) and not each.expires for each in whole.deliveries):
        return  # which saves the search of commands
    for user in (each for each in whole.deliveries if Ref.to(each.written) in whole.pods):
        for needed, is_certain in whole.needs(user.written).items():
            if found := _deletion(whole, user, needed, is_certain=is_certain):
                yield found
            elif (server := whole.only_server_of(needed)) and (found := _deletion(whole, user, server)):
                yield found  # the pods of another release may answer


def _deletion(whole: Installation, user: Delivery, needed: Ref, *, is_certain: bool = False) -> DeletedObject | None:
    makers = whole.makers_of(needed)
    if not makers or needed == Ref.to(user.written) or whole.jobs_that_may_create(needed):
        return None
    maker, operation, doubt = makers[0], None, None
    if all(each.expires for each in makers) and not _finishes(user, *user.operations):
        doubt = Doubt.RESTORED if maker.may_be_restored else None
    else:
        possible = whole.operations_of(maker)
        deleting = [each for each in possible if _takes_away(whole, needed, user, each)]
        if not deleting:
            return None
        operation = deleting[0]
        is_of_all_tools = {each is Operation.SYNC for each in deleting} == {each is Operation.SYNC for each in possible}
        doubt = None if is_of_all_tools and maker.is_certainly_run_by(operation) else Doubt.TOOL
    doubt = doubt if is_certain else Doubt.NEED
    return DeletedObject(user=user.written, deleted=needed, maker=maker, operation=operation, doubt=doubt)


def _takes_away(whole: Installation, needed: Ref, user: Delivery, operation: Operation) -> bool:
    """Whether no copy of an object outlasts the tool of an operation, and pods start at a time without any."""
    makers = whole.makers_of(needed)
    if not all(_is_deleted_with(each, operation) for each in makers):
        return False
    if not _finishes(user, operation):
        return any(each.step(operation) for each in makers)
    if operation is Operation.SYNC or not user.step(operation) or makers[0].rendered is not user.rendered:
        return False
    if operation is Operation.INSTALL and whole.comes_after(needed, user, operation):
        return False  # the rule on the order reports this
    return not _phases([user], operation) <= _phases(makers, operation)


def _is_deleted_with(maker: Delivery, operation: Operation) -> bool:
    """A dump shows that its object has stayed. Some controllers leave their Secret when its order is deleted."""
    written = maker.written
    leaves_secret = written.kind == "Certificate" or written.value("spec.target.creationPolicy") == "Orphan"
    return is_deleted(written.metadata.annotations, operation) and not (written.is_stored or leaves_secret)


def _finishes(user: Delivery, *operations: Operation) -> bool:
    """Whether it starts no pod after the release."""
    is_deleted_too = any(is_deleted(user.written.metadata.annotations, each) for each in operations)
    return is_deleted_too or user.written.kind == "Job" or (user.written.kind == "Pod" and user.is_hook)


def _phases(objects: Sequence[Delivery], operation: Operation) -> set[Phase]:
    return {phase for each in objects for phase in phases_of(each.written.metadata.annotations, operation)}
