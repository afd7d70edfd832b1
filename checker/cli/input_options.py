"""The options that describe a cluster: manifests, nodes and a namespace. Several commands share them."""

from __future__ import annotations

import argparse
from typing import Any

from clusterproof.checker.targets.errors import UsageError
from clusterproof.checker.targets.live import CONTEXT, LIVE, LIVE_NODES, LiveCluster, read_cluster
from clusterproof.checker.targets.programs import KUSTOMIZE, read_texts


def add_input_options(parser: argparse._ActionsContainer) -> None:
    """Add the options; `input_fields` reads them."""
    what = parser.add_argument_group("manifests and cluster")
    what.add_argument(
        "-f",
        "--filename",
        metavar="FILE|DIR|-",
        action="append",
        default=[],
        help="manifests, or the output of kubectl get -o yaml; - reads standard input",
    )
    what.add_argument(
        "-k",
        "--kustomize",
        metavar="DIR",
        action="append",
        default=[],
        help="the manifests that kustomize makes from this folder",
    )
    what.add_argument("--live", action="store_true", help="read your running cluster, with kubectl get only")
    what.add_argument("--context", metavar="NAME", default="", help="the kubeconfig context for --live")
    what.add_argument("-n", "--namespace", metavar="NAME", default="", help="check only this namespace")
    what.add_argument("--nodes", metavar="FILE", default="", help="your nodes: the output of kubectl get nodes -o yaml")
    what.add_argument(
        "--cluster", metavar="KIND_YAML", default="", help="your nodes: a kind configuration; default: two workers"
    )
    what.add_argument("--workers", metavar="N", help="number of workers, if there is not a file for the nodes")
    what.add_argument("--zones", metavar="N", help="number of zones over which the workers are spread")


def input_fields(options: argparse.Namespace) -> dict[str, Any]:
    """The fields of a Request for these options. Its settings still have to be merged with others."""
    if options.nodes and options.cluster:
        raise UsageError("--nodes and --cluster both describe the nodes; leave one out")
    if options.context and not options.live:
        raise UsageError("--context names a cluster for --live; add that, or leave it out")
    for name in options.filename:
        if name.startswith(("http://", "https://")):
            raise UsageError(f"-f {name}: nothing is downloaded; write curl -L {name} | clusterproof ... -f -")
    live = [LIVE + (f"{CONTEXT}{options.context}" if options.context else "")] if options.live else []
    manifests = (*options.filename, *(f"{KUSTOMIZE}{directory}" for directory in options.kustomize), *live)
    settings = {key: text for key in ("workers", "zones") if (text := getattr(options, key)) is not None}
    described = options.nodes or options.cluster
    if settings and not described:
        settings["control_plane"] = "managed"
    with_nodes = not described and not settings
    cluster = read_cluster(live[0], options.namespace, with_nodes=with_nodes) if live else LiveCluster()
    if live and with_nodes and LIVE_NODES not in cluster.texts:
        settings["control_plane"] = "managed"
    texts = {**read_texts(manifests), **cluster.texts}
    return {
        "manifests": manifests,
        "texts": texts,
        "omitted": cluster.omitted,
        "warnings": cluster.warnings,
        "namespace": options.namespace,
        "nodes": LIVE_NODES if LIVE_NODES in texts else options.nodes,
        "cluster": options.cluster,
        "settings": settings,
    }
