"""The preStop pause that keeps a deleted pod listening until every proxy and load balancer has dropped it."""

from collections.abc import Iterable

import attrs

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.versions import has
from clusterproof.models.kubernetes.decisions.stop_race import containers_on_the_path, pause_seconds
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix, pod_fix
from clusterproof.models.kubernetes.setup.workloads import Workload, template_of

MAX_MARGIN = 15
"""The most seconds by which a pause exceeds the delay. Users have measured up to 35 s for a delay of 20 s."""
ENOUGH_FOR_SIGTERM = 20
"""A grace period stays unchanged if it leaves this many seconds after the pause."""


def add_pause(workload: Workload, services: Iterable[api.Service], delay: int, version: str) -> Fix:
    """Let the containers behind some Services outlast a delay. A command may do more than sleep, so it stays."""
    spec, seconds = template_of(workload).spec, long_enough(delay)
    on_path = {c.name: c for each in services for c in containers_on_the_path(each, spec)}.values()
    short = [each for each in on_path if not each.has_unknown_pre_stop and pause_seconds(each, spec) < seconds]
    commands = [each for each in short if each.pre_stop_sleep_seconds is not None and not each.pre_stop_sleeps]
    has_sleep = has(version, "PodLifecycleSleepAction")
    hook = {"sleep": {"seconds": seconds}} if has_sleep else {"exec": {"command": ["sleep", str(seconds)]}}
    hooks = [{"name": each.name, "lifecycle": {"preStop": hook}} for each in short if each not in commands]
    written: dict[str, object] = {"containers": hooks} if hooks else {}
    sentences: list[str] = []
    if hooks:
        sentences.append(f"Use a preStop hook to pause for {seconds}s before SIGTERM.")
    if hooks and not has_sleep:
        sentences.append("The image must contain the sleep command.")
    sentences += (f"Make the preStop command of {each.name} sleep for {seconds}s." for each in commands)
    grace = spec.termination_grace_period_seconds
    if grace < seconds + ENOUGH_FOR_SIGTERM:
        after_pause = max(grace - max((each.pre_stop_sleep_seconds or 0 for each in on_path), default=0), 0)
        written = {"terminationGracePeriodSeconds": max(seconds + after_pause, grace), **written}
        sentences.append("Raise terminationGracePeriodSeconds.")
    found = pod_fix(workload, written).saying(" ".join(sentences))
    return found if written and not commands else attrs.evolve(found, patches=())


def long_enough(delay: int) -> int:
    """A pause for a delay, with a margin, in steps of five seconds.

    >>> [long_enough(delay) for delay in (2, 5, 20, 60, 120)]
    [5, 10, 35, 75, 135]
    """
    return -(-min(2 * delay, delay + MAX_MARGIN) // 5) * 5
