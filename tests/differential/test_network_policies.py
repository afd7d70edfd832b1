"""The decision about NetworkPolicies agrees with network-config-analyzer, and unknown labels never change an answer."""

import json
import random
import shutil
import subprocess
from itertools import permutations, product
from pathlib import Path
from typing import Any

import pytest
from attrs import evolve
from support.harness.effort import seeds
from support.kubernetes.texts import load_document_texts

from clusterproof.models.kubernetes.decisions.network_policy import End, KnownLabels, Truth, connection
from clusterproof.models.kubernetes.decisions.webhooks import NAME_LABEL, namespace_labels
from clusterproof.models.kubernetes.manifests.network_policies import network_policies

PORTS = [*product((53, 80, 8080, 8085), ("TCP", "UDP"))]
NAMESPACES = {"one": {"team": "a"}, "two": {"team": "b", "tier": "a"}}
PODS = {
    ("one", "p"): ({"app": "a"}, 80),
    ("one", "q"): ({"app": "b", "tier": "a"}, 8080),
    ("two", "r"): ({"app": "a", "tier": "b"}, 8080),
    ("two", "s"): ({"app": "b"}, 8085),
}
"""The labels of each pod, and the number of its port `http`."""


def selector(draw: random.Random, keys: tuple[str, ...]) -> Any:
    """Return a label selector."""
    key = draw.choice(keys)
    value = draw.choice([*NAMESPACES] if key == NAME_LABEL else ["a", "b"])
    with_values = {"key": key, "operator": draw.choice(["In", "NotIn"]), "values": [value]}
    without = {"key": key, "operator": draw.choice(["Exists", "DoesNotExist"])}
    return draw.choice(
        [{}, {"matchLabels": {key: value}}, *({"matchExpressions": [e]} for e in (with_values, without))]
    )


def rule(draw: random.Random, peers: str) -> Any:
    """Return a rule, which may lack its peers or its ports."""

    def peer() -> Any:
        pods = {"podSelector": selector(draw, ("app", "tier"))}
        namespaces = {"namespaceSelector": selector(draw, ("team", "tier", NAME_LABEL))}
        # For Exists and DoesNotExist, the analyzer wrongly looks only at the pods of the policy's own namespace.
        return draw.choice([pods, namespaces, namespaces | ({} if "Exist" in str(pods) else pods)])

    def port() -> Any:
        ports: list[Any] = [{"port": 53}, {"port": 80}, {"port": "http"}, {"port": 8000, "endPort": 8080}]
        protocol = draw.choice([{}, {"protocol": "TCP"}, {"protocol": "UDP"}])
        return draw.choice([*ports, {"protocol": "TCP"}]) | protocol

    found = {peers: [peer() for _ in range(draw.randrange(3))], "ports": [port() for _ in range(draw.randrange(3))]}
    return {key: value for key, value in found.items() if value}


def cluster(seed: int) -> list[Any]:
    """Return the namespaces, the pods and up to four policies."""
    draw, found = random.Random(seed), list[Any]()
    for name, labels in NAMESPACES.items():
        metadata = {"name": name, "labels": namespace_labels(name, labels)}
        found.append({"apiVersion": "v1", "kind": "Namespace", "metadata": metadata})
    for (namespace, name), (labels, number) in PODS.items():
        container = {"name": "c", "image": "i", "ports": [{"name": "http", "containerPort": number}]}
        metadata = {"name": name, "namespace": namespace, "labels": labels}
        found.append({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": {"containers": [container]}})
    for number in range(draw.randint(1, 4)):
        spec = {"podSelector": selector(draw, ("app", "tier"))}
        types = draw.choice([[], ["Ingress"], ["Egress"], ["Ingress", "Egress"]])
        for direction in types or ("Ingress", "Egress"):  # the analyzer refuses rules of another type
            rules = [rule(draw, "from" if direction == "Ingress" else "to") for _ in range(draw.randrange(3))]
            spec |= {direction.lower(): rules} if rules else {}
        metadata = {"name": f"n{number}", "namespace": draw.choice([*NAMESPACES])}
        spec |= {"policyTypes": types} if types else {}
        found.append(
            {"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": metadata, "spec": spec}
        )
    return found


def read(objects: list[Any]) -> tuple[list[Any], dict[str, End]]:
    """Return the policies, and the pods by their names in the analyzer."""
    manifests = load_document_texts([("cluster", "\n---\n".join(map(json.dumps, objects)))])
    ends = {
        f"{each.namespace}/{each.name}": End(
            pod=KnownLabels(each.labels, are_all=True),
            namespace=KnownLabels(namespace_labels(each.namespace, NAMESPACES[each.namespace]), are_all=True),
            ports=pod.spec.containers[0].ports,
        )
        for pod in manifests.pods
        for each in [pod.metadata]
    }
    return [*network_policies(manifests.written)], ends


def test_unknown_labels_never_change_an_answer() -> None:
    """What is decided without the labels of a pod or its namespace also holds with them."""
    seen = set[Truth]()
    for seed in seeds(15):
        policies, ends = read(cluster(seed))
        for (client, server), port in product(permutations(ends.values(), 2), PORTS[2:6]):
            whole = connection(policies, client, server, port).is_allowed
            name = KnownLabels({NAME_LABEL: client.namespace.labels[NAME_LABEL]})
            vague = evolve(client, pod=KnownLabels(), namespace=name), evolve(server, pod=KnownLabels(), ports=None)
            for pair in ((vague[0], server), (client, vague[1])):
                seen.add(partial := connection(policies, *pair, port).is_allowed)

                assert whole is not Truth.UNKNOWN
                assert partial in (whole, Truth.UNKNOWN)
    assert seen == {*Truth}


ANALYZER = """
import json, sys
from nca.CoreDS.ConnectivityProperties import ConnectivityProperties
from nca.CoreDS.Peer import PeerSet
from nca.CoreDS.PortSet import PortSet
from nca.CoreDS.ProtocolSet import ProtocolSet
from nca.NetworkConfig.ResourcesHandler import ResourcesHandler

ports, found = json.loads(sys.argv[1]), []
for file in sys.argv[2:]:
    config = ResourcesHandler().get_network_config([file], [file], [file], [file])
    allowed = config.allowed_connections().all_allowed_conns
    pods = list(config.peer_container.get_all_peers_group())
    found.append([
        [client.full_name(), server.full_name(), number, protocol]
        for client in pods for server in pods if client != server for number, protocol in ports
        if allowed & ConnectivityProperties.make_conn_props_from_dict({
            "src_peers": PeerSet({client}),
            "dst_peers": PeerSet({server}),
            "dst_ports": PortSet.make_port_set_with_range(number, number),
            "protocols": ProtocolSet.get_protocol_set_with_single_protocol(protocol),
        })
    ])
print(json.dumps(found))
"""
"""Prints the allowed connections of each file. It runs in the analyzer's environment, which pins its own PyYAML."""


@pytest.mark.slow
def test_the_analyzer_allows_the_same_connections(tmp_path: Path) -> None:
    """Both allow the same connections between all pods, under generated policies."""
    program = shutil.which("nca")
    if program is None:
        pytest.skip("needs nca on the PATH (pipx install network-config-analyzer)")
    clusters = {tmp_path / f"{seed}.yaml": cluster(seed) for seed in seeds(40)}
    for file, objects in clusters.items():
        file.write_text("\n---\n".join(map(json.dumps, objects)))
    command = [Path(program).resolve().with_name("python"), "-c", ANALYZER, json.dumps(PORTS), *clusters]
    printed = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout

    for (file, objects), theirs in zip(clusters.items(), json.loads(printed.splitlines()[-1]), strict=True):
        policies, ends = read(objects)
        pairs = product(permutations(ends, 2), PORTS)
        ours = {(a, b, *port) for (a, b), port in pairs if connection(policies, ends[a], ends[b], port).is_allowed}

        assert ours == set(map(tuple, theirs)), file
