"""The names that lead nowhere after a change. One version alone looks as if somebody else provides the object."""

import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cached_property, partial

import attrs

from clusterproof.checker.k8s.cluster.facts.dependencies.configuration import Configurations
from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Origin, Purpose
from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import find_dependencies
from clusterproof.checker.k8s.cluster.facts.named_objects import named_by, needed_by, pods_in
from clusterproof.checker.k8s.cluster.facts.simplifying import keys_in
from clusterproof.checker.k8s.mistakes.changes.comparison import Change, Path
from clusterproof.checker.k8s.mistakes.versions import with_objects
from clusterproof.checker.request.request import Request
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Manifests, Service, Source
from clusterproof.models.kubernetes.api.refs import PART, Ref
from clusterproof.models.kubernetes.api.written import WrittenObject, at, items_of
from clusterproof.models.kubernetes.manifests.certificates import served_secrets
from clusterproof.models.kubernetes.manifests.filled_keys import keys_written_by, targets_of
from clusterproof.models.kubernetes.manifests.kinds import CLUSTER_SCOPED
from clusterproof.models.kubernetes.manifests.resources import Resource, ref_to
from clusterproof.models.kubernetes.manifests.routes import Route, routes

_OWNERS_OF_SECRETS = ("ExternalSecret", "SealedSecret")
"""Their Secrets are deleted with them. That of a Certificate stays."""
_ISSUERS = ("cert-manager.io/", "kubernetes.io/tls-acme")
_PULL_SECRETS = "spec.template.spec.imagePullSecrets"
_NAMELESS = re.compile(r"(?:^|/)[:@]|[:/](?:$|@)")
"""An image with an empty name or tag. Other invalid ones may be placeholders, which a tool fills in."""
_WITHOUT_A_NAME = (Origin.NAME, Origin.DNS, Origin.WEBHOOK, Origin.REGISTRY, Origin.TRACES)
"""The dependencies for which no setting of the workload names the Service."""

_NO_REFERENCE = re.compile(
    r"(?i)label|selector|^(?:metadata\.(?!annotations)|status\.)|(?:containers|volumes|mounts|ports)\.name$|\.image$"
)
"""The fields that repeat a name without needing its object."""


@frozen
class LostName:
    """An object names another one, or one of its keys, that does not exist after the change."""

    user: Ref
    lost: Ref
    case: str
    """What the name is needed for and how it got lost, which selects the wording of the rule `lost-name`."""
    source: Source
    key: str = ""
    """The key of a ConfigMap or Secret, or the port of a Service."""
    evidence: str = ""
    """For a host or a port, the setting that names it."""
    purpose: Purpose | None = None
    """What certainly fails in the pods of the user; None if that is unknown."""
    is_certain: bool = True
    """False if the object may stay, or if something that was not read may create it."""


def lost_names(change: Change, request: Request, of_deployers: Iterable[LostName]) -> list[LostName]:
    """The names that resolved before a change and do not after it, and the new ones that lead nowhere."""
    names = _Names(change)
    hosts = [*names.of_hosts(request)]
    found = [*names.of_pods(), *names.of_new_pods(), *names.of_routes(), *names.of_certificates(), *names.of_webhooks()]
    found += (*hosts, *names.of_ports(request), *names.of_containers(), *of_deployers)
    known, called = {(each.user, each.lost) for each in found}, {each.lost for each in hosts}
    for user, lost, field, source in _mentions(change, names.gone, names.staying):
        if (user, lost) not in known and not (lost in called and user.kind in ("ConfigMap", "Secret")):
            found.append(LostName(user, lost, "mention", source, evidence=field, is_certain=False))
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

    def _if_gone(self, name: LostName) -> Iterator[LostName]:
        """The name, if its object leaves. It is only a question if the object may stay."""
        if name.lost in self.gone:
            yield name if self.gone[name.lost] else attrs.evolve(name, case="stays", is_certain=False)

    def of_pods(self) -> Iterator[LostName]:
        """A Job that does not change has run already."""
        before, after = _keys(self.change.before), _keys(self.change.after)
        read = {(user.namespace, key) for user, _, spec in pods_in(self.change.before) for key in spec.required_keys}
        made = after.keys() - keys_in(self.change.after).keys()  # the simulation finds a wrong key of the others
        for user, source, spec in pods_in(self.change.after):
            if user not in self.change.new.objects or (user.kind == "Job" and not self._runs_again(user)):
                continue
            start = partial(LostName, user, source=source, purpose=Purpose.START)
            for ref in needed_by(spec, self.change.new.objects[user].written):
                yield from self._if_gone(start(ref, "start"))
            for each in spec.required_keys:
                ref = Ref(each.kind, each.name, user.namespace)
                if ref in after and each.key in before.get(ref, frozenset()) - after[ref]:
                    yield start(ref, "key", key=each.key)
                elif ref in made and each.key not in after[ref] and (user.namespace, each) not in read:
                    yield start(ref, "no-key", key=each.key)
            account = Ref("ServiceAccount", self.change.kept_account(user), user.namespace)
            yield from self._if_gone(start(account, "account"))
            for secret in items_of(self.change.new.objects[user].written.value(_PULL_SECRETS)):
                ref = Ref("Secret", str(at(secret, "name")), user.namespace)
                if self.gone.get(ref):  # the image may be public
                    yield LostName(user, ref, "pull", source, is_certain=False)

    def of_new_pods(self) -> Iterator[LostName]:
        """The objects that a workload names for the first time, and that nothing is known to create."""
        change = self.change
        known = {ref for user, _, spec in pods_in(change.before) for ref in named_by(spec, user.namespace)}
        known |= {*change.old.objects, *self.staying}
        makers = tuple(ref.name for ref in change.new.objects if change.new.may_make_objects(ref))
        for user, source, spec in (each for each in pods_in(change.new.manifests) if each[0] in change.updated):
            for ref in named_by(spec, user.namespace):
                if not (ref in known or ref.kind.endswith("Class") or ref.name.startswith(makers)):
                    yield LostName(user, ref, "unknown", source, is_certain=False)

    def of_certificates(self) -> Iterator[LostName]:
        """An annotation may ask a controller to issue the certificate again."""
        for each in self.change.new.manifests.written if self.gone else ():
            for _, namespace, name in served_secrets([each]):
                if not any(key.startswith(_ISSUERS) for key in each.metadata.annotations):
                    ref = Ref("Secret", name, namespace)
                    yield from self._if_gone(LostName(Ref.to(each), ref, "certificate", each.source))

    def _runs_again(self, job: Ref) -> bool:
        return job in self.change.added or job in self.change.updated or self.change.new.objects[job].is_hook

    def of_routes(self) -> Iterator[LostName]:
        """A route that never led to a Service counts too, if it is new."""
        change = self.change
        known = {(Ref.to(each.by), _backend(each)) for each in routes(change.before.written)}
        services = {*map(Ref.to, change.after.services)}
        for route in (each for each in routes(change.new.manifests.written) if each.gets_requests):
            user, ref = Ref.to(route.by), _backend(route)
            yield from self._if_gone(LostName(user, ref, "route", route.by.source))
            if ref not in self.gone and ref not in services and (user, ref) not in known:
                is_certain = not self._may_be_elsewhere(ref)
                yield LostName(user, ref, "new" if is_certain else "elsewhere", route.by.source, is_certain=is_certain)

    def _may_be_elsewhere(self, service: Ref) -> bool:
        """Whether a Service may come from what was not read. Charts and operators name theirs after their object."""
        if re.fullmatch(r"[\w-]+\.[\w.-]+", service.name):  # a host name, which no Service can have
            return False
        after = self.change.after
        makers = [ref.name for ref in self.change.new.objects if self.change.new.may_make_objects(ref)]
        makers += [each.name.rpartition("/")[2] for each in after.omitted]
        is_foreign = all(each.metadata.namespace != service.namespace for each in after.services)
        return is_foreign or any(name in service.name or name == service.namespace for name in makers)

    def of_webhooks(self) -> Iterator[LostName]:
        """A webhook that may be ignored refuses nothing."""
        for configuration in self.change.new.manifests.webhook_configurations:
            for hook in configuration.webhooks:
                if hook.service and hook.rules and hook.failure_policy == "Fail":
                    ref = Ref("Service", hook.service[1], hook.service[0])
                    yield from self._if_gone(LostName(Ref.to(configuration), ref, "webhook", configuration.source))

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
            if each.origin not in _WITHOUT_A_NAME and each.workload in running:
                host = LostName(Ref.named(each.workload), Ref.named(each.service), "host", each.source)
                purpose = each.purpose if each.is_certain else None
                yield from self._if_gone(attrs.evolve(host, evidence=each.evidence, purpose=purpose))

    def of_ports(self, request: Request) -> Iterator[LostName]:
        """The ports that a setting names and its Service lacks, unless that was so before."""
        change = self.change
        before = {Ref.to(each): {port.port for port in each.ports} for each in change.before.services}
        known = {(each.lost, each.key) for each in _missing_ports(change.before, before)}
        found = [each for each in _missing_ports(change.after, before) if (each.lost, each.key) not in known]
        if change.old.is_cluster:  # its ConfigMaps may have been read without their values
            found = [attrs.evolve(each, is_certain=each.case == "port") for each in found]
        services = {each.lost for each in found if each.case == "port"}  # the old port shows that a bare name is a host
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
            old, found = _containers(change.old.objects[user].written), partial(LostName, user, source=source)
            for name, container in _containers(delivery.written).items():
                image, earlier = str(at(container, "image")), old.get(name)
                if _NAMELESS.search(image) and not _NAMELESS.search(str(at(earlier, "image"))):
                    end = Ref("Image", image.rpartition("/")[2] or "/")  # its registry may come from a Secret
                    yield found(end, "image", purpose=Purpose.START)
                was, now = (Counter(at(e, "name") for e in items_of(at(one, "env"))) for one in (earlier, container))
                if delivery.is_patched and user not in change.replaced:
                    yield from (found(Ref(PART, str(e)), "variable") for e in now if now[e] < was[e])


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
                        case = "port" if existed else "no-port"
                        yield LostName(user, ref, case, one.source, str(port), one.name, is_certain=existed or is_plain)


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


def _mentions(
    change: Change, gone: Collection[Ref], staying: Collection[Ref]
) -> Iterator[tuple[Ref, Ref, str, Source]]:
    """Each object of any kind that names one that is gone, with that one, the first such field, and its place."""
    new = change.new
    left = change.old.unread.keys() - new.unread.keys()
    unread = [ref for ref in change.unread if ref in left and ref not in staying]
    deleted = [*(ref for ref in gone if ref not in change.unpruned and ref.kind != "Namespace"), *unread]
    shared = {(ref.namespace, ref.name) for ref in (*staying, *new.unread)}
    read = (Resource(each.node, each.source.file) for each in new.manifests.written if not each.made_by)
    for each in (*read, *new.unread_objects) if deleted else ():
        user, value = ref_to(each), each.value()
        texts = [one for one in _texts(value, (), value) if not _NO_REFERENCE.search(".".join(one[0]))]
        for lost in deleted:
            has_namesake = (lost.namespace, lost.name) in shared
            candidates = (one for one in texts if lost.name in one[1] and at(one[2], "optional") is not True)
            found = (one[0] for one in candidates if _may_mean(lost, user, *one, has_namesake=has_namesake))
            if path := next(found, None):
                yield user, lost, change.field_name(user, path), each.place(path)


def _texts(value: object, path: Path, around: object) -> Iterator[tuple[Path, str, object]]:
    """Each string, with its keys and the mapping that it is in."""
    if isinstance(value, dict):
        yield from (each for key in value for each in _texts(value[key], (*path, key), value))
    elif isinstance(value, list):
        yield from (each for item in value for each in _texts(item, path, around))
    elif isinstance(value, str):
        yield path, value, around


def _may_mean(lost: Ref, user: Ref, path: Path, text: str, around: object, *, has_namesake: bool) -> bool:
    """Whether a text may mean an object. If another object has the same name, the field has to hint at the kind."""
    name, namespace = re.escape(lost.name), re.escape(lost.namespace)
    is_near = lost.namespace == (at(around, "namespace") or user.namespace)
    host = rf"(?<![\w.-]){name}\.{namespace}(?:\.svc|(?![\w.-]))" + is_near * rf"|://{name}(?![\w.-])|^{name}:\d+$"
    if lost.kind == "Service" and re.search(host, text):
        return True
    is_near |= lost.kind in CLUSTER_SCOPED or lost.kind.startswith("Cluster")
    if text != f"{lost.namespace}/{lost.name}" and not (is_near and text == lost.name):
        return False
    if path[-1] == "name" and len(path) > 1 and at(around, "kind"):
        return at(around, "kind") == lost.kind
    return not has_namesake or re.split(r"(?=[A-Z][a-z])", lost.kind)[-1].lower() in ".".join(path).lower()
