"""Removes everything from workloads that makes no difference to a drill, so that equal ones are drilled once."""

from collections.abc import Mapping
from functools import cached_property
from typing import Any

import attrs

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.decisions.pod_security_admission import ENFORCE
from clusterproof.models.kubernetes.setup.workloads import Workload, template_of, with_template

DEFAULT_GRACE_SECONDS = 30


@frozen
class Simplifier:
    """Takes images and settings out of the workloads of some manifests.

    Settings stay where a key is missing that a container needs. The variable PORT goes, so that containers listen on
    every port: it does not show that nothing else listens, such as an injected sidecar.
    """

    manifests: api.Manifests

    @cached_property
    def _keys(self) -> Mapping[Ref, frozenset[str]]:
        return keys_in(self.manifests)

    @cached_property
    def _secure(self) -> frozenset[str]:
        """The namespaces that restrict their pods."""
        return frozenset(each.metadata.name for each in self.manifests.namespaces if ENFORCE in each.metadata.labels)

    def simplified(self, workload: Workload) -> Workload:
        """The workload without the fields that make no difference to a drill."""
        template = template_of(workload)
        keeps_settings = self.needs_settings(workload)
        changes: dict[str, Any] = {} if keeps_settings else {"config_map_volumes": (), "required_keys": ()}
        if workload.metadata.namespace not in self._secure:
            changes["security"] = ()
        for name in ("containers", "init_containers"):
            written = getattr(template.spec, name)
            changes[name] = tuple(_simple(each, keeps_settings=keeps_settings) for each in written)
        spec = attrs.evolve(
            template.spec,
            required_objects=(),
            unmounted_sources=(),
            not_modelled=(),
            has_empty_dir=False,
            has_host_path=False,
            termination_grace_period_seconds=_simple_grace(template.spec),
            **changes,
        )
        if not (isinstance(workload, api.Pod) or self.manifests.webhook_configurations):
            workload = attrs.evolve(workload, metadata=attrs.evolve(workload.metadata, labels={}))
        return with_template(workload, attrs.evolve(template, annotations={}, spec=spec))

    def needs_settings(self, workload: Workload) -> bool:
        """Whether ConfigMaps and Secrets decide whether the containers of a workload start."""
        namespace, spec = workload.metadata.namespace, template_of(workload).spec
        for ref in spec.required_keys:
            keys = self._keys.get(Ref(ref.kind, ref.name, namespace))
            if keys is not None and ref.key not in keys:
                return True
        return False


def keys_in(manifests: api.Manifests) -> dict[Ref, frozenset[str]]:
    """The keys of each ConfigMap and Secret."""
    found = {Ref.to(each): each.binary_keys.union(each.data) for each in manifests.config_maps}
    return found | {Ref.to(each): each.keys for each in manifests.secrets}


def _simple(container: api.Container, *, keeps_settings: bool) -> api.Container:
    return attrs.evolve(
        container,
        image="",
        command_line="",
        is_server=False,
        environment={},
        config_map_key_refs=container.config_map_key_refs if keeps_settings else (),
        config_map_env_from=(),
    )


def _simple_grace(spec: api.PodSpec) -> int:
    """The default grace period, unless a preStop hook takes time. Without one, containers exit at once."""
    containers = (*spec.containers, *spec.init_containers)
    hooks = any(each.pre_stop_sleep_seconds or each.has_unknown_pre_stop for each in containers)
    written = spec.termination_grace_period_seconds
    return written if hooks or written <= 0 else DEFAULT_GRACE_SECONDS
