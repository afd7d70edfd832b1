"""Guesses which keys a controller or a hook writes into a Secret or ConfigMap after it is applied."""

import re
from collections.abc import Iterator, Mapping

from attrs import evolve

from clusterproof.models.kubernetes.api import ConfigMap, Manifests
from clusterproof.models.kubernetes.api.other import Secret
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.status import Identity
from clusterproof.models.kubernetes.api.written import WrittenObject, at, items_of
from clusterproof.models.kubernetes.manifests.errors import one_line, shortened
from clusterproof.models.kubernetes.manifests.hooks import is_hook
from clusterproof.models.kubernetes.manifests.pod_specs import pod_specs
from clusterproof.notices import Notice, ShortForm

MARKS: Mapping[str, str] = {
    "cert-manager.io/allow-direct-injection": "cert-manager",
    "cert-manager.io/certificate-name": "cert-manager",
    "config.openshift.io/inject-": "OpenShift",
    "reflector.v1.k8s.emberstack.com/reflects": "Reflector",
    "replicator.v1.mittwald.de/replicate-from": "kubernetes-replicator",
    "sealedsecrets.bitnami.com/": "Sealed Secrets",
    "secret-generator.v1.mittwald.de/": "kubernetes-secret-generator",
    "service.alpha.openshift.io/inject-cabundle": "OpenShift",
    "service.beta.openshift.io/inject-cabundle": "OpenShift",
}
"""The prefixes of annotations and labels that ask a controller to fill an object, each with that controller."""

TARGETS = ("spec.secretName", "spec.target.name", "spec.destination.name", "metadata.name")
"""The fields in which a Certificate, ExternalSecret or similar object names its Secret. The first one set wins."""

_RESOURCES = {"configmaps": "ConfigMap", "secrets": "Secret"}
_WRITING = ("patch", "update", "*")
_WORD = re.compile(r"[a-z0-9][-a-z0-9.]*")


def with_filled_keys(manifests: Manifests) -> Manifests:
    """Add the keys that pods need to the objects that a controller fills. Each such guess gets a line."""
    needed: dict[Identity, set[str]] = {}
    for namespace, spec in pod_specs(manifests):
        for each in spec.required_keys:
            needed.setdefault((each.kind, namespace, each.name), set()).add(each.key)
    if not needed:
        return manifests
    writers = {target: _writer(each) for each in manifests.written for target in targets_of(each)}
    warnings: list[str | Notice] = []

    def filled[ConfigObject: (ConfigMap, Secret)](
        each: ConfigObject, kind: str, keys: frozenset[str]
    ) -> frozenset[str]:
        identity = kind, each.metadata.namespace, each.metadata.name
        missing = needed.get(identity, set()) - keys
        writer = missing and (_marked_for(each) or writers.get(identity))
        if not writer and (keys or kind != "Secret" or not missing):
            return frozenset()
        guess = f"{writer or 'it is empty, so a controller'} is assumed to fill it in"
        lacks = f"{kind}/{each.metadata.name} lacks {shortened(', '.join(sorted(missing)))}"
        line = one_line(f"{each.source}: {lacks}; {guess}.")
        short = ShortForm("a controller adds the missing keys of {names}", (str(Ref.to(each)),))
        warnings.append(Notice(line, short) if writer else line)
        return frozenset(missing)

    secrets = tuple(evolve(each, keys=each.keys | filled(each, "Secret", each.keys)) for each in manifests.secrets)
    config_maps = tuple(
        evolve(each, binary_keys=each.binary_keys | filled(each, "ConfigMap", each.binary_keys.union(each.data)))
        for each in manifests.config_maps
    )
    return evolve(manifests, secrets=secrets, config_maps=config_maps, warnings=(*manifests.warnings, *warnings))


def _marked_for(each: ConfigMap | Secret) -> str:
    """The controller that an annotation or label asks to fill an object; empty if there is none."""
    names = (*each.metadata.annotations, *each.metadata.labels)
    return next((writer for mark, writer in MARKS.items() if any(name.startswith(mark) for name in names)), "")


def _writer(each: WrittenObject) -> str:
    return f"{'a user of ' if each.kind == 'Role' else ''}{each.kind}/{each.metadata.name}"


def keys_written_by(each: WrittenObject) -> frozenset[str] | None:
    """The keys of the Secret of a SealedSecret or ExternalSecret; None if it may have others, or for another kind.

    Source: https://external-secrets.io/latest/guides/templating/
    """
    if each.kind == "SealedSecret" and "sealedsecrets.bitnami.com/patch" not in each.metadata.annotations:
        return _keys_at(each, "spec.encryptedData") | _keys_at(each, "spec.template.data") or None
    is_open = each.value("spec.target.creationPolicy") in ("Merge", "None")
    if each.kind != "ExternalSecret" or is_open or each.value("spec.target.template.templateFrom"):
        return None
    templated = _keys_at(each, "spec.target.template.data")
    if templated and each.value("spec.target.template.mergePolicy") != "Merge":
        return None if any("{{" in key for key in templated) else templated
    fetched = {str(at(one, "secretKey")) for one in items_of(each.value("spec.data"))}
    return None if each.value("spec.dataFrom") or not fetched else templated | fetched


def _keys_at(each: WrittenObject, path: str) -> frozenset[str]:
    found = each.value(path)
    return frozenset(found if isinstance(found, Mapping) else ())


def targets_of(each: WrittenObject) -> Iterator[Identity]:
    """The Secrets and ConfigMaps that an object writes to, or that a Role allows writing to."""
    namespace = each.metadata.namespace
    if each.kind == "Role":
        for rule in items_of(each.value("rules")):
            if any(verb in _WRITING for verb in items_of(at(rule, "verbs"))):
                kinds = (kind for name, kind in _RESOURCES.items() if name in items_of(at(rule, "resources")))
                yield from (
                    (kind, namespace, str(name)) for kind in kinds for name in items_of(at(rule, "resourceNames"))
                )
    elif each.kind == "Job" and is_hook(each.metadata.annotations):
        for container in items_of(each.value("spec.template.spec.containers")):
            words = _WORD.findall(f"{at(container, 'command')} {at(container, 'args')}")
            yield from ((kind, namespace, word) for word in words for kind in _RESOURCES.values())
    elif "/" in each.api_version and each.kind.endswith(("Certificate", "Secret")):
        yield "Secret", namespace, str(next(filter(None, map(each.value, TARGETS)), ""))
