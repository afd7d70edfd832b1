"""Dumps of clusters: what is left out while they are read."""

import pytest
from support.kubernetes.texts import load_document_texts

from clusterproof.models.kubernetes.api.written import plain
from clusterproof.models.kubernetes.manifests.dumps import parse_manifests
from clusterproof.models.kubernetes.manifests.errors import ManifestError

DUMP = """
items:
- kind: Pod
  metadata: {managedFields: [{manager: kubelet}], ownerReferences: [{controller: true, kind: Job}]}
  spec: {containers: [{name: a, image: a}], nodeName: one}
  status: {phase: Running, podIP: 10.0.0.1}
- {kind: Pod, metadata: {name: bare}, spec: {containers: [{name: a}]}}
- {kind: CustomResourceDefinition, metadata: {name: things}, spec: {versions: [{name: v1}]}}
- {kind: Node, status: {allocatable: {pods: 5}, images: [{sizeBytes: 1}]}}
kind: List
"""


def test_parts_that_nothing_reads_are_left_out():
    """Of an owned pod only its place and state are kept, and schemas, images and managed fields are not kept at all."""
    (dump,) = parse_manifests(DUMP, "dump.yaml")

    assert plain(dump)["items"] == [
        {
            "kind": "Pod",
            "metadata": {"ownerReferences": [{"controller": True, "kind": "Job"}]},
            "spec": {"containers": [{"name": "a"}], "nodeName": "one"},
            "status": {"phase": "Running"},
        },
        {"kind": "Pod", "metadata": {"name": "bare"}, "spec": {"containers": [{"name": "a"}]}},
        {"kind": "CustomResourceDefinition", "metadata": {"name": "things"}, "spec": {"versions": [{"name": "v1"}]}},
        {"kind": "Node", "status": {"allocatable": {"pods": 5}}},
    ]


def test_a_repeated_key_with_another_value_gets_a_warning():
    """The last value of a key counts, and only a value that is lost is worth a warning."""
    text = "apiVersion: v1\nkind: ConfigMap\nkind: ConfigMap\nmetadata:\n  name: a\n  name: b\n"

    read = load_document_texts([("f.yaml", text)])

    assert [each.metadata.name for each in read.config_maps] == ["b"]
    assert read.warnings == ("f.yaml:6: ConfigMap/b metadata.name is given twice, so line 5 has no effect.",)


LOG = "==== START logs for container a of pod shop/a ====\n{}==== END logs for container a of pod shop/a ====\n"
PODS = '{"kind": "PodList", "apiVersion": "v1", "items": [%s]}\n'
POD = (
    '{"metadata": {"name": "a", "ownerReferences": [{"controller": true, "kind": "Job"}]}, "spec": {"nodeName": "one"}}'
)


def test_logs_between_typed_lists_are_skipped():
    """After a log with JSON and without a last newline, a pod keeps its line and its node."""
    text = PODS % "" + LOG.format('{"kind": "Secret"\n: private') + PODS % POD

    (pod,) = load_document_texts([("dump.json", text)]).status.pods

    assert (pod.node, pod.source.line) == ("one", 5)


def test_a_dump_that_ends_inside_a_log_is_refused():
    """Its later namespaces are missing, and the error quotes no log."""
    with pytest.raises(ManifestError, match=r"^dump.json:2: document: ends inside the logs of a container; dump"):
        parse_manifests(PODS % "" + LOG.partition("{}")[0] + "private", "dump.json")
