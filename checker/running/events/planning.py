"""Reads a cluster once, divides it into groups, and chooses the questions for each."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import partial

import attrs

from clusterproof.checker.inputs.clusters.autoscaled import BY_DEMAND, fixed_size
from clusterproof.checker.inputs.clusters.cluster_facts import scope_line
from clusterproof.checker.inputs.clusters.cluster_scope import refuse_unknown_settings
from clusterproof.checker.inputs.clusters.events.catalogue import CHECKED_EVENTS
from clusterproof.checker.inputs.clusters.inputs import Inputs, read_inputs
from clusterproof.checker.inputs.clusters.patching import patched_inputs, patched_objects
from clusterproof.checker.inputs.clusters.subjects import CheckedCluster, chosen_properties, with_together_lines
from clusterproof.checker.inputs.clusters.whole import WholeCluster
from clusterproof.checker.inputs.targets import builtins
from clusterproof.checker.inputs.targets.errors import UsageError
from clusterproof.checker.inputs.targets.request import (
    AUTOSCALED,
    UPGRADES,
    Request,
)
from clusterproof.checker.inputs.targets.resolving import named_cluster
from clusterproof.checker.inputs.targets.subject import Preparation, Subject
from clusterproof.checker.running.events.excused import excused_lines
from clusterproof.checker.running.events.group_keys import GroupKeys
from clusterproof.checker.running.events.plan import EventPlan, EventSubject, Guard, WorkloadGroup
from clusterproof.checker.running.events.questions import (
    JOB_KINDS,
    Question,
    events_of,
    means_recovery,
    questions_of,
    with_questions,
)
from clusterproof.deadlines import stop_if_overdue
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.manifests import is_workload
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.cluster import constants_of
from clusterproof.models.kubernetes.manifests import ManifestError
from clusterproof.models.kubernetes.moments import groups_may_lack_moments
from clusterproof.models.kubernetes.setup.initial.groups import Group
from clusterproof.models.kubernetes.state.admission_scope import WebhookScope
from clusterproof.models.kubernetes.webhook_outages import guards_deletions
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.system import Bounds
from clusterproof.wording import dashed, listed


def events_subject(title: str, request: Request, preparation: Preparation) -> EventSubject:
    """The subject of a request with events. Raises UsageError or ManifestError."""
    _refuse_wrong_names(request)
    if all(means_recovery(each, request) for each in request.properties):
        request = attrs.evolve(request, properties=())
    title, request = named_cluster(request, title)
    without = with_questions(request, ())
    inputs = preparation.inputs or read_inputs(builtins.with_manifests(without))
    questions = [*questions_of(request, inputs.applied[0])]
    if not questions:
        why = "no workload has a rollout: each is paused, has the strategy OnDelete, or is of another kind"
        raise UsageError.at(request.place("events") or "--event", f"{why}; write another event, or all")
    whole = WholeCluster.of(inputs, without, preparation)
    # A circular wait joins its workloads only for the events that follow it.
    first, *others = grouped((CHECKED_EVENTS[each.event].is_for_cycles, each) for each in questions).values()
    cluster, groups = _divided(whole, title, request, first)
    plan = _plan(cluster, request, first, groups)
    for further in others:
        if whole.facts.cycles.workloads or not all(each.is_added for each in further):
            with_needs, joined = _divided(whole, title, request, further)
            plan = attrs.evolve(plan, groups=(*plan.groups, *_plan(with_needs, request, further, joined).groups))

    def is_asked(group: WorkloadGroup, question: Question) -> bool:
        """`all` adds its event for circular waits only to the groups that have one."""
        return not question.is_added or any(name in whole.facts.cycles.workloads for name in group.workloads)

    plan = plan.only(is_asked)
    subject = attrs.evolve(
        with_together_lines(_description(cluster, request, plan), groups),
        inputs=inputs,
        named=tuple(dict.fromkeys(dashed(each) for each in request.properties if not means_recovery(each, request))),
        omits_recovery=_omits_recovery(request, questions),
        own=whole.own,
        shares_timers=len(groups) > 1 and any(groups_may_lack_moments(cluster.scope, g.constants) for g in plan.groups),
        prepare_changed=partial(_changed_subject, request, inputs, plan),
    )
    return with_plan(subject, plan)


def with_plan(subject: Subject, plan: EventPlan) -> EventSubject:
    """The subject that checks a plan, and names its excused workloads."""
    excused = tuple(excused_lines(plan))
    facts = [*(each for each in subject.facts if each[0] != "unchecked"), *(("unchecked", each) for each in excused)]
    fields = attrs.asdict(subject, recurse=False)
    fields.update(plan=plan, excused=excused, facts=tuple(facts))
    return EventSubject(**fields)


def _refuse_wrong_names(request: Request) -> None:
    """A wrong name is reported before a long reading."""
    events_of(request)
    if request.ranges:
        raise UsageError.at(request.place_of_setting(request.ranges[0]), "events take no range; write one value")
    refuse_unknown_settings(request)
    chosen_properties(with_questions(request, ()))


def _omits_recovery(request: Request, questions: Sequence[Question]) -> bool:
    default = with_questions(attrs.evolve(request, properties=()), questions).properties
    return not set(default).issubset(map(dashed, with_questions(request, questions).properties))


def _description(cluster: CheckedCluster, request: Request, plan: EventPlan) -> Subject:
    """What reports say about the cluster. Only a named property needs its objects, which show if it is about any."""
    subject = cluster.subject(Preparation(bounds=Bounds(states=0))) if request.properties else cluster.described()
    largest = max((each.inputs.topology for each in plan.groups), key=lambda each: len(each.nodes), default=None)
    asked = {question.event for group in plan.groups for question in group.questions}
    events = ", ".join(each.name for each in events_of(request) if each.name in asked or not each.is_for_cycles)
    scope = scope_line(largest or cluster.inputs.topology, cluster.whole.facts.scope, events=events)
    facts = (*(each for each in subject.facts if each[0] not in ("", "faults", "actions", "start")), ("scope", scope))
    return attrs.evolve(subject, request=request, incomplete="", unstarted=False, scope=scope, facts=facts)


def _divided(
    whole: WholeCluster, title: str, request: Request, questions: Sequence[Question]
) -> tuple[CheckedCluster, Sequence[Group]]:
    """The cluster in which some events may happen, and its independent groups; none if it must stay whole."""
    with_autoscalers = attrs.evolve(request, settings={**request.settings, AUTOSCALED: BY_DEMAND})  # groups name them
    cluster = CheckedCluster.of(whole, title, with_questions(with_autoscalers, questions))
    may_divide = request.reductions and request.sliced is not False and not request.group
    groups = cluster.groups(for_proofs=True, one_way=_has_single_events(request)) if may_divide else ()
    return cluster, groups


def _plan(
    cluster: CheckedCluster, request: Request, questions: Sequence[Question], groups: Sequence[Group]
) -> EventPlan:
    """Groups that share the resources of nodes stay together, because each search must prove their shares."""
    divided = [request.group]
    if len(groups) > 1 and not any(each.is_crowded or each.shares for each in groups):
        by_size = sorted(groups, key=lambda each: len(each.objects) + each.pods)
        divided = [tuple(sorted(each.objects)) for each in by_size]
    planned = (_group(cluster.whole, attrs.evolve(request, group=objects), questions) for objects in divided)
    return EventPlan(
        title=cluster.title,
        request=request,
        whole=cluster.whole,
        groups=tuple(each for each in _with_drain_blockers([*_with_guards([*planned], groups)]) if each.questions),
    )


def _has_single_events(request: Request) -> bool:
    """Whether each search asks for the recovery of a deployed cluster from one event, as `guards.py` requires."""
    is_plain = not (request.properties or request.faults or request.actions or UPGRADES in request.settings)
    return is_plain and request.settings.get("start", "deployed") == "deployed"


def _with_guards(planned: Sequence[WorkloadGroup], groups: Sequence[Group]) -> Iterator[WorkloadGroup]:
    """Add what joins the workloads of each group, and the webhooks on which it depends."""
    by_objects = {tuple(sorted(each.objects)) if len(groups) > 1 else (): each for each in groups}
    servers = {s: each for each in planned for s in each.constants.services}
    for group in planned:
        if group.objects not in by_objects:
            yield group
            continue
        guards, clients = [], [group.objects]
        for client in clients:
            for webhook in by_objects[client].guards:
                server = servers[webhook.service]
                guards.append(Guard(webhook=webhook, server=server, client=client))
                if server.objects not in clients:
                    clients.append(server.objects)
        is_idle = group.is_idle and not any(guards_deletions(each.webhook) for each in guards)
        yield attrs.evolve(group, guards=tuple(guards), is_idle=is_idle, joined_by=by_objects[group.objects].joined_by)


def _with_drain_blockers(groups: Sequence[WorkloadGroup]) -> Iterator[WorkloadGroup]:
    """A budget waits for replacements, and a drain for deletions."""
    drain_blockers: dict[tuple[str, ...], dict[WebhookScope, frozenset[str]]] = {each.objects: {} for each in groups}
    for client in groups:
        webhooks = (*client.constants.webhooks, *(each.webhook for each in client.guards))
        if client.constants.budgets or any(map(guards_deletions, webhooks)):
            for guard in client.guards:
                own = drain_blockers[guard.server.objects]
                own[guard.webhook] = own.get(guard.webhook, frozenset()).union(client.with_guarding_objects)
    return (attrs.evolve(each, drain_blockers=drain_blockers[each.objects]) for each in groups)


def with_its_guards(plan: EventPlan, group: WorkloadGroup) -> WorkloadGroup:
    """The group with the same cells, whose model also has its webhooks and their pods."""
    if not group.guards:
        return group
    return joined_group(plan, group, group.with_guarding_objects, [each.webhook for each in group.guards])


def joined_group(
    plan: EventPlan, group: WorkloadGroup, objects: Iterable[str], webhooks: Iterable[WebhookScope]
) -> WorkloadGroup:
    """The group with the same cells, in a model of more objects, which these webhooks join."""
    joined = _group(plan.whole, attrs.evolve(plan.request, group=tuple(sorted(objects))), group.questions)
    why = f"{listed(dict.fromkeys(each.configuration for each in webhooks))} may refuse their requests"
    others = frozenset(joined.workloads).difference(group.workloads)
    return attrs.evolve(joined, workloads=group.workloads, judged_elsewhere=others, joined_by=why)


def _group(whole: WholeCluster, request: Request, questions: Sequence[Question]) -> WorkloadGroup:
    """The group that a request names, with those of the questions that are about it."""
    stop_if_overdue()
    workloads = tuple(name for name in sorted(request.group or whole.names) if is_workload(name))
    own = tuple(each for each in questions if not each.workload or each.workload in workloads)
    asked = with_questions(request, own)
    inputs, scope = whole.inputs_for(asked), whole.scope_for(asked)
    try:
        constants, exceeds = constants_of(inputs.applied, inputs.topology, scope), False
    except ManifestError:
        if not request.group or len(workloads) == 1:
            raise
        constants, exceeds = constants_of(inputs.applied, inputs.topology, scope, for_check=False), True
    group = WorkloadGroup(
        workloads=workloads,
        objects=request.group,
        questions=own,
        inputs=inputs,
        scope=scope,
        constants=constants,
        exceeds_the_model=exceeds,
    )
    if fixed_size(asked) == "min":
        group = attrs.evolve(group, sizes={name: whole.sizes[name] for name in workloads if name in whole.sizes})
    is_plain = not (request.properties or request.faults or request.actions)
    return attrs.evolve(group, is_idle=is_plain and _has_only_harmless_jobs(group, whole))


def _has_only_harmless_jobs(group: WorkloadGroup, whole: WholeCluster) -> bool:
    """A Job need not run again. But a budget or a finalizer may keep its pod, and it may be refused or have needs."""
    if any(Ref.named(name).kind not in JOB_KINDS for name in group.workloads):
        return False
    model = group.constants
    if model.budgets or model.quotas or model.webhooks or model.has_needs:
        return False
    limits = whole.facts.limits(group.scope, group.workloads)
    return all(each.is_cluster_wide or each.limit.is_minor for each in limits)


def _changed_subject(
    request: Request, inputs: Inputs, plan: EventPlan, changes: Sequence[SuggestedChange], preparation: Preparation
) -> Subject:
    """The subject for the trial of a fix. It has only the groups that the fix changes."""
    patched = patched_inputs(inputs, builtins.with_manifests(request), changes)
    changed, before = patched_objects(changes), {each.objects for each in plan.groups}
    # A fix that breaks a cycle must still pass the event, and all workloads of the cycle with it.
    touched = [each for each in plan.groups if not each.objects or not changed.isdisjoint(each.objects)]
    if not request.properties:
        added = {each.event: None for group in touched for each in group.questions if each.is_added}
        request = attrs.evolve(request, events=(*request.events, *added))
    subject = events_subject(plan.title, request, attrs.evolve(preparation, inputs=patched, own=plan.whole.own))
    if not changed <= subject.plan.whole.names:  # such as a claim or a webhook, which no group lists
        known, keys = {*map(GroupKeys(plan).of, plan.groups)}, GroupKeys(subject.plan)
        touched += [each for each in subject.plan.groups if keys.of(each) not in known] or subject.plan.groups
    changed.update(name for each in touched for name in each.workloads)

    def is_changed(group: WorkloadGroup, _: Question) -> bool:
        return not group.objects or group.objects not in before or not changed.isdisjoint(group.with_guarding_objects)

    return with_plan(subject, subject.plan.only(is_changed))
