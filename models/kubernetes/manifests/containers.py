"""Containers: resources, ports and environment.

Source: https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/pod-v1/#Container and
pkg/apis/core/v1/defaults.go (SetDefaults_Pod), pkg/apis/core/validation/validation.go (validateContainers)
"""

import re
from collections.abc import Callable

from clusterproof.models.kubernetes.api import ConfigMapKeyRef, Container, ContainerPort
from clusterproof.models.kubernetes.api.quantity import HUGE_PAGES, is_extended, resource_amount
from clusterproof.models.kubernetes.decisions.admission import ledger
from clusterproof.models.kubernetes.manifests.endless_commands import is_server, waits_for_ever
from clusterproof.models.kubernetes.manifests.errors import quoted
from clusterproof.models.kubernetes.manifests.fields import Fields, did_you_mean
from clusterproof.models.kubernetes.manifests.names import DATA_KEY, DNS_LABEL, DNS_SUBDOMAIN, LABEL_KEY, PORT_NAME
from clusterproof.models.kubernetes.manifests.probes import has_pre_stop, read_pre_stop_sleep, read_probe
from clusterproof.models.kubernetes.manifests.rules import one_of, refuse_repeats, unless_disabled

Amount = Callable[[str, str], int]
"""A function from a resource name and a quantity to the amount. It raises ValueError for an invalid quantity."""

PROTOCOLS = ("TCP", "UDP", "SCTP")
RESTART_POLICIES = ("Always", "OnFailure", "Never")
STANDARD_RESOURCES = ("cpu", "memory", "ephemeral-storage")


def read_container(fields: Fields, *, init: bool = False) -> Container:
    """A container; an init container with restartPolicy Always is a sidecar."""
    name = DNS_LABEL.required(fields, "name", "write the container's name")
    restart_policy = unless_disabled(fields, lambda: fields.choice("restartPolicy", RESTART_POLICIES, None))
    if restart_policy is not None and not init:
        fields.note("restartPolicy", "is not modelled, because the pod's policy counts")
        restart_policy = None
    if init and restart_policy != "Always":
        _refuse_in_init_container(fields)
    environment, config_map_key_refs = _read_environment(fields)
    requests, limits = _read_resources(fields)
    pre_stop_sleep_seconds, pre_stop_sleeps = read_pre_stop_sleep(fields)
    image = fields.required_text("image", "write the image to run")
    pull_policy = _read_pull_policy(fields, image)
    command, arguments = _read_words(fields, "command"), _read_words(fields, "args")
    container = Container(
        name=name,
        image=image,
        requests=requests,
        limits=limits,
        ports=read_ports(fields),
        environment=environment,
        config_map_key_refs=config_map_key_refs,
        config_map_env_from=_read_env_from(fields),
        readiness_probe=read_probe(fields, "readinessProbe"),
        liveness_probe=read_probe(fields, "livenessProbe"),
        startup_probe=read_probe(fields, "startupProbe"),
        pre_stop_sleep_seconds=pre_stop_sleep_seconds,
        pre_stop_sleeps=pre_stop_sleeps,
        has_unknown_pre_stop=pre_stop_sleep_seconds is None and has_pre_stop(fields),
        pulls_always=pull_policy == "Always",
        has_moving_tag=_has_moving_tag(image),
        command_line=" ".join((*command, *arguments)),
        waits_for_ever=waits_for_ever((*command, *arguments)),
        is_server=is_server(name, image, command, arguments),
        restart_policy=restart_policy,
    )
    fields.close()
    return container


def _read_words(fields: Fields, name: str) -> tuple[str, ...]:
    """The command or its arguments. They give hints about the program, but what it does is not modelled."""
    words = fields.texts(name)
    if words:
        fields.note(name, "is not modelled")
    return words


_REPOSITORY = re.compile(r"[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*")
"""Source: github.com/distribution/reference, regexp.go"""


def _has_moving_tag(image: str) -> bool:
    name, _, digest = image.partition("@")
    repository, _, tag = name.rpartition("/")[2].partition(":")
    is_valid = _REPOSITORY.fullmatch(repository) is not None  # a name that cannot be parsed has no tag at all
    return is_valid and not digest and tag in ("", "latest")


def _read_pull_policy(fields: Fields, image: str) -> str:
    """The pull policy. One other than the default, which depends on the image's tag, distinguishes templates.

    Source: pkg/apis/core/v1/defaults.go (SetDefaults_Container)
    """
    default = "Always" if _has_moving_tag(image) else "IfNotPresent"
    policy = fields.choice("imagePullPolicy", ("Always", "IfNotPresent", "Never"), default)
    if policy != default:
        fields.record_template_difference("imagePullPolicy", policy)
    return policy


def _refuse_in_init_container(fields: Fields) -> None:
    for name in ("readinessProbe", "livenessProbe", "startupProbe", "lifecycle"):
        if fields.has(name):
            fields.fail(name, "only sidecars may have one; remove it or write restartPolicy: Always")


def _read_resources(container: Fields) -> tuple[dict[str, int], dict[str, int]]:
    """Requests and limits. A missing request equals the limit (SetDefaults_Pod).

    Source: validateResourceRequirements
    """
    resources = container.fields_or_empty("resources")
    limits, given = read_container_amounts(resources, "limits"), read_container_amounts(resources, "requests")
    for resource, amount in given.items():
        if amount > limits.get(resource, amount):
            resources.fail("requests", f"the {resource} request exceeds its limit; write at most the limit")
        if (is_extended(resource) or resource.startswith(HUGE_PAGES)) and limits.get(resource) != amount:
            resources.fail("requests", f"{resource} cannot be overcommitted; write the same amount under limits")
    resources.close()
    return {**limits, **given}, limits


def read_container_amounts(parent: Fields, name: str, amount: Amount = resource_amount) -> dict[str, int]:
    """The amounts of resources that containers can have. Source: validateContainerResourceName"""
    amounts = read_resource_amounts(parent, name, amount)
    for resource in amounts:
        is_known = resource in STANDARD_RESOURCES or resource.startswith(HUGE_PAGES) or "/" in resource
        if not (is_known and LABEL_KEY(resource)):
            hint = did_you_mean(resource, STANDARD_RESOURCES) or "; write cpu, memory or a name such as nvidia.com/gpu"
            parent.fields_or_empty(name).fail(resource, f"is not a resource of containers{hint}")
    return amounts


def read_resource_amounts(parent: Fields, name: str, amount: Amount = resource_amount) -> dict[str, int]:
    """A mapping of resource names to quantities: cpu in millicores, memory in bytes, others as counted."""
    fields, amounts = parent.fields_or_empty(name), {}
    for resource in fields.names():
        text = fields.scalar_text(resource) or ""
        try:
            amounts[resource] = amount(resource, text)
        except ValueError as error:
            fields.fail(resource, f"{quoted(text)} {error}")
    return amounts


def read_ports(container: Fields) -> tuple[ContainerPort, ...]:
    """The ports that a container declares."""
    items = container.items("ports")
    ports = tuple(map(_read_port, items))
    refuse_repeats(((fields, port.name) for fields, port in zip(items, ports, strict=True) if port.name), "name")
    return ports


def _read_port(fields: Fields) -> ContainerPort:
    port = ContainerPort(
        name=PORT_NAME.optional(fields, "name"),
        container_port=fields.required_integer("containerPort", minimum=1, maximum=65535),
        protocol=fields.choice("protocol", PROTOCOLS, "TCP"),
        host_port=fields.integer("hostPort", 0, minimum=0, maximum=65535),
        host_ip=fields.text("hostIP", ""),
    )
    fields.close()
    return port


def _read_environment(container: Fields) -> tuple[dict[str, str], tuple[ConfigMapKeyRef, ...]]:
    """The plain variables, and the variables from ConfigMaps. If two have the same name, the later one wins."""
    plain: dict[str, str] = {}
    references: dict[str, ConfigMapKeyRef] = {}
    for fields in container.items("env"):
        name = fields.required_text("name", "write the variable's name")
        value = fields.text("value", None)
        reference = _read_value_from(fields, name)
        plain.pop(name, None)
        references.pop(name, None)
        if reference is not None:
            references[name] = reference
        elif not fields.has("valueFrom"):
            plain[name] = value or ""
        if value and fields.has("valueFrom"):
            fields.fail("valueFrom", "may not be given together with value; remove one")
        fields.close()
    return plain, tuple(references.values())


def _read_value_from(variable: Fields, name: str) -> ConfigMapKeyRef | None:
    value_from = variable.fields("valueFrom")
    if value_from is None:
        return None
    one_of(value_from, sorted(ledger.VALUE_FROM))
    reference = None
    fields = value_from.fields("configMapKeyRef")
    if fields is not None:
        reference = ConfigMapKeyRef(
            variable=name,
            config_map=DNS_SUBDOMAIN.required(fields, "name", "write the ConfigMap's name"),
            key=DATA_KEY.required(fields, "key", "write the key in the ConfigMap"),
            optional=fields.boolean("optional", default=False),
        )
        fields.close()
    value_from.close()
    return reference


def _read_env_from(container: Fields) -> tuple[str, ...]:
    names = []
    for fields in container.items("envFrom"):
        one_of(fields, ("configMapRef", "secretRef"))
        config_map = fields.fields("configMapRef")
        if config_map is not None:
            name = DNS_SUBDOMAIN.required(config_map, "name", "write the ConfigMap's name")
            if not config_map.boolean("optional", default=False):
                names.append(name)
            config_map.close()
        fields.close()
    return tuple(names)
