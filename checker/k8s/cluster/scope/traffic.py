"""The settings for proxies and load balancers, such as `delays=on` and `ingress-nginx.delay=3s`."""

from collections.abc import Sequence

import attrs

from clusterproof.checker.request.errors import unknown
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.startup import duration_seconds
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.traffic import SENDERS, Sender, Traffic
from clusterproof.models.kubernetes.manifests.backends import read_backends

DELAYS, KEEPS_LISTENING = "delays", "keeps_listening"


def times_of(sender: Sender) -> tuple[str, ...]:
    """The fields of a sender that users can set."""
    if sender.name == "kube-proxy":
        return ("delay",)
    return ("delay", "health_check") if sender.targets == "nodes" else ("delay", "registration", "health_check")


TIMES = (KEEPS_LISTENING, *(f"{name}.{field}" for name, sender in SENDERS.items() for field in times_of(sender)))
"""The settings that are durations."""


def traffic_of(request: Request, applied: Sequence[Manifests], *, default_on: bool) -> Traffic | None:
    """The addresses and senders, or None if delays are off. Setting a time turns them on.

    Raises UsageError for a wrong setting, and ManifestError for a wrong annotation.
    """
    for key in request.settings:
        if "." in key and "/" not in key and key not in TIMES:
            raise unknown("setting", key, TIMES, request.place("scope", key) or f"--set {key}")
    given = {key: text for key, text in request.settings.items() if key in TIMES}
    seconds = {key: duration_seconds(text, request.place_of_setting(key)) for key, text in given.items()}
    if not request.is_on(DELAYS, default=default_on or bool(seconds)):
        return None
    senders = dict(SENDERS)
    for key in seconds.keys() - {KEEPS_LISTENING}:
        name, _, field = key.partition(".")
        senders[name] = attrs.evolve(senders[name], **{field: seconds[key]})  # type: ignore[arg-type]
    backends = tuple(dict.fromkeys(each for manifests in applied for each in read_backends(manifests)))
    return Traffic(backends=backends, senders=senders, keeps_listening=seconds.get(KEEPS_LISTENING, 0))
