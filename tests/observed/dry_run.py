"""What `kubectl apply --dry-run=server` answers, without starting kubectl for each of thousands of manifests."""

import json
from http import HTTPStatus

from attrs import frozen
from observed.control_plane import ControlPlane
from observed.edge_manifests import Json, api_path

from clusterproof.models.kubernetes.manifests.kinds import CLUSTER_SCOPED


@frozen
class Answer:
    """The HTTP status, and the object as it would be stored or the reason why it is refused."""

    status: int
    body: Json

    @property
    def accepted(self) -> bool:
        """Whether the object would be created."""
        return self.status == HTTPStatus.CREATED


def dry_run(api_server: ControlPlane, manifest: Json, validation: str = "Ignore") -> Answer:
    """Ask the API server whether it would create an object. validation: Strict refuses unknown fields."""
    kind, metadata = manifest["kind"], manifest.get("metadata")
    if not isinstance(metadata, dict) or not metadata.get("name"):
        return Answer(HTTPStatus.BAD_REQUEST, {"message": "kubectl needs a name"})
    scope = "" if kind in CLUSTER_SCOPED else f"namespaces/{metadata.get('namespace') or 'default'}/"
    plural = f"{kind.lower()}{'es' if kind.endswith('s') else 's'}".replace("cys", "cies")
    url = f"{api_server.server}/{api_path(manifest['apiVersion'])}/{scope}{plural}"
    url += f"?dryRun=All&fieldValidation={validation}"
    headers = {"Content-Type": "application/json"}
    answer = api_server.session.post(url, data=json.dumps(_as_sent(manifest)), headers=headers, timeout=60)
    return Answer(answer.status_code, answer.json() if "json" in answer.headers["Content-Type"] else {})


def _as_sent(value: Json) -> Json:
    """Return a value as kubectl sends it: without null fields, and with 1 for 1.0."""
    if isinstance(value, dict):
        return {name: _as_sent(each) for name, each in value.items() if each is not None}
    if isinstance(value, list):
        return list(map(_as_sent, value))
    return int(value) if isinstance(value, float) and value.is_integer() else value
