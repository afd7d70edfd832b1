"""Parses manifests and skips the parts that are never read, which make up most of a cluster dump."""

import re
from collections.abc import Mapping

from clusterproof.models.kubernetes.api.yaml_nodes import Entry, MapNode, Node
from clusterproof.models.kubernetes.manifests.allowance import Allowance
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.jobs import JOB_PARTS
from clusterproof.models.kubernetes.manifests.lists import text_at
from clusterproof.models.kubernetes.manifests.pod_status import POD_PARTS
from clusterproof.models.kubernetes.manifests.stored import MADE_BY_CONTROLLERS, is_made_by_owner
from clusterproof.models.kubernetes.manifests.yaml_tree import OTHERS, Parts, parse_documents

DEFINITION = "CustomResourceDefinition"

_LOGS = re.compile(r"^==== START (logs for [^\n]*? ====)\r?$.*?(?:(?P<end>==== END \1)|\Z)", re.MULTILINE | re.DOTALL)
_METADATA: Parts = {"managedFields": False, OTHERS: True}
_DEFINITION: Parts = {
    "versions": {"name": True, "served": True, "storage": True, OTHERS: False},
    "group": True,
    "names": True,
    "scope": True,
    OTHERS: False,
}
_OWNED: Mapping[str, Mapping[str, Parts]] = {"Pod": POD_PARTS, "Job": JOB_PARTS}
_NODE: Mapping[str, Parts] = {"spec": True, "status": {"images": False, OTHERS: True}}


def parse_manifests(text: str, file: str, allowance: Allowance | None = None) -> tuple[Node, ...]:
    """The documents of a text, as `parse_documents` gives them, with only the parts of objects that are needed."""
    return parse_documents(without_logs(text, file), file, allowance, needed=_needed)


def without_logs(text: str, file: str) -> str:
    """Blank the logs that `kubectl cluster-info dump` prints between its lists. The other lines keep their numbers."""

    def blank(log: re.Match[str]) -> str:
        if not log["end"]:
            line = text.count("\n", 0, log.start()) + 1
            raise ManifestError(file, line, "document", "ends inside the logs of a container; dump the cluster again")
        return "\n" * log[0].count("\n")

    return _LOGS.sub(blank, text) if "==== START logs" in text else text


def _needed(before: Mapping[str, Entry], field: str) -> Parts:
    """kubectl sorts the fields, so kind and metadata are known before spec and status."""
    if field == "metadata":
        return _METADATA
    if field in ("apiVersion", "kind"):
        return True
    known = MapNode(before, line=0, size=0, height=0)
    kind = text_at(known, "kind")
    if kind is None:  # an item of a typed list such as PodList
        return True
    if kind == DEFINITION:
        return field == "spec" and _DEFINITION
    if kind == "Node":
        return _NODE.get(field, True)
    if kind == "Lease":
        return True
    if is_made_by_owner(known):
        return _OWNED.get(kind, {}).get(field, False)
    return not (kind in MADE_BY_CONTROLLERS and text_at(known, "metadata", "uid"))
