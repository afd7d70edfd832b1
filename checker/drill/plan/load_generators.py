"""Finds workloads that only send requests for a test, and need no drill."""

from __future__ import annotations

import re

from clusterproof.models.kubernetes.setup.workloads import Workload, template_of

_NAMES = re.compile(
    r"(?<!up)(?<!down)(?<!pay)load-?(gen|test)|(vote|traffic)-?(bot|gen)|(^|[/_-])(locust|jmeter|vegeta|fortio|k6)([:@/_-]|$)"
)


def is_load_generator(workload: Workload) -> bool:
    """Whether its name or an image says that it sends requests for a test."""
    images = (container.image for container in template_of(workload).spec.containers)
    return any(_NAMES.search(text) for text in (workload.metadata.name, *images))
