"""The readers accept what a real API server accepts, with the same meaning.

A fixed sample of the 25,000 manifests is compared; with ALL_EDGES=1 in the environment, all are, in some minutes.
"""

import json
import os
import re
import zlib
from functools import cache

import attrs
import pytest
import yaml
from observed.control_plane import ControlPlane
from observed.dry_run import Answer, dry_run
from observed.edge_manifests import Edge, Json, edges, seeds
from support.harness.effort import is_thorough
from support.kubernetes.texts import load_document_texts

from clusterproof.models.kubernetes.api import Pod
from clusterproof.models.kubernetes.decisions.admission.default_tolerations import without_default_tolerations
from clusterproof.models.kubernetes.manifests.document import Document
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.kinds import READERS, read_object
from clusterproof.models.kubernetes.manifests.yaml_tree import parse_documents

pytestmark = pytest.mark.slow

NOT_COMPARED = {"annotations", "cluster_ip", "finalizers", "node_port", "not_modelled", "security", "source"}
NOT_COMPARED |= {"progress_deadline_given", "replicas_given", "required_objects", "stated", "gates"}
"""What the API server adds to, and what only describes how an object was written."""

OTHER_MEANING = re.compile(
    r"(data|binaryData|stringData)\b.*None"  # Helm stores such keys, and kubectl drops them
    r"|StatefulSet.*maxUnavailable|volumes\[\d\]\.image"  # feature gates
)
LEFT_TO_THE_SERVER = re.compile(
    r"allowedTopologies|base64|completions|hugepages|matchConditions|maxLimitRequestRatio|onExitCodes|onPodConditions"
    r"|provisioner|restartPolicy|scaleTargetRef|scope|spec\.hard|spec\.limits\[\d\]\.limits|spec\.resources|timeZone"
    r"|succeededIndexes|is Indexed|volumes\.image|matchExpressions\[1\]\.values"
)
"""Parts of the API server's reasons: the model reads these fields, but does not apply every rule to them."""


@attrs.frozen
class Reading:
    """What the readers make of a manifest: its meaning and unknown fields, or why they refuse it."""

    meaning: Json = None
    unknown: tuple[str, ...] = ()
    refusal: str = ""


@cache
def read_text(text: str) -> Reading:
    """Read one object."""
    document = Document("edge.json")
    try:
        read = read_object(Fields.of(parse_documents(text, document.file)[0], "", document))
    except ManifestError as error:
        return Reading(refusal=str(error))
    if isinstance(read, Pod):
        read = attrs.evolve(read, spec=without_default_tolerations(read.spec))
    meaning = attrs.asdict(read, filter=lambda field, _: field.name not in NOT_COMPARED)
    return Reading(meaning, tuple(sorted(document.unknown)))


def read(manifest: Json) -> Reading:
    """Read one object without the labels and selectors that the API server adds to Jobs and Namespaces."""
    if manifest["kind"] == "Job" and "uid" in manifest.get("metadata", ()):
        manifest = json.loads(json.dumps(manifest))
        labels = manifest["spec"]["template"]["metadata"].get("labels", {})
        if manifest["metadata"].get("labels") == labels:
            manifest["metadata"].pop("labels")
        if not manifest["spec"]["manualSelector"]:
            del manifest["spec"]["selector"]
            for key in [key for key in labels if key.endswith(("controller-uid", "job-name"))]:
                del labels[key]
    if manifest["kind"] == "Namespace" and "uid" in manifest.get("metadata", ()):
        del manifest["metadata"]["labels"]["kubernetes.io/metadata.name"]
    return read_text(json.dumps(manifest))


@pytest.fixture(scope="module")
def sample(api_server: ControlPlane) -> list[Edge]:
    """Return every third manifest with a null field, and every tenth of the others."""

    def is_chosen(edge: Edge) -> bool:
        return zlib.crc32(edge.change.encode()) % (3 if edge.change.endswith("= None") else 10) == 0

    return [edge for edge in edges(api_server) if os.environ.get("ALL_EDGES") or is_chosen(edge)]


def disagreement(edge: Edge, answer: Answer) -> str:
    """Return how the readers differ from the API server; empty if they agree."""
    ours = read_text(json.dumps(edge.manifest))
    if not answer.accepted:
        # Other answers are about the state of the cluster, such as a namespace that does not exist.
        is_invalid = answer.status in (400, 422) and not LEFT_TO_THE_SERVER.search(answer.body.get("message", ""))
        is_read = not ours.refusal and ours.meaning != read(edge.seed).meaning
        return f"accepted, although {answer.body['message']}" if is_invalid and is_read else ""
    if ours.refusal:
        return f"refused: {ours.refusal}"
    unknown = [each for each in ours.unknown if "unknown" not in each]
    if unknown:
        return f"{unknown[0]} is unknown"
    same = OTHER_MEANING.search(edge.change) or ours.meaning == read(answer.body).meaning
    return "" if same else "means something else than the stored object"


def test_every_kind_has_a_valid_seed(api_server: ControlPlane) -> None:
    """The comparison begins with a valid object of each kind that is read."""
    assert {(each["apiVersion"], each["kind"]) for each in seeds() if dry_run(api_server, each).accepted} == {*READERS}


def test_readers_agree_with_the_api_server(api_server: ControlPlane, sample: list[Edge]) -> None:
    """Valid manifests are read like the stored objects, and invalid values in fields that are read are refused."""
    chosen = sample if is_thorough() or os.environ.get("ALL_EDGES") else sample[::3]
    found = {edge.change: disagreement(edge, dry_run(api_server, edge.manifest)) for edge in chosen}

    assert len(found) > 600
    assert {change: how for change, how in found.items() if how} == {}


def test_direct_requests_stand_for_kubectl(api_server: ControlPlane, sample: list[Edge]) -> None:
    """For null fields and whole floats, kubectl apply stores the same objects as the requests of these tests."""
    odd = [edge.manifest for edge in sample if re.search(r"(None[]}]?|= 1\.0)$", edge.change)][::10]
    accepted = [(each, answer.body) for each in odd if (answer := dry_run(api_server, each)).accepted]
    items = {"apiVersion": "v1", "kind": "List", "items": [manifest for manifest, _ in accepted]}

    words = ("apply", "--dry-run=server", "--validate=ignore", "--output=json", "--filename=-")
    stored = json.loads(api_server.kubectl(*words, text=json.dumps(items)).stdout)["items"]

    assert [read(each).meaning for each in stored] == [read(body).meaning for _, body in accepted]


def test_the_same_network_policies_are_refused(api_server: ControlPlane) -> None:
    """A policy is refused exactly if the API server refuses one of the fields that are read."""
    ports = ["80", "'80'", "http", "HTTP", "''", "0", "65536", "null", "80, endPort: 80", "80, endPort: 79"]
    ports += ["http, endPort: 80", "null, endPort: 80", "80, endPort: null", "80, protocol: tcp", "80, protocol: null"]
    peers = ["{}", "{podSelector: {}}", "{podSelector: null}", "{namespaceSelector: {matchLabels: null}}"]
    specs = [f"ingress: [{{ports: [{{port: {each}}}]}}]" for each in ports]
    specs += [f"egress: [{{to: [{each}]}}]" for each in peers]
    specs += ["", "ingress: [null]", "ingress: {}", "policyTypes: [ingress]", "policyTypes: []", "podSelector: {a: b}"]

    def agrees(spec: str) -> bool:
        text = f"{{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {{name: a}}, spec: {{{spec}}}}}"
        is_accepted = dry_run(api_server, yaml.safe_load(text)).accepted
        try:
            load_document_texts([("policy.yaml", text)])
        except ManifestError:
            return not is_accepted
        return is_accepted

    assert [each for each in specs if not agrees(each)] == []
