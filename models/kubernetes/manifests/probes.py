"""Probes and lifecycle hooks of a container.

Source: https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/pod-v1/#Probe and
pkg/apis/core/v1/defaults.go (SetDefaults_Probe), pkg/apis/core/validation/validation.go (validateProbe)
"""

import re

from clusterproof.models.kubernetes.api import Probe, defaults
from clusterproof.models.kubernetes.decisions.admission import ledger
from clusterproof.models.kubernetes.manifests.errors import quoted
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.names import PORT_NAME
from clusterproof.models.kubernetes.manifests.rules import one_of

HANDLERS = ("exec", "httpGet", "tcpSocket", "grpc")
_SLEEP = re.compile(r"(?:/(?:usr/)?bin/)?sleep (\d{1,6})s?(?P<then>\s*(?:;|&&).*)?", re.ASCII | re.DOTALL)
_SHELLS = ("sh", "/bin/sh", "bash", "/bin/bash", "ash", "/bin/ash")


def read_probe(container: Fields, name: str) -> Probe | None:
    """A probe with its defaults. Zero counts as missing, as in Go."""
    fields = container.fields(name)
    if fields is None:
        return None
    handler, port, path = _read_handler(fields)
    probe = Probe(
        handler=handler,
        port=port,
        path=path,
        initial_delay_seconds=fields.integer("initialDelaySeconds", 0, minimum=0),
        period_seconds=fields.integer("periodSeconds", 0, minimum=0) or defaults.PROBE["periodSeconds"],
        timeout_seconds=fields.integer("timeoutSeconds", 0, minimum=0) or defaults.PROBE["timeoutSeconds"],
        success_threshold=fields.integer("successThreshold", 0, minimum=0) or defaults.PROBE["successThreshold"],
        failure_threshold=fields.integer("failureThreshold", 0, minimum=0) or defaults.PROBE["failureThreshold"],
    )
    if name != "readinessProbe" and probe.success_threshold != 1:
        fields.fail("successThreshold", f"must be 1 in a {name}; write 1 or remove it")
    fields.close()
    return probe


def _read_handler(fields: Fields) -> tuple[str, int | str | None, str]:
    name = one_of(fields, HANDLERS)
    handler = fields.required_fields(name, "write the handler")
    if name == "exec":
        _read_command(handler)
        return name, None, ""
    if name == "grpc":
        grpc_port = handler.required_integer("port", minimum=1, maximum=65535)
        service = handler.text("service", "")
        handler.close()
        return name, grpc_port, service
    port = read_port(handler, "port")
    if port is None:
        handler.fail("port", "is missing; write a number or the name of a container port")
    path = handler.text("path", "") or "/" if name == "httpGet" else ""
    handler.close()
    return name, port, path


def _read_command(handler: Fields) -> tuple[str, ...]:
    command = handler.texts("command")
    if not command:
        handler.fail("command", "is missing or empty; write the program and its arguments as a list")
    handler.close()
    return command


def read_port(fields: Fields, name: str) -> int | str | None:
    """A port number in 1..65535, or the name of one."""
    port = fields.integer_or_text(name)
    if isinstance(port, int) and not 1 <= port <= 65535:
        fields.fail(name, f"is {str(port)[:40]}; write a port between 1 and 65535")
    if isinstance(port, str) and not PORT_NAME(port):
        hint = "write the number without quotes" if port.isdigit() else "write a number or a name such as http"
        fields.fail(name, f"{quoted(port)} is not a port; {hint}")
    return port


def read_pre_stop_sleep(container: Fields) -> tuple[int | None, bool]:
    """The seconds that the preStop hook sleeps, and whether it is a sleep action rather than a command.

    Source: https://kubernetes.io/docs/concepts/containers/container-lifecycle-hooks/ and KEP-3960
    """
    lifecycle = container.fields("lifecycle")
    if lifecycle is None:
        return None, False
    seconds, is_action = None, False
    pre_stop = lifecycle.fields("preStop")
    if pre_stop is not None:
        is_action = one_of(pre_stop, sorted(ledger.HOOK)) == "sleep"
        seconds = _read_sleep(pre_stop)
        pre_stop.close()
    lifecycle.close()
    return seconds, is_action


def has_pre_stop(container: Fields) -> bool:
    """Whether a container has a preStop hook. One with tcpSocket fails at once."""
    hook = container.fields_or_empty("lifecycle").fields_or_empty("preStop")
    return hook.has("exec") or hook.has("httpGet") or hook.has("sleep")


def check_pre_stop_sleep(container: Fields, seconds: int | None, grace_seconds: int) -> None:
    """Refuse a sleep action that is longer than the pod's grace period, and warn about such a command.

    Source: pkg/apis/core/validation/validation.go (validateSleepAction)
    """
    if seconds is None or seconds <= grace_seconds:
        return
    hook = container.required_fields("lifecycle", "").required_fields("preStop", "")
    sleep, grace = hook.fields("sleep"), f"terminationGracePeriodSeconds ({grace_seconds})"
    if sleep is not None:
        sleep.fail(
            "seconds", f"is {seconds}, longer than {grace}; write at most {grace_seconds}, or a longer grace period"
        )
    hook.warn("exec", f"sleeps {seconds} s, which outlasts {grace}: SIGKILL cuts it off")


def _read_sleep(hook: Fields) -> int | None:
    sleep = hook.fields("sleep")
    if sleep is not None:
        seconds = sleep.seconds("seconds", 0, minimum=0)
        sleep.close()
        return seconds
    command = hook.fields("exec")
    if command is None:
        return None
    words = _read_command(command)
    match = _SLEEP.fullmatch(words[2].strip() if _is_shell(words) else " ".join(words))
    if match is None:
        hook.note("exec", "is not modelled, because only commands that sleep are supported")
        return None
    if (match["then"] or "").strip(";& \n"):
        hook.note("exec", f"is assumed to end after {match[1]} s, after its sleep")
    return int(match[1])


def _is_shell(words: tuple[str, ...]) -> bool:
    return len(words) == 3 and words[0] in _SHELLS and words[1] == "-c"
