"""Makes the `Target` of a fix. All commands get it here, so that they give the same advice."""

from collections.abc import Collection, Iterable, Sequence
from functools import cached_property

import attrs

from clusterproof.checker.k8s.cluster.assumed_storage import with_assumed_storage
from clusterproof.checker.k8s.cluster.facts.applications import Application, applications
from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import service_name
from clusterproof.checker.k8s.cluster.facts.hooks import recreated_by
from clusterproof.checker.k8s.cluster.facts.leaders import is_for_a_leader, with_leaders
from clusterproof.checker.k8s.cluster.facts.ports import is_side_port
from clusterproof.checker.k8s.cluster.facts.quotas import wanted_pods
from clusterproof.checker.k8s.cluster.facts.second_pods import ALL, may_run_twice
from clusterproof.checker.k8s.cluster.facts.storage import disk_users
from clusterproof.checker.k8s.cluster.programs import application_containers
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.request.object_names import objects_called
from clusterproof.checker.request.request import DrillChoice, Request
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.manifests import FIELD_OF, by_field
from clusterproof.models.kubernetes.api.operators import LEADER
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.traffic import SENDERS
from clusterproof.models.kubernetes.explain.catalogue.target import Target
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.selected_pods import selects
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of, workloads_of


def target_of(application: Application, name: str) -> Target:
    """A workload with all that is known or guessed about it."""
    manifests, workloads, workload = application.manifests, application.workloads, application.workload(name)
    written, namespace = application.written(workload), workload.metadata.namespace
    services = {name_of(each): each for each in manifests.services if selects(each, workload)}
    budgets = [each for each in manifests.pod_disruption_budgets if selects(each, workload)]
    ungated = (each for each in application.backends if each.service in services and each.gate == "no")
    tight = [each for each in manifests.resource_quotas if "pods" in each.hard]
    wanted = sum(wanted_pods(each, application.nodes) for each in workloads) if tight else 0
    has_leader = any(map(is_for_a_leader, services.values()))
    for_clients = (each for each in services.values() if not all(map(is_side_port, each.ports)))
    unmarked = (service_name(each) for each in for_clients if LEADER not in each.metadata.annotations)
    return Target(
        workload=workload,
        written=written,
        document=application.written_objects.get(name),
        containers=application_containers(template_of(written).spec),
        ports=sorted((port for each in services.values() for port in each.ports), key=is_side_port),
        budgets=budgets,
        guarded={budget.metadata.name: [each for each in workloads if selects(budget, each)] for budget in budgets},
        budget_names=application.budget_names,
        job_labels=[job.template.labels for job in manifests.jobs if job.metadata.namespace == namespace],
        pods_needed=2,
        container_crashes=0,
        has_open_count=name in application.open_counts,
        twice=may_run_twice(application, workload),
        scaler=application.scalers.get(name),
        maker=application.makers.get(name),
        past_the_leader=[each for each in unmarked if has_leader and each not in application.makers],
        recreated_by=recreated_by(workload),
        shares_a_disk=any(len(users) > 1 and workload in users for users in disk_users(workloads, manifests)),
        webhooks=manifests.webhook_configurations,
        shares_its_namespace=namespace in application.shared_namespaces,
        gate_labels=[each.gate_label for each in ungated if SENDERS[each.sender].readiness_gate == "by label"],
        quotas=[q for q in application.as_written.resource_quotas if any(q.metadata == e.metadata for e in tight)],
        refused_pods=wanted - min((each.hard["pods"] for each in tight), default=0),
        memory_uses=application.memory_uses.get(name, {}),
    )


def target_among(found: Iterable[Application], name: str) -> Target | None:
    """The target for a full name; None for what is in no application, such as a Job."""
    return next((target_of(each, name) for each in found if name in map(full_name, each.workloads)), None)


@frozen(eq=False)
class CheckedTargets:
    """The targets of a check. Only a counterexample needs them, so the applications are found late."""

    applied: Sequence[api.Manifests]
    nodes: Sequence[api.NodeSpec]
    once: Collection[str] = ()
    twice: Collection[str] = ()

    def __call__(self, name: str) -> Target | None:
        """The target for the last version of a workload."""
        return target_among(self._applications, name)

    @cached_property
    def _applications(self) -> list[Application]:
        """Unlike a drill, a check judges load generators, so they need fixes."""
        manifests = with_assumed_storage(with_leaders(_last_versions(self.applied)))
        return applications(manifests, self.once, self.nodes, self.twice, with_load_generators=True)


def targets_of_check(inputs: Inputs, request: Request) -> CheckedTargets:
    """The targets with what the check file tells the drill about second pods.

    An unknown name is no error: it may be that of an operator's workload, which a check without events lacks.
    """
    choice = request.drill or DrillChoice()
    there = {full_name(each) for manifests in inputs.applied for each in workloads_of(manifests)}
    once = [each for name in choice.once for each in objects_called(name, there)]
    allowed = ([ALL] if name == ALL else objects_called(name, there) for name in choice.twice)
    twice = [found[0] for found in allowed if len(found) == 1]
    return CheckedTargets(inputs.applied, inputs.topology.nodes, once, twice)


def _last_versions(applied: Sequence[api.Manifests]) -> api.Manifests:
    objects = {Ref.to(each): each for one in applied for each in one.of_kinds(*FIELD_OF)}
    written = {each.key: each for one in applied for each in one.written}
    return attrs.evolve(applied[0], written=tuple(written.values()), **by_field([*objects.values()]))
