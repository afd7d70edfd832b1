"""Guesses the programs that a pod runs from its images and arguments."""

from __future__ import annotations

import re

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.setup.workloads import Workload, template_of


def program_of(container: api.Container) -> str:
    """The name of a container's image, without its registry, owner and version.

    >>> program_of(api.Container(name="db", image="registry:5000/bitnami/postgresql:16@sha256:1"))
    'postgresql'
    """
    return re.split("[:@]", container.image.rpartition("/")[2])[0]


def settings_of(spec: api.PodSpec) -> str:
    """The commands, arguments and variables of a pod's containers, as one text to search."""
    words = [value for place, value in spec.not_modelled if place.endswith((".command", ".args"))]
    variables = [f"{name}={value}" for each in spec.containers for name, value in each.environment.items()]
    return " ".join([*words, *variables])


def named(words: str) -> re.Pattern[str]:
    """A pattern that finds one of these words, separated by spaces, as a whole part of a program's name."""
    return re.compile(rf"(?:^|[-_.])({'|'.join(words.split())})(?=[-_.]|$)")


_LOAD_GENERATORS = re.compile(
    r"(?<!up)(?<!down)(?<!pay)load-?(gen|test)|(vote|traffic)-?(bot|gen)|(^|[/_-])(locust|jmeter|vegeta|fortio|k6)([:@/_-]|$)"
)


def is_load_generator(workload: Workload) -> bool:
    """Whether its name or an image says that it sends requests for a test."""
    images = (container.image for container in template_of(workload).spec.containers)
    return any(_LOAD_GENERATORS.search(text) for text in (workload.metadata.name, *images))
