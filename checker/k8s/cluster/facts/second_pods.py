"""Decides whether a workload may run twice. A second bot answers twice, and a second database has other data.

A StatefulSet never gets a second pod. A workload with a claim for one node, with the image or the port of a data store,
or with `Recreate` gets one only if `--twice` names it.
"""

import re
from collections.abc import Iterator

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.facts.storage import claims_of, disk_users
from clusterproof.checker.k8s.cluster.programs import named, program_of
from clusterproof.checker.request.object_names import the_object
from clusterproof.checker.request.request import DrillChoice, Request
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.operators import MAY_RUN_TWICE
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import at, items_of
from clusterproof.models.kubernetes.explain.catalogue.fix import head_of_workload
from clusterproof.models.kubernetes.explain.catalogue.target import Evidence, Twice
from clusterproof.models.kubernetes.manifests.data_stores import DATA_STORES, Voting, store_names
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of, workloads_of
from clusterproof.wording import listed

ALL = "all"
"""The value of `--twice` for every workload that mounts no data and shows no other sign against a second pod."""

PORTS = {store.port: store.title for store in DATA_STORES if store.port}

_STORES = named(store_names(*Voting))
_TOOLS = re.compile(
    r"exporter|operator|adapter|proxy|agent|injector|reloader|commander|express|admin|runner|backup|client|consumer"
    r"|producer|connect|migrat|seed|controller|dashboards|[-_](ui|k8s)\b"
)
"""Programs that only use a data store."""
_PROXIES = re.compile(
    r"nginx(-unprivileged)?|httpd|haproxy|envoy|pgbouncer|pgpool2?|pgcat|proxysql|twemproxy|coredns|cloudflared"
)
"""Programs that pass requests on, and keep nothing between them."""


def once_and_twice(request: Request, manifests: api.Manifests) -> tuple[list[str], list[str]]:
    """The full names of the workloads for which the user forbids and allows a second pod. Raises UsageError."""
    choice = request.drill or DrillChoice()
    there = {full_name(each) for each in workloads_of(manifests)}
    once = [the_object("workload", name, there, request.place("drill", "once") or "--once") for name in choice.once]
    where = request.place("drill", "twice") or "--twice"
    twice = [name if name == ALL else the_object("workload", name, there, where) for name in choice.twice]
    return once, twice


def may_run_twice(application: Application, workload: Workload) -> Evidence:
    """Only the user can allow a second pod. Otherwise it is a question, unless the manifest speaks against it."""
    written, name = application.written(workload), full_name(workload)
    said = written.metadata.annotations.get(
        MAY_RUN_TWICE, template_of(written).annotations.get(MAY_RUN_TWICE, "")
    ).lower()
    if name in application.only_once or said == "false":
        return Evidence(Twice.FORBIDDEN, "you said that it may run only once")
    if name in application.makers:
        return Evidence(Twice.UNWANTED, "an operator makes it")
    if isinstance(written, api.StatefulSet):
        return Evidence(Twice.HAS_DATA, "it is a StatefulSet")
    if name in application.may_run_twice or said == "true":
        return Evidence(Twice.YES)
    mounts = listed([*_mounts(application, written)], 2)
    if disk_users([written], application.manifests):
        return Evidence(Twice.HAS_DATA, f"it mounts {mounts}")
    if store := _data_store(template_of(written).spec):
        return Evidence(Twice.HAS_DATA, store, is_guess=True)
    if isinstance(workload, api.Deployment) and (workload.strategy, workload.replicas) == ("Recreate", 1):
        return Evidence(Twice.UNWANTED, "its strategy is Recreate", is_guess=True)
    if mounts:
        return Evidence(Twice.UNKNOWN, f"it mounts {mounts}")
    if ALL in application.may_run_twice:
        return Evidence(Twice.YES)
    most = application.scalers[name].max_replicas if name in application.scalers else 1
    return Evidence(Twice.UNKNOWN, f"its autoscaler allows {most}" * (most > 1))


def _mounts(application: Application, workload: Workload) -> Iterator[str]:
    """The claims of a pod with their access modes, and the folders of its worker."""
    modes = {Ref.to(each): ", ".join(each.access_modes) for each in application.manifests.persistent_volume_claims}
    for claim in claims_of(workload):
        yield f"the claim {claim.name}" + (f" ({modes[claim]})" if claim in modes else "")
    spec = at(application.documents.value(head_of_workload(workload)), "spec")
    for volume in items_of(at(at(spec, "template", "spec") or spec, "volumes")):
        yield from [f"the hostPath {path}"] if (path := at(volume, "hostPath", "path")) else ()


def _data_store(spec: api.PodSpec) -> str:
    """The image or the port of a known data store; empty if there is none."""
    for container in spec.containers:
        program = program_of(container)
        if _PROXIES.fullmatch(program) or _TOOLS.search(program):
            continue
        if _STORES.fullmatch(program):
            return f"its image is {program}"
        if _STORES.search(program):
            return f"its image {program} is named like a data store"
        for port in (each.container_port for each in container.ports if each.container_port in PORTS):
            return f"it has port {port}, like {PORTS[port]}"
    return ""
