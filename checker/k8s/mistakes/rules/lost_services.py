"""Rules on Services that answered before a change, and cannot answer after it.

The old version shows whose Service it is, so these need no workload of its name, and less is in doubt than for the
rules in services.py, whose codes they have.

A change fails if such a Service selects no running workload, or if no container has its port names. It only warns if
the selector is gone, if the pods do not declare a port number, or if an operator, a webhook or an unread part may
supply what is missing. A workload that is scaled to zero is a question. A Service that becomes an ExternalName passes.
"""

from collections.abc import Collection, Iterator, Sequence
from functools import cached_property, partial

from attrs import evolve

from clusterproof.checker.k8s.cluster.facts.applications import runs_permanently
from clusterproof.checker.k8s.cluster.facts.ports import PortGuess, is_side_port
from clusterproof.checker.k8s.cluster.facts.scalers import scalers
from clusterproof.checker.k8s.cluster.selecting import ready_pods, selected
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex
from clusterproof.checker.k8s.mistakes.changes.comparison import Change
from clusterproof.checker.k8s.mistakes.notes import Basis, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import ManifestFacts, mistake
from clusterproof.checker.k8s.mistakes.rules import ports, services
from clusterproof.checker.results.codes import CODES
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Labels, Manifests, Service
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import matches_labels
from clusterproof.models.kubernetes.manifests.pod_specs import pod_origins
from clusterproof.models.kubernetes.setup.selected_pods import labels_of_pods
from clusterproof.models.kubernetes.setup.workloads import Workload, identity_of, replicas_of, template_of, workloads_of


@frozen(slots=False, eq=False)
class _Side:
    """The workloads before or after a change."""

    manifests: Manifests
    version: str

    @cached_property
    def workloads(self) -> dict[Ref, Workload]:
        """Those that do not run to completion."""
        return {Ref.to(each): each for each in workloads_of(self.manifests) if runs_permanently(each)}

    @cached_property
    def stopped(self) -> set[Ref]:
        """Those that are scaled to zero, and that no demand starts again."""
        found = {ref for ref, each in self.workloads.items() if replicas_of(each) == 0}
        for name, scaler in scalers(self.manifests).items():
            if not scaler.max_replicas:
                found.add(Ref.named(name))
            elif scaler.kind == "ScaledObject" or not scaler.min_replicas:
                found.discard(Ref.named(name))
        return found

    @cached_property
    def _index(self) -> WorkloadIndex:
        return WorkloadIndex(each for ref, each in self.workloads.items() if ref not in self.stopped)

    def behind(self, service: Service) -> list[Workload]:
        """The running workloads whose pods a Service selects, or else may select later."""
        return selected(service, self._index) or [e for e in self._index.workloads if self.may_select(service, e)]

    def may_select(self, service: Service, workload: Workload) -> bool:
        """Whether it selects the pods, given the labels that they get only when they run."""
        if not service.selector or service.metadata.namespace != workload.metadata.namespace:
            return False
        wanted = services.without_node_labels(service, self.version)
        dynamic = {key: value for key, value in wanted.items() if services.is_set_at_run_time(key)}
        return any(matches_labels(wanted, {**dynamic, **each}) for each in _labels(workload))


def _labels(workload: Workload) -> list[Labels]:
    """A StatefulSet without replicas has only those of its template."""
    return [*labels_of_pods(workload)] or [template_of(workload).labels]


@frozen(eq=False)
class _Served:
    """A Service that answered before a change, and stays."""

    change: Change
    before: _Side
    after: _Side
    old: Service
    new: Service
    earlier: Sequence[Workload]
    """The workloads that answered."""

    @property
    def staying(self) -> list[Workload]:
        """The new versions of those that still run."""
        refs = (ref for ref in map(Ref.to, self.earlier) if ref not in self.after.stopped)
        return [self.after.workloads[ref] for ref in refs if ref in self.after.workloads]

    @property
    def is_switched_off(self) -> bool:
        """Whether this change scales its workload to zero, perhaps under a new name."""
        stopped, own = self.after.stopped - self.before.stopped, {*map(Ref.to, self.earlier)}
        own.update(ref for ref, each in self.after.workloads.items() if self.after.may_select(self.new, each))
        return not self.staying and not own.isdisjoint(stopped)


def _served(facts: ManifestFacts) -> Iterator[_Served]:
    """Without those that lead elsewhere now, and those of operators, whose fields are only assumed."""
    change = facts.change
    assert change is not None
    before, after = (_Side(each, facts.kubernetes_version) for each in (change.before, change.after))
    known = {Ref.to(each): each for each in change.before.services}
    external = services.with_written_endpoints(change.after)
    external |= {str(Ref("Service", ref.name, ref.namespace)) for ref in change.added if ref.kind == "Endpoints"}
    for new in change.new.manifests.services:
        ref = Ref.to(new)
        old = known.get(ref)
        if old is None or "ExternalName" in (old.type, new.type) or str(ref) in external:
            continue
        earlier = before.behind(old)
        if earlier and not _missing_names(old, earlier) and not change.new.objects[ref].written.made_by:
            yield _Served(change, before, after, old, new, earlier)


def switched_off(facts: ManifestFacts) -> list[Service]:
    """The Services that have no pod left, because the change scales their workloads to zero."""
    return [each.new for each in _served(facts) if each.is_switched_off and not each.after.behind(each.new)]


_NO_POD = "{0:kind} selected the pods of {earlier:kind}, but after this change no running workload has {wanted}"


@mistake(
    CODES["wrong-selector"].summary,
    {
        "": _NO_POD + ", so it no longer answers.",
        "open": _NO_POD + ". It answers only if something else makes or labels its pods.",
        "none": "{0:kind} loses its selector, so its endpoints no longer follow the pods of {earlier:kind}.",
    },
    "Make the selector match the labels of running pods.[[ If {removed:kind} {removed:is|are} removed for good, "
    "remove the Service, too.]]",
)
def wrong_selector(facts: ManifestFacts) -> Iterator[Note]:
    """Its selector or the labels have changed, or its workload is gone. Each named case leaves a doubt."""
    for each in _served(facts):
        service = each.new
        if each.after.behind(service) or each.is_switched_off or ready_pods(service, facts.manifests.status.pods):
            continue
        is_open = _may_get_known_pods(each) or _may_get_unknown_pods(each, facts)
        earlier = tuple(map(Ref.to, each.earlier))
        note = note_on(
            Ref.to(service),
            source=each.change.new.objects[Ref.to(service)].written.place("spec.selector"),
            case="none" if not service.selector else "open" if is_open else "",
            earlier=earlier,
            removed=() if each.staying else earlier,
            wanted=",".join(f"{key}={value}" for key, value in (service.selector or {}).items()),
        )
        yield evolve(note, only_warns=bool(note.case))


def _may_get_known_pods(served: _Served) -> bool:
    """Whether it may select the pods of a Job, pods in an unwritten namespace, or pods that get further labels."""
    manifests, selector, own = served.change.after, served.new.selector or {}, served.new.metadata.namespace
    for each in pod_origins(manifests):
        namespace = each.owner.namespace
        is_job = namespace == own and each.owner not in served.after.workloads
        has_moved = namespace != own and "default" in (namespace, own) and each.owner in served.change.added
        if (is_job or has_moved) and matches_labels(selector, each.template.labels):
            return True
    # Neither a mutation nor a program is expected to replace a label that the template has.
    successors = (each for ref, each in served.after.workloads.items() if ref in served.change.added)
    return any(
        services.may_change_new_pods(manifests) or services.may_label_pods(manifests, each)
        for each in served.staying or successors
        if matches_labels(selector, {**selector, **template_of(each).labels})
    )


def _may_get_unknown_pods(served: _Served, facts: ManifestFacts) -> bool:
    """Whether the pods of an operator or of an unread part may take over.

    While the old workload still runs, only the new selector can be a sign of that.
    """
    change, namespace = served.change, served.new.metadata.namespace
    makers = {Ref.to(by) for by in change.after.made.values() if by.metadata.namespace == namespace}
    if _names_any(served, {ref.name for ref in makers}):  # an operator may set more labels than are known
        return True
    has_unknown = facts.absence_in(namespace) is Basis.ASSUMED or services.pods_may_make_pods(change.after)
    if not served.staying:
        return has_unknown or not makers.isdisjoint((*change.added, *change.updated))
    if any(identity_of(each) in change.after.made for each in served.staying):
        return True
    names = {ref.name for ref in change.new.objects if change.new.may_make_objects(ref)}
    names.update(each.name.rpartition("/")[2] for each in change.after.omitted)
    return has_unknown and (_names_any(served, names) or _is_foreign(served))


def _new_labels(served: _Served) -> Labels:
    """The labels that only the new selector has."""
    return dict((served.new.selector or {}).items() - (served.old.selector or {}).items())


def _names_any(served: _Served, names: Collection[str]) -> bool:
    """Operators and charts label their pods with the name of their object."""
    return any(name and name in value for name in names for value in _new_labels(served).values())


def _is_foreign(served: _Served) -> bool:
    """Whether the selector gets a label whose key and value are both new, which is no slip of the pen."""
    known = {text for each in served.earlier for pair in template_of(each).labels.items() for text in pair}
    return any(map(known.isdisjoint, _new_labels(served).items()))


_NO_PORT = "no container of {workloads:kind} has a port named {names}."


@mistake(
    CODES["never-answers"].summary,
    {
        "": "{0:kind} no longer answers, because " + _NO_PORT,
        "open": "{0:kind} now answers only through an injected sidecar, because " + _NO_PORT,
        "number": "After this change, {0:kind} leads to port {number}, but {workload:kind} declares only {declared}. "
        "It answers only if something listens there all the same.",
    },
    services.never_answers.fix,
)
def never_answers(facts: ManifestFacts) -> Iterator[Note]:
    """It selects pods, but they lack its ports. Each named case leaves a doubt."""
    assert facts.change is not None
    before, after = map(_other_numbers, (facts.change.before, facts.change.after))
    for each in _served(facts):
        ref, behind = Ref.to(each.new), each.after.behind(each.new)
        if not behind or any(identity_of(one) in facts.manifests.made for one in behind):  # operators add ports
            continue
        note = partial(note_on, ref, source=each.change.new.objects[ref].written.place("spec.ports"))
        names = _missing_names(each.new, behind)
        running = {port.name for pod in ready_pods(each.new, facts.manifests.status.pods) for port in pod.ports}
        if names and running.isdisjoint(names):
            case = "open" if _may_lead_to_sidecar(each, behind, names) else ""
            yield evolve(note(case=case, workloads=tuple(map(Ref.to, behind)), names=names), only_warns=bool(case))
        elif ref in after and ref not in before:
            workload, number = after[ref]
            found = note(case="number", workload=Ref.to(workload), number=number, declared=ports.declared_by(workload))
            yield evolve(found, only_warns=True, feared=ports.other_port.name)


def _missing_names(service: Service, behind: Sequence[Workload]) -> tuple[int | str | None, ...]:
    """The names that its main ports lead to, if all are missing. A headless Service needs none."""
    main = [each for each in service.ports if not is_side_port(each)] or service.ports
    dead = [] if service.cluster_ip == "None" else services.dead_ports(service, behind)
    return tuple(each.target_port for each in main) if all(each in dead for each in main) else ()


def _other_numbers(manifests: Manifests) -> dict[Ref, tuple[Workload, int]]:
    """The Services that lead to none of the ports that a workload declares, each with one of its own numbers."""
    found = ports.undeclared_in(manifests, PortGuess.MISMATCH)
    return {Ref.to(each.service): (one, each.port) for one, each in found if each.service.cluster_ip != "None"}


def _may_lead_to_sidecar(served: _Served, behind: Sequence[Workload], names: Collection[object]) -> bool:
    """A sidecar that the pods had before is not expected to have a name that their own containers had then."""
    had_one = any(services.may_get_sidecar(served.change.before, each) for each in served.earlier)
    is_same = had_one and {*names} <= {each.target_port for each in served.old.ports}
    return not is_same and any(services.may_get_sidecar(served.change.after, each) for each in behind)
