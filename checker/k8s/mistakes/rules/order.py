"""A rule on the order in which Helm, Flux and Argo CD create the objects of a unit.

Helm creates the `pre-install` hooks by weight, the ordinary objects, and then the `post-install` hooks. It waits for
hooks that are Jobs or Pods, and with `--wait` for workloads. Flux also waits for workloads and Jobs, unless
`disableWait` is set. Argo CD goes through PreSync, Sync and PostSync by wave, and waits for all workloads, Jobs and
claims, except a DaemonSet with `OnDelete`.

A late object fails a check if a chart is checked alone, or if a change brings both the object and the need for it. It
only warns if the need, the tool or the wait is uncertain, or if an earlier release may have left the object. A chart
without `{{ }}` is read as plain files, so its tool is uncertain.

Sources: https://helm.sh/docs/topics/charts_hooks/, https://fluxcd.io/flux/components/helm/helmreleases/,
https://argo-cd.readthedocs.io/en/stable/user-guide/sync-waves/
"""

from collections.abc import Collection, Iterator, Sequence
from typing import TYPE_CHECKING

from attrs import evolve

from clusterproof.checker.k8s.cluster.appliers import Delivery, deliveries
from clusterproof.checker.k8s.cluster.facts.installing import Installation
from clusterproof.checker.k8s.cluster.facts.named_objects import named_by
from clusterproof.checker.k8s.mistakes.notes import Note, note_on
from clusterproof.checker.k8s.mistakes.rule import ManifestFacts, error
from clusterproof.checker.repository.deployed import Deployed
from clusterproof.checker.repository.units import CHART, Rendered
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.decisions.claim_binding import Binder
from clusterproof.models.kubernetes.manifests.hooks import Operation, Phase

if TYPE_CHECKING:  # only --from needs to load it
    from clusterproof.checker.k8s.mistakes.changes.comparison import Change

_WAITS = "{tool} waits for {0:kind}, which needs {1:kind}, but creates that only afterwards."
_OCCASIONS = {Operation.INSTALL: "an installation", Operation.UPGRADE: "this upgrade", Operation.SYNC: "a sync"}


@error(
    "An installation waits for an object that comes later",
    {
        "": "In {occasion}, " + _WAITS,
        "left": "In {occasion}, " + _WAITS + " That works only if an earlier release has left the object.",
        "wait": "In {occasion} with --wait, " + _WAITS,
        "tool": "If {tool} deploys {0:kind}, {occasion} waits for pods that need {1:kind}, and creates that only "
        "afterwards.",
        "guess": "In {occasion}, {tool} may wait for {0:kind}, and creates {1:kind} only afterwards. That the pods "
        "need it is a guess from a command.",
        "claim": "In a first sync, Argo CD waits until {0:kind} is bound. Its StorageClass waits for a pod of "
        "{1:kind}, which Argo CD creates only afterwards.",
    },
    {
        "": "[[Run {hook:kind} in a later step than {1:kind}.]][[Create {1:kind} no later than {workload:kind}.]]"
        "[[ Or give it a {copy} of its own, as an earlier hook with another name.]]",
        "claim": "Create {0:kind} in the same wave as {1:kind}.",
    },
)
def created_too_late(facts: ManifestFacts) -> Iterator[Note]:
    """For a change, it gives only the notes on new objects. The new version alone shows the others."""
    if facts.change is not None:
        yield from _of_change(facts.change)
        return
    folders = facts.coverage.folders
    whole = Installation(facts.manifests, deliveries(facts.manifests.written, folders))
    for unit in _units(whole):
        is_alone = any(_is_chart_alone(unit[0].rendered, each) for each in folders)
        for note in _notes(whole, unit, _operations(unit) - {Operation.UPGRADE}):
            yield note if note.only_warns or is_alone else evolve(note, case="left", only_warns=True)


def _is_chart_alone(rendered: Rendered | None, folder: Deployed) -> bool:
    """Others install such a chart anew. Anything else may be running already."""
    if rendered is None or rendered.unit.kind != CHART:
        return False
    return [*folder.units] == [rendered] or rendered.unit.path == folder.path


def _of_change(change: Change) -> Iterator[Note]:
    old, new = (Installation(each.manifests, [*each.objects.values()]) for each in (change.old, change.new))
    added = Installation(new.manifests, [change.new.objects[ref] for ref in change.added])
    kinds = {ref.kind for ref in change.old.objects}
    for unit in _units(new):
        operations = _operations(unit)
        if not any(Ref.to(each.written) in change.old.objects for each in unit):
            operations.discard(Operation.UPGRADE)
        for note in _notes(new, unit, operations):
            needed = note.objects[1]
            may_be_unlisted = change.old.is_cluster and needed.kind not in kinds
            if added.supplies(needed) and not (old.may_have(needed) or may_be_unlisted):
                yield note


def _units(whole: Installation) -> Collection[list[Delivery]]:
    own = (each for each in whole.deliveries if not (each.written.is_stored or each.written.made_by))
    return grouped((each.rendered, each) for each in own).values()


def _operations(unit: Sequence[Delivery]) -> set[Operation]:
    """A chart that was rendered as an upgrade may give other objects in an installation."""
    found = {operation for each in unit for operation in each.operations}
    releases = unit[0].rendered.releases if unit[0].rendered else ()
    return found - {Operation.INSTALL} if releases and releases[-1].is_upgrade else found


def _notes(whole: Installation, unit: Sequence[Delivery], operations: Collection[Operation]) -> Iterator[Note]:
    """One note for each owner of pods and each object. It is certain only if every tool that may deploy them waits."""
    tools = {_tool(unit[0], each) for each in operations}
    found = (note for each in Operation if each in operations for note in _waits(whole, unit, each))
    for same in grouped((each.objects, each) for each in found).values():
        case = same[0].case
        if not case and {each.data["tool"] for each in same} != tools:
            case = "tool"
        yield evolve(same[0], case=case, only_warns=bool(case))


def _waits(whole: Installation, unit: Sequence[Delivery], operation: Operation) -> Iterator[Note]:
    last = max(filter(None, (each.step(operation) for each in unit)), default=None)
    if operation is Operation.SYNC:
        yield from _early_claims(whole, unit)
    for user in unit:
        if Ref.to(user.written) not in whole.pods or user.step(operation) == last or not _is_awaited(user, operation):
            continue
        for needed, is_certain in whole.needs(user.written).items():
            if whole.comes_after(needed, user, operation):
                yield _note(user, needed, operation, _doubt(user, operation) if is_certain else "guess")
            elif (server := whole.only_server_of(needed)) and whole.comes_after(server, user, operation):
                yield _note(user, server, operation, "guess")  # the pods of an earlier release may answer


def _early_claims(whole: Installation, unit: Sequence[Delivery]) -> Iterator[Note]:
    """Argo CD waits until a claim is bound, and WaitForFirstConsumer binds it only for a pod.

    Source: argoproj/gitops-engine, pkg/health/health_pvc.go
    """
    own, binder = {Ref.to(each.written): each for each in unit}, Binder([whole.manifests])
    for claim in (each for each in whole.manifests.persistent_volume_claims if Ref.to(each) in own):
        binding, ref = binder.bind(claim), Ref.to(claim)
        if binding.storage_class is None or not binding.waits:
            continue
        users = [owner for owner, spec in whole.pods.items() if ref in named_by(spec, owner.namespace)]
        if users and all(whole.comes_after(each, own[ref], Operation.SYNC) for each in users):
            yield _note(own[ref], users[0], Operation.SYNC, "claim")


def _note(user: Delivery, needed: Ref, operation: Operation, case: str) -> Note:
    """The advice turns no object into a hook, because Helm would then no longer manage it."""
    owner = Ref.to(user.written)
    return note_on(
        user.written,
        needed,
        case=case,
        tool=_tool(user, operation),
        occasion=_OCCASIONS[operation],
        hook=owner if user.is_hook else "",
        workload="" if user.is_hook else owner,
        copy=needed.kind if user.is_hook and needed.kind in ("ConfigMap", "Secret", "ServiceAccount") else "",
    )


def _is_awaited(user: Delivery, operation: Operation) -> bool:
    """Whether the next step may begin only when the pods of an object are ready or have finished."""
    step, kind = user.step(operation), user.written.kind
    is_on_delete = user.written.value("spec.updateStrategy.type") == "OnDelete"
    if step is None or kind == "CronJob":
        return False
    if operation is Operation.SYNC:  # source: argoproj/gitops-engine, pkg/health
        return not (is_on_delete and kind == "DaemonSet")
    if is_on_delete:
        return False
    if step.phase is not Phase.MAIN:
        return kind in ("Job", "Pod")
    settings = user.deployer.part("spec", operation.value)
    if kind == "Job" and (user.tool != "flux-helm" or settings.value("disableWaitForJobs")):
        return False
    return kind != "Rollout" and not settings.value("disableWait")


def _doubt(user: Delivery, operation: Operation) -> str:
    """The case for a wait that depends on what the input does not show; empty for a certain one."""
    if not (user.deployer.kind or operation is Operation.SYNC or user.is_hook):
        return "wait"
    return "" if user.is_certainly_run_by(operation) else "tool"


def _tool(user: Delivery, operation: Operation) -> str:
    if operation is Operation.SYNC:
        return "Argo CD"
    return "Flux" if user.tool == "flux-helm" else "Helm"
