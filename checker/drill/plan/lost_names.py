"""The names that lead nowhere after a change. One version alone looks as if somebody else provides the object."""

import re
from collections import Counter
from collections.abc import Collection, Iterator, Mapping
from enum import Enum
from functools import cached_property, partial

import attrs

from clusterproof.checker.drill.model.cuts import Cut
from clusterproof.checker.drill.model.story import Reason, Why
from clusterproof.checker.drill.plan.comparison import Change, with_objects
from clusterproof.checker.drill.plan.mentions import mentions
from clusterproof.checker.drill.plan.related_objects import CLAIM
from clusterproof.checker.drill.plan.simplifying import keys_in
from clusterproof.checker.inputs.clusters.dependencies.configuration import Configurations
from clusterproof.checker.inputs.clusters.dependencies.dependency import Origin, Purpose
from clusterproof.checker.inputs.clusters.dependencies.discovery import find_dependencies
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Manifests, PodSpec, Service, Source
from clusterproof.models.kubernetes.api.refs import PART, Ref
from clusterproof.models.kubernetes.api.written import WrittenObject, at, items_of
from clusterproof.models.kubernetes.manifests.certificates import served_secrets
from clusterproof.models.kubernetes.manifests.filled_keys import keys_written_by, targets_of
from clusterproof.models.kubernetes.manifests.routes import Route, routes
from clusterproof.models.kubernetes.manifests.stored import MADE_IN_EACH_NAMESPACE
from clusterproof.models.kubernetes.setup.workloads import replicas_of, template_of, workloads_of

_OWNERS_OF_SECRETS = ("ExternalSecret", "SealedSecret")
"""Their Secrets are deleted with them. That of a Certificate stays."""
_ISSUERS = ("cert-manager.io/", "kubernetes.io/tls-acme")
_PULL_SECRETS = "spec.template.spec.imagePullSecrets"
_NAMELESS = re.compile(r"(?:^|/)[:@]|[:/](?:$|@)")
"""An image with an empty name or tag. Other invalid ones may be placeholders, which a tool fills in."""
_WITHOUT_A_NAME = (Origin.NAME, Origin.DNS, Origin.WEBHOOK, Origin.REGISTRY, Origin.TRACES)
"""The dependencies for which no setting of the workload names the Service."""


class Use(Enum):
    """What a name is needed for."""

    START = "start"
    HOST = "host"
    PORT = "port"
    PULL = "pull"
    CERTIFICATE = "certificate"
    ROUTE = "route"
    WEBHOOK = "webhook"
    ACCOUNT = "account"
    IMAGE = "image"
    VARIABLE = "variable"
    MENTION = "mention"


@frozen(kw_only=True)
class LostName:
    """An object names another one, or one of its keys, that does not exist after the change."""

    user: Ref
    lost: Ref
    use: Use
    source: Source
    key: str = ""
    """The key of a ConfigMap or Secret, or the port of a Service."""
    evidence: str = ""
    """For a host or a port, the setting that names it."""
    purpose: Purpose | None = None
    """What certainly fails in the pods of the user; None if that is unknown."""
    existed: bool = True
    is_certain: bool = True
    """False if the object may stay, or if something that was not read may create it."""

    @property
    def cut(self) -> Cut | None:
        """What it means for the simulation."""
        if self.purpose is None or not self.is_certain:
            return None
        return Cut(str(self.user), self.purpose, Reason(Why.DELETED, (self.lost,)))


def pods_in(manifests: Manifests) -> Iterator[tuple[Ref, Source, PodSpec]]:
    """The objects that create pods, unless they are scaled to zero or suspended."""
    for workload in workloads_of(manifests):
        if replicas_of(workload) != 0:
            yield Ref.to(workload), workload.source, template_of(workload).spec
    yield from ((Ref.to(e), e.source, e.job.template.spec) for e in manifests.cron_jobs if not e.suspend)
    yield from ((Ref.to(e), e.source, e.template.spec) for e in manifests.jobs if not e.suspend)


def named_by(spec: PodSpec, namespace: str) -> list[Ref]:
    """The objects without which a pod does not start."""
    containers = (*spec.init_containers, *spec.containers)
    config_maps = (*spec.config_map_volumes, *(name for each in containers for name in each.config_map_env_from))
    found = [("ConfigMap", name) for name in config_maps] + [(each.kind, each.name) for each in spec.required_keys]
    found += [(CLAIM, name) for name in spec.claims] + [("PriorityClass", spec.priority_class_name)]
    found += [(kind, name) for kind, _, name in (each.partition("/") for each in spec.required_objects)]
    named = (each for each in dict.fromkeys(found) if each not in MADE_IN_EACH_NAMESPACE)
    return [Ref(kind, name, "default" if kind.endswith("Class") else namespace) for kind, name in named]


def lost_names(change: Change, request: Request) -> list[LostName]:
    """The names that resolved before a change and do not after it, and the new ones that lead nowhere."""
    names = _Names(change)
    found = [*names.of_pods(), *names.of_new_pods(), *names.of_routes(), *names.of_certificates(), *names.of_webhooks()]
    found += (*names.of_hosts(request), *names.of_ports(request), *names.of_containers())
    known = {(each.user, each.lost) for each in found}
    called = {each.lost for each in found if each.use is Use.HOST}
    for user, lost, field, source in mentions(change, names.gone, names.staying):
        if (user, lost) not in known and not (lost in called and user.kind in ("ConfigMap", "Secret")):
            found.append(
                LostName(user=user, lost=lost, use=Use.MENTION, source=source, evidence=field, is_certain=False)
            )
    return [*{(each.user, each.lost, each.key, each.purpose): each for each in found}.values()]


@frozen(slots=False, eq=False)
class _Names:
    """Resolves names before and after a change."""

    change: Change

    @cached_property
    def staying(self) -> Collection[Ref]:
        """The objects that the new version has, may have, or lets a controller create."""
        written = self.change.new.manifests.written
        filled = {Ref(kind, name, namespace) for each in written for kind, namespace, name in targets_of(each)}
        return {*self.change.new.objects, *self.change.uncompared, *filled}

    @cached_property
    def gone(self) -> Mapping[Ref, bool]:
        """The objects that leave, each with whether that is certain."""
        change, found = self.change, dict[Ref, bool]()
        for ref in (*change.deleted, *change.unpruned):
            made = targets_of(change.old.objects[ref].written) if ref.kind in _OWNERS_OF_SECRETS else ()
            for each in (ref, *(Ref(kind, name, namespace) for kind, namespace, name in made)):
                found[each] = ref in change.deleted
        custom = [ref for ref in (*change.added, *change.updated) if self.change.new.may_make_objects(ref)]
        return {
            ref: is_certain and not any(ref.name.startswith(each.name) for each in custom)
            for ref, is_certain in found.items()
            if ref not in self.staying
        }

    def of_pods(self) -> Iterator[LostName]:
        """A Job that does not change has run already."""
        before, after = _keys(self.change.before), _keys(self.change.after)
        read = {(user.namespace, key) for user, _, spec in pods_in(self.change.before) for key in spec.required_keys}
        made = after.keys() - keys_in(self.change.after).keys()  # the simulation finds a wrong key of the others
        for user, source, spec in pods_in(self.change.after):
            if user not in self.change.new.objects or (user.kind == "Job" and not self._runs_again(user)):
                continue
            start = LostName(user=user, lost=user, use=Use.START, source=source, purpose=Purpose.START)
            for ref in named_by(spec, user.namespace):
                if ref in self.gone:
                    yield attrs.evolve(start, lost=ref, is_certain=self.gone[ref])
            for each in spec.required_keys:
                ref = Ref(each.kind, each.name, user.namespace)
                if ref in after and each.key in before.get(ref, frozenset()) - after[ref]:
                    yield attrs.evolve(start, lost=ref, key=each.key)
                elif ref in made and each.key not in after[ref] and (user.namespace, each) not in read:
                    yield attrs.evolve(start, lost=ref, key=each.key, existed=False)
            if (ref := Ref("ServiceAccount", self.change.kept_account(user), user.namespace)) in self.gone:
                yield attrs.evolve(start, lost=ref, use=Use.ACCOUNT, is_certain=self.gone[ref])
            for secret in items_of(self.change.new.objects[user].written.value(_PULL_SECRETS)):
                ref = Ref("Secret", str(at(secret, "name")), user.namespace)
                if self.gone.get(ref):  # the image may be public
                    yield LostName(user=user, lost=ref, use=Use.PULL, source=source, is_certain=False)

    def of_new_pods(self) -> Iterator[LostName]:
        """The objects that a workload names for the first time, and that nothing is known to create."""
        change = self.change
        known = {ref for user, _, spec in pods_in(change.before) for ref in named_by(spec, user.namespace)}
        known |= {*change.old.objects, *self.staying}
        makers = tuple(ref.name for ref in change.new.objects if change.new.may_make_objects(ref))
        for user, source, spec in (each for each in pods_in(change.new.manifests) if each[0] in change.updated):
            for ref in named_by(spec, user.namespace):
                if not (ref in known or ref.kind.endswith("Class") or ref.name.startswith(makers)):
                    yield LostName(user=user, lost=ref, use=Use.START, source=source, existed=False, is_certain=False)

    def of_certificates(self) -> Iterator[LostName]:
        """An annotation may ask a controller to issue the certificate again."""
        for each in self.change.new.manifests.written if self.gone else ():
            for _, namespace, name in served_secrets([each]):
                ref = Ref("Secret", name, namespace)
                if ref in self.gone and not any(key.startswith(_ISSUERS) for key in each.metadata.annotations):
                    user, use = Ref.to(each), Use.CERTIFICATE
                    yield LostName(user=user, lost=ref, use=use, source=each.source, is_certain=self.gone[ref])

    def _runs_again(self, job: Ref) -> bool:
        return job in self.change.added or job in self.change.updated or self.change.new.objects[job].is_hook

    def of_routes(self) -> Iterator[LostName]:
        """A route that never led to a Service counts too, if it is new."""
        change = self.change
        known = {(Ref.to(each.by), _backend(each)) for each in routes(change.before.written)}
        services = {*map(Ref.to, change.after.services)}
        for route in (each for each in routes(change.new.manifests.written) if each.gets_requests):
            user, ref = Ref.to(route.by), _backend(route)
            found = LostName(user=user, lost=ref, use=Use.ROUTE, source=route.by.source)
            if ref in self.gone:
                yield attrs.evolve(found, is_certain=self.gone[ref])
            elif ref not in services and (user, ref) not in known:
                yield attrs.evolve(found, existed=False, is_certain=not self._may_be_elsewhere(ref))

    def _may_be_elsewhere(self, service: Ref) -> bool:
        """Whether a Service may come from what was not read. Charts and operators name theirs after their object."""
        after = self.change.after
        makers = [ref.name for ref in self.change.new.objects if self.change.new.may_make_objects(ref)]
        makers += [each.name.rpartition("/")[2] for each in after.omitted]
        is_foreign = all(each.metadata.namespace != service.namespace for each in after.services)
        return is_foreign or any(name in service.name or name == service.namespace for name in makers)

    def of_webhooks(self) -> Iterator[LostName]:
        """A webhook that may be ignored refuses nothing."""
        for configuration in self.change.new.manifests.webhook_configurations:
            for hook in (each for each in configuration.webhooks if each.failure_policy == "Fail"):
                if hook.service and (ref := Ref("Service", hook.service[1], hook.service[0])) in self.gone:
                    user, source = Ref.to(configuration), configuration.source
                    yield LostName(user=user, lost=ref, use=Use.WEBHOOK, source=source, is_certain=self.gone[ref])

    def of_hosts(self, request: Request) -> Iterator[LostName]:
        """The dependencies that the new pods would have on the Services that are gone."""
        gone = {ref for ref in self.gone if ref.kind == "Service"}
        if not gone:
            return
        manifests = with_objects(self.change.after, self.change.before, gone)
        # A client of its own Service, or of an ExternalName, needs the name all the same.
        bare = (
            attrs.evolve(e, type="ClusterIP", selector=None) if Ref.to(e) in gone else e for e in manifests.services
        )
        running = {str(user) for user, _, _ in pods_in(self.change.new.manifests)}
        for each in find_dependencies(attrs.evolve(manifests, services=tuple(bare)), request).edges:
            ref = Ref.named(each.service)
            if ref in gone and each.origin not in _WITHOUT_A_NAME and each.workload in running:
                yield LostName(
                    user=Ref.named(each.workload),
                    lost=ref,
                    use=Use.HOST,
                    source=each.source,
                    evidence=each.evidence,
                    purpose=each.purpose if each.is_certain else None,
                    is_certain=self.gone[ref],
                )

    def of_ports(self, request: Request) -> Iterator[LostName]:
        """The ports that a setting names and its Service lacks, unless that was so before."""
        change = self.change
        before = {Ref.to(each): {port.port for port in each.ports} for each in change.before.services}
        known = {(each.lost, each.key) for each in _missing_ports(change.before, before)}
        found = [each for each in _missing_ports(change.after, before) if (each.lost, each.key) not in known]
        if change.old.is_cluster:  # its ConfigMaps may have been read without their values
            found = [attrs.evolve(each, is_certain=each.existed) for each in found]
        services = {each.lost for each in found if each.existed}  # the old port shows that a bare name is a host
        edges = find_dependencies(with_objects(change.after, change.before, services), request).edges if found else ()
        calls = {(Ref.named(each.workload), Ref.named(each.service)) for each in edges}
        return (each for each in found if (each.user, each.lost) in calls and each.user in change.new.objects)

    def of_containers(self) -> Iterator[LostName]:
        """The images without a name, which the API server accepts, and the variables that an apply removes."""
        change = self.change
        for user, source, _ in pods_in(change.new.manifests):
            if not change.changes(user, "spec", "template"):
                continue
            delivery = change.new.objects[user]
            old, found = _containers(change.old.objects[user].written), partial(LostName, user=user, source=source)
            for name, container in _containers(delivery.written).items():
                image, earlier = str(at(container, "image")), old.get(name)
                if _NAMELESS.search(image) and not _NAMELESS.search(str(at(earlier, "image"))):
                    end = Ref("Image", image.rpartition("/")[2] or "/")  # its registry may come from a Secret
                    yield found(lost=end, use=Use.IMAGE, purpose=Purpose.START)
                was, now = (Counter(at(e, "name") for e in items_of(at(one, "env"))) for one in (earlier, container))
                if delivery.is_patched and user not in change.replaced:
                    yield from (found(lost=Ref(PART, str(e)), use=Use.VARIABLE) for e in now if now[e] < was[e])


def _containers(workload: WrittenObject) -> dict[object, object]:
    spec = workload.value("spec.template.spec")
    return {at(each, "name"): each for key in ("initContainers", "containers") for each in items_of(at(spec, key))}


def _keys(manifests: Manifests) -> dict[Ref, frozenset[str]]:
    """The keys of the ConfigMaps and Secrets, including those that a single controller makes from known keys."""
    made: dict[Ref, frozenset[str] | None] = {}
    for each in manifests.written:
        for ref in (Ref(kind, name, namespace) for kind, namespace, name in targets_of(each)):
            made[ref] = None if ref in made else keys_written_by(each)
    return {ref: keys for ref, keys in made.items() if keys is not None} | keys_in(manifests)


def _missing_ports(manifests: Manifests, earlier: Mapping[Ref, Collection[int]]) -> Iterator[LostName]:
    """A headless Service has all ports, and those of an operator's Service are only assumed."""
    settings, written = Configurations(manifests.written), {Ref.to(each): each for each in manifests.written}
    services = [e for e in manifests.services if e.cluster_ip != "None" and e.selector]
    for user, _, _ in pods_in(manifests):
        for one in (e for c in settings.of(written[user]) for e in (*c.variables, *c.files, c.command)):
            for service in (each for each in services if each.metadata.name in one.text):
                ref = Ref.to(service)
                for port, is_plain in _ports_named(one.text, service, user.namespace, earlier.get(ref, ())):
                    existed = port in earlier.get(ref, ())
                    if all(each.port != port for each in service.ports) and (existed or not written[ref].made_by):
                        found = LostName(user=user, lost=ref, use=Use.PORT, source=one.source, evidence=one.name)
                        yield attrs.evolve(found, key=str(port), existed=existed, is_certain=existed or is_plain)


def _ports_named(text: str, service: Service, namespace: str, earlier: Collection[int]) -> Iterator[tuple[int, bool]]:
    """The ports with which a setting in a namespace names a Service, each with whether it is written down.

    The program may add another port to a URL without one. A bare name with an unknown number may be an image.
    """
    ref, known = Ref.to(service), {*earlier, *(each.target_port for each in service.ports)}
    domain = rf"(\.{re.escape(ref.namespace)}(?:\.svc[\w.-]*)?){'?' if namespace == ref.namespace else ''}"
    host = rf"(?<![\w.-]){re.escape(ref.name)}{domain}"
    text = re.sub(r"(?m)^[ \t]*(?:#|//|;).*", "", text)
    for in_url, has_domain, port in re.findall(rf"(//|@)?{host}:(\d{{1,5}})(?![\w.@-])", text):
        if in_url or has_domain or int(port) in known:
            yield int(port), True
    yield from ((443 if secure else 80, False) for secure, _ in re.findall(rf"\bhttp(s?)://{host}(?![\w.:@$-])", text))


def _backend(route: Route) -> Ref:
    return Ref("Service", route.service, route.namespace)
