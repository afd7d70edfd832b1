"""Where the pods of a running cluster are."""

import json
from typing import Any

from support.kubernetes.texts import load_document_texts

from clusterproof.models.kubernetes.manifests.live_objects import reduced, written_objects

SPEC = {"containers": [{"name": "main", "image": "web", "env": [{"name": "TOKEN", "value": "of the pod"}]}]}
DEPLOYMENT = {
    "apiVersion": "apps/v1",
    "kind": "Deployment",
    "metadata": {"name": "web", "namespace": "shop"},
    "spec": {
        "selector": {"matchLabels": {"app": "web"}},
        "template": {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "a", "image": "a"}]}},
    },
}


def pod(name: str, node: str, **metadata: str) -> dict[str, Any]:
    """Return a pod of the Deployment that its name begins with."""
    owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": f"{name[:3]}-5d9", "controller": True}
    more = {"namespace": "shop", "labels": {"pod-template-hash": "5d9"}, "ownerReferences": [owner], **metadata}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, **more}, "spec": SPEC | {"nodeName": node}}


def test_live_pods_keep_only_their_status() -> None:
    """The node of every pod reaches the drill, but none of its settings, and its workload is not missed."""
    leaving = pod("web-c", "two", deletionTimestamp="2026-01-01T00:00:00Z")
    listed = [
        dict(DEPLOYMENT),
        pod("web-a", "one"),
        pod("web-b", "one"),
        leaving,
        pod("web-d", ""),
        pod("api-a", "two"),
    ]

    kept, omitted = written_objects([each for each in map(reduced, listed) if each])
    text = json.dumps({"kind": "List", "items": kept})
    manifests = load_document_texts([("--live", text)])

    assert [(each.workload[2], each.node, each.is_active) for each in manifests.status.pods] == [
        *[("web", "one", True)] * 2,
        ("web", "two", False),
        ("web", "", True),
        ("api", "two", True),
    ]
    assert (omitted, manifests.omitted, manifests.warnings) == ([], (), ())
    assert "TOKEN" not in text
