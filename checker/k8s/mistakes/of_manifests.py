"""Finds the mistakes that one version of the manifests shows, and decides what each does to a check."""

from collections.abc import Iterable, Iterator

import attrs

from clusterproof.checker.k8s.cluster.facts.dependencies.blocks import Block, blocks_in
from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import Dependencies, find_dependencies
from clusterproof.checker.k8s.cluster.facts.dependencies.hosts import Hosts
from clusterproof.checker.k8s.cluster.facts.dependencies.infrastructure import needs_of_registries
from clusterproof.checker.k8s.mistakes.describing import Describer, in_order
from clusterproof.checker.k8s.mistakes.notes import Basis, Note, Severity
from clusterproof.checker.k8s.mistakes.rule import ManifestFacts
from clusterproof.checker.k8s.mistakes.rules.policies import blocked_address
from clusterproof.checker.k8s.mistakes.rules.reading import missing_backend
from clusterproof.checker.k8s.mistakes.rules.releases import missing_object
from clusterproof.checker.k8s.mistakes.rules.services import never_answers, wrong_selector
from clusterproof.checker.k8s.mistakes.rules.table import OF_ONE_VERSION
from clusterproof.checker.k8s.mistakes.unread import unread_in
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.request.request import Request
from clusterproof.checker.results.mistake import ORDER_CODES, START_CODES, VALIDATION_CODES, Consequence, Mistake
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.manifests import Selection, is_workload
from clusterproof.models.kubernetes.api.refs import ADDRESS, PART, Ref
from clusterproof.models.kubernetes.api.status import PodStatus
from clusterproof.models.kubernetes.manifests.backends import read_backends
from clusterproof.models.kubernetes.manifests.kinds import CLUSTER_SCOPED
from clusterproof.models.kubernetes.manifests.network_policies import NETWORK_POLICY
from clusterproof.models.kubernetes.manifests.routes import Route, routes
from clusterproof.models.kubernetes.setup.workloads import identity_of, template_of, workloads_of


def mistakes_in(inputs: Inputs, request: Request) -> tuple[Mistake, ...]:
    """The mistakes in the manifests that are deployed before any event. Raises UsageError and ManifestError."""
    manifests = _without_outdated_pods(inputs.applied[0])
    manifests = attrs.evolve(manifests, remarks=tuple(e for e in manifests.remarks if not inputs.disproves(e)))
    dependencies = _dependencies(manifests, request)
    facts = ManifestFacts(
        manifests=manifests,
        coverage=unread_in(manifests, inputs.folders),
        blocks=_blocks(manifests, dependencies),
        dependencies=dependencies,
    )
    selection = attrs.evolve(manifests.selection, namespace=request.namespace)
    describer = Describer(manifests)
    found = [
        describer.mistake(rule, note, _consequence(note, facts))
        for rule in (wrong_selector, never_answers, *OF_ONE_VERSION)
        for note in _reported(rule.notes(facts), facts)
        if _is_asked_about(note, selection)
    ]
    return in_order(found)


def _reported(notes: Iterable[Note], facts: ManifestFacts) -> Iterator[Note]:
    """Only a drill asks questions, except those that -n answers, and those about a route that may be dead."""
    for note in notes:
        if note.rule == missing_backend.name and note.case == "unread":
            if not _is_named_after_unread_part(note, facts):
                yield attrs.evolve(note, case="open")
        elif note.severity is not Severity.QUESTION or "namespace" in note.data or note.rule == missing_backend.name:
            yield note


def _is_named_after_unread_part(note: Note, facts: ManifestFacts) -> bool:
    """Charts and operators name a Service after their release or their object."""
    route, service = note.objects
    near = (each for each in facts.coverage.parts if each.has_pods and each.reaches(route.namespace))
    return any(f"-{each.ref.name}-" in f"-{service.name}-" for each in near)


def _without_outdated_pods(manifests: Manifests) -> Manifests:
    """A running pod excuses no Service if the template gives its successor another value of a label."""
    labels = {identity_of(each): template_of(each).labels for each in workloads_of(manifests)}

    def is_current(pod: PodStatus) -> bool:
        is_deployed = pod.workload in manifests.status.workloads
        return is_deployed or all(pod.labels.get(k, v) == v for k, v in labels.get(pod.workload, {}).items())

    return attrs.evolve(
        manifests, status=attrs.evolve(manifests.status, pods=tuple(filter(is_current, manifests.status.pods)))
    )


def _is_asked_about(note: Note, selection: Selection) -> bool:
    """A dump is read as a whole, whatever the user selects. A field or an address has no namespace of its own."""
    objects = [each for each in note.objects if each.kind not in (PART, ADDRESS)]
    if objects and objects[0] in selection.beside_nodes:  # then it counts only if it strikes a selected workload
        struck = (*objects, *note.data.get("workloads", ()))
        return any(each in selection and is_workload(str(each)) for each in struck)
    namespaced = [each for each in objects if each.kind not in CLUSTER_SCOPED]
    return not namespaced or any(each in selection for each in namespaced)


def _blocks(manifests: Manifests, dependencies: Dependencies) -> list[Block]:
    if all(each.key[:2] != NETWORK_POLICY for each in manifests.written):
        return []  # which saves the search for addresses
    needs = [each for each in dependencies.edges if each.is_certain]
    return blocks_in(manifests, read_backends(manifests), needs)


def _dependencies(manifests: Manifests, request: Request) -> Dependencies:
    """Only `registry-cycle` reads the guesses, so their search is saved unless the manifests serve an image."""
    has_registry = any(needs_of_registries(manifests, Hosts(manifests.services)))
    return find_dependencies(manifests, request, with_guesses=has_registry)


def _consequence(note: Note, facts: ManifestFacts) -> Consequence:
    """A check fails only for a refused object, pods that never start, or a Service or route that never answers."""
    if note.rule in (*VALIDATION_CODES, *ORDER_CODES, *START_CODES):
        return Consequence.WARNS if note.only_warns else Consequence.FAILS
    if note.rule == missing_object.name:  # the user may create it by hand
        return Consequence.WARNS if note.is_guess else Consequence.LIMITS
    if note.rule == missing_backend.name:  # another release may have a missing Service, but cannot add a port
        fails = note.case == "port" and any(_dead_routes(note, facts.manifests))
    elif note.rule == blocked_address.name:  # policies add up, so an unread one may let the proxy in
        fails = facts.absence_in(note.objects[1].namespace) is Basis.READ
    else:  # each named case of these rules leaves a way for some requests to be answered
        fails = note.rule in (wrong_selector.name, never_answers.name) and not note.case
    return Consequence.FAILS if fails else Consequence.WARNS


def _dead_routes(note: Note, manifests: Manifests) -> Iterator[Route]:
    """The routes of a note on a missing port that get requests, and that no proxy is known to serve.

    ingress-nginx also accepts the targetPort of a Service, and any port of an ExternalName.
    Source: kubernetes/ingress-nginx, internal/ingress/controller/controller.go (serviceEndpoints)
    """
    services = {Ref.to(each): each for each in manifests.services}
    for route in routes(manifests.written):
        service = services.get(Ref("Service", route.service, route.namespace))
        if (Ref.to(route.by), route.service) != (note.objects[0], note.objects[1].name) or service is None:
            continue
        if route.port != note.data["port"]:
            continue
        accepted = {None, *(name for each in service.ports for name in (each.port, each.name))}
        if route.by.kind == "Ingress":
            accepted.update(each.target_port for each in service.ports)
        if route.gets_requests and service.type != "ExternalName" and route.port not in accepted:
            yield route
