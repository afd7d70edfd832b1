"""A Kubernetes API server as a pure function, for objects of any kind.

    server = ApiServer(crds)
    objects, response = server.handle((), Request.of("POST", path, body), Fresh.numbered(1))

The server invents nothing: the caller gives it new versions, uids, names and times. A request whose answer is not known
raises NotModelledError. tests/observed/test_api_server.py compares the answers with those of a real server.

It follows Kubernetes 1.34, with these differences. Rare validation rules of built-in kinds are missing, and errors are
worded differently. Of the CEL rules of a CRD, only `self == oldSelf` is evaluated. Replies have no `managedFields`, and
pods get no service account or token. The four system namespaces exist but are empty, and there are no nodes.
"""

from clusterproof.models.kubernetes.api.rest.errors import NotModelledError
from clusterproof.models.kubernetes.api.rest.kinds import CrdError, Kind
from clusterproof.models.operators.api_server.messages import Fresh, Key, Objects, Request, Response, Stored
from clusterproof.models.operators.api_server.routes import Target
from clusterproof.models.operators.api_server.server import ApiServer

__all__ = [
    "ApiServer",
    "CrdError",
    "Fresh",
    "Key",
    "Kind",
    "NotModelledError",
    "Objects",
    "Request",
    "Response",
    "Stored",
    "Target",
]
