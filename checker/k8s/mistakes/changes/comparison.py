"""Compares two versions of the manifests: which objects are added, updated and deleted, and which updates are refused.

A wrong alarm blocks somebody's merge. So an object that only one side shows is not compared if the other side may have
it in a part that was not read.
"""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from functools import cached_property
from typing import Any

import attrs

from clusterproof.checker.k8s.cluster.appliers import Delivery
from clusterproof.checker.k8s.mistakes.changes.deployers import Lifecycle, is_protected
from clusterproof.checker.k8s.mistakes.changes.render_errors import RenderErrors, render_errors
from clusterproof.checker.k8s.mistakes.changes.version import Version
from clusterproof.checker.k8s.mistakes.versions import with_objects
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.masks import NUMBERED_MASK, may_be_equal
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import WrittenObject, at, is_part_of, plain
from clusterproof.models.kubernetes.manifests.resources import ref_to
from clusterproof.models.kubernetes.manifests.secret_values import SecretValues
from clusterproof.models.kubernetes.manifests.updates import RefusedUpdate, refused_updates
from clusterproof.models.kubernetes.setup.workloads import replicas_of, workloads_of

Path = tuple[str, ...]
"""The keys that lead to a field, and the positions in lists."""
_ACCOUNT = ("spec", "template", "spec", "serviceAccountName")


@frozen(kw_only=True, eq=False)
class Change:
    """The difference between two versions."""

    old: Version
    new: Version
    before: Manifests
    """The objects that exist before the change."""
    after: Manifests
    """The objects that exist after it if no update is refused, including those that nothing deletes."""
    added: Sequence[Ref]
    updated: Mapping[Ref, Collection[Path]]
    """The fields that differ in each object."""
    random: Mapping[Ref, Collection[Path]]
    """The fields that differ each time that an object is rendered. They are not among the `updated` ones."""
    deleted: Sequence[Ref]
    unpruned: Sequence[Ref]
    """The objects that leave the files, but stay in the cluster."""
    uncompared: Sequence[Ref]
    unread: Mapping[Ref, Collection[Path]]
    """The fields that differ in `Version.unread`."""
    refused: Sequence[RefusedUpdate]
    replaced: Sequence[Ref]
    """The objects that are deleted and created again."""
    irreversible: Sequence[RefusedUpdate]
    """The updates that would be refused on the way back."""
    lifecycle: Lifecycle
    handed_over: Sequence[Ref]
    """The objects that a deleted Kustomization or Application may take along before another one adopts them."""
    suspended: Sequence[Ref]
    """The objects that differ in the files, but stay as they are, because their deployer is suspended."""
    errors: RenderErrors

    @property
    def unrendered_before(self) -> list[Omission]:
        """The units that fail only in the old version, so that it is unknown what the change does to workloads."""
        if not any(Ref.to(each) in self.uncompared for each in workloads_of(self.new.manifests)):
            return []
        return [each for each in self.old.gaps_beside(self.new) if each.reason is Reason.FAILED or not self.old.objects]

    @property
    def masked_templates(self) -> list[Ref]:
        """The workloads whose pod template has a mask in a saved dump, so that a rollout may go unnoticed."""
        old, new = self.old.objects, self.new.objects
        templates = {ref: [e[ref].written.value("spec.template") for e in (old, new)] for ref in old if ref in new}
        return [ref for ref, both in templates.items() if NUMBERED_MASK.search(str(both))]

    @property
    def has_differences(self) -> bool:
        """Whether anything differs, or may differ."""
        objects = (self.added, self.updated, self.deleted, self.unpruned, self.uncompared, self.unread, self.suspended)
        return any((*objects, self.replaced, self.errors.new, self.errors.downloads))

    def field_name(self, ref: Ref, keys: Sequence[str]) -> str:
        """The keys of a field for a report. A value of a Secret may be among them, in any object."""
        return self._secrets.masked(".".join(keys[: 1 if ref.kind == "Secret" else None]))

    @cached_property
    def _secrets(self) -> SecretValues:
        found = SecretValues()
        for side in (self.old, self.new):
            found.values.update(side.manifests.secret_values, *(each.secrets.values for each in side.folders.values()))
        return found

    def changes(self, ref: Ref, *field: str) -> bool:
        """Whether a field of an object, or something inside it, is updated."""
        paths = self.updated.get(ref, ())
        return overlaps(field, [each for each in paths if each != _ACCOUNT or not self.kept_account(ref)])

    def kept_account(self, ref: Ref) -> str:
        """The service account that the pods of a workload keep, although its name leaves the manifest.

        The API server has copied it to the old field `serviceAccount`, and copies it back from there.
        """
        if _ACCOUNT not in self.updated.get(ref, ()) or ref in self.replaced or not self.new.objects[ref].is_updated:
            return ""
        old, new = (side.objects[ref].written.value("spec.template.spec") for side in (self.old, self.new))
        is_written = (at(old, "serviceAccount"), at(new, "serviceAccount")) != (None, None)
        return "" if is_written or at(new, _ACCOUNT[-1]) else str(at(old, _ACCOUNT[-1]) or "")


def overlaps(field: Path, paths: Collection[Path]) -> bool:
    """Whether one of the paths leads to a field, to a part of it, or to something that contains it."""
    return any(path[: len(field)] == field[: len(path)] for path in paths)


def compare(old: Version, new: Version, kubernetes_version: str, again: Callable[[], Version]) -> Change:
    """The change from one version to another. again: renders the old version once more, as a chart may use chance."""
    lifecycle = Lifecycle(old=old.deployers, new=new.deployers, hidden=new.hidden_among(old))
    suspended = _suspended(old, new, lifecycle)
    if suspended:
        new = attrs.evolve(new, manifests=with_objects(new.manifests, old.manifests, {*suspended}))
    updated, random, left, came = _without_chance(old, new, again)
    kept = [ref for ref in left if old.is_cluster or new.may_hide(ref, old)]
    found = [ref for ref in came if not old.is_cluster and old.may_hide(ref, new)]
    swapped = [ref for ref in updated if _is_other_variant(ref, old, new)]
    updated = {ref: paths for ref, paths in updated.items() if paths and ref not in swapped}
    gone = [ref for ref in left if ref not in kept]
    unpruned = [ref for ref in gone if not _is_pruned(old.objects[ref], lifecycle)]
    before = with_objects(old.manifests, new.manifests, {*found, *swapped})
    after = with_objects(new.manifests, old.manifests, {*kept, *unpruned})
    after = _with_replicas_of(old.manifests, after) if old.is_cluster else after
    refused = [*_refused(before, after, kubernetes_version, updated, new)]
    forced = {Ref.to(each.new) for each in refused if new.objects[Ref.to(each.new)].is_forced}
    uninstalled = _uninstalled(old, new, lifecycle)
    forced.update(ref for ref in uninstalled if old.objects[ref].tool == "flux-helm")
    back = () if old.is_cluster else _refused(after, before, kubernetes_version, updated, old)
    return Change(
        old=old,
        new=new,
        before=before,
        after=after,
        added=[ref for ref in came if ref not in found],
        updated=updated,
        random=random,
        deleted=[ref for ref in gone if ref not in unpruned],
        unpruned=unpruned,
        uncompared=[*([] if old.is_cluster else kept), *found, *swapped],
        unread=_unread(old, new, [*updated, *came, *gone, *forced]),
        refused=[each for each in refused if Ref.to(each.new) not in forced],
        replaced=sorted(forced),
        irreversible=[each for each in back if all(each.new.key != other.new.key for other in refused)],
        lifecycle=lifecycle,
        handed_over=[ref for ref in uninstalled if ref not in forced],
        suspended=suspended,
        errors=render_errors(old, new),
    )


def _without_chance(
    old: Version, new: Version, again: Callable[[], Version]
) -> tuple[dict[Ref, set[Path]], dict[Ref, set[Path]], list[Ref], list[Ref]]:
    """The fields that differ, the random ones, and the objects that only the old or only the new version has."""
    both = [ref for ref in new.objects if ref in old.objects]
    updated = {ref: paths for ref in both if (paths := _fields(old, ref, new.objects[ref].written))}
    left = [ref for ref in old.objects if ref not in new.objects]
    came = [ref for ref in new.objects if ref not in old.objects]
    if not (updated or left):
        return updated, {}, left, came
    twin = again().objects
    stems = {(ref.kind, ref.name.rpartition("-")[0]) for ref in left if ref not in twin}
    random = {ref: paths for ref in updated if ref in twin and (paths := _fields(old, ref, twin[ref].written))}
    for ref, paths in random.items():
        updated[ref] -= paths
    came = [ref for ref in came if (ref.kind, ref.name.rpartition("-")[0]) not in stems]
    return updated, random, [ref for ref in left if ref in twin], came


def _suspended(old: Version, new: Version, lifecycle: Lifecycle) -> list[Ref]:
    found: list[Ref] = []
    for ref, delivery in {**old.objects, **new.objects}.items():
        if ref_to(delivery.deployer) in lifecycle.suspended:
            is_in_both = ref in old.objects and ref in new.objects
            if not is_in_both or _fields(old, ref, delivery.written):
                found.append(ref)
    return found


def _uninstalled(old: Version, new: Version, lifecycle: Lifecycle) -> list[Ref]:
    """The objects that stay in the files, although their old deployer deletes them."""
    staying = ((ref, each) for ref, each in old.objects.items() if ref in new.objects and not each.is_hook)
    return [
        ref for ref, each in staying if lifecycle.uninstalls(each.deployer, new.objects[ref].deployer, each.resource)
    ]


def _is_pruned(removed: Delivery, lifecycle: Lifecycle) -> bool:
    """Whether an object is gone when it leaves the files. Without a deployer that says otherwise, that is assumed."""
    if removed.is_hook:
        return True
    if removed.deployer.kind:
        return lifecycle.deletes(ref_to(removed.deployer), removed.resource)
    return not is_protected(removed.resource, by_helm=removed.tool == "helm")


def _unread(old: Version, new: Version, changed: Collection[Ref]) -> dict[Ref, Collection[Path]]:
    """Without what shows in the objects that were read. A cluster has nothing to compare them with."""
    deployers = (side.objects[ref].deployer for side in (old, new) for ref in changed if ref in side.objects)
    gaps = {Ref(each.kind, each.name, each.namespace or "default") for each in new.gaps}
    shown = ({*map(ref_to, deployers)} - gaps) | new.hidden_among(old)
    read = {(ref.kind, ref.name) for ref in (*old.objects, *new.objects)}
    refs = (ref for ref in {**new.unread, **old.unread} if ref not in shown and (ref.kind, ref.name) not in read)
    pairs = {ref: (old.unread.get(ref), new.unread.get(ref)) for ref in refs}
    return {} if old.is_cluster else {ref: paths for ref, pair in pairs.items() if (paths := [*differing(*pair)])}


def _with_replicas_of(cluster: Manifests, manifests: Manifests) -> Manifests:
    """A manifest without `replicas` leaves the number as it is in the cluster."""
    sizes = {Ref.to(each): replicas_of(each) for each in workloads_of(cluster)}

    def sized(each: Any) -> Any:
        return each if each.replicas_given else attrs.evolve(each, replicas=sizes.get(Ref.to(each), each.replicas))

    deployments, sets = (tuple(map(sized, each)) for each in (manifests.deployments, manifests.stateful_sets))
    return attrs.evolve(manifests, deployments=deployments, stateful_sets=sets)


def _is_other_variant(ref: Ref, old: Version, new: Version) -> bool:
    """Whether the two versions of an object come from two variants, of which another one was chosen this time."""
    was, now = old.objects[ref].unit, new.objects[ref].unit
    return bool((was and old.key(was) in new.skipped) or (now and new.key(now) in old.skipped))


def _refused(
    before: Manifests, after: Manifests, version: str, updated: Mapping[Ref, Collection[Path]], side: Version
) -> Iterator[RefusedUpdate]:
    """The refusals of updates that a tool really sends."""
    before = attrs.evolve(before, written=tuple(each for each in before.written if Ref.to(each) in updated))
    for each in refused_updates(before, after, version):
        delivery, changed = side.objects[Ref.to(each.new)], updated[Ref.to(each.new)]
        differs = overlaps(tuple(each.path.split(".")), changed)  # and not only by chance
        if differs and delivery.is_updated and not (each.new.made_by or delivery.ignores(each.path, changed)):
            yield each


def _fields(version: Version, ref: Ref, new: WrittenObject) -> set[Path]:
    """The fields in which an object differs from that of a version. A stored object has more than its manifest."""
    old = version.objects[ref].written
    if old.node == new.node:
        return set()
    is_live = version.manifests.status.inventory.is_recorded
    found = {*differing(plain(old.node), plain(new.node), is_stored=old.is_stored or is_live)}
    found -= {path for path in found if is_live and at(plain(old.node), *path) == ""}  # values are not read
    return {path for path in found if path != ("metadata", "namespace")}


def differing(old: Any, new: Any, path: tuple[Any, ...] = (), *, is_stored: bool = False) -> Iterator[tuple[Any, ...]]:
    """The paths of the smallest parts in which two plain values differ. is_stored: the old one may have more."""
    if isinstance(old, Mapping) and isinstance(new, Mapping):
        is_whole = not is_stored or path[-1:] in (("selector",), ("matchLabels",))
        for key in {**new, **old} if is_whole else new:
            yield from differing(old.get(key), new.get(key), (*path, key), is_stored=is_stored and not is_whole)
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for number, pair in enumerate(zip(old, new, strict=True)):
            yield from differing(*pair, (*path, str(number)), is_stored=is_stored)
    elif not may_be_equal(old, new) and not (is_stored and is_part_of(new, old)):
        yield path
