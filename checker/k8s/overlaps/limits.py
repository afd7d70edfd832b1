"""What limits the answer about each Service or workload: the facts and dependencies that overlaps do not simulate."""

from collections.abc import Iterator, Mapping

from clusterproof.checker.k8s.cluster.facts.commands import OVERLAPS
from clusterproof.checker.k8s.cluster.facts.dependencies.modelled import with_always_followed_needs
from clusterproof.checker.k8s.cluster.facts.finding import facts_in
from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.drill.simulate.subjects import all_subjects, subjects_of
from clusterproof.checker.k8s.overlaps.clusters import has_room_for_two_events, with_needed
from clusterproof.checker.k8s.overlaps.sweep import is_replicated
from clusterproof.groups import grouped
from clusterproof.limits import Limit
from clusterproof.models.kubernetes.api.needs import API_SERVER
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.explain.other_programs import other_programs
from clusterproof.models.kubernetes.limit_kinds import ModelLimitKind
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of, workloads_of

EVERY_SUBJECT = "*"


def limits_by_subject(facts: Facts) -> Mapping[str, tuple[Limit, ...]]:
    """The limits about each replicated subject, its workloads, and the applications that it needs."""
    about = grouped((*_limits(facts), *_elections(facts), *_preemptions(facts.cluster)))
    found = {}
    for application in facts.applications:
        needed = all_subjects(with_needed(application, facts.cluster)[1:])
        for subject in subjects_of(application):
            names = [name for each in (subject, *needed) for name in (each.name, *each.workloads)]
            names.append(EVERY_SUBJECT)
            if is_replicated(subject) and not subject.is_address:
                found[subject.name] = tuple(dict.fromkeys(each for name in names for each in about.get(name, ())))
    return found


def _limits(facts: Facts) -> Iterator[tuple[str, Limit]]:
    for fact, limit in OVERLAPS.limits(facts_in(facts.manifests, facts.dependencies, folders=facts.coverage.folders)):
        yield EVERY_SUBJECT if fact.is_cluster_wide else str(fact.about), limit
    cluster = facts.cluster
    known = {API_SERVER, *cluster.dead, *(each.name for each in all_subjects(cluster.applications))}
    for each in cluster.dependencies:
        if each.is_certain and each.service not in known:
            assumed = f"answer {each.workload} at all times, because it is not simulated"
            yield each.workload, Limit(ModelLimitKind.UNMODELLED_PROGRAM, each.service, assumed)


def _elections(facts: Facts) -> Iterator[tuple[str, Limit]]:
    """They are no facts, because they matter only to the commands that stop the control plane."""
    for workload in workloads_of(with_always_followed_needs(facts.manifests, facts.dependencies)):
        about = full_name(workload)
        for program in other_programs(template_of(workload).spec):
            if program.role == "leader-election":
                yield about, program.limit(about)


def _preemptions(cluster: DrilledCluster) -> Iterator[tuple[str, Limit]]:
    """The pods of other applications stay where they are, so they never take the place of less important ones."""
    if has_room_for_two_events(cluster):
        return
    specs = {full_name(w): template_of(w).spec for each in cluster.applications for w in each.workloads}
    moving = (name for name in specs if Ref.named(name).kind not in ("DaemonSet", "Pod"))
    priorities = {name: specs[name].priority for name in moving if specs[name].preemption_policy != "Never"}
    for application in cluster.applications:
        simulated = {full_name(w) for each in with_needed(application, cluster) for w in each.workloads}
        rival = max((name for name in priorities if name not in simulated), key=priorities.__getitem__, default="")
        for name in map(full_name, application.workloads):
            if rival and priorities[rival] > specs[name].priority:
                yield (
                    name,
                    Limit(ModelLimitKind.UNMODELLED_PROGRAM, rival, "preempt no pod, although capacity may be short"),
                )
