"""A fix: strategic merge patches for the user's manifests, and the words for them."""

from collections.abc import Mapping, Sequence
from typing import Any

import attrs
from attrs import Factory

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.operators import Maker
from clusterproof.models.kubernetes.api.status import Identity
from clusterproof.models.kubernetes.explain.catalogue.refusals import first_patch_for, steps_for
from clusterproof.models.kubernetes.explain.catalogue.target import Target
from clusterproof.models.kubernetes.setup.workloads import Workload, kind_of

Yaml = Mapping[str, Any]

ROLLOUT_VERSION = "argoproj.io/v1alpha1"
_OLD_PODS = "Some pods are missing already, so the update may hang until you replace the old pods yourself."


@frozen(kw_only=True)
class MoreNodes:
    """Nodes to add to a cluster."""

    like: str
    """The node that they are copies of."""
    pool: str = ""
    """The name of its pool, if it has one."""
    number: int = 1


def _steps_of(fix: Fix) -> str:
    return "; ".join(dict.fromkeys(filter(None, map(steps_for, (*fix.patches, *fix.unwritable)))))


@frozen(kw_only=True)
class Fix:
    """One fix for one workload, or for the nodes."""

    patches: tuple[Yaml, ...] = ()
    """A patch for each existing object."""
    resources: tuple[Yaml, ...] = ()
    """The new objects."""
    unwritable: tuple[Yaml, ...] = ()
    """The patches that kustomize cannot apply, so that the user has to make the fix by hand."""
    nodes: MoreNodes | None = None
    """The new nodes, in a fix that has no patches."""
    shown: Yaml
    """The part of the patches that a report shows. It is the same for similar workloads."""
    steps: str = Factory(_steps_of, takes_self=True)
    """How to apply it, if the API server may refuse it as one update."""
    first_patch: Yaml | None = None
    """What the steps apply before the only patch, if they need two updates."""
    what_to_do: str = ""
    """The action in imperative sentences, with the steps and the drawback."""
    condition: str = ""
    """A clause that follows "only if". The fix does harm unless the condition holds."""
    price: str = ""
    """A sentence on the harm that the user has to accept."""
    drawback: str = ""
    """A sentence of `what_to_do` on a cost that needs no consent. A report shows it even beside a bare diff."""
    costs_an_outage: bool = False
    """Whether the price is an outage, which is then no harm for a trial."""
    may_leave_old_pods: bool = False
    """Whether its update has not ended in a drill, for a workload that lacked pods before."""

    @property
    def caution(self) -> str:
        """The condition and the price as sentences. Only the user can accept them, so `--write-fixes` skips the fix."""
        return caution_for([self])

    @property
    def documents(self) -> tuple[Yaml, ...]:
        """The patches and the new objects."""
        return *self.patches, *self.resources

    def saying(self, what_to_do: str, condition: str = "", price: str = "", drawback: str = "") -> Fix:
        """The same patches with their words. what_to_do: whole sentences; the steps and the drawback follow them."""
        if what_to_do and self.steps:
            what_to_do += f" To do so, {self.steps}."
        if drawback:
            what_to_do += f" {drawback}"
        return attrs.evolve(self, what_to_do=what_to_do, condition=condition, price=price, drawback=drawback)


def caution_for(fixes: Sequence[Fix]) -> str:
    """The conditions and the prices of fixes that are made together, as sentences; empty if all of them are safe."""
    sentences = [each.price for each in fixes if each.price]
    sentences += (_OLD_PODS for each in fixes if each.may_leave_old_pods)
    if conditions := dict.fromkeys(each.condition for each in fixes if each.condition):
        changes = "this change" if len(fixes) == 1 else "these changes"
        sentences.insert(0, f"Make {changes} only if {', and if '.join(conditions)}.")
    return " ".join(dict.fromkeys(sentences))


def for_the_update(further: Fix) -> Fix:
    """A fix that says that the rollout of another one needs it."""
    return attrs.evolve(further, what_to_do=f"{further.what_to_do} Otherwise the rollout of this change hangs.")


def together(fix: Fix, further: Fix) -> Fix | None:
    """A fix with another one that its rollout needs; None if both change the same part of an object."""
    patches = {(each["kind"], each["metadata"]["name"]): each for each in fix.patches}
    for patch in further.patches:
        key = patch["kind"], patch["metadata"]["name"]
        own = patches.get(key, {})
        if not own.get("spec", {}).keys().isdisjoint(patch["spec"]):
            return None
        patches[key] = {**patch, **own, "spec": {**own.get("spec", {}), **patch["spec"]}}
    first, *others = patches.values()
    return attrs.evolve(
        fix,
        patches=(first, *others),
        shown=fix.shown if others else {"spec": first["spec"]},
        steps="; ".join(filter(None, (fix.steps, further.steps))),
        first_patch=None if others else further.first_patch,
        what_to_do=f"{fix.what_to_do} {for_the_update(further).what_to_do}",
        condition=", and if ".join(filter(None, (fix.condition, further.condition))),
        price=" ".join(filter(None, (fix.price, further.price))),
        costs_an_outage=fix.costs_an_outage or further.costs_an_outage,
    )


def head_of(api_version: str, kind: str, name: str, namespace: str = "") -> dict[str, Any]:
    """The first fields of a patch or a new object. The default namespace is left out."""
    metadata = {"name": name} if namespace in ("", "default") else {"name": name, "namespace": namespace}
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata}


def head_of_workload(workload: Workload) -> dict[str, Any]:
    """The first fields of a patch for a workload."""
    kind, metadata = kind_of(workload), workload.metadata
    version = {"Pod": "v1", "Rollout": ROLLOUT_VERSION}.get(kind, "apps/v1")
    return head_of(version, kind, metadata.name, metadata.namespace)


def head_of_template(workload: Workload) -> dict[str, Any]:
    """The same for the object that has its pod template, which an Argo Rollout may take from a Deployment."""
    if isinstance(workload, api.Rollout) and workload.template_from:
        return head_of("apps/v1", "Deployment", workload.template_from, workload.metadata.namespace)
    return head_of_workload(workload)


def identity_of_patch(patch: Yaml) -> Identity:
    """The kind, the namespace and the name of the object that a patch is for."""
    return patch["kind"], patch["metadata"].get("namespace", "default"), patch["metadata"]["name"]


def head_of_maker(maker: Maker) -> dict[str, Any]:
    """The first fields of a patch for the custom object of an operator."""
    return head_of(maker.api_version, maker.kind, maker.metadata.name, maker.metadata.namespace)


def head_of_service(service: api.Service) -> dict[str, Any]:
    """The first fields of a patch for a Service."""
    return head_of("v1", "Service", service.metadata.name, service.metadata.namespace)


def spec_fix(target: Target, spec: Yaml) -> Fix:
    """A fix of the workload's own spec, whose steps depend on what is written there now. spec: the fields to change."""
    patch = {**head_of_workload(target.workload), "spec": spec}
    steps, first_patch = steps_for(patch, target.document), first_patch_for(patch, target.document)
    return attrs.evolve(_workload_fix(target.workload, spec), steps=steps, first_patch=first_patch)


def _workload_fix(workload: Workload, spec: Yaml) -> Fix:
    """A patch of a Rollout's list cannot be written, because kustomize would replace a custom kind's whole list."""
    own, of_pods = head_of_workload(workload), head_of_template(workload)
    patches = [{**own, "spec": spec}]
    if own != of_pods and "template" in spec:
        rest = {key: value for key, value in spec.items() if key != "template"}
        patches = [{**of_pods, "spec": {"template": spec["template"]}}, *([{**own, "spec": rest}] if rest else [])]
    if any(each["kind"] == "Rollout" and _has_list(each) for each in patches):
        return Fix(unwritable=tuple(patches), shown={"spec": spec})
    return Fix(patches=tuple(patches), shown={"spec": spec})


def _has_list(yaml: Any) -> bool:
    return isinstance(yaml, list) or (isinstance(yaml, Mapping) and any(map(_has_list, yaml.values())))


def pod_fix(workload: Workload, spec: Yaml) -> Fix:
    """A fix of the workload's pod spec. spec: the fields to change."""
    whole = _workload_fix(workload, spec if isinstance(workload, api.Pod) else {"template": {"spec": spec}})
    return attrs.evolve(whole, shown=spec)


def field_patch(head: Yaml, field: str, value: Any) -> Yaml:
    """The patch that gives one field, such as spec.paused, a value. The value None removes the field."""
    for name in reversed(field.split(".")):
        value = {name: value}
    return {**head, **value}


def object_fix(first: Yaml, *others: Yaml) -> Fix:
    """A fix of other objects than the workload, such as its budget. A report shows the first patch."""
    metadata = {key: value for key, value in first["metadata"].items() if key != "namespace"}
    shown = {key: value for key, value in first.items() if key != "apiVersion"} | {"metadata": metadata}
    return Fix(patches=(first, *others), shown=shown)
