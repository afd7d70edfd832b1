"""Dumps of clusters: what is left out while they are read."""

from __future__ import annotations

from clusterproof.models.kubernetes.api.written import plain
from clusterproof.models.kubernetes.manifests.dumps import parse_manifests
from clusterproof.models.kubernetes.manifests.load import load_document_texts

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
