"""Which containers of a Job's pod end: a pod ends unless one of its containers is a server."""

import pytest
from support.kubernetes.clusters import job, manifests

from clusterproof.models.kubernetes.decisions.job_containers import endless_container

PROXY = "{name: proxy, image: p, ports: [{containerPort: 15090}]}"
PROBED = "{name: proxy, image: p, readinessProbe: {httpGet: {port: 15021}}}"


@pytest.mark.parametrize(
    ("containers", "server"),
    [
        ("{name: main, image: m}", None),
        ("{name: main, image: m, ports: [{containerPort: 9100}]}", None),
        ("{name: main, image: m}, {name: upload, image: u}", None),
        (f"{{name: main, image: m}}, {PROXY}", "proxy"),
        (f"{PROXY}, {{name: main, image: m}}", "proxy"),
        (f"{{name: main, image: m}}, {PROBED}", "proxy"),
        ("{name: main, image: m}, {name: sql, image: 'gcr.io/cloudsql-docker/gce-proxy:1.33'}", "sql"),
        ("{name: main, image: m}, {name: logs, image: 'fluent/fluent-bit:3.1'}", "logs"),
        ("{name: main, image: m}, {name: ping, image: 'redis:7', command: [redis-cli, ping]}", None),
        ("{name: main, image: m}, {name: proxy, image: p, args: [--exit-zero-on-sigterm]}", None),
        ("{name: main, image: m, command: [sleep, infinity]}", "main"),
        ("{name: main, image: m, command: [sh, -c, 'while true; do work && break; done']}", None),
        ("{name: main, image: m, livenessProbe: {exec: {command: [alive]}}}, {name: upload, image: u}", None),
    ],
)
def test_servers_beside_the_work_and_commands_that_wait_never_exit(containers: str, server: str | None) -> None:
    """A container with ports, a readiness probe, or a known server or waiting command never exits, unless it is the
    only one.
    """
    document = job(pod=f"restartPolicy: Never, containers: [{containers}]")
    found = endless_container(manifests(document).jobs[0].template.spec)

    assert (found and found.name) == server
