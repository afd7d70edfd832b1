"""Requests to the API server in one state, and the messages of kubectl on standard error.

Source: staging/src/k8s.io/kubectl/pkg/cmd/util/helpers.go (StandardErrorMessage), pkg/cmd/get/get.go
"""

from collections.abc import Sequence

from attrs import field

from clusterproof.data_classes import define, frozen
from clusterproof.models.kubernetes.api.rest.errors import not_found
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_server.outages import ETCD_UNAVAILABLE, Outage, outage
from clusterproof.models.kubernetes.kubectl.api_server.resources import Resource, served_by
from clusterproof.models.kubernetes.kubectl.client.request import KubectlError, Wanted, wanted
from clusterproof.models.kubernetes.kubectl.printers.table import ApiObject

API_SERVER = "127.0.0.1:6443"
REFUSED = "The connection to the server {} was refused - did you specify the right host or port?"
PAGE = 500
"""How many objects kubectl requests at a time."""
DISCOVERY_SECONDS = 32
"""How long kubectl waits for the list of kinds."""

SHOWS_REQUESTS = 6
SHOWS_HEADERS = 7
AS_TABLE = ",".join(
    [*(f"application/json;as=Table;v={version};g=meta.k8s.io" for version in ("v1", "v1beta1")), "application/json"]
)
AS_OBJECTS = "application/json"


@frozen(kw_only=True)
class KubectlOutput:
    """The standard output and standard error of kubectl, and its exit code."""

    out: str = ""
    err: str = ""
    code: int = 0


@define(kw_only=True)
class Client:
    """A kubectl command in a state."""

    instant: Instant
    namespace: str | None
    """None for all namespaces."""
    verbosity: int = 0
    as_table: bool = False
    """Whether the command requests tables."""
    stderr: list[str] = field(init=False, factory=list)
    """The lines on standard error so far."""
    failed: bool = field(init=False, default=False)
    """Whether an object was not found."""

    def refusal(self) -> str:
        """Why the first request gets no answer; empty if it does."""
        why = outage(self.instant.cluster)
        if why is None:
            return ""
        self._log(f"/api?timeout={DISCOVERY_SECONDS}s", "")
        return {
            Outage.REFUSED: REFUSED.format(API_SERVER),
            Outage.CLOSED: "Unable to connect to the server: EOF",
            Outage.NO_STORE: f"Error from server: {ETCD_UNAVAILABLE}",
        }[why]

    def discover(self, words: Sequence[str]) -> list[Wanted]:
        """The kinds and names in the arguments. Raises KubectlError, first of all if no server tells its kinds."""
        if refusal := self.refusal():
            raise KubectlError(refusal)
        return wanted(words, served_by(self.instant.cluster))

    def find(self, kind: Wanted) -> Sequence[ApiObject]:
        """GET each object by its name, else all of the kind, in the order of the store's keys."""
        if kind.names:
            return [one for name in kind.names if (one := self._get(kind.resource, name)) is not None]
        self._log(f"{kind.resource.path(self.namespace or '')}?limit={PAGE}", "200 OK")
        return self._objects(kind.resource)

    def _get(self, resource: Resource, name: str) -> ApiObject | None:
        """GET one object by its name; report it if it does not exist."""
        found = next((one for one in self._objects(resource) if one["metadata"]["name"] == name), None)
        self._log(f"{resource.path(self.namespace or '')}/{name}", "404 Not Found" if found is None else "200 OK")
        if found is None:
            self.stderr.append(f"Error from server (NotFound): {not_found(resource.resource, name)}")
            self.failed = True
        return found

    def report_nothing_found(self, namespace: str | None) -> None:
        """Say that a list is empty. namespace: None for all of them, and for kinds that have none."""
        if not self.failed:
            self.stderr.append("No resources found" + ("" if namespace is None else f" in {namespace} namespace."))

    def answer(self, out: str) -> KubectlOutput:
        """The output, with all messages."""
        return KubectlOutput(out=out, err=self._err(), code=int(self.failed))

    def fail(self, line: str, code: int = 1) -> KubectlOutput:
        """End the command with an error message."""
        self.stderr.append(line)
        return KubectlOutput(err=self._err(), code=code)

    def _err(self) -> str:
        return "".join(f"{line}\n" for line in self.stderr)

    def _objects(self, resource: Resource) -> Sequence[ApiObject]:
        everything = resource.listed(self.instant)
        if not resource.namespaced or self.namespace is None:
            return everything
        return [one for one in everything if one["metadata"]["namespace"] == self.namespace]

    def _log(self, path: str, status: str) -> None:
        """Show a request as -v 6 does; status is empty without an answer. Requests take no time in the model.

        Source: staging/src/k8s.io/client-go/transport/round_trippers.go
        """
        request, answered = f"GET https://{API_SERVER}{path}", f"{status} in 0 milliseconds"
        if self.verbosity >= SHOWS_HEADERS:
            self.stderr += [
                request,
                "Request Headers:",
                f"    Accept: {AS_TABLE if self.as_table else AS_OBJECTS}",
                f"    User-Agent: kubectl/v{self.instant.cluster.scope.kubernetes_version}",
                f"Response Status: {answered}",
            ]
        elif self.verbosity >= SHOWS_REQUESTS:
            self.stderr.append(f"{request} {answered}")
